/* SPDX-License-Identifier: Apache-2.0 */
/* User agents under virtual time: how long refusals and guesses take, crowds, and the ways in which
 * the node ends their associations. */
#include "connector/user/frame/hasher.h"
#include "os/password/guesses.h"
#include "p3/p3.h"
#include "terminal.h"
#include "trio.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, REFUSAL = 200 };

#define SERVER     "/o=Net/ou=Site/cn=Configuration/cn=Servers/cn=S"
#define STACK      SERVER "/cn=Users"
#define LONDON     "10.0.0.1"
#define NOBODY     "/S=Nobody/PRMD=ACME/ADMD= /C=GB/"
#define CHEAP_HASH "$y$j75$abcdefgh$uMUXG79B2cFpoAYyDccUnsaH/aGTyBYMlnQidzyag01"
/* The argument of change-credentials, from "secret" to "stronger". */
#define CHANGE SLICE_LIT("\x31\x16\xa0\x08\x16\x06secret\xa1\x0a\x16\x08stronger")

static unsigned hashes;

bool __real_password_verify(enum password_owner owner, const char *password, const char *hash);
bool __wrap_password_verify(enum password_owner owner, const char *password, const char *hash);

bool __wrap_password_verify(enum password_owner owner, const char *password, const char *hash)
{
    hashes++;
    return __real_password_verify(owner, password, hash);
}

/* Returns how long it takes until the bind is refused, or the call closed. */
static int64_t time_refusal(struct pair *p, const char *name, const char *password)
{
    struct terminal *t = terminal_call(p->b.io, LONDON, name, password);
    const int64_t began = sim_time(p->net);

    for (pair_settle(p); !t->has_ended; pair_advance(p, 1))
        assert_false(t->is_bound);
    terminal_free(&t);
    return sim_time(p->net) - began;
}

static bool binds_at_once(struct pair *p, struct io *from, const char *password)
{
    struct terminal *t = terminal_call(from, LONDON, ANN, password);
    bool is_bound;

    pair_settle(p);
    is_bound = t->is_bound;
    terminal_free(&t);
    pair_settle(p);
    return is_bound;
}

/* ---- refusals -------------------------------------------------------------------------------- */

static void every_refusal_takes_one_hash_and_the_same_time(void **state)
{
    static const struct {
        const char *cause, *name, *password, *change;
    } cases[] = {
        {"wrong-password", ANN, "wrong", "{}"},
        {"unknown-user", NOBODY, "secret", "{}"},
        {"no-access", ANN, "secret", "{\"access\": \"p7\"}"},
        {"no-password", ANN, "", "{\"access\": \"p3\", \"password-hash\": null}"},
        {"disabled", ANN, "secret", "{\"enabled\": false}"},
    };
    struct pair *p = pair_with_users();

    (void)state;
    assert_true(binds_at_once(p, p->b.io, "secret"));
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        site_change_object(&p->a, p->a.mailbox, cases[i].change);
        hashes = 0;
        assert_int_equal(time_refusal(p, cases[i].name, cases[i].password), REFUSAL);
        assert_int_equal(hashes, 1);
        assert_true(site_event_says(&p->a, EVENT_USER_REFUSED, cases[i].cause));
    }
    pair_free(&p);
}

static void a_guesser_is_slowed_and_blocked_but_nobody_else(void **state)
{
    static const int64_t seconds[] = {0, 0, 0, 0, 0, 1, 2, 4, 8, 8, 8};
    struct pair *p = pair_with_users();
    char guess[] = "a";

    (void)state;
    for (size_t i = 0; i < sizeof(seconds) / sizeof(seconds[0]); i++, guess[0]++)
        assert_int_equal(time_refusal(p, ANN, guess) / SECOND, seconds[i]);
    assert_true(site_event_says(&p->a, EVENT_SOURCE_BLOCKED, "10.0.0.2 (users)"));
    assert_true(binds_at_once(p, sim_host(p->net, "10.0.0.3"), "secret"));
    site_restart(&p->a);
    assert_int_equal(time_refusal(p, ANN, "secret"), 0);
    site_send(&p->b, &(struct parcel){.octets = 100}); /* PARIS has the guesser's address. */
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->a), 1);
    site_change_object(&p->a, p->a.mailbox, "{\"access\": \"p3\"}");
    assert_true(binds_at_once(p, p->b.io, "secret"));
    pair_free(&p);
}

static void an_old_password_harms_no_neighbour(void **state)
{
    struct pair *p = pair_with_users();

    (void)state;
    for (int i = 0; i < 30; i++)
        assert_int_equal(time_refusal(p, ANN, "old"), REFUSAL);
    assert_true(binds_at_once(p, p->b.io, "secret"));
    pair_free(&p);
}

static void neither_many_connections_nor_many_names_give_more_guesses(void **state)
{
    struct guesses *g = guesses_new();
    struct guess_verdict verdict;
    const struct slice caller = SLICE_LIT("10.0.0.2");
    unsigned n = 0;
    const struct guess at_ann = {GUESS_AT_MAILBOX, caller, SLICE_LIT("ann"),
                                 slice_make(&n, sizeof(n)), SECOND};
    struct guess other = {GUESS_AT_MAILBOX, caller, at_ann.password, SLICE_LIT("x"), SECOND};

    (void)state;
    while (n < 100 && guesses_count(g, &at_ann, &verdict) == X4_OK)
        n++;
    assert_int_equal(n, 5 + 4);
    for (; n < 4500; n++)
        assert_int_equal(guesses_count(g, &other, &verdict), X4_OK);
    assert_int_equal(guesses_count(g, &at_ann, &verdict), X4_ELIMIT);
    other.name = at_ann.name;
    other.now += 2400 * SECOND;
    assert_int_equal(guesses_count(g, &other, &verdict), X4_OK);
    assert_int_equal(verdict.check_at, other.now);
    guesses_free(&g);
}

/* ---- crowds ---------------------------------------------------------------------------------- */

static void note_place(void *place, bool fits)
{
    assert_false(fits);
    *(unsigned *)place = hashes;
}

static void addresses_take_turns_at_the_hasher(void **state)
{
    enum { JOBS = 6 };
    struct sim_net *net = sim_net_new(0);
    struct hasher *hasher = hasher_new(sim_host(net, LONDON));
    struct hash_job jobs[JOBS];
    unsigned places[JOBS] = {0};

    (void)state;
    hashes = 0;
    for (int i = 0; i < JOBS; i++) {
        jobs[i] = (struct hash_job){"wrong", CHEAP_HASH, .done = note_place, .ctx = &places[i]};
        io_addr_parse(i < JOBS - 1 ? "10.0.0.2" : "10.0.0.3", (uint16_t)i, &jobs[i].caller);
        hasher_run(hasher, &jobs[i]);
    }
    hasher_cancel(hasher, &jobs[2]);
    while (sim_step(net))
        continue;
    assert_memory_equal(places, ((unsigned[]){1, 3, 0, 4, 5, 2}), sizeof(places));
    hasher_free(&hasher);
    sim_net_free(&net);
}

static void a_crowd_binds_through_one_address_and_leaves_room_for_mtas(void **state)
{
    enum { CROWD = 300 }; /* more than max-unbound */
    struct pair *p = pair_with_users();
    struct terminal *crowd[CROWD];

    (void)state;
    site_change_object(&p->a, p->a.mailbox, "{\"max-associations\": 1000}");
    hashes = 0;
    for (int i = 0; i < CROWD; i++)
        crowd[i] = terminal_call(p->b.io, LONDON, ANN, "secret");
    pair_settle(p);
    assert_int_equal(connectors_count_users(p->a.connectors).bound, CROWD);
    assert_int_equal(hashes, 1);
    site_change_object(&p->a, SERVER, "{\"max-user-connections\": 300, \"max-connections\": 5}");
    assert_int_equal(time_refusal(p, ANN, "secret"), 0);
    assert_int_equal(site_events(&p->a, EVENT_USER_CONNECTION_LIMIT), 1);
    site_send(&p->b, &(struct parcel){.octets = 100});
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->a), 1);
    for (int i = 0; i < CROWD; i++)
        terminal_free(&crowd[i]);
    pair_free(&p);
}

/* ---- ends ------------------------------------------------------------------------------------ */

static void a_silent_user_stays_and_one_who_does_not_read_goes(void **state)
{
    struct pair *p = pair_with_users();
    struct terminal *t = terminal_bind(p);

    (void)state;
    pair_advance(p, 24 * 60 * MINUTE);
    link_hold(&t->link, true);
    site_send_to(&p->a, ANN, &(struct parcel){.octets = 2000000});
    pair_advance(p, 119 * SECOND);
    assert_int_equal(site_events(&p->a, EVENT_USER_UNBOUND), 0);
    pair_advance(p, 2 * MINUTE + 2 * SECOND);
    assert_true(site_event_says(&p->a, EVENT_USER_UNBOUND, "has stopped reading"));
    assert_int_equal(connectors_connection_count(p->a.connectors), 0);
    assert_int_equal(site_messages(&p->a), 1);
    terminal_free(&t);
    pair_free(&p);
}

static void an_argument_beyond_receive_memory_ends_only_its_association(void **state)
{
    static const uint8_t large[5 + 0x200000] = {0x04, 0x83, 0x20, 0x00, 0x00};
    struct pair *p = pair_with_users();
    struct terminal *greedy = terminal_bind(p), *other = terminal_bind(p);

    (void)state;
    site_change_object(&p->a, SERVER, "{\"receive-memory\": 1}");
    rose_invoke(terminal_rose(greedy), &p3_register, slice_make(large, sizeof(large)), NULL);
    pair_advance(p, SECOND);
    assert_true(site_event_says(&p->a, EVENT_USER_UNBOUND, "receive-memory"));
    terminal_free(&greedy);
    terminal_unbind(&other);
    pair_free(&p);
}

static void a_drain_waits_for_a_delivery_but_not_for_ever(void **state)
{
    (void)state;
    for (int answers = 0; answers <= 1; answers++) {
        struct pair *p = pair_with_users();
        struct terminal *t = terminal_bind(p);

        for (int i = 0; i < 2; i++)
            site_send_to(&p->a, ANN, &(struct parcel){.octets = 100});
        pair_advance(p, SECOND);
        connectors_drain(p->a.connectors, NULL, NULL);
        pair_advance(p, 28 * SECOND);
        rose_invoke(terminal_rose(t), &p3_change_credentials, CHANGE, NULL);
        pair_settle(p);
        assert_int_equal(t->code, ROSE_RESOURCE_LIMITATION);
        if (answers)
            rose_result(terminal_rose(t), terminal_offer(t), SLICE_LIT("\x31\x00"));
        pair_advance(p, answers ? SECOND : 3 * SECOND);
        assert_true(t->has_ended);
        assert_int_equal(site_messages(&p->a), 2 - answers);
        terminal_free(&t);
        pair_free(&p);
    }
}

/* The user can repeat a rejected submission, but not one that has crossed the abort. */
static void assert_drain_rejects_next_submission(struct pair *p, struct terminal *t)
{
    const unsigned outcomes = t->outcomes;

    connectors_drain(p->a.connectors, NULL, NULL);
    pair_advance(p, SECOND / 2);
    assert_false(t->has_ended);
    rose_invoke(terminal_rose(t), &p3_message_submission, SLICE_LIT("\x30\x00"), NULL);
    pair_settle(p);
    assert_int_equal(t->outcomes, outcomes + 1);
    assert_int_equal(t->outcome, ROSE_EV_REJECT);
    assert_int_equal(t->code, ROSE_RESOURCE_LIMITATION);
    assert_true(t->has_ended);
}

static void a_drain_rejects_the_submission_that_follows_a_bind(void **state)
{
    struct pair *p = pair_with_users();
    struct terminal *t = terminal_bind(p);

    (void)state;
    assert_drain_rejects_next_submission(p, t);
    terminal_free(&t);
    pair_free(&p);
}

static void a_drain_rejects_the_submission_that_follows_a_slow_operation(void **state)
{
    struct pair *p = pair_with_users();
    struct terminal *t = terminal_bind(p);

    (void)state;
    rose_invoke(terminal_rose(t), &p3_change_credentials, CHANGE, NULL);
    while (sim_step(p->net))
        continue;
    assert_int_equal(t->outcomes, 0); /* The store has not yet reported the commit. */
    sim_set_time(p->net, sim_time(p->net) + 5 * SECOND);
    pair_settle(p);
    assert_int_equal(t->outcome, ROSE_EV_RESULT);
    assert_drain_rejects_next_submission(p, t);
    terminal_free(&t);
    pair_free(&p);
}

static void a_drain_rejects_a_submission_that_has_partly_arrived(void **state)
{
    enum { FIRST_PART = 8 };
    struct pair *p = pair_with_users();
    struct terminal *t = terminal_bind(p);
    struct buf packet;

    (void)state;
    rose_invoke(terminal_rose(t), &p3_message_submission, SLICE_LIT("\x30\x00"), NULL);
    buf_init(&packet, LIMIT_ENVELOPE);
    buf_slice(&packet, rose_output(t->link.rose));
    assert_true(packet.len > FIRST_PART);
    rose_sent(t->link.rose, packet.len);

    t->link.io->ops->write(t->link.conn, slice_make(buf_view(&packet).p, FIRST_PART));
    pair_advance(p, 5 * SECOND);
    connectors_drain(p->a.connectors, NULL, NULL);
    pair_advance(p, 5 * SECOND);
    assert_false(t->has_ended);
    t->link.io->ops->write(t->link.conn,
                           slice_make(buf_view(&packet).p + FIRST_PART, packet.len - FIRST_PART));
    pair_settle(p);
    assert_int_equal(t->code, ROSE_RESOURCE_LIMITATION);
    assert_true(t->has_ended);
    buf_free(&packet);
    terminal_free(&t);
    pair_free(&p);
}

static void a_drain_waits_for_a_stalled_packet_only_until_stop_timeout(void **state)
{
    struct pair *p = pair_with_users();
    struct terminal *t = terminal_bind(p);

    (void)state;
    t->link.io->ops->write(t->link.conn, SLICE_LIT("\x03\x00\x00\x40")); /* a TPKT header */
    pair_settle(p);
    connectors_drain(p->a.connectors, NULL, NULL);
    pair_advance(p, 29 * SECOND);
    assert_false(t->has_ended);
    pair_advance(p, 2 * SECOND);
    assert_true(t->has_ended);
    assert_true(site_event_says(&p->a, EVENT_USER_UNBOUND, "stopping"));
    terminal_free(&t);
    pair_free(&p);
}

static void a_drain_waits_only_for_users_who_have_just_been_active(void **state)
{
    struct pair *p = pair_with_users();
    struct terminal *idle = terminal_bind(p), *active;

    (void)state;
    pair_advance(p, SECOND);
    active = terminal_bind(p);
    connectors_drain(p->a.connectors, NULL, NULL);
    pair_settle(p);
    assert_true(idle->has_ended);
    assert_false(active->has_ended);
    pair_advance(p, SECOND);
    assert_true(active->has_ended);
    terminal_free(&idle);
    terminal_free(&active);
    pair_free(&p);
}

static const struct interruption {
    const char *dn, *change; /* NULL: the mailbox; a restart */
} interruptions[] = {
    {NULL, NULL},
    {NULL, "null"},
    {NULL, "{\"enabled\": false}"},
    {NULL, "{\"password-hash\": \"" CHEAP_HASH "x\"}"},
    {STACK, "null"},
    {STACK, "{\"tls\": \"required\", \"certificate\": \"/none\"}"},
};

/* Returns false if there are not so many steps in a bind and a change of the password. */
static bool interrupt_after(unsigned steps, const struct interruption *how)
{
    struct pair *p = pair_with_users();
    struct terminal *t = terminal_call(p->b.io, LONDON, ANN, "secret");
    bool has_invoked = false, goes_on;

    while (connectors_connection_count(p->a.connectors) == 0)
        sim_step(p->net);
    for (; steps && !t->outcomes; steps--) {
        if (t->is_bound && !has_invoked)
            has_invoked = !rose_invoke(terminal_rose(t), &p3_change_credentials, CHANGE, NULL);
        assert_true(sim_step(p->net) || store_dispatch(p->a.store));
    }
    goes_on = !t->outcomes;
    if (how->change)
        site_change_object(&p->a, how->dn ? how->dn : p->a.mailbox, how->change);
    else
        site_restart(&p->a);
    pair_advance(p, SECOND);
    assert_true(t->has_ended);
    assert_int_equal(connectors_connection_count(p->a.connectors), 0);
    terminal_free(&t);
    pair_free(&p);
    return goes_on;
}

static void access_can_be_withdrawn_at_every_step(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof(interruptions) / sizeof(interruptions[0]); i++) {
        unsigned steps = 0;

        while (interrupt_after(steps, &interruptions[i]))
            steps++;
        assert_true(steps > 10);
    }
}

/* ---- several nodes --------------------------------------------------------------------------- */

static struct terminal *call_node(struct trio *t, const char *node, const char *name,
                                  const char *password)
{
    struct terminal *terminal = terminal_call(t->paris.io, node, name, password);

    trio_advance(t, SECOND);
    return terminal;
}

static void nodes_share_the_password_and_are_busy_without_the_database(void **state)
{
    struct trio *t = trio_of("", CALLS("10.0.1.1"));
    struct terminal *at[6];

    (void)state;
    for (struct site *s = t->node; s < t->node + NODES; s++) {
        site_change_object(s, STACK, "{\"serves\": \"users\", \"port\": 3001, \"tls\": \"off\"}");
        site_change_object(s, s->mailbox,
                           "{\"access\": \"p3\", \"password-hash\": \"" CHEAP_HASH "\"}");
    }
    at[0] = call_node(t, "10.0.1.1", ANN, "secret");
    at[1] = call_node(t, "10.0.1.2", ANN, "secret");
    trio_fault(t, 1, MEMORY_LATE_NOTIFICATIONS);
    rose_invoke(terminal_rose(at[0]), &p3_change_credentials, CHANGE, NULL);
    trio_advance(t, SECOND);
    at[2] = call_node(t, "10.0.1.2", ANN, "secret");
    at[3] = call_node(t, "10.0.1.2", ANN, "stronger");
    assert_true(!at[1]->has_ended && !at[2]->is_bound && at[3]->is_bound);

    trio_fault(t, 1, MEMORY_NO_READS);
    at[4] = call_node(t, "10.0.1.2", ANN, "stronger");
    at[5] = call_node(t, "10.0.1.2", NOBODY, "stronger");
    assert_int_equal(trio_events(t, EVENT_USER_BUSY), 2);
    trio_fault(t, 1, MEMORY_OFFLINE);
    trio_advance(t, 30 * SECOND);
    assert_false(at[1]->has_ended);
    trio_advance(t, 20 * SECOND);
    assert_true(at[1]->has_ended && !at[0]->has_ended);
    assert_true(site_event_says(&t->node[1], EVENT_USER_UNBOUND, "database is not responding"));
    for (size_t i = 0; i < sizeof(at) / sizeof(at[0]); i++)
        terminal_free(&at[i]);
    trio_free(&t);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_refusal_takes_one_hash_and_the_same_time),
        cmocka_unit_test(a_guesser_is_slowed_and_blocked_but_nobody_else),
        cmocka_unit_test(an_old_password_harms_no_neighbour),
        cmocka_unit_test(neither_many_connections_nor_many_names_give_more_guesses),
        cmocka_unit_test(addresses_take_turns_at_the_hasher),
        cmocka_unit_test(a_crowd_binds_through_one_address_and_leaves_room_for_mtas),
        cmocka_unit_test(a_silent_user_stays_and_one_who_does_not_read_goes),
        cmocka_unit_test(an_argument_beyond_receive_memory_ends_only_its_association),
        cmocka_unit_test(a_drain_waits_for_a_delivery_but_not_for_ever),
        cmocka_unit_test(a_drain_rejects_the_submission_that_follows_a_bind),
        cmocka_unit_test(a_drain_rejects_the_submission_that_follows_a_slow_operation),
        cmocka_unit_test(a_drain_rejects_a_submission_that_has_partly_arrived),
        cmocka_unit_test(a_drain_waits_for_a_stalled_packet_only_until_stop_timeout),
        cmocka_unit_test(a_drain_waits_only_for_users_who_have_just_been_active),
        cmocka_unit_test(access_can_be_withdrawn_at_every_step),
        cmocka_unit_test(nodes_share_the_password_and_are_busy_without_the_database),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
