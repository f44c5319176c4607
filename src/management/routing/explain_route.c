/* SPDX-License-Identifier: Apache-2.0 */
/* Implements /v1/route, which explains how a message to an address would be routed, including every
 * candidate connector and every redirection. No message is sent. */
#include "base/error.h"
#include "conf/directory/rules/rules.h"
#include "ipm/types/ats.h"
#include "management/common/forecast_text.h"
#include "management/common/handlers.h"
#include "management/gateways/gateways.h"
#include "management/routing/gateway_entry.h"
#include "management/routing/routing.h"
#include "mta/config/lists.h"
#include "mta/forecast/resolve.h"

static json_t *explained_json(const struct mta_route_explained *e)
{
    json_t *list = json_array();

    for (size_t i = 0; i < e->count; i++) {
        const struct mta_candidate *c = &e->candidate[i];

        json_array_append_new(
            list, json_pack("{s:s, s:s, s:i, s:b, s:b, s:s*, s:s, s:s*, s:s*, s:o*}", "connector",
                            c->connector, "space", c->space ? c->space : "", "cost", c->cost,
                            "matched", c->matched, "usable", c->usable, "attribute",
                            *c->attribute ? c->attribute : NULL, "why", c->why ? c->why : "",
                            "passed-over", c->passed_over, "routed-by", c->routed_by, "backup",
                            c->is_backup ? json_true() : NULL));
    }
    return list;
}

/* Says what happens to the mail if the chosen connector fails. Returns NULL if none was chosen. */
static json_t *outage_json(const struct mta_route_explained *e)
{
    const char *chosen;
    struct buf backups;
    json_t *text = NULL;

    if (e->no_route || e->list || e->chosen < 0 || !e->has_backups_marked)
        return NULL;
    chosen = conf_dn_leaf(e->candidate[e->chosen].connector);
    buf_init(&backups, (size_t)MTA_CANDIDATES * CONF_DN_MAX);
    for (const struct mta_candidate *c = e->candidate; c < e->candidate + e->count; c++) {
        if (c->is_backup)
            buf_printf(&backups, "%s%s", backups.len ? " or " : "", conf_dn_leaf(c->connector));
    }
    if (backups.len && buf_cstr(&backups))
        text = json_sprintf("If the connector %s fails, mail is diverted through %s%s", chosen,
                            buf_cstr(&backups),
                            e->working_backup ? "" : " once that route works again");
    else if (!backups.error)
        text = json_sprintf("If the connector %s fails, mail remains queued", chosen);
    buf_free(&backups);
    return text;
}

/* Returns NULL if there are none. */
static json_t *redirections_json(const struct mta_route_resolved *f)
{
    json_t *list = f->count ? json_array() : NULL;

    for (size_t i = 0; i < f->count; i++)
        json_array_append_new(
            list, json_pack("{s:s, s:s, s:o}", "mailbox", f->redirection[i].mailbox, "why",
                            f->redirection[i].why, "to", control_address(&f->redirection[i].to)));
    return list;
}

/* Lists either the rules that would apply or those that might. Returns NULL if there are none. */
static json_t *rules_json(const struct mta_route_resolved *f, bool uncertain)
{
    json_t *list = NULL;

    for (size_t i = 0; i < f->rule_count; i++) {
        if (f->rules[i].is_uncertain != uncertain)
            continue;
        if (!list)
            list = json_array();
        json_array_append_new(list, control_describe_rule(f->rules[i].rule->object));
    }
    return list;
}

/* x400gw refuses mail if the answer has the member "unknown" or "obstacle". It must accept mail
 * that a rule may yet redirect. */
static bool may_be_redirected(const struct mta_route_resolved *f)
{
    for (size_t i = 0; i < f->rule_count; i++) {
        if (f->rules[i].is_uncertain && f->rules[i].rule->action == CONF_REDIRECT)
            return true;
    }
    return false;
}

static json_t *answer_json(const char *address, const struct or_address *parsed,
                           const struct mta_route_resolved *f)
{
    static const char *const obstacles[] = {[MTA_OBSTACLE_RESTRICTED] = "restricted",
                                            [MTA_OBSTACLE_DISABLED] = "disabled",
                                            [MTA_OBSTACLE_FULL] = "full",
                                            [MTA_OBSTACLE_LOOP] = "circle",
                                            [MTA_OBSTACLE_EMPTY_LIST] = "empty-list",
                                            [MTA_OBSTACLE_RELAY] = "relay-denied",
                                            [MTA_OBSTACLE_SIZE] = "restricted",
                                            [MTA_OBSTACLE_OTHER] = NULL};
    const struct mta_route_explained *e = &f->end.route;
    const char *local = e->list ? e->list : e->mailbox;
    const char *chosen = e->chosen >= 0 ? e->candidate[e->chosen].connector : local;
    const bool is_certain = !may_be_redirected(f);

    return json_pack(
        "{s:s, s:o, s:o, s:s?, s:s*, s:s*, s:s*, s:o*, s:s*, s:o*, s:s*, s:s*, s:o*, "
        "s:o*, s:o*}",
        "address", address, "normal-form", control_address(parsed), "candidates", explained_json(e),
        "chosen", e->no_route ? NULL : chosen, "mailbox", e->mailbox, "list", e->list, "no-route",
        e->no_route, "redirections", redirections_json(f), "default-recipient",
        f->end.default_recipient, "unknown", is_certain && e->is_unknown ? json_true() : NULL,
        "obstacle", is_certain ? obstacles[f->end.obstacle] : NULL, "copy-to", f->copy_to, "outage",
        outage_json(e), "rules", rules_json(f, false), "possible-rules", rules_json(f, true));
}

static json_t *prospect(const char *outcome, json_t *why)
{
    return json_pack("{s:s, s:o*}", "outcome", outcome, "why", why);
}

/* Says whether a message that arrived now would be passed on at once. Routing notices the failure
 * of a gateway only when it has mail for that gateway, so its own reports are consulted too. */
static json_t *prospect_json(struct control *c, const struct mta_route_resolved *f)
{
    const struct mta_route_explained *e = &f->end.route;
    const char *connector = e->chosen >= 0 ? e->candidate[e->chosen].connector : NULL;

    if (f->originator_refusal)
        return prospect("bounces", json_string("the originator is not among the originators of "
                                               "the inbound connector"));
    if (e->no_route)
        return prospect(f->end.default_recipient ? "redirected" : "bounces",
                        json_string(e->no_route));
    for (size_t i = 0; i < f->rule_count; i++) {
        const struct conf_rule *rule = f->rules[i].rule;

        if (!f->rules[i].is_uncertain && rule->action == CONF_HOLD)
            return prospect("waits", json_sprintf("the mail rule %s would hold it",
                                                  conf_dn_leaf(rule->object->dn)));
    }
    if (connector && (!e->is_sending || gateways_cannot_send(c, connector)))
        return prospect("waits",
                        json_sprintf("the connector %s is not working", conf_dn_leaf(connector)));
    return prospect("passes", NULL);
}

bool control_read_source(void *request, const struct admin_query *query, const char **out)
{
    struct task *task = request;
    const char *dn = admin_query_text(query, "source");
    const struct conf_object *o =
        dn ? directory_find(mta_directory(control_mta(task->c)), dn) : NULL;

    if (!dn)
        return true;
    if (!o || o->class_->id != CONF_CONNECTOR) {
        task_refuse(task, X4_ENOTFOUND, "source: connector %s does not exist", dn);
        return false;
    }
    *out = arena_str(&task->arena, slice_str(dn));
    if (!*out)
        task_refuse(task, X4_ENOMEM, "out of memory");
    return *out != NULL;
}

/* The request waits for the store if a mailbox on the way has a quota. */
struct route_request {
    struct task task;
    const char *address;
    struct or_name parsed;
    struct mts_envelope sent_as;
    struct mta_route_question question;
    struct mta_lookups lookups;
    bool wants_forecast;
};

static void clear(void *ctx)
{
    mta_lookups_free(&((struct route_request *)ctx)->lookups);
}

static void add_edition(const struct route_request *q, json_t *json)
{
    const struct conf_object *edition =
        conf_aftn_edition(mta_directory(q->lookups.mta), q->question.at_ms).object;

    if (q->question.at_ms)
        json_object_set_new(json, "edition", edition ? json_string(edition->dn) : json_null());
}

static int follow_mail(struct route_request *q, struct arena *arena,
                       struct mta_route_resolved *followed, struct mta_forecast *forecast)
{
    const int error = mta_route_resolve(&q->lookups, q->question, arena, followed);

    if (error || !q->wants_forecast)
        return error;
    return mta_forecast(&q->lookups, q->question, arena, forecast);
}

/* Mail that the gateway refuses meets no rule and no route. */
static int end_at_gateway(const struct route_request *q, const struct gateway_entry *entry,
                          struct arena *arena, struct mta_route_resolved *followed,
                          struct mta_forecast *forecast)
{
    *followed = (struct mta_route_resolved){
        .end.route = {.chosen = -1, .no_route = entry->refusal, .is_unknown = entry->is_unknown},
        .end.obstacle = entry->is_unknown ? MTA_NO_OBSTACLE : MTA_OBSTACLE_RESTRICTED};
    forecast->ends = arena_alloc(arena, sizeof(*forecast->ends));
    if (!forecast->ends)
        return X4_ENOMEM;
    *forecast->ends = (struct mta_forecast_end){
        .address = q->parsed.address, .why = entry->refusal, .is_direct = true};
    return X4_OK;
}

/* *out stays NULL if the store must be read first. */
static int try_answer(struct route_request *q, struct arena *arena, json_t **out)
{
    struct mta *mta = q->lookups.mta;
    struct mta_forecast forecast = {.limit = MTA_MEMBERS_AT_ONCE};
    struct mta_route_resolved followed;
    struct gateway_entry entry;
    int error = gateway_entry_check(mta, &q->question, q->address, arena, &entry);

    if (error)
        return error;
    error = entry.refusal ? end_at_gateway(q, &entry, arena, &followed, &forecast)
                          : follow_mail(q, arena, &followed, &forecast);
    if (error || mta_lookups_are_incomplete(&q->lookups))
        return error;
    *out = answer_json(q->address, &q->parsed.address, &followed);
    add_edition(q, *out);
    json_object_set_new(*out, "prospect", prospect_json(q->task.c, &followed));
    if (entry.refusal)
        json_object_set_new(*out, "refused-by-gateway", json_true());
    if (entry.caveat)
        json_object_set_new(*out, "caveat", json_string(entry.caveat));
    if (!followed.end.route.no_route && followed.end.route.chosen >= 0)
        json_object_set_new(*out, "sending", json_boolean(followed.end.route.is_sending));
    if (followed.originator_refusal)
        json_object_set_new(*out, "originator-refused", json_true());
    if (q->wants_forecast)
        json_object_set_new(*out, "forecast", forecast_json(mta_directory(mta), &forecast, arena));
    return *out ? X4_OK : X4_ENOMEM;
}

static void answer(void *route_request, int error)
{
    struct route_request *q = route_request;
    json_t *json = NULL;
    struct arena arena;

    mta_lookups_begin(&q->lookups);
    if (error) {
        control_reply_read_error(q->task.reply, error == X4_EBUSY ? X4_EAGAIN : error);
        task_free(q);
        return;
    }
    arena_init(&arena, MTA_FORECAST_ARENA);
    error = try_answer(q, &arena, &json);
    arena_free(&arena);
    if (error) {
        json_decref(json);
        task_refuse(q, X4_ENOMEM, "out of memory");
    } else if (json) {
        task_answer(q, json);
    } else {
        mta_lookups_fetch(&q->lookups, answer, q);
    }
}

/* With an originator and a size, the question then has everything that a mail rule can test. */
static void simulate_ats_message(struct route_request *q, const char *indicator)
{
    const enum ats_priority priority = ats_priority_find(slice_str(indicator));

    q->sent_as.priority = ats_priorities[priority].transfer;
    q->sent_as.content_type =
        (struct mts_content_type){.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P22};
    q->question.is_distress = priority == ATS_SS;
    q->question.is_fully_specified = q->question.sent_as && q->question.content_len;
}

void control_route(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct route_request *q = task_new(ctx, reply, sizeof(*q), clear);
    struct conf_typed to = {admin_query_text(query, "address"), ADDRESS_HEADING},
                      from = {admin_query_text(query, "originator"), ADDRESS_ORIGINATOR};
    int64_t at_ms = 0;

    if (!q)
        return;
    q->sent_as.priority = MTS_NORMAL;
    mta_lookups_init(&q->lookups, control_mta(ctx));
    if (admin_query_text(query, "at") && !control_read_edition_time(ctx, query, reply, &at_ms)) {
        task_free(q);
        return;
    }
    if (at_ms)
        to.tables = from.tables = conf_aftn_edition(mta_directory(q->lookups.mta), at_ms).tables;
    if (!control_read_name(q, "", to, &q->parsed) ||
        (from.text && !control_read_name(q, "originator: ", from, &q->sent_as.originator)))
        return;
    q->address = arena_str(&q->task.arena, slice_str(to.text));
    q->question = (struct mta_route_question){&q->parsed.address, NULL,
                                              (uint64_t)admin_query_int(query, "size", 0),
                                              from.text ? &q->sent_as : NULL};
    q->question.at_ms = at_ms;
    if (admin_query_text(query, "ats-priority"))
        simulate_ats_message(q, admin_query_text(query, "ats-priority"));
    q->wants_forecast = admin_query_flag(query, "forecast");
    if (!q->address)
        task_refuse(q, X4_ENOMEM, "out of memory");
    else if (control_read_source(q, query, &q->question.from))
        answer(q, X4_OK);
}
