/* SPDX-License-Identifier: Apache-2.0 */
/* Mail that the mail server does not vouch for never comes in the name of an X.400 user. */
#include "notices.h"

#include "internet/mixer/addresses.h"

#define ANN_CLAIMED "DDA:RFC-822=Ann.Smith(a)works.acme.example.com; " RIG_GATEWAY

static void expect_claim(struct rig *rig, const struct or_name *name, const char *address)
{
    struct address_result back;

    assert_int_equal(mixer_address_to_internet(&rig->mixer, &name->address, ADDRESS_HEADING, &back),
                     X4_OK);
    assert_int_equal(back.rule, ADDRESS_BY_DDA);
    expect_text(back.internet, address);
    expect_text(name->address.standard.organization_name, "MailGate");
}

static const struct rig_apdu *write_as(struct rig *rig, const char *who)
{
    return arrive(
        rig, who, ANN_MAIL,
        slice_str(arena_printf(
            &rig->arena,
            "From: %s\r\nSender: %s\r\nTo: " ANN_MAIL "\r\n"
            "DL-Expansion-History: %s; Fri, 18 Dec 2026 09:30:00 +0100;\r\n"
            "DL-Expansion-History: " MAX_MAIL "; Fri, 18 Dec 2026 09:30:00 +0100;\r\n"
            "X400-Originator: " MAX_MAIL "\r\n"
            "X400-Received: by /ADMD=NetFive/C=XC/; Relayed; Fri, 18 Dec 2026 09:30:00 +0100\r\n"
            "\r\nhello\r\n",
            who, who, who)));
}

static void no_form_of_address_makes_a_stranger_a_user(void **state)
{
    static const char *const claims[] = {
        MAX_MAIL,
        ANN_ALIAS,
        "no_name@works.acme.example.com",
        "postmaster@" RIG_DOMAIN,
        "/S=Far/O=Away/ADMD=NetFive/C=XC/@" RIG_DOMAIN,
        "IMCEAX400-c=XC+3Ba=NetFive+3Bo=Away+3Bs=Far@" RIG_DOMAIN,
    };
    struct rig *rig = *state;

    rig_set_alias(rig, ANN_ALIAS, ANN);
    expect_name(rig, &write_as(rig, ANN_ALIAS)->apdu.message.envelope.originator, ANN);
    rig->mixer.is_sender_trusted = false;
    for (size_t i = 0; i < sizeof(claims) / sizeof(*claims); i++) {
        const struct mts_envelope *e = &write_as(rig, claims[i])->apdu.message.envelope;
        const struct ipm_heading *h = content_of(rig, rig->apdus).heading;
        const struct ipm_or_descriptor *author = h->authorizing_users.items;
        const struct ipm_recipient_specifier *to = h->primary_recipients.items;
        struct ber_list lists;

        expect_claim(rig, &e->originator, claims[i]);
        expect_claim(rig, h->originator->formal_name, claims[i]);
        expect_claim(rig, author->formal_name, claims[i]);
        expect_name(rig, to->recipient.formal_name, ANN);
        assert_int_equal(e->trace.count, 1);
        assert_int_equal(
            mts_extension_get(&e->extensions, MTS_EXT_DL_EXPANSION_HISTORY, &rig->arena, &lists),
            X4_OK);
        expect_claim(rig, &BER_ITEM(lists, struct mts_dl_expansion, 0)->name, MAX_MAIL);
    }
    arrive(rig, MAX_MAIL, ANN_MAIL, SLICE_LIT("Subject: no author\r\n\r\n"));
    expect_claim(rig, content_of(rig, rig->apdus).heading->originator->formal_name, MAX_MAIL);
}

static void an_alias_under_the_gateways_address_stays(void **state)
{
    struct rig *rig = *state;

    rig_set_alias(rig, JO_MAIL, JO_ALIAS);
    rig->mixer.is_sender_trusted = false;
    expect_name(rig, &write_as(rig, JO_MAIL)->apdu.message.envelope.originator, JO_ALIAS);
}

static void a_stranger_beyond_ascii_is_told_the_cure(void **state)
{
    struct rig *rig = *state;
    struct smtp_reply verdict;

    rig_set_alias(rig, "jörg@example.org", ANN);
    rig->mixer.is_sender_trusted = false;
    assert_int_equal(mixer_check_sender(&rig->mixer, "jörg@example.org", &verdict), X4_OK);
    expect_within(slice_str(verdict.text), "alias under the gateway's");
    rig_set_alias(rig, "jürg@example.org", JO_ALIAS);
    expect_name(rig, &write_as(rig, "jürg@example.org")->apdu.message.envelope.originator,
                JO_ALIAS);
}

/* Returns the originator of the message after it has left, and an alias has led it back. */
static const struct or_name *after_detour(struct rig *rig, const struct mts_apdu *apdu,
                                          struct slice content)
{
    const struct slice mail = leave(rig, apdu, content);

    return &arrive(rig, rig->mails->envelope.reverse_path, MAX_MAIL, mail)
                ->apdu.message.envelope.originator;
}

static void a_detour_through_the_mail_server_proves_no_name(void **state)
{
    struct rig *rig = *state;
    const struct slice content = write_as(rig, ANN_MAIL)->content;
    struct mts_apdu *apdu = rig_message(rig, ANN, JO, NULL);

    expect_name(rig, after_detour(rig, apdu, content), ANN);
    expect_claim(rig, after_detour(rig, rig_message(rig, ANN_CLAIMED, JO, NULL), content),
                 "postmaster@" RIG_DOMAIN);
    rig->settings.own.gdi.prmd = or_domain_name_make(SLICE_LIT("Other"));
    expect_claim(rig, after_detour(rig, apdu, content), ANN_MAIL);
}

static void a_stranger_gives_no_receipt_for_a_user(void **state)
{
    struct rig *rig = *state;
    const struct slice mdn = rig_file(rig, "mdn-01-displayed.eml");
    const struct rig_apdu *got;

    rig->mixer.is_sender_trusted = false;
    got = arrive(rig, "", ANN_MAIL, replaced(rig, mdn, JO_MAIL, MAX_MAIL));
    expect_claim(rig, &got->apdu.message.envelope.originator, MAX_MAIL);
    expect_claim(rig, content_of(rig, got).ipn->originator->formal_name, MAX_MAIL);
    got = arrive(rig, "", ANN_MAIL, replaced(rig, mdn, ";" JO_MAIL, ";" MAX_MAIL));
    expect_claim(rig, content_of(rig, got).ipn->intended_recipient->formal_name, MAX_MAIL);
    got = arrive(rig, "", ANN_MAIL,
                 replaced(rig, mdn, "rfc822;" JO_MAIL, "x400;/S=Far/O=Away/ADMD=NetFive/C=XC/"));
    expect_plain_message(rig, got);
}

static void a_receipt_counts_for_whom_the_message_has_left(void **state)
{
    struct rig *rig = *state;
    const struct slice mdn = rig_file(rig, "mdn-01-displayed.eml");
    const struct ipm_ipn *ipn;

    rig_set_alias(rig, JO_MAIL, FOREIGN);
    arrive(rig, ANN_MAIL, MAX_MAIL, SLICE_LIT("Message-ID: <D1*@MHS>\r\n\r\n"));
    leave(rig, rig_message(rig, ANN, FOREIGN, NULL), rig->apdus->content);
    rig->mixer.is_sender_trusted = false;
    ipn = content_of(rig, arrive(rig, "", ANN_MAIL, mdn)).ipn;
    expect_claim(rig, ipn->originator->formal_name, JO_MAIL);
    expect_name(rig, ipn->intended_recipient->formal_name, FOREIGN);
}

static void a_failure_reaches_the_user_whose_address_was_claimed(void **state)
{
    struct rig *rig = *state;
    const char *dsn =
        "Content-Type: multipart/report; boundary=r\r\n\r\n--r\r\n"
        "Content-Type: message/delivery-status\r\n\r\nOriginal-Envelope-Id: " ENVID "\r\n\r\n"
        "Final-Recipient: rfc822;" JO_MAIL "\r\nAction: failed\r\n\r\n--r--\r\n";

    leave(rig, rig_message(rig, ANN_CLAIMED, JO, NULL), write_as(rig, JO_MAIL)->content);
    expect_plain_message(rig,
                         arrive(rig, "", ANN_MAIL,
                                replaced(rig, slice_str(dsn), ENVID, rig->mails->envelope.envid)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(no_form_of_address_makes_a_stranger_a_user),
        RIG_TEST(an_alias_under_the_gateways_address_stays),
        RIG_TEST(a_stranger_beyond_ascii_is_told_the_cure),
        RIG_TEST(a_detour_through_the_mail_server_proves_no_name),
        RIG_TEST(a_stranger_gives_no_receipt_for_a_user),
        RIG_TEST(a_receipt_counts_for_whom_the_message_has_left),
        RIG_TEST(a_failure_reaches_the_user_whose_address_was_claimed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
