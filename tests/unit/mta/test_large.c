/* SPDX-License-Identifier: Apache-2.0 */
/* Objects of which something is large or many: they are dealt with, or kept for an operator, but
 * never sent back to a peer who would only send them again. */
#include "fixture.h"
#include "large.h"
#include "lists.h"

#include "base/error.h"
#include "base/limits.h"
#include "ber/strict.h"
#include "mta/accept/reception.h"
#include "mta/forecast/explain.h"
#include "mta/requeue/batch.h"
#include "mta/routing/routing.h"
#include "mta/work/work.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

enum {
    HOPS = 1000,
    HUGE_ID = 5000,
    HUGE_ADDRESS = 9 * 1024 * 1024,
    HUGE_HISTORY = 1536 * 1024,
    RECIPIENTS = 8,
    MANY_RECIPIENTS = 1000,
    FEW = 3,
    MANY_EXTENSIONS = 2500, /* of each: twenty times as large when decoded */
};

static struct mta_queue *hop(struct bench *b, int i)
{
    char dn[32];

    snprintf(dn, sizeof(dn), "(hop %d)", i);
    return mta_queue_of(b->mta, dn);
}

/* R2.12: a copy for each, and nobody fails because there are many. */
static void every_next_hop_has_its_copy(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {EVA}};
    struct mta_work *w = mta_work_new(b->mta, store_new_id(b->store));

    assert_non_null(w);
    w->stored = bench_foreign(b, &letter, SLICE_LIT(""));
    assert_int_equal(mta_work_decode(w, NULL), X4_OK);
    w->arrival_ms = bench_now(b);
    mta_work_put_object(w, SLICE_NONE);
    for (int i = 0; i < HOPS; i++)
        mta_enqueue_recipient(w, &(struct mta_route){.queue = hop(b, i)}, 0);
    mta_enqueue_groups(w);
    assert_int_equal(w->report.count, 0);
    assert_int_equal(w->error, X4_OK);
    mta_work_commit(w, calloc(1, sizeof(struct mta_pending)));
    mta_work_free(&w);
    bench_settle(b);
    for (int i = 0; i < HOPS; i++)
        assert_int_equal(hop(b, i)->count, 1);
}

/* ---- what a peer may send -------------------------------------------------------------------- */

/* A name with a domain defined attribute of so many octets. */
static struct or_name huge_name(struct bench *b, size_t len)
{
    struct or_dda *dda = arena_alloc(&b->arena, sizeof(*dda));
    struct or_name name;

    assert_int_equal(or_name_parse(slice_str(NOBODY), &b->arena, &name, NULL), X4_OK);
    *dda = (struct or_dda){.type = SLICE_LIT("huge"), .value = huge(b, len)};
    name.raw = name.address.raw = SLICE_NONE;
    name.address.ddas = (struct ber_list){.items = dda, .count = 1};
    return name;
}

static void too_many_recipients_are_returned(void **state)
{
    struct bench *b = *state;
    struct mts_apdu *apdu = message(b, LIMIT_RECIPIENTS + 1), *report;
    struct buf octets;

    for (size_t i = 0; i <= LIMIT_RECIPIENTS; i++) {
        struct mts_recipient *r =
            BER_ITEM(apdu->message.envelope.recipients, struct mts_recipient, i);

        r->name = i ? r[-1].name : bench_name(b, EVA);
    }
    buf_init(&octets, LIMIT_ENVELOPE);
    assert_int_equal(ber_encode_unchecked(&ber_type_mts_apdu, apdu, &octets), X4_OK);
    assert_int_equal(bench_receive(b, TO_PARIS, buf_view(&octets)), X4_OK);
    assert_int_equal(bench_queued(b, TO_BERLIN), 0);
    report = bench_decode(b, bench_send(b, TO_PARIS));
    bench_assert_failed(
        BER_ITEM(report->report.content.recipients, struct mts_reported_recipient, 0),
        MTS_UNABLE_TO_TRANSFER, MTS_TOO_MANY_RECIPIENTS);
    buf_free(&octets);
}

/* Each look at an extension reads its type with ber_single(). */
static size_t looks;

int __real_ber_single(struct slice in, struct ber_tlv *out);
int __wrap_ber_single(struct slice in, struct ber_tlv *out);

int __wrap_ber_single(struct slice in, struct ber_tlv *out)
{
    looks++;
    return __real_ber_single(in, out);
}

/* A message for this name, count times, with as many private extensions and then the last one. */
static struct mts_apdu *extended(struct bench *b, const char *name, size_t count,
                                 struct mts_extension last)
{
    struct mts_apdu *apdu = message(b, count);
    struct mts_envelope *env = &apdu->message.envelope;
    struct mts_extension *all = arena_array(&b->arena, count + 1, sizeof(*all));

    assert_non_null(all);
    for (size_t i = 0; i < count; i++) {
        BER_ITEM(env->recipients, struct mts_recipient, i)->name = bench_name(b, name);
        all[i] = (struct mts_extension){.type = SLICE_LIT("\x83\x02\x2b\x06")};
    }
    all[count] = last;
    env->extensions = (struct ber_list){.items = all, .count = count + 1};
    return apdu;
}

static size_t looks_for(struct bench *b, const char *name, size_t count)
{
    const struct mts_extension private = {.type = SLICE_LIT("\x83\x02\x2b\x07")};
    const struct mts_apdu *apdu = extended(b, name, count, private);
    const size_t before = looks;

    assert_int_equal(receive(b, apdu), X4_OK);
    return looks - before;
}

static void recipients_and_extensions_cost_their_sum(void **state)
{
    static const char *const names[] = {NOBODY, ANN, EVA, ALL};

    bench_change(*state, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"jim\"]}");
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        const size_t few = looks_for(*state, names[i], 50);

        assert_in_range(looks_for(*state, names[i], 500), few, 15 * few);
    }
}

static size_t looks_for_1984(struct bench *b, size_t count)
{
    size_t before;

    looks_for(b, EVA, count);
    before = looks;
    assert_true(slice_present(bench_send_1984(b, TO_BERLIN)));
    return looks - before;
}

static void a_copy_in_1984_costs_the_sum_too(void **state)
{
    const size_t few = looks_for_1984(*state, 50);

    assert_in_range(looks_for_1984(*state, 500), few, 15 * few);
}

static void an_extension_is_heeded_behind_many_others(void **state)
{
    struct bench *b = *state;
    const struct {
        const char *to;
        struct mts_extension last;
        int64_t diagnostic;
    } cases[] = {
        {ALL,
         {.type = SLICE_LIT("\x80\x01\x03"), .value = SLICE_LIT("\x0a\x01\x01")},
         MTS_DL_EXPANSION_NOT_ALLOWED},
        {ANN,
         {.raw = SLICE_LIT("\x30\x08\x83\x02\x2b\x07\x81\x02\x05\x20")}, /* for delivery */
         MTS_UNSUPPORTED_CRITICAL_FUNCTION},
    };

    bench_change(*state, LIST_ALL, "{\"addresses\": [\"" ALL "\"], \"members\": [\"jim\"]}");
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const struct mts_apdu *report;

        assert_int_equal(receive(b, extended(b, cases[i].to, 20, cases[i].last)), X4_OK);
        report = bench_decode(b, bench_send(b, TO_PARIS));
        bench_assert_failed(
            BER_ITEM(report->report.content.recipients, struct mts_reported_recipient, 0),
            MTS_UNABLE_TO_TRANSFER, cases[i].diagnostic);
    }
}

/* ---- many connectors ------------------------------------------------------------------------- */

#define ITALIAN "/S=Pia/PRMD=PASTA/ADMD= /C=IT/"

static size_t comparisons, decodings;

enum mta_activation __real_mta_queue_activation(const struct mta_queue *q);
enum mta_activation __wrap_mta_queue_activation(const struct mta_queue *q);

enum mta_activation __wrap_mta_queue_activation(const struct mta_queue *q)
{
    comparisons++;
    return __real_mta_queue_activation(q);
}

int __real_mts_apdu_decode(struct slice in, struct arena *arena, struct mts_apdu *out,
                           struct ber_error *err);
int __wrap_mts_apdu_decode(struct slice in, struct arena *arena, struct mts_apdu *out,
                           struct ber_error *err);

int __wrap_mts_apdu_decode(struct slice in, struct arena *arena, struct mts_apdu *out,
                           struct ber_error *err)
{
    decodings++;
    return __real_mts_apdu_decode(in, arena, out, err);
}

static const char *connector(struct bench *b, size_t n)
{
    return arena_printf(&b->arena, "/o=Acme/ou=London/cn=Configuration/cn=Connections/cn=c%zu", n);
}

/* more: further attributes, each after a comma. */
static void add_connector(struct bench *b, size_t n, const char *space, int cost, const char *more)
{
    bench_change(
        b, connector(b, n),
        arena_printf(&b->arena,
                     "{\"stack\": \"/o=Acme/ou=London/cn=Configuration/cn=Servers/cn=EX1/cn=TCP\","
                     "\"remote-mta-name\": \"C%zu\", \"remote-hosts\": [\"192.0.2.3\"],"
                     "\"address-spaces\": [{\"space\": \"%s\", \"cost\": %d}]%s}",
                     n, space, cost, more));
}

static struct mts_recipient *recipient_of(const struct mts_apdu *apdu, size_t i)
{
    return BER_ITEM(apdu->message.envelope.recipients, struct mts_recipient, i);
}

static struct mts_apdu *to_italians(struct bench *b, size_t count)
{
    struct mts_apdu *apdu = message(b, count);

    for (size_t i = 0; i < count; i++)
        recipient_of(apdu, i)->name = bench_name(b, ITALIAN);
    return apdu;
}

/* The copy is for the recipients first, first + step, ... up to last. */
static void assert_copy(struct bench *b, struct slice octets, int first, int step, int last)
{
    const struct mts_apdu *copy = bench_decode(b, octets);

    assert_int_equal(copy->message.envelope.recipients.count, (last - first) / step + 1);
    for (int i = 0; first + i * step <= last; i++)
        assert_int_equal(recipient_of(copy, (size_t)i)->number, first + i * step);
}

static void connectors_of_one_space_are_compared_once(void **state)
{
    enum { CONNECTORS = 20, COUNT = 200, CHEAPEST = 13 };
    struct bench *b = *state;

    for (size_t n = 0; n < CONNECTORS; n++)
        add_connector(b, n, n % 2 ? "C=IT" : "c=it", n == CHEAPEST ? 1 : 2, "");
    comparisons = 0;
    assert_int_equal(receive(b, to_italians(b, COUNT)), X4_OK);
    assert_in_range(comparisons, CONNECTORS, 2 * CONNECTORS);
    assert_copy(b, bench_send(b, connector(b, CHEAPEST)), 1, 1, COUNT);
}

static void what_differs_between_recipients_still_decides(void **state)
{
    struct bench *b = *state;
    struct mts_apdu *apdu = to_italians(b, 6);
    struct mts_extension critical = {.raw = SLICE_LIT("\x30\x08\x83\x02\x2b\x07\x81\x02\x05\x20")};

    add_connector(b, 0, "C=IT", 1, ", \"conformance\": \"1984\", \"reject-from\": [\"C=DE\"]");
    add_connector(b, 1, "C=IT", 2, ", \"reject-from\": [\"C=DE\"]");
    add_connector(b, 2, "C=IT", 3, "");
    add_connector(b, 3, "C=IT", 4, "");
    for (size_t i = 0; i < 6; i += 3) {
        recipient_of(apdu, i + 1)->extensions = (struct ber_list){.items = &critical, .count = 1};
        recipient_of(apdu, i + 2)->extensions = bench_redirected_from(b, EVA, 1);
    }
    assert_int_equal(receive(b, apdu), X4_OK);
    for (int n = 0; n < 3; n++)
        assert_copy(b, bench_send(b, connector(b, (size_t)n)), n + 1, 3, 6);
}

static size_t judgements;

int __real_conf_has_sender(const struct directory *directory, const struct conf_object *holder,
                           const char *attribute, const struct or_address *address,
                           struct conf_sender *memory);
int __wrap_conf_has_sender(const struct directory *directory, const struct conf_object *holder,
                           const char *attribute, const struct or_address *address,
                           struct conf_sender *memory);

int __wrap_conf_has_sender(const struct directory *directory, const struct conf_object *holder,
                           const char *attribute, const struct or_address *address,
                           struct conf_sender *memory)
{
    judgements++;
    return __real_conf_has_sender(directory, holder, attribute, address, memory);
}

/* Eva's mail is refused by all connectors but the dearest, Ann's by none. */
static void a_redirected_recipient_is_not_put_to_each_connector(void **state)
{
    enum { CONNECTORS = 20, COUNT = 100 };
    struct bench *b = *state;
    struct mts_apdu *apdu = to_italians(b, COUNT);

    add_connector(b, 0, "C=IT", 2, ", \"reject-from\": [\"C=AT\"]");
    for (size_t n = 1; n < CONNECTORS; n++)
        add_connector(b, n, "C=IT", 1, ", \"reject-from\": [\"C=DE\"]");
    for (size_t i = 0; i < COUNT; i++)
        recipient_of(apdu, i)->extensions = bench_redirected_from(b, i % 2 ? ANN : EVA, 1);
    judgements = 0;
    assert_int_equal(receive(b, apdu), X4_OK);
    assert_in_range(judgements, COUNT, CONNECTORS + 2 * COUNT);
    assert_copy(b, bench_send(b, connector(b, 0)), 1, 2, COUNT - 1);
    assert_copy(b, bench_send(b, connector(b, 1)), 2, 2, COUNT);
}

/* The size limit is the reason only at a connector that would let the recipient pass. */
static void a_redirected_recipient_fails_for_its_own_reason(void **state)
{
    static const uint8_t content[2000];
    struct bench *b = *state;
    struct mts_apdu *apdu = to_italians(b, 2);
    const struct mts_reported_recipient *results;

    for (size_t n = 0; n < 3; n++)
        add_connector(b, n, "C=IT", 1, ", \"reject-from\": [\"C=DE\", \"C=AT\"]");
    add_connector(b, 3, "C=IT", 1, ", \"reject-from\": [\"C=DE\"], \"message-size-limit\": 1");
    recipient_of(apdu, 0)->extensions = bench_redirected_from(b, EVA, 1);
    recipient_of(apdu, 1)->extensions = bench_redirected_from(b, "/S=Sepp/ADMD= /C=AT/", 1);
    apdu->message.content = slice_make(content, sizeof(content));
    assert_int_equal(receive(b, apdu), X4_OK);
    results = bench_decode(b, bench_send(b, TO_PARIS))->report.content.recipients.items;
    assert_int_equal(results[0].last_trace.report_type.non_delivery.reason,
                     MTS_RESTRICTED_DELIVERY);
    bench_assert_failed(&results[1], MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG);
}

static size_t explanations;

int __real_route_explain(const struct route_table *t, const struct or_address *a,
                         struct arena *arena, struct route_explanation *out);
int __wrap_route_explain(const struct route_table *t, const struct or_address *a,
                         struct arena *arena, struct route_explanation *out);

int __wrap_route_explain(const struct route_table *t, const struct or_address *a,
                         struct arena *arena, struct route_explanation *out)
{
    explanations++;
    return __real_route_explain(t, a, arena, out);
}

static void the_chosen_connector_is_named_behind_many_cheaper_ones(void **state)
{
    struct bench *b = *state;
    const struct or_name to = bench_name(b, ITALIAN);

    for (size_t n = 0; n < MTA_CANDIDATES; n++)
        add_connector(b, n, "C=IT", 1, ", \"enabled\": false");
    add_connector(b, MTA_CANDIDATES, "C=IT", 2, "");
    for (int is_brief = 0; is_brief < 2; is_brief++) {
        const struct mta_route_query query = {.to = &to.address, .from = "", .exclude = ""};
        struct mta_route_explained e;

        explanations = 0;
        assert_int_equal(mta_route_explain(b->mta, &query, is_brief, &b->arena, &e), X4_OK);
        assert_int_equal(explanations, !is_brief);
        assert_in_range(e.chosen, 0, MTA_CANDIDATES - 1);
        assert_string_equal(e.candidate[e.chosen].connector, connector(b, MTA_CANDIDATES));
    }
}

static void the_copies_of_a_message_share_its_envelope(void **state)
{
    enum { CONNECTORS = 5, COUNT = 300 };
    struct bench *b = *state;
    struct mts_apdu *apdu = message(b, COUNT);

    for (size_t n = 0; n < CONNECTORS; n++)
        add_connector(b, n, arena_printf(&b->arena, "C=IT; O=o%zu", n), 1, "");
    for (size_t i = 0; i < COUNT; i++)
        recipient_of(apdu, i)->name =
            bench_name(b, arena_printf(&b->arena, "/S=Pia/O=o%zu/ADMD= /C=IT/", i % CONNECTORS));
    assert_int_equal(receive(b, apdu), X4_OK);
    for (size_t n = 0; n < CONNECTORS; n++) {
        const bool is_late = n == CONNECTORS - 1; /* nothing is kept for long */
        struct slice copy;

        if (is_late)
            bench_advance(b, 3 * MTA_HOUSEKEEPING_MS);
        decodings = 0;
        copy = bench_send(b, connector(b, n));
        assert_int_equal(decodings, n == 0 || is_late);
        assert_copy(b, copy, (int)n + 1, CONNECTORS, COUNT);
    }
}

/* ---- many lists ------------------------------------------------------------------------------ */

static size_t name_comparisons;

int __real_conf_dn_compare(const char *a, const char *b);
int __wrap_conf_dn_compare(const char *a, const char *b);

int __wrap_conf_dn_compare(const char *a, const char *b)
{
    name_comparisons++;
    return __real_conf_dn_compare(a, b);
}

#define LISTS        "/o=Acme/ou=London/cn=Distribution Lists/cn="
#define LIST_ADDRESS "/O=London/PRMD=ACME/ADMD= /C=GB/"

static void add_list(struct bench *b, const char *name, const char *member)
{
    bench_change(b, arena_printf(&b->arena, LISTS "%s", name),
                 arena_printf(&b->arena,
                              "{\"addresses\": [\"/S=%s" LIST_ADDRESS "\"], \"members\": [\"%s\"]}",
                              name, member));
}

/* Does Ann get a letter from Bob if she accepts only this list? */
static bool has_bob(struct bench *b, const char *list)
{
    const struct letter letter = {.originator = BOB, .recipients = {ANN}};
    const size_t before = bench_entries(b, BOX_ANN);

    bench_change(b, BOX_ANN, arena_printf(&b->arena, "{\"accept-from\": [\"%s\"]}", list));
    name_comparisons = 0;
    assert_int_equal(bench_receive(b, TO_PARIS, bench_foreign(b, &letter, SLICE_LIT("content"))),
                     X4_OK);
    return bench_entries(b, BOX_ANN) > before;
}

/* For each list of a sender, there is a search among all members under each of its three names. */
enum { COMPARISONS_FOR_A_LIST = 50 };

static void a_sender_in_many_lists_costs_their_number(void **state)
{
    enum { COUNT = 40 };
    static const struct {
        const char *list, *member;
        bool has_bob;
    } outer[] = {{"byname", "l7", true},
                 {"bydn", LISTS "l8", true},
                 {"byaddress", "/S=l9" LIST_ADDRESS, true},
                 {"deeper", "byaddress", true},
                 {"others", "jim", false}};
    struct bench *b = *state;

    for (int n = 0; n < COUNT; n++)
        add_list(b, arena_printf(&b->arena, "l%d", n), BOB);
    for (size_t i = 0; i < sizeof(outer) / sizeof(outer[0]); i++) {
        add_list(b, outer[i].list, outer[i].member);
        assert_int_equal(has_bob(b, outer[i].list), outer[i].has_bob);
        assert_in_range(name_comparisons, 0, COUNT * COMPARISONS_FOR_A_LIST);
    }
}

static void a_sender_in_nested_lists_costs_their_depth(void **state)
{
    enum { DEPTH = 100 };
    struct bench *b = *state;

    add_list(b, "d0", BOB);
    for (int n = 1; n < DEPTH; n++)
        add_list(b, arena_printf(&b->arena, "d%d", n), arena_printf(&b->arena, "d%d", n - 1));
    assert_true(has_bob(b, "d99"));
    assert_in_range(name_comparisons, DEPTH, DEPTH * COMPARISONS_FOR_A_LIST);
}

static void restrictions_follow_the_changes_of_a_list(void **state)
{
    struct bench *b = *state;

    add_list(b, "inner", BOB);
    add_list(b, "outer", "INNER");
    bench_change(b, LISTS "inner", "{\"members\": [\"jim\", \"outer\", \"" BOB "\"]}");
    assert_true(has_bob(b, "outer"));
    bench_restart(b);
    assert_true(has_bob(b, "outer"));
    add_list(b, "inner", "jim");
    assert_false(has_bob(b, "outer"));
}

/* ---- long traces ----------------------------------------------------------------------------- */

static size_t loop_checks, trace_decodings;

enum mts_loop __real_mts_loop_check(const struct mts_identity *own, const struct ber_list *trace,
                                    const struct ber_list *internal, bool from_other_md,
                                    const struct mts_loop_limits *limits);
enum mts_loop __wrap_mts_loop_check(const struct mts_identity *own, const struct ber_list *trace,
                                    const struct ber_list *internal, bool from_other_md,
                                    const struct mts_loop_limits *limits);

enum mts_loop __wrap_mts_loop_check(const struct mts_identity *own, const struct ber_list *trace,
                                    const struct ber_list *internal, bool from_other_md,
                                    const struct mts_loop_limits *limits)
{
    loop_checks++;
    return __real_mts_loop_check(own, trace, internal, from_other_md, limits);
}

struct ber_list __real_mts_internal_trace(const struct ber_list *extensions, struct arena *arena,
                                          int *error);
struct ber_list __wrap_mts_internal_trace(const struct ber_list *extensions, struct arena *arena,
                                          int *error);

struct ber_list __wrap_mts_internal_trace(const struct ber_list *extensions, struct arena *arena,
                                          int *error)
{
    trace_decodings++;
    return __real_mts_internal_trace(extensions, arena, error);
}

#define OUR_DOMAIN ", \"remote-gdi\": {\"country\": \"GB\", \"admd\": \" \", \"prmd\": \"ACME\"}"

/* Extensions with an internal trace that has passed this MTA of our domain so often. */
static struct ber_list passed(struct bench *b, const char *mta_name, size_t times)
{
    struct mts_trace_element *all = arena_array(&b->arena, times, sizeof(*all));

    assert_non_null(all);
    for (size_t i = 0; i < times; i++)
        all[i] = (struct mts_trace_element){.gdi = mta_identity(b->mta)->gdi,
                                            .mta_name = slice_str(mta_name),
                                            .info.arrival_time = SLICE_LIT("261118110000Z")};
    return bench_extended(b, &(struct ber_list){.count = 0}, MTS_EXT_INTERNAL_TRACE_INFORMATION,
                          bench_encoded(b, &ber_type_internal_trace_information,
                                        &(struct ber_list){.items = all, .count = times}));
}

static void only_own_names_that_the_trace_has_are_looked_for(void **state)
{
    enum { CONNECTORS = 20 };
    struct bench *b = *state;

    for (size_t n = 0; n < CONNECTORS; n++)
        add_connector(b, n, "C=IT", 1,
                      arena_printf(&b->arena, ", \"local-mta-name\": \"Own%zu\"", n));
    for (size_t is_ours = 0; is_ours < 2; is_ours++) {
        struct mts_apdu *apdu = to_italians(b, 1);

        apdu->message.envelope.extensions =
            passed(b, is_ours ? "oWN7" : "Own77", mts_loop_defaults.passes + 1);
        loop_checks = 0;
        assert_int_equal(receive(b, apdu), X4_OK);
        assert_int_equal(mta_counters(b->mta)->loops, is_ours);
        assert_int_equal(loop_checks, 1 + is_ours);
    }
}

static void the_trace_is_not_decoded_for_each_deputy(void **state)
{
    enum { COUNT = 50 };
    struct bench *b = *state;
    struct mts_apdu *apdu = message(b, COUNT);

    bench_change(b, BOX_ANN, "{\"deputy\": \"" EVA "\"}");
    for (size_t i = 0; i < COUNT; i++)
        recipient_of(apdu, i)->name = bench_name(b, ANN);
    apdu->message.envelope.extensions = passed(b, "other", 1);
    trace_decodings = 0;
    assert_int_equal(receive(b, apdu), X4_OK);
    assert_in_range(trace_decodings, 1, FEW);
    assert_copy(b, bench_send(b, TO_BERLIN), 1, 1, COUNT);
}

/* It has passed the MTA behind the cheapest connector. */
static void the_trace_of_a_report_is_not_searched_for_each_connector(void **state)
{
    enum { CONNECTORS = 20 };
    struct bench *b = *state;
    struct mts_apdu *apdu = message(b, 1), *report;

    recipient_of(apdu, 0)->name = bench_name(b, NOBODY);
    assert_int_equal(receive(b, apdu), X4_OK);
    report = bench_decode(b, bench_send(b, TO_PARIS));
    report->raw = report->report.raw = report->report.envelope.raw = SLICE_NONE;
    report->report.envelope.destination = bench_name(b, ITALIAN);
    report->report.envelope.trace = apdu->message.envelope.trace;
    report->report.envelope.extensions = passed(b, "C0", 1);
    for (size_t n = 0; n < CONNECTORS; n++)
        add_connector(b, n, "C=IT", (int)n + 1, OUR_DOMAIN);
    loop_checks = trace_decodings = 0;
    assert_int_equal(bench_receive(b, TO_PARIS, bench_encoded(b, &ber_type_mts_apdu, report)),
                     X4_OK);
    assert_int_equal(bench_queued(b, connector(b, 1)), 1);
    assert_in_range(loop_checks, 1, FEW);
    assert_in_range(trace_decodings, 1, FEW);
}

/* ---- huge parts ------------------------------------------------------------------------------ */

static void a_huge_address_has_no_way(void **state)
{
    struct bench *b = *state;
    struct mts_apdu *apdu = message(b, 1);

    BER_ITEM(apdu->message.envelope.recipients, struct mts_recipient, 0)->name =
        huge_name(b, HUGE_ADDRESS);
    assert_int_equal(receive(b, apdu), X4_OK);
    assert_true(bench_has_event(b, EVENT_UNROUTABLE));
    assert_int_equal(bench_queued(b, TO_PARIS), 1); /* the report */
}

/* The copy of each list repeats the extensions. */
static void an_expansion_ends_when_its_envelopes_take_too_much(void **state)
{
    enum { MIB = 1024 * 1024, EXTENSION = 8 * MIB, COPIES = 4 };
    struct bench *b = *state;
    struct mts_apdu *apdu = message(b, COPIES + 1);
    const struct slice value =
        bench_encoded(b, &ber_type_or_name, (struct or_name[]){huge_name(b, EXTENSION)});
    struct mts_extension private = {.type = SLICE_LIT("\x83\x02\x2b\x07"), .value = value};

    for (size_t i = 0; i <= COPIES; i++) {
        add_list(b, arena_printf(&b->arena, "l%zu", i),
                 arena_printf(&b->arena, "/S=m%zu/ADMD= /C=DE/", i));
        recipient_of(apdu, i)->name =
            bench_name(b, arena_printf(&b->arena, "/S=l%zu" LIST_ADDRESS, i));
    }
    apdu->message.envelope.extensions = (struct ber_list){.items = &private, .count = 1};
    assert_int_equal(receive(b, apdu), X4_OK);
    assert_int_equal(bench_queued(b, TO_BERLIN), COPIES);
    bench_assert_failed(bench_only_result(bench_decode(b, bench_send(b, TO_PARIS))),
                        MTS_UNABLE_TO_TRANSFER, MTS_DL_EXPANSION_FAILURE);
}

static void a_huge_identifier_is_kept(void **state)
{
    struct bench *b = *state;
    struct mts_apdu *apdu = message(b, 1);

    apdu->message.envelope.identifier.raw = SLICE_NONE;
    apdu->message.envelope.identifier.local = huge(b, HUGE_ID);
    assert_int_equal(receive(b, apdu), X4_OK);
    assert_int_equal(bench_queued(b, "(quarantine)"), 1);
}

static void what_grows_too_much_when_decoded_is_kept(void **state)
{
    struct bench *b = *state;
    struct mts_apdu *apdu = message(b, MANY_RECIPIENTS);
    struct mts_extension *all = arena_array(&b->arena, MANY_EXTENSIONS, sizeof(*all));

    assert_non_null(all);
    for (size_t i = 0; i < MANY_EXTENSIONS; i++)
        all[i].raw = SLICE_LIT("\x30\x03\x80\x01\x7f");
    for (size_t i = 0; i < MANY_RECIPIENTS; i++)
        BER_ITEM(apdu->message.envelope.recipients, struct mts_recipient, i)->extensions =
            (struct ber_list){.items = all, .count = MANY_EXTENSIONS};
    assert_int_equal(receive(b, apdu), X4_OK);
    assert_int_equal(bench_queued(b, "(quarantine)"), 1);
}

/* A report names twice whom a recipient was redirected from. */
static void who_has_no_room_in_one_report_is_in_another(void **state)
{
    struct bench *b = *state;
    struct mts_apdu *apdu = message(b, RECIPIENTS);
    struct mts_redirection from = {
        .intended = {.name = huge_name(b, HUGE_HISTORY), .time = SLICE_LIT("261118110641Z")}};
    const struct ber_list history = {.items = &from, .count = 1};
    struct mts_extension ext;
    struct buf field;
    size_t told = 0;

    buf_init(&field, LIMIT_ENVELOPE);
    mts_put_extension(&field, MTS_EXT_REDIRECTION_HISTORY,
                      bench_encoded(b, &ber_type_redirection_history, &history));
    ext = (struct mts_extension){.raw = buf_view(&field)};
    for (size_t i = 0; i < RECIPIENTS; i++)
        BER_ITEM(apdu->message.envelope.recipients, struct mts_recipient, i)->extensions =
            (struct ber_list){.items = &ext, .count = 1};
    assert_int_equal(receive(b, apdu), X4_OK);
    assert_true(bench_queued(b, TO_PARIS) > 1);
    while (bench_queued(b, TO_PARIS) > 0)
        told += bench_decode(b, bench_send(b, TO_PARIS))->report.content.recipients.count;
    assert_int_equal(told, RECIPIENTS);
    buf_free(&field);
}

/* ---- what does not come to be ---------------------------------------------------------------- */

static void note_result(void *ctx, int result)
{
    *(int *)ctx = result;
}

/* Are there chunks of an object that is none? Then one can be made of them. */
static bool has_chunks(struct bench *b, int64_t object_id, uint64_t len)
{
    const struct store_object object = {.id = object_id, .content_len = len};
    struct store_txn *txn = store_begin(b->store);
    int result = X4_OK;

    assert_non_null(txn);
    store_put_object(txn, &object);
    store_commit(&txn, note_result, &result);
    bench_settle(b);
    return result != X4_EMISSING;
}

/* Two copies come at the same moment. What the second one has taken of the disk is free again. */
static void a_duplicate_leaves_nothing_behind(void **state)
{
    struct bench *b = *state;
    const struct letter letter = {.originator = BOB, .recipients = {EVA}};
    const struct slice apdu = bench_foreign(b, &letter, huge(b, LIMIT_CHUNK + 1));
    struct mta_in *first = bench_begin(b, TO_PARIS, apdu);
    struct mta_in *second = bench_begin(b, TO_PARIS, apdu);
    const int64_t object_id = store_new_id(b->store) - 1;

    bench_end(b, &first);
    bench_end(b, &second);
    bench_settle(b);
    assert_int_equal(b->result, X4_OK);
    assert_int_equal(mta_counters(b->mta)->duplicates, 1);
    assert_int_equal(bench_queued(b, TO_BERLIN), 1);
    assert_false(has_chunks(b, object_id, LIMIT_CHUNK));
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, bench_setup, bench_teardown)
    const struct CMUnitTest tests[] = {
        T(every_next_hop_has_its_copy),
        T(too_many_recipients_are_returned),
        T(recipients_and_extensions_cost_their_sum),
        T(a_copy_in_1984_costs_the_sum_too),
        T(connectors_of_one_space_are_compared_once),
        T(what_differs_between_recipients_still_decides),
        T(a_redirected_recipient_is_not_put_to_each_connector),
        T(a_redirected_recipient_fails_for_its_own_reason),
        T(the_chosen_connector_is_named_behind_many_cheaper_ones),
        T(the_copies_of_a_message_share_its_envelope),
        T(a_sender_in_many_lists_costs_their_number),
        T(a_sender_in_nested_lists_costs_their_depth),
        T(restrictions_follow_the_changes_of_a_list),
        T(only_own_names_that_the_trace_has_are_looked_for),
        T(the_trace_is_not_decoded_for_each_deputy),
        T(the_trace_of_a_report_is_not_searched_for_each_connector),
        T(an_extension_is_heeded_behind_many_others),
        T(a_huge_address_has_no_way),
        T(an_expansion_ends_when_its_envelopes_take_too_much),
        T(a_huge_identifier_is_kept),
        T(what_grows_too_much_when_decoded_is_kept),
        T(who_has_no_room_in_one_report_is_in_another),
        T(a_duplicate_leaves_nothing_behind),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
