/* SPDX-License-Identifier: Apache-2.0 */
/* The table of known content types, and the functions that use it (content_type.h). */
#include "mts/content_type.h"

#include "base/error.h"
#include "base/limits.h"

#include <stdlib.h>

#define OID(octets) .oid = {.p = (const uint8_t *)(octets), .len = sizeof(octets) - 1}

static const struct known_type {
    int64_t number;
    const char *name;  /* NULL if the type has no number */
    const char *words; /* NULL: interpersonal */
    struct slice oid;
} known_types[] = {
    /* 2.6.3.3.0 */
    {MTS_CONTENT_UNIDENTIFIED, "unidentified", "content of unidentified type",
     OID("\x56\x03\x03\x00")},
    {MTS_CONTENT_EXTERNAL, "external", "content of an external type"},
    /* 2.6.1.10.0 */
    {MTS_CONTENT_P2, "P2", NULL, OID("\x56\x01\x0a\x00")},
    /* 2.6.1.10.1 */
    {MTS_CONTENT_P22, "P22", NULL, OID("\x56\x01\x0a\x01")},
    /* 2.6.7.10.0 */
    {MTS_CONTENT_EDI, "EDI", "EDI message (X.435)", OID("\x56\x07\x0a\x00")},
    {MTS_CONTENT_VOICE, "voice", "voice message (X.440)"},
    /* 2.6.3.3.1 */
    {MTS_CONTENT_NO_NUMBER, NULL, "inner envelope (X.411)", OID("\x56\x03\x03\x01")},
    /* 1.3.26.0.4406.0.4.1 */
    {MTS_CONTENT_NO_NUMBER, NULL, "P772 military message (STANAG 4406)",
     OID("\x2b\x1a\x00\xa2\x36\x00\x04\x01")},
    /* 1.2.840.113549.1.9.16.1.6 */
    {MTS_CONTENT_NO_NUMBER, NULL, "CMS object (S/MIME)",
     OID("\x2a\x86\x48\x86\xf7\x0d\x01\x09\x10\x01\x06")},
    /* 1.2.840.113556.5.1 */
    {MTS_CONTENT_NO_NUMBER, NULL, "Microsoft Exchange message (MDBEF)",
     OID("\x2a\x86\x48\x86\xf7\x14\x05\x01")},
};
enum { KNOWN_TYPES = sizeof(known_types) / sizeof(*known_types) };

static const struct known_type *find_number(int64_t number)
{
    for (size_t i = 0; i < KNOWN_TYPES; i++) {
        if (known_types[i].name && known_types[i].number == number)
            return &known_types[i];
    }
    return NULL;
}

static const struct known_type *find_known(const struct mts_content_type *type)
{
    if (type->which == MTS_CONTENT_BUILT_IN)
        return find_number(type->built_in);
    for (size_t i = 0; type->extended.len > 0 && i < KNOWN_TYPES; i++) {
        if (slice_eq(known_types[i].oid, type->extended))
            return &known_types[i];
    }
    return NULL;
}

/* ---- values ---------------------------------------------------------------------------------- */

int64_t mts_content_type_number(const struct mts_content_type *type)
{
    const struct known_type *known;

    if (type->which == MTS_CONTENT_BUILT_IN)
        return type->built_in;
    known = find_known(type);
    return known ? known->number : MTS_CONTENT_NO_NUMBER;
}

struct slice mts_content_type_oid(int64_t number)
{
    const struct known_type *known = find_number(number);

    return known && known->oid.len ? known->oid : known_types[MTS_CONTENT_UNIDENTIFIED].oid;
}

bool mts_content_type_equal(const struct mts_content_type *a, const struct mts_content_type *b)
{
    const int64_t number = mts_content_type_number(a);

    if (number != mts_content_type_number(b))
        return false;
    if (number != MTS_CONTENT_NO_NUMBER)
        return true;
    return a->which == b->which && slice_eq(a->extended, b->extended) &&
           slice_eq(a->relative, b->relative);
}

bool mts_content_type_is_edi(const struct mts_content_type *type)
{
    return mts_content_type_number(type) == MTS_CONTENT_EDI;
}

/* ---- texts ----------------------------------------------------------------------------------- */

int mts_content_type_parse(const char *text, struct arena *arena, struct mts_content_type *out)
{
    int error;

    *out = (struct mts_content_type){.which = MTS_CONTENT_BUILT_IN};
    if (!*text)
        return X4_ESYNTAX;
    for (size_t i = 0; i < KNOWN_TYPES; i++) {
        if (slice_eq_nocase(slice_str(known_types[i].name), slice_str(text))) {
            out->built_in = known_types[i].number;
            return X4_OK;
        }
    }
    if (!text[strspn(text, "0123456789")]) {
        out->built_in = strtoll(text, NULL, 10);
        return out->built_in > INT16_MAX ? X4_ELIMIT : X4_OK;
    }
    out->which = MTS_CONTENT_EXTENDED;
    error = ber_oid_parse(text, arena, &out->extended);
    return error == X4_ELIMIT ? X4_ESYNTAX : error;
}

static int parse_number(const char *text, int64_t *number)
{
    struct mts_content_type type;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = mts_content_type_parse(text, &arena, &type);
    *number = error ? MTS_CONTENT_NO_NUMBER : mts_content_type_number(&type);
    arena_free(&arena);
    return error;
}

bool mts_content_type_is_valid(const char *text)
{
    int64_t unused;

    return parse_number(text, &unused) == X4_OK;
}

int64_t mts_content_type_number_of_text(const char *text)
{
    int64_t number;

    parse_number(text, &number);
    return number;
}

void mts_content_type_print(const struct mts_content_type *type, struct buf *out)
{
    const struct known_type *known = find_known(type);
    char text[256];

    switch (type->which) {
    case MTS_CONTENT_BUILT_IN:
        if (known)
            buf_text(out, known->name);
        else
            buf_printf(out, "%lld", (long long)type->built_in);
        return;
    case MTS_CONTENT_EXTENDED:
        if (ber_oid_print(type->extended, text, sizeof(text)) >= 0)
            buf_text(out, text);
        else
            buf_hex(out, type->extended);
        return;
    case MTS_CONTENT_RELATIVE:
        buf_text(out, "relative ");
        buf_hex(out, type->relative);
        return;
    default: buf_text(out, "none"); return;
    }
}

bool mts_content_type_describe(const struct mts_content_type *type, struct buf *out)
{
    const struct known_type *known = find_known(type);

    if (!type->which || (known && !known->words))
        return false;
    if (known) {
        buf_text(out, known->words);
        return true;
    }
    buf_text(out, "content of type ");
    mts_content_type_print(type, out);
    return true;
}
