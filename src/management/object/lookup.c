/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the queued item or the mailbox entry that a request names, and as much of its message (the
 * "object") as the request needs, on a reading thread. It answers "not found" itself, so that each
 * handler deals only with a row that exists. */
#include "management/object/lookup.h"

#include "base/error.h"
#include "base/json.h"
#include "ipm/open/open.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/object/object.h"
#include "mta/core/node.h"
#include "mta/retain/archive.h"
#include "store/deliver.h"
#include "ua/envelope_json.h"

struct lookup_task {
    struct task task;
    struct lookup q;
    struct mta_mail mail;
    int64_t now_ms;
    bool may_be_elsewhere;
    bool found;
    char dn[];
};

const char *lookup_place(const struct lookup *q)
{
    return !q->dn ? "the queue" : strcmp(q->dn, MTA_ARCHIVE) == 0 ? "the archive" : q->dn;
}

void lookup_reply_not_found(const struct lookup *q)
{
    if (q->dn)
        admin_reply_error(q->reply, X4_ENOTFOUND, "%s has no entry %lld", lookup_place(q),
                          (long long)q->id);
    else
        admin_reply_error(q->reply, X4_ENOTFOUND, "item %lld not found in the queue",
                          (long long)q->id);
}

/* Whether the row's reference to its message or to its mailbox is damaged. */
static bool is_dangling(const struct store_delivery *entry)
{
    return entry->object_id < 0;
}

struct mta_entry lookup_entry(const struct lookup *q)
{
    const struct store_delivery *d = &q->entry;

    return (struct mta_entry){d->id, d->object_id, q->dn,
                              is_dangling(d) ? -1 : store_delivery_recipient(d->envelope)};
}

/* An entry with a damaged reference may be listed in one mailbox while its row names another. So a
 * request to delete it is accepted through any mailbox. */
bool lookup_is_in_mailbox(const struct lookup *q)
{
    return slice_eq_nocase(q->entry.mailbox, slice_str(q->dn)) ||
           (q->change == LOOKUP_DELETE && is_dangling(&q->entry));
}

/* ---- on the reading thread ------------------------------------------------------------------- */

static int read_entry(struct store *reader, struct lookup_task *l)
{
    struct lookup *q = &l->q;
    const int error = store_get_delivery(reader, q->id, &l->task.arena, &q->entry);

    l->found = !error && lookup_is_in_mailbox(q);
    q->object_id = q->entry.object_id;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

/* An item that is in memory is shown even if its row is damaged. */
static int read_item(struct store *reader, struct lookup_task *l)
{
    struct lookup *q = &l->q;
    const bool is_in_memory = q->object_id != 0;
    const int error = store_get_item(reader, q->id, &l->task.arena, &q->item);

    if (error)
        q->item = (struct store_item){.id = 0};
    else if (!is_in_memory && l->may_be_elsewhere) /* Its home may be another node. */
        q->object_id = q->item.object_id;
    l->found = q->object_id != 0;
    return error == X4_ENOTFOUND || (is_in_memory && !control_is_unanswered(error)) ? X4_OK : error;
}

/* Called when the object was not found. An object is deleted together with the last item or entry
 * that refers to it. So it is really lost only if that row is still there; otherwise both were
 * deleted between our two reads. */
static int check_row_again(struct store *reader, struct lookup_task *l)
{
    struct store_item item;
    int error;

    if (l->q.dn)
        return read_entry(reader, l);
    error = store_get_item(reader, l->q.id, &l->task.arena, &item);
    l->found = error != X4_ENOTFOUND;
    return control_is_unanswered(error) ? error : X4_OK;
}

static int read_receipt(struct store *reader, struct lookup_task *l)
{
    struct lookup *q = &l->q;
    size_t count = 1;

    q->receipt = (struct mta_receipt_facts){lookup_entry(q), &l->mail};
    return q->change == LOOKUP_DELETE
               ? mta_receipt_read_notes(reader, &q->receipt, 1, &l->task.arena)
               : mta_receipt_read(reader, &q->receipt, &count, &l->task.arena);
}

/* For a mailbox entry, the content's security label is shown separately, because a reply to the
 * message copies the envelope's label. */
static int read_label(struct store *reader, const struct lookup_task *l)
{
    json_t *shown = l->q.description;
    struct mta_stored_content content = {reader, l->q.object_id, {l->mail.head, l->mail.head_len}};
    const struct ipm_source source = mta_stored_source(&content, l->q.object.content_len);
    const struct mts_marking within = ipm_content_marking(&source);

    if (!l->q.dn || !within.rank)
        return control_raise_label(shown, x4_json_int(shown, "security-label-rank"), within);
    if (json_object_set_new(shown, "content-security-label", ua_marking(within)))
        return X4_ENOMEM;
    return X4_OK;
}

static int read_spoofed_flag(struct store *reader, const struct lookup *q)
{
    char text[MTA_BORROWED_MARK];
    const struct slice mark = mta_borrowed_mark(&q->entry, text);
    bool is_spoofed = false;
    const int error = store_find_digests(reader, &mark, 1, &is_spoofed);

    if (is_spoofed && json_object_set_new(q->description, "originator-borrowed", json_true()))
        return X4_ENOMEM;
    return error;
}

static int read_subject(struct store *reader, void *ctx)
{
    struct lookup_task *l = ctx;
    struct lookup *q = &l->q;
    int error = q->dn ? read_entry(reader, l) : read_item(reader, l);

    if (!error && l->found && q->with_receipt)
        error = read_receipt(reader, l);
    if (error || !l->found || q->depth == LOOKUP_ROW)
        return error;
    q->object_error = store_get_object(reader, q->object_id, &l->task.arena, &q->object);
    if (q->object_error == X4_ENOTFOUND)
        return check_row_again(reader, l);
    if (!q->object_error && q->depth == LOOKUP_DESCRIPTION)
        q->object_error = control_object_describe(&q->object, l->now_ms, &q->description);
    if (q->description && q->dn) {
        error = read_spoofed_flag(reader, q);
        if (error)
            return error;
    }
    if (q->description && q->object.kind != STORE_PROBE && !l->mail.damaged)
        return read_label(reader, l);
    return control_is_unanswered(q->object_error) ? q->object_error : X4_OK;
}

/* ---- on the loop ----------------------------------------------------------------------------- */

static void clear(void *ctx)
{
    struct lookup_task *l = ctx;

    json_decref(l->q.description);
    mta_mail_clear(&l->mail);
}

static void run(void *ctx)
{
    struct lookup_task *l = ctx;

    if (l->found)
        l->q.run(&l->q);
    else
        lookup_reply_not_found(&l->q);
    task_free(l);
}

void control_look_up(const struct lookup *q)
{
    struct mta *mta = control_mta(q->c);
    const struct mta_item *item = q->dn ? NULL : mta_find_item(mta, q->id);
    const size_t dn_size = q->dn ? strlen(q->dn) + 1 : 0;
    struct lookup_task *l = task_new(q->c, q->reply, sizeof(*l) + dn_size, clear);

    if (!l)
        return;
    l->q = *q;
    if (q->body)
        l->q.body = task_keep(l, json_incref(q->body));
    l->now_ms = mta_wall(mta);
    l->may_be_elsewhere = mta_node_ops(control_mta(q->c))->shares_queues;
    if (q->dn)
        l->q.dn = memcpy(l->dn, q->dn, dn_size);
    l->q.object_id = item ? item->object_id : 0;
    task_read(l, read_subject, run);
}
