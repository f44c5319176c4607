/* SPDX-License-Identifier: Apache-2.0 */
/* There and back: what crosses the gateway twice is what it was. */
#include "outgoing.h"

#include "../ipm/whole_conversion.h"
#include "internet/mixer/original.h"
#include "ipm/convert/convert.h"

#define JO          "jo@example.org"
#define POSTMASTER  "postmaster@" RIG_DOMAIN
#define PEOPLE      "From: Jo Stone <" JO ">\r\nTo: Ann Smith <" ANN_MAIL ">\r\n"
#define PRINTF(...) arena_printf(&rig->arena, __VA_ARGS__)

static struct ipm_opened to_x400(struct rig *rig, const char *mail)
{
    struct ipm_opened ipm;

    assert_int_equal(rig_to_x400(rig, rig_envelope(rig, JO, ANN_MAIL, NULL), slice_str(mail)),
                     X4_OK);
    if (rig->apdu_count != 1)
        fail_msg("not sent: %s", rig->verdicts->text);
    assert_int_equal(ipm_open_slice(rig->apdus->content, &rig->arena, &ipm), X4_OK);
    return ipm;
}

static const struct mime_entity *to_internet(struct rig *rig, struct slice content)
{
    rig_set_line(rig, ADDRESS_TRUSTED_GATEWAYS, RIG_GATEWAY);
    assert_int_equal(
        rig_to_internet(rig, rig_message(rig, OUTSIDE("jo"), OUTSIDE("kim"), NULL), content),
        X4_OK);
    assert_int_equal(rig->mail_count, 1);
    return rig_parse(rig, rig->mails->data);
}

static const char *last_mail(const struct rig *rig)
{
    return (const char *)rig->mails->data.p;
}

static void expect_same_label(const struct mime_label *got, const struct mime_label *sent)
{
    assert_string_equal(got->value, sent->value);
    for (size_t i = 0; i < sent->parameter_count; i++) {
        const struct mime_attribute *p = &sent->parameters[i];

        if (!mime_name_in(p->name, "boundary|charset"))
            expect_text(slice_str(mime_label_parameter(got, p->name)), p->value);
    }
}

/* All that was sent is there; how it is encoded is free. The author of the outermost message moves
 * to Reply-To. */
static void expect_same(struct rig *rig, const struct mime_entity *got,
                        const struct mime_entity *sent)
{
    const struct mime_mailbox *from = mime_find_mailbox(got, "From");
    const bool is_from_forwarder = from && strcmp(from->address, POSTMASTER) == 0;

    if (is_from_forwarder)
        expect_field(got, "Reply-To", mime_find_text(sent, "From"));
    for (size_t i = 0; i < sent->field_count; i++) {
        const struct mime_header_field *f = &sent->fields[i];

        if (is_from_forwarder && mime_name_in(f->name, "from|sender"))
            continue;
        if (!mime_name_in(f->name, "content-type|content-disposition|content-transfer-encoding"))
            expect_field(got, f->name, f->text);
    }
    expect_same_label(&got->type, &sent->type);
    expect_same_label(&got->disposition, &sent->disposition);
    if (mime_is(sent, "multipart/signed"))
        expect_octets(rig_read(rig, &got->encoded), rig_read(rig, &sent->encoded));
    else if (mime_is(sent, "text/*") && !sent->disposition.value[0])
        expect_octets(rig_read(rig, &got->text), rig_read(rig, &sent->text));
    else if (sent->kind == MIME_LEAF)
        expect_octets(rig_read(rig, &got->body), rig_read(rig, &sent->body));
    assert_int_equal(got->part_count, sent->part_count);
    for (size_t i = 0; i < sent->part_count; i++)
        expect_same(rig, &got->parts[i], &sent->parts[i]);
}

/* The way back is through a gateway that has not seen the mail. */
static void expect_round_trip(struct rig *rig, const char *mail)
{
    to_x400(rig, mail);
    rig->rows = NULL;
    expect_same(rig, to_internet(rig, rig->apdus->content), rig_parse(rig, slice_str(mail)));
}

#define FILE_PART(type, name, base64)                                                              \
    "\r\n--b\r\nContent-Type: " type "\r\nContent-Disposition: attachment; filename" name          \
    "\r\nContent-Transfer-Encoding: base64\r\n\r\n" base64
#define LONG_ID(n)                                                                                 \
    "<" #n "AF1x_9+0123456789012345678901234567890123456789012345678=@mail.example.org>"

static const char with_files[] = PEOPLE
    "Cc: =?iso-8859-1?q?Kim_M=FCller?= <kim_m@example.net>, a/b/c@example.net\r\n"
    "Subject: =?utf-8?b?0J/RgNC40LLQtdGC?= again\r\n"
    "Message-ID: " LONG_ID(3) "\r\nIn-Reply-To: " LONG_ID(
        2) "\r\n"
           "References: <0@example.org> " LONG_ID(1) " " LONG_ID(
               2) "\r\n"
                  "Keywords: one, two\r\nContent-Language: de-CH\r\nSensitivity: Private\r\n"
                  "Content-Type: multipart/mixed; boundary=b\r\n"
                  "\r\n--b\r\nContent-Type: text/plain; charset=iso-8859-1\r\n\r\nGr\xfc\xdf "
                  "\r\n.\r\n" FILE_PART("application/pdf", "*=utf-8''%C3%9Cbersicht.pdf",
                                        "JVBERgD/")
                      FILE_PART("application/octet-stream", "=empty", "")
                          FILE_PART("image/jpeg", "*=utf-8''%D0%AF.jpg", "/9j/")
                              FILE_PART("text/csv", "=\"a b.csv\"", "YQpiDQ==")
                                  FILE_PART("application/msword", "=e.doc", "AAAA") "\r\n--b--\r\n";

static void mail_comes_back_with_its_fields_and_files(void **state)
{
    struct rig *rig = *state;

    expect_round_trip(rig, with_files);
    rig->settings.attachments = MIXER_ATTACH_MIME;
    expect_round_trip(rig, with_files);
    expect_round_trip(rig, PRINTF(PEOPLE "Subject: %s.\r\n\r\nx", repeated(rig, "Jä ", 100).p));
}

/* Q217193, Q187643: wrapping lost characters and moved blanks. */
static void lines_of_any_length_come_back(void **state)
{
    static const char *const pieces[] = {"a", " ", "ü", "Я", "aaaaaaaaaaa ü="};
    static const size_t lengths[] = {0, 1, 75, 76, 77, 998, 999, 10000};
    struct rig *rig = *state;

    for (size_t p = 0; p < COUNT(pieces); p++) {
        for (size_t l = 0; l < COUNT(lengths); l++) {
            const uint8_t *line = repeated(rig, pieces[p], lengths[l]).p;

            expect_round_trip(
                rig, PRINTF(PEOPLE "Content-Type: text/plain; charset=utf-8\r\n\r\nx\r\n%s\r\n%s",
                            line, line));
        }
    }
}

static void a_strict_gateway_keeps_the_structure(void **state)
{
    struct rig *rig = *state;

    rig->settings.strict = true;
    expect_round_trip(rig, with_files);
    expect_round_trip(rig, PEOPLE
                      "Content-Type: multipart/report; report-type=feedback-report; boundary=b\r\n"
                      "\r\n--b\r\n\r\ntext"
                      "\r\n--b\r\nContent-Type: message/feedback-report\r\n\r\nVersion: 1\r\n"
                      "\r\n--b--\r\n");
    expect_round_trip(
        rig,
        PEOPLE "Content-Type: multipart/mixed; boundary=b\r\n"
               "\r\n--b\r\nContent-Type: multipart/alternative; boundary=a\r\n"
               "\r\n--a\r\n\r\nplain"
               "\r\n--a\r\nContent-Type: multipart/related; type=\"text/html\"; boundary=r\r\n"
               "\r\n--r\r\nContent-Type: text/html; charset=koi8-r\r\n\r\n\xf1<img src=cid:i@x>"
               "\r\n--r\r\nContent-Type: image/png\r\nContent-ID: <i@x>\r\n"
               "Content-Description: logo\r\nContent-Disposition: inline\r\n\r\nPNG"
               "\r\n--r--\r\n--a--"
               "\r\n--b\r\nContent-Type: text/calendar; method=REQUEST\r\n\r\nBEGIN:VCALENDAR\r\n"
               "\r\n--b\r\nContent-Type: message/rfc822\r\n\r\n" PEOPLE
               "Date: Thu, 17 Dec 2026 10:00:00 -0500\r\n"
               "Content-Type: multipart/parallel; boundary=p\r\n\r\n--p\r\n\r\nalone\r\n--p--"
               "\r\n--b--\r\n");
    expect_round_trip(rig, PEOPLE
                      "Content-Type: multipart/signed; boundary=b;\r\n"
                      " protocol=\"application/pkcs7-signature\"; micalg=sha-256\r\n"
                      "\r\n--b\r\ncontent-type:  text/plain\r\n\r\nsigned \r\n" FILE_PART(
                          "application/pkcs7-signature", "=smime.p7s", "MAA=") "\r\n--b--\r\n");
}

#define TYPED(type, body) "Content-Type: " type "\r\n\r\n" body
#define SIGNED(part)                                                                               \
    TYPED("multipart/signed; boundary=s; protocol=\"application/pgp-signature\"",                  \
          "--s\r\n" part "\r\n--s\r\n" TYPED("application/pgp-signature", "S") "\r\n--s--\r\n")

static void a_letter_leaves_as_it_came(void **state)
{
    static const char *const letters[] = {
        TYPED("text/plain; charset=utf-8", "注文です\r\n"),
        TYPED("text/plain; charset=utf-8", "It’s OK 👍"),
        TYPED("text/plain; charset=utf-8", "Grüße aus Köln, schöne Grüße \xff"),
        TYPED("text/plain; charset=iso-8859-1", "AMANH\xc3\x85"),
        TYPED("text/plain", "Like this:\r\nbegin 644 cat\r\n#0V%T\r\n`\r\nend\r\nSee?\r\n"),
        TYPED("text/html; charset=windows-1251", "<b>\xc7\xe0\xea\xe0\xe7</b>"),
        TYPED("text/html; charset=utf-8", "<b>注文です</b>"),
        TYPED("text/plain; charset=iso-8859-1", "UNB+UNOC:3+M\xfcller'"),
        TYPED("application/pkcs7-mime; smime-type=enveloped-data; name=smime.p7m", "E"),
        TYPED("text/plain; charset=utf-8", "It’s “fine”"),
        TYPED("text/calendar; method=REQUEST", "BEGIN:VEVENT\r\nSUMMARY:Tea\r\n"),
        TYPED("application/pdf; name=scan.pdf", "P"),
        SIGNED(TYPED("application/pdf; name=scan.pdf", "P")),
        SIGNED(TYPED("text/plain", "Regards  \r\nFrom me\r\n.")),
        SIGNED(TYPED("text/html;  charset=utf-8", "&#27880; ")),
        TYPED("multipart/mixed; boundary=b",
              "--b\r\n" SIGNED("\r\na") "\r\n--b\r\n\r\nfooter\r\n--b\r\n" TYPED(
                  "text/plain; charset=utf-8", "注文") "\r\n--b--\r\n"),
    };
    struct rig *rig = *state;

    for (size_t i = 0; i < 2 * COUNT(letters); i++) {
        const char *mail = PRINTF(PEOPLE "%s", letters[i / 2]);
        const struct mime_entity *sent = rig_parse(rig, slice_str(mail)), *got;

        rig->settings.attachments = i % 2 ? MIXER_ATTACH_MIME : MIXER_ATTACH_FTBP;
        to_x400(rig, mail);
        got = to_internet(rig, rig->apdus->content);
        expect_field(got, "Content-Original-Of", NULL);
        if (mime_is(sent, "text/*")) {
            expect_field(got, "Content-Disposition", NULL);
            expect_field(got, "Content-Type", mime_find_text(sent, "Content-Type"));
            expect_octets(rig_read(rig, &got->body), rig_read(rig, &sent->body));
        }
        assert_string_equal(got->type.value, sent->type.value);
        assert_int_equal(got->part_count, sent->part_count);
        if (mime_is(sent, "multipart/signed"))
            expect_octets(rig_read(rig, &got->encoded), rig_read(rig, &sent->encoded));
    }
}

#define MULTIPART(subtype, first, second)                                                          \
    TYPED("multipart/" subtype "; boundary=" subtype,                                              \
          "--" subtype "\r\n" first "\r\n--" subtype "\r\n" second "\r\n--" subtype "--\r\n")

static const struct mime_entity *there_and_back(struct rig *rig, const char *body)
{
    to_x400(rig, PRINTF(PEOPLE "%s", body));
    return to_internet(rig, rig->apdus->content);
}

static void mail_signed_with_8_bits_leaves_as_a_file(void **state)
{
#define GREETING      SIGNED(TYPED("text/plain; charset=utf-8", "Grüße"))
#define POINTER(name) "[This mail was signed. Only the attachment " name " can be verified.]\r\n"
    struct rig *rig = *state;
    const struct mime_entity *mail = there_and_back(rig, GREETING);
    const struct mime_entity *file = &mail->parts[mail->part_count - 1];

    expect_text(rig_read(rig, &mail->parts[0].text), "Grüße");
    expect_text(rig_read(rig, &file[-1].text), POINTER("signed.eml"));
    assert_string_equal(mime_file_name(file), "signed.eml");
    assert_non_null(slice_find(rig_read(rig, &file->body), SLICE_LIT(GREETING)));
    rig->settings.keep_signed = true;
    mail = there_and_back(rig, GREETING);
    assert_int_equal(mail->part_count, 2);
    expect_text(rig_read(rig, &mail->parts[0].text), POINTER("message.eml"));
}

static void an_invitation_leaves_as_an_alternative(void **state)
{
#define INVITATION MULTIPART("alternative", "\r\nCome", TYPED("text/calendar; method=REQUEST", "C"))
    struct rig *rig = *state;

    expect_round_trip(rig, PEOPLE INVITATION);
    expect_round_trip(rig, PEOPLE MULTIPART("mixed", INVITATION,
                                            "Content-Disposition: attachment\r\n" TYPED(
                                                "application/pdf; name=a.pdf", "P")));
    expect_field(&there_and_back(rig, INVITATION)->parts[1], "Content-Disposition", NULL);
    /* It is no alternative to that note, which a mail program would hide. */
    assert_int_equal(there_and_back(rig, MULTIPART("mixed", "\r\nNote", INVITATION))->part_count,
                     3);
}

static void the_remark_on_an_alternative_stays_behind(void **state)
{
    struct rig *rig = *state;
    const struct mime_entity *mail = there_and_back(
        rig, MULTIPART("alternative", "\r\nWe do not pay", TYPED("text/html", "We do pay")));

    assert_int_equal(mail->part_count, 2);
    expect_part(rig, &mail->parts[1], "text/html", "message.html", SLICE_LIT("We do pay"));
}

static void words_that_look_like_ours_stay(void **state)
{
    struct rig *rig = *state;

    expect_round_trip(rig, PEOPLE "\r\n[The character set of the subject is in doubt.]\r\n");
    expect_round_trip(
        rig, PEOPLE MULTIPART(
                 "mixed", "\r\n[This mail has no text, only the attachment a.pdf.]\r\n",
                 "Content-Disposition: attachment\r\n" TYPED("application/pdf; name=a.pdf", "P")));
}

static void an_edited_rendition_is_not_left_out(void **state)
{
    struct rig *rig = *state;
    const struct mime_entity *mail;

    to_x400(rig, PEOPLE TYPED("text/plain; charset=utf-8", "Pay 100 👍"));
    *(uint8_t *)(uintptr_t)slice_find(rig->apdus->content, SLICE_LIT("100 ?")) = '9';
    mail = to_internet(rig, rig->apdus->content);
    assert_int_equal(mail->part_count, 2);
    expect_within(rig_read(rig, &mail->parts->text), "Pay 900");
    expect_part(rig, &mail->parts[1], "text/plain", "text.txt", SLICE_LIT("Pay 100 👍"));
    expect_field(&mail->parts[1], "Content-Type", "text/plain; charset=utf-8");
    expect_field(&mail->parts[1], "Content-Original-Of", NULL);
}

/* The sender can learn the digest, and have people forward what they have not read. */
static void only_the_gateway_says_what_is_an_original(void **state)
{
    struct rig *rig = *state;
    struct ipm_opened ipm;
    char digest[MIXER_ORIGINAL_DIGEST + 1] = "";
    const struct mime_entity *mail;

    to_x400(rig, PEOPLE TYPED("text/plain", "Pay 100"));
    assert_int_equal(ipm_open_slice(rig->apdus->content, &rig->arena, &ipm), X4_OK);
    assert_int_equal(mixer_original_digest(ipm.parts, 1, digest), X4_OK);
    rig->settings.attachments = MIXER_ATTACH_MIME;
    to_x400(rig, PRINTF(PEOPLE "Content-Type: multipart/mixed; boundary=b\r\n\r\n"
                               "--b\r\n\r\nPay 100\r\n--b\r\nContent-Type: text/plain; name=a\r\n"
                               "Content-Original-Of: body; before=1; after=0; digest=%s\r\n\r\n"
                               "Pay 900\r\n--b--\r\n",
                        digest));
    mail = to_internet(rig, rig->apdus->content);
    assert_int_equal(mail->part_count, 2);
    expect_within(rig_read(rig, &mail->parts->text), "Pay 100");
}

static void files_keep_the_parameters_that_they_need(void **state)
{
    expect_round_trip(
        *state, PEOPLE TYPED("multipart/mixed; boundary=b", "--b\r\n\r\nSee")
                    FILE_PART("text/calendar; method=REQUEST", "=a.ics", "YQ==") "\r\n--b--\r\n");
    expect_round_trip(*state, PEOPLE "Content-Disposition: attachment; filename=a.csv\r\n" TYPED(
                                  "text/csv; charset=koi8-r", "\xfa;5"));
    expect_within(((struct rig *)*state)->mails->data, "text/csv; charset=koi8-r");
}

static void a_type_that_no_name_tells_comes_back(void **state)
{
    struct rig *rig = *state;

    expect_round_trip(rig, PEOPLE TYPED("multipart/mixed; boundary=b", "--b\r\n\r\nSee")
                               FILE_PART("text/plain", "=Makefile", "YQ==")
                                   FILE_PART("image/vnd.dwg", "=plan.dwg", "YQ==") "\r\n--b--\r\n");
    expect_text(to_x400(rig, PEOPLE TYPED("image/jpg", "x")).parts[1].about.name, "part-2.jpg");
}

static void a_name_that_may_be_a_path_comes_back_as_written(void **state)
{
#define WITH_NAME(name)                                                                            \
    PEOPLE "Content-Disposition: attachment; filename=\"" name "\"\r\n" TYPED("image/png", "x")
    struct rig *rig = *state;

    expect_text(to_x400(rig, WITH_NAME("Plan 12\\2026.png")).parts[1].about.name, "2026.png");
    expect_round_trip(rig, WITH_NAME("Plan 12\\2026.png"));
    expect_round_trip(rig, WITH_NAME("Plan 12/2026.png"));
    to_x400(rig, WITH_NAME("a/../../b.png"));
    assert_string_equal(mime_file_name(to_internet(rig, rig->apdus->content)), "b.png");
}

static void a_footer_behind_base64_comes_back(void **state)
{
    struct rig *rig = *state;
    const struct mime_entity *mail;

    to_x400(rig, PEOPLE
            "Content-Transfer-Encoding: base64\r\n" TYPED("text/html", "Q2F0\r\n\r\nThe list."));
    mail = to_internet(rig, rig->apdus->content);
    assert_int_equal(mail->part_count, 2);
    expect_part(rig, mail->parts, "text/html", NULL, SLICE_LIT("Cat"));
    expect_part(rig, &mail->parts[1], "text/plain", NULL, SLICE_LIT("The list."));

    to_x400(rig, PEOPLE "Content-Transfer-Encoding: base64\r\n" TYPED("text/plain; charset=utf-8",
                                                                      "w6T/\r\n\r\nThe list."));
    mail = to_internet(rig, rig->apdus->content);
    assert_int_equal(mail->part_count, 2);
    expect_part(rig, &mail->parts[1], "text/plain", NULL, SLICE_LIT("The list."));
}

static void two_references_fields_leave_as_one(void **state)
{
    struct rig *rig = *state;

    to_x400(rig, PEOPLE "References: <1@a.example>\r\n"
                        "References: <1@a.example>, <2@a.example> <3\r\n\r\nx");
    expect_field(to_internet(rig, rig->apdus->content), "References",
                 "<1@a.example> <2@a.example>");
}

static void mail_comes_back_through_a_system_of_1984(void **state)
{
    struct rig *rig = *state;
    const struct mime_entity *mail;
    struct ipm_converted old;
    struct ipm_source content;

    to_x400(rig, with_files);
    assert_int_equal(ipm_convert(rig_source(rig, rig->apdus->content),
                                 &(struct ipm_target){.to_1984 = true}, &rig->arena, &old),
                     X4_OK);
    assert_int_equal(ipm_pieces_source(&old.content, &content), X4_OK);
    mail = to_internet(rig, rig_read(rig, &content));
    expect_field(mail, "Keywords", "one, two");
    assert_int_equal(mail->part_count, 6);
    expect_part(rig, mail->parts, "text/plain", NULL, SLICE_LIT("Grüß \r\n.\r\n"));
    expect_octets(rig_read(rig, &mail->parts[1].body), SLICE_LIT("%PDF\0\xff"));
}

/* Under whichever tag they stand. */
static void expect_same_id(const struct ipm_identifier *got, const struct ipm_identifier *sent)
{
    assert_non_null(got);
    expect_octets(slice_from(got->raw, 1), slice_from(sent->raw, 1));
}

static struct ipm_opened sent_ipm(struct outgoing *o)
{
    struct ipm_opened ipm;

    assert_int_equal(ipm_open_slice(outgoing_content(o), &o->rig->arena, &ipm), X4_OK);
    return ipm;
}

static void a_message_comes_back_with_its_heading_and_parts(void **state)
{
    const struct ipm_person max = {.address = "S=Max; OU1=a b; " WORKS,
                                   .free_form_name = "Müller, Max"};
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, NULL);
    const struct ipm_recipient_specifier *to, *cc;
    struct ipm_opened sent, got;

    o.ipm.this_ipm = (struct ipm_id){.address = ANN, .local = "3 (three)"};
    o.ipm.in_reply_to = (struct ipm_id){.address = max.address, .local = "2"};
    o.ipm.related = (struct ipm_ids){&(struct ipm_id){.local = "1"}, 1};
    o.ipm.cc = (struct ipm_people){&max, 1};
    o.ipm.subject = "Привет,  März";
    outgoing_add(&o, TEXT("Grüße \r\n"));
    outgoing_add(&o, TEXT("Привет"));
    outgoing_add(&o, PART(IPM_PART_OTHER, "\xa6\5\x31\0\x15\1x"));
    for (size_t i = 0; i < 5; i++)
        outgoing_add(&o, (struct ipm_new_part){.kind = IPM_PART_FILE,
                                               .name = PRINTF("Ü %zu.txt", i),
                                               .data = repeated(rig, "\xff\n\r", i * 11111)});
    sent = sent_ipm(&o);
    outgoing_send(&o);
    got = to_x400(rig, last_mail(rig));

    to = got.heading->primary_recipients.items;
    cc = got.heading->copy_recipients.items;
    expect_name(rig, got.heading->originator->formal_name, ANN);
    expect_name(rig, to->recipient.formal_name, OUTSIDE("jo"));
    expect_name(rig, cc->recipient.formal_name, max.address);
    expect_text(cc->recipient.free_form_name, "M\xc8uller, Max");
    assert_string_equal(got.subject, o.ipm.subject);
    expect_same_id(&got.heading->this_ipm, &sent.heading->this_ipm);
    expect_same_id(got.heading->replied_to_ipm, sent.heading->replied_to_ipm);
    expect_same_id(got.heading->related_ipms.items, sent.heading->related_ipms.items);
    assert_int_equal(got.part_count, sent.part_count);
    for (size_t i = 0; i < sent.part_count; i++) {
        assert_string_equal(got.parts[i].about.type, sent.parts[i].about.type);
        expect_octets(got.parts[i].about.name, sent.parts[i].about.name);
        expect_octets(rig_read(rig, &got.parts[i].data), rig_read(rig, &sent.parts[i].data));
    }
}

/* Each side answers five times, as its programs do. Q275504: a long subject grew blanks. */
static void expect_one_thread(struct rig *rig, int id_len)
{
    const char *subject = PRINTF("%send", repeated(rig, "long subject ", 23).p);
    const char *thread = "", *reply_fields = "";
    struct ipm_opened answer = {0};
    struct ipm_id related[10];

    for (int round = 0; round <= 5; round++) {
        const char *id = PRINTF("<%0*d@example.org>", id_len - 12, round);
        const struct ipm_opened got =
            to_x400(rig, PRINTF(PEOPLE "Message-ID: %s\r\nSubject: %s\r\n%s\r\ntext\r\n", id,
                                subject, reply_fields));
        const struct ber_list *earlier = &got.heading->related_ipms;
        struct outgoing o = outgoing_new(rig, NULL);
        const struct mime_entity *mail;

        if (round)
            expect_same_id(got.heading->replied_to_ipm, &answer.heading->this_ipm);
        assert_in_range(earlier->count, 0, COUNT(related));
        for (size_t i = 0; i < earlier->count; i++)
            related[i] = (struct ipm_id){.tlv = BER_ITEM(*earlier, struct ipm_identifier, i)->raw};
        o.ipm.related = (struct ipm_ids){related, earlier->count};
        o.ipm.this_ipm = (struct ipm_id){.address = round % 3 ? ANN : NULL,
                                         .local = PRINTF("no%c%d", round % 2 ? ' ' : '-', round)};
        o.ipm.in_reply_to.tlv = got.heading->this_ipm.raw;
        o.ipm.subject = got.subject;
        answer = sent_ipm(&o);
        mail = outgoing_send(&o);
        thread = PRINTF("%s %s", thread, id);
        expect_field(mail, "In-Reply-To", id);
        expect_field(mail, "References", thread + 1);
        expect_field(mail, "Subject", PRINTF("%.256s", subject)); /* all that X.420 holds */
        id = mime_find_raw(mail, "Message-ID");
        thread = PRINTF("%s %s", thread, id);
        reply_fields = PRINTF("In-Reply-To: %s\r\nReferences:%s\r\n", id, thread);
    }
}

static void replies_stay_one_thread_with_identifiers_of_any_length(void **state)
{
    static const int lengths[] = {20, 62, 63, 90, 900};
    struct rig *rig = *state;

    for (size_t i = 0; i < 2 * COUNT(lengths); i++) {
        rig->settings.no_extra_fields = i % 2;
        rig->rows = NULL;
        expect_one_thread(rig, lengths[i / 2]);
    }
}

static void display_names_come_back_whole(void **state)
{
    struct rig *rig = *state;

    expect_round_trip(rig, PRINTF("From: =?utf-8?b?0K/QvQ==?= <" JO ">\r\n"
                                  "Sender: 山田 <y_y@example.org>\r\n"
                                  "To: a@example.org, Ян <b@example.org>, Cy <c@example.org>\r\n"
                                  "Cc: \"Long, %070d\" <d@example.org>\r\n\r\nx",
                                  0));
}

static void a_strict_gateway_keeps_the_parameters_of_multiparts(void **state)
{
    struct rig *rig = *state;

    rig->settings.strict = true;
    expect_round_trip(
        rig,
        PEOPLE "Content-Type: multipart/mixed; x*=utf-8''%D0%AF; boundary=b\r\n"
               "\r\n--b\r\n\r\ntext\r\n--b\r\n"
               "Content-Type: multipart/related; boundary=r; start=\"<2@x>\"; type=\"text/xml\"\r\n"
               "\r\n--r\r\nContent-Type: image/png\r\n\r\nPNG"
               "\r\n--r\r\nContent-Type: text/xml\r\nContent-ID: <2@x>\r\n\r\n<a/>"
               "\r\n--r--\r\n--b--\r\n");
}

static void expect_author(const struct mime_entity *mail, const char *shown)
{
    const struct mime_mailbox *from = mime_find_mailbox(mail, "From");

    assert_string_equal(from->address, POSTMASTER);
    assert_true(slice_has_prefix(slice_str(from->name), shown));
}

static void only_mail_that_came_in_leaves_with_a_verified_author(void **state)
{
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, rig_message(rig, OUTSIDE("jo"), OUTSIDE("kim"), NULL));
    struct ipm_person author = {.address = OUTSIDE("author")};

    to_x400(rig, "From: author@example.org\r\nTo: boss@example.org\r\n\r\nx");
    o.ipm.originator = NULL;
    expect_author(outgoing_send(&o), "jo at example.org");
    o.ipm.originator = &author;
    expect_author(outgoing_send(&o), "Unverified: author at example.org");
    expect_field(outgoing_send(&o), "Reply-To", "author@example.org");
    o.envelope->identifier = rig->apdus->apdu.message.envelope.identifier;
    expect_author(outgoing_send(&o), "author at example.org");
    author.address = OUTSIDE("boss");
    expect_author(outgoing_send(&o), "Unverified: boss at example.org");
}

static void a_reply_that_names_only_its_parent_gets_the_thread(void **state)
{
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, NULL);
    const char *references;

    to_x400(rig, "Message-ID: <2@x>\r\nIn-Reply-To: <1@x>\r\n\r\nx");
    o.ipm.in_reply_to.local = "2(a)x";
    expect_field(outgoing_send(&o), "References", "<1@x> <2@x>");

    to_x400(rig, PRINTF("Message-ID: <9@x>\r\nReferences: <1@x> <2@x>%s <8@x>\r\n\r\nx",
                        repeated(rig, " <5@x>", 5000).p));
    o.ipm.in_reply_to.local = "9(a)x";
    references = mime_find_raw(outgoing_send(&o), "References");
    expect_within(slice_str(references), "<1@x> <5@x>");
    expect_within(slice_str(references), "<5@x> <8@x> <9@x>");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(mail_comes_back_with_its_fields_and_files),
        RIG_TEST(lines_of_any_length_come_back),
        RIG_TEST(a_strict_gateway_keeps_the_structure),
        RIG_TEST(a_letter_leaves_as_it_came),
        RIG_TEST(mail_signed_with_8_bits_leaves_as_a_file),
        RIG_TEST(an_invitation_leaves_as_an_alternative),
        RIG_TEST(the_remark_on_an_alternative_stays_behind),
        RIG_TEST(words_that_look_like_ours_stay),
        RIG_TEST(an_edited_rendition_is_not_left_out),
        RIG_TEST(only_the_gateway_says_what_is_an_original),
        RIG_TEST(files_keep_the_parameters_that_they_need),
        RIG_TEST(a_type_that_no_name_tells_comes_back),
        RIG_TEST(a_name_that_may_be_a_path_comes_back_as_written),
        RIG_TEST(a_footer_behind_base64_comes_back),
        RIG_TEST(two_references_fields_leave_as_one),
        RIG_TEST(mail_comes_back_through_a_system_of_1984),
        RIG_TEST(a_message_comes_back_with_its_heading_and_parts),
        RIG_TEST(replies_stay_one_thread_with_identifiers_of_any_length),
        RIG_TEST(display_names_come_back_whole),
        RIG_TEST(a_strict_gateway_keeps_the_parameters_of_multiparts),
        RIG_TEST(only_mail_that_came_in_leaves_with_a_verified_author),
        RIG_TEST(a_reply_that_names_only_its_parent_gets_the_thread),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
