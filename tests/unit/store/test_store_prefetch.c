/* SPDX-License-Identifier: Apache-2.0 */
/* Reading from the disk on another thread, over every engine. */
#include "fixture.h"

#include "store/engine.h"

static void count(void *ctx)
{
    ++*(unsigned *)ctx;
}

static void caller_is_told_when_all_has_been_read(void **state)
{
    struct fixture *f = *state;
    unsigned done = 0;
    struct store_prefetch batch = {.count = STORE_PREFETCH_MAX, .done = count, .ctx = &done};

    put_large(f, 1, 2, 2 * LIMIT_CHUNK);
    for (int i = 0; i < STORE_PREFETCH_MAX; i++) { /* only the first exists */
        batch.pairs[i].item_id = 2 + i;
        batch.pairs[i].object_id = 1 + i;
    }
    assert_true(store_prefetch(f->store, &batch));
    assert_int_equal(done, 0); /* never from within the call */
    while (done == 0)
        store_dispatch(f->store);
    assert_int_equal(done, 1);
    assert_int_equal(put_message(f, 3, 4, "goes on"), X4_OK);
    assert_sound(f);
}

struct again {
    struct fixture *f;
    unsigned done;
    bool accepted;
};

static void ask_again(void *ctx)
{
    struct again *again = ctx;
    const struct store_prefetch batch = {.count = 0, .done = ask_again, .ctx = again};

    again->done++;
    again->accepted |= store_prefetch(again->f->store, &batch);
}

static void closing_ends_what_has_not_been_read(void **state)
{
    struct fixture *f = *state;
    struct again again = {.f = f};
    const struct store_prefetch batch = {.count = 0, .done = ask_again, .ctx = &again};

    for (int i = 0; i < 50; i++)
        assert_true(store_prefetch(f->store, &batch));
    fixture_reopen(f);
    assert_int_equal(again.done, 50);
    assert_false(again.accepted);
}

static void object_is_recent_until_much_has_been_put(void **state)
{
    static uint8_t octets[LIMIT_CHUNK];
    struct fixture *f = *state;
    const int64_t id = store_new_id(f->store);
    int chunks = 0;

    assert_true(store_is_recent(f->store, id));
    for (; store_is_recent(f->store, id) && chunks < 4096; chunks++) {
        const int64_t other = store_new_id(f->store);

        COMMIT_OK(f, store_put_chunk(txn, other, 0, slice_make(octets, LIMIT_CHUNK)));
        COMMIT_OK(f, store_drop_chunks(txn, other));
        assert_true(store_is_recent(f->store, other));
    }
    assert_in_range(chunks, 500, 1100); /* 32 to 64 MiB */
    fixture_reopen(f);
    assert_false(store_is_recent(f->store, store_new_id(f->store) - 1));
}

static void long_content_is_read_ahead(void **state)
{
    static uint8_t octets[LIMIT_CHUNK];
    struct fixture *f = *state;
    const uint64_t len = 33 * LIMIT_CHUNK; /* just into the third MiB */
    unsigned done = 0, batches = 0;
    size_t got;

    put_large(f, 1, 2, len);
    for (uint64_t at = 0; at < len; at += got)
        assert_int_equal(store_read_content(f->store, 1, at, octets, sizeof(octets), &got), X4_OK);
    assert_true(store_prefetch(f->store, &(struct store_prefetch){.done = count, .ctx = &done}));
    while (done == 0)
        batches += store_dispatch(f->store);
    assert_int_equal(batches - done, f->params.threaded ? 2 : 0);
}

static const struct store *scanned;

static void find_item(struct store *store, void *id)
{
    struct store_item item;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (store_get_item(store, *(const int64_t *)id, &arena, &item) == X4_OK)
        scanned = store;
    arena_free(&arena);
}

static void scan_reads_through_another_store(void **state)
{
    struct fixture *f = *state;
    int64_t id = 2;
    unsigned done = 0;
    const struct store_prefetch batch = {
        .scan = find_item, .scan_ctx = &id, .done = count, .ctx = &done};

    scanned = NULL;
    assert_int_equal(put_message(f, 1, id, "old"), X4_OK);
    assert_true(store_prefetch(f->store, &batch));
    while (done == 0)
        store_dispatch(f->store);
    assert_ptr_not_equal(scanned, f->store);
    assert_int_equal(scanned != NULL, f->params.threaded && f->params.engine == &engine_sqlite);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        CASE(caller_is_told_when_all_has_been_read),
        CASE(scan_reads_through_another_store),
        CASE(long_content_is_read_ahead),
        CASE(closing_ends_what_has_not_been_read),
        CASE(object_is_recent_until_much_has_been_put),
    };

    return RUN_EVERYWHERE(tests);
}
