/* SPDX-License-Identifier: Apache-2.0 */
/* The totals of a mailbox, and the quota that limits them. The store updates the totals in the
 * transaction that changes the mailbox, so reading them takes the same time for any size. */
#pragma once

#include "store/store.h"

struct store_total {
    struct slice mailbox; /* set by the caller */
    int64_t entries, unread;
    int64_t octets; /* the sum of the lengths of the entries' contents */
    int64_t last;   /* id of the newest delivery, or 0 */
};
/* Reads the totals of several mailboxes in one round trip. */
int store_get_totals(struct store *store, struct store_total *totals, size_t count);

struct store_quota {
    int64_t entries, octets; /* 0: no limit */
};
#define STORE_NO_QUOTA ((struct store_quota){0, 0})

static inline bool store_is_limited(struct store_quota quota)
{
    return quota.entries || quota.octets;
}

/* A mailbox that is not full yet accepts a message of any size. */
static inline bool store_is_full(struct store_quota quota, int64_t entries, int64_t octets)
{
    return (quota.entries && entries >= quota.entries) || (quota.octets && octets >= quota.octets);
}

/* Returns true until a shared database has the table of totals. Until then, a read adds up the
 * entries, and a commit does not check store_quota.octets, because that could hold up all other
 * mail. */
bool store_lacks_totals(struct store *store);

/* ---- for engines ----------------------------------------------------------------------------- */

/* clang-format off */
/* The share of each delivery in the totals, with the columns of that table. */
#define SQL_SHARES(deliveries)                                                                     \
    "SELECT mailbox, 1 AS entries, CASE seen WHEN 0 THEN 1 ELSE 0 END AS unread,"                  \
    " COALESCE((SELECT content_len FROM objects WHERE id = object_id), 0) AS octets FROM " deliveries
#define SQL_SUM_BY_MAILBOX(rows)                                                                   \
    "SELECT mailbox, SUM(entries) AS entries, SUM(unread) AS unread, SUM(octets) AS octets"        \
    " FROM (" rows ") AS shares GROUP BY mailbox"
/* The mailboxes whose totals are wrong, each with the amounts that must be added. */
#define SQL_MISCOUNTS(totals)                                                                      \
    SQL_SUM_BY_MAILBOX(SQL_SHARES("deliveries")                                                    \
                       " UNION ALL SELECT mailbox, -entries, -unread, -octets FROM " totals " AS t") \
    " HAVING SUM(entries) <> 0 OR SUM(unread) <> 0 OR SUM(octets) <> 0"
/* clang-format on */
