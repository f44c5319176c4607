/* SPDX-License-Identifier: Apache-2.0 */
/* An offer is the delivery of one mailbox entry to the user agent: the entry is loaded, sent as the
 * argument of a delivery operation, and deleted. The association is woken after each step. */
#pragma once

#include "connector/user/frame/frame.h"
#include "mta/receipt/receipt.h"
#include "store/fetch.h"
#include "store/stream.h"

enum offer_step {
    OFFER_LOADING, /* The reader thread owns the struct, except for step and is_dropped. */
    OFFER_LOADED,
    OFFER_INVOKED,
    OFFER_TAKEN, /* The agent has acknowledged the entry, which must now be deleted. */
    OFFER_DELETING,
    OFFER_DELETED,
};

struct offer {
    struct user_assoc *a;
    enum offer_step step;
    int64_t invoked_at; /* monotonic */
    /* The result of loading or deleting: X4_ENOTFOUND if the entry no longer exists, X4_EDAMAGED if
     * it cannot be read. */
    int error;
    bool is_dropped; /* The offer is freed when the pending fetch completes. */
    struct mta_entry entry;
    bool was_read, is_distress;
    enum store_kind kind;
    char *mts_id;
    struct buf octets;     /* The encoded argument. A long content is omitted here and streamed. */
    uint64_t length, sent; /* total and sent octets of the argument */
    struct store_stream *stream; /* reads a long content while it is being sent */
    /* Keeps the content in the store if the entry is deleted concurrently; 0 if not pinned. */
    int64_t pin;
    bool is_wanted; /* ROSE is ready for more data. */
    struct store_fetch fetch;
    void (*deleted)(struct user_assoc *a);
};

/* Begins to load an entry. NULL: out of memory. */
struct offer *offer_load(struct user_assoc *a, int64_t entry);
/* Discards the offer. Not allowed during OFFER_DELETING. *offer may be NULL. */
void offer_drop(struct offer **offer);

/* Errors: X4_ENOMEM, and those of rose_invoke(). */
int offer_invoke(struct offer *o);
/* Sends more data if ROSE is ready and data is available. Returns the errors of
 * store_stream_read(). */
int offer_send(struct offer *o);
/* Call this when the association has ended. Returns true if that counts as a failed delivery. */
bool offer_is_broken_off(const struct offer *o);
/* Commits the deletion of the entry. deleted() is called even if the association has ended; the
 * step is then OFFER_DELETED, or OFFER_TAKEN after a failure. Errors: X4_ENOMEM. */
int offer_delete(struct offer *o, void (*deleted)(struct user_assoc *a));
