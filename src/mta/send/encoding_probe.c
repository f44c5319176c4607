/* SPDX-License-Identifier: Apache-2.0 */
/* Sends a probe to a peer to learn how that peer encodes extensions. Some peers silently discard
 * mail in the other encoding, so we keep copies until we know (silent_discard.h). A peer that only
 * receives would never show its encoding. The probe has no extensions and reaches no user, but the
 * report that answers it shows the encoding. */

#include "mta/convert/extension_encoding.h"
#include "mta/routing/routing.h"
#include "mta/send/silent_discard.h"
#include "mta/work/derive.h"
#include "mts/submit.h"

#include <stdlib.h>

static int new_identifier(struct mta *mta, struct arena *arena, struct mts_identifier *out)
{
    const int error = mta_new_identifier(mta, arena, out);
    const char *local =
        error ? NULL : arena_printf(arena, "%.*s" MTA_ENCODING_PROBE_SUFFIX, SLICE_ARG(out->local));

    if (!local)
        return X4_ENOMEM;
    out->local = slice_str(local);
    return X4_OK;
}

/* Takes the probe's originator and recipient from the kept copy, which must be a message or probe.
 * A report names nobody who could be the originator: its destination may be a list, which would
 * pass the answer on to its owner. */
static int find_ends(const struct mta_work *copy, const struct or_name **from,
                     const struct or_name **to)
{
    const struct mts_envelope *env = mts_apdu_envelope(&copy->apdu);

    if (!env || !copy->recipients.count || copy->recipients.index[0] >= env->recipients.count)
        return X4_EMISSING;
    *from = &env->originator;
    *to = &BER_ITEM(env->recipients, struct mts_recipient, copy->recipients.index[0])->name;
    return X4_OK;
}

static int write_envelope(const struct mta_work *copy, struct slice *stored)
{
    struct mts_submit_recipient recipient = {.report = MTS_NO_REPORT, .audited = true};
    struct mts_submission s = {
        .kind = MTS_PROBE,
        .own = mta_identity(copy->mta),
        .now_ms = mta_wall(copy->mta),
        .recipients = &recipient,
        .recipient_count = 1,
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P2},
        .deferred_ms = MTS_NO_TIME,
        .latest_ms = MTS_NO_TIME,
        .content_length = -1,
    };
    struct buf envelope;
    int error = find_ends(copy, &s.originator, &recipient.name);

    buf_init(&envelope, LIMIT_ENVELOPE);
    if (!error)
        error = new_identifier(copy->mta, copy->arena, &s.identifier);
    if (!error)
        error = mts_submit(&s, &envelope);
    *stored = arena_keep(copy->arena, &envelope);
    return error || slice_present(*stored) ? error : X4_ENOMEM;
}

void mta_encoding_probe_queue(struct mta_work *copy, struct mta_queue *queue)
{
    struct mta_work probe;

    mta_derive_begin(copy, &probe, copy->arena, mta_wall(copy->mta));
    probe.error = write_envelope(copy, &probe.stored);
    if (!probe.error)
        probe.error = mta_work_decode(&probe, NULL);
    if (!probe.error) {
        mta_derive_put(copy, &probe, false);
        mta_enqueue_recipient(&probe, &(struct mta_route){.queue = queue}, 0);
        mta_enqueue_groups(&probe);
    }
    if (!probe.error)
        LOG_EVENT(copy->mta->log, mta_wall(copy->mta), EVENT_ENCODING_PROBE,
                  EV_STR("mts-id", probe.mts_id), EV_STR("connector", queue->dn));
    mta_derive_end(copy, &probe);
    free(probe.mts_id);
}
