/* SPDX-License-Identifier: Apache-2.0 */
/* Puts a received APDU into quarantine, because it cannot be decoded or misuses a local sender's
 * address. requeue/quarantine.c takes it out again. */
#include "ber/explain.h"
#include "mta/accept/reception.h"
#include "mta/convert/convert.h"
#include "mta/decide/decide.h"
#include "mta/retain/track.h"
#include "mta/routing/name_owner.h"
#include "mta/routing/routing.h"
#include "mta/work/distress.h"

/* Stores the APDU as a held item: the peer gets its acknowledgement and stops sending it, and an
 * operator can examine it. Returns NULL if out of memory. */
static struct mta_item *put_in_quarantine(struct mta_in *in, struct mta_work *w, const char *why)
{
    struct mta_recipients nobody = {.history = w->next_history};
    struct slice recipients;
    struct mta_item *item;

    if (!in->framing)
        nobody.history.apdu = slice_make(w->digest, sizeof(w->digest));
    recipients = mta_recipients_write(w->arena, &nobody);

    w->kind = STORE_QUARANTINE;
    w->apdu = (struct mts_apdu){.which = 0};
    /* a later version may decode it, see quarantine.c */
    w->stored = arena_dup(w->arena, in->framing ? p1_in_head(&in->split) : in->framed.stored);
    w->root->counters->quarantined++;
    mta_in_put_object(in, w);
    item = mta_enqueue_item(w, w->mta->quarantine, recipients);
    if (item)
        mta_enqueue_put_item(w, item, recipients, why);
    return item;
}

int mta_in_quarantine(struct mta_in *in, struct mta_work *w, const char *why, uint64_t at)
{
    const struct mta_item *item = put_in_quarantine(in, w, why);

    if (!item)
        return X4_ENOMEM;
    MTA_WORK_EVENT(w, EVENT_APDU_SYNTAX, EV_STR("mts-id", w->mts_id ? w->mts_id : "-"),
                   EV_STR("connector", w->source), EV_INT("offset", at), EV_STR("detail", why));
    MTA_WORK_EVENT(w, EVENT_QUARANTINED, EV_STR("mts-id", w->mts_id ? w->mts_id : "-"),
                   EV_STR("connector", w->source), EV_INT("item", item->id), EV_STR("detail", why));
    return X4_OK;
}

/* The APDU is complete, but cannot be decoded: keeps it, and reports as far as it is readable. The
 * object is written first, because a report may refer to its content. */
int mta_in_salvage(struct mta_in *in, struct mta_work *w, const struct ber_error *err)
{
    bool enough = mta_work_salvage(w);
    const struct mts_apdu apdu = w->apdu;
    const char *why = ber_error_text(w->arena, &ber_type_mts_apdu, in->framed.stored, err);
    int error;

    error = mta_in_quarantine(in, w, why, err->offset);
    if (error || !enough)
        return error;
    w->apdu = apdu;
    w->kind = (enum store_kind)mts_apdu_kind(&w->apdu);
    w->is_retained = true;
    mta_track_arrival(w, (struct mta_submitter){.user = NULL}, SLICE_NONE, &(struct ats){ATS_NONE});
    /* The peer has to be able to read the report. But extensions that seem to be missing may only
     * be damaged, and must not prove that the peer is not PP. */
    mta_peer_learn(w, in->queue, in->is_1984 || !mts_apdu_extensions(&w->apdu)->count);
    mta_fail_all(w, MTS_UNABLE_TO_TRANSFER, MTS_PROTOCOL_VIOLATION,
                 "the envelope violates the protocol");
    return X4_OK;
}

int mta_in_quarantine_spoofed(struct mta_in *in, struct mta_work *w)
{
    const struct ats ats = mta_work_recognize_distress(w, mta_in_beginning(in));

    mta_track_arrival(w, (struct mta_submitter){.user = NULL}, mta_in_beginning(in), &ats);
    mta_track_quarantined(w, MTA_ORIGINATOR_IS_LOCAL);
    return put_in_quarantine(in, w, MTA_ORIGINATOR_IS_LOCAL) ? X4_OK : X4_ENOMEM;
}
