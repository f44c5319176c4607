/* SPDX-License-Identifier: Apache-2.0 */
/* Forwards an API request to the nodes of the cluster that can answer it, and replies to the client
 * with their merged answers. One round chooses the nodes, sends them the request, waits, and
 * merges. Most requests take one round, and commands about many items two (rounds.h). If no node
 * can answer just now, as when a queue is moving to another home (the node that serves it), the
 * round is repeated for a few seconds, provided that this cannot carry out a command twice.
 * Requests that need the database are refused here at once while it is away. */
#include "api/forwarding/forwarding.h"

#include "api/forwarding/channel.h"
#include "api/forwarding/rounds.h"
#include "api/forwarding/rules.h"
#include "api/server/forwarded.h"
#include "base/error.h"
#include "base/json.h"
#include "management/common/cluster_view.h"
#include "management/common/task.h"
#include "management/gateways/gateways.h"
#include "management/queue/queue.h"
#include "mta/core/node.h"
#include "mta/spool/row_fetch.h"
#include "store/shared.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    TICK_MS = 100,
    VIEW_MS = 2000,           /* how long TO_AVAILABLE_NODES waits for a node */
    SETTLE_MS = 5000,         /* how long we bear with moving queues or an absent database */
    LONGEST_MS = 600 * 1000,  /* the wait for a living node; a million items take long */
    MERGED_HERE = 256 * 1024, /* octets; larger answers are merged on the API's thread */
    NAME_SIZE = 128,
    FIRST_ERROR = 400, /* of HTTP */
    NOT_FOUND = 404,
    CONFLICT = 409,
};

struct forwarding {
    struct mta *mta;
    struct control *control;
    struct admin *admin;
    struct channel *channel;
    struct list requests;
    bool stopped;
};

/* What one node is asked in a round, and what it answers. */
struct part {
    struct channel_call call;
    char node[NAME_SIZE];
};

struct round {
    json_t *request;
    const struct forwarding_rule *rule;
    struct mta_request *item; /* the fetch of the item, to find its home */
    struct part *parts;       /* NULL: nothing has been sent yet */
    size_t count;
    bool at_home; /* the item existed when its home was asked, so 404 means that it has moved */

    /* The outcome, as merge() leaves it. */
    const struct part *missing; /* a node that has not answered */
    bool incomplete;            /* a node was not asked, or its error was passed over */
    uint32_t coverage;          /* summed over the answers, minus the full one; should be 0 */
    unsigned status;
    char *text; /* the body; NULL: out of memory */
};

/* A client's request, from when it is taken from the server until its reply is finished. */
struct client_request {
    struct task task;
    struct list link; /* in requests, except while its answers are being merged */
    struct forwarding *fw;
    json_t *request;
    json_t *first;      /* the answer of the first of two rounds */
    int64_t began;      /* by the monotonic clock; the second round begins anew */
    int64_t online_age; /* the age at which this node last had its lease */
    int64_t job_id;     /* if the request begins a job, its id at all nodes */
    struct round round;
};

static int64_t age_of(const struct client_request *q)
{
    return control_now(q->task.c) - q->began;
}

/* Has this node lost its lease, which it must keep renewing in the database? Then it can neither
 * reach other nodes nor trust what it knows of them. */
static bool is_cut_off(const struct forwarding *fw)
{
    return mta_node_state(fw->mta) >= MTA_NODE_FROZEN;
}

static int64_t own_epoch(const struct forwarding *fw)
{
    return store_epoch(mta_store(fw->mta));
}

static void end_round(struct client_request *q)
{
    struct round *r = &q->round;

    for (size_t i = 0; i < r->count; i++) {
        channel_cancel(q->fw->channel, &r->parts[i].call);
        buf_free(&r->parts[i].call.answer);
    }
    mta_request_cancel(&r->item);
    free(r->parts);
    json_decref(r->request);
    conf_json_text_free(r->text);
    *r = (struct round){.parts = NULL};
}

static void clear(void *ctx)
{
    struct client_request *q = ctx;

    end_round(q);
    list_remove(&q->link);
    json_decref(q->request);
}

/* Tries the round again shortly. After SETTLE_MS it refuses the request instead, with the text
 * why. */
static void repeat(struct client_request *q, const char *why)
{
    if (age_of(q) >= SETTLE_MS) {
        task_refuse(q, X4_EBUSY, "%s", why);
        return;
    }
    end_round(q);
    task_wake_in(q, TICK_MS);
}

/* ---- who is asked ---------------------------------------------------------------------------- */
/* These add parts to the round. They return NULL, or the reason why the nodes cannot be asked now.
 */

static const char NO_STORE[] = "the database is not responding";
static const char MOVING[] = "a queue is moving to another node, or no node is ready; try again";

static void call_ended(void *ctx)
{
    task_wake_in(ctx, 0);
}

static const char *ask(struct client_request *q, int64_t epoch)
{
    const struct cluster_node *node = cluster_live_node(q->fw->control, epoch);
    const bool here = epoch == own_epoch(q->fw);
    struct part *part = &q->round.parts[q->round.count];

    assert(q->round.count <= cluster_snapshot(q->fw->control)->node_count);
    if (!here && is_cut_off(q->fw))
        return NO_STORE;
    if (!here && (!node || cluster_node_is_silent(q->fw->control, node)))
        return "a cluster node is not responding; try again";
    part->call = (struct channel_call){.to = epoch, .ended = call_ended, .ctx = q};
    snprintf(part->node, sizeof(part->node), "%s",
             here ? control_node_name(q->fw->control) : node->name);
    q->round.count++;
    return NULL;
}

/* A node that has not published its figures (its counts and state) is still starting. It has no
 * queues or jobs yet, so it is not asked. */
static const char *ask_all(struct client_request *q)
{
    const struct cluster_snapshot *view = cluster_snapshot(q->fw->control);
    const char *fault = ask(q, own_epoch(q->fw));

    if (!view->queue_count && q->round.rule->audience != TO_AVAILABLE_NODES)
        return NO_STORE;
    for (size_t i = 0; i < view->node_count; i++) {
        const struct cluster_node *n = &view->nodes[i];
        const bool other = !n->dead && n->figures.len && n->epoch != own_epoch(q->fw);
        const char *why = other ? ask(q, n->epoch) : NULL;

        q->round.incomplete |= why != NULL;
        if (why && q->round.rule->audience != TO_AVAILABLE_NODES)
            fault = why;
    }
    return fault;
}

static int64_t home_of(const struct mta_queue *queue)
{
    return queue ? mta_queue_home(queue) : 0;
}

/* The item has been fetched from the store. If it does not exist, this node can say so itself. */
static const char *ask_item_home(struct client_request *q)
{
    const struct mta_queue *queue;
    const bool exists =
        control_find_queue_of(q->fw->control, x4_json_int(q->request, "id"), &queue);
    const int64_t home = exists ? home_of(queue) : own_epoch(q->fw);

    q->round.at_home = exists;
    return home ? ask(q, home) : MOVING;
}

static const char *ask_home(struct client_request *q, const char *dn, const char *otherwise)
{
    const int64_t home = home_of(mta_find_queue(q->fw->mta, *dn ? dn : otherwise));

    return ask(q, home ? home : own_epoch(q->fw));
}

/* After restarts, the list of nodes can have a name several times, and the newest entry counts. If
 * the named node is not running, this node answers with what the store knows of it. */
static const char *ask_named(struct client_request *q, const char *name)
{
    const struct cluster_snapshot *view = cluster_snapshot(q->fw->control);

    for (size_t i = view->node_count; i-- > 0;) {
        if (!view->nodes[i].dead && strcmp(view->nodes[i].name, name) == 0)
            return ask(q, view->nodes[i].epoch);
    }
    return ask(q, own_epoch(q->fw));
}

static const char *choose_nodes(struct client_request *q)
{
    const json_t *params = json_object_get(q->request, "params");
    const json_t *body = json_object_get(q->request, "body");

    switch (q->round.rule->audience) {
    case TO_ITEM_HOME: return ask_item_home(q);
    case TO_CONNECTOR_HOME:
        return ask_home(q, x4_json_text_or(q->request, "dn", ""),
                        x4_json_text_or(body, "connector", ""));
    case TO_SERIES_HOME: return ask_home(q, x4_json_text_or(params, "connector", ""), "(upkeep)");
    case TO_NAMED_NODE: return ask_named(q, x4_json_text_or(params, "node", ""));
    case TO_GATEWAY_NODE:
        return ask_named(q, gateways_aftn_node(q->fw->control, x4_json_text(params, "gateway")));
    default: return ask_all(q);
    }
}

static void send_round(struct client_request *q)
{
    struct forwarding *fw = q->fw;
    struct round *r = &q->round;
    const char *why;

    r->parts = calloc(cluster_snapshot(fw->control)->node_count + 1, sizeof(*r->parts));
    if (!r->parts) {
        task_refuse(q, X4_ENOMEM, "out of memory");
        return;
    }
    why = choose_nodes(q);
    if (why) {
        repeat(q, why);
        return;
    }
    if (r->rule->is_repeatable)
        json_object_set_new(r->request, "harmless", json_true());
    for (size_t i = 0; i < r->count; i++)
        channel_send(fw->channel, &r->parts[i].call, r->request);
    task_wake_in(q, TICK_MS);
}

static void item_fetched(void *ctx, int result, size_t count)
{
    (void)count;
    if (result)
        repeat(ctx, NO_STORE);
    else
        send_round(ctx);
}

static void begin_round(struct client_request *q)
{
    struct round *r = &q->round;
    const int64_t item = x4_json_int(q->request, "id");
    const struct mta_items_wanted wanted = {
        .ids = &item, .count = 1, .done = item_fetched, .ctx = q};

    assert(!r->request && !r->parts);
    r->request = q->first ? rounds_second_request(q->request, q->first)
                          : rounds_first_request(q->request, q->job_id);
    r->rule = r->request ? rule_of_request(r->request) : NULL;
    if (r->rule && r->rule->audience != TO_ITEM_HOME)
        send_round(q);
    else if (!r->rule || mta_request_items(q->fw->mta, &wanted, &r->item))
        task_refuse(q, X4_ENOMEM, "out of memory");
}

/* ---- what they have said --------------------------------------------------------------------- */

/* Does this error of one node become the answer to the client, even if other nodes have
 * succeeded? */
static bool prevails(const struct forwarding_rule *rule, unsigned status)
{
    if (rule->audience == TO_ALL_NODES)
        return status != NOT_FOUND && status != CONFLICT;
    return rule->audience != TO_AVAILABLE_NODES;
}

static bool is_worse(const struct forwarding_rule *rule, unsigned status, unsigned than)
{
    return than && prevails(rule, status) != prevails(rule, than) ? prevails(rule, status)
                                                                  : status > than;
}

static void name_failed_node(json_t *error, const char *node, const struct forwarding_rule *rule)
{
    json_object_set_new(
        error, "message",
        json_sprintf("node %s: %s%s", node, x4_json_text_or(error, "message", ""),
                     rule->is_repeatable ? "" : "; the command succeeded on other nodes"));
}

/* A node that has been restored on a spare host has the name of the original. Its answer must not
 * hide the original's, which may have the alert about that copy. */
static void add_answer(json_t *answers, const char *node, json_t *body)
{
    char key[NAME_SIZE + sizeof(" (4294967295)")];

    snprintf(key, sizeof(key), "%s", node);
    for (unsigned number = 2; json_object_get(answers, key); number++)
        snprintf(key, sizeof(key), "%s (%u)", node, number);
    json_object_set_nocheck(answers, key, body);
}

/* Makes the outcome of the round from the answers: the merged bodies, or the worst error. It
 * touches only the round, so it may run on any thread. */
static void merge(void *ctx)
{
    struct round *r = &((struct client_request *)ctx)->round;
    json_t *good = json_object(), *bad = NULL, *merged;
    const char *failed_node = "";
    unsigned worst = 0;

    for (const struct part *p = r->parts; p < r->parts + r->count; p++) {
        json_t *answer = x4_json_parse(buf_view(&p->call.answer));
        json_t *body = json_array_get(answer, 2);
        const unsigned status = (unsigned)json_integer_value(json_array_get(answer, 0));

        r->coverage += (uint32_t)json_integer_value(json_array_get(answer, 1));
        if (!body) {
            r->missing = p;
        } else if (status < FIRST_ERROR) {
            r->status = status;
            add_answer(good, p->node, body);
        } else if (is_worse(r->rule, status, worst)) {
            failed_node = p->node;
            worst = status;
            x4_json_replace(&bad, json_incref(body));
        }
        json_decref(answer);
    }
    if (!json_object_size(good) || (bad && prevails(r->rule, worst))) {
        if (json_object_size(good))
            name_failed_node(bad, failed_node, r->rule);
        r->status = worst;
        merged = json_incref(bad);
    } else {
        r->incomplete |= r->rule->audience == TO_AVAILABLE_NODES && (bad || r->missing);
        merged = r->rule->merge(good, r->request);
    }
    r->text = json_dumps(merged, JSON_COMPACT);
    json_decref(merged);
    json_decref(good);
    json_decref(bad);
}

static void handle_missing(struct client_request *q)
{
    const struct part *part = q->round.missing;
    char why[CONTROL_TEXT];

    if (part->call.error)
        snprintf(why, sizeof(why), "cannot send the request to node %s: %s%s", part->node,
                 x4_strerror(part->call.error),
                 q->round.rule->is_repeatable || q->round.count == 1
                     ? ""
                     : "; other nodes may have executed the command");
    else
        snprintf(why, sizeof(why), "node %s did not respond%s", part->node,
                 q->round.rule->is_repeatable ? ""
                                              : "; it may or may not have executed the command");
    if (q->round.rule->is_repeatable && !part->call.error)
        repeat(q, why);
    else
        task_refuse(q, X4_EBUSY, "%s", why);
}

static void begin_second_round(struct client_request *q)
{
    json_int_t found;

    q->first = task_keep(q, x4_json_parse(slice_str(q->round.text)));
    if (!q->first) {
        task_refuse(q, X4_ENOMEM, "out of memory");
    } else if (rounds_count_differs(q->request, q->first, &found)) {
        task_refuse(q, X4_ESTATE,
                    "count: does not match the %lld selected items; nothing was changed", found);
    } else {
        end_round(q);
        q->began += age_of(q);
        q->online_age = 0;
        begin_round(q);
    }
}

/* Decides what follows from the outcome of a round: an answer, a repetition or the second round. */
static void conclude(void *ctx)
{
    struct client_request *q = ctx;
    const struct round *r = &q->round;
    const bool misses_queue =
        r->rule->audience == TO_ALL_QUEUES && r->status < FIRST_ERROR && r->coverage != 0;

    list_push_back(&q->fw->requests, &q->link);
    if (q->fw->stopped) {
        task_refuse(q, X4_EBUSY, "the MTA is stopping");
    } else if (r->missing && (r->rule->audience != TO_AVAILABLE_NODES || !r->status)) {
        handle_missing(q);
    } else if (!r->text) {
        task_refuse(q, X4_ENOMEM, "out of memory");
    } else if ((misses_queue && r->rule->is_repeatable) || (r->at_home && r->status == NOT_FOUND)) {
        repeat(q, MOVING);
    } else if (misses_queue) {
        task_refuse(q, X4_EBUSY,
                    "a queue moved to another node and may have been skipped; repeat the command");
    } else if (r->status < FIRST_ERROR && !q->first && rounds_needs_two(q->request)) {
        begin_second_round(q);
    } else {
        admin_reply_printed(q->task.reply, r->status, slice_str(r->text), r->incomplete);
        task_free(q);
    }
}

static bool is_worth_waiting(const struct client_request *q, int64_t epoch)
{
    const struct cluster_node *node = cluster_live_node(q->fw->control, epoch);

    if (q->round.rule->audience != TO_AVAILABLE_NODES)
        return (node || epoch == own_epoch(q->fw)) && age_of(q) < LONGEST_MS &&
               age_of(q) < q->online_age + SETTLE_MS;
    return epoch == own_epoch(q->fw) || (node && !cluster_node_is_silent(q->fw->control, node) &&
                                         !is_cut_off(q->fw) && age_of(q) < VIEW_MS);
}

static void await_answers(struct client_request *q)
{
    struct round *r = &q->round;
    size_t octets = 0;

    for (size_t i = 0; i < r->count; i++) {
        struct channel_call *call = &r->parts[i].call;

        if (call->id && is_worth_waiting(q, call->to)) {
            task_wake_in(q, TICK_MS);
            return;
        }
        channel_cancel(q->fw->channel, call);
        octets += call->answer.len;
    }
    r->coverage -= channel_full_coverage(q->fw->channel);
    list_remove(&q->link);
    if (octets > MERGED_HERE) {
        admin_work(q->fw->admin, merge, conclude, q);
    } else {
        merge(q);
        conclude(q);
    }
}

/* The timer of a request. It also fires as soon as a node has answered. */
static void step(void *ctx)
{
    struct client_request *q = ctx;

    if (!is_cut_off(q->fw))
        q->online_age = age_of(q);
    if (q->round.parts)
        await_answers(q);
    else if (!q->round.item)
        begin_round(q);
}

/* ---- the whole ------------------------------------------------------------------------------- */

static void forward(struct forwarding *fw, json_t *request, struct admin_reply *reply)
{
    struct client_request *q = task_new_with_timer(fw->control, reply, sizeof(*q), clear, step);

    if (!q)
        return;
    q->fw = fw;
    q->request = json_incref(request);
    q->job_id = store_new_id(mta_store(fw->mta));
    q->began = control_now(fw->control);
    list_push_back(&fw->requests, &q->link);
    begin_round(q);
}

/* Would the request only hang, waiting for the database? A database that is locked, or that waits
 * for its standby, takes no commits but can still be read, so then only commands are hopeless. */
static bool is_hopeless(const struct forwarding *fw, const struct forwarding_rule *rule)
{
    return rule->needs_store && ((!rule->is_repeatable && control_commits_wait(fw->control)) ||
                                 (is_cut_off(fw) && mta_is_stalled(fw->mta)));
}

static bool divert(void *ctx, const struct api_route *route, struct admin_reply *reply)
{
    struct forwarding *fw = ctx;
    json_t *request;

    if (is_hopeless(fw, rule_of_route(route))) {
        admin_reply_error(reply, X4_EBUSY, "%s", NO_STORE);
        return true;
    }
    if (rule_of_route(route)->audience == TO_THIS_NODE)
        return false;
    request = admin_describe(reply);
    if (request)
        forward(fw, request, reply);
    json_decref(request);
    return true;
}

struct forwarding *forwarding_new(struct mta *mta, struct control *control, struct admin *admin)
{
    struct forwarding *fw = malloc(sizeof(*fw));

    if (!fw)
        return NULL;
    *fw = (struct forwarding){mta, control, admin, .channel = channel_new(control, admin)};
    if (!fw->channel) {
        free(fw);
        return NULL;
    }
    list_init(&fw->requests);
    admin_divert(admin, divert, fw);
    return fw;
}

void forwarding_stop(struct forwarding *fw)
{
    fw->stopped = true;
    admin_divert(fw->admin, NULL, NULL);
    LIST_FOR_SAFE(struct client_request, q, &fw->requests, link)
        task_refuse(q, X4_EBUSY, "the MTA is stopping");
    channel_stop(fw->channel);
}

void forwarding_free(struct forwarding **handle)
{
    struct forwarding *fw = *handle;

    *handle = NULL;
    assert(!fw || list_empty(&fw->requests));
    if (fw)
        task_free(fw->channel);
    free(fw);
}
