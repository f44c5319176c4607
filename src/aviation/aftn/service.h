/* SPDX-License-Identifier: Apache-2.0 */
/* Parses and generates service messages, which stations exchange to report errors, request
 * repetitions and manage channels. */
#pragma once

#include "aviation/aftn/message.h"

enum aftn_service_kind {
    AFTN_NO_SERVICE,       /* an ordinary text */
    AFTN_SVC_RECEIPT,      /* R 181030 AAAAMHAA */
    AFTN_SVC_UNKNOWN,      /* SVC ADS 181030 AAAAMHAA / address line / UNKNOWN BAAAFTZZ */
    AFTN_SVC_CHECK,        /* SVC ADS BIA0123 / address line / CHECK BAAFTAA */
    AFTN_SVC_MISSING,      /* SVC QTA MIS BIA0123-0125 */
    AFTN_SVC_EXPECTED,     /* SVC LR BIA0120 EXP BIA0123 */
    AFTN_SVC_NO_CHECK,     /* SVC MIS CH 1220 LR BIA0123 */
    AFTN_SVC_REPEAT,       /* SVC QTA RPT BIA0123, or with an origin */
    AFTN_SVC_MISROUTED,    /* SVC QTA MSR BIA0123 */
    AFTN_SVC_BAD_ADDRESS,  /* SVC QTA ADS BIA0123 CORRUPT */
    AFTN_SVC_BAD_ORIGIN,   /* SVC QTA OGN BIA0123 CORRUPT */
    AFTN_SVC_WRONG_ORIGIN, /* SVC QTA OGN BIA0123 INCORRECT */
    AFTN_SVC_DIVERT,       /* SVC QSP RQ */
    AFTN_SVC_DIVERT_END,   /* SVC QSP CNL */
    AFTN_SVC_TOTALS,       /* SVC LR IBA0815 LS BIA0790 */
    AFTN_SVC_OTHER,        /* any other text that begins with SVC; for input only */
    AFTN_SERVICE_KINDS
};

/* A parsed service message. Members that do not apply to its kind are zero. */
struct aftn_service {
    enum aftn_service_kind kind;
    /* The subject message, specified by its identification or by its origin. If both are set,
     * aftn_service_write() uses the origin. */
    struct aftn_id id;
    struct slice filing_time, originator;
    struct aftn_id second;     /* the end of a range, or the number after EXP or LS */
    struct slice check_time;   /* hour and minute */
    struct slice address_line; /* the first address line of the subject message */
    /* The addresses after UNKNOWN or CHECK. Iterate over them with aftn_take_word(). They are
     * wrapped into lines on output. */
    struct slice addresses;
    struct slice further; /* the numbers and ranges after the first; the writer ignores them */
};

/* Parses a message text. The slices in the result point into `text`. */
struct aftn_service aftn_service_read(struct slice text);
/* Returns false for a service message that only concerns the stations of the AFTN. */
bool aftn_is_for_users(struct slice text);
/* Advances `id` and `second` to the next range of a request. Returns false if there is none. */
bool aftn_service_next_range(struct aftn_service *s);
/* Appends the text of the service message, ready for transmission. */
void aftn_service_write(const struct aftn_service *s, struct buf *out);
