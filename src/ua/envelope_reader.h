/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the JSON envelope of a submission, as accepted by POST /v1/messages. There can be
 * thousands of recipients, so they can be read in batches. After X4_EINVAL, the member why has an
 * error message that names the invalid field. */
#pragma once

#include "mts/submit.h"

#include <jansson.h>

enum { UA_WHY_MAX = 512 };

/* The caller sets the first three members and s.kind, and leaves the others zero. */
struct ua_envelope_reader {
    const json_t *json;
    struct arena *arena;   /* holds the result, which also points into json */
    struct arena *scratch; /* temporary memory for parsing one address */
    /* The result. The caller must still set s.own, s.identifier and s.now_ms. */
    struct mts_submission s;
    struct mts_submit_recipient *recipients; /* the array of recipients that s refers to */
    struct or_name originator;
    char why[UA_WHY_MAX];
};

/* Reads everything but the recipients. */
int ua_envelope_begin(struct ua_envelope_reader *r);
bool ua_envelope_has_more(const struct ua_envelope_reader *r);
int ua_envelope_read_recipients(struct ua_envelope_reader *r, size_t most);

/* Decodes the member "security-label-field". Returns X4_OK, X4_EINVAL or X4_ENOMEM. */
int ua_decode_label(const char *text, struct arena *arena, struct slice *label);
