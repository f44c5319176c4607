/* SPDX-License-Identifier: Apache-2.0 */
/* Masks both directions of a connection. The TPKTs of a TSDU are held back until the TSDU is known
 * to be message data, which passes unchanged and may have any size. Every other TSDU is held until
 * it is complete, and is then rewritten if it has anything to hide. */
#include "trace/mask.h"

#include "base/error.h"
#include "base/units.h"
#include "osi/session/spdu.h"
#include "osi/transport/tpdu.h"
#include "trace/operation_scan.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    HELD_MAX = 256 * KIB,
    /* The initial size of the buffers. Reallocating them would leave copies of a password in freed
     * memory. */
    RESERVED = 16 * KIB,
    DATA_HEADER_MAX = 32, /* GIVE TOKENS and DATA TRANSFER, up to the user data */
    SI_ACCEPT = 14,
    TPDU_EOT = 0x80,
    TPKT_VERSION = 3,
    NOTE_SIZE = 200,
};

struct direction {
    struct mask *mask;
    enum trace_side side;
    bool has_begun; /* a whole TPKT has arrived */
    bool is_lost;   /* the TPKT framing is lost, so nothing more is recorded */
    struct buf tpkt;

    /* The current TSDU. */
    struct buf held; /* TPKTs that have not been passed on */
    struct buf tsdu; /* the user data of the held TPKTs */
    unsigned held_count;
    bool is_data;       /* The TSDU contains a DATA TRANSFER SPDU. */
    bool is_segment;    /* The TSDU contains only part of an SSDU. */
    bool is_partly_out; /* The start of the TSDU has already been output. */
    size_t header_len;  /* the length of the SPDU headers in tsdu, if is_data is set */

    bool is_within_ssdu; /* More segments of the current SSDU are expected. */
    struct operation_scan scan;
};

struct mask {
    enum mask_protocol protocol;
    bool has_carried_data; /* Until then, there is no password that a peer could quote. */
    bool is_accepted;      /* The responder has accepted the bind. */
    struct direction directions[TRACE_SIDES];
    mask_output_fn *output;
    void *ctx;
};

static void emit(const struct direction *d, struct slice octets, const char *note)
{
    d->mask->output(d->mask->ctx, d->side, octets, note);
}

static void wipe(struct buf *b)
{
    if (b->len)
        explicit_bzero(b->p, b->len);
    buf_reset(b);
}

static void stop_recording(struct direction *d, const char *why)
{
    char note[NOTE_SIZE];

    snprintf(note, sizeof(note), "%s. Nothing more is recorded in this direction.", why);
    emit(d, SLICE_LIT(""), note);
    d->is_lost = true;
}

static void put_tpkt_header(size_t tpdu_len, struct buf *out)
{
    buf_u8(out, TPKT_VERSION);
    buf_u8(out, 0);
    buf_be16(out, (unsigned)(TPKT_HEADER + tpdu_len));
}

/* ---- TSDUs ----------------------------------------------------------------------------------- */

/* The original division into TPDUs is not kept, because it could reveal the password's length. */
static void emit_rewritten(const struct direction *d, struct slice tsdu, const char *note)
{
    struct buf out;

    buf_init(&out, (size_t)2 * HELD_MAX);
    do {
        const struct slice part = slice_sub(tsdu, 0, LIMIT_TPDU_DEFAULT - TPDU_DT_HEADER);

        tsdu = slice_from(tsdu, part.len);
        put_tpkt_header(TPDU_DT_HEADER + part.len, &out);
        buf_u8(&out, TPDU_DT_HEADER - 1);
        buf_u8(&out, TPDU_DT);
        buf_u8(&out, tsdu.len ? 0 : TPDU_EOT);
        buf_slice(&out, part);
    } while (tsdu.len);
    emit(d, out.error ? SLICE_LIT("") : buf_view(&out), note);
    buf_free(&out);
}

static void drop_held(struct direction *d)
{
    wipe(&d->held);
    wipe(&d->tsdu);
    d->held_count = 0;
    d->header_len = 0;
}

static const char *note_about(unsigned changes, unsigned tpdu_count)
{
    if (changes & MASK_BLANKED)
        return "A part of this PDU was malformed or could not be checked for passwords. The trace "
               "has replaced that part with ********.";
    if (tpdu_count > 1)
        return "Passwords are masked, and the lengths adjusted. This PDU came in several TPDUs.";
    return "Passwords are masked, and the lengths adjusted.";
}

static void mask_held(struct direction *d)
{
    const struct slice tsdu = buf_view(&d->tsdu);
    const bool has_error = d->held.error || d->tsdu.error;
    const bool is_whole = !d->is_partly_out && !d->is_segment && !has_error;
    unsigned changes = MASK_BLANKED;
    struct buf masked;

    buf_init(&masked, HELD_MAX);
    if (is_whole)
        changes = mask_tsdu(tsdu, &masked);
    if (!is_whole || masked.error) {
        changes = MASK_BLANKED;
        buf_reset(&masked);
        buf_slice(&masked, slice_sub(tsdu, 0, d->header_len));
        buf_slice(&masked, MASK_PLACEHOLDER);
    }
    if (changes)
        emit_rewritten(d, buf_view(&masked), note_about(changes, d->held_count));
    else
        emit(d, buf_view(&d->held), NULL);
    buf_free(&masked);
}

static void end_tsdu(struct direction *d)
{
    const bool is_accept = !d->is_data && d->tsdu.len && d->tsdu.p[0] == SI_ACCEPT;

    if (d->side == TRACE_RESPONDER && is_accept)
        d->mask->is_accepted = true;
    if (d->held_count)
        mask_held(d);
    drop_held(d);
    d->is_data = false;
    d->is_segment = false;
    d->is_partly_out = false;
}

/* Checks whether the TSDU so far begins a DATA TRANSFER SPDU, and returns its user data if so. */
static struct slice recognize_data(struct direction *d)
{
    struct spdu_tsdu parsed;
    const struct spdu *data = &parsed.spdu[1];
    unsigned enclosure;

    if (spdu_parse(buf_view(&d->tsdu), &parsed) != X4_OK || parsed.count != 2)
        return SLICE_NONE;
    if (data->type != SPDU_DT || d->tsdu.len - data->data.len > DATA_HEADER_MAX)
        return SLICE_NONE;
    enclosure = spdu_number(data, SP_ENCLOSURE, SPDU_ENCLOSURE_WHOLE) & SPDU_ENCLOSURE_WHOLE;
    if (enclosure & SPDU_ENCLOSURE_FIRST || !d->is_within_ssdu)
        operation_scan_begin(&d->scan, d->side == TRACE_RESPONDER);
    d->is_data = true;
    d->is_segment = enclosure != SPDU_ENCLOSURE_WHOLE;
    d->is_within_ssdu = !(enclosure & SPDU_ENCLOSURE_LAST);
    d->header_len = d->tsdu.len - data->data.len;
    return data->data;
}

/* P1 has no passwords after the bind. */
static bool is_harmless(struct direction *d, struct slice new_user_data)
{
    if (d->mask->protocol == MASK_P1)
        return d->mask->is_accepted;
    operation_scan_feed(&d->scan, new_user_data);
    return d->scan.verdict == SCAN_HARMLESS;
}

static void handle_data_tpdu(struct direction *d, const struct tpdu *tpdu)
{
    const bool may_become_data = !d->is_data && d->tsdu.len <= DATA_HEADER_MAX;
    struct slice user_data = tpdu->data;

    buf_slice(&d->held, buf_view(&d->tpkt));
    buf_slice(&d->tsdu, tpdu->data);
    d->mask->has_carried_data = true;
    d->held_count++;
    if (may_become_data)
        user_data = recognize_data(d);
    if (d->is_data && is_harmless(d, user_data) && !d->held.error) {
        emit(d, buf_view(&d->held), NULL);
        drop_held(d);
        d->is_partly_out = true;
    }
    if (tpdu->eot)
        end_tsdu(d);
}

/* ---- TPKTs ----------------------------------------------------------------------------------- */

/* Keeps the first len octets of the TPDU's header, and omits the rest. */
static void emit_tpdu_header(const struct direction *d, struct slice tpdu, size_t len)
{
    struct buf out;

    if (len == tpdu.len) {
        emit(d, buf_view(&d->tpkt), NULL);
        return;
    }
    buf_init(&out, LIMIT_TPKT);
    put_tpkt_header(len, &out);
    buf_u8(&out, (unsigned)len - 1);
    buf_slice(&out, slice_sub(tpdu, 1, len - 1));
    emit(d, out.error ? SLICE_LIT("") : buf_view(&out),
         "The end of this TPDU is omitted, because it could contain a password.");
    buf_free(&out);
}

/* The first TPDU precedes any bind, so its header is kept even if it is invalid. For later control
 * TPDUs, only the fixed part is kept, because an ER TPDU quotes the TPDU that it rejects. */
static void handle_tpkt(struct direction *d)
{
    enum { ER_FIXED_PART = 5, DR_FIXED_PART = 7 };
    const struct slice octets = slice_from(buf_view(&d->tpkt), TPKT_HEADER);
    const size_t header_len = (size_t)octets.p[0] + 1;
    const unsigned code = octets.p[1] & 0xf0;
    const bool has_connect_code = code == TPDU_CR || code == TPDU_CC;
    const bool is_connect = !d->has_begun && has_connect_code;
    const bool is_refusal =
        d->side == TRACE_RESPONDER && !d->has_begun && !d->mask->has_carried_data;
    struct tpdu_fault fault;
    struct tpdu tpdu;
    const bool is_valid = tpdu_parse(octets, &tpdu, &fault) == X4_OK;

    d->has_begun = true;
    if (is_valid && code == TPDU_DT)
        handle_data_tpdu(d, &tpdu);
    else if (is_connect && header_len >= TPKT_MIN - TPKT_HEADER && header_len <= octets.len)
        emit_tpdu_header(d, octets, header_len);
    else if (is_valid && code == TPDU_DR)
        emit_tpdu_header(d, octets, is_refusal ? octets.len : DR_FIXED_PART);
    else if (is_valid && code == TPDU_ER)
        emit_tpdu_header(d, octets, ER_FIXED_PART);
    else
        stop_recording(d, "A TPDU is invalid or unexpected");
}

/* The first octets of a connection show which other protocol the peer speaks. */
static void reject_framing(struct direction *d)
{
    char why[NOTE_SIZE / 2];

    if (d->has_begun) {
        stop_recording(d, "A TPKT header is invalid");
        return;
    }
    snprintf(why, sizeof(why), "The data is not RFC 1006; it begins with %08x",
             (unsigned)slice_big_endian(buf_view(&d->tpkt)));
    stop_recording(d, why);
}

/* Moves input into d->tpkt until it holds len octets. Returns false if more input is needed. */
static bool fill_tpkt(struct direction *d, struct slice *octets, size_t len)
{
    if (d->tpkt.len < len) {
        const struct slice part = slice_sub(*octets, 0, len - d->tpkt.len);

        buf_slice(&d->tpkt, part);
        *octets = slice_from(*octets, part.len);
    }
    if (d->tpkt.error)
        stop_recording(d, "There is not enough memory");
    return d->tpkt.len >= len;
}

void mask_input(struct mask *mask, enum trace_side from, struct slice octets)
{
    struct direction *d = &mask->directions[from];
    size_t len;

    while (octets.len && !d->is_lost && fill_tpkt(d, &octets, TPKT_HEADER)) {
        if (tpkt_length(buf_view(&d->tpkt), &len) != X4_OK) {
            reject_framing(d);
        } else if (fill_tpkt(d, &octets, len)) {
            handle_tpkt(d);
            wipe(&d->tpkt);
        }
    }
}

/* ---- beginning and end ----------------------------------------------------------------------- */

struct mask *mask_new(enum mask_protocol protocol, mask_output_fn *output, void *ctx)
{
    struct mask *mask = malloc(sizeof(*mask));
    bool has_memory = true;

    if (!mask)
        return NULL;
    *mask = (struct mask){.protocol = protocol, .output = output, .ctx = ctx};
    for (enum trace_side side = 0; side < TRACE_SIDES; side++) {
        struct direction *d = &mask->directions[side];

        d->mask = mask;
        d->side = side;
        buf_init(&d->tpkt, LIMIT_TPKT);
        buf_init(&d->held, HELD_MAX);
        buf_init(&d->tsdu, HELD_MAX);
        has_memory = has_memory && buf_reserve(&d->tpkt, RESERVED) &&
                     buf_reserve(&d->held, RESERVED) && buf_reserve(&d->tsdu, RESERVED);
    }
    if (!has_memory)
        mask_free(&mask);
    return mask;
}

void mask_end(struct mask *mask)
{
    for (enum trace_side side = 0; side < TRACE_SIDES; side++) {
        struct direction *d = &mask->directions[side];
        const bool has_partial_pdu = d->tpkt.len || d->held_count;

        if (!d->is_lost && has_partial_pdu)
            emit(d, SLICE_LIT(""), "The connection ended within a PDU, which is not recorded.");
        d->is_lost = true;
    }
}

void mask_free(struct mask **mask)
{
    if (!*mask)
        return;
    for (enum trace_side side = 0; side < TRACE_SIDES; side++) {
        buf_wipe(&(*mask)->directions[side].tpkt);
        buf_wipe(&(*mask)->directions[side].held);
        buf_wipe(&(*mask)->directions[side].tsdu);
    }
    free(*mask);
    *mask = NULL;
}
