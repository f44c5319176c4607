/* SPDX-License-Identifier: Apache-2.0 */
/* The protocol between x400gw's main process and a converter. Each frame has a kind and a body of
 * packed values. This file also packs SMTP envelopes and per-recipient results, in formats that the
 * gateway's database uses too. A converter may have been compromised by a malicious message, so
 * everything that is unpacked from a frame is validated. */
#pragma once

#include "gateway/state/pack.h"
#include "internet/mixer/mixer.h"

/* The comments list the contents of each frame. In a request, "input" is a flag that indicates a
 * short message, followed by either the message itself or the length of the file passed to the
 * converter. */
enum frame_kind {
    FRAME_NONE, /* The other process has closed the connection. */
    /* Frames sent by the main process. */
    FRAME_SETTINGS, /* the text of the settings */
    FRAME_MAIL,     /* time, input, settings version, digest, envelope, trusted-sender flag */
    FRAME_OBJECT,   /* time, input, has-content and confirmed flags, APDU without its content */
    FRAME_VALUE,    /* the reply to FRAME_GET or FRAME_GET_SETTINGS */
    FRAME_NO_VALUE,
    /* Frames sent by the converter. */
    FRAME_GET_SETTINGS, /* the version of the requested settings */
    FRAME_GET,          /* table, key */
    FRAME_PUT,          /* table, key, value; no reply is sent */
    FRAME_BEGIN,        /* a product's identifier and recipients, then SMTP envelope or omissions */
    FRAME_DATA,         /* data of the current product */
    FRAME_CANCEL,       /* discard the current product */
    FRAME_RESULT,       /* a verdict or an outcome for each recipient */
    FRAME_ERROR,        /* an error message */
};

enum { FRAME_MAX = PACKED_MAX };

bool frame_write(int fd, enum frame_kind kind, struct slice body);
/* Writes the buffer as a frame, and empties it. */
bool frame_flush(int fd, enum frame_kind kind, struct buf *body);
/* Appends a frame to the frames buffer, to be written later in one batch, and clears body. */
void frame_queue(struct buf *frames, enum frame_kind kind, struct buf *body);
enum frame_kind frame_read(int fd, struct buf *body);

/* These functions extend gateway/state/pack.h. Envelopes and outcomes are also stored in the
 * gateway's database, so their formats must not change. */
void pack_envelope(struct buf *out, const struct smtp_envelope *envelope);
void unpack_envelope(struct cursor *in, struct arena *arena, struct smtp_envelope *out);
void pack_verdict(struct buf *out, const struct smtp_reply *verdict);
struct smtp_reply unpack_verdict(struct cursor *in);
/* The pointers are to a struct mixer_outcome. They are void so that the functions fit into struct
 * outcome_type. */
void pack_outcome(struct buf *out, const void *outcome);
void unpack_outcome(struct cursor *in, void *outcome);
