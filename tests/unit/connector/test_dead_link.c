/* SPDX-License-Identifier: Apache-2.0 */
/* Which messages leave a connector whose link or peer has silently stopped working, and when. */
#include "pair.h"
#include "robot.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

enum { SECOND = 1000, STUCK = 5 * SECOND, TEXT = 256 };

#define ORDERED "keep-order: true"
#define DEFERS  ORDERED ", reroute-deferred: true"
#define GATEWAY DEFERS ", note: gateway"
#define SINGLE  "max-associations: 1, urgent-associations: 0"

static const struct parcel routine = {.octets = 100};

static void send_distress(struct pair *p)
{
    const struct parcel distress = distress_parcel();

    site_send(&p->a, &distress);
}

static void ignore_kick(void *ctx)
{
    (void)ctx;
}

static enum mta_activation always_active(void *ctx)
{
    (void)ctx;
    return MTA_ACTIVE;
}

/* Makes a connector count as working, and keep all that it gets. */
static struct mta_queue *freeze(const struct site *s, const char *name)
{
    static const struct mta_queue_ops ops = {.kick = ignore_kick, .activation = always_active};
    struct mta_queue *queue;
    char dn[160];

    snprintf(dn, sizeof(dn), "%.*s/cn=%s", (int)(strrchr(s->connector, '/') - s->connector),
             s->connector, name);
    queue = mta_find_queue(s->mta, dn);
    queue->ops = &ops;
    return queue;
}

static void append_gateway(char *objects, const char *connector, char letter)
{
    snprintf(objects + strlen(objects), TEXT,
             "  ou=Site/cn=Configuration/cn=AFTN Gateways/cn=%c: {aftn-address: EGGGYFY%c,"
             " control-position: '" ANN "',"
             " connector: ou=Site/cn=Configuration/cn=Connections/cn=%.8s}\n",
             letter, letter, connector);
}

/* The association with PARIS is open and idle. */
static struct pair *connected_pair(const char *settings, bool has_alternate)
{
    static const char alternate[] =
        "  ou=Site/cn=Configuration/cn=Connections/cn=spare:"
        " {stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP, remote-mta-name: ROME,"
        " remote-hosts: 10.0.0.9, address-spaces: [{space: C=FR, cost: 50}]}\n";
    char objects[2 * TEXT];
    struct pair *p;

    snprintf(objects, TEXT, "%s", has_alternate ? alternate : "");
    if (strstr(settings, GATEWAY))
        append_gateway(objects, "other", 'A');
    p = pair_new(&(struct pair_options){.a_connector = settings, .a_more = objects});
    site_send(&p->a, &routine);
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    if (has_alternate)
        freeze(&p->a, "spare");
    return p;
}

static void distress_is_diverted_whatever_is_stuck_ahead(void **state)
{
    enum { BURST = 3 };
    static const char *const settings[] = {"", ORDERED, GATEWAY, SINGLE, GATEWAY ", " SINGLE};

    (void)state;
    for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
        for (int variant = 0; variant < 4; variant++) {
            const bool is_frozen = variant & 1, is_behind_a_plan = variant & 2;
            struct pair *p = connected_pair(settings[i], true);

            print_message("variant %d with {%s}\n", variant, settings[i]);
            sim_host_pause(p->b.io, is_frozen);
            sim_sever(p->a.io, p->b.io, !is_frozen);
            if (is_behind_a_plan)
                site_send(&p->a, &routine);
            pair_advance(p, SECOND);
            for (int n = 0; n < BURST; n++)
                send_distress(p);
            pair_advance(p, STUCK + SECOND / 10);
            assert_int_equal(site_events(&p->a, EVENT_REROUTED), BURST);
            assert_int_equal(mta_find_queue(p->a.mta, p->a.connector)->count, is_behind_a_plan);
            pair_free(&p);
        }
    }
}

static void without_an_alternate_a_slow_gateway_keeps_it(void **state)
{
    struct pair *p = connected_pair(GATEWAY, false);

    (void)state;
    sim_host_pause(p->b.io, true);
    send_distress(p);
    pair_advance(p, 4 * STUCK);
    sim_host_pause(p->b.io, false);
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->b), 2);
    assert_int_equal(site_events(&p->a, EVENT_TRANSFER_FAILED), 0);
    pair_free(&p);
}

static void a_long_burst_on_a_distant_link_is_not_diverted(void **state)
{
    enum { BURST = 30 };
    struct pair *p = connected_pair(ORDERED, true);

    (void)state;
    sim_distance(p->net, 300);
    for (int n = 0; n < BURST; n++)
        send_distress(p);
    pair_advance(p, BURST * SECOND);
    assert_int_equal(site_messages(&p->b), 1 + BURST);
    assert_int_equal(site_events(&p->a, EVENT_REROUTED), 0);
    pair_free(&p);
}

static void a_message_filed_after_the_failure_is_diverted_with_the_others(void **state)
{
    struct pair *p = connected_pair(ORDERED, true);

    (void)state;
    sim_sever(p->a.io, p->b.io, true);
    site_send(&p->a, &routine);
    site_send(&p->a, &routine);
    pair_advance(p, SIM_KEEPALIVE_MS + SECOND);
    assert_int_equal(site_events(&p->a, EVENT_REROUTED), 2);
    assert_int_equal(site_events(&p->a, EVENT_IN_DOUBT_OVERTAKEN), 0);
    pair_free(&p);
}

static void a_message_in_doubt_is_named_once_if_it_is_overtaken(void **state)
{
    (void)state;
    for (int has_alternate = 0; has_alternate < 2; has_alternate++) {
        struct pair *p = connected_pair(ORDERED, has_alternate);

        sim_distance(p->net, 300);
        site_send(&p->a, &routine);
        site_send(&p->a, &routine);
        pair_advance(p, SECOND / 10);
        sim_sever(p->a.io, p->b.io, true);
        pair_advance(p, SIM_KEEPALIVE_MS + SECOND);
        assert_int_equal(site_events(&p->a, EVENT_REROUTED), has_alternate);
        assert_int_equal(site_events(&p->a, EVENT_IN_DOUBT_OVERTAKEN), has_alternate);
        pair_advance(p, 5 * SIM_KEEPALIVE_MS);
        assert_int_equal(site_events(&p->a, EVENT_IN_DOUBT_OVERTAKEN), has_alternate);
        pair_free(&p);
    }
}

/* ---- several silent routes ------------------------------------------------------------------- */

enum { SILENT_MAX = 5, DEADLINE = 10 * SECOND };

enum silence { DROPS_PACKETS, NEVER_CONFIRMS, DEAD_CIRCUIT, LINES_TO_PARIS, SILENCES };

struct silent_routes {
    struct pair *pair;
    struct robot peers[SILENT_MAX];
    char names[SILENT_MAX][TEXT];
    int count;
};

/* The silent routes have the costs 2, 4, 6 and so on. PARIS, which works, has the given one. */
static void open_routes(struct silent_routes *r, int count, enum silence silence, int cost_of_paris)
{
    char objects[2 * SILENT_MAX * TEXT] = "", text[TEXT];

    for (int i = 0; i < count; i++) {
        if (silence == LINES_TO_PARIS)
            snprintf(r->names[i], TEXT, "PARIS");
        else
            snprintf(r->names[i], TEXT, "S%d", i);
        snprintf(text, TEXT, "silent%d", i);
        if (silence == DEAD_CIRCUIT)
            append_gateway(objects, text, (char)('A' + i));
        snprintf(objects + strlen(objects), TEXT,
                 "  ou=Site/cn=Configuration/cn=Connections/cn=silent%d:"
                 " {stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP, remote-mta-name: %.8s,"
                 " remote-hosts: 10.0.2.%d, address-spaces: [{space: C=FR, cost: %d}], %s}\n",
                 i, r->names[i], i + 1, 2 * (i + 1), silence == DEAD_CIRCUIT ? DEFERS : ORDERED);
    }
    r->pair = pair_new(&(struct pair_options){.a_connector = "", .a_more = objects});
    r->count = count;
    snprintf(text, TEXT, "{\"address-spaces\": [{\"space\": \"C=FR\", \"cost\": %d}]}",
             cost_of_paris);
    site_change(&r->pair->a, text);
    for (int i = 0; i < count; i++) {
        snprintf(text, TEXT, "10.0.2.%d", i + 1);
        robot_init(&r->peers[i], r->pair->net, text, r->names[i]);
        r->peers[i].waits = true;
        sim_sever(r->pair->a.io, r->peers[i].io, silence == DROPS_PACKETS);
    }
}

static void close_routes(struct silent_routes *r)
{
    for (int i = 0; i < r->count; i++)
        robot_free(&r->peers[i]);
    pair_free(&r->pair);
}

static void distress_passes_all_silent_routes_within_ten_seconds(void **state)
{
    (void)state;
    for (enum silence silence = 0; silence < SILENCES; silence++) {
        for (int count = 1; count <= SILENT_MAX; count++) {
            struct silent_routes r;

            open_routes(&r, count, silence, 50);
            send_distress(r.pair);
            pair_advance(r.pair, DEADLINE);
            if (site_messages(&r.pair->b) != 1)
                fail_msg("%d routes with silence %d", count, silence);
            assert_int_equal(site_events(&r.pair->a, EVENT_REROUTED), count);
            close_routes(&r);
        }
    }
}

/* PARIS gets the message with little time left, and needs longer than that to answer the bind. */
static void a_distant_route_that_answers_is_not_passed_over(void **state)
{
    struct silent_routes r;

    (void)state;
    open_routes(&r, 3, DEAD_CIRCUIT, 5);
    sim_distance(r.pair->net, 300);
    send_distress(r.pair);
    pair_advance(r.pair, 2 * DEADLINE);
    assert_int_equal(site_messages(&r.pair->b), 1);
    assert_int_equal(site_events(&r.pair->a, EVENT_REROUTED), 2);
    close_routes(&r);
}

static void slow_routes_are_each_tried_once(void **state)
{
    struct silent_routes r;

    (void)state;
    open_routes(&r, 3, DEAD_CIRCUIT, 50);
    site_change(&r.pair->a, "{\"enabled\": false}");
    send_distress(r.pair);
    pair_advance(r.pair, 3 * DEADLINE);
    assert_int_equal(site_events(&r.pair->a, EVENT_REROUTED), 2);
    robot_secure(&r.peers[2]);
    pair_advance(r.pair, SECOND);
    assert_int_equal(site_queued(&r.pair->a), 0);
    close_routes(&r);
}

/* ---- several addresses of one neighbour ------------------------------------------------------ */

enum ahead { NO_ASSOCIATION, IDLE_ASSOCIATION, STUCK_PLAN, STUCK_URGENT_MAIL, AHEADS };

/* Returns the time that a distress message needs to reach PARIS at its last address. */
static int time_to_last_address(const char *settings, int silent_count, enum silence silence,
                                enum ahead ahead)
{
    static const char *const addresses[] = {"10.0.2.1", "10.0.2.2"};
    struct robot lines[2];
    char connector[TEXT];
    struct pair *p;
    int ms = 0;

    snprintf(connector, TEXT, "remote-hosts: [10.0.2.1, %s 10.0.0.2], %s",
             silent_count > 1 ? "10.0.2.2," : "", settings);
    p = pair_of(connector, "two-way-alternate: true");
    for (int i = 0; i < silent_count; i++)
        robot_init(&lines[i], p->net, addresses[i], "PARIS");
    if (ahead >= IDLE_ASSOCIATION)
        site_send(&p->a, &routine);
    pair_advance(p, SECOND);
    for (int i = 0; i < silent_count; i++) {
        lines[i].waits = true;
        sim_sever(p->a.io, lines[i].io, silence == DROPS_PACKETS);
    }
    if (ahead >= STUCK_PLAN)
        site_send(&p->a, &routine);
    pair_advance(p, SECOND);
    if (ahead >= STUCK_URGENT_MAIL)
        site_send(&p->a, &(struct parcel){.octets = 100, .priority = MTS_URGENT});
    pair_advance(p, SECOND / 10);
    send_distress(p);
    snprintf(connector, TEXT, "\"content-length\":%zu", distress_parcel().content.len);
    for (; ms < 6 * DEADLINE && !strstr(p->b.events, connector); ms += SECOND / 10)
        pair_advance(p, SECOND / 10);
    for (int i = 0; i < silent_count; i++)
        robot_free(&lines[i]);
    pair_free(&p);
    return ms;
}

static void distress_reaches_the_last_address_within_ten_seconds(void **state)
{
    static const char *const settings[] = {"keep-order: false",
                                           ORDERED,
                                           DEFERS,
                                           SINGLE,
                                           ORDERED ", " SINGLE,
                                           "max-associations: 1",
                                           "two-way-alternate: true",
                                           "open-interval: 600, transfer-interval: 600"};
    int late = 0;

    (void)state;
    for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
        for (int variant = 0; variant < 4 * AHEADS; variant++) {
            const enum silence silence = variant & 2 ? NEVER_CONFIRMS : DROPS_PACKETS;
            const int ms = time_to_last_address(settings[i], 1 + variant % 2, silence,
                                                (enum ahead)(variant / 4));

            if (ms >= DEADLINE)
                print_message("variant %d with {%s} takes %d ms\n", variant, settings[i], ms);
            late += ms >= DEADLINE;
        }
    }
    assert_int_equal(late, 0);
}

static void a_slow_peer_with_two_addresses_gets_it_once(void **state)
{
    struct pair *p = pair_of("remote-hosts: [10.0.0.2, paris.test], " SINGLE, "");

    (void)state;
    sim_name(p->net, "paris.test", "10.0.0.2");
    pair_advance(p, DEADLINE);
    sim_distance(p->net, 2 * SECOND);
    send_distress(p);
    pair_advance(p, 4 * DEADLINE);
    assert_int_equal(site_messages(&p->b), 1);
    assert_int_equal(site_queued(&p->a), 0);
    pair_free(&p);
}

static void distress_passes_a_silent_and_a_refusing_address(void **state)
{
    struct pair *p = pair_of("remote-hosts: [10.0.2.1, 10.0.2.2, 10.0.0.2]", "");

    (void)state;
    sim_host_down(sim_host(p->net, "10.0.2.1"), true);
    sim_host(p->net, "10.0.2.2");
    send_distress(p);
    pair_advance(p, STUCK);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

/* PARIS binds at once, but commits nothing while only LONDON's store is dispatched. */
static void two_messages_do_not_keep_interrupting_a_peer_that_confirms_slowly(void **state)
{
    struct pair *p = pair_of("remote-hosts: [10.0.0.2, paris.test]", "");
    int64_t until;

    (void)state;
    sim_name(p->net, "paris.test", "10.0.0.2");
    pair_advance(p, DEADLINE);
    send_distress(p);
    send_distress(p);
    for (until = sim_time(p->net) + 3 * DEADLINE; sim_time(p->net) < until;) {
        if (!store_dispatch(p->a.store) && !sim_step(p->net))
            sim_set_time(p->net, sim_next(p->net));
    }
    assert_int_equal(site_events(&p->a, EVENT_TRANSFER_FAILED), 1);
    pair_advance(p, DEADLINE);
    assert_int_equal(site_messages(&p->b), 2);
    pair_free(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(distress_is_diverted_whatever_is_stuck_ahead),
        cmocka_unit_test(without_an_alternate_a_slow_gateway_keeps_it),
        cmocka_unit_test(a_long_burst_on_a_distant_link_is_not_diverted),
        cmocka_unit_test(a_message_filed_after_the_failure_is_diverted_with_the_others),
        cmocka_unit_test(a_message_in_doubt_is_named_once_if_it_is_overtaken),
        cmocka_unit_test(distress_passes_all_silent_routes_within_ten_seconds),
        cmocka_unit_test(a_distant_route_that_answers_is_not_passed_over),
        cmocka_unit_test(slow_routes_are_each_tried_once),
        cmocka_unit_test(distress_reaches_the_last_address_within_ten_seconds),
        cmocka_unit_test(a_slow_peer_with_two_addresses_gets_it_once),
        cmocka_unit_test(distress_passes_a_silent_and_a_refusing_address),
        cmocka_unit_test(two_messages_do_not_keep_interrupting_a_peer_that_confirms_slowly),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
