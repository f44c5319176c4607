/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the tokens of the mail API on which an application depends. Tokens that are idle or have
 * been replaced may expire without an alert. */
#include "base/units.h"
#include "management/attention/watch/watch.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/tokens/tokens.h"

#define IDLE_MS (INT64_C(35) * DAY_MS) /* long enough for a monthly job */

struct token_watch {
    struct task task;
    json_t *in_use;
    /* During a read, the reader thread owns the following members. */
    struct directory *directory;
    int64_t now_ms;
    json_t *found;
};

/* A token has replaced the other tokens of a mailbox that were idle throughout the second half of
 * its own period of use. A clean switch is thus recognized with the first request, whereas two
 * applications that have long shared a mailbox do not replace each other.
 *
 * `cutoffs` maps each mailbox to the latest such midpoint. */
static void raise_cutoffs(json_t *cutoffs, const json_t *token)
{
    const char *start = json_object_get(token, "first-used-ms") ? "first-used-ms" : "created-ms";
    const int64_t used_ms = x4_json_int(token, "used-ms");
    const int64_t midpoint_ms = x4_json_int(token, start) / 2 + used_ms / 2;

    if (midpoint_ms > used_ms) /* The token was never used, or the clock has gone back. */
        return;
    JSON_FOR(mailbox, json_object_get(token, "mailboxes")) {
        const char *dn = x4_json_text_or(mailbox, "mailbox", "");

        if (midpoint_ms > x4_json_int(cutoffs, dn))
            json_object_set_new(cutoffs, dn, json_integer(midpoint_ms));
    }
}

static bool is_in_use(const json_t *token, const json_t *cutoffs, int64_t now_ms)
{
    const int64_t used_ms = x4_json_int(token, "used-ms");
    const int64_t refused_ms = x4_json_int(token, "refused-ms");
    const int64_t presented_ms = refused_ms > used_ms ? refused_ms : used_ms;

    if (presented_ms < now_ms - IDLE_MS)
        return false;
    JSON_FOR(mailbox, json_object_get(token, "mailboxes")) {
        const int64_t cutoff_ms = x4_json_int(cutoffs, x4_json_text_or(mailbox, "mailbox", ""));

        if (x4_json_flag(mailbox, "enabled") && presented_ms >= cutoff_ms)
            return true;
    }
    return false;
}

static int find_tokens(struct store *reader, void *ctx)
{
    struct token_watch *w = ctx;
    json_t *tokens = json_array();
    json_t *cutoffs = json_object();
    const int error = tokens_read(reader, w->directory, w->now_ms, tokens);

    json_array_clear(w->found);
    JSON_FOR(token, tokens)
        raise_cutoffs(cutoffs, token);
    JSON_FOR(token, tokens) {
        if (is_in_use(token, cutoffs, w->now_ms))
            json_array_append(w->found, token);
    }
    json_decref(cutoffs);
    json_decref(tokens);
    return error;
}

static void release_directory(void *ctx)
{
    directory_unref(&((struct token_watch *)ctx)->directory);
}

/* After an error, the alerts remain unchanged until the next read. */
static void adopt_tokens(void *ctx, int result)
{
    struct token_watch *w = ctx;
    json_t *outdated = w->in_use;

    release_directory(w);
    if (result)
        return;
    w->in_use = w->found;
    w->found = outdated;
}

static void wake(void *ctx)
{
    struct token_watch *w = ctx;
    struct mta *mta = control_mta(w->task.c);

    task_wake_in(w, MINUTE_MS);
    if (w->task.is_reading)
        return;
    w->directory = directory_ref(mta_directory(mta));
    w->now_ms = mta_wall(mta);
    task_try_read(w, find_tokens, adopt_tokens);
}

struct token_watch *token_watch_new(struct control *c)
{
    struct token_watch *w = task_new_with_timer(c, NULL, sizeof(*w), release_directory, wake);

    if (w && !mta_is_inquiry(control_mta(c))) {
        w->in_use = task_keep(w, json_array());
        w->found = task_keep(w, json_array());
        task_wake_in(w, 0);
    }
    return w;
}

const json_t *tokens_in_use(const struct control *c)
{
    return c->token_watch ? c->token_watch->in_use : NULL;
}
