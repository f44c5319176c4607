/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a mailbox ahead, and sorts its entries by urgency. */
#include "connector/user/delivery/backlog.h"

#include "store/batch.h"

#include <assert.h>

/* One fetch ends at either of these, so that it does not hold up the mail. */
enum { PORTION = 256, PORTION_OCTETS = 512 * 1024 };

/* ---- on the reading thread ------------------------------------------------------------------- */

struct portion {
    struct backlog_findings *found;
    int64_t ids[PORTION];
    size_t count, sorted;
    int error;
};

static bool add_id(void *portion, const struct store_delivery *delivery)
{
    struct portion *p = portion;

    p->ids[p->count++] = delivery->id;
    return p->count < PORTION;
}

/* What is damaged passes here, and is dealt with when it is to be offered. */
static bool is_permitted(struct portion *p, const struct store_row *row)
{
    struct backlog_findings *f = p->found;
    struct mts_apdu apdu;
    struct arena arena;
    bool permitted = true;
    int error;

    if (!f->has_terms || row->error)
        return true;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = mts_apdu_decode(row->object.envelope, &arena, &apdu, NULL);
    if (error == X4_ENOMEM && !arena.full)
        p->error = error;
    if (!error) {
        permitted =
            p3_controls_permit(&f->terms.registered, &apdu, row->object.content_len, &f->held);
        permitted &=
            p3_controls_permit(&f->terms.controls, &apdu, row->object.content_len, &f->held);
    }
    arena_free(&arena);
    return permitted;
}

static bool sort_entry(void *portion, const struct store_row *row)
{
    struct portion *p = portion;
    struct backlog_findings *f = p->found;
    /* Unlike in a queue, reports do not count as urgent, or a heap of them would delay what is. */
    const enum mta_rank rank = row->object.kind == STORE_MESSAGE
                                   ? mta_rank_of(STORE_MESSAGE, row->object.priority)
                                   : MTA_RANK_NORMAL;

    f->last_id = p->ids[row->index];
    p->sorted++;
    if (row->error == X4_ENOTFOUND)
        return true;
    f->seen[rank]++;
    if (is_permitted(p, row))
        buf_append(&f->ids[rank], &f->last_id, sizeof(f->last_id));
    if (f->ids[rank].error)
        p->error = X4_ENOMEM;
    return !p->error;
}

static int read_portion(struct store *reader, void *backlog)
{
    struct backlog *b = backlog;
    struct portion p = {.found = &b->found};
    struct store_rows_wanted wanted = {.table = STORE_OF_DELIVERIES,
                                       .ids = p.ids,
                                       .part = STORE_PART_OBJECT,
                                       .octets = PORTION_OCTETS,
                                       .past_errors = true};
    int error = store_scan_deliveries_after(reader, slice_str(b->a->mailbox->dn), b->found.last_id,
                                            add_id, &p);

    wanted.count = p.count;
    if (!error && p.count)
        error = store_get_rows(reader, &wanted, sort_entry, &p);
    b->found.is_at_end = p.count < PORTION && p.sorted == p.count;
    return error ? error : p.error;
}

/* ---- on the event loop ----------------------------------------------------------------------- */

static void portion_fetched(void *backlog, int result)
{
    struct backlog *b = backlog;

    assert(b->is_reading);
    b->is_reading = false;
    b->is_fresh = true;
    if (result)
        backlog_restart(b);
    if (!b->a->has_ended)
        b->fetched(b->a, result);
    user_release(b->a);
}

void backlog_free(struct backlog *b)
{
    for (int rank = 0; rank < MTA_RANKS; rank++)
        buf_free(&b->found.ids[rank]);
    buf_free(&b->aside);
    arena_free(&b->found.arena);
}

/* The reading thread gets copies of the terms, because the user may change them at any time. */
static int begin_anew(struct backlog *b)
{
    struct backlog_findings *f = &b->found;
    struct slice registration = user_setting(b->a->mailbox, USER_SETTING_DELIVERY);
    struct slice controls = buf_view(b->controls);
    const size_t len = registration.len + controls.len;

    assert(!b->is_reading);
    backlog_free(b);
    *f = (struct backlog_findings){.has_terms = len > 0};
    for (int rank = 0; rank < MTA_RANKS; rank++)
        buf_init(&f->ids[rank], (BACKLOG_AHEAD + PORTION) * sizeof(int64_t));
    buf_init(&b->aside, (size_t)2 * DELIVERY_FAILURES_MAX * sizeof(int64_t));
    arena_init(&f->arena, DELIVERY_CONTROLS_ARENA);
    if (!f->has_terms)
        return X4_OK;
    registration = arena_dup(&f->arena, registration);
    controls = arena_dup(&f->arena, controls);
    if (registration.len + controls.len != len)
        return X4_ENOMEM;
    return delivery_terms_read(registration, controls, &f->arena, &f->terms);
}

static int read_on(struct backlog *b)
{
    if (b->is_reading)
        return X4_EAGAIN;
    if (b->must_restart && begin_anew(b))
        return X4_ENOMEM;
    b->must_restart = b->may_have_more = false;
    b->is_reading = true;
    b->fetch = (struct store_fetch){STORE_FETCH_MAIL, read_portion, portion_fetched, b};
    user_retain(b->a);
    store_fetch(mta_store(b->a->mta), &b->fetch);
    return X4_EAGAIN;
}

void backlog_restart(struct backlog *b)
{
    b->must_restart = true;
}

void backlog_note_arrival(struct backlog *b)
{
    b->may_have_more = true;
}

static size_t count_waiting(const struct backlog *b)
{
    size_t octets = 0;

    assert(!b->is_reading);
    for (int rank = 0; rank < MTA_RANKS; rank++)
        octets += b->found.ids[rank].len;
    return octets / sizeof(int64_t);
}

int backlog_survey(struct backlog *b)
{
    size_t seen = 0;

    if (b->is_reading || b->must_restart)
        return read_on(b);
    for (int rank = 0; rank < MTA_RANKS; rank++)
        seen += b->found.seen[rank];
    return b->found.is_at_end || seen >= BACKLOG_AHEAD ? X4_OK : read_on(b);
}

int backlog_fill(struct backlog *b)
{
    if (b->is_reading || b->must_restart)
        return read_on(b);
    if (count_waiting(b) >= BACKLOG_AHEAD)
        return X4_OK;
    /* While mail keeps arriving, reading and delivering take turns. */
    if (!b->found.is_at_end || (b->may_have_more && (!b->is_fresh || backlog_is_empty(b))))
        return read_on(b);
    return X4_OK;
}

bool backlog_is_empty(const struct backlog *b)
{
    return count_waiting(b) == 0;
}

int64_t backlog_take(struct backlog *b)
{
    struct buf *ids = b->found.ids;
    int64_t id;

    assert(!backlog_is_empty(b));
    while (ids->len == 0)
        ids++;
    memcpy(&id, ids->p, sizeof(id));
    buf_consume(ids, sizeof(id));
    b->is_fresh = false;
    return id;
}

/* ---- entries that are left aside ------------------------------------------------------------- */

void backlog_put_aside(struct backlog *b, int64_t entry)
{
    buf_append(&b->aside, &entry, sizeof(entry));
    if (b->aside.error)
        backlog_restart(b);
}

struct delivery_failure backlog_next_aside(const struct backlog *b,
                                           const struct delivery_failures *failures)
{
    const int64_t *ids = (const void *)b->aside.p;
    struct delivery_failure next = {.entry = 0};

    for (size_t i = 0; i < b->aside.len / sizeof(*ids); i++) {
        const struct delivery_failure one = delivery_failures_get(failures, ids[i]);

        if (!next.entry || one.failed_at < next.failed_at)
            next = one;
    }
    return next;
}

/* It is there twice if a restart has found it while it was being delivered. */
void backlog_take_aside(struct backlog *b, int64_t entry)
{
    int64_t *ids = (void *)b->aside.p;
    size_t kept = 0;

    for (size_t i = 0; i < b->aside.len / sizeof(*ids); i++) {
        if (ids[i] != entry)
            ids[kept++] = ids[i];
    }
    b->aside.len = kept * sizeof(*ids);
}
