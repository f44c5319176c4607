/* SPDX-License-Identifier: Apache-2.0 */
/* The numbers of a channel (A4.4.1.4, A4.4.2.1.1). They begin anew each day and have no date, and
 * yesterday's may arrive long after midnight if the centre has been held back. So a gap can fit
 * both days. What is missing in either case is asked for at once, and the rest when a later message
 * shows the day. Where a request may cover messages that we have, their copies are expected, so
 * that procedure.c can drop them. */
#include "aviation/aftn/numbers.h"

#include "base/units.h"

#include <assert.h>

enum {
    MIDNIGHT_MS = 15 * MINUTE_MS, /* The two ends may begin their days so far apart. */
    BACKLOG_MS = 60 * MINUTE_MS,  /* the longest time that a circuit needs to clear its backlog */
    STEP_BACK = 50, /* So far behind, a number is too low even across the end of the series. */
    EARLY = 50,     /* A series reaches such numbers soon after it has begun. */
};

static const struct {
    enum aftn_service_kind answer;
    const char *remark;
} on_number[] = {
    [AFTN_IN_ORDER] = {AFTN_NO_SERVICE, NULL},
    [AFTN_TOO_HIGH] = {AFTN_SVC_MISSING,
                       "earlier sequence numbers are missing; repetition requested"},
    [AFTN_TOO_LOW] = {AFTN_SVC_EXPECTED, "sequence number is lower than expected"},
};

void aftn_answer(struct aftn_reaction *r, struct aftn_service s)
{
    assert(r->answer_count < AFTN_ANSWERS);
    if (s.kind != AFTN_NO_SERVICE)
        r->answers[r->answer_count++] = s;
}

static struct aftn_id id_of(const char *circuit, unsigned number, unsigned digits)
{
    return (struct aftn_id){{circuit[0], circuit[1], circuit[2]}, number, digits};
}

struct aftn_id aftn_procedure_id_in(const struct aftn_procedure *p, unsigned number)
{
    return id_of(p->agreed.circuit_in, number, p->agreed.digits);
}

struct aftn_id aftn_procedure_id_out(const struct aftn_procedure *p, unsigned number)
{
    return id_of(p->agreed.circuit_out, number, p->agreed.digits);
}

unsigned aftn_number_after(unsigned number, unsigned digits)
{
    return digits == 3 ? (number + 1) % 1000 : number % 9999 + 1;
}

static unsigned number_before(unsigned number, unsigned digits)
{
    return digits == 3 ? (number + 999) % 1000 : (number + 9997) % 9999 + 1;
}

static unsigned circle_of(struct aftn_id id)
{
    return id.digits == 3 ? 1000 : 9999;
}

/* Numbers run in a circle. In doubt one is too high, because asking costs less than a loss. Some
 * stations put 0000 between 9999 and 0001. */
enum aftn_order aftn_order_of(struct aftn_id id, unsigned expected)
{
    const unsigned circle = circle_of(id);

    if (id.number == expected || (id.digits == 4 && id.number == 0 && expected == 1))
        return AFTN_IN_ORDER;
    if (id.number > expected)
        return expected + circle - id.number <= STEP_BACK ? AFTN_TOO_LOW : AFTN_TOO_HIGH;
    return id.number + circle - expected <= circle / 4 ? AFTN_TOO_HIGH : AFTN_TOO_LOW;
}

int aftn_range_length(struct aftn_id first, struct aftn_id last)
{
    if (!last.digits)
        return 1;
    if (last.number >= first.number)
        return (int)(last.number - first.number + 1);
    if (last.digits != first.digits || aftn_order_of(last, first.number) != AFTN_TOO_HIGH)
        return 0;
    return (int)(last.number + circle_of(first) - first.number + 1);
}

static void use(struct aftn_series *s, struct aftn_id id, int64_t now_ms)
{
    *s = (struct aftn_series){aftn_number_after(id.number, id.digits), s->day, id.number, now_ms};
}

struct aftn_id aftn_procedure_number(struct aftn_procedure *p, int64_t now_ms)
{
    struct aftn_id id;

    if (now_ms / DAY_MS > p->out.day)
        p->out.next = 1;
    /* A clock that is set back a little across midnight must not begin the day twice. */
    if ((now_ms + MIDNIGHT_MS) / DAY_MS != p->out.day)
        p->out.day = now_ms / DAY_MS;
    id = aftn_procedure_id_out(p, p->agreed.digits == 3 ? p->out.next % 1000 : p->out.next);
    use(&p->out, id, now_ms);
    if (p->doubts.unchecked_day == p->out.day)
        p->doubts.unchecked_day = 0;
    return id;
}

void aftn_procedure_resume(struct aftn_procedure *p)
{
    p->doubts.is_interrupted = true;
    if (!p->doubts.unchecked_day && p->out.last_ms / DAY_MS == p->out.day)
        p->doubts.unchecked_day = p->out.day;
}

const char *aftn_close_day(struct aftn_procedure *p, int64_t now_ms)
{
    if (!p->doubts.unchecked_day || p->doubts.unchecked_day >= now_ms / DAY_MS)
        return NULL;
    p->doubts.unchecked_day = 0;
    if (p->out.day < now_ms / DAY_MS)
        p->out = (struct aftn_series){1, now_ms / DAY_MS, p->out.last, p->out.last_ms};
    return "The circuit failed after our last message of the day, so the centre cannot detect a "
           "gap in the sequence numbers. Ask the centre for the last number that it received that "
           "day.";
}

/* ---- copies ---------------------------------------------------------------------------------- */

void aftn_expect_copy(struct aftn_procedure *p, const struct aftn_arrival *a, uint64_t fingerprint)
{
    if (fingerprint)
        a->memory->add(a->memory->ctx, AFTN_COPIES_DUE, fingerprint, 1);
    p->has_reported_copies = false;
}

/* The place of a number in its series, in which 000 is the thousandth. */
static unsigned place_of(unsigned number, struct aftn_id like)
{
    return number ? number : like.digits == 3 ? 1000 : 10000;
}

/* From the number first up to the one before end. */
static void expect_copies(struct aftn_procedure *p, const struct aftn_arrival *a, unsigned first,
                          unsigned end)
{
    const struct aftn_id id = a->message->id;

    for (unsigned left = (end + circle_of(id) - first) % circle_of(id); left > 0; left--) {
        aftn_expect_copy(p, a, a->memory->recall(a->memory->ctx, first));
        first = aftn_number_after(first, id.digits);
    }
}

/* A series that has stepped back and then jumps ahead skips numbers that we have. If it goes on as
 * though the step had not been, the low number was a garbled one, and its message comes again. */
static void follow_step_back(struct aftn_procedure *p, const struct aftn_arrival *a,
                             enum aftn_order order)
{
    const struct aftn_id id = a->message->id;
    const unsigned place = p->doubts.next_at_step_back;
    const unsigned from = id.digits == 3 ? place % 1000 : place;
    const bool is_behind = aftn_order_of(id, from) == AFTN_TOO_LOW;

    if (!place) {
        if (order == AFTN_TOO_LOW && id.number != p->in.last)
            p->doubts.next_at_step_back = place_of(p->in.next, id);
        return;
    }
    if (order == AFTN_TOO_HIGH)
        expect_copies(p, a,
                      id.number == aftn_number_after(from, id.digits) ? p->in.last : p->in.next,
                      is_behind ? id.number : from);
    if (!is_behind)
        p->doubts.next_at_step_back = 0;
}

/* ---- the centre's day ------------------------------------------------------------------------ */

#define GAP_AT_MIDNIGHT                                                                            \
    "Messages may have been lost around midnight, when the sequence numbers restart. Ask the "     \
    "centre for its last number before midnight, and compare it with the journal."

static int64_t day_of(int64_t now_ms)
{
    return (now_ms + MIDNIGHT_MS) / DAY_MS;
}

static bool is_midnight(int64_t now_ms)
{
    return day_of(now_ms) != (now_ms - MIDNIGHT_MS) / DAY_MS;
}

bool aftn_is_day_open(const struct aftn_procedure *p, int64_t now_ms)
{
    return day_of(now_ms) > p->in.day;
}

/* Does a filing time lie between that moment and the end of the moment's day? */
static bool is_from(struct slice time, int64_t from_ms)
{
    char from[AFTN_TIME + 1];

    aftn_filing_time(from_ms, from);
    return time.len && memcmp(time.p, from, 2) == 0 && memcmp(time.p, from, AFTN_TIME) >= 0;
}

/* Returns true if the message was numbered today. The time in the heading shows this directly.
 * Otherwise, a message cannot have been numbered before it was filed, and a message on an idle
 * circuit has not been delayed. */
static bool is_of_today(const struct aftn_procedure *p, const struct aftn_arrival *a)
{
    const int64_t midnight_ms = day_of(a->now_ms) * DAY_MS;

    if (is_from(a->message->heading_time, midnight_ms - DAY_MS))
        return false;
    if (is_from(a->message->heading_time, midnight_ms))
        return true;
    return !is_midnight(a->now_ms) &&
           (is_from(a->message->filing_time, midnight_ms + MIDNIGHT_MS) ||
            (p->doubts.next_at_gap && a->now_ms - p->heard_ms >= MINUTE_MS));
}

static bool begins_day(const struct aftn_procedure *p, const struct aftn_arrival *a)
{
    const struct aftn_id id = a->message->id;
    const bool is_open = aftn_is_day_open(p, a->now_ms);
    const bool is_due = a->now_ms / DAY_MS > p->in.day &&
                        !is_from(a->message->heading_time, (day_of(a->now_ms) - 1) * DAY_MS);

    if (place_of(id.number, id) >= place_of(p->in.next, id) ||
        (p->doubts.is_last_asked && id.number == p->in.last))
        return false;
    /* Close to the end of the series, one request across that end serves for both days. */
    if (is_open && place_of(p->in.next, id) + EARLY > circle_of(id) &&
        aftn_order_of(id, p->in.next) == AFTN_TOO_HIGH &&
        (id.number != 1 || p->doubts.is_interrupted))
        return is_of_today(p, a);
    if (id.number == 1 && (is_open || is_midnight(a->now_ms)))
        return true;
    if (aftn_order_of(id, p->in.next) ==
        AFTN_TOO_HIGH) /* It may be a gap across the end of the series. */
        return is_due || (is_open && is_of_today(p, a));
    return is_due || (id.number <= EARLY && (is_open || p->doubts.is_day_presumed));
}

static void begin_day(struct aftn_procedure *p, const struct aftn_arrival *a,
                      struct aftn_reaction *r)
{
    const struct aftn_id id = a->message->id;
    const bool is_gap_unsettled =
        p->doubts.next_at_gap && day_of(p->in.last_ms) < day_of(a->now_ms);

    if (id.number != 1 || p->doubts.is_interrupted || is_gap_unsettled)
        r->doubt = GAP_AT_MIDNIGHT;
    /* It may be only a step back. */
    if (!aftn_is_day_open(p, a->now_ms) ||
        (id.number + STEP_BACK >= place_of(p->in.next, id) && !is_of_today(p, a)))
        expect_copies(p, a, 1, id.number);
    p->doubts = (struct aftn_doubts){
        place_of(p->in.next, id), .asked_ms = p->doubts.asked_ms,
        .unchecked_day = p->doubts.unchecked_day,
        .is_day_presumed =
            r->doubt && aftn_order_of(id, p->in.next) == AFTN_TOO_HIGH && !is_of_today(p, a)};
    p->in.next = 1;
    p->in.day = day_of(a->now_ms);
}

static int tally_old(const struct aftn_arrival *a, unsigned number, int amount)
{
    return a->memory->add(a->memory->ctx, AFTN_OLD_NUMBER,
                          (uint64_t)day_of(a->now_ms) << 16 | number, amount);
}

/* Numbers before end that were asked for earlier bring their messages a further time, and we do not
 * know under which of the later numbers those have come. */
static void expect_further_copies(const struct aftn_procedure *p, const struct aftn_arrival *a,
                                  unsigned end)
{
    int asked = 0;

    for (unsigned n = 1; n < p->in.next; n++) {
        asked += n < end && tally_old(a, n, -1);
        if (asked)
            a->memory->add(a->memory->ctx, AFTN_COPIES_DUE, a->memory->recall(a->memory->ctx, n),
                           asked);
    }
}

/* The series goes on although a new one is due. If it proves to be today's, it has begun within a
 * gap, perhaps only in the last. A high number that follows a failure in order is more likely from
 * a centre that does not begin anew, so there only a person is told. */
static void follow_old_series(struct aftn_procedure *p, const struct aftn_arrival *a,
                              struct aftn_reaction *r)
{
    const struct aftn_id id = a->message->id;
    const bool is_today = is_of_today(p, a), skips = aftn_order_of(id, p->in.next) == AFTN_TOO_HIGH;
    const unsigned next = place_of(p->in.next, id);
    const bool has_failed = p->doubts.is_interrupted && p->in.last_ms;
    unsigned *at_gap = &p->doubts.next_at_gap;

    if (is_from(a->message->heading_time, (day_of(a->now_ms) - 1) * DAY_MS))
        return;
    if (skips && place_of(id.number, id) < next) { /* That request begins with 1 anyway. */
        expect_copies(p, a, p->in.next, 1);
        *at_gap = 1;
    } else if (skips || (has_failed && (!*at_gap || next <= EARLY))) {
        *at_gap = skips || next <= EARLY ? next : 1;
    } else if (next == 1 && *at_gap) {
        *at_gap = 1;
    }
    if (!is_today)
        return;
    if (*at_gap) {
        r->doubt = GAP_AT_MIDNIGHT " The start of today's sequence was not received. A message "
                                   "that is requested again may arrive twice.";
        expect_copies(p, a, 1, *at_gap);
        expect_further_copies(p, a, *at_gap);
    }
    if (*at_gap == next)
        p->in.next = 1;
    else if (*at_gap > 1)
        aftn_answer(r, (struct aftn_service){AFTN_SVC_MISSING, aftn_procedure_id_in(p, 1),
                                             .second = aftn_procedure_id_in(p, *at_gap - 1)});
    *at_gap = p->doubts.next_at_step_back = p->doubts.next_of_yesterday = 0;
    p->doubts.is_day_presumed = true;
    p->in.day = day_of(a->now_ms);
}

/* A gap of most of a series looks like a step back. */
static bool may_be_gap(const struct aftn_procedure *p, struct aftn_id id)
{
    const unsigned far = id.digits == 3 ? STEP_BACK : circle_of(id) / 2;

    return id.number + far < p->in.next || (p->doubts.is_interrupted && id.number != p->in.last);
}

void aftn_count(struct aftn_procedure *p, const struct aftn_arrival *a, struct aftn_reaction *r)
{
    const struct aftn_id id = a->message->id;
    struct aftn_id expected = id, before = id;
    enum aftn_order order;

    if (p->in.day > day_of(a->now_ms))
        p->in.day = day_of(a->now_ms);
    if (begins_day(p, a))
        begin_day(p, a, r);
    else if (aftn_is_day_open(p, a->now_ms))
        follow_old_series(p, a, r);
    expected.number = p->in.next;
    before.number = number_before(id.number, id.digits);
    order = aftn_order_of(id, expected.number);
    aftn_answer(r, (struct aftn_service){on_number[order].answer,
                                         order == AFTN_TOO_HIGH ? expected : id,
                                         .second = order == AFTN_TOO_HIGH ? before : expected});
    r->remark = on_number[order].remark;
    r->is_counted = true;
    if (order == AFTN_TOO_LOW && may_be_gap(p, id))
        r->doubt = "This sequence number is lower than expected. Ask the centre whether it has "
                   "reset its numbers. If not, hundreds of messages are missing.";
    follow_step_back(p, a, order);
    p->doubts.is_interrupted = p->doubts.is_last_asked = p->is_last_unseen = false;
    use(&p->in, id, a->now_ms);
}

/* A centre that has been held back may have used a number of yesterday again before it gets our
 * request, and then repeats today's message instead. That one is in the same backlog. */
void aftn_watch_old_numbers(struct aftn_procedure *p, const struct aftn_arrival *a,
                            struct aftn_reaction *r)
{
    const bool is_old = aftn_is_day_open(p, a->now_ms);
    bool is_hidden = false;

    if (!r->answer_count &&
        (a->now_ms - p->heard_ms >= MINUTE_MS || a->now_ms - p->doubts.asked_ms >= BACKLOG_MS))
        p->doubts.asked_ms = 0;
    if (!is_old && !p->doubts.asked_ms)
        return;
    if (!is_old && r->is_counted && tally_old(a, p->in.last, -1)) {
        aftn_expect_copy(p, a, aftn_fingerprint(a->message, a->form));
        is_hidden = true;
    }
    for (const struct aftn_service *s = r->answers; s < r->answers + r->answer_count; s++) {
        int left = s->kind == AFTN_SVC_EXPECTED ? 0 : aftn_range_length(s->id, s->second);

        for (unsigned n = s->id.number; left > 0; left--, n = aftn_number_after(n, s->id.digits))
            is_hidden |= tally_old(a, n, is_old ? 1 : -1) && !is_old;
        if (is_old)
            p->doubts.asked_ms = a->now_ms;
    }
    if (is_hidden && !p->has_reported_old_numbers)
        r->doubt = "A repetition was requested for one of yesterday's sequence numbers, which was "
                   "also used today. Ask the centre which message it repeated: yesterday's may be "
                   "missing, and today's may arrive twice.";
    p->has_reported_old_numbers = !is_old && (is_hidden || p->has_reported_old_numbers);
}

/* Yesterday's number is meant only if today's series has not come so far. */
bool aftn_is_current(const struct aftn_procedure *p, struct aftn_id id, int64_t sent_ms)
{
    const int64_t day = sent_ms / DAY_MS;

    return day >= p->out.day ||
           (day == p->out.day - 1 && place_of(id.number, id) >= place_of(p->out.next, id));
}

/* ---- numbers from other sources -------------------------------------------------------------- */

static bool is_after_last(const struct aftn_procedure *p, struct aftn_id id, int64_t received_ms)
{
    if (received_ms / SECOND_MS != p->in.last_ms / SECOND_MS)
        return received_ms > p->in.last_ms;
    return aftn_order_of(id, aftn_number_after(p->in.last, id.digits)) != AFTN_TOO_LOW;
}

void aftn_procedure_catch_up(struct aftn_procedure *p, unsigned number, int64_t received_ms)
{
    const struct aftn_id id = aftn_procedure_id_in(p, number);
    /* Just after midnight, a high number still belongs to yesterday's series. */
    const int64_t day = (received_ms - (place_of(number, id) > EARLY ? MIDNIGHT_MS : 0)) / DAY_MS;

    if (!is_after_last(p, id, received_ms))
        return;
    use(&p->in, id, received_ms);
    if (day > p->in.day)
        p->in.day = day;
    p->doubts =
        (struct aftn_doubts){.is_interrupted = true, .unchecked_day = p->doubts.unchecked_day};
    p->is_last_unseen = true;
}

struct aftn_service aftn_procedure_skipped(const struct aftn_procedure *p, unsigned next,
                                           int64_t now_ms)
{
    const struct aftn_id id = aftn_procedure_id_in(p, next);
    const bool has_restarted = (now_ms - MIDNIGHT_MS) / DAY_MS > p->in.day;
    const unsigned first = has_restarted ? 1 : p->in.next;
    const bool is_ahead = has_restarted ? next != first : aftn_order_of(id, first) == AFTN_TOO_HIGH;
    const unsigned last = number_before(next, id.digits);

    if (!is_ahead)
        return (struct aftn_service){AFTN_NO_SERVICE};
    return (struct aftn_service){AFTN_SVC_MISSING, aftn_procedure_id_in(p, first),
                                 .second = aftn_procedure_id_in(p, last)};
}
