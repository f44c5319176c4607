/* SPDX-License-Identifier: Apache-2.0 */
/* Applies a configuration change that was prepared on the API thread (prepare.c). The event loop
 * collects warnings about anything that the change would break or orphan, commits and activates the
 * change, and waits for the other nodes to activate it too. A dry run stops before the commit, and
 * shows which queued messages would be rerouted. Work that grows with the size of the change is
 * done in batches. */
#include "base/error.h"
#include "base/limits.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/common/printing.h"
#include "management/common/task.h"
#include "management/config/config.h"
#include "management/config/later_edits.h"
#include "management/config/older_peers.h"
#include "management/config/prepare.h"
#include "management/config/reload.h"
#include "management/gateways/releases.h"
#include "management/monitor/monitor.h"
#include "management/routing/routing.h"
#include "management/storage/removed_mailboxes.h"
#include "store/shared.h"
#include "store/totals.h"

#include <assert.h>
#include <stdio.h>

enum { NODES_WAIT_MS = 5000, NODES_POLL_MS = 50, RESPONSE_BLOCK_SIZE = 64 * 1024 };

enum { TOTALS_AT_ONCE = 64 };

struct change {
    struct task task;
    struct prepared *prepared;
    bool dry_run;
    bool if_no_impact, is_withheld;
    bool committing;
    bool strands_mail; /* A removed connector has queued mail. */
    bool abandoned;    /* Shutdown began while the store was being read. */
    /* Monotonic deadline for other nodes to activate the change, set once it is active here. */
    int64_t wait_until;
    struct conf_diff *changes; /* removed objects come first */
    json_t *warnings;          /* array of strings */
    json_t *left_behind;       /* the warnings about entries of removed mailboxes */
    json_t *impact;
    struct later_edits later_edits;
    json_t *stranded; /* names of removed connectors that have a queue */
    size_t checked;   /* how many of the changes have been checked for removals */
    struct store_total removed[TOTALS_AT_ONCE]; /* mailboxes whose entries are being counted */
    size_t removed_count;
    struct reroute_preview *preview;
    json_t *queued;       /* the result of the reroute preview */
    json_t *not_reverted; /* the changes that a revert could not undo */
    json_t *sheet;        /* the report of a CSV import */
    int64_t reverts;
    const struct conf_object *target; /* see struct admin_change */
    const char *comment;              /* lives as long as the reply */

    /* State for streaming the response. */
    struct buf beginning; /* the first part of the response, moved from prepared->answer */
    struct slice unsent;  /* the part of beginning that has not been sent */
    size_t list, at;      /* indexes of the current list and its next element */
    json_t *rest;         /* the JSON members that follow the lists */
};

static void drop_json(void *json)
{
    json_decref(json);
}

/* Frees the prepared data of this change, and allows the next change to start. */
static void release_change(struct change *ch)
{
    if (ch->task.c->changing == ch)
        ch->task.c->changing = NULL;
    task_free(ch->preview);
    if (ch->prepared)
        control_free_aside(ch->task.c, control_prepared_free, ch->prepared);
    control_free_aside(ch->task.c, conf_diff_unref, ch->changes);
    ch->changes = NULL;
    ch->preview = NULL;
    ch->prepared = NULL;
}

static void clear_change(void *ctx)
{
    struct change *ch = ctx;

    release_change(ch);
    later_edits_free(&ch->later_edits);
    buf_free(&ch->beginning);
    control_free_aside(ch->task.c, drop_json, ch->warnings);
    control_free_aside(ch->task.c, drop_json, ch->not_reverted);
}

static void refuse_change(struct change *ch, int error)
{
    task_refuse(ch, error, "%s", x4_strerror(error));
}

/* ---- the answer ------------------------------------------------------------------------------ */

/* The response is printed in batches, because each list can be as long as the directory. */
static bool print_next_batch(void *ctx, struct buf *out)
{
    static const char *const names[] = {"warnings", "not-reverted"};
    struct change *ch = ctx;
    const json_t *const lists[] = {ch->warnings, ch->not_reverted, NULL};
    const json_t *list = lists[ch->list];
    bool any = ch->at > 0;

    if (ch->unsent.len) {
        buf_slice(out, slice_sub(ch->unsent, 0, RESPONSE_BLOCK_SIZE));
        ch->unsent = slice_from(ch->unsent, RESPONSE_BLOCK_SIZE);
        return true;
    }
    if (!any)
        buf_printf(out, "],\"%s\":[", names[ch->list]);
    for (size_t n = 0; n < CONTROL_PRINTED_AT_ONCE && ch->at < json_array_size(list); n++, ch->at++)
        control_print(json_incref(json_array_get(list, ch->at)), &any, out);
    if (ch->at < json_array_size(list))
        return true;
    ch->at = 0;
    ch->list++;
    if (lists[ch->list])
        return true;
    control_print_rest(ch->rest, out);
    return false;
}

static json_int_t revision_in_force(const struct change *ch)
{
    return directory_revision(mta_directory(ch->task.c->p.mta));
}

/* Releases the change before sending the response, so that a slow client cannot delay the next
 * change. */
static void answer(struct change *ch)
{
    json_t *routing = impact_routing_json(ch->prepared->impact);
    json_t *previews = impact_rule_previews_json(ch->prepared->impact);
    json_t *impact = json_array_size(ch->impact) ? ch->impact : NULL;
    json_t *withheld = ch->is_withheld ? json_true() : NULL;

    ch->rest = task_keep(ch, json_pack("{s:I, s:O*, s:O*, s:o*}", "revision", revision_in_force(ch),
                                       "harms", impact, "queued", ch->dry_run ? ch->queued : NULL,
                                       "withheld", withheld));
    if (json_array_size(ch->left_behind))
        json_object_set(ch->rest, "left-behind", ch->left_behind);
    if (routing)
        json_object_set_new(ch->rest, "routing", routing);
    if (previews)
        json_object_set_new(ch->rest, "rule-previews", previews);
    if (ch->sheet)
        json_object_set(ch->rest, "sheet", ch->sheet);
    ch->beginning = ch->prepared->answer;
    ch->unsent = buf_view(&ch->beginning);
    buf_init(&ch->prepared->answer, 0);
    release_change(ch);
    task_wake_in(ch, -1);
    task_print(ch, "", NULL, print_next_batch);
}

/* ---- when it is durable ---------------------------------------------------------------------- */

/* Logs how many messages were queued for each removed connector. That must happen before the change
 * is in force, because afterwards the messages have been rerouted. */
static void log_stranded(const struct change *ch)
{
    const struct mta *mta = ch->task.c->p.mta;

    JSON_FOR(dn, ch->stranded) {
        const struct mta_queue *q = mta_find_queue(mta, json_string_value(dn));

        if (q && mta_queue_length(q))
            CONTROL_EVENT(ch->task.c, EVENT_CONFIG_STRANDED, EV_INT("count", mta_queue_length(q)),
                          EV_STR("connector", q->dn));
    }
}

static bool contains(const json_t *array, const json_t *value)
{
    JSON_FOR(item, array) {
        if (json_equal(item, value))
            return true;
    }
    return false;
}

/* Activates the new configuration, and reports any new faults as warnings. */
static void activate_change(struct change *ch)
{
    json_t *before = control_faults(ch->task.c);
    json_t *after;

    mta_adopt(ch->task.c->p.mta, &ch->prepared->settings);
    trust_take_files(ch->task.c->p.connectors, ch->prepared->large_files);
    control_follow_directory(ch->task.c);
    after = control_faults(ch->task.c);
    JSON_FOR(fault, after) {
        if (!contains(before, fault))
            json_array_append_new(
                ch->warnings,
                json_sprintf("%s: %s", x4_json_text(fault, "object"), x4_json_text(fault, "text")));
    }
    json_decref(before);
    json_decref(after);
}

static void log_applied(const struct change *ch)
{
    const size_t *count = ch->changes->counts;
    struct buf objects;

    buf_init(&objects, LIMIT_EVENT_TEXT);
    conf_diff_text(ch->changes, 0, ch->changes->count, &objects);
    CONTROL_EVENT(
        ch->task.c, EVENT_CONFIG_APPLIED, EV_STR("user", admin_reply_user(ch->task.reply)),
        EV_INT("added", count[DIRECTORY_ADDED]), EV_INT("changed", count[DIRECTORY_CHANGED]),
        EV_INT("removed", count[DIRECTORY_REMOVED]), EV_STR("objects", buf_cstr(&objects)),
        EV_INT("revision", revision_in_force(ch)), EV_STR("comment", ch->comment));
    if (ch->reverts)
        CONTROL_EVENT(ch->task.c, EVENT_CONFIG_REVERTED,
                      EV_STR("user", admin_reply_user(ch->task.reply)),
                      EV_INT("reverted", ch->reverts), EV_INT("revision", revision_in_force(ch)));
    if (ch->target)
        orphans_log_moved(ch->task.c, ch->changes, ch->target->dn, ch->task.reply);
    buf_free(&objects);
    control_audit_accounts(ch->task.c, ch->changes, admin_reply_user(ch->task.reply));
}

/* The answer waits for the other nodes, so that a client can count on the change being in force
 * everywhere. After a few seconds it is sent anyway, with a warning about each node that is still
 * behind. */
static void wait_for_nodes(struct change *ch)
{
    const struct control *c = ch->task.c;
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count; i++) {
        const struct cluster_node *n = &view->nodes[i];

        if (n->dead || n->version >= c->version || n->epoch == store_epoch(control_store(c)))
            continue;
        if (control_now(ch->task.c) < ch->wait_until) {
            task_wake_in(ch, NODES_POLL_MS);
            return;
        }
        json_array_append_new(
            ch->warnings, json_sprintf("node %s: the change has not taken effect yet", n->name));
    }
    answer(ch);
}

static void change_done(void *ctx, int result)
{
    struct change *ch = ctx;

    assert(ch->task.c->changing == ch && ch->committing);
    if (result == X4_ESTALE) {
        admin_reply_change_outdated(ch->task.reply);
        task_free(ch);
        return;
    }
    if (result) {
        refuse_change(ch, result);
        return;
    }
    ch->task.c->revision_part = ch->prepared->revision_part;
    log_stranded(ch);
    activate_change(ch);
    log_applied(ch);
    if (ch->task.c->cluster_view)
        control_set_version(ch->task.c, ch->task.c->version + 1);
    ch->wait_until = control_now(ch->task.c) + NODES_WAIT_MS;
    wait_for_nodes(ch);
}

/* ---- what would be left behind --------------------------------------------------------------- */

static void warn_of_connector(struct change *ch, const char *dn)
{
    const struct mta_queue *q = mta_find_queue(ch->task.c->p.mta, dn);

    if (!q)
        return;
    json_array_append_new(ch->stranded, json_string(dn));
    ch->strands_mail |= mta_queue_length(q) > 0;
}

static void continue_change(void *ctx);

/* Counts the entries of the mailboxes that the change removes. The numbers serve only for the
 * warnings. Mail that arrives before the commit is safe all the same, because the transaction moves
 * whatever the mailbox has then (removed_mailboxes.h). So a damaged mailbox, which cannot be
 * counted, can be removed too. */
static int count_entries(struct store *reader, void *ctx)
{
    struct change *ch = ctx;
    const int error = store_get_totals(reader, ch->removed, ch->removed_count);

    return control_is_unanswered(error) ? error : X4_OK;
}

static void warn_of_entries(void *ctx)
{
    struct change *ch = ctx;

    if (ch->abandoned) {
        refuse_change(ch, X4_EBUSY);
        return;
    }
    for (size_t i = 0; i < ch->removed_count; i++) {
        const long long entries = ch->removed[i].entries;
        json_t *warning;

        if (!entries)
            continue;
        warning = json_sprintf("%.*s: %lld %s will be left behind: see x400ctl orphans list, "
                               "or Mailboxes in the console",
                               SLICE_ARG(ch->removed[i].mailbox), entries,
                               entries == 1 ? "entry" : "entries");
        json_array_append(ch->left_behind, warning);
        json_array_append_new(ch->warnings, warning);
    }
    ch->removed_count = 0;
    continue_change(ch);
}

/* A certificate file that cannot be used is only a warning, because it may be installed
 * afterwards. */
static void warn_of_files(struct change *ch)
{
    JSON_FOR(file, ch->prepared->files) {
        const char *object, *attribute, *path, *problem = NULL, *remark = NULL;

        if (json_unpack(file, "{s:s, s:s, s:s, s?s, s?s}", "object", &object, "attribute",
                        &attribute, "file", &path, "problem", &problem, "remark", &remark) != 0)
            continue;
        if (problem)
            json_array_append_new(
                ch->warnings, json_sprintf("%s: %s %s: %s; %s", object, attribute, path, problem,
                                           trust_effect_of_tried(ch->task.c->p.connectors, file)));
        else if (remark)
            json_array_append_new(ch->warnings,
                                  json_sprintf("%s: %s %s: %s", object, attribute, path, remark));
    }
}

/* Administrators take default-recipients for a catch-all, and wonder why mail still bounces. */
static void warn_of_default_recipients(struct change *ch)
{
    const struct conf_object *before = mta_server(ch->task.c->p.mta);
    const struct conf_object *after = mta_settings_server(ch->prepared->settings);

    if (conf_count(before, "default-recipients") || !conf_count(after, "default-recipients"))
        return;
    json_array_append_new(
        ch->warnings,
        json_string(
            "default-recipients applies only if the sender allows an alternate recipient. To "
            "catch all mail for unknown names, run: x400ctl add rule Catch-all recipient:unknown "
            "--redirect MAILBOX"));
}

/* Checks the next removed object. Returns false if there are no more. */
static bool check_next_removal(struct change *ch)
{
    const struct conf_diff_item *item;

    if (ch->changes->renamed || ch->checked == ch->changes->counts[DIRECTORY_REMOVED])
        return false;
    item = &ch->changes->items[ch->checked++];
    if (item->class_->id == CONF_CONNECTOR)
        warn_of_connector(ch, item->dn);
    else if (item->class_->id == CONF_MAILBOX && !ch->target)
        ch->removed[ch->removed_count++].mailbox = slice_str(item->dn);
    return true;
}

static bool needs_preview(const struct change *ch)
{
    const struct mta *mta = control_mta(ch->task.c);
    const bool may_have_mail = mta_node_ops(mta)->shares_queues || mta_item_count(mta) > 0;

    return ch->strands_mail || (ch->dry_run && ch->prepared->needs_preview && may_have_mail);
}

static void answer_or_commit(struct change *ch)
{
    ch->committing = !ch->dry_run;
    if (ch->committing)
        store_commit(&ch->prepared->txn, change_done, ch);
    else
        answer(ch);
}

static void preview_rerouting(struct change *ch)
{
    if (!ch->preview)
        ch->preview = reroute_preview_new(&ch->task, ch->prepared->settings);
    if (!ch->preview || reroute_preview_step(ch->preview, &ch->queued)) {
        refuse_change(ch, X4_ENOMEM);
    } else if (ch->queued) {
        JSON_FOR(dn, ch->stranded)
            reroute_preview_warn_of_removal(ch->preview, json_string_value(dn), ch->warnings);
        answer_or_commit(ch);
    }
}

static void continue_change(void *ctx)
{
    struct change *ch = ctx;

    if (ch->wait_until) {
        wait_for_nodes(ch);
        return;
    }
    for (unsigned n = 0; n < CONTROL_ROWS_AT_ONCE; n++) {
        if (ch->removed_count < TOTALS_AT_ONCE && check_next_removal(ch))
            continue;
        if (ch->removed_count) {
            task_read(ch, count_entries, warn_of_entries);
            return;
        }
        if (needs_preview(ch))
            preview_rerouting(ch);
        else
            answer_or_commit(ch);
        return;
    }
    task_wake_in(ch, 0);
}

/* ---- what would be broken -------------------------------------------------------------------- */

static int read_later_edits(struct store *reader, void *ctx)
{
    struct change *ch = ctx;

    return later_edits_read(&ch->later_edits, reader);
}

static void warn_of_impact(void *ctx)
{
    struct change *ch = ctx;

    if (!ch->abandoned && !later_edits_are_read(&ch->later_edits)) {
        task_read(ch, read_later_edits, warn_of_impact);
        return;
    }
    impact_drop_repair_warnings(ch->prepared->impact, ch->task.c->p.mta);
    impact_check_held_mail(ch->prepared->impact, ch->task.c->p.mta, ch->changes);
    ch->impact = task_keep(ch, impact_json(ch->prepared->impact));
    if (ch->abandoned || !ch->impact) {
        refuse_change(ch, ch->abandoned ? X4_EBUSY : X4_ENOMEM);
        return;
    }
    JSON_FOR(warning, ch->impact)
        json_array_append(ch->warnings, json_object_get(warning, "text"));
    JSON_FOR(remark, impact_remarks(ch->prepared->impact))
        json_array_append(ch->warnings, remark);
    if (!ch->dry_run && ch->if_no_impact && json_array_size(ch->impact) > 0)
        ch->dry_run = ch->is_withheld = true;
    warn_of_files(ch);
    warn_of_default_recipients(ch);
    /* In the dry run of a removal, x400ctl takes any further text in "warnings" to mean that mail
     * is left behind, and refuses the removal. */
    if (!ch->dry_run || ch->changes->counts[DIRECTORY_REMOVED] == 0)
        control_warn_of_older_peers(ch->changes, ch->warnings);
    continue_change(ch);
}

void control_end_change(struct control *c)
{
    if (c->changing && c->changing->wait_until)
        answer(c->changing);
    else if (c->changing && c->changing->task.is_reading)
        c->changing->abandoned = true;
    else if (c->changing && !c->changing->committing)
        refuse_change(c->changing, X4_EBUSY);
}

static int check_releases(struct control *c, const struct prepared *p, char *text, size_t size)
{
    int error = new_attribute_check_nodes(c, p->new_attribute, text, size);

    if (!error)
        error = gateways_check_releases(c, p->new_swim_attribute, text, size);
    return error ? error : gateways_check_releases(c, p->new_gateway_attribute, text, size);
}

void control_change(void *ctx, const struct admin_change *request, struct admin_reply *reply)
{
    struct control *c = ctx;
    struct admin_change prepared = *request;
    char text[CONTROL_TEXT] = "";
    const bool is_busy = c->changing || request->before != mta_directory(c->p.mta);
    int error = is_busy ? X4_EBUSY : X4_OK;
    const char *in_use = error ? NULL : control_name_in_use(c, request);
    struct change *ch = NULL;

    if (in_use) {
        error = X4_EBUSY;
        snprintf(
            text, sizeof(text),
            "the connector %s was renamed, and its queue is still being moved; try again shortly",
            conf_dn_leaf(in_use));
    }
    if (!error && !prepared.prepared) {
        prepared.user = admin_reply_user(reply);
        prepared.time_ms = mta_wall(c->p.mta);
        error = control_prepare(c, &prepared, text, sizeof(text));
    }
    if (!error)
        error = check_releases(c, prepared.prepared, text, sizeof(text));
    if (error)
        admin_reply_error(reply, error, "%s", *text ? text : x4_strerror(error));
    else
        ch = task_new_with_timer(c, reply, sizeof(*ch), clear_change, continue_change);
    if (!ch) {
        if (prepared.prepared)
            control_free_aside(c, prepared.drop, prepared.prepared);
        return;
    }
    *ch = (struct change){.task = ch->task,
                          .prepared = prepared.prepared,
                          .dry_run = prepared.dry_run,
                          .if_no_impact = prepared.if_no_impact,
                          .is_withheld = prepared.is_withheld,
                          .changes = request->diff,
                          .not_reverted = json_incref(request->not_reverted),
                          .reverts = request->reverts,
                          .target = request->target,
                          .comment = request->comment ? request->comment : "",
                          .warnings = json_array()};
    ch->changes->refs++;
    if (request->sheet)
        ch->sheet = task_keep(ch, json_incref(request->sheet));
    ch->left_behind = task_keep(ch, json_array());
    ch->stranded = task_keep(ch, json_array());
    c->changing = ch;
    later_edits_init(&ch->later_edits, c, &prepared, ch->prepared->impact);
    if (ch->warnings && ch->left_behind && ch->stranded)
        warn_of_impact(ch);
    else
        refuse_change(ch, X4_ENOMEM);
}
