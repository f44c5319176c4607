/* SPDX-License-Identifier: Apache-2.0 */
/* Adds submitted and delivered messages to the archive, and removes the entries that are older than
 * archive-retention. */
#include "mta/retain/archive.h"

#include "mta/work/work.h"

void mta_archive_submission(struct mta_work *w, const char *user)
{
    const struct conf_object *mailbox;
    json_t *label;

    if (!w->mta->settings->archive || w->kind != STORE_MESSAGE)
        return;
    mailbox = mta_work_mailbox(w, &mta_work_envelope(w)->originator.address);
    label = json_pack("{s:s, s:s*, s:o*}", "direction", "sent", "mailbox",
                      mailbox ? mailbox->dn : NULL, "user", json_string(user));
    if (mta_system_mailbox_put(w->mta, w->txn,
                               (struct mta_system_entry){MTA_ARCHIVE, w->object_id, label}))
        w->error = X4_ENOMEM;
}

int mta_archive_delivery(struct mta *mta, const struct mta_delivery *d, const char *mailbox)
{
    if (!mta->settings->archive)
        return X4_OK;
    return mta_system_mailbox_put(
        mta, d->txn,
        (struct mta_system_entry){MTA_ARCHIVE, d->object_id,
                                  json_pack("{s:s, s:s, s:I, s:o*}", "direction", "received",
                                            "mailbox", mailbox, "recipient",
                                            (json_int_t)d->recipient, "originator-borrowed",
                                            d->is_borrowed ? json_true() : NULL)});
}

static enum mta_swept expire(struct mta *mta, const struct mta_sweep_portion *portion, size_t n)
{
    return mta_sweep_by_age(mta, &portion->rows[n], mta->settings->archive_ms);
}

const struct mta_sweep_ops mta_archive_expiry = {
    .mailbox = MTA_ARCHIVE, .portion = 256, .each = expire};
