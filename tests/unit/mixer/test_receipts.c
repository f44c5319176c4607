/* SPDX-License-Identifier: Apache-2.0 */
/* MDNs and interpersonal notifications. */
#include "notices.h"

#include "ipm/write/write.h"

static void mdn_vectors(void **state)
{
    static const char *const names[] = {"mdn-01-displayed", "mdn-02-automatic",
                                        "mdn-04-dispatched"};
    struct rig *rig = *state;

    for (size_t n = 0; n < 3; n++) {
        json_t *vector = vector_load(names[n]), *expected = vector_at(vector, "expected/ipn");
        const char *mode = vector_text(expected, "receipt/acknowledgment-mode");
        const struct ipm_ipn *ipn;

        vector_to_x400(rig, vector);
        ipn = content_of(rig, rig->apdus).ipn;
        expect_text(ipn->subject_ipm.user_relative_identifier,
                    vector_text(expected, "subject-ipm"));
        expect_name(rig, ipn->originator->formal_name,
                    vector_text(expected, "ipn-originator/address"));
        expect_text(ipn->originator->free_form_name, "Jo Stone");
        assert_null(ipn->intended_recipient);
        assert_int_equal(ipn->choice.which, mode ? IPM_NOTIFY_RECEIPT : IPM_NOTIFY_NON_RECEIPT);
        if (!mode) {
            assert_int_equal(ipn->choice.non_receipt.reason, 1);
            continue;
        }
        expect_text(ipn->choice.receipt.receipt_time,
                    vector_text(expected, "receipt/receipt-time"));
        assert_string_equal(ipn->choice.receipt.acknowledgment_mode ? "automatic" : "manual", mode);
    }
}

static void ipn_vectors(void **state)
{
    struct rig *rig = *state;

    vector_to_internet(rig, vector_load("ipn-01-receipt"));
    vector_to_internet(rig, vector_load("ipn-02-automatic"));
    vector_to_internet(rig, vector_load("ipn-03-forwarded"));
    expect_within(rig->mails->data, "The following comment was made: on leave until Monday");
}

static void an_mdn_may_have_a_sender_and_name_its_message_in_the_header(void **state)
{
    struct rig *rig = *state;
    struct slice mdn = rig_file(rig, "mdn-01-displayed.eml");
    const struct ipm_ipn *ipn;

    mdn = replaced(rig, mdn, "Original-Message-ID", "X-Other");
    mdn = replaced(rig, mdn, "Subject:", "In-Reply-To: <D2*@MHS>\r\nSubject:");
    mdn = replaced(rig, mdn, "rfc822;" JO_MAIL, "rfc822; kim_hill@example.net");
    mdn = replaced(rig, mdn, "; displayed", ";Deleted");
    ipn = content_of(rig, arrive(rig, JO_MAIL, ANN_MAIL, mdn)).ipn;
    expect_text(ipn->subject_ipm.user_relative_identifier, "D2");
    expect_name(rig, ipn->intended_recipient->formal_name, KIM);
    assert_int_equal(ipn->choice.which, IPM_NOTIFY_NON_RECEIPT);
    assert_int_equal(ipn->choice.non_receipt.reason, 0);
}

static void an_mdn_that_no_ipn_can_tell_is_a_message(void **state)
{
    static const char *const changes[][2] = {
        {"; displayed", "; displayed/error"},
        {"; displayed", "; denied"},
        {"Disposition:", "X:"},
        {"Original-Message-ID", "X"},
        {"From:", "X:"},
    };
    struct rig *rig = *state;
    const struct slice mdn = rig_file(rig, "mdn-01-displayed.eml");

    for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++)
        expect_plain_message(
            rig, arrive(rig, JO_MAIL, ANN_MAIL, replaced(rig, mdn, changes[i][0], changes[i][1])));
}

static void a_receipt_cannot_go_round_for_ever(void **state)
{
    struct rig *rig = *state;
    struct mts_apdu *apdu = rig_message(rig, ANN, JO, NULL);
    const struct slice ipn = rig_file(rig, "ipn-01-receipt.p22"), straight = leave(rig, apdu, ipn);
    struct mts_trace_element *element = apdu->message.envelope.trace.items;
    struct slice redirected;

    element->info.other_actions.octets = SLICE_LIT("\x80");
    apdu->message.envelope.extensions.count = 0;
    redirected = leave(rig, apdu, ipn);
    expect_plain_message(rig, arrive(rig, "", MAX_MAIL, straight));
    rig->settings.domain = "second.example.com";
    assert_non_null(content_of(rig, arrive(rig, "", MAX_MAIL, straight)).ipn);
    expect_plain_message(rig, arrive(rig, "", MAX_MAIL, redirected));
}

/* Q129706, Q146929. The reader may not write to the Internet otherwise. */
static void a_receipt_names_subject_and_message_id(void **state)
{
    struct rig *rig = *state;
    const char *id = arena_printf(&rig->arena, "<%0900d@x>", 5);
    const struct slice mail =
        replaced(rig, SLICE_LIT(ASKING), "<a1.20261218@mail.example.org>", id);
    const struct ipm_opened message = content_of(rig, arrive(rig, JO_MAIL, ANN_MAIL, mail));
    const struct ipm_notice notice = {
        IPM_NOTIFY_RECEIPT,     &message, message.heading->primary_recipients.items,
        rig_name(rig, FOREIGN), NULL,     RIG_NOW_MS};
    const struct mime_entity *mdn;
    struct slice ipn;
    struct buf octets;

    buf_init(&octets, 4096);
    assert_int_equal(ipm_notify(&notice, &octets), X4_OK);
    ipn = rig_keep(rig, &octets);
    mdn = rig_parse(rig, leave(rig, rig_message(rig, FOREIGN, JO, NULL), ipn));
    assert_string_equal(mime_find_raw(mdn->parts[1].groups, "Original-Message-ID"), id);
    assert_string_equal(mime_find_raw(mdn->parts[1].groups, "Original-Recipient"),
                        "rfc822;" ANN_MAIL);
    expect_within(rig_read(rig, &mdn->parts[0].text), "with the subject: Figures");
    assert_null(slice_find(rig->mails->data, SLICE_LIT("Subject: Figures")));
    assert_null(leave(rig, rig_message(rig, FOREIGN, KIM, NULL), ipn).p);
}

/* Q152949, Q149029: neither request stands for the other. Q136786: a list gets no receipts. */
static void receipts_and_reports_are_asked_for_apart(void **state)
{
    static const struct {
        const char *mail;
        unsigned notify;
        bool receipt;
    } rows[] = {{FIGURES, SMTP_NOTIFY_SUCCESS, false},
                {ASKING, 0, true},
                {"Return-Receipt-To: " JO_MAIL "\r\n" FIGURES, 0, false},
                {"Precedence: list\r\n" ASKING, 0, false}};
    struct rig *rig = *state;
    struct smtp_envelope *e = rig_envelope(rig, JO_MAIL, ANN_MAIL, NULL);

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct mts_recipient *r;

        e->recipients->notify = rows[i].notify;
        assert_int_equal(rig_to_x400(rig, e, slice_str(rows[i].mail)), X4_OK);
        r = rig->apdus->apdu.message.envelope.recipients.items;
        assert_int_equal(mts_report_rule(&r->indicators)->on_success, rows[i].notify != 0);
        assert_int_equal(
            ipm_requests_of(content_of(rig, rig->apdus).heading->primary_recipients.items) != 0,
            rows[i].receipt);
    }
}

static void a_non_receipt_returns_the_message(void **state)
{
    struct rig *rig = *state;
    const struct ipm_notification nrn = {
        .kind = IPM_NOTIFY_NON_RECEIPT,
        .subject_ipm.local = "a(a)b",
        .returned_ipm = arrive(rig, JO_MAIL, ANN_MAIL, SLICE_LIT(FIGURES))->content};
    const struct mime_entity *mdn;
    struct buf octets;

    buf_init(&octets, 4096);
    assert_int_equal(ipm_compose_notification(&nrn, &octets), X4_OK);
    mdn = rig_parse(rig, leave(rig, rig_message(rig, ANN, JO, NULL), rig_keep(rig, &octets)));
    assert_string_equal(mime_find_raw(mdn, "From"), ANN_MAIL);
    expect_within(rig->mails->data, "discarded unread: it had expired");
    expect_within(rig->mails->data, "automatic-action/MDN-sent-automatically; deleted");
    assert_int_equal(mdn->part_count, 3);
    expect_text(rig_read(rig, &mdn->parts[2].parts->body), "what next?\r\n");
}

/* The alias is removed, and then it stands for somebody else. */
static void an_ipn_goes_to_who_has_had_the_alias(void **state)
{
    const struct ipm_notification nrn = {.kind = IPM_NOTIFY_NON_RECEIPT,
                                         .subject_ipm.local = "a1.20261218(a)mail.example.org"};
    struct rig *rig = *state;
    struct slice ipn;
    struct buf octets;

    rig_set_alias(rig, JO_MAIL, JO_ALIAS);
    arrive(rig, JO_MAIL, ANN_MAIL, SLICE_LIT(ASKING));
    buf_init(&octets, 4096);
    assert_int_equal(ipm_compose_notification(&nrn, &octets), X4_OK);
    ipn = rig_keep(rig, &octets);
    for (int given_away = 0; given_away < 2; given_away++) {
        rig_set_alias(rig, "kim@example.net", given_away ? JO_ALIAS : FOREIGN);
        assert_non_null(leave(rig, rig_message(rig, ANN, JO_ALIAS, NULL), ipn).p);
        assert_string_equal(rig->mails->envelope.recipients->address, JO_MAIL);
    }
}

static void an_mdn_finds_who_has_had_the_alias(void **state)
{
    struct rig *rig = *state;
    const struct slice mdn = rig_file(rig, "mdn-01-displayed.eml");
    struct buf octets;

    buf_init(&octets, 4096);
    assert_int_equal(ipm_compose(&(struct ipm_message){.this_ipm.local = "D1"}, &octets), X4_OK);
    rig_set_alias(rig, ANN_ALIAS, ANN);
    leave(rig, rig_message(rig, ANN, JO, NULL), rig_keep(rig, &octets));
    for (int given_away = 0; given_away < 2; given_away++) {
        const struct mts_recipient *r;

        rig_set_alias(rig, given_away ? ANN_ALIAS : "other@example.com", FOREIGN);
        r = arrive(rig, JO_MAIL, ANN_ALIAS, mdn)->apdu.message.envelope.recipients.items;
        expect_name(rig, &r->name, ANN);
        assert_non_null(content_of(rig, rig->apdus).ipn);
    }
}

static void advices_are_texts(void **state)
{
    const struct slice advice =
        SLICE_LIT("\xa1\x21\x6b\x03\x13\x01Z\xa0\x1a\xa2\x18\x30\x16\x06\x04\x56\x01\x13\x00"
                  "\x30\x0e\xa0\x0c\x31\x00\x16\x08on leave");
    const struct slice moved =
        SLICE_LIT("\xa1\x29\x6b\x03\x13\x01Z\xa0\x22\xa2\x20\x30\x1e\x06\x04\x56\x01\x13\x01"
                  "\x30\x16\xa0\x07\x60\x05\x30\x03\x83\x01o\x81\x0b"
                  "2701010000Z");
    const struct slice mail = leave(*state, rig_message(*state, ANN, JO, NULL), advice);

    expect_within(leave(*state, rig_message(*state, ANN, JO, NULL), moved),
                  "new address:\r\n x4."); /* O=o alone has a short address */
    expect_within(((struct rig *)*state)->mails->data, "\r\nfrom Fri, 01 Jan 2027");
    expect_within(
        leave(*state, rig_message(*state, ANN, JO, NULL),
              SLICE_LIT("\xa1\x21\x6b\x03\x13\x01Z\xa0\x1a\xa2\x18\x30\x16\x06\x04\x56\x01\x13\x00"
                        "\x30\x0e\x8e\x0con sick list")),
        "on sick list");
    expect_within(mail, "is away:\r\non leave");
    assert_null(slice_find(mail, SLICE_LIT("Disposition")));
}

static void a_receipt_cannot_borrow_an_internet_address(void **state)
{
    struct rig *rig = *state;
    const struct slice ipn =
        arrive(rig, "", ANN_MAIL, rig_file(rig, "mdn-01-displayed.eml"))->content;

    expect_within(leave(rig, rig_message(rig, ANN, KIM, NULL), ipn), "From: Jo Stone <" ANN_MAIL);
    expect_within(leave(rig, rig_message(rig, JO, KIM, NULL), ipn),
                  "From: \"Unverified: Jo Stone (jo.stone at example.org) via ");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(mdn_vectors),
        RIG_TEST(ipn_vectors),
        RIG_TEST(an_mdn_may_have_a_sender_and_name_its_message_in_the_header),
        RIG_TEST(an_mdn_that_no_ipn_can_tell_is_a_message),
        RIG_TEST(a_receipt_cannot_go_round_for_ever),
        RIG_TEST(a_receipt_names_subject_and_message_id),
        RIG_TEST(receipts_and_reports_are_asked_for_apart),
        RIG_TEST(a_non_receipt_returns_the_message),
        RIG_TEST(an_ipn_goes_to_who_has_had_the_alias),
        RIG_TEST(an_mdn_finds_who_has_had_the_alias),
        RIG_TEST(advices_are_texts),
        RIG_TEST(a_receipt_cannot_borrow_an_internet_address),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
