/* SPDX-License-Identifier: Apache-2.0 */
/* A link whose associations keep failing is avoided until it has proved itself. The main route
 * leads to a robot, and the backup route to PARIS. */
#include "robot.h"
#include "trio.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, LONGEST = 1000 };

#define ORDERED "keep-order: true"
#define MAIN    "remote-hosts: 10.0.0.9, "

static const char *const settings[] = {"keep-order: false", ORDERED, "association-lifetime: 0",
                                       "two-way-alternate: true"};
enum { SETTINGS = sizeof(settings) / sizeof(settings[0]) };

static const struct parcel routine = {.octets = 100}, too_long = {.octets = 2000};

struct routes {
    struct pair *pair;
    struct robot main;
    struct mta_queue *queue;
};

static void open_routes(struct routes *r, const char *setting)
{
    char connector[200];

    print_message("{%s}\n", setting);
    snprintf(connector, sizeof(connector), MAIN "%s", setting);
    r->pair = pair_new(&(struct pair_options){
        .a_connector = connector,
        .a_more = "  ou=Site/cn=Configuration/cn=Connections/cn=spare:"
                  " {stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP, " ORDERED ","
                  " remote-mta-name: PARIS, remote-hosts: 10.0.0.2,"
                  " address-spaces: [{space: C=FR, cost: 50}]}\n"});
    site_change(&r->pair->a, "{\"address-spaces\": [\"C=FR\", \"C=IT\"]}");
    robot_init(&r->main, r->pair->net, "10.0.0.9", "PARIS");
    r->queue = mta_find_queue(r->pair->a.mta, r->pair->a.connector);
}

static void send_and_wait(struct routes *r, const struct parcel *parcel, int64_t ms)
{
    site_send(&r->pair->a, parcel);
    pair_advance(r->pair, ms);
}

static void assert_state(const struct routes *r, enum mta_link_state state)
{
    assert_int_equal(mta_queue_link_state(r->queue), state);
}

static void reset_connections(struct routes *r)
{
    sim_break(r->pair->a.io, r->main.io, false);
    pair_settle(r->pair);
}

/* Leaves the queue empty. */
static void lose_two_idle_associations(struct routes *r)
{
    site_change(&r->pair->a, "{\"association-lifetime\": 5}");
    for (int i = 0; i < PROBATION_FAILURES; i++) {
        assert_state(r, MTA_LINK_WORKING);
        connectors_open(r->pair->a.connectors, r->pair->a.connector);
        pair_advance(r->pair, SECOND);
        reset_connections(r);
    }
    assert_state(r, MTA_LINK_ON_PROBATION);
}

static void mail_avoids_a_peer_that_binds_and_hangs_up(void **state)
{
    (void)state;
    for (size_t i = 0; i < SETTINGS; i++) {
        struct routes r;

        open_routes(&r, settings[i]);
        r.main.longest = 1;
        site_send_to(&r.pair->a, "/S=X/ADMD= /C=IT/", &routine);
        send_and_wait(&r, &routine, 10 * SECOND);
        site_send_to(&r.pair->a, "/S=Y/ADMD= /C=IT/", &routine);
        for (size_t n = site_messages(&r.pair->b) + 1; n < 60; n++) {
            send_and_wait(&r, &routine, 10 * SECOND);
            assert_int_equal(site_messages(&r.pair->b), n);
            assert_state(&r, MTA_LINK_ON_PROBATION);
        }
        assert_int_equal(site_events(&r.pair->a, EVENT_CONNECTOR_ON_PROBATION), 1);
        assert_in_range(r.main.opened, 3, 40);
        r.main.longest = 0;
        pair_advance(r.pair, 11 * MINUTE);
        assert_int_equal(r.queue->count, 0);
        assert_state(&r, MTA_LINK_WORKING);
        robot_shut(&r.main, &r.pair);
    }
}

static void a_confirmed_transfer_of_mail_without_a_backup_route_ends_it(void **state)
{
    (void)state;
    for (size_t i = 0; i < SETTINGS; i++) {
        struct routes r;

        open_routes(&r, settings[i]);
        lose_two_idle_associations(&r);
        site_send_to(&r.pair->a, "/S=X/ADMD= /C=IT/", &routine);
        pair_advance(r.pair, 2 * SECOND);
        assert_int_equal(r.main.received, 1);
        assert_state(&r, MTA_LINK_WORKING);
        robot_shut(&r.main, &r.pair);
    }
}

static void mail_is_offered_to_it_when_the_backup_route_is_down(void **state)
{
    (void)state;
    for (int is_silent = 0; is_silent < 2; is_silent++) {
        const struct parcel parcel = is_silent ? distress_parcel() : routine;
        struct routes r;

        open_routes(&r, ORDERED);
        lose_two_idle_associations(&r);
        sim_host_refuse(r.pair->b.io, !is_silent);
        sim_host_down(r.pair->b.io, is_silent);
        send_and_wait(&r, &parcel, 5 * SECOND);
        assert_int_equal(r.main.received, 1);
        robot_shut(&r.main, &r.pair);
    }
}

static void staying_connected_ends_it_but_flapping_does_not(void **state)
{
    (void)state;
    for (size_t i = 0; i < SETTINGS; i++) {
        struct routes r;
        unsigned opened;

        open_routes(&r, settings[i]);
        lose_two_idle_associations(&r);
        for (size_t n = 1; n <= 4; n++) {
            send_and_wait(&r, &routine, PROBATION_MS - SECOND);
            assert_int_equal(site_messages(&r.pair->b), n);
            assert_int_equal(r.main.opened, PROBATION_FAILURES + n);
            reset_connections(&r);
        }
        for (opened = r.main.opened; r.main.opened == opened;)
            pair_advance(r.pair, SECOND);
        pair_advance(r.pair, PROBATION_MS - 2 * SECOND);
        assert_state(&r, MTA_LINK_ON_PROBATION);
        pair_advance(r.pair, 2 * SECOND);
        assert_int_equal(r.queue->flows[MTA_WAY_OUT].flow.failures, 0);
        send_and_wait(&r, &routine, SECOND);
        assert_int_equal(r.main.received, 1);
        robot_shut(&r.main, &r.pair);
    }
}

static void it_lapses_if_the_peer_closes_every_idle_association(void **state)
{
    (void)state;
    for (size_t i = 0; i < SETTINGS; i++) {
        struct routes r;

        open_routes(&r, settings[i]);
        lose_two_idle_associations(&r);
        for (int64_t ms = 0; ms < PROBATION_LAPSE_MS; ms += 10 * SECOND) {
            assert_state(&r, MTA_LINK_ON_PROBATION);
            pair_advance(r.pair, 10 * SECOND);
            reset_connections(&r);
        }
        send_and_wait(&r, &routine, SECOND);
        assert_int_equal(r.main.received, 1);
        assert_state(&r, MTA_LINK_WORKING);
        robot_shut(&r.main, &r.pair);
    }
}

static void it_does_not_lapse_while_transfers_keep_breaking(void **state)
{
    struct routes r;

    (void)state;
    open_routes(&r, settings[0]);
    r.main.longest = 1;
    site_send_to(&r.pair->a, "/S=X/ADMD= /C=IT/", &routine);
    site_send_to(&r.pair->a, "/S=Y/ADMD= /C=IT/", &routine);
    for (int64_t ms = 0; ms < 2 * PROBATION_LAPSE_MS; ms += MINUTE) {
        pair_advance(r.pair, MINUTE);
        assert_state(&r, MTA_LINK_ON_PROBATION);
    }
    robot_shut(&r.main, &r.pair);
}

static void a_peer_that_stops_reading_after_the_bind_does_not_pass(void **state)
{
    struct routes r;

    (void)state;
    open_routes(&r, ORDERED);
    lose_two_idle_associations(&r);
    pair_advance(r.pair, 5 * SECOND);
    assert_int_equal(r.main.opened, PROBATION_FAILURES + 1);
    sim_host_pause(r.main.io, true);
    for (size_t n = 1; n <= 30; n++) {
        send_and_wait(&r, &routine, 10 * SECOND);
        assert_int_equal(site_messages(&r.pair->b), n);
    }
    robot_shut(&r.main, &r.pair);
}

static void a_connection_from_the_peer_is_no_recovery_either(void **state)
{
    struct routes r;

    (void)state;
    open_routes(&r, "two-way-alternate: true");
    lose_two_idle_associations(&r);
    site_change(&r.pair->a, "{\"schedule\": \"remote-initiated\"}");
    r.main.two_way = true;
    robot_call(&r.main, "10.0.0.1");
    pair_advance(r.pair, SECOND);
    send_and_wait(&r, &routine, PROBATION_MS);
    assert_int_equal(site_messages(&r.pair->b), 1);
    send_and_wait(&r, &routine, SECOND);
    assert_int_equal(r.main.received, 1);
    robot_shut(&r.main, &r.pair);
}

static void one_bad_message_does_not_keep_the_link_unused(void **state)
{
    struct routes r;

    (void)state;
    open_routes(&r, settings[0]);
    r.main.longest = LONGEST;
    send_and_wait(&r, &too_long, 90 * SECOND);
    assert_int_equal(site_events(&r.pair->a, EVENT_CONNECTOR_ON_PROBATION), 1);
    send_and_wait(&r, &routine, SECOND);
    assert_int_equal(r.main.received, 1);
    robot_shut(&r.main, &r.pair);
}

static void it_sends_nothing_to_the_default_route(void **state)
{
    struct routes r;

    (void)state;
    open_routes(&r, settings[0]);
    site_change(&r.pair->a, "{\"address-spaces\": [\"C=FR; A= ; P=BISTRO\"]}");
    r.main.longest = LONGEST;
    send_and_wait(&r, &too_long, 2 * SECOND);
    assert_state(&r, MTA_LINK_ON_PROBATION);
    send_and_wait(&r, &routine, 5 * SECOND);
    assert_int_equal(r.main.received, 1);
    assert_int_equal(site_events(&r.pair->a, EVENT_REROUTED), 0);
    robot_shut(&r.main, &r.pair);
}

static void the_next_address_is_tried(void **state)
{
    struct pair *p = pair_of("remote-hosts: [10.0.0.9, 10.0.0.2], " ORDERED, "");
    struct robot first;

    (void)state;
    robot_init(&first, p->net, "10.0.0.9", "PARIS");
    first.longest = 1;
    site_send(&p->a, &routine);
    pair_advance(p, 5 * SECOND);
    assert_int_equal(first.hung_up, PROBATION_FAILURES);
    assert_int_equal(site_messages(&p->b), 1);
    robot_shut(&first, &p);
}

static void restarts_of_a_healthy_peer_cause_none(void **state)
{
    enum { BURST = 200, RESTARTS = 3 };
    struct pair *p = pair_of("threshold: 5", "");

    (void)state;
    sim_distance(p->net, 50);
    for (size_t round = 1; round <= RESTARTS; round++) {
        for (int n = 0; n < BURST; n++)
            site_send(&p->a, &routine);
        pair_advance(p, SECOND);
        assert_true(site_associations(&p->a) > PROBATION_FAILURES);
        sim_host_refuse(p->b.io, true);
        sim_break(p->a.io, p->b.io, false);
        pair_advance(p, 5 * SECOND);
        sim_host_refuse(p->b.io, false);
        pair_advance(p, 10 * SECOND);
        assert_int_equal(site_messages(&p->b), round * BURST);
    }
    assert_int_equal(site_events(&p->a, EVENT_CONNECTOR_ON_PROBATION), 0);
    pair_free(&p);
}

static void other_nodes_learn_of_it(void **state)
{
    struct trio *t = trio_of(ORDERED, CALLS("10.0.1.1"));

    (void)state;
    for (int i = 0; i < PROBATION_FAILURES; i++) {
        connectors_open(t->node[0].connectors, t->node[0].connector);
        trio_advance(t, SECOND);
        sim_break(t->node[0].io, t->paris.io, false);
        trio_advance(t, SECOND);
    }
    trio_advance(t, 3 * SECOND);
    assert_int_equal(mta_queue_link_state(trio_queue(t, 1)), MTA_LINK_ON_PROBATION);
    trio_advance(t, PROBATION_MS + 3 * SECOND);
    assert_int_equal(mta_queue_link_state(trio_queue(t, 1)), MTA_LINK_WORKING);
    trio_free(&t);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(mail_avoids_a_peer_that_binds_and_hangs_up),
        cmocka_unit_test(a_confirmed_transfer_of_mail_without_a_backup_route_ends_it),
        cmocka_unit_test(mail_is_offered_to_it_when_the_backup_route_is_down),
        cmocka_unit_test(staying_connected_ends_it_but_flapping_does_not),
        cmocka_unit_test(it_lapses_if_the_peer_closes_every_idle_association),
        cmocka_unit_test(it_does_not_lapse_while_transfers_keep_breaking),
        cmocka_unit_test(a_peer_that_stops_reading_after_the_bind_does_not_pass),
        cmocka_unit_test(a_connection_from_the_peer_is_no_recovery_either),
        cmocka_unit_test(one_bad_message_does_not_keep_the_link_unused),
        cmocka_unit_test(it_sends_nothing_to_the_default_route),
        cmocka_unit_test(the_next_address_is_tried),
        cmocka_unit_test(restarts_of_a_healthy_peer_cause_none),
        cmocka_unit_test(other_nodes_learn_of_it),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
