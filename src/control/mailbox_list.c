/* SPDX-License-Identifier: Apache-2.0 */
/* Lists of mailboxes. Counting the entries of one is what takes time, so it is done only for those
 * that are shown, unless the filter asks for a count. */
#include "control/mailbox.h"

#include "base/error.h"
#include "control/filter.h"

#include <stdlib.h>

/* Work is measured in entries counted; a portion takes about a millisecond. */
enum { WORK_AT_ONCE = 10000, WORK_TO_MATCH = 10, WORK_TO_COUNT = 150 };

enum { NAME, ADDRESS, ENTRIES, UNREAD };
static const struct filter_field fields[] = {
    [NAME] = {"name", FILTER_TEXT, NULL, "name or display name"},
    [ADDRESS] = {"address", FILTER_TEXT, NULL, "one of its O/R addresses"},
    [ENTRIES] = {"entries", FILTER_NUMBER, NULL, "number of entries"},
    [UNREAD] = {"unread", FILTER_NUMBER, NULL, "number of unread entries"},
    {0},
};

struct row {
    struct control *c;
    const struct conf_object *mailbox;
    bool counted;
    struct store_tally tally;
};

static const struct store_tally *tally_of(struct row *row)
{
    if (!row->counted)
        store_tally_deliveries(control_store(row->c), slice_str(row->mailbox->dn), &row->tally);
    row->counted = true;
    return &row->tally;
}

static json_t *row_json(struct row *row)
{
    const struct conf_object *o = row->mailbox;
    const struct store_tally *t = tally_of(row);

    return json_pack("{s:s, s:s, s:s*, s:s*, s:I, s:I}", "mailbox", o->dn, "name",
                     conf_dn_leaf(o->dn), "display-name", conf_str(o, "display-name"), "address",
                     conf_item(o, "addresses", 0), "entries", (json_int_t)t->entries, "unread",
                     (json_int_t)t->unread);
}

static json_t *mailbox_json(struct control *c, const struct conf_object *o)
{
    return row_json(&(struct row){.c = c, .mailbox = o});
}

void control_mailboxes(void *ctx, struct admin_reply *reply)
{
    control_list_objects(ctx, CONF_MAILBOX, mailbox_json, reply);
}

static bool test_field(void *ctx, size_t field, const struct filter_term *term)
{
    struct row *row = ctx;
    const char *text;

    switch (field) {
    case NAME:
        text = conf_str(row->mailbox, "display-name");
        return filter_text(term, slice_str(conf_dn_leaf(row->mailbox->dn))) ||
               (text && filter_text(term, slice_str(text)));
    case ADDRESS:
        for (size_t i = 0; (text = conf_item(row->mailbox, "addresses", i)); i++)
            if (filter_text(term, slice_str(text)))
                return true;
        return false;
    case ENTRIES: return filter_number(term, tally_of(row)->entries);
    default: return filter_number(term, tally_of(row)->unread);
    }
}

struct search {
    struct control *c;
    struct arena arena;
    struct directory *directory;
    const struct filter *filter;
    const struct conf_object *next; /* to be looked at; NULL: the end */
    int64_t left;
    bool begun, any;
};

void control_end_page(json_t *next, struct buf *out)
{
    char *text = json_dumps(next, JSON_ENCODE_ANY);

    if (text)
        buf_printf(out, "],\"next\":%s}", text);
    else
        out->error = X4_ENOMEM;
    conf_json_text_free(text);
    json_decref(next);
}

static bool print_mailboxes(void *ctx, struct buf *out)
{
    struct search *s = ctx;

    buf_text(out, s->begun ? " " : "{\"items\":[");
    s->begun = true;
    for (int64_t work = 0; s->next; s->next = directory_next(s->directory, CONF_MAILBOX, s->next)) {
        struct row row = {.c = s->c, .mailbox = s->next};

        if (work >= WORK_AT_ONCE)
            return true;
        if (filter_matches(s->filter, test_field, &row)) {
            if (s->left-- == 0)
                break;
            control_print(row_json(&row), &s->any, out);
        }
        work += row.counted ? WORK_TO_COUNT + row.tally.entries : WORK_TO_MATCH;
    }
    control_end_page(s->next ? json_string(s->next->dn) : json_null(), out);
    return false;
}

static void end_search(void *ctx)
{
    struct search *s = ctx;

    directory_unref(&s->directory);
    arena_free(&s->arena);
    free(s);
}

void control_mailbox_search(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *cursor = admin_query_text(query, "cursor");
    struct search *s = malloc(sizeof(*s));

    if (!s) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *s = (struct search){.c = ctx,
                         .directory = directory_ref(mta_directory(control_mta(ctx))),
                         .left = admin_query_int(query, "limit", CONTROL_MAILBOX_PAGE)};
    arena_init(&s->arena, CONTROL_ARENA);
    s->next = cursor ? directory_find(s->directory, cursor)
                     : directory_next(s->directory, CONF_MAILBOX, NULL);
    if (cursor && !s->next) {
        admin_reply_error(reply, X4_ESTATE, "cursor: this mailbox no longer exists; start again");
        end_search(s);
        return;
    }
    if (s->next && s->next->class_->id != CONF_MAILBOX)
        s->next = directory_next(s->directory, CONF_MAILBOX, s->next);
    s->filter = control_filter(ctx, admin_query_text(query, "filter"), fields, &s->arena, reply);
    if (s->filter)
        admin_reply_pieces(
            reply, &(struct admin_pieces){"application/json", print_mailboxes, end_search, s});
    else
        end_search(s);
}

void control_mailbox_fields(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)ctx;
    (void)query;
    admin_reply_json(reply, control_filter_fields(fields));
}
