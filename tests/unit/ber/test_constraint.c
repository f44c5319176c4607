/* SPDX-License-Identifier: Apache-2.0 */
/* Constraints: what breaks them, how the dump marks that, and what strict encoding refuses. */
#include "base/error.h"
#include "ber/define.h"
#include "ber/strict.h"
#include "ber/walk.h"

#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

enum { ROOM = 4096 };

static const struct ber_name colours[] = {{0, "red"}, {2, "blue"}, {0, NULL}};
static BER_NUMBER_TYPE(colour, "Colour", BER_ENUMERATED, BER_T_ENUMERATED, 0, 0, colours);
static BER_NUMBER_TYPE(digit, "Digit", BER_INTEGER, BER_T_INTEGER, 1, 9, colours);
static BER_NUMBER_TYPE(positive, "Positive", BER_INTEGER, BER_T_INTEGER, 1, BER_MAX, NULL);
static BER_BITS_TYPE(flags, "Flags", BER_T_BIT_STRING, 8, 16, NULL);
static BER_LIST_TYPE(digits, "Digits", BER_SET_OF, BER_T_SET, &digit, 1, 2);
static BER_STRING_TYPE(word, "Word", BER_T_PRINTABLE, 1, 3);
static BER_STRING_TYPE(teletex, "Teletex", BER_T_TELETEX, 1, 2);
static BER_STRING_TYPE(bmp, "Wide", BER_T_BMP, 1, 2);
static BER_STRING_TYPE(generalized, "GeneralizedTime", BER_T_GENERALIZEDTIME, 0, 0);
static BER_EITHER_TYPE(language, "Language", BER_T_PRINTABLE, 2, 5);
static const struct ber_type tagged = {.name = "Tagged",
                                       .kind = BER_STRING,
                                       .tag = BER_APPLICATION(10),
                                       .string_type = BER_T_PRINTABLE,
                                       .size = sizeof(struct slice)};
static const struct ber_type domain = {.name = "Domain",
                                       .kind = BER_STRING,
                                       .tag = BER_T_PRINTABLE,
                                       .any_ascii = true,
                                       .size = sizeof(struct slice)};

struct record {
    struct slice raw;
    struct slice word;
    struct ber_list digits;
};
static const struct ber_field record_fields[] = {
    BER_FIELD("word", struct record, word, &word, BER_CONTEXT(0), BER_OPTIONAL, 0),
    BER_FIELD("digits", struct record, digits, &digits, BER_CONTEXT(1), BER_OPTIONAL, 0),
    BER_END,
};
static BER_STRUCT_TYPE(record, "Record", BER_SET, BER_T_SET, struct record, record_fields);

/* The mark that the dump gives these octets, or "". */
static void assert_mark(const struct ber_type *type, struct slice octets, const char *expected)
{
    const char *mark;
    struct buf text;

    buf_init(&text, ROOM);
    ber_dump(type, octets, 0, NULL, &text);
    assert_null(strstr(buf_cstr(&text), "not decoded"));
    mark = strstr(buf_cstr(&text), "  !! ");
    if (mark)
        text.p[(size_t)(strchr(mark, '\n') - buf_cstr(&text))] = '\0';
    assert_string_equal(mark ? mark + 5 : "", expected);
    buf_free(&text);
}
#define MARK(type, octets, expected) assert_mark(&(type), SLICE_LIT(octets), expected)

static void numbers_have_ranges_and_names(void **state)
{
    (void)state;
    MARK(digit, "\2\1\0", "0, outside (1..9)");
    MARK(digit, "\2\1\1", "");
    MARK(digit, "\2\1\x09", "");
    MARK(digit, "\2\1\x0a", "10, outside (1..9)");
    MARK(positive, "\2\1\xff", "-1, outside (1..MAX)");
    MARK(colour, "\x0a\1\2", "");
    MARK(colour, "\x0a\1\1", "1, outside the named values of Colour");
}

static void sizes_have_two_bounds(void **state)
{
    (void)state;
    MARK(digits, "\x31\0", "0 items, outside SIZE (1..2)");
    MARK(digits, "\x31\x80\2\1\1\2\1\1\0\0", "");
    MARK(digits, "\x31\x09\2\1\1\2\1\1\2\1\1", "3 items, outside SIZE (1..2)");
    MARK(flags, "\3\2\1\x80", "7 bits, outside SIZE (8..16)");
    MARK(flags, "\3\2\0\x80", "");
    MARK(flags, "\x23\x09\3\3\0\0\0\3\2\7\0", "17 bits, outside SIZE (8..16)");
    MARK(word, "\x13\0", "0 characters, outside SIZE (1..3)");
    MARK(word, "\x33\x08\4\2xy\4\2zz", "4 characters, outside SIZE (1..3)");
    MARK(language, "\x13\2en", "");
    MARK(language, "\x13\5en GB", "");
    MARK(language, "\x13\3eng", "3 characters, outside SIZE (2 | 5)");
}

static void sizes_count_characters(void **state)
{
    (void)state;
    MARK(teletex, "\x14\4\xc8u\xc8o", "");
    MARK(teletex, "\x14\5\x1b(Bxy", "");
    MARK(teletex, "\x14\7\x1b$B0!0!", "");
    MARK(teletex, "\x14\4\xc8uxy", "3 characters, outside SIZE (1..2)");
    MARK(bmp, "\x1e\4\0x\0y", "");
    MARK(bmp, "\x1e\6\0x\0y\0z", "3 characters, outside SIZE (1..2)");
    MARK(bmp, "\x1e\3\0x\0", "octet 3, outside the alphabet of BMPString");
}

static void strings_have_alphabets(void **state)
{
    (void)state;
    MARK(word, "\x13\3x@y", "octet 2, outside the alphabet of PrintableString");
    MARK(tagged, "\x4a\1_", "octet 1, outside the alphabet of PrintableString");
    MARK(domain, "\x13\1_", "octet 1, outside the alphabet of PrintableString");
    MARK(ber_type_numeric_string, "\x12\0031 2", "");
    MARK(ber_type_numeric_string, "\x12\0031-2", "octet 2, outside the alphabet of NumericString");
    MARK(ber_type_ia5_string, "\x16\3\0\x7f\x80", "octet 3, outside the alphabet of IA5String");
    MARK(ber_type_visible_string, "\x1a\1\n", "octet 1, outside the alphabet of VisibleString");
}

static bool is_time(const struct ber_type *type, const char *text)
{
    const struct slice value = slice_str(text);

    return ber_is_within(type, &value);
}

static void times_have_a_syntax(void **state)
{
    static const char *const wrong[] = {"",
                                        "2612252000",
                                        "261225200000",
                                        "1261225182833Z",
                                        "2613252000Z",
                                        "2602292000Z",
                                        "2612252400Z",
                                        "261225200060Z",
                                        "2612252000z",
                                        "261225200000.5Z",
                                        "2612252000+01",
                                        "2612252000+2400",
                                        "2612252000Z0"};

    (void)state;
    assert_true(is_time(&ber_type_utctime, "2612252000Z"));
    assert_true(is_time(&ber_type_utctime, "280229235959-1130"));
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
        assert_false(is_time(&ber_type_utctime, wrong[i]));
    assert_true(is_time(&generalized, "2026122520"));
    assert_true(is_time(&generalized, "20261225200000.25+01"));
    assert_false(is_time(&generalized, "20261225"));
    assert_false(is_time(&generalized, "20261225200000.Z"));
    MARK(ber_type_utctime, "\x17\1Z",
         "outside the syntax YYMMDDhhmm[ss](Z|+hhmm|-hhmm) of UTCTime");
}

/* ---- strict encoding ------------------------------------------------------------------------- */

/* Runs a writer in a process of its own. refusal: what it must end with; NULL: it must succeed. */
static void assert_ends(void (*writer)(struct buf *out), bool strict, const char *refusal)
{
    char said[ROOM] = "";
    int ends[2], status;
    pid_t child;

    assert_int_equal(pipe(ends), 0);
    child = fork();
    assert_true(child >= 0);
    if (child == 0) {
        struct buf out;

        setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
        dup2(ends[1], STDERR_FILENO);
        ber_strict = strict;
        buf_init(&out, ROOM);
        writer(&out);
        _exit(out.len > 0 ? 0 : 1);
    }
    close(ends[1]);
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(read(ends[0], said, sizeof(said) - 1) >= 0);
    close(ends[0]);
    if (!refusal) {
        assert_int_equal(status, 0);
        return;
    }
    assert_true(WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT);
    assert_non_null(strstr(said, refusal));
}

static void write_word(struct buf *out)
{
    ber_encode(&record, &(struct record){.word = SLICE_LIT("long")}, out, NULL);
}

static void write_empty_set(struct buf *out)
{
    ber_encode(&record, &(struct record){.digits = {.items = out}}, out, NULL);
}

static void write_unchecked(struct buf *out)
{
    ber_encode_unchecked(&record, &(struct record){.word = SLICE_LIT("long")}, out);
}

static void write_domain(struct buf *out)
{
    ber_encode(&domain, &SLICE_LIT("a_b"), out, NULL);
}

static void write_foreign_domain(struct buf *out)
{
    ber_encode(&domain, &SLICE_LIT("a\xfc"), out, NULL);
}

static void own_values_are_refused(void **state)
{
    (void)state;
    assert_ends(write_word, true,
                "type Word, member word: 4 characters, outside SIZE (1..3): \"long\"");
    assert_ends(write_empty_set, true, "type Digits, member digits: 0 items, outside SIZE (1..2)");
    assert_ends(write_foreign_domain, true, "outside the alphabet of PrintableString");
    assert_ends(write_domain, true, NULL);
    assert_ends(write_unchecked, true, NULL);
}

static void nothing_is_refused_without_the_switch(void **state)
{
    const char *value = getenv("X400_STRICT_BER");

    (void)state;
    assert_int_equal(ber_strict, value && strcmp(value, "1") == 0);
    assert_ends(write_word, false, NULL);
    assert_ends(write_empty_set, false, NULL);
}

#define RECEIVED SLICE_LIT("\x31\x08\x80\4lung\xa1\0")

static void quote_received(struct buf *out)
{
    struct arena arena;
    struct record value;

    arena_init(&arena, ROOM);
    if (ber_decode(&record, RECEIVED, &arena, &value, NULL, NULL) == X4_OK) {
        value.raw = SLICE_NONE;
        ber_encode(&record, &value, out, NULL);
    }
    arena_free(&arena);
}

static void quote_and_write(struct buf *out)
{
    quote_received(out);
    write_word(out);
}

static void write_draft(struct buf *out)
{
    struct slice value;

    if (ber_decode_draft(&word, SLICE_LIT("\x13\4long"), NULL, &value) == X4_OK)
        write_word(out);
}

static void received_values_may_be_repeated(void **state)
{
    (void)state;
    assert_ends(quote_received, true, NULL);
    assert_ends(quote_and_write, true, "\"long\"");
    assert_ends(write_draft, true, "\"long\"");
}

static void copy_by_hand(struct buf *out)
{
    buf_slice(out, RECEIVED);
    ber_strict_written(&record, buf_view(out), RECEIVED);
}

/* Its length announces more than is there, as in the head of a message. */
static void edit_by_hand(struct buf *out)
{
    buf_slice(out, SLICE_LIT("\x31\x7f\x80\4lung\xa1\3\2\1\0"));
    ber_strict_written(&record, buf_view(out), RECEIVED);
}

static void writers_without_a_table_are_judged(void **state)
{
    (void)state;
    assert_ends(copy_by_hand, true, NULL);
    assert_ends(edit_by_hand, true, "type Digit, member (none): 0, outside (1..9)");
    assert_ends(edit_by_hand, false, NULL);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(numbers_have_ranges_and_names),
        cmocka_unit_test(sizes_have_two_bounds),
        cmocka_unit_test(sizes_count_characters),
        cmocka_unit_test(strings_have_alphabets),
        cmocka_unit_test(times_have_a_syntax),
        cmocka_unit_test(own_values_are_refused),
        cmocka_unit_test(nothing_is_refused_without_the_switch),
        cmocka_unit_test(received_values_may_be_repeated),
        cmocka_unit_test(writers_without_a_table_are_judged),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
