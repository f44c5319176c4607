/* SPDX-License-Identifier: Apache-2.0 */
/* What is needed to find a message again, cut out of its content without decoding it. */
#pragma once

#include "base/slice.h"

enum { IPM_EXCERPT_MAX = 3600 };

/* Writes a content for ipm_open_beginning() whose heading has only this-IPM and the subject, as far
 * as they lie in the beginning. Of a notification it has the subject-ipm as this-IPM. Returns the
 * length; 0: nothing was found. */
size_t ipm_excerpt(struct slice beginning, uint8_t to[IPM_EXCERPT_MAX]);
