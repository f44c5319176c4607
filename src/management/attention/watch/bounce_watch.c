/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a bounce history for each connector and direction, and for each mailbox with a recent
 * bounce. While most mail bounces, the object's flow MTA_WAY_BOUNCES_IN or _OUT is failing. The
 * histories are only in memory, but flows are stored and shared, so the alert survives a restart.
 *
 * A mail rule that makes copies has a history like that of a mailbox. Neither a copy nor its report
 * names the rule, so the most recent copies are remembered here.
 *
 * In a cluster each node evaluates the mail that it has received. Outbound mail is counted by the
 * node that serves the queue, so the other nodes forward their bounces of such mail to it in notes.
 */
#include "management/attention/watch/watch.h"

#include "base/units.h"
#include "management/attention/watch/bounce_history.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/gateways/gateways.h"
#include "mta/core/notes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TOPIC    SLICE_LIT("bounces")
#define ANY_RULE "(rules)" /* replaces the connector in a note about failed copies */

enum {
    TICK_MS = SECOND_MS,
    FETCH_MS = 10 * SECOND_MS,
    REPORT_LAG_MS = FETCH_MS + 5 * SECOND_MS, /* time until a gateway's report is counted */
    BUCKETS = 256,
    MAX_MAILBOXES = 2000,
    RECENT_COPIES = 8192,
    /* How long a mailbox without an alert is tracked after its last bounce. */
    MAILBOX_KEPT_MS = 14 * DAY_MS,
};

struct tally {
    struct tally *next;      /* next in the hash bucket */
    struct mta_queue *queue; /* the connector's queue, or NULL for a mailbox */
    enum mta_way way;
    struct mta_flow *flow;
    int64_t counted; /* the queue's recipient counter when the history was last updated */
    bool had_alert;
    bool lacks_routes;  /* The alert was raised by mail that had no route. */
    int64_t blocked_ms; /* since when the connector's gateway has been blocked, or 0 */
    int64_t covered_ms; /* start of the latest destination alert that has reset this history */
    struct bounce_history history;
    char dn[];
};

struct bounce_watch {
    struct task task;
    struct mta *mta;
    struct tally *buckets[BUCKETS];
    size_t mailboxes;
    json_t *to_forward; /* {connector: [bounce]}, sent to other nodes on the next tick */
    json_t *fetched;    /* the notes of the last fetch, whose deletion may still be under way */
    struct mta_notes fetch;
    int64_t fetch_at; /* monotonic time of the next fetch */
    struct recent_copy {
        uint64_t message;
        struct tally *rule; /* NULL if unused */
        int64_t made_at;    /* monotonic time */
        bool has_failed;
    } copies[RECENT_COPIES]; /* a ring */
    size_t copies_made;
};

static void record_bounce(void *ctx, const struct mta_bounce *bounce);

/* ---- tallies --------------------------------------------------------------------------------- */

static struct tally **find_slot(struct bounce_watch *w, const char *dn, enum mta_way way)
{
    struct tally **slot = &w->buckets[mta_hash(slice_str(dn)) % BUCKETS];

    for (; *slot; slot = &(*slot)->next) {
        if ((*slot)->way == way && conf_dn_equal((*slot)->dn, dn))
            break;
    }
    return slot;
}

static bool is_mailbox_tracked(void *ctx, const char *dn)
{
    return *find_slot(ctx, dn, MTA_WAY_BOUNCES_OUT) != NULL;
}

static void register_observer(struct bounce_watch *w)
{
    mta_observe_bounces(w->mta, (struct mta_bounce_observer){
                                    record_bounce, w->mailboxes ? is_mailbox_tracked : NULL, w});
}

static bool is_mail_rule(struct mta *mta, const char *dn)
{
    const struct conf_object *o = directory_find(mta_directory(mta), dn);

    return o && o->class_->id == CONF_RULE;
}

/* Finds or creates a tally. Returns NULL if the mailbox limit is reached, or if out of memory. */
static struct tally *tally_of(struct bounce_watch *w, const char *dn, enum mta_way way)
{
    struct tally **slot = find_slot(w, dn, way);
    struct tally *t;
    struct mta_queue *queue;
    struct mta_flow *flow;

    if (*slot)
        return *slot;
    queue = mta_find_queue(w->mta, dn);
    if (!queue && w->mailboxes >= MAX_MAILBOXES && !is_mail_rule(w->mta, dn))
        return NULL;
    flow = mta_flow_of(w->mta, dn, way);
    if (!flow)
        return NULL;
    t = malloc(sizeof(*t) + strlen(dn) + 1);
    if (!t)
        return NULL;
    *t = (struct tally){.queue = queue, .way = way, .flow = flow, .history.is_mailbox = !queue};
    t->history.is_rule = is_mail_rule(w->mta, dn);
    memcpy(t->dn, dn, strlen(dn) + 1);
    if (!queue)
        w->mailboxes++;
    register_observer(w);
    *slot = t;
    return t;
}

static void reset_history(struct tally *t)
{
    t->history = (struct bounce_history){.is_mailbox = !t->queue, .is_rule = t->history.is_rule};
}

/* Updates the history with changes that an operator or another node has made to the flow, and with
 * the connector's new mail. */
static void catch_up(struct bounce_watch *w, struct tally *t)
{
    const struct flow *flow = &t->flow->flow;
    const bool is_outbound = t->queue && t->way == MTA_WAY_BOUNCES_OUT;

    /* Bounces from a resolved or acknowledged alert must not count towards a new alert. */
    if (t->had_alert && !flow->failures)
        reset_history(t);
    t->had_alert = flow->failures > 0;
    if (flow->failures && flow->failed_ms > t->history.bounced_ms)
        bounce_history_adopt(&t->history, flow->failed_ms, is_outbound || t->history.is_rule);
    if (t->queue) {
        const struct mta_traffic *traffic = &t->queue->traffic;
        const int64_t count = is_outbound ? traffic->recipients_out : traffic->recipients_in;

        bounce_history_add_mail(&t->history, mta_wall(w->mta), count - t->counted);
        t->counted = count;
    }
}

static void raise_alert(struct bounce_watch *w, struct tally *t, const struct bounce_totals *recent)
{
    struct buf text;

    buf_init(&text, KIB);
    bounce_history_describe(&t->history, recent, &text);
    mta_flow_failed(w->mta, t->flow, MTA_STAGE_TRANSFER, buf_cstr(&text));
    buf_free(&text);
    t->flow->flow.failures = recent->bounced;
    t->history.bounced_ms = t->flow->flow.failed_ms;
    t->had_alert = true;
}

/* ---- counting -------------------------------------------------------------------------------- */

/* Returns the start of the destination's alert that covers this bounce, or 0. */
static int64_t count_for_destination(struct bounce_watch *w, const char *dn,
                                     const struct mta_bounce *bounce)
{
    struct tally *t = tally_of(w, dn, MTA_WAY_BOUNCES_OUT);
    const int64_t now_ms = mta_wall(w->mta);
    struct bounce_totals recent;

    if (!t)
        return 0;
    catch_up(w, t);
    if (!bounce->recipients) {
        bounce_history_add_mail(&t->history, now_ms, 1);
        return 0;
    }
    if (!bounce->is_remote) /* The queue has not counted mail that bounced before being sent. */
        bounce_history_add_mail(&t->history, now_ms, bounce->recipients);
    bounce_history_add_bounce(&t->history, now_ms, bounce);
    if (bounce_history_is_failing(&t->history, now_ms, &recent))
        raise_alert(w, t, &recent);
    return t->had_alert ? t->flow->flow.failing_since_ms : t->blocked_ms;
}

/* Avoids a second alert for the same bounces. Those that led up to the destination's alert are
 * already in the history, so it is reset, but only once, because the sender may have other bounces
 * too. */
static void discount_covered(struct tally *t, const struct mta_bounce *bounce, int64_t covered_ms)
{
    if (covered_ms > t->covered_ms) {
        t->covered_ms = covered_ms;
        reset_history(t);
    } else if (!bounce->is_remote) {
        bounce_history_remove_mail(&t->history, bounce->recipients);
    }
}

/* The loss of a route to many destinations raises the sender's alert first. Returns the sender's DN
 * in that case, and otherwise NULL. */
static const char *sender_without_routes(struct bounce_watch *w, const struct mta_queue *from)
{
    const struct tally *t = from ? *find_slot(w, from->dn, MTA_WAY_BOUNCES_IN) : NULL;

    return t && t->had_alert && t->lacks_routes ? t->dn : NULL;
}

static void count_for_source(struct bounce_watch *w, const struct mta_bounce *bounce,
                             int64_t covered_ms)
{
    struct tally *t = tally_of(w, bounce->from->dn, MTA_WAY_BOUNCES_IN);
    struct bounce_totals recent;

    if (!t)
        return;
    catch_up(w, t);
    if (covered_ms && !t->had_alert) {
        discount_covered(t, bounce, covered_ms);
        return;
    }
    if (!t->had_alert)
        t->lacks_routes = bounce->unrouted != NULL;
    bounce_history_add_bounce(&t->history, mta_wall(w->mta), bounce);
    if (bounce_history_is_failing(&t->history, mta_wall(w->mta), &recent))
        raise_alert(w, t, &recent);
}

static void count_copy(struct bounce_watch *w, const struct mta_bounce *copy)
{
    struct tally *t = tally_of(w, copy->copying_rule, MTA_WAY_BOUNCES_OUT);

    if (!t || !t->history.is_rule) /* The rule may just have been removed. */
        return;
    catch_up(w, t);
    bounce_history_add_mail(&t->history, mta_wall(w->mta), 1);
    w->copies[w->copies_made++ % RECENT_COPIES] =
        (struct recent_copy){.message = copy->message, .rule = t, .made_at = mta_now(w->mta)};
}

static struct recent_copy *find_copy(struct bounce_watch *w, uint64_t message)
{
    for (size_t age = 1; age <= w->copies_made && age <= RECENT_COPIES; age++) {
        struct recent_copy *copy = &w->copies[(w->copies_made - age) % RECENT_COPIES];

        if (copy->message == message)
            return copy;
    }
    return NULL;
}

/* Returns false if this node does not know the copy. */
static bool count_failed_copy(struct bounce_watch *w, struct mta_bounce bounce)
{
    struct recent_copy *copy = find_copy(w, bounce.message);
    struct bounce_totals recent;

    if (!copy)
        return false;
    if (copy->has_failed) /* A copy for a list may fail for several members. */
        return true;
    copy->has_failed = true;
    /* If copies fail only after they have been queued, a new copy does not show a recovery yet. */
    bounce.is_remote |= mta_now(w->mta) - copy->made_at >= TICK_MS;
    catch_up(w, copy->rule);
    bounce_history_add_bounce(&copy->rule->history, mta_wall(w->mta), &bounce);
    if (bounce_history_is_failing(&copy->rule->history, mta_wall(w->mta), &recent))
        raise_alert(w, copy->rule, &recent);
    return true;
}

static void forward(struct bounce_watch *w, const char *connector, const struct mta_bounce *b)
{
    json_object_update_missing_new(w->to_forward, json_pack("{s:[]}", connector));
    json_array_append_new(json_object_get(w->to_forward, connector),
                          json_pack("{s:I, s:I, s:b, s:I, s:I, s:o*, s:o*}", "recipients",
                                    (json_int_t)b->recipients, "message", (json_int_t)b->message,
                                    "remote", b->is_remote, "reason", (json_int_t)b->reason,
                                    "diagnostic", (json_int_t)b->diagnostic, "detail",
                                    json_string(b->detail), "address", json_string(b->address)));
}

static void record_for_rule(struct bounce_watch *w, const struct mta_bounce *bounce)
{
    if (bounce->copying_rule)
        count_copy(w, bounce);
    else if (!count_failed_copy(w, *bounce) && w->task.c->cluster_view)
        forward(w, ANY_RULE, bounce);
}

static void record_bounce(void *ctx, const struct mta_bounce *bounce)
{
    struct bounce_watch *w = ctx;
    const char *destination = bounce->to ? bounce->to->dn : bounce->mailbox;
    /* In a cluster, other nodes may have received the sender's successful mail, so counting remote
     * bounces here would overstate the sender's bounce rate. */
    const bool is_remote_in_cluster = bounce->is_remote && w->task.c->cluster_view;
    int64_t covered_ms = 0;

    if (bounce->is_for_rule) {
        record_for_rule(w, bounce);
        return;
    }
    if (bounce->to && !mta_is_home(bounce->to)) {
        forward(w, bounce->to->dn, bounce);
        return;
    }
    if (destination)
        covered_ms = count_for_destination(w, destination, bounce);
    else if (bounce->unrouted)
        covered_ms = route_watch_count(w->task.c->route_watch, bounce,
                                       sender_without_routes(w, bounce->from));
    if (bounce->from && !is_remote_in_cluster)
        count_for_source(w, bounce, covered_ms);
}

/* ---- between the nodes of a cluster ---------------------------------------------------------- */

static void count_forwarded(struct bounce_watch *w, const char *connector, const json_t *bounces)
{
    JSON_FOR(json, bounces) {
        const struct mta_bounce bounce = {.recipients = x4_json_int(json, "recipients"),
                                          .message = (uint64_t)x4_json_int(json, "message"),
                                          .is_remote = x4_json_flag(json, "remote"),
                                          .reason = x4_json_int(json, "reason"),
                                          .diagnostic = x4_json_int(json, "diagnostic"),
                                          .detail = x4_json_text(json, "detail"),
                                          .address = x4_json_text(json, "address")};

        if (strcmp(connector, ANY_RULE) == 0)
            count_failed_copy(w, bounce);
        else
            count_for_destination(w, connector, &bounce);
    }
}

static void notes_fetched(void *ctx, int result, json_t *notes)
{
    struct bounce_watch *w = ctx;

    if (result)
        return;
    JSON_FOR_MEMBER(key, note, notes) {
        const struct mta_queue *queue =
            mta_find_queue(w->mta, x4_json_text_or(note, "connector", ""));

        /* Any node may have made the copies, so these notes remain until they expire. */
        if (x4_json_text_is(note, "connector", ANY_RULE) && !json_object_get(w->fetched, key))
            count_forwarded(w, ANY_RULE, json_object_get(note, "bounces"));
        if (!queue || !mta_is_home(queue))
            continue;
        if (!json_object_get(w->fetched, key))
            count_forwarded(w, queue->dn, json_object_get(note, "bounces"));
        mta_note_delete(w->mta, TOPIC, slice_str(key));
    }
    x4_json_replace(&w->fetched, json_incref(notes));
}

static void exchange_notes(struct bounce_watch *w)
{
    JSON_FOR_MEMBER(connector, bounces, w->to_forward) {
        const int64_t kept_ms = strcmp(connector, ANY_RULE) == 0 ? MINUTE_MS : HOUR_MS;
        char key[sizeof("-9223372036854775807")];

        snprintf(key, sizeof(key), "%019" PRId64, store_new_id(mta_store(w->mta)));
        mta_note_save(w->mta, TOPIC, slice_str(key), mta_wall(w->mta) + kept_ms,
                      json_pack("{s:s, s:O}", "connector", connector, "bounces", bounces));
    }
    json_object_clear(w->to_forward);
    if (mta_now(w->mta) < w->fetch_at)
        return;
    w->fetch_at = mta_now(w->mta) + FETCH_MS;
    w->fetch.is_stale = true;
    mta_notes_follow(w->mta, TOPIC, notes_fetched, w, &w->fetch);
}

/* ---- the timer ------------------------------------------------------------------------------- */

/* Creates a tally for an alert that was raised by another node or before a restart, so that this
 * node can detect the recovery. */
static void track_existing_alert(void *ctx, const char *dn, enum mta_way way, struct mta_flow *flow)
{
    if (way == MTA_WAY_BOUNCES_OUT && flow->flow.failures)
        tally_of(ctx, dn, way);
}

/* A gateway whose other side rejects everything has an alert of its own, so those bounces do not
 * count. The block may have begun and ended between two ticks. */
static void discount_blocked_gateway(struct bounce_watch *w, struct tally *t)
{
    json_t *gateways = gateways_list(w->task.c);
    int64_t unblocked_ms = 0;
    bool is_blocked = false;

    JSON_FOR(gateway, gateways) {
        const json_t *out = json_object_get(json_object_get(gateway, "flows"), "out");

        if (!x4_json_text_is(gateway, "connector", t->dn))
            continue;
        is_blocked = x4_json_text_is(gateway, "state", "blocked");
        unblocked_ms = x4_json_int(out, "unblocked-ms");
    }
    json_decref(gateways);
    if (!is_blocked)
        t->blocked_ms = 0;
    else if (!t->blocked_ms)
        t->blocked_ms = mta_wall(w->mta);
    if (!t->history.bounced_ms)
        return;
    if (is_blocked || t->history.bounced_ms < unblocked_ms + REPORT_LAG_MS) {
        mta_flow_clear_failures(w->mta, t->flow);
        reset_history(t);
    }
}

/* Resolves the alert if mail is being delivered again. Returns true if the tally is still
 * needed. */
static bool review(struct bounce_watch *w, struct tally *t)
{
    const int64_t now_ms = mta_wall(w->mta);

    catch_up(w, t);
    if (t->had_alert && bounce_history_has_recovered(&t->history, now_ms))
        mta_flow_succeeded(w->mta, t->flow, MTA_STAGE_TRANSFER);
    if (t->queue && t->way == MTA_WAY_BOUNCES_OUT && gateways_use_connector(w->task.c, t->dn))
        discount_blocked_gateway(w, t);
    if (t->queue || t->had_alert || t->history.is_rule) /* w->copies points to a rule's tally. */
        return true;
    return t->history.passed < BOUNCE_CAUSES && now_ms - t->history.bounced_ms < MAILBOX_KEPT_MS;
}

static void tick(void *ctx)
{
    struct bounce_watch *w = ctx;

    for (const struct mta_queue *q = NULL; (q = mta_next_queue(w->mta, q)) != NULL;) {
        if (q->traffic.recipients_in)
            tally_of(w, q->dn, MTA_WAY_BOUNCES_IN);
        if (q->traffic.recipients_out)
            tally_of(w, q->dn, MTA_WAY_BOUNCES_OUT);
    }
    mta_each_flow(w->mta, track_existing_alert, w);
    for (size_t i = 0; i < BUCKETS; i++) {
        struct tally **slot = &w->buckets[i];

        while (*slot) {
            struct tally *t = *slot;

            if (review(w, t)) {
                slot = &t->next;
                continue;
            }
            *slot = t->next;
            w->mailboxes--;
            free(t);
        }
    }
    register_observer(w);
    if (w->task.c->cluster_view)
        exchange_notes(w);
    task_wake_in(w, TICK_MS);
}

static void clear(void *ctx)
{
    struct bounce_watch *w = ctx;

    if (w->mta)
        mta_observe_bounces(w->mta, (struct mta_bounce_observer){.note = NULL});
    mta_notes_cancel(&w->fetch);
    json_decref(w->fetched);
    for (size_t i = 0; i < BUCKETS; i++) {
        for (struct tally *t = w->buckets[i], *next; t; t = next) {
            next = t->next;
            free(t);
        }
    }
}

struct task *bounce_watch_new(struct control *c)
{
    struct bounce_watch *w = task_new_with_timer(c, NULL, sizeof(*w), clear, tick);

    if (!w)
        return NULL;
    w->mta = control_mta(c);
    w->to_forward = task_keep(w, json_object());
    task_wake_in(w, 0);
    return &w->task;
}
