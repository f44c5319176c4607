/* SPDX-License-Identifier: Apache-2.0 */
/* Receives the status reports (observations) of the companion services, keeps the latest report of
 * each, and detects configured services that are not reporting.
 *
 * A report remains valid until the service sends a new one. It is therefore also saved in a note (a
 * key-value record in the store), so that it survives a restart of x400d and reaches the other
 * nodes. */
#include "management/gateways/known.h"

#include "api/spec/rights.h"
#include "base/limits.h"
#include "base/service_fault.h"
#include "base/units.h"
#include "conf/directory/index/drop_mailbox.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/typed_address.h"
#include "management/common/handlers.h"
#include "management/common/working_time.h"
#include "mta/core/clock.h"
#include "mta/core/notes.h"
#include "store/database.h"

#include <stdio.h>

enum {
    FIRST_REPORT_S = 35, /* A running service sends its first report within this time. */
    VALID_MAX_S = 7 * 24 * 3600,
    REFRESH_MS = 5 * SECOND_MS,
    FOLDERS_MAX = 64, /* maximum length of the "folders" member, in octets */
    AGENT_FAULTS_MAX = 256,
    AGENT_OBSERVATION_MAX = 256 * KIB,
};

/* These names are stored. */
static const char *const topics[HEARD_KINDS] = {
    [HEARD_FAULTS] = "gateway-trouble",       [HEARD_AGENTS] = "drop-folders",
    [HEARD_GATEWAYS] = "gateway-observation", [HEARD_DISMISSALS] = "gateway-dismissal",
    [HEARD_INSTANCES] = "service-instance",   [HEARD_CONSOLES] = "console-observation"};

static int64_t wall_ms(const struct gateways *all)
{
    return mta_wall(control_mta(all->task.c));
}

/* ---- latest reports -------------------------------------------------------------------------- */

/* Does not wait for the commit, because the services must keep working when the store is full. */
void observations_set(struct gateways *all, enum heard_kind kind, const char *key, json_t *report)
{
    struct mta *mta = control_mta(all->task.c);
    struct store_txn *txn = store_begin(mta_store(mta));

    if (txn && report)
        mta_note_put(txn, slice_str(topics[kind]), slice_str(key), INT64_MAX, json_incref(report));
    else if (txn)
        store_delete_note(txn, slice_str(topics[kind]), slice_str(key));
    if (txn)
        store_commit(&txn, NULL, NULL);
    if (report)
        json_object_set(all->heard[kind], key, report);
    else
        json_object_del(all->heard[kind], key);
}

void observations_update(struct gateways *all, enum heard_kind kind, const char *key,
                         json_t *report, json_t *gist)
{
    const json_t *last = json_object_get(all->heard[kind], key);
    const bool is_same = json_equal(gist, json_object_get(last, "gist"));

    json_object_set_new(report, "gist", gist);
    json_object_set_new(report, "heard-ms", json_integer(wall_ms(all)));
    if (report && !is_same)
        observations_set(all, kind, key, report);
    json_object_set_new(all->heard[kind], key, report);
}

/* A report that was received while the clock was ahead counts as the oldest, or it would hide all
 * later reports. */
static int64_t time_heard(const struct gateways *all, const json_t *report)
{
    const int64_t heard_ms = x4_json_int(report, "heard-ms");

    return mta_clock_is_far_ahead(control_mta(all->task.c), heard_ms) ? 0 : heard_ms;
}

static bool is_newer(const struct gateways *all, const json_t *report, const json_t *than)
{
    return !than || time_heard(all, report) > time_heard(all, than);
}

/* Returns true if the next report is overdue. This node's downtime is excluded, because no report
 * could reach it then, and so is a jump of the clock. */
bool observation_is_overdue(const struct gateways *all, const json_t *report)
{
    const int64_t heard_ms = time_heard(all, report) + x4_json_int(report, "expected-ms");
    const int64_t steady_ms = mta_clock_steady_since(control_mta(all->task.c));
    const int64_t since_ms = heard_ms > steady_ms ? heard_ms : steady_ms;

    return x4_json_flag(report, "missed") ||
           wall_ms(all) >= since_ms + x4_json_int(report, "valid-s") * SECOND_MS;
}

/* The "missed" flag is stored, so that restarting x400d does not reset the service's timeout. */
void observations_mark_if_overdue(struct gateways *all, enum heard_kind kind, const char *key,
                                  json_t *report)
{
    if (x4_json_flag(report, "missed") || !observation_is_overdue(all, report))
        return;
    if (json_object_set_new(report, "missed", json_true()) == 0)
        observations_set(all, kind, key, report);
}

static int read_notes(struct store *reader, void *ctx)
{
    struct gateways *all = ctx;
    int error = X4_OK;

    for (size_t i = 0; !error && i < HEARD_SHARED; i++)
        error = mta_notes_read(reader, topics[i], all->fetched[i]);
    return error;
}

static void adopt_newer(struct gateways *all, enum heard_kind kind, json_t *reports)
{
    JSON_FOR_MEMBER(key, report, reports) {
        if (is_newer(all, report, json_object_get(all->heard[kind], key)))
            json_object_set(all->heard[kind], key, report);
    }
}

static void adopt_notes(void *ctx, int result)
{
    struct gateways *all = ctx;

    if (!result)
        all->fetched_ms = all->fetching_ms;
    for (enum heard_kind i = 0; i < HEARD_SHARED; i++) {
        if (!result)
            adopt_newer(all, i, all->fetched[i]);
        json_object_clear(all->fetched[i]);
    }
}

void observations_refresh(struct gateways *all)
{
    if (!all->task.c->cluster_view || all->task.is_reading ||
        control_now(all->task.c) < all->refresh_at)
        return;
    all->refresh_at = control_now(all->task.c) + REFRESH_MS;
    all->fetching_ms = wall_ms(all);
    task_try_read(all, read_notes, adopt_notes);
}

void observations_load(struct gateways *all)
{
    for (size_t i = 0; i < HEARD_KINDS; i++) {
        all->heard[i] = json_object();
        all->fetched[i] = json_object();
        mta_notes_read(control_store(all->task.c), topics[i], all->heard[i]);
    }
}

/* ---- agents, which serve a mailbox ----------------------------------------------------------- */

/* Returns {mailbox DN: latest report}, and deletes all other agent reports. Reports are matched by
 * the mailbox's address, which is not affected by a rename. */
static json_t *by_mailbox(struct gateways *all)
{
    const struct directory *directory = mta_directory(control_mta(all->task.c));
    json_t *last = json_object();
    json_t *report;
    const char *key;
    void *next;

    for (int pass = 0; last && pass < 2; pass++) {
        json_object_foreach_safe(all->heard[HEARD_AGENTS], next, key, report)
        {
            const struct conf_object *o =
                conf_recipient_at(directory, x4_json_text(report, "address"));
            const char *dn = o && conf_served_by(o) ? o->dn : NULL;

            if (dn && is_newer(all, report, json_object_get(last, dn)))
                json_object_set(last, dn, report);
            else if (pass && json_object_get(last, dn) != report)
                observations_set(all, HEARD_AGENTS, key, NULL);
            else if (pass)
                observations_mark_if_overdue(all, HEARD_AGENTS, key, report);
        }
    }
    return last;
}

json_t *programs_agents(struct control *c)
{
    const struct directory *directory = mta_directory(c->p.mta);
    const struct conf_object *site = directory_above(directory, mta_server(c->p.mta), CONF_SITE);
    struct gateways *all = c->gateways;
    json_t *last = all ? by_mailbox(all) : NULL;
    json_t *list = json_array();

    for (const struct conf_object *o = NULL; last && (o = conf_next_served(directory, o));) {
        json_t *row = json_copy(json_object_get(last, o->dn));

        observations_refresh(all);
        if (!row && o->class_->id == CONF_MAILBOX && conf_dn_is_below(o->dn, site->dn))
            json_object_set_new(all->heard[HEARD_AGENTS], o->dn,
                                json_pack("{s:s, s:I, s:i}", "address", conf_recipient_address(o),
                                          "expected-ms", (json_int_t)wall_ms(all), "valid-s",
                                          FIRST_REPORT_S));
        json_object_update_new(row,
                               json_pack("{s:s, s:s, s:s}", "object", o->dn, "program",
                                         conf_served_by(o)->name, "unit", conf_served_by(o)->unit));
        json_array_append_new(list, row);
    }
    json_decref(last);
    return list;
}

/* NULL after an error reply. */
static const struct conf_object *find_mailbox(struct gateways *all, const char *name,
                                              struct admin_reply *reply)
{
    const struct directory *directory = mta_directory(control_mta(all->task.c));
    struct conf_meant meant = {.recipient = directory_find(directory, name)};
    struct arena arena;
    struct buf why;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    if (!meant.recipient)
        meant.recipient = conf_drop_mailbox_at(directory, name);
    if (!meant.recipient &&
        conf_meant_address(directory, (struct conf_typed){name, ADDRESS_ORIGINATOR}, &arena, &meant,
                           &why))
        meant = (struct conf_meant){.recipient = NULL};
    if (!meant.recipient && meant.address)
        meant.recipient = conf_drop_mailbox_at(directory, meant.address);
    buf_free(&why);
    arena_free(&arena);
    if (conf_is_drop_mailbox(meant.recipient))
        return meant.recipient;
    admin_reply_error(reply, X4_ENOTFOUND,
                      "mailbox %s does not exist or does not have drop-folders=true", name);
    return NULL;
}

/* A starting agent has not detected all its faults yet. */
static void keep_previous_faults(json_t *report, const json_t *last)
{
    json_t *faults = json_object_get(report, "faults");

    JSON_FOR(json, json_object_get(last, "faults")) {
        const struct service_fault fault = service_fault_from_json(json);

        if (json_array_size(faults) < AGENT_FAULTS_MAX && !service_faults_find(faults, &fault))
            json_array_append(faults, json);
    }
}

/* Records an agent's report. If another agent serves the mailbox, sends an error reply and returns
 * false, because mail would be split between the agents and partly duplicated. The identifier of
 * the folders is all that release 0.8 has stored, but a copy has the same one. */
static bool accept_agent_report(struct gateways *all, const struct conf_object *mailbox,
                                json_t *report, struct admin_reply *reply)
{
    json_t *current = by_mailbox(all);
    const json_t *last = json_object_get(current, mailbox->dn);
    const char *folders = x4_json_text_or(report, "folders", "");
    const bool is_free = strcmp(x4_json_text_or(last, "folders", folders), folders) == 0 ||
                         observation_is_overdue(all, last);
    const struct instance_report instance = {mailbox, json_object_get(report, "instance"),
                                             x4_json_int(report, "valid-s"), !is_free};

    if (instance.instance && !instance_admit(all, &instance, reply)) {
        json_decref(current);
        return false;
    }
    json_object_set_new(report, "address", json_string(conf_recipient_address(mailbox)));
    json_object_set_new(report, "synchronous",
                        json_boolean(store_has_condition(control_store(all->task.c),
                                                         DATABASE_SYNCHRONOUS, NULL, 0)));
    if (x4_json_flag(report, "starting"))
        keep_previous_faults(report, last);
    if (is_free)
        observations_update(all, HEARD_AGENTS, folders, json_deep_copy(report), NULL);
    else
        admin_reply_error(
            reply, X4_EEXIST,
            "mailbox %s is already served by another x400drop with different folders; "
            "if those folders or their records are gone, the mailbox becomes available "
            "when their next status report is overdue",
            conf_dn_leaf(mailbox->dn));
    json_decref(current);
    return is_free;
}

static bool parse_agent_report(json_t *body, const char **mailbox, const char **folders,
                               json_int_t *valid_s)
{
    const json_t *faults = json_object_get(body, "faults");

    if (json_unpack(body, "{s:s, s?s, s?I}", "drop-mailbox", mailbox, "folders", folders, "valid-s",
                    valid_s))
        return false;
    if (json_object_get(body, "expected-ms")) /* This member is reserved for x400d. */
        return false;
    if (faults && (!json_is_array(faults) || json_array_size(faults) > AGENT_FAULTS_MAX))
        return false;
    if (*valid_s < 0 || *valid_s > VALID_MAX_S)
        return false;
    if (slice_str(*folders).len > FOLDERS_MAX)
        return false;
    if (!instance_is_valid(json_object_get(body, "instance")))
        return false;
    return json_dumpb(body, NULL, 0, JSON_COMPACT) <= AGENT_OBSERVATION_MAX;
}

/* Returns NULL if every day counts for this mailbox. */
static const char *working_days_of(const struct mta *mta, const struct conf_object *mailbox)
{
    if (!control_working_days(mta_directory(mta), mta_server(mta), mailbox).days_off)
        return NULL;
    return conf_str(mta_server(mta), "working-days");
}

/* Returns the API type LastDropReport, or NULL. Restored drop folders learn from it how long their
 * predecessor went on fetching mail. */
static json_t *last_report_json(struct gateways *all, const char *mailbox)
{
    json_t *current = by_mailbox(all);
    const json_t *last = json_object_get(current, mailbox);
    json_t *json = NULL;

    if (x4_json_text(last, "folders"))
        json = json_pack("{s:s, s:I, s:b, s:b}", "folders", x4_json_text(last, "folders"),
                         "heard-ms", (json_int_t)x4_json_int(last, "heard-ms"), "stopped",
                         x4_json_int(last, "valid-s") == 0, "synchronous",
                         x4_json_flag(last, "synchronous"));
    json_decref(current);
    return json;
}

/* A request that names no folders. It is answered from the store, because this node's copy of the
 * reports to other nodes can be half a minute old. */
struct agent_question {
    struct task task;
    json_t *reports;
};

static int read_agent_reports(struct store *reader, void *question)
{
    return mta_notes_read(reader, topics[HEARD_AGENTS],
                          ((struct agent_question *)question)->reports);
}

/* After a failed read the answer has no last report, so that x400drop assumes the worst. */
static void answer_agent_question(void *question, int result)
{
    struct agent_question *q = question;
    struct gateways *all = q->task.c->gateways;
    json_t *answer = q->task.answer;

    if (!result && all) {
        adopt_newer(all, HEARD_AGENTS, q->reports);
        json_object_set_new(answer, "last-report",
                            last_report_json(all, x4_json_text_or(answer, "mailbox", "")));
    }
    task_finish(q, X4_OK);
}

/* Takes ownership of the answer. */
static void answer_from_store(struct control *c, struct admin_reply *reply, json_t *answer)
{
    struct agent_question *q = task_new(c, reply, sizeof(*q), NULL);

    if (!q) {
        json_decref(answer);
        return;
    }
    q->task.answer = answer;
    q->reports = task_keep(q, json_object());
    task_try_read(q, read_agent_reports, answer_agent_question);
}

static void receive_agent_report(struct gateways *all, json_t *body, struct admin_reply *reply)
{
    const char *name;
    const char *folders = NULL;
    const struct conf_object *mailbox;
    json_int_t valid_s = 0;
    json_t *answer;

    if (!(admin_reply_rights(reply) & (API_DROP | API_CONFIGURE))) {
        admin_reply_error(reply, X4_EDENIED,
                          "permission denied: only x400drop may make this request");
        return;
    }
    if (!parse_agent_report(body, &name, &folders, &valid_s)) {
        admin_reply_error(reply, X4_EINVAL,
                          "invalid request: expected drop-mailbox, folders, instance, valid-s, "
                          "faults, stuck and look");
        return;
    }
    mailbox = find_mailbox(all, name, reply);
    if (!mailbox)
        return;
    if (folders && !accept_agent_report(all, mailbox, body, reply))
        return;
    answer = json_pack("{s:I, s:s, s:s, s:O*, s:O*, s:s*}", "valid-s", valid_s, "mailbox",
                       mailbox->dn, "address", conf_recipient_address(mailbox), "lost-span",
                       all->task.c->lost_span, "last-loss", all->task.c->last_loss, "working-days",
                       working_days_of(control_mta(all->task.c), mailbox));
    if (!folders && all->task.c->cluster_view) {
        answer_from_store(all->task.c, reply, answer);
        return;
    }
    json_object_set_new(answer, "last-report", last_report_json(all, mailbox->dn));
    admin_reply_json(reply, answer);
}

/* ---- gateways and requests ------------------------------------------------------------------- */

static json_t *last_channel(const struct gateways *all, const struct known_gateway *k)
{
    return json_object_get(
        json_object_get(json_object_get(all->heard[HEARD_GATEWAYS], k->dn), "told"), "channel");
}

bool gateways_awaits_cases(struct control *c, const char *dn)
{
    const struct known_gateway *k = gateways_current(c) ? gateway_find(c->gateways, dn) : NULL;

    return k && !last_channel(c->gateways, k);
}

void programs_dismiss(struct control *c, const char *gateway, const char *object)
{
    const struct known_gateway *k = gateway_find(c->gateways, gateway);

    if (k && is_reporting(k->best))
        observations_update(c->gateways, HEARD_DISMISSALS, k->dn,
                            json_pack("{s:s}", "object", object ? object : FAULT_OF_OTHER_SIDE),
                            NULL);
    else if (k)
        observations_update(c->gateways, HEARD_GATEWAYS, k->dn,
                            json_pack("{s:b, s:{s:O*}}", "dismissed", true, "told", "channel",
                                      last_channel(c->gateways, k)),
                            NULL);
    else if (!gateway)
        consoles_mark_replaced(c->gateways, true);
}

void control_observe(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct gateways *all = gateways_current(ctx);

    if (!all)
        admin_reply_error(reply, X4_EBUSY, "the MTA is starting");
    else if (json_object_get(query->body, "drop-mailbox") || admin_reply_rights(reply) == API_DROP)
        receive_agent_report(all, query->body, reply);
    else if (json_object_get(query->body, "gateway"))
        gateway_receive_report(all, query->body, reply);
    else
        console_receive_report(all, query->body, reply);
}
