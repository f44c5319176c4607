/* SPDX-License-Identifier: Apache-2.0 */
/* The C structs and BER descriptor tables for X.411's UniversalOrBMPString{ub}, a Unicode string
 * with an optional language code. Both O/R addresses and X.420's heading extensions use it. */
#pragma once

#include "ber/define.h"

enum or_character_encoding { OR_TWO_OCTETS = 1, OR_FOUR_OCTETS = 2 };

struct or_character_encoding_choice {
    struct slice raw;
    int which; /* enum or_character_encoding */
    struct slice value;
};
struct or_universal_string {
    struct slice raw;
    struct or_character_encoding_choice encoding;
    struct slice language; /* iso-639-language-code */
};

extern const struct ber_type or_type_language_code;

/* Defines the tables for one upper bound. The bound is a parameter of the type, so each needs
 * tables of its own. linkage is either static or empty. */
#define OR_UNIVERSAL_TYPE(linkage, ident, nm, ub)                                                  \
    static BER_STRING_TYPE(ident##_two, "BMPString", BER_T_BMP, 1, ub);                            \
    static BER_STRING_TYPE(ident##_four, "UniversalString", BER_T_UNIVERSAL, 1, ub);               \
    static const struct ber_field ident##_encodings[] = {                                          \
        BER_FIELD("two-octets", struct or_character_encoding_choice, value, &ident##_two,          \
                  BER_TAG_NONE, BER_MANDATORY, 0),                                                 \
        BER_FIELD("four-octets", struct or_character_encoding_choice, value, &ident##_four,        \
                  BER_TAG_NONE, BER_MANDATORY, 0),                                                 \
        BER_END,                                                                                   \
    };                                                                                             \
    static BER_STRUCT_TYPE(ident##_encoding, "character-encoding", BER_CHOICE, BER_TAG_NONE,       \
                           struct or_character_encoding_choice, ident##_encodings);                \
    static const struct ber_field ident##_fields[] = {                                             \
        BER_FIELD("character-encoding", struct or_universal_string, encoding, &ident##_encoding,   \
                  BER_TAG_NONE, BER_MANDATORY, 0),                                                 \
        BER_FIELD("iso-639-language-code", struct or_universal_string, language,                   \
                  &or_type_language_code, BER_TAG_NONE, BER_OPTIONAL, 0),                          \
        BER_END,                                                                                   \
    };                                                                                             \
    linkage BER_STRUCT_TYPE(ident, nm, BER_SET, BER_T_SET, struct or_universal_string,             \
                            ident##_fields)
