/* SPDX-License-Identifier: Apache-2.0 */
/* One entry of a mailbox on its way to the user agent: it is loaded, sent as the argument of a
 * delivery, and deleted. The association is woken whenever a step has ended. */
#pragma once

#include "connector/user/frame/frame.h"
#include "mta/receipt/receipt.h"
#include "store/fetch.h"
#include "store/stream.h"

enum offer_step {
    OFFER_LOADING, /* the reading thread has the struct, but for this member and is_dropped */
    OFFER_LOADED,
    OFFER_INVOKED,
    OFFER_TAKEN, /* The result has come, and the entry is still to be deleted. */
    OFFER_DELETING,
    OFFER_DELETED,
};

struct offer {
    struct user_assoc *a;
    enum offer_step step;
    /* Of loading or deleting. X4_ENOTFOUND: the entry is gone; X4_EDAMAGED: it cannot be read. */
    int error;
    bool is_dropped; /* The fetch that is under way frees it. */
    struct mta_entry entry;
    bool was_read, is_distress;
    enum store_kind kind;
    char *mts_id;
    struct buf octets; /* the argument up to its content, or all of it if the content is short */
    uint64_t length, sent;       /* of the argument */
    struct store_stream *stream; /* of a long content, while it is being sent */
    int64_t pin;                 /* keeps that content if somebody else deletes the entry; or 0 */
    bool is_wanted;              /* ROSE has room for more. */
    struct store_fetch fetch;
    void (*deleted)(struct user_assoc *a);
};

/* Begins to load an entry. NULL: out of memory. */
struct offer *offer_load(struct user_assoc *a, int64_t entry);
/* In any step but OFFER_DELETING. *offer may be NULL. */
void offer_drop(struct offer **offer);

/* Errors: X4_ENOMEM, and those of rose_invoke(). */
int offer_invoke(struct offer *o);
/* Sends more if that is wanted and at hand. Errors: those of store_stream_read(). */
int offer_send(struct offer *o);
/* Commits the deletion. deleted() is called even if the association has ended, and finds the step
 * OFFER_DELETED, or OFFER_TAKEN after a failure. X4_ENOMEM. */
int offer_delete(struct offer *o, void (*deleted)(struct user_assoc *a));
