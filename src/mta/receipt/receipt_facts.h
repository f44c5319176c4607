/* SPDX-License-Identifier: Apache-2.0 */
/* Reads what is needed to make a receipt for an entry of a mailbox: whether one was sent already,
 * and what the heading of the message requests. These functions are for a fetch in the lane
 * STORE_FETCH_ADMIN, because receipt.c relies on the order within that lane. */
#pragma once

#include "ipm/write/notification.h"
#include "mta/retain/stored_mail.h"
#include "mta/retain/sweep.h"

#define MTA_RECEIPT_TOPIC                                                                          \
    SLICE_LIT("receipt") /* of notes: the notification that was sent, by entry */

enum {
    MTA_RECEIPT_KEY = 24,
    /* A portion costs about ten round trips however large it is, and its notifications are
     * committed side by side. */
    MTA_RECEIPT_PORTION = 256,
    MTA_RECEIPT_OCTETS = 1024 * 1024, /* of its messages: a reading thread decodes them in time */
};

struct mta_entry {
    int64_t id, object_id;
    const char *mailbox; /* DN */
    int64_t recipient;   /* index in the envelope; negative: it is a report */
};

/* The caller fills the first three members, and sets the others to zeros. */
struct mta_receipt_facts {
    struct mta_entry entry;
    struct mta_mail *mail; /* gets the message; entries with the same one may share it */
    bool for_non_receipt;  /* which may return the content */

    struct slice note; /* absent: nothing has been sent */
    int error;         /* of reading the message */
    /* The rest only if its heading asks something of the recipient: */
    const struct mts_recipient *recipient;
    const struct ipm_recipient_specifier *specifier;
    const char *former_holder; /* DN of who had its address then, and has lost it since; or NULL */
    struct slice content;      /* if it is to be returned, */
    int content_error;         /* or why not */
    bool is_gone;              /* the entry */
};

struct slice mta_receipt_key(int64_t entry, char key[MTA_RECEIPT_KEY]);
/* Lowers *count, which is at most MTA_RECEIPT_PORTION, when it has read MTA_RECEIPT_OCTETS, but not
 * to 0. Texts are in the arena. */
int mta_receipt_read(struct store *reader, struct mta_receipt_facts *facts, size_t *count,
                     struct arena *arena);
/* Only the notes, which is enough for a deletion; no mail is needed. */
int mta_receipt_read_notes(struct store *reader, struct mta_receipt_facts *facts, size_t count,
                           struct arena *arena);
/* Sets is_gone[n] for each entry. One that is 0, or cannot be read, does not count as gone. */
int mta_find_gone_entries(struct store *reader, const int64_t *entries, size_t count,
                          bool *is_gone);

/* The read function of the sweep through MTA_RECEIPTS. It makes an array of facts, in which a
 * mailbox is NULL if its label cannot be read. */
int mta_receipt_read_portion(struct store *reader, struct mta_sweep_portion *portion);
void mta_receipt_free_carried(void *carried);
