/* SPDX-License-Identifier: Apache-2.0 */
/* Copies one store into another: checks that the original is sound and the new store empty, copies
 * each table, reads it all back and compares. A copy takes many commits. So the first one marks the
 * new store as unfinished, which keeps every MTA from starting on it, and the last one removes the
 * mark. Before that, the original is marked as replaced, so that only one of the two can be used.
 */
#include "base/limits.h"
#include "store/copy/table.h"
#include "store/scan.h"
#include "store/state.h"

#include <stdio.h>

#define MARK                                                                                       \
    ((struct store_note){SLICE_LIT(COPY_MARK_TOPIC), SLICE_LIT("copy"), INT64_MAX, SLICE_LIT("{}")})
#define REPLACED                                                                                   \
    ((struct store_note){SLICE_LIT("replaced-by-copy"), SLICE_LIT("copy"), INT64_MAX,              \
                         SLICE_LIT("{}")})
#define NODE_STARTED "a node was started on this store during the copy"

/* Records a failure for the caller. With text NULL, the standard text of the error is used. */
static int fail(struct store_copy *copy, const struct store *store, int error, const char *text)
{
    copy->in_original = store == copy->from;
    if (error)
        snprintf(copy->text, sizeof(copy->text), "%s", text ? text : x4_strerror(error));
    return error;
}

static int fail_to_write(struct store_copy *copy, const struct store *store, int error)
{
    const char *text = error ? store->engine->ops->text(store->engine) : "";

    if (error == X4_EFENCED) /* a copy sends no heartbeats, so a node takes it for dead */
        return fail(copy, store, X4_EBUSY, NODE_STARTED);
    return fail(copy, store, error, *text ? text : NULL);
}

static bool note_one(void *found, const struct store_note *note)
{
    (void)note;
    *(bool *)found = true;
    return false;
}

static int check_unmarked(struct store *store, const struct store_note *mark)
{
    bool found = false;
    const int rc =
        store_scan_notes(store, &(struct store_note_range){.topic = mark->topic}, note_one, &found);

    return !rc && found ? X4_ESTATE : rc;
}

static int remove_mark(struct store *store, const struct store_note *mark)
{
    struct store_txn *txn = store_begin(store);

    if (txn)
        store_delete_note(txn, mark->topic, mark->key);
    return copy_commit(store, &txn);
}

int store_check_copy_finished(struct store *store)
{
    return check_unmarked(store, &MARK);
}

int store_check_not_replaced(struct store *store)
{
    return check_unmarked(store, &REPLACED);
}

int store_reinstate(struct store *store)
{
    return remove_mark(store, &REPLACED);
}

/* ---- before ---------------------------------------------------------------------------------- */

static int check_finished(struct store_copy *copy, struct store *store)
{
    const int rc = store_check_copy_finished(store);

    if (rc != X4_ESTATE)
        return fail(copy, store, rc, NULL);
    copy->has_begun = store == copy->to;
    return fail(copy, store, rc, "the store contains an incomplete earlier copy");
}

/* The tables are checked backward, so that the configuration comes first: every store that has been
 * used has one. */
static int check_empty(struct store_copy *copy)
{
    int rc = check_finished(copy, copy->to);

    for (int table = STORE_TABLES - 1; table >= 0 && !rc; table--) {
        struct copy_walk walk = {.from = copy->to};

        rc = fail(copy, copy->to, copy_walk_table(&walk, (enum store_table)table), NULL);
        if (!rc && walk.fingerprint.rows)
            rc = fail(copy, copy->to, X4_EEXIST,
                      "the target store is not empty and will not be overwritten");
    }
    return rc;
}

static bool note_event(void *seq, const struct store_event *event)
{
    *(int64_t *)seq = event->seq;
    return true;
}

/* In a shared store an event can be read only after it has been given its number. One node has the
 * task of numbering them (the upkeep), and numbers some with each commit. No node is running, so we
 * take that role until all events are numbered. */
static int number_events(struct store_copy *copy)
{
    int64_t last = 0, before = -1;
    int rc = X4_OK;

    store_set_upkeep(copy->from, true);
    while (!rc && store_is_shared(copy->from) && last != before) {
        struct store_txn *txn = store_begin(copy->from);

        before = last;
        if (txn)
            store_number_events(txn);
        rc = fail_to_write(copy, copy->from, copy_commit(copy->from, &txn));
        if (!rc)
            rc = fail(copy, copy->from, store_scan_events(copy->from, 0, 1, note_event, &last),
                      NULL);
    }
    store_set_upkeep(copy->from, false);
    return rc;
}

/* Checks that no node has been started on the store since we opened it. A store on disk is locked
 * against that. A shared one cannot be locked, but each node that joins it adds a row. */
static int check_left_alone(struct store_copy *copy, struct store *store)
{
    struct store_poll poll = {.node_count = 0};
    struct arena arena;
    int rc = X4_OK;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (store_is_shared(store))
        rc = fail(copy, store, store_poll_now(store, &arena, &poll), NULL);
    if (!rc && poll.node_count && poll.nodes[poll.node_count - 1].epoch != store_epoch(store))
        rc = fail(copy, store, X4_EBUSY, NODE_STARTED);
    arena_free(&arena);
    return rc;
}

/* Marks the new store as unfinished, and makes its future ids higher than all ids of the original.
 * A node that has joined the new store before the mark was set has found it empty, and is serving.
 * Then the copy is given up and the mark removed: the node would send what is copied, and mail that
 * it has accepted must not be dropped with an unfinished copy. */
static int begin(struct store_copy *copy)
{
    struct store_txn *txn;
    int64_t epoch = store_epoch(copy->from);
    int rc = store_is_shared(copy->from)
                 ? store_scan(copy->from, &(struct scan){SCAN_HIGHEST_EPOCH, &epoch})
                 : X4_OK;

    if (rc)
        return fail(copy, copy->from, rc, NULL);
    txn = store_begin(copy->to);
    if (txn) {
        store_put_note(txn, &MARK);
        store_raise_ids(txn, epoch);
    }
    rc = fail_to_write(copy, copy->to, copy_commit(copy->to, &txn));
    copy->has_begun = rc != X4_EBUSY;
    if (rc)
        return rc;
    rc = check_left_alone(copy, copy->to);
    if (rc == X4_EBUSY && remove_mark(copy->to, &MARK) == X4_OK)
        copy->has_begun = false;
    return rc;
}

/* ---- the tables ------------------------------------------------------------------------------ */

static int name_damage(struct store_copy *copy, struct store *store, int64_t object_id)
{
    struct store_object object = {.id = 0};
    char text[sizeof(copy->text)];
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    (void)store_get_object(store, object_id, &arena, &object);
    snprintf(text, sizeof(text), "the message %.*s is damaged", SLICE_ARG(object.mts_id));
    arena_free(&arena);
    return fail(copy, store, X4_EDAMAGED, text);
}

static int walk_table(struct store_copy *copy, struct copy_walk *walk, enum store_table table)
{
    const int rc = copy_walk_table(walk, table);

    if (walk->write_failed)
        return fail_to_write(copy, walk->to, rc);
    if (rc == X4_EDAMAGED)
        return name_damage(copy, walk->from, walk->damaged_object);
    return fail(copy, walk->from, rc, NULL);
}

static int copy_and_verify(struct store_copy *copy)
{
    struct copy_fingerprint expected[STORE_TABLES];
    int rc = X4_OK;

    for (enum store_table table = 0; table < STORE_TABLES && !rc; table++) {
        struct copy_walk walk = {.from = copy->from, .to = copy->to};

        rc = walk_table(copy, &walk, table);
        expected[table] = walk.fingerprint;
        if (!rc && copy->progress)
            copy->progress(copy->ctx, table, walk.fingerprint.rows, false);
    }
    for (enum store_table table = 0; table < STORE_TABLES && !rc; table++) {
        struct copy_walk walk = {.from = copy->to};

        rc = walk_table(copy, &walk, table);
        if (!rc && memcmp(&walk.fingerprint, &expected[table], sizeof(expected[table])) != 0)
            rc = fail(copy, copy->to, X4_ESTALE,
                      "verification failed: the copied data differs from the original");
        if (!rc && copy->progress)
            copy->progress(copy->ctx, table, walk.fingerprint.rows, true);
    }
    return rc;
}

/* ---- after ----------------------------------------------------------------------------------- */

static int check_sound(struct store_copy *copy, struct store *store)
{
    char text[sizeof(copy->text)];
    const int rc = store_check(store, text, sizeof(text));

    return fail(copy, store, rc == X4_EIO ? X4_EDAMAGED : rc, *text ? text : NULL);
}

static int mark_as_replaced(struct store_copy *copy)
{
    struct store_txn *txn = store_begin(copy->from);

    if (txn)
        store_put_note(txn, &REPLACED);
    return fail_to_write(copy, copy->from, copy_commit(copy->from, &txn));
}

int store_copy(struct store_copy *copy)
{
    int rc = check_finished(copy, copy->from);

    if (!rc)
        rc = check_empty(copy);
    if (!rc)
        rc = check_sound(copy, copy->from);
    if (!rc)
        rc = number_events(copy);
    if (!rc)
        rc = begin(copy);
    if (!rc)
        rc = copy_and_verify(copy);
    if (!rc)
        rc = check_sound(copy, copy->to);
    if (!rc)
        rc = check_left_alone(copy, copy->from);
    if (!rc)
        rc = mark_as_replaced(copy);
    return rc ? rc : fail_to_write(copy, copy->to, remove_mark(copy->to, &MARK));
}
