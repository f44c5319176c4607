/* SPDX-License-Identifier: Apache-2.0 */
/* The conversion from SWIM to the AMHS. Each row changes a healthy message, and lists the facts
 * that must result (swim_facts.h). */
#include "failing_memory.h"
#include "swim_facts.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define CREATED_MS  (NOW_MS - 5 * INT64_C(60000)) /* 261218103007Z */
#define ORIGINAL    SLICE_LIT("the octets of the AMQP message")
#define CLEAN       "action=converted|refused=no|!notice|"
#define REFUSED     "refused=yes|!from|!mts-id|attached=whole|notice~was refused|action~refused ("
#define PRIORITY(n) .priority = (n) + 1
/* "FILE", and 4097 times "A", in gzip format. */
#define GZIP_FILE                                                                                  \
    SLICE_LIT("\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\x73\xf3\xf4\x71\x05\x00"                   \
              "\xa4\xdb\x0a\xba\x04\x00\x00\x00")
#define GZIP_LARGE                                                                                 \
    SLICE_LIT("\x1f\x8b\x08\x00\x00\x00\x00\x00\x02\x03\xed\xc1\x01\x0d\x00\x00"                   \
              "\x00\xc2\xa0\x6c\xef\x5f\xca\x1e\x0e\x28\x00\x00\x00\xe0\xde\x00"                   \
              "\x2f\x79\xfb\xa5\x01\x10\x00\x00")

enum { MIB = 1024 * 1024 };

/* Members that are zero have a healthy default. An empty string makes a field absent. */
struct row {
    const char *expected;
    const char *id, *content_type, *subject, *body, *fault;
    const char *with[SWIM_PROPERTY_COUNT];
    struct slice octets; /* instead of body */
    unsigned priority;   /* see PRIORITY() */
    int64_t creation_ms;
    bool is_file, lacks_creation, lacks_body;
    enum swim_body body_kind;
    enum mtcu_swim_level level;
    size_t max_size;
    const char *default_originator;
};

static struct slice text_or(const char *text, const char *otherwise)
{
    return slice_str(text ? text : otherwise);
}

static struct swim_message message_of(const struct row *row)
{
    struct swim_message m = {
        .priority = row->priority ? row->priority - 1 : SWIM_DEFAULT_PRIORITY,
        .id = text_or(row->id, "id-1"),
        .subject = slice_str(row->subject),
        .content_type = text_or(row->content_type, row->is_file ? "application/octet-stream"
                                                                : "text/plain; charset=\"utf-8\""),
        .creation_ms = row->creation_ms ? row->creation_ms : CREATED_MS,
        .body_kind = row->is_file ? SWIM_DATA_BODY : SWIM_TEXT_BODY,
        .body = row->octets.p ? row->octets : text_or(row->body, row->is_file ? "FILE" : "TEXT")};

    for (size_t i = 0; i < SWIM_PROPERTY_COUNT; i++)
        m.properties[i] = slice_str(row->with[i]);
    m.properties[SWIM_ORIGINATOR] = text_or(row->with[SWIM_ORIGINATOR], "IUTAFPLA");
    m.properties[SWIM_RECIPIENTS] = text_or(row->with[SWIM_RECIPIENTS], "AAAAMHAA");
    if (row->lacks_creation)
        m.creation_ms = 0;
    if (row->body_kind || row->lacks_body)
        m.body_kind = row->body_kind;
    return m;
}

static struct mtcu_swim_result convert(const struct row *row, struct slice original)
{
    const struct swim_message message = message_of(row);
    struct mtcu_swim gateway = swim_gateway();

    gateway.level = row->level;
    if (row->max_size)
        gateway.max_size = row->max_size;
    if (row->default_originator)
        gateway.default_originator = row->default_originator;
    return swim_to_amhs(
        &gateway,
        (struct mtcu_swim_input){.message = &message, .fault = row->fault, .original = original});
}

static void check_rows(const struct row *rows, size_t count)
{
    size_t failures = 0;

    for (size_t i = 0; i < count; i++) {
        const struct mtcu_swim_result result = convert(&rows[i], ORIGINAL);

        failures += !has_facts(&result, ORIGINAL, rows[i].expected);
    }
    assert_int_equal(failures, 0);
}
#define CHECK(rows) check_rows(rows, sizeof(rows) / sizeof((rows)[0]))

static void least_properties(void **state)
{
    const struct row rows[] = {
        {CLEAN
         "from=IUTAFPLA|heading-from=IUTAFPLA|this-ipm=IUTAFPLA 261218103507Z.S7|to=AAAAMHAA|"
         "recipients=1|pri=FF|ft=181030|mts-priority=normal|requests=|service=basic|!subject|"
         "!ohi|part=general-text|eit=set 100|text=TEXT|priority=FF|originator=IUTAFPLA|"
         "mts-id=[/PRMD=IUTLAND/ADMD=ICAO/C=XX/;G1.261218103507Z.S7]|ipm-id=261218103507Z.S7"},
        {CLEAN "service=extended|pri=FF|filed=2026-12-18 10:30:00Z|part=file-transfer|eit=file|"
               "!eit=ia5|file=FILE|!file-name|!file-size|!file-date|!description|"
               "application=2.16.840.1.113694.2.2.1.1",
         .is_file = true},
    };

    (void)state;
    CHECK(rows);
}

static void mandatory_fields(void **state)
{
    const struct row rows[] = {
        {REFUSED "it has no message-id", .id = ""},
        {REFUSED "it has no creation-time", .lacks_creation = true},
        {REFUSED "its creation-time", .creation_ms = -1},
        {REFUSED "its creation-time", .creation_ms = INT64_MAX},
        {"ft=181035|notice~milliseconds", .creation_ms = CREATED_MS / 1000},
        {"filed=2026-12-17 09:00:00Z|notice~milliseconds", .creation_ms = CREATED_MS / 1000,
         .is_file = true, .with[SWIM_ATS_FILING_TIME] = "170900"},
        {CLEAN "filed=2099-12-31 23:59:00Z", .creation_ms = INT64_C(4102444799999),
         .is_file = true},
        {REFUSED "it has no amhs_recipients", .with[SWIM_RECIPIENTS] = ""},
        {REFUSED "it has no amhs_recipients", .with[SWIM_RECIPIENTS] = " , ,"},
        {REFUSED "it has no content-type", .content_type = ""},
        {REFUSED "it has no body", .lacks_body = true},
        {REFUSED "its body is empty", .body = ""},
        {REFUSED "its body is empty", .body = "", .is_file = true},
        {REFUSED "it was sent by this gateway itself", .id = "x400swim-0123abcd-99"},
        {CLEAN, .id = "x400swim-ffffffff-99"},
        {REFUSED "it is damaged)|notice~because it is damaged.", .fault = "it is damaged"},
    };

    (void)state;
    CHECK(rows);
}

static void content_type_and_body(void **state)
{
    const struct row rows[] = {
        {CLEAN, .content_type = "text/plain; charset=utf-8"},
        {CLEAN, .content_type = "Text/Plain;Charset=\"UTF-8\" "},
        {REFUSED "its content-type", .content_type = "text/plain; charset=\"utf-16\""},
        {REFUSED "its content-type", .content_type = "text/plain"},
        {REFUSED "its content-type application/xml", .content_type = "application/xml"},
        /* A SIGMET from an ordinary weather feed. */
        {REFUSED "it has no amhs_recipients", .content_type = "application/xml", PRIORITY(7),
         .with[SWIM_RECIPIENTS] = ""},
        {REFUSED "its content-type is text", .body_kind = SWIM_DATA_BODY},
        {REFUSED "its content-type is text", .body_kind = SWIM_OTHER_BODY},
        {REFUSED "its content-type is binary", .is_file = true, .body_kind = SWIM_TEXT_BODY},
        {REFUSED "it has more than one body", .body_kind = SWIM_SEVERAL_BODIES},
        {REFUSED "its text is not valid UTF-8", .body = "A\xff"},
        {CLEAN, .body = repeated("A", 4096, "")},
        {REFUSED "its body is larger|notice~max-size", .body = repeated("A", 4097, "")},
        {CLEAN, .body = repeated("A", 4096, ""), .is_file = true},
        {REFUSED "its body is larger", .body = repeated("A", 4097, ""), .is_file = true},
    };

    (void)state;
    CHECK(rows);
}

static void priorities(void **state)
{
    const struct row rows[] = {
        {CLEAN "pri=KK|mts-priority=non-urgent|requests=", PRIORITY(0)},
        {CLEAN "pri=KK", PRIORITY(1)},
        {CLEAN "pri=KK", PRIORITY(2)},
        {CLEAN "pri=GG|mts-priority=non-urgent|requests=", PRIORITY(3)},
        {CLEAN "pri=FF|mts-priority=normal|requests=", PRIORITY(4)},
        {CLEAN "pri=DD|mts-priority=normal|requests=", PRIORITY(5)},
        {CLEAN "pri=SS|mts-priority=urgent|requests=rn nrn|priority=SS", PRIORITY(6)},
        {CLEAN "pri=SS", PRIORITY(7)},
        {CLEAN "pri=SS", PRIORITY(8)},
        {CLEAN "pri=SS|requests=rn nrn|service=extended", PRIORITY(9), .is_file = true},
        {REFUSED "its priority 10|!priority", PRIORITY(10)},
        {REFUSED "its priority 10", PRIORITY(10), .with[SWIM_ATS_PRIORITY] = "FF"},
        {CLEAN "pri=KK|requests=", PRIORITY(9), .with[SWIM_ATS_PRIORITY] = "KK"},
        {CLEAN "pri=SS|requests=rn nrn", PRIORITY(0), .with[SWIM_ATS_PRIORITY] = "SS"},
        {CLEAN "pri=DD", PRIORITY(5), .with[SWIM_ATS_PRIORITY] = ""},
        {"pri=DD|notice~amhs_ats_pri is \"XX\"", PRIORITY(5), .with[SWIM_ATS_PRIORITY] = "XX"},
        {REFUSED "it has no body|!notice~XX", .with[SWIM_ATS_PRIORITY] = "XX", .lacks_body = true},
        /* A text cannot raise its own priority. */
        {CLEAN "pri=FF|text~PRI: SS", .body = "\1PRI: SS\r\nFT: 010101\r\n\2MAYDAY"},
    };

    (void)state;
    CHECK(rows);
}

static void originators(void **state)
{
    const struct row rows[] = {
        {CLEAN "from=BAAAOPSX|heading-from=BAAAOPSX|this-ipm~BAAAOPSX",
         .with[SWIM_ORIGINATOR] = "BAAAOPSX"},
        {CLEAN "from=IUTAFPLB|originator=IUTAFPLB", .with[SWIM_ORIGINATOR] = " iutafplb"},
        {"action=converted|from=IUTASWIM|heading-from=IUTASWIM|originator=IUTASWIM|attached=whole|"
         "notice~default originator IUTASWIM, because its originator ZZZZZZZZ",
         .with[SWIM_ORIGINATOR] = "ZZZZZZZZ"},
        {"from=IUTASWIM|notice~no amhs_originator", .with[SWIM_ORIGINATOR] = ""},
        {"from=IUTASWIM|notice~IUTAFPLAX", .with[SWIM_ORIGINATOR] = "IUTAFPLAX"},
        {REFUSED "it has no amhs_originator, and the default originator ZZZZSWIM is unknown",
         .with[SWIM_ORIGINATOR] = "", .default_originator = "ZZZZSWIM"},
        {CLEAN, .default_originator = "ZZZZSWIM"},
    };

    (void)state;
    CHECK(rows);
}

static void recipients(void **state)
{
    const struct row rows[] = {
        {CLEAN "recipients=3|to=AAAAMHAA|to=ACCCMHAB|to=AAAATWRX",
         .with[SWIM_RECIPIENTS] = "AAAAMHAA, acccmhab,,AAAATWRX,"},
        {"action=converted for the known recipients only|refused=yes|recipients=1|to=AAAAMHAA|"
         "notice~: ZZZZZZZZ, AAAAMHAAX.|attached=whole",
         .with[SWIM_RECIPIENTS] = "ZZZZZZZZ,AAAAMHAA,AAAAMHAAX"},
        {REFUSED "none of its recipients|notice~ZZZZZZZZ", .with[SWIM_RECIPIENTS] = "ZZZZZZZZ"},
        {REFUSED "none of its recipients", .with[SWIM_RECIPIENTS] = "AAAAMHAAX"},
        {REFUSED "none|notice~with commas|logged-to=AAAAMHAA ACCCMHAB",
         .with[SWIM_RECIPIENTS] = "AAAAMHAA ACCCMHAB"},
        {"recipients=1|notice~with commas", .with[SWIM_RECIPIENTS] = "AAAATWRX,AAAAMHAA ACCCMHAB"},
        {"logged-to=AAAAMHAA,ZZZZZZZZ|!notice~commas",
         .with[SWIM_RECIPIENTS] = "AAAAMHAA, ZZZZZZZZ,"},
        {CLEAN "recipients=512", .with[SWIM_RECIPIENTS] = many_addresses("AAAA", 512)},
        {REFUSED "it has 513 recipients, and the limit is 512",
         .with[SWIM_RECIPIENTS] = many_addresses("AAAA", 513)},
        {REFUSED "none|notice~ZZZZAAAT and 480 more|!notice~ZZZZAAAU",
         .with[SWIM_RECIPIENTS] = many_addresses("ZZZZ", 500)},
    };

    (void)state;
    CHECK(rows);
}

static void subjects(void **state)
{
    const struct row rows[] = {
        {CLEAN "subject=AMQP", .subject = "AMQP"},
        {CLEAN "subject=AMHS", .subject = "AMQP", .with[SWIM_SUBJECT] = "AMHS"},
        {CLEAN "subject=AMQP", .subject = "AMQP", .with[SWIM_SUBJECT] = ""},
        {arena_printf(&arena, CLEAN "subject=%s", repeated("S", 128, "")),
         .subject = repeated("S", 129, "")},
        {arena_printf(&arena, CLEAN "subject=%s", repeated("Ж", 128, "")),
         .subject = repeated("Ж", 200, "")},
        {arena_printf(&arena, CLEAN "subject=%s", repeated("S", 128, "")),
         .with[SWIM_SUBJECT] = repeated("S", 129, "")},
        {CLEAN "subject=é€Ж😀", .subject = "é€Ж😀"},
        {CLEAN "subject=A??B", .subject = "A\xff\nB"},
    };

    (void)state;
    CHECK(rows);
}

#define PART(type, encoding)                                                                       \
    .with[SWIM_BODY_PART_TYPE] = (type), .with[SWIM_CONTENT_ENCODING] = (encoding)

static void texts(void **state)
{
    const struct row rows[] = {
        {CLEAN "part=ia5-text|eit=ia5|!eit=set 6|text=TEXT", PART("ia5-text", "IA5")},
        {CLEAN "part=ia5-text|eit=ia5|text=TEXT", PART("ia5-text-body-part", "IA5")},
        {CLEAN "part=ia5-text", PART("ia5_text_body_part", "IA5")},
        {CLEAN "part=general-text|eit=set 1|eit=set 6|!eit=set 100|!eit=ia5|text=TEXT",
         PART("general-text-body-part", "ISO-646")},
        {CLEAN "part=general-text|eit=set 1|eit=set 6|eit=set 100|text=Zürich",
         PART("general-text-body-part", "ISO-8859-1"), .body = "Zürich"},
        {CLEAN "part=general-text|eit=set 100", PART("general-text-body-part", NULL)},
        {CLEAN "part=ia5-text", PART("ia5-text", NULL)},
        {CLEAN "part=ia5-text", PART(NULL, "IA5")},
        {CLEAN "part=general-text|!eit=set 100", PART("", "ISO-646")},
        {REFUSED "its amhs_content_encoding", PART("ia5-text", "ISO-8859-1")},
        {REFUSED "its amhs_content_encoding", PART(NULL, "UTF-16")},
        {REFUSED "its amhs_bodypart_type", PART("file-transfer-body-part", NULL)},
        {CLEAN "text=A\nB\r\nC\r\r\n\t#$~", .body = "A\nB\r\nC\r\r\n\t#$~"},
        {"action=converted|text=Z?rich|notice~1 character that IA5 lacks|attached=whole",
         PART("ia5-text", "IA5"), .body = "Zürich"},
        {"text=Z?rich|notice~ISO-646 lacks", PART(NULL, "ISO-646"), .body = "Zürich"},
        {"text=é ? ? ?|notice~3 characters that ISO-8859-1 lacks", .body = "é € Ж 😀"},
        {"text=?(Ja?b?|notice~3 characters", .body = "\x1b(Ja\x0e"
                                                     "b\xc2\x8e"},
    };

    (void)state;
    CHECK(rows);
}

static void files(void **state)
{
    const struct row rows[] = {
        {CLEAN "file=FILE|file-name=a.xml|file-size=4|file-date=20261217093000Z|!text|"
               "application=1.3.27.8.1.2|description=IWXXM",
         .is_file = true,
         .with = {[SWIM_BODY_PART_TYPE] = "file-transfer-body-part",
                  [SWIM_FILE_NAME] = "a.xml",
                  [SWIM_FILE_SIZE] = "4",
                  [SWIM_FILE_MODIFIED] = "20261217093000Z",
                  [SWIM_REGISTERED_IDENTIFIER] = "1.3.27.8.1.2",
                  [SWIM_USER_VISIBLE_STRING] = "IWXXM"}},
        {CLEAN "!file-name|!file-size|!file-date|!description|!ohi|"
               "application=2.16.840.1.113694.2.2.1.1",
         .is_file = true,
         .with = {[SWIM_BODY_PART_TYPE] = "",
                  [SWIM_FILE_NAME] = "",
                  [SWIM_FILE_SIZE] = "",
                  [SWIM_FILE_MODIFIED] = "",
                  [SWIM_REGISTERED_IDENTIFIER] = "",
                  [SWIM_USER_VISIBLE_STRING] = "",
                  [SWIM_ATS_OPTIONAL_DATA] = ""}},
        {CLEAN "file-name=é€Ж😀|description=é€Ж😀", .is_file = true,
         .with = {[SWIM_FILE_NAME] = "é€Ж😀", [SWIM_USER_VISIBLE_STRING] = "é€Ж😀"}},
        {CLEAN "application=My tool", .is_file = true,
         .with[SWIM_REGISTERED_IDENTIFIER] = "My tool"},
        {CLEAN "file-name=Zürich?.xml", .is_file = true, .with[SWIM_FILE_NAME] = "Zürich\n.xml"},
        {"file-size=4|notice~amhs_ftbp_object_size is \"5\"", .is_file = true,
         .with[SWIM_FILE_SIZE] = "5"},
        {"file=FILE|!file-date|notice~without its date", .is_file = true,
         .with[SWIM_FILE_MODIFIED] = "yesterday"},
        {REFUSED "its amhs_bodypart_type", .is_file = true, PART("ia5-text", "IA5")},
        /* Without its size, this file would be read as "AB". */
        {CLEAN "file=\4\2AB|file-size=4", .is_file = true, .body = "\4\2AB"},
    };

    (void)state;
    CHECK(rows);
}

#define GZIP .is_file = true, .with[SWIM_COMPRESSION] = "gzip"

static void compression(void **state)
{
    const struct row rows[] = {
        {CLEAN "file=FILE|file-size=4", GZIP, .octets = GZIP_FILE, .with[SWIM_FILE_SIZE] = "4"},
        {CLEAN "file=FILE|file-size=4", GZIP, .octets = GZIP_FILE, .with[SWIM_FILE_SIZE] = "24"},
        {CLEAN "file~\x1f\x8b", .is_file = true, .octets = GZIP_FILE},
        {CLEAN "file~\x1f\x8b", .is_file = true, .octets = GZIP_FILE,
         .with[SWIM_COMPRESSION] = "zip"},
        {CLEAN "text=TEXT", .with[SWIM_COMPRESSION] = "gzip"},
        {REFUSED "its swim_compression is gzip", GZIP},
        {REFUSED "its unpacked file is larger", GZIP, .octets = GZIP_LARGE},
        {CLEAN "file~AAAA", GZIP, .octets = GZIP_LARGE, .max_size = 4097},
    };

    (void)state;
    CHECK(rows);
}

static void filing_time_and_optional_data(void **state)
{
    const char *data = repeated("D", 54, "");
    const struct row rows[] = {
        {CLEAN "ft=171259", .with[SWIM_ATS_FILING_TIME] = "171259"},
        {CLEAN "ft=172400", .with[SWIM_ATS_FILING_TIME] = "172400"},
        {CLEAN "ft=181030", .with[SWIM_ATS_FILING_TIME] = ""},
        {CLEAN "ft=181030", .with[SWIM_ATS_FILING_TIME] = "321259"},
        {CLEAN "filed=2026-11-30 12:59:00Z", .with[SWIM_ATS_FILING_TIME] = "301259",
         .level = MTCU_SWIM_EXTENDED},
        {CLEAN "ohi=REF 1", .with[SWIM_ATS_OPTIONAL_DATA] = "REF 1"},
        {arena_printf(&arena, CLEAN "ohi=%.53s", data), .with[SWIM_ATS_OPTIONAL_DATA] = data},
        {arena_printf(&arena, CLEAN "ohi=%.48s", data), .with[SWIM_ATS_OPTIONAL_DATA] = data,
         PRIORITY(6)},
        {arena_printf(&arena, CLEAN "ohi=%.53s", data), .with[SWIM_ATS_OPTIONAL_DATA] = data,
         .level = MTCU_SWIM_EXTENDED},
        {arena_printf(&arena, CLEAN "ohi=%.48s", data), .with[SWIM_ATS_OPTIONAL_DATA] = data,
         .level = MTCU_SWIM_EXTENDED, PRIORITY(6)},
        {"ohi=A???B|text=TEXT|notice~optional data", .with[SWIM_ATS_OPTIONAL_DATA] = "A\n\2éB"},
    };

    (void)state;
    CHECK(rows);
}

static void service_levels(void **state)
{
    const struct row rows[] = {
        {CLEAN "service=basic|!policy", .level = MTCU_SWIM_BASIC},
        {REFUSED "it is a file|notice~service-level", .level = MTCU_SWIM_BASIC, .is_file = true},
        {CLEAN "service=extended|policy=1.3.27.8.0.0|text=TEXT", .level = MTCU_SWIM_EXTENDED},
        {CLEAN "service=extended", .level = MTCU_SWIM_EXTENDED, .is_file = true},
        {CLEAN "service=basic", .with[SWIM_RECIPIENTS] = "AAAAEXTA"},
        {CLEAN "service=extended", .level = MTCU_SWIM_RECIPIENTS_BASED,
         .with[SWIM_RECIPIENTS] = "AAAAEXTA,aaaaextb"},
        {CLEAN "service=basic", .level = MTCU_SWIM_RECIPIENTS_BASED,
         .with[SWIM_RECIPIENTS] = "AAAAEXTA,AAAAMHAA"},
        {CLEAN "file=FILE", .level = MTCU_SWIM_RECIPIENTS_BASED, .is_file = true,
         .with[SWIM_RECIPIENTS] = "AAAAEXTA"},
        {REFUSED "it is a file|notice~extended-recipients", .level = MTCU_SWIM_RECIPIENTS_BASED,
         .is_file = true},
    };

    (void)state;
    CHECK(rows);
}

static void notices(void **state)
{
    const struct row rows[] = {
        {"notice-subject=Message from SWIM refused|notice-priority=none|notice-text~/queues/in|"
         "notice-text~id-1|notice-text~IUTAFPLA|notice-text~Ask the sender|"
         "notice-text~attached as message.amqp",
         .lacks_body = true},
        {"notice-subject=Distress (SS): Message from SWIM refused|notice-priority=SS", PRIORITY(6),
         .lacks_body = true},
        {"notice-priority=SS", .with[SWIM_ATS_PRIORITY] = "SS", .fault = "it is damaged"},
        /* One notice has all the reasons. */
        {"notice-priority=SS|notice-text~ZZZZZZZZ|notice-text~default originator|"
         "notice-text~ISO-8859-1 lacks|notice-text~G1.261218103507Z.S7",
         PRIORITY(6), .body = "€", .with[SWIM_ORIGINATOR] = "",
         .with[SWIM_RECIPIENTS] = "AAAAMHAA,ZZZZZZZZ"},
    };

    (void)state;
    CHECK(rows);
}

/* The fixture checks that each conversion succeeds, and that its texts are printable. */
static void untrusted_text(void **state)
{
    const struct slice texts[] = {SLICE_LIT("a\0b\xff\x1b[2J\r\n%s%n\xe2\x80\xae\xf0\x9f"),
                                  slice_str(repeated("Ж\xff", 200000, ""))};
    const struct mtcu_swim gateway = swim_gateway();

    (void)state;
    for (size_t i = 0; i < 4; i++) {
        for (size_t field = 0; field < SWIM_PROPERTY_COUNT + 3; field++) {
            struct swim_message m = message_of(&(struct row){.is_file = i % 2});
            struct slice *others[] = {&m.id, &m.subject, &m.content_type};
            struct mtcu_swim_result result;

            if (field < SWIM_PROPERTY_COUNT)
                m.properties[field] = texts[i / 2];
            else
                *others[field - SWIM_PROPERTY_COUNT] = texts[i / 2];
            result = swim_to_amhs(&gateway, (struct mtcu_swim_input){.message = &m});
            assert_in_range(result.apdus[result.apdu_count - 1].len, 1, 8192);
        }
    }
}

/* The list of recipients for the traffic log must not overflow, or the message would block its
 * source for ever. */
static void many_long_recipients(void **state)
{
    const struct mtcu_swim gateway = swim_gateway();
    const char *one = repeated("\xf0\x9f\x9b\xa9", 120, "");
    struct swim_message m = message_of(&(struct row){.is_file = false});
    struct mtcu_swim_result result;

    (void)state;
    m.properties[SWIM_RECIPIENTS] = slice_str(repeated(one, gateway.max_recipients, ","));
    result = swim_to_amhs(&gateway, (struct mtcu_swim_input){.message = &m});
    assert_true(result.is_refused);
    assert_int_equal(strlen(result.recipients), m.properties[SWIM_RECIPIENTS].len);
}

/* The encoders have memory limits of their own, which the highest max-recipients must not reach. */
static void most_recipients(void **state)
{
    const struct swim_message m = message_of(
        &(struct row){.is_file = true,
                      PRIORITY(6),
                      .with[SWIM_RECIPIENTS] = many_addresses("AAAA", MTS_UB_RECIPIENTS)});
    struct mtcu_swim gateway = swim_gateway();
    const struct mtcu_swim_input input = {.message = &m, .arrival = {NOW_MS, "S7"}};
    struct mtcu_swim_result result;
    struct arena memory;

    (void)state;
    gateway.max_recipients = MTS_UB_RECIPIENTS;
    arena_init(&memory, mtcu_swim_memory(&gateway));
    assert_int_equal(mtcu_swim_to_amhs(&gateway, &input, &memory, &result), X4_OK);
    assert_string_equal(result.action, "converted");
    arena_free(&memory);
}

static void large_payloads(void **state)
{
    const struct slice large = slice_str(repeated("0123456789ABCDEF", 4 * MIB / 16, ""));
    struct mtcu_swim_result result;

    (void)state;
    for (int is_file = 0; is_file < 2; is_file++) {
        result = convert(&(struct row){.octets = large, .is_file = is_file, .max_size = large.len},
                         ORIGINAL);
        assert_string_equal(result.action, "converted");
        assert_non_null(slice_find(result.apdus[0], large));
        assert_in_range(swim_memory_used(), large.len, large.len + MIB / 4);
    }
    result = convert(&(struct row){.octets = large}, large);
    assert_true(has_facts(&result, large, "attached=32768|notice-text~its first 32768 bytes"));
    result = convert(&(struct row){.octets = large}, slice_sub(large, 0, 32768));
    assert_true(has_facts(&result, slice_sub(large, 0, 32768), "attached=whole|!notice-text~Only"));
}

static void truncated_original(void **state)
{
    const struct swim_message message = message_of(&(struct row){.lacks_body = true});
    const struct mtcu_swim gateway = swim_gateway();
    const struct mtcu_swim_result result = swim_to_amhs(
        &gateway, (struct mtcu_swim_input){
                      .message = &message, .original = ORIGINAL, .original_size = 99999});

    (void)state;
    assert_true(
        has_facts(&result, ORIGINAL, "notice-text~has 99999 bytes. Only its first 30 bytes"));
}

/* max-size may exceed the limit of 16 MiB that the BER encoder's helpers have. */
static void file_beyond_the_envelope_limit(void **state)
{
    const struct slice file = slice_make(arena_alloc(&arena, (size_t)17 * MIB), (size_t)17 * MIB);
    const struct mtcu_swim_result result =
        convert(&(struct row){.octets = file, .is_file = true, .max_size = file.len}, ORIGINAL);

    (void)state;
    assert_string_equal(result.action, "converted");
    assert_true(result.apdus[0].len > file.len);
}

static void invalid_control_position(void **state)
{
    const struct swim_message message = message_of(&(struct row){.lacks_body = true});
    const struct mtcu_swim_input input = {.message = &message, .arrival = {NOW_MS, "S7"}};
    struct mtcu_swim gateway = swim_gateway();
    struct mtcu_swim_result result;

    (void)state;
    gateway.control_position = "no address";
    assert_int_equal(mtcu_swim_to_amhs(&gateway, &input, &arena, &result), X4_ECONFIG);
}

/* A lack of memory must be an error, and never a refusal, because the message would be lost. */
static void lack_of_memory(void **state)
{
    const struct swim_message message = message_of(
        &(struct row){GZIP, .octets = GZIP_FILE, .with[SWIM_RECIPIENTS] = "AAAAMHAA,ZZZZZZZZ"});
    const struct mtcu_swim_input input = {
        .message = &message, .original = ORIGINAL, .arrival = {NOW_MS, "S7"}};
    const struct mtcu_swim gateway = swim_gateway();
    bool has_failed = true;

    (void)state;
    for (size_t nth = 1; has_failed; nth++) {
        struct mtcu_swim_result result;
        struct arena memory;
        int error;

        arena_init(&memory, mtcu_swim_memory(&gateway));
        failing_memory_begin(nth);
        error = mtcu_swim_to_amhs(&gateway, &input, &memory, &result);
        has_failed = failing_memory_end();
        if (error)
            assert_int_equal(error, has_failed ? X4_ENOMEM : X4_OK);
        else
            assert_true(has_facts(&result, ORIGINAL, "file=FILE|attached=whole"));
        arena_free(&memory);
    }
}

/* A limit is reached again at every retry. Wherever that happens, the input must be refused. */
static void permanent_failure(void **state)
{
    const struct row row = {GZIP, .octets = GZIP_FILE, PRIORITY(6), .with[SWIM_ORIGINATOR] = ""};
    struct mtcu_swim_result result;

    (void)state;
    swim_memory_limit = 1;
    while ((result = convert(&row, ORIGINAL)).is_refused) {
        assert_true(
            has_facts(&result, ORIGINAL, REFUSED "its conversion failed|notice-priority=SS"));
        swim_memory_limit += 16;
    }
    assert_true(swim_memory_limit > 1);
    assert_true(has_facts(&result, ORIGINAL, "file=FILE|notice~default originator"));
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
        cmocka_unit_test_setup(least_properties, clear),
        cmocka_unit_test_setup(mandatory_fields, clear),
        cmocka_unit_test_setup(content_type_and_body, clear),
        cmocka_unit_test_setup(priorities, clear),
        cmocka_unit_test_setup(originators, clear),
        cmocka_unit_test_setup(recipients, clear),
        cmocka_unit_test_setup(subjects, clear),
        cmocka_unit_test_setup(texts, clear),
        cmocka_unit_test_setup(files, clear),
        cmocka_unit_test_setup(compression, clear),
        cmocka_unit_test_setup(filing_time_and_optional_data, clear),
        cmocka_unit_test_setup(service_levels, clear),
        cmocka_unit_test_setup(notices, clear),
        cmocka_unit_test_setup(untrusted_text, clear),
        cmocka_unit_test_setup(many_long_recipients, clear),
        cmocka_unit_test_setup(most_recipients, clear),
        cmocka_unit_test_setup(large_payloads, clear),
        cmocka_unit_test_setup(truncated_original, clear),
        cmocka_unit_test_setup(file_beyond_the_envelope_limit, clear),
        cmocka_unit_test_setup(invalid_control_position, clear),
        cmocka_unit_test_setup(lack_of_memory, clear),
        cmocka_unit_test_setup(permanent_failure, clear),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
