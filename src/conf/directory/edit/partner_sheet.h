/* SPDX-License-Identifier: Apache-2.0 */
/* Prints and reads connection details (a "partner sheet"), which the operators of two MTAs exchange
 * to set up a link. This short text lists the MTA name, domain, hosts, selectors and so on, but no
 * passwords. It is human-readable, for partners who use other products, and is also YAML, so x400d
 * can create a connector from it. x400ctl(1) lists the keys. */
#pragma once

#include "conf/directory/directory.h"

/* Run-time information for the connection details that is not part of the configuration. */
struct conf_own_facts {
    const struct conf_object *stack;
    const struct conf_object *connector; /* the partner's connector, or NULL for any partner */
    const char *host_name;               /* the local host name */
    int port;                            /* the port on which the stack listens */
    const char *certificate_names;       /* separated by ", "; NULL if there are none */
    /* NULL if the connector's source addresses are unknown. Otherwise it has these members:
     *   sources   the addresses from which we can connect to the partner
     *   hosts     the same, with a public host in place of the addresses that it stands for
     *   others    the remaining public hosts
     *   suffices  true if the partner can also connect to all sources */
    json_t *partner_hosts;
};

/* Returns the stack that provides the server's public name: the first P1 stack with public-hosts,
 * or else the first P1 stack, or NULL. */
const struct conf_object *conf_main_stack(const struct directory *directory,
                                          const struct conf_object *server);
/* Returns a new array of the host names or addresses at which others can reach a stack, which is
 * empty if none are configured. All connection details for partners and users use this function. */
json_t *conf_public_hosts(const struct directory *directory, const struct conf_object *stack);

/* Prints our own connection details. Returns false if no public host is configured for the stack,
 * in which case the local host name is printed. */
bool conf_partner_sheet_print(const struct directory *directory, const struct conf_own_facts *facts,
                              struct buf *out);
/* Returns the password that we send to the partner, or NULL. */
const char *conf_own_password(const struct directory *directory,
                              const struct conf_own_facts *facts);

/* Reads a partner's connection details into the attributes of a new connector on this stack,
 * without overwriting existing attributes. The text is untrusted and may only describe the partner.
 * It is rejected if it would let any host connect, or would attract mail for other domains. Errors
 * are added at `spot`. */
void conf_partner_sheet_import(const struct directory *directory, const struct conf_object *stack,
                               struct slice text, json_t *attributes, const struct conf_spot *spot);
