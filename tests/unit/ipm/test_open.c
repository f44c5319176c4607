/* SPDX-License-Identifier: Apache-2.0 */
/* Reading contents where they lie, in the forms that others write. */
#include "sources.h"

#include "ipm/show/extract.h"
#include "ipm/show/fax.h"

#define EXTENDED(n, parameters, encoding)                                                          \
    TLV("\xaf", TLV("\xa0", "\x06\x04\x56\x01\x0b" n TLV("\xa0", parameters))                      \
                    TLV("\x28", "\x06\x04\x56\x01\x04" n encoding))
#define IA5(string)           TLV("\xa0", "\x31\0" string)
#define GENERAL(sets, string) EXTENDED("\x0b", TLV("\x31", sets), TLV("\xa0", string))
#define FTBP(parameters, data)                                                                     \
    EXTENDED("\x0c", TLV("\x30", parameters), TLV("\xa0", TLV("\x30", data)))
#define DATUM(encoding)        TLV("\x28", "\x06\x02\x51\x01" encoding)
#define FAX(parameters, pages) TLV("\xa3", TLV("\x31", parameters) TLV("\x30", pages))
#define SMALLEST               "\x31\x05\x6b\x03\x13\x01i\x30\0"

static const struct ipm_opened_part *part_of(struct slice tlv)
{
    const struct ipm_opened m = opened(message_of(tlv, 2));

    assert_int_equal(m.part_count, 2);
    assert_same(all_of(&m.parts[1].tlv), tlv);
    return &m.parts[1];
}

static void assert_part(struct slice tlv, enum ipm_part_kind kind, struct slice data)
{
    const struct ipm_opened_part *part = part_of(tlv);

    assert_null(part->about.problem);
    assert_int_equal(part->about.kind, kind);
    assert_same(all_of(&part->data), data);
}

static void texts(void **state)
{
    const struct slice cases[][2] = {
        {S(IA5("\x16\x00")), S("")},
        {S(IA5("\x16\x04x\0y$")), S("xy$")}, /* Q159179 */
        {S(IA5("\x16\x04\x1b[1m")), S("\x1b[1m")},
        {S(IA5(TLV("\x36", "\x04\x01\xc3\x04\x01\xa4"))), S("ä")},
        {S(IA5("\x16\x02\x80\xe4")), S("€ä")},
        {S(IA5("\x16\x04\x1b-L\xbc")), S("М")},
        {S(GENERAL("\x02\x01\x64", "\x1b\x04\x1b-A\xe4")), S("ä")}, /* Q151417 */
        {S(GENERAL("\x02\x01\x06", "\x1b\x04\x1b(Bx")), S("x")},    /* Q156369 */
        {S(GENERAL("", "\x1b\x02x\xe4")), S("xä")},                 /* Q159303 */
        {S(GENERAL("\x02\x02\x00\x90", "\x1b\x01\xbc")), S("М")},
        {S(GENERAL("\x02\x01\x57", "\x1b\x01x")), S("x")},
        {S(EXTENDED("\x0b", "\x31\0", TLV("\xa1", "\x04\x01\x1b\x04\x02\x01x"))), S("x")},
        {S(TLV("\xa5", "\x31\0" TLV("\x30", "\x14\x02\xc8u\x14\x01z"))), S("ü\fz")},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++)
        assert_part(cases[i][0], IPM_PART_TEXT, cases[i][1]);
}

static void files_and_messages(void **state)
{
    const struct slice named =
        S(FTBP(TLV("\xa2", TLV("\xa3", "\x19\x03x.y")) TLV("\xa4", "\xa0\x02\x19\0"), ""));

    (void)state;
    assert_part(S(FTBP("", DATUM("\x81\x01x") DATUM(TLV("\xa0", "\x04\x01y")))), IPM_PART_FILE,
                S("xy"));
    assert_part(named, IPM_PART_FILE, S(""));          /* Q193762 */
    assert_same(part_of(named)->about.name, S("x.y")); /* Q164852 */
    assert_part(S(EXTENDED("\x63", "\x05\0", "\x81\x01x")), IPM_PART_FILE, S("x"));
    assert_part(S(EXTENDED("\x63", "\x05\0", TLV("\xa0", "\x30\0"))), IPM_PART_OTHER, S("\x30\0"));
    assert_part(S(EXTENDED("\x07", "\x31\0", TLV("\xa0", TLV("\x30", SMALLEST)))), IPM_PART_MESSAGE,
                S("\xa0\x09" SMALLEST));
    assert_part(S(EXTENDED("\x11", "\x31\0", "\x81\x0b\xa0\x09" SMALLEST)), IPM_PART_MESSAGE,
                S("\xa0\x09" SMALLEST));
}

static void what_cannot_be_read_stays_whole(void **state)
{
    const struct slice cases[] = {
        S("\xa0\x02\x05\0"),
        S("\x89\0"),
        S("\xaf\0"),
        S(GENERAL("\x02\x01\x57", "\x1b\x06\x1b$(}4A")),
        S(FTBP(TLV("\xa3", "\x80\x01\x2a"), DATUM("\x81\x01x"))), /* compressed */
        S(FTBP("", DATUM(TLV("\xa0", "\x30\0")))),
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct ipm_opened_part *part = part_of(cases[i]);

        assert_int_equal(part->about.kind, IPM_PART_OTHER);
        assert_non_null(part->about.problem);
        assert_same(all_of(&part->data), cases[i]);
    }
}

#define FTAM_1(parameter) TLV("\xa1", TLV("\xa0", "\x06\x05\x28\xc2\x7b\x05\x01" parameter))
#define EDI               "UNB+UNOC:3+A+B'NAD+BY+++M\xfcller'"

static void what_is_saved(void **state)
{
    const struct {
        struct slice part, saved;
        const char *warning;
    } cases[] = {
        {S(IA5("\x16\x02\x80\xe4")), S("€ä"), NULL},
        {S(IA5(TLV("\x36", "\x04\x1f" EDI))), S(EDI), NULL},
        {S(GENERAL("\x02\x01\x64", "\x1b\x25\x1b(B\x1b-A" EDI)), S(EDI), NULL},
        {S(IA5("\x16\x15UNA:*.? '\r\nUNB*UNOC\xfc\0")), S("UNA:*.? '\r\nUNB*UNOC\xfc\0"), NULL},
        {S(GENERAL("\x02\x01\x64", "\x1b\x0c\x1b-AUNB+UNOW\xfc")), S("UNB+UNOWü"), NULL},
        {S(GENERAL("\x02\x01\x64", "\x1b\x28\x1b(B\x0f\x1b-A\x1b~" EDI)), S(EDI), NULL},
        {S(GENERAL("\x02\x01\x64", "\x1b\x10\x1b-AUNB+UNOC:3\x0e|\x0f")), S("UNB+UNOC:3\xfc"),
         NULL},
        {S(GENERAL("\x02\x01\x64", "\x1b\x0eUNB+UNOC:3\x1b-A\xfc")), S("UNB+UNOC:3\xfc"), NULL},
        {S(GENERAL("\x02\x01\x64", "\x1b\x11\x1b-AUNB+UNOX:4\x1b-L\xb0")),
         S("UNB+UNOX:4\x1b-L\xb0"), NULL},
        {S(TLV("\xa5", "\x31\0" TLV("\x30", "\x14\x05UNB+U\x14\x06NOC:3\xfc"))),
         S("UNB+UNOC:3\xfc"), NULL},
        {S(IA5("\x16\x08ISA*00*\xfc")), S("ISA*00*\xfc"), NULL},
        {S(FTBP(FTAM_1(""), DATUM(TLV("\xa0", "\x1b\x01x")) DATUM(TLV("\xa0", "\x1b\x01\xfc")))),
         S("x\xfc"), NULL},
        {S(FTBP(FTAM_1(TLV("\xa0", "\x30\x03\x82\x01\0")), DATUM(TLV("\xa0", "\x19\x01x")))),
         S("x\r\n"), NULL},
        {S(IA5("\x16\x0a"
               "UNBEDINGT\xfc")),
         S("UNBEDINGTü"), NULL},
        {S(IA5("\x16\x03\xed\xc9\xd2")), S("\xed\xc9\xd2"),
         "its character set is not stated, and may have been guessed wrongly"},
        /* ISO 8859-3 has nothing at 10/5, and no set has the final octet 7/13 */
        {S(GENERAL("\x02\x01\x6d", "\x1b\x02x\xa5")), S("x\xa5"),
         "1 of its characters cannot be read"},
        {S(GENERAL("\x02\x01\x06\x02\x02\x03\xe7", "\x1b\x06\x1b$(}GQ")), S("\x1b$(}GQ"),
         "its character set is not known; it names ISO-IR 6, 999"},
        {S(FTBP(TLV("\xa3", "\x80\x01\x2a"), DATUM("\x81\x01x"))), S("x"),
         "the file is compressed"},
        {S(FTBP("\x84\x01x", DATUM("\x81\x01x"))), S("x"), "the body part cannot be read"},
        {S(FTBP("", DATUM("\x82\x03\0xy"))), S("xy"), NULL},
        {S(EXTENDED("\x11", "\x31\0", "\x81\x03UNB")), S("UNB"), NULL},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct ipm_opened_part *part = part_of(cases[i].part);
        struct ipm_source octets;

        assert_int_equal(ipm_extract(part, IPM_EXTRACT_USUAL, &arena, &octets), X4_OK);
        assert_same(all_of(&octets), cases[i].saved);
        assert_same(slice_str(ipm_warning(part, &arena)), slice_str(cases[i].warning));
    }
}

/* As many as CER cuts 100 MiB into */
static void many_segments(void **state)
{
    const struct ipm_source part =
        joined(S("\xae\x80"), S("\x04\x0aten octets"), 104858, S("\0\0"));
    const struct ipm_source empty_parts = message_of(S("\x8e\0"), 200000);
    struct ipm_opened m = opened(message_of(all_of(&part), 1));

    (void)state;
    assert_int_equal(m.parts[0].data.len, 1048580);
    assert_int_equal(ipm_open(&empty_parts, &arena, &m), X4_ELIMIT);
}

static void a_returned_message_is_not_loaded(void **state)
{
    struct slice nrn =
        S(TLV("\xa1",
              "\x6b\x03\x13\x01i" TLV("\xa0", TLV("\xa0", TLV("\xa3", SMALLEST) "\x80\x01\x01"))));
    const struct ipm_opened n = opened(ipm_source_of(&nrn));

    (void)state;
    assert_int_equal(n.ipn->choice.non_receipt.reason, 1);
    assert_null(n.ipn->choice.non_receipt.returned_ipm);
    assert_same(all_of(&n.returned), S("\xa0\x09" SMALLEST));
}

/* Q194651 */
static void a_nul_does_not_end_the_subject(void **state)
{
    struct slice m =
        S(TLV("\xa0", TLV("\x31", "\x6b\x03\x13\x01i" TLV("\xa8", "\x14\x03\0x\0")) "\x30\0"));

    (void)state;
    assert_string_equal(opened(ipm_source_of(&m)).subject, "x");
}

struct failing {
    struct ipm_source source;
    int reads_left;
};

static int read_failing(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct failing *f = ctx;

    return f->reads_left-- == 0 ? X4_EIO : f->source.read(f->source.ctx, offset, to, len, got);
}

/* Else a disk or a limit would change what the recipient gets. */
static void our_own_failure_is_no_problem_of_a_part(void **state)
{
    struct failing f = {
        message_of(S(GENERAL("", "\x1b\x01\xe4") FTBP("", DATUM("\x81\x03\x04\x01x"))), 1), -1};
    const struct ipm_source source = {read_failing, &f, f.source.len};
    struct ipm_opened m;
    int error = X4_ELIMIT;

    (void)state;
    for (size_t max = 1; error; max += 16) {
        struct arena small;

        arena_init(&small, max);
        error = ipm_open(&f.source, &small, &m);
        assert_true(error ? error == X4_ELIMIT
                          : m.parts[0].data.len == 2 && m.parts[1].data.len == 1);
        arena_free(&small);
    }
    for (int reads = 0; f.reads_left < 0; reads++) {
        f.reads_left = reads;
        error = ipm_open(&source, &arena, &m);
        assert_int_equal(error, f.reads_left < 0 ? X4_EIO : X4_OK);
    }
}

/* ---- fax ------------------------------------------------------------------------------------- */

/* BIT STRINGs of white lines: two; three with the lowest bit first; four in two dimensions */
#define TWO_LINES "\x03\x12\x00\x00\x14\xd9\xa8\x00\xa6\xcd\x40\x04\x00\x40\x04\x00\x40\x04\x00\x40"
#define THREE_LINES                                                                                \
    "\x03\x15\x00\x00\x28\x9b\x15\x00\x65\xb3\x02\xa0\x6c\x56\x00\x04\x40\x00\x04\x40\x00\x04\x40"
#define FOUR_LINES                                                                                 \
    "\x03\x16\x00\x00\x1a\x6c\xd4\x00\x50\x01\xa6\xcd\x40\x05\x00\x18\x00\xc0\x06\x00\x30\x01\x80" \
    "\x0c"

static uint32_t number_at(struct slice tiff, size_t at, size_t octets)
{
    uint32_t n = 0;

    assert_true(at + octets <= tiff.len);
    while (octets--)
        n = n << 8 | tiff.p[at++];
    return n;
}

/* Tag 0: the offset of the next page */
static uint32_t field(struct slice tiff, uint32_t page, unsigned tag)
{
    size_t at = page + 2;

    for (uint32_t left = number_at(tiff, page, 2); left; left--, at += 12) {
        if (number_at(tiff, at, 2) == tag)
            return number_at(tiff, at + 8, number_at(tiff, at + 2, 2) == 3 ? 2 : 4);
    }
    assert_int_equal(tag, 0);
    return number_at(tiff, at, 4);
}

static struct slice tiff_of(struct slice part)
{
    struct ipm_source tiff;

    assert_int_equal(ipm_fax_to_tiff(part_of(part), &arena, &tiff), X4_OK);
    return all_of(&tiff);
}

static void faxes(void **state)
{
    enum {
        FIRST = 8,
        WIDTH = 256,
        LINES,
        ORDER = 266,
        STRIP = 273,
        OCTETS = 279,
        DOWN = 283,
        T4 = 292
    };
    struct slice tiff = tiff_of(S(FAX("", TWO_LINES THREE_LINES)));
    const uint32_t second = field(tiff, FIRST, 0);

    (void)state;
    assert_int_equal(field(tiff, FIRST, WIDTH), 1728);
    assert_int_equal(field(tiff, FIRST, LINES), 2);
    assert_int_equal(field(tiff, FIRST, ORDER), 1);
    assert_int_equal(second % 2, 0);
    assert_int_equal(field(tiff, second, LINES), 3);
    assert_int_equal(field(tiff, second, ORDER), 2);
    assert_same(slice_sub(tiff, field(tiff, second, STRIP), field(tiff, second, OCTETS)),
                slice_from(S(THREE_LINES), 3));
    assert_int_equal(field(tiff, second, 0), 0);

    tiff = tiff_of(S(FAX("\x81\x03\0\0\xc0", TLV("\x23", FOUR_LINES))));
    assert_int_equal(field(tiff, FIRST, LINES), 4);
    assert_int_equal(field(tiff, FIRST, T4), 1);
    assert_int_equal(number_at(tiff, field(tiff, FIRST, DOWN), 4), 196);
}

static void what_makes_no_tiff(void **state)
{
    const struct slice cases[] = {S(IA5("\x16\0")), S(FAX("", "")), S(FAX("", "\x03\0")),
                                  S(FAX("", "\x03\x03\0xy")),
                                  S(FAX("\x81\x05\0\0\0\0\x40", TWO_LINES))};
    struct ipm_source tiff;

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++)
        assert_int_equal(ipm_fax_to_tiff(part_of(cases[i]), &arena, &tiff), X4_EUNSUPP);
}

static void an_edi_message_is_not_interpersonal(void **state)
{
    struct slice edim =
        S(TLV("\xa0", TLV("\x30", TLV("\xa1", "\x81\x01i")) TLV("\x30", "\x80\x01x")));
    const struct ipm_source source = ipm_source_of(&edim);
    struct ipm_opened m = opened(source);

    (void)state;
    assert_non_null(m.edi);
    assert_same(all_of(&m.parts[0].data), S("x"));
    assert_int_equal(ipm_open_interpersonal(&source, &arena, &m), X4_ESYNTAX);
    assert_null(m.heading);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(texts),
        TEST(files_and_messages),
        TEST(what_cannot_be_read_stays_whole),
        TEST(what_is_saved),
        TEST(many_segments),
        TEST(a_returned_message_is_not_loaded),
        TEST(a_nul_does_not_end_the_subject),
        TEST(our_own_failure_is_no_problem_of_a_part),
        TEST(an_edi_message_is_not_interpersonal),
        TEST(faxes),
        TEST(what_makes_no_tiff),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
