/* SPDX-License-Identifier: Apache-2.0 */
#include "disk_workload.h"

#include "store/sqlite/wal_audit.h"

/* ---- a machine ------------------------------------------------------------------------------- */

int start(struct world *w)
{
    w->process = sim_process_new(w->disk);
    w->f.params = (struct store_params){
        .owner = "here", .now_ms = 1800000000000, .checkpoint_pages = w->checkpoint_pages};
    sim_process_params(w->process, &w->f.params);
    return store_open(&w->f.params, &w->f.store, w->f.text, sizeof(w->f.text));
}

void stop(struct world *w)
{
    store_close(&w->f.store);
    sim_process_free(&w->process);
}

void world_new(struct world *w, uint64_t seed)
{
    *w = (struct world){.disk = sim_disk_new(seed)};
    arena_init(&w->f.arena, 1 << 20);
}

void world_free(struct world *w)
{
    stop(w);
    arena_free(&w->f.arena);
    sim_disk_free(&w->disk);
}

void start_again(struct world *w)
{
    stop(w);
    assert_int_equal(start(w), X4_OK);
}

/* ---- a workload ------------------------------------------------------------------------------ */

void keep_result(void *ctx, int result)
{
    *(int *)ctx = result;
}

/* In the object's transaction or before it, each in its own, as they come from a peer. */
static void put_chunks(struct world *w, const struct message *m, struct store_txn *txn)
{
    static uint8_t chunk[LIMIT_CHUNK];

    for (uint32_t seq = 0; seq < 3; seq++) {
        const size_t len = seq < 2 ? LIMIT_CHUNK : LARGE % LIMIT_CHUNK;
        struct store_txn *own = txn ? NULL : store_begin(w->f.store);

        fill_pattern(chunk, len, (uint64_t)m->id + seq * LIMIT_CHUNK);
        store_put_chunk(txn ? txn : own, m->id, seq, slice_make(chunk, len));
        if (own)
            store_commit(&own, NULL, NULL);
    }
}

static void put_report(struct world *w, const struct store_object *subject, struct store_txn *txn)
{
    const int64_t id = subject->id + 2;
    const struct store_item item = make_item(id + 1, id);
    struct store_object report = *subject;

    report.id = id;
    report.content = SLICE_NONE;
    store_put_object(txn, &report);
    store_share_content(txn, subject->id, id);
    store_put_item(txn, &item);
    w->last_id = item.id;
}

void hand_over(struct world *w, struct message *m, int number)
{
    struct store_object object;
    struct store_item item;
    struct store_txn *txn;

    *m = (struct message){.id = store_new_id(w->f.store),
                          .handed = true,
                          .large = number % 3 != 0,
                          .reported = w->reports && number % 2,
                          .put = 1,
                          .deleted = 1};
    for (int i = 0; i < 3; i++) /* the item's and the report's */
        store_new_id(w->f.store);
    object = make_object(&w->f, m->id, "some content");
    item = make_item(m->id + 1, m->id);
    assert_true(m->id > w->last_id);
    w->last_id = m->id + 1;
    if (m->large) {
        object.content = SLICE_NONE;
        object.content_len = LARGE;
        if (number % 3 == 2)
            put_chunks(w, m, NULL);
    }
    if (m->large && number % 2)
        store_flush(w->f.store);
    txn = store_begin(w->f.store);
    if (m->large && number % 3 == 1)
        put_chunks(w, m, txn);
    store_put_object(txn, &object);
    store_put_item(txn, &item);
    /* The store's check then covers the totals of a mailbox. */
    store_put_delivery(txn, &(struct store_delivery){item.id, m->id, SLICE_LIT("/cn=box")});
    if (m->reported)
        put_report(w, &object, txn);
    store_commit(&txn, keep_result, &m->put);
}

void take_away(struct world *w, struct message *m)
{
    struct store_txn *txn = store_begin(w->f.store);

    m->deleting = true;
    store_delete_item(txn, m->id + 1, m->id);
    store_delete_delivery(txn, m->id + 1, m->id);
    store_commit(&txn, keep_result, &m->deleted);
}

/* After it the log is overwritten. */
static void put_entry(struct world *w, int number)
{
    const struct store_entry entry = {.dn = SLICE_LIT("/cn=it"),
                                      .class_name = SLICE_LIT("class"),
                                      .json = number % 4 ? SLICE_LIT("{}") : SLICE_LIT("[]")};
    struct store_txn *txn = store_begin(w->f.store);

    store_put_entry(txn, &entry);
    store_commit(&txn, NULL, NULL);
}

/* Messages in groups of two; with each group one of the last goes, and its room is free again when
 * that is durable, not before. The store is closed and opened in between, so that the log is moved
 * into the database. */
void work(struct world *w)
{
    for (int i = 0; i < MESSAGES && !sim_process_is_dead(w->process); i += 2) {
        if (i == MESSAGES / 2) {
            stop(w);
            if (start(w))
                return;
        }
        put_entry(w, i);
        if (i >= 2 && w->messages[i - 1].put == X4_OK)
            take_away(w, &w->messages[i - 1]);
        hand_over(w, &w->messages[i], i);
        hand_over(w, &w->messages[i + 1], i + 1);
        store_flush(w->f.store);
    }
}

/* ---- what must be true ----------------------------------------------------------------------- */

static void check_content(struct world *w, const struct message *m, int64_t object_id)
{
    static uint8_t want[LARGE];
    static uint8_t octets[LARGE];
    size_t got = 0;

    if (!m->large) {
        assert_content(&w->f, object_id, "some content");
        return;
    }
    assert_int_equal(store_read_content(w->f.store, object_id, 0, octets, LARGE, &got), X4_OK);
    assert_int_equal(got, LARGE);
    fill_pattern(want, LARGE, (uint64_t)m->id);
    assert_memory_equal(octets, want, LARGE);
}

static void check_message(struct world *w, const struct message *m)
{
    struct store_object object;
    struct store_item item;
    int rc = store_get_object(w->f.store, m->id, &w->f.arena, &object);

    assert_int_equal(store_get_item(w->f.store, m->id + 1, &w->f.arena, &item), rc);
    assert_true(rc == X4_OK || rc == X4_ENOTFOUND);
    if (m->put == X4_OK && !m->deleting)
        assert_int_equal(rc, X4_OK);
    if (m->deleted == X4_OK)
        assert_int_equal(rc, X4_ENOTFOUND);
    if (rc == X4_OK)
        check_content(w, m, m->id);
    if (m->reported && (rc == X4_OK || m->put == X4_OK))
        check_content(w, m, m->id + 2);
}

void check_all(struct world *w)
{
    for (int i = 0; i < MESSAGES; i++) {
        if (w->messages[i].handed)
            check_message(w, &w->messages[i]);
    }
    assert_sound(&w->f);
    assert_false(store_log_audit(w->f.store)->damaged); /* a torn end is no damage */
    assert_true(store_new_id(w->f.store) > w->last_id);
}
