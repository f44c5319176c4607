/* SPDX-License-Identifier: Apache-2.0 */
/* Makes JSON strings that are safe to display from the texts and addresses of a message. */
#pragma once

#include "oraddr/oraddr.h"
#include "text/decoder.h"

#include <jansson.h>

/* These return NULL for what is absent, and without memory. Controls other than tab and line feed
 * become '?'. */
json_t *ua_text(struct slice utf8);
/* Frees the buffer. */
json_t *ua_take_text(struct buf *utf8);
/* In the form of the API. */
json_t *ua_address(const struct or_name *name);
