/* SPDX-License-Identifier: Apache-2.0 */
/* What an opened EDI message or notification (X.435) has beyond an interpersonal one. */
#pragma once

#include "ipm/open/open.h"
#include "ipm/types/edim.h"

enum { EDIM_FORWARDINGS_MAX = 8, EDIM_FACTS_MAX = 12 };

struct edim_opened {
    struct edim_heading heading; /* all zero for a notification */
    struct edim_fact {
        const char *key, *label; /* for JSON, and for people */
        const char *text;        /* UTF-8 */
    } facts[EDIM_FACTS_MAX];
    size_t fact_count;
    const char *refusal; /* why nobody here can take responsibility for the message, or NULL */
    int diagnostic;      /* the same for its negative notification; 0: none fits */
    struct slice forwardings[EDIM_FORWARDINGS_MAX]; /* the MessageParameters of each, or absent */
    size_t forwarding_count;
};

/* Returns the text of a fact, or NULL. */
const char *edim_fact(const struct edim_opened *edi, const char *key);
