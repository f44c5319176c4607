/* SPDX-License-Identifier: Apache-2.0 */
/* Reports and probes. The message that a notice is about really crosses first. */
#include "notices.h"

#include "base/limits.h"
#include "ber/strict.h"
#include "internet/mixer/date.h"
#include "internet/mixer/notice/codes.h"
#include "internet/mixer/notice/forwarded.h"
#include "ipm/write/write.h"

static const struct mts_outcome delivered = {.delivered = true, .delivery_ms = RIG_NOW_MS};
static const struct mts_outcome unknown = {.reason = 1, .diagnostic = 0};

static struct mts_reported_recipient *reported(const struct mts_apdu *apdu, size_t i)
{
    assert_int_equal(mts_apdu_kind(apdu), MTS_REPORT);
    assert_true(i < apdu->report.content.recipients.count);
    return BER_ITEM(apdu->report.content.recipients, struct mts_reported_recipient, i);
}

static void expect_failure(const struct mts_reported_recipient *r, int64_t reason,
                           int64_t diagnostic)
{
    const struct mts_non_delivery_report *failure = &r->last_trace.report_type.non_delivery;

    assert_int_equal(r->last_trace.report_type.which, MTS_REPORT_NON_DELIVERY);
    assert_int_equal(failure->reason, reason);
    assert_int_equal(failure->diagnostic.present ? failure->diagnostic.value : -1, diagnostic);
}

/* ---- DSN to report --------------------------------------------------------------------------- */

/* The message that the vectors dsn-* are about. */
static struct slice send_g1(struct rig *rig, struct mts_apdu *apdu)
{
    struct slice content;
    struct buf octets;

    apdu->message.envelope.identifier.local = SLICE_LIT("mta1-261218-7");
    buf_init(&octets, 4096);
    assert_int_equal(ipm_compose(&(struct ipm_message){.this_ipm.local = "G1"}, &octets), X4_OK);
    content = rig_keep(rig, &octets);
    assert_non_null(leave(rig, rig_recode(rig, apdu), content).p);
    return content;
}

static int64_t number_at(json_t *value, const char *path)
{
    return vector_at(value, path) ? json_integer_value(vector_at(value, path)) : -1;
}

static void expect_reported(struct rig *rig, const struct mts_reported_recipient *r,
                            json_t *expected)
{
    const struct mts_delivery_report *delivery = &r->last_trace.report_type.delivery;
    struct mixer_time t;

    expect_name(rig, &r->actual, vector_text(expected, "actual-recipient-name"));
    assert_int_equal(r->number, number_at(expected, "originally-specified-recipient-number"));
    expect_text(r->supplementary, vector_text(expected, "supplementary-information"));
    assert_null(r->extensions.items);
    if (vector_at(expected, "non-delivery")) {
        expect_failure(r, number_at(expected, "non-delivery/reason"),
                       number_at(expected, "non-delivery/diagnostic"));
        return;
    }
    assert_true(mixer_utctime_read(delivery->delivery_time, RIG_NOW_MS, &t));
    assert_string_equal(mixer_utctime(t).text,
                        vector_text(expected, "delivery/message-delivery-time"));
    assert_int_equal(delivery->type_of_user, number_at(expected, "delivery/type-of-MTS-user"));
}

/* Q152928: "relayed" gives a report. Q230288, Q164049: it keeps all bounds, and has no empty
 * extensions. */
static void dsn_vectors(void **state)
{
    static const char *const names[] = {"dsn-01-unknown-user", "dsn-02-two-outcomes",
                                        "dsn-03-relayed", "dsn-04-delayed", "dsn-06-without-envid"};
    struct rig *rig = *state;

    for (size_t n = 0; n < sizeof(names) / sizeof(names[0]); n++) {
        json_t *vector = vector_load(names[n]), *sent = vector_at(vector, "given/sent");
        json_t *list = vector_at(vector, "expected/report/recipients");
        struct ber_error bounds;
        struct mts_apdu got;

        rig->rows = NULL;
        json_object_set_new(sent, "originator", json_string(ANN));
        send_g1(rig, vector_message(rig, sent));
        vector_to_x400(rig, vector);
        assert_int_equal(rig->apdu_count, list != NULL);
        if (!list)
            continue;
        assert_int_equal(rig->apdus->cover_count, 1);
        assert_int_equal(
            ber_decode(&ber_type_mts_apdu, rig->apdus->apdu.raw, &rig->arena, &got, NULL, &bounds),
            X4_OK);
        assert_int_equal(bounds.code, X4_OK);
        assert_null(got.report.content.extensions.items);
        expect_name(rig, &got.report.envelope.destination, ANN);
        expect_text(got.report.content.subject.local, "mta1-261218-7");
        expect_text(got.report.content.content_identifier, "Test");
        assert_int_equal(got.report.content.recipients.count, json_array_size(list));
        for (size_t i = 0; i < json_array_size(list); i++)
            expect_reported(rig, reported(&got, i), json_array_get(list, i));
    }
}

static void a_dsn_is_matched_however_it_is_spelled(void **state)
{
    static const char *const changes[][2] = {
        {ENVID, "X400-MTS-Identifier:+20[/PRMD+3DAcme/ADMD+3DNetOne/C+3DXA/;mta1-261218-7]"},
        {"Identifier: [", "Identifier:\r\n\t["},
        {"Final-Recipient: rfc822;jo", "Final-Recipient: rfc822;elsewhere"},
        {"Original-Recipient: rfc822;" JO_MAIL "\r\nFinal-Recipient: rfc822;" JO_MAIL,
         "final-recipient: RFC822; <Jo.Stone@EXAMPLE.org>"},
        {"+0000\r\n\r\n", "+0000\r\n"},
        {"Action: failed", "Action: Failure (bad)"},
        {"message/delivery-status", "message/global-delivery-status"},
    };
    struct rig *rig = *state;
    const struct slice dsn =
        replaced(rig, rig_file(rig, "dsn-01-unknown-user.eml"), "<G1*", "<no*");

    for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
        rig->rows = NULL;
        send_g1(rig, rig_message(rig, ANN, JO, NULL));
        arrive(rig, "", ANN_MAIL, replaced(rig, dsn, changes[i][0], changes[i][1]));
        assert_int_equal(rig->apdu_count, 1);
        expect_failure(reported(&rig->apdus->apdu, 0), 1, 0);
    }
}

static void a_reason_that_only_the_prose_has_is_passed_on(void **state)
{
    struct rig *rig = *state;
    const struct slice dsn =
        replaced(rig, rig_file(rig, "dsn-01-unknown-user.eml"), "Diagnostic-Code", "X-Other");

    send_g1(rig, rig_message(rig, ANN, JO, NULL));
    arrive(rig, "", ANN_MAIL, replaced(rig, dsn, "Status: 5.1.1", "Status: 5.0.0"));
    assert_int_equal(rig->apdu_count, 2);
    assert_int_equal(mts_apdu_kind(&rig->apdus[0].apdu), MTS_REPORT);
    expect_plain_message(rig, &rig->apdus[1]);
}

static void a_dsn_that_no_report_can_tell_is_a_message(void **state)
{
    struct rig *rig = *state;
    const struct slice dsn = rig_file(rig, "dsn-01-unknown-user.eml");

    expect_plain_message(rig, arrive(rig, "", ANN_MAIL, dsn));
    send_g1(rig, rig_message(rig, ANN, JO, NULL));
    expect_plain_message(rig, arrive(rig, "", MAX_MAIL, dsn));
    expect_plain_message(rig, arrive(rig, JO_MAIL, ANN_MAIL, dsn));
    expect_plain_message(rig, arrive(rig, "", ANN_MAIL, replaced(rig, dsn, "failed", "eaten")));
    rig->settings.relayed_as_ipm = true;
    expect_plain_message(rig, arrive(rig, "", ANN_MAIL, replaced(rig, dsn, "failed", "relayed")));

    arrive(rig, "", ANN_MAIL, rig_file(rig, "dsn-02-two-outcomes.eml")); /* Kim is not known */
    assert_int_equal(rig->apdu_count, 2);
    expect_failure(reported(&rig->apdus[0].apdu, 0), 1, 4);
    expect_plain_message(rig, &rig->apdus[1]);
}

static void a_failure_after_a_handover_is_a_report(void **state)
{
    static const char *const handovers[] = {"relayed", "expanded"};
    struct rig *rig = *state;
    const struct slice failed = rig_file(rig, "dsn-01-unknown-user.eml");

    for (size_t i = 0; i < 2; i++) {
        rig->rows = NULL;
        send_g1(rig, rig_message(rig, ANN, JO, NULL));
        arrive(rig, "", ANN_MAIL, replaced(rig, failed, "failed", handovers[i]));
        assert_int_equal(
            reported(&rig->apdus->apdu, 0)->last_trace.report_type.delivery.type_of_user,
            MTS_USER_OTHER);
        expect_failure(reported(&arrive(rig, "", ANN_MAIL, failed)->apdu, 0), 1, 0);
        assert_int_equal(rig->apdu_count, 1);
    }
}

/* Two members of an alias have a DSN each. */
static void a_failure_after_a_final_result_is_a_message(void **state)
{
    static const char *const results[] = {"delivered", "failure"};
    struct rig *rig = *state;
    const struct slice failed = rig_file(rig, "dsn-01-unknown-user.eml");

    for (size_t i = 0; i < 2; i++) {
        rig->rows = NULL;
        send_g1(rig, rig_message(rig, ANN, JO, NULL));
        reported(&arrive(rig, "", ANN_MAIL, replaced(rig, failed, "failed", results[i]))->apdu, 0);
        expect_plain_message(rig, arrive(rig, "", ANN_MAIL, failed));
    }
}

static void expanded_after_a_failure_gives_nothing(void **state)
{
    struct rig *rig = *state;
    const struct slice failed = rig_file(rig, "dsn-01-unknown-user.eml");
    const struct slice expanded = replaced(rig, failed, "failed", "expanded");

    send_g1(rig, rig_message(rig, ANN, JO, NULL));
    expect_failure(reported(&arrive(rig, "", ANN_MAIL, failed)->apdu, 0), 1, 0);
    assert_int_equal(rig_to_x400(rig, rig_envelope(rig, "", ANN_MAIL, NULL), expanded), X4_OK);
    assert_int_equal(rig->verdicts->code, 250);
    assert_int_equal(rig->apdu_count, 0);
}

static void a_repeated_dsn_gives_the_same_octets(void **state)
{
    struct rig *rig = *state;
    const struct slice dsn = rig_file(rig, "dsn-02-two-outcomes.eml");
    struct slice first;

    send_g1(rig, rig_message(rig, ANN, JO, KIM, NULL));
    first = arrive(rig, "", ANN_MAIL, dsn)->apdu.raw;
    rig->mixer.now_ms += 3600000;
    assert_true(slice_eq(arrive(rig, "", ANN_MAIL, dsn)->apdu.raw, first));
}

/* The alias is removed, and then it stands for somebody else. */
static void a_dsn_finds_who_has_had_the_alias(void **state)
{
    struct rig *rig = *state;
    const struct slice dsn = rig_file(rig, "dsn-01-unknown-user.eml");
    const struct slice messages[] = {
        replaced(rig, dsn, "failed", "eaten"),
        SLICE_LIT("In-Reply-To: <G1*@7nnqj6hstjyuhqw6.MHS>\r\n\r\nno such user\r\n")};
    const struct mts_recipient *r;

    rig_set_alias(rig, ANN_ALIAS, ANN);
    send_g1(rig, rig_message(rig, ANN, JO, NULL));
    for (int given_away = 0; given_away < 2; given_away++) {
        rig_set_alias(rig, given_away ? ANN_ALIAS : "other@example.com", FOREIGN);
        expect_name(rig, &arrive(rig, "", ANN_ALIAS, dsn)->apdu.report.envelope.destination, ANN);
        for (size_t i = 0; i < 2; i++) {
            r = arrive(rig, "", ANN_ALIAS, messages[i])->apdu.message.envelope.recipients.items;
            expect_name(rig, &r->name, ANN);
        }
    }
    /* What a person writes is for whoever has the alias now. */
    r = arrive(rig, JO_MAIL, ANN_ALIAS, messages[1])->apdu.message.envelope.recipients.items;
    expect_name(rig, &r->name, FOREIGN);
}

static void copies_of_one_message_are_told_apart(void **state)
{
    struct rig *rig = *state;

    send_g1(rig, rig_message(rig, ANN, JO, KIM, JO, NULL));
    send_g1(rig, rig_message(rig, ANN, KIM, NULL));
    arrive(rig, "", ANN_MAIL, rig_file(rig, "dsn-01-unknown-user.eml"));
    assert_int_equal(reported(&rig->apdus->apdu, 0)->number, 1);
    assert_int_equal(reported(&rig->apdus->apdu, 1)->number, 3);
}

static void statuses_become_codes(void **state)
{
    static const struct {
        const char *status, *text;
        int reason, diagnostic;
    } rows[] = {
        {"5.1.10", "", 1, 0},
        {"5.1.9", "", 1, -1},
        {"4.4.7", "", 1, 5},
        {"5.4.99", "", 0, -1},
        {"5.3.5", "", 1, -1},
        {"5.6.7", "", 2, -1},
        {"5.7.26", "", 1, 46},
        {"5.9.1", "", 1, -1},
        {"bad", "", 1, -1},
        {"5.7.1", "smtp; you are on our block list", 5, -1},
        {"5.7.1", "smtp; closed mailing list", 1, 29},
        {"5.0.0", "x400; Reason 4 (x); Diagnostic 36", 4, 36},
        {"5.1.1", "x400; Reason 7", 7, -1},
        {"5.1.4", "x400; Reason -1", 1, 1}, /* Q230288 */
        {"5.1.4", "x400; Reason 1; Diagnostic 99999999999999999999", 1, 1},
    };
    struct rig *rig = *state;
    const struct slice dsn = rig_file(rig, "dsn-06-without-envid.eml");

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const char *fields =
            arena_printf(&rig->arena, "%s\r\nDiagnostic-Code: %s", rows[i].status, rows[i].text);

        rig->rows = NULL;
        send_g1(rig, rig_message(rig, ANN, JO, NULL));
        arrive(rig, "", ANN_MAIL, replaced(rig, dsn, "5.4.4", fields));
        expect_failure(reported(&rig->apdus->apdu, 0), rows[i].reason, rows[i].diagnostic);
    }
}

static void a_refusal_is_reported_with_the_same_octets_again(void **state)
{
    struct rig *rig = *state;
    struct mts_apdu *apdu = rig_message(rig, ANN, JO, KIM, NULL);
    const struct slice content = send_g1(rig, apdu);
    const struct smtp_reply reply = smtp_reply_make(550, "5.1.1", "<kim_hill@x>%0300d", 0);
    struct rig_apdu first;

    assert_int_equal(rig_report(rig, apdu, content), X4_OK);
    assert_int_equal(rig->apdu_count, 0);
    mixer_outcome_of_reply(&reply, &rig->outcomes[1]);
    assert_int_equal(rig_report(rig, apdu, content), X4_OK);
    first = rig->apdus[0];
    assert_int_equal(reported(&first.apdu, 0)->number, 2);
    expect_failure(reported(&first.apdu, 0), 1, 0);
    expect_within(reported(&first.apdu, 0)->supplementary, "550 5.1.1  kim(u)hill(a)x 0");
    assert_int_equal(reported(&first.apdu, 0)->supplementary.len, 256);
    assert_null(first.content.p);

    rig->mixer.now_ms += 3600000;
    apdu->message.envelope.indicators.octets = SLICE_LIT("\x10"); /* content-return-request */
    assert_int_equal(rig_report(rig, apdu, content), X4_OK);
    assert_true(slice_eq(rig->apdus->apdu.raw, first.apdu.raw));
    assert_true(slice_eq(rig->apdus->content, content));

    mixer_outcome_of_reply(&reply, &rig->outcomes[0]);
    assert_int_equal(rig_report(rig, apdu, content), X4_OK);
    assert_false(mts_identifier_equal(&rig->apdus->apdu.report.envelope.identifier,
                                      &first.apdu.report.envelope.identifier));
}

static void the_gateway_answers_probes(void **state)
{
    struct rig *rig = *state;
    struct mts_apdu probe = {.which = MTS_PROBE + 1};

    probe.probe = rig_message(rig, ANN, JO, NULL)->message.envelope;
    rig->settings.max_content = 1000;
    for (int len = 1000; len <= 1001; len++) {
        probe.probe.content_length = (struct ber_optint){true, len};
        assert_int_equal(rig_to_internet(rig, rig_recode(rig, &probe), SLICE_NONE), X4_OK);
        assert_int_equal(rig->mail_count, 0);
        assert_int_equal(rig_report(rig, &probe, SLICE_NONE), X4_OK);
        if (len == 1000)
            expect_text(reported(&rig->apdus->apdu, 0)->supplementary, "probe answered by gateway");
        else
            expect_failure(reported(&rig->apdus->apdu, 0), 1, 7);
    }
}

/* ---- report to DSN --------------------------------------------------------------------------- */

static struct rig_apdu *send_figures(struct rig *rig, unsigned notify)
{
    struct smtp_envelope *e = rig_envelope(rig, JO_MAIL, ANN_MAIL, NULL);

    e->envid = "QQ314159";
    e->recipients[0].orcpt = "rfc822;" ANN_MAIL;
    e->recipients[0].notify = notify;
    assert_int_equal(rig_to_x400(rig, e, SLICE_LIT(FIGURES)), X4_OK);
    return rig->apdus;
}

/* As an MTA makes it. */
static struct mts_apdu *report_on(struct rig *rig, const struct rig_apdu *subject,
                                  struct mts_outcome outcome)
{
    const struct mts_identity mta = {rig->settings.own.gdi, SLICE_LIT("mta1")};
    const struct mts_report_params p = {&mta,       {.gdi = mta.gdi, .local = SLICE_LIT("r1")},
                                        RIG_NOW_MS, &subject->apdu,
                                        RIG_NOW_MS, &outcome,
                                        1};
    struct mts_apdu *report = rig_array(rig, 1, sizeof(*report));
    struct buf stored;

    buf_init(&stored, 65536);
    assert_int_equal(mts_report_build(&p, MTS_REPORT_PLAIN, &rig->arena, &stored), X4_OK);
    assert_int_equal(mts_apdu_decode(rig_keep(rig, &stored), &rig->arena, report, NULL), X4_OK);
    return report;
}

/* Q177793: the destination is an Internet address in a DDA. */
static void report_vectors(void **state)
{
    struct rig *rig = *state;
    const struct rig_apdu *subject = send_figures(rig, SMTP_NOTIFY_SUCCESS | SMTP_NOTIFY_FAILURE);

    for (int good = 0; good < 2; good++) {
        json_t *vector = vector_load(good ? "rep-02-delivered" : "rep-01-unknown");
        json_t *given = json_array_get(vector_at(vector, "given/report/recipients"), 0);
        const struct mts_apdu *report = report_on(rig, subject, good ? delivered : unknown);
        struct mts_reported_recipient *r = reported(report, 0);

        r->supplementary = slice_str(vector_text(given, "supplementary-information"));
        r->last_trace.arrival_time =
            slice_str(vector_text(vector, "given/report/last-trace arrival"));
        r->last_trace.report_type.delivery.delivery_time =
            slice_str(vector_text(given, "delivery/message-delivery-time"));
        expect_within(leave(rig, report, SLICE_NONE), "your message:\r\n Figures\r\nof Fri, 18");
        expect_transactions(rig, vector);
    }
}

static void codes_become_statuses(void **state)
{
    static const struct {
        int reason, diagnostic;
        const char *status, *words;
    } rows[] = {
        {0, -1, "4.4.0", "could not be reached"}, {0, 7, "5.2.3", "too large"},
        {4, 43, "5.1.6", "new address unknown"},  {8, 58, "5.7.1", "unauthorised originator"},
        {7, 200, "5.3.3", "deferred delivery"},   {99, -1, "5.0.0", "Reason 99\r\n"},
    };
    struct rig *rig = *state;
    const struct rig_apdu *subject = send_figures(rig, 0);

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct mts_outcome o = {.reason = rows[i].reason, .diagnostic = rows[i].diagnostic};
        const struct slice dsn = leave(rig, report_on(rig, subject, o), SLICE_NONE);

        expect_within(dsn, rows[i].status);
        expect_within(dsn, rows[i].words);
    }
}

/* Q258999, Q238498: least of all does the null sender get one. */
static void only_who_has_asked_gets_a_dsn(void **state)
{
    struct rig *rig = *state;
    const struct rig_apdu *subjects[] = {send_figures(rig, SMTP_NOTIFY_SUCCESS),
                                         arrive(rig, "", ANN_MAIL, SLICE_LIT(FIGURES))};

    assert_non_null(leave(rig, report_on(rig, subjects[0], delivered), SLICE_NONE).p);
    for (size_t i = 0; i < 2; i++) {
        const struct mts_apdu *report = report_on(rig, subjects[i], unknown);

        reported(report, 0)->indicators.octets = SLICE_LIT("\xd0");
        assert_null(leave(rig, report, SLICE_NONE).p);
        rig->outcomes[0].fate = MIXER_FAILED;
        assert_int_equal(rig_report(rig, report, SLICE_NONE), X4_OK);
        assert_int_equal(rig->apdu_count, 0);
    }
    assert_null(
        leave(rig, report_on(rig, send_figures(rig, SMTP_NOTIFY_NEVER), unknown), SLICE_NONE).p);
}

static void a_report_goes_to_who_has_had_the_alias(void **state)
{
    struct rig *rig = *state;
    const struct mts_apdu *report;

    rig_set_alias(rig, JO_MAIL, JO_ALIAS);
    report = report_on(rig, send_figures(rig, 0), unknown);
    for (int given_away = 0; given_away < 2; given_away++) {
        rig_set_alias(rig, "kim@example.net", given_away ? JO_ALIAS : FOREIGN);
        assert_non_null(leave(rig, report, SLICE_NONE).p);
        assert_string_equal(rig->mails->envelope.recipients->address, JO_MAIL);
    }
}

static void a_dsn_returns_the_content_but_relays_none(void **state)
{
    struct rig *rig = *state;
    const struct rig_apdu *subject = send_figures(rig, 0);
    const struct mts_apdu *report = report_on(rig, subject, unknown);
    const struct mime_entity *dsn;

    reported(report, 0)->actual = *rig_name(rig, FOREIGN);
    dsn = rig_parse(rig, leave(rig, report, subject->content));
    assert_int_equal(dsn->part_count, 3);
    expect_text(rig_read(rig, &dsn->parts[2].parts->body), "what next?\r\n");
    expect_within(leave(rig, report, SLICE_LIT("broken")), "text/rfc822-headers");
    rig->rows = NULL;
    expect_refused(rig, report, subject->content);
    reported(report, 0)->actual = *rig_name(rig, ANN);
    expect_refused(rig, report, SLICE_NONE);
    rig_set_line(rig, ADDRESS_TRUSTED_GATEWAYS, RIG_GATEWAY);
    dsn = rig_parse(rig, leave(rig, report, subject->content));
    assert_string_equal(mime_find_raw(dsn->parts[1].groups, "Original-Envelope-Id"), "QQ314159");
}

static void a_dsn_returns_nothing_that_is_labelled(void **state)
{
    struct rig *rig = *state;
    const struct rig_apdu *subject = send_figures(rig, 0);
    struct mts_apdu *report = report_on(rig, subject, unknown);
    struct mts_extension label = {.type = SLICE_LIT("\x80\x01\x14"),
                                  .value = SLICE_LIT("\x31\x03\x02\x01\x02")};
    const struct slice in_heading =
        SLICE_LIT("\xa0\x1a\x31\x16\x6b\x03\x13\x01\x31\xaf\x0f\x30\x0d\x06\x04"
                  "\x56\x01\x05\x04\x30\x05\xa0\x03\x02\x01\x02\x30\x00");

    expect_within(leave(rig, report, in_heading), "text/rfc822-headers");
    report->report.envelope.extensions = (struct ber_list){&label, 1};
    expect_within(leave(rig, report, subject->content), "text/rfc822-headers");
    rig->settings.label_limit = 3;
    expect_within(leave(rig, report, subject->content), "\r\n\r\nRESTRICTED\r\n");
}

static void a_label_in_a_token_keeps_a_message_from_leaving(void **state)
{
    struct rig *rig = *state;
    const struct slice content = send_g1(rig, rig_message(rig, ANN, JO, NULL));
    struct mts_apdu *apdu = rig_message(rig, ANN, JO, NULL);
    struct mts_recipient *jo = apdu->message.envelope.recipients.items;
    struct mts_extension token = {
        .type = SLICE_LIT("\x80\x01\x10"),
        .value = SLICE_LIT(
            "\x30\x11\xa1\x0f\x30\x0d\x30\x0b\xa0\x09\xa1\x07\x30\x05\xa2\x03\x02\x01\x02")};

    jo->extensions = (struct ber_list){&token, 1};
    assert_int_equal(rig_to_internet(rig, apdu, content), X4_OK);
    assert_int_equal(rig->mail_count, 0);
    rig->settings.label_limit = 3;
    expect_within(leave(rig, apdu, content), "marking=\"RESTRICTED");
}

/* An IPM of exactly so many octets. */
static struct slice content_of_length(struct rig *rig, size_t len)
{
    enum { LONG = 100000 }; /* from here on, the lengths within it take the same room */
    char *text = memset(rig_array(rig, len, 1), 'x', len);
    struct ipm_new_part part = {.kind = IPM_PART_TEXT, .data = slice_make(text, LONG)};
    const struct ipm_message message = {.this_ipm.local = "L", .parts = &part, .part_count = 1};
    struct buf octets;

    buf_init(&octets, len);
    assert_int_equal(ipm_compose(&message, &octets), X4_OK);
    part.data.len = len - (octets.len - LONG);
    buf_reset(&octets);
    assert_int_equal(ipm_compose(&message, &octets), X4_OK);
    assert_int_equal(octets.len, len);
    return rig_keep(rig, &octets);
}

static void a_long_content_is_returned_in_neither_direction(void **state)
{
    struct rig *rig = *state;
    const struct mts_apdu *report = report_on(rig, send_figures(rig, 0), unknown);
    const struct smtp_reply refusal = smtp_reply_make(550, "5.1.1", "no such user");
    struct mts_apdu *message = rig_message(rig, ANN, JO, NULL);

    message->message.envelope.indicators.octets = SLICE_LIT("\x10"); /* content-return-request */
    for (size_t excess = 0; excess < 2; excess++) {
        const struct slice content = content_of_length(rig, LIMIT_MIXER_RETURNED + excess);

        assert_int_equal(leave(rig, report, content).len < LIMIT_MIXER_RETURNED, excess);
        mixer_outcome_of_reply(&refusal, rig->outcomes);
        assert_int_equal(rig_report(rig, message, content), X4_OK);
        assert_int_equal(rig->apdus->content.len, excess ? 0 : content.len);
    }
}

static void a_report_adds_no_fields_and_tells_others_nothing(void **state)
{
    struct rig *rig = *state;
    struct mts_apdu *report = report_on(rig, send_figures(rig, 0), unknown);
    const struct mime_entity *dsn;

    report->report.envelope.destination = *rig_name(rig, KIM);
    expect_refused(rig, report, SLICE_NONE);
    rig_set_line(rig, ADDRESS_LOCAL_DOMAINS, "example.net");
    report->report.content.content_identifier = reported(report, 0)->supplementary =
        SLICE_LIT("a\r\nBad: b\r\n\r\n--=_report\r\n\xff\0");
    dsn = rig_parse(rig, leave(rig, report, SLICE_NONE));
    assert_int_equal(dsn->part_count, 2);
    assert_int_equal(dsn->parts[1].group_count, 2);
    assert_null(slice_find(rig->mails->data, SLICE_LIT("\nBad")));
    assert_null(slice_find(rig->mails->data, SLICE_LIT("Figures")));
}

static void a_member_of_a_list_is_not_taken_for_the_rcpt_of_its_number(void **state)
{
    struct rig *rig = *state;
    struct mts_dl_expansion list = {.name = *rig_name(rig, ANN), .time = SLICE_LIT("2612180830Z")};
    struct mts_extension history = {.type = SLICE_LIT("\x80\x01\x1a")};
    struct mts_apdu *report;
    struct buf value;

    assert_int_equal(
        rig_to_x400(rig, rig_envelope(rig, JO_MAIL, MAX_MAIL, ANN_MAIL, NULL), SLICE_LIT(FIGURES)),
        X4_OK);
    buf_init(&value, 4096);
    ber_encode(&ber_type_dl_expansion_history, &(struct ber_list){&list, 1}, &value, NULL);
    history.value = rig_keep(rig, &value);
    rig->apdus->apdu.message.envelope.extensions = (struct ber_list){&history, 1};
    report = report_on(rig, rig->apdus, unknown);
    report->report.envelope.destination = *rig_name(rig, JO);
    expect_within(leave(rig, report, SLICE_NONE), "Original-Recipient: rfc822;" ANN_MAIL);
}

static void a_forwarded_report_is_a_dsn(void **state)
{
    /* [/ADMD=A/C=XA/;7]: not delivered to O=o, 1/7 */
    const struct slice tlv =
        SLICE_LIT("\x31\x27\x64\x10\x63\x0b\x61\x04\x13\x02XA\x62\x03\x13\x01\x41"
                  "\x16\x01\x37\x30\x13\x31\x11\xa0\x05\x30\x03\x83\x01o"
                  "\xa1\x08\xa1\x06\x80\x01\x01\x81\x01\x07");
    struct rig *rig = *state;
    const struct mime_entity *dsn;
    struct buf out;

    buf_init(&out, 65536);
    assert_int_equal(mixer_forwarded_report(&rig->mixer, slice_sub(tlv, 0, 9), &out), X4_EUNSUPP);
    assert_int_equal(mixer_forwarded_report(&rig->mixer, tlv, &out), X4_OK);
    dsn = rig_parse(rig, rig_keep(rig, &out));
    assert_string_equal(mime_find_raw(&dsn->parts[1].groups[1], "Status"), "5.2.3");
}

static void a_memory_that_fails_means_try_again(void **state)
{
    struct rig *rig = *state;
    const struct mts_apdu *report = report_on(rig, send_figures(rig, 0), unknown);
    const struct smtp_envelope *e = rig_envelope(rig, "", ANN_MAIL, NULL);

    rig->memory_error = X4_EBUSY;
    assert_int_equal(rig_to_x400(rig, e, rig_file(rig, "dsn-03-relayed.eml")), X4_EBUSY);
    assert_int_equal(rig_to_x400(rig, e, rig_file(rig, "mdn-01-displayed.eml")), X4_EBUSY);
    assert_int_equal(rig_to_internet(rig, report, SLICE_NONE), X4_EBUSY);
    assert_int_equal(
        rig_to_internet(rig, rig_message(rig, ANN, JO, NULL), rig_file(rig, "ipn-01-receipt.p22")),
        X4_EBUSY);
}

/* Wherever the arena ends, a DSN is written whole or not at all. */
static void a_full_arena_gives_no_half_dsn(void **state)
{
    struct rig *rig = *state;
    const struct mts_apdu *report = report_on(rig, send_figures(rig, 0), unknown);
    const struct slice whole = leave(rig, report, SLICE_NONE);
    struct arena small;

    rig->mixer.arena = &small;
    rig->mail_count = 0;
    for (size_t max = 0; rig->mail_count == 0; max += 32) {
        arena_init(&small, max);
        if (rig_to_internet(rig, report, SLICE_NONE) == X4_OK && rig->mail_count == 0)
            assert_int_equal(rig->outcomes->fate, MIXER_FAILED);
        arena_free(&small);
    }
    rig->mixer.arena = &rig->arena;
    assert_true(slice_eq(rig->mails->data, whole));
}

/* A DSN has the supplementary information twice, for people and for programs. */
static void a_dsn_that_is_too_large_is_dropped_whole(void **state)
{
    struct rig *rig = *state;
    const struct mts_apdu *report = report_on(rig, send_figures(rig, 0), unknown);
    const size_t len = LIMIT_MIXER_NOTICE / 2;
    char *words = memset(rig_array(rig, len, 1), 'o', len);

    for (size_t i = 60; i < len; i += 60)
        words[i] = ' ';
    reported(report, 0)->supplementary = slice_make(words, len / 64);
    assert_true(leave(rig, report, SLICE_NONE).len > len / 32);
    reported(report, 0)->supplementary.len = len;
    expect_refused(rig, report, SLICE_NONE);
    assert_string_equal(rig->outcomes->text, "the notification is too large to convert");
}

static void with_allow_from_the_null_sender_may_only_answer(void **state)
{
    struct rig *rig = *state;
    const struct slice answers[] = {
        replaced(rig, rig_file(rig, "dsn-01-unknown-user.eml"), "<G1*", "<no*"),
        rig_file(rig, "dsn-06-without-envid.eml"),
        replaced(rig, rig_file(rig, "mdn-01-displayed.eml"),
                 "Original-Message-ID:", "Original-Message-ID: <G1*@7nnqj6hstjyuhqw6.MHS>\r\nX:"),
        SLICE_LIT("In-Reply-To: <G1*@7nnqj6hstjyuhqw6.MHS>\r\n\r\nI am away\r\n")};
    const struct smtp_envelope *others[] = {rig_envelope(rig, "", MAX_MAIL, NULL),
                                            rig_envelope(rig, "", ANN_MAIL, MAX_MAIL, NULL)};

    rig_set_line(rig, ADDRESS_ALLOW_FROM, "partner.example");
    send_g1(rig, rig_message(rig, ANN, JO, NULL));
    for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]); i++) {
        arrive(rig, "", ANN_MAIL, answers[i]);
        for (size_t e = 0; e < 2; e++) {
            assert_int_equal(rig_to_x400(rig, others[e], answers[i]), X4_OK);
            assert_int_equal(rig->verdicts[e].code, 550);
            assert_int_equal(rig->apdu_count, 0);
        }
    }
    assert_int_equal(rig_to_x400(rig, rig_envelope(rig, "", ANN_MAIL, NULL), SLICE_LIT(FIGURES)),
                     X4_OK);
    assert_int_equal(rig->verdicts->code, 550);
}

static void a_report_that_is_too_large_is_split_or_given_up(void **state)
{
    struct rig *rig = *state;
    struct mts_apdu *apdu = rig_message(rig, ANN, JO, KIM, NULL);
    struct mts_recipient *r = apdu->message.envelope.recipients.items;
    const struct slice content = send_g1(rig, apdu);
    const void *filler = memset(rig_array(rig, LIMIT_ENVELOPE, 1), 'o', LIMIT_ENVELOPE);
    struct ber_type organization = ber_type_printable_string;

    /* No envelope could hold these names, so they are only noted as received. */
    organization.max = 1;
    ber_strict_read(&organization, &(struct slice){filler, LIMIT_ENVELOPE / 2});
    ber_strict_read(&organization, &(struct slice){filler, LIMIT_ENVELOPE});
    for (size_t i = 0; i < 2; i++) {
        r[i].name = *rig_name(rig, FOREIGN);
        r[i].name.address.standard.organization_name = slice_make(filler, LIMIT_ENVELOPE / 2);
        rig->outcomes[i] = (struct mixer_outcome){MIXER_FAILED, 1, 0};
    }
    assert_int_equal(rig_report(rig, apdu, content), X4_OK);
    assert_int_equal(rig->apdu_count, 2);
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(reported(&rig->apdus[i].apdu, 0)->number, i + 1);
    r[0].name.address.standard.organization_name.len = LIMIT_ENVELOPE;
    assert_int_equal(rig_report(rig, apdu, content), X4_OK);
    assert_int_equal(rig->apdu_count, 1);
    assert_int_equal(reported(&rig->apdus->apdu, 0)->number, 2);
}

/* RFC 2156 5.3.8.2, but for diagnostic 9 and the codes that are younger. Ten to a line. */
static void every_code_has_its_status(void **state)
{
    static const char reasons[] = "4.4.0 5.0.0 5.6.3 5.6.0 5.1.0 5.7.1 5.4.3 5.3.3 5.7.0";
    static const char diagnostics[] = "5.1.1 5.1.4 4.3.1 5.4.6 4.2.1 4.4.7 5.6.1 5.2.3 5.6.3 5.6.2 "
                                      "5.6.3 5.5.2 5.5.2 5.5.2 5.5.0 5.6.1 5.5.3 5.4.4 5.3.3 5.6.2 "
                                      "5.6.0 5.6.0 5.6.2 5.6.2 5.6.2 5.6.2 5.4.0 5.4.6 5.7.2 5.7.1 "
                                      "4.2.4 5.6.0 5.1.0 5.1.0 5.1.0 5.1.0 5.1.0 5.1.0 5.1.0 5.1.0 "
                                      "5.1.0 5.1.0 5.1.0 5.1.6 5.1.0 5.1.0 5.7.0 5.3.3 5.3.4 4.4.7 "
                                      "5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.1 5.7.1 5.7.1 5.7.1 5.7.1 "
                                      "5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 "
                                      "5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.0 5.7.0";
    struct buf text;

    (void)state;
    buf_init(&text, 1000);
    for (struct mixer_code c = {0}, read; c.reason <= 8; c.reason++) {
        for (c.diagnostic = -1; c.diagnostic <= 78; c.diagnostic++) {
            assert_memory_equal(
                mixer_code_status(c),
                c.diagnostic < 0 ? &reasons[6 * c.reason] : &diagnostics[6 * c.diagnostic], 5);
            buf_reset(&text);
            mixer_code_print(c, &text);
            assert_true(mixer_code_read(buf_cstr(&text), &read));
            assert_memory_equal(&read, &c, sizeof(c));
            buf_reset(&text);
            mixer_code_explain(c, &text);
            assert_true(text.len > 0);
        }
    }
    buf_free(&text);
}

/* RFC 2156 5.1.8.4: a line for each subject, with the details from 0 to 10. */
static void every_status_has_its_code(void **state)
{
    static const char *const subjects[] = {
        "1 1 1 1 1 1 1 1 1 1 1 ",
        "1 1/0 1/0 1/0 1/1 1 1/43 1/11 1/11 1 1/0 ",
        "1 1/4 1/4 1/7 1/30 1 1 1 1 1 1 ",
        "0 1/2 1/2 1/18 1/7 1 0 0 0 0 0 ",
        "0 0 0 6 0 1/2 1/3 1/5 0 0 0 ",
        "1 1/14 1/14 1/16 1/14 1/18 1 1 1 1 1 ",
        "2 1/6 1/9 2/8 2 2/47 2 2 2 2 2 ",
        "1/46 1/29 1/28 1/46 1/46 1/46 1/46 1/46 1/46 1/46 1/46 ",
    };

    for (struct smtp_status s = {4}; s.class <= 5; s.class ++) {
        for (s.subject = 0; s.subject < 8; s.subject++) {
            struct buf line;

            buf_init(&line, 1000);
            for (s.detail = 0; s.detail <= 10; s.detail++) {
                const struct mixer_code c = mixer_code_of_status(s, "mailing list");

                buf_printf(&line, c.diagnostic < 0 ? "%d " : "%d/%d ", (int)c.reason,
                           (int)c.diagnostic);
            }
            expect_text(rig_keep(*state, &line), subjects[s.subject]);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(dsn_vectors),
        RIG_TEST(a_dsn_is_matched_however_it_is_spelled),
        RIG_TEST(a_reason_that_only_the_prose_has_is_passed_on),
        RIG_TEST(a_dsn_that_no_report_can_tell_is_a_message),
        RIG_TEST(a_failure_after_a_handover_is_a_report),
        RIG_TEST(a_failure_after_a_final_result_is_a_message),
        RIG_TEST(expanded_after_a_failure_gives_nothing),
        RIG_TEST(a_repeated_dsn_gives_the_same_octets),
        RIG_TEST(a_dsn_finds_who_has_had_the_alias),
        RIG_TEST(copies_of_one_message_are_told_apart),
        RIG_TEST(statuses_become_codes),
        RIG_TEST(a_refusal_is_reported_with_the_same_octets_again),
        RIG_TEST(the_gateway_answers_probes),
        RIG_TEST(report_vectors),
        RIG_TEST(codes_become_statuses),
        RIG_TEST(only_who_has_asked_gets_a_dsn),
        RIG_TEST(a_report_goes_to_who_has_had_the_alias),
        RIG_TEST(a_dsn_returns_the_content_but_relays_none),
        RIG_TEST(a_dsn_returns_nothing_that_is_labelled),
        RIG_TEST(a_label_in_a_token_keeps_a_message_from_leaving),
        RIG_TEST(a_long_content_is_returned_in_neither_direction),
        RIG_TEST(a_report_adds_no_fields_and_tells_others_nothing),
        RIG_TEST(a_member_of_a_list_is_not_taken_for_the_rcpt_of_its_number),
        RIG_TEST(a_forwarded_report_is_a_dsn),
        RIG_TEST(a_memory_that_fails_means_try_again),
        RIG_TEST(a_full_arena_gives_no_half_dsn),
        RIG_TEST(a_dsn_that_is_too_large_is_dropped_whole),
        RIG_TEST(with_allow_from_the_null_sender_may_only_answer),
        RIG_TEST(a_report_that_is_too_large_is_split_or_given_up),
        RIG_TEST(every_code_has_its_status),
        RIG_TEST(every_status_has_its_code),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
