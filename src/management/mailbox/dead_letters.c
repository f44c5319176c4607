/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the entries of the dead-letter mailbox in the background, and keeps the number in memory.
 * The status and the rules of attention show it, and they must not wait for the store. */
#include "management/mailbox/dead_letters.h"

#include "management/common/task.h"
#include "store/batch.h"

#include <stdio.h>

enum { FRESH_MS = 3000 };

struct dead_letters {
    struct task task;
    size_t count;
    int64_t oldest_ms;
    int64_t fresh_until; /* monotonic */
    uint64_t made;       /* dead letters that this node had made when the count began */
    bool outdated;       /* The mailbox has changed since the running count began. */

    /* During a count the reading thread has the following. */
    char dn[CONF_DN_MAX + 1];
    struct store_total counted;
    int64_t first_delivered_ms; /* 0: the mailbox is empty */
};

static bool note_first(void *ctx, const struct store_delivery *entry)
{
    ((struct dead_letters *)ctx)->first_delivered_ms = entry->delivered_ms;
    return false;
}

static int count_all(struct store *reader, void *ctx)
{
    struct dead_letters *d = ctx;
    int error;

    d->counted = (struct store_total){slice_str(d->dn)};
    d->first_delivered_ms = 0;
    error = store_get_totals(reader, &d->counted, 1);
    if (error || d->counted.entries == 0)
        return error;
    error = store_scan_deliveries_after(reader, slice_str(d->dn), 0, note_first, d);
    if (!d->first_delivered_ms) /* The mailbox was emptied between the two reads. */
        d->counted.entries = 0;
    return error;
}

static void counted(void *ctx, int result)
{
    struct dead_letters *d = ctx;

    if (result)
        return;
    d->count =
        d->counted.entries < DEAD_LETTERS_MAX ? (size_t)d->counted.entries : DEAD_LETTERS_MAX;
    d->oldest_ms = d->first_delivered_ms;
    if (d->outdated)
        dead_letters_recount(d);
}

void dead_letters_recount(struct dead_letters *d)
{
    const struct conf_object *mailbox =
        directory_follow(mta_directory(control_mta(d->task.c)), mta_server(control_mta(d->task.c)),
                         "dead-letter-mailbox");

    d->outdated = d->task.is_reading;
    d->made = (uint64_t)mta_counters(control_mta(d->task.c))->dead_letters;
    d->fresh_until = control_now(d->task.c) + FRESH_MS;
    if (!mailbox)
        d->count = 0;
    if (!mailbox || d->task.is_reading)
        return;
    snprintf(d->dn, sizeof(d->dn), "%s", mailbox->dn);
    task_try_read(d, count_all, counted);
}

void dead_letters_follow(struct dead_letters *d)
{
    if (d->made != (uint64_t)mta_counters(control_mta(d->task.c))->dead_letters)
        dead_letters_recount(d);
}

size_t dead_letters_count(struct dead_letters *d)
{
    if (!d->task.is_reading && control_now(d->task.c) >= d->fresh_until)
        dead_letters_recount(d);
    return d->count;
}

int64_t dead_letters_oldest_ms(const struct dead_letters *d)
{
    return d->oldest_ms;
}

struct dead_letters *dead_letters_new(struct control *c)
{
    return task_new(c, NULL, sizeof(struct dead_letters), NULL);
}
