/* SPDX-License-Identifier: Apache-2.0 */
/* What a sender still knows after a restart or a failover: which messages the peer may have, how
 * far a transfer had come, how often it has called in vain, and whom it has blocked. */
#include "../mta/cached.h"
#include "trio.h"

#include "base/error.h"
#include "connector/common/guard.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

enum { SECOND = 1000, KIB = 1024, LONG = 600 * KIB };

#define SMALL "checkpoint-size: 1, window-size: 16"

static const struct parcel letter = {.octets = 100}, long_one = {.octets = LONG};

static unsigned awaited; /* commits that have a completion */
static int commit_error;

void __real_store_commit(struct store_txn **txn, void (*done)(void *, int), void *ctx);
void __wrap_store_commit(struct store_txn **txn, void (*done)(void *, int), void *ctx);
void __wrap_store_commit(struct store_txn **txn, void (*done)(void *, int), void *ctx)
{
    awaited += done != NULL;
    if (commit_error)
        store_fail(*txn, commit_error);
    __real_store_commit(txn, done, ctx);
}

static unsigned in_doubt(const struct site *s)
{
    const struct mta_queue *q = mta_find_queue(s->mta, s->connector);
    unsigned n = 0;

    assert_int_equal(q->ready_count + q->waiting_count, q->count);
    for (const struct mta_item *i = mta_queue_first(q, MTA_RANK_NON_URGENT); i;
         i = mta_queue_after(i))
        n += i->in_doubt;
    LIST_EACH(it, &q->waiting)
    {
        n += LIST_ITEM(it, struct mta_item, in_place)->in_doubt;
    }
    return n;
}

/* ---- whether a transfer has begun ------------------------------------------------------------ */

static void unoffered_mail_takes_another_route_at_once(void **state)
{
    static const struct pair_options options = {
        .a_more = "  ou=Site/cn=Configuration/cn=Connections/cn=spare: {\n"
                  "    stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP, enabled: false,\n"
                  "    remote-mta-name: PARIS, address-spaces: ['C=FR'], remote-hosts: 10.0.0.2}\n",
        .a_connector = "remote-hosts: 10.0.0.7",
    };
    struct pair *p = pair_new(&options);

    (void)state;
    sim_host_refuse(sim_host(p->net, "10.0.0.7"), true);
    site_send(&p->a, &letter);
    pair_advance(p, SECOND);
    site_restart(&p->a);
    site_change_object(&p->a, "/o=Net/ou=Site/cn=Configuration/cn=Connections/cn=spare",
                       "{\"enabled\": true}");
    pair_advance(p, 3 * SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

static void only_what_was_being_sent_is_in_doubt(void **state)
{
    struct pair *p = pair_of(SMALL ", max-associations: 1", "");

    (void)state;
    sim_distance(p->net, 10);
    site_send(&p->a, &long_one);
    for (int i = 0; i < 10; i++)
        site_send(&p->a, &letter);
    pair_advance(p, 300);
    site_restart(&p->a);
    assert_int_equal(site_queued(&p->a), 11);
    assert_int_equal(in_doubt(&p->a), 1);
    pair_free(&p);
}

/* Whenever it happens, all that the peer has and that is still queued must be in doubt. */
static void what_the_peer_may_have_is_always_in_doubt(void **state)
{
    enum { COUNT = 20 };
    unsigned caught = 0;

    (void)state;
    for (int64_t ms = 0; ms < 60; ms++) {
        struct pair *p = pair_of("max-associations: 1", "");

        sim_distance(p->net, 1);
        for (int i = 0; i < COUNT; i++)
            site_send(&p->a, &letter);
        pair_advance(p, ms);
        commit_error = X4_EIO; /* nothing more reaches the disk, as in a crash */
        site_restart(&p->a);
        commit_error = 0;
        assert_true(in_doubt(&p->a) + COUNT >= site_messages(&p->b) + site_queued(&p->a));
        caught += site_messages(&p->b) + site_queued(&p->a) > COUNT;
        pair_free(&p);
    }
    assert_true(caught > 0);
}

static void a_working_line_costs_no_further_commit(void **state)
{
    struct pair *p = pair_of("", "");

    (void)state;
    site_send(&p->a, &letter);
    pair_advance(p, 3 * SECOND);
    awaited = 0;
    for (int i = 0; i < 10; i++) {
        site_send(&p->a, &letter);
        pair_advance(p, i * SECOND);
    }
    assert_int_equal(site_messages(&p->b), 11);
    assert_int_equal(awaited, 10 * 3); /* to accept it at both ends, and to delete it */
    pair_free(&p);
}

static void nothing_leaves_unrecorded_unless_the_store_is_full(void **state)
{
    (void)state;
    for (int full = 0; full <= 1; full++) {
        struct pair *p = pair_of("schedule: never", "");

        site_send(&p->a, &letter);
        pair_settle(p);
        commit_error = full ? X4_EFULL : X4_EIO;
        site_change(&p->a, "{\"schedule\": \"always\"}");
        pair_settle(p);
        commit_error = 0;
        assert_int_equal(mta_counters(p->b.mta)->octets_in > 0, full);
        pair_advance(p, 6 * SECOND);
        assert_int_equal(site_messages(&p->b), 1);
        pair_free(&p);
    }
}

static void a_new_home_knows_what_nobody_was_offered(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL));

    (void)state;
    sim_host_refuse(t->paris.io, true);
    for (int i = 0; i < NODES; i++)
        site_send(&t->node[i], &letter);
    trio_advance(t, 3 * SECOND); /* the other nodes have cleared theirs, which is taken back */
    trio_kill(t, 0);
    trio_advance(t, 3 * SECOND);
    assert_int_equal(site_queued(&t->node[trio_home(t)]), NODES);
    assert_int_equal(in_doubt(&t->node[trio_home(t)]), 0);
    trio_free(&t);
}

static void a_new_home_keeps_the_doubt_about_a_transfer(void **state)
{
    struct trio *t = trio_of(SMALL, CALLS(VIRTUAL));

    (void)state;
    sim_distance(t->net, 10);
    site_send(&t->node[0], &long_one);
    trio_advance(t, 300);
    trio_kill(t, 0);
    sim_host_refuse(t->paris.io, true);
    trio_advance(t, 3 * SECOND);
    assert_int_equal(in_doubt(&t->node[trio_home(t)]), 1);
    trio_free(&t);
}

/* ---- the last checkpoint --------------------------------------------------------------------- */

static bool count_note(void *count, const struct store_note *note)
{
    (void)note;
    ++*(unsigned *)count;
    return true;
}

static unsigned bookmarks(const struct site *s)
{
    unsigned count = 0;

    store_scan_notes(s->store, &(struct store_note_range){.topic = SLICE_LIT("bookmark")},
                     count_note, &count);
    return count;
}

static void resume_after_crashes(const char *mode, bool responder_sends)
{
    enum { CRASHES = 3 };
    char a[256], b[256];
    struct site *from, *to;
    struct pair *p;

    snprintf(a, sizeof(a), SMALL ", conformance: \"%s\", two-way-alternate: %s", mode,
             responder_sends ? "true" : "false");
    snprintf(b, sizeof(b), "%.200s, schedule: %s", a,
             responder_sends ? "remote-initiated" : "always");
    p = pair_of(a, b);
    from = responder_sends ? &p->b : &p->a;
    to = responder_sends ? &p->a : &p->b;
    sim_distance(p->net, 20);
    site_send(from, &long_one);
    if (responder_sends)
        site_send(to, &letter);
    for (uint64_t i = 1; i <= CRASHES; i++) {
        for (int ms = 0; sim_octets(p->net) < i * LONG / 4; ms += 10) {
            assert_true(ms < 10 * SECOND);
            pair_advance(p, 10);
        }
        commit_error = X4_EIO;
        site_restart(from);
        commit_error = 0;
    }
    pair_advance(p, 10 * SECOND);
    assert_int_equal(site_messages(to), 1);
    assert_int_equal(site_events(to, EVENT_RECEPTION_RESUMED), CRASHES);
    assert_int_equal(site_events(from, EVENT_TRANSFER_ANEW), 0);
    assert_in_range(sim_octets(p->net), LONG, LONG * 3 / 2);
    assert_int_equal(bookmarks(from), 0);
    pair_free(&p);
}

static void a_sender_resumes_after_its_crashes(void **state)
{
    static const char *const modes[] = {"1988-normal", "1988-x410", "1984"};

    (void)state;
    for (unsigned i = 0; i < 6; i++)
        resume_after_crashes(modes[i / 2], i & 1);
}

/* It calls from another address, so the peer refuses to recover the association. And the line is so
 * fast that the stored checkpoint is far behind. */
static void another_node_resumes(void **state)
{
    struct trio *t = trio_of(SMALL, CALLS(VIRTUAL));

    (void)state;
    sim_distance(t->net, 4);
    site_send(&t->node[0], &long_one);
    trio_advance(t, 220);
    assert_in_range(sim_octets(t->net), LONG / 2, LONG - 1);
    trio_kill(t, 0);
    trio_advance(t, 4 * SECOND);
    assert_int_equal(site_messages(&t->paris), 1);
    assert_int_equal(site_events(&t->paris, EVENT_RECEPTION_RESUMED), 1);
    assert_int_equal(trio_events(t, EVENT_TRANSFER_ANEW), 0);
    trio_free(&t);
}

/* ---- failed opens ---------------------------------------------------------------------------- */

#define EVERY_MINUTE "open-interval: 60, max-open-retries: 5"

/* Calls are made at once and after each minute, and the sixth is the last. */
static void assert_returned_in_time(int64_t run_ms)
{
    struct pair *p = pair_of(EVERY_MINUTE, "");

    sim_host_refuse(p->b.io, true);
    sim_distance(p->net, 1);
    site_send(&p->a, &letter);
    for (int64_t ms = 0; ms < 270 * SECOND; ms += run_ms) {
        const unsigned calls = sim_calls(p->net);

        pair_advance(p, 10);
        assert_int_equal(sim_calls(p->net), calls + 1);
        pair_advance(p, run_ms);
        if (ms < 180 * SECOND && ms + run_ms >= 180 * SECOND)
            site_send(&p->a, &letter);
        pair_settle(p);
        site_restart(&p->a);
    }
    assert_int_equal(site_reports(&p->a), 0);
    pair_advance(p, 125 * SECOND);
    assert_int_equal(site_reports(&p->a), 1);
    assert_int_equal(site_queued(&p->a), 1);
    pair_free(&p);
}

static void failed_opens_count_on_after_restarts(void **state)
{
    (void)state;
    assert_returned_in_time(90 * SECOND);
    assert_returned_in_time(10 * SECOND);
}

static struct mta_item *first_item(const struct site *s)
{
    return mta_queue_first(mta_find_queue(s->mta, s->connector), MTA_RANK_NON_URGENT);
}

static void a_release_voids_them_for_good(void **state)
{
    struct pair *p = pair_of("open-interval: 1", "");
    int attempts;

    (void)state;
    sim_host_refuse(p->b.io, true);
    sim_distance(p->net, 1);
    site_send(&p->a, &letter);
    pair_advance(p, 300 * SECOND); /* more than the note lists */
    attempts = mta_item_attempts(first_item(&p->a));
    assert_in_range(attempts, 290, 300);
    site_restart(&p->a);
    assert_int_equal(mta_item_attempts(first_item(&p->a)), attempts);
    assert_int_equal(mta_release(p->a.mta, cached(p->a.mta, first_item(&p->a)->id), false,
                                 (struct mta_done){.fn = NULL}),
                     X4_OK);
    site_restart(&p->a);
    assert_int_equal(mta_item_attempts(first_item(&p->a)), 0);
    pair_free(&p);
}

static void a_new_home_counts_on(void **state)
{
    struct trio *t = trio_of("open-interval: 10", CALLS(VIRTUAL));

    (void)state;
    sim_host_refuse(t->paris.io, true);
    sim_distance(t->net, 1);
    site_send(&t->node[0], &letter);
    trio_advance(t, 21 * SECOND);
    trio_kill(t, 0);
    trio_advance(t, 4 * SECOND);
    assert_int_equal(mta_item_attempts(first_item(&t->node[trio_home(t)])), 3);
    trio_free(&t);
}

/* ---- blocks of callers ----------------------------------------------------------------------- */

static unsigned blocked(const struct site *s)
{
    struct guard_counters n;

    connectors_count_calls(s->connectors, &n);
    return n.blocked;
}

static void a_block_outlasts_a_restart_but_no_change(void **state)
{
    struct pair *p =
        pair_new(&(struct pair_options){.b_server = "bind-failures: 1, bind-block: 60"});

    (void)state;
    site_change(&p->b, "{\"remote-mta-password\": \"another\"}");
    site_send(&p->a, &letter);
    pair_advance(p, 6 * SECOND);
    site_restart(&p->b);
    pair_advance(p, 58 * SECOND);
    assert_int_equal(blocked(&p->b), 1);
    pair_advance(p, 2 * SECOND);
    assert_int_equal(blocked(&p->b), 0);
    site_restart(&p->b);
    assert_int_equal(connectors_open(p->a.connectors, p->a.connector), X4_OK);
    pair_advance(p, 119 * SECOND); /* one more failure, and twice as long */
    assert_int_equal(blocked(&p->b), 1);
    site_change(&p->b, "{\"remote-mta-password\": \"a third\"}");
    site_restart(&p->b);
    assert_int_equal(blocked(&p->b), 0);
    pair_free(&p);
}

static void and_the_death_of_its_node(void **state)
{
    struct trio *t = trio_of("", CALLS(VIRTUAL) ", local-mta-password: wrong");

    (void)state;
    site_send(&t->paris, &letter);
    for (int i = 0; !blocked(&t->node[0]); i++) {
        assert_true(i < 20);
        connectors_open(t->paris.connectors, t->paris.connector);
        trio_advance(t, 10);
    }
    trio_kill(t, 0);
    trio_advance(t, 4 * SECOND);
    assert_int_equal(blocked(&t->node[1]), 1);
    trio_free(&t);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(unoffered_mail_takes_another_route_at_once),
        cmocka_unit_test(only_what_was_being_sent_is_in_doubt),
        cmocka_unit_test(what_the_peer_may_have_is_always_in_doubt),
        cmocka_unit_test(a_working_line_costs_no_further_commit),
        cmocka_unit_test(nothing_leaves_unrecorded_unless_the_store_is_full),
        cmocka_unit_test(a_new_home_knows_what_nobody_was_offered),
        cmocka_unit_test(a_new_home_keeps_the_doubt_about_a_transfer),
        cmocka_unit_test(a_sender_resumes_after_its_crashes),
        cmocka_unit_test(another_node_resumes),
        cmocka_unit_test(failed_opens_count_on_after_restarts),
        cmocka_unit_test(a_release_voids_them_for_good),
        cmocka_unit_test(a_new_home_counts_on),
        cmocka_unit_test(a_block_outlasts_a_restart_but_no_change),
        cmocka_unit_test(and_the_death_of_its_node),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
