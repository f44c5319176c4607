/* SPDX-License-Identifier: Apache-2.0 */
/* The thread that opens the circuit, reads from it, and journals each message before acknowledging
 * it.
 *
 * While the MTA is accepting mail, the journal may be a few messages ahead of it, so that both can
 * flush at the same time, and frames that arrive together share a flush. When the MTA accepts
 * nothing, one more message is received. The AFTN centre is then stopped by TCP flow control, by
 * the missing ACK, or because its files are not collected. */
#include "prog/x400aftn/channel/internal.h"

#include "gateway/core/admission.h"
#include "gateway/state/pack.h"
#include "prog/x400aftn/channel/acknowledger.h"

#include <sys/eventfd.h>

enum {
    AHEAD = 32,
    WAITING_MAX = 4 * MIB,
    PAUSE_MS = 400, /* The slowest teleprinter circuit has sent two more characters by then. */
    STALLED_MS = MINUTE_MS, /* After such a pause within a message, its end is taken as lost. */
};

struct receiver {
    struct reception r;
    struct channel *channel;
    bool is_open, is_stopping;
    bool has_failed; /* The journal could not be written, or there are no settings. */
    int64_t open_at, tick_at, confirm_at, read_ms;
    int64_t busy_since_ms; /* Input has been arriving or waiting without a pause since then. */
    struct aftn_framer framer;
    int64_t dropped_at_frame; /* the value of framer.dropped at the last frame */
    struct buf waiting;       /* frames that are not in the journal yet */
    struct buf acks;
    struct acknowledger acknowledger;
    /* For the current input file: the number of frames so far, its first octets, and whether its
     * end has been reached. */
    int64_t frames;
    struct buf start;
    bool has_ended;
    uint8_t piece[PIECE];
};

/* ---- from octets to frames ------------------------------------------------------------------- */

/* An ACK is noted at once, because sending goes on while the centre is held back. */
static void add_frame(struct receiver *v, struct slice frame)
{
    struct channel *c = v->channel;
    struct aftn_message m;

    if (!frame.len)
        return;
    arena_reset(&v->r.arena);
    if (c->has_ack && frame.len < AFTN_LINE &&
        aftn_read(frame, &v->r.arena, &m) == AFTN_ACKNOWLEDGEMENT) {
        channel_note_acknowledgement(c, m.id);
    } else if (buf_reserve(&v->waiting, 3 * sizeof(int64_t) + frame.len)) {
        pack_number(&v->waiting, c->medium->release ? ++v->frames : 0);
        pack_number(&v->waiting, v->framer.dropped > v->dropped_at_frame);
        pack_octets(&v->waiting, frame);
        v->dropped_at_frame = v->framer.dropped;
    }
}

/* A centre that misses the ACK for a message whose end was lost sends it again by itself. */
static bool is_repeated_by(struct slice frame, struct slice rest, struct arena *arena)
{
    struct aftn_message m;

    return frame.len > AFTN_ID_TEXT &&
           slice_starts_with(rest, slice_sub(frame, 0, strlen("ZCZC BIA0001"))) &&
           aftn_read(frame, arena, &m) == AFTN_INCOMPLETE;
}

static void add_piece(struct receiver *v, int len)
{
    struct slice rest = slice_make(v->piece, (size_t)len);
    size_t last_at = v->waiting.len;

    if (clock_ms() - v->read_ms > SECOND_MS)
        v->busy_since_ms = clock_ms();
    v->read_ms = clock_ms();
    v->channel->bytes_read += len;
    if (v->channel->medium->release && !v->start.len)
        buf_slice(&v->start, rest);
    while (rest.len) {
        const struct slice frame = aftn_framer_take(&v->framer, &rest);

        if (v->framer.is_extended) /* The shortened frame is withdrawn if it is of this piece. */
            v->waiting.len = last_at;
        last_at = v->waiting.len;
        if (!v->channel->has_ack || !is_repeated_by(frame, rest, &v->r.arena))
            add_frame(v, frame);
    }
}

/* ---- from frames to the journal -------------------------------------------------------------- */

static bool begin(struct receiver *v)
{
    struct channel *c = v->channel;

    v->has_failed = !c->user->address(c->gateway, v->r.own);
    if (!v->has_failed)
        v->r.head = journal_begin(c->journal);
    return !v->has_failed;
}

/* Ends the transaction, and returns true if it was committed. If `acks` is empty, the transaction
 * is also flushed, and has_failed is set if that fails. */
static bool end(struct receiver *v, int error, struct slice acks)
{
    struct journal *journal = v->channel->journal;
    const struct journal_head before = journal_head(journal);
    const struct journal_head *now = v->r.head;
    const bool has_grown =
        now->last != before.last || memcmp(now->queues, before.queues, sizeof(before.queues)) != 0;

    error = journal_end(journal, error);
    v->has_failed = error != X4_OK;
    if (error)
        return false;
    if (acks.len)
        acknowledger_send(&v->acknowledger, acks);
    else if (has_grown)
        v->has_failed = journal_flush(journal) != X4_OK;
    return true;
}

static bool has_room(const struct receiver *v, const struct journal_head *head, int64_t ahead)
{
    const bool is_mta_accepting = clock_ms() - v->channel->taken_ms < SECOND_MS;
    const int64_t queue_limit = is_mta_accepting ? ahead : 1;

    return v->is_stopping || head->queues[JOURNAL_MTA].length < queue_limit;
}

/* place counts the frames of a file from 1, and is 0 on a connection. A file is read from its start
 * again after any interruption, and its messages may have no numbers by which to know them. */
static int take_frame(struct receiver *v, int64_t place, struct slice frame)
{
    struct journal_head *head = v->r.head;

    if (place && head->file_mark == v->channel->file_mark && place <= head->file_frames)
        return X4_OK;
    head->file_mark = v->channel->file_mark;
    head->file_frames = place;
    arena_reset(&v->r.arena);
    v->r.longest_delay_ms = clock_ms() - v->busy_since_ms;
    return channel_react(&v->r, frame, place == 1, &v->acks);
}

static void take_waiting(struct receiver *v)
{
    struct channel *c = v->channel;
    struct cursor in = cursor_make(buf_view(&v->waiting));
    struct journal_head head;
    int error = X4_OK;

    c->wants_room = v->waiting.len > 0;
    head = journal_head(c->journal);
    if (!v->waiting.len || !has_room(v, &head, AHEAD / 2))
        return;
    acknowledger_wait(&v->acknowledger);
    if (!begin(v))
        return;
    buf_reset(&v->acks);
    while (!error && cursor_left(&in) && has_room(v, v->r.head, AHEAD)) {
        const int64_t place = unpack_number(&in, 0, INT64_MAX);

        /* Noise before a frame may have been a message that has lost its start. */
        v->r.head->procedure.doubts.is_interrupted |= unpack_number(&in, 0, 1) != 0;
        error = take_frame(v, place, unpack_octets(&in));
    }
    if (end(v, error, buf_view(&v->acks)))
        buf_consume(&v->waiting, in.pos);
    c->wants_room = v->waiting.len > 0;
}

static void tick(struct receiver *v)
{
    struct channel *c = v->channel;
    const bool is_held = v->waiting.len && clock_ms() - c->taken_ms >= SECOND_MS;

    v->tick_at = clock_ms() + CHANNEL_TICK_MS;
    channel_review_probation(c);
    channel_report_impairment(c);
    if (v->waiting.len)
        v->read_ms = clock_ms();
    else if (clock_ms() - v->read_ms > STALLED_MS)
        add_frame(v, aftn_framer_end(&v->framer));
    else if (clock_ms() - v->read_ms > PAUSE_MS && !c->medium->release)
        add_frame(v, aftn_framer_pause(&v->framer));
    arena_reset(&v->r.arena);
    if (!begin(v))
        return;
    if (is_held) /* The centre's checks wait with the rest. */
        v->r.head->procedure.heard_ms = clock_wall_ms();
    v->r.is_input_held = is_held;
    end(v, channel_tick(&v->r, v->is_open), SLICE_NONE);
}

/* ---- the circuit ----------------------------------------------------------------------------- */

static void forget_file(struct receiver *v)
{
    v->framer.usual = AFTN_AFTER_VT; /* A file that is read again must give the same frames. */
    v->frames = 0;
    v->has_ended = false;
    buf_reset(&v->start);
}

/* Unprocessed frames are discarded, because they will arrive again. The exception is plain TCP,
 * which has no ACKs. */
static void close_link(struct receiver *v, const struct why *problem)
{
    struct channel *c = v->channel;
    const bool is_deliberate =
        c->is_closing || journal_head(c->journal).is_closed || admission_check(c->gateway, NULL);

    acknowledger_wait(&v->acknowledger);
    if (problem)
        channel_set_state(c, problem);
    if (!is_deliberate)
        channel_count_failure(c);
    while (c->medium->drain) {
        const int len = c->medium->drain(c, v->piece);

        if (len <= 0)
            break;
        add_piece(v, len);
    }
    c->medium->close(c);
    channel_confirm_in_flight(c);
    add_frame(v, aftn_framer_end(&v->framer));
    if (c->has_ack || c->medium->release)
        buf_reset(&v->waiting);
    v->waiting.error = X4_OK;
    forget_file(v);
    v->is_open = false;
    /* A centre that stops may close its listener just after the connection. Reconnecting in between
     * would count one restart as two failures. */
    if (conf_str(&c->gateway->node, "call"))
        connection_is_quiet(c->gateway->stop, clock_ms() + CHANNEL_POLL_MS);
}

static void open_link(struct receiver *v)
{
    struct channel *c = v->channel;
    struct why why;

    v->open_at = clock_ms() + SECOND_MS;
    channel_note_connecting(c);
    v->is_open = c->medium->open(c, &why) == X4_OK;
    if (v->is_open && c->is_plain) {
        c->last_before_connection = journal_head(c->journal).last;
        aftn_procedure_resume(&journal_begin(c->journal)->procedure);
        journal_end(c->journal, X4_OK);
    }
    channel_set_state(c, v->is_open ? NULL : &why);
    v->tick_at = 0; /* The new connection may need a check. */
    journal_wake(c->journal);
}

static int read_link(struct receiver *v, struct why *why)
{
    struct channel *c = v->channel;
    const bool may_read = v->waiting.len <= (c->has_ack ? PIECE : 0) && !v->has_ended;
    int len;

    if (v->waiting.error)
        return why_no_memory(why);
    if (v->has_ended && !v->waiting.len) {
        forget_file(v);
        return journal_flush(c->journal) ? why_no_state(why) : c->medium->release(c, why);
    }
    len = c->medium->read(c, may_read ? v->piece : NULL, why);
    if (len > 0)
        add_piece(v, len);
    if (len == 0) {
        add_frame(v, aftn_framer_end(&v->framer));
        if (!v->frames)
            add_frame(v, buf_view(&v->start));
        v->has_ended = true;
    }
    return len >= 0 || len == X4_EAGAIN ? X4_OK : len;
}

static void poll_link(struct receiver *v)
{
    struct channel *c = v->channel;
    const bool is_closed = journal_head(c->journal).is_closed;
    struct why why;
    const bool is_admitted = admission_check(c->gateway, &why) == X4_OK;
    bool is_open_due;

    if (is_closed)
        channel_set_state(c, CHANNEL_IS_CLOSED);
    else if (!is_admitted)
        channel_set_state(c, &why);
    if (v->is_open && !channel_status(c).is_up)
        close_link(v, NULL);
    else if (v->is_open && read_link(v, &why))
        close_link(v, &why);
    if (v->is_open)
        return;
    is_open_due = c->call >= 0 || clock_ms() >= v->open_at;
    if (!is_closed && is_admitted && !v->waiting.len && is_open_due)
        open_link(v);
    else
        channel_wait(c, -1, 0, CHANNEL_TICK_MS);
}

/* is_polled is cleared first, so that a sender who adds a message meanwhile wakes this thread. */
static void poll_acknowledgements(struct receiver *v)
{
    struct channel *c = v->channel;

    v->confirm_at = clock_ms() + CHANNEL_POLL_MS;
    channel_confirm_in_flight(c);
    c->in_flight.is_polled = false;
    if (channel_has_in_flight(c))
        c->in_flight.is_polled = true;
}

bool channel_wait(struct channel *c, int fd, short events, int wait_ms)
{
    struct pollfd fds[] = {{fd, events}, {c->wake, POLLIN}, {c->gateway->stop, POLLIN}};
    eventfd_t count;

    poll(fds, sizeof(fds) / sizeof(*fds), wait_ms);
    if (fds[1].revents)
        eventfd_read(c->wake, &count);
    return fds[0].revents != 0;
}

void channel_keep_receiving(struct channel *c)
{
    struct receiver v = {.r.channel = c, .channel = c, .framer.format = c->format};

    arena_init(&v.r.arena, JOURNAL_MEMORY);
    buf_init(&v.waiting, WAITING_MAX);
    buf_init(&v.acks, WAITING_MAX);
    buf_init(&v.start, PIECE);
    acknowledger_start(&v.acknowledger, c);
    while (connection_is_quiet(c->gateway->stop, 0)) {
        poll_link(&v);
        if (c->in_flight.is_polled && clock_ms() >= v.confirm_at)
            poll_acknowledgements(&v);
        /* The centre is not silent while we keep it away. */
        if (clock_ms() >= v.tick_at && admission_check(c->gateway, NULL) == X4_OK)
            tick(&v);
        if (!v.has_failed)
            take_waiting(&v);
    }
    channel_finish_sending(c);
    if (v.is_open)
        close_link(&v, &(const struct why){"the gateway is stopping"});
    v.is_stopping = true;
    take_waiting(&v);
    acknowledger_stop(&v.acknowledger);
    journal_wake(c->journal);
    buf_free(&v.start);
    buf_free(&v.acks);
    buf_free(&v.waiting);
    arena_free(&v.r.arena);
}
