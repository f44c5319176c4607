/* SPDX-License-Identifier: Apache-2.0 */
/* The JSON that a client sends. As a tree, a text like "[{},{},{}" takes eighty times its length,
 * so a limit on the length alone does not bound the memory. */
#pragma once

#include "base/slice.h"

#include <jansson.h>

/* NULL, and why in *error unless that is NULL: it is no JSON, has a member twice, or has far more
 * values for its length than any request of the API. */
json_t *api_body_parse(struct slice text, json_error_t *error);
