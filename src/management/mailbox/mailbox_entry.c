/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the requests about one entry of a mailbox: shows its envelope, confirms it with a
 * receipt, marks it as read or unread, and deletes it. */
#include "base/error.h"
#include "base/limits.h"
#include "conf/directory/index/aftn.h"
#include "conf/directory/index/drop_mailbox.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/mailbox/entry_change.h"
#include "management/mailbox/mailbox.h"
#include "management/object/lookup.h"
#include "mta/receipt/receipt.h"
#include "mta/spool/damage.h"
#include "store/deliver.h"

#include <stdio.h>

/* If disclosure of recipients is prohibited, each one sees only itself (bit 0 in R1.3 of
 * docs/internals/procedures.md). */
static void hide_others(json_t *whole, int64_t recipient)
{
    json_t *all = json_object_get(whole, "recipients");
    json_t *own = json_array_get(all, (size_t)recipient);

    if (!own)
        return;
    json_object_set(whole, "this-recipient", own);
    if (!x4_json_flag(whole, "disclose-recipients"))
        json_object_del(whole, "recipients");
}

/* ---- showing --------------------------------------------------------------------------------- */

/* If a rule will send the receipt as soon as the entry is read, it is shown as automatic, so that
 * nobody confirms by hand. */
static void show_receipt(const struct lookup *q, json_t *out)
{
    json_t *state;

    if (mta_receipt_state(control_mta(q->c), &q->receipt, &state) || !state)
        return;
    if (!q->entry.read && !json_object_get(state, "automatic") &&
        mta_receipt_has_rule(control_mta(q->c), q->dn, MTA_ENTRY_READ))
        json_object_set_new(state, "automatic", json_true());
    json_object_set_new(out, "receipt", state);
}

static void report_damage(const struct lookup *q)
{
    char what[sizeof("the envelope and content of entry -9223372036854775808 are missing")];

    snprintf(what, sizeof(what), "the envelope and content of entry %lld are missing",
             (long long)q->id);
    if (q->object_error == X4_ENOTFOUND)
        mta_damage_found(control_mta(q->c), q->object_id, what);
    else if (q->object_error == X4_EDAMAGED)
        mta_damage_found(control_mta(q->c), q->object_id, "the envelope cannot be displayed");
}

static void add_originator_aftn_address(const struct lookup *q, json_t *out)
{
    const struct amhs_tables *tables = conf_aftn_tables_now(mta_directory(control_mta(q->c)));
    struct amhs_mapped mapped;
    struct or_name name;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (tables &&
        !or_name_parse(slice_str(x4_json_text_or(out, "originator", "")), &arena, &name, NULL) &&
        !amhs_to_letters(tables, &name.address, &mapped))
        json_object_set_new(out, "originator-letters", json_string(mapped.letters));
    arena_free(&arena);
}

static void show_entry(struct lookup *q)
{
    const int64_t recipient = store_delivery_recipient(q->entry.envelope);
    json_t *out = q->description ? json_incref(q->description) : json_object();

    report_damage(q);
    control_entry_put_times(out, &q->entry);
    show_receipt(q, out);
    add_originator_aftn_address(q, out);
    control_entry_hide_results(out, control_is_dead_letter_mailbox(q->c, q->dn));
    if (recipient != STORE_NO_RECIPIENT)
        hide_others(out, recipient);
    admin_reply_json(q->reply, out);
}

void control_mailbox_entry(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, show_entry, query->id, query->object->dn,
                                     LOOKUP_DESCRIPTION, .with_receipt = true});
}

/* ---- confirming ------------------------------------------------------------------------------ */

static void confirm(struct lookup *q)
{
    struct task *t = task_with_answer(q->c, q->reply, json_object());
    const struct mta_done done = {task_finish, t, admin_reply_user(q->reply)};
    const int error =
        t ? mta_receipt_confirm(control_mta(q->c), &q->receipt, done, t->answer) : X4_OK;

    if (error)
        task_refuse(t, error, "entry %lld: %s", (long long)q->id, mta_receipt_why(error));
}

void control_entry_receipt(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *dn = control_mailbox_of(query, reply);

    if (dn)
        control_look_up(&(struct lookup){ctx, reply, confirm, query->id, dn, .with_receipt = true});
}

/* ---- marking and deleting -------------------------------------------------------------------- */

static void change_entry(struct lookup *q)
{
    struct task *t = task_with_answer(q->c, q->reply, control_entry_id(q->id));
    const int error = t ? entry_change_commit(q, task_finish, t) : X4_OK;

    if (error)
        task_finish(t, error);
}

void control_mailbox_delete(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const bool is_collected =
        admin_query_flag(query, "collected") && conf_is_drop_mailbox(query->object);

    control_look_up(&(struct lookup){ctx, reply, change_entry, query->id, query->object->dn,
                                     .change = LOOKUP_DELETE, .with_receipt = true,
                                     .is_collected = is_collected});
}

void control_mark_read(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, change_entry, query->id, query->object->dn,
                                     .change = LOOKUP_MARK_READ});
}

void control_mark_unread(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, change_entry, query->id, query->object->dn,
                                     .change = LOOKUP_MARK_UNREAD});
}
