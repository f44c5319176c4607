/* SPDX-License-Identifier: Apache-2.0 */
/* The procedure of an AFTN channel, as two tables: what is done about a message's form, and about
 * each kind of service message. What is done about its number is in numbers.c. */
#include "aviation/aftn/numbers.h"

#include "base/scan.h"
#include "base/units.h"

enum {
    REQUESTS = 3, /* for a message that comes with the same fault each time */
    REFILING_MS = 15 * MINUTE_MS,
    /* These limits keep a bad circuit from flooding the journal and the control position. A faulty
     * message beyond the limit is not counted, so the next good message reveals a gap in the
     * sequence, and the missing message is requested then. */
    NOISE_BURST = 11,
    NOISE_PERIOD_MS = MINUTE_MS,
    FAULT_BURST = 101,
    FAULT_PERIOD_MS = 10 * SECOND_MS,
    CASE_BURST = 21,
    CASE_PERIOD_MS = 10 * MINUTE_MS,
};

static const struct {
    const char *action;
    bool is_fault;
    enum aftn_service_kind answer;
} on_form[AFTN_FORMS] = {
    [AFTN_WHOLE] = {"service message"},
    [AFTN_CHECK] = {"channel check"},
    [AFTN_LINE_TEST] = {"line test"},
    [AFTN_ACKNOWLEDGEMENT] = {"unexpected acknowledgement", true},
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

/* ---- service messages ------------------------------------------------------------------------ */

static bool is_of(struct aftn_id id, const char *circuit)
{
    return id.digits && strcmp(id.circuit, circuit) == 0;
}

/* A difference is no fault, because messages may be under way. The caller knows when they were
 * sent, and decides whether they are overdue. */
static void compare_last(const struct aftn_procedure *p, struct aftn_id last,
                         struct aftn_reaction *r)
{
    if (!is_of(last, p->agreed.circuit_out))
        return;
    r->last_received.id = last;
    if (!r->remark && last.number != p->out.last)
        r->remark =
            "the last sequence number that the centre received differs from the last one sent";
}

/* No later number reveals that the last messages of a day are missing; only its totals do. They
 * are yesterday's if they name a number that today has not reached. */
static void compare_totals(struct aftn_procedure *p, const struct aftn_service *s,
                           struct aftn_reaction *r)
{
    const unsigned next = p->doubts.next_of_yesterday;
    /* 000 is the thousandth if yesterday came near it. Otherwise it says that nothing was sent. */
    const bool is_thousandth = s->second.digits == 3 && !s->second.number &&
                               aftn_order_of(s->second, next) == AFTN_TOO_HIGH;
    const unsigned last = is_thousandth ? 1000 : s->second.number;

    r->last_received = (struct aftn_last_received){s->id, true, last > p->in.last};
    if (last <= p->in.last) {
        compare_last(p, s->id, r);
    } else if (next && last >= next) {
        aftn_answer(
            r, (struct aftn_service){AFTN_SVC_MISSING,
                                     aftn_procedure_id_in(p, is_thousandth ? next % 1000 : next),
                                     .second = s->second});
        r->remark = "some of yesterday's sequence numbers are missing; repetition requested";
        p->doubts.next_of_yesterday = 0;
    }
}

/* Returns true for a service message that only the adjacent centre may send. Sequence numbers
 * concern only the two ends of a circuit (A4.4.1.4), and channel letters are not unique in the
 * network. A channel check is harmless, so any station may request one. */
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
        r->fault = AFTN_THIRD_PARTY;
        return;
    }
    switch (is_foreign && on_service[s.kind] != CONVERT ? TELL_OPERATOR : on_service[s.kind]) {
    case TELL_OPERATOR: r->fault = AFTN_FOR_OPERATOR; break;
    case CONVERT: r->convert = true; break;
    case REPEAT:
        r->repeat = s;
        r->reached = s.second.digits ? s.second : s.id;
        break;
    case RENUMBER: /* Going back would only provoke the same complaint again. */
        r->reached = s.id;
        if (aftn_order_of(s.second, p->out.next) != AFTN_TOO_HIGH)
            break;
        p->out.next = s.second.number;
        p->out.day = a->now_ms / DAY_MS;
        r->remark = "outbound sequence number set to the number that the centre expects";
        break;
    case SEND_CHECK:
        r->send_check = true;
        if (!a->is_third_party)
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

static uint64_t fingerprint_of(const struct aftn_arrival *a)
{
    return aftn_fingerprint(a->message, a->form);
}

static int tally(const struct aftn_arrival *a, enum aftn_tally which, int amount)
{
    return a->memory->add(a->memory->ctx, which, fingerprint_of(a), amount);
}

/* Only the number tells a repetition, for stations do send equal messages. The check with a
 * certain number is the same every day, and so may a fragment be. */
static bool is_repetition(const struct aftn_procedure *p, const struct aftn_arrival *a)
{
    const struct aftn_id id = a->message->id;

    /* One that looked garbled has not been passed on, and this is its confirmation. */
    if (a->form == AFTN_WHOLE && aftn_order_of(id, p->in.next) == AFTN_TOO_LOW &&
        tally(a, AFTN_TIMES_ASKED, 0))
        return false;
    /* Yesterday's first messages come again as today's first if we have mistaken the day. */
    if (p->doubts.is_day_presumed && id.number != p->in.last && tally(a, AFTN_COPIES_DUE, 0))
        return false;
    return aftn_order_of(id, p->in.next) == AFTN_TOO_LOW &&
           (a->form == AFTN_WHOLE || id.number == p->in.last || !aftn_is_day_open(p, a->now_ms)) &&
           a->memory->recall(a->memory->ctx, id.number) == fingerprint_of(a);
}

/* The centre repeats a message whose ACK the previous copy of this station could not send any more.
 * Only the number can show that. Distress is better doubled. */
static bool repeats_unseen(const struct aftn_procedure *p, const struct aftn_arrival *a)
{
    return p->is_last_unseen && p->agreed.has_ack && a->form == AFTN_WHOLE &&
           !aftn_is_distress(a->message) && a->now_ms / DAY_MS == p->in.last_ms / DAY_MS;
}

/* When MetPX Sundew has missed our ACK, it files the last message anew under the same number. But a
 * quiet station may send the same text as its 0001 of every day, and distress is better doubled.
 * Nor is anything dropped for a message that has looked garbled, and so was not passed on. */
static bool is_filed_anew(const struct aftn_procedure *p, const struct aftn_arrival *a)
{
    uint64_t last;

    if (!p->agreed.has_ack || a->form != AFTN_WHOLE || aftn_is_distress(a->message) ||
        a->now_ms - p->in.last_ms >= REFILING_MS ||
        (p->in.last == 1 && a->now_ms / DAY_MS != p->in.last_ms / DAY_MS))
        return false;
    last = a->memory->recall(a->memory->ctx, p->in.last);
    return aftn_differ_only_in_filing_time(last, fingerprint_of(a)) &&
           !a->memory->add(a->memory->ctx, AFTN_TIMES_ASKED, last, 0);
}

/* A true second message looks the same if the centre has lost count, so a person is told. */
static void drop_refiled(struct aftn_reaction *r)
{
    r->action = "duplicate with a new filing time, not relayed again";
    r->doubt = "This message has the same sequence number, address and text as the previous one, "
               "but a different filing time. It was treated as a duplicate caused by a lost ACK. "
               "If it is a separate message, resend it from the journal.";
}

static void ask_again(struct aftn_procedure *p, const struct aftn_arrival *a,
                      enum aftn_service_kind request, struct aftn_reaction *r)
{
    aftn_answer(r, (struct aftn_service){request, a->message->id});
    r->is_asked = p->doubts.is_last_asked = request != AFTN_NO_SERVICE;
}

/* A fault under the last number is the rest after a false end, or a repetition that has failed. So
 * we may have that message whole. */
static void take_fault(struct aftn_procedure *p, const struct aftn_arrival *a, bool is_last,
                       struct aftn_reaction *r)
{
    if (is_last && p->doubts.is_last_asked) {
        r->is_asked = true;
    } else if (is_last) {
        aftn_expect_copy(p, a, a->memory->recall(a->memory->ctx, p->in.last));
        ask_again(p, a, on_form[a->form].answer, r);
    } else if (r->is_counted && ((a->form == AFTN_INCOMPLETE && !a->message->text.len) ||
                                 tally(a, AFTN_TIMES_ASKED, 1) < REQUESTS)) {
        ask_again(p, a, on_form[a->form].answer, r);
    }
    /* Only a message that is asked for again can do without its case. */
    if (!r->is_counted || !r->is_asked ||
        throttle_may_log(&p->case_log, a->now_ms, CASE_BURST, CASE_PERIOD_MS))
        r->fault = AFTN_UNREADABLE;
}

/* The AFTN has no checksum, but a circuit does not garble a message twice in the same way. So we
 * request a repetition of a message that looks garbled, and accept it if it arrives unchanged. */
static void take_whole(struct aftn_procedure *p, const struct aftn_arrival *a,
                       struct aftn_reaction *r)
{
    const bool has_sequel = aftn_has_second_message(a->message);
    const bool is_cut = a->message->ends_abruptly && !p->ends_abruptly && !a->is_file;
    /* Clear the pending repetition request even if we have since found that this centre always ends
     * its messages abruptly. */
    const bool looks_garbled = has_sequel || a->message->ends_abruptly;
    const bool is_confirmed = looks_garbled && tally(a, AFTN_TIMES_ASKED, -1);
    const bool is_suspect = (is_cut || has_sequel) && !is_confirmed;

    if (is_suspect && r->is_counted) {
        tally(a, AFTN_TIMES_ASKED, 1);
        ask_again(p, a, AFTN_SVC_REPEAT, r);
        r->action = is_cut ? "end signal within a line" : "two messages may have run together";
        r->fault = AFTN_UNREADABLE;
        return;
    }
    if (is_suspect)
        r->fault = AFTN_MAYBE_GARBLED;
    p->ends_abruptly = a->message->ends_abruptly;
    serve(p, a, r);
}

/* A message that waits for its confirmation has not been passed on yet. */
static bool take_copy(const struct aftn_arrival *a)
{
    return a->message->has_heading && tally(a, AFTN_COPIES_DUE, 0) &&
           !tally(a, AFTN_TIMES_ASKED, 0) && tally(a, AFTN_COPIES_DUE, -1);
}

/* A second message that happens to be equal can be taken for the copy. The copy then passes in its
 * place, unless the centre does not answer; so a person is told. */
static void drop_copy(struct aftn_procedure *p, struct aftn_reaction *r)
{
    r->action = "duplicate caused by a repetition request, not relayed again";
    if (r->doubt || p->has_reported_copies)
        return;
    r->doubt = "At our request, the centre repeated a message that had already been relayed. This "
               "duplicate and any further ones are recorded in the journal, but not relayed.";
    p->has_reported_copies = true;
}

static void take(struct aftn_procedure *p, const struct aftn_arrival *a, bool is_ours, bool is_last,
                 struct aftn_reaction *r)
{
    const bool is_fault = on_form[a->form].is_fault, is_whole = a->form == AFTN_WHOLE;
    const bool is_copy = is_whole && take_copy(a);
    /* The number of a garbled heading will be missed and asked for. And a centre that sends a
     * broken message again by itself has our request still to come. */
    const bool comes_again = is_ours ? is_last && p->doubts.is_last_asked
                                     : p->agreed.digits && a->message->has_heading &&
                                           (p->in.last_ms || !a->message->id.digits);

    r->action = on_form[a->form].action;
    if (is_ours && !(is_fault && is_last))
        aftn_count(p, a, r);
    if (p->agreed.digits && !is_fault && !is_of(a->message->id, p->agreed.circuit_in))
        r->remark = "the circuit identifier in the heading does not match circuit-in";
    if (is_fault)
        take_fault(p, a, is_last, r);
    else if (is_copy)
        drop_copy(p, r);
    else if (is_whole)
        take_whole(p, a, r);
    else if (a->form == AFTN_CHECK)
        note_check(p, a, r);
    if (is_whole && comes_again)
        aftn_expect_copy(p, a, fingerprint_of(a));
    aftn_watch_old_numbers(p, a, r);
}

struct aftn_reaction aftn_procedure_receive(struct aftn_procedure *p, const struct aftn_arrival *a)
{
    const struct aftn_id id = a->message->id;
    const bool is_numbered = id.digits && a->form != AFTN_ACKNOWLEDGEMENT && p->agreed.digits;
    const bool is_ours =
        is_numbered && (is_of(id, p->agreed.circuit_in) || id.number == p->in.next);
    const bool is_last =
        is_ours && p->in.last_ms && id.number == p->in.last && id.number != p->in.next;
    const bool is_fault = on_form[a->form].is_fault;
    const bool has_head = a->message->priority.len || a->message->originator.len;
    struct aftn_reaction r = {.acknowledge = is_numbered};

    if (!a->is_file && !is_ours && (a->form == AFTN_NOISE || !has_head)) {
        if (throttle_may_log(&p->noise_log, a->now_ms, NOISE_BURST, NOISE_PERIOD_MS))
            r.action = is_fault ? "noise" : on_form[a->form].action;
    } else if (a->is_file || !is_fault || (is_last && !p->doubts.is_last_asked) ||
               throttle_may_log(&p->fault_log, a->now_ms, FAULT_BURST, FAULT_PERIOD_MS)) {
        if ((is_numbered && is_repetition(p, a)) || (is_last && repeats_unseen(p, a)))
            r.action = "duplicate, not relayed again";
        else if (is_last && is_filed_anew(p, a))
            drop_refiled(&r);
        else
            take(p, a, is_ours, is_last, &r);
        p->heard_ms = a->now_ms;
        p->is_silent = false;
    }
    p->doubts.is_interrupted |= is_fault || r.is_asked || (has_head && !is_ours);
    return r;
}

/* Checks are due at multiples of the interval (A4.4.15.5), unless the channel is busy. We leave one
 * out only if a message has gone since that time, and miss one only after a whole interval. */
struct aftn_reaction aftn_procedure_tick(struct aftn_procedure *p, bool in_use, int64_t now_ms)
{
    const int64_t interval = p->agreed.check_interval_ms;
    const int64_t tolerated_ms = now_ms - p->agreed.check_tolerance_ms;
    struct aftn_reaction r = {.action = NULL};

    if (!in_use || p->heard_ms > now_ms)
        p->heard_ms = now_ms;
    if (p->agreed.digits)
        r.doubt = aftn_close_day(p, now_ms);
    if (!interval || !p->agreed.digits)
        return r;
    r.send_check = in_use && now_ms / interval > p->checked_ms / interval &&
                   now_ms / interval != p->out.last_ms / interval;
    p->checked_ms = now_ms;
    if (tolerated_ms - p->heard_ms < interval)
        return r;
    aftn_answer(&r,
                (struct aftn_service){
                    AFTN_SVC_NO_CHECK, aftn_procedure_id_in(p, p->in.last),
                    .check_time = slice_from(
                        aftn_filing_time(tolerated_ms - tolerated_ms % interval, p->missed), 2)});
    r.fault = p->is_silent ? AFTN_NO_FAULT : AFTN_SILENCE;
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
