/* SPDX-License-Identifier: Apache-2.0 */
/* What the files behind open.h share. Private to ipm/. */
#pragma once

#include "base/error.h"
#include "ipm/open/open.h"
#include "ipm/open/part_members.h"

/* What is malformed in it is no error, but its problem. */
int ipm_open_part(struct ipm_elements *e, const struct ipm_element *part,
                  struct ipm_opened_part *out);
/* Makes data of type, parameters and undecoded. X4_EUNSUPP: much of it is in a character set that
 * is not known. */
int ipm_open_text(struct ipm_opened_part *part, struct arena *arena);
/* An IPM or IPN as the content that it was: InformationObject with this tag, [0] or [1]. */
int ipm_as_content(struct ipm_elements *e, const struct ipm_element *inner, uint32_t tag,
                   struct ipm_source *out);
