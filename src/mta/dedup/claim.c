/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the digests by which the store remembers what has happened to a recipient, such as a
 * delivery, so that it does not happen twice. These are the claims of claim.h. The file also looks
 * them up, and adds them to a decision. What goes into a
 * digest is a stored format: a change would let duplicates pass after an upgrade. */
#include "mta/dedup/claim.h"

#include "mta/config/identifiers.h"
#include "mta/dedup/claim_key.h"

enum { NUMBER_OCTETS = 8 };

static void put_number(struct buf *out, int64_t n)
{
    uint8_t octets[NUMBER_OCTETS];

    for (unsigned i = 0; i < NUMBER_OCTETS; i++)
        octets[i] = (uint8_t)(n >> (8 * i));
    buf_append(out, octets, sizeof(octets));
}

static void put_text(struct buf *out, struct slice text)
{
    put_number(out, (int64_t)text.len);
    buf_slice(out, text);
}

/* Addresses are taken in their canonical form, because 1984 P1 encodes the same address
 * differently. */
static void put_address(struct mta_work *w, const struct or_address *address, struct buf *out)
{
    int error = or_address_key(address, out);

    if (error == X4_ENOMEM)
        w->error = error;
    else if (error)
        or_address_print(address, OR_TEXT_B, out);
    buf_u8(out, '\n');
}

/* ---- the object ------------------------------------------------------------------------------ */

/* Adds only fields that are the same in every copy. The length that a probe states changes with the
 * form of its content type (R9.2), so it counts only for plain built-in types. */
static void put_envelope(const struct mts_envelope *env, struct slice checksum, struct buf *out)
{
    const bool is_plain = env->content_type.which == MTS_CONTENT_BUILT_IN &&
                          env->content_type.built_in != MTS_CONTENT_EXTERNAL;

    put_text(out, env->content_identifier);
    put_text(out, checksum);
    put_number(out, env->content_length.present && is_plain ? env->content_length.value : 0);
}

static void put_results(const struct mts_report_content *c, struct buf *out)
{
    mts_identifier_print(&c->subject, out);
    put_text(out, c->content_identifier);
    BER_FOR(const struct mts_reported_recipient, r, c->recipients) {
        put_number(out, r->number);
        put_number(out, r->last_trace.report_type.which);
        put_text(out, r->last_trace.report_type.delivery.delivery_time);
    }
}

/* The message of a dry run has no trace until it is passed on. */
static int64_t submission_time(const struct mta_work *w)
{
    return w->dry_run ? 0 : mts_submission_time(&mta_work_envelope(w)->trace, w->arrival_ms);
}

static bool make_identity(struct mta_work *w, struct slice checksum, bool timed,
                          uint8_t out[MTA_DIGEST])
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    struct buf text;
    bool made;

    buf_init(&text, LIMIT_ENVELOPE);
    buf_u8(&text, (unsigned)w->apdu.which);
    if (env) {
        mts_identifier_print(&env->identifier, &text);
        if (timed)
            put_number(&text, submission_time(w));
        put_envelope(env, checksum, &text);
    } else {
        mts_identifier_print(&w->apdu.report.envelope.identifier, &text);
        put_results(&w->apdu.report.content, &text);
    }
    made = mta_work_hash(w, &text, out);
    buf_free(&text);
    return made;
}

bool mta_claim_identity_with(struct mta_work *w, struct slice checksum, uint8_t out[MTA_DIGEST])
{
    return make_identity(w, checksum, true, out);
}

static const uint8_t *timeless_identity(struct mta_work *w)
{
    if (!w->dedup.has_timeless)
        w->dedup.has_timeless =
            make_identity(w, w->next_history.checksum, false, w->dedup.timeless);
    return w->dedup.timeless;
}

const uint8_t *mta_claim_identity(struct mta_work *w)
{
    if (!w->dedup.has_identity)
        w->dedup.has_identity =
            mta_claim_identity_with(w, w->next_history.checksum, w->dedup.identity);
    return w->dedup.identity;
}

/* ---- histories ------------------------------------------------------------------------------- */

/* Adds the names in a history of lists, but not its times, which differ between copies. */
static void put_lists(struct mta_work *w, const struct ber_list *extensions, int number,
                      struct buf *out)
{
    const struct ber_list history = mta_work_history(w, extensions, number);

    for (size_t i = 0; i < history.count; i++)
        put_address(w, &BER_ITEM(history, struct mts_dl_expansion, i)->name.address, out);
}

static void put_redirections(struct mta_work *w, const struct ber_list *extensions, struct buf *out)
{
    struct arena scratch;
    const struct ber_list history = mta_work_redirections(w, extensions, &scratch);

    for (size_t i = 0; i < history.count; i++)
        put_address(w, &BER_ITEM(history, struct mts_redirection, i)->intended.name.address, out);
    arena_free(&scratch);
}

const uint8_t *mta_claim_lists(struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    struct buf text;

    if (w->dedup.has_lists)
        return w->dedup.lists;
    buf_init(&text, LIMIT_ENVELOPE);
    if (env)
        put_lists(w, &env->extensions, MTS_EXT_DL_EXPANSION_HISTORY, &text);
    else
        put_lists(w, &w->apdu.report.envelope.extensions,
                  MTS_EXT_ORIGINATOR_AND_DL_EXPANSION_HISTORY, &text);
    w->dedup.has_lists = mta_work_hash(w, &text, w->dedup.lists);
    buf_free(&text);
    return w->dedup.lists;
}

/* ---- facts ----------------------------------------------------------------------------------- */

struct mta_claim mta_claim_for(struct mta_work *w, uint32_t recipient, enum mta_fact fact)
{
    static const struct ber_list none = {.count = 0};
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    struct mta_claim claim = {
        .fact = fact, .resend_count = w->next_history.resend_count, .extensions = &none};
    const struct mts_recipient *r;

    if (!env) {
        claim.address = &w->apdu.report.envelope.destination.address;
        return claim;
    }
    r = BER_ITEM(env->recipients, struct mts_recipient, recipient);
    claim.number = r->number;
    claim.address = &r->name.address;
    claim.extensions = &r->extensions;
    return claim;
}

/* Our own identifiers are unique (R8.6), so several reports on one recipient are recognized. A
 * foreign identifier may belong to several objects, so each report on it counts as new. */
static void put_subject(struct mta_work *w, const struct mta_claim *claim, struct buf *out)
{
    const struct mts_identifier *subject =
        claim->result ? &claim->result->subject : &mts_apdu_envelope(&w->apdu)->identifier;

    mts_identifier_print(subject, out);
    buf_u8(out, (unsigned)claim->result_type);
    if (claim->intended)
        put_address(w, claim->intended, out);
    if (claim->reader)
        put_address(w, claim->reader, out);
    if (mta_is_own_identifier(w->mta, subject))
        return;
    if (claim->reader && claim->result) { /* lists pass on different parts of one report */
        mts_identifier_print(&w->apdu.report.envelope.identifier, out);
        put_text(out, claim->result->content_identifier);
    } else {
        buf_append(out, mta_claim_identity(w), MTA_DIGEST);
    }
}

static void put_passage(struct mta_work *w, const struct mta_claim *claim, struct buf *out)
{
    const struct buf nothing = {.len = 0};
    uint8_t none[MTA_DIGEST] = {0};

    if (claim->passage)
        buf_append(out, claim->passage, strlen(claim->passage) + 1);
    if (claim->bare) {
        mta_work_hash(w, &nothing, none);
        buf_append(out, none, MTA_DIGEST);
        return;
    }
    put_redirections(w, claim->extensions, out);
    if (!claim->reader)
        buf_append(out, mta_claim_lists(w), MTA_DIGEST);
}

void mta_claim_put_target(struct mta_work *w, const struct mta_claim *claim, struct buf *out)
{
    put_number(out, claim->number);
    put_address(w, claim->address, out);
    put_passage(w, claim, out);
}

/* Some peers stamp the trace anew at each attempt, so the claims for what finally became of a
 * recipient leave out the submission time. The claims that find loops include it, because they
 * would otherwise mistake a repeated transfer for a loop. */
bool mta_claim_is_timeless(const struct mta_work *w, const struct mta_claim *claim)
{
    return w->kind != STORE_REPORT && !claim->identity &&
           (claim->fact == MTA_FACT_DELIVERED || claim->fact == MTA_FACT_RETURNED ||
            claim->fact == MTA_FACT_DELETED || claim->fact == MTA_FACT_LOOPED ||
            claim->fact == MTA_FACT_COPIED);
}

static void put_recipient(struct mta_work *w, const struct mta_claim *claim, struct buf *out)
{
    if (claim->fact == MTA_FACT_REPORTED)
        put_subject(w, claim, out);
    else if (mta_claim_is_timeless(w, claim))
        buf_append(out, timeless_identity(w), MTA_DIGEST);
    else
        buf_append(out, claim->identity ? claim->identity : mta_claim_identity(w), MTA_DIGEST);
    put_number(out, claim->resend_count);
    mta_claim_put_target(w, claim, out);
}

static void put_party(struct mta_work *w, const struct mta_claim *claim, struct buf *out)
{
    const struct mts_envelope *env = mta_work_envelope(w);

    if (claim->fact == MTA_FACT_BY_LIST || claim->fact == MTA_FACT_LED_BACK) {
        mts_identifier_print(&env->identifier, out);
        put_number(out, submission_time(w));
        put_text(out, env->content_identifier);
        buf_u8(out, claim->converted);
    } else {
        buf_append(out, mta_claim_identity(w), MTA_DIGEST);
    }
    put_text(out, slice_str(claim->party));
    if (claim->passage) {
        put_text(out, slice_str(claim->passage));
        put_number(out, claim->number);
    }
    if (claim->extensions) /* a deputy gets one copy for each person it stands in for */
        put_redirections(w, claim->extensions, out);
}

struct mta_claim_key mta_claim_key(struct mta_work *w, const struct mta_claim *claim)
{
    struct mta_claim_key key = {{0}};
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    buf_u8(&text, (unsigned)claim->fact);
    if (claim->party)
        put_party(w, claim, &text);
    else
        put_recipient(w, claim, &text);
    mta_work_hash(w, &text, key.digest);
    buf_free(&text);
    return key;
}

/* ---- in the store, and in this decision ------------------------------------------------------ */

/* A peer may name a recipient twice in one APDU, so the claims of this decision count too. */
static bool is_known(struct mta_work *w, const uint8_t key[MTA_DIGEST])
{
    return mta_lookups_is_used(mta_work_lookups(w), key) || mta_work_finds(w, key);
}

bool mta_claim_exists(struct mta_work *w, struct mta_claim claim)
{
    return is_known(w, mta_claim_key(w, &claim).digest) || mta_has_former_key(w, &claim);
}

bool mta_claim_is_stored(struct mta_work *w, struct mta_claim claim)
{
    return mta_work_finds(w, mta_claim_key(w, &claim).digest) || mta_has_former_key(w, &claim);
}

bool mta_claim_is_noted(struct mta_work *w, struct mta_claim claim)
{
    return mta_lookups_is_used(mta_work_lookups(w), mta_claim_key(w, &claim).digest);
}

bool mta_claim_briefly(struct mta_work *w, const uint8_t key[MTA_DIGEST], int64_t until_ms)
{
    if (mta_work_finds(w, key))
        return false;
    mta_lookups_use(mta_work_lookups(w), key, MTA_DIGEST_CLAIMED, until_ms);
    return true;
}

static bool use_key(struct mta_work *w, const uint8_t key[MTA_DIGEST], enum mta_digest_use use)
{
    return mta_lookups_use(mta_work_lookups(w), key, use,
                           mta_wall(w->mta) + w->mta->settings->duplicate_ms);
}

bool mta_claim_add(struct mta_work *w, struct mta_claim claim)
{
    const struct mta_claim_key key = mta_claim_key(w, &claim);

    return !mta_has_former_key(w, &claim) && !is_known(w, key.digest) &&
           use_key(w, key.digest, MTA_DIGEST_CLAIMED);
}

void mta_claim_insist(struct mta_work *w, struct mta_claim claim)
{
    use_key(w, mta_claim_key(w, &claim).digest, MTA_DIGEST_CLAIMED);
}

bool mta_claim_note(struct mta_work *w, struct mta_claim claim)
{
    return use_key(w, mta_claim_key(w, &claim).digest, MTA_DIGEST_NOTED);
}
