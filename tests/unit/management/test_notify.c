/* SPDX-License-Identifier: Apache-2.0 */
/* The verdict, and who is notified of what and when, over hours of virtual time. */
#include "../connector/pair.h"
#include "management/attention/notify/notify.h"
#include "management/control.h"
#include "mta/core/notes.h"
#include "reply.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE };

static struct pair *p;
static struct control *control;
static json_t *verdict;

static struct channel {
    struct buf told; /* "state severity; " of each notification that it has taken */
    unsigned attempts;
    bool is_down, is_sending;
} channels[NOTIFY_CHANNELS];

static const char *send_to(void *ctx, struct slice notification)
{
    struct channel *channel = ctx;
    json_t *json;

    assert_false(channel->is_sending);
    channel->attempts++;
    if (channel->is_down)
        return "it is down";
    json = x4_json_parse(notification);
    buf_printf(&channel->told, "%s %s; ", x4_json_text_or(json, "state", ""),
               x4_json_text_or(json, "severity", ""));
    json_decref(json);
    channel->is_sending = true;
    return NULL;
}

static void pass(int ms)
{
    for (; ms > 0; ms -= SECOND) {
        pair_advance(p, SECOND);
        for (size_t i = 0; i < NOTIFY_CHANNELS; i++) {
            if (channels[i].is_sending)
                notify_sent(control, i, NULL);
            channels[i].is_sending = false;
        }
    }
}

static void run(enum alert_severity least, int delay_ms)
{
    const struct notify_params params = {
        least,
        delay_ms,
        {{"command", false, send_to, &channels[0]}, {"webhook", true, send_to, &channels[1]}}};

    control_free(&control);
    control =
        control_new(&(struct control_params){p->a.mta, p->a.connectors, "1", "a", "memory", 0});
    assert_int_equal(control_watch(control), X4_OK);
    assert_int_equal(notify_start(control, &params), X4_OK);
    pair_settle(p);
}

/* One message waits for a connector that is disabled, which is a warning. */
static int begin(void **state)
{
    (void)state;
    p = pair_new(
        &(struct pair_options){.a_connector = "enabled: false, late-normal: 0, open-interval: 10",
                               .a_server = "alert-grace: 0"});
    for (size_t i = 0; i < NOTIFY_CHANNELS; i++) {
        channels[i] = (struct channel){.attempts = 0};
        buf_init(&channels[i].told, 64 * 1024);
    }
    site_send(&p->a, &(struct parcel){.octets = 10});
    pair_settle(p);
    return 0;
}

static int end(void **state)
{
    (void)state;
    control_free(&control);
    pair_free(&p);
    for (size_t i = 0; i < NOTIFY_CHANNELS; i++)
        buf_free(&channels[i].told);
    json_decref(verdict);
    verdict = NULL;
    return 0;
}

static void assert_told_by(size_t channel, const char *expected)
{
    assert_string_equal(buf_cstr(&channels[channel].told), expected);
    buf_reset(&channels[channel].told);
}

static void assert_told(const char *expected)
{
    assert_told_by(0, expected);
    assert_told_by(1, expected);
}

/* The message stays, but no rule holds while it waits for the peer to call. */
static void set_problem(bool is_open)
{
    site_change(&p->a, is_open ? "{\"enabled\": false}"
                               : "{\"enabled\": true, \"schedule\": \"remote-initiated\", "
                                 "\"two-way-alternate\": true}");
}

static void keep_verdict(void *ctx, int error, json_t *body, const char *text)
{
    (void)ctx;
    if (error)
        fail_msg("%s", text);
    json_decref(verdict);
    verdict = json_incref(json_object_get(body, "verdict"));
}

static void assert_verdict(const char *level, const char *text, const char *detail)
{
    control_backend.status(control, &(struct admin_query){.params = NULL},
                           sim_reply_new(&(struct admin_reply){.done = keep_verdict}));
    assert_string_equal(x4_json_text_or(verdict, "level", ""), level);
    assert_non_null(strstr(x4_json_text_or(verdict, "text", ""), text));
    assert_string_equal(x4_json_text_or(verdict, "detail", ""), detail);
}

static void the_verdict_follows_the_mail_and_the_level_chooses_what_is_told(void **state)
{
    (void)state;
    run(ALERT_CRITICAL, 0);
    pass(2 * MINUTE);
    assert_verdict("warning", " is queued", "1 message queued, oldest 2 min.");
    assert_told("");
    site_send(&p->a, &(struct parcel){.octets = 10});
    site_change(&p->a, "{\"enabled\": true, \"remote-port\": 103}");
    pass(MINUTE);
    assert_verdict("critical", " is stopped", "2 messages queued, oldest 3 min.");
    assert_told("open critical; ");
    site_change(&p->a, "{\"remote-port\": 102}");
    pass(MINUTE);
    assert_verdict("ok", "Mail is flowing", "No active alerts.");
    assert_told("ended ok; ");
}

static void what_does_not_last_is_not_told(void **state)
{
    (void)state;
    run(ALERT_WARNING, 30 * SECOND);
    pass(25 * SECOND);
    set_problem(false);
    pass(5 * SECOND);
    set_problem(true);
    pass(25 * SECOND);
    assert_told("");
    pass(10 * SECOND);
    assert_told("open warning; ");
    set_problem(false);
    pass(25 * SECOND);
    set_problem(true);
    pass(10 * MINUTE);
    assert_told("");
    set_problem(false);
    pass(35 * SECOND);
    assert_told("ended ok; ");
}

static void an_outage_that_changes_its_rule_keeps_its_delay(void **state)
{
    (void)state;
    site_change(&p->a, "{\"enabled\": true, \"remote-port\": 103}");
    run(ALERT_WARNING, 30 * SECOND);
    pass(20 * SECOND);
    site_change(&p->a, "{\"enabled\": false}");
    pass(15 * SECOND);
    assert_told("open warning; ");
}

static void a_restart_repeats_nothing_and_forgets_no_end(void **state)
{
    (void)state;
    run(ALERT_WARNING, 0);
    pass(5 * SECOND);
    assert_told("open warning; ");
    run(ALERT_WARNING, 0);
    pass(10 * MINUTE);
    assert_told("");
    control_free(&control);
    set_problem(false);
    run(ALERT_WARNING, 0);
    pass(2 * MINUTE);
    assert_told("");
    pass(2 * MINUTE);
    assert_told("ended ok; ");
    run(ALERT_WARNING, 0);
    pass(10 * MINUTE);
    assert_told("");
    set_problem(true);
    pass(5 * SECOND);
    assert_told("open warning; ");
}

static void start_with_notified_alert(const char *version)
{
    mta_note_save(p->a.mta, SLICE_LIT("notified"), SLICE_LIT("closed:other"), INT64_MAX,
                  json_pack("{s:s*, s:{s:s, s:s, s:s}}", "version", version, "matter", "rule",
                            "closed", "object", p->a.connector, "severity", "warning"));
    pair_settle(p);
    run(ALERT_WARNING, 0);
    pass(10 * MINUTE);
}

static void an_id_that_an_upgrade_has_changed_ends_with_its_fault(void **state)
{
    (void)state;
    start_with_notified_alert(NULL);
    assert_told("open warning; ");
    set_problem(false);
    pass(10 * MINUTE);
    assert_told("ended ok; ");
}

static void another_id_of_the_same_release_ends_on_its_own(void **state)
{
    (void)state;
    start_with_notified_alert("1");
    assert_told("open warning; ended ok; ");
}

static void a_problem_that_comes_and_goes_makes_no_storm(void **state)
{
    const struct buf *told = &channels[0].told;

    (void)state;
    run(ALERT_WARNING, 0);
    for (int i = 1; i <= 150; i++) {
        pass(4 * SECOND);
        set_problem(i % 2);
    }
    pass(2 * MINUTE);
    assert_in_range(channels[0].attempts, 10, 5 + 12);
    assert_true(slice_eq(slice_from(buf_view(told), told->len - 10), SLICE_LIT("ended ok; ")));
}

static void distress_does_not_wait_for_its_turn(void **state)
{
    const struct parcel distress = {
        .content = SLICE_LIT("\xa0\x27\x31\x04\x6b\x02\x13\x00\x30\x1f\xa0\x1d\x31\x00\x16\x19"
                             "\x01PRI: SS\r\nFT: 181030\r\n\x02SO")};

    (void)state;
    run(ALERT_WARNING, 0);
    for (int i = 0; i < 6; i++) {
        pass(4 * SECOND);
        set_problem(i % 2);
    }
    assert_int_equal(channels[0].attempts, 5);
    buf_reset(&channels[0].told);
    site_send(&p->a, &distress);
    pass(4 * SECOND);
    assert_told_by(0, "open critical; ");
}

/* A critical fault, for tests in which the warning about a failing channel is not to be notified.
 */
static void set_outage(bool is_open)
{
    site_change(&p->a,
                is_open ? "{\"enabled\": true, \"remote-port\": 103}" : "{\"remote-port\": 102}");
    if (!is_open)
        return;
    connectors_close(p->a.connectors, p->a.connector);
    pair_settle(p);
    site_send(&p->a, &(struct parcel){.octets = 10});
}

static void only_the_webhook_is_tried_again_and_in_order(void **state)
{
    (void)state;
    channels[0].is_down = channels[1].is_down = true;
    run(ALERT_CRITICAL, 0);
    set_outage(true);
    pass(MINUTE);
    set_outage(false);
    pass(MINUTE);
    assert_int_equal(channels[0].attempts, 2);
    assert_int_equal(channels[1].attempts, 5);
    assert_int_equal(site_events(&p->a, EVENT_NOTIFY_FAILED), 3);
    channels[0].is_down = channels[1].is_down = false;
    pass(3 * MINUTE);
    assert_told_by(0, "");
    assert_told_by(1, "open critical; ended ok; ");
}

static void a_webhook_that_stays_down_is_given_up_and_its_queue_is_bounded(void **state)
{
    (void)state;
    channels[1].is_down = true;
    run(ALERT_CRITICAL, 0);
    set_outage(true);
    pass(HOUR + 10 * MINUTE);
    assert_int_equal(channels[1].attempts, 11);
    assert_int_equal(site_events(&p->a, EVENT_NOTIFY_FAILED), 2);
    for (int i = 0; i < 41; i++) {
        set_outage(i % 2);
        pass(MINUTE);
    }
    channels[1].is_down = false;
    channels[1].attempts = 0;
    pass(20 * MINUTE);
    assert_int_equal(channels[1].attempts, 32);
}

/* ---- the policy, with the default settings --------------------------------------------------- */

#define UNREACHABLE "{\"remote-port\": 103}"
#define REACHABLE   "{\"remote-port\": 102}"

static void start_at_midnight(const char *connector, const char *server)
{
    control_free(&control);
    pair_free(&p);
    p = pair_new(&(struct pair_options){
        .a_connector = connector, .a_server = server, .wall_ms = INT64_C(1795046400000)});
    run(ALERT_WARNING, 30 * SECOND);
}

static void restart(void)
{
    control_free(&control);
    site_restart(&p->a);
    run(ALERT_WARNING, 30 * SECOND);
}

static void each_outage_is_notified_once_and_in_time(void **state)
{
    static const struct {
        const char *connector, *fault, *fix;
        enum mts_priority priority;
        int quiet_ms;
        const char *sent;
    } outages[] = {
        {"", UNREACHABLE, REACHABLE, MTS_NORMAL, 15 * MINUTE, "open critical; "},
        {"", UNREACHABLE, REACHABLE, MTS_URGENT, 5 * MINUTE, "open critical; "},
        {"aftn-routes: [LF], keep-order: true", UNREACHABLE, REACHABLE, MTS_NORMAL, 0,
         "open critical; "},
        {"schedule: 'daily 01:00-18:00'", UNREACHABLE, REACHABLE, MTS_NORMAL, 75 * MINUTE,
         "open critical; "},
        {"schedule: 'daily 00:00-00:20'", UNREACHABLE,
         "{\"remote-port\": 102, \"schedule\": \"always\"}", MTS_NORMAL, 15 * MINUTE,
         "open critical; "},
        {"", "{\"local-mta-name\": \"wrong\"}", "{\"local-mta-name\": null}", MTS_NORMAL, 0,
         "open critical; "},
        {"", "{\"enabled\": false}", "{\"enabled\": true}", MTS_NORMAL, 15 * MINUTE,
         "open warning; "},
        {"two-way-alternate: true, collect-alarm: 60", "{\"schedule\": \"remote-initiated\"}",
         "{\"schedule\": \"always\"}", MTS_NORMAL, 90 * MINUTE, "open warning; "},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(outages) / sizeof(*outages); i++) {
        print_message("%s %s\n", outages[i].connector, outages[i].fault);
        start_at_midnight(outages[i].connector, "");
        site_change(&p->a, outages[i].fault);
        site_send(&p->a, &(struct parcel){.octets = 10, .priority = outages[i].priority});
        pass(outages[i].quiet_ms + 25 * SECOND);
        assert_told("");
        pass(15 * SECOND);
        assert_told(outages[i].sent);
        pass(40 * MINUTE);
        assert_told("");
        site_change(&p->a, outages[i].fix);
        pass(11 * MINUTE);
        assert_told("ended ok; ");
    }
}

static void expired_mail_does_not_resolve_an_outage(void **state)
{
    (void)state;
    start_at_midnight("", "message-timeout-normal: 40");
    site_change(&p->a, UNREACHABLE);
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(HOUR);
    assert_int_equal(site_queued(&p->a), 0);
    run(ALERT_WARNING, 30 * SECOND);
    pass(10 * MINUTE);
    assert_told("open critical; ");
    site_change(&p->a, REACHABLE);
    pass(11 * MINUTE);
    assert_told("ended ok; ");
}

/* The regular retries are after 10 and 20 minutes. */
static void a_partner_that_is_back_within_the_grace_period_pages_nobody(void **state)
{
    (void)state;
    start_at_midnight("", "");
    site_change(&p->b, "{\"enabled\": false}");
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(14 * MINUTE);
    assert_verdict("ok", "retrying", "1 message queued, oldest 14 min. No action is needed yet.");
    site_change(&p->b, "{\"enabled\": true}");
    pass(10 * MINUTE);
    assert_int_equal(site_messages(&p->b), 1);
    assert_told("");
}

static void disable_for(int ms)
{
    site_change(&p->a, "{\"enabled\": false}");
    pass(ms);
    site_change(&p->a, "{\"enabled\": true}");
    pass(MINUTE);
}

static void a_relapse_is_notified_if_the_improvement_has_lasted(void **state)
{
    /* A disabled connector is a warning without a grace period, and a notice with one. */
    static const char *const servers[] = {"alert-grace: 0", ""};

    (void)state;
    for (size_t i = 0; i < sizeof(servers) / sizeof(*servers); i++) {
        start_at_midnight("local-mta-name: wrong", servers[i]);
        site_send(&p->a, &(struct parcel){.octets = 10});
        pass(MINUTE);
        assert_told("open critical; ");
        disable_for(10 * SECOND);
        assert_told("");
        disable_for(MINUTE);
        assert_told("open critical; ");
    }
}

static void late_urgent_mail_is_notified_after_another_warning(void **state)
{
    (void)state;
    run(ALERT_WARNING, 30 * SECOND);
    site_send(&p->a, &(struct parcel){.octets = 10, .priority = MTS_URGENT});
    pass(5 * MINUTE);
    assert_told("open warning; ");
    pass(MINUTE);
    assert_told("open warning; ");
    run(ALERT_WARNING, 30 * SECOND);
    pass(10 * MINUTE);
    assert_told("");
}

static void mail_that_misses_a_short_window_becomes_late(void **state)
{
    (void)state;
    start_at_midnight("schedule: 'daily 00:15-00:30'", "alert-grace: 600");
    site_change(&p->a, UNREACHABLE);
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(45 * MINUTE);
    assert_told("");
    pass(MINUTE);
    assert_told("open critical; ");
}

static void a_restart_outside_scheduled_hours_keeps_the_alert(void **state)
{
    (void)state;
    start_at_midnight("schedule: 'daily 00:00-00:30'", "");
    site_change(&p->a, UNREACHABLE);
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(40 * MINUTE);
    run(ALERT_WARNING, 30 * SECOND);
    pass(10 * MINUTE);
    assert_verdict("critical", " is stopped", "1 message queued, oldest 50 min.");
    assert_told("open critical; ");
}

/* The facts that made these faults skip the grace period are only in memory. */
static void a_restart_does_not_lower_an_alert_to_a_notice(void **state)
{
    static const struct {
        const char *server, *fault, *level, *sent;
    } faults[] = {
        {"", "{\"local-mta-name\": \"wrong\"}", "critical", "open critical; "},
        {"alert-grace: 600", UNREACHABLE, "critical", "open critical; "},
        {"", "{\"enabled\": false}", "warning", "open warning; "},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(faults) / sizeof(*faults); i++) {
        print_message("%s\n", faults[i].fault);
        start_at_midnight("schedule: 'daily 00:00-00:35'", faults[i].server);
        site_change(&p->a, faults[i].fault);
        site_send(&p->a, &(struct parcel){.octets = 10});
        pass(40 * MINUTE);
        assert_told(faults[i].sent);
        restart();
        pass(10 * SECOND);
        assert_verdict(faults[i].level, "Mail ", "1 message queued, oldest 40 min.");
        pass(10 * MINUTE);
        assert_told("");
    }
}

static void a_restart_does_not_claim_that_mail_flows(void **state)
{
    (void)state;
    start_at_midnight("", "message-timeout-normal: 40");
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(10 * MINUTE);
    site_change(&p->a, UNREACHABLE);
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(45 * MINUTE);
    restart();
    assert_verdict("warning", " is failing", "No connector is fully working.");
}

#define AIR_TRAFFIC "aftn-routes: [LF], keep-order: true"

static void cut_an_idle_association(const char *connector)
{
    start_at_midnight(connector, "");
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(SECOND);
    sim_sever(p->a.io, p->b.io, true);
}

static void a_dead_idle_air_traffic_link_is_notified_once_it_is_detected(void **state)
{
    (void)state;
    cut_an_idle_association(AIR_TRAFFIC);
    pass(SIM_KEEPALIVE_MS + 35 * SECOND);
    assert_told("open warning; ");
    pass(10 * MINUTE);
    assert_told("");
    sim_sever(p->a.io, p->b.io, false);
    pass(11 * MINUTE);
    assert_told("ended ok; ");
}

static void a_lost_association_alone_pages_nobody(void **state)
{
    (void)state;
    cut_an_idle_association(AIR_TRAFFIC);
    pass(SIM_KEEPALIVE_MS + 5 * SECOND);
    sim_sever(p->a.io, p->b.io, false);
    pass(20 * MINUTE);
    assert_told("");

    cut_an_idle_association("");
    pass(20 * MINUTE);
    assert_told("");
}

/* An alternate takes the mail away after the first failure, as bouncing it does here. */
static void an_air_traffic_link_without_queued_mail_has_no_grace_either(void **state)
{
    (void)state;
    start_at_midnight(AIR_TRAFFIC ", max-open-retries: 0", "");
    site_change(&p->a, UNREACHABLE);
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(SECOND);
    assert_int_equal(site_queued(&p->a), 0);
    pass(35 * SECOND);
    assert_told("open warning; ");
}

static void a_restart_as_scheduled_hours_begin_keeps_the_grace_period(void **state)
{
    (void)state;
    start_at_midnight("schedule: 'daily 01:00-18:00'", "");
    site_change(&p->a, UNREACHABLE);
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(HOUR + 10 * SECOND);
    restart();
    pass(14 * MINUTE);
    assert_told("");
    pass(2 * MINUTE);
    assert_told("open critical; ");
}

static void a_channel_that_keeps_failing_is_reported_on_the_other(void **state)
{
    (void)state;
    start_at_midnight("local-mta-name: wrong", "");
    channels[1].is_down = true;
    site_send(&p->a, &(struct parcel){.octets = 10});
    pass(15 * MINUTE);
    assert_told_by(0, "open critical; ");
    pass(2 * MINUTE);
    assert_told_by(0, "open warning; ");
    channels[1].is_down = false;
    pass(20 * MINUTE);
    assert_told_by(0, "ended ok; ");
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, begin, end)
    const struct CMUnitTest tests[] = {
        T(the_verdict_follows_the_mail_and_the_level_chooses_what_is_told),
        T(what_does_not_last_is_not_told),
        T(each_outage_is_notified_once_and_in_time),
        T(expired_mail_does_not_resolve_an_outage),
        T(a_partner_that_is_back_within_the_grace_period_pages_nobody),
        T(an_outage_that_changes_its_rule_keeps_its_delay),
        T(a_relapse_is_notified_if_the_improvement_has_lasted),
        T(late_urgent_mail_is_notified_after_another_warning),
        T(mail_that_misses_a_short_window_becomes_late),
        T(a_restart_outside_scheduled_hours_keeps_the_alert),
        T(a_restart_does_not_lower_an_alert_to_a_notice),
        T(a_restart_does_not_claim_that_mail_flows),
        T(a_dead_idle_air_traffic_link_is_notified_once_it_is_detected),
        T(a_lost_association_alone_pages_nobody),
        T(an_air_traffic_link_without_queued_mail_has_no_grace_either),
        T(a_restart_as_scheduled_hours_begin_keeps_the_grace_period),
        T(a_channel_that_keeps_failing_is_reported_on_the_other),
        T(a_restart_repeats_nothing_and_forgets_no_end),
        T(an_id_that_an_upgrade_has_changed_ends_with_its_fault),
        T(another_id_of_the_same_release_ends_on_its_own),
        T(a_problem_that_comes_and_goes_makes_no_storm),
        T(distress_does_not_wait_for_its_turn),
        T(only_the_webhook_is_tried_again_and_in_order),
        T(a_webhook_that_stays_down_is_given_up_and_its_queue_is_bounded),
    };

    setenv("TZ", "UTC", 1); /* for the schedules */
    return cmocka_run_group_tests(tests, NULL, NULL);
}
