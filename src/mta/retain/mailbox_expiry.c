/* SPDX-License-Identifier: Apache-2.0 */
/* Deletes the entries that are older than the retention of their mailbox. The configuration may
 * change during a pass, so it is asked anew for each entry. */
#include "mta/retain/mailbox_expiry.h"

#include "base/units.h"
#include "mta/work/work.h"

#include <stdio.h>

/* If the last mailbox has been removed meanwhile, the pass begins again. */
static const char *next_with_retention(struct mta *mta, const char *dn)
{
    const struct directory *directory = mta_directory(mta);
    const struct conf_object *mailbox = *dn ? directory_find(directory, dn) : NULL;

    do
        mailbox = directory_next(directory, CONF_MAILBOX, mailbox);
    while (mailbox && !conf_int(mailbox, "retention"));
    return mailbox ? mailbox->dn : NULL;
}

static enum mta_swept expire(struct mta *mta, const struct mta_sweep_portion *portion, size_t n)
{
    const struct conf_object *mailbox;
    char dn[CONF_DN_MAX + 1];
    int64_t days;

    snprintf(dn, sizeof(dn), "%.*s", SLICE_ARG(portion->rows[n].mailbox));
    mailbox = directory_find(mta_directory(mta), dn);
    days = mailbox && mailbox->class_->id == CONF_MAILBOX ? conf_int(mailbox, "retention") : 0;
    return days ? mta_sweep_by_age(mta, &portion->rows[n], days * DAY_MS) : MTA_SWEPT_END;
}

const struct mta_sweep_ops mta_mailbox_expiry = {
    .next_mailbox = next_with_retention, .portion = 256, .each = expire};
