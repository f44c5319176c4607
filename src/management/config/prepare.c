/* SPDX-License-Identifier: Apache-2.0 */
/* The slow part of a configuration change, which therefore runs on the API thread: it derives the
 * new settings, determines the impact of the change, and builds the transaction. When it returns,
 * nothing has been applied or stored yet. */
#include "management/config/prepare.h"

#include "base/error.h"
#include "conf/directory/index/served.h"
#include "management/common/context.h"
#include "management/config/revision.h"
#include "management/routing/routing.h"
#include "management/storage/name_history.h"
#include "management/storage/removed_mailboxes.h"
#include "mta/config/identifiers.h"
#include "mta/config/settings.h"
#include "mta/config/user_settings.h"
#include "mta/routing/former_holder.h"
#include "store/shared.h"
#include "store/txn.h"

#include <stdlib.h>

void control_prepared_free(void *ctx)
{
    struct prepared *p = ctx;

    mta_settings_free(&p->settings);
    store_abandon(&p->txn);
    json_decref(p->files);
    impact_free(&p->impact);
    trust_read_ahead_free(&p->large_files);
    buf_free(&p->answer);
    free(p);
}

static json_t *prepared_impact(const void *ctx)
{
    const struct prepared *p = ctx;

    return impact_json(p->impact);
}

static bool has_records(const struct conf_object *o)
{
    return o->class_->id == CONF_MAILBOX || o->class_->id == CONF_CONNECTOR;
}

static void put_change(struct prepared *p, const struct conf_diff_item *item)
{
    const struct conf_diff *diff = p->request->diff;
    const struct conf_object *before = item->before;
    const struct conf_object *after = item->after;
    const struct conf_object *renamed = diff->renamed ? diff->items->before : NULL;
    const enum directory_change change = item->change;

    if (!before || !after)
        control_put_name(p->txn, p->request, item->dn);
    if (before && before != renamed)
        mta_former_holder_note(p->txn, p->request->before, before, after, p->request->time_ms);
    if (before && before != renamed && before->class_->id == CONF_MAILBOX)
        user_settings_follow(p->txn, p->request->before, before, after);
    if (change == DIRECTORY_REMOVED && before->class_->id == CONF_CONNECTOR)
        mta_former_peer_note(p->mta, p->txn, before, p->request->time_ms);
    if (change == DIRECTORY_REMOVED && before->class_->id == CONF_ACCOUNT)
        control_forget_account(p->txn, before->dn);
    if (change == DIRECTORY_REMOVED && before->class_->id == CONF_MAILBOX && !renamed)
        orphans_set_aside(p->txn, p->request, before->dn);
    if (change == DIRECTORY_ADDED && after->class_->id == CONF_MAILBOX)
        orphans_settle_for_new_mailbox(p->txn, p->request, after->dn);
    if (change == DIRECTORY_ADDED && renamed)
        control_put_rename(p->txn, p->request, renamed, after->dn);
    if (change == DIRECTORY_REMOVED && has_records(before))
        name_history_record(p->txn, p->request, before->dn, true);
    if (change == DIRECTORY_ADDED && has_records(after) && !renamed)
        name_history_record(p->txn, p->request, after->dn, false);
    if (change == DIRECTORY_REMOVED)
        store_delete_entry(p->txn, slice_str(before->dn));
    else if (!p->error)
        p->error = control_put_entry(p->txn, after);
}

/* A stored gateway may lack its connector, which is then inferred from other objects. If these now
 * imply another connector, the gateway is stored again, with the connector that it has. */
static void put_unchanged_gateways(struct prepared *p, const struct admin_change *change)
{
    for (const struct conf_object *o = NULL;
         !p->error && (o = conf_next_served(change->after, o));) {
        const struct conf_object *old = directory_find(change->before, o->dn);
        const char *connector = x4_json_text(o->json, "connector");

        if (!connector || !old || !json_equal(old->json, o->json))
            continue;
        if (!conf_implied_connector_may_differ(change->before, change->after, o))
            continue;
        if (!slice_eq(slice_str(connector), slice_str(conf_implied_connector(change->after, o))))
            p->error = control_put_entry(p->txn, o);
    }
}

/* Formats the list of changes on the API thread, because even one object, such as a set of AFTN
 * tables, can take too long to format on the event loop. */
static int begin_answer(const struct admin_change *change, struct buf *out)
{
    buf_init(out, SIZE_MAX / 2);
    buf_text(out, "{\"changes\":[");
    for (size_t i = 0; i < change->diff->count; i++) {
        if (change->shown && i >= change->shown)
            break;
        buf_text(out, i ? "," : "");
        conf_diff_print(change->diff, i, out);
    }
    return out->error;
}

static int build_transaction(const struct control *c, struct prepared *p,
                             const struct admin_change *change)
{
    p->txn = store_begin(control_store(c));
    if (!p->txn)
        return X4_ENOMEM;
    store_expect(p->txn, c->version);
    store_notify(p->txn, STORE_NOTIFY_DIRECTORY, c->version + 1, 0);
    mta_identifiers_note(p->txn, c->p.mta, p->settings, change->time_ms);
    p->mta = c->p.mta;
    p->request = change;
    p->revision_part = c->revision_part;
    /* Add the revision first to limit peak memory: it briefly needs two copies of its text. */
    p->error = revision_put(p->txn, change, &p->revision_part);
    for (size_t i = 0; i < change->diff->count; i++)
        put_change(p, &change->diff->items[i]);
    put_unchanged_gateways(p, change);
    if (!p->error)
        store_sort_notes(p->txn);
    return p->error;
}

int control_prepare(void *ctx, struct admin_change *change, char *text, size_t size)
{
    const struct control *c = ctx;
    const bool may_be_dry_run = change->dry_run || change->if_no_impact;
    struct prepared *p = calloc(1, sizeof(*p));
    int error;

    if (!p)
        return X4_ENOMEM;
    error = mta_prepare(c->p.mta, change->after, &p->settings, text, size);
    if (!error) {
        p->impact = impact_find(c->p.mta, p->settings, change);
        error = p->impact ? X4_OK : X4_ENOMEM;
    }
    if (!error && !change->dry_run)
        error = build_transaction(c, p, change);
    if (!error)
        error = begin_answer(change, &p->answer);
    if (error) {
        control_prepared_free(p);
        return error;
    }
    p->needs_preview =
        may_be_dry_run && !change->diff->renamed && reroute_preview_is_needed(change->diff);
    if (store_is_shared(control_store(c)))
        p->new_attribute = new_attribute_find(change->diff);
    p->new_swim_attribute = new_attribute_find_in_class(change->diff, CONF_SWIM_GATEWAY);
    p->new_gateway_attribute = new_attribute_find_in_class(change->diff, CONF_GATEWAY);
    p->files = trust_try_files(mta_io(c->p.mta), change->before, change->after,
                               mta_settings_server(p->settings), &p->large_files);
    change->prepared = p;
    change->drop = control_prepared_free;
    change->impact = prepared_impact;
    return X4_OK;
}
