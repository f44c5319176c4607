/* SPDX-License-Identifier: Apache-2.0 */
/* Recovery and resumption: between two MTAs, and with peers that refuse it in all known ways. */
#include "base/error.h"
#include "osi/stack/stack_internal.h"
#include "p1/p1_bind.h"
#include "pair.h"
#include "peer.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

enum {
    SECOND = 1000,
    MINUTE = 60 * SECOND,
    KIB = 1024,
    LONG = 200 * KIB,
    CALLS = 32,
    DISTANCE = 5
};
enum { RECOVERED = 20340, RESUMED = 20341, ANEW = 20342, NOT_ASKED = 20345, OPEN_FAILED = 289 };

#define SMALL      "checkpoint-size: 1, window-size: 4"
#define NO_RETRIES SMALL ", max-transfer-retries: 0, max-open-retries: 0"

static const struct parcel long_one = {.octets = LONG};

/* ---- two MTAs -------------------------------------------------------------------------------- */

static void carry(struct pair *p, uint64_t octets)
{
    const uint64_t goal = sim_octets(p->net) + octets;

    for (int ms = 0; sim_octets(p->net) < goal; ms += DISTANCE) {
        assert_true(ms < 2 * SECOND); /* progress is not made to wait */
        pair_advance(p, DISTANCE);
    }
}

static void break_often(const char *mode, bool responder_sends, bool unnoticed)
{
    enum { BREAKS = 4 };
    char a[256], b[256];
    struct site *from, *to;
    struct pair *p;

    snprintf(
        a, sizeof(a),
        NO_RETRIES
        ", max-associations: 1, urgent-associations: 0, conformance: \"%s\", two-way-alternate: %s",
        mode, responder_sends ? "true" : "false");
    snprintf(b, sizeof(b), "%.200s, schedule: %s", a,
             responder_sends ? "remote-initiated" : "always");
    p = pair_of(a, b);
    from = responder_sends ? &p->b : &p->a;
    to = responder_sends ? &p->a : &p->b;
    sim_distance(p->net, DISTANCE);
    site_send(from, &long_one);
    if (responder_sends)
        site_send(to, &(struct parcel){.octets = 10});
    for (int i = 0; i < BREAKS; i++) {
        carry(p, 40 * KIB);
        sim_break(p->a.io, p->b.io, unnoticed);
    }
    pair_advance(p, 3 * SECOND);
    assert_int_equal(site_messages(to), 1);
    assert_int_equal(site_queued(from), 0);
    assert_int_equal(site_events(to, RECOVERED), BREAKS);
    assert_int_equal(site_events(from, RESUMED), BREAKS);
    assert_int_equal(site_associations(&p->b), 1);
    assert_in_range(sim_octets(p->net), LONG, LONG * 13 / 10);
    pair_free(&p);
}

static void test_progress_costs_no_retries(void **state)
{
    static const char *const modes[] = {"1988-normal", "1988-x410", "1984"};

    (void)state;
    for (unsigned i = 0; i < 12; i++)
        break_often(modes[i / 4], i & 1, i & 2);
}

static bool partials_are_damaged;

int __real_store_get_partial(struct store *store, int64_t id, struct arena *arena,
                             struct store_partial *out);
int __wrap_store_get_partial(struct store *store, int64_t id, struct arena *arena,
                             struct store_partial *out);

int __wrap_store_get_partial(struct store *store, int64_t id, struct arena *arena,
                             struct store_partial *out)
{
    return partials_are_damaged ? X4_EDAMAGED : __real_store_get_partial(store, id, arena, out);
}

/* An abort would invite the sender to resume once more, in vain. */
static void test_damaged_part_is_sent_anew(void **state)
{
    struct pair *p = pair_of(NO_RETRIES, NO_RETRIES);

    (void)state;
    sim_distance(p->net, DISTANCE);
    site_send(&p->a, &long_one);
    carry(p, 100 * KIB);
    partials_are_damaged = true;
    sim_break(p->a.io, p->b.io, false);
    pair_advance(p, 3 * SECOND);
    partials_are_damaged = false;
    assert_int_equal(site_events(&p->b, EVENT_RESUME_REFUSED), 1);
    assert_int_equal(site_events(&p->b, EVENT_TRANSFER_REFUSED), 0);
    assert_int_equal(site_messages(&p->b), 1);
    assert_int_equal(site_queued(&p->a), 0);
    pair_free(&p);
}

static void test_changes_during_the_break(void **state)
{
    static const struct {
        const char *a, *b;
        unsigned recovered, resumed, delivered;
    } cases[] = {
        {"{}", "{}", 1, 1, 1},
        {"{\"resume-transfers\": false}", "{}", 0, 0, 1},
        {"{}", "{\"resume-transfers\": false}", 0, 0, 1},
        {"{\"internal-trace\": \"send\"}", "{}", 1, 0, 1}, /* other octets */
        {"{\"conformance\": \"1988-x410\"}", "{}", 0, 0, 1},
        {"{}", "{\"remote-mta-password\": \"revoked\"}", 0, 0, 0},
        {"{}", "{\"remote-hosts\": [\"10.0.0.7\"]}", 0, 0, 0},
        {"{}", "{\"enabled\": false}", 0, 0, 0},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct pair *p = pair_of(SMALL ", internal-trace: strip", "");

        sim_cut_after(p->net, LONG / 2);
        site_send(&p->a, &long_one);
        pair_advance(p, SECOND / 2);
        site_change(&p->a, cases[i].a);
        site_change(&p->b, cases[i].b);
        pair_advance(p, 3 * SECOND);
        assert_int_equal(site_events(&p->b, RECOVERED), cases[i].recovered);
        assert_int_equal(site_events(&p->a, RESUMED), cases[i].resumed);
        assert_int_equal(site_messages(&p->b), cases[i].delivered);
        pair_free(&p);
    }
}

/* ---- a peer that refuses --------------------------------------------------------------------- */

enum answer { ACCEPTS, CANNOT, BUSY, ABORTS, HANGS_UP, SILENT, EXCEPTION, HAS_IT };

struct manner {
    enum answer to_recover, to_resume;
    enum s_reason reason;
};

struct refuser {
    struct manner manner;
    struct pair *pair;
    struct io *io;
    struct io_listener *listener;
    struct visit {
        struct refuser *refuser;
        struct sim_peer peer;
        bool resumed;
    } visit[CALLS];
    unsigned calls, asked, starts, whole;
    unsigned breaks; /* transfers that it is still to break */
    bool reports;    /* with exception 5 */
};

static void answer(struct visit *v, enum answer how)
{
    struct stack *st = v->peer.stack;
    const int64_t now = sim_peer_now(&v->peer);

    switch (how) {
    case ACCEPTS: stack_accept(st, SLICE_NONE, now); break;
    case CANNOT: stack_refuse(st, P1_BIND_AUTHENTICATION_ERROR, now); break;
    case BUSY: stack_refuse(st, P1_BIND_BUSY, now); break;
    case ABORTS: stack_abort(st, RT_ABORT_LOCAL_SYSTEM_PROBLEM, now); break;
    case HAS_IT: stack_abort(st, RT_ABORT_TRANSFER_COMPLETED, now); break;
    case HANGS_UP: sim_peer_hang_up(&v->peer, true); break;
    case SILENT: v->peer.raw = true; break;
    case EXCEPTION: rtpm_exception(&st->rtpm, v->refuser->manner.reason); break;
    }
}

static void at_checkpoint(struct visit *v, uint32_t serial)
{
    struct refuser *r = v->refuser;

    if (serial != 20 || v->resumed || !r->breaks) {
        stack_checkpoint_secured(v->peer.stack, serial, sim_peer_now(&v->peer));
        return;
    }
    r->breaks--;
    if (r->reports)
        rtpm_exception(&v->peer.stack->rtpm, S_REASON_LOCAL_SS_USER_ERROR);
    else
        answer(v, HANGS_UP);
}

static void on_event(void *ctx, const struct stack_event *ev)
{
    struct visit *v = ctx;
    struct refuser *r = v->refuser;

    if (ev->type == STACK_EV_OPEN_IND) {
        r->asked += ev->u.open.recover != NULL;
        answer(v, ev->u.open.recover ? r->manner.to_recover : ACCEPTS);
    } else if (ev->type == STACK_EV_RECEIVE_START) {
        v->resumed = ev->u.resumed != NULL;
        r->asked += v->resumed;
        r->starts += !v->resumed;
        if (v->resumed && r->manner.to_resume != ACCEPTS)
            answer(v, r->manner.to_resume);
    } else if (ev->type == STACK_EV_RECEIVE_CHECKPOINT) {
        at_checkpoint(v, ev->u.checkpoint);
    } else if (ev->type == STACK_EV_RECEIVE_END) {
        r->whole++;
        stack_receive_secured(v->peer.stack, sim_peer_now(&v->peer));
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
    struct refuser *r = ctx;
    struct visit *v = &r->visit[r->calls++];

    (void)remote;
    (void)local;
    assert_true(r->calls < CALLS);
    *v = (struct visit){.refuser = r, .peer = {.io = r->io, .on_event = on_event, .ctx = v}};
    sim_peer_answer(&v->peer, conn, &params);
}

static void refuser_start(struct refuser *r, const char *connector)
{
    struct io_listen_params at = {.on_incoming = incoming, .ctx = r};
    char why[128];

    r->pair = pair_of(connector, "");
    site_change(&r->pair->a, "{\"remote-hosts\": [\"10.0.0.9\"], \"remote-mta-password\": null}");
    r->io = sim_host(r->pair->net, "10.0.0.9");
    assert_int_equal(io_addr_parse("10.0.0.9", 102, &at.local), 0);
    assert_int_equal(r->io->ops->listen(r->io, &at, &r->listener, why, sizeof(why)), 0);
}

static void refuser_end(struct refuser *r)
{
    for (unsigned i = 0; i < r->calls; i++)
        sim_peer_free(&r->visit[i].peer);
    r->io->ops->listener_free(&r->listener);
    pair_free(&r->pair);
}

static void send_broken(struct refuser *r, unsigned breaks, int64_t ms)
{
    r->breaks = breaks;
    r->asked = r->whole = r->starts = 0;
    site_send(&r->pair->a, &(struct parcel){.octets = 40 * KIB});
    pair_advance(r->pair, ms);
    assert_int_equal(site_queued(&r->pair->a), 0);
}

static void test_refusers_get_it_anew(void **state)
{
    static const struct manner manners[] = {
        {CANNOT, ABORTS, 0},     {BUSY, ABORTS, 0},       {ABORTS, ABORTS, 0},
        {HANGS_UP, HANGS_UP, 0}, {SILENT, SILENT, 0},     {ACCEPTS, ABORTS, 0},
        {ACCEPTS, EXCEPTION, 0}, {ACCEPTS, EXCEPTION, 3}, {ACCEPTS, EXCEPTION, 5},
        {ACCEPTS, EXCEPTION, 6}, {ACCEPTS, HAS_IT, 0},
    };

    (void)state;
    for (size_t i = 0; i < 2 * sizeof(manners) / sizeof(manners[0]); i++) {
        struct refuser r = {.manner = manners[i / 2]};
        const int64_t ms = r.manner.to_resume == SILENT ? 15 * MINUTE : 10 * SECOND;

        refuser_start(&r, i % 2 ? "max-transfer-retries: 0"
                                : "max-transfer-retries: 0, conformance: 1988-x410");
        for (unsigned n = 0; n < 4; n++) {
            send_broken(&r, 1, n == 2 ? 60 * MINUTE : ms);
            assert_int_equal(r.starts, 2);
            assert_int_equal(r.whole, 1);
            assert_int_equal(r.asked > 0, n != 2); /* remembered, but not for ever */
        }
        assert_true(site_events(&r.pair->a, NOT_ASKED) > 0);
        assert_int_equal(site_events(&r.pair->a, OPEN_FAILED), 0);
        refuser_end(&r);
    }
}

static void test_local_error_is_resumed_on_the_association(void **state)
{
    struct refuser r = {.reports = true};

    (void)state;
    refuser_start(&r, NO_RETRIES);
    send_broken(&r, 1, SECOND);
    assert_int_equal(r.calls, 1);
    assert_int_equal(r.starts, 1);
    assert_int_equal(r.whole, 1);
    refuser_end(&r);
}

static void test_busy_peer_is_resumed_after_a_bind(void **state)
{
    struct refuser r = {.manner.to_recover = BUSY};

    (void)state;
    refuser_start(&r, NO_RETRIES);
    send_broken(&r, 1, 2 * SECOND);
    assert_int_equal(r.starts, 1);
    assert_int_equal(r.whole, 1);
    refuser_end(&r);
}

static void test_starting_again_is_no_progress(void **state)
{
    struct refuser r = {.manner = {ACCEPTS, EXCEPTION, 5}, .reports = true};

    (void)state;
    refuser_start(&r, NO_RETRIES);
    send_broken(&r, 1000, MINUTE);
    assert_int_equal(r.starts, 2);
    assert_int_equal(site_events(&r.pair->a, ANEW), 1);
    assert_int_equal(site_reports(&r.pair->a), 1);
    refuser_end(&r);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_progress_costs_no_retries),
        cmocka_unit_test(test_damaged_part_is_sent_anew),
        cmocka_unit_test(test_changes_during_the_break),
        cmocka_unit_test(test_refusers_get_it_anew),
        cmocka_unit_test(test_local_error_is_resumed_on_the_association),
        cmocka_unit_test(test_busy_peer_is_resumed_after_a_bind),
        cmocka_unit_test(test_starting_again_is_no_progress),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
