/* SPDX-License-Identifier: Apache-2.0 */
/* In whose names a peer may send. Mail comes from Berlin, and Ann accepts only Jim and Paris. */
#include "lists.h"

#include "base/error.h"
#include "base/units.h"
#include "mta/requeue/requeue.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define CONTENT     SLICE_LIT("an order of 10")
#define SITE        "/o=Acme/ou=London/"
#define BERLIN_LIST "/S=Liste/O=Berlin/PRMD=BIER/ADMD= /C=DE/"
#define LEEDS       "/S=Lee/O=Leeds/PRMD=ACME/ADMD= /C=GB/"
#define ITALIAN     "/S=Ugo/PRMD=PASTA/ADMD= /C=IT/"
#define OWN_DOMAIN  "'remote-gdi': {'country': 'GB', 'admd': ' ', 'prmd': 'ACME'}"

enum { BORROWED = 20130, REFUSED = 20131 };

/* The attributes are members of a JSON object, with apostrophes for quotes. */
static void set(struct bench *b, const char *dn, const char *attributes)
{
    char *json = arena_printf(&b->arena, "{%s}", attributes);

    for (char *p = json; (p = strchr(p, '\''));)
        *p = '"';
    bench_change(b, dn, json);
}

static int setup(void **state)
{
    bench_setup(state);
    set(*state, BOX_ANN, "'accept-from': ['jim', 'C=FR']");
    return 0;
}

static unsigned events(struct bench *b, int number)
{
    const char *word = arena_printf(&b->arena, " %d", number);
    unsigned count = 0;

    for (const char *p = b->events; p && (p = strstr(p, word)); p++)
        count++;
    return count;
}

static struct slice letter(struct bench *b, const char *from, const char *to)
{
    return bench_foreign(b, &(struct letter){.originator = from, .recipients = {to}}, CONTENT);
}

static bool reaches_ann(struct bench *b, struct slice apdu)
{
    const size_t before = bench_entries(b, BOX_ANN);

    assert_int_equal(bench_receive(b, TO_BERLIN, apdu), X4_OK);
    return bench_entries(b, BOX_ANN) > before;
}

static bool passes(struct bench *b, const char *from)
{
    return reaches_ann(b, letter(b, from, ANN));
}

/* What Berlin makes of a message if the deputy of this recipient is Ann. */
static struct slice redirected(struct bench *b, struct slice apdu, const char *from)
{
    const struct mts_envelope *old = &bench_decode(b, apdu)->message.envelope;
    struct mts_apdu *copy = bench_decode(b, letter(b, EVA, ANN));
    struct mts_envelope *env = &copy->message.envelope;
    struct mts_recipient *to = env->recipients.items;

    copy->raw = copy->message.raw = env->raw = to->raw = SLICE_NONE;
    env->identifier = old->identifier;
    env->originator = old->originator;
    to->extensions = bench_redirected_from(b, from, 1);
    return bench_encoded(b, &ber_type_mts_apdu, copy);
}

static struct slice coming_back(struct bench *b, const char *to)
{
    bench_submit(b, &(struct letter){.originator = JIM, .recipients = {to}}, CONTENT);
    return redirected(b, bench_send(b, TO_BERLIN), EVA);
}

static struct slice altered(struct bench *b, struct slice apdu)
{
    return bench_changed(b, apdu, CONTENT, SLICE_LIT("an order of 99"));
}

static void borrowed_names_flow_with_a_warning_an_hour(void **state)
{
    struct bench *b = *state;

    set(b, BOX_ANN, "'accept-from': []");
    assert_true(passes(b, EVA) && passes(b, ITALIAN));
    assert_int_equal(events(b, BORROWED), 0);
    for (int i = 0; i < 3; i++)
        assert_true(passes(b, NOBODY) && passes(b, BOB));
    assert_int_equal(events(b, BORROWED), 2);
    bench_advance(b, HOUR_MS);
    assert_true(passes(b, NOBODY));
    assert_int_equal(events(b, BORROWED), 3);
}

static void they_pass_no_accept_from_but_count_for_reject_from(void **state)
{
    struct bench *b = *state;

    set(b, BOX_ANN, "'accept-from': ['C=GB', 'C=FR']");
    assert_false(passes(b, JIM) || passes(b, BOB) || passes(b, NOBODY) || passes(b, LEEDS));
    set(b, BOX_ANN, "'accept-from': [], 'reject-from': ['C=FR']");
    assert_false(passes(b, BOB));
    set(b, BOX_ANN, "'reject-from': []");
    set(b, LIST_ALL, "'addresses': ['" ALL "'], 'members': ['ann'], 'accept-from': ['C=FR']");
    assert_false(reaches_ann(b, letter(b, BOB, ALL)));
}

static void nor_after_a_list_a_deputy_or_a_restart(void **state)
{
    struct bench *b = *state;
    const struct letter later = {
        .originator = BOB, .recipients = {ALL, JIM}, .deferred_ms = bench_now(b) + HOUR_MS};

    set(b, LIST_ALL, "'addresses': ['" ALL "'], 'members': ['ann']");
    set(b, BOX_JIM, "'deputy': 'ann'");
    assert_false(reaches_ann(b, letter(b, BOB, ALL)) || reaches_ann(b, letter(b, BOB, JIM)));
    set(b, BOX_JIM, "'deliver-to-both': true");
    assert_false(reaches_ann(b, bench_foreign(b, &later, CONTENT)));
    bench_restart(b);
    assert_int_equal(bench_entries(b, BOX_JIM), 0);
    bench_advance(b, 2 * HOUR_MS);
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(bench_entries(b, BOX_ANN), 0);
}

static void nor_that_of_a_connector_when_routed_again(void **state)
{
    static const char spare[] = SITE "cn=Configuration/cn=Connections/cn=spare";
    struct bench *b = *state;

    set(b, LIST_ALL, "'addresses': ['" ALL "'], 'members': ['" BOB "']");
    bench_receive(b, TO_BERLIN, letter(b, NOBODY, ALL));
    bench_submit(b, &(struct letter){.originator = JIM, .recipients = {ALL}}, CONTENT);
    bench_restart(b);
    assert_int_equal(bench_queued(b, TO_PARIS), 2);
    set(b, spare,
        "'stack': '" SITE "cn=Configuration/cn=Servers/cn=EX1/cn=TCP', "
        "'remote-mta-name': 'SPARE', 'remote-hosts': ['192.0.2.3'], "
        "'address-spaces': ['C=FR'], 'accept-from': ['C=GB']");
    mta_queue_open_failed(b->mta, mta_find_queue(b->mta, TO_PARIS), MTA_OPENS_UNLIMITED, "down");
    bench_advance(b, MINUTE_MS);
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    assert_int_equal(bench_queued(b, spare), 1);
}

static void a_history_spares_the_warning_and_proves_nothing(void **state)
{
    struct bench *b = *state;

    assert_false(reaches_ann(b, bench_expanded_by(b, letter(b, BOB, ANN), BERLIN_LIST, '1')));
    assert_false(reaches_ann(b, redirected(b, letter(b, BOB, EVA), EVA)));
    assert_false(reaches_ann(b, bench_expanded_by(b, letter(b, EVA, ANN), LIST_ONE, '1')));
    set(b, LIST_ALL, "'addresses': ['" ALL "'], 'members': ['ann']");
    set(b, BOX_ANN, "'accept-from': ['all', '" BERLIN_LIST "']");
    assert_false(reaches_ann(b, bench_expanded_by(b, letter(b, EVA, ANN), ALL, '1')));
    assert_true(reaches_ann(b, bench_expanded_by(b, letter(b, EVA, ALL), LIST_ONE, '1')));
    assert_true(reaches_ann(b, bench_expanded_by(b, letter(b, BOB, ANN), BERLIN_LIST, '1')));
    assert_int_equal(events(b, BORROWED), 0);
}

static void what_has_left_here_is_known_when_it_comes_back(void **state)
{
    struct bench *b = *state;
    const struct slice first = coming_back(b, EVA);

    bench_restart(b);
    assert_true(reaches_ann(b, first));
    assert_true(reaches_ann(b, coming_back(b, EVA)));
    assert_false(reaches_ann(b, altered(b, coming_back(b, EVA))));
    bench_receive(b, TO_PARIS, letter(b, BOB, EVA));
    assert_true(reaches_ann(b, redirected(b, bench_send(b, TO_BERLIN), EVA)));
    assert_int_equal(events(b, BORROWED), 0);

    /* A round trip does not make a borrowed name good. */
    set(b, BOX_ANN, "'accept-from': ['C=GB']");
    bench_receive(b, TO_PARIS, letter(b, NOBODY, EVA));
    assert_false(reaches_ann(b, redirected(b, bench_send(b, TO_BERLIN), EVA)));
}

static void what_comes_back_without_a_history_raises_no_warning(void **state)
{
    struct bench *b = *state;
    struct letter same = {.originator = BOB, .recipients = {EVA}, .local = "P.same"};

    set(b, BOX_ANN, "'accept-from': []");
    bench_receive(b, TO_PARIS, bench_foreign(b, &same, CONTENT));
    same.recipients[0] = ANN;
    assert_true(reaches_ann(b, bench_foreign(b, &same, CONTENT)));
    assert_int_equal(events(b, BORROWED), 0);
}

static void originators_refuse_others(void **state)
{
    struct bench *b = *state;
    struct letter from_bob = {.originator = BOB, .recipients = {ANN}, .alternate = JIM};
    const struct mts_reported_recipient *result;

    set(b, BOX_ANN, "'accept-from': []");
    set(b, TO_BERLIN, "'originators': ['C=DE']");
    assert_true(reaches_ann(b, coming_back(b, EVA)));
    for (int i = 0; i < 2; i++) {
        from_bob.kind = i ? MTS_PROBE : MTS_MESSAGE;
        assert_false(reaches_ann(b, bench_foreign(b, &from_bob, CONTENT)));
        result = bench_only_result(bench_decode(b, bench_send(b, TO_PARIS)));
        assert_int_equal(result->last_trace.report_type.non_delivery.reason,
                         MTS_RESTRICTED_DELIVERY);
    }
    assert_int_equal(events(b, REFUSED), 1);
    assert_false(reaches_ann(b, altered(b, coming_back(b, EVA))));
    assert_false(passes(b, JIM) || passes(b, ITALIAN));
    assert_false(reaches_ann(b, bench_expanded_by(b, letter(b, JIM, ANN), BERLIN_LIST, '1')));
    assert_false(reaches_ann(b, bench_expanded_by(b, letter(b, BOB, ANN), LIST_ONE, '1')));
    assert_true(passes(b, EVA));
    assert_false(reaches_ann(b, bench_expanded_by(b, letter(b, BOB, ANN), BERLIN_LIST, '1')));
}

static void honest_ways_are_believed(void **state)
{
    static const struct {
        const char *from, *dn, *attributes;
    } ways[] = {
        {BOB, TO_BERLIN, "'address-spaces': ['*']"},
        {BOB, TO_BERLIN, "'address-spaces': [{'space': 'C=FR', 'cost': 90}]"},
        {BOB, TO_BERLIN, "'remote-mta-name': 'PARIS'"},
        {BOB, TO_BERLIN, "'remote-gdi': {'country': 'FR', 'admd': ' ', 'prmd': 'BISTRO'}"},
        {BOB, TO_BERLIN, OWN_DOMAIN},
        {LEEDS, TO_BERLIN, OWN_DOMAIN},
        {LEEDS, TO_BERLIN, "'own-domain-beyond': true"},
        {ITALIAN, TO_PARIS, "'address-spaces': ['*']"},
        {JIM, TO_BERLIN, "'originators': ['jim']"},
        {JIM, TO_BERLIN, "'originators': ['*']"},
        {NOBODY, SITE "cn=Contacts/cn=eva", "'target': '" EVA "', 'addresses': ['" NOBODY "']"},
        {JIM, SITE "cn=Configuration/cn=Gateways/cn=G",
         "'domain': 'x400.example.com', 'or-address': 'O=Gate; P=BIER; A= ; C=AT'"},
        {JIM, SITE "cn=Configuration/cn=AFTN Gateways/cn=G",
         "'aftn-address': 'IUTAYFYG', 'control-position': '" JIM "'"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(ways) / sizeof(ways[0]); i++) {
        struct bench *b = bench_new("");

        set(b, BOX_ANN, "'accept-from': ['*']");
        set(b, ways[i].dn, ways[i].attributes);
        if (!passes(b, ways[i].from) || events(b, BORROWED))
            fail_msg("%s with %s", ways[i].from, ways[i].attributes);
        bench_free(&b);
    }
}

static void a_wide_space_gives_no_right_to_local_names(void **state)
{
    struct bench *b = *state;

    set(b, TO_PARIS, "'address-spaces': ['*']");
    assert_false(passes(b, BOB)); /* who is in the domain of the hub itself */
    set(b, TO_BERLIN, "'address-spaces': ['*'], " OWN_DOMAIN);
    assert_false(passes(b, JIM));
    set(b, SITE "cn=Configuration/cn=Gateways/cn=G",
        "'domain': 'x400.example.com', 'or-address': 'O=Gate; P=FAR; A= ; C=NO'");
    assert_false(passes(b, JIM)); /* nor is it the connector of a gateway that has none */
}

static void a_trace_makes_no_partner_a_site_of_ours(void **state)
{
    const struct mts_gdi own = mts_gdi_make("GB", " ", "ACME");
    struct bench *b = *state;

    set(b, BOX_ANN, "'accept-from': ['*']");
    b->neighbour = &own;
    assert_false(passes(b, LEEDS));
}

static void no_content_is_returned_to_a_borrowed_name(void **state)
{
    struct letter forged = {.originator = BOB,
                            .recipients = {NOBODY},
                            .return_content = true,
                            .report = MTS_NON_DELIVERY_REPORT};
    struct bench *b = *state;

    set(b, TO_BERLIN, "'originators': ['C=DE']");
    bench_receive(b, TO_BERLIN, bench_foreign(b, &forged, CONTENT));
    assert_false(slice_find(bench_send(b, TO_PARIS), CONTENT));
    forged.originator = EVA;
    bench_receive(b, TO_BERLIN, bench_foreign(b, &forged, CONTENT));
    assert_true(slice_find(bench_send(b, TO_BERLIN), CONTENT));
}

static void originators_let_the_notices_of_an_aftn_gateway_in(void **state)
{
    struct bench *b = *state;

    set(b, SITE "cn=Configuration/cn=AFTN Gateways/cn=G",
        "'aftn-address': 'IUTAYFYG', 'control-position': '" JIM "'");
    set(b, TO_BERLIN, "'originators': ['C=DE']");
    bench_receive(b, TO_BERLIN, letter(b, JIM, JIM));
    assert_int_equal(bench_entries(b, BOX_JIM), 1);
    assert_int_equal(events(b, REFUSED), 0);
    assert_false(passes(b, JIM));
}

static void only_the_connector_of_a_gateway_has_its_rights(void **state)
{
    struct bench *b = *state;

    set(b, BOX_ANN, "'accept-from': ['*']");
    set(b, SITE "cn=Configuration/cn=AFTN Gateways/cn=G",
        "'aftn-address': 'IUTAYFYG', 'control-position': '" JIM "', 'connector': '" TO_PARIS "'");
    assert_false(passes(b, JIM));
}

static void no_history_brings_back_what_has_never_been_here(void **state)
{
    struct bench *b = *state;

    set(b, BOX_ANN, "'accept-from': []");
    assert_true(reaches_ann(b, coming_back(b, EVA)));
    assert_int_equal(events(b, BORROWED), 0);
    assert_false(
        reaches_ann(b, altered(b, bench_expanded_by(b, letter(b, JIM, ANN), BERLIN_LIST, '1'))));
    assert_false(reaches_ann(b, altered(b, redirected(b, letter(b, JIM, EVA), EVA))));
    assert_int_equal(events(b, REFUSED), 1);
}

/* Paris stands for the gateway. */
static void a_borrowed_name_passes_no_relay_from(void **state)
{
#define AT(domain) "/RFC-822=jo(a)" domain "/O=Gate/PRMD=BISTRO/ADMD= /C=FR/"
    static const char gateway[] = SITE "cn=Configuration/cn=Gateways/cn=G";
    struct bench *b = *state;

    set(b, BOX_ANN, "'accept-from': [], 'deputy': '" AT("far.example") "'");
    set(b, gateway,
        "'domain': 'x400.example.com', 'or-address': 'O=Gate; P=BISTRO; A= ; C=FR', "
        "'local-domains': ['near.example'], 'relay-from': ['C=GB']");
    bench_receive(b, TO_BERLIN, letter(b, NOBODY, AT("far.example")));
    bench_receive(b, TO_BERLIN, letter(b, NOBODY, ANN));
    assert_int_equal(bench_queued(b, TO_PARIS), 0);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    bench_receive(b, TO_BERLIN, coming_back(b, EVA));
    assert_int_equal(bench_queued(b, TO_PARIS), 1);
    bench_receive(b, TO_BERLIN, letter(b, NOBODY, AT("near.example")));
    assert_int_equal(bench_queued(b, TO_PARIS), 2);
    set(b, gateway, "'relay-from': ['*']");
    bench_receive(b, TO_BERLIN, letter(b, NOBODY, AT("far.example")));
    assert_int_equal(bench_queued(b, TO_PARIS), 3);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, bench_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(borrowed_names_flow_with_a_warning_an_hour),
        TEST(they_pass_no_accept_from_but_count_for_reject_from),
        TEST(only_the_connector_of_a_gateway_has_its_rights),
        TEST(nor_after_a_list_a_deputy_or_a_restart),
        TEST(nor_that_of_a_connector_when_routed_again),
        TEST(a_history_spares_the_warning_and_proves_nothing),
        TEST(what_has_left_here_is_known_when_it_comes_back),
        TEST(what_comes_back_without_a_history_raises_no_warning),
        TEST(originators_refuse_others),
        cmocka_unit_test(honest_ways_are_believed),
        TEST(a_wide_space_gives_no_right_to_local_names),
        TEST(a_trace_makes_no_partner_a_site_of_ours),
        TEST(no_content_is_returned_to_a_borrowed_name),
        TEST(originators_let_the_notices_of_an_aftn_gateway_in),
        TEST(no_history_brings_back_what_has_never_been_here),
        TEST(a_borrowed_name_passes_no_relay_from),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
