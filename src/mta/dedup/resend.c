/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether to accept a duplicate of an object that was returned, or deleted by an operator.
 * If the same octets arrive again, either a transfer is repeated after a crash, or somebody has
 * sent the object again because it can be delivered now: there is a new mailbox or connector, or a
 * limit was raised. So recipients that have not received it are processed once more. If the result
 * is the same, the copy is dropped like any duplicate, and no second report is sent. Recipients
 * that were delivered to or forwarded are left alone. This file also records an operator's
 * deletions, and keeps the first time of arrival for the trace of a resend. */
#include "mta/dedup/resend.h"
#include "mta/dedup/claim.h"

#include "base/json.h"
#include "mta/core/notes.h"
#include "mta/dedup/dedup.h"

#define ARRIVALS SLICE_LIT("arrival") /* notes, by MTS identifier */

enum { MOST_RESENDS = 100 }; /* more are a fault of the peer */

/* A digest of the APDU's digest and a word. */
static bool make_digest(struct mta_work *w, const char *word, struct slice apdu,
                        uint8_t out[MTA_DIGEST])
{
    struct buf text;
    bool made;

    buf_init(&text, LIMIT_EVENT_TEXT);
    buf_text(&text, word);
    buf_slice(&text, apdu);
    made = mta_work_hash(w, &text, out);
    buf_free(&text);
    return made;
}

/* Each accepted resend of an APDU has a digest made from the one before. */
static bool make_next(struct mta_work *w, const uint8_t digest[MTA_DIGEST],
                      uint8_t next[MTA_DIGEST])
{
    return make_digest(w, "sent again", slice_make(digest, MTA_DIGEST), next);
}

/* Looks up the digests of further resends too, so that they are fetched together and do not each
 * take a round of the decision. */
static void ask_for_later(struct mta_work *w, const uint8_t digest[MTA_DIGEST], int64_t count)
{
    uint8_t next[MTA_DIGEST];

    memcpy(next, digest, sizeof(next));
    for (; count > 0 && make_next(w, next, next); count--)
        (void)mta_work_finds(w, next);
}

/* Follows the chain of digests to the last accepted resend. Returns false if there were too many.
 */
static bool find_last_resend(struct mta_work *w)
{
    uint8_t next[MTA_DIGEST] = {0};

    for (w->next_history.resend_count = 0; w->next_history.resend_count < MOST_RESENDS;
         w->next_history.resend_count++) {
        if (!make_next(w, w->digest, next))
            return false;
        if (!mta_work_finds(w, next)) {
            ask_for_later(w, next, w->next_history.resend_count);
            return true;
        }
        memcpy(w->digest, next, sizeof(next));
    }
    return false;
}

static bool has_ended_unreceived(struct mta_work *w, uint32_t recipient)
{
    return mta_claim_exists(w, mta_claim_for(w, recipient, MTA_FACT_RETURNED)) ||
           mta_claim_exists(w, mta_claim_for(w, recipient, MTA_FACT_DELETED));
}

/* Was it deleted from quarantine? */
static bool was_deleted_unread(struct mta_work *w)
{
    uint8_t digest[MTA_DIGEST] = {0};

    return make_digest(w, "deleted", slice_make(w->digest, MTA_DIGEST), digest) &&
           mta_work_finds(w, digest);
}

static bool find_unreceived(struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    const size_t count = env ? env->recipients.count : 1;
    bool *open = mta_work_array(w, count, sizeof(*open));
    bool any = false;

    if (!open)
        return false;
    for (uint32_t i = 0; i < count; i++) {
        open[i] = (!env || mta_work_is_responsible(w, i)) && has_ended_unreceived(w, i);
        any |= open[i];
    }
    w->resent_for = any ? open : NULL;
    return any;
}

static void find_first_arrival(struct mta_work *w)
{
    const struct slice id = slice_str(w->mts_id);
    const struct slice note =
        mta_lookup_note(mta_work_lookups(w),
                        &(struct store_note_range){.topic = ARRIVALS, .first = id, .last = id});
    json_t *ms = note.len ? x4_json_parse(note) : NULL;

    w->next_history.first_arrival_ms = json_integer_value(ms);
    json_decref(ms);
}

int64_t mta_resend_first_arrival(const struct mta_work *w)
{
    const int64_t first = w->recipients.history.first_arrival_ms;

    return first ? first : w->arrival_ms;
}

void mta_resend_keep_arrival(struct mta_work *w)
{
    if (!*w->source || !w->mts_id ||
        !(w->replaced->in_doubt || w->recipients.history.first_arrival_ms))
        return;
    mta_note_put(w->txn, ARRIVALS, slice_str(w->mts_id),
                 mta_wall(w->mta) + w->mta->settings->duplicate_ms,
                 json_integer(mta_resend_first_arrival(w)));
}

/* Returns true if the earlier copy has ended here without reaching one of its recipients. */
static bool is_worth_accepting_again(struct mta_work *w)
{
    if (was_deleted_unread(w))
        return true;
    return w->mts_id && find_unreceived(w);
}

bool mta_resend_accept(struct mta_work *w)
{
    uint8_t first[MTA_DIGEST];

    memcpy(first, w->digest, sizeof(first));
    if (find_last_resend(w) && is_worth_accepting_again(w) && make_next(w, w->digest, w->digest)) {
        w->next_history.resend_count++;
        if (w->mts_id)
            find_first_arrival(w);
        return true;
    }
    memcpy(w->digest, first, sizeof(first));
    w->next_history.resend_count = 0;
    return false;
}

bool mta_resend_was_returned(struct mta_work *w, uint32_t recipient)
{
    struct mta_claim before = mta_claim_for(w, recipient, MTA_FACT_RETURNED);

    before.resend_count--;
    return w->resent_for && mta_claim_exists(w, before);
}

bool mta_resend_had_no_effect(const struct mta_work *w)
{
    return w->resent_for && list_empty(&w->items) && w->deliveries == 0 && w->report.count == 0 &&
           w->decide.derived_octets == 0;
}

void mta_resend_log(struct mta_work *w, uint32_t recipient)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);

    MTA_WORK_EVENT(w, EVENT_SENT_AGAIN, EV_STR("mts-id", w->mts_id), EV_STR("connector", w->source),
                   EV_INT("recipient", env ? mta_work_recipient_number(w, recipient) : 0));
}

/* ---- an operator deletes it ------------------------------------------------------------------ */

static void note_deleted_unread(struct mta_work *w)
{
    uint8_t digest[MTA_DIGEST] = {0};

    if (slice_present(w->recipients.history.apdu) &&
        make_digest(w, "deleted", w->recipients.history.apdu, digest))
        mta_lookups_use(mta_work_lookups(w), digest, MTA_DIGEST_PUT,
                        mta_wall(w->mta) + w->mta->settings->duplicate_ms);
}

void mta_resend_note_deleted(struct mta_work *w)
{
    if (*w->source == '\0')
        return;
    if (w->kind == STORE_QUARANTINE) {
        note_deleted_unread(w);
        return;
    }
    mta_resend_keep_arrival(w);
    for (size_t i = 0; i < mta_work_item_count(w); i++)
        mta_claim_add(w, mta_claim_for(w, w->recipients.index[i], MTA_FACT_DELETED));
}
