/* SPDX-License-Identifier: Apache-2.0 */
/* Who an answer goes to, who stays the author, and fields that only people can read. */
#include "outgoing.h"

#include "internet/mixer/remarks.h"
#include "ipm/show/internet_mail.h"
#include "mts/amend.h"

#define JO          "jo@example.org"
#define ROBOT       "list-bounces@example.org"
#define PRINTF(...) arena_printf(&rig->arena, __VA_ARGS__)

static struct ipm_opened to_x400(struct rig *rig, const char *reverse_path, const char *mail)
{
    struct ipm_opened ipm;

    assert_int_equal(
        rig_to_x400(rig, rig_envelope(rig, reverse_path, ANN_MAIL, NULL), slice_str(mail)), X4_OK);
    assert_int_equal(rig->apdu_count, 1);
    assert_int_equal(ipm_open_slice(rig->apdus->content, &rig->arena, &ipm), X4_OK);
    return ipm;
}

/* The last message goes on to the Internet, with its identifier and originator. */
static const struct mime_entity *redirected(struct rig *rig)
{
    struct mts_apdu *apdu = rig_message(rig, ANN, OUTSIDE("kim"), NULL);

    apdu->message.envelope.identifier = rig->apdus->apdu.message.envelope.identifier;
    apdu->message.envelope.originator = rig->apdus->apdu.message.envelope.originator;
    assert_int_equal(rig_to_internet(rig, rig_recode(rig, apdu), rig->apdus->content), X4_OK);
    assert_int_equal(rig->mail_count, 1);
    return rig_parse(rig, rig->mails->data);
}

/* An export keeps the author in From, whereas mail that is passed on is from its forwarder. */
static const struct mime_entity *exported(struct rig *rig)
{
    const struct mixer_object object = {&rig->apdus->apdu, rig_source(rig, rig->apdus->content)};
    struct mixer m = rig->mixer;

    m.is_export = true;
    buf_free(&rig->data);
    buf_init(&rig->data, 65536);
    assert_int_equal(mixer_export(&m, &object, &rig->mail_sink), X4_OK);
    return rig_parse(rig, slice_str(arena_str(&rig->arena, buf_view(&rig->data))));
}

static void answers_go_to_reply_to_or_from(void **state)
{
    static const struct {
        const char *fields, *reply_to, *answered[2];
    } cases[] = {
        {"From: " JO},
        {"From: Jo <" JO ">\r\nSender: " JO},
        {"From: " JO "\r\nSender: " ROBOT, NULL, {OUTSIDE("jo")}},
        {"From: " JO "\r\nSender: root", NULL, {OUTSIDE("jo")}},
        {"From: " JO "\r\nSender: " ROBOT "\r\nReply-To: nobody", NULL, {OUTSIDE("jo")}},
        {"From: " JO ", al@example.org", NULL, {OUTSIDE("jo"), OUTSIDE("al")}},
        {"From: " JO "\r\nSender: " ROBOT "\r\nReply-To: " JO, JO, {OUTSIDE("jo")}},
        {"From: " JO "\r\nSender: " ROBOT "\r\nReply-To: al@example.org",
         "al@example.org",
         {OUTSIDE("al")}},
    };
    struct rig *rig = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct ber_list named =
            to_x400(rig, ROBOT, PRINTF("%s\r\n\r\nx", cases[i].fields)).heading->reply_recipients;

        assert_int_equal(named.count, !!cases[i].answered[0] + !!cases[i].answered[1]);
        for (size_t k = 0; k < named.count; k++)
            expect_name(rig, BER_ITEM(named, struct ipm_or_descriptor, k)->formal_name,
                        cases[i].answered[k]);
        expect_field(exported(rig), "Reply-To", cases[i].reply_to);
        assert_string_equal(mime_find_mailbox(redirected(rig), "Reply-To")->address,
                            cases[i].reply_to ? cases[i].reply_to : JO);
    }
}

static void from_stays_from(void **state)
{
#define REPORT                                                                                     \
    "Content-Type: multipart/report; boundary=b\r\n\r\n--b\r\n"                                    \
    "Content-Type: message/delivery-status\r\n\r\nAction: unheard of\r\n--b--\r\n"
    static const char *const cases[][3] = {
        {"", JO, "Auto-Submitted: auto-replied\r\n\r\nAway"},
        {"", JO, REPORT},
        {ROBOT, JO, REPORT},
        {ROBOT, "\"jo\"@example.org", "\r\nx"},
        {ROBOT, "jo..@example.org", "\r\nx"},
    };
    struct rig *rig = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct mime_entity *mail;

        to_x400(rig, cases[i][0], PRINTF("From: %s\r\n%s", cases[i][1], cases[i][2]));
        mail = exported(rig);
        expect_within(slice_str(mime_find_raw(mail, "From")), "jo");
        expect_field(mail, "Reply-To", NULL);
        expect_within(slice_str(mime_find_raw(redirected(rig), "From")), "jo");
        assert_string_equal(rig->mails->envelope.reverse_path,
                            *cases[i][0] ? "postmaster@" RIG_DOMAIN : "");
    }
}

static void what_cannot_be_read_is_carried(void **state)
{
    static const char *const fields[] = {
        "Cc: a@example.org, \"Al <al@example.org>\"",
        "Cc: al@",
        "Reply-To: the secretariat",
        "Sender: a@example.org, b@example.org",
        "Date: last Tuesday",
        "In-Reply-To: your letter of 1 May",
        "References: <1@example.org> 2@example.org",
        "Importance: very",
        "Sensitivity: secret",
        "Subject: second",
    };
    struct rig *rig = *state;

    for (size_t i = 0; i < COUNT(fields); i++) {
        const char *first = mime_name_in(fields[i], "Subject*") ? "Subject: first\r\n" : "";
        const struct ipm_strings list =
            to_x400(rig, JO, PRINTF("%s%s\r\n\r\nx", first, fields[i])).extensions.fields;

        assert_true(list.count > 0);
        assert_string_equal(list.items[list.count - 1], fields[i]);
    }
    assert_int_equal(to_x400(rig, JO,
                             "Cc: a@example.org; b@example.org\r\nReferences: <1@x>, <2@x>"
                             "\r\nMessage-ID: 3@x\r\nImportance: Low\r\n\r\nx")
                         .extensions.fields.count,
                     0);
}

/* ---- what a heading cannot hold -------------------------------------------------------------- */

static void expect_free_form(struct rig *rig, const struct ipm_or_descriptor *person,
                             const char *name)
{
    expect_text(ipm_exact_name(person, &(struct ipm_mailboxes){0}, &rig->arena), name);
}

/* The body is the letter "x" and the remark, and the mail leaves with the letter alone. */
static const struct mime_entity *expect_remark(struct rig *rig, const struct ipm_opened *ipm,
                                               enum mixer_remark remark)
{
    const struct mime_entity *mail;

    assert_int_equal(ipm->part_count, 2);
    expect_text(rig_read(rig, &ipm->parts[1].data), PRINTF("%s\r\n", mixer_remark(remark)));
    mail = redirected(rig);
    expect_text(rig_read(rig, &mail->text), "x\r\n");
    return mail;
}

static void dates_come_back_as_they_were(void **state)
{
#define RECEIVED "Received: by mx.example.org; Fri, 18 Dec 2026 09:30:00 +0100\r\n"
    static const struct {
        const char *date, *in_trace;
    } cases[] = {
        {"1 Dec 2026 12:00:00 +0000", "261218093000+0100"},
        {"1 Dec 2027 12:00:00 +0000", "261218093000+0100"},
        {"Thu, 1 Jan 1970 00:00:00 +0000", "261218093000+0100"},
        {"last Tuesday", "261218093000+0100"},
        {"18 Dec 2026 12:00 JST", "261218120000+0900"},
        {"18 Dec 2026 12:00 IST", "261218120000+0000"},
        {"18 Dec 2026 12:00", "261218120000+0000"},
    };
    struct rig *rig = *state;
    struct ipm_opened ipm;

    for (size_t i = 0; i < COUNT(cases); i++) {
        ipm = to_x400(rig, JO, PRINTF(RECEIVED "Date: %s\r\n\r\nx", cases[i].date));
        expect_text(slice_str(ipm_mail_field(&ipm, "Date")), cases[i].date);
        expect_text(BER_ITEM(rig->apdus->apdu.message.envelope.trace, struct mts_trace_element, 0)
                        ->info.arrival_time,
                    cases[i].in_trace);
        expect_field(redirected(rig), "Date", cases[i].date);
    }
    ipm = to_x400(rig, JO, RECEIVED "Date: 17 Dec 2026 12:00 EST (New York)\r\n\r\nx");
    assert_int_equal(ipm.extensions.fields.count, 0);
    to_x400(rig, JO, "Reply-By: 20 Dec 2026 12:00 IST\r\n\r\nx");
    expect_field(redirected(rig), "Reply-By", "20 Dec 2026 12:00 IST");
}

static void an_author_is_reached_if_there_is_a_way(void **state)
{
    static const char *const cases[][2] = {
        {"=?utf-8?q?J=C3=B6rg_<jo@example.org>?=", OUTSIDE("jo")},
        {"\"=?utf-8?q?jo@example.org?=\"", OUTSIDE("jo")},
        {"=?utf-8?q?al@example.org?= <" JO ">", OUTSIDE("jo")},
        {"jo@bücher.example", "DDA:RFC-822=jo(a)xn--bcher-kva.example; " RIG_GATEWAY},
    };
    struct rig *rig = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct ipm_opened ipm = to_x400(rig, ROBOT, PRINTF("From: %s\r\n\r\nx", cases[i][0]));

        expect_name(rig, ipm.heading->originator->formal_name, cases[i][1]);
        assert_int_equal(ipm.part_count, 1);
        expect_field(redirected(rig), "Sender", NULL);
    }
}

static void the_robot_never_becomes_the_author(void **state)
{
#define JOERG "Jörg <jörg@example.org>"
    static const char *const further[] = {"", "Sender: " ROBOT "\r\n"};
    static const char *const forged = "From: =?utf-8?q?boss=40example.org?= :;";
    struct rig *rig = *state;
    struct outgoing o;

    for (size_t i = 0; i < COUNT(further); i++) {
        const struct ipm_opened ipm =
            to_x400(rig, ROBOT, PRINTF("From: " JOERG "\r\n%s\r\nx\r\n", further[i]));
        const struct mime_entity *mail = expect_remark(rig, &ipm, MIXER_REMARK_AUTHOR);

        assert_null(ipm.heading->originator->formal_name);
        expect_free_form(rig, ipm.heading->originator, JOERG);
        expect_field(mail, "Reply-To", JOERG " :;");
        expect_field(exported(rig), "From", JOERG " :;");
        expect_field(exported(rig), "Sender", ROBOT);
    }
    to_x400(rig, ROBOT, "From: " JO ", " JOERG "\r\nSender: " ROBOT "\r\n\r\nx");
    expect_field(exported(rig), "From", JO ", " JOERG " :;");

    o = outgoing_new(rig, NULL);
    o.ipm.originator = &(struct ipm_person){.free_form_name = "Ann"};
    o.ipm.extensions.fields = (struct ipm_strings){&forged, 1};
    expect_field(outgoing_send(&o), "From", "Ann <" ANN_MAIL ">");
}

static void a_reply_address_beyond_ascii_is_told_of(void **state)
{
    struct rig *rig = *state;
    const struct ipm_opened ipm =
        to_x400(rig, JO, "From: " JO "\r\nReply-To: jörg@example.org\r\n\r\nx\r\n");

    expect_field(expect_remark(rig, &ipm, MIXER_REMARK_REPLY_TO), "Reply-To",
                 "jörg@example.org :;");
}

static void a_name_has_substitutes_and_comes_back(void **state)
{
    static const char *const cases[][2] = {
        {"Ștefan Popescu", "Stefan Popescu"},
        {"Nguyễn Văn An", "Nguyên Văn An"},
        {"Acme™ Shop 🎉", "Acme(TM) Shop"},
        {"Anna Müller (Анна)", "Anna Müller"},
        {"Иван Петров", "jo"},
    };
    struct rig *rig = *state;

    for (size_t i = 0; i < COUNT(cases); i++) {
        const char *mailbox = PRINTF("%s <" JO ">", cases[i][0]);
        const struct ipm_opened ipm =
            to_x400(rig, JO, PRINTF("From: %s\r\nCc: %s\r\n\r\nx", mailbox, mailbox));
        struct ipm_mailboxes from = ipm_mailboxes(ipm_mail_field(&ipm, "From"), &rig->arena);
        const struct mime_entity *mail = redirected(rig);

        expect_free_form(rig, ipm.heading->originator, cases[i][1]);
        expect_text(ipm_exact_name(ipm.heading->originator, &from, &rig->arena), cases[i][0]);
        expect_field(exported(rig), "From", mailbox);
        expect_field(mail, "Reply-To", mailbox);
        expect_field(mail, "Cc", mailbox);
    }
}

static void a_header_in_doubt_is_told_of(void **state)
{
#define RAW "\xd1\xf7\xb8\xf2"
    struct rig *rig = *state;
    struct ipm_opened ipm = to_x400(rig, JO, "Subject: " RAW "\r\n\r\nx\r\n");

    expect_within(slice_str(ipm_mail_field(&ipm, "Subject")), "=D1=F7=B8=F2");
    expect_within(
        slice_str(mime_find_raw(expect_remark(rig, &ipm, MIXER_REMARK_SUBJECT), "Subject")),
        "=D1=F7=B8=F2");
    ipm = to_x400(rig, JO, "From: " RAW " <" JO ">\r\n\r\nx\r\n");
    expect_within(slice_str(mime_find_raw(expect_remark(rig, &ipm, MIXER_REMARK_NAME), "Reply-To")),
                  "=D1=F7=B8=F2");
    ipm = to_x400(rig, JO, "Subject: " RAW "\r\n\r\nUNB+UNOA:1+A+B+261218:0930+1'UNZ+0+1'\r\n");
    assert_int_equal(ipm.part_count, 1);
}

static void a_receipt_that_is_wanted_elsewhere_is_carried(void **state)
{
#define WANTED "Disposition-Notification-To"
    struct rig *rig = *state;
    struct ipm_opened ipm = to_x400(rig, ROBOT, WANTED ": " JO "\r\n\r\nx");

    expect_text(slice_str(ipm_mail_field(&ipm, WANTED)), JO);
    expect_field(redirected(rig), WANTED, NULL);
    ipm = to_x400(rig, JO, WANTED ": " JO "\r\n\r\nx");
    assert_null(ipm_mail_field(&ipm, WANTED));
}

static void a_forwarded_mail_keeps_its_file_name(void **state)
{
    struct rig *rig = *state;
    const struct mime_entity *mail;

    to_x400(rig, JO,
            "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nx\r\n--b\r\n"
            "Content-Type: message/rfc822; name=\"Büro 77.eml\"\r\n\r\nSubject: "
            "s\r\n\r\ny\r\n--b--\r\n");
    mail = redirected(rig);
    assert_int_equal(mail->part_count, 2);
    expect_text(slice_str(mime_file_name(&mail->parts[1])), "Büro 77.eml");
    expect_field(mail->parts[1].parts, IPM_FORWARDED_AS_FIELD, NULL);
}

/* ---- from a gateway that does not know MIME -------------------------------------------------- */

#define WORD "=?iso-8859-1?Q?Gr=FC=DFe?="

static void expect_greetings(struct outgoing *o)
{
    const struct mime_entity *mail;

    o->ipm.subject = WORD;
    outgoing_add_ia5(o, SLICE_LIT("Gr=FC=DFe\r\n"));
    mail = outgoing_send(o);
    expect_field(mail, "Subject", "Grüße");
    expect_field(mail, "Discarded-X400-IPMS-Extensions", NULL);
    expect_text(rig_read(o->rig, &mail->text), "Grüße\r\n");
}

static void mime_in_carried_fields_is_mime_again(void **state)
{
    static struct slice lines[] = {
        {(const uint8_t *)"MIME-Version: 1.0", 17},
        {(const uint8_t *)"Content-Type: text/plain; charset=iso-8859-1", 44},
        {(const uint8_t *)"Content-Transfer-Encoding:  quoted-printable", 44},
    };
    static const char *const types[] = {"0.9.2342.234219200300.200.1", "0.9.2342.2147483647.200.1"};
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, NULL);

    outgoing_add_ia5(&o, slice_str(PRINTF("RFC-822-HEADERS:\r\n%s\r\n%s\r\n%s\r\n", lines[0].p,
                                          lines[1].p, lines[2].p)));
    expect_greetings(&o);
    for (size_t i = 0; i < COUNT(types); i++) {
        struct ipm_extension list = {0};

        assert_int_equal(ber_oid_parse(types[i], &rig->arena, &list.type), X4_OK);
        assert_int_equal(mts_encode(&ipm_type_field_list, &(struct ber_list){lines, COUNT(lines)},
                                    &rig->arena, &list.value),
                         X4_OK);
        o = outgoing_new(rig, NULL);
        o.ipm.extensions = (struct ipm_extensions){.others = &list, .other_count = 1};
        expect_greetings(&o);
    }
}

static void what_only_looks_encoded_stays_as_it_is(void **state)
{
#define HIDDEN "=?utf-8?q?=3D=3Futf-8=3Fq=3Fa=3F=3D?="
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, NULL);
    const struct mime_entity *mail;

    o.ipm.subject = WORD;
    expect_field(outgoing_send(&o), "Subject", WORD);
    to_x400(rig, JO,
            "From: " HIDDEN " <" JO ">\r\nSubject: " HIDDEN "\r\nMessage-ID: <1@x>\r\n\r\n");
    mail = redirected(rig);
    expect_field(mail, "Subject", "=?utf-8?q?a?=");
    expect_field(mail, "Reply-To", "=?utf-8?q?a?= <" JO ">");
}

/* A mail server would cut the field, and leave the name to pass for the address. */
static void an_encoded_name_cannot_push_the_address_away(void **state)
{
    struct rig *rig = *state;
    struct buf ipm;

    /* A heading with an identifier, and an originator whose name has 5,000 octets. */
    buf_init(&ipm, 8192);
    buf_slice(&ipm, SLICE_LIT("\xa0\x80\x31\x80\x6b\5\x13\3(a)\xa0\x80\x80\x82\x13\x88"));
    buf_slice(&ipm, repeated(rig, "=?a?q?b?= ", 500));
    buf_slice(&ipm, SLICE_LIT("\0\0\0\0\x30\0\0\0"));
    assert_int_equal(rig_to_internet(rig,
                                     rig_recode(rig, rig_message(rig, ANN, OUTSIDE("kim"), NULL)),
                                     buf_view(&ipm)),
                     X4_OK);
    buf_free(&ipm);
    assert_int_equal(rig->mail_count, 1);
    assert_in_range(strlen(mime_find_raw(rig_parse(rig, rig->mails->data), "From")), 1, 1000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(answers_go_to_reply_to_or_from),
        RIG_TEST(from_stays_from),
        RIG_TEST(what_cannot_be_read_is_carried),
        RIG_TEST(dates_come_back_as_they_were),
        RIG_TEST(an_author_is_reached_if_there_is_a_way),
        RIG_TEST(the_robot_never_becomes_the_author),
        RIG_TEST(a_reply_address_beyond_ascii_is_told_of),
        RIG_TEST(a_name_has_substitutes_and_comes_back),
        RIG_TEST(a_header_in_doubt_is_told_of),
        RIG_TEST(a_receipt_that_is_wanted_elsewhere_is_carried),
        RIG_TEST(a_forwarded_mail_keeps_its_file_name),
        RIG_TEST(mime_in_carried_fields_is_mime_again),
        RIG_TEST(what_only_looks_encoded_stays_as_it_is),
        RIG_TEST(an_encoded_name_cannot_push_the_address_away),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
