/* SPDX-License-Identifier: Apache-2.0 */
/* The labels and named values in the text form of an address. */
#pragma once

#include "base/ascii.h"
#include "oraddr/attr.h"

/* The attribute with this label or key, in any case; -1: there is none. OU1 and PD-A1 are for the
 * caller: "OU" with an index. */
int or_attr_by_label(struct slice label);
/* Does a label of any kind and "=" stand at the front of text? Where that is so behind a comma or a
 * blank, a separator was meant. */
bool or_pair_ahead(struct slice text);
/* "DDA:", "DD:", "DDA.", "DD." or "DD1." at the front of a label: its length, else 0. */
size_t or_dda_prefix(struct slice label);

/* The two letters of a country that is given by three, or by its English name; NULL: not known. */
const char *or_country_code(struct slice text);

/* The kind of address whose bounds are checked. */
enum or_bounds_of {
    OR_BOUNDS_OF_ADDRESS,
    OR_BOUNDS_OF_TYPED,   /* user input: domains may have any ASCII */
    OR_BOUNDS_OF_PATTERN, /* an address space */
};
/* As or_address_bounds(). */
unsigned or_attributes_bounds(const struct or_attributes *attributes, enum or_bounds_of what,
                              struct buf *why);

/* What people put between attributes. */
#define OR_SEPARATORS ",;/ "

/* "g3fax" for 5; NULL when the value has no name. */
const char *or_terminal_type_name(int64_t value);
/* A name, a number, or both: g3fax(5). X4_ESYNTAX. */
int or_terminal_type_value(struct slice text, int64_t *value);
/* A decimal number from 0 to max. X4_ESYNTAX. */
int or_parse_number(struct slice text, int64_t max, int64_t *value);
