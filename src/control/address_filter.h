/* SPDX-License-Identifier: Apache-2.0 */
/* O/R addresses in filters. */
#pragma once

#include "filter/filter.h"

/* Like filter_text() for an address as the API gives it, but in each spelling that people see:
 * also "Ann Smith", "G=Ann; S=Smith", and "fred@x" for "fred(a)x". address may be NULL. */
bool control_address_fits(const struct filter_term *term, const char *address);
