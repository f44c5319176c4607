/* SPDX-License-Identifier: Apache-2.0 */
/* From octets to text: labels, sets, and what happens when they disagree. */
#include "texts.h"

#include <iconv.h>
#include <stdio.h>

static void labels_of_browsers_are_known(void **state)
{
    static const char *const cases[][2] = {
        {"utf-8", "UTF8 unicode-1-1-utf-8 unicode20utf8 x-unicode20utf8 cp65001 utf-8*de"},
        {"us-ascii", "ASCII ansi_x3.4-1968 unknown-8bit x-unknown"},
        {"windows-1252", "iso_8859-1:1987 l1 latin1 cp819 ibm819 csisolatin1 x-cp1252 iso88591"},
        {"windows-1254", "iso-8859-9 latin5 iso_8859-9:1989"},
        {"windows-874", "tis-620 dos-874 iso-8859-11"},
        {"iso-8859-8", "visual csiso88598e hebrew"},
        {"ibm866", "866 cp866 csibm866"},
        {"ibm00858", "cp858"},
        {"koi8-r", "koi koi8_r cskoi8r"},
        {"macintosh", "x-mac-roman csmacintosh"},
        {"x-mac-cyrillic", "x-mac-ukrainian"},
        {"shift_jis", "windows-31j x-sjis ms932 ms_kanji Shift-JIS cp932"},
        {"euc-jp", "x-euc-jp cseucpkdfmtjapanese"},
        {"euc-kr", "ks_c_5601-1987 ksc_5601 windows-949 korean"},
        {"gbk", "gb2312 x-gbk gb_2312-80 chinese cp936"},
        {"big5", "x-x-big5 cn-big5"},
        {"utf-16", "unicode ucs-2 iso-10646-ucs-2"},
        {"utf-7", "unicode-1-1-utf-7"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        char labels[128], *rest = labels;

        snprintf(labels, sizeof(labels), "%s %s", cases[i][0], cases[i][1]);
        for (const char *label; (label = strsep(&rest, " "));) {
            assert_non_null(text_label_name(label));
            assert_string_equal(text_label_name(label), cases[i][0]);
        }
    }
    assert_null(text_label_name("iso-8859-12"));
    assert_null(text_label_name("windows"));
}

static void mail_as_programs_write_it(void **state)
{
    const struct {
        const char *label;
        struct slice in;
        const char *text, *charset;
        enum text_basis basis;
        uint64_t lost;
    } cases[] = {
        /* supersets */
        {"iso-8859-1", S("5 \x80 \x96"), "5 € –", "windows-1252", TEXT_AS_LABELLED, 0},
        {"iso-2022-jp", S("\x1b$B-!-j;3|b\x1b(IC=\x1b(J\\\x1b(B\\"), "①㈱山髙ﾃｽ¥\\", "iso-2022-jp",
         TEXT_AS_LABELLED, 0},
        {"iso-2022-jp",
         S("a\x0e"
           "C\x0f\x1b$B;3\x1b(B\xbd"),
         "aﾃ山ｽ", "iso-2022-jp", TEXT_AS_LABELLED, 0},
        {"gb2312", S("\x80\x81\x40\x94\x39\xfc\x36"), "€丂😀", "gbk", TEXT_AS_LABELLED, 0},
        {"big5", S("\xa3\xe1\x88\x62"), "€Ê̄", "big5", TEXT_AS_LABELLED, 0},
        {"hz-gb-2312", S("~~~{VP~}a~\r\nb"), "~中ab", "hz-gb-2312", TEXT_AS_LABELLED, 0},
        {"utf-7", S("1 +- 1 +AOQ-.+2D3eAA"), "1 + 1 ä.😀", "utf-7", TEXT_AS_LABELLED, 0},
        {"t.61-8bit", S("\xc8u"), "ü", "t.61-8bit", TEXT_AS_LABELLED, 0},
        /* in step after a bad character */
        {"iso-2022-jp", S("\x1b$B)!;3ED;\r\n;3"), "�山田�\r\n山", "iso-2022-jp", TEXT_AS_LABELLED,
         2},
        {"shift_jis",
         S("\x85\xa1\x8e\x52\x8e"
           "1"),
         "�山�1", "shift_jis", TEXT_AS_LABELLED, 2},
        {"euc-kr", S("\xc9\xa1\xc7\xd1"), "�한", "euc-kr", TEXT_AS_LABELLED, 1},
        {"utf-8", S("ä\xe2\x82 ö"), "ä� ö", "utf-8", TEXT_AS_LABELLED, 1},
        {"utf-16be", S("\xd8\x3d\0a\0"), "�a�", "utf-16be", TEXT_AS_LABELLED, 2},
        /* the octets know better */
        {"iso-8859-1", S("Müller"), "Müller", "utf-8", TEXT_EVIDENT, 0},
        {"iso-8859-1", S("AMANH\xc3\x85"), "AMANHÅ", "utf-8", TEXT_GUESSED, 0},
        {"iso-8859-1", S("Åland, Åbo"), "Åland, Åbo", "utf-8", TEXT_EVIDENT, 0},
        {"iso-8859-1", S("5\xc2\xa0kg"), "5\xc2\xa0kg", "utf-8", TEXT_EVIDENT, 0},
        {"gb2312", S("中文"), "中文", "utf-8", TEXT_EVIDENT, 0},
        {"iso-2022-jp", S("日本語"), "日本語", "utf-8", TEXT_EVIDENT, 0},
        {"koi8-r",
         S("\xff\xfe"
           "a\0"),
         "a", "utf-16le", TEXT_EVIDENT, 0},
        {"utf-16", S("\0a\0b"), "ab", "utf-16be", TEXT_AS_LABELLED, 0},
        {"unicode", S("ab\r\n"), "ab\r\n", "utf-8", TEXT_EVIDENT, 0},
        {NULL, S("\x1b$B;3\x1b(B"), "山", "iso-2022-jp", TEXT_EVIDENT, 0},
        {"us-ascii", S("\x1b$)C\x0eGQ\x0f"), "한", "iso-2022-kr", TEXT_EVIDENT, 0},
        /* but not by chance */
        {"iso-8859-1", S("Gru\xdf\x93"), "Gruß“", "windows-1252", TEXT_AS_LABELLED, 0},
        {"gb2312", S("\xc2\xb3\xd1\xb8"), "鲁迅", "gbk", TEXT_AS_LABELLED, 0},
        {NULL, S("\x1b(B\x1b[1m"), "\x1b(B\x1b[1m", "us-ascii", TEXT_AS_LABELLED, 0},
        /* the fallback, and sets that are mistaken for each other */
        {"utf-8",
         S("Gr\xfc\xdf"
           "e"),
         "Grüße", "windows-1252", TEXT_ASSUMED, 0},
        {"unknown-8bit", S("K\xe4se"), "Käse", "windows-1252", TEXT_ASSUMED, 0},
        {NULL, S("\xed\xc9\xd2"), "íÉÒ", "windows-1252", TEXT_GUESSED, 0},
        {"x-klingon", S("K\xe4se"), "Käse", "x-klingon", TEXT_GUESSED, 0},
        {"x\" y", S("K\xe4se"), "Käse", "windows-1252", TEXT_GUESSED, 0},
        {"iso-8859-2", S("\x9a\xe8"), "šč", "windows-1250", TEXT_GUESSED, 0},
        {"iso-8859-2", S("\x81\xb9"), "�š", "iso-8859-2", TEXT_AS_LABELLED, 1},
        {"iso-2022-jp", S("\x8e\x52\x93\x63"), "山田", "shift_jis", TEXT_GUESSED, 0},
        {"iso-2022-jp", S("\xbb\xb3\xc5\xc4"), "山田", "euc-jp", TEXT_GUESSED, 0},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct text_report r =
            decode(text_decoder_for_label(cases[i].label, NULL), cases[i].in);

        assert_holds(&made, slice_str(cases[i].text), r.charset);
        assert_string_equal(r.charset, cases[i].charset);
        assert_int_equal(r.basis, cases[i].basis);
        assert_int_equal(r.lost, cases[i].lost);
    }
}

static void a_label_outweighs_short_words_of_utf8(void **state)
{
    static const char *const cases[][3] = {
        {"iso-8859-5", "\xc4\xb7 152", "ФЗ 152"},
        {"cp1251", "\xc5\xb8", "Её"},
        {"iso-8859-1", "\xc4\xb0 x", "Ä° x"},
        {"iso-8859-1", "£5", "£5"},
        {"koi8-r", "Да", "Да"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct text_report r =
            decode(text_decoder_for_label(cases[i][0], NULL), slice_str(cases[i][1]));

        assert_holds(&made, slice_str(cases[i][2]), cases[i][0]);
        assert_false(text_is_doubtful(&r));
    }
}

static void the_fallback_can_be_chosen(void **state)
{
    (void)state;
    assert_int_equal(decode(text_decoder_for_label(NULL, "koi8-r"), S("\xed\xc9\xd2")).basis,
                     TEXT_ASSUMED);
    assert_holds(&made, S("Мир"), "another fallback");
}

static void general_text_by_registrations(void **state)
{
    const struct {
        int64_t sets[3];
        struct slice in;
        const char *text, *charset;
    } cases[] = {
        {{1, 6, 149}, S("\x1b$(CGQ\x1b(B."), "한.", "iso-2022-kr"},
        {{1, 6, 149}, S("\xc7\xd1"), "한", "unknown-8bit"},
        {{1, 6, 87}, S("\x1b&@\x1b$BF|\x1b$)B\x1b~\xcb\xdc"), "日本", "unknown-8bit"},
        {{1, 6, 87}, S("\x1b$BF|"), "日", "iso-2022-jp-2"},
        {{6, 58, 172}, S("\x1b$)A\x0eVP\x0f\x1b$*H\x1bN!!a"), "中乂a", "iso-2022-cn"},
        {{6, 100, 126}, S("\x1b-A\x1b.F\xe1\x1b}\xe1\x1b~\x8e\xe2\xe2"), "áαβâ", "unknown-8bit"},
        {{1, 6, 100}, S("\x1b-A\x80 5"), "€ 5", "iso-8859-1"},
        {{1, 6, 100}, S("\x1b-AGrüße"), "Grüße", "utf-8"},
        {{1, 6, 144}, S("\x1b-L\xc4\xb7 152"), "ФЗ 152", "iso-8859-5"},
        {{1, 6, 144}, S("\xc4\xb7 152"), "ФЗ 152", "iso-8859-5"},
        {{1, 6, 58}, S("\x1b$)A\xc4\xbf\xc2\xbc"), "目录", "unknown-8bit"},
        {{1, 6, 100}, S("a \x1b[1;38;5;200m100\x1b[0m"), "a 100", "iso-8859-1"},
        {{1, 6, 21}, S("}\x1b(K}~\x1b(A#\x1b(B#"), "}üß£#", "unknown-8bit"},
        {{1, 21, 21}, S("Gr}~e"), "Grüße", "unknown-8bit"},
        {{1, 6, 21}, S("{}"), "{}", "us-ascii"},
        {{1, 6, 6}, S("K\xe4se"), "Käse", "windows-1252"},
        {{1, 6, 999}, S("plain"), "plain", "us-ascii"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct text_report r =
            decode(text_decoder_for_registrations(cases[i].sets, 3, NULL), cases[i].in);

        assert_holds(&made, slice_str(cases[i].text), r.charset);
        assert_string_equal(r.charset, cases[i].charset);
        assert_false(r.unknown_set || text_is_doubtful(&r));
    }
    assert_true(
        decode(text_decoder_for_set(CHARSET_ASCII, NULL), S("\x1b$(}GQ\x1b(Ba")).unknown_set);
    assert_holds(&made, S("�a"), "a set that is not known is not read as Latin letters");
    assert_true(decode(text_decoder_for_set(CHARSET_NONE, NULL), S("\xe4")).unknown_set);
}

static void undesignated_sets_are_guessed_aloud(void **state)
{
    const struct {
        int64_t sets[3];
        struct slice in;
        const char *text;
    } cases[] = {
        {{6, 100, 144}, S("K\xf6ln"), "Köln"},   {{6, 100, 144}, S("\xbc\xd8\xe0"), "Мир"},
        {{6, 100, 101}, S("cr\xe8me"), "crème"}, {{1, 1, 87}, S("F|K\\"), "日本"},
        {{1, 1, 87}, S("abc"), "abc"},           {{1, 4, 21}, S("#1"), "£1"},
        {{1, 1, 999}, S("abc"), "abc"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct text_report r =
            decode(text_decoder_for_registrations(cases[i].sets, 3, NULL), cases[i].in);

        assert_holds(&made, slice_str(cases[i].text), r.charset);
        assert_int_equal(r.basis, TEXT_GUESSED);
        assert_int_equal(r.lost, 0);
    }
}

static void teletex_with_controls_and_wrong_octets(void **state)
{
    const struct {
        struct slice in;
        const char *text;
        bool doubtful;
    } cases[] = {
        {S("\x1b[4m100\x1b[0m \2334mEUR\2330m\2330 K"), "100 EUR", false},
        {S("10\214-3\2135 H\2132\214O 2\x1bLn\x1bK"), "10⁻³5 H₂O 2^n", false},
        {S("1\2142\r\n3"), "1²\r\n3", false},
        {S("1\x1b[5C2"), "1�2", true},
        {S("1\x1b[ 100"), "1�100", true},
        {S("1\x1b[4"), "1�", true},
        {S("Gr\374\337e aus K\366ln"), "Grüße aus Köln", true},
        {S("M\374ller"), "Mþller", false},
        {S("M\310uller\330"), "Müller�", true},
        {S("caf\302"), "caf�", true},
        {S("\340\261\260"), "\u2126±°", false},
        {S("Müller"), "Müller", false},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct text_report r = decode(text_decoder_for_set(CHARSET_T61, NULL), cases[i].in);

        assert_holds(&made, slice_str(cases[i].text), r.charset);
        assert_int_equal(text_is_doubtful(&r), cases[i].doubtful);
    }
}

/* ---- properties ------------------------------------------------------------------------------ */

/* Appends; false: iconv has no exact way. */
static bool recode(iconv_t converter, struct slice in, struct buf *out)
{
    char from[4096], to[4 * sizeof(from)], *source = memcpy(from, in.p, in.len), *end = to;
    size_t left = in.len, room = sizeof(to);
    const bool exact = iconv(converter, &source, &left, &end, &room) == 0;

    (void)iconv(converter, NULL, NULL, &end, &room);
    buf_append(out, to, sizeof(to) - room);
    return exact;
}

/* Letters from all over Unicode that the set has, into given; and the octets of each on its own. */
static void make_text(iconv_t there, iconv_t back, struct buf *singly)
{
    static const uint32_t ranges[][2] = {
        {0x41, 26},       {0xc0, 0xc0},     {0xc0, 0xc0},      {0x391, 0x38},  {0x410, 0x40},
        {0x5d0, 27},      {0x621, 26},      {0xe01, 46},       {0x3041, 0x53}, {0x4e00, 0x5000},
        {0x4e00, 0x5000}, {0xac00, 0x2ba4}, {0x20000, 0xa000},
    };

    buf_reset(&given);
    for (int tries = 0; tries < 600; tries++) {
        const uint32_t *range = ranges[below(COUNT(ranges))];
        uint8_t octets[UTF8_MAX];
        const struct slice letter =
            slice_make(octets, utf8_write(range[0] + below(range[1]), octets));

        buf_reset(&made);
        buf_reset(&again);
        if (recode(there, letter, &made) && recode(back, buf_view(&made), &again) &&
            slice_eq(buf_view(&again), letter)) {
            buf_slice(&given, letter);
            buf_slice(singly, buf_view(&made));
        }
        if (below(50) == 0) {
            buf_text(&given, "\r\n");
            buf_text(singly, "\r\n");
        }
    }
}

static const char *const SETS[] = {
    "utf-8",         "utf-7",
    "utf-16",        "utf-16le",
    "utf-16be",      "utf-32",
    "utf-32le",      "utf-32be",
    "iso-8859-1",    "iso-8859-2",
    "iso-8859-3",    "iso-8859-4",
    "iso-8859-5",    "iso-8859-6",
    "iso-8859-7",    "iso-8859-8",
    "iso-8859-9",    "iso-8859-10",
    "iso-8859-11",   "iso-8859-13",
    "iso-8859-14",   "iso-8859-15",
    "iso-8859-16",   "cp1250",
    "cp1251",        "cp1252",
    "cp1253",        "cp1254",
    "cp1255",        "cp1256",
    "cp1257",        "cp1258",
    "cp437",         "cp737",
    "cp775",         "cp850",
    "cp852",         "cp855",
    "cp857",         "cp858",
    "cp860",         "cp861",
    "cp862",         "cp863",
    "cp865",         "cp866",
    "cp869",         "cp874",
    "koi8-r",        "koi8-u",
    "koi8-ru",       "macintosh",
    "mac-cyrillic",  "mac-centraleurope",
    "hp-roman8",     "viscii",
    "ibm037",        "ibm500",
    "shift_jis",     "cp932",
    "euc-jp",        "euc-jisx0213",
    "iso-2022-jp",   "iso-2022-jp-2",
    "iso-2022-jp-3", "iso-2022-kr",
    "iso-2022-cn",   "iso-2022-cn-ext",
    "euc-kr",        "cp949",
    "gb2312",        "gbk",
    "gb18030",       "big5",
    "big5-hkscs",    "euc-tw",
};

static void what_iconv_writes_comes_back(void **state)
{
    struct buf octets;

    (void)state;
    buf_init(&octets, given.max);
    for (size_t i = 0; i < COUNT(SETS); i++) {
        iconv_t there = iconv_open(SETS[i], "utf-8"), back = iconv_open("utf-8", SETS[i]);
        struct text_report r;

        assert_true((intptr_t)there != -1 && (intptr_t)back != -1);
        buf_reset(&octets);
        make_text(there, back, &octets);
        assert_true(given.len > 40);
        if (!strstr(SETS[i], "2022-cn")) { /* there glibc 2.36 leaves out shifts between letters */
            buf_reset(&octets);
            assert_true(recode(there, buf_view(&given), &octets));
        }
        r = decode(text_decoder_for_label(SETS[i], NULL), buf_view(&octets));
        buf_reset(&again);
        spelling_normalize(buf_view(&made), &again); /* Vietnamese has accents of their own */
        assert_holds(&again, buf_view(&given), SETS[i]);
        assert_false(text_is_doubtful(&r));
        (void)decode(text_decoder_for_label(r.charset, NULL), buf_view(&octets));
        assert_true(made.len >= given.len);
        iconv_close(there);
        iconv_close(back);
    }
    buf_free(&octets);
}

/* Short texts, since these are what is UTF-8 by chance. */
static void what_we_write_comes_back(void **state)
{
    struct buf octets;

    (void)state;
    buf_init(&octets, 64);
    for (int round = 0; round < 400 * CHARSET_T61; round++) {
        const enum charset set = (enum charset)(CHARSET_8859_1 + round % CHARSET_T61);
        const int64_t sets[] = {CHARSET_IR_ASCII, charset_registration(set)};
        struct text_report r;

        buf_reset(&given);
        for (unsigned n = 1 + below(3); n > 0; n--) {
            const uint8_t octet = (uint8_t)(0xa0 + below(0x60));

            buf_reset(&made);
            r = text_decoder_run(text_decoder_for_set(set, NULL), slice_make(&octet, 1), &made);
            buf_slice(&given, r.lost ? S("x") : buf_view(&made));
        }
        buf_reset(&octets);
        if (set != CHARSET_T61)
            charset_put_designation(set, &octets);
        if (charset_from_utf8(buf_view(&given), set, SIZE_MAX, &octets))
            continue;
        r = decode(text_decoder_for_registrations(sets, 2, NULL), buf_view(&octets));
        assert_holds(&made, buf_view(&given), charset_name(set));
        assert_false(text_is_doubtful(&r));
    }
    buf_free(&octets);
}

static void a_string_cannot_designate(void **state)
{
    (void)state;
    assert_int_equal(spelling_write(S("x\x1b-L\016é"), CHARSET_T61, SIZE_MAX, &given).lost, 2);
    (void)decode(text_decoder_for_set(CHARSET_T61, NULL), buf_view(&given));
    assert_holds(&made, S("x?-L?é"), "read back");
}

static size_t replacements_in(struct slice text)
{
    size_t count = 0;

    while (text.len)
        count += utf8_next(&text) == UTF8_REPLACEMENT;
    return count;
}

static void any_octets_are_read_or_told(void **state)
{
    static const char *const pieces[] = {
        "\x1b$B",   "\x1b(B",   "\x1b$)C", "\x1b-F", "\x1b%G", "\x1b$*H", "\x1bN",
        "\x1b",     "\x0e",     "\x0f",    "~{",     "+",      "\r\n",    "ä",
        "\xfe\xff", "\x81\x30", "\x8e",    "\x8f",   "\x1b[",  "\x8c",    "\x1b(K"};

    (void)state;
    for (size_t round = 0; round < 30 * (COUNT(SETS) + CHARSET_COUNT + 3); round++) {
        const size_t which = round / 30;
        const struct text_decoder d =
            which <= COUNT(SETS)
                ? text_decoder_for_label(which < COUNT(SETS) ? SETS[which] : "hz", NULL)
                : text_decoder_for_set((enum charset)((int)(which - COUNT(SETS)) - 3), NULL);
        struct text_report r;

        buf_reset(&given);
        for (unsigned n = below(30); n > 0; n--) {
            if (below(3))
                buf_u8(&given, below(0xfd));
            else
                buf_text(&given, pieces[below(COUNT(pieces))]);
        }
        r = decode(d, buf_view(&given));
        assert_int_equal(r.lost, replacements_in(buf_view(&made)));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(labels_of_browsers_are_known),
        TEST(mail_as_programs_write_it),
        TEST(the_fallback_can_be_chosen),
        TEST(a_label_outweighs_short_words_of_utf8),
        TEST(general_text_by_registrations),
        TEST(what_iconv_writes_comes_back),
        TEST(any_octets_are_read_or_told),
        TEST(undesignated_sets_are_guessed_aloud),
        TEST(teletex_with_controls_and_wrong_octets),
        TEST(what_we_write_comes_back),
        TEST(a_string_cannot_designate),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
