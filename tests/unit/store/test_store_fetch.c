/* SPDX-License-Identifier: Apache-2.0 */
/* Reading on another thread, over every engine. */
#include "fixture.h"

#include "store/engine.h"
#include "store/fetch.h"

struct finding {
    struct store_fetch fetch;
    int64_t item_id;
    const struct store *reader;
    int64_t object_id;
    unsigned done;
    int result;
};

static int find_item(struct store *reader, void *ctx)
{
    struct finding *finding = ctx;
    struct store_item item = {.id = 0};
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = store_get_item(reader, finding->item_id, &arena, &item);
    arena_free(&arena);
    finding->reader = reader;
    finding->object_id = item.object_id;
    return error;
}

static void note_result(void *ctx, int result)
{
    struct finding *finding = ctx;

    finding->done++;
    finding->result = result;
}

static void find(struct fixture *f, struct finding *finding, enum store_fetch_lane lane,
                 int64_t item_id)
{
    *finding = (struct finding){{lane, find_item, note_result, finding}, item_id};
    store_fetch(f->store, &finding->fetch);
    assert_int_equal(finding->done, 0); /* never from within the call */
}

static void each_lane_hands_over_what_was_committed(void **state)
{
    struct fixture *f = *state;
    struct finding found, missing;

    if (f->params.threaded && f->params.engine != &engine_sqlite)
        return; /* another opening of the engine in memory is another store */
    assert_int_equal(put_message(f, 1, 2, "old"), X4_OK);
    for (int lane = 0; lane < STORE_FETCH_LANES; lane++) {
        find(f, &found, (enum store_fetch_lane)lane, 2);
        find(f, &missing, (enum store_fetch_lane)lane, 3);
        while (store_fetches_pending(f->store))
            store_dispatch(f->store);
        assert_int_equal(found.done + missing.done, 2);
        assert_int_equal(found.result, X4_OK);
        assert_int_equal(found.object_id, 1);
        assert_int_equal(missing.result, X4_ENOTFOUND);
        assert_int_equal(found.reader != f->store, f->params.threaded);
    }
}

struct again {
    struct finding finding;
    struct store *store;
};

static void ask_again(void *ctx, int result)
{
    struct again *again = ctx;

    note_result(&again->finding, result);
    if (again->finding.done == 1)
        store_fetch(again->store, &again->finding.fetch);
}

static void closing_ends_what_has_not_been_read(void **state)
{
    struct fixture *f = *state;
    struct again again[50];

    for (struct again *a = again; a < again + 50; a++) {
        *a = (struct again){{{STORE_FETCH_ADMIN, find_item, ask_again, a}, 1}, f->store};
        store_fetch(f->store, &a->finding.fetch);
    }
    fixture_reopen(f);
    for (const struct again *a = again; a < again + 50; a++) {
        assert_int_equal(a->finding.done, 2);
        assert_int_equal(a->finding.result, X4_ESTATE);
    }
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        CASE(each_lane_hands_over_what_was_committed),
        CASE(closing_ends_what_has_not_been_read),
    };

    return RUN_EVERYWHERE(tests);
}
