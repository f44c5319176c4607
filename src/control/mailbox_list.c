/* SPDX-License-Identifier: Apache-2.0 */
/* Lists of mailboxes. Counting the entries of one is what takes time, so it is done only for those
 * that are shown, unless the filter asks for a count. */
#include "control/mailbox.h"

#include "base/error.h"
#include "control/address_filter.h"
#include "control/filter.h"

#include <stdlib.h>

enum { WORK_OF_A_STEP = 16 }; /* work is measured in entries counted */

enum { NAME, ADDRESS, ENTRIES, UNREAD };
static const struct filter_field fields[] = {
    [NAME] = {"name", FILTER_TEXT, NULL, "name or display name"},
    [ADDRESS] = {"address", FILTER_TEXT, NULL, "one of its O/R addresses"},
    [ENTRIES] = {"entries", FILTER_NUMBER, NULL, "number of entries"},
    [UNREAD] = {"unread", FILTER_NUMBER, NULL, "number of unread entries"},
    {0},
};

struct row {
    const struct conf_object *mailbox;
    struct store_tally tally;
};

static json_t *row_json(const struct row *row)
{
    const struct conf_object *o = row->mailbox;
    const struct store_tally *t = &row->tally;

    return json_pack("{s:s, s:s, s:s*, s:s*, s:I, s:I}", "mailbox", o->dn, "name",
                     conf_dn_leaf(o->dn), "display-name", conf_str(o, "display-name"), "address",
                     conf_item(o, "addresses", 0), "entries", (json_int_t)t->entries, "unread",
                     (json_int_t)t->unread);
}

static json_t *mailbox_json(struct control *c, const struct conf_object *o)
{
    struct row row = {.mailbox = o};

    store_tally_deliveries(control_store(c), slice_str(o->dn), &row.tally);
    return row_json(&row);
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
            if (control_address_fits(term, text))
                return true;
        return false;
    case ENTRIES: return filter_number(term, row->tally.entries);
    default: return filter_number(term, row->tally.unread);
    }
}

struct search {
    struct control *c;
    struct arena arena;
    struct directory *directory;
    const struct filter *filter;
    struct row row; /* to be looked at; without a mailbox at the end */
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

static bool needs_counting(struct search *s)
{
    return !s->row.tally.complete &&
           (filter_uses(s->filter, ENTRIES) || filter_uses(s->filter, UNREAD) ||
            filter_matches(s->filter, test_field, &s->row));
}

static bool print_mailboxes(void *ctx, struct buf *out)
{
    struct search *s = ctx;
    struct row *row = &s->row;

    buf_text(out, s->begun ? " " : "{\"items\":[");
    s->begun = true;
    for (int64_t work = 0; row->mailbox; work += WORK_OF_A_STEP) {
        if (work >= STORE_TALLY_STEP)
            return true;
        if (needs_counting(s)) {
            if (store_tally_step(control_store(s->c), slice_str(row->mailbox->dn), &row->tally))
                out->error = X4_EIO;
            work += row->tally.entries;
            continue;
        }
        if (row->tally.complete && filter_matches(s->filter, test_field, row)) {
            if (s->left-- == 0)
                break;
            control_print(row_json(row), &s->any, out);
        }
        *row = (struct row){.mailbox = directory_next(s->directory, CONF_MAILBOX, row->mailbox)};
    }
    control_end_page(row->mailbox ? json_string(row->mailbox->dn) : json_null(), out);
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
    s->row.mailbox = directory_seek(s->directory, cursor ? cursor : "", false);
    if (s->row.mailbox && s->row.mailbox->class_->id != CONF_MAILBOX)
        s->row.mailbox = directory_next(s->directory, CONF_MAILBOX, s->row.mailbox);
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
