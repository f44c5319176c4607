/* SPDX-License-Identifier: Apache-2.0 */
/* A blocking client session: resolves the server, decides whether to use TLS, and runs the event
 * loop until the awaited result arrives. */
#include "agent/client/session.h"

#include "agent/client/describe.h"
#include "base/retry.h"
#include "io/file.h"
#include "io/io_uv.h"
#include "tls/source.h"

#include <signal.h>
#include <stdio.h>
#include <unistd.h>

enum {
    TICK_MS = 250,
    /* After a request to stop, a responsive server can still finish in an orderly way. */
    STOP_WAIT_MS = 2000,
    /* Without its answer a submission would be in doubt, so that answer gets more time. */
    SUBMISSION_STOP_WAIT_MS = 10000,
};

/* ---- callbacks ------------------------------------------------------------------------------- */

static int set_outcome(struct session *s, int status, const char *failure)
{
    s->status = status;
    snprintf(s->failure, sizeof(s->failure), "%s", failure);
    s->is_answered = true;
    if (s->io)
        io_uv_stop(s->io);
    return status;
}

static void on_bound(void *ctx)
{
    set_outcome(ctx, SESSION_DONE, "");
}

static void on_answered(void *ctx, const struct agent_answer *answer)
{
    struct session *s = ctx;
    void *tag = agent_tag(s->agent);

    if (tag) {
        const bool may_be_caused_by_overlap = !answer->error_code || answer->is_temporary;

        if (answer->failure && may_be_caused_by_overlap)
            s->is_serial = true;
        s->fetched(s->ctx, tag, answer);
        io_uv_stop(s->io);
        return;
    }
    s->error_code = answer->error_code;
    if (answer->failure) {
        set_outcome(s, answer->is_temporary ? SESSION_TEMPORARY : SESSION_REFUSED, answer->failure);
        return;
    }
    if (s->take)
        s->take(s->take_ctx, answer);
    set_outcome(s, SESSION_DONE, answer->why_no_object ? answer->why_no_object : "");
}

static void on_content(void *ctx, struct slice octets)
{
    struct session *s = ctx;
    void *to = agent_tag(s->agent) ? agent_tag(s->agent) : s->arrival;

    if (to && !s->content(s->ctx, to, octets))
        agent_abort(s->agent, "cannot write the message content");
}

static void on_notification(void *ctx)
{
    struct session *s = ctx;

    s->is_notified = true;
    io_uv_stop(s->io);
}

static bool on_delivered(void *ctx, const struct agent_object *object)
{
    struct session *s = ctx;

    on_notification(s);
    return s->delivered(s->ctx, object);
}

static void on_discarded(void *ctx, const char *why)
{
    struct session *s = ctx;

    s->discarded(s->ctx, why);
    on_notification(s);
}

static void on_ended(void *ctx, enum agent_end end, const char *text)
{
    static const int statuses[] = {
        [AGENT_RELEASED] = SESSION_TEMPORARY, [AGENT_UNREACHABLE] = SESSION_UNREACHABLE,
        [AGENT_UNTRUSTED] = SESSION_DENIED,   [AGENT_DENIED] = SESSION_DENIED,
        [AGENT_BUSY] = SESSION_TEMPORARY,     [AGENT_LOST] = SESSION_TEMPORARY};
    struct session *s = ctx;

    s->has_ended = true;
    s->is_denied = end == AGENT_DENIED;
    s->end_status = statuses[end];
    snprintf(s->end_text, sizeof(s->end_text), "%s%s", end == AGENT_UNTRUSTED ? "TLS failed: " : "",
             text);
    io_uv_stop(s->io);
}

static void on_timer(void *ctx)
{
    struct session *s = ctx;

    s->is_late = true;
    io_uv_stop(s->io);
}

static void on_tick(void *ctx)
{
    struct session *s = ctx;
    const bool is_in_doubt = s->is_submitting && agent_is_in_doubt(s->agent);
    const bool is_wanted = !s->keep_waiting || s->keep_waiting(s->ctx);

    s->io->ops->timer_set(s->tick, TICK_MS);
    if (s->has_ended || (is_wanted && !s->is_interrupted))
        return;
    s->unwanted_ms += TICK_MS;
    if (s->unwanted_ms < (is_in_doubt ? SUBMISSION_STOP_WAIT_MS : STOP_WAIT_MS))
        return;
    s->is_interrupted = true;
    if (s->agent)
        agent_abort(s->agent, "interrupted");
    on_ended(s, AGENT_LOST, "interrupted"); /* A silent server does not react to the abort. */
}

static void on_signal(void *ctx, int number)
{
    struct session *s = ctx;

    (void)number;
    s->io->ops->timer_set(s->tick, TICK_MS);
    s->is_interrupted = true;
    if (!s->is_idling && s->agent && !s->has_ended)
        agent_abort(s->agent, "interrupted");
    io_uv_stop(s->io);
}

static void on_resolved(void *ctx, int error, const struct io_addr *addresses, unsigned count)
{
    struct session *s = ctx;

    for (; s->address_count < count && s->address_count < SESSION_ADDRESSES; s->address_count++)
        s->addresses[s->address_count] = addresses[s->address_count];
    set_outcome(s, error ? SESSION_UNREACHABLE : SESSION_DONE, "the host name cannot be resolved");
}

/* ---- waiting --------------------------------------------------------------------------------- */

int session_await(struct session *s, int requested, session_result_fn *take, void *ctx)
{
    s->take = take;
    s->take_ctx = ctx;
    s->error_code = 0;
    s->is_answered = false;
    if (requested && !s->has_ended)
        set_outcome(s, SESSION_REFUSED,
                    requested == X4_EUNSUPP ? "the server does not support this operation"
                                            : x4_strerror(requested));
    while (!s->is_answered && !s->has_ended)
        io_uv_run(s->io);
    if (!s->is_answered)
        set_outcome(s, s->end_status, s->end_text);
    return s->status;
}

void session_await_arrival(struct session *s, bool *is_awaited)
{
    if (!s->has_ended)
        agent_resume(s->agent);
    s->is_late = false;
    s->io->ops->timer_set(s->timer, 0);
    while ((*is_awaited || !s->is_late) && !s->has_ended)
        io_uv_run(s->io);
    *is_awaited = false;
}

int session_submit(struct session *s, const struct mts_envelope *envelope,
                   const struct ipm_source *content, json_t **submitted)
{
    struct buf prefix;
    int error, status;

    buf_init(&prefix, LIMIT_ENVELOPE);
    error = p3_submission_prefix(envelope, content->len, &prefix);
    if (!error)
        error = agent_submit(s->agent, buf_view(&prefix), content);
    buf_free(&prefix);
    s->is_submitting = true;
    status = session_await(s, error, describe_submitted, submitted);
    s->is_submitting = false;
    return status;
}

static bool should_keep_idling(const struct session *s)
{
    if (s->is_notified || s->has_ended || s->is_interrupted)
        return false;
    return !s->is_late;
}

bool session_idle(struct session *s, int64_t ms)
{
    bool was_notified;

    s->is_late = false;
    s->is_idling = true;
    s->io->ops->update_now(s->io);
    s->io->ops->timer_set(s->timer, ms);
    while (should_keep_idling(s))
        io_uv_run(s->io);
    was_notified = s->is_notified;
    s->is_notified = false;
    s->is_idling = false;
    return was_notified;
}

/* ---- opening and closing --------------------------------------------------------------------- */

static bool is_loopback(const struct io_addr *address)
{
    if (address->u.any.sa_family == AF_INET6)
        return IN6_IS_ADDR_LOOPBACK(&address->u.v6.sin6_addr);
    return ntohl(address->u.v4.sin_addr.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

static bool wants_tls(const struct session *s)
{
    const json_t *settings = s->account->settings;

    if (x4_json_text(settings, "tls"))
        return !x4_json_text_is(settings, "tls", "off");
    for (unsigned i = 0; i < s->address_count; i++) {
        if (!is_loopback(&s->addresses[i]))
            return true;
    }
    return x4_json_text(settings, "trust-anchors") || x4_json_text(settings, "certificate") ||
           x4_json_text(settings, "pinned-certificates") ||
           x4_json_text(settings, "certificate-name");
}

static bool load_tls_bundle(struct session *s, const struct tls_source *source,
                            struct tls_bundle **out)
{
    struct tls_texts texts;
    const char *failed;
    const char *problem = tls_texts_read(source, &texts, &failed);
    char why[TLS_TEXT];

    *out = problem ? NULL : tls_texts_parse(&texts, why);
    if (!*out)
        snprintf(s->failure, sizeof(s->failure), "%s: %s: %.300s",
                 source->content == TLS_IDENTITY ? "the client certificate cannot be used"
                                                 : "the server's certificate cannot be checked",
                 problem ? failed : source->path, problem ? problem : why);
    return *out;
}

static int load_trust(struct session *s)
{
    const json_t *settings = s->account->settings;
    const char *pinned = x4_json_text(settings, "pinned-certificates");
    const char *configured = pinned ? pinned : x4_json_text(settings, "trust-anchors");
    const char *path = configured ? configured : io_file_system_anchors();
    const struct tls_source trusted = {TLS_CERTIFICATES, path, "", "", io_file_reader, NULL};
    const struct tls_source own = {TLS_IDENTITY,
                                   x4_json_text(settings, "certificate"),
                                   x4_json_text_or(settings, "private-key", ""),
                                   "",
                                   io_file_reader,
                                   NULL};

    if (!load_tls_bundle(s, &trusted, &s->trusted))
        return SESSION_CONFIG;
    if (own.path && !load_tls_bundle(s, &own, &s->identity))
        return SESSION_CONFIG;
    s->expected = (struct tls_expected){
        .pinned = pinned ? s->trusted : NULL,
        .anchors = pinned ? NULL : s->trusted,
        .name = x4_json_text_or(settings, "certificate-name", s->account->host)};
    /* SNI requires a DNS name, but certificate-name may be a wildcard or another kind of name, and
     * the host may be an IP address. */
    if (!tls_host_name(s->expected.name, s->server_name) &&
        !tls_host_name(s->account->host, s->server_name))
        s->server_name[0] = '\0';
    return SESSION_DONE;
}

static int find_server(struct session *s)
{
    const struct account *p = s->account;
    const struct io_resolve_params params = {
        .name = p->host, .port = p->port, .done = on_resolved, .ctx = s};
    struct io_lookup *lookup;

    if (io_addr_parse(p->host, p->port, s->addresses) == X4_OK) {
        s->address_count = 1;
    } else {
        const int error = s->io->ops->resolve(s->io, &params, &lookup);

        if (session_await(s, error, NULL, NULL) != SESSION_DONE)
            return SESSION_UNREACHABLE;
    }
    s->has_tls = wants_tls(s);
    return s->has_tls ? load_trust(s) : SESSION_DONE;
}

static int try_to_bind(struct session *s, const struct io_addr *address,
                       enum agent_protocol protocol, uint32_t connect_ms)
{
    const int64_t began_at = s->io->ops->now(s->io);
    const struct account *p = s->account;
    const struct agent_params params = {
        .protocol = protocol,
        .connect = {.remote = *address, .timeout_ms = connect_ms},
        .called = p->called,
        .tls = s->has_tls ? &s->expected : NULL,
        .identity = s->identity,
        .server_name = s->server_name[0] ? s->server_name : NULL,
        .user = &p->user,
        .password = slice_str(p->password),
        .timeout_ms = p->timeout_ms,
        .trace = p->trace,
    };
    int status;

    agent_free(&s->agent);
    s->has_ended = false;
    s->user = (struct agent_user){
        on_bound,     on_answered,     on_content, s->delivered ? on_delivered : NULL,
        on_discarded, on_notification, on_ended};
    status = session_await(s, agent_open(s->io, &params, &s->user, s, &s->agent), NULL, NULL);
    s->bind_ms = s->io->ops->now(s->io) - began_at;
    if (!s->agent) {
        s->has_ended = true;
        return SESSION_UNREACHABLE;
    }
    return status;
}

static int bind_at(struct session *s, const struct io_addr *address, enum agent_protocol protocol)
{
    int64_t left_ms = s->account->timeout_ms;

    for (;;) {
        const int64_t slice_ms = retry_connect_slice_ms(left_ms, s->account->timeout_ms);
        const int status = try_to_bind(s, address, protocol, (uint32_t)slice_ms);
        const bool has_timed_out = s->agent && agent_has_connect_timed_out(s->agent);

        left_ms -= slice_ms;
        if (!has_timed_out || left_ms == 0 || s->is_interrupted)
            return status;
    }
}

static int install_signal_handlers(struct session *s)
{
    const int error = io_uv_signal(s->io, SIGINT, on_signal, s);

    if (error)
        return error;
    return io_uv_signal(s->io, SIGTERM, on_signal, s);
}

int session_open(struct session *s, enum agent_protocol protocol)
{
    int status;

    s->io = io_uv_new();
    s->timer = s->io ? s->io->ops->timer_new(s->io, on_timer, s) : NULL;
    s->tick = s->timer ? s->io->ops->timer_new(s->io, on_tick, s) : NULL;
    if (!s->tick)
        return set_outcome(s, SESSION_TEMPORARY, "out of memory");
    if (s->keep_waiting)
        s->io->ops->timer_set(s->tick, TICK_MS);
    status = find_server(s);
    if (status != SESSION_DONE)
        return status;
    if (s->handles_signals && install_signal_handlers(s) != X4_OK)
        return set_outcome(s, SESSION_TEMPORARY, "out of memory");
    status = SESSION_UNREACHABLE;
    s->addresses_tried = 0;
    while (s->addresses_tried < s->address_count && status == SESSION_UNREACHABLE &&
           !s->is_interrupted)
        status = bind_at(s, &s->addresses[s->addresses_tried++], protocol);
    return status;
}

bool session_rebind(struct session *s)
{
    return bind_at(s, &s->addresses[s->addresses_tried - 1], AGENT_P7) == SESSION_DONE;
}

void session_close(struct session *s)
{
    if (s->agent && !s->has_ended)
        agent_release(s->agent);
    while (s->agent && !s->has_ended)
        io_uv_run(s->io);
    agent_free(&s->agent);
    tls_bundle_free(&s->trusted);
    tls_bundle_free(&s->identity);
    io_uv_free(&s->io);
    s->has_ended = s->is_interrupted = false; /* It may be opened again. */
}
