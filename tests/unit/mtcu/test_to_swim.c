/* SPDX-License-Identifier: Apache-2.0 */
/* The conversion from the AMHS to SWIM. Each row changes a healthy message, and lists the facts
 * that must result (swim_facts.h). */
#include "amhs_samples.h"
#include "base/limits.h"
#include "ber/strict.h"
#include "failing_memory.h"
#include "mts/report.h"
#include "swim_facts.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define CLEAN         "action=converted|refused=no|copies=1|!notice|!reported|"
#define PROBE_PASSES  "action=probe passed|copies=0|!notice|!failed|delivered=1|"
#define REFUSED(code) "refused=yes|copies=0|notice|failed=1 " code "|action~refused " code "|"
#define DUE_TO        "supplementary=unable to convert to AMQP due to "

/* Envelope extensions. The label is RESTRICTED. */
#define LABEL    SLICE_LIT("\x30\x0a\x80\x01\x14\xa2\x05\x31\x03\x02\x01\x02")
#define CRITICAL SLICE_LIT("\x30\x07\x80\x01\x63\x81\x02\x06\x40")
#define PHYSICAL SLICE_LIT("\x30\x07\x80\x01\x07\x81\x02\x05\x20")
/* The per-recipient-indicators of a message, with and without responsibility. */
#define NOT_OURS .patch = {SLICE_LIT("\x81\x02\x00\xa8"), SLICE_LIT("\x81\x02\x00\x28")}

enum { MIB = 1024 * 1024, ALL_LABELS = 6 };

static bool converts(const struct row *row, struct slice apdu)
{
    struct mtcu_swim gateway = swim_gateway();
    struct mtcu_swim_result result;

    gateway.common.label_limit = row->label_limit;
    if (row->max_size)
        gateway.max_size = row->max_size;
    result = amhs_to_swim(&gateway, apdu, row->outcomes);
    return has_facts(&result, apdu, row->expected);
}

static void check_rows(const struct row *rows, size_t count)
{
    size_t failures = 0;

    for (size_t i = 0; i < count; i++)
        failures += !converts(&rows[i], apdu_of(&rows[i]));
    assert_int_equal(failures, 0);
}
#define CHECK(rows) check_rows(rows, sizeof(rows) / sizeof((rows)[0]))

/* ---- messages that pass ---------------------------------------------------------------------- */

static void fields(void **state)
{
    const struct row rows[] = {
        {CLEAN
         "copy=/queues/a IUTAFPLA|position=0 /queues/a|amqp-priority=4|text=TEXT|"
         "content-type=text/plain; charset=\"utf-8\"|amhs_originator=AAAAMHAA|amhs_ats_pri=FF|"
         "amhs_ats_ft=181030|!amhs_ats_ohi|amhs_ipm_id=IPM-1|!amhs_subject|"
         "amhs_bodypart_type=ia5-text|amhs_content_encoding=IA5|!amhs_ftbp_object_size|"
         "priority=FF|originator=AAAAMHAA|ipm-id=IPM-1|mts-id~;MTS-1]"},
        {CLEAN "amhs_ats_pri=KK|amqp-priority=2", .text = HEADER("KK")},
        {CLEAN "amhs_ats_pri=GG|amqp-priority=3", .text = HEADER("GG")},
        {CLEAN "amhs_ats_pri=DD|amqp-priority=5|text=", .text = HEADER("DD")},
        {CLEAN "amhs_ats_pri=KK|amqp-priority=2|amhs_ats_ft=181035|text=TEXT", .extended = ATS_KK},
        {CLEAN "amhs_ats_pri=GG|amqp-priority=3", .extended = ATS_GG},
        {CLEAN "amhs_ats_pri=FF|amqp-priority=4", .extended = ATS_FF},
        {CLEAN "amhs_ats_pri=DD|text=T", .extended = ATS_DD, .text = HEADER("KK") "T"},
        {CLEAN "amhs_ats_ohi=REF 1|text=T", .text = "\1PRI: FF\r\nFT: 181030\r\nOHI: REF 1\r\n\2T"},
        {CLEAN "amhs_ats_ohi=REF 2", .extended = ATS_FF, .optional_data = "REF 2"},
        {CLEAN "amhs_subject=Zürich", .subject = "Zürich"},
        {CLEAN "text=a\nb\r\n\r\n \t(c)\r\n", .text = HEADER("FF") "a\nb\r\n\r\n \t(c)\r\n"},
        {"copies=1|!notice|delivered=1|supplementary=This report only indicates successful "
         "(potential) conversion to AMQP, not delivery to a recipient",
         .wants_reports = true},
    };

    (void)state;
    CHECK(rows);
}

static void distress(void **state)
{
    const struct row rows[] = {
        {"action=converted|copies=1|amqp-priority=6|amhs_ats_pri=SS|notice-priority=SS|!reported|"
         "notice~A distress message (SS) from AAAAMHAA|notice-subject~Distress|attached=whole",
         .text = HEADER("SS") "MAYDAY"},
        {"notice~for IUTAFPLA (target /queues/a), IUTBFPLB (target /queues/b). SWIM|"
         "notice~x400ctl send --from IUTAFPLA --to AAAAMHAA --ats SS --text 'R |"
         "notice~x400ctl send --from IUTBFPLB --to AAAAMHAA --ats SS --text 'R |"
         "!notice~--from IUTCFPLA|!notice~remaining",
         .text = HEADER("SS") "MAYDAY", .to = "IUTCFPLA,IUTAFPLA,IUTBFPLB"},
        {"notice~was sent to SWIM|!notice~acknowledge", .text = HEADER("SS") "R 181030 IUTAFPLA"},
        {REFUSED("1/15") "notice~send an ATS message (content type 22)", .content_type = 2},
        /* The first recipient's precedence becomes 14, and the second one's remains 107. */
        {"amqp-priority=6|notice-priority=SS", .extended = ATS_SS,
         .patch = {SLICE_LIT("\2\1\x6b"), SLICE_LIT("\2\1\x0e")}},
        {REFUSED("1/0") "notice-priority=SS|!notice~was sent to SWIM", .text = HEADER("SS"),
         .to = STRANGER},
        {REFUSED("1/12") "notice-priority=SS", .text = "\1PRI: SS\r\nFT: 99\r\n\2MAYDAY"},
        {REFUSED("1/15") "notice-priority=SS", .text = HEADER("SS"), .content_type = 2},
        {REFUSED("1/7") "notice-priority=SS", .lacks_content = true, .is_urgent = true},
        {REFUSED("1/7") "notice-priority=none", .lacks_content = true},
    };

    (void)state;
    CHECK(rows);
}

#define GENERAL_TEXT "amhs_bodypart_type=general-text-body-part|amhs_content_encoding="

static void body_parts(void **state)
{
    const struct row rows[] = {
        {CLEAN "amhs_bodypart_type=ia5-text-body-part|amhs_content_encoding=IA5|text=TEXT", "x"},
        {CLEAN "text=TEXT", "2"},
        {CLEAN GENERAL_TEXT "ISO-646|text=TEXT", "g"},
        /* Set 2 is the older registration of ISO 646. */
        {CLEAN GENERAL_TEXT "ISO-646|text=TEXT", "g",
         .patch = {SLICE_LIT("\2\1\1\2\1\6"), SLICE_LIT("\2\1\1\2\1\2")}},
        {CLEAN GENERAL_TEXT "ISO-8859-1|text=Zürich", "l", HEADER("FF") "Zürich"},
        {CLEAN "data=FILE|content-type=application/octet-stream|!amhs_content_encoding|"
               "amhs_bodypart_type=file-transfer-body-part|amhs_ftbp_file_name=a.xml|"
               "amhs_ftbp_object_size=4|amhs_ftbp_last_mod=20261217093000Z|"
               "amhs_registered_identifier=1.3.27.8.1.2|amhs_user_visible_string=IWXXM",
         "F", .extended = ATS_GG},
        {CLEAN "data=FILE|!amhs_ftbp_file_name|!amhs_ftbp_object_size|!amhs_ftbp_last_mod|"
               "!amhs_registered_identifier|!amhs_user_visible_string",
         "f", .extended = ATS_GG},
        {CLEAN "!amhs_ftbp_file_name|amhs_user_visible_string=IWXXM", "d", .extended = ATS_GG},
        {CLEAN "data=FILE|!text|amhs_ats_pri=GG", "if", HEADER("GG")},
        {CLEAN "data=FILE|amhs_ats_pri=GG", "lf", HEADER("GG") "\r\n"},
        {CLEAN "data=FILE|amhs_ats_pri=GG", "fi", HEADER("GG")},
        {"action=converted|data=FILE|!text|notice~text beside its file|attached=whole", "if"},
        {"data=FILE|notice~text beside its file", "if",
         arena_printf(&arena, HEADER("GG") "%sA", repeated(" ", 2000, ""))},
        {REFUSED("1/12") DUE_TO "multiple body parts", "iff"},
        {REFUSED("1/12") DUE_TO "unsupported combination of body part types", "ii"},
        {REFUSED("1/12") DUE_TO "unsupported combination of body part types", "ff"},
        {REFUSED("1/12") DUE_TO "unsupported combination of body part types", "cf"},
        {REFUSED("1/12") DUE_TO "unsupported combination of body part types", "ib"},
        {REFUSED("1/12") DUE_TO "unsupported body part type", ""},
        {REFUSED("1/12") DUE_TO "unsupported body part type", "t"},
        {REFUSED("1/12") DUE_TO "unsupported body part type", "c"},
        {REFUSED("1/12") DUE_TO "unsupported body part type", "j"},
        {REFUSED("1/12") DUE_TO "unsupported body part type", "b", .extended = ATS_FF},
        {REFUSED("1/12") "!supplementary|notice~malformed", .content = SLICE_LIT("\xa0\x03xyz")},
    };

    (void)state;
    CHECK(rows);
}

/* ---- checks ---------------------------------------------------------------------------------- */

#define BAD_HEADER REFUSED("1/12") DUE_TO "ATS-message-Header or Heading Fields syntax error"

static void headers(void **state)
{
    const struct row rows[] = {
        {BAD_HEADER, .text = "TEXT"},
        {BAD_HEADER, .text = "\1\2TEXT"},
        {BAD_HEADER, .text = HEADER("")},
        {BAD_HEADER, .text = HEADER("XX")},
        {BAD_HEADER, .text = "\1PRI: FF\r\nFT: \r\n\2TEXT"},
        {BAD_HEADER, .text = "\1PRI: FF\r\nFT: 321030\r\n\2TEXT"},
        {BAD_HEADER, "f"},
    };

    (void)state;
    CHECK(rows);
}

#define SET(number) "1.0.10021.7.1.0." #number " "

static void content_and_information_types(void **state)
{
    const struct row refused = {REFUSED("1/6")};
    const struct {
        bool passes;
        uint32_t built_in;
        const char *extended;
    } types[] = {
        {true, 1u << MTS_EIT_IA5_TEXT},
        {true, 1u << MTS_EIT_UNKNOWN},
        {true, 0, "2.6.3.4.2"},
        {true, 0, "2.6.3.4.0"},
        {true, 0, "2.6.1.12.0"},
        {true, 1u << MTS_EIT_IA5_TEXT, SET(1) SET(2) SET(6) SET(100) "2.6.1.12.0"},
        {false, 1u << MTS_EIT_IA5_TEXT | 1u << MTS_EIT_TELETEX},
        {false, 0, SET(3)},
        {false, 0, SET(1) SET(6) SET(7)},
        {false, 0, "2.6.3.4.3"},
    };
    const struct row rows[] = {
        {REFUSED("1/15"), .content_type = 2},
        {REFUSED("1/15"), .content_type = 35},
        {REFUSED("1/15"), .content_type = -1},
        {REFUSED("1/15"), .content_type = 2, .kind = MTS_PROBE},
    };

    (void)state;
    CHECK(rows);
    for (size_t i = 0; i < 2 * sizeof(types) / sizeof(types[0]); i++) {
        struct row row = refused;

        row.kind = i % 2 ? MTS_PROBE : MTS_MESSAGE;
        row.built_in_types = types[i / 2].built_in;
        row.extended_types = types[i / 2].extended;
        if (types[i / 2].passes)
            row.expected = i % 2 ? PROBE_PASSES : CLEAN;
        check_rows(&row, 1);
    }
}

static const char *text_of_size(size_t size)
{
    return arena_printf(&arena, HEADER("FF") "%s", repeated("A", size, ""));
}

static void limits(void **state)
{
    const struct row rows[] = {
        {CLEAN, .text = text_of_size(4096)},
        {REFUSED("1/7") DUE_TO "the content size|notice~max-size", .text = text_of_size(4097)},
        {CLEAN, "f", .extended = ATS_FF, .file = repeated("A", 4096, "")},
        {REFUSED("1/7"), "f", .extended = ATS_FF, .file = repeated("A", 4097, "")},
        {REFUSED("1/7") DUE_TO "the content size|notice-text~The envelope is attached",
         .lacks_content = true},
        {CLEAN "position=511 /queues/a", .to = many_addresses("IUTA", 512)},
        {REFUSED("1/16") DUE_TO "number of recipients|reported=513|failed=513 1/16|"
                                "notice~and 493 more",
         .to = many_addresses("IUTA", 513)},
        {CLEAN, .to = many_addresses("IUTA", 513), NOT_OURS},
    };

    (void)state;
    CHECK(rows);
}

static void envelopes(void **state)
{
    const struct row rows[] = {
        {REFUSED("1/5"), .latest_ms = NOW_MS - 2000},
        {CLEAN, .latest_ms = NOW_MS + 2000},
        {REFUSED("1/18") "attached=whole", .extension = CRITICAL},
        {REFUSED("3/18"), .extension = PHYSICAL},
    };

    (void)state;
    CHECK(rows);
}

/* Each row has two faults, and the earlier check must decide. */
static void order_of_checks(void **state)
{
    const char *too_many = many_addresses("IUTA", 513);
    const struct row rows[] = {
        {REFUSED("1/15"), .content_type = 2, .extended_types = SET(3)},
        {REFUSED("1/6"), "iii", .extended_types = SET(3)},
        {REFUSED("1/12") DUE_TO "multiple body parts", "ttt", "TEXT"},
        {REFUSED("1/12") "supplementary~body part type", "t", "TEXT"},
        {BAD_HEADER, .text = repeated("A", 5000, "")},
        {REFUSED("1/7"), .text = text_of_size(5000), .to = too_many},
        {REFUSED("1/16"), .to = too_many, .latest_ms = NOW_MS - 2000},
        {REFUSED("1/5"), .latest_ms = NOW_MS - 2000, .from = STRANGER},
        {REFUSED("1/11"), .from = STRANGER, .to = STRANGER},
        {REFUSED("1/15"), .kind = MTS_PROBE, .content_type = 2, .extended_types = SET(3)},
        {REFUSED("1/6"), .kind = MTS_PROBE, .extended_types = SET(3), .probe_length = 5000},
        {REFUSED("1/16"), .kind = MTS_PROBE, .to = too_many, .extension = CRITICAL},
        {REFUSED("1/18"), .kind = MTS_PROBE, .extension = CRITICAL, .from = STRANGER},
    };

    (void)state;
    CHECK(rows);
}

#define ASYMMETRIC "CN=IUTAFPLA; OU=IUTA; O=OLD-REGION; P=IUTLAND; A=ICAO; C=XX"

static void addresses(void **state)
{
    const struct row rows[] = {
        {"action=converted|copies=2|copy=/queues/a IUTAFPLA,IUTAFPLC|copy=/queues/b IUTBFPLB|"
         "position=0 /queues/a|position=1 /queues/b|position=2 /queues/a|!notice",
         .to = "IUTAFPLA,IUTBFPLB,IUTAFPLC"},
        {CLEAN "copy=/queues/a IUTAFPLB|position=1 /queues/a", .to = "IUTAFPLA,IUTAFPLB", NOT_OURS},
        {"copies=0|!notice|!reported|action~ignored", NOT_OURS},
        {"logged-to=IUTAFPLA,IUTCFPLA|!subject-id", .to = "IUTAFPLA,IUTCFPLA"},
        {"logged-to~,...", .to = many_addresses("IUTA", 513)},
        {"!logged-to~...", .to = many_addresses("IUTA", 512)},
        {CLEAN "amhs_originator=AAAATWRX", .from = "AAAATWRX"},
        {REFUSED("1/11") DUE_TO
         "unrecognized originator O/R address|failed=2 1/11|originator~Nobody",
         .from = STRANGER, .to = "IUTAFPLA,IUTAFPLB"},
        {"action~converted, partly refused 1/0|refused=yes|copy=/queues/a IUTAFPLA|reported=2|"
         "failed=1 1/0|failed=3 1/0|notice~Nobody|notice~no AFTN address for|notice~IUTCFPLA|"
         "notice~no target|notice-subject=AMHS message refused for some recipients",
         .to = STRANGER ",IUTAFPLA,IUTCFPLA"},
        {"action=converted|copy=/queues/a IUTAFPLA|notice~out of date", .to = ASYMMETRIC},
        {"copies=1|notice~applies to 297 more", .to = repeated(ASYMMETRIC, 300, ",")},
    };

    (void)state;
    CHECK(rows);
}

static void probes(void **state)
{
    const struct row rows[] = {
        {PROBE_PASSES "supplementary~conversion to AMQP", .kind = MTS_PROBE, .probe_length = 4096},
        {PROBE_PASSES, .kind = MTS_PROBE, .probe_length = -1, .prohibits_conversion = true},
        {PROBE_PASSES "delivered=512", .kind = MTS_PROBE, .to = many_addresses("IUTA", 512)},
        {REFUSED("1/16") "notice~A probe", .kind = MTS_PROBE, .to = many_addresses("IUTA", 513)},
        {REFUSED("1/7") DUE_TO "the content size", .kind = MTS_PROBE, .probe_length = 4097},
        {REFUSED("1/0"), .kind = MTS_PROBE, .to = STRANGER},
        {REFUSED("1/11") "failed=2 1/11", .kind = MTS_PROBE, .from = STRANGER,
         .to = "IUTAFPLA,IUTAFPLB"},
        {REFUSED("1/18"), .kind = MTS_PROBE, .extension = CRITICAL},
        {"copies=0|delivered=1|failed=2 1/0|notice", .kind = MTS_PROBE, .to = "IUTAFPLA,IUTCFPLA"},
    };

    (void)state;
    CHECK(rows);
}

static void prohibited_conversion(void **state)
{
    /* The text switches to a character set that does not exist. */
    const char *damaged = HEADER("FF") "A LONG ENOUGH TEXT \x1b-~\xe0";
    const struct row rows[] = {
        {CLEAN "text=Zürich", "l", HEADER("FF") "Zürich", .extended_types = SET(100),
         .prohibits_conversion = true, .prohibits_loss = true},
        {CLEAN, "if", HEADER("FF"), .prohibits_conversion = true, .prohibits_loss = true},
        {REFUSED("2/9") "supplementary=unable to convert to AMQP", "if",
         .prohibits_conversion = true},
        {REFUSED("2/19"), "if", .prohibits_loss = true},
        {"copies=1|text~\xef\xbf\xbd|notice~declared character set", "g", damaged},
        {REFUSED("2/9"), "g", damaged, .prohibits_conversion = true},
        {REFUSED("2/19"), "g", damaged, .prohibits_loss = true},
    };

    (void)state;
    CHECK(rows);
}

#define WITHHELD "!attached|notice-text~not attached|!notice-text~SECRET WORDS|"

static void security_labels(void **state)
{
    const struct slice labelled = content_of(&(struct row){.has_heading_label = true});
    const struct row rows[] = {
        {REFUSED("1/18") WITHHELD "supplementary~security label", .extension = LABEL,
         .text = HEADER("FF") "SECRET WORDS", .subject = "SECRET WORDS"},
        {REFUSED("1/18") WITHHELD, .has_heading_label = true},
        {"copies=1|text=TEXT|action~converted, its security label was dropped: RESTRICTED",
         .extension = LABEL, .label_limit = ALL_LABELS},
        /* The original is also withheld if another check refuses the message. */
        {REFUSED("1/15") WITHHELD, .extension = LABEL, .content_type = 2},
        {REFUSED("1/15") WITHHELD, .has_heading_label = true, .content_type = 35},
        {REFUSED("1/12") WITHHELD, "m", .forwarded = labelled},
        {REFUSED("1/12") "attached=whole", "m", .forwarded = labelled, .label_limit = ALL_LABELS},
        {REFUSED("1/7") WITHHELD, .extension = LABEL, .lacks_content = true},
        {WITHHELD, .notification = IPM_NOTIFY_NON_RECEIPT, .ipm_id = "SS1", .forwarded = labelled},
    };
    const struct slice subject = stored_form_of(&(struct row){0}, "DD1");

    (void)state;
    CHECK(rows);
    assert_true(converts(&(struct row){WITHHELD}, report_on(subject, false, labelled)));
    assert_true(converts(&(struct row){"attached=whole"},
                         report_on(subject, false, content_of(&(struct row){0}))));
}

static void unread_content_is_not_attached(void **state)
{
    const struct slice whole = apdu_of(&(struct row){.has_heading_label = true});
    const struct mts_apdu stored = decoded(apdu_of(&(struct row){.lacks_content = true}));
    const struct mtcu_amhs_input input = {&stored, whole, NULL, {.time_ms = NOW_MS}};
    const struct mtcu_swim gateway = swim_gateway();
    struct mtcu_swim_result result;

    (void)state;
    assert_int_equal(mtcu_amhs_to_swim(&gateway, &input, &arena, &result), X4_OK);
    assert_true(has_facts(&result, stored.raw, REFUSED("1/7") "attached=whole"));
}

/* ---- later attempts -------------------------------------------------------------------------- */

#define AFTER(first, second)                                                                       \
    .outcomes = (const enum mtcu_swim_outcome[])                                                   \
    {                                                                                              \
        MTCU_SWIM_##first, MTCU_SWIM_##second                                                      \
    }
#define TWO_TARGETS .to = "IUTAFPLA,IUTBFPLB", .wants_reports = true

static void outcomes(void **state)
{
    const struct row rows[] = {
        {"copies=2|delivered=1|delivered=2|!notice", TWO_TARGETS, AFTER(OPEN, OPEN)},
        {"action=converted|copies=1|copy=/queues/b IUTBFPLB|position=1 /queues/b|delivered=1|"
         "delivered=2|!notice",
         TWO_TARGETS, AFTER(PASSED, OPEN)},
        {"action=converted|copies=0|delivered=1|delivered=2|!notice", TWO_TARGETS,
         AFTER(PASSED, PASSED)},
        {"action~converted, partly refused 1/7|copies=0|delivered=1|failed=2 1/7|" DUE_TO
         "the content size|notice~broker's limit",
         TWO_TARGETS, AFTER(PASSED, TOO_LARGE)},
        {"copies=1|failed=1 1/5|delivered=2|notice~partial-timeout", TWO_TARGETS,
         AFTER(EXPIRED, OPEN)},
        {REFUSED("1/7") "failed=2 1/5", TWO_TARGETS, AFTER(TOO_LARGE, EXPIRED)},
        /* A recipient that has the message stays delivered, whatever has changed since. */
        {"copies=0|delivered=1|failed=2 1/5", TWO_TARGETS, AFTER(PASSED, OPEN),
         .latest_ms = NOW_MS - 2000},
        {"copies=0|delivered=1|failed=2 1/7", TWO_TARGETS, AFTER(PASSED, OPEN), .max_size = 1},
        {"delivered=1|failed=2 1/18|supplementary~security label", TWO_TARGETS, AFTER(PASSED, OPEN),
         .extension = LABEL},
        {"action=converted|refused=no|delivered=1|copies=1|!notice", .to = "IUTCFPLA,IUTAFPLA",
         .wants_reports = true, AFTER(PASSED, OPEN)},
        {"action=converted|delivered=2|!notice", TWO_TARGETS, AFTER(PASSED, PASSED),
         .lacks_content = true},
        {"copies=0|notice~distress message|notice~text beside its file", "if", HEADER("SS") "T",
         TWO_TARGETS, AFTER(PASSED, PASSED), .latest_ms = NOW_MS - 2000},
        {"copies=0|notice~distress message", TWO_TARGETS, AFTER(PASSED, PASSED),
         .lacks_content = true, .is_urgent = true},
        /* The positions include recipients that the gateway is not responsible for. */
        {"copies=0|reported=1|failed=2 1/7", .to = "IUTAFPLA,IUTBFPLB", NOT_OURS,
         AFTER(OPEN, TOO_LARGE)},
    };

    (void)state;
    CHECK(rows);
}

static struct slice nth_apdu(const struct row *row, size_t n)
{
    const struct mtcu_swim gateway = swim_gateway();
    const struct mtcu_swim_result result = amhs_to_swim(&gateway, apdu_of(row), row->outcomes);

    assert_true(n < result.apdu_count);
    return arena_dup(&arena, result.apdus[n]);
}

static bool have_same_identifier(struct slice a, struct slice b)
{
    const struct mts_apdu first = decoded(a), second = decoded(b);

    return mts_identifier_equal(mts_apdu_identifier(&first), mts_apdu_identifier(&second));
}

/* x400d recognises a repeated report or notice by its identifier. */
static void identifiers_of_later_attempts(void **state)
{
    const struct row first = {.text = HEADER("SS"), TWO_TARGETS};
    const struct row passed = {.text = HEADER("SS"), TWO_TARGETS, AFTER(PASSED, PASSED)};
    const struct row failed = {.text = HEADER("SS"), TWO_TARGETS, AFTER(PASSED, EXPIRED)};

    (void)state;
    for (size_t n = 0; n < 2; n++) {
        assert_true(slice_eq(nth_apdu(&first, n), nth_apdu(&passed, n)));
        assert_false(have_same_identifier(nth_apdu(&first, n), nth_apdu(&failed, n)));
    }
    assert_false(have_same_identifier(nth_apdu(&first, 0), nth_apdu(&first, 1)));
}

/* ---- notifications, reports and notices ------------------------------------------------------ */

#define ONLY_NOTICE "copies=0|!reported|refused=no|attached=whole|"

static void notifications(void **state)
{
    const struct row rows[] = {
        {ONLY_NOTICE "action=receipt|ipm-id=SS1|priority=SS|notice-priority=SS|notice~amqp-ss|"
                     "notice~AAAAMHAA has sent a receipt|!notice~error",
         .notification = IPM_NOTIFY_RECEIPT, .ipm_id = "SS1"},
        {ONLY_NOTICE
         "action=receipt|subject-id=amqp-dd|notice-priority=none|notice~error|notice-subject~Error",
         .notification = IPM_NOTIFY_RECEIPT, .ipm_id = "DD1"},
        {REFUSED("1/11") "supplementary=unable to notify RN to SWIM due to misrouted RN",
         .notification = IPM_NOTIFY_RECEIPT, .ipm_id = "OTHER"},
        {ONLY_NOTICE "action=non-receipt notification|notice-priority=SS|notice~discarded",
         .notification = IPM_NOTIFY_NON_RECEIPT, .ipm_id = "SS1"},
        /* This one has other-notification-type-fields. */
        {ONLY_NOTICE "action=notification|notice~amqp-ss",
         .content = SLICE_LIT("\xa1\x0b\x6b\x05\x13\x03SS1\xa0\x02\xa2\x00")},
        {ONLY_NOTICE "notice~no record", .notification = IPM_NOTIFY_NON_RECEIPT, .ipm_id = "OTHER"},
        {REFUSED("1/15"), .notification = IPM_NOTIFY_RECEIPT, .ipm_id = "SS1", .content_type = 2},
    };

    (void)state;
    CHECK(rows);
}

static void reports(void **state)
{
    const struct row subject = {.from = "IUTAFPLA", .to = "AAAAMHAA", .wants_reports = true};
    const struct {
        const char *id;
        bool is_delivered;
        const char *expected;
    } rows[] = {
        {"SS1", false,
         ONLY_NOTICE "action=non-delivery report|mts-id~;SS1]|originator=IUTAFPLA|"
                     "notice-priority=SS|notice~amqp-ss|notice~to AAAAMHAA (unrecognised"},
        {"DD1", false,
         ONLY_NOTICE "priority=DD|notice-priority=none|notice~amqp-dd|"
                     "subject-id=amqp-dd|logged-to=AAAAMHAA"},
        {"DD1", true, ONLY_NOTICE "action=delivery report|notice~was delivered to"},
        {"OTHER", false, ONLY_NOTICE "!priority|!subject-id|notice~no record"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
        assert_true(converts(
            &(struct row){rows[i].expected},
            report_on(stored_form_of(&subject, rows[i].id), rows[i].is_delivered, SLICE_NONE)));
}

static int fail_to_find(void *ctx, const char *mts_id, const char *ipm_id, struct arena *into,
                        struct mtcu_swim_subject *out)
{
    (void)ctx, (void)mts_id, (void)ipm_id, (void)into, (void)out;
    return X4_EBUSY;
}

/* A receipt must not bounce merely because the log cannot be read. */
static void failing_lookup(void **state)
{
    const struct mts_apdu apdu =
        decoded(apdu_of(&(struct row){.notification = IPM_NOTIFY_RECEIPT, .ipm_id = "SS1"}));
    const struct mtcu_amhs_input input = {&apdu, apdu.raw, NULL, {.time_ms = NOW_MS}};
    struct mtcu_swim gateway = swim_gateway();
    struct mtcu_swim_result result;

    (void)state;
    gateway.find_subject = fail_to_find;
    assert_int_equal(mtcu_amhs_to_swim(&gateway, &input, &arena, &result), X4_EBUSY);
}

#define NO_NOTICE "!notice|copies=0|action~concerns an earlier notice"

static void notices_cause_no_notices(void **state)
{
    const struct slice notice = nth_apdu(&(struct row){.text = HEADER("SS")}, 0);
    const struct mts_message message = decoded(notice).message;
    const char *id = arena_str(&arena, message.envelope.identifier.local);
    const struct row forwarding = {NO_NOTICE, "m", .forwarded = message.content,
                                   .is_auto_forwarded = true};
    const struct row rows[] = {
        forwarding,
        {NO_NOTICE, "m", .forwarded = content_of(&forwarding), .is_auto_forwarded = true},
        {NO_NOTICE, .notification = IPM_NOTIFY_RECEIPT, .ipm_id = id},
        {NO_NOTICE, .notification = IPM_NOTIFY_NON_RECEIPT, .ipm_id = id},
        /* These cannot repeat by themselves. */
        {REFUSED("1/12"), "m", .forwarded = message.content},
        {REFUSED("1/12"), "m", .forwarded = content_of(&(struct row){0}),
         .is_auto_forwarded = true},
        {REFUSED("1/11"), .notification = IPM_NOTIFY_RECEIPT, .ipm_id = "G1.261218103507Z.S7"},
    };
    const struct slice own_report = nth_apdu(&(struct row){.to = STRANGER}, 0);

    (void)state;
    CHECK(rows);
    assert_true(converts(&(struct row){NO_NOTICE}, notice));
    assert_true(
        converts(&(struct row){NO_NOTICE "|!reported"}, report_on(notice, false, SLICE_NONE)));
    assert_true(converts(&(struct row){ONLY_NOTICE}, own_report));
}

/* ---- size ------------------------------------------------------------------------------------ */

static void large_payloads(void **state)
{
    const char *large = repeated("0123456789ABCDEF", 4 * MIB / 16, "");
    const struct row rows[] = {{CLEAN, "i", large, .extended = ATS_FF, .max_size = (size_t)4 * MIB},
                               {"copies=2", "f", .file = large, .extended = ATS_FF,
                                .max_size = (size_t)4 * MIB, .to = "IUTAFPLA,IUTBFPLB"}};
    const struct row refused = {REFUSED("1/7") "attached=32768|notice-text~its first 32768 bytes",
                                "f", .file = large, .extended = ATS_FF};

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        check_rows(&rows[i], 1);
        assert_in_range(swim_memory_used(), 4 * MIB, 4 * MIB + MIB / 4);
    }
    check_rows(&refused, 1);
    assert_in_range(swim_memory_used(), 1, MIB / 4);
}

/* Opening a text of a million segments needs more memory than any content is allowed. */
static void excessive_structure(void **state)
{
    struct buf content;

    (void)state;
    buf_init(&content, SIZE_MAX);
    buf_slice(&content,
              SLICE_LIT("\xa0\x80\x31\x05\x6b\x03\x13\x01X\x30\x80\xa0\x80\x31\x00\x36\x80"));
    for (int i = 0; i < 1000000; i++)
        buf_text(&content, "\4\1A");
    buf_slice(&content, SLICE_LIT("\0\0\0\0\0\0\0\0"));
    check_rows(&(struct row){REFUSED("1/7"), .content = arena_keep(&arena, &content)}, 1);
}

static void most_recipients(void **state)
{
    struct mts_apdu apdu = decoded(apdu_of(&(struct row){.kind = MTS_PROBE}));
    struct mts_recipient *all = arena_array(&arena, LIMIT_RECIPIENTS, sizeof(*all));
    const struct mtcu_amhs_input input = {&apdu, apdu.raw, NULL, {.time_ms = NOW_MS}};
    const struct mtcu_swim gateway = swim_gateway();
    struct mtcu_swim_result result;
    struct arena memory;
    struct slice long_time;

    (void)state;
    for (size_t i = 0; i < LIMIT_RECIPIENTS; i++)
        all[i] = *BER_ITEM(apdu.probe.recipients, struct mts_recipient, 0);
    apdu.probe.recipients = (struct ber_list){all, LIMIT_RECIPIENTS};
    arena_init(&memory, mtcu_swim_memory(&gateway));
    assert_int_equal(mtcu_amhs_to_swim(&gateway, &input, &memory, &result), X4_OK);
    assert_int_equal(result.apdu_count, 2);
    assert_non_null(strstr(result.notice, "and 32747 more"));

    /* The report repeats this time for each recipient, and thus exceeds what an MTA accepts. */
    long_time = slice_str(arena_printf(&arena, "261218103407.%sZ", repeated("0", 1000, "")));
    ber_strict_read(&ber_type_utctime, &long_time); /* as if a peer had sent it */
    BER_ITEM(apdu.probe.trace, struct mts_trace_element, 0)->info.arrival_time = long_time;
    assert_int_equal(mtcu_amhs_to_swim(&gateway, &input, &memory, &result), X4_OK);
    assert_true(has_facts(&result, apdu.raw, "!reported|notice~cannot be built"));
    arena_free(&memory);
}

/* The decoder lets an address exceed its bounds, and mapping this one needs more than 64 MiB. */
static void excessive_address(void **state)
{
    struct mts_apdu apdu = decoded(apdu_of(&(struct row){.kind = MTS_PROBE}));
    const struct slice name =
        slice_str(repeated("\xa9\xa9\xa9\xa9\xa9\xa9\xa9\xa9", 15 * MIB / 8, ""));
    const struct mtcu_amhs_input input = {&apdu, apdu.raw, NULL, {.time_ms = NOW_MS}};
    const struct mtcu_swim gateway = swim_gateway();
    struct mtcu_swim_result result;
    struct buf encoded;

    (void)state;
    buf_init(&encoded, SIZE_MAX);
    buf_slice(&encoded, SLICE_LIT("\x60\x80\x30\x80"));
    ber_put_header(&encoded, BER_CONTEXT(3), false, name.len); /* the organization */
    buf_slice(&encoded, name);
    buf_slice(&encoded, SLICE_LIT("\0\0\0\0"));
    MUST(!ber_decode(&ber_type_or_name, arena_keep(&arena, &encoded), &arena,
                     &apdu.probe.originator, NULL, NULL));
    assert_int_equal(mtcu_amhs_to_swim(&gateway, &input, &arena, &result), X4_OK);
    assert_true(has_facts(&result, apdu.raw, REFUSED("1/11")));
}

/* A lack of memory must be an error, and never a refusal, because the message would bounce. */
static void check_lack_of_memory(struct slice octets, const char *expected)
{
    const struct mts_apdu apdu = decoded(octets);
    const struct mtcu_amhs_input input = {&apdu, apdu.raw, NULL, {.time_ms = NOW_MS}};
    const struct mtcu_swim gateway = swim_gateway();
    bool has_failed = true;

    for (size_t nth = 1; has_failed; nth++) {
        struct mtcu_swim_result result;
        struct arena memory;
        int error;

        arena_init(&memory, mtcu_swim_memory(&gateway));
        failing_memory_begin(nth);
        error = mtcu_amhs_to_swim(&gateway, &input, &memory, &result);
        has_failed = failing_memory_end();
        if (error)
            assert_int_equal(error, has_failed ? X4_ENOMEM : X4_OK);
        else
            assert_true(has_facts(&result, apdu.raw, expected));
        arena_free(&memory);
    }
}

static struct slice forwarded_notice(int depth)
{
    const struct slice notice = nth_apdu(&(struct row){.to = STRANGER}, 1);
    struct row row = {
        .parts = "m", .forwarded = decoded(notice).message.content, .is_auto_forwarded = true};

    for (int i = 1; i < depth; i++)
        row.forwarded = content_of(&row);
    return apdu_of(&row);
}

static void lack_of_memory(void **state)
{
    const struct row row = {"text=T|failed=2 1/0|reported=1|attached=whole", "l", HEADER("SS") "T",
                            .to = "IUTAFPLA," STRANGER};

    (void)state;
    check_lack_of_memory(apdu_of(&row), row.expected);
    check_lack_of_memory(report_on(apdu_of(&row), false, SLICE_NONE),
                         "notice~was not delivered to IUTAFPLA");
    check_lack_of_memory(forwarded_notice(6), NO_NOTICE);
}

/* A limit is reached again at every retry. Wherever that happens, the input must be refused. */
static void permanent_failure(void **state)
{
    const struct row row = {
        .parts = "l", HEADER("SS") "T", .is_urgent = true, TWO_TARGETS, AFTER(PASSED, OPEN)};
    const struct slice apdu = apdu_of(&row);
    const struct mtcu_swim gateway = swim_gateway();
    struct mtcu_swim_result result;

    (void)state;
    swim_memory_limit = 1;
    assert_true(converts(&(struct row){REFUSED("2/8")}, apdu_of(&(struct row){.kind = MTS_PROBE})));
    assert_true(converts(&(struct row){REFUSED("2/8") WITHHELD},
                         apdu_of(&(struct row){.has_heading_label = true})));
    assert_true(converts(&(struct row){ONLY_NOTICE "notice~its conversion failed"},
                         report_on(apdu, false, SLICE_NONE)));
    while ((result = amhs_to_swim(&gateway, apdu, row.outcomes)).is_refused) {
        assert_true(has_facts(&result, apdu,
                              "copies=0|delivered=1|failed=2 2/8|attached=whole|"
                              "notice~its conversion failed|notice-priority=SS"));
        swim_memory_limit += 16;
    }
    assert_true(has_facts(&result, apdu, "copies=1|text=T|delivered=2"));
}

/* The second pass does not read the content, which alone shows that this is a notice. */
static void permanent_failure_of_a_notice(void **state)
{
    const struct slice apdu = forwarded_notice(1);

    (void)state;
    assert_true(converts(&(struct row){NO_NOTICE "|failed=1 1/12"}, apdu));
    swim_memory_limit = swim_memory_used() - 32;
    assert_true(converts(&(struct row){NO_NOTICE "|failed=1 2/8"}, apdu));
}

static int clear(void **state)
{
    (void)state;
    fixture_clear();
    swim_memory_limit = 0;
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(fields, clear),
        cmocka_unit_test_setup(distress, clear),
        cmocka_unit_test_setup(body_parts, clear),
        cmocka_unit_test_setup(headers, clear),
        cmocka_unit_test_setup(content_and_information_types, clear),
        cmocka_unit_test_setup(limits, clear),
        cmocka_unit_test_setup(envelopes, clear),
        cmocka_unit_test_setup(order_of_checks, clear),
        cmocka_unit_test_setup(addresses, clear),
        cmocka_unit_test_setup(probes, clear),
        cmocka_unit_test_setup(prohibited_conversion, clear),
        cmocka_unit_test_setup(security_labels, clear),
        cmocka_unit_test_setup(unread_content_is_not_attached, clear),
        cmocka_unit_test_setup(outcomes, clear),
        cmocka_unit_test_setup(identifiers_of_later_attempts, clear),
        cmocka_unit_test_setup(notifications, clear),
        cmocka_unit_test_setup(reports, clear),
        cmocka_unit_test_setup(failing_lookup, clear),
        cmocka_unit_test_setup(notices_cause_no_notices, clear),
        cmocka_unit_test_setup(large_payloads, clear),
        cmocka_unit_test_setup(excessive_structure, clear),
        cmocka_unit_test_setup(most_recipients, clear),
        cmocka_unit_test_setup(excessive_address, clear),
        cmocka_unit_test_setup(lack_of_memory, clear),
        cmocka_unit_test_setup(permanent_failure, clear),
        cmocka_unit_test_setup(permanent_failure_of_a_notice, clear),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
