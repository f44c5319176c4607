/* SPDX-License-Identifier: Apache-2.0 */
/* Clears items for sending. After a crash, an item that may have been in transfer is in doubt and
 * has to stay with its next hop, while all others should be free to take another route. So the row
 * of an item says either that it has never been offered, or that it is cleared, and only an item
 * that is durably cleared is sent.
 *
 * A commit before each transfer would cost too much. Instead, what will be sent within about a
 * second is cleared in advance: a new item by the transaction that makes it, and a backlog in
 * portions that run ahead of the transfers. If the queue then stands still, that is taken back. */
#include "mta/spool/send_clearance.h"

#include "base/units.h"
#include "mta/core/state.h"
#include "mta/queue/lanes.h"
#include "mta/spool/spool.h"
#include "store/database.h"

#include <assert.h>
#include <stdlib.h>

enum {
    AHEAD = 128, /* items behind the next one that are cleared at most */
    TAKES_PER_PORTION = 32,
    SLOW_PACE = 64,
    /* We do not know the pace of a queue at another node. If it has fewer items than this, we
       assume that it sends at once. */
    SHORT_ELSEWHERE = 1000,
    WITHDRAW_ROWS = 128,   /* clearances that are taken back at once */
    WITHDRAW_SCAN = 16384, /* ready items that are searched for them */
};

static int64_t this_second(const struct mta *mta)
{
    return mta_now(mta) / SECOND_MS;
}

static unsigned sent_lately(const struct mta *mta, const struct mta_queue *q)
{
    const struct mta_clearance *o = &q->clearance;
    const int64_t age = this_second(mta) - o->second;

    if (age > 1)
        return 0;
    return age == 0 && o->sent[1] > o->sent[0] ? o->sent[1] : o->sent[0];
}

/* While commits are slow, a queue sends only as much as was cleared for it. If we cleared only as
 * much as it has sent, it would stay at one item for each commit, so we assume a minimum pace. */
unsigned mta_clearance_pace(const struct mta *mta, const struct mta_queue *q)
{
    const unsigned sent = sent_lately(mta, q);

    return sent < SLOW_PACE && store_has_condition(mta->store, DATABASE_SLOW, NULL, 0) ? SLOW_PACE
                                                                                       : sent;
}

void mta_clearance_count_sent(const struct mta *mta, struct mta_queue *q)
{
    struct mta_clearance *o = &q->clearance;
    const int64_t second = this_second(mta);

    if (second != o->second) {
        o->sent[1] = second == o->second + 1 ? o->sent[0] : 0;
        o->sent[0] = 0;
        o->second = second;
    }
    o->sent[0]++;
}

int64_t mta_clearance_form(const struct mta_item *item)
{
    return item->unoffered ? MTA_FORM_UNOFFERED : item->form;
}

static bool sends_at_once(const struct mta *mta, const struct mta_queue *q)
{
    if (q->open_retry || mta_queue_activation(q) != MTA_ACTIVE)
        return false;
    if (!mta_is_home(q))
        return mta_queue_length(q) < SHORT_ELSEWHERE;
    if (q->ops && q->ops->associations && q->ops->associations(q->ctx) == MTA_NO_ASSOCIATION)
        return false;
    return q->ready_count + !list_empty(&q->taken) <= mta_clearance_pace(mta, q);
}

int64_t mta_clearance_first_form(const struct mta *mta, const struct mta_queue *q)
{
    return sends_at_once(mta, q) ? 0 : MTA_FORM_UNOFFERED;
}

/* The row of an item whose wait is over stays as it is, and so keeps the reason of the wait. */
static int rewrite(struct mta *mta, struct mta_item *item, struct store_txn **txn)
{
    return mta_item_rewrite(mta, item, item->next_ms ? STORE_DEFERRED : STORE_READY, NULL, txn);
}

/* ---- clearing -------------------------------------------------------------------------------- */

struct clearing {
    struct mta *mta;
    struct mta_queue *queue;
    int64_t item;
};

static void found_unclearable(void *ctx, int result, size_t count)
{
    struct clearing *c = ctx;
    struct mta_item *item = mta_find_item(c->mta, c->item);

    assert(c->queue->pending_io > 0);
    (void)count;
    c->queue->pending_io--;
    if (item && item->uncleared) {
        item->uncleared = false;
        if (result) {
            c->queue->clearance.cannot_clear = true;
        } else if (item->rows->error == X4_ENOTFOUND && item->place != MTA_PLACE_TAKEN) {
            mta_item_drop(c->mta, &item);
        } else if (item->place != MTA_PLACE_TAKEN) {
            mta_queue_move(item, MTA_PLACE_TAKEN);
            mta_damage_set_aside(c->mta, item, item->rows->error ? item->rows->error : X4_EDAMAGED);
        }
    }
    mta_kick(c->queue);
    free(c);
}

/* The store refuses to change an item that is gone (see store_set_item()), and also one whose
 * object is missing. To tell which it is, we fetch its rows. Returns true if that request has taken
 * ownership of c. */
static bool examine_unclearable(struct clearing *c, struct mta_item *item)
{
    const struct mta_items_wanted wanted = {&item->id, 1, .done = found_unclearable, .ctx = c};

    mta_item_forget_rows(item);
    if (mta_request_items(c->mta, &wanted, NULL))
        return false;
    item->uncleared = true;
    c->queue->pending_io++;
    return true;
}

/* A full store can be emptied only by sending, so with X4_EFULL the item may be sent although its
 * clearance was not stored. */
static void cleared(void *ctx, int result)
{
    struct clearing *c = ctx;
    struct mta_item *item = mta_find_item(c->mta, c->item);

    assert(c->queue->clearance.clearing > 0 && c->queue->pending_io > 0);
    c->queue->clearance.clearing--;
    c->queue->clearance.cleared_at = mta_now(c->mta);
    c->queue->pending_io--;
    if (item && item->uncleared) {
        item->uncleared = false;
        item->unoffered = result != X4_OK && result != X4_EFULL;
        if (result == X4_ENOTFOUND && item->place != MTA_PLACE_TAKEN &&
            examine_unclearable(c, item))
            return;
        if (item->unoffered && !c->queue->clearance.cannot_clear) {
            c->queue->clearance.cannot_clear = true;
            if (result != X4_EFENCED)
                mta_log_write_failure(c->mta, result);
        }
    }
    mta_kick(c->queue);
    free(c);
}

/* Each item has a transaction of its own, so that it fails alone. They share a flush. */
static int clear(struct mta *mta, struct mta_item *item)
{
    struct clearing *c = malloc(sizeof(*c));
    struct store_txn *txn;
    int error;

    assert(item->unoffered);
    item->unoffered = false;
    error = c ? rewrite(mta, item, &txn) : X4_ENOMEM;
    if (error) {
        item->unoffered = true;
        free(c);
        return error;
    }
    *c = (struct clearing){.mta = mta, .queue = item->queue, .item = item->id};
    item->uncleared = true;
    item->queue->clearance.has_cleared = true;
    item->queue->clearance.clearing++;
    item->queue->pending_io++;
    store_commit(&txn, cleared, c);
    return X4_OK;
}

static void clear_behind(struct mta *mta, struct mta_item *item)
{
    const unsigned most = mta_clearance_pace(mta, item->queue);

    for (unsigned n = 0; n < most && n < AHEAD && (item = mta_lane_after(item)) != NULL; n++) {
        if (item->unoffered && (!mta_item_is_cached(item) || clear(mta, item)))
            return;
    }
}

bool mta_clearance_obtain(struct mta *mta, struct mta_item *item)
{
    struct mta_queue *q = item->queue;
    int error;

    assert(item->place == MTA_PLACE_READY);
    if (item->uncleared || q->clearance.cannot_clear)
        return !item->uncleared && !item->unoffered;
    if (!item->unoffered) {
        if (++q->clearance.takes % TAKES_PER_PORTION == 0)
            clear_behind(mta, item);
        return true;
    }
    error = clear(mta, item);
    if (!error) {
        clear_behind(mta, item);
        return false;
    }
    mta_queue_move(item, MTA_PLACE_TAKEN);
    mta_damage_set_aside(mta, item, error);
    mta_kick(q);
    return false;
}

/* ---- taking it back -------------------------------------------------------------------------- */

/* An item whose transfer is to be resumed stays cleared, because the next hop has a part of its
 * copy. */
static bool may_withdraw(const struct mta_item *item)
{
    return !item->unoffered && !item->uncleared && !item->in_doubt && !item->interrupted &&
           !item->form;
}

/* Nobody waits for this commit: a later one that clears the item again comes after it. */
static bool withdraw(struct mta *mta, struct mta_item *item)
{
    struct store_txn *txn;

    item->unoffered = true;
    if (rewrite(mta, item, &txn)) {
        item->unoffered = false;
        return false;
    }
    store_commit(&txn, NULL, NULL);
    return true;
}

static void fetched_for_withdrawal(void *ctx, int result, size_t count);

/* Items that are not cached are requested if may_request is set, and else left for the next
 * time. */
static void withdraw_some(struct mta *mta, struct mta_queue *q, bool may_request)
{
    struct mta_item *item = mta_queue_first(q, MTA_RANK_NON_URGENT);
    int64_t ids[WITHDRAW_ROWS];
    struct mta_items_wanted missing = {.ids = ids, .done = fetched_for_withdrawal, .ctx = q};
    unsigned rows = 0;

    if (!q->clearance.has_cleared || *q->dn != '/' || !mta_may_send(mta, q))
        return;
    for (unsigned n = 0; item && n < WITHDRAW_SCAN; n++, item = mta_queue_after(item)) {
        if (!may_withdraw(item))
            continue;
        if (rows++ == WITHDRAW_ROWS)
            break;
        if (!mta_item_is_cached(item))
            ids[missing.count++] = item->id;
        else if (!withdraw(mta, item))
            return;
    }
    q->clearance.has_cleared = q->clearance.clearing > 0 || missing.count || rows > WITHDRAW_ROWS;
    q->prefetch.mta = mta;
    if (missing.count && may_request && !q->clearance.withdrawal)
        (void)mta_request_items(mta, &missing, &q->clearance.withdrawal);
}

static void fetched_for_withdrawal(void *ctx, int result, size_t count)
{
    struct mta_queue *q = ctx;

    (void)count;
    if (!result)
        withdraw_some(q->prefetch.mta, q, false);
}

void mta_clearance_withdraw(struct mta *mta, struct mta_queue *q)
{
    withdraw_some(mta, q, true);
}

/* A queue that only waits for slow commits does not count as standing still, because clearing its
 * items again would take yet another slow commit. */
static bool stands_still(const struct mta *mta, const struct mta_queue *q)
{
    return sent_lately(mta, q) == 0 && !q->pending_io && mta_has_lease(mta) &&
           mta_now(mta) >= q->clearance.cleared_at + SECOND_MS;
}

void mta_clearance_review(struct mta *mta, struct mta_queue *q)
{
    if (q->clearance.cannot_clear) {
        q->clearance.cannot_clear = false;
        mta_kick(q);
    } else if (stands_still(mta, q)) {
        mta_clearance_withdraw(mta, q);
    }
}
