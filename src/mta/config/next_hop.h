/* SPDX-License-Identifier: Apache-2.0 */
/* What the MTA needs to know of a connector before it routes anything there. Connectors read their
 * own attributes; the MTA sees this structure only, so that a new kind of connector changes nothing
 * here. */
#pragma once

#include "conf/directory.h"
#include "mta/config/capabilities.h"
#include "mts/common.h"

struct mta;

/* How we can recognize a message that comes back after it was sent to this next hop. */
enum mta_trace_visibility {
    MTA_TRACE_EXTERNAL, /* the external trace: the next hop is in another domain */
    MTA_TRACE_INTERNAL, /* the internal trace, unless another MTA of the domain drops it */
    MTA_TRACE_HIDDEN,   /* nothing: the next hop is not sent the internal trace */
};

struct mta_next_hop {
    const char *dn;                   /* the connector's */
    const struct conf_object *server; /* on which it runs, or NULL */
    uint64_t size_limit;              /* octets of content, 0: none */
    bool to_1984;                     /* it is called with 1984 P1 */
    bool closed; /* nothing is sent there for now: disabled, or schedule never */
    enum mta_trace_visibility trace;
    struct mta_capabilities capabilities;
    int extensions;         /* CONF_EXTENSIONS_... */
    const char *own_name;   /* ours in copies that go there; NULL: the server's */
    const char *mta_name;   /* of the next hop, for the traces of other copies; NULL: not known */
    bool has_domain;        /* the operator has named its domain, */
    struct mts_gdi domain;  /* which is this one */
    bool own_domain_beyond; /* behind it are more sites of our domain */

    const struct conf_object *restricted; /* the connector, if it has delivery restrictions */
};

struct mta_next_hop_ops {
    /* All texts are the directory's. */
    void (*describe)(const struct directory *directory, const struct conf_object *connector,
                     const struct mts_identity *own, struct mta_next_hop *out);
    /* Its address spaces, by number from 0 on, with their cost; NULL: there is none of this number.
     */
    const char *(*address_space)(const struct conf_object *connector, size_t number,
                                 unsigned *cost);
};

/* Before the first mta_configure(). */
void mta_set_next_hops(struct mta *mta, const struct mta_next_hop_ops *ops);
/* Would mta_configure() of a new MTA with these ops and this server_dn succeed? */
int mta_try_directory(const struct mta_next_hop_ops *ops, const char *server_dn,
                      struct directory *directory, char *text, size_t size);
