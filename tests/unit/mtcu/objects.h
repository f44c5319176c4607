/* SPDX-License-Identifier: Apache-2.0 */
/* P1 objects in the JSON of tests/interop/aftn. */
#pragma once

#include "base/json.h"
#include "fixture.h"

/* Follows a path such as "envelope/recipients/0". */
json_t *at(json_t *json, const char *path);
const char *text_at(json_t *json, const char *path); /* "" if there is none */

struct slice object_write(json_t *given);
json_t *object_read(struct slice apdu);
/* Members that are not expected are free, and null is a member that must be absent. */
bool object_matches(json_t *expected, json_t *got);
