/* SPDX-License-Identifier: Apache-2.0 */
/* Detects a submitted content that does not match its content type, such as plain text that is
 * declared as an interpersonal message. The MTA carries any content, so the result is only a
 * warning. Of a long content, only the beginning is checked. */
#pragma once

#include "base/json.h"

struct content_check {
    enum { CONTENT_UNCHECKED, CONTENT_INTERPERSONAL, CONTENT_EDI } expected;
    struct buf beginning; /* The owner must free this buffer. */
};

void content_check_begin(struct content_check *check, const json_t *envelope);
void content_check_add(struct content_check *check, struct slice octets);
/* Returns the member "warnings" of the response, or NULL if there are none. */
json_t *content_check_warnings(const struct content_check *check);
