/* SPDX-License-Identifier: Apache-2.0 */
/* Prints JSON exactly as jansson's json_dumps() does with JSON_COMPACT, but several times faster,
 * because jansson decodes every character and enters every container into a table to find cycles.
 * It has to be fast because each message has at least two tracking records. */
#pragma once

#include "base/buf.h"

#include <jansson.h>

/* The value must not contain itself. A failure is in out->error. */
void compact_json_print(json_t *value, struct buf *out);
