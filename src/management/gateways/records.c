/* SPDX-License-Identifier: Apache-2.0 */
/* Turns what a gateway has observed into events and tracking records of the MTA. Mail that the
 * gateway has refused never was a message of the MTA, so it gets an MTS identifier here, and one
 * record that is both its arrival and its end.
 *
 * Anybody on the Internet can cause refusals. So each kind of event has an allowance: a burst, and
 * after that a trickle. What exceeds it is only counted. */
#include "management/gateways/known.h"

#include "base/hash.h"
#include "base/limits.h"
#include "base/units.h"
#include "base/words.h"
#include "conf/directory/index/typed_address.h"
#include "conf/directory/rules/rules.h"
#include "internet/mixer/address/message_id.h"
#include "mta/config/lists.h"
#include "mta/forecast/resolve.h"
#include "mta/retain/track.h"
#include "mta/work/rule_matches.h"
#include "mta/work/work.h"

#include <stdio.h>

enum {
    ITEMS_MOST = 1000, /* in each list of a request */
    FIELDS_MOST = 12,  /* of an event */
    NAME_MOST = 32,
    ADDRESS_MOST = 320, /* RFC 5321 4.5.3.1 */
    BURST = 300,
    TRICKLE_MS = 30 * SECOND_MS,
    LATE_MS = 5 * SECOND_MS,
    PUBLISHED_DEFERRALS = 32,
};
#define RESULTS "passed|deferred|refused"

/* One request's worth of records. */
struct batch {
    struct gateways *all;
    struct known_gateway *k;
    struct mta *mta;
    struct store_txn *txn; /* NULL until there is a tracking record */
    struct arena arena;
};

/* ---- checking -------------------------------------------------------------------------------- */

static bool is_reply(json_t *reply)
{
    const json_t *recipients = json_object_get(reply, "recipients");
    bool good = json_unpack_ex(reply, NULL, JSON_VALIDATE_ONLY, "{s:s, s:I, s:s, s:s, s?[]}",
                               "mts-id", "time-ms", "result", "reply", "recipients") == 0 &&
                words_index(RESULTS, x4_json_text_or(reply, "result", "")) >= 0 &&
                json_string_length(json_object_get(reply, "mts-id")) <= EVENT_VALUE_MAX &&
                json_array_size(recipients) <= ITEMS_MOST;

    for (size_t i = 0; good && i < json_array_size(recipients); i++)
        good = json_is_string(json_array_get(recipients, i)) &&
               json_string_length(json_array_get(recipients, i)) <= LIMIT_ORADDR_TEXT;
    return good;
}

static bool is_valid_list(const json_t *list)
{
    return json_is_array(list) && json_array_size(list) <= ITEMS_MOST;
}

const char *records_validate(const json_t *body)
{
    const json_t *events = json_object_get(body, "events");
    const json_t *replies = json_object_get(body, "replies");

    if (!is_valid_list(events) || !is_valid_list(replies))
        return "events and replies: must be lists of at most 1000 elements";
    JSON_FOR(event, events) {
        if (!event_is_of_gateway(x4_json_int(event, "number")))
            return "events: gateway event numbers must be between 20500 and 20599";
    }
    JSON_FOR(reply, replies) {
        if (!is_reply(reply))
            return "replies: each element requires mts-id, time-ms, result and reply";
    }
    return NULL;
}

/* ---- the allowance --------------------------------------------------------------------------- */

static bool was_refused_lately(const struct allowance *a, uint64_t sender)
{
    for (size_t i = 0; i < RECENT_SENDERS; i++) {
        if (a->senders[i] == sender)
            return true;
    }
    return false;
}

/* It takes TRICKLE_MS to earn back one event, so the limit is tested at an earlier time. */
static bool is_half_spent(const struct throttle_log *log, int64_t now)
{
    return throttle_is_muted(log, now - (int64_t)(BURST / 2) * TRICKLE_MS);
}

/* A sender who has just been refused may use only half of the burst, so that one sender's flood
 * leaves room for the refusals of others. */
static bool allows(struct allowance *a, int number, const char *sender, int64_t now)
{
    struct throttle_log *log = &a->logs[number - GATEWAY_EVENT_FIRST];
    const uint64_t hash = hash_caseless(HASH_START, slice_str(sender));
    const bool is_refusal = number == EVENT_GATEWAY_MAIL_REFUSED;
    const bool is_again = is_refusal && was_refused_lately(a, hash);

    if ((is_again && is_half_spent(log, now)) || !throttle_may_log(log, now, BURST, TRICKLE_MS)) {
        a->folded++;
        return false;
    }
    if (is_refusal && !is_again)
        a->senders[a->next_sender++ % RECENT_SENDERS] = hash;
    return true;
}

void records_log_suppressed(struct gateways *all, struct known_gateway *k)
{
    struct allowance *a = &k->allowance;
    const int64_t now = control_now(all->task.c);

    if (!a->folded || !throttle_may_log(&a->summary_log, now, 1, THROTTLE_LOG_PERIOD_MS))
        return;
    CONTROL_EVENT(all->task.c, EVENT_GATEWAY_EVENTS_FOLDED, EV_STR("gateway", k->dn),
                  EV_STR("connector", gateway_connector(all->task.c, k)),
                  EV_INT("count", a->folded));
    a->folded = 0;
}

/* ---- tracking -------------------------------------------------------------------------------- */

static json_t *text_of(const json_t *object, const char *name, size_t most)
{
    const char *text = x4_json_text(object, name);

    return text ? control_text(slice_sub(slice_str(text), 0, most)) : NULL;
}

/* Records and events must stay in the order of time, so they get the present time. This returns the
 * real one if the gateway has told it late, and otherwise 0. */
static int64_t time_if_late(const struct batch *b, const json_t *observed)
{
    const int64_t time_ms = x4_json_int(observed, "time-ms");

    return time_ms < mta_wall(b->mta) - LATE_MS ? time_ms : 0;
}

/* Takes the detail over. */
static void track(struct batch *b, const struct mta_tracked *tracked, const json_t *observed,
                  json_t *detail)
{
    json_object_set_new(detail, "gateway", json_string(b->k->dn));
    if (time_if_late(b, observed))
        json_object_set_new(detail, "happened-ms", json_integer(time_if_late(b, observed)));
    if (!b->txn)
        b->txn = store_begin(mta_store(b->mta));
    if (b->txn && detail)
        mta_track_recipients(b->mta, b->txn, tracked, detail);
    else
        json_decref(detail);
}

/* A Message-ID belongs to the content. So it is kept as the identifier that the message would have
 * had in X.400, in the excerpt that only those may search who may read contents. */
static struct slice excerpt_of(struct batch *b, const char *field, uint8_t to[IPM_EXCERPT_MAX])
{
    struct slice id = slice_str(field), local;

    if (!id.len || !conf_bool(mta_server(b->mta), "track-subjects"))
        return SLICE_NONE;
    if (slice_find(id, SLICE_LIT("<")))
        slice_take_until(&id, '<');
    if (message_id_to_local(slice_take_until(&id, '>'), &b->arena, &local))
        return SLICE_NONE;
    return slice_make(to, ipm_excerpt_of_identifier(local, to));
}

static bool map_address(struct batch *b, const char *text, enum address_role role,
                        struct or_name *out)
{
    const struct conf_typed typed = {text, role, .is_address = true};
    struct buf unused;
    int error;

    if (conf_typed_kind(text) != CONF_TYPED_INTERNET)
        return false;
    buf_init(&unused, LIMIT_EVENT_TEXT);
    error = conf_meant_name(mta_directory(b->mta), typed, &b->arena, out, &unused);
    buf_free(&unused);
    return error == X4_OK;
}

/* x400gw refuses the mail that a rule would reject, so that a forged sender gets no bounce. The
 * reply must not reveal the rule, which is therefore found again here. Counts the match, and
 * returns the rule's DN or NULL. */
static const char *attribute_to_rule(struct batch *b, const json_t *fields)
{
    const bool is_restricted =
        slice_has_prefix(slice_str(x4_json_text(fields, "reply")), "550 5.7.1 ");
    struct mts_envelope envelope = {.priority = MTS_NORMAL};
    struct or_name recipient;
    const struct mta_route_question question = {.to = &recipient.address,
                                                .from = gateway_connector(b->all->task.c, b->k),
                                                .sent_as = &envelope};
    const struct conf_rule *rule;

    if (!is_restricted || !b->mta->settings->mail_rules)
        return NULL;
    if (!map_address(b, x4_json_text_or(fields, "sender", ""), ADDRESS_ORIGINATOR,
                     &envelope.originator) ||
        !map_address(b, x4_json_text_or(fields, "recipient", ""), ADDRESS_HEADING, &recipient))
        return NULL;
    rule = mta_find_rejecting_rule(b->mta, question, &b->arena);
    if (!rule)
        return NULL;
    mta_rule_matches_add(b->mta, rule->object);
    return rule->object->dn;
}

/* Returns the MTS identifier that the refused mail has got, or NULL. */
static const char *track_refusal(struct batch *b, const json_t *event)
{
    const json_t *fields = json_object_get(event, "fields");
    const char *sender = x4_json_text_or(fields, "sender", "");
    struct mta_tracked t = {.action = "refused"};
    uint8_t excerpt[IPM_EXCERPT_MAX];
    struct mts_identifier id;
    struct buf text;

    if (mta_new_identifier(b->mta, &b->arena, &id))
        return NULL;
    buf_init(&text, LIMIT_ORADDR_TEXT);
    mts_identifier_print(&id, &text);
    t.mts_id = text.error ? NULL : arena_str(&b->arena, buf_view(&text));
    buf_free(&text);
    if (!t.mts_id)
        return NULL;
    t.recipients = json_pack("[o*]", text_of(fields, "recipient", ADDRESS_MOST));
    t.excerpt = excerpt_of(b, x4_json_text(fields, "message-id"), excerpt);
    track(b, &t, event,
          json_pack("{s:s, s:s*, s:o, s:o*, s:o*, s:o*, s:s*}", "kind", "message", "from",
                    gateway_connector(b->all->task.c, b->k), "originator",
                    *sender ? text_of(fields, "sender", ADDRESS_MOST) : json_string("<>"), "reply",
                    text_of(fields, "reply", EVENT_VALUE_MAX), "stage",
                    text_of(fields, "stage", NAME_MOST), "client",
                    text_of(fields, "client", ADDRESS_MOST), "rule", attribute_to_rule(b, fields)));
    json_decref(t.recipients);
    return t.mts_id;
}

const char *records_deferral_key(const struct known_gateway *k, const char *mts_id,
                                 char key[DEFERRAL_KEY_SIZE])
{
    snprintf(key, DEFERRAL_KEY_SIZE, "%s\n%.*s", k->dn, EVENT_VALUE_MAX, mts_id);
    return key;
}

bool records_keep_deferral(json_t *table, size_t most, const char *key, json_t *words)
{
    const bool is_new = !json_equal(json_object_get(table, key), words);

    json_incref(words);
    json_object_del(table, key); /* It moves to the end. */
    json_object_set_new(table, key, words);
    if (json_object_size(table) > most)
        json_object_del(table, json_object_iter_key(json_object_iter(table)));
    return is_new;
}

/* Returns true if the deferral needs a tracking record. A message may be deferred hundreds of times
 * for the same reason, and recording each deferral would fill the store and obscure the other
 * tracking steps. */
static bool note_deferral(struct batch *b, const struct mta_tracked *t, json_t *words)
{
    char key[DEFERRAL_KEY_SIZE];
    uint64_t hash = hash_octets(HASH_START, slice_str(records_deferral_key(b->k, t->mts_id, key)));

    records_keep_deferral(b->all->deferrals, KEPT_DEFERRALS_MAX, key, words);
    records_keep_deferral(b->all->latest, PUBLISHED_DEFERRALS, key, words);
    x4_json_replace(&b->k->last_deferral, json_incref(words));
    JSON_FOR(recipient, t->recipients)
        hash = hash_octets(hash, slice_str(json_string_value(recipient)));
    snprintf(key, sizeof(key), "%llx", (unsigned long long)hash);
    return records_keep_deferral(b->all->tracked, KEPT_DEFERRALS_MAX, key, words);
}

static void take_reply(struct batch *b, const json_t *reply)
{
    const char *result = x4_json_text_or(reply, "result", "");
    const struct mta_tracked t = {x4_json_text_or(reply, "mts-id", ""),
                                  arena_printf(&b->arena, "gateway-%s", result),
                                  json_object_get(reply, "recipients")};
    json_t *words = text_of(reply, "reply", EVENT_VALUE_MAX);

    if (words && t.action && (strcmp(result, "deferred") != 0 || note_deferral(b, &t, words)))
        track(b, &t, reply,
              json_pack("{s:s*, s:O}", "connector", gateway_connector(b->all->task.c, b->k),
                        "reply", words));
    json_decref(words);
}

/* ---- events ---------------------------------------------------------------------------------- */

/* A gateway may not give the fields by which the MTA says where an event comes from, who has acted
 * or which item is meant. A Message-ID is left out because everybody may read events. */
static bool is_own_field(const char *name)
{
    const size_t len = strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789-");

    return len && len <= NAME_MOST && !name[len] &&
           words_index("gateway|connector|node|user|item|happened-ms|message-id", name) < 0;
}

/* x400gw rejects mail for a full mailbox before the MTA sees it, but this still counts as a bounce.
 * Its reply is "550 5.2.2 TEXT: O/R ADDRESS". */
static void count_if_mailbox_is_full(struct batch *b, const char *reply, const char *mts_id)
{
    const struct mta_bounce_observer *observer = &b->mta->works->bounce_observer;
    const char *colon = strstr(reply, ": ");
    struct mta_party party;
    struct or_name name;

    if (!observer->note || !colon || !slice_has_prefix(slice_str(reply), "550 5.2.2 "))
        return;
    if (or_name_parse(slice_str(colon + strlen(": ")), &b->arena, &name, NULL) ||
        mta_party_of(mta_directory(b->mta), &name, &b->arena, &party))
        return;
    if (!party.object || party.object->class_->id != CONF_MAILBOX)
        return;
    observer->note(observer->ctx, &(struct mta_bounce){.mailbox = party.object->dn,
                                                       .recipients = 1,
                                                       .message = mta_hash(slice_str(mts_id)),
                                                       .reason = MTS_UNABLE_TO_TRANSFER,
                                                       .diagnostic = MTS_RECIPIENT_UNAVAILABLE,
                                                       .detail = "the mailbox is full"});
}

static void log_gateway_event(struct batch *b, const json_t *event)
{
    const int number = (int)x4_json_int(event, "number");
    json_t *given = json_object_get(event, "fields");
    const bool is_refusal = number == EVENT_GATEWAY_MAIL_REFUSED;
    struct event_field fields[FIELDS_MOST + 3];
    size_t count = 0;

    if (!event_find(number)) /* A gateway from a later release may send unknown events. */
        return;
    if (!allows(&b->k->allowance, number, x4_json_text(given, "sender"),
                control_now(b->all->task.c)))
        return;
    if (is_refusal) {
        const char *mts_id = track_refusal(b, event);

        fields[count++] = EV_STR("mts-id", mts_id);
        count_if_mailbox_is_full(b, x4_json_text_or(given, "reply", ""), mts_id);
    }
    JSON_FOR_MEMBER(name, value, given) {
        const bool is_already_set = is_refusal && strcmp(name, "mts-id") == 0;

        if (count == FIELDS_MOST || !is_own_field(name) || is_already_set)
            continue;
        fields[count++] = json_is_integer(value) ? EV_INT(name, json_integer_value(value))
                                                 : EV_STR(name, json_string_value(value));
    }
    fields[count++] = EV_STR("gateway", b->k->dn);
    fields[count++] = EV_STR("connector", gateway_connector(b->all->task.c, b->k));
    if (time_if_late(b, event))
        fields[count++] = EV_INT("happened-ms", time_if_late(b, event));
    log_event(mta_log(b->mta), mta_wall(b->mta), (enum event_number)number, fields, count);
}

void records_process(struct gateways *all, struct known_gateway *k, const json_t *body)
{
    const json_t *events = json_object_get(body, "events");
    const json_t *replies = json_object_get(body, "replies");
    const json_int_t lost = x4_json_int(body, "lost");
    struct batch b = {all, k, control_mta(all->task.c)};

    arena_init(&b.arena, CONTROL_ARENA);
    JSON_FOR(event, events)
        log_gateway_event(&b, event);
    JSON_FOR(reply, replies)
        take_reply(&b, reply);
    if (lost > 0 && lost <= INT32_MAX)
        k->allowance.folded += lost;
    if (b.txn)
        store_commit(&b.txn, NULL, NULL);
    arena_free(&b.arena);
}
