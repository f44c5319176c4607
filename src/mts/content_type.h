/* SPDX-License-Identifier: Apache-2.0 */
/* Parses, compares and describes content types. X.400 gives the common types both a number and an
 * object identifier, and users also know them by name, so their texts must not be compared. */
#pragma once

#include "mts/common.h"

#define MTS_CONTENT_TYPE_FORMS                                                                     \
    "P2, P22, EDI, voice, external, unidentified, a number or an object identifier"

enum { MTS_CONTENT_NO_NUMBER = -1 };

/* Accepts a name in any case, a number or an object identifier, and keeps that form. Returns X4_OK,
 * X4_ESYNTAX, X4_ENOMEM, or X4_ELIMIT for a number above 32767. */
int mts_content_type_parse(const char *text, struct arena *arena, struct mts_content_type *out);
bool mts_content_type_is_valid(const char *text);
/* These return the number of a built-in type in any form, or else MTS_CONTENT_NO_NUMBER. */
int64_t mts_content_type_number(const struct mts_content_type *type);
int64_t mts_content_type_number_of_text(const char *text);
/* Returns the object identifier of a built-in type, or that of "unidentified" if it has none. */
struct slice mts_content_type_oid(int64_t number);
bool mts_content_type_equal(const struct mts_content_type *a, const struct mts_content_type *b);
bool mts_content_type_is_edi(const struct mts_content_type *type);
/* Appends "EDI message (X.435)", "content of type 1.2.3" and the like. For an interpersonal
 * message, or if no type is stated, it appends nothing and returns false. */
bool mts_content_type_describe(const struct mts_content_type *type, struct buf *out);
