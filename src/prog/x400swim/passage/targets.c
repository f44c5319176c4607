/* SPDX-License-Identifier: Apache-2.0 */
/* Each target's own thread keeps its connection alive, so that a fault is noticed before a message
 * needs the connection. The messages themselves are sent by the threads of the MTA's
 * associations. */
#include "prog/x400swim/passage/targets.h"

#include "base/hash.h"
#include "prog/x400swim/passage/links.h"

enum { HEARTBEAT_CHECK_MS = 250 };

void target_serve(struct swim_link *link)
{
    struct why why;

    do {
        swim_link_connect(link);
        pthread_mutex_lock(&link->turn);
        if (link->connection && broker_link_idle(link->connection, 0, &why))
            swim_link_fail(link, &why);
        if (link->connection)
            swim_link_note_idle(link);
        pthread_mutex_unlock(&link->turn);
    } while (swim_link_pause(link, clock_ms() + HEARTBEAT_CHECK_MS));
}

static int send_in_turn(struct swim_link *link, struct target_message message, struct why *why)
{
    const uint64_t id = hash_octets(HASH_START, message.id);
    const int64_t began_at = clock_ms();
    int error;

    if (!link->connection)
        return swim_link_explain(link, why);
    if (!message.is_distress && resend_backoff_delays(&link->resend, id, began_at)) {
        swim_link_explain(link, why);
        return why_set(why, X4_EBUSY, "pausing before the next attempt, because %s", why->text);
    }
    if (resend_backoff_applies(&link->resend))
        broker_link_expect_slow(link->connection);
    error = broker_link_send(link->connection, message.octets, why);
    if (!error || error == X4_EAGAIN || broker_is_permanent(error))
        link->resend = (struct resend_backoff){0};
    else if (error != X4_EBUSY)
        resend_backoff_fail(&link->resend, id, began_at, clock_ms());
    if (!error)
        swim_link_note_transfer(link);
    if (!error || broker_is_permanent(error))
        return error;
    swim_link_note_refusal(link, why);
    /* After a rejection, the connection is still usable. */
    if (error != X4_EAGAIN)
        swim_link_reconnect(link);
    return error;
}

int target_send(const struct gateway *g, const char *address, struct target_message message,
                struct why *why)
{
    struct swim_link *link = swim_link_acquire(g, address);
    struct why cause;
    int error;

    if (!link)
        return why_set(why, X4_EBUSY, "target %s is no longer in use", address);
    pthread_mutex_lock(&link->turn);
    error = send_in_turn(link, message, &cause);
    pthread_mutex_unlock(&link->turn);
    swim_link_release(link);
    return error ? why_set(why, error, "target %s: %s", address, cause.text) : X4_OK;
}
