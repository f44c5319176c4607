/* SPDX-License-Identifier: Apache-2.0 */
/* To the Internet: body parts. */
#include "outgoing.h"

#include "base/limits.h"
#include "internet/mixer/body_types.h"
#include "internet/mixer/to_internet/message.h"
#include "ipm/show/show.h"
#include "ipm/write/write.h"

#define OCTETS "application/octet-stream"
#define WHOLE  "application/x400-bp"

static const struct mime_entity *send_part(struct rig *rig, struct ipm_new_part part)
{
    struct outgoing o = outgoing_new(rig, NULL);

    outgoing_add(&o, part);
    return outgoing_send(&o);
}

static const struct mime_entity *send_ia5(struct rig *rig, struct slice octets)
{
    struct outgoing o = outgoing_new(rig, NULL);

    outgoing_add_ia5(&o, octets);
    return outgoing_send(&o);
}

static void expect_plain(struct rig *rig, const struct mime_entity *part, const char *text)
{
    expect_part(rig, part, "text/plain", NULL, slice_str(text));
}

/* Q159179: a NUL ended the text. */
static void texts_become_utf8_in_lines(void **state)
{
    struct rig *rig = *state;

    expect_plain(rig, send_ia5(rig, SLICE_LIT("a\0b $\n.\r\n\r.\rc")), "ab $\r\n.\r\n\r\n.\r\nc");
    expect_plain(rig, send_ia5(rig, SLICE_LIT("\x80 \xfc")), "€ ü");
    expect_plain(rig,
                 send_part(rig, PART(IPM_PART_OTHER, "\xa5\x0b\x31\0\x30\7\x14\2\xc8u\x14\1z")),
                 "ü\fz");
    rig->settings.fallback_charset = "ibm850";
    expect_plain(rig, send_ia5(rig, SLICE_LIT("\x81")), "ü");
    expect_plain(rig, send_ia5(rig, SLICE_LIT("ü")), "ü");
}

static void a_loss_can_be_prohibited(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    const struct ipm_new_part undefined = PART(IPM_PART_OTHER, "\xa5\7\x31\0\x30\3\x14\1\xd8");
    const struct mime_entity *mail = send_part(o.rig, undefined);

    assert_int_equal(mail->part_count, 2);
    expect_plain(o.rig, mail->parts,
                 "\ufffd\r\n[Some characters of this text could not be read. The attachment "
                 "original.txt has it as it came.]\r\n");
    expect_part(o.rig, &mail->parts[1], "text/plain", "original.txt", SLICE_LIT("\xd8"));
    outgoing_extend(&o, &o.envelope->extensions, MTS_EXT_CONVERSION_WITH_LOSS_PROHIBITED,
                    &(int64_t){1});
    outgoing_add(&o, TEXT("Grüße"));
    expect_field(outgoing_send(&o), "Conversion-With-Loss", "Prohibited");
    outgoing_add(&o, undefined);
    outgoing_fails(&o, 2, 19);
    o.envelope->indicators = (struct ber_bits){SLICE_LIT("\x40"), 0};
    outgoing_fails(&o, 2, 9);
}

/* General text whose parameters name ASCII and this registration. */
static const struct mime_entity *send_general(struct rig *rig, int registration, const char *text)
{
    const size_t len = strlen(text);
    struct buf tlv;

    buf_init(&tlv, 200);
    buf_printf(&tlv, "\xaf%c\xa0\x10\6\4\x56\1\x0b\x0b\xa0\x08\x31\6\2\1\6\2\1%c", (int)len + 30,
               registration);
    buf_printf(&tlv, "\x28%c\6\4\x56\1\4\x0b\xa0%c\x1b%c%s", (int)len + 10, (int)len + 2, (int)len,
               text);
    return send_part(rig,
                     (struct ipm_new_part){.kind = IPM_PART_OTHER, .data = rig_keep(rig, &tlv)});
}

static void expect_data(struct rig *rig, const struct mime_entity *part, const char *charset,
                        const char *octets)
{
    assert_true(mime_name_in(mime_label_parameter(&part->type, "charset"), charset));
    expect_octets(rig_read(rig, &part->body), slice_str(octets));
}

static void data_keeps_its_octets(void **state)
{
#define PGP "Hi\r\n-----BEGIN PGP SIGNED MESSAGE-----\r\n"
    struct rig *rig = *state;

    expect_data(rig, send_general(rig, 100, "\x1b(B\x1b-A\x1b~UNB+UNOC:3+\xfc'\n"), "iso-8859-1",
                "UNB+UNOC:3+\xfc'\n");
    expect_data(rig, send_general(rig, 101, "\x1b-BUNB+UNOD:3+\016#\017'"), "iso-8859-2",
                "UNB+UNOD:3+\xa3'");
    expect_data(rig, send_general(rig, 100, "\x1b(B\x1b-AUNB+UNOX:4+\x1b-L\xb0'"), "iso-8859-5",
                "UNB+UNOX:4+\x1b-L\xb0'");
    expect_data(rig, send_general(rig, 100, "\x1b-AUNB+UNOW:4+\xfc'"), "utf-8", "UNB+UNOW:4+ü'");
    expect_data(rig, send_general(rig, 100, PGP "\xfc"), "iso-8859-1", PGP "\xfc");
    expect_data(rig, send_general(rig, 100, PGP "\x1b[1m5"), "iso-8859-1", PGP "\x1b[1m5");
    expect_data(rig, send_ia5(rig, SLICE_LIT("ISA*00*\nGS*\r")), "us-ascii", "ISA*00*\nGS*\r");
    expect_data(rig, send_general(rig, 100, "\x1b-A\xff\xfe\x1b\x04\x3e\x04"), "utf-16",
                "\xff\xfe\x1b\x04\x3e\x04");
    expect_data(rig, send_ia5(rig, SLICE_LIT("UNB+UNOC:3+\xfc'")), "windows-1252",
                "UNB+UNOC:3+\xfc'");
    expect_data(rig, send_general(rig, 100, "\x1b-AUnbar \xfc"), "utf-8", "Unbar ü");
    expect_data(rig, send_general(rig, 100, PGP "\x1b-A\xfc\x1b-B\xa3")->parts, "utf-8", PGP "üŁ");
}

static void a_text_in_an_unknown_set_is_announced(void **state)
{
    struct rig *rig = *state;
    const struct mime_entity *mail = send_general(rig, 71, "\x1b-3ab\xe1");

    assert_int_equal(mail->part_count, 3);
    expect_within(rig_read(rig, &mail->parts->text), "not known here");
    expect_data(rig, &mail->parts[1], "unknown-8bit", "\x1b-3ab\xe1");
    assert_string_equal(mail->parts[2].type.value, WHOLE);
}

static void one_unknown_sign_hides_no_letter(void **state)
{
    struct rig *rig = *state;
    const struct mime_entity *mail = send_general(rig, 100, "\x1b-AK\xf6ln \x1b-z\xbf");

    assert_int_equal(mail->part_count, 2);
    expect_within(rig_read(rig, &mail->parts->text), "Köln \ufffd\r\n[Some characters");
}

static void a_fallback_is_no_excuse_for_silence(void **state)
{
    struct rig *rig = *state;
    const struct mime_entity *mail;

    rig->settings.fallback_charset = "windows-1252";
    mail = send_ia5(rig, SLICE_LIT("Grüße \xff"));
    assert_int_equal(mail->part_count, 2);
    expect_within(rig_read(rig, &mail->parts->text), "Grüße \ufffd\r\n[Some characters");
    mail = send_ia5(rig, SLICE_LIT("\xed\xc9\xd2"));
    assert_int_equal(mail->part_count, 2);
    expect_within(rig_read(rig, &mail->parts->text), "had to be guessed");
    rig->settings.fallback_charset = "koi8-r";
    expect_plain(rig, send_ia5(rig, SLICE_LIT("\xed\xc9\xd2")), "Мир");
}

static void unreadable_strings_come_along(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    struct ipm_new_part file = PART(IPM_PART_FILE, "1");
    const struct mime_entity *mail;
    struct buf content, shown;

    o.ipm.subject = file.name = "QQQQ";
    outgoing_add(&o, file);
    buf_init(&content, 1000);
    buf_slice(&content, outgoing_content(&o));
    for (uint8_t *at; (at = memmem(content.p, content.len, "QQQQ", 4));)
        memcpy(at, "\x1b-z\xbf", 4);
    buf_init(&shown, 1000);
    assert_int_equal(ipm_show(buf_view(&content), IPM_SHOW_HEADINGS, 0, &shown), X4_OK);
    expect_within(buf_view(&shown), "the subject or a name cannot be read");
    expect_within(buf_view(&shown), "its name or description cannot be read");
    buf_free(&shown);
    assert_int_equal(rig_to_internet(o.rig, rig_recode(o.rig, o.apdu), rig_keep(o.rig, &content)),
                     X4_OK);
    mail = rig_parse(o.rig, o.rig->mails->data);
    assert_int_equal(mail->part_count, 3);
    expect_within(rig_read(o.rig, &mail->parts[1].text), "could not be read for certain");
    expect_part(o.rig, &mail->parts[2], "text/plain", "heading.txt",
                SLICE_LIT("Subject: \x1b-z\xbf\r\nFile name: \x1b-z\xbf\r\n"));
}

static void what_is_composed_reads_back(void **state)
{
    struct rig *rig = *state;
    struct ipm_new_part file = PART(IPM_PART_FILE, "1");

    expect_plain(rig, send_part(rig, TEXT("x\x1b(K}")), "x?(K}");
    file.name = "Ã¼.pdf";
    expect_part(rig, send_part(rig, file), "application/pdf", file.name, SLICE_LIT("1"));
}

/* Q164852, Q238430, Q232370, Q193762, Q166573, Q275030 */
static void every_file_has_its_name_and_type(void **state)
{
    static const struct {
        const char *name, *description, *application, *data, *type, *file_name;
    } files[] = {
        {"C:\\x\\Übersicht.PDF", NULL, NULL, "1", "application/pdf", "Übersicht.PDF"},
        {"../../empty", NULL, NULL, "", OCTETS, "empty"},
        {NULL, "shown.txt", NULL, "a\nb\r", "text/plain", "shown.txt"},
        {NULL, NULL, "1.2.840.113556.4.2", "4", "application/msword", "part-4.doc"},
        {"..", NULL, NULL, "%PDF-1", "application/pdf", "part-5.pdf"},
        {"a.jar", NULL, "1.2.3", "PK\3\4", OCTETS, "a.jar"},
        {"a\xe2\x80\xae"
         "fdp.exe\xe2\x80\xac",
         NULL, NULL, "7", OCTETS, "afdp.exe"},
    };
    struct outgoing o = outgoing_new(*state, NULL);
    const struct mime_entity *mail;

    for (size_t i = 0; i < COUNT(files); i++)
        outgoing_add(&o, (struct ipm_new_part){.kind = IPM_PART_FILE,
                                               .name = files[i].name,
                                               .description = files[i].description,
                                               .application = files[i].application,
                                               .data = slice_str(files[i].data)});
    outgoing_add(&o, PART(IPM_PART_BILATERAL, "UNB+UNOA"));
    mail = outgoing_send(&o);
    assert_int_equal(mail->part_count, 8);
    for (size_t i = 0; i < COUNT(files); i++)
        expect_part(o.rig, &mail->parts[i], files[i].type, files[i].file_name,
                    slice_str(files[i].data));
    expect_part(o.rig, &mail->parts[7], "application/edifact", "part-8.edi", SLICE_LIT("UNB+UNOA"));
    o.rig->settings.strict = true;
    mail = outgoing_send(&o);
    assert_string_equal(mail->parts[5].type.value, "application/x-ftbp.1.2.3");
    assert_string_equal(mail->parts[7].type.value, OCTETS);
}

static void a_long_name_keeps_its_extension(void **state)
{
    struct rig *rig = *state;
    const char *name = arena_printf(&rig->arena, "%s.pdf", repeated(rig, "ü", 300).p);

    assert_string_equal(mixer_file_name(slice_str(name), 1, "bin", &rig->arena),
                        name + 2 * (300 - 125));
}

static void a_slash_ends_a_directory_only_in_a_path(void **state)
{
    static const char *const names[][2] = {
        {"Invoice 12/2024.pdf", "Invoice 12_2024.pdf"},
        {"Mr./Mrs. Ford, v1.2/3", "Mr._Mrs. Ford, v1.2_3"},
        {"scans\\12/2024.pdf", "12_2024.pdf"},
        {".\x01./a", ".._a"},
        {"/home/jo/a.pdf", "a.pdf"},
        {"~/a.pdf", "a.pdf"},
        {"./a.pdf", "a.pdf"},
        {"x/../../a.pdf", "a.pdf"},
        {"x\\../a.pdf", "a.pdf"},
        {"C:/x/a.pdf", "a.pdf"},
        {"C:\\x/a.pdf", "a.pdf"},
        {"https://example.org/a.pdf", "a.pdf"},
        {"/", "part-1.bin"},
    };
    struct rig *rig = *state;

    for (size_t i = 0; i < COUNT(names); i++)
        assert_string_equal(mixer_file_name(slice_str(names[i][0]), 1, "bin", &rig->arena),
                            names[i][1]);
}

static void what_has_no_mime_form_goes_whole(void **state)
{
    const struct ipm_new_part videotex = PART(IPM_PART_OTHER, "\xa6\5\x31\0\x15\1x"),
                              broken = PART(IPM_PART_OTHER, "\xa9\4\x31\0\x30\0");
    struct rig *rig = *state;
    const struct mime_entity *mail = send_part(rig, videotex);

    expect_part(rig, mail, WHOLE, "part-1.ber", videotex.data);
    expect_field(mail, "Content-Type", WHOLE "; bp-type=6");
    expect_part(rig, send_part(rig, broken), WHOLE, "part-1.ber", broken.data);
    mail = send_part(
        rig, (struct ipm_new_part){.kind = IPM_PART_OTHER, .oid = "1.2.3", .data = SLICE_LIT("x")});
    expect_field(mail, "Content-Type", WHOLE "; bp-type=1.2.3");
    mail = send_part(rig, (struct ipm_new_part){.kind = IPM_PART_OTHER,
                                                .oid = "1.3.6.1.7.1.2.1.3",
                                                .data = SLICE_LIT("x")});
    expect_part(rig, mail, "image/jpeg", "part-1.jpg", SLICE_LIT("x"));
}

static void a_fax_becomes_a_tiff_if_it_may(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);

    /* T.4: EOL, 1728 white points, EOL */
    outgoing_add(&o, PART(IPM_PART_OTHER, "\xa3\x0d\x31\0\x30\x09\3\7\0\x00\x14\xd9\xa8\x00\x80"));
    assert_string_equal(outgoing_send(&o)->type.value, "image/tiff");
    o.envelope->indicators = (struct ber_bits){SLICE_LIT("\x40"), 0};
    expect_field(outgoing_send(&o), "Content-Type", WHOLE "; bp-type=3");
}

#define HARPOON "MIME-version: 1.0\r\nContent-type: "

static void mime_in_a_text_is_unwrapped_if_it_is_sound(void **state)
{
    struct rig *rig = *state;
    const char *unsound[] = {
        HARPOON "text/html\r\nBcc: x@example.org\r\n\r\nx",
        HARPOON "text/html\r\nno field\r\n\r\nx",
        HARPOON "html\r\n\r\nx",
        HARPOON "text/html\r\nContent-Transfer-Encoding: rot13\r\n\r\nx",
        HARPOON "multipart/mixed; boundary=b\r\n\r\nü",
        arena_printf(&rig->arena, HARPOON "multipart/mixed; boundary=b\r\n\r\n%s",
                     repeated(rig, "--b\r\n\r\n", 2 * LIMIT_MIME_PARTS).p),
    };

    expect_part(
        rig,
        send_ia5(rig, SLICE_LIT(HARPOON "\n image/gif\nContent-transfer-encoding: BASE64\n\nR0lG")),
        "image/gif", NULL, SLICE_LIT("GIF"));
    for (size_t i = 0; i < COUNT(unsound); i++)
        expect_plain(rig, send_ia5(rig, slice_str(unsound[i])), unsound[i]);
}

static void no_text_can_end_its_part(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    const struct mime_entity *mail;
    const char *boundary, *text;

    outgoing_add(&o, TEXT("one"));
    outgoing_add(&o, TEXT("two"));
    boundary = mime_label_parameter(&outgoing_send(&o)->type, "boundary");
    text = arena_printf(&o.rig->arena, HARPOON "text/plain\r\n\r\n\r\n--%s\r\n\r\nfour", boundary);
    outgoing_add_ia5(&o, slice_str(text));
    mail = outgoing_send(&o);
    assert_string_equal(mime_label_parameter(&mail->type, "boundary"), boundary);
    assert_int_equal(mail->part_count, 3);
    expect_plain(o.rig, &mail->parts[2], text);
}

static void forwarded_notices_are_messages(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    const struct ipm_notification receipt = {.kind = IPM_NOTIFY_RECEIPT,
                                             .subject_ipm.local = "7",
                                             .originator = o.ipm.originator,
                                             .receipt_time = "261218093000Z"};
    const struct mime_entity *mail;
    struct buf ipn;

    buf_init(&ipn, 1000);
    assert_int_equal(ipm_compose_notification(&receipt, &ipn), X4_OK);
    outgoing_add(
        &o, (struct ipm_new_part){.kind = IPM_PART_NOTIFICATION, .data = rig_keep(o.rig, &ipn)});
    outgoing_add(
        &o,
        PART(IPM_PART_OTHER,
             "\xaf\x42\x28\x40\6\4\x56\1\4\x0e\xa0\x38\x31\x36"   /* report-body-part */
             "\x64\x10\x63\x0b\x61\4\x13\2XA\x62\3\x13\1N\x16\1x" /* its subject */
             "\x30\x22\x31\x20\xa0\x14\x30\x12\x61\4\x13\2XA\x62\3\x13\1N\xa5\5\x80\3Max" /* for Max
                                                                                           */
             "\xa1\x08\xa1\6\x80\1\1\x81\1\0"));                                          /* 1/0 */
    mail = outgoing_send(&o);
    for (size_t i = 0; i < 2; i++) {
        assert_string_equal(mail->parts[i].type.value, "message/rfc822");
        assert_string_equal(mail->parts[i].parts->type.value, "multipart/report");
    }
    expect_within(o.rig->mails->data, "Original-Message-ID: <7*@MHS>");
    expect_within(o.rig->mails->data, "Status: 5.1.1");
}

static void depth_and_parts_have_an_end(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    const struct ipm_new_part empty = {.kind = IPM_PART_MESSAGE, .data = outgoing_content(&o)};
    const struct mime_entity *entity;
    struct ipm_new_part *parts = rig_array(o.rig, LIMIT_MIME_PARTS + 1, sizeof(*parts));

    for (int depth = 0; depth < 12; depth++) {
        const struct slice inner = outgoing_content(&o);

        o.ipm.part_count = 0;
        outgoing_add(&o, (struct ipm_new_part){.kind = IPM_PART_MESSAGE, .data = inner});
        outgoing_add(&o, empty);
    }
    entity = outgoing_send(&o);
    assert_string_equal(entity->type.value, "multipart/digest");
    while (entity->part_count)
        entity = entity->parts;
    expect_field(entity, "Content-Type", WHOLE "; bp-type=9");

    for (size_t i = 0; i <= LIMIT_MIME_PARTS; i++)
        parts[i] = TEXT("x");
    o.ipm.parts = parts;
    o.ipm.part_count = LIMIT_MIME_PARTS + 1;
    outgoing_fails(&o, 1, 13);
}

static void smime_contents_are_unwrapped(void **state)
{
    static const struct {
        const char *oid, *content, *name;
    } cases[] = {
        {"1.2.840.113549.1.9.16.1.6", "CMS", "smime.p7m"},
        {"1.2.840.113549.1.7.1",
         HARPOON "application/pkcs7-mime\r\nContent-Transfer-Encoding: base64\r\n\r\nQ01T", NULL},
    };
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, NULL);

    o.envelope->content_type.which = MTS_CONTENT_EXTENDED;
    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_int_equal(
            ber_oid_parse(cases[i].oid, &rig->arena, &o.envelope->content_type.extended), X4_OK);
        assert_int_equal(rig_to_internet(rig, rig_recode(rig, o.apdu), slice_str(cases[i].content)),
                         X4_OK);
        assert_int_equal(rig->mail_count, 1);
        expect_part(rig, rig_parse(rig, rig->mails->data), "application/pkcs7-mime", cases[i].name,
                    SLICE_LIT("CMS"));
    }
}

static void a_cut_content_is_reported(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    const struct slice content = rig_file(o.rig, "out-03-forwarded.p22");

    for (size_t len = 0; len < content.len; len += 1 + len / 8) {
        assert_int_equal(rig_to_internet(o.rig, o.apdu, slice_sub(content, 0, len)), X4_OK);
        assert_int_equal(o.rig->mail_count, 0);
        assert_int_equal(o.rig->outcomes->diagnostic, MTS_CONTENT_SYNTAX_ERROR);
    }
}

struct flaky {
    const struct ipm_source *source;
    unsigned reads, fails_at;
};

static int read_flaky(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct flaky *f = ctx;

    return ++f->reads == f->fails_at ? X4_EIO
                                     : f->source->read(f->source->ctx, offset, to, len, got);
}

static void a_failed_read_is_never_blamed_on_the_message(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    struct flaky f = {rig_source(o.rig, rig_file(o.rig, "out-03-forwarded.p22")), 0, 0};
    const struct ipm_source source = {read_flaky, &f, f.source->len};

    while (f.reads >= f.fails_at) {
        struct mixer_outcome outcome;
        int error;

        f.reads = 0;
        f.fails_at++;
        error = mixer_to_internet(&o.rig->mixer, &(struct mixer_object){o.apdu, &source},
                                  &o.rig->mail_sink, &outcome);
        assert_int_equal(error, f.reads >= f.fails_at ? X4_EIO : X4_OK);
    }
    assert_int_equal(o.rig->mail_count, 1);
}

static void a_full_arena_is_reported_or_changes_nothing(void **state)
{
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, NULL);
    const struct slice content = rig_file(rig, "out-03-forwarded.p22");
    const struct mixer_object object = {o.apdu, rig_source(rig, content)};
    struct mixer m = rig->mixer;
    struct arena small;

    assert_int_equal(rig_to_internet(rig, o.apdu, content), X4_OK);
    m.arena = &small;
    for (size_t max = 0; rig->mail_count == 1; max += 96) {
        struct mixer_outcome outcome = {0};

        arena_init(&small, max);
        assert_int_equal(mixer_message_to_internet(&m, &object, &rig->mail_sink, &outcome), X4_OK);
        arena_free(&small);
        assert_int_equal(outcome.fate, rig->mail_count == 1 ? MIXER_FAILED : MIXER_PASSED);
    }
    expect_octets(rig->mails[1].data, rig->mails[0].data);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(texts_become_utf8_in_lines),
        RIG_TEST(a_loss_can_be_prohibited),
        RIG_TEST(data_keeps_its_octets),
        RIG_TEST(a_text_in_an_unknown_set_is_announced),
        RIG_TEST(one_unknown_sign_hides_no_letter),
        RIG_TEST(a_fallback_is_no_excuse_for_silence),
        RIG_TEST(unreadable_strings_come_along),
        RIG_TEST(what_is_composed_reads_back),
        RIG_TEST(every_file_has_its_name_and_type),
        RIG_TEST(a_long_name_keeps_its_extension),
        RIG_TEST(a_slash_ends_a_directory_only_in_a_path),
        RIG_TEST(what_has_no_mime_form_goes_whole),
        RIG_TEST(a_fax_becomes_a_tiff_if_it_may),
        RIG_TEST(mime_in_a_text_is_unwrapped_if_it_is_sound),
        RIG_TEST(no_text_can_end_its_part),
        RIG_TEST(forwarded_notices_are_messages),
        RIG_TEST(depth_and_parts_have_an_end),
        RIG_TEST(smime_contents_are_unwrapped),
        RIG_TEST(a_cut_content_is_reported),
        RIG_TEST(a_failed_read_is_never_blamed_on_the_message),
        RIG_TEST(a_full_arena_is_reported_or_changes_nothing),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
