/* SPDX-License-Identifier: Apache-2.0 */
/* Extracts the first data of an IPM's or EDIM's body in a form that does not depend on the choices
 * of a BER encoder, so that two encodings of one message can be compared. */
#pragma once

#include "base/slice.h"

enum { IPM_BODY_SAMPLE_MAX = 8192 };

/* Copies the sample from the first octets of a content, and returns its length. The sample of a
 * malformed or truncated content ends at the fault. */
size_t ipm_body_sample(struct slice beginning, uint8_t to[IPM_BODY_SAMPLE_MAX]);
