/* SPDX-License-Identifier: Apache-2.0 */
/* Comparisons for recognising a name that another MTA has rewritten. Equality is in oraddr.h. */
#pragma once

#include "oraddr/oraddr.h"

/* Two addresses resemble each other if they share an attribute that names a user, and no attribute
 * has different values in them. The ADMD is ignored, because providers replace it. */
enum or_resemblance {
    OR_UNRELATED,
    OR_ATTRIBUTES_ADDED, /* The rewritten address has attributes that the original lacks. */
    OR_NOTHING_ADDED,
};
enum or_resemblance or_address_resemblance(const struct or_address *original,
                                           const struct or_address *rewritten);
/* Appends a text that is the same for names that are equal by or_domain_name_equal(). */
void or_domain_name_key(const struct or_domain_name *name, struct buf *out);
