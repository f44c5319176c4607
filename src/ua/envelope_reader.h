/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the envelope of a submission from the JSON that POST /v1/messages takes. There may be
 * thousands of recipients, so they can be read in portions. After X4_EINVAL, why names the member
 * that is wrong. */
#pragma once

#include "mts/submit.h"

#include <jansson.h>

enum { UA_WHY_MAX = 512 };

/* The caller sets the first three members and s.kind, and leaves the others zero. */
struct ua_envelope_reader {
    const json_t *json;
    struct arena *arena;                     /* for the result, which also borrows from json */
    struct arena *scratch;                   /* for one address at a time */
    struct mts_submission s;                 /* the result, without own, identifier and now_ms */
    struct mts_submit_recipient *recipients; /* those of s */
    struct or_name originator;
    char why[UA_WHY_MAX];
};

/* Reads everything but the recipients. */
int ua_envelope_begin(struct ua_envelope_reader *r);
bool ua_envelope_has_more(const struct ua_envelope_reader *r);
int ua_envelope_read_recipients(struct ua_envelope_reader *r, size_t most);
