/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a gateway's trouble across a restart of x400d, in a note of the store. Without it a monitor
 * would be told that all is well until the silent gateway has been called. In a cluster each
 * node notes what all of them know together, so whichever sees the trouble end removes the note. */
#include "management/gateways/known.h"

#include "management/common/context.h"
#include "management/common/notes.h"
#include "mta/core/notes.h"

#define TOPIC "gateway-trouble"

void remembered_load(struct gateways *all)
{
    all->remembered = task_keep(all, json_object());
    control_read_notes(control_store(all->task.c), TOPIC, all->remembered);
}

void remembered_update(struct gateways *all, const char *dn, json_t *sighting)
{
    struct control *c = all->task.c;
    const char *why = x4_json_text(sighting, "why");
    const json_t *last = json_object_get(all->remembered, dn);
    struct store_txn *txn;

    if (mta_is_inquiry(c->p.mta) || (why ? x4_json_text_is(last, "why", why) : !last) ||
        !(txn = store_begin(mta_store(c->p.mta))))
        return;
    if (why) {
        json_object_set(all->remembered, dn, sighting);
        mta_note_put(txn, SLICE_LIT(TOPIC), slice_str(dn), INT64_MAX, json_incref(sighting));
    } else {
        json_object_del(all->remembered, dn);
        store_delete_note(txn, SLICE_LIT(TOPIC), slice_str(dn));
    }
    store_commit(&txn, NULL, NULL);
}
