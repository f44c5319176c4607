/* SPDX-License-Identifier: Apache-2.0 */
/* Routes a queued item under settings that are not in force, without changing anything, to preview
 * a change of the configuration. */
#include "mta/forecast/preview.h"

#include "mta/routing/routes.h"
#include "mta/work/work.h"

#include <stdio.h>

bool mta_item_is_routed(const struct mta *mta, const struct mta_item *item)
{
    return item->queue != mta->deferred && item->queue != mta->quarantine &&
           item->place != MTA_PLACE_TAKEN;
}

/* Returns the DN of the mailbox or connector, or "". Routing and the mailboxes both ask the MTA for
 * its settings, so the given ones are swapped in for the time of this call. */
static const char *destination(struct mta_work *w, struct mta_settings *settings,
                               const struct mta_route_query *query)
{
    struct mta *mta = w->mta;
    struct mta_settings *in_force = mta->settings;
    const struct conf_object *mailbox;
    const char *dn;

    mta->settings = settings;
    mailbox = mta_work_mailbox(w, query->to);
    dn = mailbox ? mailbox->dn : mta_suppose_route(mta, query);
    mta->settings = in_force;
    return dn ? dn : "";
}

/* Returns where the new settings would send this recipient instead, "" for nowhere, or NULL if the
 * change does not affect it. supposed caches the choices of connectors under the new settings, and
 * the work caches those under the present ones. */
static const char *new_destination(struct mta_work *w, const struct mta_route_query *query,
                                   const struct mta_preview *f, struct mta_choices *supposed)
{
    struct mta_route_query then = *query;
    const char *to, *here = w->replaced->queue->dn;

    then.choices = supposed;
    to = destination(w, f->settings, &then);
    if (conf_dn_equal(to, here))
        return NULL;
    /* Routing prefers another connector already: that is not due to the change. */
    if (conf_dn_equal(to, destination(w, w->mta->settings, query)) &&
        directory_find(f->settings->directory, here))
        return NULL;
    return to;
}

/* A recipient that loses its route matters more than one that gets another route. */
static void report_change(struct mta_work *w, const struct mta_preview *preview)
{
    struct mta_choices supposed = {.arena = w->arena};
    struct mta_route_change change = {w->replaced, w->mts_id};

    for (size_t i = 0; i < mta_work_item_count(w) && (change.to || !change.recipient); i++) {
        const struct mta_route_query query = mta_route_query_for(w, w->recipients.index[i], "");
        const char *to = new_destination(w, &query, preview, &supposed);

        if (to && (!change.recipient || !*to)) {
            change.recipient = query.to;
            change.to = *to ? to : NULL;
        }
    }
    if (change.recipient)
        preview->changed(preview->ctx, &change);
}

static int preview_item(struct mta *mta, struct mta_item *item, struct mta_preview *preview)
{
    struct mta_work *w;
    int error;

    if (!mta_item_is_routed(mta, item))
        return X4_OK;
    error = mta_work_load(mta, item, &w);
    if (error)
        return error;
    preview->octets += w->stored.len;
    report_change(w, preview);
    error = w->error;
    mta_work_free(&w);
    return error;
}

/* An item whose queue another node serves is not in our memory, so its row stands in for it. */
static int preview_stored(struct mta *mta, int64_t id, struct mta_preview *preview)
{
    struct mta_item item = {.id = id, .rows = mta_rows_find(mta, id)};
    int error = item.rows ? item.rows->error : X4_EBUSY;
    char dn[CONF_DN_MAX + 1];

    if (!error) {
        snprintf(dn, sizeof(dn), "%.*s", SLICE_ARG(item.rows->row->queue));
        item.object_id = item.rows->row->object_id;
        item.queue = mta_find_queue(mta, dn);
    }
    if (item.queue)
        error = preview_item(mta, &item, preview);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int mta_preview_item(struct mta *mta, int64_t id, struct mta_preview *preview)
{
    struct mta_item *item = mta_find_item(mta, id);

    if (item)
        return preview_item(mta, item, preview);
    return mta->node.ops->shares_queues ? preview_stored(mta, id, preview) : X4_OK;
}
