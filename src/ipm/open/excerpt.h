/* SPDX-License-Identifier: Apache-2.0 */
/* An excerpt is a tiny content with only the identifier and the subject of a message. The MTA
 * stores it with a tracking record, so that the message can be searched for after it has left. */
#pragma once

#include "base/slice.h"

enum { IPM_EXCERPT_MAX = 3600 };

/* Writes a content for ipm_open_beginning() whose heading has only this-IPM and the subject, as far
 * as they lie within beginning, the first octets of the original. For a notification, its
 * subject-ipm is written as this-IPM. Returns the length, or 0 if nothing was found. */
size_t ipm_excerpt(struct slice beginning, uint8_t to[IPM_EXCERPT_MAX]);
