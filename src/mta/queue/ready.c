/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the items that are ready to be sent in order of arrival, including those that come back
 * from a hold, a failed attempt or another queue, and waiting items in order of next_ms. To find an
 * item's place quickly in a list of a million, about one item in 64 (a "mark") is also kept in a
 * sorted array. A mark that is missing for lack of memory only makes the search longer. */
#include "mta/queue/ready.h"

enum { MARK_BITS = 6, MARK_SIZE = sizeof(struct mta_item *) };

/* Distress messages share their rank with reports and other urgent mail. This offset is subtracted
 * from their arrival time, so that they sort first. */
#define DISTRESS_LEAD_MS (INT64_MAX / 2)
/* This offset makes the items that are behind (sequence.h) sort after all that may be sent. */
#define BEHIND_LAG_MS (INT64_MAX / 2)

static bool is_mark(const struct mta_item *item)
{
    return (uint64_t)item->id * UINT64_C(0x9e3779b97f4a7c15) >> (64 - MARK_BITS) == 0;
}

static struct mta_item *item_at(struct list *node)
{
    return LIST_ITEM(node, struct mta_item, in_place);
}

/* NULL: beyond the last. */
static struct mta_item *mark_at(const struct buf *marks, size_t offset)
{
    struct mta_item *mark = NULL;

    if (offset < marks->len)
        memcpy(&mark, marks->p + offset, MARK_SIZE);
    return mark;
}

/* The offset of the first mark that does not precede the item. */
static size_t find_mark(const struct buf *marks, const struct mta_item *item)
{
    size_t low = 0, high = marks->len / MARK_SIZE;

    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        const struct mta_item *mark = mark_at(marks, middle * MARK_SIZE);

        if (mark && mta_ready_precedes(mark, item))
            low = middle + 1;
        else
            high = middle;
    }
    return low * MARK_SIZE;
}

static void add_mark(struct buf *marks, struct mta_item *item)
{
    const size_t at = find_mark(marks, item), behind = marks->len - at;

    marks->error = 0; /* there may be memory again */
    buf_append(marks, &item, MARK_SIZE);
    if (marks->error)
        return;
    memmove(marks->p + at + MARK_SIZE, marks->p + at, behind);
    memcpy(marks->p + at, &item, MARK_SIZE);
}

static struct buf *marks_of(const struct mta_item *item)
{
    return &item->queue->marks[item->place == MTA_PLACE_WAITING ? MTA_RANKS : item->rank];
}

static bool has_failed_before(const struct mta_item *item)
{
    return item->refusals || item->early_retries || mta_item_is_suspect(item);
}

/* Returns the node of the list after which the item belongs. */
static struct list *find_place(struct list *head, const struct buf *marks,
                               const struct mta_item *item)
{
    struct list *before = head->prev;

    if (before != head && mta_ready_precedes(item, item_at(before))) {
        const struct mta_item *mark = mark_at(marks, find_mark(marks, item));

        if (mark)
            before = mark->in_place.prev;
    }
    while (before != head && mta_ready_precedes(item, item_at(before)))
        before = before->prev;
    return before;
}

/* A ready item that has failed goes after all others that may be sent, so that it does not block
 * them again. In a lane, the others must wait for it. */
static int64_t turn_of_ready(struct list *head, const struct buf *marks,
                             const struct mta_item *item)
{
    static const struct mta_item first_behind = {.turn_ms = BEHIND_LAG_MS / 2};
    struct list *last;

    if (item->is_distress)
        return item->order_ms - DISTRESS_LEAD_MS;
    if (item->is_behind)
        return item->order_ms + BEHIND_LAG_MS;
    if (item->turn_ms == MTA_TURN_OF_ARRIVAL || !has_failed_before(item) || item->queue->lanes)
        return item->order_ms;
    last = find_place(head, marks, &first_behind);
    if (last == head || item_at(last)->turn_ms < item->order_ms)
        return item->order_ms;
    return item_at(last)->turn_ms + 1;
}

void mta_ready_add(struct mta_item *item)
{
    const bool waits = item->place == MTA_PLACE_WAITING;
    struct list *head = waits ? &item->queue->waiting : &item->queue->ready[item->rank];
    struct buf *marks = marks_of(item);

    item->turn_ms = waits ? item->next_ms : turn_of_ready(head, marks, item);
    list_push_front(find_place(head, marks, item), &item->in_place);
    if (is_mark(item))
        add_mark(marks, item);
}

void mta_ready_remove(struct mta_item *item)
{
    struct buf *marks = marks_of(item);
    const size_t at = is_mark(item) ? find_mark(marks, item) : marks->len;

    list_remove(&item->in_place);
    if (mark_at(marks, at) != item)
        return;
    marks->len -= MARK_SIZE;
    memmove(marks->p + at, marks->p + at + MARK_SIZE, marks->len - at);
}
