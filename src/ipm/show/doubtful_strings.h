/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the subjects, names and file names of a message whose character set was guessed or could
 * not be read in full (text/decoder.h), so that the recipient can be warned and given the original
 * octets. Each is appended as a line such as "Subject: " followed by its octets and CR LF. Errors
 * are recorded in the buffer. */
#pragma once

#include "ipm/open/open.h"

void ipm_put_heading_doubts(const struct ipm_heading *heading, struct buf *out);
void ipm_put_name_doubts(const struct ipm_opened_part *part, struct arena *arena, struct buf *out);
