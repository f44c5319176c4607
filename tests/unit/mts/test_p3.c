/* SPDX-License-Identifier: Apache-2.0 */
/* P3's envelopes and controls, against octets that are written from the ASN.1 modules. */
#include "ber_text.h"
#include "p3/controls.h"
#include "p3/delivery.h"
#include "p3/submission.h"

#define ADDRESS(s) "30{ 61{13{'GB'}} 62{13{' '}} a5{80{'" s "'}} }"
#define NAME(s)    "60{" ADDRESS(s) "}"
#define DOMAIN     "63{ 61{13{'GB'}} 62{13{' '}} }"
#define ID         "64{" DOMAIN "16{'m.1'} }"
#define TIME       "{'261118110640Z'}"
#define PASSAGE    "31{ 80" TIME "82{00} }"
#define TRACE      "69{ 30{" DOMAIN PASSAGE "} }"
#define INTERNAL   "30{ 80{26} a2{30{ 30{" DOMAIN "16{'m'}" PASSAGE "} }} }"
#define PRIVATE(s) "30{ 83{2a03} a2{16{'" s "'}} }"
#define CORRELATOR "30{ 80{17} a2{16{'mine'}} }"
#define REDIRECTED "30{ 80{19} a2{30{ 30{ 30{" NAME("Old") "17" TIME "} 0a{00} } }} }"
#define BLIND      "30{ 80{29} a2{30{}} }"
#define FROM_ANN   NAME("Ann") "46{16}"
#define TO_BOB     "a1{ 31{" NAME("Bob") "80{0308} } }"
#define NOW        INT64_C(1795000000000)

static struct arena arena;
static struct buf out;

static int set_up(void **state)
{
    (void)state;
    arena_init(&arena, 1 << 24);
    buf_init(&out, 1 << 20);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    arena_free(&arena);
    buf_free(&out);
    return 0;
}

static void decode(const struct ber_type *type, const char *text, void *value)
{
    assert_int_equal(ber_decode(type, ber_text(&arena, text), &arena, value, NULL, NULL), X4_OK);
}

static void assert_written(const char *text)
{
    const struct slice expected = ber_text(&arena, text);

    assert_int_equal(out.len, expected.len);
    assert_memory_equal(out.p, expected.p, expected.len);
    buf_reset(&out);
}

/* clang-format off */
static const char submitted[] =
    "31{" FROM_ANN "a2{" INTERNAL PRIVATE("all") "30{ 80{15} a2{0a{00}} } 30{ 80{1a} a2{30{}} } }"
    "a1{ 31{" NAME("Bob") "80{0318} a2{" REDIRECTED "} } 31{" NAME("Cy") "80{00} } } }";
static const char stored[] =
    "a0{ 31{" ID FROM_ANN TRACE "a3{" PRIVATE("all") INTERNAL "}"
    "a2{ 31{" NAME("Bob") "80{01} 81{00d0} } 31{" NAME("Cy") "80{02} 81{00a0} } } } }";
static const char submitted_again[] =
    "30{ 31{" FROM_ANN "a2{" PRIVATE("all") "}"
    "a1{ 31{" NAME("Bob") "80{0310} } 31{" NAME("Cy") "80{0300} } } } 04{} }";

static const char to_three[] =
    "a0{ 31{" ID FROM_ANN "65{ 80{0430} a4{06{2a03}} } 48{06c0}" TRACE
    "a3{" CORRELATOR INTERNAL BLIND PRIVATE("all") "}"
    "a2{ 31{" NAME("Bob") "80{01} 81{00a8} a3{" REDIRECTED "} }"
        "31{" NAME("Cy") "80{02} 81{00a8} a3{" PRIVATE("for Cy") "} }"
        "31{" NAME("Blind") "80{03} 81{00a8} a3{" BLIND "} } } } }";
static const char for_bob[] =
    "30{" ID "17{'261118110641Z'} 31{ 80{16}" NAME("Ann") "a1{ 80{0430} a4{06{2a03}} } 82{0640}"
    "a3{" NAME("Cy") "} a4{" ADDRESS("Bob") "} a5{" ADDRESS("Old") "} 87" TIME
    "a9{" PRIVATE("all") REDIRECTED "} } 04{} }";

static const char report[] =
    "a1{ 31{" ID NAME("Ann") TRACE "a1{" INTERNAL "} } 31{" ID TRACE "a3{" CORRELATOR "} a0{"
    "31{ a0{" ADDRESS("Bob") "} 81{01} 82{00c8} a3{ 80" TIME "a1{a0{80" TIME "}} } }"
    "31{ a0{" ADDRESS("Cy") "} 81{02} 82{00c8} a3{ 80" TIME "a1{a1{80{01}}} } } } } }";
static const char report_for_ann[] =
    "31{" ID "a1{" CORRELATOR "} 30{ 31{ a0{" ADDRESS("Cy") "} a1{a1{80{01}}} } } 80{'back'} }";
/* clang-format on */

static void a_user_cannot_write_what_only_mtas_may(void **state)
{
    const struct mts_identity own = {mts_gdi_make("GB", " ", NULL), SLICE_LIT("m")};
    const struct p3_acceptance acceptance = {
        MTS_MESSAGE, &own, {.gdi = own.gdi, .local = SLICE_LIT("m.1")}, NOW};
    struct mts_envelope envelope;
    struct mts_apdu apdu;

    (void)state;
    decode(&ber_type_message_submission_envelope, submitted, &envelope);
    assert_int_equal(p3_submission_store(&envelope, &acceptance, &arena, &out), X4_OK);
    assert_written(stored);
    decode(&ber_type_mts_apdu, stored, &apdu);
    assert_int_equal(p3_submission_prefix(&apdu.message.envelope, 0, &out), X4_OK);
    assert_written(submitted_again);
}

static void wrong_envelopes_get_their_errors(void **state)
{
    static const struct {
        const char *members;
        enum p3_error_code code;
        const char *why;
    } cases[] = {
        {TO_BOB, P3_NO_ERROR, ""},
        {TO_BOB "a2{ 30{ 80{15} 81{0780} a2{0a{00}} } }", P3_NO_ERROR, ""},
        {TO_BOB "a2{ 30{ 80{15} 81{0780} a2{0a{01}} } }", P3_UNSUPPORTED_CRITICAL_FUNCTION,
         "proof-of-submission"},
        {"a1{}", P3_INCONSISTENT_REQUEST, "no recipient"},
        {TO_BOB "47{03}", P3_INCONSISTENT_REQUEST, "priority"},
        {TO_BOB "4a{'12345678901234567'}", P3_INCONSISTENT_REQUEST, "content identifier"},
        {TO_BOB "80{'soon'}", P3_INCONSISTENT_REQUEST, "deferred"},
        {TO_BOB "a2{ 30{ 80{05} a2{17{'never'}} } }", P3_INCONSISTENT_REQUEST, "latest"},
        {"a1{ 31{" NAME("Bob") "80{00} a2{ 30{ 80{02} a2{60{30{}}} } } } }",
         P3_RECIPIENT_IMPROPERLY_SPECIFIED, "no O/R address (recipient 1)"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct mts_envelope envelope;
        struct p3_refusal refusal;

        decode(&ber_type_message_submission_envelope,
               arena_printf(&arena, "31{" FROM_ANN "%s}", cases[i].members), &envelope);
        assert_int_equal(p3_submission_check(&envelope, NOW, &arena, &refusal), X4_OK);
        if (refusal.code != cases[i].code || !strstr(refusal.why, cases[i].why))
            fail_msg("%s: %d, %s", cases[i].members, refusal.code, refusal.why);
    }
    assert_true(p3_has_submission_options(ber_text(&arena, "30{ 31{} a4{31{a0{02{02}}}} }")));
    assert_false(p3_has_submission_options(ber_text(&arena, "30{ 31{} a4{31{}} }")));
}

static void a_recipient_sees_only_what_is_his(void **state)
{
    struct p3_message_delivery delivery;
    struct mts_apdu apdu;

    (void)state;
    decode(&ber_type_mts_apdu, to_three, &apdu);
    assert_int_equal(p3_message_envelope(&apdu.message.envelope, 0, NOW + 1000, &arena, &delivery),
                     X4_OK);
    assert_int_equal(p3_message_delivery_prefix(&delivery, 0, &out), X4_OK);
    assert_written(for_bob);
    assert_int_equal(p3_message_envelope(&apdu.message.envelope, 3, NOW, &arena, &delivery),
                     X4_EINVAL);
}

static void a_report_has_only_the_lines_that_the_user_asked_for(void **state)
{
    struct mts_report_content delivery;
    struct mts_apdu apdu;

    (void)state;
    decode(&ber_type_mts_apdu, report, &apdu);
    assert_int_equal(p3_report_envelope(&apdu.report, &arena, &delivery), X4_OK);
    assert_int_equal(p3_report_delivery_prefix(&delivery, 4, &out), X4_OK);
    buf_text(&out, "back");
    assert_written(report_for_ann);
}

static void collect(void *to, struct slice octets)
{
    buf_slice(to, octets);
}

static void a_content_in_segments_is_cut_out_from_between_the_members(void **state)
{
    const struct slice argument =
        ber_text(&arena, "3180" ID "a080 04{'a'} 04{'bc'} 0000 46{16} 0000");
    struct p1_in_result result;
    struct p1_in in;

    (void)state;
    p3_delivery_split(&in, MTS_REPORT, collect, &out);
    for (size_t i = 0; i < argument.len; i++)
        p1_in_put(&in, slice_sub(argument, i, 1));
    assert_int_equal(p1_in_finish(&in, &result), X4_OK);
    buf_slice(&out, result.stored);
    assert_written("'abc' 31{" ID "46{16} }");
    p1_in_free(&in);
}

static void the_result_of_a_control_says_what_it_holds_back(void **state)
{
    static const char *const cases[][2] = {
        {"31{ 81{0640} 82{10} 47{00} a4{46{16}} 65{ 80{0430} a4{06{2a03}} } }", "31{}"},
        {"31{ 47{01} }", "31{}"},
        {"31{ 81{0680} }", "31{ 80{0640} }"},
        {"31{ 82{0f} 47{02} }", "31{ 80{0640} 81{06c0} }"},
        {"31{ a4{ 46{02} 06{2a03} } }", "31{ 80{0640} a2{46{16}} }"},
        {"31{ 65{80{0520}} }", "31{ 80{0640} 65{ 80{0410} a4{06{2a03}} } }"},
    };
    struct mts_apdu apdu;

    (void)state;
    decode(&ber_type_mts_apdu, to_three, &apdu);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct p3_held held = {.operations = 0};
        struct p3_controls controls;

        decode(&ber_type_controls, cases[i][0], &controls);
        for (int twice = 0; twice < 2; twice++)
            assert_int_equal(p3_controls_permit(&controls, &apdu, 16, &held),
                             strcmp(cases[i][1], "31{}") == 0);
        assert_int_equal(p3_put_waiting(&held, &arena, &out), X4_OK);
        assert_written(cases[i][1]);
    }
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_user_cannot_write_what_only_mtas_may),
        TEST(wrong_envelopes_get_their_errors),
        TEST(a_recipient_sees_only_what_is_his),
        TEST(a_report_has_only_the_lines_that_the_user_asked_for),
        TEST(a_content_in_segments_is_cut_out_from_between_the_members),
        TEST(the_result_of_a_control_says_what_it_holds_back),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
