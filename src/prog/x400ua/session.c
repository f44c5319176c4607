/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the server, decides on TLS, and runs the event loop until what a command waits for is
 * there. */
#include "prog/x400ua/session.h"

#include "io/file.h"
#include "io/io_uv.h"
#include "prog/x400ua/arrival.h"
#include "tls/source.h"

#include <signal.h>
#include <stdlib.h>

#define SYSTEM_ANCHORS "/etc/ssl/certs/ca-certificates.crt"

/* ---- callbacks ------------------------------------------------------------------------------- */

static void set_outcome(struct session *s, int status, const char *failure)
{
    s->status = status;
    snprintf(s->failure, sizeof(s->failure), "%s", failure);
    s->is_answered = true;
    io_uv_stop(s->io);
}

static void on_bound(void *ctx)
{
    set_outcome(ctx, EXIT_DONE, "");
}

static void on_answered(void *ctx, const struct agent_answer *answer)
{
    struct session *s = ctx;
    struct arrival *tag = agent_tag(s->agent);

    if (tag) {
        s->is_serial |= answer->failure && (!answer->error_code || answer->is_temporary);
        tag->is_awaited = false;
        arrival_take_fetched(tag, answer);
        io_uv_stop(s->io);
        return;
    }
    s->error_code = answer->error_code;
    if (answer->failure) {
        set_outcome(s, answer->is_temporary ? EXIT_TEMPORARY : EXIT_REFUSED, answer->failure);
        return;
    }
    if (s->take)
        s->take(s->take_ctx, answer);
    set_outcome(s, EXIT_DONE, "");
}

static void on_content(void *ctx, struct slice octets)
{
    struct session *s = ctx;
    struct arrival *to = agent_tag(s->agent) ? agent_tag(s->agent) : s->arrival;

    if (to && !arrival_put(to, octets))
        agent_abort(s->agent, "a content could not be written");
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

static void on_discarded(void *ctx)
{
    struct session *s = ctx;

    complain(0, "a delivery could not be read, and was rejected");
    arrival_clear(s->arrival);
    on_notification(s);
}

static void on_ended(void *ctx, enum agent_end end, const char *text)
{
    static const int statuses[] = {
        [AGENT_RELEASED] = EXIT_TEMPORARY, [AGENT_UNREACHABLE] = EXIT_NO_DAEMON,
        [AGENT_UNTRUSTED] = EXIT_DENIED,   [AGENT_DENIED] = EXIT_DENIED,
        [AGENT_BUSY] = EXIT_TEMPORARY,     [AGENT_LOST] = EXIT_TEMPORARY};
    struct session *s = ctx;

    s->has_ended = true;
    s->is_denied = end == AGENT_DENIED;
    s->end_status = statuses[end];
    snprintf(s->end_text, sizeof(s->end_text), "%s%s",
             end == AGENT_UNTRUSTED ? "TLS has failed: " : "", text);
    io_uv_stop(s->io);
}

static void on_timer(void *ctx)
{
    struct session *s = ctx;

    s->is_late = true;
    io_uv_stop(s->io);
}

static void on_signal(void *ctx, int number)
{
    struct session *s = ctx;

    (void)number;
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
    set_outcome(s, error ? EXIT_NO_DAEMON : EXIT_DONE, "the name of the host cannot be resolved");
}

/* ---- waiting --------------------------------------------------------------------------------- */

int session_await(struct session *s, int requested, session_take_fn *take, void *ctx)
{
    s->take = take;
    s->take_ctx = ctx;
    s->error_code = 0;
    s->is_answered = false;
    if (requested && !s->has_ended)
        set_outcome(s, EXIT_REFUSED,
                    requested == X4_EUNSUPP ? "the server does not offer this operation"
                                            : x4_strerror(requested));
    while (!s->is_answered && !s->has_ended)
        io_uv_run(s->io);
    if (!s->is_answered)
        set_outcome(s, s->end_status, s->end_text);
    return s->status;
}

void session_await_arrival(struct session *s, struct arrival *tag)
{
    if (!s->has_ended)
        agent_resume(s->agent);
    s->is_late = false;
    s->io->ops->timer_set(s->timer, 0);
    while ((tag->is_awaited || !s->is_late) && !s->has_ended)
        io_uv_run(s->io);
    tag->is_awaited = false;
}

int session_complain(const struct session *s, int status, const char *subject, const char *done)
{
    if (agent_is_in_doubt(s->agent))
        return complain(EXIT_IN_DOUBT, "%s may or may not have been %s: %s", subject, done,
                        s->failure);
    return complain(status, "%s was not %s: %s", subject, done, s->failure);
}

bool session_idle(struct session *s, int64_t ms)
{
    bool was_notified;

    s->is_late = false;
    s->is_idling = true;
    s->io->ops->update_now(s->io);
    s->io->ops->timer_set(s->timer, ms);
    while (!s->is_notified && !s->has_ended && !s->is_interrupted &&
           (!s->is_late || (s->arrival && s->arrival->content)))
        io_uv_run(s->io);
    was_notified = s->is_notified;
    s->is_notified = s->is_idling = false;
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
    const json_t *settings = s->profile->settings;

    if (x4_json_text(settings, "tls"))
        return !x4_json_text_is(settings, "tls", "off");
    for (unsigned i = 0; i < s->address_count; i++) {
        if (!is_loopback(&s->addresses[i]))
            return true;
    }
    return x4_json_text(settings, "trust-anchors") ||
           x4_json_text(settings, "pinned-certificates") ||
           x4_json_text(settings, "certificate-name");
}

static const char *read_whole(void *ctx, const char *path, struct buf *out)
{
    (void)ctx;
    return io_file_read(path, out);
}

static int load_trust(struct session *s)
{
    const json_t *settings = s->profile->settings;
    const char *pinned = x4_json_text(settings, "pinned-certificates");
    const char *path = pinned ? pinned : x4_json_text_or(settings, "trust-anchors", SYSTEM_ANCHORS);
    const struct tls_source source = {TLS_CERTIFICATES, path, "", "", read_whole, NULL};
    struct tls_texts texts;
    const char *failed, *problem = tls_texts_read(&source, &texts, &failed);
    char why[TLS_TEXT];

    s->trusted = problem ? NULL : tls_texts_parse(&texts, why);
    if (!s->trusted)
        return complain(EXIT_CONFIG, "the server's certificate cannot be checked: %s: %s", path,
                        problem ? problem : why);
    s->expected = (struct tls_expected){
        .pinned = pinned ? s->trusted : NULL,
        .anchors = pinned ? NULL : s->trusted,
        .name = x4_json_text_or(settings, "certificate-name", s->profile->host)};
    return EXIT_DONE;
}

static int find_server(struct session *s)
{
    const struct profile *p = s->profile;
    const struct io_resolve_params params = {
        .name = p->host, .port = p->port, .done = on_resolved, .ctx = s};
    struct io_lookup *lookup;

    if (io_addr_parse(p->host, p->port, s->addresses) == X4_OK)
        s->address_count = 1;
    else if (session_await(s, s->io->ops->resolve(s->io, &params, &lookup), NULL, NULL) !=
             EXIT_DONE)
        return complain(EXIT_NO_DAEMON, "%s: %s", p->host, s->failure);
    s->has_tls = wants_tls(s);
    return s->has_tls ? load_trust(s) : EXIT_DONE;
}

static int bind_at(struct session *s, const struct io_addr *address, enum agent_protocol protocol)
{
    const struct profile *p = s->profile;
    const struct agent_params params = {
        .protocol = protocol,
        .connect = {.remote = *address, .timeout_ms = p->timeout_ms},
        .called = p->called,
        .tls = s->has_tls ? &s->expected : NULL,
        .user = &p->user,
        .password = slice_str(p->password),
        .timeout_ms = p->timeout_ms,
    };
    int status;

    agent_free(&s->agent);
    s->has_ended = false;
    s->user = (struct agent_user){
        on_bound,     on_answered,     on_content, s->delivered ? on_delivered : NULL,
        on_discarded, on_notification, on_ended};
    status = session_await(s, agent_open(s->io, &params, &s->user, s, &s->agent), NULL, NULL);
    s->has_ended |= !s->agent;
    return s->agent ? status : EXIT_NO_DAEMON;
}

int session_open(struct session *s, enum agent_protocol protocol)
{
    int status = s->agent ? EXIT_DONE : profile_read_password(s->profile);

    if (s->agent || status != EXIT_DONE)
        return status;
    s->io = io_uv_new();
    s->timer = s->io ? s->io->ops->timer_new(s->io, on_timer, s) : NULL;
    if (!s->timer)
        return complain(EXIT_TEMPORARY, "out of memory");
    status = find_server(s);
    if (status != EXIT_DONE)
        return status;
    if (io_uv_signal(s->io, SIGINT, on_signal, s) || io_uv_signal(s->io, SIGTERM, on_signal, s))
        return complain(EXIT_TEMPORARY, "out of memory");
    status = EXIT_NO_DAEMON;
    s->addresses_tried = 0;
    while (s->addresses_tried < s->address_count && status == EXIT_NO_DAEMON && !s->is_interrupted)
        status = bind_at(s, &s->addresses[s->addresses_tried++], protocol);
    if (status != EXIT_DONE)
        complain(0, "cannot bind to %s over %s: %s", s->profile->server,
                 protocol == AGENT_P3 ? "P3" : "P7", s->failure);
    if (s->is_denied && protocol == AGENT_P7)
        complain(
            0,
            "if the mailbox admits only P3, or only sending, use --protocol p3 with setup or send");
    return status;
}

bool session_rebind(struct session *s)
{
    return bind_at(s, &s->addresses[s->addresses_tried - 1], AGENT_P7) == EXIT_DONE;
}

void session_close(struct session *s)
{
    if (s->agent && !s->has_ended)
        agent_release(s->agent);
    while (s->agent && !s->has_ended)
        io_uv_run(s->io);
    agent_free(&s->agent);
    tls_bundle_free(&s->trusted);
    io_uv_free(&s->io);
    s->has_ended = s->is_interrupted = false; /* It may be opened again. */
}
