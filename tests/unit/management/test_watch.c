/* SPDX-License-Identifier: Apache-2.0 */
/* Attention, pauses and series over hours and days of virtual time. */
#include "../connector/robot.h"
#include "../mta/cached.h"
#include "management/control.h"
#include "management/monitor/series.h"
#include "mta/core/notes.h"
#include "mta/core/state.h"
#include "reply.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE };
#define MIDNIGHT INT64_C(1795046400000)

static struct pair *p;
static struct control *control;
static json_t *answer;
static unsigned notes, steps;

static unsigned clock_notes; /* The time is saved regularly, even if nothing happens. */

void __real_store_put_note(struct store_txn *txn, const struct store_note *note);
void __wrap_store_put_note(struct store_txn *txn, const struct store_note *note);
bool __real_mta_item_scan_step(const struct mta *mta, struct mta_item_scan *walk);
bool __wrap_mta_item_scan_step(const struct mta *mta, struct mta_item_scan *walk);

void __wrap_store_put_note(struct store_txn *txn, const struct store_note *note)
{
    if (slice_eq(note->topic, SLICE_LIT("clock")))
        clock_notes++;
    else
        notes++;
    __real_store_put_note(txn, note);
}

bool __wrap_mta_item_scan_step(const struct mta *mta, struct mta_item_scan *walk)
{
    steps++;
    return __real_mta_item_scan_step(mta, walk);
}

static void watch(void)
{
    control = control_new(
        &(struct control_params){p->a.mta, p->a.connectors, "1", "a", "memory", MIDNIGHT});
    assert_int_equal(control_watch(control), X4_OK);
    pair_settle(p);
}

static void start(const char *connector, const char *server)
{
    p = pair_new(
        &(struct pair_options){.a_connector = connector, .a_server = server, .wall_ms = MIDNIGHT});
    notes = steps = 0;
    watch();
}

static int end(void **state)
{
    (void)state;
    control_free(&control);
    pair_free(&p);
    json_decref(answer);
    answer = NULL;
    return 0;
}

static void answered(void *ctx, int error, json_t *body, const char *text)
{
    (void)ctx;
    if (error)
        fail_msg("%s", text);
    json_decref(answer);
    answer = json_incref(body);
}

/* given: parameters or body. */
static json_t *ask(admin_call_fn *call, json_t *given)
{
    const struct admin_query query = {
        .object = directory_find(p->a.directory, p->a.connector), .params = given, .body = given};

    call(control, &query, sim_reply_new(&(struct admin_reply){.done = answered}));
    json_decref(given);
    pair_settle(p);
    return answer;
}

static void submit(int count, enum mts_priority priority)
{
    while (count-- > 0)
        site_send(&p->a, &(struct parcel){.octets = 10, .priority = priority});
    pair_settle(p);
}

static void assert_attention(const char *expected)
{
    const json_t *list = ask(control_backend.attention, NULL);
    struct buf text;

    buf_init(&text, 1024);
    for (size_t i = 0; i < json_array_size(list); i++) {
        const char *level, *rule;
        int count;

        assert_int_equal(json_unpack(json_array_get(list, i), "{s:s, s:s, s:i}", "level", &level,
                                     "rule", &rule, "count", &count),
                         0);
        buf_printf(&text, "%s%s %s %d", i ? ", " : "", level, rule, count);
    }
    assert_string_equal(buf_cstr(&text), expected);
    buf_free(&text);
}

static void test_failing_transfers_are_told_and_return_nothing(void **state)
{
    struct robot r;

    (void)state;
    start("remote-hosts: [10.0.0.9], late-normal: 0", "");
    robot_init(&r, p->net, "10.0.0.9", "PARIS");
    r.longest = 2000;
    site_send(&p->a, &(struct parcel){.octets = 5000});
    pair_advance(p, SECOND / 2);
    assert_attention("");
    pair_advance(p, 2 * SECOND);
    assert_attention("look transfers-fail 1");
    pair_advance(p, 15 * MINUTE);
    submit(1, MTS_NORMAL);
    pair_advance(p, 10 * SECOND);
    assert_int_equal(r.received, 1);
    assert_attention("late transfers-fail 1");
    r.longest = 1;
    submit(2, MTS_NORMAL);
    pair_advance(p, 3 * HOUR);
    assert_attention("stopped transfers-fail 3");
    r.longest = 0;
    pair_advance(p, 15 * MINUTE);
    assert_attention("");
    assert_int_equal(r.received, 4);
    assert_int_equal(site_reports(&p->a), 0);
    robot_free(&r);
}

static void test_failing_transfers_outlast_their_mail_until_one_passes(void **state)
{
    struct robot r;

    (void)state;
    start("remote-hosts: [10.0.0.9], late-normal: 0", "message-timeout-normal: 60");
    robot_init(&r, p->net, "10.0.0.9", "PARIS");
    r.longest = 1;
    submit(2, MTS_NORMAL);
    pair_advance(p, 30 * MINUTE);
    assert_attention("stopped transfers-fail 2");
    pair_advance(p, 2 * HOUR);
    assert_attention("look cannot-send 21");
    assert_false(mta_find_queue(p->a.mta, p->a.connector)->on_probation);
    r.longest = 0;
    submit(1, MTS_NORMAL);
    pair_advance(p, 2 * SECOND);
    assert_attention("solved cannot-send 21");
    robot_free(&r);
}

static void miss_a_collection(void)
{
    site_send(&p->b, &(struct parcel){.octets = 10});
    pair_advance(p, 10 * MINUTE);
}

static void test_mail_is_late_by_its_priority_and_fades_when_sent(void **state)
{
    (void)state;
    start("schedule: remote-initiated, two-way-alternate: true, collect-alarm: 1, late-non-urgent: "
          "40",
          "message-timeout-urgent: 50");
    miss_a_collection();
    submit(2, MTS_URGENT);
    submit(3, MTS_NORMAL);
    submit(4, MTS_NON_URGENT);
    pair_advance(p, 5 * MINUTE - SECOND);
    assert_attention("");
    submit(1, MTS_URGENT);
    pair_advance(p, 2 * SECOND);
    assert_attention("late late-urgent 2");
    pair_advance(p, 25 * MINUTE);
    assert_attention("late late-urgent 3, late late-normal 3");
    pair_advance(p, 15 * MINUTE);
    assert_attention(
        "late late-urgent 3, late expiring 2, late late-normal 3, late late-non-urgent 4");
    site_change(&p->a, "{\"schedule\": \"always\"}");
    pair_advance(p, SECOND);
    assert_attention(
        "solved late-urgent 3, solved late-normal 3, solved late-non-urgent 4, solved expiring 2");
    pair_advance(p, MINUTE);
    assert_attention("");
    assert_int_equal(site_events(&p->a, EVENT_ATTENTION), 4);
    assert_int_equal(site_events(&p->a, EVENT_ATTENTION_SOLVED), 4);
}

static void test_failing_collection_needs_attention_without_mail(void **state)
{
    (void)state;
    start("collect: always, two-way-alternate: true", ""); /* the peer allows only monologue */
    pair_advance(p, MINUTE);
    assert_attention("stopped cannot-collect 0");
}

static void test_held_mail_is_not_late_but_not_forgotten(void **state)
{
    const struct mta_item *item;

    (void)state;
    start("enabled: false", "");
    submit(1, MTS_URGENT);
    assert_attention("look closed 1");
    item = mta_queue_first(mta_find_queue(p->a.mta, p->a.connector), MTA_RANK_URGENT);
    assert_int_equal(mta_hold(p->a.mta, cached(p->a.mta, item->id), (struct mta_done){.fn = NULL}),
                     X4_OK);
    pair_advance(p, HOUR - SECOND);
    assert_attention("");
    pair_advance(p, 2 * SECOND);
    assert_attention("look held 1");
}

static void test_asking_more_often_does_not_count_a_long_queue_faster(void **state)
{
    (void)state;
    start("schedule: remote-initiated, two-way-alternate: true, collect-alarm: 1", "");
    miss_a_collection();
    submit(4200, MTS_URGENT);
    pair_advance(p, 5 * MINUTE + SECOND);
    steps = 0;
    for (int i = 0; i < 50; i++)
        ask(control_backend.attention, NULL);
    assert_in_range(steps, 1, 32);
    pair_advance(p, SECOND);
    assert_attention("late backlog 4200, late late-urgent 4200");
}

static void test_a_pause_lets_urgent_mail_pass_and_ends_by_itself(void **state)
{
    (void)state;
    start("", "");
    ask(control_backend.pause, json_pack("{s:I}", "until-ms", (json_int_t)MIDNIGHT + HOUR + 500));
    submit(3, MTS_NORMAL);
    assert_int_equal(site_associations(&p->a), 0);
    submit(2, MTS_URGENT);
    pair_advance(p, HOUR);
    assert_int_equal(site_messages(&p->b), 2);
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->b), 5);
}

static void plan_maintenance(int from, int until)
{
    ask(control_backend.pause, json_pack("{s:I, s:I}", "from-ms", (json_int_t)MIDNIGHT + from,
                                         "until-ms", (json_int_t)MIDNIGHT + until));
}

static void test_a_window_begins_and_ends_by_itself_and_is_quiet(void **state)
{
    (void)state;
    start("two-way-alternate: true, late-normal: 5, late-urgent: 5", "");
    site_change(&p->b, "{\"two-way-alternate\": true}");
    site_change(&p->a, "{\"collect\": \"always\"}");
    plan_maintenance(10 * MINUTE, 2 * HOUR);
    submit(1, MTS_NORMAL);
    pair_advance(p, 10 * MINUTE);
    assert_int_equal(site_messages(&p->b), 1);
    const uint64_t calls = sim_calls(p->net);

    submit(2, MTS_NORMAL);
    pair_advance(p, HOUR);
    assert_attention("");
    submit(1, MTS_URGENT);
    pair_advance(p, 49 * MINUTE);
    assert_attention("");
    assert_int_equal(sim_calls(p->net), calls);
    assert_int_equal(site_messages(&p->b), 1);
    pair_advance(p, MINUTE + SECOND);
    assert_int_equal(site_messages(&p->b), 4);
}

static void test_an_old_password_ends_by_itself_after_a_warning(void **state)
{
    (void)state;
    start("new-remote-mta-password: fresh, old-password-until: '2026-11-22 01:00'", "");
    assert_attention("");
    pair_advance(p, 54 * HOUR); /* The rotation lasts 73 hours. */
    assert_attention("");
    control_free(&control);
    watch();
    pair_advance(p, HOUR);
    assert_attention("soon password 1");
    for (int i = 0; i < 2; i++) {
        submit(1, MTS_NORMAL);
        site_send(&p->b, &(struct parcel){.octets = 10});
        pair_advance(p, i ? MINUTE : 18 * HOUR);
        assert_int_equal(site_messages(&p->a), 1);
        assert_int_equal(site_messages(&p->b), 1);
    }
}

static void test_a_full_pause_only_receives(void **state)
{
    (void)state;
    start("two-way-alternate: true", "");
    site_change(&p->b, "{\"two-way-alternate\": true}");
    ask(control_backend.pause, json_pack("{s:b}", "urgent-passes", false));
    submit(1, MTS_URGENT);
    site_send(&p->b, &(struct parcel){.octets = 10});
    pair_advance(p, MINUTE);
    assert_int_equal(site_messages(&p->a), 1);
    assert_int_equal(site_messages(&p->b), 0);
    ask(control_backend.resume_connector, NULL);
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->b), 1);
}

static void assert_series(const char *name, int points, const char *expected)
{
    const json_t *all =
        ask(control_backend.series, json_pack("{s:s, s:I, s:i}", "connector", p->a.connector,
                                              "from", (json_int_t)MIDNIGHT, "points", points));
    const json_t *level = json_object_get(json_object_get(all, "levels"), name);
    char *text = json_dumps(level ? level : json_object_get(json_object_get(all, "counts"), name),
                            JSON_COMPACT);

    assert_string_equal(text, expected);
    conf_json_text_free(text);
}

static void test_series_add_up_over_hours_and_days(void **state)
{
    (void)state;
    start("enabled: false", "");
    pair_advance(p, 31 * SECOND);
    submit(4, MTS_NORMAL);
    pair_advance(p, 90 * SECOND);
    site_change(&p->a, "{\"enabled\": true}");
    pair_advance(p, 20 * SECOND);
    assert_series("queued", 4, "{\"min\":[0,4,0],\"max\":[4,4,0],\"mean\":[2,4,0]}");
    assert_series("sent", 4, "[0,0,4]");
    pair_advance(p, 2 * HOUR);
    submit(3, MTS_NORMAL);
    pair_advance(p, 2 * MINUTE);
    assert_series("sent", 14, "[4,0,0,0,0,0,0,0,0,0,0,0,3]"); /* by minute */
    assert_series("sent", 4, "[4,0,3]");                      /* by hour */
    pair_advance(p, 23 * HOUR);
    submit(1, MTS_NORMAL);
    assert_series("sent", 3, "[7,1]");
}

/* "step: second=count ..." of what was sent in the last hour; seconds since midnight. */
static void assert_last_hour(const char *expected)
{
    json_int_t from = mta_wall(p->a.mta) - HOUR, step;
    json_t *sent;
    struct buf text;

    ask(control_backend.series, json_pack("{s:I, s:i}", "from", from, "points", 361));
    assert_int_equal(json_unpack(answer, "{s:I, s:I, s:{s:o}}", "from-ms", &from, "step-s", &step,
                                 "counts", "sent", &sent),
                     0);
    buf_init(&text, 1024);
    buf_printf(&text, "%lld:", step);
    for (size_t i = 0; i < json_array_size(sent); i++, from += step * SECOND) {
        const json_int_t count = json_integer_value(json_array_get(sent, i));

        if (count)
            buf_printf(&text, " %lld=%lld", (from - MIDNIGHT) / SECOND, count);
    }
    assert_string_equal(buf_cstr(&text), expected);
    buf_free(&text);
}

static void test_the_last_hour_is_by_ten_seconds_unless_that_hides_traffic(void **state)
{
    (void)state;
    start("", "");
    pair_advance(p, 12 * SECOND);
    submit(2, MTS_NORMAL);
    pair_advance(p, 20 * SECOND);
    submit(3, MTS_NORMAL);
    pair_advance(p, 59 * MINUTE);
    assert_last_hour("10: 10=2 30=3");
    pair_advance(p, 21 * MINUTE); /* once round the ring */
    submit(1, MTS_NORMAL);
    pair_advance(p, 2 * MINUTE);
    assert_last_hour("10: 4830=1");
    control_free(&control);
    p->a.mta->counters.sent = 0; /* as after a restart */
    watch();
    assert_last_hour("60: 4800=1");
    pair_advance(p, HOUR + SECOND);
    assert_last_hour("10:");
}

static json_t *traffic_in(const char *month)
{
    ask(control_backend.traffic, json_pack("{s:s*}", "month", month));
    return json_array_get(json_object_get(answer, "partners"), 0);
}

static void test_traffic_is_summed_by_month(void **state)
{
    const int64_t december = MIDNIGHT + INT64_C(12) * 24 * HOUR;
    char key[SERIES_KEY];

    (void)state;
    p = pair_new(&(struct pair_options){.a_connector = "enabled: false",
                                        .wall_ms = december - INT64_C(2) * HOUR});
    watch();
    submit(1, MTS_NORMAL);
    pair_advance(p, 8 * MINUTE);
    site_change(&p->a, "{\"enabled\": true}");
    pair_advance(p, 111 * MINUTE);
    submit(3, MTS_NORMAL);
    pair_advance(p, MINUTE + SECOND);
    submit(2, MTS_NORMAL);
    assert_int_equal(x4_json_int(traffic_in(NULL), "sent"), 2);
    assert_in_range(x4_json_int(traffic_in(NULL), "longest-delay-ms"), 0, SECOND);
    assert_int_equal(x4_json_int(traffic_in("last"), "sent"), 4);
    assert_int_equal(x4_json_int(traffic_in("last"), "longest-delay-ms") / SECOND, 480);
    assert_int_equal(x4_json_int(traffic_in("last"), "peak-messages"), 3);
    assert_string_equal(x4_json_text(traffic_in("2026-11"), "peak-hour"), "2026-11-30T23:00:00Z");
    assert_false(x4_json_flag(traffic_in("last"), "partial"));
    assert_string_equal(x4_json_text(traffic_in("last"), "peak-day"), "2026-11-30");
    assert_int_equal(x4_json_int(traffic_in("last"), "peak-day-messages"), 4);

    /* A row of release 0.3 counts, but does not lower the mean. */
    series_key(SERIES_HOURS, p->a.connector, MIDNIGHT / HOUR / 24, MIDNIGHT, key);
    mta_note_save(p->a.mta, SERIES_TOPIC, slice_str(key), INT64_MAX,
                  json_loads("[[5,10,0,20]]", 0, NULL));
    pair_settle(p);
    assert_int_equal(x4_json_int(traffic_in("last"), "sent"), 24);
    assert_int_equal(x4_json_int(traffic_in("last"), "normal-out"), 4);
    assert_string_equal(x4_json_text(traffic_in("last"), "peak-day"), "2026-11-19");
    assert_int_equal(x4_json_int(answer, "peak-day-messages"), 20);
    assert_int_equal(x4_json_int(traffic_in("last"), "mean-delay-ms") / SECOND, 120);
    assert_true(x4_json_flag(traffic_in("last"), "partial"));
}

static void test_a_silent_partner_is_missed_unless_it_is_closed(void **state)
{
    (void)state;
    start("", "");
    pair_advance(p, HOUR);
    site_change(&p->a, "{\"silence-alarm\": 10}");
    pair_advance(p, 9 * MINUTE);
    assert_attention("");
    submit(1, MTS_NORMAL);
    control_free(&control);
    watch();
    pair_advance(p, 2 * MINUTE);
    assert_attention("look partner-silent 1");
    site_send(&p->b, &(struct parcel){.octets = 10});
    pair_advance(p, 9 * MINUTE);
    assert_attention("");
    site_change(&p->a, "{\"enabled\": false}");
    pair_advance(p, HOUR);
    site_change(&p->a, "{\"enabled\": true}");
    pair_advance(p, 9 * MINUTE);
    assert_attention("");
    pair_advance(p, 2 * MINUTE);
    assert_attention("look partner-silent 1");
    ask(control_backend.pause, json_object());
    assert_attention("solved partner-silent 1");
}

static void test_a_missing_note_does_not_restart_the_silence(void **state)
{
    json_t *stored = json_object();

    (void)state;
    start("silence-alarm: 10", "");
    pair_advance(p, 9 * MINUTE);
    assert_int_equal(mta_notes_read(p->a.store, "silence", stored), X4_OK);
    assert_int_equal(json_object_size(stored), 1);
    JSON_FOR_MEMBER(key, note, stored)
        mta_note_delete(p->a.mta, SLICE_LIT("silence"), slice_str(key));
    json_decref(stored);
    pair_advance(p, 2 * MINUTE);
    assert_attention("look partner-silent 1");
    control_free(&control);
    watch();
    assert_attention("look partner-silent 1");
}

static void test_silence_counts_from_the_end_of_a_maintenance_window(void **state)
{
    (void)state;
    start("", "");
    site_change(&p->a, "{\"silence-alarm\": 10}");
    plan_maintenance(5 * MINUTE, HOUR);
    pair_advance(p, 30 * MINUTE);
    assert_attention("");
    pair_advance(p, 39 * MINUTE);
    assert_attention("");
    pair_advance(p, 2 * MINUTE);
    assert_attention("look partner-silent 1");
}

static void observe(const char *certificate, int64_t ends_ms, const char *peers)
{
    ask(control_backend.observe,
        json_pack("{s:s, s:I, s:o}", "certificate", certificate, "ends-ms", (json_int_t)ends_ms,
                  "peers", json_loads(peers, 0, NULL)));
}

static void test_what_consoles_observe_does_not_end_by_time(void **state)
{
    (void)state;
    start("", "");
    observe("one", MIDNIGHT + INT64_C(21) * 24 * HOUR + SECOND,
            "[{\"name\": \"PARIS\", \"standby\": false, \"missing\": \"refused\"},"
            " {\"name\": \"a\", \"standby\": true, \"missing\": \"refused\"},"
            " {\"name\": \"b\", \"standby\": true, \"ahead-s\": 30}]");
    assert_attention("");
    pair_advance(p, SECOND);
    observe("two", INT64_MAX,
            "[{\"name\": \"PARIS\", \"standby\": false, \"ahead-s\": -31},"
            " {\"name\": \"b\", \"standby\": true, \"missing\": \"refused\"}]");
    assert_attention("soon certificate 1, soon clock 1, look standby 1");
    observe("one", INT64_MIN, "[]");
    observe("two", INT64_MAX, "[]");
    assert_attention("stopped certificate 1, solved clock 1, solved standby 1");
    pair_advance(p, MINUTE);
    assert_attention("stopped certificate 1, soon console-silent 1");
}

static void test_a_new_store_needs_a_backup_after_a_week(void **state)
{
    (void)state;
    start("enabled: false", "");
    pair_advance(p, 167 * HOUR);
    assert_attention("");
    control_free(&control);
    watch();
    pair_advance(p, 2 * HOUR);
    assert_attention("soon backup 1");
}

static void test_a_clock_that_was_ahead_does_not_silence_the_backup_alert(void **state)
{
    (void)state;
    start("enabled: false", "");
    sim_host_clock(p->a.io, INT64_C(365) * 24 * HOUR);
    pair_advance(p, 2 * MINUTE);
    sim_host_clock(p->a.io, 0);
    pair_advance(p, 167 * HOUR);
    assert_attention("");
    control_free(&control);
    watch();
    pair_advance(p, 2 * HOUR);
    assert_attention("soon backup 1");
}

static void report_copy(int alarm_s, const char *failure)
{
    ask(control_backend.report_copy,
        json_pack("{s:i, s:s*}", "alarm", alarm_s, "failure", failure));
}

static void test_only_a_copy_that_keeps_failing_raises_an_alert(void **state)
{
    (void)state;
    start("enabled: false", "");
    report_copy(900, NULL);
    for (int i = 0; i < 2; i++) {
        pair_advance(p, 6 * MINUTE);
        report_copy(900, "no route to host");
        assert_attention("");
    }
    pair_advance(p, 4 * MINUTE);
    assert_attention("look standby-copy 1");
    report_copy(900, "no route to host");
    control_free(&control);
    watch();
    assert_attention("look standby-copy 1");
    report_copy(900, NULL);
    pair_advance(p, 14 * MINUTE);
    assert_attention("");
}

static void test_a_copy_that_no_longer_runs_raises_an_alert(void **state)
{
    (void)state;
    start("enabled: false", "");
    report_copy(900, NULL);
    control_free(&control);
    pair_advance(p, HOUR);
    watch();
    pair_advance(p, 14 * MINUTE);
    assert_attention("");
    pair_advance(p, 2 * MINUTE);
    assert_attention("look standby-copy 1");
    report_copy(0, NULL);
    pair_advance(p, 13 * HOUR);
    assert_attention("");
}

static void test_nothing_is_written_while_nothing_happens(void **state)
{
    (void)state;
    start("enabled: false", "");
    pair_advance(p, 2 * HOUR);
    /* Since when a new store has had no backup, and since when each MTA writes no former keys. */
    assert_int_equal(notes, 1 + 2);
    notes = clock_notes = 0;
    pair_advance(p, 2 * HOUR);
    assert_int_equal(notes, 0);
    assert_int_equal(clock_notes, 2 * 2 * 6); /* two MTAs, every ten minutes */
    submit(1, MTS_NORMAL);
    pair_advance(p, 59 * MINUTE);
    /* The minutes and hours of the MTA and of the connector, and that the alert has escalated */
    assert_int_equal(notes, 5);
    pair_advance(p, 59 * MINUTE);
    assert_int_equal(notes, 9); /* a queue that stands still is stored once an hour */
}

static bool keeps_order(void)
{
    return conf_bool(directory_find(p->a.directory, p->a.connector), "keep-order");
}

static void test_a_connector_into_the_amhs_keeps_order(void **state)
{
    static const char *const ways[] = {
        "{\"address-spaces\": [\"C=FR\", \"c=XX; a=icao\"]}",
        "{\"address-spaces\": [\"/PRMD=X/ADMD=ICAO/C=XX/\"]}",
        "{\"remote-gdi\": {\"country\": \"XX\", \"admd\": \"ICAO\", \"prmd\": \"X\"}}",
    };

    for (size_t i = 0; i < sizeof(ways) / sizeof(*ways); i++) {
        if (i)
            end(state);
        start("", "");
        site_change(&p->a, "{\"address-spaces\": [\"P=ICAO; A=ICAO2; C=XX\"]}");
        assert_false(keeps_order());
        site_change(&p->a, ways[i]);
        assert_true(keeps_order());
        site_change(&p->a, "{\"keep-order\": false}");
        assert_false(keeps_order());
        assert_attention("");
    }
}

static void test_a_pause_holds_for_distress(void **state)
{
    const struct parcel distress = distress_parcel();

    (void)state;
    start("", "");
    ask(control_backend.pause, json_pack("{s:b}", "urgent-passes", false));
    site_send(&p->a, &distress);
    pair_advance(p, MINUTE);
    assert_int_equal(site_queued(&p->a), 1);
    assert_int_equal(sim_calls(p->net), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_teardown(test_mail_is_late_by_its_priority_and_fades_when_sent, end),
        cmocka_unit_test_teardown(test_failing_transfers_are_told_and_return_nothing, end),
        cmocka_unit_test_teardown(test_a_connector_into_the_amhs_keeps_order, end),
        cmocka_unit_test_teardown(test_a_pause_holds_for_distress, end),
        cmocka_unit_test_teardown(test_failing_collection_needs_attention_without_mail, end),
        cmocka_unit_test_teardown(test_held_mail_is_not_late_but_not_forgotten, end),
        cmocka_unit_test_teardown(test_asking_more_often_does_not_count_a_long_queue_faster, end),
        cmocka_unit_test_teardown(test_a_pause_lets_urgent_mail_pass_and_ends_by_itself, end),
        cmocka_unit_test_teardown(test_a_window_begins_and_ends_by_itself_and_is_quiet, end),
        cmocka_unit_test_teardown(test_an_old_password_ends_by_itself_after_a_warning, end),
        cmocka_unit_test_teardown(test_a_full_pause_only_receives, end),
        cmocka_unit_test_teardown(test_series_add_up_over_hours_and_days, end),
        cmocka_unit_test_teardown(test_the_last_hour_is_by_ten_seconds_unless_that_hides_traffic,
                                  end),
        cmocka_unit_test_teardown(test_traffic_is_summed_by_month, end),
        cmocka_unit_test_teardown(test_a_silent_partner_is_missed_unless_it_is_closed, end),
        cmocka_unit_test_teardown(test_a_missing_note_does_not_restart_the_silence, end),
        cmocka_unit_test_teardown(test_silence_counts_from_the_end_of_a_maintenance_window, end),
        cmocka_unit_test_teardown(test_what_consoles_observe_does_not_end_by_time, end),
        cmocka_unit_test_teardown(test_only_a_copy_that_keeps_failing_raises_an_alert, end),
        cmocka_unit_test_teardown(test_a_copy_that_no_longer_runs_raises_an_alert, end),
        cmocka_unit_test_teardown(test_a_new_store_needs_a_backup_after_a_week, end),
        cmocka_unit_test_teardown(test_a_clock_that_was_ahead_does_not_silence_the_backup_alert,
                                  end),
        cmocka_unit_test_teardown(test_nothing_is_written_while_nothing_happens, end),
        cmocka_unit_test_teardown(test_failing_transfers_outlast_their_mail_until_one_passes, end),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
