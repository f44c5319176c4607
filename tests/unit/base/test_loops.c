/* SPDX-License-Identifier: Apache-2.0 */
/* The loops over JSON values and lists. */
#include "base/json.h"
#include "base/list.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

static void json_loops_skip_at_false_and_break_at_true(void **state)
{
    static const struct {
        const char *json, *items, *members;
    } cases[] = {
        {"[]", "", ""},
        {"{}", "", ""},
        {"7", "", ""},
        {"[1, malformed", "", ""}, /* The loops get NULL. */
        {"[1, null, {}, [1, 2]]", "0123", ""},
        {"[1, false, 1, true, 1]", "02", ""},
        {"{\"z\": null, \"a\": {\"b\": 1}}", "", "za"},
        {"{\"a\": 1, \"\": false, \"c\": 1, \"d\": true, \"e\": 1}", "", "ac"},
    };

    (void)state;
    for (size_t n = 0; n < sizeof(cases) / sizeof(*cases); n++) {
        json_t *json = json_loads(cases[n].json, JSON_DECODE_ANY, NULL);
        char items[8] = "", members[8] = "";

        JSON_FOR_AT(i, item, json) {
            if (json_is_false(item))
                continue;
            if (json_is_true(item))
                break;
            items[strlen(items)] = (char)('0' + i);
        }
        JSON_FOR_MEMBER(key, value, json) {
            if (json_is_false(value))
                continue;
            if (json_is_true(value))
                break;
            members[strlen(members)] = *key;
        }
        assert_string_equal(items, cases[n].items);
        assert_string_equal(members, cases[n].members);
        json_decref(json);
    }
}

static void a_break_ends_only_the_inner_loop(void **state)
{
    json_t *rows = json_loads("[[1, null, 9], [], \"no row\", [2, 3]]", 0, NULL);
    json_int_t digits = 0;

    (void)state;
    JSON_FOR(row, rows) {
        JSON_FOR(cell, row) {
            if (json_is_null(cell))
                break;
            digits = 10 * digits + json_integer_value(cell);
        }
    }
    assert_int_equal(digits, 123);
    json_decref(rows);
}

static void a_safe_loop_may_take_its_item_out(void **state)
{
    struct digit {
        int value;
        struct list link;
    } all[] = {{1}, {2}, {3}, {4}};
    struct list head;
    int digits = 0;

    (void)state;
    list_init(&head);
    LIST_FOR(struct digit, d, &head, link)
        fail();
    for (size_t i = 0; i < sizeof(all) / sizeof(*all); i++)
        list_push_back(&head, &all[i].link);
    LIST_FOR_SAFE(struct digit, d, &head, link) {
        if (d->value == 3)
            break;
        list_remove(&d->link);
    }
    LIST_FOR(struct digit, d, &head, link)
        digits = 10 * digits + d->value;
    assert_int_equal(digits, 34);
    assert_ptr_equal(list_pop(&head), &all[2].link);
    assert_ptr_equal(list_pop(&head), &all[3].link);
    LIST_FOR_SAFE(struct digit, d, &head, link)
        fail();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(json_loops_skip_at_false_and_break_at_true),
        cmocka_unit_test(a_break_ends_only_the_inner_loop),
        cmocka_unit_test(a_safe_loop_may_take_its_item_out),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
