/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/status: the figures of management/monitor, with the verdict on them. */
#include "management/attention/verdict.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/monitor/monitor.h"
#include "mta/spool/damage.h"

static void reply_status(struct control *c, struct admin_reply *reply)
{
    json_t *status = control_status_json(c);

    json_object_set_new(status, "verdict", verdict_from(c, attention_digest(c)));
    json_object_set(status, "lost-span", c->lost_span);
    admin_reply_json(reply, status);
}

/* Whoever has just deleted the last damaged message expects the fault to be gone. So while damage
 * is known, the status first checks whether it is still there. */
static void reply_after_review(void *ctx, int result)
{
    struct task *t = ctx;

    (void)result; /* Without an answer the fault stays as it is. */
    reply_status(t->c, t->reply);
    task_free(t);
}

/* The status never waits for a shared database, which may be unreachable. So in a cluster the check
 * for damage runs in the background, and the next status shows its result. */
void control_status(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    const bool waits = mta_has_damage(c->p.mta) && !c->cluster_view;
    struct task *t = waits ? task_new(c, NULL, sizeof(*t), NULL) : NULL;

    (void)query;
    if (!t) {
        mta_damage_review(c->p.mta, MTA_NO_CALLBACK);
        reply_status(c, reply);
        return;
    }
    t->reply = reply; /* Set only now, so that task_new() cannot send an error reply. */
    if (!mta_damage_review(c->p.mta, (struct mta_done){reply_after_review, t}))
        reply_after_review(t, X4_ENOMEM);
}
