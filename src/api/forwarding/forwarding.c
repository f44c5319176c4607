/* SPDX-License-Identifier: Apache-2.0 */
/* A request goes through rounds: find the nodes, send it, wait, merge. A round is repeated while
 * queues change their homes, if that does no harm. */
#include "api/forwarding/forwarding.h"

#include "api/forwarding/channel.h"
#include "api/forwarding/rounds.h"
#include "api/forwarding/rules.h"
#include "api/server/forwarded.h"
#include "base/error.h"
#include "base/json.h"
#include "base/json_member.h"
#include "management/common/cluster_view.h"
#include "management/queue/queue.h"
#include "mta/core/node.h"
#include "mta/spool/row_fetch.h"
#include "store/shared.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    TICK_MS = 100,
    VIEW_MS = 2000,           /* for which a view waits for a node */
    SETTLE_MS = 5000,         /* for queues to find their homes, or for the store to come back */
    LONGEST_MS = 600 * 1000,  /* for a node that lives: an order about a million items is slow */
    MERGED_HERE = 256 * 1024, /* octets; more is for the API's thread */
    NAME_SIZE = 128,
    FIRST_ERROR = 400, /* of HTTP */
    NOT_FOUND = 404,
    CONFLICT = 409,
};

struct forwarding {
    struct mta *mta;
    struct control *control;
    struct admin *admin;
    struct post *post;
    struct list inquiries;
    bool stopped;
};

struct part {
    struct letter letter;
    char node[NAME_SIZE];
};

struct round {
    json_t *request;
    const struct forwarding_rule *rule;
    struct mta_request *item; /* while it is fetched, to find its home */
    struct part *parts;       /* NULL: it has not begun */
    size_t count;
    bool at_home; /* the item was in the store when its home was asked */

    const struct part *missing; /* one without an answer */
    bool incomplete;            /* a node was not asked, or its error was passed over */
    uint32_t shares;            /* less those that are expected */
    unsigned status;
    char *text;
};

struct inquiry {
    struct list link; /* in inquiries, unless it is being merged */
    struct forwarding *cl;
    struct admin_reply *reply;
    struct io_timer *timer;
    json_t *request;
    json_t *first; /* the answer of the first of two rounds */
    int64_t began;
    int64_t online_age; /* when this node last had its lease */
    int64_t job_id;     /* if it makes one */
    struct round round;
};

static int64_t age_of(const struct inquiry *q)
{
    struct io *io = mta_io(q->cl->mta);

    return io->ops->now(io) - q->began;
}

static void continue_in(const struct inquiry *q, int64_t ms)
{
    mta_io(q->cl->mta)->ops->timer_set(q->timer, ms);
}

static bool is_cut_off(const struct forwarding *cl)
{
    return mta_node_state(cl->mta) >= MTA_NODE_FROZEN;
}

static int64_t own_epoch(const struct forwarding *cl)
{
    return store_epoch(mta_store(cl->mta));
}

static void end_round(struct inquiry *q)
{
    struct round *r = &q->round;

    for (size_t i = 0; i < r->count; i++) {
        post_recall(q->cl->post, &r->parts[i].letter);
        buf_free(&r->parts[i].letter.answer);
    }
    mta_request_cancel(&r->item);
    free(r->parts);
    json_decref(r->request);
    conf_json_text_free(r->text);
    *r = (struct round){.parts = NULL};
}

static void end(struct inquiry *q)
{
    end_round(q);
    list_remove(&q->link);
    mta_io(q->cl->mta)->ops->timer_free(&q->timer);
    json_decref(q->request);
    json_decref(q->first);
    free(q);
}

static void fail(struct inquiry *q, int error, const char *why)
{
    admin_reply_error(q->reply, error, "%s", why);
    end(q);
}

static void repeat(struct inquiry *q, const char *why)
{
    if (age_of(q) >= SETTLE_MS) {
        fail(q, X4_EBUSY, why);
        return;
    }
    end_round(q);
    continue_in(q, TICK_MS);
}

/* ---- who is asked ---------------------------------------------------------------------------- */
/* These return NULL, or why it cannot be done now. */

static const char NO_STORE[] = "the database does not answer";
static const char MOVING[] = "a queue is between two homes, or no node is ready; try again";

static void letter_ended(void *ctx)
{
    continue_in(ctx, 0);
}

static const char *ask(struct inquiry *q, int64_t epoch)
{
    const struct cluster_node *node = cluster_living_node(q->cl->control, epoch);
    const bool here = epoch == own_epoch(q->cl);
    struct part *part = &q->round.parts[q->round.count];

    if (!here && is_cut_off(q->cl))
        return NO_STORE;
    if (!here && (!node || cluster_node_is_silent(q->cl->control, node)))
        return "a node does not answer; try again";
    part->letter = (struct letter){.to = epoch, .ended = letter_ended, .ctx = q};
    snprintf(part->node, sizeof(part->node), "%s",
             here ? control_node_name(q->cl->control) : node->name);
    q->round.count++;
    return NULL;
}

static const char *ask_all(struct inquiry *q)
{
    const struct cluster_snapshot *view = cluster_snapshot(q->cl->control);
    const char *trouble = ask(q, own_epoch(q->cl));

    if (!view->queue_count && q->round.rule->audience != TO_AVAILABLE_NODES)
        return NO_STORE;
    for (size_t i = 0; i < view->node_count; i++) {
        const struct cluster_node *n = &view->nodes[i];
        const bool other = !n->dead && n->figures.len && n->epoch != own_epoch(q->cl);
        const char *why = other ? ask(q, n->epoch) : NULL;

        q->round.incomplete |= why != NULL;
        if (why && q->round.rule->audience != TO_AVAILABLE_NODES)
            trouble = why;
    }
    return trouble;
}

static int64_t home_of(const struct mta_queue *queue)
{
    return queue ? mta_queue_home(queue) : 0;
}

/* The item is at hand, wherever its home is. */
static const char *ask_item_home(struct inquiry *q)
{
    const struct mta_queue *queue;
    const bool exists = control_find_queue_of(q->cl->control, member_int(q->request, "id"), &queue);
    const int64_t home = exists ? home_of(queue) : own_epoch(q->cl);

    q->round.at_home = exists;
    return home ? ask(q, home) : MOVING;
}

static const char *ask_home(struct inquiry *q, const char *dn, const char *otherwise)
{
    const int64_t home = home_of(mta_find_queue(q->cl->mta, *dn ? dn : otherwise));

    return ask(q, home ? home : own_epoch(q->cl));
}

static const char *ask_named(struct inquiry *q, const char *name)
{
    const struct cluster_snapshot *view = cluster_snapshot(q->cl->control);

    for (size_t i = view->node_count; i-- > 0;) {
        if (!view->nodes[i].dead && strcmp(view->nodes[i].name, name) == 0)
            return ask(q, view->nodes[i].epoch);
    }
    return ask(q, own_epoch(q->cl));
}

static const char *choose_nodes(struct inquiry *q)
{
    const json_t *params = json_object_get(q->request, "params");
    const json_t *body = json_object_get(q->request, "body");

    switch (q->round.rule->audience) {
    case TO_ITEM_HOME: return ask_item_home(q);
    case TO_CONNECTOR_HOME:
        return ask_home(q, member_text(q->request, "dn"), member_text(body, "connector"));
    case TO_SERIES_HOME: return ask_home(q, member_text(params, "connector"), "(upkeep)");
    case TO_NAMED_NODE: return ask_named(q, member_text(params, "node"));
    default: return ask_all(q);
    }
}

static void send_round(struct inquiry *q)
{
    struct forwarding *cl = q->cl;
    struct round *r = &q->round;
    const char *why;

    r->parts = calloc(cluster_snapshot(cl->control)->node_count + 1, sizeof(*r->parts));
    if (!r->parts) {
        fail(q, X4_ENOMEM, "out of memory");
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
        post_send(cl->post, &r->parts[i].letter, r->request);
    continue_in(q, TICK_MS);
}

static void item_fetched(void *ctx, int result, size_t count)
{
    (void)count;
    if (result)
        repeat(ctx, NO_STORE);
    else
        send_round(ctx);
}

static void begin_round(struct inquiry *q)
{
    struct round *r = &q->round;
    const int64_t item = member_int(q->request, "id");
    const struct mta_items_wanted wanted = {
        .ids = &item, .count = 1, .done = item_fetched, .ctx = q};

    r->request = q->first ? rounds_second_request(q->request, q->first)
                          : rounds_first_request(q->request, q->job_id);
    r->rule = r->request ? rule_of_request(r->request) : NULL;
    if (r->rule && r->rule->audience != TO_ITEM_HOME)
        send_round(q);
    else if (!r->rule || mta_request_items(q->cl->mta, &wanted, &r->item))
        fail(q, X4_ENOMEM, "out of memory");
}

/* ---- what they have said --------------------------------------------------------------------- */

/* Does this error of one node count although others have answered well? */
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

static void blame(json_t *error, const char *node, const struct forwarding_rule *rule)
{
    json_object_set_new(
        error, "message",
        json_sprintf("node %s: %s%s", node, member_text(error, "message"),
                     rule->is_repeatable ? "" : "; other nodes have carried out their part"));
}

/* On any thread. */
static void merge(void *ctx)
{
    struct round *r = &((struct inquiry *)ctx)->round;
    json_t *good = json_object(), *bad = NULL, *merged;
    const char *culprit = "";
    unsigned worst = 0;

    for (const struct part *p = r->parts; p < r->parts + r->count; p++) {
        json_t *answer = x4_json_parse(buf_view(&p->letter.answer));
        json_t *body = json_array_get(answer, 2);
        const unsigned status = (unsigned)json_integer_value(json_array_get(answer, 0));

        r->shares += (uint32_t)json_integer_value(json_array_get(answer, 1));
        if (!body) {
            r->missing = p;
        } else if (status < FIRST_ERROR) {
            r->status = status;
            json_object_set_nocheck(good, p->node, body);
        } else if (is_worse(r->rule, status, worst)) {
            culprit = p->node;
            worst = status;
            json_decref(bad);
            bad = json_incref(body);
        }
        json_decref(answer);
    }
    if (!json_object_size(good) || (bad && prevails(r->rule, worst))) {
        if (json_object_size(good))
            blame(bad, culprit, r->rule);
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

static void tell_missing(struct inquiry *q)
{
    const struct part *part = q->round.missing;
    char why[CONTROL_TEXT];

    if (part->letter.error)
        snprintf(why, sizeof(why), "node %s cannot be asked: %s%s", part->node,
                 x4_strerror(part->letter.error),
                 q->round.rule->is_repeatable || q->round.count == 1
                     ? ""
                     : "; other nodes may have carried out their part");
    else
        snprintf(why, sizeof(why), "node %s has not answered%s", part->node,
                 q->round.rule->is_repeatable ? "" : "; it may have carried out the order or not");
    if (q->round.rule->is_repeatable && !part->letter.error)
        repeat(q, why);
    else
        fail(q, X4_EBUSY, why);
}

static void begin_second_round(struct inquiry *q)
{
    json_int_t found;

    q->first = x4_json_parse(slice_str(q->round.text));
    if (!q->first) {
        fail(q, X4_ENOMEM, "out of memory");
    } else if (rounds_count_differs(q->request, q->first, &found)) {
        admin_reply_error(q->reply, X4_ESTATE, "count: %lld items are selected; nothing was done",
                          found);
        end(q);
    } else {
        end_round(q);
        q->began += age_of(q);
        q->online_age = 0;
        begin_round(q);
    }
}

static void conclude(void *ctx)
{
    struct inquiry *q = ctx;
    const struct round *r = &q->round;
    const bool partial =
        r->rule->audience == TO_ALL_QUEUES && r->status < FIRST_ERROR && r->shares != 0;

    list_push_back(&q->cl->inquiries, &q->link);
    if (q->cl->stopped) {
        fail(q, X4_EBUSY, "the MTA is stopping");
    } else if (r->missing && (r->rule->audience != TO_AVAILABLE_NODES || !r->status)) {
        tell_missing(q);
    } else if (!r->text) {
        fail(q, X4_ENOMEM, "out of memory");
    } else if ((partial && r->rule->is_repeatable) || (r->at_home && r->status == NOT_FOUND)) {
        repeat(q, MOVING);
    } else if (partial) {
        fail(q, X4_EBUSY,
             "a queue has moved meanwhile, and may have been left out; repeat the order");
    } else if (r->status < FIRST_ERROR && !q->first && rounds_are_two(q->request)) {
        begin_second_round(q);
    } else {
        admin_reply_printed(q->reply, r->status, slice_str(r->text), r->incomplete);
        end(q);
    }
}

static bool is_worth_waiting(const struct inquiry *q, int64_t epoch)
{
    const struct cluster_node *node = cluster_living_node(q->cl->control, epoch);

    if (q->round.rule->audience != TO_AVAILABLE_NODES)
        return (node || epoch == own_epoch(q->cl)) && age_of(q) < LONGEST_MS &&
               age_of(q) < q->online_age + SETTLE_MS;
    return epoch == own_epoch(q->cl) || (node && !cluster_node_is_silent(q->cl->control, node) &&
                                         !is_cut_off(q->cl) && age_of(q) < VIEW_MS);
}

static void await_answers(struct inquiry *q)
{
    struct round *r = &q->round;
    size_t octets = 0;

    for (size_t i = 0; i < r->count; i++) {
        struct letter *letter = &r->parts[i].letter;

        if (letter->id && is_worth_waiting(q, letter->to)) {
            continue_in(q, TICK_MS);
            return;
        }
        post_recall(q->cl->post, letter);
        octets += letter->answer.len;
    }
    r->shares -= post_all_shares(q->cl->post);
    list_remove(&q->link);
    if (octets > MERGED_HERE) {
        admin_work(q->cl->admin, merge, conclude, q);
    } else {
        merge(q);
        conclude(q);
    }
}

static void step(void *ctx)
{
    struct inquiry *q = ctx;

    if (!is_cut_off(q->cl))
        q->online_age = age_of(q);
    if (q->round.parts)
        await_answers(q);
    else if (!q->round.item)
        begin_round(q);
}

/* ---- the whole ------------------------------------------------------------------------------- */

static void inquire(struct forwarding *cl, json_t *request, struct admin_reply *reply)
{
    struct io *io = mta_io(cl->mta);
    struct inquiry *q = malloc(sizeof(*q));
    struct io_timer *timer = q ? io->ops->timer_new(io, step, q) : NULL;

    if (!timer) {
        free(q);
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *q = (struct inquiry){.cl = cl,
                          .reply = reply,
                          .timer = timer,
                          .request = json_incref(request),
                          .job_id = store_new_id(mta_store(cl->mta)),
                          .began = io->ops->now(io)};
    list_push_back(&cl->inquiries, &q->link);
    begin_round(q);
}

/* A database that is locked, or waits for its standby, can still be read. */
static bool is_hopeless(const struct forwarding *cl, const struct forwarding_rule *rule)
{
    return rule->needs_store && ((!rule->is_repeatable && control_commits_wait(cl->control)) ||
                                 (is_cut_off(cl) && mta_is_stalled(cl->mta)));
}

static bool divert(void *ctx, const struct api_route *route, struct admin_reply *reply)
{
    struct forwarding *cl = ctx;
    json_t *request;

    if (is_hopeless(cl, rule_of_route(route))) {
        admin_reply_error(reply, X4_EBUSY, "%s", NO_STORE);
        return true;
    }
    if (rule_of_route(route)->audience == TO_THIS_NODE)
        return false;
    request = admin_describe(reply);
    if (request)
        inquire(cl, request, reply);
    json_decref(request);
    return true;
}

static bool has_rule(const json_t *request)
{
    return rule_of_request(request) != NULL;
}

struct forwarding *forwarding_new(struct mta *mta, struct control *control, struct admin *admin)
{
    struct forwarding *cl = malloc(sizeof(*cl));

    if (!cl)
        return NULL;
    *cl = (struct forwarding){mta, control, admin, .post = post_new(mta, control, admin, has_rule)};
    if (!cl->post) {
        free(cl);
        return NULL;
    }
    list_init(&cl->inquiries);
    admin_divert(admin, divert, cl);
    return cl;
}

void forwarding_stop(struct forwarding *cl)
{
    cl->stopped = true;
    admin_divert(cl->admin, NULL, NULL);
    LIST_EACH_SAFE(it, &cl->inquiries)
    {
        fail(LIST_ITEM(it, struct inquiry, link), X4_EBUSY, "the MTA is stopping");
    }
    post_stop(cl->post);
}

void forwarding_free(struct forwarding **handle)
{
    struct forwarding *cl = *handle;

    *handle = NULL;
    if (cl)
        post_free(&cl->post);
    free(cl);
}
