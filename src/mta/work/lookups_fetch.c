/* SPDX-License-Identifier: Apache-2.0 */
/* Fetches from the store what decisions have looked up (lookups.h), and checks stored contents for
 * damage on their behalf. Only one such fetch is under way on each lane (reading thread), and the
 * next one serves all decisions that have come meanwhile. So a thousand duplicates do not cost a
 * thousand round trips in a row. */
#include "mta/work/lookups_private.h"

#include "mta/work/work.h"
#include "store/batch.h"
#include "store/fetch.h"
#include "store/inspect.h"

#include <assert.h>
#include <stdlib.h>

enum {
    LOOKUPS_AT_ONCE = 256,
    DIGESTS_AT_ONCE = 64 * 1024, /* a fetch takes no further decision beyond so many */
    CHECKED_AT_ONCE = 1024 * 1024,
    WANTED_OCTETS_MAX = 256 * 1024 * 1024,
    SILENCE_MS = 250, /* until a store that has not answered is asked again */
    SILENCES_MAX = 120,
};

/* One fetch, with the lookups that it serves. If the MTA is freed while the fetch is under way,
 * this struct stays until the store has ended the fetch. */
struct batch {
    struct store_fetch fetch;
    struct lane *lane; /* NULL: the MTA is gone */
    struct list members;
    struct store *reader;
    int result;
};

struct lane {
    struct mta *mta;
    enum store_fetch_lane which;
    struct list waiting;
    struct batch *batch;
    bool is_busy;           /* the batch is being fetched */
    struct io_timer *timer; /* ends the pause after a fetch without an answer */
    bool rests;
};

struct mta_lookup_lanes {
    struct lane mail, content;
};

static struct mta_lookups *lookups_at(struct list *link)
{
    return LIST_ITEM(link, struct mta_lookups, link);
}

/* ---- on the reading thread ------------------------------------------------------------------- */

static void take_digests(struct mta_lookups *a, const bool **stored)
{
    for (size_t n = 0; n < mta_digest_lookups(a); n++) {
        struct mta_digest_lookup *d = mta_digest_lookup(a, n);

        if (!d->is_wanted)
            continue;
        d->presence = *(*stored)++ ? MTA_STORED : MTA_ABSENT;
        d->is_wanted = d->presence == MTA_ABSENT;
        a->found_new |= d->presence == MTA_STORED;
    }
}

static int read_digests(struct batch *b)
{
    struct buf keys; /* an array of struct slice */
    size_t count;
    bool *stored;
    const bool *next;
    int error;

    buf_init(&keys, WANTED_OCTETS_MAX);
    LIST_FOR(struct mta_lookups, a, &b->members, link) {
        for (size_t n = 0; n < mta_digest_lookups(a); n++) {
            const struct mta_digest_lookup *d = mta_digest_lookup(a, n);
            const struct slice key = slice_make(d->key, MTA_DIGEST);

            if (d->is_wanted)
                buf_append(&keys, &key, sizeof(key));
        }
    }
    count = keys.len / sizeof(struct slice);
    next = stored = keys.error ? NULL : calloc(count + 1, sizeof(*stored));
    error = stored ? store_find_digests(b->reader, (const void *)keys.p, count, stored) : X4_ENOMEM;
    for (struct list *it = b->members.next; !error && it != &b->members; it = it->next)
        take_digests(lookups_at(it), &next);
    free(stored);
    buf_free(&keys);
    return error;
}

struct wanted_fact {
    struct mta_lookups *owner;
    struct mta_fact_lookup *fact;
};

static void list_facts(struct batch *b, enum mta_fact_kind kind, struct buf *out)
{
    LIST_FOR(struct mta_lookups, a, &b->members, link) {
        for (struct mta_fact_lookup *f = a->facts; f; f = f->next) {
            if (f->kind == kind)
                buf_append(out, &(struct wanted_fact){a, f}, sizeof(struct wanted_fact));
        }
    }
}

static int read_totals(struct store *reader, struct wanted_fact *q, size_t count)
{
    struct store_total *totals = calloc(count, sizeof(*totals));
    int error;

    if (!totals)
        return X4_ENOMEM;
    for (size_t n = 0; n < count; n++)
        totals[n].mailbox = q[n].fact->key;
    error = store_get_totals(reader, totals, count);
    for (size_t n = 0; n < count && !error; n++) {
        if (q[n].fact->u.total.entries != totals[n].entries ||
            q[n].fact->u.total.octets != totals[n].octets)
            q[n].owner->found_new = true;
        q[n].fact->u.total.entries = totals[n].entries;
        q[n].fact->u.total.octets = totals[n].octets;
    }
    free(totals);
    return error;
}

static void take_note(void *facts_wanted, size_t n, const struct store_note *note)
{
    const struct wanted_fact *q = (struct wanted_fact *)facts_wanted + n;

    q->fact->u.note.json = arena_dup(q->owner->note_arena, note->json);
    if (!slice_present(q->fact->u.note.json))
        q->owner->error = X4_ENOMEM;
}

static int read_notes(struct store *reader, struct wanted_fact *q, size_t count)
{
    struct store_note_range *ranges = calloc(count, sizeof(*ranges));
    int error;

    if (!ranges)
        return X4_ENOMEM;
    for (size_t n = 0; n < count; n++)
        ranges[n] = q[n].fact->u.note.range;
    error = store_scan_note_ranges(reader, &(struct store_notes_wanted){ranges, count, 1},
                                   take_note, q);
    free(ranges);
    return error;
}

static bool take_track(void *fact_wanted, const struct store_track *record)
{
    const struct wanted_fact *q = fact_wanted;
    const bool is_arrival = slice_eq(record->action, SLICE_LIT("submitted")) ||
                            slice_eq(record->action, SLICE_LIT("transfer-in"));

    if (!slice_eq(record->mts_id, q->fact->key))
        return true;
    if (q->fact->u.track.first_ms == MTS_NO_TIME)
        q->fact->u.track.first_ms = record->time_ms;
    if (!is_arrival)
        return true;
    q->fact->u.track.arrival = arena_dup(&q->owner->arena, record->detail);
    if (!slice_present(q->fact->u.track.arrival))
        q->owner->error = X4_ENOMEM;
    return false;
}

/* Tracking records are read one at a time, because they are rarely needed: only for a report to a
 * reassigned address, or for a message with a spoofed sender. */
static int read_tracks(struct store *reader, struct wanted_fact *q, size_t count)
{
    for (size_t n = 0; n < count; n++) {
        int error;

        if (q[n].fact->is_fetched)
            continue;
        q[n].fact->u.track.first_ms = MTS_NO_TIME;
        error = store_scan_track_after(reader, q[n].fact->key, 0, take_track, &q[n]);
        if (error && error != X4_ENOTFOUND)
            return error;
    }
    return X4_OK;
}

static int read_facts(struct batch *b, enum mta_fact_kind kind)
{
    static int (*const read[])(struct store *, struct wanted_fact *,
                               size_t) = {[MTA_LOOKUP_TOTAL] = read_totals,
                                          [MTA_LOOKUP_NOTE] = read_notes,
                                          [MTA_LOOKUP_TRACK] = read_tracks};
    struct wanted_fact *facts_wanted;
    struct buf list;
    size_t count;
    int error;

    buf_init(&list, WANTED_OCTETS_MAX);
    list_facts(b, kind, &list);
    facts_wanted = (void *)list.p;
    count = list.len / sizeof(*facts_wanted);
    error = list.error ? X4_ENOMEM : count ? read[kind](b->reader, facts_wanted, count) : X4_OK;
    for (size_t n = 0; n < count && !error; n++)
        facts_wanted[n].fact->is_fetched = true;
    buf_free(&list);
    return error;
}

bool mta_lookups_read_notes(struct mta_lookups *a, struct store *reader)
{
    struct batch b = {.reader = reader};
    int error;

    if (a->error || !mta_lookups_are_incomplete(a))
        return false;
    list_init(&b.members);
    list_push_back(&b.members, &a->link);
    error = read_facts(&b, MTA_LOOKUP_NOTE);
    list_remove(&a->link);
    a->error = error ? error : a->error;
    mta_lookups_begin(a);
    return !a->error;
}

static void read_for_mail(void *batch)
{
    struct batch *b = batch;

    b->result = read_digests(b);
    for (int kind = MTA_LOOKUP_TOTAL; kind <= MTA_LOOKUP_TRACK && !b->result; kind++)
        b->result = read_facts(b, (enum mta_fact_kind)kind);
}

/* Checks only a portion of the contents in each fetch, because the same lane serves transfers. */
static int read_contents(struct batch *b)
{
    uint64_t budget = CHECKED_AT_ONCE;

    for (struct list *it = b->members.next; budget && it != &b->members; it = it->next) {
        struct mta_lookups *a = lookups_at(it);
        const uint64_t from = a->content.checked, left = a->content.len - from;
        const uint64_t len = left < budget ? left : budget;
        int error = store_check_content(b->reader, a->content.object_id, from, from + len);

        if (!error && from == 0 && a->content.beginning)
            error = store_read_content(b->reader, a->content.object_id, 0, a->content.beginning,
                                       LIMIT_CHUNK, &a->content.beginning_len);
        if (error == X4_EAGAIN)
            return error;
        a->content.error = error;
        a->content.checked += len;
        budget -= len < LIMIT_CHUNK && budget >= LIMIT_CHUNK ? LIMIT_CHUNK : len;
    }
    return X4_OK;
}

static int read_batch(struct store *reader, void *batch)
{
    struct batch *b = batch;

    b->reader = reader;
    if (b->fetch.lane == STORE_FETCH_CONTENT)
        return read_contents(b);
    store_read_together(reader, read_for_mail, b);
    return b->result;
}

/* ---- on the event loop ----------------------------------------------------------------------- */

static void fetched(void *batch, int result);

static void start(struct lane *lane)
{
    struct batch *b = lane->batch;
    size_t digests = 0;

    if (lane->is_busy || lane->rests || list_empty(&lane->waiting))
        return;
    lane->is_busy = true;
    b->fetch = (struct store_fetch){lane->which, read_batch, fetched, b};
    b->lane = lane;
    list_init(&b->members);
    for (unsigned n = 0;
         n < LOOKUPS_AT_ONCE && digests < DIGESTS_AT_ONCE && !list_empty(&lane->waiting); n++) {
        struct list *link = lane->waiting.next;

        digests += mta_digest_lookups(lookups_at(link));
        if (lane->which == STORE_FETCH_MAIL)
            lookups_at(link)->revision = directory_revision(mta_directory(lane->mta));
        list_move_back(&b->members, link);
    }
    store_fetch(lane->mta->store, &b->fetch);
}

static void end_rest(void *ctx)
{
    struct lane *lane = ctx;

    lane->rests = false;
    start(lane);
}

/* A change of the directory also writes notes (former_holder.c). A fetch that began before the
 * change may have missed them, and is repeated. */
static bool is_outdated(const struct mta_lookups *a)
{
    return a->facts && a->revision != directory_revision(mta_directory(a->mta));
}

static void serve(const struct batch *b, struct mta_lookups *a, int result)
{
    struct mta_lookup_lanes *all = a->mta->works->lanes;

    if (result == X4_EAGAIN && ++a->silences < SILENCES_MAX)
        list_push_back(&b->lane->waiting, &a->link);
    else if (!result && mta_lookups_lack_content_check(a))
        list_push_back(&all->content.waiting, &a->link);
    else if (!result && is_outdated(a))
        list_push_back(&all->mail.waiting, &a->link);
    else
        a->done(a->ctx, result == X4_EAGAIN ? X4_EBUSY : result);
}

static void fetched(void *batch, int result)
{
    struct batch *b = batch;
    struct lane *lane = b->lane;
    const bool is_stopping = result == X4_ESTATE;

    assert(!lane || lane->is_busy);
    if (!lane) {
        free(b);
        return;
    }
    if (is_stopping) /* the event loop has ended, and what it has accepted is still to be decided */
        result = read_batch(lane->mta->store, b);
    if (result == X4_EAGAIN && (is_stopping || lane->mta->is_stopping))
        result = X4_EBUSY;
    lane->rests = result == X4_EAGAIN;
    if (lane->rests)
        lane->mta->io->ops->timer_set(lane->timer, SILENCE_MS);
    while (!list_empty(&b->members)) {
        struct mta_lookups *a = lookups_at(b->members.next);

        list_remove(&a->link);
        serve(b, a, result);
    }
    lane->is_busy = false;
    start(&lane->mta->works->lanes->mail);
    start(&lane->mta->works->lanes->content);
}

void mta_lookups_fetch(struct mta_lookups *a, mta_done_fn *done, void *ctx)
{
    struct mta_lookup_lanes *all = a->mta->works->lanes;
    const bool is_content_only = !a->facts && !a->digests.len && mta_lookups_lack_content_check(a);
    struct lane *lane = is_content_only ? &all->content : &all->mail;

    assert(list_empty(&a->link));
    a->done = done;
    a->ctx = ctx;
    a->found_new = false;
    list_push_back(&lane->waiting, &a->link);
    start(lane);
}

/* ---- the lanes ------------------------------------------------------------------------------- */

static bool init_lane(struct lane *lane, struct mta *mta, enum store_fetch_lane which)
{
    *lane = (struct lane){.mta = mta, .which = which};
    list_init(&lane->waiting);
    lane->timer = mta->io->ops->timer_new(mta->io, end_rest, lane);
    lane->batch = calloc(1, sizeof(*lane->batch));
    return lane->timer && lane->batch;
}

struct mta_lookup_lanes *mta_lookup_lanes_new(struct mta *mta)
{
    struct mta_lookup_lanes *all = malloc(sizeof(*all));
    bool is_whole;

    if (!all)
        return NULL;
    is_whole = init_lane(&all->mail, mta, STORE_FETCH_MAIL);
    is_whole &= init_lane(&all->content, mta, STORE_FETCH_CONTENT);
    if (!is_whole)
        mta_lookup_lanes_free(&all);
    return all;
}

void mta_lookup_lanes_hurry(struct mta_lookup_lanes *all)
{
    end_rest(&all->mail);
    end_rest(&all->content);
}

static void dismiss(struct list *members)
{
    while (!list_empty(members)) {
        struct mta_lookups *a = lookups_at(members->next);

        list_remove(&a->link);
        a->done(a->ctx, X4_ESTATE);
    }
}

/* A store with threads is closed before its MTA is freed, so no read is running. */
static void free_lane(struct lane *lane)
{
    if (lane->is_busy) {
        dismiss(&lane->batch->members);
        lane->batch->lane = NULL;
    } else {
        free(lane->batch);
    }
    dismiss(&lane->waiting);
    lane->mta->io->ops->timer_free(&lane->timer);
}

void mta_lookup_lanes_free(struct mta_lookup_lanes **all)
{
    if (!*all)
        return;
    free_lane(&(*all)->mail);
    free_lane(&(*all)->content);
    free(*all);
    *all = NULL;
}
