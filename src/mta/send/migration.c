/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the mail that releases before 0.4 left in the store, so that no other code has to know
 * their formats. Each message is converted in one transaction, which a crash undoes completely.
 * Where sending a message could repeat it and deleting it could lose it, it becomes a held item of
 * its connector, and the operator decides. */
#include "mta/convert/content.h"
#include "mta/convert/extension_encoding.h"
#include "mta/convert/rules.h"
#include "mta/routing/routing.h"
#include "mta/send/send.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* The new item has today's rules. It never expires, because a non-delivery report would usually be
 * wrong. */
static void hold(struct mta_work *w, struct mta_queue *queue, const char *reason)
{
    struct slice recipients;
    struct mta_item *item;

    w->recipients.history.form = 0;
    w->recipients.history.rules = mta_rules_for(w, queue);
    w->next_history = w->recipients.history;
    recipients = mta_recipients_write(w->arena, &w->recipients);
    item = mta_enqueue_item(w, queue, recipients);
    if (!item)
        return;
    item->form = 0;
    item->taken_from = MTA_PLACE_HELD;
    item->expires_ms = INT64_MAX;
    mta_enqueue_put_item(w, item, recipients, reason);
}

/* ---- queued items ---------------------------------------------------------------------------- */

/* Release 0.2 converted contents differently. It also left PP's tag on the internal trace, and an
 * empty set of extended types in 1984 P1. */
static bool differs_from_earlier_copy(const struct mta_work *w, const struct mta_peer *peer,
                                      const struct mta_content *converted)
{
    const struct mts_eits *eits = mta_work_envelope(w)->original_eits;

    if (converted && mta_content_info(converted).is_changed)
        return true;
    if (peer->to_1984)
        return eits && eits->extended.items && !eits->extended.count;
    return peer->internal_trace == P1_INTERNAL_ALL && peer->extensions != P1_EXTENSIONS_EXPLICIT &&
           mta_encoding_carries(w, P1_INTERNAL_ALL) & MTA_CARRIES_EXPLICIT;
}

bool mta_migrate_item(struct mta_work *w, const struct mta_peer *peer,
                      const struct mta_content *converted)
{
    /* Release 0.3 tested peers with probes, after which PP ends the association. */
    if (w->kind == STORE_PROBE && mta_is_encoding_test(w))
        return true;
    /* If the peer cannot have a copy, mta_peer_check() has already renewed the rules. */
    if (!mta_rules_are_of_another_converter(w) || !differs_from_earlier_copy(w, peer, converted))
        return false;
    hold(w, w->replaced->queue,
         "the peer may have received this message before the upgrade; if not, release it");
    MTA_WORK_EVENT(w, EVENT_HELD_BY_UPGRADE, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", w->replaced->queue->dn));
    return true;
}

/* ---- kept copies ----------------------------------------------------------------------------- */

/* Release 0.3 kept the messages that a peer confirmed in X.410 mode in a system mailbox, in case
 * the peer was PP and had discarded them. They are held, unless the peer conforms to X.411. */

struct kept_object {
    int error; /* error from reading the object */
    struct store_object object;
};

static int read_object(struct store *reader, struct mta_sweep_portion *p)
{
    struct kept_object *kept = arena_alloc(&p->arena, sizeof(*kept));

    if (!kept)
        return X4_ENOMEM;
    kept->error = store_get_object(reader, p->rows->object_id, &p->arena, &kept->object);
    p->facts = kept;
    return X4_OK;
}

/* Consumes and returns the next string in an entry's label, or NULL. The label contains the
 * connector's DN and the peer's name, each NUL-terminated, followed by the encoded recipients. */
static const char *take_text(struct slice *label)
{
    const uint8_t *text = label->p;
    const uint8_t *end = label->len ? memchr(text, '\0', label->len) : NULL;

    if (!end)
        return NULL;
    *label = slice_from(*label, (size_t)(end - text) + 1);
    return (const char *)text;
}

static int load(struct mta_work *w, const struct kept_object *kept, struct slice recipients)
{
    int error = mta_read_result(w->mta, kept->error);

    if (error)
        return error;
    w->object_exists = true;
    w->stored = kept->object.envelope;
    w->arrival_ms = kept->object.arrival_ms;
    w->content_len = kept->object.content_len;
    w->kind = kept->object.kind;
    w->source = arena_str(w->arena, kept->object.source);
    error = w->source ? mta_work_decode(w, NULL) : X4_ENOMEM;
    return error ? error : mta_recipients_read(recipients, w->arena, &w->recipients);
}

/* The claim ensures that only one commit succeeds if maintenance has just moved to another node. */
static int hold_kept_copy(struct mta_work *w, const struct store_delivery *row,
                          struct mta_queue *queue)
{
    char key[32];

    hold(w, queue,
         "the peer confirmed this message; if it runs the PP MTA software, set extensions=explicit "
         "and release the message, otherwise delete it");
    store_delete_delivery(w->txn, row->id, row->object_id);
    snprintf(key, sizeof(key), "unread %" PRId64, row->id);
    if (w->mta->node.ops->claim)
        w->mta->node.ops->claim(w->txn, slice_str(key),
                                mta_wall(w->mta) + w->mta->settings->duplicate_ms);
    MTA_WORK_EVENT(w, EVENT_KEPT_COPY_HELD, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", queue->dn));
    return w->error;
}

static bool conforms_to_x411(const struct mta *mta, const struct mta_queue *queue)
{
    struct mta_next_hop hop;

    if (mta_describe_next_hop(mta, queue->dn, &hop) && hop.extensions != CONF_EXTENSIONS_AUTO)
        return hop.extensions != CONF_EXTENSIONS_EXPLICIT;
    return queue->profile.reads == MTA_READS_ALL;
}

static enum mta_swept migrate_entry(struct mta *mta, const struct mta_sweep_portion *portion,
                                    size_t n)
{
    const struct store_delivery *row = &portion->rows[n];
    struct slice label = row->envelope;
    const char *connector = take_text(&label);
    const char *peer = take_text(&label);
    struct mta_queue *queue = peer ? mta_queue_of(mta, connector) : NULL;
    struct mta_pending *pending;
    struct mta_work *w;
    int error;

    mta->send->is_migrated = false;
    if (!peer)
        return MTA_SWEPT_REMOVE;
    if (!queue)
        return MTA_SWEPT_KEEP;
    if (conforms_to_x411(mta, queue))
        return MTA_SWEPT_REMOVE;
    pending = calloc(1, sizeof(*pending));
    if (!pending)
        return MTA_SWEPT_KEEP;
    w = mta_work_new(mta, row->object_id);
    error = w ? load(w, portion->facts, label) : X4_ENOMEM;
    if (!error)
        error = hold_kept_copy(w, row, queue);
    if (error) {
        free(pending);
    } else {
        pending->done = mta_sweep_done;
        pending->ctx = mta->kept_copies;
        mta_work_commit(w, pending);
    }
    mta_work_free(&w);
    /* After an error, the next pass retries the entry within an hour. */
    return error ? MTA_SWEPT_KEEP : MTA_SWEPT_BUSY;
}

const struct mta_sweep_ops mta_kept_copies = {
    .mailbox = "(perhaps unread)", .portion = 1, .read = read_object, .each = migrate_entry};

void mta_migrate_kept_copies(struct mta *mta)
{
    if (mta->send->is_migrated)
        return;
    mta->send->is_migrated = true; /* unless this pass finds an entry */
    mta_sweep_start(mta->kept_copies);
}
