/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of a mailbox as a message store (X.413) shows them: each has a sequence number, a
 * status and a summary. Delivery knows nothing of them. Whoever wants to show a mailbox first
 * numbers what has arrived since the last time:
 *
 *   1. store_find_unnumbered() gives the mailbox's counter and some deliveries without an entry.
 *   2. The caller reads those (store_get_rows()), and makes their entries.
 *   3. store_number() stores the entries, unless somebody else has changed the counter meanwhile.
 *
 * An entry is deleted with its delivery. A counter is never deleted and never goes back, so a
 * mailbox does not give a number twice. Numbers may have gaps.
 *
 * The reads are like those of store.h, and take one round trip. Reads and commits give X4_EUNSUPP
 * while a database still has the tables of release 0.2. */
#pragma once

#include "store/store.h"

enum {
    STORE_NUMBER_MAX = INT32_MAX, /* ub-messages of X.413 */
    STORE_NUMBERING_PORTION = 256,
};

/* The values are those of RetrievalStatus in X.413. */
enum store_status { STORE_NEW, STORE_LISTED, STORE_PROCESSED, STORE_STATUSES };

struct store_numbered {
    struct slice mailbox; /* DN */
    int64_t number;
    int64_t delivery_id, object_id; /* a child has those of its parent */
    int64_t parent;                 /* its number; 0: this is a main entry */
    int type;                       /* opaque to the store */
    enum store_status status;
    int64_t created_ms;   /* never less than that of an entry with a lower number */
    struct slice summary; /* opaque to the store */
};

struct store_counter {
    struct slice mailbox;
    int64_t last_number;   /* the next entry gets a higher one */
    int64_t last_delivery; /* no delivery up to this id lacks its entry */
    int64_t version;       /* grows with each change; 0: the mailbox has no counter yet */
    /* The revision of the directory in which a mailbox last gave up this name, or 0. A node that
     * has an older revision in force must not number: the series goes on under the new name. */
    int64_t renamed_in;
};

/* ---- numbering ------------------------------------------------------------------------------- */

struct store_unnumbered {
    struct store_counter counter;         /* its mailbox is the caller's slice */
    int64_t newest_ms;                    /* created_ms of the mailbox's last entry, or 0 */
    size_t count;                         /* less than a whole portion: there are no others */
    int64_t ids[STORE_NUMBERING_PORTION]; /* of deliveries, ascending */
    /* store_number() is needed if this is above counter.last_delivery, even with a count of 0. It
     * is the last of a whole portion, or else the mailbox's last delivery. */
    int64_t through;
};
int store_find_unnumbered(struct store *store, struct slice mailbox, struct store_unnumbered *out);

/* Adds the entries for all deliveries up to the id seen->through, which a caller that has not got
 * so far lowers. The caller gives them ascending numbers above seen->counter.last_number; the store
 * sets their mailbox, and raises created_ms where it would go back. An entry whose delivery has
 * been deleted meanwhile is left out. The commit fails with X4_ESTALE if the counter has changed
 * (begin again), and with X4_ELIMIT if a number is above STORE_NUMBER_MAX. */
void store_number(struct store_txn *txn, const struct store_unnumbered *seen,
                  const struct store_numbered *entries, size_t count);

/* Does nothing if the entry is gone or has a higher status. It does not mark the delivery as read;
 * store_set_read() does that. */
void store_raise_status(struct store_txn *txn, struct slice mailbox, int64_t number,
                        enum store_status status);

/* As store_move_deliveries(), after which deliveries are numbered anew in their new mailbox. But
 * here the entries keep their numbers and statuses, and the counter goes along. */
void store_rename_mailbox(struct store_txn *txn, struct slice from, struct slice to,
                          int64_t revision);

/* For a store that has been set back to an earlier state, and so has forgotten numbers that users
 * have seen. All mailboxes leave out a million numbers, and ten more for each second since the
 * store's last event, up to 100 million. So a second restore of the same backup begins above the
 * first. A database notices by itself that it has been set back, and has no such operation. */
void store_skip_numbers(struct store_txn *txn, int64_t now_ms);

/* ---- selecting ------------------------------------------------------------------------------- */

/* All of this is found by indexes, so entries that are not selected cost nothing. Ranges include
 * both ends. Begin with store_select_all(). */
struct store_selection {
    struct slice mailbox;
    int64_t first, last;        /* numbers */
    int64_t since_ms, until_ms; /* created_ms */
    unsigned statuses;          /* the bit 1 << status for each that is wanted */
    bool with_children;
    int64_t limit; /* of a scan, which a database answers in one piece; a count ignores it */
};

/* All main entries. */
static inline struct store_selection store_select_all(struct slice mailbox)
{
    return (struct store_selection){.mailbox = mailbox,
                                    .last = STORE_NUMBER_MAX,
                                    .since_ms = INT64_MIN,
                                    .until_ms = INT64_MAX,
                                    .statuses = (1U << STORE_STATUSES) - 1,
                                    .limit = STORE_NUMBER_MAX};
}

typedef bool store_counter_fn(void *ctx, const struct store_counter *counter);
typedef bool store_numbered_fn(void *ctx, const struct store_numbered *entry);
/* In the order of their numbers. */
int store_scan_numbered(struct store *store, const struct store_selection *selection,
                        store_numbered_fn *each, void *ctx);

struct store_numbers {
    struct slice mailbox;
    const int64_t *numbers;
    size_t count;
};
/* The entries with these numbers, also children, as far as they exist, in the given order. */
int store_get_numbered(struct store *store, const struct store_numbers *wanted,
                       store_numbered_fn *each, void *ctx);

struct store_span {
    int64_t count;
    int64_t lowest, highest; /* numbers; 0 if the count is 0 */
};
/* Counts the selected entries of each status. It reads no summaries. */
int store_count_numbered(struct store *store, const struct store_selection *selection,
                         struct store_span out[STORE_STATUSES]);

/* ---- for engines ----------------------------------------------------------------------------- */

/* The counter of the mailbox "" is a floor for the numbers of all mailboxes, also of those that
 * have no counter. Only store_skip_numbers() raises it.
 *
 * For the SQL of both engines: how many numbers store_skip_numbers() leaves out at that time. */
#define SQL_NUMBERS_SKIPPED(now_ms)                                                                \
    "(1000000 + COALESCE((SELECT CASE WHEN age > 10000000000 THEN 100000000"                       \
    " WHEN age > 0 THEN age / 100 END FROM (SELECT " now_ms " - time_ms AS age"                    \
    " FROM events ORDER BY seq DESC LIMIT 1) AS newest), 0))"
