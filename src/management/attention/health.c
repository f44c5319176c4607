/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/status: the figures of management/monitor, with the verdict on them. */
#include "management/attention/backups.h"
#include "management/attention/verdict.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/events/alerts.h"
#include "management/monitor/monitor.h"
#include "mta/spool/damage.h"

enum { PATIENCE_MS = 2000 }; /* half of what "x400ctl health" allows */

struct waiting_status {
    struct task task;
    int64_t due_at; /* monotonic */
};

static void reply_status(struct control *c, struct admin_reply *reply)
{
    json_t *status = control_status_json(c);

    json_object_set_new(status, "verdict", verdict_from(c, attention_digest(c)));
    json_object_set(status, "lost-span", c->lost_span);
    json_object_set_new(status, "last-backup-ms", backup_last_time(c));
    admin_reply_json(reply, status);
}

/* Reads run in their order, so this one ends after the portion of alerts that is being read. */
static int read_nothing(struct store *reader, void *ctx)
{
    (void)reader;
    (void)ctx;
    return X4_OK;
}

/* Whoever has just deleted the last damaged message expects the fault to be gone. So while damage
 * is known, the status first checks whether it is still there. Just after a start it also waits for
 * the alerts, on which the verdict rests. */
static void reply_after_review(void *ctx, int result)
{
    struct task *t = ctx;

    if (!result && t->c->admin && control_first_count(t->c) == FIRST_COUNT_RUNS &&
        control_now(t->c) < ((struct waiting_status *)t)->due_at) {
        task_try_read(t, read_nothing, reply_after_review);
        return;
    }
    reply_status(t->c, t->reply);
    task_free(t);
}

/* Later the status never waits for a shared database, which may be unreachable. So in a cluster the
 * check for damage runs in the background, and the next status shows its result. */
void control_status(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    const bool waits = (mta_has_damage(c->p.mta) && !c->cluster_view) ||
                       control_first_count(c) == FIRST_COUNT_RUNS;
    struct waiting_status *t = waits ? task_new(c, NULL, sizeof(*t), NULL) : NULL;

    (void)query;
    if (!t) {
        mta_damage_review(c->p.mta, MTA_NO_CALLBACK);
        reply_status(c, reply);
        return;
    }
    t->due_at = control_now(c) + PATIENCE_MS;
    t->task.reply = reply; /* Set only now, so that task_new() cannot send an error reply. */
    if (!mta_has_damage(c->p.mta) ||
        !mta_damage_review(c->p.mta, (struct mta_done){reply_after_review, t}))
        reply_after_review(t, X4_OK);
}
