/* SPDX-License-Identifier: Apache-2.0 */
/* Creates the channel from the configuration file, maintains its state, and executes operator
 * commands. */
#include "prog/x400aftn/channel/internal.h"

#include "base/throttle.h"
#include "base/units.h"
#include "gateway/core/observations.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

/* The only known link with this ACK is that of MetPX Sundew, so its habits are the defaults there:
 * seconds in the heading, compact marks, and no checks. */
static bool follows_ack(const struct gateway *g, const char *key)
{
    return conf_bool(&g->node, "ack") && !conf_is_set(&g->node, key);
}

static size_t heading_digits(const struct gateway *g)
{
    enum { NONE, MINUTES, SECONDS };
    static const char *const forms[] = {[NONE] = "", [MINUTES] = "DDHHMM", [SECONDS] = "DDHHMMSS"};

    return strlen(
        forms[follows_ack(g, "heading-time") ? SECONDS : conf_enum(&g->node, "heading-time")]);
}

/* A line-speed above 300 baud is ignored here, so that one that is too high causes no timeouts. */
static int64_t slowest_byte_ms(const struct gateway *g)
{
    enum { USUAL_SLOWEST_SPEED = 300, LONGEST_CHARACTER_BITS = 11 };
    int64_t speed = conf_int(&g->node, "line-speed");

    if (!speed || speed > USUAL_SLOWEST_SPEED)
        speed = USUAL_SLOWEST_SPEED;
    return (LONGEST_CHARACTER_BITS * SECOND_MS + speed - 1) / speed;
}

struct aftn_agreement channel_agreement(const struct gateway *g)
{
    struct aftn_agreement a = {
        .digits = (unsigned)conf_int(&g->node, "digits"),
        .check_interval_ms =
            follows_ack(g, "check-interval") ? 0 : conf_int(&g->node, "check-interval") * SECOND_MS,
        .check_tolerance_ms = conf_int(&g->node, "check-tolerance") * SECOND_MS,
        .has_ack = conf_bool(&g->node, "ack")};

    snprintf(a.circuit_in, sizeof(a.circuit_in), "%s", conf_str(&g->node, "circuit-in"));
    snprintf(a.circuit_out, sizeof(a.circuit_out), "%s", conf_str(&g->node, "circuit-out"));
    return a;
}

struct aftn_text_rules channel_text_rules(const struct gateway *g)
{
    return (struct aftn_text_rules){
        conf_bool(&g->node, "full-ia5"), (size_t)conf_int(&g->node, "line-max"),
        (size_t)conf_int(&g->node, "text-max"), (enum aftn_format)conf_enum(&g->node, "format"),
        follows_ack(g, "compact-part-marks") || conf_bool(&g->node, "compact-part-marks")};
}

int channel_open(const struct gateway *g, struct journal *journal, const struct channel_user *user,
                 struct channel **out, struct why *why)
{
    const struct medium *medium = conf_str(&g->node, "files-in") ? &files_medium : &tcp_medium;
    struct channel *c = *out = malloc(sizeof(*c));

    if (!c)
        return why_no_memory(why);
    *c = (struct channel){g,
                          journal,
                          user,
                          medium,
                          calloc(1, medium->size),
                          .format = channel_text_rules(g).format,
                          .heading_digits = heading_digits(g),
                          .has_ack = conf_bool(&g->node, "ack"),
                          .is_plain = medium == &tcp_medium && !conf_bool(&g->node, "ack"),
                          .patience_ms = conf_int(&g->node, "ack-timeout") * SECOND_MS,
                          .line_speed = conf_int(&g->node, "line-speed"),
                          .slowest_byte_ms = slowest_byte_ms(g),
                          .stability.next_check_at = INT64_MIN,
                          .wake = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK),
                          .call = -1,
                          .writing = PTHREAD_MUTEX_INITIALIZER,
                          .lock = PTHREAD_MUTEX_INITIALIZER,
                          .changed = PTHREAD_COND_INITIALIZER,
                          .status = {.problem = {"the channel is opening"}}};
    snprintf(c->name, sizeof(c->name), "%s/%s", conf_str(&g->node, "circuit-in"),
             conf_str(&g->node, "circuit-out"));
    if (!c->link || c->wake < 0)
        return why_no_memory(why);
    list_init(&c->waiters);
    if (channel_load_outage(c))
        return why_no_state(why);
    c->status.is_looped = journal_head(journal).outage.is_looped;
    channel_load_probation(c);
    channel_report_impairment(c);
    return channel_check_seal(c, why);
}

void channel_close(struct channel **channel)
{
    struct channel *c = *channel;

    *channel = NULL;
    if (!c)
        return;
    if (c->call >= 0)
        close(c->call);
    if (c->wake >= 0)
        close(c->wake);
    if (c->link && c->medium->destroy)
        c->medium->destroy(c);
    free(c->link);
    free(c);
}

struct channel_status channel_status(struct channel *c)
{
    struct channel_status status;

    pthread_mutex_lock(&c->lock);
    status = c->status;
    status.is_on_probation = probation_applies(&c->probation);
    pthread_mutex_unlock(&c->lock);
    return status;
}

int channel_check_link(struct channel *c, struct why *why)
{
    const struct channel_status status = channel_status(c);

    if (status.is_up)
        return X4_OK;
    why_set(why, X4_ENET, "the AFTN channel %s is down: %s", c->name, status.problem.text);
    return why_blame(why, X4_ENET,
                     status.problem.cause == FAULT_OTHER ? FAULT_CIRCUIT : status.problem.cause);
}

const char *channel_blockage(const struct channel *c, const struct channel_status *status)
{
    if (status->is_looped && (c->is_plain || status->is_unanswered))
        return CHANNEL_IS_LOOPED;
    return status->is_unanswered ? "the centre is not acknowledging messages" : NULL;
}

int channel_check_up(struct channel *c, struct why *why)
{
    const struct channel_status status = channel_status(c);
    const char *blockage = channel_blockage(c, &status);
    const int error = channel_check_link(c, why);

    if (error || !blockage)
        return error;
    why_set(why, X4_ENET, "the AFTN channel %s is down: %s", c->name, blockage);
    return why_blame(why, X4_ENET, FAULT_CIRCUIT);
}

void channel_set_unanswered(struct channel *c, bool is_unanswered)
{
    struct why why;
    bool has_changed;

    pthread_mutex_lock(&c->lock);
    has_changed = c->status.is_unanswered != is_unanswered;
    c->status.is_unanswered = is_unanswered;
    pthread_mutex_unlock(&c->lock);
    if (has_changed)
        observe_check(c->gateway, CHECK_OTHER_SIDE, channel_check_up(c, &why), &why);
}

/* A circuit on probation may reconnect every second for days. A connection that is not logged also
 * mutes its failure, so the last event in the log says "down". The caller must hold c->lock. */
static bool may_log_change(struct channel *c, bool is_up)
{
    if (!probation_applies(&c->probation))
        c->is_connection_muted = false;
    else if (is_up)
        c->is_connection_muted = !throttle_may_log(&c->reconnection_log, clock_ms(),
                                                   PROBATION_LINES_LOGGED, THROTTLE_LOG_PERIOD_MS);
    return !c->is_connection_muted;
}

void channel_log_proven_connection(struct channel *c)
{
    bool is_due;

    pthread_mutex_lock(&c->lock);
    is_due =
        c->is_connection_muted && !probation_applies(&c->probation) && !*c->status.problem.text;
    if (is_due)
        c->is_connection_muted = false;
    pthread_mutex_unlock(&c->lock);
    if (is_due)
        GATEWAY_EVENT(c->gateway, EVENT_AFTN_CHANNEL_UP, EV_STR("circuit", c->name));
}

void channel_set_state(struct channel *c, const struct why *problem)
{
    const struct gateway *g = c->gateway;
    struct why why;
    bool has_changed, is_logged;

    pthread_mutex_lock(&c->lock);
    has_changed = strcmp(c->status.problem.text, problem ? problem->text : "") != 0;
    is_logged = has_changed && may_log_change(c, !problem);
    if (problem)
        channel_update_progress(c); /* Read the final byte counts before the socket is closed. */
    else
        c->progress = (struct tcp_progress){.connection = c->progress.connection + 1,
                                            .connected_ms = clock_ms(),
                                            .idle_since_ms = clock_ms()};
    c->status.is_up = !problem;
    c->status.problem = problem ? *problem : (struct why){""};
    pthread_cond_broadcast(&c->changed);
    pthread_mutex_unlock(&c->lock);
    if (!has_changed || !connection_is_quiet(g->stop, 0))
        return;
    observe_check(g, CHECK_OTHER_SIDE, channel_check_up(c, &why), &why);
    if (!is_logged)
        return;
    if (problem)
        GATEWAY_EVENT(g, EVENT_AFTN_CHANNEL_DOWN, EV_STR("circuit", c->name),
                      EV_STR("detail", problem->text));
    else
        GATEWAY_EVENT(g, EVENT_AFTN_CHANNEL_UP, EV_STR("circuit", c->name));
}

void channel_note_transfer(struct channel *c, bool is_taken)
{
    c->taken_ms = is_taken ? clock_ms() : 0;
    if (c->wants_room)
        eventfd_write(c->wake, 1);
}

struct slice channel_origin(struct slice filing_time, struct slice originator, struct arena *arena)
{
    if (!originator.len)
        return SLICE_LIT("");
    return slice_str(
        arena_printf(arena, "%.*s %.*s", SLICE_ARG(filing_time), SLICE_ARG(originator)));
}

void channel_print(const struct channel *c, const struct aftn_message *m, struct buf *out)
{
    struct aftn_message unnumbered = *m;

    /* A check is only recognized with a number. This one is replaced when it is sent. */
    unnumbered.id = (struct aftn_id){"AAA", 0, m->priority.len ? 0 : 4};
    aftn_write(&unnumbered, c->format, out);
    if (out->len > AFTN_OCTETS - AFTN_LINE)
        buf_fail(out, X4_EINVAL);
}

/* ---- commands -------------------------------------------------------------------------------- */

static void set_next(struct aftn_series *series, int next)
{
    if (next >= 0) {
        series->next = (unsigned)next;
        series->day = clock_wall_ms() / DAY_MS;
    }
}

int channel_set_numbers(struct channel *c, int next_in, int next_out, const char *skipped,
                        struct why *why)
{
    struct journal_head *head = journal_begin(c->journal);
    int error = X4_OK;

    assert(head->procedure.agreed.digits && next_in <= 9999 && next_out <= 9999);
    set_next(&head->procedure.in, next_in);
    set_next(&head->procedure.out, next_out);
    if (next_in >= 0) {
        head->procedure.doubts =
            (struct aftn_doubts){.unchecked_day = head->procedure.doubts.unchecked_day};
        error = channel_note_current_number(c);
    }
    if (!error && skipped)
        error = c->user->fault(c->gateway, CHANNEL_NUMBERS, NULL, skipped);
    return journal_end_durably(c->journal, error) ? why_no_state(why) : X4_OK;
}

int channel_set_closed(struct channel *c, bool is_closed, struct why *why)
{
    int error;

    if (is_closed)
        channel_finish_sending(c);
    journal_begin(c->journal)->is_closed = is_closed;
    error = journal_end_durably(c->journal, X4_OK) ? why_no_state(why) : X4_OK;
    if (!error && is_closed)
        channel_set_state(c, CHANNEL_IS_CLOSED);
    c->is_closing = false;
    eventfd_write(c->wake, 1);
    return error;
}

int channel_enqueue(struct channel *c, const struct aftn_message *m, int64_t cause,
                    const char *action)
{
    struct buf octets;
    int error;

    buf_init(&octets, JOURNAL_MEMORY);
    channel_print(c, m, &octets);
    error = octets.error;
    if (!error) {
        journal_begin(c->journal);
        journal_enqueue(
            c->journal, aftn_is_distress(m) ? JOURNAL_AFTN_DISTRESS : JOURNAL_AFTN,
            (struct queue_entry){cause, clock_wall_ms(), buf_view(&octets), slice_str(action)});
        error = journal_end(c->journal, X4_OK);
    }
    buf_free(&octets);
    return error;
}

int64_t channel_inject(struct channel *c, const struct aftn_message *m, int64_t cause,
                       const char *action, struct why *why)
{
    struct journal_entry entry = {.time_ms = clock_wall_ms(), .cause = cause};
    struct aftn_message read;
    struct arena arena;
    struct buf octets;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    buf_init(&octets, JOURNAL_MEMORY);
    channel_print(c, m, &octets);
    entry.octets = arena_keep(&arena, &octets);
    if (aftn_read(entry.octets, &arena, &read) != AFTN_WHOLE) {
        arena_free(&arena);
        return why_set(why, X4_EINVAL, "not a valid AFTN message");
    }
    entry.serial = ++journal_begin(c->journal)->last;
    error = c->user->convert(c->gateway, &read, &entry, &arena);
    if (!error)
        entry.action = slice_str(arena_printf(&arena, "%s: %.*s", action, SLICE_ARG(entry.action)));
    journal_put(c->journal, &entry);
    error = journal_end(c->journal, error);
    arena_free(&arena);
    return error ? why_set(why, error, "cannot convert the message at present: %s",
                           x4_strerror(error))
                 : entry.serial;
}
