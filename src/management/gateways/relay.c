/* SPDX-License-Identifier: Apache-2.0 */
/* Passes the requests of the control position to an AFTN gateway, and its answers back. Journal and
 * cases are on the gateway's disk, while rights, names and events are x400d's.
 *
 * The gateway has no socket for this. It polls: each POST /v1/aftn/poll brings its state and its
 * last answer, and is kept waiting until there is a request for it, or for a moment. A request is
 * handed over at most once. */
#include "management/gateways/known.h"

#include "api/spec/journal_fields.h"
#include "api/spec/rights.h"
#include "base/units.h"
#include "base/words.h"
#include "management/common/handlers.h"
#include "management/events/acknowledge.h"
#include "management/search/hints.h"
#include "management/search/search.h"
#include "management/search/selection.h"

enum {
    POLL_MS = 250, /* So long an alarm takes to show, and the gateway to stop. */
    PICK_UP_MS = 5 * SECOND_MS,
    ANSWER_MS = 20 * SECOND_MS,
    ORDER_MAX = 256 * KIB,
    CHANNEL_MAX = 8 * KIB,
};

static const struct filter_field journal_fields[] = {JOURNAL_FIELDS(JOURNAL_FIELD_ROW){NULL}};
static const struct filter_field case_fields[] = {CASE_FIELDS(JOURNAL_FIELD_ROW){NULL}};

enum stage { POLLING, ASKING, HANDED_OVER, CONFIRMING };

/* A poll of a gateway, or a request for one. */
struct waiter {
    struct task task;
    struct list link;
    enum stage stage;
    char dn[CONF_DN_MAX + 1];
    json_t *request; /* an AftnRequest; NULL for a poll */
};

static void clear(void *ctx)
{
    struct waiter *w = ctx;

    list_remove(&w->link);
    json_decref(w->request);
}

static const json_t *order_of(const struct waiter *w)
{
    return x4_json_text_is(w->request, "what", "order") ? json_object_get(w->request, "body")
                                                        : NULL;
}

static void refuse_in_doubt(struct waiter *w, const char *why)
{
    CONTROL_EVENT(w->task.c, EVENT_AFTN_ORDER_IN_DOUBT,
                  EV_STR("user", admin_reply_user(w->task.reply)), EV_STR("gateway", w->dn),
                  EV_STR("action", x4_json_text(order_of(w), "action")), EV_STR("detail", why));
    task_refuse(w, X4_EBUSY,
                "%s. The command may have been executed; you can safely repeat it without sending "
                "duplicates",
                why);
}

static void stop_waiting(void *ctx)
{
    struct waiter *w = ctx;

    list_remove(&w->link); /* A commit may hold it for longer. */
    if (w->stage == POLLING)
        task_answer(w, json_object());
    else if (w->stage == CONFIRMING)
        task_finish(w, X4_OK);
    else if (w->stage == HANDED_OVER && order_of(w))
        refuse_in_doubt(w, "the gateway did not respond");
    else
        task_refuse(w, X4_EBUSY, "the gateway %s is not responding%s", conf_dn_leaf(w->dn),
                    order_of(w) ? "; nothing was done" : "");
}

void gateways_end_requests(struct control *c)
{
    if (!c->gateways)
        return;
    LIST_FOR_SAFE(struct waiter, w, &c->gateways->waiters, link)
        stop_waiting(w);
}

/* The oldest request goes to the newest poll, because an older one may be that of a gateway which
 * has been killed. */
static void hand_over(struct gateways *all, const char *dn)
{
    struct waiter *poll = NULL, *asking = NULL;

    LIST_FOR(struct waiter, w, &all->waiters, link) {
        if (w->stage == POLLING && conf_dn_equal(w->dn, dn))
            poll = w;
        else if (w->stage == ASKING && !asking && conf_dn_equal(w->dn, dn))
            asking = w;
    }
    if (!poll || !asking)
        return;
    asking->stage = HANDED_OVER;
    task_wake_in(asking, ANSWER_MS);
    task_answer(poll, json_pack("{s:O}", "request", asking->request));
}

static void begin_waiting(struct control *c, const struct known_gateway *k, json_t *request,
                          struct admin_reply *reply)
{
    struct waiter *w = task_new_with_timer(c, reply, sizeof(*w), clear, stop_waiting);

    if (!w)
        return;
    w->stage = request ? ASKING : POLLING;
    w->request = json_incref(request);
    memcpy(w->dn, k->dn, sizeof(w->dn));
    list_push_back(&c->gateways->waiters, &w->link);
    task_wake_in(w, request ? PICK_UP_MS : POLL_MS);
    hand_over(c->gateways, k->dn);
}

/* ---- which gateway is meant ------------------------------------------------------------------ */

/* Returns how many AFTN gateways the name fits, and one of them. NULL fits all. */
static size_t find_named(struct control *c, const char *name, struct known_gateway **found)
{
    const struct gateways *all = gateways_current(c);
    size_t count = 0;

    for (size_t i = 0; all && i < all->count; i++) {
        struct known_gateway *k = all->known[i];

        if (k->class_id == CONF_AFTN_GATEWAY &&
            (!name || conf_dn_equal(k->dn, name) ||
             slice_eq_nocase(slice_str(conf_dn_leaf(k->dn)), slice_str(name)))) {
            *found = k;
            count++;
        }
    }
    return count;
}

const char *gateways_aftn_node(struct control *c, const char *name)
{
    struct known_gateway *k = NULL;

    return find_named(c, name, &k) == 1 ? x4_json_text_or(k->best, "node", "") : "";
}

/* Each gateway numbers its own cases and entries, so naming only one of them would mislead. */
static void refuse_ambiguous(struct control *c, struct admin_reply *reply)
{
    const struct gateways *all = gateways_current(c);
    struct buf names;

    buf_init(&names, CHANNEL_MAX);
    for (size_t i = 0; i < all->count; i++) {
        if (all->known[i]->class_id == CONF_AFTN_GATEWAY)
            buf_printf(&names, "%s%s", names.len ? ", " : "", conf_dn_leaf(all->known[i]->dn));
    }
    admin_reply_error(reply, X4_EINVAL,
                      "gateway: several AFTN gateways are configured; specify one of %.*s",
                      SLICE_ARG(buf_view(&names)));
    buf_free(&names);
}

/* Returns NULL after an error reply. */
static struct known_gateway *meant(struct control *c, const struct admin_query *query,
                                   struct admin_reply *reply)
{
    const char *name = admin_query_text(query, "gateway");
    struct known_gateway *k = NULL;
    const size_t count = find_named(c, name, &k);

    if (!count && name)
        admin_reply_error(reply, X4_ENOTFOUND, "AFTN gateway '%s' does not exist", name);
    else if (!count)
        admin_reply_error(reply, X4_ENOTFOUND,
                          "this MTA has no AFTN gateway; to create one, run x400ctl aftn setup");
    else if (count > 1)
        refuse_ambiguous(c, reply);
    else if (!c->admin)
        admin_reply_error(reply, X4_EBUSY, "the MTA is stopping");
    else
        return k;
    return NULL;
}

/* ---- the gateway's side ---------------------------------------------------------------------- */

/* entry is an AftnEntry, or anything else. */
static void log_reading(const struct waiter *w, const json_t *entry)
{
    if (json_object_get(entry, "octets"))
        CONTROL_EVENT(w->task.c, EVENT_CONTENT_READ,
                      EV_STR("mts-id", x4_json_text_or(entry, "mts-id",
                                                       x4_json_text_or(entry, "origin", "-"))),
                      EV_STR("user", admin_reply_user(w->task.reply)), EV_STR("part", "AFTN text"),
                      EV_STR("where", w->dn), EV_STR("entry", x4_json_text(entry, "entry")));
}

/* Returns the MTS identifier of the nth alarm notice or distress message that a command has
 * confirmed, or NULL. */
static const char *confirmed_id(const json_t *answer, size_t n)
{
    const json_t *all = json_object_get(answer, "confirmed-alike");
    const json_t *notices = json_object_get(answer, "confirmed-notices");

    if (n < json_array_size(notices))
        return json_string_value(json_array_get(notices, n));
    n -= json_array_size(notices);
    if (all)
        return json_string_value(json_array_get(all, n));
    return n == 0 ? x4_json_text(answer, "confirmed") : NULL;
}

static void log_done(const struct waiter *w, const json_t *body)
{
    const char *user = admin_reply_user(w->task.reply);
    const size_t exported = json_array_size(json_object_get(body, "items"));

    if (order_of(w) && json_object_get(body, "already-ms"))
        CONTROL_EVENT(w->task.c, EVENT_AFTN_ORDER_REPEATED, EV_STR("user", user),
                      EV_STR("gateway", w->dn), EV_STR("done", x4_json_text(body, "done")));
    else if (order_of(w))
        CONTROL_EVENT(w->task.c, EVENT_AFTN_ORDER_DONE, EV_STR("user", user),
                      EV_STR("gateway", w->dn), EV_STR("done", x4_json_text(body, "done")),
                      EV_STR("action", x4_json_text(order_of(w), "action")),
                      EV_STR("comment", x4_json_text(order_of(w), "comment")));
    else if (exported && x4_json_text_is(w->request, "what", "export"))
        CONTROL_EVENT(w->task.c, EVENT_AFTN_JOURNAL_EXPORTED, EV_STR("user", user),
                      EV_STR("gateway", w->dn), EV_INT("count", (int64_t)exported));
}

/* If this commit has failed, the order is done all the same, and our own alarm comes up. */
static void confirmed(void *ctx, int result)
{
    struct waiter *w = ctx;

    if (!task_release(w))
        return;
    for (size_t i = 0; !result && confirmed_id(w->task.answer, i); i++)
        distress_acknowledged(w->task.c, confirmed_id(w->task.answer, i));
    task_finish(w, X4_OK);
}

/* A distress message that has reached a mailbox has an alarm here too, which ends with its case. */
static void confirm_and_answer(struct waiter *w, json_t *body)
{
    const bool has_confirmed = order_of(w) && confirmed_id(body, 0);
    struct store_txn *txn = has_confirmed ? store_begin(control_store(w->task.c)) : NULL;

    if (!txn) {
        task_answer(w, json_incref(body));
        return;
    }
    w->stage = CONFIRMING;
    w->task.answer = json_incref(body);
    task_hold(w);
    for (size_t i = 0; confirmed_id(body, i); i++)
        distress_acknowledge(w->task.c, txn, confirmed_id(body, i), admin_reply_user(w->task.reply),
                             x4_json_text(order_of(w), "comment"));
    store_commit(&txn, confirmed, w);
}

bool gateways_is_confirming(struct control *c, const char *mts_id)
{
    LIST_FOR(struct waiter, w, &c->gateways->waiters, link) {
        for (size_t i = 0; w->stage == CONFIRMING && confirmed_id(w->task.answer, i); i++) {
            if (strcmp(confirmed_id(w->task.answer, i), mts_id) == 0)
                return true;
        }
    }
    return false;
}

/* Adds hints to an empty page of the journal or of the cases, as other searches do. */
static void explain_if_empty(struct waiter *w, json_t *body)
{
    const bool is_of_cases = x4_json_text_is(w->request, "what", "cases");
    const struct filter_source source = {
        x4_json_text(json_object_get(w->request, "params"), "filter"),
        is_of_cases ? case_fields : journal_fields, mta_wall(control_mta(w->task.c))};
    struct hint_subject subject = {.now_ms = source.now_ms};
    struct filter_error unused;

    if (!is_of_cases && !x4_json_text_is(w->request, "what", "journal"))
        return;
    if (json_array_size(json_object_get(body, "items")) > 0 ||
        filter_parse(&source, &w->task.arena, &subject.filter, &unused) != X4_OK)
        return;
    filter_period(subject.filter, &subject.since_ms, &subject.until_ms);
    json_object_set_new(body, "hints", search_hints(&subject));
}

static void pass_answer(struct waiter *w, const json_t *answer)
{
    static const int errors[] = {X4_EINVAL, X4_ENOTFOUND, X4_ESTATE, X4_EDENIED};
    const int refusal =
        words_index("invalid|not-found|state|denied", x4_json_text_or(answer, "refusal", ""));
    const char *why = x4_json_text_or(answer, "message", "");
    json_t *body = json_object_get(answer, "body");

    if (json_is_object(body)) {
        explain_if_empty(w, body);
        log_done(w, body);
        log_reading(w, body);
        log_reading(w, json_object_get(body, "message"));
        log_reading(w, json_object_get(body, "subject"));
        confirm_and_answer(w, body);
    } else if (x4_json_text_is(answer, "refusal", "in-doubt")) {
        refuse_in_doubt(w, why);
    } else {
        task_refuse(w, refusal < 0 ? X4_EBUSY : errors[refusal], "%s", why);
    }
}

/* Returns false after an error reply. */
static bool is_from_gateway(struct admin_reply *reply)
{
    if (admin_reply_rights(reply) & API_AFTN)
        return true;
    admin_reply_error(reply, X4_EDENIED,
                      "only the user set as aftn-user in the node configuration file may do this");
    return false;
}

void control_aftn_poll(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const json_t *answer = json_object_get(query->body, "answer");
    json_t *channel = json_object_get(query->body, "channel");
    struct known_gateway *k = NULL;
    struct control *c = ctx;

    if (!is_from_gateway(reply))
        return;
    if (!json_is_object(channel) || json_dumpb(channel, NULL, 0, JSON_COMPACT) > CHANNEL_MAX)
        admin_reply_error(reply, X4_EINVAL, "channel: must be an AftnChannel");
    else
        k = meant(c, query, reply);
    if (!k)
        return;
    x4_json_replace(&k->channel, json_deep_copy(channel));
    json_object_set(json_object_get(k->own, "told"), "channel", k->channel);
    gateway_save_report(c->gateways, k);
    LIST_FOR(struct waiter, w, &c->gateways->waiters, link) {
        if (w->stage == HANDED_OVER && conf_dn_equal(w->dn, k->dn) &&
            json_equal(json_object_get(w->request, "serial"), json_object_get(answer, "serial"))) {
            pass_answer(w, answer);
            break;
        }
    }
    begin_waiting(c, k, NULL, reply);
}

/* ---- the operator's side --------------------------------------------------------------------- */

static void relay(struct control *c, const char *what, const struct admin_query *query,
                  struct admin_reply *reply)
{
    const struct known_gateway *k = meant(c, query, reply);
    const char *body_key = strcmp(what, "preview") == 0 ? "draft" : "body";
    json_t *request;

    if (!k)
        return;
    request = json_pack("{s:o, s:s, s:I, s:O, s:O*, s:s, s:b}", "serial",
                        control_id(store_new_id(control_store(c))), "what", what, "id",
                        (json_int_t)query->id, "params", query->params, body_key, query->body,
                        "user", admin_reply_user(reply), "contents",
                        (admin_reply_rights(reply) & API_CONTENTS) != 0);
    if (!request)
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
    else if (json_dumpb(query->body, NULL, 0, JSON_COMPACT) > ORDER_MAX)
        admin_reply_error(reply, X4_ELIMIT, "the %s is longer than %d KiB", what, ORDER_MAX / KIB);
    else if (x4_json_text_is(k->best, "state", "stopped"))
        admin_reply_error(reply, X4_EBUSY,
                          "the gateway %s is not running; copies of its cases are in the control "
                          "position's mailbox",
                          conf_dn_leaf(k->dn));
    else
        begin_waiting(c, k, request, reply);
    json_decref(request);
}

/* Mistakes in the filter and missing rights are answered as in every other search. */
static void relay_search(struct control *c, const char *what, const struct filter_field *fields,
                         const struct admin_query *query, struct admin_reply *reply)
{
    const bool is_for_action = admin_query_flag(query, "for-action") || strcmp(what, "export") == 0;
    const struct search_source source = {.fields = fields};
    struct search s = {.source = &source, .now_ms = mta_wall(control_mta(c))};

    arena_init(&s.task.arena, CONTROL_ARENA);
    if (search_read_filter(&s, admin_query_text(query, "filter"), reply) &&
        !(is_for_action && selection_refuse_aftn(s.filter, reply))) {
        const char *logged = search_redacted_filter(&s);

        if (strcmp(logged, s.filter_text) != 0)
            CONTROL_EVENT(c, EVENT_AFTN_TEXTS_SEARCHED, EV_STR("user", admin_reply_user(reply)),
                          EV_STR("filter", logged));
        relay(c, what, query, reply);
    }
    arena_free(&s.task.arena);
}

void control_aftn_cases(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    /* The empty filter shows the gateway that this release does not drop the parameter. */
    if (!admin_query_text(query, "filter"))
        json_object_set_new(query->params, "filter", json_string(""));
    relay_search(ctx, "cases", case_fields, query, reply);
}

void control_aftn_case_fields(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    search_answer_fields(case_fields, reply);
}

void control_aftn_case(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    relay(ctx, "case", query, reply);
}

void control_aftn_entry(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    relay(ctx, "entry", query, reply);
}

void control_aftn_recall(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    if (!admin_query_text(query, "key"))
        admin_reply_error(reply, X4_EINVAL, "key: missing");
    else if (is_from_gateway(reply))
        relay(ctx, "recall", query, reply);
}

void control_aftn_journal(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    relay_search(ctx, "journal", journal_fields, query, reply);
}

void control_aftn_export(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    relay_search(ctx, "export", journal_fields, query, reply);
}

void control_aftn_fields(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    search_answer_fields(journal_fields, reply);
}

void control_aftn_order(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    relay(ctx, "order", query, reply);
}

void control_aftn_preview(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    relay(ctx, "preview", query, reply);
}
