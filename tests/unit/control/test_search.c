/* SPDX-License-Identifier: Apache-2.0 */
/* What a search of the queue finds, and how much work it does for that. The linker counts. */
#include "control/queue.h"

#include "lists.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { THOUSANDS = 4000, STEP_MAX = 1100, MANY = 100, HOUR_MS = 3600 * 1000 };

static struct bench *b;
static struct control *c;
static size_t tested, printed, reads, reads_backwards, found;
static int64_t last_read;

#define WRAP(type, name, ...)                                                                      \
    type __real_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)

WRAP(bool, control_address_fits, const struct filter_term *term, const char *address)
{
    tested++;
    return __real_control_address_fits(term, address);
}

WRAP(int, or_address_print, const struct or_address *a, enum or_text_form form, struct buf *out)
{
    printed++;
    return __real_or_address_print(a, form, out);
}

int __real_store_get_item(struct store *store, int64_t id, struct arena *arena, void *out);
int __wrap_store_get_item(struct store *store, int64_t id, struct arena *arena, void *out);

int __wrap_store_get_item(struct store *store, int64_t id, struct arena *arena, void *out)
{
    reads++;
    reads_backwards += id < last_read;
    last_read = id;
    return __real_store_get_item(store, id, arena, out);
}

static void count(void *ctx, const struct mta_item *item)
{
    (void)ctx;
    (void)item;
    found++;
}

static void begin(struct control_search *s, const char *text)
{
    const struct admin_queue_filter filter = {.value[QUEUE_BY_FILTER] = text};

    *s = (struct control_search){.c = c, .found = count};
    found = reads = reads_backwards = 0;
    last_read = 0;
    assert_true(control_search_begin(s, &filter, NULL));
}

static bool step(struct control_search *s)
{
    enum control_step result;

    tested = printed = 0;
    result = control_search_step(s, NULL, NULL);
    assert_in_range(tested, 0, STEP_MAX);
    assert_in_range(printed, 0, STEP_MAX);
    assert_true(result == CONTROL_GOES_ON || result == CONTROL_DONE);
    return result == CONTROL_GOES_ON;
}

static size_t finish(struct control_search *s)
{
    while (step(s))
        ;
    control_search_end(s);
    return found;
}

static size_t search(const char *text)
{
    struct control_search s;

    begin(&s, text);
    return finish(&s);
}

static int64_t first_to_berlin(void)
{
    return mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NORMAL)->id;
}

/* To n1x, n2x and so on. */
static void queue_for_thousands(void)
{
    const struct letter letter = {.originator = BOB, .recipients = {EVA}};
    struct mts_apdu *apdu = bench_decode(b, bench_foreign(b, &letter, SLICE_LIT("content")));
    struct mts_envelope *env = &apdu->message.envelope;
    struct mts_recipient *all = arena_array(&b->arena, THOUSANDS, sizeof(*all));

    assert_non_null(all);
    for (int i = 0; i < THOUSANDS; i++) {
        all[i] = *BER_ITEM(env->recipients, struct mts_recipient, 0);
        all[i].raw = SLICE_NONE;
        all[i].number = i + 1;
        all[i].name = bench_name(
            b, arena_printf(&b->arena, "/S=n%dx/O=Berlin/PRMD=BIER/ADMD= /C=DE/", i + 1));
    }
    env->recipients = (struct ber_list){.items = all, .count = THOUSANDS};
    env->raw = apdu->message.raw = apdu->raw = SLICE_NONE;
    assert_int_equal(bench_receive(b, TO_PARIS, bench_encoded(b, &ber_type_mts_apdu, apdu)), 0);
}

static void thousands_of_recipients_take_many_steps(void **state)
{
    (void)state;
    queue_for_thousands();
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    assert_int_equal(search("to:nobody"), 0);
    assert_int_equal(search("-to:nobody"), 2);
    assert_int_equal(search("to:n4000x to:n1x n1025x"), 1);
    assert_int_equal(reads, 1);
    assert_int_equal(search("to:n1x -to:n4000x"), 0);
}

static void an_item_leaves_while_it_is_tested(void **state)
{
    struct control_search s, abandoned;

    (void)state;
    queue_for_thousands();
    begin(&abandoned, "to:n4000x");
    while (!reads)
        assert_true(step(&abandoned));
    control_search_end(&abandoned);
    begin(&s, "to:n4000x");
    while (!reads)
        assert_true(step(&s));
    assert_int_equal(mta_delete(b->mta, first_to_berlin(), (struct mta_done){.fn = NULL}), 0);
    bench_settle(b);
    assert_int_equal(finish(&s), 0);
}

static void items_are_read_once_and_in_the_order_of_the_store(void **state)
{
    (void)state;
    for (int i = 0; i < MANY; i++)
        bench_submit(b, &(struct letter){.recipients = {EVA, BOB}}, SLICE_LIT("content"));
    assert_int_equal(search("to:eva"), MANY);
    assert_int_equal(reads, 2 * MANY);
    assert_int_equal(reads_backwards, 0);
    assert_int_equal(search("bob from:\"Ann Smith\" id:acme"), MANY);
    assert_int_equal(reads, 0);
    bench_advance(b, HOUR_MS); /* the memory is given back */
    assert_int_equal(search("to:bob"), MANY);
    assert_int_equal(reads, 2 * MANY);
}

static void a_changed_reason_is_found(void **state)
{
    (void)state;
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    assert_int_equal(search("reason:operator"), 0);
    assert_int_equal(mta_hold(b->mta, first_to_berlin(), (struct mta_done){.fn = NULL}), 0);
    search("reason:operator"); /* before the commit */
    bench_advance(b, 1000);
    assert_int_equal(search("reason:operator"), 1);
}

static int setup(void **state)
{
    (void)state;
    b = bench_new("");
    c = control_new(&(struct control_params){.mta = b->mta});
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    control_free(&c);
    bench_free(&b);
    return 0;
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, setup, teardown)
    const struct CMUnitTest tests[] = {
        T(thousands_of_recipients_take_many_steps),
        T(an_item_leaves_while_it_is_tested),
        T(items_are_read_once_and_in_the_order_of_the_store),
        T(a_changed_reason_is_found),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
