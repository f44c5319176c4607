/* SPDX-License-Identifier: Apache-2.0 */
/* A distress message waits for no timer, and a diversion keeps the order. */
#include "mta/requeue/batch.h"
#include "mta/requeue/diversion.h"
#include "mta/requeue/requeue.h"
#include "trio.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

enum { SECOND = 1000, OUTAGE = 250 * SECOND, LIMIT = 5 * SECOND };

#define ORDERED  "keep-order: true"
#define NOWHERE  ORDERED ", remote-hosts: 10.0.0.9"
#define SPARE_DN "ou=Site/cn=Configuration/cn=Connections/cn=spare"

static const struct parcel routine = {.octets = 100};

static void send_distress(struct site *s)
{
    const struct parcel distress = distress_parcel();

    site_send(s, &distress);
}

/* The main route leads to a machine that refuses calls or is silent, and a dearer one to PARIS. */
static struct pair *pair_with_spare(bool is_silent)
{
    struct pair *p = pair_new(&(struct pair_options){
        .a_connector = NOWHERE,
        .a_more = "  " SPARE_DN ": {stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP,"
                  " remote-mta-name: PARIS, remote-hosts: 10.0.0.2, " ORDERED ","
                  " address-spaces: [C=DE, {space: C=FR, cost: 50}]}\n"});

    sim_host_down(sim_host(p->net, "10.0.0.9"), is_silent);
    return p;
}

static struct mta_queue *spare_of(const struct pair *p)
{
    char dn[160];

    snprintf(dn, sizeof(dn), "%.*s" SPARE_DN, (int)(strstr(p->a.connector, "ou=") - p->a.connector),
             p->a.connector);
    return mta_find_queue(p->a.mta, dn);
}

/* The length of the next content that the site has received; *at goes on through its events. */
static size_t next_received(const char **at)
{
    static const char field[] = "\"content-length\":";
    char number[16];

    snprintf(number, sizeof(number), "#%d ", EVENT_MESSAGE_RECEIVED);
    *at = strstr(strstr(*at, number), field) + strlen(field);
    return strtoul(*at, NULL, 10);
}

static void it_causes_a_call_at_once_and_goes_before_other_urgent_mail(void **state)
{
    struct pair *p = pair_of(ORDERED, "");
    const int64_t first_ms = mta_wall(p->a.mta);

    (void)state;
    sim_host_refuse(p->b.io, true);
    site_send(&p->a, &(struct parcel){.octets = 100, .priority = MTS_URGENT});
    pair_advance(p, OUTAGE);
    sim_host_refuse(p->b.io, false);
    sim_distance(p->net, 10);
    send_distress(&p->a);
    pair_settle(p);
    assert_int_equal(mta_queue_oldest(mta_find_queue(p->a.mta, p->a.connector)), first_ms);
    pair_advance(p, SECOND / 4);
    assert_int_equal(site_messages(&p->b), 2);
    assert_int_equal(next_received(&(const char *){p->b.events}), distress_parcel().content.len);
    pair_free(&p);
}

static void its_calls_are_paced_uncounted_and_quiet_and_outlast_a_restart(void **state)
{
    struct pair *p = pair_of("open-interval: 600, max-open-retries: 2", "");

    (void)state;
    sim_host_refuse(p->b.io, true);
    send_distress(&p->a);
    pair_advance(p, OUTAGE);
    assert_in_range(sim_calls(p->net), 124, 127);
    assert_int_equal(site_events(&p->a, EVENT_OPEN_FAILED), 1);
    assert_int_equal(site_events(&p->a, EVENT_CONNECT_FAILED), 1);
    site_restart(&p->a);
    pair_advance(p, OUTAGE);
    sim_host_refuse(p->b.io, false);
    pair_advance(p, 2 * SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

static void a_call_that_hangs_does_not_hold_it_up(void **state)
{
    (void)state;
    for (int64_t outage = SECOND; outage < 100 * SECOND; outage += 7 * SECOND) {
        struct pair *p = pair_of(ORDERED, "");

        sim_host_down(p->b.io, true);
        send_distress(&p->a);
        pair_advance(p, outage);
        assert_in_range(site_associations(&p->a), 1, 2);
        sim_host_down(p->b.io, false);
        pair_advance(p, 2 * SECOND);
        assert_int_equal(site_messages(&p->b), 1);
        pair_free(&p);
    }
}

static void a_silent_address_or_route_is_passed(void **state)
{
    struct pair *pairs[] = {pair_of("remote-hosts: [10.0.0.9, 10.0.0.2]", ""),
                            pair_with_spare(true)};

    (void)state;
    sim_host_down(sim_host(pairs[0]->net, "10.0.0.9"), true);
    for (int i = 0; i < 2; i++) {
        send_distress(&pairs[i]->a);
        pair_advance(pairs[i], 3 * SECOND);
        assert_int_equal(site_messages(&pairs[i]->b), 1);
        pair_free(&pairs[i]);
    }
}

static void a_very_slow_line_still_carries_it_once(void **state)
{
    struct pair *p = pair_of(ORDERED, "");

    (void)state;
    sim_distance(p->net, 2 * SECOND);
    for (size_t n = 1; n <= 2; n++) {
        send_distress(&p->a);
        pair_advance(p, 40 * SECOND);
        assert_int_equal(site_messages(&p->b), n);
        assert_int_equal(site_queued(&p->a), 0);
    }
    assert_null(strstr(p->a.events, "the peer is not responding, and a distress message"));
    pair_free(&p);
}

static void an_alternate_is_called_while_it_waits_for_its_own_retry(void **state)
{
    (void)state;
    for (int is_silent = 0; is_silent < 2; is_silent++) {
        struct pair *p = pair_with_spare(is_silent);

        sim_host_refuse(p->b.io, true);
        site_send(&p->a, &routine);
        pair_advance(p, OUTAGE);
        send_distress(&p->a);
        pair_advance(p, OUTAGE / 2);
        assert_int_equal(site_queued(&p->a), 1);
        sim_host_refuse(p->b.io, false);
        pair_advance(p, 3 * SECOND);
        assert_int_equal(site_messages(&p->b), 2);
        pair_free(&p);
    }
}

static void an_alternate_is_called_although_its_queue_is_empty(void **state)
{
    struct pair *p = pair_with_spare(false);

    (void)state;
    sim_host_refuse(p->b.io, true);
    connectors_open(p->a.connectors, spare_of(p)->dn);
    pair_advance(p, OUTAGE);
    sim_host_refuse(p->b.io, false);
    send_distress(&p->a);
    pair_advance(p, LIMIT);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

static void in_doubt_it_alone_takes_the_alternate(void **state)
{
    (void)state;
    for (unsigned is_distress = 0; is_distress < 2; is_distress++) {
        struct pair *p = pair_with_spare(true);
        const struct parcel parcel = is_distress ? distress_parcel() : routine;
        struct mta_queue *q = mta_find_queue(p->a.mta, p->a.connector);

        site_send(&p->a, &parcel);
        pair_settle(p);
        mta_queue_first(q, MTA_RANK_NON_URGENT)->in_doubt = true;
        pair_advance(p, is_distress ? LIMIT : OUTAGE);
        assert_int_equal(site_messages(&p->b), is_distress);
        assert_true(!is_distress || site_event_says(&p->a, EVENT_REROUTED, "twice"));
        pair_free(&p);
    }
}

static void a_peer_that_refuses_us_is_not_flooded(void **state)
{
    struct pair *p = pair_of(ORDERED ", open-interval: 600", "remote-mta-password: other");

    (void)state;
    send_distress(&p->a);
    pair_advance(p, 70 * SECOND);
    assert_int_equal(sim_calls(p->net), 3);
    pair_free(&p);
}

static void a_closed_connector_makes_no_call(void **state)
{
    struct pair *p = pair_of("schedule: never", "");

    (void)state;
    send_distress(&p->a);
    pair_advance(p, OUTAGE);
    assert_int_equal(sim_calls(p->net), 0);
    pair_free(&p);
}

static void the_home_of_a_queue_calls_for_other_nodes(void **state)
{
    struct trio *t = trio_of(ORDERED, CALLS("10.0.1.1"));

    (void)state;
    for (size_t round = 0; round < 2; round++) {
        sim_host_refuse(t->paris.io, true);
        sim_break(t->node[0].io, t->paris.io, false);
        site_send(&t->node[0], &routine);
        trio_advance(t, 33 * SECOND);
        sim_host_refuse(t->paris.io, false);
        if (round)
            mta_diversion_retry_peer(t->node[1].mta, trio_queue(t, 1));
        else
            send_distress(&t->node[1]);
        trio_advance(t, 2 * SECOND);
        assert_int_equal(site_messages(&t->paris), 2 + round);
    }
    trio_free(&t);
}

/* Each message is longer than the one before. New ones keep coming while the backlog moves. */
static void new_mail_does_not_overtake_a_backlog_that_is_rerouted(void **state)
{
    enum { STAYING = 400, BACKLOG = 50, ALL = 70 };
    struct pair *p = pair_with_spare(true);
    const char *at;
    size_t n = 0;

    (void)state;
    site_send_to(&p->a, "/S=X/ADMD= /C=DE/", &(struct parcel){.octets = 99}); /* opens the spare */
    site_change(&p->a, "{\"address-spaces\": [\"C=FR\", \"C=IT\"]}");
    for (int i = 0; i < STAYING; i++) /* These have no other route, and keep the batches busy. */
        site_send_to(&p->a, "/S=X/ADMD= /C=IT/", &routine);
    while (n < BACKLOG)
        site_send(&p->a, &(struct parcel){.octets = 100 + n++});
    pair_settle(p);
    while (!mta_find_queue(p->a.mta, p->a.connector)->open_retry) {
        if (!store_dispatch(p->a.store) && !store_dispatch(p->b.store) && !sim_step(p->net))
            sim_set_time(p->net, sim_next(p->net));
    }
    while (n < ALL) {
        site_send(&p->a, &(struct parcel){.octets = 100 + n++});
        store_dispatch(p->a.store);
        sim_step(p->net);
    }
    pair_advance(p, LIMIT);
    assert_int_equal(site_messages(&p->b), ALL);
    for (n = 0, at = p->b.events; n <= ALL; n++)
        assert_int_equal(next_received(&at), 99 + n);
    pair_free(&p);
}

/* Both routes have failed, and the backlog is with the one whose next call is far away. */
static void nor_one_that_waits_when_the_alternate_returns(void **state)
{
    struct pair *p = pair_with_spare(false);
    const char *at;

    (void)state;
    site_change(&p->a, "{\"open-interval\": 600}");
    sim_host_refuse(p->b.io, true);
    for (size_t n = 0; n < 20; n++) {
        sim_host_refuse(p->b.io, n < 10);
        site_send(&p->a, &(struct parcel){.octets = 100 + n});
        pair_advance(p, SECOND);
    }
    assert_int_equal(site_messages(&p->b), 20);
    at = p->b.events;
    for (size_t n = 0; n < 20; n++)
        assert_int_equal(next_received(&at), 100 + n);
    pair_free(&p);
}

static void send_second(void *site, int result)
{
    assert_int_equal(result, X4_OK);
    site_send(site, &(struct parcel){.octets = 101});
}

/* The call fails, or the connector is paused, after the first message is routed and before its
 * commit has ended. */
static void nor_one_that_was_being_stored_when_its_route_failed(void **state)
{
    json_t *pause = json_object();

    (void)state;
    for (int is_paused = 0; is_paused < 2; is_paused++) {
        struct pair *p = pair_with_spare(true);
        const char *at;

        site_change(&p->a, "{\"aftn-routes\": [\"BA\"]}");
        pair_settle(p);
        if (is_paused)
            connectors_pause(p->a.connectors, p->a.connector, pause,
                             (struct mta_done){.fn = send_second, .ctx = &p->a});
        site_send(&p->a, &routine);
        if (!is_paused) {
            mta_queue_open_failed(p->a.mta, mta_find_queue(p->a.mta, p->a.connector), 100, "down");
            send_second(&p->a, X4_OK);
        }
        pair_advance(p, SECOND / 2);
        assert_int_equal(site_messages(&p->b), 2);
        at = p->b.events;
        for (size_t n = 0; n < 2; n++)
            assert_int_equal(next_received(&at), 100 + n);
        pair_free(&p);
    }
    json_decref(pause);
}

/* Both routes are down when the first is routed, and the spare opens before its commit has ended.
 */
static void nor_one_that_was_being_stored_when_the_spare_came_back(void **state)
{
    struct pair *p = pair_with_spare(true);
    struct mta_queue *spare;
    const char *at;

    (void)state;
    pair_settle(p);
    spare = spare_of(p);
    mta_queue_open_failed(p->a.mta, spare, 100, "down");
    mta_queue_open_failed(p->a.mta, mta_find_queue(p->a.mta, p->a.connector), 100, "down");
    site_send(&p->a, &routine);
    mta_queue_end_open_retry(spare);
    mta_diversion_look_for_routes(p->a.mta);
    mta_run_batch(p->a.mta);
    send_second(&p->a, X4_OK);
    pair_advance(p, SECOND / 2);
    assert_int_equal(site_messages(&p->b), 2);
    at = p->b.events;
    for (size_t n = 0; n < 2; n++)
        assert_int_equal(next_received(&at), 100 + n);
    pair_free(&p);
}

/* The main route leads to PARIS, which refuses calls at first. The spare never works. */
static struct pair *pair_with_dead_spare(bool is_silent)
{
    struct pair *p = pair_new(&(struct pair_options){
        .a_connector = ORDERED ", open-interval: 5",
        .a_more = "  " SPARE_DN ": {stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP,"
                  " remote-mta-name: ROME, open-interval: 7, " NOWHERE ","
                  " address-spaces: [C=DE, {space: C=FR, cost: 50}]}\n"});

    sim_host_down(sim_host(p->net, "10.0.0.9"), is_silent);
    sim_host_refuse(p->b.io, true);
    return p;
}

/* The main route returns while the spare's call hangs. The spare's own mail stays there. */
static void nor_one_that_lies_at_a_spare_which_fails_later(void **state)
{
    enum { BACKLOG = 300, ALL = 320 };
    struct pair *p = pair_with_dead_spare(true);
    const char *at;
    size_t n = 0;

    (void)state;
    site_send_to(&p->a, "/S=X/ADMD= /C=DE/", &routine);
    while (n < BACKLOG)
        site_send(&p->a, &(struct parcel){.octets = 100 + n++});
    pair_advance(p, SECOND / 2);
    assert_int_equal(spare_of(p)->count, BACKLOG + 1);
    sim_host_refuse(p->b.io, false);
    while (n < ALL) {
        site_send(&p->a, &(struct parcel){.octets = 100 + n++});
        pair_advance(p, SECOND / 2);
    }
    pair_advance(p, OUTAGE);
    assert_int_equal(site_messages(&p->b), ALL);
    assert_int_equal(spare_of(p)->count, 1);
    for (n = 0, at = p->b.events; n < ALL; n++)
        assert_int_equal(next_received(&at), 100 + n);
    pair_free(&p);
}

static void two_dead_routes_do_not_use_up_the_reroutes(void **state)
{
    struct pair *p = pair_with_dead_spare(false);

    (void)state;
    site_send(&p->a, &routine);
    pair_advance(p, OUTAGE);
    assert_int_equal(site_events(&p->a, EVENT_REROUTED), 1);
    sim_host_refuse(p->b.io, false);
    pair_advance(p, 2 * LIMIT);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

static void pause_stored(void *ctx, int result)
{
    (void)ctx;
    assert_int_equal(result, X4_OK);
}

/* Takes the pause over. NULL resumes the main route. */
static void set_pause(struct pair *p, json_t *pause)
{
    connectors_pause(p->a.connectors, p->a.connector, pause, (struct mta_done){.fn = pause_stored});
    json_decref(pause);
    pair_settle(p);
}

/* The pause is ended by hand or by its time, with or without mail that has no alternate. */
static void a_silent_peer_gets_nothing_back_after_a_pause(void **state)
{
    enum { BACKLOG = 40, ALL = 50 };

    (void)state;
    for (int i = 0; i < 4; i++) {
        struct pair *p = pair_with_spare(true);
        const json_int_t until_ms = mta_wall(p->a.mta) + (i % 2 ? SECOND / 2 : OUTAGE);
        const char *at;
        size_t n = 0;

        site_change(&p->a, "{\"aftn-routes\": [\"BA\"], \"address-spaces\": [\"C=FR\", \"C=IT\"]}");
        sim_distance(p->net, 20);
        set_pause(p, json_pack("{s:I}", "until-ms", until_ms));
        if (i / 2)
            site_send_to(&p->a, "/S=X/ADMD= /C=IT/", &routine);
        while (n < BACKLOG)
            site_send(&p->a, &(struct parcel){.octets = 100 + n++});
        pair_advance(p, SECOND / 2 + 1);
        if (i % 2 == 0)
            set_pause(p, NULL);
        assert_in_range(site_messages(&p->b), 1, BACKLOG / 2);
        while (n < ALL)
            site_send(&p->a, &(struct parcel){.octets = 100 + n++});
        pair_advance(p, 3 * SECOND);
        assert_int_equal(site_messages(&p->b), ALL);
        for (n = 0, at = p->b.events; n < ALL; n++)
            assert_int_equal(next_received(&at), 100 + n);
        pair_free(&p);
    }
}

/* The first message comes while neither route works, and so lies at the resumed one. */
static void what_waits_for_that_peer_is_not_overtaken_at_the_spare(void **state)
{
    struct pair *p = pair_with_spare(true);
    const char *at;

    (void)state;
    site_change(&p->a, "{\"aftn-routes\": [\"BA\"]}");
    set_pause(p, json_object());
    sim_host_refuse(p->b.io, true);
    site_send_to(&p->a, "/S=X/ADMD= /C=DE/", &routine);
    pair_advance(p, SECOND / 10);
    set_pause(p, NULL);
    site_send(&p->a, &(struct parcel){.octets = 101});
    pair_advance(p, SECOND / 10);
    assert_int_equal(mta_find_queue(p->a.mta, p->a.connector)->count, 1);
    sim_host_refuse(p->b.io, false);
    while (spare_of(p)->open_retry)
        pair_advance(p, SECOND / 10);
    site_send(&p->a, &(struct parcel){.octets = 102});
    pair_advance(p, 2 * SECOND);
    assert_int_equal(site_messages(&p->b), 2);
    assert_non_null(strstr(p->a.events, "no response since the connector was paused"));
    at = p->b.events;
    for (size_t octets = 100; octets <= 102; octets++)
        assert_int_equal(next_received(&at), octets);
    pair_free(&p);
}

/* In the second round the association of the first is still open. */
static void one_that_answers_gets_it_at_once(void **state)
{
    struct pair *p = pair_with_dead_spare(true);

    (void)state;
    sim_host_refuse(p->b.io, false);
    site_change(&p->a, "{\"aftn-routes\": [\"BA\"]}");
    for (size_t n = 1; n <= 2; n++) {
        set_pause(p, json_object());
        site_send(&p->a, &routine);
        pair_advance(p, SECOND / 10);
        assert_int_equal(spare_of(p)->count, 1);
        set_pause(p, NULL);
        pair_advance(p, SECOND / 10);
        assert_int_equal(site_messages(&p->b), n);
        assert_int_equal(sim_calls(p->net), 2);
    }
    pair_free(&p);
}

static void a_planned_pause_does_not_keep_a_failed_route_out_of_use(void **state)
{
    struct pair *p = pair_with_dead_spare(true);

    (void)state;
    set_pause(p, json_pack("{s:I}", "from-ms", (json_int_t)mta_wall(p->a.mta) + OUTAGE));
    site_send(&p->a, &routine);
    pair_advance(p, SECOND / 2);
    assert_int_equal(spare_of(p)->count, 1);
    sim_host_refuse(p->b.io, false);
    pair_advance(p, 2 * LIMIT);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

static bool note_object(void *id, const struct store_delivery *delivery)
{
    *(int64_t *)id = delivery->object_id;
    return true;
}

/* Only as an attempted MTA in the trace can this name come into the delivered envelope. */
static bool trace_names_rome(const struct site *s)
{
    struct store_object object;
    struct arena arena;
    int64_t id = 0;
    bool names;

    arena_init(&arena, 1 << 20);
    store_scan_deliveries_after(s->store, slice_str(s->mailbox), 0, note_object, &id);
    assert_int_equal(store_get_object(s->store, id, &arena, &object), X4_OK);
    names = slice_find(object.envelope, SLICE_LIT("ROME")) != NULL;
    arena_free(&arena);
    return names;
}

/* The message leaves the queue for ROME because that has failed, or because PARIS is back. */
static void the_trace_names_no_attempt_on_the_way_back(void **state)
{
    (void)state;
    for (int is_way_back = 0; is_way_back < 2; is_way_back++) {
        struct pair *p = pair_with_dead_spare(is_way_back);

        site_change(&p->a, "{\"internal-trace\": \"send\"}");
        site_send(&p->a, &routine);
        pair_advance(p, SECOND / 2);
        assert_int_equal(spare_of(p)->count, 1);
        sim_host_refuse(p->b.io, false);
        pair_advance(p, 2 * LIMIT);
        assert_true(
            site_event_says(&p->a, EVENT_REROUTED, is_way_back ? "is available again" : "refused"));
        assert_int_equal(trace_names_rome(&p->b), !is_way_back);
        pair_free(&p);
    }
}

static void a_message_in_doubt_is_named_when_others_take_the_way_back(void **state)
{
    struct pair *p = pair_with_dead_spare(true);

    (void)state;
    site_send(&p->a, &routine);
    site_send(&p->a, &routine);
    pair_advance(p, SECOND / 2);
    mta_queue_first(spare_of(p), MTA_RANK_NON_URGENT)->in_doubt = true;
    sim_host_refuse(p->b.io, false);
    pair_advance(p, 2 * LIMIT);
    assert_false(spare_of(p)->open_retry);
    assert_int_equal(site_messages(&p->b), 1);
    assert_int_equal(site_events(&p->a, EVENT_IN_DOUBT_OVERTAKEN), 1);
    pair_free(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(it_causes_a_call_at_once_and_goes_before_other_urgent_mail),
        cmocka_unit_test(its_calls_are_paced_uncounted_and_quiet_and_outlast_a_restart),
        cmocka_unit_test(a_call_that_hangs_does_not_hold_it_up),
        cmocka_unit_test(a_silent_address_or_route_is_passed),
        cmocka_unit_test(a_very_slow_line_still_carries_it_once),
        cmocka_unit_test(an_alternate_is_called_while_it_waits_for_its_own_retry),
        cmocka_unit_test(an_alternate_is_called_although_its_queue_is_empty),
        cmocka_unit_test(in_doubt_it_alone_takes_the_alternate),
        cmocka_unit_test(a_peer_that_refuses_us_is_not_flooded),
        cmocka_unit_test(a_closed_connector_makes_no_call),
        cmocka_unit_test(the_home_of_a_queue_calls_for_other_nodes),
        cmocka_unit_test(new_mail_does_not_overtake_a_backlog_that_is_rerouted),
        cmocka_unit_test(nor_one_that_waits_when_the_alternate_returns),
        cmocka_unit_test(nor_one_that_was_being_stored_when_its_route_failed),
        cmocka_unit_test(nor_one_that_was_being_stored_when_the_spare_came_back),
        cmocka_unit_test(nor_one_that_lies_at_a_spare_which_fails_later),
        cmocka_unit_test(two_dead_routes_do_not_use_up_the_reroutes),
        cmocka_unit_test(a_silent_peer_gets_nothing_back_after_a_pause),
        cmocka_unit_test(what_waits_for_that_peer_is_not_overtaken_at_the_spare),
        cmocka_unit_test(one_that_answers_gets_it_at_once),
        cmocka_unit_test(a_planned_pause_does_not_keep_a_failed_route_out_of_use),
        cmocka_unit_test(the_trace_names_no_attempt_on_the_way_back),
        cmocka_unit_test(a_message_in_doubt_is_named_when_others_take_the_way_back),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
