/* SPDX-License-Identifier: Apache-2.0 */
/* The fields that a military message (P772, STANAG 4406) adds to the heading of X.420. */
#pragma once

#include "ipm/types/names.h"

/* The contents of 1.3.26.0.4406.0 */
#define MILITARY_OID 0x2b, 26, 0, 0xa2, 0x36, 0

struct military_field {
    struct ipm_extension_info info;
    const char *key, *label; /* for JSON, and for people; NULL: it is only named */
};

/* NULL: the extension is not one of P772. */
const struct military_field *military_field_find(struct slice oid);
/* Returns the value in words, with a line for each item. It is absent if the field is NULL, is only
 * named, or is malformed. now_ms decides the century. */
struct slice military_field_text(const struct military_field *field, struct slice value,
                                 int64_t now_ms, struct arena *arena);

extern const struct ber_type military_type_adatp3;
