/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes an APDU that a peer sends again. Some peers stamp the trace anew at each attempt, so
 * the repetition has other octets. If we relayed it, every MTA behind us that compares octets would
 * deliver it twice. So where that is safe, the digest leaves out the times of the trace. */

#include "mta/dedup/dedup.h"

#include "conf/directory/former_names.h"

/* Leaving out the times is safe only if the object cannot be in a loop. Its trace must begin in the
 * domain that made its identifier, which shows that nobody has started the trace afresh. And the
 * trace must not contain our domain, within which a loop can be hidden (loops/hidden_loops.c). */
static bool is_new_to_our_domain(const struct mta_work *w, const struct ber_list *trace,
                                 const struct mts_identifier *identifier)
{
    for (size_t i = 0; i < trace->count; i++) {
        if (mts_gdi_equal(&BER_ITEM(*trace, struct mts_trace_element, i)->gdi,
                          &w->mta->settings->identity.gdi))
            return false;
    }
    return mts_trace_begins_with(trace, &identifier->gdi);
}

/* Sets the octets of a part to zero in the copy of the envelope. A string that came in pieces was
 * put together elsewhere, and stays as it is. */
static void blank(uint8_t *copy, struct slice envelope, struct slice part)
{
    const uintptr_t at = (uintptr_t)part.p - (uintptr_t)envelope.p;

    if (at < envelope.len && part.len <= envelope.len - at)
        memset(copy + at, 0, part.len);
}

/* Makes a digest of the object and its connector, without the times in its trace and without the
 * internal trace. Returns false if the object may have been here before, because only those times
 * would then tell a loop from a repetition. */
static bool make_timeless_digest(struct mta_work *w, uint8_t out[MTA_DIGEST])
{
    const struct ber_list *trace = mts_apdu_trace(&w->apdu);
    const struct mts_extension *internal =
        mts_extension_find(mts_apdu_extensions(&w->apdu), MTS_EXT_INTERNAL_TRACE_INFORMATION);
    const char *source = directory_lasting_name(mta_directory(w->mta), w->source);
    uint8_t *copy;

    if (!is_new_to_our_domain(w, trace, mts_apdu_identifier(&w->apdu)))
        return false;
    copy = mta_work_array(w, w->stored.len, 1);
    if (!copy)
        return false;
    memcpy(copy, w->stored.p, w->stored.len);
    for (size_t i = 0; i < trace->count; i++)
        blank(copy, w->stored, BER_ITEM(*trace, struct mts_trace_element, i)->info.arrival_time);
    if (internal)
        blank(copy, w->stored, internal->value);

    /* This is a stored format. */
    const struct slice parts[] = {SLICE_LIT("timeless"), slice_str(source),
                                  slice_make(copy, w->stored.len), w->next_history.checksum};

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), out))
        w->error = X4_ENOMEM;
    return !w->error;
}

void mta_apdu_claim(struct mta_work *w, const uint8_t digest[MTA_DIGEST])
{
    mta_lookups_use(mta_work_lookups(w), digest, MTA_DIGEST_CLAIMED,
                    w->arrival_ms + w->mta->settings->duplicate_ms);
}

bool mta_apdu_is_repeated(struct mta_work *w, const uint8_t exact[MTA_DIGEST], bool decoded)
{
    if (!decoded || !make_timeless_digest(w, w->digest)) {
        memcpy(w->digest, exact, MTA_DIGEST);
        return mta_work_finds(w, w->digest);
    }
    if (mta_work_finds(w, w->digest))
        return true;
    if (mta_work_finds(w, exact)) {
        memcpy(w->digest, exact, MTA_DIGEST);
        return true;
    }
    return false;
}
