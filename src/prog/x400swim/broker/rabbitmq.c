/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes RabbitMQ by the properties of its open frame, and checks addresses for it. */
#include "prog/x400swim/broker/rabbitmq.h"

#include <proton/codec.h>

static bool is_rabbitmq(const struct engine *e)
{
    return slice_eq(engine_broker_property(e, "product"), SLICE_LIT("RabbitMQ"));
}

static bool is_version_3(const struct engine *e)
{
    return is_rabbitmq(e) && slice_has_prefix(engine_broker_property(e, "version"), "3.");
}

const char *rabbitmq_warning(const struct engine *e)
{
    if (!is_version_3(e))
        return NULL;
    return "RabbitMQ 3 accepts and then discards a message that it cannot route to a queue. Use it "
           "only for trials, and RabbitMQ 4 or later in production";
}

/* The condition has many uses, so only its description identifies the error. */
bool rabbitmq_is_size_error(const struct engine *e, pn_condition_t *condition)
{
    return slice_has_prefix(slice_str(pn_condition_get_description(condition)),
                            "PRECONDITION_FAILED - message size ") &&
           is_version_3(e);
}

static const char *queue_prefix(const struct engine *e)
{
    return is_version_3(e) ? "/amq/queue/" : "/queues/";
}

static int check_kind(struct engine *e, const struct terminus *t)
{
    const struct slice address = slice_str(t->address);
    const bool is_queue =
        slice_has_prefix(address, "/amq/queue/") || slice_has_prefix(address, "/queues/");

    if (!is_rabbitmq(e) || t->kind == CONF_SWIM_UNSPECIFIED)
        return e->error;
    if (t->role == BROKER_RECEIVER && (!is_queue || t->kind == CONF_SWIM_TOPIC))
        return engine_fail(e,
                           "is RabbitMQ, which has no durable subscriptions; bind a durable queue "
                           "to the exchange, use the source %sNAME, and do not list it in topics",
                           queue_prefix(e));
    if (is_version_3(e) && !is_queue && t->kind == CONF_SWIM_QUEUE)
        return engine_fail(e, "is RabbitMQ 3, which discards the messages that an exchange cannot "
                              "route; use the target /amq/queue/NAME, or accept that risk by "
                              "listing the address in the gateway's topics");
    return e->error;
}

int rabbitmq_check_address(struct engine *e, const struct terminus *t)
{
    const char *address = t->address;
    const struct slice text = slice_str(address);
    const bool creates_queue = !slice_has_prefix(text, "/") || slice_has_prefix(text, "/queue/");
    const bool needs_version_4 =
        slice_has_prefix(text, "/queues/") || slice_has_prefix(text, "/exchanges/");

    if (is_rabbitmq(e) && creates_queue)
        return engine_fail(e,
                           "is RabbitMQ, which may create a queue that is not durable for the "
                           "address \"%.100s\"; create a durable queue, and use the address %sNAME",
                           address, queue_prefix(e));
    if (is_version_3(e) && needs_version_4)
        return engine_fail(e,
                           "is RabbitMQ 3, which does not support the address \"%.100s\"; use "
                           "/amq/queue/NAME or /exchange/NAME/KEY",
                           address);
    return check_kind(e, t);
}

/* ---- asking about a queue -------------------------------------------------------------------- */

/* The offset is invalid for every kind of queue. Its text appears in the broker's log. It begins
 * with a digit, because RabbitMQ otherwise drops the connection if the queue is a stream. */
static const char invalid_offset[] = "0: x400swim checks the queue";

static void set_offset(pn_terminus_t *source, const char *value)
{
    static const char key[] = "rabbitmq:stream-offset-spec";
    pn_data_t *filter = pn_terminus_filter(source);

    pn_data_put_map(filter);
    pn_data_enter(filter);
    pn_data_put_symbol(filter, pn_bytes(strlen(key), key));
    pn_data_put_string(filter, pn_bytes(strlen(value), value));
    pn_data_exit(filter);
}

static bool is_answered(pn_link_t *link)
{
    return (pn_session_state(pn_link_session(link)) & PN_REMOTE_CLOSED) ||
           (pn_link_state(link) & PN_REMOTE_ACTIVE);
}

/* Only the complaint about the filter proves that the queue exists. The broker checks permissions
 * first, so a user who may not read a queue cannot tell whether its name is misspelt. */
static int judge_refusal(struct engine *e, pn_condition_t *refusal)
{
    const struct slice name = slice_str(pn_condition_get_name(refusal));

    if (slice_eq(name, SLICE_LIT("amqp:precondition-failed")))
        return e->error;
    if (slice_eq(name, SLICE_LIT("amqp:unauthorized-access")))
        return engine_fail(e, "does not let the gateway check that the queue exists; check the "
                              "spelling of the address, and grant the gateway's user read "
                              "permission on that queue");
    return engine_fail_with(e, "refused the address", refusal, "check the broker's log");
}

static void await_answer(struct engine *e, int stop, int64_t deadline)
{
    e->is_unresponsive = clock_ms() >= deadline;
    if (e->is_unresponsive)
        engine_fail(e, "did not answer in time when the gateway checked the queue; check its log");
    else
        e->error = engine_exchange(e, stop, deadline);
}

/* Attaches a consumer with a stream offset, without credit and in a session of its own. Returns
 * NULL if the connection has failed. */
static pn_link_t *begin_probe(struct engine *e, const char *name, const char *address,
                              const char *offset, int stop)
{
    const int64_t deadline = clock_ms() + e->broker->timeout_ms;
    pn_session_t *session = pn_session(e->driver.connection);
    pn_link_t *consumer = session ? pn_receiver(session, name) : NULL;

    if (!consumer) {
        e->error = why_no_memory(&e->why);
        return NULL;
    }
    pn_terminus_set_address(pn_link_source(consumer), address);
    set_offset(pn_link_source(consumer), offset);
    pn_session_open(session);
    pn_link_open(consumer);
    while (!e->error && !is_answered(consumer))
        await_answer(e, stop, deadline);
    return e->error ? NULL : consumer;
}

static void end_probe(struct engine *e, pn_link_t *consumer, int stop)
{
    const int64_t deadline = clock_ms() + e->broker->timeout_ms;
    pn_session_t *session = pn_link_session(consumer);

    pn_session_close(session);
    engine_flush(e);
    while (!e->error && !(pn_session_state(session) & PN_REMOTE_CLOSED))
        await_answer(e, stop, deadline);
    pn_session_free(session);
}

/* RabbitMQ 3 looks for a queue only when a consumer attaches. The invalid offset makes the broker
 * refuse the consumer after the queue has been found. A real consumer would have side effects, such
 * as deleting an auto-delete queue when it leaves. */
static int check_existence(struct engine *e, const char *address, int stop)
{
    pn_link_t *consumer = begin_probe(e, "queue check", address, invalid_offset, stop);

    if (!consumer)
        return e->error;
    if (pn_session_state(pn_link_session(consumer)) & PN_REMOTE_CLOSED)
        judge_refusal(e, pn_session_remote_condition(pn_link_session(consumer)));
    end_probe(e, consumer, stop);
    return e->error;
}

static bool is_attached(pn_link_t *consumer)
{
    return pn_terminus_get_type(pn_link_remote_source(consumer)) != PN_UNSPECIFIED;
}

static bool refuses_invalid_offset(struct engine *e, const char *address, int stop)
{
    pn_link_t *consumer = begin_probe(e, "queue check", address, invalid_offset, stop);
    bool is_refused;

    if (!consumer)
        return false;
    is_refused = !is_attached(consumer);
    end_probe(e, consumer, stop);
    return is_refused;
}

/* For any other queue, version 3 refuses both offsets, and version 4 ignores both. The first probe
 * stays open during the second, because RabbitMQ 4.0 may never answer a session that reuses the
 * channel number of one that has just ended. */
static bool is_stream(struct engine *e, const char *address, int stop)
{
    pn_link_t *consumer = begin_probe(e, "stream check", address, "next", stop);
    bool checks_offsets;

    if (!consumer)
        return false;
    checks_offsets = is_attached(consumer) && refuses_invalid_offset(e, address, stop);
    end_probe(e, consumer, stop);
    return checks_offsets;
}

int rabbitmq_check_queue(struct engine *e, const struct terminus *t, int stop)
{
    const bool is_target = t->role == BROKER_SENDER;

    if (is_target && is_version_3(e) && slice_has_prefix(slice_str(t->address), "/amq/queue/"))
        return check_existence(e, t->address, stop);
    if (is_target || t->kind != CONF_SWIM_QUEUE || !is_rabbitmq(e))
        return e->error;
    if (is_stream(e, t->address, stop))
        return engine_fail(e,
                           "has a stream at this address, so the gateway would miss the messages "
                           "that arrive while it is stopped; use a classic or quorum queue");
    return e->error;
}
