/* SPDX-License-Identifier: Apache-2.0 */
/* Does a value keep to the constraints of its type: range, size, named values of an ENUMERATED,
 * alphabet, syntax of a time? The decoder, the strict encoder and the dump all ask here. */
#pragma once

#include "ber/walk.h"

/* As much of a value as constraints look at. */
struct ber_measure {
    int64_t number;      /* the integer, or the bits of a bit string, or the items of a list */
    struct slice octets; /* of a string or a time */
};

enum ber_breach {
    BER_WITHIN,
    BER_BREACH_RANGE,
    BER_BREACH_UNNAMED,
    BER_BREACH_ALPHABET,
    BER_BREACH_SIZE,
    BER_BREACH_TIME,
};

/* Of the C value of a type (see ber.h). */
struct ber_measure ber_measure_of(const struct ber_type *type, const void *value);

/* The first constraint that is broken by the value itself; members and items are not looked at. */
enum ber_breach ber_breach_of(const struct ber_type *type, struct ber_measure value);

/* For callers that must not write a value outside its type. */
static inline bool ber_is_within(const struct ber_type *type, const void *value)
{
    return ber_breach_of(type, ber_measure_of(type, value)) == BER_WITHIN;
}

/* "0 items, outside SIZE (1..1024)". It does not repeat a string, which may be a password. */
void ber_print_breach(const struct ber_type *type, struct ber_measure value, struct buf *out);

/* Is told of a value outside its constraints; value.octets live for the call. */
struct ber_inspector {
    void (*found)(void *ctx, const struct ber_node *node, struct ber_measure value);
    void *ctx;
};

/* Looks at one node of a walk, without its children. What is malformed or cut off is no breach. */
void ber_inspect_node(const struct ber_node *node, const struct ber_inspector *inspector);
/* Looks at all values in the octets of a value, whatever its outer tag, as far as tables go. */
void ber_inspect(const struct ber_type *type, struct slice in,
                 const struct ber_inspector *inspector);
