/* SPDX-License-Identifier: Apache-2.0 */
/* Answers submissions that have an Idempotency-Key. */
#include "management/submission/idempotency.h"

#include "management/common/task.h"
#include "mta/accept/idempotency.h"

#include <stdio.h>

struct keyed_request {
    struct task task;
    int refusal;            /* the error that it gets if its key is new, or X4_OK */
    char why[CONTROL_TEXT]; /* the text of that error */
    char key[MTA_KEY_MAX];
    struct mta_idempotent how;
};

static void answer(void *request, int error, const struct mta_accepted *accepted)
{
    struct keyed_request *r = request;

    if (error && error == r->refusal)
        task_refuse(r, error, "%s", r->why);
    else if (error)
        task_refuse(r, error, "%s; repeat the request with the same Idempotency-Key",
                    x4_strerror(error));
    else if (accepted->digest != r->how.digest)
        task_refuse(r, X4_EEXIST, "this Idempotency-Key was used with another envelope or content");
    else
        task_answer(r, json_pack("{s:s}", "mts-id", accepted->mts_id));
}

/* NULL after an error reply. */
static struct keyed_request *request_new(struct control *c, struct admin_reply *reply)
{
    struct keyed_request *r = task_new(c, reply, sizeof(*r), NULL);

    if (!r)
        return NULL;
    /* The key includes the user, so the keys of different users cannot collide. */
    snprintf(r->key, sizeof(r->key), "%s\n%s", admin_reply_user(reply), admin_reply_key(reply));
    r->how = (struct mta_idempotent){
        .key = r->key, .digest = (int64_t)admin_reply_digest(reply), .done = answer, .ctx = r};
    return r;
}

void idempotency_submit(struct control *c, struct mta_in **in, struct admin_reply *reply)
{
    struct keyed_request *r = request_new(c, reply);

    if (r && mta_in_end_idempotent(in, &r->how))
        task_finish(r, X4_ENOMEM);
}

void idempotency_refuse(struct control *c, int error, const char *why, struct admin_reply *reply)
{
    struct keyed_request *r = request_new(c, reply);

    if (!r)
        return;
    r->refusal = error;
    snprintf(r->why, sizeof(r->why), "%s", why);
    if (mta_refuse_idempotent(control_mta(c), error, &r->how))
        task_finish(r, X4_ENOMEM);
}
