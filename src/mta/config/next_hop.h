/* SPDX-License-Identifier: Apache-2.0 */
/* The interface between routing and the kinds of connector. Each kind reads its own attributes, and
 * describes the next hop behind a connector in a struct mta_next_hop. The MTA sees only that
 * struct, so a new kind of connector changes nothing in routing. The functions register the kinds,
 * ask them about a connector's next hop and peer, and test whether a configuration would be
 * accepted. */
#pragma once

#include "conf/directory/directory.h"
#include "mta/config/capabilities.h"
#include "mta/core/local.h"
#include "mts/common.h"

/* How we can recognize a message that comes back after it was sent to this next hop. */
enum mta_trace_visibility {
    MTA_TRACE_EXTERNAL, /* the external trace: the next hop is in another domain */
    MTA_TRACE_INTERNAL, /* the internal trace, unless another MTA of the domain drops it */
    MTA_TRACE_HIDDEN,   /* nothing: the next hop is not sent the internal trace */
};

struct mta_next_hop {
    const char *dn;                   /* the connector's */
    const struct conf_object *server; /* on which the connector runs, or NULL */
    uint64_t size_limit;              /* maximum content size in octets; 0: no limit */
    int64_t retry_ms;                 /* the time between attempts to transfer a message */
    bool to_1984;                     /* outbound connections use 1984 P1 */
    bool closed; /* nothing is sent: the connector is disabled, or its schedule is "never" */
    bool keeps_order;
    enum conf_tls tls; /* a higher value is a stricter policy */
    enum mta_trace_visibility trace;
    struct mta_capabilities capabilities;
    int extensions;       /* CONF_EXTENSIONS_... */
    int label_limit;      /* drop-labels-up-to, see mts_may_drop() */
    const char *own_name; /* our MTA name in mail sent to this hop; NULL: the server's name */
    /* the next hop's MTA name, for the traces of other copies; NULL if unknown */
    const char *mta_name;
    bool has_domain;        /* the operator has configured the next hop's domain */
    struct mts_gdi domain;  /* valid if has_domain is set */
    bool own_domain_beyond; /* other sites of our own domain are reached through this hop */
    /* The connector's first lowest-cost address space, or NULL. This is usually the address space
     * of the next hop itself. */
    const char *nearest_space;
    unsigned nearest_cost;

    const struct conf_object *restricted; /* the connector, if it has delivery restrictions */
    const struct conf_object *by_letters; /* the connector, if it has AFTN routes */
};

/* Identifies a peer, to detect that two connectors lead to the same MTA. The name alone is not
 * enough, because MTAs in different domains may have the same name. */
struct mta_peer_address {
    const char *mta_name; /* NULL: not known */
    const json_t *hosts;
};

/* The callbacks that a kind of connector provides for routing. Either may be NULL. They may be
 * called on any thread, and all strings in their results are owned by the directory. */
struct mta_kind {
    const char *class_name; /* schema class of these connectors */
    /* The MTA fills *out from the attributes that every connector has, and this function adds the
     * rest. If it is NULL, the next hop accepts everything and is in our domain, and the connector
     * runs on the server that its attribute "server" names. */
    void (*describe)(const struct directory *directory, const struct conf_object *connector,
                     const struct mts_identity *own, struct mta_next_hop *out);
    /* Returns the peer of a connector. Without this callback, a renamed connector is not
     * recognized. */
    struct mta_peer_address (*peer_of)(const struct conf_object *connector);
};

/* Call this before the first mta_configure(). */
void mta_set_kinds(struct mta *mta, struct mta_kinds kinds);
bool mta_kind_serves(const struct mta_kind *kind, const struct conf_object *connector);
/* Describes a connector's next hop in the current configuration. Returns false if the connector
 * does not exist. */
bool mta_describe_next_hop(const struct mta *mta, const char *dn, struct mta_next_hop *out);
/* Returns true if the connector has address spaces, and none of them can match an address in our
 * own domain. */
bool mta_has_only_foreign_spaces(const struct conf_object *connector, const struct mts_gdi *own);
struct mta_peer_address mta_peer_of(const struct mta *mta, const struct conf_object *connector);
/* Checks whether mta_configure() would succeed for a new MTA with these kinds and this
 * server_dn. */
int mta_try_directory(struct mta_kinds kinds, const char *server_dn, struct directory *directory,
                      char *text, size_t size);
