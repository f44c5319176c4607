/* SPDX-License-Identifier: Apache-2.0 */
/* Nodes notify each other of new queue items. In case a notification is lost, each node counts the
 * rows of all queues once a minute, on a reading thread. It compares that with the items that the
 * queue had in memory before the count, plus those that arrive until shortly after it. If the store
 * has more, all our queues are read again. The same timer refreshes the list of saved
 * receptions. */
#include "mta/active/cluster.h"

#include "mta/accept/inbound.h"
#include "mta/core/clock.h"

/* The comparison waits this long after the count, so that the counted items can arrive in
 * memory. */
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
    /* The list of partials is refreshed too, so that those of dead nodes are found and can be given
     * up. */
    mta_in_refresh_partials(mta, NULL);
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

    if (!is_continuous) /* notifications and completions may be late too */
        audit->next_at = mta->cluster->answered_at + NOTIFICATION_WAIT_MS;
    if (audit->step == MTA_AUDIT_COUNTING || mta->cluster->answered_at < audit->next_at)
        return;
    if (audit->step == MTA_AUDIT_IDLE)
        begin(mta, audit);
    else
        finish(mta, audit);
}
