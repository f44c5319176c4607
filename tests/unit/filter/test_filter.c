/* SPDX-License-Identifier: Apache-2.0 */
#include "base/error.h"
#include "filter/term.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define NOW INT64_C(1796126400000) /* 2026-12-01T12:00Z */

enum { PRIORITY, TRIES, SIZE, AGE, SINCE, UNTIL, TO, REASON, HOUR = 3600000 };

static const struct filter_synonym shown_priorities[] = {{"routine", "normal|non-urgent"}, {NULL}};
static const struct filter_field fields[] = {
    {"priority", FILTER_WORD, "urgent|normal|non-urgent", .synonyms = shown_priorities},
    {"tries", FILTER_NUMBER},
    {"size", FILTER_SIZE},
    {"age", FILTER_DURATION},
    {"since", FILTER_SINCE},
    {"until", FILTER_UNTIL},
    {"to", FILTER_TEXT},
    {"reason", FILTER_TEXT},
    {NULL},
};

static struct arena arena;
static struct filter_error error;

static const struct filter *parse(const char *text)
{
    const struct filter_source source = {text, fields, NOW};
    const struct filter *filter;
    const int result = filter_parse(&source, &arena, &filter, &error);

    assert_int_equal(result, filter ? X4_OK : X4_ESYNTAX);
    return filter;
}

static bool test_row(void *asked, size_t field, const struct filter_term *term)
{
    *(unsigned *)asked |= 1U << field;
    switch (field) {
    case PRIORITY: return filter_text(term, SLICE_LIT("non-urgent"));
    case TRIES: return filter_number(term, 3);
    case SIZE: return filter_number(term, 2048);
    case AGE: return filter_number(term, HOUR);
    case TO:
        return filter_text(term, SLICE_LIT("G=Ann; S=Müller")) ||
               filter_text(term, SLICE_LIT("aab \"x\", y"));
    case REASON: return filter_text(term, SLICE_NONE);
    default: return filter_number(term, NOW - HOUR);
    }
}

static void check_all(const char *const *texts, bool expected)
{
    for (; *texts; texts++) {
        const struct filter *filter = parse(*texts);
        unsigned asked = 0;

        if (!filter || filter_matches(filter, test_row, &asked) != expected)
            fail_msg("%s: %s", *texts, error.text);
    }
}

static void rows_are_matched(void **state)
{
    /* clang-format off */
    static const char *const yes[] = {
        "", " ", "ann", "S=MÜLLER", "to:ann*ller", "TO:\"ann; s\"", "to:ab", "to=aab*", "to=*y",
        "to:\"\\\"x\\\", y\"", "to:bob,ann", "-to:bob", "-reason:*", "non-urgent", "-urgent",
        "priority:urgent,NON-urgent", "tries:3", "tries>=3 tries<4", "size:2K", "size<1MiB", "age>59m",
        "age<=1h", "since:-1h", "since:today", "since:2026-12-01T11:00Z", "until:30m",
        "until:2026-12-02", "age<1 h 3 min", "size>1 KiB", "since:2h ago", "priority:routine", NULL};
    static const char *const no[] = {
        "bob", "ann bob", "-ann", "to=ann", "to=aab", "to=*x", "to:ller*ann", "-to:bob,ann", "reason:*",
        "urgent", "priority:urgent", "tries>3", "size>2k", "age>1h", "since:-59m", "until:-1h",
        "until:today", "since:\"2026-12-01 11:00:01\"", "age>30m 3M", "size<1M 5G", "since:-2h 3D",
        "-priority:routine", "priority:normal", NULL};
    /* clang-format on */

    (void)state;
    check_all(yes, true);
    check_all(no, false);
}

static bool test_text(void *text, size_t field, const struct filter_term *term)
{
    return field == TO && filter_text(term, slice_str(text));
}

static void case_and_composition_do_not_matter(void **state)
{
    static struct {
        char text[32];
        const char *filter;
        bool fits;
    } cases[] = {{"Привет, Мир", "to=пРИВЕТ*мир", true},
                 {"ΟΔΟΣ", "οδος οδοσ", true},
                 {"Straße", "STRASSE", true},
                 {"STRASSE", "to=straße", true},
                 {"İstanbul", "istanbul ISTANBUL I\xcc\x87stanbul", true},
                 {"Diyarbakır", "DİYARBAKIR", true},
                 {"Café", "CAFE\xcc\x81", true},
                 {"Cafe\xcc\x81", "to=café", true},
                 {"Café", "cafe", false},
                 {"Re: Lunch, at noon", "Re: Lunch, at noon", true},
                 {"Season: re: order_no=7", "Season: re: order_no=7", true},
                 {"ref=7 to!", "\"ref=7\" to!", true},
                 {"/PN=a/OU1=b/cn=c/PRMD=d/", "PN=a OU1=b cn=c prmd=d", true},
                 {"<\"a, b\"@c>", "<\"a, b\"@c> to=<\"a, b\"@c> To:  <\"a, b\"@c>", true},
                 {"<a,b@c>", "to:<x@y>,<a,b@c> -<a,x@c>", true},
                 {"<b@c> <a", "<a b@c>", false},
                 {"b@c <a", "<a b@c", true},
                 {"Lunch", "Re: Lunch", false},
                 {"Lunch", "Lunch, dinner", false},
                 {"Мир", "мор", false},
                 {"\xff Ü \xc3", "ü", true}};

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        if (filter_matches(parse(cases[i].filter), test_text, cases[i].text) != cases[i].fits)
            fail_msg("%s: %s", cases[i].text, cases[i].filter);
    }
}

static void words_are_not_split_except_at_a_wildcard(void **state)
{
    static const struct {
        const char *text, *filter;
        bool fits;
    } cases[] = {{"/G=Ann/S=Smith/", "to:ann", true},
                 {"Joanna Ann", "to:ann", true},
                 {"Joanna", "to:ann", false},
                 {"Anna", "to:ann", false},
                 {"Ann2", "to:ann", false},
                 {"Ann-Marie", "to:ann", false},
                 {"O'Brien", "to:brien", false},
                 {"Ann - Sales", "to:ann", true},
                 {"Annü", "to:ann", false},
                 {"Anna", "to:ann*", true},
                 {"Joanna", "to:ann*", false},
                 {"Joann", "to:*ann", true},
                 {"Joanna", "to:*ann", false},
                 {"Joanna", "to:*ann*", true},
                 {"Ann Smith Smithson", "to:a*smith", true},
                 {"Ann Smithson", "to:a*smith", false},
                 {"Ann", "to:ann*ann", false},
                 {"", "to:*", true},
                 {"ann.smith@x.org", "to:ann", true},
                 {"ann@x.org", "to:ann@x.org", true},
                 {"ann@x.org", "to:@x.org", true},
                 {"mary.ann@x.org", "to:ann@x.org", false},
                 {"ann@x.org.uk", "to:*@x.org", false}};

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct filter_term term = *parse(cases[i].filter)->terms;

        term.in_words = true;
        if (filter_text(&term, slice_str(cases[i].text)) != cases[i].fits)
            fail_msg("%s: %s", cases[i].text, cases[i].filter);
    }
}

static void wrong_terms_are_pointed_at(void **state)
{
    static const struct {
        const char *filter;
        size_t at, len;
        const char *meant, *text;
    } cases[] = {
        {"ü priorty:urgent x", 2, 14, "priority",
         "unknown field priorty: expected priority, tries"},
        {"-priorty=urgent", 0, 15, "priority", "did you mean priority?"},
        {"priority:urgnet", 0, 15, "urgent", "priority must be urgent, routine or non-urgent"},
        {"rule=Block", 0, 10, "", "to search for this text, put it in double quotes"},
        {"szie=5", 0, 6, "size", "did you mean size?"},
        {"cc=ann", 0, 6, "", "unknown field cc"},
        {"raeson: busy", 0, 7, "reason", "did you mean reason?"},
        {"rea_son:busy", 0, 12, "reason", "did you mean reason?"},
        {"to!=ann", 0, 7, "", "use -to:VALUE"},
        {"to: ann", 0, 3, "", "to requires a value"},
        {"to:ann,", 0, 7, "", "to requires a value"},
        {"a - b", 2, 1, "", "a term requires a value"},
        {"to:\"a b", 0, 7, "", "closing quote"},
        {"to>a", 0, 4, "", "to does not support the > operator"},
        {"age:1h", 0, 6, "", "age requires < or >"},
        {"age>10", 0, 6, "", "a duration such as"},
        {"size>99999999999G", 0, 17, "", "a size such as"},
        {"tries:-1", 0, 8, "", "a number"},
        {"since:2027-02-30", 0, 16, "", "a time such as"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        if (parse(cases[i].filter) || !strstr(error.text, cases[i].text) ||
            error.at != cases[i].at || error.len != cases[i].len)
            fail_msg("%s: %zu, %zu: %s", cases[i].filter, error.at, error.len, error.text);
        assert_string_equal(error.meant, cases[i].meant);
    }
}

static void filters_are_bounded(void **state)
{
    char text[FILTER_TEXT_MAX + 2] = "";

    (void)state;
    memset(text, 'a', FILTER_TEXT_MAX + 1);
    assert_null(parse(text));
    assert_non_null(parse(text + 1));
    for (size_t i = 1; i <= FILTER_VALUES_MAX; i++)
        text[2 * i] = ',';
    assert_null(parse(text + 1));
    assert_non_null(parse(text + 3));
    /* Each value of a synonym counts, because callers index arrays by the number of a value. */
    memcpy(&text[(size_t)2 * FILTER_VALUES_MAX], " priority:routine", sizeof(" priority:routine"));
    assert_null(parse(text + 3));
    assert_non_null(parse(text + 5));
}

static void scans_learn_what_they_can_skip(void **state)
{
    const struct filter *filter = parse("to:ann since:yesterday -since:1h until:-2h tries:9");
    unsigned asked = 0;
    int64_t since, until;

    (void)state;
    assert_false(filter_matches(filter, test_row, &asked));
    assert_int_equal(asked, 1U << TRIES);
    filter_period(filter, &since, &until);
    assert_int_equal(NOW - since, 36 * HOUR);
    assert_int_equal(NOW - until, 2 * HOUR);
    assert_true(filter_uses(filter, TO) && filter_uses(parse("ann"), REASON));
    assert_false(filter_uses(filter, REASON) || filter_uses(parse(NULL), TO));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rows_are_matched),
        cmocka_unit_test(case_and_composition_do_not_matter),
        cmocka_unit_test(words_are_not_split_except_at_a_wildcard),
        cmocka_unit_test(wrong_terms_are_pointed_at),
        cmocka_unit_test(filters_are_bounded),
        cmocka_unit_test(scans_learn_what_they_can_skip),
    };
    int failed;

    arena_init(&arena, 1 << 20);
    failed = cmocka_run_group_tests(tests, NULL, NULL);
    arena_free(&arena);
    return failed;
}
