/* SPDX-License-Identifier: Apache-2.0 */
/* A user agent against a server that refuses, fails or sends nonsense, as each case chooses. The
 * simulator has agents against a server that works. */
#include "agent/agent.h"

#include "../mts/ber_text.h"
#include "link/link.h"
#include "network.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define BER(text)    ber_text(&w.arena, text)

enum { PORT = 102, TIMEOUT_MS = 60000 };

static struct world {
    struct arena arena;
    struct sim_net *net;
    struct io *far;
    struct io_listener *listener;

    struct link server;
    const char *bind_error;
    struct rose_event heard; /* the server's last event */

    struct agent *agent;
    struct or_name user;
    struct agent_answer answer;
    unsigned discards;
    const char *discard_text;
    enum agent_end end;
    const char *end_text;
} w;

/* ---- the server ------------------------------------------------------------------------------ */

static void serve(void *ctx, const struct rose_event *event)
{
    (void)ctx;
    w.heard = *event;
    w.heard.value = arena_dup(&w.arena, event->value);
    if (event->type == ROSE_EV_BIND && w.bind_error)
        rose_refuse(w.server.rose, BER(w.bind_error), false);
    else if (event->type == ROSE_EV_BIND)
        rose_accept(w.server.rose, BER("31{}"));
}

static void ignore(void *ctx)
{
    (void)ctx;
}

static void on_incoming(void *ctx, struct io_conn *conn, const struct io_addr *remote,
                        const struct io_addr *local)
{
    static const struct rose_params both = {.contexts = {&p3_mts_access, &ms_access}};
    static const struct link_user user = {.rose_event = serve, .ended = ignore};

    (void)remote;
    (void)local;
    assert_int_equal(link_init(&w.server, w.far, &user, ctx), X4_OK);
    assert_int_equal(link_accept_rose(&w.server, conn, &both), X4_OK);
}

/* For a request of the server, which takes effect with settle(). */
static struct rose *server(void)
{
    link_wake(&w.server);
    return w.server.rose;
}

/* Takes the result of a request, and lets all happen that follows from it at once. */
static void settle(int error)
{
    assert_int_equal(error, X4_OK);
    while (sim_step(w.net))
        continue;
}

/* ---- the agent's user ------------------------------------------------------------------------ */

static void answered(void *ctx, const struct agent_answer *answer)
{
    (void)ctx;
    w.answer = *answer;
    w.answer.failure = arena_printf(&w.arena, "%s", answer->failure ? answer->failure : "");
    if (answer->why_no_object)
        w.answer.why_no_object = arena_printf(&w.arena, "%s", answer->why_no_object);
}

static bool delivered(void *ctx, const struct agent_object *object)
{
    (void)ctx;
    (void)object;
    fail_msg("no case makes a delivery that can be read");
    return false;
}

static void discarded(void *ctx, const char *why)
{
    (void)ctx;
    w.discards++;
    w.discard_text = arena_printf(&w.arena, "%s", why);
}

static void ended(void *ctx, enum agent_end end, const char *text)
{
    (void)ctx;
    w.end = end;
    w.end_text = arena_printf(&w.arena, "%s", text);
}

/* "fault" is applied to the server's host before the agent connects, and may be NULL. */
static void call_with_fault(enum agent_protocol protocol, const char *bind_error,
                            void (*fault)(struct io *host, bool is_on))
{
    static const struct agent_user user = {.bound = ignore,
                                           .answered = answered,
                                           .delivered = delivered,
                                           .discarded = discarded,
                                           .ended = ended};
    struct agent_params params = {protocol, .connect.timeout_ms = TIMEOUT_MS, .user = &w.user,
                                  .password = SLICE_LIT("old"), .timeout_ms = TIMEOUT_MS};
    struct io_listen_params listening = {.on_incoming = on_incoming};
    char why[64];

    w = (struct world){.net = sim_net_new(0), .bind_error = bind_error};
    arena_init(&w.arena, 16 << 20);
    w.user.raw = BER("60{ 30{ a5{ 80{'Ann'} } } }");
    w.far = sim_host(w.net, "10.0.0.2");
    io_addr_parse("10.0.0.2", PORT, &listening.local);
    params.connect.remote = listening.local;
    settle(w.far->ops->listen(w.far, &listening, &w.listener, why, sizeof(why)));
    if (fault)
        fault(w.far, true);
    settle(agent_open(sim_host(w.net, "10.0.0.1"), &params, &user, NULL, &w.agent));
}

static void call(enum agent_protocol protocol, const char *bind_error)
{
    call_with_fault(protocol, bind_error, NULL);
}

static void wait_for_end(void)
{
    while (!w.end_text && sim_next(w.net) <= 2 * TIMEOUT_MS) {
        sim_set_time(w.net, sim_next(w.net));
        settle(X4_OK);
    }
}

static void hang_up(void)
{
    agent_free(&w.agent);
    link_free(&w.server);
    w.far->ops->listener_free(&w.listener);
    sim_net_free(&w.net);
    arena_free(&w.arena);
}

static void expect_words(const char *text, const char *words)
{
    if (!text || !strstr(text, words))
        fail_msg("\"%s\" lacks \"%s\"", text ? text : "", words);
}

/* ---- cases ----------------------------------------------------------------------------------- */

static void the_two_protocols_number_their_refusals_differently(void **state)
{
    static const struct {
        enum agent_protocol protocol;
        const char *error;
        enum agent_end end;
        const char *words;
    } cases[] = {
        {AGENT_P3, "02{00}", AGENT_BUSY, "is busy"},
        {AGENT_P3, "02{02}", AGENT_DENIED, "authentication-error"},
        {AGENT_P3, "02{05}", AGENT_DENIED, "requires TLS"},
        {AGENT_P3, "02{63}", AGENT_DENIED, "with error 99"},
        {AGENT_P7, "0a{00}", AGENT_DENIED, "authentication-error"},
        {AGENT_P7, "0a{02}", AGENT_BUSY, "is busy"},
        {AGENT_P7, "05{}", AGENT_DENIED,
         "rejected the bind with an error that cannot be decoded: expected"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        call(cases[i].protocol, cases[i].error);
        expect_words(w.end_text, cases[i].words);
        assert_int_equal(w.end, cases[i].end);
        hang_up();
    }
}

/* Clients retry an unreachable server quickly, but repeated binds could lock their account. */
static void an_unreachable_server_differs_from_a_rejected_bind(void **state)
{
    static const struct {
        void (*fault)(struct io *host, bool is_on);
        bool has_connect_timed_out, is_bind_rejected;
    } cases[] = {
        {sim_host_refuse},
        {sim_host_down, .has_connect_timed_out = true},
        {NULL, .is_bind_rejected = true},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        call_with_fault(AGENT_P3, "", cases[i].fault);
        wait_for_end();
        assert_int_equal(w.end, AGENT_UNREACHABLE);
        assert_int_equal(agent_has_connect_timed_out(w.agent), cases[i].has_connect_timed_out);
        assert_int_equal(agent_is_bind_rejected(w.agent), cases[i].is_bind_rejected);
        assert_int_equal(agent_octets_received(w.agent) > 0, cases[i].is_bind_rejected);
        assert_false(agent_is_handshake_interrupted(w.agent));
        hang_up();
    }
}

static void a_failure_says_whether_to_try_again(void **state)
{
    static const struct {
        int code;
        const char *parameter; /* NULL: the code is the problem of a reject */
        const char *words;
        bool is_temporary;
    } cases[] = {
        {MS_SERVICE_ERROR, "31{ a0{ 02{00} } }", "(service-error)", true},
        {MS_SERVICE_ERROR, "31{ a0{ 02{02} } }", "(service-error)", false},
        {MS_SERVICE_ERROR, "31{ a0{ 02{01} } a1{ 1b{'backup' 0a} } }",
         "problem unavailable (1), supplementary-information \"backup\\x0a\"", true},
        {MS_ATTRIBUTE_ERROR, "31{ a0{ 31{ 31{ a0{ 02{01} } a1{ 06{56040306} } } } } }",
         "(attribute-error): problem unavailable-attribute-type (1), attribute content-length"},
        {MS_ATTRIBUTE_ERROR, "02{01}",
         "the delete operation failed: a requested attribute is not available"},
        {P3_REMOTE_BIND_ERROR, "05{}", "cannot reach its MTA", true},
        {P3_RECIPIENT_IMPROPERLY_SPECIFIED, "30{ 60{ 30{ a5{ 80{'Bob'} } } } }", ": /S=Bob/"},
        {99, "05{}", "the server rejected the request (error 99)"},
        {-1, "05{}", "the server rejected the request (error -1)"},
        {ROSE_RESOURCE_LIMITATION, NULL,
         "rejected the delete operation: resources are temporarily unavailable", true},
        {ROSE_MISTYPED_ARGUMENT, NULL,
         "rejected the delete operation: the argument cannot be decoded"},
    };

    (void)state;
    call(AGENT_P7, NULL);
    for (size_t i = 0; i < COUNT(cases); i++) {
        settle(agent_delete(w.agent, 1));
        assert_int_equal(agent_delete(w.agent, 2), X4_ESTATE);
        if (cases[i].parameter)
            settle(
                rose_error(server(), w.heard.invocation, cases[i].code, BER(cases[i].parameter)));
        else
            settle(rose_reject(server(), w.heard.invocation, (enum rose_problem)cases[i].code));
        expect_words(w.answer.failure, cases[i].words);
        assert_int_equal(w.answer.is_temporary, cases[i].is_temporary);
        assert_false(agent_is_in_doubt(w.agent));
    }
    hang_up();
}

static void an_unreadable_answer_is_no_refusal(void **state)
{
    (void)state;
    call(AGENT_P7, NULL);
    settle(agent_summarize(w.agent, &(struct agent_selection){AGENT_NEW, .from = 5}));
    settle(rose_result(server(), w.heard.invocation, BER("05{}")));
    assert_null(w.answer.operation);
    assert_true(agent_is_in_doubt(w.agent));
    assert_int_equal(w.end, AGENT_LOST);
    expect_words(w.end_text, "answer to the summarize operation cannot be decoded: expected "
                             "SummarizeResult, but found NULL");
    hang_up();
}

#define FETCH_RESULT(attributes) "31{ a0{ 30{ 02{01} 31{ " attributes " } } } }"
#define CONTENT(values)          "30{ 06{56040301} 30{ " values " } } "
#define EMPTY_MESSAGE_ENVELOPE   "30{ 06{56040312} 30{ 30{} } } "
#define EMPTY_REPORT_ENVELOPE    "30{ 06{56040322} 30{ 31{} } } "

/* The caller deletes an entry after it has saved the object, so a partial object would lose mail.
 */
static void an_incomplete_fetch_result_has_no_object(void **state)
{
    static const char *const cases[][2] = {
        {"31{}", "has no entry-information"},
        {FETCH_RESULT(CONTENT("04{'text'}")), "has neither message-delivery-envelope nor"},
        {FETCH_RESULT(EMPTY_MESSAGE_ENVELOPE), "has no content attribute"},
        {FETCH_RESULT(EMPTY_MESSAGE_ENVELOPE CONTENT("04{'text'}")),
         "the message-delivery-envelope in the result of the fetch operation cannot be decoded"},
        {FETCH_RESULT(EMPTY_REPORT_ENVELOPE),
         "the report-delivery-envelope in the result of the fetch operation cannot be decoded"},
    };

    (void)state;
    call(AGENT_P7, NULL);
    for (size_t i = 0; i < COUNT(cases); i++) {
        settle(agent_fetch(w.agent, 1, NULL));
        settle(rose_result(server(), w.heard.invocation, BER(cases[i][0])));
        assert_null(w.end_text);
        assert_null(w.answer.object);
        expect_words(w.answer.why_no_object, cases[i][1]);
    }
    hang_up();
}

static void a_fetch_result_with_two_contents_aborts_the_association(void **state)
{
    (void)state;
    call(AGENT_P7, NULL);
    settle(agent_fetch(w.agent, 1, NULL));
    settle(
        rose_result(server(), w.heard.invocation, BER(FETCH_RESULT(CONTENT("04{'a'} 04{'b'}")))));
    assert_null(w.answer.operation);
    assert_int_equal(w.end, AGENT_LOST);
    expect_words(w.end_text, "answer to the fetch operation cannot be decoded");
    expect_words(w.end_text, "content");
    hang_up();
}

static void a_general_reject_is_the_servers_and_leaves_doubt(void **state)
{
    (void)state;
    call(AGENT_P7, NULL);
    settle(agent_delete(w.agent, 1));
    settle(rose_reject(server(), w.heard.invocation, ROSE_MISTYPED_PDU));
    assert_true(agent_is_in_doubt(w.agent));
    expect_words(w.end_text, "the server rejected the delete operation: the ROSE PDU is malformed");
    hang_up();
}

static void an_unreadable_delivery_is_rejected_alone(void **state)
{
    (void)state;
    call(AGENT_P3, NULL);
    settle(rose_invoke(server(), &p3_message_delivery, BER("30{ 04{'content'} }"), NULL));
    assert_int_equal(w.heard.type, ROSE_EV_REJECT);
    assert_int_equal(w.heard.problem, ROSE_MISTYPED_ARGUMENT);
    assert_int_equal(w.discards, 1);
    expect_words(w.discard_text, "message-delivery operation cannot be decoded: the mandatory "
                                 "field message-delivery-identifier is missing");
    settle(rose_invoke(server(), &p3_submission_control, BER("31{}"), NULL));
    assert_int_equal(w.heard.type, ROSE_EV_RESULT);
    settle(rose_invoke(server(), &p3_change_credentials, BER("31{}"), NULL));
    assert_int_equal(w.heard.problem, ROSE_UNRECOGNIZED_OPERATION);
    hang_up();
}

static void a_password_is_changed_where_it_was_checked(void **state)
{
    (void)state;
    for (enum agent_protocol protocol = AGENT_P3; protocol <= AGENT_P7; protocol++) {
        call(protocol, NULL);
        settle(agent_change_password(w.agent, SLICE_LIT("né")));
        assert_ptr_equal(w.heard.invocation->operation,
                         protocol == AGENT_P3 ? &p3_change_credentials : &ms_register);
        assert_non_null(slice_find(w.heard.value, BER("a0{ 16{'old'} } a1{ 04{'né'} }")));
        hang_up();
    }
}

static void a_server_that_stops_reading_is_given_up(void **state)
{
    enum { LENGTH = 0x400000 };
    struct ipm_source source;
    struct slice content;

    (void)state;
    call(AGENT_P3, NULL);
    content = slice_make(arena_alloc(&w.arena, LENGTH), LENGTH);
    source = ipm_source_of(&content);
    link_hold(&w.server, true);
    settle(agent_submit(w.agent, BER("04 83400000"), &source));
    assert_null(w.end_text);
    wait_for_end();
    assert_int_equal(w.end, AGENT_LOST);
    assert_int_equal(sim_time(w.net), TIMEOUT_MS);
    assert_false(agent_is_in_doubt(w.agent));
    hang_up();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_two_protocols_number_their_refusals_differently),
        cmocka_unit_test(an_unreachable_server_differs_from_a_rejected_bind),
        cmocka_unit_test(a_failure_says_whether_to_try_again),
        cmocka_unit_test(an_unreadable_answer_is_no_refusal),
        cmocka_unit_test(an_incomplete_fetch_result_has_no_object),
        cmocka_unit_test(a_fetch_result_with_two_contents_aborts_the_association),
        cmocka_unit_test(a_general_reject_is_the_servers_and_leaves_doubt),
        cmocka_unit_test(an_unreadable_delivery_is_rejected_alone),
        cmocka_unit_test(a_password_is_changed_where_it_was_checked),
        cmocka_unit_test(a_server_that_stops_reading_is_given_up),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
