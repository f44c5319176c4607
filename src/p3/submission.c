/* SPDX-License-Identifier: Apache-2.0 */
/* Converts between submission envelopes and transfer envelopes (R1.8). */
#include "p3/submission.h"

#include "mts/submit.h"
#include "p3/prefix.h"

/* ---- extensions ------------------------------------------------------------------------------ */

/* Copies the extensions that we do not know, and those that may stand both in a submission and at
 * one of these places. So a user cannot forge a trace or the history of a list, on which loop tests
 * and permissions rest. The copy has room for one more. */
static int filter_extensions(struct ber_list *list, unsigned places, struct arena *arena)
{
    struct mts_extension *kept = arena_array(arena, list->count + 1, sizeof(*kept));
    size_t count = 0;

    if (!kept)
        return X4_ENOMEM;
    BER_FOR(const struct mts_extension, extension, *list) {
        const struct mts_extension_info *info =
            mts_extension_info(mts_extension_id(extension).standard);

        if (!info || ((info->places & MTS_PLACE_SUBMISSION) && (info->places & places)))
            kept[count++] = *extension;
    }
    *list = (struct ber_list){kept, count};
    return X4_OK;
}

/* ---- recipients ------------------------------------------------------------------------------ */

static enum mts_originator_report_request report_request(const struct ber_bits *bits)
{
    if (ber_bit(bits, MTS_ORIGINATOR_REPORT))
        return MTS_REPORT_BOTH;
    return ber_bit(bits, MTS_ORIGINATOR_NON_DELIVERY_REPORT) ? MTS_NON_DELIVERY_REPORT
                                                             : MTS_NO_REPORT;
}

/* Replaces the recipients by copies in the form of this place: a submission, or the recipients of a
 * message or probe in transfer. */
static int convert_recipients(struct ber_list *list, enum mts_extension_place place,
                              struct arena *arena)
{
    enum { ORIGINATOR_BITS = 0x18, AFTER_ORIGINATOR_BITS = 3 };
    struct mts_recipient *copies =
        arena_grow(arena, list->items, list->count, list->count, sizeof(*copies));
    uint8_t *bits = arena_alloc(arena, list->count);

    if (!copies || !bits)
        return X4_ENOMEM;
    list->items = copies;
    for (size_t i = 0; i < list->count; i++) {
        struct mts_recipient *r = &copies[i];

        bits[i] = mts_submitted_indicators(report_request(&r->indicators), false);
        r->raw = SLICE_NONE;
        r->number = (int64_t)i + 1;
        r->indicators = (struct ber_bits){.octets = slice_make(&bits[i], 1)};
        if (place == MTS_PLACE_SUBMISSION) {
            bits[i] &= ORIGINATOR_BITS;
            r->indicators.unused = AFTER_ORIGINATOR_BITS;
        }
        if (r->extensions.count && filter_extensions(&r->extensions, place, arena))
            return X4_ENOMEM;
        ber_omit_if_empty(&r->extensions);
    }
    return X4_OK;
}

/* ---- at the user agent ----------------------------------------------------------------------- */

static int put_argument(enum mts_kind kind, const struct mts_envelope *envelope,
                        uint64_t content_len, struct buf *out)
{
    struct mts_message argument = {.envelope = *envelope};
    struct mts_envelope *submitted = &argument.envelope;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    submitted->raw = SLICE_NONE;
    error = filter_extensions(&submitted->extensions, MTS_PLACE_SUBMISSION, &arena);
    ber_omit_if_empty(&submitted->extensions);
    if (!error)
        error = convert_recipients(&submitted->recipients, MTS_PLACE_SUBMISSION, &arena);
    if (!error && kind == MTS_PROBE)
        error = ber_encode(&ber_type_probe_submission_envelope, submitted, out, NULL);
    else if (!error)
        error = p3_put_prefix(&ber_type_message_submission_argument, &argument, BER_T_OCTET_STRING,
                              content_len, out);
    arena_free(&arena);
    return error;
}

int p3_submission_prefix(const struct mts_envelope *envelope, uint64_t content_len, struct buf *out)
{
    return put_argument(MTS_MESSAGE, envelope, content_len, out);
}

int p3_probe_argument(const struct mts_envelope *envelope, struct buf *out)
{
    return put_argument(MTS_PROBE, envelope, 0, out);
}

/* ---- at the MTA ------------------------------------------------------------------------------ */

void p3_submission_split(struct p1_in *in, p1_sink sink, void *ctx)
{
    p1_in_init_argument(in, BER_T_SEQUENCE, BER_T_OCTET_STRING, sink, ctx);
}

/* These two return a TLV in the arena, which is absent if memory is short. */
static struct slice first_trace_element(const struct mts_passage *passage, struct arena *arena)
{
    struct buf element;

    buf_init(&element, LIMIT_ENVELOPE);
    buf_fail(&element, mts_put_trace_element(passage, &element));
    return arena_keep(arena, &element);
}

static struct slice internal_trace_extension(const struct mts_passage *passage, struct arena *arena)
{
    struct buf field;

    buf_init(&field, LIMIT_ENVELOPE);
    buf_fail(&field, mts_put_internal_extension(passage, &field));
    return arena_keep(arena, &field);
}

int p3_submission_store(const struct mts_envelope *envelope, const struct p3_acceptance *acceptance,
                        struct arena *arena, struct buf *out)
{
    const bool is_probe = acceptance->kind == MTS_PROBE;
    const struct mts_passage passage = {
        .own = acceptance->own, .arrival_ms = acceptance->now_ms, .deferred_ms = MTS_NO_TIME};
    struct mts_trace_element trace = {.raw = first_trace_element(&passage, arena)};
    const struct mts_extension internal = {.raw = internal_trace_extension(&passage, arena)};
    struct mts_apdu apdu = {.which = (int)acceptance->kind + 1};
    struct mts_envelope *transfer = is_probe ? &apdu.probe : &apdu.message.envelope;

    *transfer = *envelope;
    transfer->raw = SLICE_NONE;
    transfer->identifier = acceptance->identifier;
    transfer->trace = (struct ber_list){&trace, 1};
    if (!slice_present(trace.raw) || !slice_present(internal.raw) ||
        filter_extensions(&transfer->extensions, is_probe ? MTS_PLACE_PROBE : MTS_PLACE_MESSAGE,
                          arena) ||
        convert_recipients(&transfer->recipients,
                           is_probe ? MTS_PLACE_PROBE_RECIPIENT : MTS_PLACE_MESSAGE_RECIPIENT,
                           arena))
        return X4_ENOMEM;
    *BER_ITEM(transfer->extensions, struct mts_extension, transfer->extensions.count++) = internal;
    return ber_encode(&ber_type_mts_apdu, &apdu, out, NULL);
}
