/* SPDX-License-Identifier: Apache-2.0 */
/* Mail from a partner whose sender is one of our users. Jim writes to Eva in Berlin, who either
 * forwards his message or forges one. */
#include "cached.h"
#include "lists.h"

#include "base/error.h"
#include "base/units.h"
#include "memory_store/shared.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* An IPM with an identifier of one character and a text of eight. */
#define IPM(id, text)                                                                              \
    SLICE_LIT("\xa0\x17\x31\x05\x6b\x03\x13\x01" id "\x30\x0e\xa0\x0c\x31\x00\x16\x08" text)
#define ORDER     IPM("X", "order 10")
#define CONVERTED IPM("X", "ORDER 10")
#define FORGED    IPM("Y", "order 99")
#define REENCODED                                                                                  \
    SLICE_LIT("\xa0\x80\x31\x05\x6b\x03\x13\x01X\x30\x0e\xa0\x0c\x31\x00\x16\x08order 10\0\0")
#define SALES      "/S=Sales/O=Acme/PRMD=OLD/ADMD= /C=IE/"
#define QUARANTINE "(quarantine)"
#define SERVER     "/o=Acme/ou=London/cn=Configuration/cn=Servers/cn=EX1"

/* Returns the identifier of the message that has left. */
static struct mts_identifier send_order(struct bench *b)
{
    bench_submit(b, &(struct letter){.originator = JIM, .recipients = {EVA}}, ORDER);
    return bench_decode(b, bench_send(b, TO_BERLIN))->message.envelope.identifier;
}

/* Berlin transfers a message, with a new identifier if `id` is NULL. */
static void offer(struct bench *b, struct letter letter, const struct mts_identifier *id,
                  struct slice content)
{
    struct mts_apdu *apdu;
    struct mts_envelope *env;

    letter.report = MTS_NON_DELIVERY_REPORT;
    apdu = bench_decode(b, bench_foreign(b, &letter, content));
    env = letter.kind == MTS_PROBE ? &apdu->probe : &apdu->message.envelope;
    apdu->raw = apdu->message.raw = env->raw = SLICE_NONE;
    if (id)
        env->identifier = *id;
    assert_int_equal(bench_receive(b, TO_BERLIN, bench_encoded(b, &ber_type_mts_apdu, apdu)),
                     X4_OK);
}

static struct letter from(const char *originator)
{
    return (struct letter){.originator = originator, .recipients = {ANN, BOB}};
}

static void assert_counts(struct bench *b, size_t delivered, size_t relayed, size_t quarantined)
{
    assert_int_equal(bench_entries(b, BOX_ANN), delivered);
    assert_int_equal(bench_queued(b, TO_PARIS), relayed);
    assert_int_equal(bench_queued(b, QUARANTINE), quarantined);
}

static void a_forgery_goes_nowhere_and_is_not_bounced(void **state)
{
    struct bench *b = *state;
    struct letter probe = from(JIM);

    bench_change(b, BOX_JIM, "{\"addresses\": [\"" JIM "\", \"" SALES "\"]}");
    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"ann\"]}");
    offer(b, from(JIM), NULL, FORGED);
    offer(b, from(SALES), NULL, FORGED);
    offer(b, from(ALL), NULL, FORGED);
    probe.kind = MTS_PROBE;
    offer(b, probe, NULL, FORGED);
    bench_advance(b, 30 * (int64_t)DAY_MS);
    assert_counts(b, 0, 0, 4);
    assert_int_equal(mta_counters(b->mta)->reports_made, 0);
    assert_true(bench_has_event(b, EVENT_ORIGINATOR_REFUSED));
    offer(b, from(EVA), NULL, ORDER);
    assert_counts(b, 1, 1, 4);
}

static void own_mail_returns_in_any_encoding_and_under_any_identifier(void **state)
{
    struct bench *b = *state;
    const struct mts_identifier id = send_order(b);

    bench_restart(b);
    offer(b, from(JIM), &id, ORDER);
    offer(b, from(JIM), NULL, ORDER);
    offer(b, from(JIM), NULL, REENCODED);
    assert_counts(b, 3, 3, 0);
}

static void a_seen_identifier_proves_nothing(void **state)
{
    struct bench *b = *state;
    const struct mts_identifier id = send_order(b);

    offer(b, from(JIM), &id, FORGED);
    offer(b, from(ANN), &id, ORDER);
    assert_counts(b, 0, 0, 2);
}

static void nor_does_the_forgers_own_tracking_record(void **state)
{
    struct bench *b = *state;
    struct letter first = {.originator = EVA, .recipients = {JIM}, .local = "one"};

    offer(b, first, NULL, FORGED);
    offer(b, (struct letter){.originator = JIM, .recipients = {ANN}, .local = "one"}, NULL, FORGED);
    offer(b, (struct letter){.originator = JIM, .recipients = {ANN}, .local = "two"}, NULL, FORGED);
    offer(b, (struct letter){.originator = JIM, .recipients = {BOB}, .local = "two"}, NULL, FORGED);
    assert_counts(b, 0, 0, 3);
}

static void an_altered_content_is_delivered_but_not_relayed(void **state)
{
    struct bench *b = *state;
    const struct mts_identifier id = send_order(b);

    offer(b, from(JIM), &id, CONVERTED);
    assert_counts(b, 1, 0, 0);
    assert_int_equal(
        bench_only_result(bench_entry(b, BOX_JIM, 0))->last_trace.report_type.non_delivery.reason,
        MTS_RESTRICTED_DELIVERY);
    offer(b, (struct letter){.originator = JIM, .recipients = {NOBODY}, .alternate = BOB}, &id,
          IPM("X", "order 99"));
    assert_counts(b, 1, 0, 0);
}

/* Jim's order for Eva comes back through Paris with a converted content. That connector allows
 * one more visit to our domain. */
static struct slice converted_on_a_round(struct bench *b)
{
    const struct letter order = {
        .originator = JIM, .recipients = {EVA}, .report = MTS_NON_DELIVERY_REPORT};
    const struct ber_list foreign =
        bench_decode(b, bench_foreign(b, &order, ORDER))->message.envelope.trace;
    struct mts_trace_element trace[2];
    struct mts_apdu *apdu;
    struct mts_envelope *env;

    bench_change(b, TO_PARIS, "{\"own-domain-beyond\": true}");
    bench_submit(b, &order, ORDER);
    apdu = bench_decode(b, bench_changed(b, bench_send(b, TO_BERLIN), ORDER, CONVERTED));
    env = &apdu->message.envelope;
    trace[0] = *BER_ITEM(env->trace, struct mts_trace_element, 0);
    trace[1] = *BER_ITEM(foreign, struct mts_trace_element, 0);
    env->trace = (struct ber_list){.items = trace, .count = 2};
    apdu->raw = apdu->message.raw = env->raw = SLICE_NONE;
    return bench_encoded(b, &ber_type_mts_apdu, apdu);
}

static void a_loop_with_a_conversion_is_reported_as_a_loop(void **state)
{
    struct bench *b = *state;

    assert_int_equal(bench_receive(b, TO_PARIS, converted_on_a_round(b)), X4_OK);
    bench_assert_failed(bench_only_result(bench_entry(b, BOX_JIM, 0)), MTS_UNABLE_TO_TRANSFER,
                        MTS_LOOP_DETECTED);
    assert_true(bench_has_event(b, EVENT_LOOP_DETECTED));
}

static void a_list_that_alters_the_content_is_no_loop(void **state)
{
    struct bench *b = *state;
    const struct slice apdu = bench_expanded_by(b, converted_on_a_round(b), BOB, '9');

    assert_int_equal(bench_receive(b, TO_PARIS, apdu), X4_OK);
    assert_true(bench_has_event(b, EVENT_DELIVERY_FAILED));
    assert_false(bench_has_event(b, EVENT_LOOP_DETECTED));
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
}

static void pass_days(struct bench *b, int days)
{
    for (int day = 0; day < days; day++)
        bench_advance(b, DAY_MS);
}

static void the_content_is_known_as_long_as_the_message_is_tracked(void **state)
{
    struct bench *b = *state;
    const struct mts_identifier id = send_order(b);

    pass_days(b, 61);
    offer(b, from(JIM), &id, CONVERTED);
    assert_counts(b, 1, 0, 0);
    offer(b, from(JIM), &id, ORDER);
    assert_counts(b, 2, 1, 0);
}

/* A longer retention leaves a record without marks, as an upgrade from 0.8.0 does. */
static void a_tracked_message_without_marks_is_relayed(void **state)
{
    struct bench *b = *state;
    const struct mts_identifier id = send_order(b);

    bench_change(b, SERVER, "{\"tracking-retention\": 90}");
    pass_days(b, 70);
    offer(b, from(JIM), NULL, ORDER);
    offer(b, from(JIM), &id, FORGED);
    assert_counts(b, 0, 0, 2);
    offer(b, from(JIM), &id, ORDER);
    assert_counts(b, 1, 1, 2);
}

static void a_content_that_we_have_converted_is_relayed(void **state)
{
    static const char *const converting[] = {
        "{\"conformance\": \"1984\"}", "{\"downgrade-content\": \"always\"}",
        "{\"body-parts\": [\"ia5-text\"]}", "{\"character-sets\": [\"iso-8859-1\"]}"};

    (void)state;
    for (size_t i = 0; i < sizeof(converting) / sizeof(converting[0]); i++) {
        struct bench *b = bench_new("");
        const struct mts_identifier id = send_order(b);

        bench_change(b, TO_BERLIN, converting[i]);
        offer(b, from(JIM), &id, CONVERTED);
        offer(b, from(JIM), &id, FORGED);
        assert_counts(b, 1, 1, 1);
        bench_free(&b);
    }
}

static void without_subjects_tracking_compares_the_length(void **state)
{
    struct bench *b = bench_new(", track-subjects: false");
    const struct mts_identifier id = send_order(b);

    (void)state;
    offer(b, from(JIM), NULL, REENCODED);
    offer(b, from(JIM), &id, CONVERTED);
    offer(b, from(JIM), &id, SLICE_LIT("something else"));
    assert_counts(b, 2, 1, 1);
    bench_free(&b);
}

static void another_node_knows_the_message(void **state)
{
    struct memory_database *db = memory_database_new();
    struct bench *a = bench_join(db), *b = bench_join(db);
    const char *text =
        bench_submit(a, &(struct letter){.originator = JIM, .recipients = {EVA}}, ORDER);
    const char *local = strstr(text, "EX1.");
    const struct mts_identifier id = {.gdi = mta_identity(a->mta)->gdi,
                                      .local = slice_make(local, strcspn(local, "]"))};
    const struct letter to_ann = {.originator = JIM, .recipients = {ANN}};

    (void)state;
    offer(b, to_ann, NULL, ORDER);
    offer(b, to_ann, &id, CONVERTED);
    offer(b, to_ann, &id, FORGED);
    assert_int_equal(bench_entries(b, BOX_ANN), 2);
    assert_int_equal(mta_counters(b->mta)->quarantined, 1);
    bench_free(&a);
    bench_free(&b);
    memory_database_free(&db);
}

static void release_only_item(struct bench *b)
{
    const struct mta_item *item =
        LIST_ITEM(mta_find_queue(b->mta, QUARANTINE)->held.next, struct mta_item, in_place);

    assert_int_equal(
        mta_release(b->mta, cached(b->mta, item->id), false, (struct mta_done){.fn = NULL}), X4_OK);
    bench_settle(b);
}

static void mail_that_outlives_its_records_can_be_released(void **state)
{
    struct bench *b = *state;
    const struct mts_identifier id = send_order(b);

    pass_days(b, 64);
    offer(b, from(JIM), &id, ORDER);
    bench_restart(b);
    release_only_item(b);
    assert_counts(b, 0, 0, 1);
    bench_change(b, TO_BERLIN, "{\"originators\": [\"jim\"]}");
    release_only_item(b);
    assert_counts(b, 1, 1, 0);
    assert_true(slice_find(bench_send(b, TO_PARIS), ORDER));
}

static void an_aftn_gateway_is_exempt(void **state)
{
#define GATEWAY "/o=Acme/ou=London/cn=Configuration/cn=AFTN Gateways/cn=G"
    struct bench *b = *state;

    bench_change(b, GATEWAY,
                 "{\"aftn-address\": \"IUTAYFYG\", \"control-position\": \"" ANN
                 "\", \"connector\": \"" TO_PARIS "\"}");
    offer(b, from(JIM), NULL, ORDER);
    assert_counts(b, 0, 0, 1);
    bench_change(b, GATEWAY, "{\"connector\": \"" TO_BERLIN "\"}");
    offer(b, from(JIM), NULL, ORDER);
    assert_counts(b, 1, 1, 1);
}

/* Berlin sends in Jim's name, with a trace that claims our own domain. */
static void offer_as_insider(struct bench *b)
{
    const struct letter letter = from(JIM);
    struct mts_apdu *apdu = bench_decode(b, bench_foreign(b, &letter, ORDER));
    struct mts_envelope *env = &apdu->message.envelope;
    struct mts_trace_element *element = BER_ITEM(env->trace, struct mts_trace_element, 0);

    apdu->raw = apdu->message.raw = env->raw = element->raw = SLICE_NONE;
    element->gdi = mta_identity(b->mta)->gdi;
    b->neighbour = &element->gdi;
    assert_int_equal(bench_receive(b, TO_BERLIN, bench_encoded(b, &ber_type_mts_apdu, apdu)),
                     X4_OK);
}

static void a_trace_alone_does_not_give_the_rights_of_a_distant_gateway(void **state)
{
    struct bench *b = *state;

    bench_change(b, GATEWAY, "{\"aftn-address\": \"IUTAYFYG\", \"control-position\": \"" ANN "\"}");
    bench_change(b, TO_BERLIN, "{\"address-spaces\": [\"*\"]}");
    offer_as_insider(b);
    assert_counts(b, 0, 0, 1);
    bench_change(b, TO_BERLIN, "{\"address-spaces\": [\"O=Leeds; P=ACME; A= ; C=GB\"]}");
    offer_as_insider(b);
    assert_counts(b, 1, 1, 1);
}

static void a_similar_address_counts_as_the_local_one(void **state)
{
    static const char *const similar[] = {
        "/G=Ann/I=X/S=Smith/O=London/PRMD=ACME/ADMD= /C=GB/",
        "/G=Ann/S=Smith/OU=x/O=London/PRMD=ACME/ADMD= /C=GB/",
        "/G=Ann/S=Smith/O=London/PRMD=ACME/ADMD= /C=826/",
        "/G=Ann/S=Smith/O=London/PRMD=ACME/ADMD=FOO/C=GB/",
        "/DD.x=y/CN=Ann/G=Ann/I=X/S=Smith/OU=x/O=London/PRMD=ACME/ADMD=FOO/C=826/",
        "/G=James/S=Jim/O=London/PRMD=ACME/ADMD= /C=GB/",
        "/I=X/S=All/O=London/PRMD=ACME/ADMD= /C=GB/",
        "/S=Sales/OU=x/O=Acme/PRMD=OLD/ADMD= /C=IE/",
    };
    const size_t count = sizeof(similar) / sizeof(similar[0]);
    struct bench *b = *state;

    bench_change(b, BOX_JIM, "{\"addresses\": [\"" JIM "\", \"" SALES "\"]}");
    bench_change(b, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"ann\"]}");
    for (size_t i = 0; i < 2 * count; i++) {
        if (i == count)
            bench_change(b, TO_BERLIN, "{\"address-spaces\": [\"*\"]}");
        offer(b, from(similar[i % count]), NULL, FORGED);
        assert_counts(b, 0, 0, i + 1);
    }
}

static void a_namesake_at_a_partner_passes(void **state)
{
    const char *in_unit = "/G=Ann/S=Smith/OU=x/O=London/PRMD=ACME/ADMD= /C=GB/";
    struct bench *b = *state;

    offer(b, from("/G=Ann/S=Smith/O=London/PRMD=BIER/ADMD= /C=DE/"), NULL, ORDER);
    offer(b, from("/G=Ann/S=Smith/O=Leeds/PRMD=ACME/ADMD= /C=GB/"), NULL, ORDER);
    bench_change(b, TO_BERLIN, "{\"address-spaces\": [\"P=ACME; A=FOO; C=GB\"]}");
    offer(b, from("/G=Ann/S=Smith/O=London/PRMD=ACME/ADMD=FOO/C=GB/"), NULL, ORDER);
    bench_change(b, TO_BERLIN, "{\"address-spaces\": [\"P=ACME; A= ; C=GB\"]}");
    offer(b, from(in_unit), NULL, ORDER);
    bench_change(b, SERVER, "{\"share-address-space\": true}");
    offer(b, from("/G=Ann/I=X/S=Smith/O=London/PRMD=ACME/ADMD= /C=GB/"), NULL, ORDER);
    bench_change(b, TO_BERLIN, "{\"address-spaces\": [\"*\"], \"own-domain-beyond\": true}");
    offer(b, from(in_unit), NULL, ORDER);
    assert_counts(b, 6, 6, 0);
}

static void own_mail_returns_with_a_rewritten_sender(void **state)
{
    struct bench *b = *state;

    send_order(b);
    offer(b, from("/S=Jim/O=London/PRMD=ACME/ADMD=FOO/C=826/"), NULL, ORDER);
    assert_counts(b, 1, 1, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, bench_setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_forgery_goes_nowhere_and_is_not_bounced),
        TEST(own_mail_returns_in_any_encoding_and_under_any_identifier),
        TEST(a_seen_identifier_proves_nothing),
        TEST(nor_does_the_forgers_own_tracking_record),
        TEST(an_altered_content_is_delivered_but_not_relayed),
        TEST(a_loop_with_a_conversion_is_reported_as_a_loop),
        TEST(a_list_that_alters_the_content_is_no_loop),
        TEST(the_content_is_known_as_long_as_the_message_is_tracked),
        TEST(a_tracked_message_without_marks_is_relayed),
        cmocka_unit_test(a_content_that_we_have_converted_is_relayed),
        cmocka_unit_test(without_subjects_tracking_compares_the_length),
        cmocka_unit_test(another_node_knows_the_message),
        TEST(mail_that_outlives_its_records_can_be_released),
        TEST(a_similar_address_counts_as_the_local_one),
        TEST(a_namesake_at_a_partner_passes),
        TEST(own_mail_returns_with_a_rewritten_sender),
        TEST(an_aftn_gateway_is_exempt),
        TEST(a_trace_alone_does_not_give_the_rights_of_a_distant_gateway),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
