/* SPDX-License-Identifier: Apache-2.0 */
/* Where X.400 users cannot read a piece of mail as it is, they get a rendition, which is one or
 * more body parts, and the original as a file beside it. A field of that file says so, and on the
 * way back to the Internet the original takes the place of all of them.
 *
 * The field has a digest of the rendition. So a part that somebody has edited, or put there, is
 * never left out. Other gateways pass the field on like any that they do not know. */
#pragma once

#include "ipm/open/open.h"

#define MIXER_ORIGINAL_FIELD "Content-Original-Of"
enum { MIXER_ORIGINAL_DIGEST = 26 };

/* What the file was in the mail. */
enum mixer_original_kind {
    MIXER_WAS_BODY,        /* the body of a leaf */
    MIXER_WAS_ENTITY,      /* a header and a body */
    MIXER_WAS_INVITATION,  /* a calendar, as an alternative to the letter */
    MIXER_WAS_ALTERNATIVE, /* another form of the letter; it leaves as an attachment */
};

struct mixer_original {
    enum mixer_original_kind kind;
    size_t before, after; /* parts of the rendition */
    char digest[MIXER_ORIGINAL_DIGEST + 1];
};

/* The whole field; NULL: out of memory. */
const char *mixer_original_write(const struct mixer_original *original, struct arena *arena);
/* Of its value. false: it is malformed. */
bool mixer_original_read(const char *value, struct mixer_original *out);
/* Continues a digest, which begins zeroed. Errors: X4_ENOMEM, those of read(). */
int mixer_original_digest(const struct ipm_opened_part *parts, size_t count,
                          char digest[MIXER_ORIGINAL_DIGEST + 1]);
