/* SPDX-License-Identifier: Apache-2.0 */
/* To the Internet: the envelope, who gets which copy, and the heading. */
#include "outgoing.h"

#include "internet/mixer/body_types.h"

#define NOW      SLICE_LIT("261218093000+0100")
#define NOW_TEXT "Fri, 18 Dec 2026 09:30:00 +0100"
#define ACME     "/PRMD=Acme/ADMD=NetOne/C=XA/"

static struct mts_recipient *recipient(struct outgoing *o, size_t i)
{
    return BER_ITEM(o->envelope->recipients, struct mts_recipient, i);
}

static void vectors_give_the_expected_mail(void **state)
{
    static const char *const names[] = {"out-01-text", "out-02-file", "out-03-forwarded",
                                        "out-04-receipt"};

    for (size_t i = 0; i < COUNT(names); i++)
        vector_to_internet(*state, vector_load(names[i]));
}

static void the_envelope_can_stop_a_message(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);

    outgoing_extend(&o, &o.envelope->extensions, MTS_EXT_MESSAGE_SECURITY_LABEL,
                    &(struct mts_security_label){.classification = {true, 4}});
    outgoing_fails(&o, 1, 18);
    expect_within(slice_str(o.rig->outcomes->text), "drop-labels-up-to cannot allow: SECRET");
    o.rig->settings.max_content = 10;
    outgoing_fails(&o, 1, 7);
    o.envelope->content_type.built_in = MTS_CONTENT_EDI;
    outgoing_fails(&o, 1, 15);
    outgoing_extend(&o, &o.envelope->extensions, MTS_EXT_LATEST_DELIVERY_TIME,
                    &SLICE_LIT("261218082959Z"));
    outgoing_fails(&o, 1, 5);
}

static void an_extension_stops_a_message_if_critical_for_transfer_or_delivery(void **state)
{
    for (unsigned bit = MTS_FOR_SUBMISSION; bit <= MTS_FOR_DELIVERY; bit++) {
        const uint8_t criticality = (uint8_t)(0x80 >> bit);
        struct outgoing o = outgoing_new(*state, NULL);
        struct ber_list *all = &o.envelope->extensions;
        struct mts_extension *label;

        outgoing_extend(&o, all, MTS_EXT_MESSAGE_SECURITY_LABEL,
                        &(struct mts_security_label){.classification = {true, 4}});
        label = BER_ITEM(*all, struct mts_extension, all->count - 1);
        label->raw = SLICE_NONE;
        label->type = SLICE_LIT("\x80\x01\x63"); /* A label has rules of its own. */
        label->criticality = (struct ber_bits){slice_make(&criticality, 1)};
        if (bit == MTS_FOR_SUBMISSION)
            expect_field(outgoing_send(&o), "From", "Ann Smith <" ANN_MAIL ">");
        else
            outgoing_fails(&o, MTS_UNABLE_TO_TRANSFER, MTS_UNSUPPORTED_CRITICAL_FUNCTION);
    }
}

static void strangers_do_not_reach_the_internet(void **state)
{
    struct outgoing o = outgoing_new(
        *state, rig_message(*state, "S=Eve; P=Other; A=NetTwo; C=XB", OUTSIDE("jo"), NULL));

    outgoing_fails(&o, 1, 17);
}

/* Q147093 */
static void a_bad_recipient_fails_alone(void **state)
{
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, rig_message(rig, ANN, OUTSIDE("x(062)(013)(010)DATA"),
                                                      OUTSIDE("jo"), OUTSIDE("proof"),
                                                      OUTSIDE("elsewhere"), OUTSIDE("kim"), NULL));
    static const enum mixer_fate fates[] = {MIXER_FAILED, MIXER_PASSED, MIXER_FAILED,
                                            MIXER_NOT_OURS, MIXER_PASSED};

    outgoing_extend(&o, &recipient(&o, 2)->extensions, MTS_EXT_PROOF_OF_DELIVERY_REQUEST,
                    &(int64_t){1});
    outgoing_extend(&o, &recipient(&o, 4)->extensions, MTS_EXT_PROOF_OF_DELIVERY_REQUEST,
                    &(int64_t){0});
    recipient(&o, 3)->indicators.octets = SLICE_LIT("\x28");
    outgoing_send(&o);
    for (size_t i = 0; i < COUNT(fates); i++)
        assert_int_equal(rig->outcomes[i].fate, fates[i]);
    assert_int_equal(rig->mails->envelope.recipient_count, 2);
    assert_int_equal(rig->mails->covers[0], 1);
    assert_int_equal(rig->mails->covers[1], 4);
}

/* Q161943 */
static void only_its_recipient_sees_a_blind_copy(void **state)
{
    const struct ipm_person blind[] = {{.address = OUTSIDE("hidden1")},
                                       {.address = OUTSIDE("hidden2"), .requests = IPM_REQUEST_RN}};
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(
        rig, rig_message(rig, ANN, blind[0].address, OUTSIDE("jo"), blind[1].address, NULL));

    rig->settings.all_x400_headers = true;
    o.envelope->indicators = (struct ber_bits){SLICE_LIT("\x80"), 0}; /* disclosure */
    o.ipm.bcc = (struct ipm_people){blind, 2};
    outgoing_add(&o, (struct ipm_new_part){.kind = IPM_PART_MESSAGE, .data = outgoing_content(&o)});
    outgoing_send(&o);
    assert_int_equal(rig->mail_count, 3);
    assert_null(slice_find(rig->mails[0].data, SLICE_LIT("hidden")));
    for (size_t i = 0; i < 3; i++) {
        const struct mime_entity *mail = rig_parse(rig, rig->mails[i].data);

        assert_int_equal(rig->mails[i].envelope.recipient_count, 1);
        expect_field(mail, "Bcc", i ? rig->mails[i].envelope.recipients->address : NULL);
        expect_field(mail, "Disposition-Notification-To", i == 2 ? ANN_MAIL : NULL);
    }
}

static void thousands_of_recipients_take_a_few_transactions(void **state)
{
    enum { MANY = 2500 };
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, NULL);
    struct mts_recipient *all = rig_array(rig, MANY, sizeof(*all));
    struct ipm_person *people = rig_array(rig, MANY, sizeof(*people));

    for (int i = 0; i < MANY; i++) {
        people[i].address = arena_printf(&rig->arena, OUTSIDE("member%d"), i);
        all[i] = *recipient(&o, 0);
        all[i].name = *rig_name(rig, people[i].address);
        all[i].number = i + 1;
    }
    o.envelope->recipients = (struct ber_list){all, MANY};
    o.ipm.to = o.ipm.bcc = (struct ipm_people){people, MANY};
    expect_within(slice_str(mime_find_raw(outgoing_send(&o), "To")), " more:;");
    assert_int_equal(rig->mail_count, 3);
    assert_int_equal(rig->mails[2].envelope.recipient_count, 500);
    assert_int_equal(rig->mails[2].covers[499], MANY - 1);
}

static void requests_and_histories_pass(void **state)
{
    struct rig *rig = *state;
    struct outgoing o = outgoing_new(rig, NULL);
    const struct ipm_person max = {.address = "S=Max; " WORKS, .requests = IPM_REQUEST_RN};
    struct mts_redirection redirection = {
        .intended = {.name = *rig_name(rig, max.address), .time = NOW}};
    struct mts_dl_expansion lists[] = {{.name = *rig_name(rig, "S=all; " WORKS), .time = NOW},
                                       {.name = *rig_name(rig, "S=sales; " WORKS), .time = NOW}};
    struct ber_list *extensions = &o.envelope->extensions;
    const struct mime_entity *mail;
    struct mts_extension *check;

    o.ipm.to.items = &max;
    o.envelope->priority = MTS_URGENT;
    o.envelope->indicators = (struct ber_bits){SLICE_LIT("\xd0"), 0};
    o.envelope->deferred_delivery_time = NOW;
    o.envelope->content_identifier = SLICE_LIT("Order 1");
    outgoing_extend(&o, &recipient(&o, 0)->extensions, MTS_EXT_REDIRECTION_HISTORY,
                    &(struct ber_list){&redirection, 1});
    outgoing_extend(&o, extensions, MTS_EXT_DL_EXPANSION_HISTORY, &(struct ber_list){lists, 2});
    outgoing_extend(&o, extensions, MTS_EXT_LATEST_DELIVERY_TIME, &NOW);
    outgoing_extend(&o, extensions, MTS_EXT_ORIGINATOR_CERTIFICATE, &SLICE_LIT("\x30\0"));
    outgoing_extend(&o, &recipient(&o, 0)->extensions, MTS_EXT_CONTENT_INTEGRITY_CHECK,
                    &SLICE_LIT("\x30\0"));
    check = BER_ITEM(recipient(&o, 0)->extensions, struct mts_extension, 1);
    check->raw = SLICE_NONE;
    check->criticality = (struct ber_bits){0};
    mail = outgoing_send(&o);
    assert_string_equal(rig->mails->envelope.reverse_path, "postmaster@x400.example.com");
    assert_string_equal(rig->mails->envelope.recipients->orcpt,
                        "rfc822;Max@works.acme.example.com");
    assert_int_equal(rig->mails->envelope.ret, SMTP_RET_FULL);
    assert_int_equal(rig->mails->envelope.priority, 4);
    assert_string_equal(mime_find_raw(mail, "DL-Expansion-History"),
                        "sales@works.acme.example.com; " NOW_TEXT ";");
    expect_field(mail, "Disposition-Notification-To", ANN_MAIL);
    expect_field(mail, "Priority", "urgent");
    expect_field(mail, "Conversion", "Prohibited");
    expect_field(mail, "Deferred-Delivery", NOW_TEXT);
    expect_field(mail, "Latest-Delivery-Time", NOW_TEXT);
    expect_field(mail, "Discarded-X400-MTS-Extensions",
                 "originator-certificate(15), content-integrity-check(18)");
    expect_field(mail, "X400-Originator|X400-Recipients|X400-Content-*", NULL);

    rig->settings.all_x400_headers = true;
    mail = outgoing_send(&o);
    expect_field(mail, "X400-Originator", ANN_MAIL);
    expect_field(mail, "X400-Recipients", "jo@example.org");
    expect_field(mail, "X400-Content-Type", "P2-1988 (22)");
    expect_field(mail, "X400-Content-Identifier", "Order 1");
}

static void both_traces_become_one(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    struct mts_gdi acme = o.rig->settings.own.gdi, net = mts_gdi_make("XA", "NetOne", NULL);
    struct mts_eits ia5 = {.built_in = {SLICE_LIT("\x20"), 0}};
    struct mts_trace_element domains[] = {
        {.gdi = net,
         .info = {.arrival_time = SLICE_LIT("2612170800Z"),
                  .routing_action = MTS_REROUTED,
                  .attempted_domain = &acme,
                  .converted_eits = &ia5}},
        {.gdi = acme, .info.arrival_time = NOW},
    };
    struct mts_trace_element mtas[] = {
        {.gdi = acme, .mta_name = SLICE_LIT("one"), .info.arrival_time = NOW},
        {.gdi = acme,
         .mta_name = SLICE_LIT("t\nwo"),
         .info = {.arrival_time = NOW, .other_actions = {SLICE_LIT("\x80"), 0}}},
    };
    const struct mime_entity *mail;

    o.envelope->trace = (struct ber_list){domains, 2};
    o.envelope->extensions.count = 0;
    outgoing_extend(&o, &o.envelope->extensions, MTS_EXT_INTERNAL_TRACE_INFORMATION,
                    &(struct ber_list){mtas, 2});
    mail = outgoing_send(&o);
    assert_string_equal(mail->fields[0].name, "Received");
    assert_string_equal(mail->fields[1].raw,
                        "by mta \"t wo\" in " ACME "; Relayed, Redirected; " NOW_TEXT);
    assert_string_equal(mail->fields[2].raw, "by mta one in " ACME "; Relayed; " NOW_TEXT);
    assert_string_equal(mail->fields[3].raw,
                        "by /ADMD=NetOne/C=XA/; converted (IA5-Text); attempted MD " ACME
                        "; Rerouted; Thu, 17 Dec 2026 08:00:00 +0000");
    expect_field(mail, "Date", "Thu, 17 Dec 2026 08:00:00 +0000");
}

/* Q262124 */
static void a_sixth_conversion_is_a_loop(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    struct slice oid = mixer_oid_eit;
    struct mts_eits eits = {.built_in = {SLICE_LIT("\x20"), 0}, .extended = {&oid, 1}};
    struct mts_trace_element trace[6];

    for (size_t i = 0; i < COUNT(trace); i++)
        trace[i] = (struct mts_trace_element){
            .gdi = o.rig->settings.own.gdi, .info = {.arrival_time = NOW, .converted_eits = &eits}};
    o.envelope->trace = (struct ber_list){trace, 6};
    outgoing_fails(&o, 1, 3);
    o.envelope->trace.count = 5;
    outgoing_send(&o);
}

static void an_empty_heading_makes_a_legal_mail(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    const struct mime_entity *mail;

    o.ipm = (struct ipm_message){.this_ipm.tlv = SLICE_LIT("\x6b\2\x13\0"), .subject = ""};
    mail = outgoing_send(&o);
    expect_field(mail, "From", ANN_MAIL);
    expect_field(mail, "To", "undisclosed-recipients:;");
    expect_field(mail, "Subject", NULL);
    expect_part(o.rig, mail, "text/plain", NULL, SLICE_LIT(""));
    o.envelope->identifier.local = SLICE_LIT("another");
    assert_string_not_equal(mime_find_raw(outgoing_send(&o), "Message-ID"),
                            mime_find_raw(mail, "Message-ID"));
}

/* Q152949: a report is no receipt, nor is the request for a non-receipt. */
static void the_rarer_fields_of_a_heading_pass(void **state)
{
    const struct ipm_person people[] = {
        {.address = OUTSIDE("jo"),
         .free_form_name = "Stone, Jo",
         .telephone = "+44 (0)1",
         .requests = IPM_REQUEST_NRN,
         .reply_requested = true},
        {.free_form_name = " "},
        {.free_form_name = "The Board"},
    };
    const char *languages[] = {"en", "de CH"};
    struct outgoing o = outgoing_new(*state, NULL);
    const struct mime_entity *mail;

    o.ipm.to = o.ipm.reply_to = (struct ipm_people){people, 3};
    o.ipm.obsoletes = (struct ipm_ids){&(struct ipm_id){.local = "0"}, 1};
    o.ipm.importance = IPM_IMPORTANCE_LOW;
    o.ipm.extensions =
        (struct ipm_extensions){.languages = {languages, 2},
                                .auto_submitted = IPM_AUTO_REPLIED,
                                .incomplete_copy = true,
                                .others = &(struct ipm_extension){.type = SLICE_LIT("\x2a\3")},
                                .other_count = 1};
    mail = outgoing_send(&o);
    expect_field(mail, "To", "\"Stone, Jo\" <jo@example.org>, The Board:;");
    expect_field(mail, "Reply-To", "\"Stone, Jo\" <jo@example.org>");
    expect_field(mail, "Disposition-Notification-To", NULL);
    expect_field(mail, "Supersedes", "<0*@MHS>");
    expect_field(mail, "X-Priority", "5");
    expect_field(mail, "Content-Language", "en, de-CH");
    expect_field(mail, "Auto-Submitted", "auto-replied");
    expect_field(mail, "Incomplete-Copy", "");
    expect_field(mail, "Discarded-X400-IPMS-Extensions", "(1)(2)(3)");
    o.rig->settings.heading_comments = true;
    expect_field(
        outgoing_send(&o), "To",
        "\"Stone, Jo\" <jo@example.org> (Tel +44 \\(0\\)1) (Reply requested), The Board:;");

    /* Two recipients have the same extension. */
#define SPECIFIER "\x31\x0d\xa0\3\x80\1J\xa3\6\x30\4\6\2\x2a\4"
    assert_int_equal(
        rig_to_internet(
            o.rig, o.apdu,
            SLICE_LIT("\xa0\x29\x31\x25\x6b\3\x13\1Z\xa2\x1e" SPECIFIER SPECIFIER "\x30\0")),
        X4_OK);
    expect_field(rig_parse(o.rig, o.rig->mails->data), "Discarded-X400-IPMS-Extensions",
                 "(1)(2)(4)");
}

/* Our own library refuses to write line ends into most strings, so they are put in afterwards. */
#define BAIT "a??Evil: 1????b"

static void no_string_adds_a_field(void **state)
{
    const struct ipm_person person = {
        .address = "S=" BAIT "; " WORKS, .free_form_name = BAIT, .telephone = BAIT};
    const char *fields[] = {"Keywords: " BAIT, BAIT, "Content-Base: " BAIT, "References: " BAIT};
    struct outgoing o = outgoing_new(*state, NULL);
    struct slice content;
    uint8_t *octets;

    o.rig->settings.heading_comments = o.rig->settings.all_x400_headers = true;
    o.envelope->identifier.local = o.envelope->content_identifier = SLICE_LIT("a\r\nEvil: 1");
    o.ipm.originator = o.ipm.to.items = &person;
    o.ipm.subject = o.ipm.this_ipm.local = BAIT;
    o.ipm.in_reply_to.local = "a(013)(010)Evil:1(a)b";
    o.ipm.extensions.fields = (struct ipm_strings){fields, COUNT(fields)};
    outgoing_add(&o, (struct ipm_new_part){.kind = IPM_PART_FILE,
                                           .data = SLICE_LIT("x"),
                                           .name = BAIT,
                                           .description = BAIT,
                                           .content_id.local = BAIT,
                                           .fields = o.ipm.extensions.fields});
    content = outgoing_content(&o);
    content.p = octets = memcpy(rig_array(o.rig, content.len, 1), content.p, content.len);
    for (const uint8_t *at; (at = slice_find(content, SLICE_LIT(BAIT)));)
        memcpy(octets + (at - octets), "a\r\nEvil: 1\r\n\r\nb", strlen(BAIT));
    assert_int_equal(rig_to_internet(o.rig, rig_recode(o.rig, o.apdu), content), X4_OK);
    assert_int_equal(o.rig->mail_count, 1);
    assert_null(slice_find(o.rig->mails->data, SLICE_LIT("\nEvil")));
    expect_part(o.rig, rig_parse(o.rig, o.rig->mails->data), "application/octet-stream",
                "aEvil: 1b", SLICE_LIT("x"));
}

static void carried_fields_forge_nothing(void **state)
{
    const char *fields[] = {"FROM: forged",
                            "To: forged",
                            "Bcc: forged",
                            "Sender: forged",
                            "From : forged",
                            "Received: forged",
                            "Return-Path: forged",
                            "DKIM-Signature: forged",
                            "ARC-Seal: forged",
                            "Authentication-Results: forged",
                            "Date: forged",
                            "Message-ID: <forged@x>",
                            "Content-Type: text/forged",
                            "MIME-Version: forged",
                            "X400-Received: forged",
                            "Disposition-Notification-To: forged",
                            "List-Id: <l.example.org>"};
    struct outgoing o = outgoing_new(*state, NULL);
    const struct mime_entity *mail;

    o.ipm.extensions.fields = (struct ipm_strings){fields, COUNT(fields)};
    outgoing_add(&o, TEXT("RFC-822-Headers:\r\nFrom: forged\r\nKeywords: a,\r\n b\r\n"));
    outgoing_add(&o, TEXT("text"));
    mail = outgoing_send(&o);
    assert_null(slice_find(o.rig->mails->data, SLICE_LIT("forged")));
    expect_field(mail, "List-Id", "<l.example.org>");
    expect_field(mail, "Keywords", "a, b");
    expect_part(o.rig, mail, "text/plain", NULL, SLICE_LIT("text"));
}

static void an_x400_user_cannot_borrow_an_internet_address(void **state)
{
    const struct ipm_person boss = {.address = OUTSIDE("boss")};

    for (int as_author = 0; as_author < 2; as_author++) {
        struct outgoing o = outgoing_new(*state, NULL);
        const struct mime_entity *mail;

        if (as_author)
            o.ipm.authorizing = (struct ipm_people){&boss, 1};
        else
            o.ipm.originator = &boss;
        mail = outgoing_send(&o);
        expect_field(mail, "From", ANN_MAIL);
        expect_field(mail, "Reply-To", "boss@example.org");
    }
}

static void a_repetition_has_the_same_octets(void **state)
{
    struct outgoing o = outgoing_new(*state, NULL);
    struct slice first;

    outgoing_add(&o, TEXT("one"));
    outgoing_add(&o, TEXT("two"));
    outgoing_send(&o);
    first = o.rig->mails->data;
    o.rig->mixer.now_ms += 86400000;
    outgoing_send(&o);
    expect_octets(o.rig->mails->data, first);
}

static void carried_names_and_parameters_forge_nothing(void **state)
{
    static const char *const fields[] = {"To: <forged@x>, Joe <jo@example.org>, forged@x",
                                         "From: forged <" ANN_MAIL ">",
                                         "Content-Parameters: ; Boundary*0=forged"};
    struct outgoing o = outgoing_new(*state, NULL);

    o.ipm.to.items = &(struct ipm_person){.address = OUTSIDE("jo"), .free_form_name = "jo"};
    o.ipm.extensions.fields = (struct ipm_strings){fields, COUNT(fields)};
    outgoing_add(&o, TEXT("one"));
    outgoing_add(&o, TEXT("two"));
    expect_field(outgoing_send(&o), "To", "Joe <jo@example.org>");
    assert_null(slice_find(o.rig->mails->data, SLICE_LIT("forged")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(vectors_give_the_expected_mail),
        RIG_TEST(the_envelope_can_stop_a_message),
        RIG_TEST(strangers_do_not_reach_the_internet),
        RIG_TEST(a_bad_recipient_fails_alone),
        RIG_TEST(only_its_recipient_sees_a_blind_copy),
        RIG_TEST(thousands_of_recipients_take_a_few_transactions),
        RIG_TEST(requests_and_histories_pass),
        RIG_TEST(both_traces_become_one),
        RIG_TEST(a_sixth_conversion_is_a_loop),
        RIG_TEST(an_empty_heading_makes_a_legal_mail),
        RIG_TEST(the_rarer_fields_of_a_heading_pass),
        RIG_TEST(no_string_adds_a_field),
        RIG_TEST(carried_fields_forge_nothing),
        RIG_TEST(an_x400_user_cannot_borrow_an_internet_address),
        RIG_TEST(a_repetition_has_the_same_octets),
        RIG_TEST(carried_names_and_parameters_forge_nothing),
        RIG_TEST(an_extension_stops_a_message_if_critical_for_transfer_or_delivery),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
