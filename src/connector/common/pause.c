/* SPDX-License-Identifier: Apache-2.0 */
/* Pauses and resumes connectors, and determines what a paused connector may still send. A pause is
 * stored as a note (a small value in the store), so it survives a restart and applies to every
 * node. A pause with a planned start time is a maintenance window, which raises no alerts. If a
 * connector has several pauses, the note is one of them, and lists the others in "also".
 *
 * When a connector is renamed, its note is stored under the new name. The old note is marked as
 * moved and kept for a while, because nodes that have not applied the change yet would otherwise
 * conclude that the pause has ended. */
#include "connector/common/kind.h"

#include "base/error.h"
#include "base/json.h"
#include "base/units.h"
#include "mta/core/notes.h"
#include "mta/routing/former_holder.h"

#include <stdlib.h>

#define TOPIC SLICE_LIT("pause")
#define MOVED "{\"moved\":true}"

enum { MOVED_MS = HOUR_MS };

struct pause_move {
    char from[CONF_DN_MAX + 1];
    struct mta_notes notes; /* reads the note under the old name */
};

const struct pause_period *connector_current_pause(const struct connector *c)
{
    for (const struct pause_period *p = c->pause.periods; p < c->pause.periods + c->pause.count;
         p++) {
        const int64_t now = connectors_wall(c->all);

        if (now >= p->from_ms && now < p->until_ms)
            return p;
    }
    return NULL;
}

const struct pause_period *connector_planned_pause(const struct connector *c)
{
    const struct pause_period *first = c->pause.periods;

    return c->pause.count && connectors_wall(c->all) < first->from_ms ? first : NULL;
}

bool connector_has_pause(const struct connector *c)
{
    return connector_is_paused(c) || connector_planned_pause(c);
}

bool connector_is_paused(const struct connector *c)
{
    return connector_current_pause(c) != NULL;
}

bool connector_is_in_maintenance(const struct connector *c)
{
    const struct pause_period *pause = connector_current_pause(c);

    return pause && pause->from_ms;
}

size_t connector_sendable(const struct connector *c)
{
    const struct pause_period *pause = connector_current_pause(c);

    if (c->all->draining || !mta_may_send(c->all->mta, c->queue))
        return 0;
    if (!pause)
        return c->queue->ready_count - c->queue->behind_count;
    return pause->urgent_passes && mta_queue_first_sendable(c->queue, MTA_RANK_URGENT);
}

enum mta_rank connector_worst_rank(const struct connector *c)
{
    return connector_is_paused(c) ? MTA_RANK_URGENT : MTA_RANK_NON_URGENT;
}

/* The delay is capped at a minute, because the system clock may be changed in the meantime. */
int64_t connector_pause_wait_ms(const struct connector *c)
{
    const int64_t now = connectors_wall(c->all);
    int64_t wait_ms = MINUTE_MS;

    if (!c->pause.json)
        return -1;
    if (!connector_has_pause(c))
        return 0;
    for (size_t i = 0; i < c->pause.count; i++) {
        const struct pause_period *p = &c->pause.periods[i];
        const int64_t left = (now < p->from_ms ? p->from_ms : p->until_ms) - now;

        if (left > 0 && left < wait_ms)
            wait_ms = left;
    }
    return wait_ms;
}

static int64_t end_of(const json_t *pause)
{
    const json_t *until = json_object_get(pause, "until-ms");

    return until ? json_integer_value(until) : INT64_MAX;
}

static int64_t last_end_of(const json_t *note)
{
    int64_t last = end_of(note);

    JSON_FOR(other, json_object_get(note, "also")) {
        if (end_of(other) > last)
            last = end_of(other);
    }
    return last;
}

/* A maintenance window takes the first place. */
static void add_period(struct connector_pause *pause, json_t *json)
{
    const struct pause_period period = {json_copy(json), x4_json_int(json, "from-ms"), end_of(json),
                                        x4_json_flag(json, "urgent-passes")};
    const size_t at = period.from_ms ? 0 : pause->count;

    json_object_del(period.json, "also");
    memmove(&pause->periods[at + 1], &pause->periods[at], (pause->count - at) * sizeof(period));
    pause->periods[at] = period;
    pause->count++;
}

static void clear_periods(struct connector_pause *pause)
{
    while (pause->count)
        json_decref(pause->periods[--pause->count].json);
    json_decref(pause->json);
    free(pause->former);
}

static void adopt(struct connectors *all, const char *dn, json_t *note)
{
    struct connector *c = connector_find(all, dn);

    if (!c)
        return;
    clear_periods(&c->pause);
    c->pause = (struct connector_pause){.json = json_incref(note), .move = c->pause.move};
    if (note)
        add_period(&c->pause, note);
    JSON_FOR(other, json_object_get(note, "also")) {
        if (c->pause.count < PAUSES_MAX)
            add_period(&c->pause, other);
    }
    connector_kick(c);
    mta_divert_paused(all->mta);
}

json_t *connectors_pauses(const struct connectors *all, const char *dn)
{
    const struct connector *c = connector_find(all, dn);
    json_t *list = json_array();

    for (size_t i = 0; c && i < c->pause.count; i++) {
        if (c->pause.periods[i].until_ms > connectors_wall(all))
            json_array_append(list, c->pause.periods[i].json);
    }
    return list;
}

/* A transaction that stores the pause, or its end. NULL: out of memory. */
static struct store_txn *write_note(struct connectors *all, const char *dn, json_t *pause)
{
    char space[CONF_DN_MAX + 1];
    const struct slice key = conf_dn_key(slice_str(dn), space);
    struct store_txn *txn = store_begin(mta_store(all->mta));

    if (!txn)
        return NULL;
    if (pause)
        mta_note_put(txn, TOPIC, key, last_end_of(pause), json_incref(pause));
    else
        store_delete_note(txn, TOPIC, key);
    store_notify(txn, STORE_NOTIFY_NOTE, 0, 0);
    return txn;
}

static void mark_as_moved(struct connectors *all, struct store_txn *txn, const char *from)
{
    char key[CONF_DN_MAX + 1];

    store_put_note(txn, &(struct store_note){TOPIC, conf_dn_key(slice_str(from), key),
                                             connectors_wall(all) + MOVED_MS, SLICE_LIT(MOVED)});
}

static void move_note(struct connectors *all, const char *from, const struct connector *to)
{
    struct store_txn *txn = write_note(all, to->dn, to->pause.json);

    if (!txn)
        return;
    mark_as_moved(all, txn, from);
    store_commit(&txn, NULL, NULL);
}

static void end_move(struct connector_pause *pause)
{
    if (pause->move)
        mta_notes_cancel(&pause->move->notes);
    free(pause->move);
    pause->move = NULL;
}

void pause_free(struct connector_pause *pause)
{
    end_move(pause);
    clear_periods(pause);
}

static bool is_moved(const json_t *note)
{
    return x4_json_flag(note, "moved");
}

/* The note of a renamed connector may not have been moved yet, and then stands for its successor.
 */
static void confirm_successors(struct connectors *all, const char *dn)
{
    LIST_FOR(struct connector, c, &all->connectors, link) {
        if (c->pause.former && conf_dn_equal(c->pause.former, dn))
            c->pause.stale = false;
    }
}

static void adopt_all(struct connectors *all, json_t *notes)
{
    JSON_FOR_MEMBER(dn, note, notes) {
        struct connector *c = connector_find(all, dn);

        if (c && is_moved(note))
            c->pause.stale = false;
        else if (c)
            adopt(all, dn, json_is_null(note) ? NULL : note);
        else if (!is_moved(note))
            confirm_successors(all, dn);
    }
}

static void inherit(struct connector *successor, const char *dn, json_t *pause)
{
    adopt(successor->all, successor->dn, pause);
    successor->pause.former = strdup(dn);
}

/* The previous run may have stopped after a connector was renamed, but before its stored pause was
 * moved to the new name. */
static int finish_moves(struct connectors *all, json_t *notes)
{
    JSON_FOR_MEMBER(dn, pause, notes) {
        const char *renamed = dn;
        const bool is_orphan = !connector_find(all, dn) && !is_moved(pause) && !json_is_null(pause);
        struct connector *successor;
        int error;

        if (!is_orphan)
            continue;
        error = mta_read_successor(all->mta, &renamed);
        if (error)
            return error;
        successor = connector_find(all, renamed);
        if (!successor || successor->pause.json)
            continue;
        inherit(successor, dn, pause);
        move_note(all, dn, successor);
    }
    return X4_OK;
}

/* A pause for which no note was found has been ended at another node. */
static void end_stale(struct connectors *all)
{
    LIST_FOR(const struct connector, c, &all->connectors, link) {
        if (c->pause.json && c->pause.stale && !c->removed)
            adopt(all, c->dn, NULL);
    }
}

int connectors_load_pauses(struct connectors *all)
{
    json_t *notes;
    int error = mta_notes_scan(mta_store(all->mta), (struct store_note_range){TOPIC}, &notes);

    adopt_all(all, notes);
    if (!error)
        error = finish_moves(all, notes);
    json_decref(notes);
    return error;
}

static void refreshed(void *ctx, int result, json_t *notes)
{
    struct connectors *all = ctx;

    if (result)
        return;
    LIST_FOR(struct connector, c, &all->connectors, link)
        c->pause.stale = true;
    adopt_all(all, notes);
    end_stale(all);
    pause_refresh(all);
}

void pause_refresh(struct connectors *all)
{
    mta_notes_follow(all->mta, TOPIC, refreshed, all, &all->pauses);
}

void pause_invalidate(struct connectors *all)
{
    mta_notes_cancel(&all->pauses);
    all->pauses.is_stale = true;
}

struct pending {
    struct connectors *all;
    char dn[CONF_DN_MAX + 1];
    json_t *pause;
    struct mta_done done;
};

static void committed(void *ctx, int result)
{
    struct pending *p = ctx;

    if (result == X4_OK) {
        adopt(p->all, p->dn, p->pause);
        /* Read the pauses again, because another node may have changed this one after us. */
        pause_invalidate(p->all);
    }
    p->done.fn(p->done.ctx, result);
    json_decref(p->pause);
    free(p);
}

int connectors_pause(struct connectors *all, const char *dn, json_t *pause, struct mta_done done)
{
    struct connector *c = connector_find(all, dn);
    struct pending *p;
    struct store_txn *txn;

    if (!c)
        return X4_ENOTFOUND;
    p = malloc(sizeof(*p));
    txn = p ? write_note(all, dn, pause) : NULL;
    if (!txn) {
        free(p);
        return X4_ENOMEM;
    }
    if (c->pause.move) /* the pending move would undo this commit */
        mark_as_moved(all, txn, c->pause.move->from);
    end_move(&c->pause);
    *p = (struct pending){.all = all, .pause = json_incref(pause), .done = done};
    conf_dn_key(slice_str(dn), p->dn);
    store_commit(&txn, committed, p);
    return X4_OK;
}

/* Moves the stored pause to the new name, unless another node has already done so. Otherwise a node
 * that sees the rename late would restore a pause that has since been ended under the new name. */
static void move_unless_moved(void *ctx, int result, json_t *notes)
{
    struct connector *successor = ctx;

    (void)result; /* If the read failed, the pause is kept. */
    if (!is_moved(json_object_get(notes, successor->pause.move->from)))
        move_note(successor->all, successor->pause.move->from, successor);
    end_move(&successor->pause);
}

/* Reads the old note first, in case another node has moved it. Returns false if memory is lacking.
 */
static bool begin_move(struct connector *successor, const char *from)
{
    struct pause_move *move = calloc(1, sizeof(*move));
    struct store_note_range range = {.topic = TOPIC};

    end_move(&successor->pause);
    if (!move)
        return false;
    range.first = range.last = conf_dn_key(slice_str(from), move->from);
    if (mta_notes_fetch(successor->all->mta, range, move_unless_moved, successor, &move->notes)) {
        free(move);
        return false;
    }
    successor->pause.move = move;
    return true;
}

void pause_inherit(struct connector *successor, struct connector *c)
{
    /* If the connector is renamed twice in quick succession, its note still has the first name. */
    const char *from = c->pause.move ? c->pause.move->from : c->dn;

    if (!connector_has_pause(c))
        return;
    inherit(successor, from, c->pause.json);
    c->pause.is_inherited = true;
    if (!conf_dn_equal(from, successor->dn)) {
        bool is_move_pending = false;

        if (mta_node_ops(c->all->mta)->settles_in_store)
            is_move_pending = begin_move(successor, from);
        if (!is_move_pending)
            move_note(c->all, from, successor);
    }
    if (c->pause.move)
        mta_notes_cancel(&c->pause.move->notes);
}

void pause_forget(struct connector *c)
{
    struct store_txn *txn =
        c->pause.json && !c->pause.is_inherited ? write_note(c->all, c->dn, NULL) : NULL;

    if (txn && c->pause.move)
        mark_as_moved(c->all, txn, c->pause.move->from);
    end_move(&c->pause);
    if (txn)
        store_commit(&txn, NULL, NULL);
}
