/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the JSON that a client sends, with a bound on memory. A limit on the length alone is not
 * enough, because as a tree a text like "[{},{},{}" takes eighty times its length. */
#pragma once

#include "base/slice.h"

#include <jansson.h>

/* Returns NULL if the text is not JSON, has a duplicate key, or has far more values for its length
 * than any valid request. The reason is then stored in *error, unless error is NULL. */
json_t *api_body_parse(struct slice text, json_error_t *error);
/* Like api_body_parse(), for a text that may be long but has few values. tree_max limits the memory
 * for the parsed tree, not counting the characters of its strings. */
json_t *api_body_parse_within(struct slice text, size_t tree_max, json_error_t *error);
/* Skips the UTF-8 byte order mark that some Windows programs write. The parsers above do so too. */
struct slice api_body_skip_bom(struct slice text);
