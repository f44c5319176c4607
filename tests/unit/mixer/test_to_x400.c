/* SPDX-License-Identifier: Apache-2.0 */
/* Envelope, heading, copies and verdicts of an Internet message. */
#include "inbound.h"

#include "mts/amend.h"

#define BOB      "Bob.Hidden@works.acme.example.com"
#define EVE      "Eve.Secret@works.acme.example.com"
#define DATE     "Fri, 18 Dec 2026 09:00:00 +0100"
#define RECEIVED "Received: from a by mx.example.com (Postfix); " DATE "\r\n"
#define RECEIPT  "Disposition-Notification-To: Jo <" JO ">\r\n"

#define RECIPIENT(list, i) BER_ITEM(list, struct ipm_recipient_specifier, i)

static const struct mts_envelope *p1(const struct rig *rig, size_t i)
{
    assert_true(i < rig->apdu_count);
    return &rig->apdus[i].apdu.message.envelope;
}

static const struct mts_envelope *send_with(struct rig *rig, const struct smtp_envelope *smtp,
                                            const char *message)
{
    assert_int_equal(rig_to_x400(rig, smtp, slice_str(message)), X4_OK);
    return p1(rig, 0);
}

static unsigned originator_bits(const struct mts_envelope *envelope, size_t i)
{
    return mts_first_bits(&BER_ITEM(envelope->recipients, struct mts_recipient, i)->indicators) &
           0x18u;
}

static const char *listed(struct rig *rig, const char *message)
{
    return joined(rig, convert(rig, message).extensions.fields);
}

/* ---- envelope -------------------------------------------------------------------------------- */

static void a_repeated_mail_has_the_same_octets(void **state)
{
    struct rig *rig = *state;
    struct rig_apdu first;

    post(rig, RECEIVED "\r\nx");
    first = rig->apdus[0];
    rig->mixer.now_ms += 3600000;
    rig->rows = NULL;
    post(rig, RECEIVED "\r\nx");
    assert_true(slice_eq(first.apdu.raw, rig->apdus[0].apdu.raw));
    assert_true(slice_eq(first.content, rig->apdus[0].content));
    post(rig, RECEIVED "\r\ny");
    assert_false(
        mts_identifier_equal(&first.apdu.message.envelope.identifier, &p1(rig, 0)->identifier));
}

/* Q258999, Q238498: the null sender asks for nothing. */
static void parameters_of_smtp_reach_the_envelope(void **state)
{
    struct rig *rig = *state;
    struct smtp_envelope *smtp = rig_envelope(rig, JO, ANN, BOB, EVE, NULL);
    const struct mts_envelope *e =
        send_with(rig, smtp, "Subject: Café @ nine, as always\r\nPrecedence: bulk\r\n");

    expect_text(e->content_identifier, "Cafe ? nine, ...");
    expect_within(mts_extension_find(&e->extensions, MTS_EXT_CONTENT_CORRELATOR)->value,
                  "Subject: =?");
    assert_int_equal(e->priority, MTS_NON_URGENT);
    assert_int_equal(mts_first_bits(&e->indicators), 0x20);
    assert_int_equal(send_with(rig, smtp, "X-Priority: 1\r\n")->priority, MTS_NORMAL);
    assert_int_equal(send_with(rig, smtp, "Priority: urgent\r\n")->priority, MTS_URGENT);

    smtp->recipients[0].notify = SMTP_NOTIFY_NEVER;
    smtp->recipients[1].notify = SMTP_NOTIFY_SUCCESS;
    smtp->ret = SMTP_RET_FULL;
    smtp->envid = "order 7";
    smtp->has_priority = true;
    smtp->priority = -4;
    e = send_with(
        rig, smtp,
        "Priority: urgent\r\nConversion: Prohibited\r\nConversion-With-Loss: Prohibited\r\n");
    assert_int_equal(e->priority, MTS_NON_URGENT);
    assert_int_equal(mts_first_bits(&e->indicators), 0x70);
    assert_int_equal(mts_extension_enum(&e->extensions, MTS_EXT_CONVERSION_WITH_LOSS_PROHIBITED),
                     1);
    expect_within(e->raw, "SMTP/NOTARY ENVID: order 7");
    assert_int_equal(originator_bits(e, 0), 0);
    assert_int_equal(originator_bits(e, 1), 0x10);
    assert_int_equal(originator_bits(e, 2), 0x08);

    smtp->reverse_path = "";
    e = send_with(rig, smtp, "\r\n");
    expect_name(rig, &e->originator, "S=Mailer-Daemon; " RIG_GATEWAY);
    assert_int_equal(originator_bits(e, 1) | originator_bits(e, 2), 0);
}

/* Q147093 */
static void a_bad_recipient_fails_alone(void **state)
{
    struct rig *rig = *state;

    assert_int_equal(
        send_with(rig, rig_envelope(rig, JO, ANN, "jörg@" RIG_DOMAIN, BOB, NULL), "\r\n")
            ->recipients.count,
        2);
    assert_int_equal(rig->apdus[0].covers[1], 2);
    expect_verdict(rig, 0, "250 2.0.0");
    expect_verdict(rig, 1, "550 5.6.7");
    expect_verdict(rig, 2, "250 2.0.0");
}

static void size_is_a_verdict_and_a_failing_memory_an_error(void **state)
{
    struct rig *rig = *state;

    post(rig, "\r\nx");
    rig->settings.max_content = rig->apdus[0].content.len;
    (void)convert(rig, "\r\nx");
    post(rig, "\r\nxx");
    expect_verdict(rig, 0, "552 5.3.4");
    assert_int_equal(rig->apdu_count, 0);
    rig->memory_error = X4_EIO;
    assert_int_equal(
        rig_to_x400(rig, rig_envelope(rig, JO, ANN, NULL),
                    slice_str(arena_printf(&rig->arena, "Message-ID: <%090d@x>\r\n", 1))),
        X4_EIO);
}

static void trace_has_the_date_and_on_request_the_hosts(void **state)
{
    static const char message[] = RECEIVED "Received: junk\r\nReceived: by first; " DATE
                                           "\r\nDate: 17 Dec 2026 23:00 -0500\r\n";
    struct rig *rig = *state;
    struct ber_list hosts;

    post(rig, message);
    assert_int_equal(p1(rig, 0)->trace.count, 1);
    expect_text(BER_ITEM(p1(rig, 0)->trace, struct mts_trace_element, 0)->info.arrival_time,
                "261217230000-0500");
    assert_int_equal(mts_internal_trace(&p1(rig, 0)->extensions, &rig->arena, NULL).count, 1);
    rig->settings.full_trace = true;
    post(rig, message);
    hosts = mts_internal_trace(&p1(rig, 0)->extensions, &rig->arena, NULL);
    assert_int_equal(hosts.count, 3);
    expect_text(BER_ITEM(hosts, struct mts_trace_element, 0)->mta_name, "smtp:first");
    expect_text(BER_ITEM(hosts, struct mts_trace_element, 1)->mta_name, "smtp:mx.example.com");
}

/* Q262124: each side forwards to the other, and no field list helps to count. */
static void a_loop_ends_after_five_passes(void **state)
{
    struct rig *rig = *state;
    const char *message = "From: " JO "\r\n\r\nx\r\n";

    rig->settings.no_extra_fields = true;
    for (int pass = 0; pass < 5; pass++) {
        struct mts_apdu *back =
            rig_message(rig, "S=Smith; P=Acme; A=NetOne; C=XA",
                        "DDA:RFC-822=jo.stone(a)example.org; " RIG_GATEWAY, NULL);

        (void)convert(rig, message);
        back->message.envelope.trace = p1(rig, 0)->trace;
        assert_int_equal(rig_to_internet(rig, rig_recode(rig, back), rig->apdus[0].content), X4_OK);
        assert_int_equal(rig->mail_count, 1);
        message = arena_str(&rig->arena, rig->mails[0].data);
    }
    post(rig, message);
    expect_verdict(rig, 0, "554 5.4.6");
    assert_int_equal(rig->apdu_count, 0);
}

static void only_a_list_can_claim_an_expansion(void **state)
{
    static const char message[] = "DL-Expansion-History: List <" BOB "> ; " DATE
                                  ";\r\nDL-Expansion-History: " EVE "; " DATE ";\r\n";
    struct rig *rig = *state;
    const struct mts_envelope *e = send_with(rig, rig_envelope(rig, BOB, ANN, NULL), message);
    struct ber_list lists;

    assert_int_equal(
        mts_extension_get(&e->extensions, MTS_EXT_DL_EXPANSION_HISTORY, &rig->arena, &lists),
        X4_OK);
    assert_int_equal(lists.count, 2);
    expect_within(BER_ITEM(lists, struct mts_dl_expansion, 0)->raw, "Secret");
    post(rig, message);
    assert_null(mts_extension_find(&p1(rig, 0)->extensions, MTS_EXT_DL_EXPANSION_HISTORY));
}

/* ---- heading --------------------------------------------------------------------------------- */

static bool shows(const struct rig_apdu *copy, const char *name)
{
    return slice_find(copy->content, slice_str(name)) ||
           slice_find(copy->apdu.raw, slice_str(name));
}

/* Q161943 */
static void blind_recipients_see_only_themselves(void **state)
{
    struct rig *rig = *state;

    rig->settings.strict = true;
    send_with(rig, rig_envelope(rig, JO, BOB, ANN, EVE, NULL),
              "To: " ANN "\r\nBcc: Боб <" BOB ">, " EVE ", Far@example.net\r\nResent-Bcc: " BOB
              "\r\n");
    assert_int_equal(rig->apdu_count, 3);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(rig->apdus[i].cover_count, 1);
        assert_int_equal(open_copy(rig, i).heading->blind_copy_recipients.count, i > 0);
        assert_int_equal(open_copy(rig, i).extensions.fields.count, 0);
        assert_int_equal(shows(&rig->apdus[i], "Hidden"), rig->apdus[i].covers[0] == 0);
        assert_int_equal(shows(&rig->apdus[i], "Secret"), rig->apdus[i].covers[0] == 2);
        assert_false(shows(&rig->apdus[i], "Far"));
        assert_false(
            mts_identifier_equal(&p1(rig, i)->identifier, &p1(rig, (i + 1) % 3)->identifier));
    }
}

static void a_doubtful_file_name_comes_along(void **state)
{
    struct rig *rig = *state;
    const struct ipm_opened ipm =
        convert(rig, "Content-Type: application/pdf; name*=x-nobody''%E4.pdf\r\n\r\nx");

    assert_true(slice_eq(ipm.parts[ipm.part_count - 1].about.name, SLICE_LIT("ä.pdf")));
    assert_non_null(slice_find(rig->apdus[0].content, SLICE_LIT("name*=x-nobody''%E4.pdf")));
}

static void doubtful_fields_come_along(void **state)
{
    struct rig *rig = *state;
    const struct ipm_opened ipm = convert(rig, "Subject: =?x-nobody?q?K=E4se?=\r\n"
                                               "From: Mu\u0308ller <" JO ">\r\n\r\nx");

    assert_string_equal(ipm.subject, "Käse");
    assert_string_equal(joined(rig, ipm.extensions.fields), "Subject: =?x-nobody?q?K=E4se?=|");
    assert_true(slice_eq(ipm.heading->originator->free_form_name, SLICE_LIT("M\xc8uller")));
}

static void a_thousand_blind_recipients_are_few_copies(void **state)
{
    struct rig *rig = *state;
    struct smtp_envelope smtp = {.reverse_path = JO, .recipient_count = 1000};
    struct buf message;

    buf_init(&message, 100000);
    smtp.recipients = rig_array(rig, smtp.recipient_count, sizeof(*smtp.recipients));
    for (size_t i = 0; i < smtp.recipient_count; i++) {
        smtp.recipients[i].address = arena_printf(&rig->arena, "u%zu@acme.example.com", i);
        buf_printf(&message, "Bcc: %s\r\n", smtp.recipients[i].address);
    }
    assert_int_equal(rig_to_x400(rig, &smtp, rig_keep(rig, &message)), X4_OK);
    assert_int_equal(rig->apdu_count, 11);
    assert_int_equal(rig->apdus[0].cover_count, 990);
    assert_int_equal(open_copy(rig, 0).heading->blind_copy_recipients.count, 0);
}

static unsigned requests(struct rig *rig, const char *message)
{
    return mts_first_bits(
        &RECIPIENT(convert(rig, message).heading->primary_recipients, 0)->notification_requests);
}

/* Q152949, Q149029: a receipt is no delivery report. Q136786: none for mailing lists. */
static void receipts_are_asked_of_this_envelope_for_its_sender(void **state)
{
    struct rig *rig = *state;

    assert_int_equal(requests(rig, RECEIPT "To: /G=ann/S=SMITH/O=works/@acme.example.com\r\n"),
                     0xc0);
    assert_int_equal(originator_bits(p1(rig, 0), 0), 0x08);
    assert_int_equal(requests(rig, RECEIPT "To: " BOB "\r\n"), 0);
    assert_int_equal(requests(rig, RECEIPT "Precedence: list\r\nTo: " ANN "\r\n"), 0);
    assert_int_equal(requests(rig, "Disposition-Notification-To: x@example.org\r\nTo: " ANN "\r\n"),
                     0);
    assert_int_equal(requests(rig, RECEIPT "Content-Type: multipart/report; boundary=b\r\nTo: " ANN
                                           "\r\n\r\n--b\r\n\r\nx\r\n"),
                     0);
    assert_int_equal(requests(rig, "Return-Receipt-To: " JO "\r\nTo: " ANN "\r\n"), 0);
}

/* Q255019: To is mapped as RCPT is. Q112039, Q115349: a formal name for all. Q194548: 64 octets. */
static void people_can_be_answered(void **state)
{
    struct rig *rig = *state;
    const struct ipm_heading *h =
        convert(rig,
                arena_printf(&rig->arena,
                             "To: Team: " ANN ", Иван <ivan@example.net>;\r\nTo: jörg@example.net, "
                             "%063dä <l@example.net>\r\nReply-To: nobody:;\r\n",
                             0))
            .heading;
    const char *const names[] = {"Team", NULL, "ivan", "jörg@example.net",
                                 arena_printf(&rig->arena, "%063d", 0)};

    assert_int_equal(h->primary_recipients.count, 5);
    for (size_t i = 0; i < 5; i++) {
        const struct ipm_or_descriptor *person = &RECIPIENT(h->primary_recipients, i)->recipient;

        expect_text(teletex(rig, person->free_form_name), names[i]);
        assert_int_equal(person->formal_name != NULL, i != 0 && i != 3);
    }
    assert_true(slice_eq(RECIPIENT(h->primary_recipients, 1)->recipient.formal_name->raw,
                         BER_ITEM(p1(rig, 0)->recipients, struct mts_recipient, 0)->name.raw));
    assert_null(h->reply_recipients.items);
    assert_null(h->blind_copy_recipients.items);
    assert_null(h->related_ipms.items);
    assert_true(slice_eq(h->originator->formal_name->raw, p1(rig, 0)->originator.raw));
}

/* Q194651: an empty subject is none. */
static void subjects_are_whole_or_absent(void **state)
{
    struct rig *rig = *state;
    const char *longest = arena_printf(&rig->arena, "Subject: %0257d", 0);

    expect_text(convert(rig, "Subject: \r\n").heading->subject, NULL);
    assert_string_equal(convert(rig, "Subject: Привет\r\n").subject, "Привет");
    expect_within(slice_str(listed(rig, arena_printf(&rig->arena, "%s\r\n", longest))), longest);
}

static void threads_keep_their_newest_references(void **state)
{
    struct rig *rig = *state;
    const char *references = "References:";
    const struct ipm_heading *h;

    for (int i = 1; i <= 25; i++)
        references = arena_printf(&rig->arena, "%s <%d@x>\r\n", references, i);
    h = convert(rig, arena_printf(&rig->arena, "%sIn-Reply-To: Jo's note <25@x>\r\n", references))
            .heading;
    expect_text(h->replied_to_ipm->user_relative_identifier, "25(a)x");
    assert_int_equal(h->related_ipms.count, 20);
    expect_text(BER_ITEM(h->related_ipms, struct ipm_identifier, 0)->user_relative_identifier,
                "6(a)x");
    expect_within(rig->apdus[0].content, "References: <1@x> <2@x>");
    h = convert(rig, "Message-ID: bare@x\r\nReferences: <1@x>\r\nIn-Reply-To: <1@x> <2@x>\r\n")
            .heading;
    expect_text(h->this_ipm.user_relative_identifier, "bare(a)x");
    assert_null(h->replied_to_ipm);
    assert_int_equal(h->related_ipms.count, 2);
}

static void small_fields_are_mapped(void **state)
{
    struct rig *rig = *state;
    const struct ipm_opened ipm =
        convert(rig, "X-Priority: 5 (Lowest)\r\nAutoforwarded: TRUE\r\nIncomplete-Copy:\r\n"
                     "Auto-Submitted: auto-replied; x=y\r\nContent-Language: de-CH, haw, "
                     "en\r\nExpiry-Date: soon\r\n");

    assert_int_equal(ipm.heading->importance, IPM_IMPORTANCE_LOW);
    assert_true(ipm.heading->auto_forwarded && ipm.extensions.incomplete_copy);
    assert_int_equal(ipm.extensions.auto_submitted, IPM_AUTO_REPLIED);
    assert_string_equal(joined(rig, ipm.extensions.languages), "de|en|");
    assert_string_equal(joined(rig, ipm.extensions.fields),
                        "Content-Language: de-CH, haw, en|Expiry-Date: soon|");
    /* As a UTCTime it would be read as 1975, and the message would have expired. */
    assert_string_equal(listed(rig, RECEIVED "Expires: 1 Jan 2075 00:00 +0000\r\n"),
                        "Expires: 1 Jan 2075 00:00 +0000|");
}

/* Q161948: it can be switched off. */
static void the_field_list_has_what_is_set(void **state)
{
    static const char message[] = RECEIVED
        "Authentication-Results: mx; spf=pass\r\nAuthentication-Results: mx.other; spf=pass\r\n"
        "DKIM-Signature: v=1\r\nX400-Originator: x\r\nList-Id: <l>\r\nX-Own: 1\r\n";
    struct rig *rig = *state;

    assert_string_equal(listed(rig, message), "List-Id: <l>|");
    assert_string_equal(
        listed(rig, "MMHS-Primary-Precedence: 4\r\nX-Protective-Marking: SEC=SECRET\r\n"),
        "MMHS-Primary-Precedence: 4|X-Protective-Marking: SEC=SECRET|");
    rig->settings.strict = true;
    rig->settings.authentication_host = "mx";
    assert_string_equal(listed(rig, message),
                        "Authentication-Results: mx; spf=pass|List-Id: <l>|X-Own: 1|");
    rig->settings.no_extra_fields = true;
    assert_string_equal(listed(rig, message), "");
    assert_int_equal(p1(rig, 0)->content_type.built_in, 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(a_repeated_mail_has_the_same_octets),
        RIG_TEST(parameters_of_smtp_reach_the_envelope),
        RIG_TEST(a_bad_recipient_fails_alone),
        RIG_TEST(size_is_a_verdict_and_a_failing_memory_an_error),
        RIG_TEST(trace_has_the_date_and_on_request_the_hosts),
        RIG_TEST(a_loop_ends_after_five_passes),
        RIG_TEST(only_a_list_can_claim_an_expansion),
        RIG_TEST(blind_recipients_see_only_themselves),
        RIG_TEST(a_thousand_blind_recipients_are_few_copies),
        RIG_TEST(doubtful_fields_come_along),
        RIG_TEST(a_doubtful_file_name_comes_along),
        RIG_TEST(receipts_are_asked_of_this_envelope_for_its_sender),
        RIG_TEST(people_can_be_answered),
        RIG_TEST(subjects_are_whole_or_absent),
        RIG_TEST(threads_keep_their_newest_references),
        RIG_TEST(small_fields_are_mapped),
        RIG_TEST(the_field_list_has_what_is_set),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
