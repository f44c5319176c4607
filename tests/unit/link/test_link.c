/* SPDX-License-Identifier: Apache-2.0 */
/* Two links over a network in memory. */
#include "link/link.h"

#include "base/buf.h"
#include "base/error.h"
#include "base/limits.h"
#include "network.h"

#include <setjmp.h> /* for cmocka.h */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

enum { PORT = 102, TIMEOUT_MS = 60000, APDU = 4 * 1024 * 1024 };
static const struct slice no_credentials = {(const uint8_t *)"\x31", 2}; /* an empty SET */

struct user {
    struct link line;
    uint64_t left;     /* octets of the APDU that it sends */
    uint64_t received; /* of what the other one sends */
    bool uses_rose;
    bool defers; /* after each piece of a value */
    bool released;
    unsigned opened, closed, ended;
    const char *next; /* the address that it calls when the first call fails */
    char why[64];
};

struct fixture {
    struct sim_net *net;
    struct io *near, *far;
    struct io_listener *listener;
    struct user caller, called;
};

static int64_t now(const struct user *u)
{
    return u->line.io->ops->now(u->line.io);
}

static struct stack_params params(bool initiator)
{
    return (struct stack_params){
        .initiator = initiator,
        .max_tpdu = LIMIT_TPDU_DEFAULT,
        .checkpoint_kib = LIMIT_CHECKPOINT_KIB,
        .window = LIMIT_WINDOW,
        .open_timeout_ms = TIMEOUT_MS,
        .answer_timeout_ms = TIMEOUT_MS,
        .user_reference = "LONDON",
        .utctime = "700101000000Z",
    };
}

static const struct rose_operation put = {"put", 1, ROSE_BY_EITHER, .streams_argument = true};
static const struct rose_syntax syntax = {.oid = {(const uint8_t *)"\x53", 1},
                                          .operations =
                                              (const struct rose_operation *const[]){&put, NULL}};
static const struct rose_context context = {.oid = {(const uint8_t *)"\x54", 1},
                                            .bind_syntax = {(const uint8_t *)"\x55", 1},
                                            .syntaxes = {&syntax}};
static const struct rose_params rose_initiator = {
    .initiator = true, .contexts = {&context}, .answer_timeout_ms = TIMEOUT_MS};
static const struct rose_params rose_responder = {.contexts = {&context}};

/* ---- a user ---------------------------------------------------------------------------------- */

static void connected(void *ctx)
{
    struct user *u = ctx;
    const struct stack_params p = params(true);

    if (u->uses_rose)
        assert_int_equal(link_open_rose(&u->line, &rose_initiator, no_credentials), X4_OK);
    else
        assert_int_equal(link_open(&u->line, &p, no_credentials), X4_OK);
}

static void send_segment(struct user *u, size_t want)
{
    static const uint8_t zeros[STACK_OUTPUT_HIGH];
    const size_t len = want < sizeof(zeros) ? want : sizeof(zeros);

    u->left -= len;
    stack_send_segment(u->line.stack, slice_make(zeros, len), now(u));
}

static void handle(void *ctx, const struct stack_event *ev)
{
    struct user *u = ctx;

    assert_int_equal(u->ended, 0);
    switch (ev->type) {
    case STACK_EV_OPEN_IND: stack_accept(u->line.stack, no_credentials, now(u)); break;
    case STACK_EV_OPENED: u->opened++; break;
    case STACK_EV_SEND: send_segment(u, ev->u.want); break;
    case STACK_EV_SENT: stack_close(u->line.stack, now(u)); break;
    case STACK_EV_RECEIVE_DATA: u->received += ev->u.data.len; break;
    case STACK_EV_RECEIVE_CHECKPOINT:
        stack_checkpoint_secured(u->line.stack, ev->u.checkpoint, now(u));
        break;
    case STACK_EV_RECEIVE_END: stack_receive_secured(u->line.stack, now(u)); break;
    default: break;
    }
}

static void handle_rose(void *ctx, const struct rose_event *ev)
{
    struct user *u = ctx;

    switch (ev->type) {
    case ROSE_EV_BIND: rose_accept(u->line.rose, no_credentials); break;
    case ROSE_EV_BOUND: u->opened++; break;
    case ROSE_EV_VALUE_DATA:
        u->received += ev->value.len;
        link_defer_events(&u->line, u->defers);
        break;
    case ROSE_EV_UNBIND: rose_release(u->line.rose); break;
    case ROSE_EV_RELEASED: u->released = true; break;
    default: break;
    }
}

static void closed(void *ctx, int error, const char *text)
{
    struct user *u = ctx;

    (void)error;
    u->closed++;
    snprintf(u->why, sizeof(u->why), "%s", text);
}

static void call(struct user *u, const char *address)
{
    struct io_connect_params p = {.timeout_ms = TIMEOUT_MS};

    assert_int_equal(io_addr_parse(address, PORT, &p.remote), X4_OK);
    assert_int_equal(link_connect(&u->line, &p), X4_OK);
}

static void ended(void *ctx)
{
    struct user *u = ctx;

    if (u->next && !u->line.stack) {
        call(u, u->next);
        return;
    }
    u->ended++;
    link_free(&u->line);
}

static const struct link_user link_user = {.connected = connected,
                                           .event = handle,
                                           .rose_event = handle_rose,
                                           .closed = closed,
                                           .ended = ended};

/* ---- both ------------------------------------------------------------------------------------ */

static void on_incoming(void *ctx, struct io_conn *conn, const struct io_addr *remote,
                        const struct io_addr *local)
{
    struct fixture *f = ctx;
    const struct stack_params p = params(false);

    (void)remote;
    (void)local;
    if (f->called.uses_rose)
        assert_int_equal(link_accept_rose(&f->called.line, conn, &rose_responder), X4_OK);
    else
        assert_int_equal(link_accept(&f->called.line, conn, &p), X4_OK);
}

static int setup(void **state)
{
    struct fixture *f = calloc(1, sizeof(*f));
    struct io_listen_params p = {.on_incoming = on_incoming, .ctx = f};
    char why[64];

    f->net = sim_net_new(0);
    f->near = sim_host(f->net, "10.0.0.1");
    f->far = sim_host(f->net, "10.0.0.2");
    io_addr_parse("10.0.0.2", PORT, &p.local);
    *state = f;
    return link_init(&f->caller.line, f->near, &link_user, &f->caller) ||
           link_init(&f->called.line, f->far, &link_user, &f->called) ||
           f->far->ops->listen(f->far, &p, &f->listener, why, sizeof(why));
}

static int teardown(void **state)
{
    struct fixture *f = *state;

    link_free(&f->caller.line);
    link_free(&f->called.line);
    f->far->ops->listener_free(&f->listener);
    sim_net_free(&f->net);
    free(f);
    return 0;
}

/* Until nothing is left to do at this time. */
static void settle(struct fixture *f)
{
    while (sim_step(f->net))
        ;
}

static void open_both(struct fixture *f)
{
    call(&f->caller, "10.0.0.2");
    settle(f);
    assert_int_equal(f->caller.opened, 1);
}

static void transfer(struct fixture *f, uint64_t length)
{
    f->caller.left = length;
    assert_int_equal(stack_transfer(f->caller.line.stack, length, now(&f->caller)), X4_OK);
    link_wake(&f->caller.line);
}

/* ---- promises -------------------------------------------------------------------------------- */

static void carries_an_association_from_open_to_release(void **state)
{
    struct fixture *f = *state;

    open_both(f);
    transfer(f, APDU);
    settle(f);
    assert_int_equal(f->called.received, APDU);
    assert_int_equal(f->caller.ended, 1);
    assert_int_equal(f->called.ended, 1);
}

static void a_request_has_no_consequence_before_the_loop_runs(void **state)
{
    struct fixture *f = *state;

    open_both(f);
    stack_abort(f->caller.line.stack, 0, now(&f->caller));
    link_wake(&f->caller.line);
    assert_int_equal(f->caller.ended, 0);
    settle(f);
    assert_int_equal(f->caller.ended, 1);
    assert_int_equal(f->called.ended, 1);
}

static void a_call_that_fails_may_be_followed_by_another(void **state)
{
    struct fixture *f = *state;

    f->caller.next = "10.0.0.2";
    call(&f->caller, "10.0.0.1"); /* nobody listens there */
    settle(f);
    assert_string_equal(f->caller.why, "connection refused");
    assert_int_equal(f->caller.closed, 1);
    assert_int_equal(f->caller.opened, 1);
}

static void waits_for_a_peer_that_does_not_read(void **state)
{
    struct fixture *f = *state;
    uint64_t left;

    open_both(f);
    link_hold(&f->called.line, true);
    transfer(f, APDU);
    settle(f);
    left = f->caller.left;
    assert_true(left > APDU / 2); /* the window would allow more */
    assert_int_equal(f->caller.line.unread_since, now(&f->caller));
    link_hold(&f->called.line, false);
    settle(f);
    assert_int_equal(f->called.received, APDU);
    assert_int_equal(f->caller.ended, 1);
}

/* ---- remote operations ----------------------------------------------------------------------- */

/* Invokes an operation whose argument has so many segments of 4 KiB, and returns its length. */
static size_t put_segments(struct user *u, unsigned count)
{
    static const uint8_t zeros[4096];
    struct buf value;
    size_t len;

    buf_init(&value, SIZE_MAX);
    buf_be16(&value, 0x2480);
    for (unsigned i = 0; i < count; i++)
        ber_put_tlv(&value, BER_T_OCTET_STRING, false, slice_make(zeros, sizeof(zeros)));
    buf_be16(&value, 0);
    assert_int_equal(rose_invoke(u->line.rose, &put, buf_view(&value), NULL), X4_OK);
    link_wake(&u->line);
    len = value.len;
    buf_free(&value);
    return len;
}

static void input_does_not_pile_up_behind_deferred_events(void **state)
{
    struct fixture *f = *state;
    size_t len;

    f->caller.uses_rose = f->called.uses_rose = f->called.defers = true;
    open_both(f);
    len = put_segments(&f->caller, 2000);
    while (f->called.received < len) {
        link_defer_events(&f->called.line, false);
        assert_true(sim_step(f->net));
        assert_in_range(rose_memory(f->called.line.rose), 0, 3 * LIMIT_TSDU);
    }
}

/* The lengths are such that for some of them TCP has enough just before the DN. */
static void the_answer_to_a_release_is_not_lost_behind_long_data(void **state)
{
    for (unsigned count = 60; count < 400; count += 30) {
        struct fixture *f;

        assert_int_equal(setup(state), 0);
        f = *state;
        f->caller.uses_rose = f->called.uses_rose = true;
        open_both(f);
        link_hold(&f->caller.line, true);
        put_segments(&f->called, count);
        settle(f);
        rose_release(f->caller.line.rose);
        link_wake(&f->caller.line);
        settle(f);
        link_hold(&f->caller.line, false);
        settle(f);
        assert_true(f->caller.released && f->called.released);
        teardown(state);
    }
}

/* ---- slow lines ------------------------------------------------------------------------------ */

static void pass_time(struct fixture *f, int64_t ms)
{
    const int64_t end = sim_time(f->net) + ms;

    while (sim_next(f->net) <= end) {
        sim_set_time(f->net, sim_next(f->net));
        settle(f);
    }
    sim_set_time(f->net, end);
}

/* Sends 32 KiB to a peer that does not answer, and whose TCP acknowledges "step" octets twice in
 * each answer timeout. Returns true if the association is still open after four timeouts. */
static bool survives_slow_line(bool uses_rose, size_t step)
{
    enum { SEGMENTS = 8, LENGTH = SEGMENTS * 4096, STEPS = 8 };
    size_t remaining = LENGTH;
    struct fixture *f;
    void *state;
    bool is_open;

    assert_int_equal(setup(&state), 0);
    f = state;
    f->caller.uses_rose = f->called.uses_rose = uses_rose;
    open_both(f);
    sim_host_pause(f->far, true);
    if (uses_rose)
        put_segments(&f->caller, SEGMENTS);
    else
        transfer(f, LENGTH);
    settle(f);
    for (int i = 0; i < STEPS && !f->caller.ended; i++) {
        remaining -= step;
        sim_report_progress(f->caller.line.conn, remaining);
        pass_time(f, TIMEOUT_MS / 2);
    }
    is_open = !f->caller.ended;
    teardown(&state);
    return is_open;
}

static void progress_on_a_slow_line_restarts_the_answer_timeout(void **state)
{
    (void)state;
    assert_true(survives_slow_line(false, 1024));
    assert_true(survives_slow_line(true, 1024));
}

static void a_trickle_does_not_keep_an_association_open(void **state)
{
    (void)state;
    assert_false(survives_slow_line(false, 1));
    assert_false(survives_slow_line(true, 1));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(carries_an_association_from_open_to_release, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(a_request_has_no_consequence_before_the_loop_runs, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(a_call_that_fails_may_be_followed_by_another, setup,
                                        teardown),
        cmocka_unit_test_setup_teardown(waits_for_a_peer_that_does_not_read, setup, teardown),
        cmocka_unit_test_setup_teardown(input_does_not_pile_up_behind_deferred_events, setup,
                                        teardown),
        cmocka_unit_test(the_answer_to_a_release_is_not_lost_behind_long_data),
        cmocka_unit_test(progress_on_a_slow_line_restarts_the_answer_timeout),
        cmocka_unit_test(a_trickle_does_not_keep_an_association_open),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
