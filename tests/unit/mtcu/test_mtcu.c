/* SPDX-License-Identifier: Apache-2.0 */
/* The conversion between AFTN and AMHS: the vectors of tests/interop/aftn, the changes to them in
 * rules.json, and random messages through two gateways. */
#include "objects.h"

#include "base/units.h"
#include "ipm/open/ats.h"
#include "ipm/open/excerpt.h"

#include <glob.h>
#include <setjmp.h>
#include <stdlib.h>
#include <time.h>

#include <cmocka.h>

static json_t *load(const char *name)
{
    json_t *json = x4_json_parse(vector_file(name));

    MUST(json);
    return json;
}

static struct mtcu_result from_line(struct fixture *f, struct slice octets)
{
    struct aftn_message message;

    assert_int_equal(aftn_read(octets, &arena, &message), AFTN_WHOLE);
    return to_amhs(f, &message);
}

/* A subject comes about by a real conversion, a quarter of an hour before. */
static void pass_subject(struct fixture *f, json_t *s)
{
    const char *origin = text_at(s, "origin");
    json_t *given;

    if (at(s, "address-line")) {
        from_line(f, slice_str(arena_printf(&arena, "\1BIA0001\r\n%s\r\n%s\r\n\2A\r\n\v\3",
                                            text_at(s, "address-line"), origin)));
        return;
    }
    json_object_update_missing_new(
        s, json_pack("{s:i, s:O}", "content-type", 22, "primary-recipients", at(s, "recipients")));
    given = json_pack(
        "{s:O, s:O, s:[{s:s}]}", "envelope", s, "heading", s, "parts", "ia5-text",
        arena_printf(&arena, "\1PRI: %s\r\nFT: %.6s\r\n\2A", text_at(s, "priority"), origin));
    assert_int_equal(to_aftn(f, object_write(given)).message_count, 1);
    json_decref(given);
}

static bool only_one(void *ctx, const char *addressee)
{
    (void)ctx;
    return strcmp(addressee, "AAAAMHAA") == 0;
}

static struct mtcu_result convert(json_t *given)
{
    struct fixture *f = fixture_new();
    struct slice octets = slice_str(text_at(given, "octets"));
    struct tm utc = {0};

    if (!octets.len && at(given, "message"))
        octets = vector_file(text_at(given, "message"));
    MUST(strptime(text_at(given, "received"), "%Y-%m-%dT%H:%M:%SZ", &utc));
    f->now_ms = timegm(&utc) * SECOND_MS - HOUR_MS / 4;
    f->mtcu.converts_latin1 = !json_is_false(at(given, "policy/latin-1"));
    f->mtcu.splits = !json_is_false(at(given, "policy/split"));
    f->mtcu.is_extended = at(given, "extended-service") ? only_one : NULL;
    for (size_t i = 0; i < json_array_size(at(given, "subjects")); i++)
        pass_subject(f, json_array_get(at(given, "subjects"), i));
    if (strcmp(text_at(given, "subjects/0/recipients/1/reported"), "non-delivery") == 0)
        assert_int_equal(from_line(f, octets).apdu_count, 1);
    f->now_ms += HOUR_MS / 4;
    return octets.len ? from_line(f, octets) : to_aftn(f, object_write(given));
}

/* A message is expected as the name of a file, or by some of its parts. */
static json_t *message_json(const struct aftn_message *m, size_t i, json_t *expected)
{
    const struct slice octets = written(*m, (unsigned)i + 1);

    if (json_is_string(expected) && slice_eq(octets, vector_file(json_string_value(expected))))
        return json_incref(expected);
    return json_pack("{s:s, s:s, s:s, s:s}", "priority", arena_str(&arena, m->priority), "to",
                     arena_str(&arena, m->addressees[0]), "optional",
                     arena_str(&arena, m->optional_data), "text", arena_str(&arena, m->text));
}

static bool holds(const char *title, json_t *given, json_t *expected)
{
    const struct mtcu_result r = convert(given);
    json_t *got = json_pack("{s:[], s:[], s:[], s:[]}", "amhs", "reports", "aftn", "operator");
    bool is_right;

    json_object_update_missing_new(expected, json_deep_copy(got));
    json_object_del(expected, "next-identification");
    for (size_t i = 0; i < r.apdu_count; i++)
        json_array_append_new(at(got, at(given, "message") ? "amhs" : "reports"),
                              object_read(r.apdus[i]));
    for (size_t i = 0; i < r.message_count; i++)
        json_array_append_new(
            at(got, "aftn"),
            message_json(&r.messages[i], i, json_array_get(at(expected, "aftn"), i)));
    for (size_t i = 0; i < r.case_count; i++) {
        json_t *wording = json_array_get(at(expected, "operator"), i); /* which is free */

        json_array_append_new(at(got, "operator"),
                              json_is_string(wording)
                                  ? json_incref(wording)
                                  : json_pack("{s:s}", "kind", r.cases[i].name));
    }
    is_right = object_matches(expected, got);
    if (!is_right) {
        fprintf(stderr, "\n%s: %s\n", title, r.action);
        json_dumpf(got, stderr, 0);
    }
    json_decref(got);
    return is_right;
}

static void the_vectors_hold(void **state)
{
    static const char of_the_channel[] = "a23 a24 a29 a30 a31 a36";
    size_t failed = 0, tried = 0;
    glob_t files;

    (void)state;
    MUST(!glob(arena_printf(&arena, "%s/[am]*.json", vectors), 0, NULL, &files));
    for (size_t i = 0; i < files.gl_pathc; i++) {
        const char *name = files.gl_pathv[i] + strlen(vectors) + 1;
        json_t *v = load(name);

        if (strcmp(name, "a25-gap.json") == 0) /* The channel asks for what is missing. */
            json_array_clear(at(v, "expected/aftn"));
        if (!slice_find(slice_str(of_the_channel), slice_make(name, 3))) {
            failed += !holds(name, at(v, "given"), at(v, "expected"));
            tried++;
        }
        json_decref(v);
        fixture_clear();
    }
    globfree(&files);
    assert_int_equal(failed, 0);
    assert_true(tried >= 58);
}

static void the_rules_behind_them_hold(void **state)
{
    json_t *rules = load("../../unit/mtcu/rules.json"), *rule, *value;
    size_t failed = 0;
    const char *path;

    (void)state;
    for (size_t i = 0; (rule = json_array_get(rules, i)); i++) {
        json_t *v = load(arena_printf(&arena, "%s.json", text_at(rule, "like")));

        json_object_foreach(at(rule, "change"), path, value)
        {
            char *parent = arena_printf(&arena, "given/%s", path), *last = strrchr(parent, '/');

            MUST(last);
            *last = '\0';
            MUST(!json_object_set(at(v, parent), last + 1, value));
        }
        failed += !holds(text_at(rule, "title"), at(v, "given"), at(rule, "expected"));
        json_decref(v);
        fixture_clear();
    }
    json_decref(rules);
    assert_int_equal(failed, 0);
}

/* ---- two gateways ---------------------------------------------------------------------------- */

static unsigned seed;

static unsigned below(unsigned limit)
{
    return (unsigned)rand_r(&seed) % limit;
}

/* None of the forbidden sequences can be made of these characters. */
static const char *random_line(unsigned most)
{
    static const char allowed[] = "ABCDEFGHIJKLMOPRSTUWXY0123456789   -?().'=/+";
    char *line = arena_alloc(&arena, most + 1);

    for (unsigned len = below(4) ? below(most + 1) : below(2) * most; len > 0; len--)
        line[len - 1] = allowed[below(sizeof(allowed) - 1)];
    return line;
}

static struct slice random_address(void)
{
    static const char *const beginnings[] = {"AAAAMHA", "ABNAZTZ", "ACAAMHA", "BAABFTA",
                                             "BAQQXMT", "AAAATWR", "BAAAOPS"};

    return slice_str(arena_printf(&arena, "%s%c", beginnings[below(7)], 'V' + (int)below(5)));
}

static struct aftn_message random_message(void)
{
    static const char *const ends[] = {"\r\n", "\r\n", "\r\n", "\n"};
    const struct ats_priority_row *priority = &ats_priorities[1 + below(ATS_SS)];
    struct slice *to = arena_array(&arena, AFTN_ADDRESSEES, sizeof(*to));
    struct aftn_message m = {.priority = slice_str(priority->indicator), .addressees = to};
    const unsigned minute = below(10) ? below(24 * 60) : 24 * 60;
    const char *text = random_line(AFTN_LINE);

    m.filing_time =
        slice_str(arena_printf(&arena, "%02u%02u%02u", 1 + below(31), minute / 60, minute % 60));
    m.originator = random_address();
    m.optional_data =
        slice_trim(slice_str(random_line((unsigned)priority->optional_data_max)), " ");
    for (unsigned n = 1 + below(AFTN_ADDRESSEES); n > 0; n--)
        to[m.addressee_count++] = random_address();
    for (unsigned n = below(25); n > 0; n--)
        text = arena_printf(&arena, "%s%s%s", text, ends[n % 4], random_line(AFTN_LINE));
    m.text = slice_str(text);
    return m;
}

static bool everybody(void *ctx, const char *addressee)
{
    (void)ctx;
    (void)addressee;
    return true;
}

static void assert_mta_sees(struct slice apdu, struct slice priority, struct slice filing_time)
{
    uint8_t excerpt[IPM_EXCERPT_MAX];
    struct mts_apdu a;
    struct ats ats;

    MUST(!mts_apdu_decode(apdu, &arena, &a, NULL));
    ats = ats_peek(slice_make(excerpt, ipm_excerpt(a.message.content, excerpt)));
    assert_int_equal(ats.priority, ats_priority_find(priority));
    assert_memory_equal(ats.filing_time, filing_time.p, ATS_TIME);
}

static void only_a_text_from_swim_gets_carriage_returns(void **state)
{
    struct aftn_message m;
    struct mtcu_result r;

    (void)state;
    seed = 0;
    m = random_message();
    m.text = SLICE_LIT("ONE\n\nTWO\nTHREE");
    r = from_line(fixture_new(), written(m, 1));
    r = to_aftn(fixture_new(), r.apdus[0]);
    assert_int_equal(r.message_count, 1);
    assert_true(slice_eq(r.messages[0].text, m.text));

    const struct mtcu_arrival from_swim = {NOW_MS, "0123456789ab", NULL};

    m.text = SLICE_LIT("ONE\n\nTWO\nTHREE\n");
    assert_int_equal(aftn_read(written(m, 1), &arena, &m), AFTN_WHOLE);
    assert_int_equal(mtcu_to_amhs(&fixture_new()->mtcu, &m, from_swim, &arena, &r), X4_OK);
    r = to_aftn(fixture_new(), r.apdus[0]);
    assert_int_equal(r.message_count, 1);
    assert_true(slice_eq(r.messages[0].text, SLICE_LIT("ONE\r\n\r\nTWO\r\nTHREE")));
    fixture_clear();
}

static void a_message_through_two_gateways_is_unchanged(void **state)
{
    (void)state;
    for (unsigned run = 0; run < 200; run++, fixture_clear()) {
        struct fixture *first = fixture_new();
        struct aftn_message m;
        struct mtcu_result r;

        seed = run;
        m = random_message();
        first->mtcu.is_extended = run % 2 ? everybody : NULL;
        first->mtcu.own.mta_name = slice_str(run % 3 ? "G2" : "gateway.of.a.centre.example");
        r = from_line(first, written(m, 1));
        assert_int_equal(r.apdu_count, 1);
        assert_mta_sees(r.apdus[0], m.priority, m.filing_time);
        r = to_aftn(fixture_new(), r.apdus[0]);
        if (r.message_count != 1 || !slice_eq(written(r.messages[0], 1), written(m, 1)))
            fail_msg("seed %u: %s", run, r.action);
    }
}

static void the_mta_sees_a_header_in_general_text(void **state)
{
    json_t *v = load("m29-latin1.json");

    (void)state;
    assert_mta_sees(object_write(at(v, "given")), SLICE_LIT("FF"), SLICE_LIT("181030"));
    json_decref(v);
}

/* Returns the round in which a message that both worlds send back is stopped, or 0. */
static unsigned rounds_of_loop(int64_t round_ms, bool comes_back)
{
    struct fixture *f = fixture_new();

    for (unsigned round = 1; round < 8; round++, f->now_ms += round_ms) {
        struct mtcu_result r = from_line(f, vector_file("a01-plan.aftn"));

        if (comes_back && !r.is_refused)
            r = to_aftn(f, r.apdus[0]);
        if (r.is_refused) {
            assert_true(!r.message_count && r.case_count == 1 && r.cases->kind == MTCU_LOOP &&
                        r.cases->is_alarm);
            return round;
        }
    }
    return 0;
}

static void only_a_loop_is_stopped(void **state)
{
    (void)state;
    assert_int_equal(rounds_of_loop(SECOND_MS, true), 3);
    assert_int_equal(rounds_of_loop(SECOND_MS, false), 0);
    assert_int_equal(rounds_of_loop(HOUR_MS / 10, true), 0);
}

static struct slice object_of(const char *vector)
{
    json_t *v = load(vector);
    const struct slice apdu = object_write(at(v, "given"));

    json_decref(v);
    return apdu;
}

/* Nothing goes to the AFTN by itself, but the operator is offered this text. */
static void expect_proposal(struct mtcu_result r, enum mtcu_case_kind kind, const char *text)
{
    MUST(!r.message_count && r.case_count == 1 && r.cases->answer);
    assert_int_equal(r.cases->kind, kind);
    assert_string_equal(arena_str(&arena, r.cases->answer->addressees[0]), "BAAAFTAA");
    assert_string_equal(arena_str(&arena, r.cases->answer->text), text);
}

static void distress_for_the_gateway_itself_goes_to_the_operator(void **state)
{
    const struct mtcu_result r = from_line(
        fixture_new(), SLICE_LIT("\1BIA0001\r\nSS IUTAYFYG\r\n181030 BAAAFTAA\r\n\2HELP\r\n\v\3"));

    (void)state;
    expect_proposal(r, MTCU_FOR_OPERATOR, "R 181030 BAAAFTAA");
    assert_true(r.cases->is_alarm && !r.apdu_count);
}

static void an_answer_that_a_silent_gateway_may_know_goes_to_the_operator(void **state)
{
    struct fixture *f = fixture_new();
    struct mtcu_result r;

    (void)state;
    f->mtcu.silent_sibling = "G2";
    expect_proposal(to_aftn(f, object_of("m30-receipt.json")), MTCU_SIBLING_SILENT,
                    "R DDHHMM BAAAFTAA");
    r = to_aftn(f, object_of("m33-other-report.json"));
    MUST(r.case_count == 1 && r.missed_key);
    assert_int_equal(r.cases->kind, MTCU_SIBLING_SILENT);
    assert_string_equal(r.cases->address, "AAAAMHZZ");
}

static void a_rejection_is_reported_for_those_who_were_not_taken(void **state)
{
    const struct slice octets = object_of("m01-plain.json");
    struct fixture *f = fixture_new();
    struct mtcu_rejection rejection = {NOW_MS, slice_str(to_aftn(f, octets).origin),
                                       SLICE_LIT("BAAAFTAA")};
    const struct mts_reported_recipient *reported;
    struct mts_apdu message, report;
    struct mtcu_result r;

    (void)state;
    MUST(!mts_apdu_decode(octets, &arena, &message, NULL));
    MUST(!mtcu_report_rejection(&f->mtcu, &message, rejection, &arena, &r));
    assert_int_equal(r.apdu_count, 0);

    rejection.taken = SLICE_LIT("");
    MUST(!mtcu_report_rejection(&f->mtcu, &message, rejection, &arena, &r));
    MUST(r.apdu_count == 1 && !mts_apdu_decode(r.apdus[0], &arena, &report, NULL));
    assert_true(
        mts_identifier_equal(&report.report.content.subject, mts_apdu_identifier(&message)));
    reported = report.report.content.recipients.items;
    assert_int_equal(reported->last_trace.report_type.which, MTS_REPORT_NON_DELIVERY);

    MUST(!mtcu_report_rejection(&f->mtcu, &report, rejection, &arena, &r));
    assert_int_equal(r.apdu_count, 0);
}

/* Too little memory must never look like a fault of the message. */
static void a_full_arena_is_an_error(void **state)
{
    struct fixture *f = fixture_new();
    const struct mtcu_arrival arrival = {NOW_MS, "BIA0001", NULL};
    struct aftn_message m;
    struct mts_apdu apdu;

    (void)state;
    MUST(aftn_read(vector_file("a05-distress.aftn"), &arena, &m) == AFTN_WHOLE);
    MUST(!mts_apdu_decode(to_amhs(f, &m).apdus[0], &arena, &apdu, NULL));
    for (size_t room = 0, done = 0; done < 2; room += 48) {
        struct mtcu_result r;
        struct arena small;
        int error;

        arena_init(&small, room);
        error = done ? mtcu_to_amhs(&f->mtcu, &m, arrival, &small, &r)
                     : mtcu_to_aftn(&f->mtcu, &apdu, arrival, &small, &r);
        assert_true(error == X4_ELIMIT || (!error && strcmp(r.action, "converted") == 0));
        done += !error;
        room = error ? room : 0;
        arena_free(&small);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_vectors_hold),
        cmocka_unit_test(the_rules_behind_them_hold),
        cmocka_unit_test(only_a_text_from_swim_gets_carriage_returns),
        cmocka_unit_test(a_message_through_two_gateways_is_unchanged),
        cmocka_unit_test(the_mta_sees_a_header_in_general_text),
        cmocka_unit_test(only_a_loop_is_stopped),
        cmocka_unit_test(a_full_arena_is_an_error),
        cmocka_unit_test(distress_for_the_gateway_itself_goes_to_the_operator),
        cmocka_unit_test(an_answer_that_a_silent_gateway_may_know_goes_to_the_operator),
        cmocka_unit_test(a_rejection_is_reported_for_those_who_were_not_taken),
    };

    fixture_clear();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
