/* SPDX-License-Identifier: Apache-2.0 */
/* The ATS message of air navigation (ICAO Doc 9880 Part IIB, 3.3) is an interpersonal message with
 * one of five priorities, a filing time and optional data. The basic service has them in a header
 * at the beginning of the text, and the extended service in extensions of the heading.
 * ipm/open/ats.h reads both, and the member ats of a struct ipm_message writes them. */
#pragma once

#include "mts/common.h"

enum ats_priority { ATS_NONE, ATS_KK, ATS_GG, ATS_FF, ATS_DD, ATS_SS };

enum { ATS_TIME = 6, ATS_REFERENCE_MAX = 64 };

struct ats {
    enum ats_priority priority;     /* ATS_NONE: it is no ATS message. */
    char filing_time[ATS_TIME + 1]; /* day, hour and minute in UTC */
    struct slice optional_data;     /* UTF-8; empty if there is none */
    bool is_extended;
    int64_t filed_ms; /* the filing time with its year and month, if it is extended */

    /* Of a message that was read. */
    struct slice opening; /* the beginning of the text */
    size_t header_len;    /* octets before the text in its first body part */
    bool
        is_acknowledgement; /* The text is "R 181030 AAAAMHAA", the answer to a distress message. */
    bool is_malformed_distress; /* It says SS, but is no ATS message, so all else is zero. */
};

struct ats_priority_row {
    const char *indicator, *meaning; /* "FF", "flight safety" */
    enum mts_priority transfer;      /* table 4-2 */
    int64_t precedence;              /* table 3-5 */
    size_t optional_data_max;        /* what fits into the origin line of the AFTN */
};
extern const struct ats_priority_row ats_priorities[ATS_SS + 1];
extern const struct slice ats_precedence_policy; /* the contents of its object identifier */

enum ats_priority ats_priority_find(struct slice indicator);

static inline bool ats_is_distress(const struct ats *ats)
{
    return (ats->priority == ATS_SS && !ats->is_acknowledgement) || ats->is_malformed_distress;
}

/* Tells whether a text to be sent already begins with the header of the basic service. */
static inline bool ats_has_own_header(struct slice text)
{
    return slice_has_prefix(text, "\x01PRI:");
}

bool ats_is_filing_time(struct slice text);
/* Sets both forms of the filing time. */
void ats_file_at(struct ats *ats, int64_t ms);
/* Finds the year and month of a valid filing time. The result is the latest moment with that day,
 * hour and minute that is at most 12 hours after now. */
int64_t ats_filing_moment(struct slice filing_time, int64_t now_ms);
