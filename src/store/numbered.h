/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of a mailbox as a message store (X.413) presents them: each has a sequence number, a
 * status and a summary. Delivery does not create these entries. Code that presents a mailbox must
 * first number the new deliveries:
 *
 *   1. store_find_unnumbered() returns the mailbox's counter and some deliveries without an entry.
 *   2. The caller reads those deliveries (store_get_rows()), and builds their entries.
 *   3. store_number() stores the entries, unless the counter has changed in the meantime.
 *
 * An entry is deleted with its delivery. A counter is never deleted or decreased, so a mailbox
 * never reuses a number. Numbers may have gaps.
 *
 * The reads are like those of store.h, and take one round trip. */
#pragma once

#include "store/store.h"

enum {
    STORE_NUMBER_MAX = INT32_MAX, /* ub-messages of X.413 */
    STORE_NUMBERING_BATCH = 256,
};

/* The values are those of RetrievalStatus in X.413. */
enum store_status { STORE_NEW, STORE_LISTED, STORE_PROCESSED, STORE_STATUSES };

struct store_numbered {
    struct slice mailbox; /* DN */
    int64_t number;
    int64_t delivery_id, object_id; /* a child entry has the same ids as its parent */
    int64_t parent;                 /* the parent's sequence number, or 0 for a main entry */
    int type;                       /* opaque to the store */
    enum store_status status;
    int64_t created_ms;   /* never less than that of an entry with a lower number */
    struct slice summary; /* opaque to the store */
};

struct store_counter {
    struct slice mailbox;
    int64_t last_number;   /* the next entry gets a higher number than this */
    int64_t last_delivery; /* all deliveries up to this id have been numbered */
    int64_t version;       /* grows with each change; 0: the mailbox has no counter yet */
    /* The configuration revision in which a mailbox with this name was last renamed, or 0. A node
     * with an older revision must not assign numbers, because the sequence continues under the new
     * name. */
    int64_t renamed_in;
};

/* ---- numbering ------------------------------------------------------------------------------- */

struct store_unnumbered {
    struct store_counter counter;       /* counter.mailbox points to the caller's string */
    int64_t newest_ms;                  /* created_ms of the mailbox's last entry, or 0 */
    size_t count;                       /* less than a full batch if no more remain */
    int64_t ids[STORE_NUMBERING_BATCH]; /* of deliveries, ascending */
    /* The last delivery id of a full batch, or else of the mailbox. store_number() must be called
     * if this exceeds counter.last_delivery, even if count is 0. */
    int64_t through;
};
int store_find_unnumbered(struct store *store, struct slice mailbox, struct store_unnumbered *out);

/* Adds the entries for all deliveries up to seen->through; lower that id if only some were
 * processed. The caller assigns ascending numbers above seen->counter.last_number. The store sets
 * each entry's mailbox, and raises created_ms so that it never decreases. Entries whose deliveries
 * have since been deleted are skipped. The commit fails with X4_ESTALE if the counter has changed
 * (start again), and with X4_ELIMIT if a number exceeds STORE_NUMBER_MAX. */
void store_number(struct store_txn *txn, const struct store_unnumbered *seen,
                  const struct store_numbered *entries, size_t count);

/* Does nothing if the entry is gone or has a higher status. It does not mark the delivery as read;
 * store_set_read() does that. */
void store_raise_status(struct store_txn *txn, struct slice mailbox, int64_t number,
                        enum store_status status);

/* Like store_move_deliveries(), except that the entries keep their sequence numbers and statuses,
 * and the counter moves with them. */
void store_rename_mailbox(struct store_txn *txn, struct slice from, struct slice to,
                          int64_t revision);

/* Prevents a restored store from reusing sequence numbers that users have already seen. All
 * mailboxes skip a million numbers, plus ten for each second since the store's last event, up to
 * 100 million. A second restore of the same backup therefore starts above the first. The PostgreSQL
 * engine detects a restore automatically, and does not have this operation. */
void store_skip_numbers(struct store_txn *txn, int64_t now_ms);

/* ---- selecting ------------------------------------------------------------------------------- */

/* All criteria use indexes, so entries that are not selected cost nothing. Ranges are inclusive.
 * Initialize the struct with store_select_all(). */
struct store_selection {
    struct slice mailbox;
    int64_t first, last;        /* range of sequence numbers */
    int64_t since_ms, until_ms; /* range of created_ms */
    unsigned statuses;          /* bit mask: 1 << status for each selected status */
    bool with_children;
    /* The maximum number of entries in a scan, which a database server returns as one result.
     * Ignored when counting. */
    int64_t limit;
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
/* Scans the selected entries in order of sequence number. */
int store_scan_numbered(struct store *store, const struct store_selection *selection,
                        store_numbered_fn *each, void *ctx);

struct store_numbers {
    struct slice mailbox;
    const int64_t *numbers;
    size_t count;
};
/* Reads the main or child entries with these numbers, in the given order. Missing entries are
 * skipped. */
int store_get_numbered(struct store *store, const struct store_numbers *wanted,
                       store_numbered_fn *each, void *ctx);

struct store_span {
    int64_t count;
    int64_t lowest, highest; /* sequence numbers; 0 if count is 0 */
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
