/* SPDX-License-Identifier: Apache-2.0 */
/* A net below the news: once a minute the store's items are counted, on another thread. A queue
 * cannot have more than it had in memory before, and has got until a while after. */
#include "mta/active/cluster.h"

#include "base/error.h"
#include "mta/accept/inbound.h"

enum { NOTIFICATION_WAIT_MS = 15 * 1000 };

static bool note_length(void *lengths, struct slice queue, int64_t items)
{
    buf_append(lengths, &items, sizeof(items));
    buf_slice(lengths, queue);
    buf_u8(lengths, 0);
    return true;
}

static int count(struct store *reader, void *ctx)
{
    struct buf *lengths = &((struct mta *)ctx)->cluster->audit.lengths;
    const int error = store_scan_lengths(reader, note_length, lengths);

    return error ? error : lengths->error;
}

static void counted(void *ctx, int result)
{
    struct mta *mta = ctx;
    struct mta_audit *audit = &mta->cluster->audit;

    if (result)
        buf_reset(&audit->lengths);
    audit->step = MTA_AUDIT_WAITING;
    audit->next_at = mta_fresh_now(mta) + NOTIFICATION_WAIT_MS;
}

static void begin(struct mta *mta, struct mta_audit *audit)
{
    mta_in_refresh_partials(mta, NULL); /* for mta_partials_trim() */
    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;)
        q->ownership.ceiling = q->count + q->ownership.undeleted;
    buf_reset(&audit->lengths);
    audit->step = MTA_AUDIT_COUNTING;
    audit->fetch = (struct store_fetch){STORE_FETCH_ADMIN, count, counted, mta};
    store_fetch(mta->store, &audit->fetch);
}

static void compare(struct mta *mta, const char *dn, size_t items)
{
    struct mta_queue *q = mta_queue_of(mta, dn);

    if (!q)
        return;
    q->ownership.needs_row = true;
    if (!mta_queue_is_loaded(q) || q->ownership.reading || items <= q->ownership.ceiling)
        return;
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_ITEMS_MISSED, EV_STR("queue", q->dn),
              EV_INT("count", items - q->ownership.ceiling));
    mta_items_read_again(mta);
}

static void finish(struct mta *mta, struct mta_audit *audit)
{
    for (size_t at = 0; at < audit->lengths.len;) {
        const char *dn = (const char *)audit->lengths.p + at + sizeof(int64_t);
        int64_t items;

        memcpy(&items, audit->lengths.p + at, sizeof(items));
        compare(mta, dn, (size_t)items);
        at += sizeof(items) + strlen(dn) + 1;
    }
    audit->step = MTA_AUDIT_IDLE;
    audit->next_at = mta_fresh_now(mta) + MTA_AUDIT_MS - NOTIFICATION_WAIT_MS;
}

void mta_audit_review(struct mta *mta, bool is_continuous)
{
    struct mta_audit *audit = &mta->cluster->audit;

    if (!is_continuous) /* news and completions are late */
        audit->next_at = mta->cluster->answered_at + NOTIFICATION_WAIT_MS;
    if (audit->step == MTA_AUDIT_COUNTING || mta->cluster->answered_at < audit->next_at)
        return;
    if (audit->step == MTA_AUDIT_IDLE)
        begin(mta, audit);
    else
        finish(mta, audit);
}
