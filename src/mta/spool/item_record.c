/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes and decodes what a queue item's row says about its recipients (their indices in the
 * envelope) and their history, with a checksum against damage. It also restores an item in memory
 * from that record, and rewrites the row after a change. Everything that appears in the trace of a
 * copy is stored, because a copy that is sent again must have the same octets: the peer recognizes
 * duplicates by them. */

#include "mta/spool/item_record.h"
#include "base/hash.h"
#include "ber/shorthand.h"
#include "mta/core/state.h"
#include "mta/spool/damage.h"
#include "mta/spool/row_cache.h"
#include "mta/spool/row_fetch.h"
#include "mta/spool/send_clearance.h"

#include <limits.h>

enum { INDEX_OCTETS = 4, SEAL_OCTETS = 4 };
/* The class and the numbers of tags. */
enum { CONTEXT_CLASS = 0x80, CHECKSUM = 3, FORM = 6, TERMS = 21, TRAITS = 22, SEAL = 29 };
/* Separates indices and history; no index is that large. */
#define END_OF_INDICES UINT32_C(0xffffffff)

static const struct ber_field setbacks_fields[] = {
    BER_FIELD("refusals", struct mta_setbacks, refusals, &ber_type_integer, BER_CONTEXT(0),
              BER_DEFAULT, 0),
    BER_FIELD("early-retries", struct mta_setbacks, early_retries, &ber_type_integer,
              BER_CONTEXT(1), BER_DEFAULT, 0),
    BER_FIELD("breaks", struct mta_setbacks, breaks, &ber_type_integer, BER_CONTEXT(2), BER_DEFAULT,
              0),
    /* Do not use [3] and [4], which stored items may have. Unknown members are skipped. */
    BER_END,
};
static BER_STRUCT_TYPE(setbacks_type, "Setbacks", BER_SEQUENCE, BER_T_SEQUENCE, struct mta_setbacks,
                       setbacks_fields);

#define OF struct mta_rule_history
static SEQUENCE(rule_history_type, "MailRules",
                MEMBER("source", source, &ber_type_octet_string, BER_CONTEXT(0), BER_OPTIONAL),
                MEMBER("held-by", held_by, &ber_type_octet_string, BER_CONTEXT(1), BER_OPTIONAL),
                MEMBER("released-from", released_from, &ber_type_octet_string, BER_CONTEXT(2),
                       BER_OPTIONAL),
                MEMBER("copy", is_copy, &ber_type_boolean, BER_CONTEXT(3), BER_DEFAULT),
                MEMBER("redirectors", redirectors, &ber_type_octet_string, BER_CONTEXT(4),
                       BER_OPTIONAL));
#undef OF

#define OF struct mta_history
static SEQUENCE(
    history_type, "Past",
    MEMBER("released", released_ms, &ber_type_integer, BER_CONTEXT(0), BER_OPTIONAL),
    MEMBER("reroutes", reroutes, &ber_type_integer, BER_CONTEXT(1), BER_DEFAULT),
    BER_FIELD("passage", OF, passage, &ber_type_integer, BER_CONTEXT(2), BER_DEFAULT,
              MTA_PASSAGE_OPEN),
    MEMBER("attempted-domain", domain, &ber_type_global_domain_identifier, BER_TAG_NONE,
           BER_OPTIONAL),
    MEMBER("attempted-mta", mta, &ber_type_ia5_string, BER_TAG_NONE, BER_OPTIONAL),
    MEMBER("checksum", checksum, &ber_type_octet_string, BER_CONTEXT(CHECKSUM), BER_OPTIONAL),
    MEMBER("life", resend_count, &ber_type_integer, BER_CONTEXT(4), BER_DEFAULT),
    MEMBER("apdu", apdu, &ber_type_octet_string, BER_CONTEXT(5), BER_OPTIONAL),
    MEMBER("form", form, &ber_type_integer, BER_CONTEXT(FORM), BER_DEFAULT),
    MEMBER("rank", rank, &ber_type_integer, BER_CONTEXT(7), BER_OPTIONAL),
    MEMBER("courtesy-copy", is_courtesy_copy, &ber_type_boolean, BER_CONTEXT(8), BER_DEFAULT),
    /* Do not use [20], which stored items may have. */
    MEMBER("terms", rules, &ber_type_integer, BER_CONTEXT(TERMS), BER_DEFAULT),
    MEMBER("traits", traits, &ber_type_integer, BER_CONTEXT(TRAITS), BER_DEFAULT),
    MEMBER("first-arrival", first_arrival_ms, &ber_type_integer, BER_CONTEXT(23), BER_DEFAULT),
    MEMBER("setbacks", setbacks, &setbacks_type, BER_CONTEXT(24), BER_OPTIONAL),
    MEMBER("entered", entered_ms, &ber_type_integer, BER_CONTEXT(25), BER_DEFAULT),
    MEMBER("recounted", recounted_ms, &ber_type_integer, BER_CONTEXT(30), BER_DEFAULT),
    MEMBER("distress", is_distress, &ber_type_boolean, BER_CONTEXT(31), BER_DEFAULT),
    MEMBER("borrowed", borrowed, &ber_type_integer, BER_CONTEXT(40), BER_DEFAULT),
    MEMBER("answers-distress", answers_distress, &ber_type_boolean, BER_CONTEXT(41), BER_DEFAULT),
    MEMBER("mail-rules", mail_rules, &rule_history_type, BER_CONTEXT(42), BER_OPTIONAL),
    MEMBER("was-in-doubt", was_in_doubt, &ber_type_boolean, BER_CONTEXT(50), BER_DEFAULT),
    MEMBER("folder", folder, &ber_type_integer, BER_CONTEXT(55), BER_DEFAULT),
    MEMBER("order", order_ms, &ber_type_integer, BER_CONTEXT(56), BER_DEFAULT),
    /* The seal must come last, because it is the checksum of all that precedes it. */
    MEMBER("seal", seal, &ber_type_octet_string, BER_CONTEXT(SEAL), BER_OPTIONAL));
#undef OF

static uint32_t index_at(struct slice octets, size_t i)
{
    const uint8_t *p = octets.p + i * INDEX_OCTETS;

    return (uint32_t)p[0] << 24 | (uint32_t)p[1] << 16 | (uint32_t)p[2] << 8 | p[3];
}

size_t mta_recipients_at(struct slice octets, size_t n)
{
    return n < octets.len / INDEX_OCTETS && index_at(octets, n) != END_OF_INDICES
               ? index_at(octets, n)
               : SIZE_MAX;
}

size_t mta_recipients_count(struct slice octets)
{
    size_t most = octets.len / INDEX_OCTETS;
    size_t n = 0;

    while (n < most && index_at(octets, n) != END_OF_INDICES)
        n++;
    return n;
}

static bool fits_seal(struct slice octets, struct slice seal)
{
    return !slice_present(seal) ||
           (seal.len == SEAL_OCTETS &&
            index_at(seal, 0) == hash32(slice_sub(octets, 0, octets.len - SEAL_OCTETS)));
}

int mta_recipients_read(struct slice octets, struct arena *arena, struct mta_recipients *out)
{
    const size_t count = mta_recipients_count(octets);
    struct slice rest = slice_from(octets, count * INDEX_OCTETS);
    int error;

    *out = (struct mta_recipients){.count = count};
    out->index = arena_array(arena, count + 1, sizeof(*out->index));
    if (!out->index)
        return X4_ENOMEM;
    for (size_t i = 0; i < count; i++) {
        out->index[i] = index_at(octets, i);
        if (out->index[i] > LIMIT_ENVELOPE) /* such as the separator, with an octet changed */
            return X4_EDAMAGED;
    }
    if (rest.len == 0)
        return X4_OK;
    error =
        ber_decode(&history_type, slice_from(rest, INDEX_OCTETS), arena, &out->history, NULL, NULL);
    return error || fits_seal(octets, out->history.seal) ? error : X4_EDAMAGED;
}

bool mta_damage_in_recipients(struct slice octets)
{
    struct mta_recipients r;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = mta_damage_of_decoding(mta_recipients_read(octets, &arena, &r));
    arena_free(&arena);
    return error == X4_EDAMAGED;
}

struct slice mta_recipients_write(struct arena *arena, const struct mta_recipients *r)
{
    struct mta_history history = r->history;
    struct buf out;

    buf_init(&out, LIMIT_ENVELOPE);
    for (size_t i = 0; i < r->count; i++)
        buf_be32(&out, r->index[i]);
    buf_be32(&out, END_OF_INDICES);
    history.raw = SLICE_NONE;
    history.seal = SLICE_LIT("room");
    if (ber_encode(&history_type, &history, &out, NULL))
        out.error = X4_ENOMEM;
    if (!out.error) {
        out.len -= SEAL_OCTETS;
        buf_be32(&out, hash32(buf_view(&out)));
    }
    return arena_keep(arena, &out);
}

/* Returns NULL if the item has had no setbacks, or memory is short. */
static struct mta_setbacks *setbacks_of(const struct mta_item *item, struct arena *arena)
{
    const bool any = item->refusals || item->early_retries || item->breaks;
    struct mta_setbacks *setbacks = any ? arena_alloc(arena, sizeof(*setbacks)) : NULL;

    if (setbacks)
        *setbacks = (struct mta_setbacks){.refusals = item->refusals,
                                          .early_retries = item->early_retries,
                                          .breaks = item->breaks};
    return setbacks;
}

static void restore_setbacks(const struct mta_setbacks *stored, struct mta_item *item)
{
    item->refusals = stored->refusals > 0 && stored->refusals < INT_MAX ? (int)stored->refusals : 0;
    item->early_retries = (uint8_t)stored->early_retries;
    item->breaks = (uint8_t)stored->breaks;
    item->failures =
        (uint8_t)(item->refusals < MTA_FAILURES_TO_TELL ? item->refusals + item->early_retries
                                                        : MTA_FAILURES_TO_TELL);
}

/* Returns the time from which failed opens of the item's queue count as attempts for the item. */
static int64_t counted_from(const struct mta_history *history, const struct mta_item *item)
{
    const int64_t came_ms = history->entered_ms ? history->entered_ms : item->arrival_ms;

    return history->recounted_ms > came_ms ? history->recounted_ms : came_ms;
}

/* Most histories have nothing for an item in memory but the form, and decoding them by the table
 * would slow a start down. Their tags and lengths have one octet. False: this one has more, or is
 * not intact. start: where the separator is. */
static bool read_plain_history(struct slice octets, size_t start, struct mta_history *out)
{
    for (size_t at = start + INDEX_OCTETS + 2; at + 2 < octets.len; at += 2U + octets.p[at + 1]) {
        const struct slice value = slice_sub(octets, at + 2, octets.p[at + 1]);

        switch (octets.p[at] ^ CONTEXT_CLASS) {
        case CHECKSUM:
        case TRAITS:
        case TERMS: break;
        case FORM: out->form = (int64_t)slice_big_endian(value); break;
        case SEAL:
            out->seal = value;
            return octets.len - start < INT8_MAX && fits_seal(octets, value);
        default: return false;
        }
    }
    return false;
}

int64_t mta_recipients_restore(struct slice octets, struct mta_item *item)
{
    const size_t start = mta_recipients_count(octets) * INDEX_OCTETS;
    int64_t from_ms = INT64_MAX;
    struct mta_recipients r = {.count = 0};
    struct arena arena;

    if (octets.len == start)
        return item->arrival_ms;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (read_plain_history(octets, start, &r.history) ||
        mta_recipients_read(octets, &arena, &r) == X4_OK) {
        item->unoffered = r.history.form == MTA_FORM_UNOFFERED;
        item->is_distress = r.history.is_distress || r.history.answers_distress;
        item->form = (uint8_t)r.history.form;
        item->folder = (uint32_t)r.history.folder;
        item->order_ms = r.history.order_ms;
        if (slice_present(r.history.seal)) /* a sealed row says itself whether it was offered */
            item->too_long_at_start = false;
        item->ranked = r.history.rank.present && (uint64_t)r.history.rank.value < MTA_RANKS;
        if (item->ranked)
            item->rank = (uint8_t)r.history.rank.value;
        if (r.history.setbacks)
            restore_setbacks(r.history.setbacks, item);
        from_ms = counted_from(&r.history, item);
    }
    arena_free(&arena);
    return from_ms;
}

int mta_item_read(const struct mta_item *item, struct arena *arena, struct mta_recipients *out)
{
    const struct mta_rows *rows = item->rows;
    struct slice octets;
    int error = mta_item_is_cached(item) ? rows->error : X4_EBUSY;

    if (error || rows->row->object_id != item->object_id)
        return error ? error : X4_EDAMAGED;
    octets = arena_dup(arena, rows->row->recipients); /* the row may change under the result */
    if (octets.len != rows->row->recipients.len)
        return X4_ENOMEM;
    error = mta_damage_of_decoding(mta_recipients_read(octets, arena, out));
    if (error)
        return error;
    out->history.rank = (struct ber_optint){.present = item->ranked, .value = item->rank};
    out->history.setbacks = setbacks_of(item, arena);
    return X4_OK;
}

static const char *usual_reason(const struct mta *mta, const struct mta_item *item,
                                enum store_item_state state)
{
    if (state == STORE_HELD)
        return "held by the operator";
    return state == STORE_DEFERRED && item->queue == mta->deferred ? "deferred delivery" : "";
}

int mta_item_rewrite(struct mta *mta, struct mta_item *item, enum store_item_state state,
                     const char *reason, struct store_txn **txn)
{
    struct mta_recipients recipients;
    struct store_item row;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = mta_item_read(item, &arena, &recipients);
    if (!error) {
        row = *item->rows->row;
        recipients.history.form = mta_clearance_form(item);
        if (item->open_base == item->queue->open_failures && /* as after a release */
            mta_failed_opens_since(item->queue, counted_from(&recipients.history, item)))
            recipients.history.recounted_ms = mta_wall(mta);
        row.recipients = mta_recipients_write(&arena, &recipients);
        *txn = slice_present(row.recipients) ? store_begin(mta->store) : NULL;
        error = *txn ? X4_OK : X4_ENOMEM;
    }
    if (!error) {
        if (reason || row.state != state)
            row.reason = slice_str(reason ? reason : usual_reason(mta, item, state));
        row.state = state;
        row.attempts = item->attempts;
        row.next_ms = item->next_ms;
        store_set_item(*txn, &row);
        error = mta_rows_change(item->rows, &row);
        if (error)
            store_abandon(txn);
        item->rewritten |= !error;
    }
    arena_free(&arena);
    return error;
}
