/* SPDX-License-Identifier: Apache-2.0 */
/* The interface through which the MTA finds its own mailboxes and delivers to them;
 * connector/mailbox implements it. The MTA's list of the other kinds of connector is declared here
 * too. */
#pragma once

#include "mta/core/core.h"
#include "mts/report.h"

struct conf_object;
struct mta_lookups;

/* The delivery of an object to one local recipient. */
struct mta_delivery {
    struct store_txn *txn;       /* for all changes that must be committed with the delivery */
    struct mta_lookups *lookups; /* the decision's store lookups; see lookups.h */
    int64_t object_id;
    const struct mts_apdu *apdu;
    uint32_t recipient; /* index in the envelope; 0 for a report */
    uint64_t content_len;
    int64_t now_ms;
    bool test_only;   /* a probe or a dry run: only check whether it could be delivered */
    bool no_limits;   /* a dead letter: ignore the mailbox's limits */
    bool is_borrowed; /* the originator address is spoofed */
};

enum {
    MTA_BORROWED_ORIGINATOR = 1,
    MTA_BORROWED_LIST = 2,
    MTA_BORROWED_ALTERED = 4, /* a local sender's message has come back with another content */
};

/* The senders of a message, for delivery restrictions (config/restrictions.h). */
struct mta_senders {
    const struct mts_envelope *envelope; /* NULL: no restrictions apply */
    unsigned borrowed;                   /* mask of spoofed senders (MTA_BORROWED_...) */
};

/* The result of a delivery. */
struct mta_verdict {
    bool delivered;
    enum mts_type_of_user type_of_user;
    int64_t reason, diagnostic; /* if not delivered */
    const char *text;           /* supplementary information, static; or NULL */
    const char *detail;         /* for operators: the restriction that applied, or NULL */
    const char *deputy;         /* O/R address that gets the message instead; or NULL */
    bool keeps;                 /* delivered, and the forwarding recipient also gets a copy */
};

/* Local recipients (connector/mailbox). */
struct mta_local {
    void *ctx;
    /* Finds the mailbox of an address, or sets *mailbox to NULL. Returns X4_OK or X4_ENOMEM. */
    int (*find)(void *ctx, const struct or_address *address, const struct conf_object **mailbox);
    /* The mailbox with this DN, or NULL. */
    const struct conf_object *(*find_dn)(void *ctx, const char *dn);
    /* Checks whether the mailbox would accept a message or probe now. */
    int (*screen)(void *ctx, const struct conf_object *mailbox, struct mta_senders senders,
                  struct mta_lookups *lookups, struct mta_verdict *verdict);
    void (*deliver)(void *ctx, const struct conf_object *mailbox,
                    const struct mta_delivery *delivery, struct mta_verdict *verdict);
    /* Finds a local recipient with the same domain, organization and units, or sets *near to NULL.
     * X4_OK, X4_ENOMEM. */
    int (*find_near)(void *ctx, const struct or_address *address, const struct conf_object **near);
};

void mta_set_local(struct mta *mta, const struct mta_local *local);
const struct mta_local *mta_local(const struct mta *mta);

enum { MTA_KINDS_MAX = 16 };

/* The kinds of connector that items can be queued for: see config/next_hop.h. */
struct mta_kinds {
    const struct mta_kind *kind[MTA_KINDS_MAX];
    size_t count;
};
