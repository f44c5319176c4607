/* SPDX-License-Identifier: Apache-2.0 */
/* Composes and displays ATS messages (ipm/types/ats.h) consistently in all user agents. */
#pragma once

#include "ipm/ipm.h"
#include "ipm/open/ats.h"

#include <jansson.h>

/* The user's input. Fields that were omitted are NULL. */
struct ua_ats_request {
    const char *priority, *filing_time, *optional_data;
    bool is_extended;
    const char *transfer_priority; /* the priority in the X.400 envelope */
    /* The message being replied to, which supplies defaults for omitted fields; otherwise NULL. */
    const struct ats *answered;
    int64_t now_ms;
};

struct ua_ats_fault {
    /* "ats", "filing-time", "optional-data", "priority" or "text"; NULL if there is no error */
    const char *field;
    const char *why;
    bool needs_extended; /* The extended heading would allow this body. */
};

/* Validates a request against the message, whose body must be complete. If an ATS message is
 * requested, fills in *ats and links it to the message. */
struct ua_ats_fault ua_make_ats(const struct ua_ats_request *request, struct ipm_message *message,
                                struct ats *ats);

/* Returns the ATS fields as JSON, or NULL if the message is not an ATS message. */
json_t *ua_ats_json(const struct ats *ats);
/* Returns the title for message lists, and takes ownership of subject, which may be NULL. For an
 * ordinary message, the title is the subject. For an ATS message, it is the priority and the filing
 * time, followed by the subject or first line: "FF 181030 (FPL-ABC123-IS". */
json_t *ua_ats_title(const struct ats *ats, json_t *subject);
