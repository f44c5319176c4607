/* SPDX-License-Identifier: Apache-2.0 */
/* The steps of opening a content that open.c, body_part.c and text.c call in each other. Private to
 * ipm/. */
#pragma once

#include "base/error.h"
#include "ipm/open/open.h"
#include "ipm/open/part_members.h"

/* Opens a notification, or a message under any other tag. out must be zeroed. */
int ipm_open_object(struct ipm_elements *e, const struct ipm_element *object,
                    struct ipm_opened *out);
/* The same for X.435. The heading of a message is opened before its body. */
int edim_open_heading(struct slice tlv, struct arena *arena, struct ipm_opened *out);
int edim_open_body(struct ipm_elements *e, const struct ipm_element *body, struct ipm_opened *out);
int edim_open_notification(struct slice tlv, struct arena *arena, struct ipm_opened *out);
/* Opens one body part. If it is malformed, that is recorded as its problem and is not an error. */
int ipm_open_part(struct ipm_elements *e, const struct ipm_element *part,
                  struct ipm_opened_part *out);
/* Sets part->data to the text in UTF-8, given the part's type, parameters and undecoded octets.
 * X4_EUNSUPP: much of it is in a character set that we do not know. */
int ipm_open_text(struct ipm_opened_part *part, struct arena *arena);
/* Makes a content of its own from a forwarded message or notification, by giving it the tag of
 * InformationObject: [0] for a message, [1] for a notification. */
int ipm_as_content(struct ipm_elements *e, const struct ipm_element *inner, uint32_t tag,
                   struct ipm_source *out);
