/* SPDX-License-Identifier: Apache-2.0 */
/* Mail resumes soon after a peer's outage, while the log, the counters and the bounces follow the
 * regular schedule. LONDON sends, and PARIS is unavailable. */
#include "connector/x400/state/state.h"
#include "puppet.h"
#include "robot.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE };
/* The regular attempts of the first hour come after 0, 2, 6, 14, 30, 60, 120, 240 and 600 s, and
 * then every 600 s. */
enum { REGULAR_IN_AN_HOUR = 14 };

#define BY_NAME "remote-hosts: paris.example"

static const struct parcel routine = {.octets = 100};

static void refuses(struct pair *p, bool is_down)
{
    sim_host_refuse(p->b.io, is_down);
}

static void drops_packets(struct pair *p, bool is_down)
{
    sim_host_down(p->b.io, is_down);
}

static void is_busy(struct pair *p, bool is_down)
{
    site_change(&p->b, is_down ? "{\"enabled\": false}" : "{\"enabled\": true}");
}

static void has_no_address(struct pair *p, bool is_down)
{
    sim_name(p->net, "paris.example", is_down ? NULL : "10.0.0.2");
}

static void changes_its_address(struct pair *p, bool is_down)
{
    sim_name(p->net, "paris.example", is_down ? "10.0.0.77" : "10.0.0.2");
}

static const struct fault {
    const char *name, *connector;
    void (*set)(struct pair *p, bool is_down);
} faults[] = {
    {"refuses", "", refuses},
    {"drops packets", "", drops_packets},
    {"is busy", "", is_busy},
    {"has no address", BY_NAME, has_no_address},
    {"changes its address", BY_NAME, changes_its_address},
    {"keeps order", "keep-order: true", refuses},
    {"has two dead addresses", "remote-hosts: [10.0.0.77, 10.0.0.2, 10.0.0.78]", drops_packets},
};

static int64_t allowed_after(int64_t outage_ms)
{
    return outage_ms / 10 > 3 * SECOND ? outage_ms / 10 : 3 * SECOND;
}

static void send_and_wait(struct pair *p, int64_t ms)
{
    site_send(&p->a, &routine);
    pair_advance(p, ms);
}

static void assert_resumes(struct pair *p, const struct fault *fault, int64_t outage_ms)
{
    const size_t before = site_messages(&p->b);

    fault->set(p, true);
    send_and_wait(p, outage_ms);
    assert_int_equal(site_messages(&p->b), before);
    fault->set(p, false);
    pair_advance(p, allowed_after(outage_ms));
    if (site_messages(&p->b) != before + 1)
        fail_msg("a peer that %s gets no mail after %d ms", fault->name, (int)outage_ms);
}

static void mail_resumes_within_3_s_or_a_tenth_of_the_outage(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        for (int64_t ms = 300; ms < 3 * HOUR; ms += ms / 3) {
            struct pair *p = pair_of(faults[i].connector, "");

            assert_resumes(p, &faults[i], ms);
            pair_free(&p);
        }
    }
}

/* Returns the number of attempts. */
static unsigned resume_among_outages(unsigned others, const struct fault *fault, int64_t outage_ms)
{
    struct pair *p = pair_of(fault->connector, "");
    unsigned calls;

    p->a.x400->outage_count = others;
    assert_resumes(p, fault, outage_ms);
    assert_int_equal(p->a.x400->outage_count, others);
    calls = sim_calls(p->net);
    pair_free(&p);
    return calls;
}

static void many_outages_need_fewer_attempts_and_end_within_3_s(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        for (int64_t ms = 300; ms < 35 * SECOND; ms += 700)
            resume_among_outages(1000, &faults[i], ms);
    }
    assert_in_range(resume_among_outages(1000, &faults[0], 20 * SECOND), 8, 13);
    assert_in_range(resume_among_outages(50, &faults[0], 20 * SECOND), 19, 22);
}

static void a_success_resets_the_delay(void **state)
{
    struct pair *p = pair_of("association-lifetime: 0", "");

    (void)state;
    assert_resumes(p, &faults[0], HOUR);
    assert_resumes(p, &faults[0], 15 * SECOND);
    pair_free(&p);
}

static void mail_resumes_after_a_crash_during_a_transfer(void **state)
{
    (void)state;
    for (size_t octets = 5000; octets <= 5000000; octets *= 1000) {
        for (int64_t ms = 300; ms < 2 * MINUTE; ms *= 2) {
            struct pair *p = pair_of("window-size: 3", "");

            send_and_wait(p, SECOND);
            refuses(p, true);
            sim_cut_after(p->net, octets / 2);
            site_send(&p->a, &(struct parcel){.octets = octets});
            pair_advance(p, ms);
            assert_int_equal(site_messages(&p->b), 1);
            refuses(p, false);
            pair_advance(p, allowed_after(ms));
            assert_int_equal(site_messages(&p->b), 2);
            pair_free(&p);
        }
    }
}

static void the_first_eight_busy_rejections_are_logged_even_just_after_boot(void **state)
{
    struct pair *p = pair_of("", "");

    (void)state;
    is_busy(p, true);
    send_and_wait(p, 5 * MINUTE);
    assert_int_equal(site_events(&p->b, EVENT_CONNECTOR_SUSPENDED), 8);
    pair_free(&p);
}

static void only_regular_attempts_are_logged_and_counted(void **state)
{
    (void)state;
    for (int busy = 0; busy < 2; busy++) {
        struct pair *p = pair_of("", "");
        const struct mta_queue *queue = mta_find_queue(p->a.mta, p->a.connector);

        (busy ? is_busy : refuses)(p, true);
        send_and_wait(p, HOUR + SECOND);
        assert_in_range(sim_calls(p->net), 80, 120);
        assert_int_equal(site_events(&p->a, EVENT_OPEN_FAILED), REGULAR_IN_AN_HOUR);
        assert_int_equal(site_events(&p->a, busy ? EVENT_LOCAL_OPEN_REFUSED : EVENT_CONNECT_FAILED),
                         REGULAR_IN_AN_HOUR);
        assert_int_equal(queue->flows[MTA_WAY_OUT].flow.failures, REGULAR_IN_AN_HOUR);
        assert_in_range(site_events(&p->b, EVENT_CONNECTOR_SUSPENDED), busy, REGULAR_IN_AN_HOUR);
        pair_free(&p);
    }
}

static void mail_bounces_by_the_regular_schedule(void **state)
{
    struct pair *p = pair_of("max-open-retries: 2", "");
    unsigned calls;

    (void)state;
    refuses(p, true);
    send_and_wait(p, 20 * MINUTE - SECOND);
    assert_int_equal(site_reports(&p->a), 0);
    pair_advance(p, 2 * SECOND);
    assert_int_equal(site_reports(&p->a), 1);
    calls = sim_calls(p->net);
    pair_advance(p, HOUR);
    assert_int_equal(sim_calls(p->net), calls);
    pair_free(&p);
}

static void a_peer_that_rejects_the_password_gets_no_extra_attempts(void **state)
{
    struct pair *p = pair_of("local-mta-password: wrong", "remote-mta-password: right");

    (void)state;
    send_and_wait(p, 99 * SECOND);
    assert_int_equal(sim_calls(p->net), 3); /* after 0, 5 and 25 s */
    refuses(p, true);                       /* It has blocked our address. */
    pair_advance(p, HOUR);
    assert_int_equal(sim_calls(p->net), site_events(&p->a, EVENT_OPEN_FAILED));
    pair_free(&p);
}

static void a_rejection_ends_the_extra_attempts(void **state)
{
    struct pair *p = pair_of("local-mta-password: wrong", "remote-mta-password: right");

    (void)state;
    refuses(p, true);
    send_and_wait(p, 61 * SECOND);
    refuses(p, false);
    pair_advance(p, 58 * SECOND);
    assert_int_equal(site_events(&p->b, EVENT_BAD_CREDENTIALS), 1);
    pair_free(&p);
}

static void a_frozen_peer_gets_no_extra_attempts_but_a_proxy_does(void **state)
{
    struct pair *p = pair_of("remote-port: 103", "");
    struct puppet frozen = {.packets = 0};

    (void)state;
    puppet_listen(&frozen, p);
    send_and_wait(p, 61900); /* until just before the second regular attempt */
    assert_int_equal(site_events(&p->a, EVENT_OPEN_FAILED), 1);
    assert_int_equal(sim_calls(p->net), 1);
    pair_advance(p, HOUR); /* The puppet closes all further connections, as a proxy would. */
    assert_in_range(sim_calls(p->net), 60, 100);
    puppet_end(&frozen);
    pair_free(&p);
}

static void an_open_interval_for_a_partner_is_obeyed(void **state)
{
    struct pair *p = pair_of("open-interval: 30", "");

    (void)state;
    refuses(p, true);
    send_and_wait(p, 100 * SECOND);
    assert_int_equal(sim_calls(p->net), 4);
    pair_free(&p);
}

/* Returns a site with an idle association to its Internet gateway. */
static struct pair *open_gateway(struct robot *gateway)
{
    struct pair *p = pair_new(&(struct pair_options){
        .a_connector = "remote-hosts: 10.0.0.9, open-interval: 30",
        .a_more = "  ou=Site/cn=Configuration/cn=Gateways/cn=G: {domain: x400.example.com,"
                  " or-address: 'O=Gate; P=BISTRO; A= ; C=FR'}\n"});
    char change[200];

    snprintf(change, sizeof(change), "{\"connector\": \"%s\"}", p->a.connector);
    site_change_object(&p->a, directory_next(p->a.directory, CONF_GATEWAY, NULL)->dn, change);
    robot_init(gateway, p->net, "10.0.0.9", "PARIS");
    send_and_wait(p, SECOND);
    assert_int_equal(gateway->received, 1);
    return p;
}

static void mail_that_our_gateway_deferred_resumes_when_its_outage_ends(void **state)
{
    (void)state;
    for (int64_t ms = 300; ms < HOUR; ms *= 2) {
        struct robot gateway;
        struct pair *p = open_gateway(&gateway);

        gateway.defers = true;
        sim_host_refuse(gateway.io, true);
        send_and_wait(p, ms);
        gateway.defers = false;
        sim_host_refuse(gateway.io, false);
        pair_advance(p, allowed_after(ms));
        assert_int_equal(gateway.received, 2);
        robot_shut(&gateway, &p);
    }
}

static void a_deferral_without_an_outage_keeps_its_delay(void **state)
{
    struct robot gateway;
    struct pair *p = open_gateway(&gateway);

    (void)state;
    gateway.defers = true;
    send_and_wait(p, 2 * MINUTE);
    assert_int_equal(site_events(&p->a, EVENT_TRANSFER_FAILED), 3); /* after 0, 5 and 30 s */
    assert_int_equal(gateway.opened, 4);
    robot_shut(&gateway, &p);
}

/* The operator has chosen when mail bounces, and an early retry would use up its attempts sooner.
 */
static void deferred_mail_keeps_its_delay_with_max_open_retries(void **state)
{
    struct robot gateway;
    struct pair *p = open_gateway(&gateway);

    (void)state;
    site_change(&p->a, "{\"max-open-retries\": 5}");
    gateway.defers = true;
    sim_host_refuse(gateway.io, true);
    send_and_wait(p, 300);
    gateway.defers = false;
    sim_host_refuse(gateway.io, false);
    pair_advance(p, 4 * SECOND);
    assert_int_equal(gateway.received, 1);
    pair_advance(p, MINUTE);
    assert_int_equal(gateway.received, 2);
    robot_shut(&gateway, &p);
}

static void a_slow_line_needs_only_one_association(void **state)
{
    (void)state;
    for (int64_t one_way_ms = 200; one_way_ms < 8 * SECOND; one_way_ms *= 2) {
        struct pair *p = pair_of("", "");

        sim_distance(p->net, one_way_ms);
        send_and_wait(p, 10 * one_way_ms);
        assert_int_equal(site_messages(&p->b), 1);
        assert_int_equal(site_events(&p->b, EVENT_ASSOCIATION_OPENED), 1);
        assert_int_equal(site_events(&p->b, EVENT_ASSOCIATION_ABORTED), 0);
        assert_int_equal(site_events(&p->a, EVENT_OPEN_FAILED), 0);
        pair_free(&p);
    }
}

static void mail_leaves_a_dead_backup_route_when_the_main_route_returns(void **state)
{
    (void)state;
    for (int64_t ms = SECOND; ms < HOUR; ms += ms / 2) {
        struct pair *p = pair_new(&(struct pair_options){
            .a_more = "  ou=Site/cn=Configuration/cn=Connections/cn=spare:"
                      " {stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP,"
                      " remote-mta-name: SPARE, remote-hosts: 10.0.0.2, remote-port: 103,"
                      " address-spaces: [{space: C=FR, cost: 50}]}\n"});

        assert_resumes(p, &faults[0], ms);
        pair_free(&p);
    }
}

static void a_connector_can_be_removed_during_an_extra_attempt(void **state)
{
    struct pair *p = pair_of("", "");

    (void)state;
    drops_packets(p, true);
    send_and_wait(p, 1500);
    assert_int_equal(sim_calls(p->net), 2);
    assert_int_equal(site_associations(&p->a), 1);
    site_change(&p->a, "null");
    drops_packets(p, false);
    pair_advance(p, MINUTE);
    assert_int_equal(sim_calls(p->net), 2);
    assert_int_equal(sim_connections(p->net), 0);
    pair_free(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(mail_resumes_within_3_s_or_a_tenth_of_the_outage),
        cmocka_unit_test(many_outages_need_fewer_attempts_and_end_within_3_s),
        cmocka_unit_test(a_success_resets_the_delay),
        cmocka_unit_test(mail_resumes_after_a_crash_during_a_transfer),
        cmocka_unit_test(the_first_eight_busy_rejections_are_logged_even_just_after_boot),
        cmocka_unit_test(only_regular_attempts_are_logged_and_counted),
        cmocka_unit_test(mail_bounces_by_the_regular_schedule),
        cmocka_unit_test(a_peer_that_rejects_the_password_gets_no_extra_attempts),
        cmocka_unit_test(a_rejection_ends_the_extra_attempts),
        cmocka_unit_test(a_frozen_peer_gets_no_extra_attempts_but_a_proxy_does),
        cmocka_unit_test(an_open_interval_for_a_partner_is_obeyed),
        cmocka_unit_test(mail_that_our_gateway_deferred_resumes_when_its_outage_ends),
        cmocka_unit_test(a_deferral_without_an_outage_keeps_its_delay),
        cmocka_unit_test(deferred_mail_keeps_its_delay_with_max_open_retries),
        cmocka_unit_test(a_slow_line_needs_only_one_association),
        cmocka_unit_test(mail_leaves_a_dead_backup_route_when_the_main_route_returns),
        cmocka_unit_test(a_connector_can_be_removed_during_an_extra_attempt),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
