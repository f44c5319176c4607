/* SPDX-License-Identifier: Apache-2.0 */
/* Reads what is needed to make a receipt for an entry of a mailbox: whether one was sent already,
 * what the heading of the message requests, and whether the entry still exists. These facts serve
 * commands and the background pass that applies the rules of mailboxes. These functions are for a
 * fetch in the lane STORE_FETCH_ADMIN, because receipt.c relies on the order within that lane. */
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
    /* A portion reads only this much of its messages, so that decoding them does not take too
     * long. */
    MTA_RECEIPT_OCTETS = 1024 * 1024,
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
    bool for_non_receipt;  /* a non-receipt may return the content */

    struct slice note; /* absent: nothing has been sent */
    int error;         /* of reading the message */
    /* The remaining members are set only if the heading asks something of the recipient. */
    const struct mts_recipient *recipient;
    const struct ipm_recipient_specifier *specifier;
    /* The DN of the holder of the recipient's address on arrival, if that has lost the address
     * since; otherwise NULL. */
    const char *former_holder;
    struct slice content; /* set if the content is to be returned */
    int content_error;    /* of reading that content */
    bool is_gone;         /* the entry has been deleted */
};

struct slice mta_receipt_key(int64_t entry, char key[MTA_RECEIPT_KEY]);
/* Fills in the facts of *count entries, at most MTA_RECEIPT_PORTION. It stops early when it has
 * read MTA_RECEIPT_OCTETS, and then lowers *count, but never to 0. Texts are in the arena. */
int mta_receipt_read(struct store *reader, struct mta_receipt_facts *facts, size_t *count,
                     struct arena *arena);
/* Reads only the member note, which is enough for a deletion. The member mail need not be set. */
int mta_receipt_read_notes(struct store *reader, struct mta_receipt_facts *facts, size_t count,
                           struct arena *arena);
/* Sets is_gone[n] for each entry. One that is 0, or cannot be read, does not count as gone. */
int mta_find_gone_entries(struct store *reader, const int64_t *entries, size_t count,
                          bool *is_gone);

/* The read function of the sweep through MTA_RECEIPTS. It makes an array of facts, in which a
 * mailbox is NULL if its label cannot be read. */
int mta_receipt_read_portion(struct store *reader, struct mta_sweep_portion *portion);
void mta_receipt_free_carried(void *carried);
