/* SPDX-License-Identifier: Apache-2.0 */
/* What can be done about a case or an entry, and the message that each action proposes. Shell and
 * console only show this table, so they cannot disagree. */
#include "prog/x400aftn/position/request.h"

#include "aviation/aftn/parity.h"
#include "base/words.h"
#include "prog/x400aftn/position/in_doubt.h"

int topic_of_case(struct request *r, int64_t id, struct topic *out)
{
    int error;

    *out = (struct topic){.entry.form = AFTN_NOISE, .subject.form = AFTN_NOISE};
    error = case_get(r->g, id, &r->arena, &out->c);
    if (error == X4_ENOTFOUND)
        return why_set(&r->why, error, "case %lld does not exist", (long long)id);
    if (error)
        return error;
    error = case_get_entry(r->g, &out->c, &r->arena, &out->entry);
    if (!error && entry_get_subject(r->g, &out->entry, &r->arena, &out->subject))
        out->subject = (struct entry){.form = AFTN_NOISE};
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int topic_of_entry(struct request *r, int64_t serial, struct topic *out)
{
    int error;

    *out = (struct topic){.subject.form = AFTN_NOISE};
    error = entry_get(r->g, serial, &r->arena, &out->entry);
    if (error == X4_ENOTFOUND)
        why_set(&r->why, error, "journal entry %lld does not exist", (long long)serial);
    return error;
}

/* ---- messages that have passed --------------------------------------------------------------- */

const struct entry *acted_on(const struct topic *t)
{
    return t->c.id && case_kind_of(&t->c)->acts_on_subject ? &t->subject : &t->entry;
}

bool draft_to(struct request *r, struct draft *d, struct slice words)
{
    struct slice *to = arena_array(&r->arena, words.len + 1, sizeof(*to));

    d->m.addressees = to;
    d->m.addressee_count = 0;
    while (to && (to[d->m.addressee_count] = aftn_take_word(&words)).len)
        d->m.addressee_count++;
    return d->m.addressee_count > 0;
}

/* Prepares a corrected copy. If the case is about specific addressees, the copy only goes to them,
 * because the others already have the message. */
static bool correct(struct request *r, const struct topic *t, struct draft *d)
{
    const struct entry *e = acted_on(t);

    *d = (struct draft){e->kept.direction == JOURNAL_IN, e->message, e};
    d->m.id = (struct aftn_id){.digits = 0};
    if (e->form != AFTN_WHOLE && !d->m.text.len) { /* Parsing failed before the text. */
        const struct slice all = aftn_characters(e->kept.octets, &r->arena, &d->m.replaced);

        d->m.text = all;
        slice_take_until(&d->m.text, AFTN_STX);
        if (!d->m.text.p)
            d->m.text = e->message.body.len ? aftn_presumed_text(&e->message) : all;
        d->m.text = slice_trim(d->m.text, "\1\3\v\r\n");
    }
    if (t->c.id && case_kind_of(&t->c)->is_of_addressee) {
        draft_to(r, d, slice_str(t->c.address));
        if (entry_join_parts(r->g, e, &r->arena, &d->m.text))
            return false;
    }
    return e->kept.serial && e->kept.direction != JOURNAL_AMHS && e->form != AFTN_CHECK;
}

/* Service messages about the channel do not go into the AMHS by default (Doc 9880 4.2.1.4). */
static bool again(struct request *r, const struct topic *t, struct draft *d)
{
    return correct(r, t, d) && d->cause->form == AFTN_WHOLE && d->m.addressee_count &&
           (!d->into_amhs || aftn_is_for_users(d->cause->message.text));
}

/* An old service message would make the centre repeat messages or change its sequence numbers. */
const char *bulk_skip_reason(const struct entry *e)
{
    if (e->form != AFTN_WHOLE || !e->message.addressee_count)
        return "a channel check, a report or an unreadable message";
    if (!aftn_is_for_users(e->message.text))
        return "a service message";
    if (e->kept.state == JOURNAL_BROKEN)
        return "a failed transmission, whose repetition has its own entry";
    return NULL;
}

/* Only a person can tell that a service message is meant for a user. One that is for the gateway
 * alone needs addressees from the operator. */
static bool pass_on(struct request *r, const struct topic *t, struct draft *d)
{
    const struct slice own = slice_str(conf_str(r->settings->object, "aftn-address"));
    const struct aftn_message *m = &t->entry.message;
    struct slice *to = arena_array(&r->arena, m->addressee_count + 1, sizeof(*to));

    if (!to || !correct(r, t, d))
        return false;
    d->m.addressees = to;
    d->m.addressee_count = 0;
    for (size_t i = 0; i < m->addressee_count; i++) {
        if (!slice_eq(m->addressees[i], own))
            to[d->m.addressee_count++] = m->addressees[i];
    }
    return d->into_amhs && t->entry.form == AFTN_WHOLE;
}

/* ---- messages of the gateway's own ----------------------------------------------------------- */

/* It has the priority of the message that it is about, but is itself no distress message. */
static bool begin_own(struct request *r, const struct entry *about, struct draft *d)
{
    const struct slice priority = about->message.priority;

    *d = (struct draft){.m.priority = aftn_is_priority(priority) ? priority : SLICE_LIT("GG"),
                        .m.originator = slice_str(conf_str(r->settings->object, "aftn-address")),
                        .cause = about->kept.serial ? about : NULL};
    if (aftn_is_distress(&d->m))
        d->m.priority = SLICE_LIT("DD");
    return draft_to(r, d, slice_str(conf_str(&r->g->node, "centre-address")));
}

static bool write_freely(struct request *r, const struct topic *t, struct draft *d)
{
    return !t->c.id && !t->entry.kept.serial && begin_own(r, &t->entry, d);
}

static bool write_back(struct request *r, const struct topic *t, struct draft *d)
{
    const struct entry *e = acted_on(t);

    begin_own(r, e, d);
    d->into_amhs = e->kept.direction != JOURNAL_IN;
    return e->form == AFTN_WHOLE && draft_to(r, d, e->message.originator);
}

static bool answer(struct request *r, const struct topic *t, struct draft *d)
{
    const struct case_answer *proposed = &t->c.answer;

    if (!proposed->text.len)
        return write_back(r, t, d);
    *d = (struct draft){.m = {.priority = proposed->priority,
                              .originator = proposed->originator,
                              .text = proposed->text},
                        .cause = t->entry.kept.serial ? &t->entry : NULL};
    return draft_to(r, d, proposed->addressee);
}

static bool tell_originator(struct request *r, const struct topic *t, struct draft *d)
{
    const bool names_addressee = case_kind_of(&t->c)->is_of_addressee && t->c.address;

    if (!write_back(r, t, d)) /* The message may be in the journal of another gateway. */
        return answer(r, t, d);
    d->m.text =
        slice_str(arena_printf(&r->arena, "SVC YOUR %s NOT DELIVERED%s%s\r\n%s",
                               acted_on(t)->origin, names_addressee ? " TO " : "",
                               names_addressee ? t->c.address : "", case_kind_of(&t->c)->title));
    return true;
}

static bool ask_originator(struct request *r, const struct topic *t, struct draft *d)
{
    const struct aftn_service asked = aftn_service_read(t->entry.message.text);

    begin_own(r, &t->entry, d);
    if (!draft_to(r, d, asked.originator))
        return false;
    d->into_amhs = true;
    d->m.text = slice_str(arena_printf(&r->arena, "PLEASE REPEAT YOUR %.*s %.*s FOR %.*s",
                                       SLICE_ARG(asked.filing_time), SLICE_ARG(asked.originator),
                                       SLICE_ARG(t->entry.message.originator)));
    return true;
}

static bool ask_repetition(struct request *r, const struct topic *t, struct draft *d)
{
    const char *reference = *t->entry.number ? t->entry.number : t->entry.origin;

    begin_own(r, &t->entry, d);
    d->m.text = slice_str(arena_printf(&r->arena, "SVC QTA RPT %s", reference));
    return *reference != '\0';
}

/* ---- the table ------------------------------------------------------------------------------- */

static const struct action actions[] = {
    {"add-user", "Add to the user table and convert", "reconverted", SENDS_AGAIN, OFFER_ADD_USER,
     again},
    {"again", "Send again", "resent", SENDS_AGAIN, OFFER_AGAIN, again},
    {"again-alike", "Send all similar messages again", "resent", SENDS_ALIKE, OFFER_AGAIN},
    {"again", "Send the messages again", "resent", REPEATS_IN_DOUBT, OFFER_IN_DOUBT},
    {"divert", "Send the messages by the alternate route", "diverted", DIVERTS_IN_DOUBT,
     OFFER_IN_DOUBT},
    {"pass-on", "Relay to the AMHS", "relayed", SENDS_AGAIN, OFFER_PASS_ON, pass_on},
    {"correct", "Correct and send", CASE_CORRECTED, SENDS_CORRECTED, OFFER_CORRECT, correct},
    {"tell-originator", "Abandon and notify the originator", "sent", SENDS_NEW,
     OFFER_TELL_ORIGINATOR, tell_originator},
    {"ask-originator", "Ask the originator", "sent", SENDS_NEW, OFFER_ASK_ORIGINATOR,
     ask_originator},
    {"ask-repetition", "Request repetition", "sent", SENDS_NEW, OFFER_ASK_REPETITION,
     ask_repetition},
    {"answer", "Reply to the originator", "sent", SENDS_NEW, OFFER_ANSWER, answer},
    {"write", "Write", "sent", SENDS_NEW, .prepare = write_freely},
    {"confirm", "Confirm", "confirmed", SILENCES, OFFER_GIVE_UP},
    {"give-up", "Abandon the message", "closed", CLOSES, OFFER_GIVE_UP},
    {"give-up-alike", "Abandon all similar messages", "closed", CLOSES_ALIKE, OFFER_GIVE_UP},
    {"confirm", "Confirm", "confirmed", CLOSES},
    {"confirm-alike", "Confirm all similar alarms up to this one", "confirmed", CONFIRMS_ALIKE},
    {"close", "Close", "closed", CLOSES},
    {"close-alike", "Close all similar cases", "closed", CLOSES_ALIKE},
    {NULL},
};

size_t action_count_alike(const struct request *r, const struct position_case *c)
{
    const bool is_ordinary_alarm = c->is_alarm && !c->is_distress;
    struct alike_cases alike;

    if (!c->id)
        return 0;
    /* Each undelivered distress message needs its own decision. */
    if (c->is_distress && (case_kind_of(c)->offers & OFFER_GIVE_UP))
        return 0;
    if (in_doubt_has_distress(r->g, c))
        return 0;
    /* Held service messages are routine, so they are the only alarms that are similar without an
     * address. */
    if (is_ordinary_alarm && !c->address && strcmp(c->kind, "service-held") != 0)
        return 0;
    return cases_find_alike(r->g, c, &alike) ? 0 : alike.total;
}

/* An action that needs no offer, such as "close", does not apply to an undelivered message. */
static bool is_allowed(const struct action *a, unsigned offers)
{
    if (a->offer)
        return (a->offer & ~offers) == 0;
    return !(offers & OFFER_GIVE_UP);
}

/* An alarm is closed with "confirm", and any other case with "close". */
static bool is_closing_offered(const struct action *a, const struct position_case *c)
{
    const bool is_confirm = strcmp(a->name, "confirm") == 0;

    if (a->offer)
        return true;
    return c->id && c->is_alarm == is_confirm;
}

bool may_list_messages(const struct topic *t)
{
    return t->c.id && (case_kind_of(&t->c)->offers & OFFER_IN_DOUBT);
}

/* Closing the case of an outage abandons nothing once all its messages have been repeated. */
static unsigned offers_of(const struct request *r, const struct topic *t)
{
    unsigned offers;

    if (!t->c.id)
        return OFFER_AGAIN | OFFER_CORRECT;
    offers = case_kind_of(&t->c)->offers;
    if (may_list_messages(t) && !in_doubt_has_messages(r->g, t->c.id))
        return 0;
    return offers;
}

/* A closed case still offers the actions for similar cases, so that an operator can try an action
 * on one case before applying it to the rest. */
static bool applies(struct request *r, const struct topic *t, const struct action *a,
                    struct draft *d)
{
    const unsigned offers = offers_of(r, t);
    const size_t own_count = t->c.closed_ms ? 0 : 1;

    if (!is_allowed(a, offers))
        return false;
    if (a->effect == CLOSES_ALIKE)
        return !t->c.is_distress && action_count_alike(r, &t->c) > 0;
    if (a->effect == SENDS_ALIKE)
        return !t->c.is_distress && t->c.address && action_count_alike(r, &t->c) > own_count;
    if (a->effect == CONFIRMS_ALIKE)
        return t->c.is_distress && action_count_alike(r, &t->c) > own_count;
    if (t->c.closed_ms)
        return false;
    if (a->offer == OFFER_IN_DOUBT)
        return true;
    if (a->effect == SILENCES)
        return t->c.is_alarm;
    if (a->effect == CLOSES)
        return is_closing_offered(a, &t->c);
    return a->prepare(r, t, d);
}

enum availability { DOES_NOT_APPLY, UNAVAILABLE, AVAILABLE };

static enum availability availability_of(struct request *r, const struct topic *t,
                                         const struct action *a, struct draft *d, struct why *why)
{
    *d = (struct draft){.cause = NULL};
    if (!applies(r, t, a, d))
        return DOES_NOT_APPLY;
    /* Similar cases have the same address, so this case's message stands for all of them. */
    if (a->effect == SENDS_ALIKE && !again(r, t, d))
        return AVAILABLE;
    return obstacles_check_offer(r, t, a, d, why) ? UNAVAILABLE : AVAILABLE;
}

const struct action *action_find(struct request *r, const struct topic *t, const char *name,
                                 struct draft *d)
{
    const bool would_abandon =
        words_index("close|close-alike", name) >= 0 && (offers_of(r, t) & OFFER_GIVE_UP);
    const char *others = "";
    struct why obstacle;

    /* The name is compared first, because some offers depend on a count of all open cases. */
    for (const struct action *a = actions; a->name; a++) {
        if (strcmp(a->name, name) == 0 && applies(r, t, a, d))
            return a;
    }
    for (const struct action *a = actions; a->name && others; a++) {
        if (availability_of(r, t, a, d, &obstacle) == AVAILABLE)
            others = arena_printf(&r->arena, "%s%s%s", others, *others ? ", " : "", a->name);
    }
    why_set(&r->why, X4_EINVAL, "this action is not available here%s; available actions: %s",
            would_abandon && !t->c.closed_ms
                ? ", because the case holds a message that must be sent or abandoned"
                : "",
            others && *others ? others : "none");
    return NULL;
}

static json_t *draft_json(struct request *r, const struct action *a, const struct draft *d)
{
    const bool has_text =
        a->effect == SENDS_NEW || (a->effect == SENDS_CORRECTED && r->sees_contents);

    return json_pack("{s:s, s:o*, s:o*, s:o*, s:o*, s:o*, s:o*}", "into",
                     d->into_amhs ? "amhs" : "aftn", "priority", position_text_json(d->m.priority),
                     "addressees", position_addressees_json(&d->m), "originator",
                     position_text_json(d->m.originator), "filing-time",
                     position_text_json(d->m.filing_time), "optional-data",
                     has_text ? json_string(draft_editable(r, d->m.optional_data)) : NULL, "text",
                     has_text ? json_string(draft_editable(r, d->m.text)) : NULL);
}

static json_t *action_json(const struct topic *t, const struct action *a)
{
    const char *label = a->label;

    if (may_list_messages(t) && a->offer == OFFER_GIVE_UP && a->effect == CLOSES)
        label = "Abandon the listed messages";
    return json_pack("{s:s, s:s}", "action", a->name, "label", label);
}

/* Returns the action's JSON if it is available. If there is an obstacle, it returns NULL and adds
 * the action to the member "unavailable" of `out`. */
static json_t *offer(struct request *r, const struct topic *t, const struct action *a,
                     struct draft *d, json_t *out)
{
    struct why why;
    const enum availability availability = availability_of(r, t, a, d, &why);
    json_t *action = availability == DOES_NOT_APPLY ? NULL : action_json(t, a);

    if (availability != UNAVAILABLE)
        return action;
    if (!json_object_get(out, "unavailable"))
        json_object_set_new(out, "unavailable", json_array());
    if (json_object_set_new(action, "reason", json_string(why.text)))
        json_object_set_new(action, "reason", position_text_json(slice_str(why.text)));
    json_array_append_new(json_object_get(out, "unavailable"), action);
    return NULL;
}

void actions_describe(struct request *r, const struct topic *t, json_t *out)
{
    json_t *list = json_array();
    struct draft d;

    for (const struct action *a = actions; a->name; a++) {
        json_t *action = offer(r, t, a, &d, out);

        if (action && a->prepare)
            json_object_set_new(action, "draft", draft_json(r, a, &d));
        json_array_append_new(list, action);
    }
    json_object_set_new(out, "actions", list);
}

/* Each distress message needs its own decision, and each new user needs its own address. A list
 * with distress may be resent or diverted in bulk, but not silenced or abandoned. */
void actions_describe_for_bulk(struct request *r, const struct topic *t, json_t *out)
{
    const bool lists_distress = in_doubt_has_distress(r->g, &t->c);
    json_t *list = json_array();
    struct draft d;

    for (const struct action *a = actions; a->name && !t->c.is_distress; a++) {
        if (lists_distress && a->offer != OFFER_IN_DOUBT)
            continue;
        if (!action_is_for_alike(a) && a->offer != OFFER_ADD_USER)
            json_array_append_new(list, offer(r, t, a, &d, out));
    }
    json_object_set_new(out, "bulk-actions", list);
}
