/* SPDX-License-Identifier: Apache-2.0 */
/* A mailbox that keeps its mail while its deputy gets a copy, and contacts in the path of mail. */
#include "lists.h"

#include "base/error.h"
#include "base/units.h"
#include "mta/forecast/resolve.h"
#include "mts/amend.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

#define CONTENT   SLICE_LIT("content, opaque to an MTA")
#define CONTACT   "/o=Acme/ou=London/cn=Contacts/cn=eva"
#define LIST_TEAM "/o=Acme/ou=London/cn=Distribution Lists/cn=team"
#define TEAM      "/S=Team/O=London/PRMD=ACME/ADMD= /C=GB/"
#define OTHER     "/S=Other/O=London/PRMD=ACME/ADMD= /C=GB/"

static const struct letter to_ann = {
    .originator = BOB, .recipients = {ANN}, .report = MTS_REPORT_BOTH, .return_content = true};

static void both(struct bench *b, const char *mailbox, const char *deputy)
{
    char json[256];

    snprintf(json, sizeof(json), "{\"deputy\": \"%s\", \"deliver-to-both\": true}", deputy);
    bench_change(b, mailbox, json);
}

static void list(struct bench *b, const char *dn, const char *address, const char *members)
{
    char json[512];

    snprintf(json, sizeof(json), "{\"addresses\": [\"%s\"], \"members\": [%s]}", address, members);
    bench_change(b, dn, json);
}

static void receive(struct bench *b, const struct letter *letter)
{
    assert_int_equal(bench_receive(b, TO_PARIS, bench_foreign(b, letter, CONTENT)), X4_OK);
}

static void assert_name(struct bench *b, const struct or_name *name, const char *text)
{
    const struct or_name wanted = bench_name(b, text);

    assert_true(or_address_equal(&name->address, &wanted.address));
}

static void assert_entries(struct bench *b, size_t ann, size_t jim)
{
    assert_int_equal(bench_entries(b, BOX_ANN), ann);
    assert_int_equal(bench_entries(b, BOX_JIM), jim);
}

/* The one result that goes back to Paris. */
static const struct mts_reported_recipient *only_report(struct bench *b)
{
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    return bench_only_result(bench_decode(b, bench_send(b, TO_PARIS)));
}

static void assert_delivery_reported(struct bench *b, const char *name)
{
    const struct mts_reported_recipient *r = only_report(b);

    assert_int_equal(r->last_trace.report_type.which, MTS_REPORT_DELIVERY);
    assert_name(b, &r->actual, name);
}

static struct mts_recipient *first_recipient(struct mts_apdu *apdu)
{
    return BER_ITEM(apdu->message.envelope.recipients, struct mts_recipient, 0);
}

/* The letter to Ann with an extension in its envelope. */
static struct slice extended(struct bench *b, int number, struct slice value)
{
    struct mts_apdu *apdu = bench_decode(b, bench_foreign(b, &to_ann, CONTENT));
    struct mts_envelope *env = &apdu->message.envelope;

    env->extensions = bench_extended(b, &env->extensions, number, value);
    env->raw = apdu->message.raw = apdu->raw = SLICE_NONE;
    return bench_encoded(b, &ber_type_mts_apdu, apdu);
}

/* ---- deliver-to-both ------------------------------------------------------------------------- */

static void both_get_it_once_and_one_delivery_is_reported(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = bench_foreign(b, &to_ann, CONTENT);

    both(b, BOX_ANN, "jim");
    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    assert_entries(b, 1, 1);
    assert_non_null(mts_extension_find(&first_recipient(bench_entry(b, BOX_JIM, 0))->extensions,
                                       MTS_EXT_REDIRECTION_HISTORY));
    assert_delivery_reported(b, ANN);
    bench_restart(b);
    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK); /* by another route */
    assert_entries(b, 1, 1);
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
}

static void a_copy_that_leaves_asks_for_nothing(void **state)
{
    struct bench *b = *state;
    struct letter letter = to_ann;
    struct mts_apdu *copy;
    const struct mts_report_rule *rule;

    both(b, BOX_ANN, EVA);
    letter.alternate = JIM;
    receive(b, &letter);
    assert_delivery_reported(b, ANN);
    copy = bench_decode(b, bench_send(b, TO_BERLIN));
    assert_name(b, &first_recipient(copy)->name, EVA);
    rule = mts_report_rule(&first_recipient(copy)->indicators);
    assert_false(rule->on_success || rule->user_failure);
    assert_false(ber_bit(&copy->message.envelope.indicators, MTS_CONTENT_RETURN_REQUEST));
    assert_null(mts_extension_find(&first_recipient(copy)->extensions,
                                   MTS_EXT_ORIGINATOR_REQUESTED_ALTERNATE_RECIPIENT));
}

/* The lists that a message has passed, of which the last gets its reports. */
static struct ber_list lists_of(struct bench *b, const struct mts_apdu *apdu)
{
    struct ber_list lists;

    assert_int_equal(mts_extension_get(&apdu->message.envelope.extensions,
                                       MTS_EXT_DL_EXPANSION_HISTORY, &b->arena, &lists),
                     X4_OK);
    return lists;
}

static void each_copy_that_leaves_is_reported_to_its_own_mailbox(void **state)
{
    static const char *const keepers[] = {ANN, JIM};
    struct bench *b = *state;

    list(b, LIST_TEAM, TEAM, "\"ann\", \"jim\"");
    both(b, BOX_ANN, EVA);
    both(b, BOX_JIM, "/S=Udo/O=Berlin/PRMD=BIER/ADMD= /C=DE/");
    receive(b, &(struct letter){.originator = BOB, .recipients = {TEAM}});
    for (size_t i = 0; i < 2; i++) {
        const struct ber_list lists = lists_of(b, bench_decode(b, bench_send(b, TO_BERLIN)));

        assert_int_equal(lists.count, 2);
        assert_name(b, &BER_ITEM(lists, struct mts_dl_expansion, 0)->name, TEAM);
        assert_name(b, &BER_ITEM(lists, struct mts_dl_expansion, 1)->name, keepers[i]);
    }
}

static void a_deputy_who_fails_is_logged_and_not_reported(void **state)
{
    static const char *const failing[] = {"{\"enabled\": false}", "{\"reject-from\": [\"C=FR\"]}",
                                          "{\"deputy\": \"" NOBODY "\"}", "{\"deputy\": \"ann\"}"};

    (void)state;
    for (size_t i = 0; i < sizeof(failing) / sizeof(failing[0]); i++) {
        struct bench *b = bench_new("");

        both(b, BOX_ANN, "jim");
        bench_change(b, BOX_JIM, failing[i]);
        receive(b, &to_ann);
        assert_entries(b, 1, 0);
        assert_true(bench_has_event(b, EVENT_DELIVERY_FAILED));
        assert_delivery_reported(b, ANN);
        bench_free(&b);
    }
}

static void nor_is_a_copy_that_expires_after_a_restart(void **state)
{
    struct bench *b = *state;

    both(b, BOX_ANN, EVA);
    receive(b, &to_ann);
    assert_delivery_reported(b, ANN);
    bench_restart(b);
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
    bench_advance(b, INT64_C(61) * DAY_MS);
    assert_true(bench_has_event(b, EVENT_DELIVERY_FAILED));
    assert_false(bench_has_event(b, EVENT_NON_DELIVERY));
    assert_int_equal(bench_queued(b, TO_BERLIN) + bench_queued(b, TO_PARIS), 0);
}

static void what_the_mailbox_cannot_keep_goes_to_the_deputy_alone(void **state)
{
    static const char *const unable[] = {"{\"enabled\": false, \"deputy-when\": [\"away\"]}",
                                         "{\"message-size-limit\": 1}"};
    static const uint8_t large[2 * KIB];

    (void)state;
    for (size_t i = 0; i < sizeof(unable) / sizeof(unable[0]); i++) {
        struct bench *b = bench_new("");

        both(b, BOX_ANN, "jim");
        bench_change(b, BOX_ANN, unable[i]);
        bench_change(b, BOX_JIM, "{\"message-size-limit\": 0}");
        bench_receive(b, TO_PARIS, bench_foreign(b, &to_ann, slice_make(large, sizeof(large))));
        assert_entries(b, 0, 1);
        assert_delivery_reported(b, JIM);
        bench_free(&b);
    }
}

static void a_full_mailbox_leaves_it_to_the_deputy(void **state)
{
    struct bench *b = *state;

    both(b, BOX_ANN, "jim");
    bench_change(b, BOX_ANN, "{\"quota\": 1}");
    receive(b, &to_ann);
    assert_delivery_reported(b, ANN);
    receive(b, &to_ann);
    assert_entries(b, 1, 2);
    assert_delivery_reported(b, JIM);
}

static void the_deputy_gets_nothing_that_is_refused_or_comes_out_of_season(void **state)
{
    struct bench *b = *state;

    both(b, BOX_ANN, "jim");
    bench_change(b, BOX_ANN, "{\"away-until\": \"2001-01-01\"}");
    receive(b, &to_ann);
    bench_change(b, BOX_ANN, "{\"away-until\": null, \"reject-from\": [\"C=FR\"]}");
    receive(b, &to_ann);
    assert_entries(b, 1, 0);
}

static void a_prohibited_redirection_leaves_it_with_the_mailbox(void **state)
{
    struct bench *b = *state;

    both(b, BOX_ANN, "jim");
    bench_receive(
        b, TO_PARIS,
        extended(b, MTS_EXT_RECIPIENT_REASSIGNMENT_PROHIBITED, SLICE_LIT("\x0a\x01\x01")));
    assert_entries(b, 1, 0);
    assert_true(bench_has_event(b, EVENT_COPY_WITHHELD));
    assert_delivery_reported(b, ANN);
}

static void a_probe_is_answered_for_the_mailbox(void **state)
{
    struct bench *b = *state;
    struct letter probe = to_ann;

    both(b, BOX_ANN, EVA);
    probe.kind = MTS_PROBE;
    probe.return_content = false;
    receive(b, &probe);
    assert_delivery_reported(b, ANN);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
}

static void mutual_deputies_get_one_each_under_any_address(void **state)
{
    struct bench *b = *state;

    both(b, BOX_ANN, "jim");
    both(b, BOX_JIM, "ann");
    bench_change(b, BOX_ANN, "{\"addresses\": [\"" ANN "\", \"" OTHER "\"]}");
    receive(b, &to_ann);
    assert_entries(b, 1, 1);
    receive(b, &(struct letter){.originator = BOB, .recipients = {OTHER}});
    assert_entries(b, 2, 2);
    assert_false(bench_has_event(b, EVENT_DELIVERY_FAILED));
}

static void the_own_team_as_deputy_gets_it_once(void **state)
{
    struct bench *b = *state;

    list(b, LIST_TEAM, TEAM, "\"ann\", \"jim\"");
    both(b, BOX_ANN, "team");
    bench_submit(b, &(struct letter){.originator = JIM, .recipients = {ANN}}, CONTENT);
    assert_entries(b, 1, 1);
    receive(b, &(struct letter){.originator = BOB, .recipients = {TEAM}});
    assert_entries(b, 2, 2);
    list(b, LIST_TEAM, TEAM, "\"ann\"");
    receive(b, &(struct letter){.originator = BOB, .recipients = {TEAM}});
    assert_entries(b, 3, 2);
    assert_false(bench_has_event(b, EVENT_DELIVERY_FAILED));
}

/* Ann's copy could reach the failing member first, and nobody would hear of him. */
static void a_member_is_reported_although_a_copy_leads_to_him_too(void **state)
{
    struct bench *b = *state;
    const struct mts_reported_recipient *r;

    list(b, LIST_TEAM, TEAM, "\"" NOBODY "\"");
    list(b, LIST_ALL, ALL, "\"" NOBODY "\"");
    both(b, BOX_ANN, "team");
    receive(b, &(struct letter){
                   .originator = BOB, .recipients = {ANN, ALL}, .report = MTS_NON_DELIVERY_REPORT});
    r = only_report(b);
    assert_name(b, &r->actual, NOBODY);
    assert_true(mts_report_wanted_by_user(r));
}

static void a_barred_mailbox_sends_no_copy_out(void **state)
{
    struct bench *b = *state;

    list(b, LIST_TEAM, TEAM, "\"ann\"");
    both(b, BOX_ANN, EVA);
    bench_change(b, BOX_JIM, "{\"deputy\": \"team\"}");
    bench_change(b, TO_BERLIN, "{\"reject-from\": [\"jim\"]}");
    receive(b, &(struct letter){.originator = BOB, .recipients = {JIM}});
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    receive(b, &to_ann);
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
    assert_entries(b, 2, 0);
}

static void a_deferred_message_reaches_both_at_its_time(void **state)
{
    struct bench *b = *state;

    both(b, BOX_ANN, "jim");
    bench_submit(b,
                 &(struct letter){.originator = JIM,
                                  .recipients = {ANN},
                                  .deferred_ms = bench_now(b) + 10 * MINUTE_MS},
                 CONTENT);
    assert_entries(b, 0, 0);
    bench_advance(b, 11 * MINUTE_MS);
    assert_entries(b, 1, 1);
}

/* ---- several ways to one deputy -------------------------------------------------------------- */

#define BOX_KIM "/o=Acme/ou=London/cn=Recipients/cn=kim"
#define KIM     "/S=Kim/O=London/PRMD=ACME/ADMD= /C=GB/"
#define BOTH(d) "{\"deputy\": \"" d "\", \"deliver-to-both\": true}"
#define ONLY(d) "{\"deputy\": \"" d "\"}"

struct ways {
    const char *ann, *kim; /* their attributes */
    const char *members;   /* of the team; Jim alone is on the list ALL */
    const char *to[2];
    size_t entries;      /* of Jim */
    bool is_his_own;     /* his first entry shows no other intended recipient */
    size_t reported_for; /* deliveries that are reported under his name */
};

static size_t deliveries_reported_for_jim(struct bench *b)
{
    const struct or_name jim = bench_name(b, JIM);
    size_t count = 0;

    while (bench_queued(b, TO_PARIS)) {
        const struct mts_apdu *apdu = bench_decode(b, bench_send(b, TO_PARIS));
        const struct ber_list results = apdu->report.content.recipients;

        for (size_t i = 0; i < results.count; i++) {
            const struct mts_reported_recipient *r =
                BER_ITEM(results, struct mts_reported_recipient, i);

            assert_int_equal(r->last_trace.report_type.which, MTS_REPORT_DELIVERY);
            count += or_address_equal(&r->actual.address, &jim.address);
        }
    }
    return count;
}

static void try_ways(const struct ways *ways, bool reversed)
{
    const bool swap = reversed && ways->to[1];
    const struct letter letter = {.originator = BOB,
                                  .recipients = {ways->to[swap], ways->to[!swap]},
                                  .report = MTS_REPORT_BOTH};
    struct bench *b = bench_new("");
    struct slice apdu;

    bench_change(b, BOX_KIM, "{\"addresses\": [\"" KIM "\"]}");
    bench_change(b, CONTACT, "{\"target\": \"" JIM "\", \"addresses\": [\"" OTHER "\"]}");
    list(b, LIST_TEAM, TEAM, ways->members);
    list(b, LIST_ALL, ALL, "\"jim\"");
    bench_change(b, LIST_TEAM, "{\"report-delivery-of\": \"members\"}");
    bench_change(b, LIST_ALL, "{\"report-delivery-of\": \"members\"}");
    bench_change(b, BOX_ANN, ways->ann);
    bench_change(b, BOX_KIM, ways->kim);
    apdu = bench_foreign(b, &letter, CONTENT);
    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    assert_int_equal(bench_entries(b, BOX_JIM), ways->entries);
    assert_int_equal(deliveries_reported_for_jim(b), ways->reported_for);
    if (ways->is_his_own)
        assert_null(mts_extension_find(&first_recipient(bench_entry(b, BOX_JIM, 0))->extensions,
                                       MTS_EXT_REDIRECTION_HISTORY));
    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK); /* by another route */
    assert_int_equal(bench_entries(b, BOX_JIM), ways->entries);
    bench_free(&b);
}

static void a_deputy_gets_one_copy_or_one_for_each_named_recipient(void **state)
{
    static const struct ways all[] = {
        {BOTH("jim"), "{}", "\"ann\"", {ANN, JIM}, 1, true, 1},
        {BOTH("jim"), "{}", "\"ann\"", {ANN, ALL}, 1, true, 1},
        {BOTH("jim"), "{}", "\"ann\", \"jim\"", {TEAM}, 1, true, 1},
        {BOTH("jim"), "{}", "\"jim\", \"ann\"", {TEAM}, 1, true, 1},
        {BOTH("all"), "{}", "\"ann\"", {ANN, JIM}, 1, true, 1},
        {BOTH(OTHER), "{}", "\"ann\"", {ANN, JIM}, 1, true, 1},
        {BOTH("jim"), BOTH("jim"), "\"ann\"", {ANN, KIM}, 1, false, 0},
        {BOTH("kim"), BOTH("jim"), "\"ann\"", {ANN, KIM}, 1, false, 0},
        {BOTH("kim"), ONLY("jim"), "\"ann\"", {ANN, KIM}, 1, false, 1},
        {BOTH("jim"), ONLY("jim"), "\"ann\"", {ANN, KIM}, 1, false, 1},
        {ONLY("jim"), "{}", "\"ann\", \"jim\"", {TEAM}, 1, true, 2},
        {ONLY("jim"), "{}", "\"ann\"", {TEAM, JIM}, 1, true, 2},
        {ONLY("jim"), "{}", "\"ann\"", {TEAM, ALL}, 1, false, 2},
        {ONLY("jim"), ONLY("jim"), "\"ann\", \"kim\"", {TEAM}, 1, false, 2},
        /* The originator has named the recipients for which Jim stands in. */
        {ONLY("jim"), "{}", "\"ann\"", {ANN, JIM}, 2, true, 2},
        {ONLY("jim"), "{}", "\"ann\"", {ANN, ALL}, 2, false, 2},
        {ONLY("jim"), ONLY("jim"), "\"ann\"", {ANN, KIM}, 2, false, 2},
        {"{}", "{}", "\"ann\"", {OTHER, JIM}, 2, true, 2},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        try_ways(&all[i], false);
        try_ways(&all[i], true);
    }
}

static void a_deputy_whom_the_list_refuses_still_gets_the_copy(void **state)
{
    struct bench *b = *state;

    list(b, LIST_TEAM, TEAM, "\"jim\"");
    bench_change(b, LIST_TEAM, "{\"reject-from\": [\"C=FR\"]}");
    both(b, BOX_ANN, "jim");
    receive(b, &(struct letter){.originator = BOB, .recipients = {TEAM, ANN}});
    assert_entries(b, 1, 1);
}

static void the_last_place_in_a_mailbox_is_enough_for_a_named_deputy(void **state)
{
    struct bench *b = *state;

    both(b, BOX_ANN, "jim");
    bench_change(b, BOX_JIM, "{\"quota\": 1}");
    bench_submit(b, &(struct letter){.originator = ANN, .recipients = {ANN, JIM}}, CONTENT);
    assert_entries(b, 1, 1);
    assert_false(bench_has_event(b, EVENT_DELIVERY_FAILED));
}

/* ---- contacts -------------------------------------------------------------------------------- */

static void a_contact_is_a_member_and_claims_nothing(void **state)
{
    struct bench *b = *state;

    bench_change(b, CONTACT, "{\"target\": \"" EVA "\"}");
    list(b, LIST_TEAM, TEAM, "\"eva\", \"" EVA "\"");
    receive(b, &(struct letter){.originator = BOB, .recipients = {TEAM}});
    assert_int_equal(bench_decode(b, bench_send(b, TO_BERLIN))->message.envelope.recipients.count,
                     1);
    receive(b, &(struct letter){.originator = BOB,
                                .recipients = {"/S=Udo/O=Berlin/PRMD=BIER/ADMD= /C=DE/"}});
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
}

static void restrictions_know_a_contact_also_in_a_list(void **state)
{
    struct bench *b = *state;

    bench_change(b, CONTACT, "{\"target\": \"" EVA "\"}");
    list(b, LIST_TEAM, TEAM, "\"eva\"");
    bench_change(b, BOX_ANN, "{\"accept-from\": [\"team\"]}");
    bench_change(b, BOX_JIM, "{\"reject-from\": [\"eva\"]}");
    receive(b, &(struct letter){.originator = EVA, .recipients = {ANN, JIM}});
    assert_entries(b, 1, 0);
    receive(b, &(struct letter){.originator = BOB, .recipients = {ANN, JIM}});
    assert_entries(b, 1, 1);
}

static void mail_for_a_local_address_of_a_contact_goes_on(void **state)
{
    struct bench *b = *state;
    const struct or_name other = bench_name(b, OTHER);
    struct mta_route_resolved resolved;
    struct mta_lookups lookups;

    bench_change(b, CONTACT, "{\"target\": \"" EVA "\", \"addresses\": [\"" OTHER "\"]}");
    receive(b, &(struct letter){.originator = BOB, .recipients = {OTHER}});
    assert_name(b, &first_recipient(bench_decode(b, bench_send(b, TO_BERLIN)))->name, EVA);
    mta_lookups_init(&lookups, b->mta);
    mta_lookups_begin(&lookups);
    assert_int_equal(mta_route_resolve(&lookups, (struct mta_route_question){&other.address},
                                       &b->arena, &resolved),
                     X4_OK);
    mta_lookups_free(&lookups);
    assert_int_equal(resolved.count, 1);
    assert_string_equal(resolved.end.route.candidate[resolved.end.route.chosen].connector,
                        TO_BERLIN);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, bench_setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(both_get_it_once_and_one_delivery_is_reported),
        TEST(a_copy_that_leaves_asks_for_nothing),
        TEST(each_copy_that_leaves_is_reported_to_its_own_mailbox),
        cmocka_unit_test(a_deputy_who_fails_is_logged_and_not_reported),
        TEST(nor_is_a_copy_that_expires_after_a_restart),
        cmocka_unit_test(what_the_mailbox_cannot_keep_goes_to_the_deputy_alone),
        TEST(a_full_mailbox_leaves_it_to_the_deputy),
        TEST(the_deputy_gets_nothing_that_is_refused_or_comes_out_of_season),
        TEST(a_prohibited_redirection_leaves_it_with_the_mailbox),
        TEST(a_probe_is_answered_for_the_mailbox),
        TEST(mutual_deputies_get_one_each_under_any_address),
        TEST(the_own_team_as_deputy_gets_it_once),
        TEST(a_member_is_reported_although_a_copy_leads_to_him_too),
        TEST(a_barred_mailbox_sends_no_copy_out),
        TEST(a_deferred_message_reaches_both_at_its_time),
        cmocka_unit_test(a_deputy_gets_one_copy_or_one_for_each_named_recipient),
        TEST(a_deputy_whom_the_list_refuses_still_gets_the_copy),
        TEST(the_last_place_in_a_mailbox_is_enough_for_a_named_deputy),
        TEST(a_contact_is_a_member_and_claims_nothing),
        TEST(restrictions_know_a_contact_also_in_a_list),
        TEST(mail_for_a_local_address_of_a_contact_goes_on),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
