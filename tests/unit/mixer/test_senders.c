/* SPDX-License-Identifier: Apache-2.0 */
/* What receivers on the Internet check: From and the reverse path, and that different
 * messages have different Message-IDs. */
#include "outgoing.h"

#include "internet/mixer/addresses.h"
#include "internet/mixer/identifier.h"
#include "internet/mixer/notice/sent.h"
#include "ipm/write/write.h"
#include "mts/amend.h"

#define JO          "jo@example.org"
#define TEAM        "S=Team; " WORKS
#define TEAM_MAIL   "Team@works.acme.example.com"
#define JAN         "G=Jan; S=van Dijk; " WORKS
#define JAN_QUOTED  "\"Jan.van Dijk\"@works.acme.example.com"
#define POSTMASTER  "postmaster@" RIG_DOMAIN
#define VIA_ANN     " via Ann Smith"
#define HANS        "S=Hans; O=Werk Nord; P=Peer; A= ; C=DE"
#define TIME        SLICE_LIT("261218093000+0100")
#define PRINTF(...) arena_printf(&rig->arena, __VA_ARGS__)

static struct rig *unverified(void **state)
{
    struct rig *rig = *state;

    rig->mixer.is_sender_trusted = false;
    return rig;
}

/* A mail for Ann, with the envelope in which it goes on to Kim and Lou on the Internet. */
struct passed_on {
    struct outgoing o;
    struct slice content;
};

static struct passed_on arrive(struct rig *rig, const char *reverse_path, const char *fields)
{
    struct passed_on p = {
        outgoing_new(rig, rig_message(rig, ANN, OUTSIDE("kim"), OUTSIDE("lou"), NULL))};
    const struct mts_envelope *arrived;

    assert_int_equal(rig_to_x400(rig, rig_envelope(rig, reverse_path, ANN_MAIL, NULL),
                                 slice_str(PRINTF("%s\r\n\r\nx\r\n", fields))),
                     X4_OK);
    assert_int_equal(rig->apdu_count, 1);
    arrived = &rig->apdus->apdu.message.envelope;
    p.o.envelope->identifier = arrived->identifier;
    p.o.envelope->originator = arrived->originator;
    p.o.envelope->trace = arrived->trace;
    p.content = rig->apdus->content;
    return p;
}

static void redirect(struct passed_on *p, size_t recipient, const char *mailbox, int reason)
{
    struct mts_redirection step = {.intended = {.name = *rig_name(p->o.rig, mailbox), .time = TIME},
                                   .reason = reason};

    outgoing_extend(
        &p->o, &BER_ITEM(p->o.envelope->recipients, struct mts_recipient, recipient)->extensions,
        MTS_EXT_REDIRECTION_HISTORY, &(struct ber_list){&step, 1});
}

static void expand(struct passed_on *p, const char *list)
{
    struct mts_dl_expansion step = {.name = *rig_name(p->o.rig, list), .time = TIME};

    outgoing_extend(&p->o, &p->o.envelope->extensions, MTS_EXT_DL_EXPANSION_HISTORY,
                    &(struct ber_list){&step, 1});
}

static struct passed_on forwarded(struct rig *rig, const char *reverse_path, const char *fields)
{
    struct passed_on p = arrive(rig, reverse_path, fields);

    redirect(&p, 0, ANN, MTS_REDIRECT_RECIPIENT_ASSIGNED);
    redirect(&p, 1, ANN, MTS_REDIRECT_RECIPIENT_ASSIGNED);
    return p;
}

static const struct mime_entity *leave(struct passed_on p)
{
    struct rig *rig = p.o.rig;

    assert_int_equal(rig_to_internet(rig, rig_recode(rig, p.o.apdu), p.content), X4_OK);
    assert_int_equal(rig->mail_count, 1);
    return rig_parse(rig, rig->mails->data);
}

static void expect_from(const struct mime_entity *mail, const char *name, const char *address)
{
    const struct mime_header_field *from = mime_find(mail, "From");

    assert_int_equal(from->mailbox_count, 1);
    expect_text(slice_str(from->mailboxes->name), name);
    assert_string_equal(from->mailboxes->address, address);
    expect_field(mail, "Sender", NULL);
}

/* ---- mail from the Internet that is passed on ------------------------------------------------ */

static void the_forwarder_sends_and_the_author_is_answered(void **state)
{
    static const struct {
        const char *fields, *name, *reply_to;
    } cases[] = {
        {"From: " JO, "jo at example.org", JO},
        {"From: Jo <" JO ">", "Jo (jo at example.org)", "Jo <" JO ">"},
        {"From: Иван <" JO ">", "Иван (jo at example.org)", "Иван <" JO ">"},
        {"From: " JO "\r\nReply-To: al@example.org", "jo at example.org", "al@example.org"},
        {"From: " JO "\r\nSender: robot@example.org", "jo at example.org", JO},
        {"From: " JO ", al@example.org", "jo at example.org", JO ", al@example.org"},
        {"Subject: no author", "jo at example.org", JO},
        {"From: \"boss@acme.example.com\" <" JO ">", "boss at acme.example.com (jo at example.org)",
         "\"boss@acme.example.com\" <" JO ">"},
        {"From: Jörg <jörg@example.org>", "Jörg <jörg at example.org>",
         "Jörg <jörg@example.org> :;"},
    };
    struct rig *rig = unverified(state);

    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct mime_entity *mail = leave(forwarded(rig, JO, cases[i].fields));

        expect_from(mail, PRINTF("%s" VIA_ANN, cases[i].name), ANN_MAIL);
        expect_field(mail, "Reply-To", cases[i].reply_to);
        assert_string_equal(rig->mails->envelope.reverse_path, POSTMASTER);
    }
}

static void the_forwarder_is_a_list_a_mailbox_or_the_postmaster(void **state)
{
    struct rig *rig = unverified(state);
    struct passed_on p = forwarded(rig, JO, "From: " JO), unknown[3];

    expand(&p, TEAM);
    expect_from(leave(p), "jo at example.org via Team", TEAM_MAIL);
    assert_string_equal(rig->mails->envelope.reverse_path, POSTMASTER);
    p = forwarded(rig, JO, "From: " JO);
    expand(&p, OUTSIDE("jo"));
    expect_from(leave(p), "jo at example.org" VIA_ANN, ANN_MAIL);
    assert_string_equal(rig->mails->envelope.reverse_path, POSTMASTER);

    unknown[0] = arrive(rig, JO, "From: " JO);
    unknown[1] = arrive(rig, JO, "From: " JO);
    redirect(&unknown[1], 0, ANN, MTS_REDIRECT_RECIPIENT_ASSIGNED);
    redirect(&unknown[1], 1, TEAM, MTS_REDIRECT_RECIPIENT_ASSIGNED);
    unknown[2] = arrive(rig, JO, "From: " JO);
    redirect(&unknown[2], 0, TEAM, MTS_REDIRECT_MD_ASSIGNED);
    redirect(&unknown[2], 1, TEAM, MTS_REDIRECT_MD_ASSIGNED);
    for (size_t i = 0; i < COUNT(unknown); i++) {
        expect_from(leave(unknown[i]), "jo at example.org via " RIG_DOMAIN, POSTMASTER);
        assert_string_equal(rig->mails->envelope.reverse_path, POSTMASTER);
    }
}

static void an_outsider_does_not_become_a_local_author(void **state)
{
    struct rig *rig = unverified(state);
    const struct mime_entity *mail = leave(forwarded(rig, TEAM_MAIL, "From: Boss <" TEAM_MAIL ">"));
    struct passed_on p;

    expect_from(mail, "Unverified: Boss (Team at works.acme.example.com)" VIA_ANN, ANN_MAIL);
    expect_field(mail, MIXER_UNVERIFIED_FIELD, "sender");
    /* The mail comes back through an alias of a mail server that trusts the gateway. */
    rig->mixer.is_sender_trusted = true;
    assert_int_equal(
        rig_to_x400(rig, rig_envelope(rig, ANN_MAIL, TEAM_MAIL, NULL), rig->mails->data), X4_OK);
    assert_true(rig->apdus->apdu.message.envelope.originator.address.ddas.count > 0);
    expect_from(leave(forwarded(rig, TEAM_MAIL, "From: Boss <" TEAM_MAIL ">")), "Boss", TEAM_MAIL);

    rig->mixer.is_sender_trusted = false;
    expect_from(leave(forwarded(rig, JO, "From: Boss <MAILER-DAEMON@" RIG_DOMAIN ">")),
                "Unverified: Boss (MAILER-DAEMON at " RIG_DOMAIN ")" VIA_ANN, ANN_MAIL);
    mail = leave(forwarded(rig, JO, PRINTF("From: %s <" JO ">", repeated(rig, "я", 200).p)));
    expect_from(mail, PRINTF("%s (jo at example.org)" VIA_ANN, repeated(rig, "я", 64).p), ANN_MAIL);
    p = forwarded(rig, JO, "From: " JO);
    rig->rows = NULL;
    expect_from(leave(p), "Unverified: jo at example.org" VIA_ANN, ANN_MAIL);
}

static void a_partner_does_not_become_a_local_author(void **state)
{
    struct rig *rig = unverified(state);
    struct outgoing o = outgoing_new(rig, rig_message(rig, HANS, OUTSIDE("jo"), NULL));
    const struct mime_entity *mail;

    rig_set_line(rig, ADDRESS_RELAY_FROM, "*");
    o.ipm.originator = &(struct ipm_person){.address = TEAM};
    mail = outgoing_send(&o);
    expect_from(mail, "Hans", rig->mails->envelope.reverse_path);
    expect_field(mail, "Reply-To", TEAM_MAIL);
    o.ipm.authorizing = (struct ipm_people){o.ipm.originator, 1};
    o.ipm.originator = &(struct ipm_person){.address = HANS};
    mail = outgoing_send(&o);
    expect_from(mail, "Hans", rig->mails->envelope.reverse_path);

    o.envelope->originator = *rig_name(rig, ANN);
    expect_field(outgoing_send(&o), "From", TEAM_MAIL);
}

static void an_outsider_does_not_resend_as_a_local_user(void **state)
{
    struct rig *rig = unverified(state);
    const struct passed_on p = forwarded(rig, JO, "From: " JO "\r\nResent-From: " TEAM_MAIL);

    expect_field(leave(p), "Resent-From", NULL);
}

static void a_display_name_cannot_add_a_field(void **state)
{
    const struct mime_entity *mail =
        leave(forwarded(unverified(state), JO,
                        "From: =?utf-8?q?A=0D=0ABcc=3A_x=E2=80=AE=22_=3Cb=40c=3E?= <" JO ">"));

    expect_field(mail, "Bcc", NULL);
    assert_int_equal(mime_find(mail, "From")->mailbox_count, 1);
    assert_string_equal(mime_find_mailbox(mail, "From")->address, ANN_MAIL);
    assert_null(strpbrk(mime_find_mailbox(mail, "From")->name, "\r\n@\xe2"));
}

static const struct mime_entity *forwarded_receipt(struct rig *rig, const char *from)
{
    struct passed_on p =
        forwarded(rig, "",
                  PRINTF("From: %s\r\nContent-Type: multipart/report; boundary=b\r\n\r\n--b\r\n"
                         "Content-Type: message/disposition-notification\r\n\r\n"
                         "Original-Message-ID: <1*@MHS>\r\n"
                         "Disposition: manual-action/MDN-sent-manually; displayed\r\n\r\n--b--",
                         from));

    p.o.envelope->recipients.count = 1;
    return leave(p);
}

static void a_forwarded_receipt_is_from_the_forwarder_too(void **state)
{
    struct rig *rig = unverified(state);
    const struct mime_entity *mail = forwarded_receipt(rig, "\"" TEAM_MAIL "\" <" JO ">");

    expect_from(mail, "Unverified: Team at works.acme.example.com (jo at example.org)" VIA_ANN,
                ANN_MAIL);
    expect_field(mail, "Reply-To", JO);
    expect_within(rig->mails->data, "Final-Recipient: rfc822;" JO);
    assert_string_equal(rig->mails->envelope.reverse_path, "");
    expect_from(forwarded_receipt(rig, "Boss <MAILER-DAEMON@" RIG_DOMAIN ">"),
                "Unverified: Boss (MAILER-DAEMON at " RIG_DOMAIN ")" VIA_ANN, ANN_MAIL);
    rig_set_alias(rig, JO, "S=Jo; " RIG_GATEWAY);
    assert_string_equal(mime_find_mailbox(forwarded_receipt(rig, JO), "From")->address, ANN_MAIL);
}

/* Receivers cannot apply DMARC to a From with several addresses, and may reject it. */
static void several_authors_become_one_from(void **state)
{
    struct rig *rig = unverified(state);
    struct outgoing o = outgoing_new(rig, NULL);
    const struct ipm_person authors[] = {
        {.free_form_name = "Board"}, {.address = JAN}, {.address = TEAM}};
    const struct mime_entity *mail;
    const struct mime_header_field *from;

    o.ipm.authorizing = (struct ipm_people){authors, COUNT(authors)};
    mail = outgoing_send(&o);
    from = mime_find(mail, "From");
    assert_int_equal(from->mailbox_count, 1);
    assert_string_equal(from->mailboxes->name, "Jan van Dijk");
    expect_field(mail, "Sender", "Ann Smith <" ANN_MAIL ">");
    expect_field(mail, "Reply-To", PRINTF("%s, " TEAM_MAIL, from->mailboxes->address));
    o.ipm.reply_to = (struct ipm_people){&authors[2], 1};
    expect_field(outgoing_send(&o), "Reply-To", TEAM_MAIL);
}

static void an_alias_is_replaced_only_for_an_outsider(void **state)
{
    struct rig *rig = unverified(state);
    struct outgoing o = outgoing_new(rig, NULL);

    rig_set_alias(rig, JO, "S=Jo; " RIG_GATEWAY);
    expect_from(leave(forwarded(rig, JO, "From: " JO)), "jo at example.org" VIA_ANN, ANN_MAIL);
    assert_string_equal(rig->mails->envelope.reverse_path, POSTMASTER);
    rig_set_alias(rig, "ann@example.net", ANN);
    expect_from(outgoing_send(&o), "Ann Smith", "ann@example.net");
}

static void a_forwarded_bounce_cannot_bounce(void **state)
{
    static const char *const cases[][2] = {
        {"", "From: " JO},
        {"MAILER-DAEMON@example.org", "From: " JO},
        {JO, "From: " JO "\r\nAuto-Submitted: auto-replied"},
    };
    struct rig *rig = unverified(state);

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct passed_on p = forwarded(rig, cases[i][0], cases[i][1]);

        expect_from(leave(p), "jo at example.org" VIA_ANN, ANN_MAIL);
        assert_string_equal(rig->mails->envelope.reverse_path, "");
        expand(&p, TEAM);
        leave(p);
        assert_string_equal(rig->mails->envelope.reverse_path, "");
    }
    leave(forwarded(rig, JO, "From: " JO "\r\nAuto-Submitted: auto-generated"));
    assert_string_equal(rig->mails->envelope.reverse_path, POSTMASTER);
}

/* A machine's answer to this mail would go to the postmaster, and so be forwarded to it again. */
static void the_postmasters_own_mail_gets_no_answer(void **state)
{
    struct rig *rig = unverified(state);

    rig_set_alias(rig, POSTMASTER, ANN);
    leave(forwarded(rig, JO, "From: " JO "\r\nTo: " POSTMASTER));
    assert_string_equal(rig->mails->envelope.reverse_path, "");
    leave(forwarded(rig, JO, "From: " JO "\r\nTo: " TEAM_MAIL));
    assert_string_equal(rig->mails->envelope.reverse_path, POSTMASTER);
    /* These are no answers, and their authors must learn of a failure. */
    leave(forwarded(rig, JO, "From: " JO "\r\nTo: " POSTMASTER ", " TEAM_MAIL));
    assert_string_equal(rig->mails->envelope.reverse_path, POSTMASTER);
    leave(forwarded(rig, JO, "From: " JO "\r\nTo: " POSTMASTER "\r\nCc: " TEAM_MAIL));
    assert_string_equal(rig->mails->envelope.reverse_path, POSTMASTER);
}

static void the_fields_that_stop_responders_are_carried(void **state)
{
    const struct mime_entity *mail = leave(forwarded(
        unverified(state), JO,
        "From: " JO "\r\nPrecedence: bulk\r\nX-Loop: " JO "\r\nX-Auto-Response-Suppress: OOF"));

    expect_field(mail, "Precedence", "bulk");
    expect_field(mail, "X-Loop", JO);
    expect_field(mail, "X-Auto-Response-Suppress", "OOF");
}

static void a_bounce_reaches_the_author_or_the_postmaster(void **state)
{
    static const char dsn[] =
        "Content-Type: multipart/report; boundary=b\r\n\r\n--b\r\n"
        "Content-Type: message/delivery-status\r\n\r\nReporting-MTA: dns; example.org\r\n\r\n"
        "Final-Recipient: rfc822; kim@example.org\r\nAction: failed\r\nStatus: 5.1.1\r\n\r\n--b\r\n"
        "Content-Type: text/rfc822-headers\r\n\r\nMessage-ID: <1@example.org>\r\n\r\n--b--\r\n";
    struct rig *rig = unverified(state);
    const struct smtp_envelope *to_postmaster = rig_envelope(rig, "", POSTMASTER, NULL);
    const struct mts_recipient *recipient;

    rig_set_alias(rig, POSTMASTER, TEAM);
    leave(forwarded(rig, JO, "From: " JO "\r\nMessage-ID: <1@example.org>"));
    assert_int_equal(rig_to_x400(rig, to_postmaster, slice_str(dsn)), X4_OK);
    assert_int_equal(rig_to_internet(rig, &rig->apdus->apdu, SLICE_NONE), X4_OK);
    assert_string_equal(rig->mails->envelope.recipients->address, JO);
    expect_within(rig->mails->data, "Action: failed");

    assert_int_equal(rig_to_x400(rig, to_postmaster,
                                 SLICE_LIT("In-Reply-To: <1@example.org>\r\n\r\nNo such user\r\n")),
                     X4_OK);
    recipient = rig->apdus->apdu.message.envelope.recipients.items;
    expect_name(rig, &recipient->name, TEAM);
}

static void an_unreadable_bounce_is_not_sent_to_the_whole_list(void **state)
{
    struct rig *rig = unverified(state);
    struct passed_on p = arrive(rig, JO, "From: " JO "\r\nMessage-ID: <1@example.org>");
    const struct mts_recipient *recipient;

    rig_set_alias(rig, POSTMASTER, ANN);
    expand(&p, TEAM);
    leave(p);
    assert_int_equal(rig_to_x400(rig, rig_envelope(rig, "", POSTMASTER, NULL),
                                 SLICE_LIT("In-Reply-To: <1@example.org>\r\n\r\nNo such user\r\n")),
                     X4_OK);
    recipient = rig->apdus->apdu.message.envelope.recipients.items;
    expect_name(rig, &recipient->name, ANN);
}

/* ---- names that need quotes ------------------------------------------------------------------ */

static void a_name_with_a_space_gets_a_short_address(void **state)
{
    static const char *const cases[][2] = {{JAN, "Jan van Dijk"}, {HANS, "Hans"}};
    struct rig *rig = unverified(state);
    struct address_result mapped;

    for (size_t i = 0; i < COUNT(cases); i++) {
        struct outgoing o = outgoing_new(rig, rig_message(rig, cases[i][0], OUTSIDE("jo"), NULL));
        const struct mime_entity *mail;
        const char *path;

        rig_set_line(rig, ADDRESS_RELAY_FROM, "*");
        o.ipm.originator = &(struct ipm_person){.address = cases[i][0]};
        o.ipm.cc = (struct ipm_people){o.ipm.originator, 1};
        mail = outgoing_send(&o);
        path = rig->mails->envelope.reverse_path;
        assert_true(slice_has_prefix(slice_str(path), "x4."));
        expect_from(mail, cases[i][1], path);
        expect_field(mail, "Cc", path);
        assert_int_equal(mixer_address_to_x400(&rig->mixer, path, ADDRESS_RECIPIENT, &mapped), 0);
        expect_name(rig, &mapped.x400, cases[i][0]);
    }
    assert_int_equal(mixer_address_to_x400(&rig->mixer, JAN_QUOTED, ADDRESS_RECIPIENT, &mapped), 0);
    expect_name(rig, &mapped.x400, JAN);
    rig->mixer.is_export = true;
    assert_int_equal(mixer_address_to_internet(&rig->mixer, &rig_name(rig, JAN)->address,
                                               ADDRESS_ORIGINATOR, &mapped),
                     X4_OK);
    expect_text(mapped.internet, JAN_QUOTED);
}

/* ---- Message-IDs ----------------------------------------------------------------------------- */

static struct outgoing numbered(struct rig *rig, const char *sender, const char *user,
                                const char *mts_id)
{
    struct outgoing o = outgoing_new(rig, rig_message(rig, sender, OUTSIDE("jo"), NULL));

    o.envelope->identifier.local = slice_str(mts_id);
    o.envelope->identifier.raw = SLICE_NONE;
    o.ipm.this_ipm = (struct ipm_id){.local = "1", .address = user};
    o.ipm.subject = mts_id;
    return o;
}

static const char *id_of(struct outgoing o)
{
    return mime_find_text(outgoing_send(&o), "Message-ID");
}

static void expect_identifier(struct rig *rig, const char *message_id, bool has_user)
{
    struct ipm_id id;

    assert_int_equal(mixer_id_to_x400(&rig->mixer, slice_str(message_id), &id), X4_OK);
    assert_string_equal(id.local, "1");
    assert_int_equal(slice_present(id.or_name), has_user);
}

static void different_messages_get_different_message_ids(void **state)
{
    static const struct {
        const char *sender, *user, *mts_id;
    } cases[] = {{ANN, NULL, "a"}, {TEAM, NULL, "a"}, {ANN, NULL, "b"}, {ANN, ANN, "c"},
                 {ANN, ANN, "d"},  {TEAM, ANN, "e"},  {JAN, JAN, "f"},  {JAN, JAN, "g"}};
    struct rig *rig = *state;
    const char *ids[COUNT(cases)];

    for (size_t i = 0; i < COUNT(cases); i++) {
        ids[i] = id_of(numbered(rig, cases[i].sender, cases[i].user, cases[i].mts_id));
        for (size_t k = 0; k < i; k++)
            assert_string_not_equal(ids[i], ids[k]);
    }
    assert_string_equal(ids[3], "<1*/G=Ann/S=Smith/O=works/PRMD=Acme/ADMD=NetOne/C=XA/@MHS>");
    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_string_equal(id_of(numbered(rig, cases[i].sender, cases[i].user, cases[i].mts_id)),
                            ids[i]);
        expect_identifier(rig, ids[i], cases[i].user != NULL);
    }
    rig->rows = NULL;
    expect_identifier(rig, ids[0], false);
    expect_identifier(rig, ids[4], true);
    assert_string_equal(id_of(numbered(rig, ANN, NULL, "a")), ids[0]);
    assert_string_equal(id_of(numbered(rig, ANN, ANN, "c")), ids[3]);
}

static void a_reply_from_x400_names_the_tagged_message_id(void **state)
{
    struct rig *rig = *state;
    const char *first = id_of(numbered(rig, ANN, NULL, "a"));
    struct outgoing reply = numbered(rig, TEAM, TEAM, "b");

    reply.ipm.in_reply_to = (struct ipm_id){.local = "1"};
    expect_field(outgoing_send(&reply), "In-Reply-To", first);
}

/* The mail comes from another site's x400gw, which knows it only by the tagged Message-ID. */
static void answers_name_the_tag_with_which_a_mail_arrived(void **state)
{
#define THEIRS "<1*@abcdefghijklmnop.MHS>"
    static const struct ipm_notification receipt = {
        .kind = IPM_NOTIFY_RECEIPT, .subject_ipm.local = "1", .receipt_time = "261218093000Z"};
    struct rig *rig = *state;
    struct outgoing reply = numbered(rig, ANN, ANN, "a");
    const char *ours = id_of(reply);
    struct buf content;

    arrive(rig, JO, "Message-ID: " THEIRS "\r\nSubject: Order\r\nDisposition-Notification-To: " JO);
    reply.ipm.in_reply_to = (struct ipm_id){.local = "1"};
    expect_field(outgoing_send(&reply), "In-Reply-To", THEIRS);
    buf_init(&content, 4096);
    assert_int_equal(ipm_compose_notification(&receipt, &content), X4_OK);
    assert_int_equal(rig_to_internet(rig, rig_recode(rig, reply.apdu), rig_keep(rig, &content)), 0);
    expect_within(rig->mails->data, "Original-Message-ID: " THEIRS);
    expect_within(rig->mails->data, "with the subject: Order");

    /* An outsider cannot take over the thread of a message that was sent from here. */
    arrive(rig, JO, PRINTF("Message-ID: %.*sabcdefghijklmnop.MHS>", (int)strlen(ours) - 4, ours));
    reply.ipm.in_reply_to.address = ANN;
    expect_field(outgoing_send(&reply), "In-Reply-To", ours);
}

static void a_mail_that_comes_back_keeps_its_message_id(void **state)
{
    struct rig *rig = *state;
    const char *first = id_of(numbered(rig, ANN, NULL, "a"));

    expect_field(leave(forwarded(rig, JO, PRINTF("Message-ID: %s", first))), "Message-ID", first);
}

/* Release 0.7.0 stored the envelope before it sent the mail, as this release does. */
static void a_retry_after_an_upgrade_keeps_its_message_id(void **state)
{
    struct rig *rig = *state;
    const struct outgoing o = numbered(rig, ANN, NULL, "a");
    const char *name;

    assert_int_equal(mixer_note_envelope(&rig->mixer, rig_recode(rig, o.apdu), &name), X4_OK);
    assert_string_equal(id_of(o), "<1*@MHS>");
    assert_string_not_equal(id_of(numbered(rig, ANN, NULL, "b")), "<1*@MHS>");
    assert_string_equal(id_of(o), "<1*@MHS>");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(the_forwarder_sends_and_the_author_is_answered),
        RIG_TEST(the_forwarder_is_a_list_a_mailbox_or_the_postmaster),
        RIG_TEST(an_outsider_does_not_become_a_local_author),
        RIG_TEST(a_partner_does_not_become_a_local_author),
        RIG_TEST(an_outsider_does_not_resend_as_a_local_user),
        RIG_TEST(a_display_name_cannot_add_a_field),
        RIG_TEST(a_forwarded_receipt_is_from_the_forwarder_too),
        RIG_TEST(several_authors_become_one_from),
        RIG_TEST(an_alias_is_replaced_only_for_an_outsider),
        RIG_TEST(a_forwarded_bounce_cannot_bounce),
        RIG_TEST(the_postmasters_own_mail_gets_no_answer),
        RIG_TEST(the_fields_that_stop_responders_are_carried),
        RIG_TEST(a_bounce_reaches_the_author_or_the_postmaster),
        RIG_TEST(an_unreadable_bounce_is_not_sent_to_the_whole_list),
        RIG_TEST(a_name_with_a_space_gets_a_short_address),
        RIG_TEST(different_messages_get_different_message_ids),
        RIG_TEST(a_reply_from_x400_names_the_tagged_message_id),
        RIG_TEST(answers_name_the_tag_with_which_a_mail_arrived),
        RIG_TEST(a_mail_that_comes_back_keeps_its_message_id),
        RIG_TEST(a_retry_after_an_upgrade_keeps_its_message_id),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
