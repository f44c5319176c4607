/* SPDX-License-Identifier: Apache-2.0 */
/* Filters and orders of rows in requests. */
#pragma once

#include "control/control.h"
#include "filter/filter.h"

/* Parses text, which may be NULL. NULL after an error reply that points at the wrong term. */
const struct filter *control_filter(struct control *c, const char *text,
                                    const struct filter_field *fields, struct arena *arena,
                                    struct admin_reply *reply);
/* The index of "name" or "-name" in "a|b|c"; 0 if text is NULL. Negative after an error reply. */
int control_read_sort(const char *text, const char *sorts, bool *reversed,
                      struct admin_reply *reply);
/* The table as a list of FilterField, which clients offer while people type. */
json_t *control_filter_fields(const struct filter_field *fields);
