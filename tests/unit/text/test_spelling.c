/* SPDX-License-Identifier: Apache-2.0 */
/* From text to a smaller set. */
#include "texts.h"

#include <stdlib.h>

struct spelt {
    const char *text;
    enum charset set;
    const char *octets;
    uint64_t substituted, lost;
};

static void check_all(const struct spelt *cases, size_t count)
{
    for (const struct spelt *c = cases; c < cases + count; c++) {
        struct spelling_cost cost;

        buf_reset(&made);
        cost = spelling_write(slice_str(c->text), c->set, SIZE_MAX, &made);
        assert_holds(&made, slice_str(c->octets), c->text);
        if (cost.substituted != c->substituted || cost.lost != c->lost)
            fail_msg("%s: %u substituted, %u lost", c->text, (unsigned)cost.substituted,
                     (unsigned)cost.lost);
    }
}

static void good_substitutes_are_no_losses(void **state)
{
    static const struct spelt cases[] = {
        {"Mu\u0308ller", CHARSET_8859_1, "M\xfcller", 0, 0},
        {"Mu\u0308ller #\u2126", CHARSET_T61, "M\xc8uller #\xe0", 0, 0},
        {"\u0418\u0306", CHARSET_8859_5, "\xb9", 0, 0},
        {"u\u0308", CHARSET_UTF8, "u\u0308", 0, 0},
        {"“Let’s go” – ok…", CHARSET_ASCII, "\"Let's go\" - ok...", 5, 0},
        {"oﬃ\u00adce\u2009Ａ", CHARSET_ASCII, "office A", 4, 0},
        {"Việt ß 👍", CHARSET_ASCII, "Viet ss ?", 0, 3},
        {"Việt ά", CHARSET_8859_1, "Viet ?", 0, 2},
        {"a ≮ b", CHARSET_ASCII, "a ? b", 0, 1},
    };

    (void)state;
    check_all(cases, COUNT(cases));
}

static void numbers_say_the_same(void **state)
{
    static const struct spelt cases[] = {
        {"10³", CHARSET_8859_1, "10\xb3", 0, 0},
        {"10³", CHARSET_ASCII, "10^3", 0, 1},
        {"10²⁴ 10⁻³", CHARSET_8859_1, "10^24 10^-3", 0, 4},
        {"2²5 101₂", CHARSET_ASCII, "2^2 5 101_2", 0, 2},
        {"1½ ½5 ⅓", CHARSET_ASCII, "1 1/2 1/2 5 1/3", 0, 3},
        {"1①⑫2", CHARSET_ASCII, "1(1)(12)2", 0, 2},
        {"3⒈ 5㎡2", CHARSET_ASCII, "3 1. 5m^2 2", 0, 2},
        {"1２３ ٤٢", CHARSET_ASCII, "123 42", 2, 2},
        {"3·5 −1 5\u0336", CHARSET_ASCII, "3?5 -1 5?", 1, 2},
    };

    (void)state;
    check_all(cases, COUNT(cases));
    buf_reset(&made);
    assert_int_equal(spelling_write_printable(S("10³ e\u0301"), &made).lost, 3);
    assert_holds(&made, S("10?3 e"), "printable");
}

static void a_limit_cuts_no_character(void **state)
{
    (void)state;
    assert_int_equal(spelling_write(S("aéb"), CHARSET_T61, 2, &made).lost, 2);
    assert_holds(&made, S("a"), "limit");
}

static struct spelling_cost spell_in_blocks(enum charset set, size_t longest, struct buf *out)
{
    struct spelling_census *census = calloc(1, sizeof(*census));
    struct speller s = {.set = set};
    struct spelling_cost cost;

    assert_non_null(census);
    buf_reset(out);
    for (struct slice rest = buf_view(&given); rest.len;) {
        const struct slice block = slice_sub(rest, 0, longest ? below(longest) : rest.len);

        rest = slice_from(rest, block.len);
        speller_feed(&s, block, rest.len > 0, out);
        assert_int_equal(spelling_count(census, block, rest.len > 0), 0);
    }
    cost = spelling_cost_in(census, set);
    free(census);
    return cost;
}

/* A text is the same after the way there and back if, and only if, no cost was told. */
static void there_and_back_or_told(void **state)
{
    static const char *const pieces[] = {"a",  "u",      "1",      " ", "$", "\r\n",   "ä",
                                         "ł",  "Ж",      "α",      "א", "€", "\u0308", "\u0301",
                                         "²",  "⁴",      "½",      "①", "’", "\u00ad", "·",
                                         "㎡", "\u1100", "\u1161", "😀", "{"};
    unsigned exact = 0;

    (void)state;
    for (unsigned round = 0; round < 3000; round++) {
        const enum charset set = (enum charset)(round % CHARSET_UTF8);
        const size_t first = below(COUNT(pieces)), second = below(COUNT(pieces));
        struct text_decoder d = text_decoder_for_set(set, NULL);
        struct spelling_cost whole, in_blocks;

        buf_reset(&given);
        for (unsigned n = 1 + below(9); n > 0; n--)
            buf_text(&given, pieces[below(2) ? below(4) : below(2) ? first : second]);
        whole = spell_in_blocks(set, 0, &made);
        in_blocks = spell_in_blocks(set, 5, &again);
        assert_holds(&again, buf_view(&made), buf_cstr(&given));
        assert_memory_equal(&whole, &in_blocks, sizeof(whole));

        buf_reset(&again);
        text_decoder_take_literally(&d);
        assert_int_equal(text_decoder_run(d, buf_view(&made), &again).lost, 0);
        buf_reset(&made);
        spelling_normalize(buf_view(&given), &made);
        assert_int_equal(slice_eq(buf_view(&again), buf_view(&made)), !spelling_missing(whole));
        exact += !spelling_missing(whole);
    }
    assert_in_range(exact, 500, 2500);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(good_substitutes_are_no_losses),
        TEST(numbers_say_the_same),
        TEST(a_limit_cuts_no_character),
        TEST(there_and_back_or_told),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
