/* SPDX-License-Identifier: Apache-2.0 */
/* What the configuration says about a peer: the attributes of a connector, parsed once after each
 * change (profile.c), whether a caller matches them (identify.h), which of them to check after a
 * failed open (open_failure.h), and what routing needs of them (next_hop.c). This room keeps no
 * state and does no I/O, so it can be used on any thread, and for a directory that is not in force.
 */
#pragma once

#include "connector/common/stack.h"
#include "mta/config/next_hop.h"
#include "mta/send/outbound.h"
#include "osi/stack/stack.h"

enum { X400_HOSTS = 64 };

/* One entry of remote-hosts. */
struct x400_host {
    char name[256]; /* as configured */
    bool is_prefix; /* an address or CIDR range */
    bool callable;  /* a name or one single address */
    struct io_prefix prefix;
    struct io_addr
        found[CONNECTOR_HOST_ADDRESSES]; /* of a name: its addresses when last looked up */
    unsigned found_count;
    bool asked;          /* has been looked up; false: to be looked up at once */
    int64_t asked_at;    /* monotonic: when that was done */
    unsigned unanswered; /* consecutive lookups without an answer */
    int error;           /* of the last lookup */
};

struct x400_profile {
    const struct conf_object *object; /* in the directory in force */
    const struct conf_object *stack;
    const char *stack_dn;
    enum conf_tls tls;
    const char *remote_name, *remote_password; /* password NULL: none is expected */
    const char *new_password;                  /* NULL: the peer is not changing its password */
    int64_t old_password_until_ms;
    const char *local_name, *local_password;
    struct x400_host host[X400_HOSTS];
    unsigned host_count;
    uint16_t remote_port;
    bool prefers_public_source; /* connect-from=public-address applies */
    bool ignores_kept_source;   /* only in a test, see x400_drop_absent_source() */
    bool has_local_address;
    struct io_addr local_address;
    struct connector_selectors outgoing, incoming;
    unsigned evidence; /* bits: enum conf_evidence */
    enum stack_mode mode;
    enum conf_schedule schedule;
    struct conf_week week; /* with CONF_TIMES */
    bool enabled, two_way;
    bool reroutes_deferred, keeps_order;
    bool is_local_gateway; /* The peer is a gateway, not another MTA that leads to one. */
    /* The peer is an AFTN or SWIM gateway. It responds even
     * while it cannot relay, and confirms a message only after its other side has accepted it. */
    bool is_air_gateway;
    bool may_stay_busy; /* The peer rejects binds as busy for as long as it cannot relay. */
    bool opens_early, retries_early; /* before the built-in intervals are over */
    bool strong;                     /* binds are signed, and have no passwords */
    unsigned checkpoint_kib, window;
    bool resumes;
    int max_open_retries;     /* MTA_OPENS_UNLIMITED: all that a message's age allows */
    int max_transfer_retries; /* negative: likewise */
    int64_t open_interval_ms, transfer_interval_ms, recovery_ms, lifetime_ms, disconnect_ms;
    unsigned threshold, max_associations, urgent_associations;
    int64_t timeout_ms_per_kib[3]; /* index enum mts_priority */
    struct mts_identity own;       /* toward this peer */
    bool remote_gdi_known;
    struct mts_gdi remote_gdi;
    enum mta_downgrade downgrade_content;
    struct mta_peer peer;
};

/* The object has been validated against the schema. */
void x400_profile_load(struct x400_profile *p, const struct directory *directory,
                       const struct conf_object *connector, const struct conf_object *server,
                       const struct mts_identity *own);
/* Keeps the addresses of host names until they are looked up again: they are called, and identify
 * callers. Reads no strings of before. */
void x400_profile_keep_addresses(struct x400_profile *p, const struct x400_profile *before);
/* The selectors as the OSI stack takes them. The X.410 modes have only the transport selector. */
struct stack_selectors x400_selectors(const struct connector_selectors *s, enum stack_mode mode);
const char *x400_mode_name(enum stack_mode mode);

/* ---- next_hop.c ------------------------------------------------------------------------------ */

/* Which contents the peer takes. */
struct mta_capabilities x400_capabilities(const struct conf_object *connector);
/* For struct mta_kind. */
void x400_describe_next_hop(const struct directory *directory, const struct conf_object *connector,
                            const struct mts_identity *own, struct mta_next_hop *out);
struct mta_peer_address x400_peer_of(const struct conf_object *connector);
