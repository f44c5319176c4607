/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the mail of a mailbox that is removed from the configuration, so that it is neither lost
 * nor inherited by a new mailbox of that name. It also implements /v1/remains, where operators
 * list, read and delete that mail, or give it to another mailbox. */
#include "management/storage/removed_mailboxes.h"

#include "base/error.h"
#include "base/limits.h"
#include "management/common/handlers.h"
#include "management/common/printing.h"
#include "management/common/task.h"
#include "management/mailbox/cursor.h"
#include "management/mailbox/dead_letters.h"
#include "management/mailbox/mailbox.h"
#include "management/object/object.h"
#include "management/storage/prune.h"
#include "store/deliver.h"
#include "store/inspect.h"
#include "store/numbered.h"
#include "store/shared.h"
#include "store/totals.h"

#include <stdio.h>
#include <stdlib.h>

enum { NAMES_AT_ONCE = 64 };
static_assert((int)ORPHANS_NAME_MAX <= (int)LIMIT_ORADDR_TEXT,
              "the store takes the name of a system mailbox");

/* ---- changes of the directory ---------------------------------------------------------------- */

struct slice orphans_name(const char *when, int64_t revision, const char *dn,
                          char out[ORPHANS_NAME_MAX])
{
    snprintf(out, ORPHANS_NAME_MAX, ORPHANS_PREFIX "%s %lld)%s", when, (long long)revision, dn);
    return slice_str(out);
}

/* The moved entries keep their sequence numbers and statuses. Otherwise, after a revert, a user
 * agent would treat already processed entries as new. */
void orphans_set_aside(struct store_txn *txn, const struct admin_change *change, const char *dn)
{
    const int64_t revision = directory_revision(change->after);
    char stored_name[ORPHANS_NAME_MAX];

    if (change->target) {
        mailbox_move_in(txn, change->after, slice_str(dn), change->target->dn);
        return;
    }
    store_rename_mailbox(txn, slice_str(dn), orphans_name("in", revision, dn, stored_name),
                         revision);
}

/* A revert brings a mailbox's own entries back. Any other new mailbox must start empty, although
 * there may be entries under its name: an older release left them there, or they were being
 * delivered while the earlier mailbox was removed. */
void orphans_settle_for_new_mailbox(struct store_txn *txn, const struct admin_change *change,
                                    const char *dn)
{
    char stored_name[ORPHANS_NAME_MAX];

    if (change->reverts)
        store_rename_mailbox(txn, orphans_name("in", change->reverts, dn, stored_name),
                             slice_str(dn), directory_revision(change->after));
    else
        store_move_deliveries(
            txn, slice_str(dn),
            orphans_name("before", directory_revision(change->after), dn, stored_name));
}

/* ---- finding them ---------------------------------------------------------------------------- */

/* Returns the DN that the removed mailbox had, or NULL if name is an existing mailbox or another
 * system mailbox. */
static const char *former_dn(const struct directory *directory, const char *name)
{
    const struct conf_object *o;

    if (strncmp(name, ORPHANS_PREFIX, strlen(ORPHANS_PREFIX)) == 0)
        return strchr(name, '/');
    if (*name != '/')
        return NULL;
    o = directory_find(directory, name);
    return o && o->class_->id == CONF_MAILBOX && strcmp(o->dn, name) == 0 ? NULL : name;
}

bool orphans_are_under(const struct control *c, const char *name, int64_t directory)
{
    return directory <= c->version && former_dn(mta_directory(control_mta(c)), name);
}

/* A request about the mail of one removed mailbox. The API identifies that mailbox by the id of any
 * one of its entries. */
struct orphans_request {
    struct task task;
    void (*run)(struct orphans_request *f); /* must end the task */
    int64_t entry;
    struct entry_range range;
    char to[CONF_DN_MAX + 1];

    char stored_name[ORPHANS_NAME_MAX]; /* empty if the entry does not exist */
    int64_t directory;
};

static int read_stored_name(struct store *reader, void *ctx)
{
    struct orphans_request *f = ctx;
    struct store_delivery row;
    const int error = store_get_delivery(reader, f->entry, &f->task.arena, &row);

    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    snprintf(f->stored_name, sizeof(f->stored_name), "%.*s", SLICE_ARG(row.mailbox));
    return store_directory_version(reader, &f->directory);
}

static void run_if_found(void *ctx)
{
    struct orphans_request *f = ctx;

    if (orphans_are_under(f->task.c, f->stored_name, f->directory))
        f->run(f);
    else
        task_refuse(f, X4_ENOTFOUND, "entry %lld not found in any removed mailbox",
                    (long long)f->entry);
}

/* Creates the request and starts its read. On failure, sends an error reply and returns NULL. The
 * read uses only the member "entry", so the caller may still set "range" and "to". */
static struct orphans_request *find(struct control *c, const struct admin_query *query,
                                    struct admin_reply *reply,
                                    void (*run)(struct orphans_request *f))
{
    struct orphans_request *f = task_new(c, reply, sizeof(*f), NULL);

    if (!f)
        return NULL;
    f->run = run;
    f->entry = query->id;
    task_read(f, read_stored_name, run_if_found);
    return f;
}

/* ---- the list -------------------------------------------------------------------------------- */

struct listing {
    struct task task;
    struct directory *directory;
    char after[ORPHANS_NAME_MAX];

    /* The current batch: the number of mailbox names scanned, and the names that hold orphaned
     * entries. */
    size_t seen;
    char names[NAMES_AT_ONCE][ORPHANS_NAME_MAX];
    struct store_total totals[NAMES_AT_ONCE];
    size_t count;
};

static void take_name(void *ctx, struct slice name)
{
    struct listing *l = ctx;

    l->seen++;
    snprintf(l->after, sizeof(l->after), "%.*s", SLICE_ARG(name));
    if (!former_dn(l->directory, l->after))
        return;
    memcpy(l->names[l->count], l->after, sizeof(l->after));
    l->totals[l->count].mailbox = slice_str(l->names[l->count]);
    l->count++;
}

static int read_some(struct store *reader, void *ctx)
{
    struct listing *l = ctx;
    char after[ORPHANS_NAME_MAX];
    int error;

    l->seen = l->count = 0;
    memcpy(after, l->after, sizeof(after));
    error = store_scan_mailboxes(reader, slice_str(after), NAMES_AT_ONCE, take_name, l);
    return error ? error : store_get_totals(reader, l->totals, l->count);
}

static json_t *orphans_json(const struct listing *l, size_t i)
{
    static const char in[] = ORPHANS_PREFIX "in ";
    const char *name = l->names[i];
    const bool has_revision = strncmp(name, in, strlen(in)) == 0;
    const struct store_total *total = &l->totals[i];

    return json_pack("{s:o, s:s, s:o*, s:I, s:I}", "id", control_id(total->last), "mailbox",
                     former_dn(l->directory, name), "revision",
                     has_revision ? json_integer(strtoll(name + strlen(in), NULL, 10)) : NULL,
                     "entries", (json_int_t)total->entries, "unread", (json_int_t)total->unread);
}

static bool print_some(void *ctx, struct buf *out)
{
    struct listing *l = ctx;

    for (size_t i = 0; i < l->count; i++) {
        if (l->totals[i].entries)
            control_print(orphans_json(l, i), &l->task.any, out);
    }
    if (l->seen < NAMES_AT_ONCE)
        buf_u8(out, ']');
    return l->seen == NAMES_AT_ONCE;
}

void control_orphans(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct listing *l = task_new(ctx, reply, sizeof(*l), NULL);

    (void)query;
    if (!l)
        return;
    l->directory = task_directory(l);
    task_print(l, "[", read_some, print_some);
}

/* ---- their entries --------------------------------------------------------------------------- */

static void list_entries(struct orphans_request *f)
{
    control_list_entries(f->task.c, f->stored_name, &f->range, f->task.reply);
    task_free(f);
}

void control_orphans_entries(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct orphans_request *f = find(ctx, query, reply, list_entries);

    if (f)
        f->range = (struct entry_range){.after = admin_query_int(query, "after", 0),
                                        .limit = admin_query_int(query, "limit", 0)};
}

static void send_content(struct orphans_request *f)
{
    control_download_entry(f->task.c, f->stored_name, f->entry, f->task.reply);
    task_free(f);
}

void control_orphans_content(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    find(ctx, query, reply, send_content);
}

static void send_eml(struct orphans_request *f)
{
    control_export_entry(f->task.c, f->stored_name, f->entry, f->task.reply);
    task_free(f);
}

void control_orphans_eml(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    find(ctx, query, reply, send_eml);
}

static void send_mbox(struct orphans_request *f)
{
    control_export_entries(f->task.c, f->stored_name, NULL, f->task.reply);
    task_free(f);
}

void control_orphans_mbox(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    find(ctx, query, reply, send_mbox);
}

/* ---- giving and deleting --------------------------------------------------------------------- */

static void log_given(struct control *c, const char *from, const char *to,
                      const struct admin_reply *reply)
{
    dead_letters_recount(c->dead_letters);
    CONTROL_EVENT(c, EVENT_REMAINS_GIVEN, EV_STR("user", admin_reply_user(reply)),
                  EV_STR("from", from), EV_STR("mailbox", to));
}

/* A diff lists removed objects first, so the loop can stop at the first other object. */
void orphans_log_moved(struct control *c, const struct conf_diff *diff, const char *target,
                       const struct admin_reply *reply)
{
    for (size_t i = 0; i < diff->count && !diff->items[i].after; i++) {
        if (diff->items[i].class_->id == CONF_MAILBOX)
            log_given(c, diff->items[i].dn, target, reply);
    }
}

static void given(void *ctx)
{
    struct orphans_request *f = ctx;

    log_given(f->task.c, f->stored_name, f->to, f->task.reply);
    task_answer(f, json_pack("{s:s}", "mailbox", f->to));
}

/* NULL after an error reply. */
static const struct conf_object *find_receiver(const struct control *c, const char *to,
                                               struct admin_reply *reply)
{
    const struct conf_object *mailbox =
        to ? directory_find(mta_directory(control_mta(c)), to) : NULL;

    if (!mailbox || mailbox->class_->id != CONF_MAILBOX)
        admin_reply_error(reply, X4_EINVAL, "to: must be the DN of a mailbox");
    else if (conf_int(mailbox, "retention"))
        admin_reply_error(reply, X4_EINVAL,
                          "to: the target mailbox has a retention period and would delete old "
                          "entries immediately; choose another mailbox, or unset retention");
    else
        return mailbox;
    return NULL;
}

/* The receiver may have been removed while the entry was read. */
static void give(struct orphans_request *f)
{
    const struct conf_object *receiver = find_receiver(f->task.c, f->to, f->task.reply);
    struct store_txn *txn;

    if (!receiver) {
        task_free(f);
    } else if ((txn = task_begin(f))) {
        snprintf(f->to, sizeof(f->to), "%s", receiver->dn);
        mailbox_move_in(txn, mta_directory(control_mta(f->task.c)), slice_str(f->stored_name),
                        f->to);
        task_commit(f, &txn, given);
    }
}

void control_orphans_give(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct conf_object *receiver = find_receiver(ctx, admin_query_text(query, "to"), reply);
    struct orphans_request *f;

    if (!receiver)
        return;
    f = find(ctx, query, reply, give);
    if (f)
        snprintf(f->to, sizeof(f->to), "%s", receiver->dn);
}

static void prune(struct orphans_request *f)
{
    control_prune(f->task.c,
                  &(struct prune_request){.stored_name = f->stored_name, .before_ms = INT64_MAX},
                  f->task.reply);
    task_free(f);
}

/* If entries are left, the answer's cursor is the id of one of them. The client repeats the request
 * with that id to delete the rest. */
void control_orphans_delete(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    find(ctx, query, reply, prune);
}
