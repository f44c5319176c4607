/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the quota of a mailbox within the transaction that delivers to it. Counting a large
 * mailbox for each delivery would be slow, so the writer remembers an upper bound of its entries,
 * which grows with deliveries and ignores deletions. A mailbox is counted at the first delivery to
 * it, and again when the bound reaches its quota. */
#include "store/sqlite/sqlite.h"

#include <search.h>
#include <stdlib.h>

struct fill {
    struct slice mailbox; /* first: the tree is searched with a slice */
    int64_t at_most;
    char name[];
};

static int compare(const void *a, const void *b)
{
    const struct slice *x = a, *y = b;

    return x->len != y->len ? (x->len < y->len ? -1 : 1) : memcmp(x->p, y->p, x->len);
}

static struct fill *find(struct quotas *quotas, struct slice mailbox)
{
    struct fill **found = tfind(&mailbox, &quotas->fills, compare);

    return found ? *found : NULL;
}

/* NULL: out of memory, which only means that the mailbox is counted for each delivery. */
static struct fill *add(struct quotas *quotas, struct slice mailbox)
{
    struct fill *fill = calloc(1, sizeof(*fill) + mailbox.len);

    if (!fill)
        return NULL;
    fill->mailbox = slice_make(memcpy(fill->name, mailbox.p, mailbox.len), mailbox.len);
    if (tsearch(fill, &quotas->fills, compare))
        return fill;
    free(fill);
    return NULL;
}

int quota_check(struct engine_sqlite *e, const struct op_addition *a)
{
    struct fill *fill = a->quota ? find(&e->quotas, a->row.mailbox) : NULL;
    int64_t entries = 0;
    int rc;

    if (!a->quota || (fill && fill->at_most < a->quota))
        return X4_OK;
    rc = query_number(
        QUERY(&e->writer, SQL_COUNT_DELIVERIES, AS_TEXT(a->row.mailbox), AS_INT(a->quota)),
        &entries);
    if (rc)
        return rc;
    if (entries == a->quota)
        return conn_refuse(&e->writer, X4_EEXIST, "a mailbox has reached its quota of", a->quota);
    if (fill || (fill = add(&e->quotas, a->row.mailbox)) != NULL)
        fill->at_most = entries;
    e->quotas.counted = true;
    return X4_OK;
}

void quota_note_delivery(struct quotas *quotas, struct slice mailbox)
{
    struct fill *fill = find(quotas, mailbox);

    if (fill)
        fill->at_most++;
}

void quota_forget(struct quotas *quotas)
{
    tdestroy(quotas->fills, free);
    quotas->fills = NULL;
}

/* After a rollback a count may be too low, because it has missed entries whose deletion is now
 * undone. */
void quota_end_transaction(struct quotas *quotas, bool stored)
{
    if (!stored && quotas->counted)
        quota_forget(quotas);
    quotas->counted = false;
}
