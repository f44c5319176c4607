/* SPDX-License-Identifier: Apache-2.0 */
/* The procedure of a channel under given time, with the vectors that stay within the channel. */
#include "aftn/framer.h"
#include "aftn/procedure.h"
#include "base/units.h"

#include <setjmp.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#define AT(minutes) ((int64_t)20000 * DAY_MS + (int64_t)(minutes)*MINUTE_MS)

static struct aftn_procedure expecting(unsigned number, unsigned digits)
{
    struct aftn_procedure p;

    aftn_procedure_init(
        &p, &(struct aftn_agreement){"BIA", "IBA", digits, AT(20) - AT(0), MINUTE_MS}, AT(601));
    p.in.next = number;
    return p;
}

static void assert_answer(struct aftn_reaction r, const char *expected)
{
    struct buf text;

    buf_init(&text, KIB);
    for (size_t i = 0; i < r.answer_count; i++)
        aftn_service_write(&r.answers[i], &text);
    assert_string_equal(buf_cstr(&text), expected);
    buf_free(&text);
}

static struct aftn_reaction receive(struct aftn_procedure *p, unsigned number, enum aftn_form form,
                                    const char *text, int minute)
{
    const struct aftn_message m = {aftn_procedure_id_in(p, number), .text = slice_str(text)};

    return aftn_procedure_receive(p, &(struct aftn_arrival){form, &m, AT(minute)});
}

static void vectors(void **state)
{
    static const struct {
        const char *file, *answer;
        unsigned expected, next, repeated;
        int minute;
        bool converts, is_in_journal;
    } rows[] = {
        {"a23-missing-asked.aftn", "", 1, 2, 7, 635},
        {"a24-channel-check.aftn", "", 1, 2, 0, 635},
        {"a25-gap.aftn", "SVC QTA MIS BIA0001-0003", 1, 5, 0, 635, true},
        {"a29-end-lost.aftn", "SVC QTA RPT BIA0001", 1, 2, 0, 635},
        {"a30-cancelled.aftn", "", 1, 2, 0, 635},
        {"a31-ack-lost.aftn", "", 2, 2, 0, 635, false, true},
        {"a35-new-day.aftn", "", 815, 2, 0, 1441, true},
        {"a36-check-with-last.aftn", "", 1, 2, 0, 635},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
        struct aftn_procedure p = expecting(rows[i].expected, 4);
        struct aftn_framer framer = {AFTN_IA5};
        struct aftn_message m;
        struct aftn_arrival a = {AFTN_NOISE, &m, AT(rows[i].minute), rows[i].is_in_journal};
        FILE *file = fopen(rows[i].file, "re");
        uint8_t octets[KIB];
        struct slice in = {octets, file ? fread(octets, 1, sizeof(octets), file) : 0};
        struct aftn_reaction r;
        struct arena arena;

        assert_true(file && fclose(file) == 0);
        arena_init(&arena, MIB);
        a.form = (enum aftn_form)aftn_read(aftn_framer_take(&framer, &in), &arena, &m);
        r = aftn_procedure_receive(&p, &a);
        assert_answer(r, rows[i].answer);
        assert_true(r.acknowledge && r.convert == rows[i].converts);
        assert_int_equal(r.trouble, a.form == AFTN_INCOMPLETE ? AFTN_UNREADABLE : AFTN_NO_TROUBLE);
        assert_int_equal(r.repeat.id.number, rows[i].repeated);
        assert_int_equal(p.in.next, rows[i].next);
        arena_free(&arena);
    }
}

static void numbers(void **state)
{
    static const struct {
        unsigned digits, expected, number;
        int minute;
        const char *answer;
    } rows[] = {
        {3, 998, 2, 635, "SVC QTA MIS BIA998-001"},
        {3, 2, 999, 635, "SVC LR BIA999 EXP BIA002"},
        {4, 9999, 1, 635, "SVC QTA MIS BIA9999"},
        {4, 815, 1, 635, "SVC LR BIA0001 EXP BIA0815"},
        {4, 815, 1, 1430, ""},
        {4, 815, 815, 1500, ""},
        {4, 815, 817, 1441, "SVC QTA MIS BIA0815-0816"},
        {4, 815, 3, 1441, "SVC QTA MIS BIA0001-0002"},
        {4, 815, 900, 2000, "SVC QTA MIS BIA0001-0899"},
    };
    struct aftn_procedure p;

    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
        p = expecting(rows[i].expected, rows[i].digits);
        assert_answer(receive(&p, rows[i].number, AFTN_WHOLE, "TEST", rows[i].minute),
                      rows[i].answer);
    }
    p = expecting(815, 4);
    assert_answer(receive(&p, 1, AFTN_WHOLE, "SVC LR IBA0000 LS BIA0816", 1440),
                  "SVC QTA MIS BIA0815-0816");
    for (unsigned n = 0; n < 3; n++) {
        assert_int_equal(aftn_procedure_number(&p, AT(1438 + n)).number, n % 2 + 1);
    }
    assert_int_equal(aftn_procedure_number(&p, AT(1439)).number, 2);
    assert_int_equal(aftn_procedure_number(&p, AT(1440)).number, 3);
}

static void a_gap_long_after_midnight(void **state)
{
    struct aftn_procedure p = expecting(815, 4);
    struct aftn_reaction r = receive(&p, 817, AFTN_WHOLE, "TEST", 1500);

    (void)state;
    assert_answer(r, "SVC QTA MIS BIA0815-0816");
    assert_non_null(r.doubt);
    r = receive(&p, 990, AFTN_WHOLE, "TEST", 1501);
    assert_answer(r, "SVC QTA MIS BIA0818-0989");
    assert_null(r.doubt);
    assert_answer(receive(&p, 2, AFTN_WHOLE, "TEST", 1502), "SVC QTA MIS BIA0001");
    p = expecting(3, 4);
    r = receive(&p, 5, AFTN_WHOLE, "TEST", 1500);
    assert_answer(r, "SVC QTA MIS BIA0001-0004");
    assert_non_null(r.doubt);
}

static void checks_are_sent_and_missed(void **state)
{
    struct aftn_procedure p = expecting(1, 4);

    (void)state;
    receive(&p, 1, AFTN_CHECK, "CH", 600);
    for (int minute = 601; minute < 641; minute++) {
        const struct aftn_reaction r = aftn_procedure_tick(&p, true, AT(minute));

        assert_int_equal(r.send_check, minute % 20 == 0);
        assert_answer(r, minute == 621 ? "SVC MIS CH 1020 LR BIA0001" : "");
    }
}

static void a_flood_of_faults_is_bounded_and_asked_for_later(void **state)
{
    struct aftn_procedure p = expecting(1, 4);
    int entries = 0, cases = 0;

    (void)state;
    for (unsigned n = 1; n < 5000; n++) {
        const struct aftn_reaction r = receive(&p, n, AFTN_BAD_ORIGIN, "", 635);

        entries += r.action != NULL;
        cases += r.trouble != AFTN_NO_TROUBLE;
    }
    assert_true(entries == 101 && cases == 21);
    assert_answer(receive(&p, 5000, AFTN_WHOLE, "TEST", 635), "SVC QTA MIS BIA0102-4999");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(vectors), cmocka_unit_test(numbers),
        cmocka_unit_test(a_gap_long_after_midnight), cmocka_unit_test(checks_are_sent_and_missed),
        cmocka_unit_test(a_flood_of_faults_is_bounded_and_asked_for_later)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
