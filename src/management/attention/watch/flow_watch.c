/* SPDX-License-Identifier: Apache-2.0 */
/* Saves each flow in a note (a small value in the store), so that neither a restart nor a failover
 * clears an alert. The nodes of a cluster read each other's notes, and the latest change wins,
 * because a partner that one node refused may succeed at another. */
#include "management/attention/watch/watch.h"

#include "base/units.h"
#include "connector/common/unlisted_caller.h"
#include "management/attention/policy.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "mta/core/notes.h"
#include "mta/requeue/diversion.h"
#include "store/shared.h"

#include <stdio.h>
#include <stdlib.h>

#define TOPIC "flows"

enum {
    TICK_MS = SECOND_MS,
    SUCCESS_SAVED_MS = 5 * MINUTE_MS, /* how often a healthy flow is saved */
    SHARED_MS = 10 * SECOND_MS,       /* how often a connector's flow is saved in a cluster */
    /* An extra connection attempt is made this long before the grace period ends. */
    LAST_RETRY_MS = 20 * SECOND_MS,
    READ_MS = 3 * SECOND_MS,
    READ_MS_PER_NOTE = 5, /* added to the read interval for each note, to limit the load */
};

struct flow_watch {
    struct task task;
    json_t *notes;   /* stored flows by key, during a read */
    int64_t read_at; /* monotonic time of the next read */
    struct store_txn *txn;
    bool saves_all;
    int64_t revision;  /* configuration revision that was last checked for deleted objects */
    int64_t saving_ms; /* the time of the last commit */
};

/* Release 0.8 did not store this, but a single node has always had one source address. The value is
 * saved at once, because the store may be copied into a cluster before the next connection. */
static void adopt_sole_source(const struct flow_watch *w, struct mta_flow *f, const json_t *stored)
{
    f->is_sole_source = json_is_true(stored);
    if (!stored && !store_is_shared(control_store(w->task.c)))
        f->is_sole_source = f->has_state_changed = true;
}

/* The notes of release 0.8 and earlier have the address only in the failure text. */
static void adopt_unlisted_caller(struct mta_flow *f, const json_t *note)
{
    const char *address = x4_json_text(note, "unlisted-caller");

    if (!address && slice_has_prefix(slice_str(f->flow.why), UNLISTED_CALLER))
        address = f->flow.why + strlen(UNLISTED_CALLER);
    if (address)
        snprintf(f->unlisted_caller, sizeof(f->unlisted_caller), "%.*s",
                 (int)sizeof(f->unlisted_caller) - 1, address);
}

static void adopt_notes(void *ctx, int result)
{
    struct flow_watch *w = ctx;
    struct mta *mta = control_mta(w->task.c);

    JSON_FOR_MEMBER(key, note, w->notes) {
        const char *dn = x4_json_text(note, "object");
        const enum mta_way way = (enum mta_way)(*key - '0');
        const bool is_known = dn && way < MTA_WAYS && directory_find(mta_directory(mta), dn);
        struct mta_flow *f;

        if (result || !is_known)
            continue;
        f = mta_flow_of(mta, dn, way);
        if (!f)
            continue;
        if (x4_json_int(note, "changed-ms") > f->changed_ms) {
            *f = (struct mta_flow){.flow = flow_from_json(json_object_get(note, "flow")),
                                   .stage = (enum mta_stage)x4_json_int(note, "stage"),
                                   .failed_transfers = x4_json_int(note, "transfers"),
                                   .probation.failures = (unsigned)x4_json_int(note, "lost"),
                                   .changed_ms = x4_json_int(note, "changed-ms"),
                                   .saved_ms = x4_json_int(note, "changed-ms")};
            snprintf(f->caller, sizeof(f->caller), "%s", x4_json_text_or(note, "caller", ""));
            adopt_unlisted_caller(f, note);
            if (way == MTA_WAY_SOURCE)
                adopt_sole_source(w, f, json_object_get(note, "sole-source"));
        } else if (x4_json_int(note, "changed-ms") < f->changed_ms) {
            const bool is_failing = f->flow.failures > 0;
            const bool is_stored_as_failing =
                x4_json_int(json_object_get(note, "flow"), "failures") > 0;

            if (is_failing != is_stored_as_failing)
                f->has_state_changed = true;
        }
    }
    w->read_at =
        control_now(w->task.c) + READ_MS + READ_MS_PER_NOTE * (int64_t)json_object_size(w->notes);
    json_object_clear(w->notes);
}

static int read_notes(struct store *reader, void *ctx)
{
    return mta_notes_read(reader, TOPIC, ((struct flow_watch *)ctx)->notes);
}

void flow_watch_read(struct flow_watch *w)
{
    if (w && !w->task.is_reading)
        task_try_read(w, read_notes, adopt_notes);
}

/* ---- saving ---------------------------------------------------------------------------------- */

/* A change between working and failing is saved at once. Other changes, such as the time of the
 * last success, are saved only periodically. */
static bool needs_saving(const struct flow_watch *w, const char *dn, const struct mta_flow *f)
{
    bool is_shared_connector;

    if (f->has_state_changed)
        return true;
    if (!f->is_unsaved)
        return false;
    if (w->saves_all)
        return true;
    is_shared_connector = w->task.c->cluster_view && mta_find_queue(control_mta(w->task.c), dn);
    return llabs(w->saving_ms - f->saved_ms) >=
           (is_shared_connector ? SHARED_MS : SUCCESS_SAVED_MS);
}

static void save_if_due(void *ctx, const char *dn, enum mta_way way, struct mta_flow *f)
{
    struct flow_watch *w = ctx;
    struct mta *mta = control_mta(w->task.c);
    const bool is_gone = w->revision != directory_revision(mta_directory(mta)) &&
                         !directory_find(mta_directory(mta), dn);
    char key[1 + CONF_DN_MAX + 1] = {(char)('0' + way)};
    struct slice whole_key;

    if (!is_gone && !needs_saving(w, dn, f))
        return;
    if (!w->txn)
        w->txn = store_begin(mta_store(mta));
    if (!w->txn)
        return;
    whole_key = slice_make(key, 1 + conf_dn_key(slice_str(dn), key + 1).len);
    if (is_gone) {
        store_delete_note(w->txn, SLICE_LIT(TOPIC), whole_key);
        *f = (struct mta_flow){.changed_ms = 0};
        return;
    }
    mta_note_put(w->txn, SLICE_LIT(TOPIC), whole_key, INT64_MAX,
                 json_pack("{s:s, s:o, s:i, s:s, s:s, s:I, s:I, s:i, s:o*}", "object", dn, "flow",
                           flow_json(&f->flow), "stage", (int)f->stage, "caller", f->caller,
                           "unlisted-caller", f->unlisted_caller, "changed-ms",
                           (json_int_t)f->changed_ms, "transfers", (json_int_t)f->failed_transfers,
                           "lost", (int)f->probation.failures, "sole-source",
                           way == MTA_WAY_SOURCE ? json_boolean(f->is_sole_source) : NULL));
    /* The queue may move before the other nodes would next read the notes. */
    if (way == MTA_WAY_SOURCE)
        store_notify(w->txn, STORE_NOTIFY_NOTE, 0, FLOW_NOTIFICATION);
    f->saved_ms = w->saving_ms;
    f->is_unsaved = f->has_state_changed = false;
}

static void mark_unsaved(void *ctx, const char *dn, enum mta_way way, struct mta_flow *f)
{
    (void)ctx;
    (void)dn;
    (void)way;
    f->is_unsaved = true;
}

static void saved(void *ctx, int result)
{
    struct flow_watch *w = ctx;

    if (task_release(w) && result)
        mta_each_flow(control_mta(w->task.c), mark_unsaved, NULL);
}

void flow_watch_save(struct flow_watch *w, bool all_of_them)
{
    if (!w || control_commits_wait(w->task.c) || mta_is_inquiry(control_mta(w->task.c)))
        return;
    w->saves_all = all_of_them;
    w->saving_ms = mta_wall(control_mta(w->task.c));
    mta_each_flow(control_mta(w->task.c), save_if_due, w);
    w->revision = directory_revision(mta_directory(control_mta(w->task.c)));
    if (!w->txn)
        return;
    task_hold(w);
    store_commit(&w->txn, saved, w);
}

/* ---- the timer ------------------------------------------------------------------------------- */

/* A connector without mail does not normally connect, so it needs retries to detect that its
 * partner has recovered. The interval grows up to open-interval, because a partner may block a
 * client that keeps failing. */
static bool is_idle_retry_due(const struct flow *out, const struct connector_figures *connector,
                              int64_t now_ms)
{
    const int64_t since_failure_ms = now_ms - out->failed_ms;
    const int64_t lasted_ms = out->failed_ms - out->failing_since_ms;

    if (since_failure_ms < FLOW_PATIENCE_MS / 2)
        return false;
    return since_failure_ms >= lasted_ms || since_failure_ms >= connector->open_interval_ms;
}

/* Regular retries are minutes apart by the end of the grace period. One extra attempt avoids paging
 * somebody about a partner that has already recovered. */
static bool is_last_retry_due(const struct control *c, const struct flow *out,
                              const struct connector_figures *connector)
{
    const int64_t due_ms = out->failing_since_ms + policy_grace_ms(c) - LAST_RETRY_MS;

    return x4_json_flag(connector->failure, "transient") && out->failed_ms < due_ms &&
           mta_wall(c->p.mta) >= due_ms;
}

static void retry_if_due(const struct control *c, const struct mta_queue *queue)
{
    const struct mta_flow *out = &queue->flows[MTA_WAY_OUT];
    const bool is_idle = queue->count == queue->held_count;
    struct connector_figures connector;
    bool needs_idle_retry;

    if (!out->flow.failures || out->stage != MTA_STAGE_BIND ||
        !connector_figures(queue, &connector))
        return;
    if (connector.activation != MTA_ACTIVE || connector.is_in_use)
        return;
    needs_idle_retry = is_idle && is_idle_retry_due(&out->flow, &connector, mta_wall(c->p.mta));
    if (needs_idle_retry || is_last_retry_due(c, &out->flow, &connector))
        connectors_open(c->p.connectors, queue->dn);
}

/* Returns true if all failed transfers were of one message, and the queue is now empty. The message
 * itself was then the likely cause, so the failures can be cleared. On probation, the message
 * may only have been diverted. */
static bool is_failed_message_gone(const struct mta_queue *queue)
{
    if (queue->count || !queue->failed_transfers.object_id)
        return false;
    if (probation_applies(&queue->flows[MTA_WAY_OUT].probation))
        return false;
    return mta_is_home(queue) && queue->flows[MTA_WAY_OUT].stage == MTA_STAGE_TRANSFER;
}

/* The configuration has only the end of a rotation, but the warning period depends on its length.
 */
static void record_password_rotation(struct mta *mta, struct mta_queue *queue)
{
    const struct conf_object *connector = directory_find(mta_directory(mta), queue->dn);
    struct mta_flow *rotation = &queue->flows[MTA_WAY_ROTATION];

    if (!connector || !mta_is_home(queue))
        return;
    if (!x4_json_text(connector->json, "old-password-until"))
        mta_flow_clear_failures(mta, rotation);
    else if (!rotation->flow.failures)
        mta_flow_failed(mta, rotation, MTA_STAGE_BIND, NULL);
}

static void tick(void *ctx)
{
    struct flow_watch *w = ctx;
    const struct control *c = w->task.c;

    flow_watch_save(w, false);
    if (c->cluster_view && control_now(c) >= w->read_at)
        flow_watch_read(w);
    for (struct mta_queue *q = NULL; (q = mta_next_queue(c->p.mta, q)) != NULL;) {
        retry_if_due(c, q);
        record_password_rotation(c->p.mta, q);
        /* The alert may have been dismissed on any node, or the failing mail may be gone. */
        if (q->on_probation || probation_applies(&q->flows[MTA_WAY_OUT].probation))
            mta_diversion_wake_connector(q);
        if (is_failed_message_gone(q))
            mta_flow_clear_failures(c->p.mta, &q->flows[MTA_WAY_OUT]);
    }
    task_wake_in(w, TICK_MS);
}

struct flow_watch *flow_watch_new(struct control *c)
{
    struct flow_watch *w = task_new_with_timer(c, NULL, sizeof(*w), NULL, tick);

    if (!w)
        return NULL;
    w->notes = task_keep(w, json_object());
    adopt_notes(w, read_notes(control_store(c), w));
    task_wake_in(w, TICK_MS);
    return w;
}
