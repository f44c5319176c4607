/* SPDX-License-Identifier: Apache-2.0 */
/* One message delays only itself, and the first retries come soon. */
#include "osi/stack/stack_internal.h"
#include "pair.h"
#include "peer.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, KIB = 1024, MIB = KIB * KIB, CALLS = 256 };

static const struct parcel short_one = {.octets = 100};

/* ---- a peer that cannot get over a long message ---------------------------------------------- */

enum fault { HANGS_UP, ABORTS, JEOPARDIZED, STALLS, HANGS_UP_AT_END, REFUSES_AT_END, FAULTS };

struct choker {
    enum fault fault;
    size_t takes; /* octets */
    struct pair *pair;
    struct io *io;
    struct io_listener *listener;
    struct visit {
        struct choker *choker;
        struct sim_peer peer;
        size_t octets;
        bool choked;
    } visit[CALLS];
    unsigned calls, chokes, whole;
    size_t last_whole; /* octets */
    bool is_frozen;
};

static void choke(struct visit *v)
{
    const int64_t now = sim_peer_now(&v->peer);

    v->choked = true;
    v->choker->chokes++;
    switch (v->choker->fault) {
    case ABORTS: stack_abort(v->peer.stack, RT_ABORT_TEMPORARY_PROBLEM, now); break;
    case JEOPARDIZED: stack_receive_failed(v->peer.stack, true, now); break;
    case REFUSES_AT_END: stack_receive_failed(v->peer.stack, false, now); break;
    case STALLS: break;
    default: sim_peer_hang_up(&v->peer, true); break;
    }
}

static void on_event(void *ctx, const struct stack_event *ev)
{
    struct visit *v = ctx;
    struct choker *c = v->choker;
    const int64_t now = sim_peer_now(&v->peer);

    if (c->is_frozen)
        return;
    if (ev->type == STACK_EV_OPEN_IND) {
        stack_accept(v->peer.stack, SLICE_NONE, now);
    } else if (ev->type == STACK_EV_RECEIVE_START) {
        v->octets = ev->u.resumed ? c->takes : 0;
        v->choked = false;
    } else if (v->choked) {
        return;
    } else if (ev->type == STACK_EV_RECEIVE_DATA) {
        v->octets += ev->u.data.len;
        if (v->octets > c->takes && c->fault < HANGS_UP_AT_END)
            choke(v);
    } else if (ev->type == STACK_EV_RECEIVE_CHECKPOINT) {
        stack_checkpoint_secured(v->peer.stack, ev->u.checkpoint, now);
    } else if (ev->type == STACK_EV_RECEIVE_END && v->octets > c->takes) {
        choke(v);
    } else if (ev->type == STACK_EV_RECEIVE_END) {
        c->whole++;
        c->last_whole = v->octets;
        stack_receive_secured(v->peer.stack, now);
    }
}

static void incoming(void *ctx, struct io_conn *conn, const struct io_addr *remote,
                     const struct io_addr *local)
{
    const struct stack_params params = {.max_tpdu = LIMIT_TPDU_DEFAULT,
                                        .checkpoint_kib = 1,
                                        .window = 4,
                                        .open_timeout_ms = MINUTE,
                                        .resumes = true};
    struct choker *c = ctx;
    struct visit *v = &c->visit[c->calls++];

    (void)remote;
    (void)local;
    assert_true(c->calls < CALLS);
    *v = (struct visit){.choker = c, .peer = {.io = c->io, .on_event = on_event, .ctx = v}};
    sim_peer_answer(&v->peer, conn, &params);
}

static struct site *choker_start(struct choker *c, enum fault fault, const char *connector)
{
    struct io_listen_params at = {.on_incoming = incoming, .ctx = c};
    char why[128];

    *c = (struct choker){.fault = fault, .takes = 8 * KIB, .pair = pair_of(connector, "")};
    site_change(&c->pair->a, "{\"remote-hosts\": [\"10.0.0.9\"], \"remote-mta-password\": null}");
    c->io = sim_host(c->pair->net, "10.0.0.9");
    assert_int_equal(io_addr_parse("10.0.0.9", 102, &at.local), 0);
    assert_int_equal(c->io->ops->listen(c->io, &at, &c->listener, why, sizeof(why)), 0);
    return &c->pair->a;
}

static void choker_end(struct choker *c)
{
    for (unsigned i = 0; i < c->calls; i++)
        sim_peer_free(&c->visit[i].peer);
    c->io->ops->listener_free(&c->listener);
    pair_free(&c->pair);
}

static void await_short_message(struct choker *c)
{
    for (int ms = 0; !c->whole || c->last_whole > KIB; ms += 10) {
        assert_true(ms < 30 * MINUTE);
        pair_advance(c->pair, 10);
    }
}

static void assert_passed(enum fault fault, enum mts_priority priority, int64_t later_ms)
{
    static struct choker c;
    struct site *a = choker_start(&c, fault, "");

    site_send(a, &(struct parcel){.octets = 20 * KIB, .priority = priority});
    pair_advance(c.pair, later_ms);
    for (int i = 0; i < 5; i++)
        site_send(a, &short_one);
    pair_advance(c.pair, 10 * SECOND);
    assert_true(c.chokes > 0);
    assert_int_equal(c.whole, 5);
    choker_end(&c);
}

static void short_ones_pass_whatever_breaks(void **state)
{
    (void)state;
    for (enum fault fault = 0; fault < FAULTS; fault++) {
        assert_passed(fault, MTS_URGENT, 0);
        assert_passed(fault, MTS_NORMAL, 7 * MINUTE);
        assert_passed(fault, MTS_URGENT, 7 * MINUTE);
    }
}

static void they_pass_many_long_ones_which_go_when_they_can(void **state)
{
    static struct choker c;
    struct site *a = choker_start(&c, HANGS_UP, "");

    (void)state;
    for (int i = 0; i < 10; i++)
        site_send(a, &(struct parcel){.octets = 20 * KIB});
    pair_advance(c.pair, 7 * MINUTE);
    for (int i = 0; i < 5; i++)
        site_send(a, &short_one);
    pair_advance(c.pair, 5 * SECOND);
    assert_int_equal(c.whole, 5);
    c.takes = MIB;
    pair_advance(c.pair, 11 * MINUTE);
    assert_int_equal(c.whole, 15);
    choker_end(&c);
}

static void they_pass_many_that_came_just_before(void **state)
{
    static struct choker c;
    struct site *a = choker_start(&c, HANGS_UP, "");

    (void)state;
    for (int i = 0; i < 35; i++)
        site_send(a, i < 30 ? &(struct parcel){.octets = 20 * KIB} : &short_one);
    pair_advance(c.pair, 40 * SECOND);
    assert_int_equal(c.whole, 5);
    choker_end(&c);
}

static void a_peer_that_breaks_everything_is_soon_left_in_peace(void **state)
{
    static struct choker c;
    struct site *a = choker_start(&c, ABORTS, "");
    unsigned calls;

    (void)state;
    c.takes = 0;
    for (int i = 0; i < 20; i++)
        site_send(a, &short_one);
    pair_advance(c.pair, 30 * MINUTE);
    calls = c.calls;
    pair_advance(c.pair, 30 * MINUTE);
    assert_in_range(c.calls - calls, 2, 4);
    assert_int_equal(site_queued(a), 20);
    choker_end(&c);
}

/* Those that the peer cannot take are hardly longer than the others. */
static void a_new_message_does_not_wait_behind_many_that_break(void **state)
{
    static struct choker c;
    struct site *a = choker_start(&c, ABORTS, "");

    (void)state;
    c.takes = 16 * KIB;
    for (int i = 0; i < 20; i++)
        site_send(a, &(struct parcel){.octets = 20 * KIB});
    for (unsigned i = 1; i <= 3; i++) {
        pair_advance(c.pair, 7 * MINUTE);
        site_send(a, &(struct parcel){.octets = 12 * KIB});
        pair_advance(c.pair, 10 * SECOND);
        assert_int_equal(c.whole, i);
    }
    choker_end(&c);
}

/* ---- first retries --------------------------------------------------------------------------- */

static void a_refused_message_is_retried_soon_and_not_returned(void **state)
{
    static struct choker c;
    struct site *a = choker_start(&c, REFUSES_AT_END, "extensions: all");

    (void)state;
    site_send(a, &(struct parcel){.octets = 20 * KIB});
    pair_advance(c.pair, 6 * SECOND);
    assert_int_equal(c.chokes, 2);
    pair_advance(c.pair, 4 * MINUTE);
    assert_int_equal(site_reports(a), 0);
    pair_advance(c.pair, MINUTE);
    assert_int_equal(c.chokes, 5);
    pair_advance(c.pair, 60 * MINUTE);
    assert_int_equal(c.chokes, 35);
    assert_int_equal(site_reports(a), 0);
    choker_end(&c);

    a = choker_start(&c, REFUSES_AT_END, "extensions: all, transfer-interval: 120");
    site_send(a, &(struct parcel){.octets = 20 * KIB});
    pair_advance(c.pair, 119 * SECOND);
    assert_int_equal(c.chokes, 1);
    choker_end(&c);
}

static struct pair *with_paris_down(const char *connector)
{
    struct pair *p = pair_of(connector, "");

    sim_host_refuse(p->b.io, true);
    site_send(&p->a, &short_one);
    return p;
}

static void a_short_outage_costs_seconds_unless_an_interval_is_set(void **state)
{
    (void)state;
    for (int is_set = 0; is_set <= 1; is_set++) {
        struct pair *p = with_paris_down(is_set ? "open-interval: 600" : "");

        pair_advance(p, 4 * SECOND);
        sim_host_refuse(p->b.io, false);
        pair_advance(p, 4 * SECOND);
        assert_int_equal(site_messages(&p->b), !is_set);
        pair_free(&p);
    }
}

static void early_calls_grow_and_do_not_count(void **state)
{
    struct pair *p = with_paris_down("max-open-retries: 2");

    (void)state;
    pair_advance(p, MINUTE - 1);
    assert_int_equal(site_events(&p->a, EVENT_OPEN_FAILED), 5);
    pair_advance(p, 19 * MINUTE);
    assert_int_equal(site_events(&p->a, EVENT_OPEN_FAILED), 9);
    assert_int_equal(site_reports(&p->a), 0);
    pair_advance(p, SECOND);
    assert_int_equal(site_reports(&p->a), 1);
    pair_free(&p);
}

static const struct io_ops *simulated_ops;
static int64_t clock_lead_ms;

static int64_t leading_now(struct io *io)
{
    return simulated_ops->now(io) + clock_lead_ms;
}

/* The real event loop updates its cached time whenever a timer is started. */
static void set_timer_and_tick(struct io_timer *timer, int64_t delay_ms)
{
    clock_lead_ms += delay_ms > 0;
    simulated_ops->timer_set(timer, delay_ms);
}

/* The rejection takes more than a second, so it starts the timer of the extra attempts again. */
static void the_logged_delay_is_exact_although_the_clock_ticks(void **state)
{
    struct pair *p = pair_of("", "");
    struct io *io = p->a.io;
    struct io_ops ticking = *io->ops;

    (void)state;
    ticking.now = leading_now;
    ticking.timer_set = set_timer_and_tick;
    simulated_ops = io->ops;
    io->ops = &ticking;
    site_change(&p->b, "{\"enabled\": false}");
    sim_distance(p->net, 300);
    site_send(&p->a, &short_one);
    pair_advance(p, 3 * SECOND);
    assert_int_equal(site_events(&p->a, EVENT_OPEN_RETRY), 1);
    assert_true(site_event_says(&p->a, EVENT_OPEN_RETRY, "\"seconds\":2,"));
    pair_free(&p);
}

/* ---- a peer that calls us, but refuses our calls --------------------------------------------- */

static void a_peer_that_stays_busy_is_called_often_and_logged_seldom(void **state)
{
    struct pair *p = pair_of("open-interval: 5", "");

    (void)state;
    site_change(&p->a, "{\"max-open-retries\": 1000, \"reroute-deferred\": true}");
    for (int outage = 1; outage <= 2; outage++) {
        site_change(&p->b, "{\"enabled\": false}");
        pair_advance(p, MINUTE);
        site_send(&p->a, &short_one);
        pair_advance(p, 11 * MINUTE);
        assert_int_equal(site_events(&p->a, EVENT_LOCAL_OPEN_REFUSED), 2 * outage);
        assert_int_equal(site_events(&p->a, EVENT_OPEN_FAILED), 2 * outage);
        assert_int_equal(site_events(&p->a, EVENT_OPEN_RETRY), 2 * outage);
        site_change(&p->b, "{\"enabled\": true}");
        pair_advance(p, 6 * SECOND);
        assert_int_equal(site_messages(&p->b), outage);
    }
    pair_free(&p);
}

static struct pair *with_paris_refusing(void)
{
    struct pair *p = pair_of("", "association-lifetime: 1");

    site_change(&p->b,
                "{\"incoming-t-selector\": \"OTHER\", \"identify-by\": [\"calling-selectors\"]}");
    site_send(&p->a, &short_one);
    return p;
}

static void correct_paris(struct pair *p)
{
    site_change(&p->b, "{\"incoming-t-selector\": null, \"identify-by\": null}");
}

static void paris_calls(struct pair *p, int times, int64_t every_ms)
{
    for (int i = 0; i < times; i++) {
        site_send(&p->b, &short_one);
        pair_advance(p, every_ms);
    }
}

static void a_call_after_the_correction_ends_the_wait(void **state)
{
    (void)state;
    for (int is_soon = 0; is_soon < 2; is_soon++) {
        struct pair *p = with_paris_refusing();

        pair_advance(p, 2 * MINUTE);
        paris_calls(p, 1, is_soon ? 5 * SECOND : MINUTE);
        assert_int_equal(site_messages(&p->b), 0);
        correct_paris(p);
        paris_calls(p, 1, is_soon ? 11 * SECOND : SECOND);
        assert_int_equal(site_messages(&p->a), 2);
        assert_int_equal(site_messages(&p->b), 1);
        pair_free(&p);
    }
}

static void its_calls_do_not_put_off_the_planned_attempt(void **state)
{
    struct pair *p = with_paris_refusing();

    (void)state;
    pair_advance(p, 2 * MINUTE); /* the next attempt is planned for 400 s */
    paris_calls(p, 1, MINUTE);
    correct_paris(p);
    pair_advance(p, 4 * MINUTE);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

static void its_calls_cause_no_storm(void **state)
{
    struct pair *p = with_paris_refusing();

    (void)state;
    paris_calls(p, 360, 10 * SECOND);
    assert_int_equal(site_messages(&p->a), 360);
    assert_in_range(site_events(&p->a, EVENT_OPEN_FAILED), 30, 48);
    assert_int_equal(site_queued(&p->a), 1);
    correct_paris(p);
    paris_calls(p, 13, 10 * SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

/* ---- a receiver without room ----------------------------------------------------------------- */

static int64_t free_space = INT64_MAX;

int64_t __wrap_store_free_space(struct store *store);
int64_t __wrap_store_free_space(struct store *store)
{
    (void)store;
    return free_space;
}

static void what_does_not_fit_is_refused_at_the_start(void **state)
{
    struct pair *p = pair_of("window-size: 4", "");

    (void)state;
    free_space = 12 * MIB; /* of which 10 must stay free */
    site_send(&p->a, &(struct parcel){.octets = 3 * MIB});
    pair_advance(p, SECOND / 2);
    assert_true(site_event_says(&p->b, EVENT_TRANSFER_REFUSED, "needs 1 MiB more disk space"));
    assert_in_range(sim_octets(p->net), 1, MIB / 4);
    site_send(&p->a, &(struct parcel){.octets = MIB});
    pair_advance(p, 10 * SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    pair_advance(p, 20 * MINUTE);
    assert_int_equal(site_queued(&p->a), 1);
    free_space = 14 * MIB;
    pair_advance(p, 11 * MINUTE);
    assert_int_equal(site_messages(&p->b), 2);
    free_space = INT64_MAX;
    pair_free(&p);
}

/* ---- keep-order ------------------------------------------------------------------------------ */

static struct site *ordered_start(struct choker *c, enum fault fault, bool is_folder)
{
    struct site *a = choker_start(c, fault,
                                  is_folder ? "resume-transfers: false"
                                            : "keep-order: true, resume-transfers: false");

    if (is_folder)
        site_change_object(a, a->mailbox, "{\"drop-folders\": true}");
    return a;
}

static void in_order_one_keeps_its_place_however_long_it_fails(void **state)
{
    static const enum fault faults[] = {HANGS_UP, ABORTS, JEOPARDIZED, HANGS_UP_AT_END,
                                        REFUSES_AT_END};
    static struct choker c;

    (void)state;
    for (size_t i = 0; i < 2 * sizeof(faults) / sizeof(*faults); i++) {
        struct site *a = ordered_start(&c, faults[i / 2], i % 2);

        site_send(a, &(struct parcel){.octets = 9 * KIB});
        site_send(a, &short_one);
        pair_advance(c.pair, 10 * SECOND);
        assert_in_range(c.chokes, 3, 5);
        site_send(a, &(struct parcel){.octets = 100, .priority = MTS_URGENT});
        site_send(a, &(struct parcel){.octets = 100, .priority = MTS_NON_URGENT});
        pair_advance(c.pair, 10 * SECOND);
        assert_int_equal(c.whole, 2);
        pair_advance(c.pair, 30 * MINUTE);
        site_restart(a);
        pair_advance(c.pair, 30 * MINUTE);
        assert_int_equal(c.whole, 2);
        assert_in_range(c.chokes, 10, 120);
        c.takes = MIB;
        pair_advance(c.pair, 11 * MINUTE);
        assert_int_equal(c.whole, 4);
        assert_true(c.last_whole < KIB);
        choker_end(&c);
    }
}

#define AIR_TRAFFIC "aftn-routes: [LF], resume-transfers: false"

static void air_traffic_passes_messages_that_are_at_fault(void **state)
{
    static const enum fault faults[] = {HANGS_UP, ABORTS, HANGS_UP_AT_END, REFUSES_AT_END};
    static struct choker c;

    (void)state;
    for (size_t i = 0; i < sizeof(faults) / sizeof(*faults); i++) {
        struct site *a = choker_start(&c, faults[i], AIR_TRAFFIC);

        site_send(a, &(struct parcel){.octets = 9 * KIB});
        site_send(a, &(struct parcel){.octets = 9 * KIB});
        site_send(a, &short_one);
        pair_advance(c.pair, 20 * SECOND);
        assert_int_equal(c.whole, 0);
        pair_advance(c.pair, 3 * MINUTE);
        assert_int_equal(c.whole, 1);
        site_send(a, &short_one);
        pair_advance(c.pair, 5 * SECOND);
        assert_int_equal(c.whole, 2);
        choker_end(&c);
    }
}

static void air_traffic_stays_in_order_while_everything_is_refused(void **state)
{
    enum { COUNT = 4 };
    static struct choker c;
    struct site *a = choker_start(&c, REFUSES_AT_END, AIR_TRAFFIC);

    (void)state;
    c.takes = 0;
    for (size_t n = 1; n <= COUNT; n++)
        site_send(a, &(struct parcel){.octets = n * KIB});
    pair_advance(c.pair, 20 * MINUTE + SECOND / 2);
    c.takes = MIB;
    sim_distance(c.pair->net, 50);
    for (size_t n = 1; n <= COUNT; n++) {
        for (int ms = 0; ms < 10 * MINUTE && c.whole < n; ms += 10)
            pair_advance(c.pair, 10);
        assert_int_equal(c.last_whole / KIB, n);
    }
    choker_end(&c);
}

static void a_folder_waits_only_for_its_own_files(void **state)
{
    static struct choker c;
    struct site *a = ordered_start(&c, REFUSES_AT_END, true);

    (void)state;
    site_send(a, &(struct parcel){.octets = 9 * KIB});
    site_send(a, &short_one);
    site_send_to(a, "/S=Carol/PRMD=BISTRO/ADMD= /C=FR/", &short_one);
    pair_advance(c.pair, SECOND / 2);
    assert_int_equal(c.whole, 1);
    site_change_object(a, a->mailbox, "{\"drop-folders\": false}");
    site_send(a, &short_one);
    pair_advance(c.pair, SECOND / 2);
    assert_int_equal(c.whole, 2);
    assert_int_equal(site_queued(a), 2);
    choker_end(&c);
}

static void in_order_follows_a_change_of_the_setting(void **state)
{
    static struct choker c;
    struct site *a = choker_start(&c, REFUSES_AT_END, "");

    (void)state;
    site_send(a, &(struct parcel){.octets = 9 * KIB});
    pair_advance(c.pair, SECOND);
    site_change(a, "{\"keep-order\": true}");
    site_send(a, &short_one);
    pair_advance(c.pair, MINUTE);
    assert_int_equal(c.whole, 0);
    site_change(a, "{\"keep-order\": false}");
    pair_advance(c.pair, SECOND);
    assert_int_equal(c.whole, 1);
    choker_end(&c);
}

static void in_order_only_what_is_more_urgent_goes_beside_a_transfer(void **state)
{
    static struct choker c;
    struct site *a = choker_start(&c, STALLS, "keep-order: true");

    (void)state;
    site_send(a, &(struct parcel){.octets = 20 * KIB});
    site_send(a, &short_one);
    pair_advance(c.pair, SECOND / 2);
    assert_int_equal(c.calls, 1);
    site_send(a, &(struct parcel){.octets = 100, .priority = MTS_URGENT});
    pair_advance(c.pair, SECOND / 2);
    assert_int_equal(c.whole, 1);
    pair_advance(c.pair, 10 * SECOND);
    assert_int_equal(c.whole, 1);
    choker_end(&c);
}

/* Only the long one asks for a report, so the report shows which has arrived. */
static void in_order_a_broken_transfer_is_not_overtaken(void **state)
{
    static const char *const peers[] = {"", "resume-transfers: false"};

    (void)state;
    for (size_t i = 0; i < 2 * sizeof(peers) / sizeof(*peers); i++) {
        struct pair *p =
            pair_of("keep-order: true, checkpoint-size: 4, window-size: 1", peers[i / 2]);

        sim_distance(p->net, 100);
        sim_cut_after(p->net, 50 * KIB);
        site_send(&p->a, &(struct parcel){.octets = 200 * KIB, .report = true});
        site_send(&p->a, &(struct parcel){.octets = 100 * KIB});
        site_send(&p->a, &short_one);
        for (int ms = 0; ms < MINUTE && !site_events(&p->a, EVENT_TRANSFER_FAILED); ms += 100)
            pair_advance(p, 100);
        if (i % 2)
            site_restart(&p->b);
        for (int ms = 0; ms < MINUTE && !site_reports(&p->a); ms += 100)
            pair_advance(p, 100);
        assert_int_equal(site_reports(&p->a), 1);
        assert_int_equal(site_messages(&p->b), 1);
        pair_free(&p);
    }
}

static void in_order_new_mail_does_not_pass_the_backlog_of_an_outage(void **state)
{
    enum { BACKLOG = 30 };
    static struct choker c;
    struct site *a = choker_start(&c, HANGS_UP_AT_END, "keep-order: true, resume-transfers: false");
    const struct mta_queue *queue = mta_find_queue(a->mta, a->connector);

    (void)state;
    c.takes = 0;
    for (int i = 0; i < BACKLOG; i++)
        site_send(a, &(struct parcel){.octets = KIB});
    for (int ms = 0; queue->suspects.count < 6; ms += SECOND) {
        assert_true(ms < 30 * MINUTE);
        pair_advance(c.pair, SECOND);
    }
    c.takes = MIB;
    site_send(a, &short_one);
    sim_distance(c.pair->net, 10);
    await_short_message(&c);
    assert_int_equal(c.whole, BACKLOG + 1);
    choker_end(&c);
}

/* ---- distress -------------------------------------------------------------------------------- */

static void distress_passes_an_urgent_message_that_fails(void **state)
{
    const struct parcel distress = distress_parcel();
    static struct choker c;

    (void)state;
    for (int i = 0; i < 2 * FAULTS; i++) {
        struct site *a = choker_start(&c, (enum fault)(i / 2), "keep-order: true");

        site_send(a, &(struct parcel){.octets = 20 * KIB, .priority = MTS_URGENT});
        pair_advance(c.pair, i % 2 ? 7 * MINUTE : SECOND / 2);
        site_send(a, &distress);
        pair_advance(c.pair, SECOND / 4);
        assert_int_equal(c.whole, 1);
        choker_end(&c);
    }
}

/* The first message leaves an open association behind, on which the peer may then fall silent. */
static void distress_that_fails_is_repeated_every_few_seconds(void **state)
{
    const struct parcel distress = distress_parcel();
    static struct choker c;

    (void)state;
    for (enum fault fault = 0; fault < FAULTS; fault++) {
        struct site *a = choker_start(&c, fault, "keep-order: true, max-transfer-retries: 2");

        site_send(a, &short_one);
        pair_advance(c.pair, SECOND);
        c.takes = 0;
        site_send(a, &distress);
        pair_advance(c.pair, fault == STALLS ? SECOND : MINUTE);
        assert_in_range(c.chokes, 1, 35);
        c.takes = KIB;
        pair_advance(c.pair, 3 * SECOND);
        assert_int_equal(c.whole, 2);
        choker_end(&c);
    }
}

static void refused_distress_uses_one_retry_in_each_interval(void **state)
{
    const struct parcel distress = distress_parcel();
    static struct choker c;
    struct site *a =
        choker_start(&c, REFUSES_AT_END, "max-transfer-retries: 2, transfer-interval: 20");

    (void)state;
    c.takes = 0;
    site_send(a, &distress);
    pair_advance(c.pair, 40 * SECOND);
    assert_int_equal(site_reports(a), 0);
    pair_advance(c.pair, 30 * SECOND);
    assert_int_equal(site_reports(a), 1);
    choker_end(&c);
}

static void distress_does_not_flood_a_frozen_peer(void **state)
{
    const struct parcel distress = distress_parcel();
    static struct choker c;
    struct site *a = choker_start(&c, STALLS, "");

    (void)state;
    c.is_frozen = true;
    site_send(a, &distress);
    pair_advance(c.pair, 70 * SECOND);
    assert_in_range(c.calls, 3, 8);
    choker_end(&c);
}

static void distress_goes_first_after_the_probation_of_a_gateway(void **state)
{
    const struct parcel distress = distress_parcel();
    static struct choker c;
    struct site *a = choker_start(&c, HANGS_UP_AT_END, "keep-order: true, reroute-deferred: true");
    struct mta_queue *queue = mta_find_queue(a->mta, a->connector);

    (void)state;
    c.takes = 0;
    queue->is_gateway_on_probation = true;
    site_send(a, &distress);
    pair_advance(c.pair, 20 * SECOND);
    assert_true(c.chokes > 6);
    c.takes = MIB;
    queue->is_gateway_on_probation = false;
    sim_distance(c.pair->net, 50);
    for (int i = 0; i < 100; i++)
        site_send(a, &(struct parcel){.octets = KIB});
    await_short_message(&c);
    assert_true(c.whole < 25); /* Its next attempt is due within two seconds. */
    choker_end(&c);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(short_ones_pass_whatever_breaks),
        cmocka_unit_test(they_pass_many_long_ones_which_go_when_they_can),
        cmocka_unit_test(they_pass_many_that_came_just_before),
        cmocka_unit_test(a_peer_that_breaks_everything_is_soon_left_in_peace),
        cmocka_unit_test(a_new_message_does_not_wait_behind_many_that_break),
        cmocka_unit_test(a_refused_message_is_retried_soon_and_not_returned),
        cmocka_unit_test(a_short_outage_costs_seconds_unless_an_interval_is_set),
        cmocka_unit_test(early_calls_grow_and_do_not_count),
        cmocka_unit_test(the_logged_delay_is_exact_although_the_clock_ticks),
        cmocka_unit_test(a_peer_that_stays_busy_is_called_often_and_logged_seldom),
        cmocka_unit_test(a_call_after_the_correction_ends_the_wait),
        cmocka_unit_test(its_calls_do_not_put_off_the_planned_attempt),
        cmocka_unit_test(its_calls_cause_no_storm),
        cmocka_unit_test(what_does_not_fit_is_refused_at_the_start),
        cmocka_unit_test(in_order_one_keeps_its_place_however_long_it_fails),
        cmocka_unit_test(air_traffic_passes_messages_that_are_at_fault),
        cmocka_unit_test(air_traffic_stays_in_order_while_everything_is_refused),
        cmocka_unit_test(a_folder_waits_only_for_its_own_files),
        cmocka_unit_test(in_order_follows_a_change_of_the_setting),
        cmocka_unit_test(in_order_only_what_is_more_urgent_goes_beside_a_transfer),
        cmocka_unit_test(in_order_a_broken_transfer_is_not_overtaken),
        cmocka_unit_test(in_order_new_mail_does_not_pass_the_backlog_of_an_outage),
        cmocka_unit_test(refused_distress_uses_one_retry_in_each_interval),
        cmocka_unit_test(distress_does_not_flood_a_frozen_peer),
        cmocka_unit_test(distress_goes_first_after_the_probation_of_a_gateway),
        cmocka_unit_test(distress_passes_an_urgent_message_that_fails),
        cmocka_unit_test(distress_that_fails_is_repeated_every_few_seconds),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
