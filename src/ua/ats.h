/* SPDX-License-Identifier: Apache-2.0 */
/* ATS messages (ipm/types/ats.h) as people write and see them, the same in every user agent. */
#pragma once

#include "ipm/ipm.h"
#include "ipm/open/ats.h"

#include <jansson.h>

/* What has been typed. A string that is NULL was left out. */
struct ua_ats_request {
    const char *priority, *filing_time, *optional_data;
    bool is_extended;
    const char *transfer_priority; /* of the envelope */
    const struct ats *answered; /* For a reply, this supplies what was left out; otherwise NULL. */
    int64_t now_ms;
};

struct ua_ats_fault {
    const char
        *field; /* "ats", "filing-time", "optional-data", "priority" or "text"; NULL: all is well */
    const char *why;
};

/* Checks a request against the message, whose body is complete. If it asks for an ATS message, that
 * is put into *ats, and the message then points to it. */
struct ua_ats_fault ua_make_ats(const struct ua_ats_request *request, struct ipm_message *message,
                                struct ats *ats);

/* Returns NULL unless it is an ATS message. */
json_t *ua_ats_json(const struct ats *ats);
/* What lists show. It takes over the subject, which may be NULL, and returns it unless this is an
 * ATS message. That has priority and filing time before its subject or first line: "FF 181030
 * (FPL-ABC123-IS". */
json_t *ua_ats_title(const struct ats *ats, json_t *subject);
