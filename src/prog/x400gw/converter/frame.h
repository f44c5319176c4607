/* SPDX-License-Identifier: Apache-2.0 */
/* What the front and a converter say to each other. A converter may have been taken over by the
 * message that it reads, so all that is taken from a frame is checked. */
#pragma once

#include "base/cursor.h"
#include "base/limits.h"
#include "mixer/mixer.h"

/* The input of a request is a flag and, if that is set, the octets of a short message; otherwise
 * the length of the converter's file. */
enum frame_kind {
    FRAME_NONE, /* the other end has gone */
    /* from the front */
    FRAME_SETTINGS, /* their extract */
    FRAME_MAIL,     /* time, input, version of the settings, digest, envelope */
    FRAME_OBJECT,   /* time, input, whether it is a content, stored form */
    FRAME_VALUE,
    FRAME_NO_VALUE,
    /* from the converter */
    FRAME_GET_SETTINGS, /* their version */
    FRAME_GET,          /* table, key */
    FRAME_PUT,          /* table, key, value; has no answer */
    FRAME_BEGIN, /* of a product: identifier, what it covers; of a transaction, its envelope */
    FRAME_DATA,
    FRAME_CANCEL, /* forget this product */
    FRAME_RESULT, /* verdicts, or outcomes */
    FRAME_ERROR,  /* in words */
};

enum { FRAME_MAX = 4 * LIMIT_ENVELOPE };

bool frame_write(int fd, enum frame_kind kind, struct slice body);
/* The same, and empties the buffer. */
bool frame_flush(int fd, enum frame_kind kind, struct buf *body);
/* Moves the body, as a frame, to the end of those that are to be written together. */
void frame_queue(struct buf *frames, enum frame_kind kind, struct buf *body);
enum frame_kind frame_read(int fd, struct buf *body);

/* Values within a body. What is taken borrows the body; errors are the cursor's. */
void pack_number(struct buf *out, int64_t number);
int64_t unpack_number(struct cursor *in, int64_t min, int64_t max);
void pack_octets(struct buf *out, struct slice octets);
struct slice unpack_octets(struct cursor *in);
/* NULL stays NULL. */
void pack_text(struct buf *out, const char *text);
const char *unpack_text(struct cursor *in);
/* This form is also stored, in STATE_ATTEMPTS. */
void pack_envelope(struct buf *out, const struct smtp_envelope *envelope);
void unpack_envelope(struct cursor *in, struct arena *arena, struct smtp_envelope *out);
void pack_verdict(struct buf *out, const struct smtp_reply *verdict);
struct smtp_reply unpack_verdict(struct cursor *in);
/* This form is also stored, in STATE_DONE. */
void pack_outcome(struct buf *out, const struct mixer_outcome *outcome);
struct mixer_outcome unpack_outcome(struct cursor *in);
