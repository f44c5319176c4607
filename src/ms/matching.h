/* SPDX-License-Identifier: Apache-2.0 */
/* The matching rules of X.413 and X.420. The value in a filter and that of an entry are both
 * brought into a form that is independent of their encoding, and are then compared. Private to
 * ms/. */
#pragma once

#include "ms/attribute.h"
#include "mts/common.h"

/* A rule sets only the members that it needs. */
struct ms_comparable {
    int64_t number;    /* also a time, in milliseconds */
    struct slice text; /* without case and needless spaces, unless the rule compares octets */
    struct slice telephone;
    const struct or_name *name;
    const struct mts_identifier *identifier;
};

/* now_ms gives a time its century. Any error but X4_ENOMEM means that it is no such value. */
int ms_comparable_of(const struct ms_attribute_type *type, struct slice tlv, int64_t now_ms,
                     struct arena *arena, struct ms_comparable *out);
bool ms_rule_allows(enum ms_rule rule, enum ms_item_kind comparison);
bool ms_rule_equal(enum ms_rule rule, const struct ms_comparable *a, const struct ms_comparable *b);
