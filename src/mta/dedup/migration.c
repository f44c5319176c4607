/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the claims that releases 0.1 and 0.2 have stored. A digest cannot be converted, so their
 * keys are looked up until they have expired. Nothing shows which release has written a key, so the
 * period begins when this code first runs on a store. */
#include "base/json.h"
#include "base/units.h"
#include "mta/core/clock.h"
#include "mta/core/notes.h"
#include "mta/dedup/claim_key.h"
#include "mta/dedup/dedup.h"

#define TOPIC SLICE_LIT("migration")
#define KEY   SLICE_LIT("former-keys")

int mta_former_keys_load(struct mta *mta)
{
    json_t *note;
    const int error = mta_note_read(mta->store, TOPIC, KEY, &note);

    mta->former_keys.unwritten_since_ms = x4_json_int(note, "since-ms");
    json_decref(note);
    return error;
}

/* The note is written only after an hour, so that a short trial of a restored store, or a clock
 * that is wrong just after booting, does not start the period. If the note is lost, the period
 * starts again. */
void mta_former_keys_review(struct mta *mta)
{
    int64_t *since_ms = &mta->former_keys.unwritten_since_ms;

    if (!mta->settings)
        return;
    if (!*since_ms) {
        if (mta_now(mta) - mta->started_ms < HOUR_MS)
            return;
        *since_ms = mta_wall(mta);
        mta_note_save(mta, TOPIC, KEY, INT64_MAX,
                      json_pack("{s:I}", "since-ms", (json_int_t)*since_ms));
    }
    mta->former_keys.have_expired =
        clock_guard_has_expired(mta_clock(mta), *since_ms, mta->settings->duplicate_ms);
}

/* Release 0.2.0 had the submission time in every key. */
static bool has_timed_key(struct mta_work *w, struct mta_claim claim)
{
    if (!mta_claim_is_timeless(w, &claim))
        return false;
    claim.identity = mta_claim_identity(w);
    return mta_work_finds(w, mta_claim_key(w, &claim).digest);
}

/* Release 0.1.0 knew an object by its identifier alone, and used the same claim however a recipient
 * had ended. It had no shared store, so we do not look for its keys in one. */
static bool has_first_key(struct mta_work *w, const struct mta_claim *claim)
{
    const bool is_result = claim->fact == MTA_FACT_REPORTED && claim->result && !claim->reader;
    uint8_t key[MTA_DIGEST] = {0};
    struct buf text;

    if (store_is_shared(w->mta->store) ||
        !(is_result || (claim->fact == MTA_FACT_DELIVERED && w->kind != STORE_REPORT)))
        return false;
    buf_init(&text, LIMIT_ENVELOPE);
    mts_identifier_print(is_result ? &claim->result->subject : &mta_work_envelope(w)->identifier,
                         &text);
    buf_u8(&text, (unsigned)claim->result_type);
    mta_claim_put_target(w, claim, &text);
    mta_work_hash(w, &text, key);
    buf_free(&text);
    return mta_work_finds(w, key);
}

bool mta_has_former_key(struct mta_work *w, const struct mta_claim *claim)
{
    if (w->mta->former_keys.have_expired || w->dry_run)
        return false;
    return has_timed_key(w, *claim) || has_first_key(w, claim);
}
