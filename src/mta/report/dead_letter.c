/* SPDX-License-Identifier: Apache-2.0 */
/* Dead letters are reports that cannot be delivered, and the messages they are about. Without a
 * dead-letter mailbox only the events remain. */
#include "mta/report/report.h"
#include "mta/retain/track.h"

void mta_dead_letter(struct mta_work *w, uint32_t recipient, const char *detail)
{
    const struct mta_local *local = &w->mta->local;
    const char *dn = w->mta->settings->dead_letters;
    const struct conf_object *mailbox = dn ? local->find_dn(local->ctx, dn) : NULL;
    struct mta_delivery d = mta_work_delivery(w, recipient);
    struct mta_verdict v = {.delivered = false};

    if (!mailbox || w->is_retained)
        return;
    d.test_only = false;
    d.no_limits = true;
    local->deliver(local->ctx, mailbox, &d, &v);
    if (!v.delivered)
        return;
    w->deliveries++;
    w->is_retained = true;
    w->root->counters->dead_letters++;
    mta_track_work(w, "dead-letter",
                   json_pack("{s:s, s:s}", "mailbox", mailbox->dn, "why", detail));
    MTA_WORK_EVENT(w, EVENT_DEAD_LETTER, EV_STR("mts-id", w->mts_id),
                   EV_STR("kind", mta_kind_name(w->kind)), EV_STR("mailbox", mailbox->dn),
                   EV_STR("detail", detail));
}
