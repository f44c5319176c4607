/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises an ATS message (ipm/types/ats.h). A field of the extended service wins over that of a
 * header, and the highest precedence of any recipient is the priority. */
#pragma once

#include "ipm/open/open.h"
#include "ipm/types/ats.h"

/* *out is zero for any other content. Errors: X4_ENOMEM, and those of the content's read(). */
int ats_read(const struct ipm_opened *message, struct arena *arena, struct ats *out);
/* Gives what follows the header in the first body part, or else all of its data. */
int ats_text(const struct ipm_opened *message, const struct ats *ats, struct arena *arena,
             struct ipm_source *out);
/* Is the text "R" and the origin of a message? */
bool ats_is_acknowledgement(struct slice text);
/* Finds the priority and the filing time in the first octets of a content, or in its excerpt. They
 * must reach a little into the text. This allocates nothing, and is cheap enough for every message
 * that is relayed. */
struct ats ats_glance(struct slice beginning);
