/* SPDX-License-Identifier: Apache-2.0 */
/* A partner's sheet is what the operators of two MTAs send each other in order to connect them: a
 * short text with name, domain, hosts, selectors and the like, but without passwords. A person can
 * read it, whatever the product at the other end. It is also YAML, so x400d can make a connector of
 * it. x400ctl(1) lists its keys. */
#pragma once

#include "conf/directory/directory.h"

/* What a sheet says beyond the configuration, because only the running MTA knows it. */
struct conf_own_facts {
    const struct conf_object *stack;
    const struct conf_object *connector; /* for whose partner the sheet is; NULL: for any */
    const char *host_name;               /* of the machine */
    int port;                            /* on which the stack listens */
    const char *certificate_names;       /* separated by ", "; NULL: there are none */
    const char *other_source;            /* of our calls, if it is not among the hosts; else NULL */
};

/* The stack that gives the server its public name: the first for MTAs that has public-hosts, or
 * else the first for MTAs, or NULL. */
const struct conf_object *conf_main_stack(const struct directory *directory,
                                          const struct conf_object *server);
/* The names or addresses by which others reach a stack, as a new array. All that partners and users
 * are told comes from here. It is empty if the configuration does not say. */
json_t *conf_public_hosts(const struct directory *directory, const struct conf_object *stack);

/* Prints our own sheet. Returns false if the stack says nothing of how it is reached, so that the
 * name of the machine had to serve. */
bool conf_partner_sheet_print(const struct directory *directory, const struct conf_own_facts *facts,
                              struct buf *out);
/* The password that we send to that partner, or NULL. */
const char *conf_own_password(const struct directory *directory,
                              const struct conf_own_facts *facts);

/* Reads a partner's sheet into the attributes of a new connector on this stack; those that are
 * there already stay. A sheet is somebody else's text. So it can only describe the partner, and is
 * refused if it would let any host call, or draw mail that is not for the partner's domain. Errors
 * are added at the spot. */
void conf_partner_sheet_take(const struct directory *directory, const struct conf_object *stack,
                             struct slice text, json_t *attributes, const struct conf_spot *spot);
