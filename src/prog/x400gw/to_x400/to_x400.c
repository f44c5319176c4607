/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400gw/to_x400/to_x400.h"

#include "clock/clock.h"
#include "gateway/api.h"
#include "gateway/in_force.h"
#include "gateway/p1_pool.h"
#include "gateway/quarantine.h"
#include "gateway/state.h"
#include "mixer/addresses.h"
#include "prog/x400gw/to_x400/arrival.h"

enum { ADDRESS_MEMORY = 1024 * 1024 };

struct smtp_reply to_x400_check_sender(const struct gateway *g, const char *reverse_path)
{
    const struct mixer_memory memory = state_memory(g->state);
    struct smtp_reply reply;
    struct arena arena;
    struct why why;
    struct settings *s = in_force_get(g, &why);
    int error;

    if (!s)
        return smtp_reply_make(451, "4.3.5", "%s", why.text);
    arena_init(&arena, ADDRESS_MEMORY);
    error = mixer_check_sender(&(struct mixer){s->mixer, &memory, &arena, clock_wall_ms()},
                               reverse_path, &reply);
    if (error)
        reply = smtp_reply_make(451, "4.3.0", "%s", x4_strerror(error));
    arena_free(&arena);
    settings_unref(&s);
    return reply;
}

/* A stranger reads this, so it names no deputy and no other setting. */
static struct smtp_reply reply_for(enum api_prospect prospect, const struct or_address *recipient)
{
    static const struct {
        const char *status, *text;
    } refusals[] = {
        [API_UNKNOWN] = {"5.1.1", "no such X.400 recipient"},
        [API_RESTRICTED] = {"5.7.1", "this sender may not write to the X.400 recipient"},
        [API_DISABLED] = {"5.2.1", "the X.400 mailbox is disabled"},
        [API_FULL] = {"5.2.2", "the X.400 mailbox is full"},
        [API_CIRCLE] = {"5.4.6", "mail for the X.400 recipient is redirected in a circle"},
        [API_EMPTY_LIST] = {"5.2.4", "nobody gets the mail of the X.400 recipient"},
    };
    struct smtp_reply reply;
    struct buf text;

    if (prospect == API_GOES_ON)
        return smtp_reply_make(250, "2.1.5", "ok");
    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_address_print(recipient, OR_TEXT_B, &text);
    reply = smtp_reply_make(550, refusals[prospect].status, "%s: %.*s", refusals[prospect].text,
                            SLICE_ARG(buf_view(&text)));
    buf_free(&text);
    return reply;
}

static struct recipient_answer at_once(struct smtp_reply reply)
{
    return (struct recipient_answer){.reply = reply};
}

/* The null sender is held neither to restrictions nor to quotas: it gets no bounce, its mail may
 * become a report, which passes both, and a mail server verifies addresses for everybody with it.
 */
static struct recipient_answer ask_mta(const struct gateway *g, const struct mixer *m,
                                       const char *reverse_path, struct api_question question,
                                       enum mail_stage stage)
{
    struct address_result from;
    struct why why;
    int prospect;

    if (*reverse_path) {
        const int error = mixer_address_to_x400(m, reverse_path, ADDRESS_ORIGINATOR, &from);

        if (error)
            return at_once(smtp_reply_make(451, "4.3.0", "%s", x4_strerror(error)));
        question.originator = &from.x400.address;
    }
    /* A busy mail server has often asked just now. It has accepted the mail, so a refusal would
     * be a bounce just as x400d's report is. */
    question.may_recall = stage == MAIL_BACKLOGGED;
    prospect = api_foresee(g->api, &question, &why);
    if (prospect < 0)
        return at_once(
            smtp_reply_make(451, "4.4.1", "the X.400 MTA is not available: %s", why.text));
    if (prospect == API_FULL && !*reverse_path)
        prospect = API_GOES_ON;
    return (struct recipient_answer){reply_for((enum api_prospect)prospect, question.recipient),
                                     .after_data = stage != MAIL_OFFERED && *reverse_path &&
                                                   prospect != API_GOES_ON &&
                                                   prospect != API_UNKNOWN};
}

/* An address that leads nowhere by now still takes notices, but only from the null sender: any
 * other mail would be refused after its data, and bounce. */
struct recipient_answer to_x400_check_recipient(const struct gateway *g, const char *reverse_path,
                                                const char *recipient, enum mail_stage stage)
{
    const struct mixer_memory memory = state_memory(g->state);
    struct recipient_answer answer = {.after_data = false};
    struct or_name name;
    struct arena arena;
    struct mixer m;
    bool awaits = false;
    struct why why;
    struct settings *s = in_force_get(g, &why);
    int error;

    if (!s)
        return at_once(smtp_reply_make(451, "4.3.5", "%s", why.text));
    arena_init(&arena, ADDRESS_MEMORY);
    m = (struct mixer){s->mixer, &memory, &arena, clock_wall_ms()};
    error = mixer_check_recipient(&m, reverse_path, recipient, &name, &answer.reply);
    if (!error && smtp_reply_positive(&answer.reply) && g->api && !or_address_absent(&name.address))
        answer = ask_mta(
            g, &m, reverse_path,
            (struct api_question){.recipient = &name.address, .connector = s->connector}, stage);
    if (!error && smtp_reply_permanent(&answer.reply) && !*reverse_path)
        error = mixer_awaits_notices(&m, recipient, &awaits);
    if (error)
        answer.reply = smtp_reply_make(451, "4.3.0", "%s", x4_strerror(error));
    else if (awaits)
        answer.reply =
            smtp_reply_make(250, "2.1.5", "ok, for notices about mail from this address");
    arena_free(&arena);
    settings_unref(&s);
    return answer;
}

/* ---- the message ----------------------------------------------------------------------------- */

struct passage {
    const struct gateway *gateway;
    const struct smtp_envelope *envelope;
    struct spool *data;
    struct smtp_reply *verdicts; /* code 0: none yet */
    int64_t deadline;
    struct attempts attempts;
    struct arrival arrival; /* of the attempt that is being made */
    bool offered;           /* the MTA may have something of the last attempt */
    struct why why;
};

static int hand_over(struct passage *in, struct conversion *c, const struct smtp_envelope *envelope,
                     struct smtp_reply *verdicts)
{
    bool covered[LIMIT_SMTP_RECIPIENTS] = {false};

    if (arrival_prepare(c, envelope))
        return X4_EIO;
    if (state_flush(c->gateway->state)) /* the attempt, and what its reports will be matched with */
        return why_no_state(&c->why);
    LIST_EACH(it, &c->products)
    {
        const struct product *p = LIST_ITEM(it, struct product, link);
        const int error =
            p1_pool_send(c->gateway->pool, SLICE_NONE, p->octets, in->deadline, &c->why);

        in->offered |= error != X4_EBUSY;
        if (error)
            return X4_ENET;
        GATEWAY_EVENT(c->gateway, EVENT_GATEWAY_TO_X400, EV_STR("mts-id", p->id),
                      EV_STR("sender", envelope->reverse_path),
                      EV_INT("recipients", p->cover_count), EV_INT("size", p->octets.len));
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

/* -1: it is not in the attempt. */
static int place_of(const struct attempt *a, const struct smtp_recipient *r)
{
    for (size_t i = 0; i < a->envelope.recipient_count; i++) {
        const struct smtp_recipient *other = &a->envelope.recipients[i];

        if (strcmp(r->address, other->address) == 0 && r->notify == other->notify &&
            slice_eq(slice_str(r->orcpt), slice_str(other->orcpt)))
            return (int)i;
    }
    return -1;
}

/* The same, and -1 if the recipient has a verdict. */
static int place_in(const struct attempt *a, const struct passage *p, size_t recipient)
{
    return p->verdicts[recipient].code ? -1 : place_of(a, &p->envelope->recipients[recipient]);
}

static bool is_wanted(const struct attempt *a, const struct passage *p)
{
    for (size_t i = 0; i < p->envelope->recipient_count; i++) {
        if (place_in(a, p, i) >= 0)
            return true;
    }
    return false;
}

/* If they are grouped otherwise than the first time, those who still lack the mail are left without
 * a verdict, and get an attempt of their own. */
static void drop_overlapping(const struct arrival *arrival, struct conversion *c,
                             struct smtp_reply *verdicts)
{
    for (struct list *it = c->products.next, *next; it != &c->products; it = next) {
        const struct product *product = LIST_ITEM(it, struct product, link);

        next = it->next;
        if (!arrival_overlaps(arrival, product))
            continue;
        for (size_t i = 0; i < product->cover_count; i++)
            verdicts[product->covers[i]].code = 0;
        list_remove(it);
    }
}

static int make_attempt(struct passage *p, const struct attempt *a)
{
    struct smtp_reply *verdicts;
    struct conversion c;
    int error;

    p->offered = false;
    conversion_init(&c, p->gateway, p->data);
    verdicts = arena_array(&c.arena, a->envelope.recipient_count, sizeof(*verdicts));
    if (!verdicts)
        return why_no_memory(&p->why);
    error = attempt_digest(&p->attempts, a, &c.digest, &c.why);
    if (!error)
        error = convert_mail(&c, a->version, &a->envelope, verdicts);
    if (error == X4_EUNSUPP)
        quarantine(&c, SLICE_NONE, ".eml");
    if (!error) {
        drop_overlapping(&p->arrival, &c, verdicts);
        error = hand_over(p, &c, &a->envelope, verdicts);
    }
    for (size_t i = 0; !error && i < p->envelope->recipient_count; i++) {
        const int place = place_in(a, p, i);

        if (place >= 0)
            p->verdicts[i] = verdicts[place];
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
        const int place = place_in(a, p, i);

        if (place < 0 || !p->arrival.served[place])
            continue;
        p->verdicts[i] =
            smtp_reply_make(250, "2.0.0", "transferred as %s", p->arrival.served[place]);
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
        const int place = place_of(a, &p->envelope->recipients[i]);

        if (place >= 0 && smtp_reply_positive(&p->verdicts[i]) && !p->arrival.served[place])
            p->arrival.served[place] = "that of another attempt";
    }
    return error || !is_wanted(a, p) ? error : make_attempt(p, a);
}

/* Those that have a recipient without a verdict. */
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

/* For the recipients that no earlier one has. If nothing of it can have reached the MTA, it is
 * forgotten, so that mail which waits gets the benefit of corrected settings. */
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
    attempts_close(&p.attempts);
}
