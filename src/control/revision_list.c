/* SPDX-License-Identifier: Apache-2.0 */
/* Lists, shows and compares revisions. Each piece of an answer reads one part of a difference. */
#include "control/revision.h"

#include "base/error.h"
#include "conf/history.h"

#include <stdlib.h>

enum { LISTED = 50, CHANGES_LISTED = 3, OBJECTS_COMPARED = 2000, PRINTED_AT_ONCE = 64 };

struct reader {
    struct control *c;
    struct admin_query query; /* only its params */
    json_t *record;           /* of the revision that is being read */
    struct admin_difference difference;
    int64_t left;   /* revisions or changes that may still be printed */
    int64_t before; /* a list goes on before this revision */
    json_t *sum;    /* of a comparison, see conf_change_add() */
    bool begun, any, incomplete;
};

static void reader_free(void *ctx)
{
    struct reader *r = ctx;

    json_decref(r->query.params);
    json_decref(r->record);
    json_decref(r->difference.changes);
    json_decref(r->sum);
    free(r);
}

/* NULL after an error reply. */
static struct reader *reader_new(struct control *c, const struct admin_query *query,
                                 struct admin_reply *reply)
{
    struct reader *r = calloc(1, sizeof(*r));

    if (r)
        *r = (struct reader){.c = c, .query.params = json_incref(query->params)};
    else
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
    return r;
}

static void reply_in_pieces(struct reader *r, bool (*more)(void *ctx, struct buf *out),
                            struct admin_reply *reply)
{
    admin_reply_pieces(reply, &(struct admin_pieces){"application/json", more, reader_free, r});
}

static void reply_unreadable(struct reader *r, int64_t revision, int error,
                             struct admin_reply *reply)
{
    char text[CONTROL_TEXT];

    revision_explain(r->c, revision, error, text, sizeof(text));
    admin_reply_error(reply, error, "%s", text);
    reader_free(r);
}

static const char *text_in(const json_t *json, const char *name)
{
    const char *text = json_string_value(json_object_get(json, name));

    return text ? text : "";
}

/* ---- the list -------------------------------------------------------------------------------- */

static bool is_searched(const struct reader *r)
{
    const char *text = admin_query_text(&r->query, "search");

    return !text || strcasestr(text_in(r->record, "user"), text) ||
           strcasestr(text_in(r->record, "comment"), text) ||
           strcasestr(text_in(r->record, "summary"), text);
}

/* dn NULL: of any object. */
static json_t *first_changes(const json_t *part, const char *dn)
{
    json_t *changes = json_array();

    for (size_t i = 0; i < json_array_size(part) && json_array_size(changes) < CHANGES_LISTED;
         i++) {
        json_t *change = json_array_get(part, i);

        if (!dn || conf_dn_equal(text_in(change, "object"), dn))
            json_array_append(changes, change);
    }
    return changes;
}

/* Prints the revision if it is wanted. False: only a further part can tell. */
static bool list_revision(struct reader *r, struct buf *out)
{
    const char *dn = admin_query_text(&r->query, "object");
    const int error = revision_read_part(r->c, &r->difference);

    if (error && error != X4_ENOTFOUND)
        out->error = error;
    if (json_object_set_new(r->record, "changes", first_changes(r->difference.changes, dn)))
        out->error = X4_ENOMEM;
    if (dn && json_array_size(json_object_get(r->record, "changes")) == 0)
        return r->difference.next >= r->difference.end;
    control_print(json_incref(r->record), &r->any, out);
    r->left--;
    return true;
}

static bool list_more(void *ctx, struct buf *out)
{
    struct reader *r = ctx;
    const int error =
        r->record ? X4_OK : revision_find(r->c, r->before - 1, &r->record, &r->difference);

    buf_text(out, r->begun ? " " : "{\"items\":[");
    r->begun = true;
    if (error == X4_ENOTFOUND)
        buf_text(out, "],\"next\":null}");
    else if (error)
        out->error = error;
    else if (!r->left)
        buf_printf(out, "],\"next\":\"%lld\"}", (long long)r->before);
    if (error || !r->left)
        return false;
    if (!is_searched(r) || list_revision(r, out)) {
        r->before = r->difference.revision;
        json_decref(r->record);
        r->record = NULL;
    }
    return true;
}

void control_revisions(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct reader *r = reader_new(ctx, query, reply);

    if (!r)
        return;
    r->left = admin_query_int(query, "limit", LISTED);
    r->before = admin_query_int(query, "cursor", INT64_MAX);
    reply_in_pieces(r, list_more, reply);
}

/* ---- one revision ---------------------------------------------------------------------------- */

static bool show_more(void *ctx, struct buf *out)
{
    struct reader *r = ctx;
    const int error = revision_read_part(r->c, &r->difference);
    const json_t *part = r->difference.changes;

    if (error)
        out->error = error;
    buf_text(out, r->begun ? " " : "{\"changes\":[");
    r->begun = true;
    for (size_t i = 0; i < json_array_size(part) && r->left; i++, r->left--)
        control_print(json_incref(json_array_get(part, i)), &r->any, out);
    if (part && r->left)
        return true;
    control_print_rest(r->record, out);
    return false;
}

void control_revision(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct reader *r = reader_new(ctx, query, reply);
    int error;

    if (!r)
        return;
    r->left = admin_query_int(query, "limit", INT64_MAX);
    error = revision_find(ctx, query->id, &r->record, &r->difference);
    if (error || r->difference.revision != query->id)
        reply_unreadable(r, query->id, error ? error : X4_ENOTFOUND, reply);
    else
        reply_in_pieces(r, show_more, reply);
}

/* ---- two revisions --------------------------------------------------------------------------- */

static int add_part(struct reader *r)
{
    struct admin_difference *d = &r->difference;
    char text[CONTROL_TEXT];
    int error = control_difference(r->c, d, text, sizeof(text));

    for (size_t i = 0; !error && i < json_array_size(d->changes); i++) {
        const int added = conf_change_add(r->sum, json_array_get(d->changes, i), OBJECTS_COMPARED);

        r->incomplete |= added == X4_ELIMIT;
        error = added == X4_ELIMIT ? X4_OK : added;
    }
    if (error == X4_ENOTFOUND) { /* a sum with a gap would be wrong */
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

static bool compare_more(void *ctx, struct buf *out)
{
    struct reader *r = ctx;
    const int error = r->left ? add_part(r) : X4_OK;

    if (error)
        out->error = error;
    buf_text(out, r->begun ? " " : "{\"changes\":[");
    r->begun = true;
    for (int n = 0; !r->left && n < PRINTED_AT_ONCE; n++) {
        void *first = json_object_iter(r->sum);

        if (!first) {
            buf_printf(out, "],\"complete\":%s}", r->incomplete ? "false" : "true");
            return false;
        }
        if (!conf_change_is_void(json_object_iter_value(first)))
            control_print(json_incref(json_object_iter_value(first)), &r->any, out);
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
        admin_reply_error(reply, X4_ENOTFOUND, "there is no revision %lld",
                          (long long)(from > to ? from : to));
        return;
    }
    if (from < 1 || from > to) {
        admin_reply_error(reply, X4_EINVAL, "from: must be the earlier of the two revisions");
        return;
    }
    r = reader_new(ctx, query, reply);
    if (!r)
        return;
    r->sum = json_object();
    r->left = to - from;
    r->difference.revision = from + 1;
    reply_in_pieces(r, compare_more, reply);
}
