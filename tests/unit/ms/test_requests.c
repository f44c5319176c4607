/* SPDX-License-Identifier: Apache-2.0 */
/* What a user asks of the message store: which values a filter takes for equal, which selectors
 * are refused, and what stays registered. */
#include "../mts/ber_text.h"

#include "../ipm/sources.h"
#include "ms/matching.h"
#include "ms/ms.h"

#define NOW_MS        INT64_C(1797613260000) /* 261218170100Z */
#define NAME(surname) "60{ 30{ a5{ 80{'" surname "'} } } }"

static struct ms_check check;

static struct ms_check *new_check(void)
{
    check = (struct ms_check){.arena = &arena, .now_ms = NOW_MS};
    return &check;
}

static bool are_equal(enum ms_attribute_id id, const char *a, const char *b)
{
    const struct ms_attribute_type *type = &ms_attribute_types[id];
    struct ms_comparable first, second;

    assert_int_equal(ms_comparable_of(type, ber_text(&arena, a), NOW_MS, &arena, &first), X4_OK);
    assert_int_equal(ms_comparable_of(type, ber_text(&arena, b), NOW_MS, &arena, &second), X4_OK);
    return ms_rule_equal(type->rule, &first, &second);
}

static void values_are_compared_by_their_meaning(void **state)
{
    static const struct {
        enum ms_attribute_id id;
        const char *value, *same, *other;
    } cases[] = {
        {MS_ATTR_SUBJECT, "14{'a b'}", "14{' A  B '}", "14{'ab'}"},
        {MS_ATTR_EXTENDED_SUBJECT, "31{ 1e{00e4} }", "31{ 1c{000000c4} }", "31{ 1e{0061} }"},
        {MS_ATTR_AUTO_FORWARDED, "01{ff}", "01{01}", "01{00}"},
        {MS_ATTR_DELIVERY_FLAGS, "03{0640}", "03{004000}", "03{0780}"},
        {MS_ATTR_CONTENT_CORRELATOR, "16{'ab'}", "36{ 04{'a'} 04{'b'} }", "04{'ab'}"},
        {MS_ATTR_CREATION_TIME, "17{'2612181701Z'}", "17{'2612181801+0100'}", "17{'2612181801Z'}"},
        {MS_ATTR_ORIGINATOR, "31{" NAME("Ann") "80{'A'} }", "31{" NAME("ANN") "80{'B'} }",
         "31{" NAME("Bob") "80{'A'} }"},
        {MS_ATTR_ORIGINATOR, "31{ 80{'A'} 81{'1'} }", "31{ 80{'a'} }", "31{ 80{'B'} 81{'1'} }"},
        {MS_ATTR_ORIGINATOR, "31{ 81{'1'} }", "31{ 80{'A'} 81{'1'} }", "31{ 81{'2'} }"},
        {MS_ATTR_CIRCULATION_LIST_RECIPIENTS, "31{ 31{ a0{ 80{'A'} } } }",
         "31{ 05{} 31{ a0{ 80{'a'} } } }", "31{ 31{ a0{ 80{'B'} } } }"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        if (!are_equal(cases[i].id, cases[i].value, cases[i].same) ||
            are_equal(cases[i].id, cases[i].value, cases[i].other))
            fail_msg("%s", cases[i].value);
    }
}

static int refusal_of(struct ms_selector selector)
{
    (void)ms_query_of(new_check(), &selector);
    return check.refusal.code;
}

#define EXPECT_REFUSAL(code, ...)                                                                  \
    assert_int_equal(refusal_of((struct ms_selector){__VA_ARGS__}), code)

static void a_senseless_selector_is_refused(void **state)
{
    const struct ms_filter_item ordered_text = {
        .which = MS_LESS_OR_EQUAL,
        .assertion = {.type = ms_attribute_oid(MS_ATTR_SUBJECT), .value = S("\x14\1x")}};

    (void)state;
    EXPECT_REFUSAL(0, .range.numbers = {.from = {true, 2}, .to = {true, 2}});
    EXPECT_REFUSAL(MS_RANGE_ERROR, .range.numbers = {.from = {true, 3}, .to = {true, 2}});
    EXPECT_REFUSAL(MS_INVALID_PARAMETERS_ERROR, .range.numbers.from = {true, -1});
    EXPECT_REFUSAL(MS_INVALID_PARAMETERS_ERROR, .range.times.to = S("soon"));
    EXPECT_REFUSAL(MS_INVALID_PARAMETERS_ERROR, .limit = {true, 0});
    EXPECT_REFUSAL(MS_MISTYPED, .filter.which = MS_FILTER_NOT);
    EXPECT_REFUSAL(MS_ATTRIBUTE_ERROR, .filter = {.which = MS_FILTER_ITEM, .item = ordered_text});
}

static void filters_nest_up_to_a_limit(void **state)
{
    struct ms_filter nested[MS_FILTER_DEPTH + 2] = {
        {.which = MS_FILTER_ITEM,
         .item = {.which = MS_PRESENT,
                  .present = ms_attribute_oid(MS_ATTR_PARENT_SEQUENCE_NUMBER)}}};
    struct ms_entry parent = {1, .arena = &arena}, child = {2, 1, .arena = &arena};

    (void)state;
    for (size_t depth = 0; depth <= MS_FILTER_DEPTH; depth++) {
        const struct ms_condition *condition = ms_condition_of(new_check(), &nested[depth]);

        assert_int_equal(ms_condition_holds(condition, &child), depth % 2 == 0);
        assert_int_equal(ms_condition_holds(condition, &parent), depth % 2 == 1);
        nested[depth + 1] =
            (struct ms_filter){.which = MS_FILTER_NOT, .operands = {&nested[depth], 1}};
    }
    EXPECT_REFUSAL(MS_SERVICE_ERROR, .filter = nested[MS_FILTER_DEPTH + 1]);
}

static struct slice with_action(struct slice registered, struct slice type, int64_t identifier)
{
    struct ms_auto_action action = {.type = type, .identifier = identifier};

    return ms_registration_change(new_check(), registered,
                                  &(struct ms_register_argument){.registrations = {&action, 1}});
}

static void alerts_are_registered_by_their_identifiers(void **state)
{
    struct ms_auto_action first = {.type = MS_AUTO_ALERT, .identifier = 1};
    struct slice all = S("");
    struct ms_alerts alerts;

    (void)state;
    with_action(all, S("\x2a\3"), 1);
    assert_int_equal(check.refusal.code, MS_AUTO_ACTION_REQUEST_ERROR);
    with_action(all, MS_AUTO_ALERT, 0);
    assert_int_equal(check.refusal.code, MS_INVALID_PARAMETERS_ERROR);
    for (int64_t identifier = 1; identifier <= MS_ALERTS; identifier++)
        all = with_action(all, MS_AUTO_ALERT, identifier);
    assert_same(with_action(all, MS_AUTO_ALERT, MS_ALERTS), all);
    with_action(all, MS_AUTO_ALERT, MS_ALERTS + 1);
    assert_int_equal(check.refusal.code, MS_SERVICE_ERROR);

    all = ms_registration_change(new_check(), all,
                                 &(struct ms_register_argument){.deregistrations = {&first, 1}});
    ms_registration_alerts(&check, all, &alerts);
    assert_int_equal(alerts.count, MS_ALERTS - 1);
    assert_int_equal(alerts.items[0].identifier, 2);
}

static void the_store_names_each_of_its_attributes_once(void **state)
{
    struct ms_bind_result result = {.raw = SLICE_NONE};

    (void)state;
    assert_int_equal(ms_describe_configuration(&arena, &result), X4_OK);
    for (enum ms_attribute_id id = 0; id < MS_ATTRIBUTES; id++) {
        size_t times = 0;

        for (size_t i = 0; i < result.attribute_types.count; i++)
            times +=
                slice_eq(*BER_ITEM(result.attribute_types, struct slice, i), ms_attribute_oid(id));
        assert_int_equal(times, 1);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(values_are_compared_by_their_meaning),
        TEST(a_senseless_selector_is_refused),
        TEST(filters_nest_up_to_a_limit),
        TEST(alerts_are_registered_by_their_identifiers),
        TEST(the_store_names_each_of_its_attributes_once),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
