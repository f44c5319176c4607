/* SPDX-License-Identifier: Apache-2.0 */
/* Two nodes decide upon copies of one message, and one commits between two reads of the other. */
#include "fixture.h"

#include "base/error.h"
#include "memory_store/shared.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static struct bench *rival;
static int reads_left; /* until it commits */

int __real_store_find_digest(struct store *store, struct slice digest);
int __wrap_store_find_digest(struct store *store, struct slice digest);

int __wrap_store_find_digest(struct store *store, struct slice digest)
{
    if (rival && --reads_left == 0)
        store_write(rival->store);
    return __real_store_find_digest(store, digest);
}

/* False: there are fewer reads. */
static bool race(const char *to, int read)
{
    struct memory_database *db = memory_database_new();
    struct bench *a = bench_join(db), *b = bench_join(db);
    const struct slice apdu =
        bench_foreign(a, &(struct letter){.originator = BOB, .recipients = {to}}, SLICE_LIT("x"));
    struct mta_in *in;

    bench_change(a, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"ann\"]}");
    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"ann\"]}");
    in = bench_begin(a, TO_PARIS, apdu);
    bench_end(a, &in);
    rival = a;
    reads_left = read;
    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK);
    rival = NULL;
    bench_settle(a);
    assert_int_equal(a->result, X4_OK);
    assert_int_equal(bench_entries(b, BOX_ANN), 1);
    if (bench_has_event(a, 20031) && bench_has_event(b, 20031)) /* "delivered": one revokes it */
        assert_true(bench_has_event(a, 20670) != bench_has_event(b, 20670));
    assert_int_equal(mta_counters(a->mta)->delivered + mta_counters(b->mta)->delivered, 1);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
    return reads_left <= 0;
}

static void both_are_accepted_and_one_is_delivered(void **state)
{
    int read = 1;

    (void)state;
    while (race(ALL, read))
        race(ANN, read++);
    assert_true(read > 4);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(both_are_accepted_and_one_is_delivered)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
