/* SPDX-License-Identifier: Apache-2.0 */
/* Shorthand for the descriptor tables of X.413, whose tags are explicit. Private to ms/. */
#pragma once

#include "ber/define.h"
#include "ms/types.h"

/* The members of the struct that the macro OF names. */
#define UNTAGGED(nm, member, typ)  BER_FIELD(nm, OF, member, typ, BER_TAG_NONE, BER_MANDATORY, 0)
#define TAGGED(nm, n, member, typ) BER_FIELD(nm, OF, member, typ, BER_CONTEXT(n), BER_EXPLICIT, 0)
#define OPTIONAL(nm, n, member, typ)                                                               \
    BER_FIELD(nm, OF, member, typ, BER_CONTEXT(n), BER_EXPLICIT | BER_OPTIONAL, 0)
#define DEFAULT(nm, n, member, typ, value)                                                         \
    BER_FIELD(nm, OF, member, typ, BER_CONTEXT(n), BER_EXPLICIT | BER_DEFAULT, value)
#define OF_1994(nm, n, member) OPTIONAL(nm, n, member, &ber_type_any)

#define MEMBERS(...)        ((const struct ber_field[]){__VA_ARGS__, BER_END})
#define SET(ident, nm, ...) BER_STRUCT_TYPE(ident, nm, BER_SET, BER_T_SET, OF, MEMBERS(__VA_ARGS__))
#define SEQUENCE(ident, nm, ...)                                                                   \
    BER_STRUCT_TYPE(ident, nm, BER_SEQUENCE, BER_T_SEQUENCE, OF, MEMBERS(__VA_ARGS__))
#define CHOICE(ident, nm, ...)                                                                     \
    BER_STRUCT_TYPE(ident, nm, BER_CHOICE, BER_TAG_NONE, OF, MEMBERS(__VA_ARGS__))
/* A SEQUENCE whose first member, an object identifier, gives the type of a later one. */
#define OPEN_SEQUENCE(ident, nm, type_of, ...)                                                     \
    const struct ber_type ident = {.name = (nm),                                                   \
                                   .kind = BER_SEQUENCE,                                           \
                                   .tag = BER_T_SEQUENCE,                                          \
                                   .size = sizeof(OF),                                             \
                                   .fields = MEMBERS(__VA_ARGS__),                                 \
                                   .open_type = (type_of)}

#define SET_OF(ident, nm, item, lo, hi)                                                            \
    BER_LIST_TYPE(ident, nm, BER_SET_OF, BER_T_SET, item, lo, hi)
#define SEQUENCE_OF(ident, nm, item, lo, hi)                                                       \
    BER_LIST_TYPE(ident, nm, BER_SEQUENCE_OF, BER_T_SEQUENCE, item, lo, hi)
#define INTEGER(ident, nm, lo, hi)                                                                 \
    BER_NUMBER_TYPE(ident, nm, BER_INTEGER, BER_T_INTEGER, lo, hi, NULL)
#define NAMES(...) ((const struct ber_name[]){__VA_ARGS__, {0, NULL}})
#define NAMED_INTEGER(ident, nm, ...)                                                              \
    BER_NUMBER_TYPE(ident, nm, BER_INTEGER, BER_T_INTEGER, 0, 0, NAMES(__VA_ARGS__))
#define ENUMERATED(ident, nm, ...)                                                                 \
    BER_NUMBER_TYPE(ident, nm, BER_ENUMERATED, BER_T_ENUMERATED, 0, 0, NAMES(__VA_ARGS__))
