/* SPDX-License-Identifier: Apache-2.0 */
/* Polls x400d for the operators' requests, and answers them one after the other. Each poll also
 * tells the state of the channel. management/gateways/relay.c is the other end. */
#include "prog/x400aftn/position/position.h"

#include "api/client/client.h"
#include "conf/directory/index/aftn.h"
#include "gateway/core/connection.h"
#include "gateway/settings/in_force.h"
#include "prog/x400aftn/passage/siblings.h"
#include "prog/x400aftn/position/in_doubt.h"
#include "prog/x400aftn/position/request.h"
#include "prog/x400aftn/position/unreported.h"

enum { ALARMS_TOLD = 16 };
enum { PATIENCE_S = 5, RETRY_MS = 500, HTTP_OK = 200, HTTP_FORBIDDEN = 403 };

/* ---- cases and entries ----------------------------------------------------------------------- */

static json_t *listed_case(const struct gateway *g, int64_t id)
{
    struct position_case c;
    struct arena arena;
    struct entry e;
    json_t *row;

    arena_init(&arena, POSITION_ARENA);
    row = case_get(g, id, &arena, &c) ? NULL : case_json(&c);
    if (row && !case_get_entry(g, &c, &arena, &e))
        json_object_set_new(row, "message", entry_json(&e, false));
    arena_free(&arena);
    return row;
}

/* Scripts close or resend in bulk when "alike" is not zero. Neither is allowed for distress
 * messages, so their number has a member of its own. */
static void add_alike_counts(struct request *r, const struct position_case *c)
{
    const json_int_t count = (json_int_t)action_count_alike(r, c);

    json_object_set_new(r->answer, "alike", json_integer(c->is_distress ? 0 : count));
    if (c->is_distress)
        json_object_set_new(r->answer, "alike-alarms", json_integer(count));
}

static int answer_case(struct request *r)
{
    const char *dn = r->settings->object->dn, *end_of_site = strstr(dn, "/cn=");
    struct topic t;
    const int error = topic_of_case(r, r->id, &t);

    if (error)
        return error;
    r->answer = in_doubt_case_json(r->g, &t.c);
    actions_describe(r, &t, r->answer);
    add_alike_counts(r, &t.c);
    if (t.entry.kept.serial)
        json_object_set_new(r->answer, "message", entry_json(&t.entry, r->sees_contents));
    if (t.subject.kept.serial)
        json_object_set_new(r->answer, "subject", entry_json(&t.subject, r->sees_contents));
    if (end_of_site && t.c.address && !t.c.closed_ms &&
        (case_kind_of(&t.c)->offers & OFFER_ADD_USER))
        json_object_set_new(r->answer, "user-row",
                            json_sprintf("%.*s/cn=Configuration/cn=AFTN Users/cn=%s",
                                         (int)(end_of_site - dn), dn, t.c.address));
    return X4_OK;
}

static int answer_entry(struct request *r)
{
    struct topic t;
    const int error = topic_of_entry(r, r->id, &t);

    if (error)
        return error;
    r->answer = entry_json(&t.entry, r->sees_contents);
    actions_describe(r, &t, r->answer);
    return json_object_update_new(r->answer, json_pack("{s:o, s:o}", "related",
                                                       entries_related(r->g, &t.entry), "cases",
                                                       cases_of_entry(r->g, r->id)))
               ? X4_EIO
               : X4_OK;
}

static int answer_recall(struct request *r)
{
    return siblings_answer(r->g, x4_json_text_or(r->params, "key", ""), &r->arena, &r->answer);
}

static const char *refusal_of(int error)
{
    switch (error) {
    case X4_EINVAL: return "invalid";
    case X4_ENOTFOUND: return "not-found";
    case X4_ESTATE: return "state";
    case X4_EDENIED: return "denied";
    case X4_ETIMEOUT: return "in-doubt";
    default: return "busy";
    }
}

/* Returns the AftnAnswer to an AftnRequest. */
static json_t *answer_to(const struct gateway *g, const struct settings *s, const json_t *asked)
{
    static const struct {
        const char *what;
        request_fn *answer;
    } handlers[] = {{"cases", answer_cases},     {"case", answer_case},
                    {"journal", answer_journal}, {"entry", answer_entry},
                    {"export", answer_export},   {"order", answer_command},
                    {"recall", answer_recall},   {"preview", answer_preview}};
    struct request r = {g,
                        s->derived,
                        x4_json_int(asked, "id"),
                        json_object_get(asked, "params"),
                        json_object_get(asked, json_object_get(asked, "draft") ? "draft" : "body"),
                        x4_json_text_or(asked, "user", ""),
                        x4_json_flag(asked, "contents")};
    json_t *serial = json_object_get(asked, "serial"), *message;
    int error = X4_EUNSUPP;

    arena_init(&r.arena, POSITION_ARENA);
    for (size_t i = 0; i < sizeof(handlers) / sizeof(*handlers); i++) {
        if (x4_json_text_is(asked, "what", handlers[i].what))
            error = handlers[i].answer(&r);
    }
    arena_free(&r.arena);
    if (!error)
        return json_pack("{s:O, s:o}", "serial", serial, "body", r.answer);
    json_decref(r.answer);
    if (!*r.why.text)
        why_set(&r.why, error, "gateway error: %s", x4_strerror(error));
    message = json_string(r.why.text);
    return json_pack("{s:O, s:s, s:o}", "serial", serial, "refusal", refusal_of(error), "message",
                     message ? message : position_text_json(slice_str(r.why.text)));
}

/* ---- the channel ----------------------------------------------------------------------------- */

static json_t *circuit_json(const struct aftn_procedure *p, bool is_in)
{
    const struct aftn_series *series = is_in ? &p->in : &p->out;
    struct aftn_id id =
        is_in ? aftn_procedure_id_in(p, series->next) : aftn_procedure_id_out(p, series->next);
    json_t *circuit = json_object();
    char text[AFTN_ID_TEXT];

    json_object_set_new(circuit, "next", position_text_json(slice_str(aftn_id_print(id, text))));
    id.number = series->last;
    if (series->last_ms)
        json_object_set_new(circuit, "last",
                            position_text_json(slice_str(aftn_id_print(id, text))));
    if (is_in && p->check_received_ms)
        json_object_set_new(circuit, "check-ms", json_integer(p->check_received_ms));
    return circuit;
}

static json_t *oldest_open(const struct station *station)
{
    const int64_t untaken = channel_oldest_untaken(station->channel);
    struct journal *journal = station->journal;
    int64_t serial = untaken ? untaken : journal_oldest_unconfirmed(journal);
    struct queue_entry queued;
    struct journal_entry e;
    json_t *oldest = NULL;
    struct arena arena;

    arena_init(&arena, POSITION_ARENA);
    if (journal_peek(journal, JOURNAL_MTA, &arena, &queued) == X4_OK && queued.serial) {
        if (!serial || queued.serial < serial)
            serial = queued.serial;
    }
    if (serial && !journal_get(journal, serial, &arena, &e))
        oldest = json_pack("{s:o, s:I}", "entry", position_id_json(serial), "time-ms",
                           (json_int_t)e.time_ms);
    arena_free(&arena);
    return oldest;
}

/* With this x400d knows which of its own alarms a case stands for. Returns NULL if no alarm is
 * about distress. An announced case stands for none, because the alert that it has raised already
 * must stay. */
static json_t *distress_cases(const struct gateway *g, const struct case_page *first)
{
    json_t *by_message = NULL;
    struct position_case c;
    struct arena arena;
    struct entry e;

    arena_init(&arena, POSITION_ARENA);
    for (size_t i = 0;
         i < first->count && !case_get(g, first->ids[i], &arena, &c) && case_is_critical(&c); i++) {
        by_message = by_message ? by_message : json_object();
        if (announcement_of(g, &c, &arena))
            continue;
        if (strcmp(c.kind, "distress") == 0 && !case_get_entry(g, &c, &arena, &e) &&
            e.kept.mts_id.len)
            json_object_set_new(by_message, arena_str(&arena, e.kept.mts_id),
                                position_id_json(c.id));
    }
    arena_free(&arena);
    return by_message;
}

static void describe_cases(const struct gateway *g, json_t *channel)
{
    struct case_page first = {.limit = ALARMS_TOLD};
    struct case_counts counts;
    json_t *c = NULL;
    int64_t unannounced = 0;
    int error = cases_count(g, &counts);

    if (!error && counts.alarms)
        error = cases_list(g, false, &first);
    if (!error && first.count) {
        unannounced = first_unannounced_alarm(g);
        c = listed_case(g, unannounced ? unannounced : first.ids[0]);
    }
    json_object_set_new(channel, "cases", json_integer(counts.open));
    json_object_set_new(channel, "alarms", json_integer(counts.alarms));
    json_object_set_new(channel, "held-distress", json_integer(counts.held));
    if (counts.alarms && cases_are_caused_by_circuit(g, true))
        json_object_set_new(channel, "only-circuit-alarms", json_true());
    if (counts.open > counts.alarms && cases_are_caused_by_circuit(g, false))
        json_object_set_new(channel, "only-circuit-cases", json_true());
    if (c)
        json_object_set_new(
            channel, "alarm",
            json_pack("{s:O, s:O, s:O, s:O*, s:o*}", "case", json_object_get(c, "case"), "title",
                      json_object_get(c, "title"), "time-ms", json_object_get(c, "time-ms"),
                      "origin", json_object_get(json_object_get(c, "message"), "origin"),
                      "distress", distress_cases(g, &first)));
    if (c && !unannounced)
        json_object_set_new(json_object_get(channel, "alarm"), "announced", json_true());
    json_decref(c);
}

static const char *problem_of(struct channel *c, const struct channel_status *status,
                              const struct journal_head *head)
{
    const char *impairment = channel_impairment(c);

    if (head->is_closed)
        return "";
    if (!status->is_up)
        return status->problem.text;
    if (channel_blockage(c, status))
        return channel_blockage(c, status);
    return impairment ? impairment : "";
}

/* Returns the API's type AftnChannel. */
static json_t *describe_channel(const struct gateway *g, const struct amhs_settings *s)
{
    const struct channel_status status = channel_status(station_of(g)->channel);
    const struct journal_head head = journal_head(station_of(g)->journal);
    const struct conf_object *edition = conf_aftn_edition(s->directory, clock_wall_ms()).object;
    const bool is_blocked = channel_blockage(station_of(g)->channel, &status) != NULL;
    const char *state = status.is_up && !is_blocked ? "up" : "down";
    json_t *channel =
        json_pack("{s:s, s:o*, s:s, s:s, s:o, s:o, s:o*, s:s*}", "state",
                  head.is_closed ? "closed" : state, "problem",
                  position_text_json(slice_str(problem_of(station_of(g)->channel, &status, &head))),
                  "address", conf_str(s->object, "aftn-address"), "centre",
                  conf_str(&g->node, "centre-address"), "in", circuit_json(&head.procedure, true),
                  "out", circuit_json(&head.procedure, false), "oldest-open",
                  oldest_open(station_of(g)), "tables", edition ? conf_dn_leaf(edition->dn) : NULL);

    json_object_set_new(channel, "own-waiting", json_integer(journal_aftn_backlog(&head)));
    describe_cases(g, channel);
    return channel;
}

/* ---- polling --------------------------------------------------------------------------------- */

/* Sends *answer to x400d, and replaces it with the answer to the next request, or NULL. Returns the
 * HTTP status. An answer that cannot be sent is dropped, because x400d reports the failure to its
 * client. */
static unsigned poll_once(const struct gateway *g, struct api_connection *connection,
                          const struct settings *s, json_t **answer)
{
    const struct api_request request = {
        "POST",
        "/v1/aftn/poll",
        .parameters = {{"gateway", s->object}},
        .json =
            json_pack("{s:o, s:o*}", "channel", describe_channel(g, s->derived), "answer", *answer),
        .socket = conf_str(&g->node, "control"),
        .connection = connection,
        .patience_s = PATIENCE_S};
    struct api_result result;
    json_t *got = api_json(&request, &result);

    if (result.status == HTTP_FORBIDDEN)
        GATEWAY_EVENT(g, EVENT_AFTN_POSITION_FAILED, EV_STR("what", "receive operator commands"),
                      EV_STR("detail", result.why));
    *answer =
        json_object_get(got, "request") ? answer_to(g, s, json_object_get(got, "request")) : NULL;
    json_decref(got);
    return result.status;
}

void position_keep_answering(const struct gateway *g)
{
    struct api_connection *connection = g->api ? api_connection_new() : NULL;
    json_t *answer = NULL;
    struct in_doubt_review review = {.due_at = 0};
    int64_t next_at = 0;
    bool was_heard = false;

    while (connection && connection_is_quiet(g->stop, next_at)) {
        struct why why;
        struct settings *s = in_force_get(g, &why);
        struct unreported alarms;
        unsigned status;

        in_doubt_review(g, &review);
        unreported_find(g, &alarms);
        status = s ? poll_once(g, connection, s, &answer) : 0;
        settings_unref(&s);
        if (status == HTTP_OK)
            unreported_forget(g, &alarms);
        else
            unreported_announce(g, &alarms);
        if (status == HTTP_OK && !was_heard)
            announcements_verify(g);
        was_heard = status == HTTP_OK;
        next_at =
            status == HTTP_OK ? 0 : clock_ms() + (status == HTTP_FORBIDDEN ? MINUTE_MS : RETRY_MS);
    }
    json_decref(answer);
    api_connection_free(&connection);
}
