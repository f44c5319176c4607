/* SPDX-License-Identifier: Apache-2.0 */
/* Has a mail converted, hands its APDUs to the MTA, and makes the reply for each recipient. A mail
 * that cannot be converted is quarantined. The mail server may repeat a mail that has already
 * arrived, so earlier attempts (attempt.h) are looked up and finished before a new one is made. */
#include "prog/x400gw/to_x400/to_x400.h"

#include "gateway/core/observations.h"
#include "gateway/p1/p1.h"
#include "gateway/settings/in_force.h"
#include "gateway/state/quarantine.h"
#include "prog/x400gw/to_x400/arrival.h"

/* One mail on its way to the MTA. */
struct passage {
    const struct gateway *gateway;
    const struct smtp_envelope *envelope;
    struct spool *data;
    struct smtp_reply *verdicts; /* The code is 0 while there is none. */
    int64_t deadline;
    struct attempts attempts;
    struct arrival arrival; /* of the attempt that is being made */
    bool offered;           /* The MTA may have something of the last attempt. */
    bool is_unconverted;    /* Conversion failed, so the message itself may be at fault. */
    struct why why;
};

static int hand_over(struct passage *in, struct conversion *c, const struct smtp_envelope *envelope,
                     struct smtp_reply *verdicts)
{
    bool covered[LIMIT_SMTP_RECIPIENTS] = {false};

    if (arrival_prepare(c, envelope))
        return X4_EIO;
    /* The attempt, and the rows that reports will be matched with, must be durable first. */
    if (state_flush(c->gateway->state))
        return why_no_state(&c->why);
    LIST_FOR(const struct product, p, &c->products, link) {
        const int error =
            p1_pool_send(c->gateway->pool, SLICE_NONE, p->octets, in->deadline, &c->why);

        in->offered |= error != X4_EBUSY;
        if (error)
            return X4_ENET;
        GATEWAY_EVENT(c->gateway, EVENT_GATEWAY_TO_X400, EV_STR("mts-id", p->id),
                      EV_STR("sender", envelope->reverse_path),
                      EV_INT("recipients", p->cover_count), EV_INT("size", p->octets.len));
        if (p->left_out)
            GATEWAY_EVENT(c->gateway, EVENT_GATEWAY_LEFT_OUT, EV_STR("mts-id", p->id),
                          EV_STR("detail", p->left_out));
        for (size_t i = 0; i < p->cover_count; i++) {
            covered[p->covers[i]] = true;
            verdicts[p->covers[i]] = smtp_reply_make(250, "2.0.0", "transferred as %s", p->id);
        }
    }
    for (size_t i = 0; i < envelope->recipient_count; i++) {
        if (!covered[i] && smtp_reply_positive(&verdicts[i]))
            GATEWAY_EVENT(c->gateway, EVENT_GATEWAY_MAIL_ENDS,
                          EV_STR("sender", envelope->reverse_path),
                          EV_STR("recipient", envelope->recipients[i].address),
                          EV_STR("detail", verdicts[i].text));
    }
    return X4_OK;
}

static struct smtp_reply reply_to(int error, const struct why *why)
{
    switch (error) {
    case X4_EUNSUPP: return smtp_reply_make(554, "5.6.0", "%s", why->text);
    case X4_ENET: return smtp_reply_make(451, "4.4.1", "%s", why->text);
    case X4_EFULL: return smtp_reply_make(452, "4.3.1", "%s", why->text);
    default: return smtp_reply_make(451, "4.3.0", "%s", why->text);
    }
}

/* Returns the recipient's index in the attempt, or -1. */
static int index_in(const struct attempt *a, const struct smtp_recipient *r)
{
    for (size_t i = 0; i < a->envelope.recipient_count; i++) {
        const struct smtp_recipient *other = &a->envelope.recipients[i];

        if (strcmp(r->address, other->address) == 0 && r->notify == other->notify &&
            slice_eq(slice_str(r->orcpt), slice_str(other->orcpt)))
            return (int)i;
    }
    return -1;
}

/* As index_in(), for the mail's recipient with this number. Also returns -1 if that recipient has
 * its verdict already. */
static int open_index_in(const struct attempt *a, const struct passage *p, size_t recipient)
{
    return p->verdicts[recipient].code ? -1 : index_in(a, &p->envelope->recipients[recipient]);
}

static bool is_wanted(const struct attempt *a, const struct passage *p)
{
    for (size_t i = 0; i < p->envelope->recipient_count; i++) {
        if (open_index_in(a, p, i) >= 0)
            return true;
    }
    return false;
}

/* Drops the APDUs that would bring somebody the mail again. Another release may have grouped the
 * recipients differently; those who still lack the mail then lose their verdict, and get an attempt
 * of their own. */
static void drop_overlapping(const struct arrival *arrival, struct conversion *c,
                             struct smtp_reply *verdicts)
{
    LIST_FOR_SAFE(struct product, product, &c->products, link) {
        if (!arrival_overlaps(arrival, product))
            continue;
        for (size_t i = 0; i < product->cover_count; i++)
            verdicts[product->covers[i]].code = 0;
        list_remove(&product->link);
    }
}

static int make_attempt(struct passage *p, const struct attempt *a)
{
    struct smtp_reply *verdicts;
    struct conversion c;
    int error;

    p->offered = false;
    conversion_init(&c, p->gateway, p->data);
    c.is_sender_trusted = p->envelope->source == SMTP_SOURCE_LOCAL;
    verdicts = arena_array(&c.arena, a->envelope.recipient_count, sizeof(*verdicts));
    if (!verdicts)
        return why_no_memory(&p->why);
    error = attempt_digest(&p->attempts, a, &c.digest, &c.why);
    if (!error) {
        error = convert_mail(&c, a->version, &a->envelope, verdicts);
        p->is_unconverted = error != X4_OK;
    }
    if (error == X4_EUNSUPP)
        quarantine(p->gateway, &(struct quarantine_copy){&c.digest, ".eml", SLICE_NONE, p->data},
                   c.why.text);
    if (!error) {
        drop_overlapping(&p->arrival, &c, verdicts);
        error = hand_over(p, &c, &a->envelope, verdicts);
    }
    for (size_t i = 0; !error && i < p->envelope->recipient_count; i++) {
        const int index = open_index_in(a, p, i);

        if (index >= 0)
            p->verdicts[i] = verdicts[index];
    }
    p->why = c.why;
    conversion_free(&c);
    return error;
}

static int recall_attempt(struct passage *p, const struct attempt *a)
{
    const int error = arrival_find(&p->arrival, &p->attempts, a, &p->why);
    bool any = false;

    for (size_t i = 0; !error && i < p->envelope->recipient_count; i++) {
        const int index = open_index_in(a, p, i);

        if (index < 0 || !p->arrival.served[index])
            continue;
        p->verdicts[i] =
            smtp_reply_make(250, "2.0.0", "transferred as %s", p->arrival.served[index]);
        any = true;
    }
    if (any)
        arrival_log(&p->arrival, p->gateway, p->envelope->reverse_path);
    return error;
}

static int repeat_attempt(struct passage *p, const struct attempt *a)
{
    const int error = recall_attempt(p, a);

    for (size_t i = 0; !error && i < p->envelope->recipient_count; i++) {
        const int index = index_in(a, &p->envelope->recipients[i]);

        if (index >= 0 && smtp_reply_positive(&p->verdicts[i]) && !p->arrival.served[index])
            p->arrival.served[index] = "that of another attempt";
    }
    return error || !is_wanted(a, p) ? error : make_attempt(p, a);
}

/* Visits the earlier attempts that have a recipient without a verdict. */
static int each_attempt(struct passage *p, int (*visit)(struct passage *, const struct attempt *))
{
    struct attempt earlier;
    int error = X4_OK;

    for (p->attempts.read = 0; !error && attempts_next(&p->attempts, &earlier);) {
        if (is_wanted(&earlier, p))
            error = visit(p, &earlier);
        arrival_free(&p->arrival);
    }
    return error;
}

/* Makes an attempt for the recipients that no earlier one has. If nothing of it can have reached
 * the MTA, it is forgotten again, so that mail which waits gets the benefit of corrected
 * settings. */
static int make_new_attempt(struct passage *p)
{
    struct smtp_recipient rest[LIMIT_SMTP_RECIPIENTS];
    struct smtp_envelope envelope = *p->envelope;
    struct settings *s;
    int64_t entry;
    int error;

    envelope.recipients = rest;
    envelope.recipient_count = 0;
    for (size_t i = 0; i < p->envelope->recipient_count; i++) {
        if (!p->verdicts[i].code)
            rest[envelope.recipient_count++] = p->envelope->recipients[i];
    }
    if (envelope.recipient_count == 0)
        return X4_OK;
    s = in_force_get(p->gateway, &p->why);
    entry = s ? attempts_add(&p->attempts, s, &envelope, &p->why) : X4_ECONFIG;
    error = entry < 0 ? (int)entry
                      : make_attempt(p, &(struct attempt){digest_view(&s->version), envelope});
    if (entry >= 0 && !p->offered)
        state_withdraw(p->gateway->state, entry);
    settings_unref(&s);
    return error;
}

void to_x400_pass(const struct gateway *g, const struct smtp_envelope *envelope, struct spool *data,
                  const struct smtp_reply *refusals, struct smtp_reply *verdicts)
{
    struct passage p = {g, envelope, data, verdicts, gateway_deadline(g)};
    int error = attempts_open(&p.attempts, g, envelope, data, &p.why);

    if (!error)
        error = each_attempt(&p, recall_attempt);
    if (!error)
        error = each_attempt(&p, repeat_attempt);
    for (size_t i = 0; !error && refusals && i < envelope->recipient_count; i++) {
        if (!verdicts[i].code)
            verdicts[i] = refusals[i];
    }
    if (!error)
        error = make_new_attempt(&p);
    for (size_t i = 0; i < envelope->recipient_count; i++) {
        if (!verdicts[i].code)
            verdicts[i] = reply_to(error, &p.why);
    }
    if (error && p.is_unconverted)
        observe_suspicion(g, FAULT_INBOUND);
    else if (error && error != X4_ENET) /* The pool records network errors itself. */
        observe_failure(g, FAULT_INBOUND, p.why.text);
    attempts_close(&p.attempts);
}
