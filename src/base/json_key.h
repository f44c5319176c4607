/* SPDX-License-Identifier: Apache-2.0 */
/* Slices as keys of JSON objects. jansson 2.13, the oldest version that we support, accepts only
 * NUL-terminated keys, so these functions copy the slice. A key ends at its first NUL. */
#pragma once

#include "base/slice.h"

#include <jansson.h>
#include <stdlib.h>

struct x4_json_key {
    char text[128];
};

/* Copies a member name from one of our own tables, without allocating. Do not use it for input,
 * because a longer name is truncated. */
static inline struct x4_json_key x4_json_key(struct slice name)
{
    struct x4_json_key key = {""};

    name = slice_sub(name, 0, sizeof(key.text) - 1);
    if (name.len > 0)
        memcpy(key.text, name.p, name.len);
    return key;
}

/* Like json_object_set_new(), for a key of any length. The value is released on failure too. */
static inline int x4_json_set_new(json_t *object, struct slice key, json_t *value)
{
    char *text = slice_strdup(key);
    const int result = json_object_set_new(object, text, value); /* It rejects a NULL key. */

    free(text);
    return result;
}
