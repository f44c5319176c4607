/* SPDX-License-Identifier: Apache-2.0 */
/* Applies a command to everything that matches --filter: journal entries, cases, archive entries or
 * mailbox entries. As with the queue, the selection is fixed first, then shown and confirmed, and
 * --dry-run stops there.
 *
 * Each item then gets the same request as in the command for a single item, with the same checks
 * and events. The requests are sent one after the other, which keeps the order of messages, and
 * leaves at most one item in doubt after a failure. Deletions have no order to keep, and are sent
 * in batches. A command looks like this:
 *
 *     bulk_begin(&b, "archive");
 *     rows = bulk_find(&b, ctl, path);
 *     JSON_FOR(row, rows)
 *         bulk_add() and affected_add_archived(), or bulk_skip();
 *     return bulk_run(&b);
 *
 * After a failure, the later steps do nothing. */
#pragma once

#include "prog/x400ctl/request/affected.h"

struct bulk {
    struct ctl *ctl;
    const char *one, *many;  /* "entry", "entries" */
    const char *verb, *done; /* "Delete", "deleted" */
    const char *place;       /* ends the question, as in " from ann"; default: the --to options */
    /* Builds the request for one item, sends it with bulk_send(), and returns it. */
    struct request (*apply)(const struct bulk *b, const json_t *item);
    void *ctx;
    /* Replaces apply(), for up to API_ENTRIES_AT_ONCE items. The response has their outcomes. */
    struct request (*apply_batch)(const struct bulk *b, size_t first, size_t count);
    /* The items still match after they have been processed, so the command has --resume. Its
     * requests must have keys by which the server recognizes them for a day. */
    bool is_resumable;
    bool skipping_fails;    /* A skipped item makes the exit status nonzero. */
    const char *count_name; /* another name for the count in the JSON output; may be NULL */

    /* The remaining members are set by the functions below. */
    int status;
    const char *filter;
    int64_t run_ms; /* if resumable: the time of the first run, which also identifies it */
    json_t *items, *groups, *skipped;
    json_t *places; /* a second breakdown for the preview */
    struct affected affected;
    int64_t oldest_ms, newest_ms;
};

/* list is as in struct affected. */
void bulk_begin(struct bulk *b, const char *list);
/* Returns the matching rows of a route that lists the newest first, in reverse order. The daemon
 * is that of `source`. The result is valid until the command ends. */
json_t *bulk_find(struct bulk *b, struct ctl *source, const char *path);
/* Selects an item, and returns it so that members for apply() can be added to its "id". The preview
 * counts the items of each group, such as "from Ann"; group may be NULL. */
json_t *bulk_add(struct bulk *b, const char *id, int64_t time_ms, const char *group);
/* Counts the last item in a second breakdown, which the preview shows after the groups. */
void bulk_count_place(struct bulk *b, const char *place);
void bulk_skip(struct bulk *b, const char *reason);
/* Like request_send(), but leaves an error response for the final report. */
bool bulk_send(struct request *r);
/* Returns the exit status. */
int bulk_run(struct bulk *b);
