/* SPDX-License-Identifier: Apache-2.0 */
/* Members of JSON objects. One that is absent or of another type is "", 0 or false. */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

static inline const char *member_text(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));

    return text ? text : "";
}

static inline bool member_is(const json_t *object, const char *name, const char *text)
{
    return strcmp(member_text(object, name), text) == 0;
}

static inline int64_t member_int(const json_t *object, const char *name)
{
    return json_integer_value(json_object_get(object, name));
}

static inline bool member_true(const json_t *object, const char *name)
{
    const json_t *value = json_object_get(object, name);

    return json_is_true(value);
}
