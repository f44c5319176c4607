/* SPDX-License-Identifier: Apache-2.0 */
/* What makes the message store cheap, and cannot be seen on the wire: summaries, and filters that
 * become bounds. */
#include "ms/ms.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define NOW_MS INT64_C(1797613260000) /* 261218170100Z */

static struct arena arena;

static int fail_to_load(void *ctx, struct ms_object *out)
{
    (void)out;
    return *(int *)ctx;
}

/* These octets are in stores: the subject "Hi", and no content-identifier. */
static void a_stored_summary_spares_the_object(void **state)
{
    struct ms_entry e = {.summary = SLICE_LIT("\xff\x87\x04\x04\x14\x02Hi\xff\x83\x04\x00"),
                         .arena = &arena,
                         .load = fail_to_load,
                         .ctx = &(int){X4_EIO}};
    const struct ms_values subject = ms_entry_values(&e, MS_ATTR_SUBJECT);

    (void)state;
    assert_int_equal(subject.count, 1);
    assert_true(slice_eq(subject.items[0].octets, SLICE_LIT("\x14\x02Hi")));
    assert_int_equal(ms_entry_values(&e, MS_ATTR_CONTENT_IDENTIFIER).count, 0);
    assert_int_equal(e.error, X4_OK);
    assert_int_equal(ms_entry_values(&e, MS_ATTR_PRIORITY).count, 0);
    assert_int_equal(e.error, X4_EIO);
}

static void damage_is_not_summarized_as_absence(void **state)
{
    struct ms_entry e = {.arena = &arena, .load = fail_to_load, .ctx = &(int){X4_EDAMAGED}};

    (void)state;
    assert_int_equal(ms_entry_summarize(&e).len, 0);
    assert_true(e.is_damaged && !e.error);
}

static struct ms_filter item(int comparison, enum ms_attribute_id id, struct slice value)
{
    return (struct ms_filter){
        .which = MS_FILTER_ITEM,
        .item = {.which = comparison, .assertion = {.type = ms_attribute_oid(id), .value = value}}};
}

static struct ms_query query(int kind, struct ms_filter *operands, size_t count)
{
    const struct ms_selector selector = {.filter = {.which = kind, .operands = {operands, count}}};
    struct ms_check check = {.arena = &arena, .now_ms = NOW_MS};
    const struct ms_query q = ms_query_of(&check, &selector);

    assert_int_equal(check.refusal.code, 0);
    return q;
}

static void usual_filters_become_bounds(void **state)
{
    struct ms_filter items[] = {
        item(MS_EQUALITY, MS_ATTR_RETRIEVAL_STATUS, SLICE_LIT("\2\1\0")),
        item(MS_GREATER_OR_EQUAL, MS_ATTR_SEQUENCE_NUMBER, SLICE_LIT("\2\1\7")),
        item(MS_EQUALITY, MS_ATTR_CREATION_TIME, SLICE_LIT("\027\015261218170100Z")),
        item(MS_EQUALITY, MS_ATTR_SUBJECT, SLICE_LIT("\x14\x02Hi")),
    };
    struct ms_query q = query(MS_FILTER_AND, items, 3);

    (void)state;
    assert_true(!q.condition && q.statuses == 1 << MS_NEW && q.first == 7);
    assert_true(q.since_ms == NOW_MS && q.until_ms == NOW_MS + 999);
    q = query(MS_FILTER_AND, items, 4);
    assert_true(q.condition && q.statuses == 1 << MS_NEW && q.first == 7);
    q = query(MS_FILTER_NOT, items, 1);
    assert_true(!q.condition && q.statuses == (1 << MS_LISTED | 1 << MS_PROCESSED));
    q = query(MS_FILTER_OR, items, 2);
    assert_true(q.condition && q.statuses == ms_query_all().statuses && q.first == 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_stored_summary_spares_the_object),
        cmocka_unit_test(damage_is_not_summarized_as_absence),
        cmocka_unit_test(usual_filters_become_bounds),
    };
    int failed;

    arena_init(&arena, 1 << 20);
    failed = cmocka_run_group_tests(tests, NULL, NULL);
    arena_free(&arena);
    return failed;
}
