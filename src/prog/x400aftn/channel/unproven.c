/* SPDX-License-Identifier: Apache-2.0 */
/* Leaves a distress message in the MTA while the connection that carried it is on probation.
 *
 * The message is sent at once, but a dead tunnel may have lost it. It is therefore listed in the
 * queue JOURNAL_UNPROVEN, and its transfers are aborted while it is listed. The MTA sends it by an
 * alternate if one works, and otherwise offers it again every few seconds. If the connection ends
 * the probation, the next transfer succeeds. If the connection fails, a later transfer repeats the
 * message. */
#include "prog/x400aftn/channel/internal.h"

#include "base/throttle.h"
#include "base/units.h"
#include "gateway/state/digest.h"

/* The MTA retries a distress message every 2 s, and may need to open an association first. */
enum { RETRY_WAIT_MS = 5 * SECOND_MS };

void channel_note_unproven(struct channel *c, const struct journal_head *head)
{
    const struct queue_entry queued = {.serial = head->unconfirmed,
                                       .octets = slice_make(head->unconfirmed_apdu, DIGEST_OCTETS)};

    journal_enqueue(c->journal, JOURNAL_UNPROVEN, queued);
}

/* Marks the entry as lost, so that it is sent again if the MTA offers its APDU again. A split text
 * starts again with its first part, so a later part must not be repeated by itself. */
static int leave_to_mta(struct channel *c, int64_t serial, struct slice apdu, struct arena *arena)
{
    const struct journal_head *head = journal_begin(c->journal);
    const bool has_later_part =
        head->unconfirmed && slice_eq(apdu, slice_make(head->unconfirmed_apdu, DIGEST_OCTETS));
    struct journal_entry entry;
    const int error = journal_get(c->journal, serial, arena, &entry);

    if (error && error != X4_ENOTFOUND) /* The entry expires if the circuit is down for weeks. */
        return journal_end(c->journal, error);
    if (!error) {
        entry.state = JOURNAL_BROKEN;
        journal_put(c->journal, &entry);
    }
    channel_restart_plan(c, apdu);
    return journal_end(c->journal, has_later_part ? channel_put_back(c, arena) : X4_OK);
}

/* Removes the messages of the failed connections, and those of the latest one if it is proven. */
static int release(struct channel *c, bool is_proven)
{
    const struct journal_head *head = journal_begin(c->journal);
    struct queue_entry queued;
    struct arena arena;
    int error = X4_OK;

    arena_init(&arena, JOURNAL_MEMORY);
    while (!error && head->queues[JOURNAL_UNPROVEN].first < c->unproven.first_position) {
        error = journal_get_queued(c->journal, JOURNAL_UNPROVEN,
                                   head->queues[JOURNAL_UNPROVEN].first, &arena, &queued);
        if (!error)
            error = leave_to_mta(c, queued.serial, queued.octets, &arena);
        journal_dequeue(c->journal, JOURNAL_UNPROVEN);
        arena_reset(&arena);
        c->awaits_distress_until = clock_ms() + RETRY_WAIT_MS;
    }
    arena_free(&arena);
    while (is_proven && head->queues[JOURNAL_UNPROVEN].length)
        journal_dequeue(c->journal, JOURNAL_UNPROVEN);
    return journal_end(c->journal, error);
}

/* Each repetition uses a sequence number, so after the first few it waits for a promising
 * connection. It never waits for the whole probation, because some tunnels fail only under traffic.
 */
static bool claim_repetition(struct channel *c)
{
    struct unproven *u = &c->unproven;
    const int64_t now = clock_ms();
    const struct tcp_progress progress = channel_progress(c);

    if (!c->is_turn_restricted || channel_has_outlived_failures(c, &progress))
        return true;
    if (now - progress.connected_ms >= PROBATION_MS / 2)
        return true;
    if (now < u->next_repetition_at)
        return false;
    u->next_repetition_at =
        throttle_count(u->next_repetition_at, now, CHANNEL_TEST_PERIOD_MS, CHANNEL_TEST_BURST);
    return true;
}

int channel_review_unproven(struct channel *c, struct why *why)
{
    struct unproven *u = &c->unproven;
    const bool is_proven = u->connection && u->connection == c->stability.proven_connection;
    struct journal_head head = journal_head(c->journal);

    if (is_proven && head.queues[JOURNAL_UNPROVEN].length) {
        if (release(c, true))
            return why_no_state(why);
        head = journal_head(c->journal);
    }
    if (is_proven || !u->connection)
        u->next_repetition_at = INT64_MIN;
    if (u->connection != c->turn_connection) {
        u->connection = c->turn_connection;
        u->first_position =
            head.queues[JOURNAL_UNPROVEN].first + head.queues[JOURNAL_UNPROVEN].length;
    }
    if (head.queues[JOURNAL_UNPROVEN].first >= u->first_position || !claim_repetition(c))
        return X4_OK;
    return release(c, false) ? why_no_state(why) : X4_OK;
}
