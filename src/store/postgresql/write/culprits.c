/* SPDX-License-Identifier: Apache-2.0 */
/* When a group of transactions that were committed together fails, finds those that caused it. The
 * others can then be committed again as one group, which is faster than halving the group until the
 * cause is found. It knows the common causes: a duplicate message, a full mailbox, and a failed
 * takeover of another node. */
#include "store/postgresql/write/write.h"

/* A transaction's claim to a digest, or to a place in a mailbox. */
struct claim {
    struct slice key;
    struct store_quota quota;
    struct store_txn *txn;
};

/* Both yield the indexes of the claims that fail. A size quota that is reached only within the
 * group is not found here, but by halving the group. */
/* clang-format off */
#define CLAIMS " FROM unnest($1, $2, $3) WITH ORDINALITY c (claimed, quota, size_quota, n)"
static const struct pg_statement known_digests = {"BII",
    "SELECT n - 1" CLAIMS " WHERE EXISTS (SELECT FROM digests WHERE digest = claimed OFFSET 0)"};
static const struct pg_statement beyond_quotas = {"BII",
    "WITH box AS MATERIALIZED (SELECT array_agg(n ORDER BY n) AS ns,"
    " array_agg(quota ORDER BY n) AS quotas, array_agg(size_quota ORDER BY n) AS size_quotas,"
    " CASE WHEN MAX(quota) > 0 THEN " PG_TOTAL("entries", "claimed") " END AS entries,"
    " CASE WHEN MAX(size_quota) > 0 THEN " PG_TOTAL("octets", "claimed") " END AS octets"
    CLAIMS " GROUP BY claimed)"
    " SELECT n - 1 FROM box, unnest(ns, quotas, size_quotas) WITH ORDINALITY u (n, quota, size_quota, nth)"
    " WHERE entries + nth > NULLIF(quota, 0) OR octets >= NULLIF(size_quota, 0)"};
/* clang-format on */

static void add_claim(struct buf *claims, struct claim claim)
{
    buf_append(claims, &claim, sizeof(claim));
}

/* Collects the claims of the transactions. It stops at an expiry, because after that a digest that
 * exists now may be free. */
static void list_claims(struct list *from, const struct list *to, struct buf *digests,
                        struct buf *places)
{
    for (struct list *link = from; link != to; link = link->next) {
        struct store_txn *txn = LIST_ITEM(link, struct store_txn, link);

        for (const struct op *op = txn->first; op; op = op->next) {
            const struct op_addition *a = &op->u.addition;

            if (op->kind == OP_EXPIRE)
                return;
            if (op->kind == OP_PUT_DIGEST && op->u.digest.claim)
                add_claim(digests, (struct claim){op->u.digest.digest, .txn = txn});
            for (size_t n = 0;
                 op->kind == OP_EXPECT_ABSENT && n < store_digests_count(op->u.digests); n++)
                add_claim(digests, (struct claim){store_digests_at(op->u.digests, n), .txn = txn});
            if (op->kind == OP_ADD_DELIVERY && a->how == ADD_DELIVERED)
                add_claim(places, (struct claim){a->row.mailbox, a->quota, txn});
        }
    }
}

/* Marks the transactions whose claims fail. False: there are none. A lost connection is left for
 * the next commit to find. */
static bool mark_failed_claims(struct pg_writer *w, const struct pg_statement *find,
                               const struct buf *list)
{
    const struct claim *claims = (const void *)list->p;
    const size_t count = list->len / sizeof(*claims);
    PGresult *rows = NULL;
    struct buf keys, quotas, sizes;
    bool found = false;

    buf_init(&keys, TXN_OCTETS_MAX);
    buf_init(&quotas, TXN_OCTETS_MAX);
    buf_init(&sizes, TXN_OCTETS_MAX);
    pg_array_begin(&keys, 'B', count);
    pg_array_begin(&quotas, 'I', count);
    pg_array_begin(&sizes, 'I', count);
    for (size_t i = 0; i < count; i++) {
        pg_array_add(&keys, 'B', (union pg_value){.b = claims[i].key});
        pg_array_add(&quotas, 'I', (union pg_value){claims[i].quota.entries});
        pg_array_add(&sizes, 'I', (union pg_value){pg_checked_size_quota(w, claims[i].quota)});
    }
    if (count && !keys.error && !quotas.error && !sizes.error)
        (void)pg_run(
            &w->conn, find,
            PG_VALUES({.b = buf_view(&keys)}, {.b = buf_view(&quotas)}, {.b = buf_view(&sizes)}),
            &rows);
    for (int i = 0; i < PQntuples(rows); i++) {
        const uint64_t n = (uint64_t)pg_int(&(struct pg_row){rows, i});

        if (n < count)
            found = claims[n].txn->is_culprit = true;
    }
    PQclear(rows);
    buf_free(&keys);
    buf_free(&quotas);
    buf_free(&sizes);
    return found;
}

/* Transactions that take over another node are blamed without proof. If a lock was the cause, each
 * further attempt would wait for it again. And X4_ESTALE mostly comes when commits are slow, which
 * is when halving the group takes longest. A takeover that is blamed wrongly is repeated by its
 * caller. */
static void mark_takeovers(struct list *from, const struct list *to)
{
    for (struct list *link = from; link != to; link = link->next) {
        struct store_txn *txn = LIST_ITEM(link, struct store_txn, link);

        txn->is_culprit |= txn_has_op(txn, OP_TAKE_NODE);
    }
}

void pg_find_culprits(struct engine *engine, int error, struct list *from, const struct list *to)
{
    struct pg_writer *w = &pg_of(engine)->writer;
    struct buf digests, places;

    if ((error == X4_EBUSY && w->locked_ms) || error == X4_ESTALE)
        mark_takeovers(from, to);
    if (error != X4_EEXIST)
        return;
    buf_init(&digests, TXN_OCTETS_MAX);
    buf_init(&places, TXN_OCTETS_MAX);
    list_claims(from, to, &digests, &places);
    /* Duplicates are looked for first, because they take no place in a mailbox. If a message is
     * refused for a quota and the place stays free after all, the MTA decides on it again, and then
     * delivers it. */
    if (!mark_failed_claims(w, &known_digests, &digests))
        mark_failed_claims(w, &beyond_quotas, &places);
    buf_free(&digests);
    buf_free(&places);
}
