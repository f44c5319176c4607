/* SPDX-License-Identifier: Apache-2.0 */
/* An APDU that cannot be decoded, or that misuses a local sender's address, is kept in quarantine.
 * This reads as much of it as possible for display, and carries out an operator's command to
 * process it again or to return it to its originator. Processing it again may succeed with a later
 * version of x400d or another configuration. */
#include "mta/decide/decide.h"
#include "mta/requeue/item_decision.h"
#include "mta/requeue/requeue.h"
#include "mta/retain/track.h"
#include "mta/work/distress.h"
#include "p1/p1_in.h"

/* Finds the envelope. An APDU in quarantine is either in its stored form, or as it was received, up
 * to the content. An incomplete APDU always has the second form. */
static int find_envelope(struct slice kept, uint64_t content_len, struct arena *arena,
                         struct slice *stored, bool *whole)
{
    struct ber_tlv apdu;

    *stored = kept;
    *whole = ber_single(kept, &apdu) == X4_OK;
    return *whole ? X4_OK : p1_in_envelope(kept, content_len, arena, stored, whole);
}

bool mta_quarantine_read(const struct store_object *object, struct arena *arena,
                         struct mts_apdu *out)
{
    struct slice stored;
    bool whole;

    if (find_envelope(object->envelope, object->content_len, arena, &stored, &whole))
        return false;
    return mts_apdu_decode(stored, arena, out, NULL) == X4_OK ||
           (mts_salvage(stored, arena, out) & MTS_SALVAGED_ENOUGH) == MTS_SALVAGED_ENOUGH;
}

static int load(struct mta *mta, struct mta_item *item, struct mta_work **out, bool *whole)
{
    int error = mta_work_load(mta, item, out);

    if (error)
        return error;
    error =
        find_envelope((*out)->stored, (*out)->content_len, (*out)->arena, &(*out)->stored, whole);
    if (error == X4_ENOMEM)
        mta_work_free(out);
    return error == X4_ENOMEM ? error : X4_OK;
}

static bool decide_release(struct mta_work *w, const struct mta_command *command)
{
    const struct slice beginning = mta_lookup_content_beginning(mta_work_lookups(w));

    if (!mta_item_check_content(w))
        return true;
    if (!mta_names_check(w, beginning))
        return false;
    mta_work_recognize_distress(w, beginning);
    w->from_other_md = false; /* the trace decides, see decide.c */
    w->next_history.released_ms = (struct ber_optint){.present = true, .value = mta_wall(w->mta)};
    mta_work_put_object(w, SLICE_NONE);
    mta_track_command(w, "released", command->user);
    w->requeue.step = mta_decide;
    return true;
}

int mta_quarantine_release(struct mta *mta, struct mta_item *item, struct mta_done done)
{
    struct mta_work *w;
    bool whole;
    int error = load(mta, item, &w, &whole);

    if (error)
        return error;
    error = whole ? mta_work_decode(w, NULL) : X4_ESYNTAX;
    if (error) {
        mta_work_free(&w);
        return error == X4_ENOMEM ? error : X4_ESYNTAX;
    }
    mta_item_decide(w, decide_release, (struct mta_command){.user = done.user});
    return mta_item_commit(&w, done);
}

static bool decide_return(struct mta_work *w, const struct mta_command *command)
{
    mta_fail_all(w, command->why.reason, command->why.diagnostic, command->why.text);
    mta_track_command(w, "returned", command->user);
    return true;
}

int mta_quarantine_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                          struct mta_done done)
{
    struct mta_work *w;
    bool whole;
    int error = load(mta, item, &w, &whole);

    if (error)
        return error;
    if ((mta_work_decode(w, NULL) && !mta_work_salvage(w)) || !mts_apdu_envelope(&w->apdu)) {
        mta_work_free(&w);
        return X4_ESYNTAX;
    }
    w->kind = (enum store_kind)mts_apdu_kind(&w->apdu);
    w->is_retained = w->decide.is_returned_by_operator = true;
    if (!whole)
        w->content_len = 0; /* the content is incomplete */
    mta_item_decide(w, decide_return, (struct mta_command){.user = done.user, .why = *why});
    return mta_item_commit(&w, done);
}
