/* SPDX-License-Identifier: Apache-2.0 */
/* The subjects, names and file names whose reading is doubtful (text/decoder.h), so that a reader
 * can be told and get them as they came. Each is appended as a line: what it is, a colon, a blank,
 * its octets, CR LF. An error is the buffer's. */
#pragma once

#include "ipm/open/open.h"

void ipm_put_heading_doubts(const struct ipm_heading *heading, struct buf *out);
void ipm_put_name_doubts(const struct ipm_opened_part *part, struct arena *arena, struct buf *out);
