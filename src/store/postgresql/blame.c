/* SPDX-License-Identifier: Apache-2.0 */
/* Names the transactions for which a group has failed, so that the others run again as one. */
#include "store/postgresql/postgresql.h"

struct claim {
    struct slice digest;
    struct store_txn *txn;
};

/* Up to an expiry, after which a digest that is there now may be free. */
static void list_claims(struct list *from, const struct list *to, struct buf *claims)
{
    for (struct list *link = from; link != to; link = link->next) {
        struct store_txn *txn = LIST_ITEM(link, struct store_txn, link);

        for (const struct op *op = txn->first; op; op = op->next) {
            if (op->kind == OP_EXPIRE)
                return;
            if (op->kind == OP_PUT_DIGEST && op->u.digest.claim)
                buf_append(claims, &(struct claim){op->u.digest.digest, txn}, sizeof(struct claim));
        }
    }
}

/* A lost line shows at the next commit. */
static void blame_claims(struct pg_line *line, const struct claim *claims, size_t count)
{
    static const struct pg_statement find = {
        "B", "SELECT n - 1 FROM unnest($1) WITH ORDINALITY c (claimed, n)"
             " WHERE EXISTS (SELECT FROM digests WHERE digest = claimed OFFSET 0)"};
    PGresult *rows = NULL;
    struct buf array;

    buf_init(&array, TXN_OCTETS_MAX);
    pg_array_begin(&array, 'B', count);
    for (size_t i = 0; i < count; i++)
        pg_array_add(&array, 'B', (union pg_value){.b = claims[i].digest});
    if (count && !array.error)
        (void)pg_run(line, &find, PG_VALUES({.b = buf_view(&array)}), &rows);
    for (int i = 0; i < PQntuples(rows); i++) {
        const uint64_t n = (uint64_t)pg_int(&(struct pg_row){rows, i});

        if (n < count)
            claims[n].txn->blamed = true;
    }
    PQclear(rows);
    buf_free(&array);
}

/* Each further attempt would wait for the lock again. */
static void blame_takeovers(struct list *from, const struct list *to)
{
    for (struct list *link = from; link != to; link = link->next) {
        struct store_txn *txn = LIST_ITEM(link, struct store_txn, link);

        for (const struct op *op = txn->first; op; op = op->next)
            txn->blamed |= op->kind == OP_TAKE_NODE;
    }
}

void pg_blame(struct engine *engine, int error, struct list *from, const struct list *to)
{
    struct pg_writer *w = &pg_of(engine)->writer;
    struct buf claims;

    if (error == X4_EBUSY && w->locked_ms)
        blame_takeovers(from, to);
    if (error != X4_EEXIST)
        return;
    buf_init(&claims, TXN_OCTETS_MAX);
    list_claims(from, to, &claims);
    blame_claims(&w->line, (const void *)claims.p, claims.len / sizeof(struct claim));
    buf_free(&claims);
}
