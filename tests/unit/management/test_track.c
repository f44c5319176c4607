/* SPDX-License-Identifier: Apache-2.0 */
/* The route /v1/track: a message to as many recipients as one can have, and pages. */
#include "management/common/handlers.h"

#include "ask.h"
#include "management/control.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include <cmocka.h>

enum { RECIPIENTS = 30000, IN_ONE_RECORD = 100, SECONDS_MAX = 3 };

static json_t *answer;

static void put_records(struct bench *b, const char *action)
{
    struct store_txn *txn = store_begin(b->store);

    assert_non_null(txn);
    for (int i = 0; i < RECIPIENTS; i += IN_ONE_RECORD) {
        json_t *names = json_array(), *detail;
        char *text;

        for (int k = i; k < i + IN_ONE_RECORD; k++)
            json_array_append_new(names, json_sprintf("/S=User%d/C=DE/", k));
        detail =
            json_pack("{s:s, s:s, s:o}", "kind", "message", "originator", BOB, "recipients", names);
        text = json_dumps(detail, JSON_COMPACT);
        store_put_track(txn, &(struct store_track){.time_ms = bench_now(b),
                                                   .mts_id = SLICE_LIT("[/C=FR/;1]"),
                                                   .action = slice_str(action),
                                                   .detail = slice_str(text)});
        conf_json_text_free(text);
        json_decref(detail);
    }
    store_commit(&txn, NULL, NULL);
    bench_settle(b);
}

static void all_recipients_are_told_of_at_once(void **state)
{
    struct bench *b = *state;
    const struct control_params params = {.mta = b->mta};
    struct control *c = control_new(&params);
    const json_t *recipients;
    clock_t began;

    put_records(b, "transfer-in");
    put_records(b, "transfer-out");
    began = clock();
    ask_with(control_track, c, json_pack("{s:i}", "limit", 10), 0);
    answer = ask_await(b);
    assert_in_range((clock() - began) / CLOCKS_PER_SEC, 0, SECONDS_MAX);
    assert_int_equal(json_array_size(json_object_get(answer, "messages")), 1);
    recipients =
        json_object_get(json_array_get(json_object_get(answer, "messages"), 0), "recipients");
    assert_int_equal(json_array_size(recipients), RECIPIENTS);
    for (size_t i = 0; i < RECIPIENTS; i++)
        assert_string_equal(
            json_string_value(json_object_get(json_array_get(recipients, i), "outcome")), "sent");
    control_free(&c);
}

static void put_arrival(struct bench *b, const char *mts_id, int64_t time_ms, const char *recipient)
{
    struct store_txn *txn = store_begin(b->store);
    char detail[256];

    assert_non_null(txn);
    snprintf(detail, sizeof(detail),
             "{\"kind\": \"message\", \"originator\": \"/S=Ann/C=GB/\", \"recipients\": [\"%s\"]}",
             recipient);
    store_put_track(txn, &(struct store_track){.time_ms = time_ms,
                                               .mts_id = slice_str(mts_id),
                                               .action = SLICE_LIT("transfer-in"),
                                               .detail = slice_str(detail)});
    store_commit(&txn, NULL, NULL);
    bench_settle(b);
}

/* The identifiers of an answer, "3 2 ", each with the number of its recipients when it has more
 * than one: "3 2(2) ". */
static const char *search(struct bench *b, struct control *c, json_t *filter, int64_t *next)
{
    static char text[256];
    size_t i;
    json_t *m;

    ask_with(control_track, c, json_incref(filter), 0);
    answer = ask_await(b);
    *text = '\0';
    json_array_foreach(json_object_get(answer, "messages"), i, m)
    {
        const size_t recipients = json_array_size(json_object_get(m, "recipients"));
        const char *local = strchr(json_string_value(json_object_get(m, "mts-id")), ';') + 1;
        const size_t used = strlen(text);

        snprintf(text + used, sizeof(text) - used, recipients > 1 ? "%.1s(%zu) " : "%.1s ", local,
                 recipients);
    }
    *next = json_integer_value(json_object_get(answer, "next"));
    return text;
}

static void the_newest_are_told_of_first_and_each_once(void **state)
{
    struct bench *b = *state;
    const struct control_params params = {.mta = b->mta};
    struct control *c = control_new(&params);
    json_t *filter = json_pack("{s:i, s:i, s:i}", "since-ms", 10, "until-ms", 50, "limit", 2);
    int64_t next;

    put_arrival(b, "[/C=FR/;0]", 9, "/S=Bob/C=FR/");
    put_arrival(b, "[/C=FR/;1]", 10, "/S=Bob/C=FR/");
    put_arrival(b, "[/C=FR/;2]", 20, "/S=Bob/C=FR/");
    put_arrival(b, "[/C=FR/;3]", 30, "/S=Bob/C=FR/");
    put_arrival(b, "[/C=FR/;2]", 40, "/S=Eva/C=DE/"); /* another copy, for somebody else */
    put_arrival(b, "[/C=FR/;4]", 49, "/S=Bob/C=FR/");
    put_arrival(b, "[/C=FR/;5]", 50, "/S=Bob/C=FR/");
    assert_string_equal(search(b, c, filter, &next), "4 3 ");
    json_object_set_new(filter, "before", json_integer(next));
    assert_string_equal(search(b, c, filter, &next), "2(2) 1 ");
    assert_int_equal(next, 0);
    json_object_del(filter, "before");
    json_object_set_new(filter, "recipient", json_string("S=Eva; C=DE"));
    assert_string_equal(search(b, c, filter, &next), "2(2) ");
    json_object_set_new(filter, "since-ms",
                        json_integer(21)); /* it came earlier, and for Eva later */
    assert_string_equal(search(b, c, filter, &next), "2(2) ");
    json_decref(filter);
    control_free(&c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(all_recipients_are_told_of_at_once, bench_setup,
                                        bench_teardown),
        cmocka_unit_test_setup_teardown(the_newest_are_told_of_first_and_each_once, bench_setup,
                                        bench_teardown),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
