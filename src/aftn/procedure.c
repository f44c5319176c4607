/* SPDX-License-Identifier: Apache-2.0 */
/* The procedure of an AFTN channel, as three tables: what is done about a message's number, about
 * its form, and about each kind of service message. */
#include "aftn/procedure.h"

#include "base/scan.h"
#include "base/throttle.h"
#include "base/units.h"

#include <assert.h>

enum {
    MIDNIGHT_MS = 15 * MINUTE_MS, /* The two ends may begin their days so far apart. */
    STEP_BACK = 50, /* So far behind, a number is too low even across the end of the series. */
    SHORT_GAP = 50, /* A line is more likely to lose up to so many messages than more. */
    /* A bad line must fill neither the journal nor the control position. A faulty message beyond
     * its limit is not counted, so the next good one shows a gap, and it is asked for then. */
    NOISE_BURST = 10,
    NOISE_PERIOD_MS = MINUTE_MS,
    FAULT_BURST = 100,
    FAULT_PERIOD_MS = 10 * SECOND_MS,
    CASE_BURST = 20,
    CASE_PERIOD_MS = 10 * MINUTE_MS,
};

enum order { IN_ORDER, TOO_HIGH, TOO_LOW };
static const struct {
    enum aftn_service_kind answer;
    const char *remark;
} on_number[] = {
    [IN_ORDER] = {AFTN_NO_SERVICE, NULL},
    [TOO_HIGH] = {AFTN_SVC_MISSING, "numbers before it are missing, and are asked for"},
    [TOO_LOW] = {AFTN_SVC_EXPECTED, "its number is too low"},
};

static const struct {
    const char *action;
    bool is_fault;
    enum aftn_service_kind answer;
} on_form[AFTN_FORMS] = {
    [AFTN_WHOLE] = {"service message"},
    [AFTN_CHECK] = {"channel check"},
    [AFTN_LINE_TEST] = {"line test"},
    [AFTN_ACKNOWLEDGEMENT] = {"acknowledgement of nothing", true},
    [AFTN_CANCELLED] = {"cancelled by the sender"},
    [AFTN_INCOMPLETE] = {"incomplete message", true, AFTN_SVC_REPEAT},
    [AFTN_FALSE_END] = {"end signal within the text", true, AFTN_SVC_REPEAT},
    [AFTN_BAD_ADDRESS] = {"unreadable address", true, AFTN_SVC_BAD_ADDRESS},
    [AFTN_BAD_ORIGIN] = {"unreadable origin", true, AFTN_SVC_BAD_ORIGIN},
    [AFTN_NOISE] = {"unreadable message", true},
};

/* A kind without a row is for the operator (Doc 9880 4.2.1.4). */
enum duty { TELL_OPERATOR, CONVERT, REPEAT, RENUMBER, SEND_CHECK, COMPARE_TOTALS };
static const enum duty on_service[AFTN_SERVICE_KINDS] = {
    [AFTN_NO_SERVICE] = CONVERT,      [AFTN_SVC_RECEIPT] = CONVERT,
    [AFTN_SVC_UNKNOWN] = CONVERT,     [AFTN_SVC_MISSING] = REPEAT,
    [AFTN_SVC_REPEAT] = REPEAT,       [AFTN_SVC_BAD_ADDRESS] = REPEAT,
    [AFTN_SVC_BAD_ORIGIN] = REPEAT,   [AFTN_SVC_EXPECTED] = RENUMBER,
    [AFTN_SVC_NO_CHECK] = SEND_CHECK, [AFTN_SVC_TOTALS] = COMPARE_TOTALS,
};

static void answer(struct aftn_reaction *r, struct aftn_service s)
{
    assert(r->answer_count < AFTN_ANSWERS);
    if (s.kind != AFTN_NO_SERVICE)
        r->answers[r->answer_count++] = s;
}

/* ---- numbers --------------------------------------------------------------------------------- */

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
static enum order order_of(struct aftn_id id, unsigned expected)
{
    const unsigned circle = circle_of(id);

    if (id.number == expected || (id.digits == 4 && id.number == 0 && expected == 1))
        return IN_ORDER;
    if (id.number > expected)
        return expected + circle - id.number <= STEP_BACK ? TOO_LOW : TOO_HIGH;
    return id.number + circle - expected <= circle / 4 ? TOO_HIGH : TOO_LOW;
}

int aftn_range_length(struct aftn_id first, struct aftn_id last)
{
    if (!last.digits)
        return 1;
    if (last.number >= first.number)
        return (int)(last.number - first.number + 1);
    if (last.digits != first.digits || order_of(last, first.number) != TOO_HIGH)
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
    return id;
}

/* Decides whether the centre has begun a new day (A4.4.2.1.1). Yesterday's series may go on long
 * after midnight, if the centre has been held back. A number that then skips ahead fits both days,
 * so the likelier one is taken, and the doubt is returned. */
static const char *follow_day(struct aftn_procedure *p, struct aftn_id id, int64_t now_ms)
{
    const int64_t day = (now_ms + MIDNIGHT_MS) / DAY_MS;
    const bool is_midnight = day != (now_ms - MIDNIGHT_MS) / DAY_MS;
    const bool is_due = now_ms / DAY_MS > p->in.day;
    const bool skips = is_due && !is_midnight && id.number > p->in.next && p->in.next != 1;
    const bool has_gone_on = p->in.last_ms >= day * DAY_MS + MIDNIGHT_MS;
    const bool is_near = p->in.next > SHORT_GAP && id.number <= p->in.next + SHORT_GAP;
    const bool breaks_series = id.number < p->in.next || (skips && !has_gone_on && !is_near) ||
                               (!is_midnight && p->in.next == 1);

    if (p->in.day > day)
        p->in.day = day;
    if (id.number == 1 ? is_midnight || is_due : is_due && breaks_series) {
        p->next_of_yesterday = p->in.next;
        p->in.next = 1;
        p->in.day = day;
    }
    if (!skips || has_gone_on || id.number == 1)
        return NULL;
    return is_near ? "This number was taken for one of yesterday's series. Ask the centre: if it "
                     "is today's, all of today's messages before it are missing."
                   : "This number was taken for one of today's series, and all before it are asked "
                     "for. If it is yesterday's, messages may arrive twice.";
}

static void count(struct aftn_procedure *p, struct aftn_id id, int64_t now_ms,
                  struct aftn_reaction *r)
{
    struct aftn_id expected = id, before = id;
    enum order order;

    r->doubt = follow_day(p, id, now_ms);
    expected.number = p->in.next;
    before.number = number_before(id.number, id.digits);
    order = order_of(id, expected.number);
    answer(r, (struct aftn_service){on_number[order].answer, order == TOO_HIGH ? expected : id,
                                    .second = order == TOO_HIGH ? before : expected});
    r->remark = on_number[order].remark;
    r->is_counted = true;
    if (order == TOO_LOW && id.digits == 3 && id.number + STEP_BACK < expected.number)
        r->doubt = "This number is far below the expected one. Ask the centre whether it has set "
                   "its numbers back, or hundreds of messages are missing.";
    use(&p->in, id, now_ms);
}

/* ---- service messages ------------------------------------------------------------------------ */

static bool is_of(struct aftn_id id, const char *circuit)
{
    return id.digits && strcmp(id.circuit, circuit) == 0;
}

/* A difference is only noted, because messages may be under way. If they are lost, our next number
 * shows that to the centre. */
static void compare_last(const struct aftn_procedure *p, struct aftn_id last,
                         struct aftn_reaction *r)
{
    if (!r->remark && is_of(last, p->agreed.circuit_out) && last.number != p->out.last)
        r->remark = "the last number that the centre has received is not the last that was sent";
}

/* No later number reveals that the last messages of a day are missing; only its totals do. They
 * are yesterday's if they name a number that today has not reached. */
static void compare_totals(struct aftn_procedure *p, const struct aftn_service *s,
                           struct aftn_reaction *r)
{
    if (s->second.number <= p->in.last) {
        compare_last(p, s->id, r);
    } else if (p->next_of_yesterday && s->second.number >= p->next_of_yesterday) {
        answer(r, (struct aftn_service){AFTN_SVC_MISSING,
                                        aftn_procedure_id_in(p, p->next_of_yesterday),
                                        .second = s->second});
        r->remark = "numbers of yesterday are missing, and are asked for";
        p->next_of_yesterday = 0;
    }
}

/* Numbers concern only the two ends of a circuit (A4.4.1.4), and its letters are not unique in the
 * network. A check does no harm, whoever has missed it. */
static bool is_only_for_centre(const struct aftn_service *s)
{
    const enum duty duty = on_service[s->kind];

    if (s->kind == AFTN_SVC_REPEAT && !s->id.digits)
        return false;
    return duty == REPEAT || duty == RENUMBER || duty == COMPARE_TOTALS;
}

static void serve(struct aftn_procedure *p, const struct aftn_arrival *a, struct aftn_reaction *r)
{
    const struct aftn_service s = aftn_service_read(a->message->text);
    const bool is_foreign =
        s.id.digits && !(p->agreed.digits && is_of(s.id, p->agreed.circuit_out));

    if (a->is_third_party && is_only_for_centre(&s)) {
        r->trouble = AFTN_THIRD_PARTY;
        return;
    }
    switch (is_foreign && on_service[s.kind] != CONVERT ? TELL_OPERATOR : on_service[s.kind]) {
    case TELL_OPERATOR: r->trouble = AFTN_FOR_OPERATOR; break;
    case CONVERT: r->convert = true; break;
    case REPEAT: r->repeat = s; break;
    case RENUMBER: /* Going back would only provoke the same complaint again. */
        if (order_of(s.second, p->out.next) != TOO_HIGH)
            break;
        p->out.next = s.second.number;
        p->out.day = a->now_ms / DAY_MS;
        r->remark = "our numbers go on with the one that the centre expects";
        break;
    case SEND_CHECK:
        r->send_check = true;
        compare_last(p, s.id, r);
        break;
    case COMPARE_TOTALS: compare_totals(p, &s, r); break;
    }
}

static void note_check(struct aftn_procedure *p, const struct aftn_arrival *a,
                       struct aftn_reaction *r)
{
    struct slice text = a->message->text;
    struct aftn_id last;

    p->check_received_ms = a->now_ms;
    if (scan_skip(&text, "CH LR") && aftn_id_parse(aftn_take_word(&text), &last))
        compare_last(p, last, r);
}

/* ---- events ---------------------------------------------------------------------------------- */

static bool is_within(int64_t *next_ms, int64_t now_ms, int period_ms, int burst)
{
    if (*next_ms > now_ms + period_ms) /* The clock has been set back. */
        *next_ms = now_ms;
    if (*next_ms > now_ms)
        return false;
    *next_ms = throttle_count(*next_ms, now_ms, period_ms, burst);
    return true;
}

/* Only the number tells a repetition, for stations do send equal messages. The check with a
 * certain number is the same every day. */
static bool is_repetition(const struct aftn_procedure *p, const struct aftn_arrival *a)
{
    const struct aftn_id id = a->message->id;

    return a->is_in_journal && order_of(id, p->in.next) == TOO_LOW &&
           (a->form != AFTN_CHECK || id.number == p->in.last);
}

struct aftn_reaction aftn_procedure_receive(struct aftn_procedure *p, const struct aftn_arrival *a)
{
    const struct aftn_id id = a->message->id;
    const bool is_numbered = id.digits && a->form != AFTN_ACKNOWLEDGEMENT && p->agreed.digits;
    const bool is_ours =
        is_numbered && (is_of(id, p->agreed.circuit_in) || id.number == p->in.next);
    const bool is_fault = on_form[a->form].is_fault;
    const bool has_head = a->message->priority.len || a->message->originator.len;
    /* What stood before a false end may have been counted and passed on already. */
    const bool is_late = a->form == AFTN_FALSE_END && p->in.last_ms && id.number == p->in.last;
    struct aftn_reaction r = {.acknowledge = is_numbered && !is_late};

    if (!a->is_file && !is_ours && (a->form == AFTN_NOISE || !has_head)) {
        if (is_within(&p->noise_ms, a->now_ms, NOISE_PERIOD_MS, NOISE_BURST))
            r.action = is_fault ? "noise" : on_form[a->form].action;
        return r;
    }
    if (!a->is_file && is_fault && !is_late &&
        !is_within(&p->fault_ms, a->now_ms, FAULT_PERIOD_MS, FAULT_BURST))
        return r;
    p->heard_ms = a->now_ms;
    p->is_silent = false;
    if (is_numbered && is_repetition(p, a))
        return (struct aftn_reaction){"repetition, not passed on again", .acknowledge = true};
    r.action = on_form[a->form].action;
    if (is_ours && !is_late)
        count(p, id, a->now_ms, &r);
    if (p->agreed.digits && !is_fault && !is_of(id, p->agreed.circuit_in))
        r.remark = "its heading does not name the circuit of circuit-in";
    if (is_ours && is_fault)
        answer(&r, (struct aftn_service){on_form[a->form].answer, id});
    /* Only a message that is asked for again can do without its case. */
    if (is_fault &&
        (!r.is_counted || is_within(&p->case_ms, a->now_ms, CASE_PERIOD_MS, CASE_BURST)))
        r.trouble = AFTN_UNREADABLE;
    if (a->form == AFTN_CHECK)
        note_check(p, a, &r);
    if (a->form == AFTN_WHOLE)
        serve(p, a, &r);
    return r;
}

/* Checks are due at multiples of the interval (A4.4.15.5), unless the channel is busy. We leave one
 * out only if a message has gone since that time, and miss one only after a whole interval. */
struct aftn_reaction aftn_procedure_tick(struct aftn_procedure *p, bool in_use, int64_t now_ms)
{
    const int64_t interval = p->agreed.check_interval_ms;
    const int64_t tolerated_ms = now_ms - p->agreed.check_tolerance_ms;
    struct aftn_reaction r = {.action = NULL};

    if (!interval || !p->agreed.digits)
        return r;
    if (!in_use || p->heard_ms > now_ms)
        p->heard_ms = now_ms;
    r.send_check = in_use && now_ms / interval > p->checked_ms / interval &&
                   now_ms / interval != p->out.last_ms / interval;
    p->checked_ms = now_ms;
    if (tolerated_ms - p->heard_ms < interval)
        return r;
    answer(&r, (struct aftn_service){
                   AFTN_SVC_NO_CHECK, aftn_procedure_id_in(p, p->in.last),
                   .check_time = slice_from(
                       aftn_filing_time(tolerated_ms - tolerated_ms % interval, p->missed), 2)});
    r.trouble = p->is_silent ? AFTN_NO_TROUBLE : AFTN_SILENCE;
    p->is_silent = true;
    p->heard_ms = tolerated_ms;
    return r;
}

void aftn_procedure_init(struct aftn_procedure *p, const struct aftn_agreement *agreed,
                         int64_t now_ms)
{
    const struct aftn_series first = {.next = 1, .day = now_ms / DAY_MS};

    *p = (struct aftn_procedure){*agreed, first, first, .checked_ms = now_ms, .heard_ms = now_ms};
}
