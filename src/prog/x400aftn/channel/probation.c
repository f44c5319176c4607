/* SPDX-License-Identifier: Apache-2.0 */
/* Puts a circuit that keeps failing on probation (base/probation.h), and decides when it works
 * again. The gateway reports the probation to x400d, which then prefers other routes.
 *
 * An ACK or a written file is a confirmed transfer, and ends the probation. A TCP acknowledgement
 * is not, because it may come from a tunnel whose far end is dead. A plain circuit therefore
 * carries no ordinary mail (turn.c) until the centre is heard, or a connection has lasted. */
#include "prog/x400aftn/channel/internal.h"

#include "base/throttle.h"
#include "base/units.h"
#include "gateway/state/pack.h"

enum {
    FIRST_KEEPALIVE_PAUSE_MS = 15 * SECOND_MS,
    KEEPALIVE_PAUSE_FACTOR = 4,
};

/* This table has one row during a probation, so that restarting the gateway does not end it. The
 * value is stability.doubt. */
static const struct state_table probation_table = {"probation", STATE_FOREVER};

static bool has_unconfirmed(struct channel *c)
{
    return journal_head(c->journal).unconfirmed || channel_has_in_flight(c);
}

static int save(struct channel *c, struct probation_doubt doubt)
{
    struct buf row;
    int error;

    buf_init(&row, PACKED_MAX);
    pack_number(&row, doubt.after);
    pack_number(&row, doubt.last_listed);
    pack_number(&row, doubt.case_id);
    pack_number(&row, doubt.first_losses.after);
    pack_number(&row, doubt.first_losses.last);
    error = row.error;
    if (!error)
        error = state_put(c->gateway->state, &probation_table, SLICE_NONE, buf_view(&row));
    buf_free(&row);
    return error;
}

/* ---- messages that failed connections may have lost ------------------------------------------ */

/* If an operator has closed the case first, its messages have been resent or abandoned. */
static int close_case(struct channel *c, struct probation_doubt *doubt, const char *how)
{
    const int error =
        doubt->case_id ? c->user->close_doubt(c->gateway, doubt->case_id, how) : X4_OK;

    if (error != X4_ESTATE)
        return error;
    doubt->after = doubt->last_listed;
    return X4_OK;
}

/* x400d has no copy of these messages, and the probation may last for days. Each further loss
 * replaces the case, so that it raises a new alarm, and one action still diverts all the messages.
 */
static void list_losses(struct channel *c)
{
    static const char words[] =
        "A connection on probation failed after carrying operator or service messages. They will "
        "be repeated when the circuit works again. Until then, divert them or contact their "
        "addressees by other means.";
    const int64_t last =
        channel_status(c).is_up ? c->last_before_connection : journal_head(c->journal).last;
    struct probation_doubt doubt = c->stability.doubt;
    int error;

    if (!channel_has_in_doubt(c, (struct journal_span){doubt.last_listed, last}))
        return;
    journal_begin(c->journal);
    error = close_case(c, &doubt, "moved the messages to a newer case");
    doubt.last_listed = last;
    if (!error)
        error = c->user->doubt(c->gateway, CHANNEL_IN_DOUBT,
                               (struct journal_span){doubt.after, last}, words, &doubt.case_id);
    if (!error)
        error = save(c, doubt);
    if (journal_end(c->journal, error))
        return;
    c->stability.doubt = doubt;
    journal_flush(c->journal);
}

/* The connection whose failure began the probation has carried ordinary mail, which may well have
 * arrived. That mail gets a case of its own, because it is not repeated automatically. */
static void list_first_losses(struct channel *c)
{
    static const char words[] =
        "These messages were sent on a connection that failed shortly after it was opened, so they "
        "may not have arrived. They are repeated only if the centre or an operator requests it.";
    struct probation_doubt doubt = c->stability.doubt;
    int64_t case_id;
    int error;

    if (!doubt.first_losses.last || !channel_has_in_doubt(c, doubt.first_losses))
        return;
    journal_begin(c->journal);
    error = c->user->doubt(c->gateway, CHANNEL_IN_DOUBT, doubt.first_losses, words, &case_id);
    doubt.first_losses.last = 0;
    if (!error)
        error = save(c, doubt);
    if (journal_end_durably(c->journal, error) == X4_OK)
        c->stability.doubt = doubt;
}

static int repeat_losses(struct channel *c)
{
    struct probation_doubt doubt = c->stability.doubt;
    const int error = close_case(c, &doubt, "repeated the messages");
    const struct journal_span failed = {doubt.after, c->last_before_connection};

    if (error)
        return error;
    return channel_resend(c, failed, false, "repeated after a probation") < 0 ? X4_EIO : X4_OK;
}

/* ---- the beginning and the end --------------------------------------------------------------- */

/* The end of a probation moves the listed messages from their case to the queue for the centre. On
 * a looped line they would be stuck there, and could no longer be diverted. */
void channel_end_probation(struct channel *c)
{
    pthread_mutex_lock(&c->lock);
    if (!c->status.is_looped) {
        probation_end(&c->probation);
        c->stability.proven_connection = c->progress.connection;
    }
    pthread_mutex_unlock(&c->lock);
}

/* A database error is ignored, because it only matters if the gateway is restarted. */
static void record_beginning(struct channel *c, struct probation_doubt doubt)
{
    c->stability.probation_since = clock_ms();
    c->stability.doubt = doubt;
    c->stability.longest_failed_ms = 0;
    c->stability.keepalive = (struct keepalive){.pause_ms = FIRST_KEEPALIVE_PAUSE_MS};
    save(c, doubt);
}

static void record_end(struct channel *c)
{
    int error;

    journal_begin(c->journal);
    error = c->is_plain ? repeat_losses(c) : X4_OK;
    state_delete(c->gateway->state, &probation_table, SLICE_NONE);
    if (journal_end_durably(c->journal, error) == X4_OK)
        c->stability.probation_since = 0;
}

static void record_change(struct channel *c)
{
    const bool is_on_probation = channel_status(c).is_on_probation;
    const int64_t last = journal_head(c->journal).last;
    const struct journal_span failed = {c->last_before_connection, last};

    if (is_on_probation && !c->stability.probation_since)
        record_beginning(c, (struct probation_doubt){last, last, .first_losses = failed});
    else if (!is_on_probation && c->stability.probation_since)
        record_end(c);
}

void channel_load_probation(struct channel *c)
{
    const int64_t last = journal_head(c->journal).last;
    struct arena arena;
    struct slice value;

    arena_init(&arena, JOURNAL_MEMORY);
    if (state_get(c->gateway->state, &probation_table, SLICE_NONE, &arena, &value) == X4_OK) {
        struct cursor in = cursor_make(value);
        struct probation_doubt doubt = {.after = 0};

        doubt.after = unpack_number(&in, 0, last);
        doubt.last_listed = unpack_number(&in, 0, last);
        doubt.case_id = unpack_number(&in, 0, INT64_MAX);
        doubt.first_losses.after = unpack_number(&in, 0, last);
        doubt.first_losses.last = unpack_number(&in, 0, last);
        c->probation.failures = PROBATION_FAILURES;
        record_beginning(c, in.error ? (struct probation_doubt){last, last} : doubt);
    }
    arena_free(&arena);
}

/* Time alone proves nothing about a connection whose output is stuck. */
static bool has_stayed_connected(struct channel *c)
{
    const struct tcp_progress progress = channel_progress(c);
    const int64_t stable_at = progress.connected_ms + PROBATION_MS;

    if (!channel_status(c).is_up || clock_ms() < stable_at)
        return false;
    if (!c->is_plain)
        return !has_unconfirmed(c);
    return progress.acknowledged == progress.written || progress.acknowledged_ms >= stable_at;
}

void channel_review_probation(struct channel *c)
{
    if (has_stayed_connected(c))
        channel_end_probation(c);
    record_change(c);
    if (!c->is_plain || !channel_status(c).is_on_probation)
        return;
    list_first_losses(c);
    list_losses(c);
}

void channel_note_connecting(struct channel *c)
{
    const struct aftn_procedure p = journal_head(c->journal).procedure;
    const bool has_numbered_checks = p.agreed.check_interval_ms && p.agreed.digits;
    const bool has_sent_before = p.out.last_ms != 0;

    c->stability.has_heard_centre = false;
    c->stability.needs_opening_check = has_numbered_checks && has_sent_before;
}

void channel_note_centre_heard(struct channel *c)
{
    c->stability.has_heard_centre = c->echo.has_heard_centre = true;
    c->stability.next_check_at = INT64_MIN;
    if (c->is_plain)
        channel_end_probation(c);
}

/* Some centres disconnect after each exchange, and could never outlast a probation. Without ACK,
 * they look like a tunnel that closes after it has lost our messages, so the operator must say
 * which it is. */
static bool is_completed_exchange(struct channel *c)
{
    if (!c->medium->is_closed_by_centre || !c->medium->is_closed_by_centre(c))
        return false;
    if (c->has_ack && has_unconfirmed(c))
        return false;
    if (c->has_ack && c->stability.has_heard_centre)
        return true;
    return conf_bool(&c->gateway->node, "centre-disconnects");
}

static void note_failed_connection(struct stability *s, const struct tcp_progress *failed)
{
    struct keepalive *k = &s->keepalive;
    const int64_t now = clock_ms();

    if (now - failed->connected_ms > s->longest_failed_ms)
        s->longest_failed_ms = now - failed->connected_ms;
    k->idle_limit_ms = now - failed->idle_since_ms;
    if (k->sent_at < failed->connected_ms)
        return;
    k->paused_until = now + k->pause_ms;
    if (k->pause_ms < CHANNEL_TEST_PERIOD_MS)
        k->pause_ms *= KEEPALIVE_PAUSE_FACTOR;
}

void channel_count_failure(struct channel *c)
{
    const struct tcp_progress progress = channel_progress(c);
    const bool has_failed_write = atomic_exchange(&c->stability.has_failed_write, false);

    /* A file channel checks for its other faults before it reopens. */
    if (c->medium == &files_medium && !has_failed_write)
        return;
    if (is_completed_exchange(c))
        channel_end_probation(c);
    pthread_mutex_lock(&c->lock);
    probation_count_failure(&c->probation, progress.connected_ms, clock_ms());
    pthread_mutex_unlock(&c->lock);
    record_change(c);
    note_failed_connection(&c->stability, &progress);
    channel_report_impairment(c);
}

/* ---- checks that test a plain connection ----------------------------------------------------- */

/* A dead tunnel drops each connection after about the same time. */
bool channel_has_outlived_failures(const struct channel *c, const struct tcp_progress *progress)
{
    return clock_ms() - progress->connected_ms >= c->stability.longest_failed_ms + SECOND_MS;
}

/* The sequence number of this check lets the centre detect messages that were lost with an earlier
 * connection. */
static bool is_opening_check_due(struct channel *c, const struct tcp_progress *progress)
{
    if (!c->stability.needs_opening_check || progress->written)
        return false;
    if (channel_status(c).is_on_probation)
        return channel_has_outlived_failures(c, progress);
    return clock_ms() >= c->stability.next_check_at;
}

/* A silent centre that closes idle connections looks like a dead tunnel, and would never get its
 * mail. Unlike the tunnel, it keeps a connection that carries checks. */
static bool is_keepalive_due(struct channel *c, const struct tcp_progress *progress)
{
    const struct keepalive *k = &c->stability.keepalive;
    const int64_t now = clock_ms();

    if (!channel_status(c).is_on_probation || k->idle_limit_ms < SECOND_MS)
        return false;
    if (progress->connected_ms < k->paused_until)
        return false;
    if (now - progress->idle_since_ms < k->idle_limit_ms / 2)
        return false;
    return channel_has_waiting_mail(c) ||
           now - c->stability.probation_since >= CHANNEL_TEST_PERIOD_MS;
}

bool channel_claim_check(struct channel *c)
{
    const struct tcp_progress progress = channel_progress(c);
    const struct journal_head head = journal_head(c->journal);
    struct stability *s = &c->stability;

    if (!c->is_plain || !channel_status(c).is_up || journal_aftn_backlog(&head))
        return false;
    if (is_opening_check_due(c, &progress)) {
        s->needs_opening_check = false;
        s->next_check_at = throttle_count(s->next_check_at, clock_ms(), CHANNEL_TEST_PERIOD_MS,
                                          CHANNEL_TEST_BURST);
        return true;
    }
    if (!is_keepalive_due(c, &progress))
        return false;
    s->keepalive.sent_at = clock_ms();
    return true;
}
