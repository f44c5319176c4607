/* SPDX-License-Identifier: Apache-2.0 */
/* BER read as octets come, in tokens: for values that are larger than memory should be. Any length
 * form, any split of the octets; nothing is kept but the headers of the TLVs that are open. */
#pragma once

#include "base/limits.h"
#include "ber/ber.h"

enum { BER_STREAM_HEADER = 32 }; /* octets of an identifier and a length, at most */

enum ber_token_kind {
    BER_TOKEN_BEGIN,    /* a TLV begins */
    BER_TOKEN_CONTENTS, /* octets of a primitive one, as many as there are; never none */
    BER_TOKEN_END,
};

struct ber_token {
    enum ber_token_kind kind;
    unsigned depth; /* of its TLV: 0 for the outermost */
    uint32_t tag;   /* likewise */
    bool constructed;
    struct slice octets; /* CONTENTS: within the octets given */
};

/* All zero: a new stream. */
struct ber_stream {
    struct ber_stream_level {
        uint32_t tag;
        bool constructed;
        bool indefinite;
        uint64_t left; /* octets of its contents; definite lengths */
    } level[LIMIT_BER_STREAM_DEPTH];
    unsigned depth;
    uint8_t header[BER_STREAM_HEADER]; /* the beginning of one that is not complete */
    size_t header_len;
    uint8_t last_header_len; /* of the complete one that is still in header */
    /* The innermost TLV, if ber_stream_pass_raw() was called for it. */
    bool is_raw;
    bool raw_header_due;
    unsigned raw_open; /* indefinite lengths that have not ended, with its own */
    uint64_t raw_left; /* octets before the next header */
};

/* Takes what the next token needs off the front of *in. X4_EAGAIN: *in is used up, and there is no
 * whole token yet. X4_ESYNTAX, X4_ELIMIT (depth, header): the stream is of no use any more. */
int ber_stream_next(struct ber_stream *s, struct slice *in, struct ber_token *out);
/* Call this after a BEGIN token. That TLV is not taken apart: all of its octets, with its header,
 * come as CONTENTS tokens before its END. They are valid until the next call. Only indefinite
 * lengths are looked into. Returns the number of these octets, or UINT64_MAX if it is not known. */
uint64_t ber_stream_pass_raw(struct ber_stream *s);
/* Is nothing begun that has not ended? */
bool ber_stream_is_idle(const struct ber_stream *s);

/* For writing as octets come: appends the header of a constructed TLV of indefinite length. */
void ber_put_indefinite(struct buf *out, uint32_t tag);
