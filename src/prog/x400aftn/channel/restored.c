/* SPDX-License-Identifier: Apache-2.0 */
/* Detects at startup that the state directory has been copied or restored. Its sequence numbers and
 * queues may then be out of date, so the channel is closed until an operator opens it. The
 * inbound number is then brought up to date from x400d's tracking.
 *
 * Each start creates a new empty file, the seal, and stores its inode number and creation time in
 * the database. These differ in any copy of the file, but not when the disk is moved to another
 * host. The seal alternates between two names, so that the old seal exists until the new one is
 * recorded. */
#include "prog/x400aftn/channel/internal.h"

#include "os/file/durable.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SEAL_TEXT = 80, TIME_TEXT = 24 };
static const struct state_table seal_table = {"seal", STATE_FOREVER};
static const struct state_table file_names_table = {"file-names", STATE_FOREVER};
static const struct state_table stale_number_table = {"stale-number", STATE_FOREVER};
/* Holds the time of the last number that was taken from tracking. */
static const struct state_table unseen_table = {"unseen-number", STATE_FOREVER};

/* Returns the seal file's name, inode number and creation time, or "" if the file does not
 * exist. */
static struct slice describe_seal(const char *path, char out[SEAL_TEXT])
{
    struct statx about;

    if (statx(AT_FDCWD, path, 0, STATX_INO | STATX_BTIME, &about))
        return SLICE_LIT("");
    if (!(about.stx_mask & STATX_BTIME))
        about.stx_btime = (struct statx_timestamp){.tv_sec = 0};
    snprintf(out, SEAL_TEXT, "%s %llu %lld.%u", strrchr(path, '/') + 1,
             (unsigned long long)about.stx_ino, (long long)about.stx_btime.tv_sec,
             about.stx_btime.tv_nsec);
    return slice_str(out);
}

/* The journal's serials are used again, but the centre must not get two files with the same name.
 * The time in hundredths of a second grows faster than the serials, so this also holds if the same
 * copy is restored twice. It fits into the twelve digits that the names always have. */
static int skip_file_names(struct state *state)
{
    const int64_t base = state_add(state, &file_names_table, SLICE_NONE, 0);
    const int64_t step = clock_wall_ms() / 10 - base;

    if (base < 0 || (step > 0 && state_add(state, &file_names_table, SLICE_NONE, step) < 0))
        return X4_EIO;
    return X4_OK;
}

/* ---- what the copy had still to send --------------------------------------------------------- */

/* It has probably gone since the copy was made. It stays in the journal, for "aftn again". */
static void withhold(struct channel *c, struct journal_entry entry)
{
    entry.direction = JOURNAL_OUT;
    entry.state = JOURNAL_DONE;
    entry.action = SLICE_LIT("withheld, because the state was restored");
    journal_put(c->journal, &entry);
}

static int withhold_oldest(struct channel *c, struct arena *arena)
{
    const enum destination destination = journal_aftn_queue(c->journal);
    struct queue_entry queued;
    const int error = journal_peek(c->journal, destination, arena, &queued);

    if (error)
        return error;
    journal_begin(c->journal);
    withhold(c, (struct journal_entry){
                    .time_ms = clock_wall_ms(), .octets = queued.octets, .cause = queued.serial});
    journal_dequeue(c->journal, destination);
    return journal_end(c->journal, X4_OK);
}

static int withhold_in_flight(struct channel *c, struct arena *arena)
{
    const struct journal_head *head = journal_begin(c->journal);
    struct message_in_flight m;
    const int error = channel_read_in_flight(c, head->queues[JOURNAL_IN_FLIGHT].first, arena, &m);

    if (error)
        return journal_end(c->journal, error);
    if (m.entry.state != JOURNAL_SET_ASIDE)
        withhold(c, m.entry);
    channel_drop_in_flight(c, &m);
    return journal_end(c->journal, X4_OK);
}

/* An unconfirmed part stays in its plan, so it goes if the MTA offers its APDU again. */
static int close_with_alarm(struct channel *c, struct arena *arena)
{
    struct journal_head *head = journal_begin(c->journal);
    struct journal_entry entry;

    if (head->unconfirmed && journal_get(c->journal, head->unconfirmed, arena, &entry) == X4_OK)
        withhold(c, entry);
    head->unconfirmed = 0;
    head->is_closed = true;
    if (head->procedure.agreed.digits &&
        state_put(c->gateway->state, &stale_number_table, SLICE_NONE, SLICE_LIT("")))
        return journal_end(c->journal, X4_EIO);
    return journal_end(
        c->journal,
        c->user->fault(c->gateway, CHANNEL_RESTORED, NULL,
                       "The channel is closed because the gateway's state was restored or copied. "
                       "Messages that were still unsent in the restored state are marked as "
                       "withheld in the journal."));
}

static int close_and_withhold_all(struct channel *c, struct arena *arena)
{
    int error = skip_file_names(c->gateway->state);

    if (!error)
        error = close_with_alarm(c, arena);
    for (; !error && channel_has_in_flight(c); arena_reset(arena))
        error = withhold_in_flight(c, arena);
    for (; !error; arena_reset(arena))
        error = withhold_oldest(c, arena);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

/* ---- the inbound number ---------------------------------------------------------------------- */

bool channel_has_stale_number(const struct channel *c)
{
    struct arena arena;
    struct slice row;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    error = state_get(c->gateway->state, &stale_number_table, SLICE_NONE, &arena, &row);
    arena_free(&arena);
    return error != X4_ENOTFOUND;
}

int channel_note_current_number(struct channel *c)
{
    return state_delete(c->gateway->state, &stale_number_table, SLICE_NONE);
}

static struct slice time_of_last(const struct aftn_procedure *p, char out[TIME_TEXT])
{
    snprintf(out, TIME_TEXT, "%lld", (long long)p->in.last_ms);
    return slice_str(out);
}

int channel_catch_up(struct channel *c, unsigned number, int64_t received_ms, struct why *why)
{
    struct aftn_procedure *p = &journal_begin(c->journal)->procedure;
    char time[TIME_TEXT];
    int error = channel_note_current_number(c);

    if (received_ms)
        aftn_procedure_catch_up(p, number, received_ms);
    if (!error && p->is_last_unseen)
        error = state_put(c->gateway->state, &unseen_table, SLICE_NONE, time_of_last(p, time));
    return journal_end_durably(c->journal, error) ? why_no_state(why) : X4_OK;
}

/* The row need not be deleted, because the next message has another time. */
static int load_unseen(struct channel *c, struct arena *arena)
{
    const struct aftn_procedure stored = journal_head(c->journal).procedure;
    char time[TIME_TEXT];
    struct slice row;
    const int error = state_get(c->gateway->state, &unseen_table, SLICE_NONE, arena, &row);

    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    if (!slice_eq(row, time_of_last(&stored, time)))
        return X4_OK;
    journal_begin(c->journal)->procedure.is_last_unseen = true;
    return journal_end(c->journal, X4_OK);
}

/* ---- the check at startup -------------------------------------------------------------------- */

int channel_check_seal(struct channel *c, struct why *why)
{
    struct state *state = c->gateway->state;
    char old[PATH_MAX], fresh[PATH_MAX], text[SEAL_TEXT];
    struct slice known = SLICE_LIT("");
    struct arena arena;
    int error, old_index;

    arena_init(&arena, JOURNAL_MEMORY);
    error = state_get(state, &seal_table, SLICE_NONE, &arena, &known);
    old_index = slice_has_prefix(known, "seal.1") ? 1 : 0;
    snprintf(old, sizeof(old), "%s/seal.%d", conf_str(&c->gateway->node, "state"), old_index);
    snprintf(fresh, sizeof(fresh), "%s/seal.%d", conf_str(&c->gateway->node, "state"),
             1 - old_index);
    if (error == X4_ENOTFOUND)
        error = X4_OK;
    else if (!error && !slice_eq(known, describe_seal(old, text)))
        error = close_and_withhold_all(c, &arena);
    if (!error)
        error = load_unseen(c, &arena);
    arena_free(&arena);
    c->file_name_base = state_add(state, &file_names_table, SLICE_NONE, 0);
    if (error || c->file_name_base < 0)
        return why_no_state(why);
    if (!durable_create(fresh, SLICE_LIT(""), 0600))
        return why_errno(why, conf_str(&c->gateway->node, "state"));
    if (state_put(state, &seal_table, SLICE_NONE, describe_seal(fresh, text)) ||
        journal_flush(c->journal))
        return why_no_state(why);
    unlink(old);
    return X4_OK;
}
