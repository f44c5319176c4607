/* SPDX-License-Identifier: Apache-2.0 */
/* The table of the character sets that X.400's general text and other ISO 2022 texts can name, with
 * the lookup by registration number and by escape sequence. */
#include "text/graphic_sets.h"

const struct graphic_set graphic_sets[] = {
    [CHARSET_ASCII] = {"US-ASCII", 6, SET_94, 'B', TABLE_NONE, NULL},
    [CHARSET_8859_1] = {"ISO 8859-1", 100, SET_96, 'A', TABLE_8859_1, "iso-8859-1"},
    [CHARSET_8859_2] = {"ISO 8859-2", 101, SET_96, 'B', TABLE_8859_2, "iso-8859-2"},
    [CHARSET_8859_5] = {"ISO 8859-5", 144, SET_96, 'L', TABLE_8859_5, "iso-8859-5"},
    [CHARSET_8859_6] = {"ISO 8859-6", 127, SET_96, 'G', TABLE_8859_6, "iso-8859-6"},
    [CHARSET_8859_7] = {"ISO 8859-7", 126, SET_96, 'F', TABLE_8859_7, "iso-8859-7"},
    [CHARSET_8859_8] = {"ISO 8859-8", 138, SET_96, 'H', TABLE_8859_8, "iso-8859-8"},
    [CHARSET_8859_9] = {"ISO 8859-9", 148, SET_96, 'M', TABLE_8859_9, "iso-8859-9"},
    [CHARSET_8859_3] = {"ISO 8859-3", 109, SET_96, 'C', TABLE_8859_3, "iso-8859-3"},
    [CHARSET_8859_4] = {"ISO 8859-4", 110, SET_96, 'D', TABLE_8859_4, "iso-8859-4"},
    [CHARSET_8859_10] = {"ISO 8859-10", 157, SET_96, 'V', TABLE_8859_10, "iso-8859-10"},
    [CHARSET_8859_15] = {"ISO 8859-15", 203, SET_96, 'b', TABLE_8859_15, "iso-8859-15"},
    [CHARSET_T61] = {"T.61", 103, SET_94, 'v', TABLE_NONE, "t.61-8bit"},
    [CHARSET_UTF8] = {"UTF-8", 196, SET_OTHER_CODING, 'G', TABLE_NONE, "utf-8"},
    [SET_UNKNOWN] = {"unknown", 0, SET_96, 0, TABLE_NONE, NULL},
    [SET_UNKNOWN_PAIRS] = {"unknown", 0, SET_94_BY_94, 0, TABLE_NONE, NULL},
    [SET_KATAKANA] = {"JIS X 0201 Katakana", 13, SET_94, 'I', TABLE_KATAKANA, NULL},
    [SET_GB_2312] = {"GB 2312", 58, SET_94_BY_94, 'A', TABLE_GBK, NULL},
    [SET_KS_X_1001] = {"KS X 1001", 149, SET_94_BY_94, 'C', TABLE_UHC, NULL},
    {"ISO 8859-11", 166, SET_96, 'T', TABLE_8859_11, "tis-620"},
    {"ISO 8859-13", 179, SET_96, 'Y', TABLE_8859_13, "iso-8859-13"},
    {"ISO 8859-14", 199, SET_96, '_', TABLE_8859_14, "iso-8859-14"},
    {"ISO 8859-16", 226, SET_96, 'f', TABLE_8859_16, "iso-8859-16"},
    {"JIS X 0201 Roman", 14, SET_94, 'J', TABLE_646_JP, NULL},
    {"GB 1988", 57, SET_94, 'T', TABLE_646_CN, NULL},
    {"ISO 646 British", 4, SET_94, 'A', TABLE_646_GB, NULL},
    {"ISO 646 Swedish", 10, SET_94, 'G', TABLE_646_SE, NULL},
    {"ISO 646 Swedish for names", 11, SET_94, 'H', TABLE_646_SE2, NULL},
    {"ISO 646 Italian", 15, SET_94, 'Y', TABLE_646_IT, NULL},
    {"ISO 646 Portuguese", 16, SET_94, 'L', TABLE_646_PT, NULL},
    {"ISO 646 Spanish", 17, SET_94, 'Z', TABLE_646_ES, NULL},
    {"ISO 646 German", 21, SET_94, 'K', TABLE_646_DE, NULL},
    {"ISO 646 French of 1973", 25, SET_94, 'R', TABLE_646_FR1, NULL},
    {"ISO 646 Norwegian", 60, SET_94, '`', TABLE_646_NO, NULL},
    {"ISO 646 Norwegian 2", 61, SET_94, 'a', TABLE_646_NO2, NULL},
    {"ISO 646 French", 69, SET_94, 'f', TABLE_646_FR, NULL},
    {"ISO 646 Portuguese 2", 84, SET_94, 'g', TABLE_646_PT2, NULL},
    {"ISO 646 Spanish 2", 85, SET_94, 'h', TABLE_646_ES2, NULL},
    {"ISO 646 Hungarian", 86, SET_94, 'i', TABLE_646_HU, NULL},
    {"ISO 646 Canadian", 121, SET_94, 'w', TABLE_646_CA, NULL},
    {"ISO 646 Canadian 2", 122, SET_94, 'x', TABLE_646_CA2, NULL},
    {"ISO 646 Yugoslav", 141, SET_94, 'z', TABLE_646_YU, NULL},
    {"JIS C 6226", 42, SET_94_BY_94, '@', TABLE_JIS_0208, NULL},
    {"JIS X 0208", 87, SET_94_BY_94, 'B', TABLE_JIS_0208, NULL},
    {"JIS X 0208", 168, SET_94_BY_94, 'B', TABLE_JIS_0208, NULL},
    {"JIS X 0212", 159, SET_94_BY_94, 'D', TABLE_JIS_0212, NULL},
    {"JIS X 0213 plane 1", 228, SET_94_BY_94, 'O', TABLE_JIS_0213_1, NULL},
    {"JIS X 0213 plane 1", 233, SET_94_BY_94, 'Q', TABLE_JIS_0213_1, NULL},
    {"JIS X 0213 plane 2", 229, SET_94_BY_94, 'P', TABLE_JIS_0213_2, NULL},
    {"ISO-IR-165", 165, SET_94_BY_94, 'E', TABLE_IR_165, NULL},
    {"CNS 11643 plane 1", 171, SET_94_BY_94, 'G', TABLE_CNS_1, NULL},
    {"CNS 11643 plane 2", 172, SET_94_BY_94, 'H', TABLE_CNS_2, NULL},
    {"CNS 11643 plane 3", 183, SET_94_BY_94, 'I', TABLE_CNS_3, NULL},
    {"CNS 11643 plane 4", 184, SET_94_BY_94, 'J', TABLE_CNS_4, NULL},
    {"CNS 11643 plane 5", 185, SET_94_BY_94, 'K', TABLE_CNS_5, NULL},
    {"CNS 11643 plane 6", 186, SET_94_BY_94, 'L', TABLE_CNS_6, NULL},
    {"CNS 11643 plane 7", 187, SET_94_BY_94, 'M', TABLE_CNS_7, NULL},
};
enum { SETS = sizeof(graphic_sets) / sizeof(graphic_sets[0]) };

uint8_t graphic_set_by_final(enum set_size size, uint8_t final)
{
    if (size == SET_94 && (final == '@' || final == 'u')) /* the lower halves of IA5 and T.61 */
        return CHARSET_ASCII;
    for (unsigned i = 0; i < SETS; i++) {
        if (graphic_sets[i].size == size && graphic_sets[i].final == final)
            return (uint8_t)i;
    }
    return size == SET_94_BY_94 ? SET_UNKNOWN_PAIRS : SET_UNKNOWN;
}

uint8_t graphic_set_by_registration(int64_t registration)
{
    if (registration == 1 || registration == 2 || registration == 77 || registration == 102 ||
        registration == 106 || registration == 107)
        return CHARSET_ASCII;
    for (unsigned i = 0; i < SETS; i++) {
        if (graphic_sets[i].registration == registration)
            return (uint8_t)i;
    }
    return SET_UNKNOWN;
}
