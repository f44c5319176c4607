/* SPDX-License-Identifier: Apache-2.0 */
/* Prints JSON exactly as jansson's json_dumps() does with JSON_COMPACT, but several times faster,
 * because jansson decodes every character and enters every container into a table to find cycles.
 * Each message has at least two tracking records, and an import prints each object twice. */
#pragma once

#include "base/buf.h"

#include <jansson.h>

/* The value must not contain itself. A failure is in out->error. */
void compact_json_print(const json_t *value, struct buf *out);
/* Appends the prefix as it is, and the text as a string. */
void compact_json_string(const char *prefix, struct slice text, struct buf *out);
