/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the API about the history of the configuration: the list of revisions, one revision with
 * its changes, and the comparison of two. A revision can change very many objects and is stored in
 * parts. So the reading thread prints the answer part by part, and the event loop only passes the
 * text on. */
#include "base/error.h"
#include "base/json_time.h"
#include "conf/directory/history.h"
#include "management/common/handlers.h"
#include "management/common/printing.h"
#include "management/common/task.h"
#include "management/config/revision.h"

enum { LISTED = 50, CHANGES_LISTED = 3, OBJECTS_COMPARED = 2000 };

struct reader {
    struct task task;
    struct revision_reader revisions;
    bool (*step)(struct reader *r, struct buf *out); /* returns false after the last step */
    struct buf text;                                 /* of the portion */
    bool more;
    struct admin_query query; /* only its params and id */
    json_t *record;           /* of the revision that is being read */
    struct admin_difference difference;
    int64_t left;      /* revisions or changes that may still be printed */
    int64_t before;    /* a list goes on before this revision */
    int64_t before_ms; /* the time of that revision */
    json_t *sum;       /* of a comparison, see conf_change_add() */
    bool incomplete;
};

static void clear(void *ctx)
{
    struct reader *r = ctx;

    json_decref(r->record);
    json_decref(r->difference.changes);
    revision_reader_free(&r->revisions);
    buf_free(&r->text);
}

/* NULL after an error reply. */
static struct reader *reader_new(struct control *c, const struct admin_query *query, bool backward,
                                 struct admin_reply *reply)
{
    struct reader *r = task_new(c, reply, sizeof(*r), clear);

    if (!r)
        return NULL;
    r->query = (struct admin_query){.id = query->id,
                                    .params = task_keep(r, json_deep_copy(query->params))};
    revision_reader_init(&r->revisions, c, backward);
    buf_init(&r->text, CONTROL_ARENA);
    return r;
}

static int read_portion(struct store *store, void *ctx)
{
    struct reader *r = ctx;

    r->revisions.store = store;
    r->revisions.work = 0;
    buf_reset(&r->text);
    do
        r->more = r->step(r, &r->text);
    while (r->more && !r->text.error && r->revisions.work + r->text.len < REVISION_BATCH_SIZE);
    return r->text.error;
}

static bool print_portion(void *ctx, struct buf *out)
{
    const struct reader *r = ctx;

    buf_slice(out, buf_view(&r->text));
    return r->more;
}

static void reply_in_steps(struct reader *r, const char *opening,
                           bool (*step)(struct reader *r, struct buf *out))
{
    r->step = step;
    task_print(r, opening, read_portion, print_portion);
}

/* ---- the list -------------------------------------------------------------------------------- */

static bool is_searched(const struct reader *r)
{
    const char *text = admin_query_text(&r->query, "search");
    const int64_t time_ms = x4_json_int(r->record, "time-ms");

    if (time_ms < admin_query_int(&r->query, "since-ms", 0) ||
        time_ms >= admin_query_int(&r->query, "until-ms", INT64_MAX))
        return false;
    return !text || strcasestr(x4_json_text_or(r->record, "user", ""), text) ||
           strcasestr(x4_json_text_or(r->record, "comment", ""), text) ||
           strcasestr(x4_json_text_or(r->record, "summary", ""), text);
}

/* Returns the first few changes of a part that concern this object, or any if dn is NULL. */
static json_t *first_changes(const json_t *part, const char *dn)
{
    json_t *changes = json_array();

    for (size_t i = 0; i < json_array_size(part) && json_array_size(changes) < CHANGES_LISTED;
         i++) {
        json_t *change = json_array_get(part, i);

        if (!dn || conf_dn_equal(x4_json_text_or(change, "object", ""), dn))
            json_array_append(changes, change);
    }
    return changes;
}

/* The parts of an old revision may have been deleted under a lower limit than the present one. */
static int read_part_if_kept(struct reader *r)
{
    const int error = revision_read_part(&r->revisions, &r->difference);

    if (error != X4_ENOTFOUND)
        return error;
    r->difference.next = r->difference.end;
    return json_object_set_new(r->record, "kept", json_false()) ? X4_ENOMEM : X4_OK;
}

/* Prints the revision, unless the request is about an object that the revision has not changed.
 * Returns false if the next part has to be read to decide that. */
static bool list_revision(struct reader *r, struct buf *out)
{
    const char *dn = admin_query_text(&r->query, "object");
    const int error = read_part_if_kept(r);

    if (error)
        out->error = error;
    if (json_object_set_new(r->record, "changes", first_changes(r->difference.changes, dn)))
        out->error = X4_ENOMEM;
    if (dn && json_array_size(json_object_get(r->record, "changes")) == 0)
        return r->difference.next >= r->difference.end;
    control_print(json_incref(r->record), &r->task.any, out);
    r->left--;
    return true;
}

/* Revision 1 is the initial configuration, so a complete history of changes begins with 2. */
static void end_list(const struct reader *r, struct buf *out)
{
    const int64_t since_ms = admin_query_int(&r->query, "since-ms", INT64_MAX);

    buf_text(out, "],\"next\":null");
    if (r->before > 2 && since_ms < r->before_ms)
        buf_printf(out,
                   ",\"notice\":\"The period is incomplete: the revisions before %lld (%s) are no "
                   "longer kept.\"",
                   (long long)r->before, utc_text(r->before_ms).text);
    buf_u8(out, '}');
}

static bool list_more(struct reader *r, struct buf *out)
{
    const int error =
        r->record ? X4_OK : revision_find(&r->revisions, r->before - 1, &r->record, &r->difference);

    if (error == X4_ENOTFOUND)
        end_list(r, out);
    else if (error)
        out->error = error;
    else if (!r->left)
        buf_printf(out, "],\"next\":\"%lld\"}", (long long)r->before);
    if (error || !r->left)
        return false;
    if (!is_searched(r) || list_revision(r, out)) {
        r->before = r->difference.revision;
        r->before_ms = x4_json_int(r->record, "time-ms");
        x4_json_replace(&r->record, NULL);
    }
    return true;
}

void control_revisions(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct reader *r = reader_new(ctx, query, true, reply);

    if (!r)
        return;
    r->left = admin_query_int(query, "limit", LISTED);
    r->before = admin_query_int(query, "cursor", INT64_MAX);
    reply_in_steps(r, "{\"items\":[", list_more);
}

/* ---- one revision ---------------------------------------------------------------------------- */

static bool show_more(struct reader *r, struct buf *out)
{
    const int error = read_part_if_kept(r);
    const json_t *part = r->difference.changes;

    if (error)
        out->error = error;
    for (size_t i = 0; i < json_array_size(part) && r->left; i++, r->left--)
        control_print(json_incref(json_array_get(part, i)), &r->task.any, out);
    if (part && r->left)
        return true;
    control_print_rest(r->record, out);
    return false;
}

static int find_shown(struct store *store, void *ctx)
{
    struct reader *r = ctx;
    int error;

    r->revisions.store = store;
    error = revision_find(&r->revisions, r->query.id, &r->record, &r->difference);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static void show_if_found(void *ctx)
{
    struct reader *r = ctx;
    char text[CONTROL_TEXT];

    if (r->record) {
        reply_in_steps(r, "{\"changes\":[", show_more);
        return;
    }
    revision_explain(&r->revisions, r->query.id, X4_ENOTFOUND, text, sizeof(text));
    task_refuse(r, X4_ENOTFOUND, "%s", text);
}

void control_revision(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct reader *r = reader_new(ctx, query, false, reply);

    if (!r)
        return;
    r->left = admin_query_int(query, "limit", INT64_MAX);
    task_read(r, find_shown, show_if_found);
}

/* ---- two revisions --------------------------------------------------------------------------- */

static int add_part(struct reader *r)
{
    struct admin_difference *d = &r->difference;
    int error = revision_read_difference(&r->revisions, d);

    for (size_t i = 0; !error && i < json_array_size(d->changes); i++) {
        const int added = conf_change_add(r->sum, json_array_get(d->changes, i), OBJECTS_COMPARED);

        r->incomplete |= added == X4_ELIMIT;
        error = added == X4_ELIMIT ? X4_OK : added;
    }
    if (error == X4_ENOTFOUND) { /* A comparison with a gap would be wrong. */
        json_object_clear(r->sum);
        r->incomplete = true;
        r->left = 0;
        return X4_OK;
    }
    if (!error && !d->changes) {
        *d = (struct admin_difference){.revision = d->revision + 1};
        r->left--;
    }
    return error;
}

static bool compare_more(struct reader *r, struct buf *out)
{
    const int error = r->left ? add_part(r) : X4_OK;

    if (error)
        out->error = error;
    for (int n = 0; !r->left && n < CONTROL_PRINTED_AT_ONCE; n++) {
        void *first = json_object_iter(r->sum);

        if (!first) {
            buf_printf(out, "],\"complete\":%s}", r->incomplete ? "false" : "true");
            return false;
        }
        if (!conf_change_is_void(json_object_iter_value(first)))
            control_print(json_incref(json_object_iter_value(first)), &r->task.any, out);
        json_object_del(r->sum, json_object_iter_key(first));
    }
    return true;
}

void control_revisions_compare(void *ctx, const struct admin_query *query,
                               struct admin_reply *reply)
{
    const int64_t newest = directory_revision(mta_directory(control_mta(ctx)));
    const int64_t from = admin_query_int(query, "from", 0),
                  to = admin_query_int(query, "to", newest);
    struct reader *r;

    if (from > newest || to > newest) {
        admin_reply_error(reply, X4_ENOTFOUND, "revision %lld does not exist",
                          (long long)(from > to ? from : to));
        return;
    }
    if (from < 1 || from > to) {
        admin_reply_error(reply, X4_EINVAL, "from: must be the earlier of the two revisions");
        return;
    }
    r = reader_new(ctx, query, false, reply);
    if (!r)
        return;
    r->sum = task_keep(r, json_object());
    r->left = to - from;
    r->difference.revision = from + 1;
    reply_in_steps(r, "{\"changes\":[", compare_more);
}
