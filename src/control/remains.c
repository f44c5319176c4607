/* SPDX-License-Identifier: Apache-2.0 */
#include "control/remains.h"

#include "base/error.h"
#include "base/limits.h"
#include "control/mailbox.h"
#include "control/prune.h"
#include "mta/home.h"
#include "store/deliver.h"
#include "store/inspect.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    SHELF_MAX = CONF_DN_MAX + sizeof(REMAINS_SHELF "before 9223372036854775807)"),
    NAMES_AT_ONCE = 64
};
_Static_assert((int)SHELF_MAX <= (int)LIMIT_ORADDR_TEXT, "the store takes the name of a shelf");

/* ---- changes of the directory ---------------------------------------------------------------- */

static struct slice shelf_of(const char *when, int64_t revision, const char *dn,
                             char out[SHELF_MAX])
{
    snprintf(out, SHELF_MAX, REMAINS_SHELF "%s %lld)%s", when, (long long)revision, dn);
    return slice_str(out);
}

void remains_removed(struct store_txn *txn, const struct admin_change *change, const char *dn)
{
    char shelf[SHELF_MAX];

    store_move_deliveries(txn, slice_str(dn),
                          shelf_of("in", directory_revision(change->after), dn, shelf));
}

/* Entries under a name without a mailbox were left by an older version, or were being delivered
 * while it was removed. */
void remains_added(struct store_txn *txn, const struct admin_change *change, const char *dn)
{
    char shelf[SHELF_MAX];

    if (change->reverts)
        store_move_deliveries(txn, shelf_of("in", change->reverts, dn, shelf), slice_str(dn));
    else
        store_move_deliveries(txn, slice_str(dn),
                              shelf_of("before", directory_revision(change->after), dn, shelf));
}

/* ---- finding them ---------------------------------------------------------------------------- */

/* The DN that the mailbox had; NULL: name is a mailbox of today, or another shelf. */
static const char *former_dn(const struct control *c, const char *name)
{
    const struct conf_object *o;

    if (strncmp(name, REMAINS_SHELF, strlen(REMAINS_SHELF)) == 0)
        return strchr(name, '/');
    if (*name != '/')
        return NULL;
    o = directory_find(mta_directory(control_mta(c)), name);
    return o && o->class_->id == CONF_MAILBOX && strcmp(o->dn, name) == 0 ? NULL : name;
}

/* Any entry stands for all that its mailbox has left. False after an error reply. */
static bool find(struct control *c, int64_t entry, char name[SHELF_MAX], struct admin_reply *reply)
{
    struct store_delivery row;
    struct arena arena;
    int error;

    arena_init(&arena, CONTROL_ARENA);
    error = store_get_delivery(control_store(c), entry, &arena, &row);
    if (!error)
        snprintf(name, SHELF_MAX, "%.*s", SLICE_ARG(row.mailbox));
    arena_free(&arena);
    if (!error && !(former_dn(c, name) && mta_directory_is_current(control_mta(c))))
        error = X4_ENOTFOUND;
    if (error == X4_ENOTFOUND)
        admin_reply_error(reply, error, "no removed mailbox has left an entry %lld",
                          (long long)entry);
    else if (error)
        admin_reply_error(reply, error, "the store cannot be read");
    return !error;
}

struct listing {
    struct control *c;
    char after[SHELF_MAX];
    bool any;
};

static int print_remains(struct listing *l, const char *dn, struct buf *out)
{
    static const char in[] = REMAINS_SHELF "in ";
    const bool has_revision = strncmp(l->after, in, strlen(in)) == 0;
    struct store_tally tally;
    const int error = store_tally_deliveries(control_store(l->c), slice_str(l->after), &tally);

    if (!error && tally.entries)
        control_print(
            json_pack("{s:o, s:s, s:o*, s:I, s:I}", "id", control_id(tally.last), "mailbox", dn,
                      "revision",
                      has_revision ? json_integer(strtoll(l->after + strlen(in), NULL, 10)) : NULL,
                      "entries", (json_int_t)tally.entries, "unread", (json_int_t)tally.unread),
            &l->any, out);
    return error;
}

static bool print_some(void *ctx, struct buf *out)
{
    struct listing *l = ctx;
    struct buf name;
    int error = X4_OK;

    buf_u8(out, *l->after ? ' ' : '[');
    buf_init(&name, SHELF_MAX - 1);
    for (int i = 0; i < NAMES_AT_ONCE && !error; i++) {
        buf_reset(&name);
        error = store_next_mailbox(control_store(l->c), slice_str(l->after), &name);
        if (error)
            break;
        snprintf(l->after, sizeof(l->after), "%.*s", SLICE_ARG(buf_view(&name)));
        if (former_dn(l->c, l->after))
            error = print_remains(l, former_dn(l->c, l->after), out);
    }
    buf_free(&name);
    if (error == X4_ENOTFOUND)
        buf_u8(out, ']');
    else if (error)
        out->error = error; /* else the client would take the list for complete */
    return !error;
}

void control_remains(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct listing *l = calloc(1, sizeof(*l));

    (void)query;
    if (!l) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    l->c = ctx;
    admin_reply_pieces(reply, &(struct admin_pieces){"application/json", print_some, free, l});
}

void control_remains_entries(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct admin_range range = {.after = admin_query_int(query, "after", 0),
                                      .limit = (unsigned)admin_query_int(query, "limit", 0)};
    char name[SHELF_MAX];

    if (find(ctx, query->id, name, reply))
        control_mailbox_entries(ctx, name, &range, reply);
}

void control_remains_content(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    char name[SHELF_MAX];

    if (find(ctx, query->id, name, reply))
        control_mailbox_content(ctx, name, query->id, reply);
}

/* ---- giving and deleting --------------------------------------------------------------------- */

struct giving {
    struct control *c;
    struct admin_reply *reply;
    char from[SHELF_MAX], to[CONF_DN_MAX + 1];
};

static void given(void *ctx, int result)
{
    struct giving *g = ctx;
    struct mta *mta = control_mta(g->c);

    if (result) {
        admin_reply_error(g->reply, result, "%s", x4_strerror(result));
    } else {
        store_recount_mailboxes(mta_store(mta));
        LOG_EVENT(mta_log(mta), mta_wall(mta), EVENT_REMAINS_GIVEN,
                  EV_STR("user", admin_reply_user(g->reply)), EV_STR("from", g->from),
                  EV_STR("mailbox", g->to));
        admin_reply_json(g->reply, json_pack("{s:s}", "mailbox", g->to));
    }
    free(g);
}

void control_remains_give(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *to = admin_query_text(query, "to");
    const struct conf_object *mailbox =
        to ? directory_find(mta_directory(control_mta(ctx)), to) : NULL;
    struct giving asked = {.c = ctx, .reply = reply}, *g;
    struct store_txn *txn;

    if (!mailbox || mailbox->class_->id != CONF_MAILBOX) {
        admin_reply_error(reply, X4_EINVAL, "to: must be the DN of a mailbox");
        return;
    }
    if (!find(ctx, query->id, asked.from, reply))
        return;
    g = malloc(sizeof(*g));
    txn = g ? store_begin(control_store(ctx)) : NULL;
    if (!txn) {
        free(g);
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *g = asked;
    snprintf(g->to, sizeof(g->to), "%s", mailbox->dn);
    store_move_deliveries(txn, slice_str(g->from), slice_str(g->to));
    store_commit(&txn, given, g);
}

/* The cursor of the answer is an entry that is left, and so stands for the rest. */
void control_remains_delete(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    char name[SHELF_MAX];

    if (find(ctx, query->id, name, reply))
        control_prune(ctx, &(struct control_pruning){.shelf = name, .before_ms = INT64_MAX}, reply);
}
