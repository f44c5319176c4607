/* SPDX-License-Identifier: Apache-2.0 */
/* Comparisons for recognising a name that another MTA has rewritten. Equality is in oraddr.h. */
#pragma once

#include "oraddr/oraddr.h"

/* Returns true if the addresses share an attribute that names a user, and no attribute has
 * different values in them. Either may have further attributes. The ADMD is ignored, because
 * providers replace it. */
bool or_address_resembles(const struct or_address *a, const struct or_address *b);
/* Appends a text that is the same for names that are equal by or_domain_name_equal(). */
void or_domain_name_key(const struct or_domain_name *name, struct buf *out);
