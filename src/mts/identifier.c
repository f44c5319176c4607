/* SPDX-License-Identifier: Apache-2.0 */
/* The text form of MTS-identifiers: "[/PRMD=p/ADMD=a/C=c/;local]" (R8.4), and what else people have
 * of them. */
#include "mts/common.h"

#include "base/ascii.h"
#include "base/cursor.h"

#include <string.h>

static void print_value(struct slice value, struct buf *out)
{
    size_t i = 0;

    while (i < value.len && (ascii_is_alnum(value.p[i]) || value.p[i] == '.'))
        i++;
    buf_append(out, value.p, i);
    for (; i < value.len; i++) {
        uint8_t c = value.p[i];

        if (c < 0x20 || c > 0x7e) {
            buf_printf(out, "{%03u}", c);
            continue;
        }
        if (c == '/' || c == ';' || c == '=' || c == '$' || c == ']' || c == '{')
            buf_u8(out, '$');
        buf_u8(out, c);
    }
}

static void print_domain(const char *key, const struct or_domain_name *name, struct buf *out)
{
    if (name->which == 0)
        return;
    buf_u8(out, '/');
    buf_text(out, key);
    buf_u8(out, '=');
    print_value(name->value, out);
}

void mts_gdi_print(const struct mts_gdi *gdi, struct buf *out)
{
    print_domain("PRMD", &gdi->prmd, out);
    print_domain("ADMD", &gdi->admd, out);
    print_domain("C", &gdi->country, out);
    buf_u8(out, '/');
}

void mts_identifier_print(const struct mts_identifier *id, struct buf *out)
{
    buf_u8(out, '[');
    mts_gdi_print(&id->gdi, out);
    buf_u8(out, ';');
    print_value(id->local, out);
    buf_u8(out, ']');
}

/* ---- reading --------------------------------------------------------------------------------- */

/* One octet of a value; -1 at an unquoted terminator, which is left in place. */
static int read_octet(struct cursor *c, const char *terminators)
{
    unsigned digits = 0;
    int first;

    if (cursor_left(c) == 0) {
        cursor_fail(c, X4_ETRUNC);
        return -1;
    }
    first = c->in.p[c->pos];
    if (first == '\0' || strchr(terminators, first))
        return -1;
    c->pos++;
    if (first == '$')
        return (int)cursor_u8(c);
    if (first != '{')
        return first;
    for (int i = 0; i < 3; i++) {
        unsigned d = cursor_u8(c);

        if (!ascii_is_digit((uint8_t)d))
            cursor_fail(c, X4_ESYNTAX);
        digits = digits * 10 + (d - '0');
    }
    if (cursor_u8(c) != '}' || digits > 255)
        cursor_fail(c, X4_ESYNTAX);
    return (int)(digits & 0xff);
}

/* A value up to one of the terminators, unquoted, in the arena. */
static struct slice read_value(struct cursor *c, const char *terminators, struct arena *arena)
{
    uint8_t *to = arena_alloc(arena, cursor_left(c));
    size_t len = 0;
    int octet;

    if (!to) {
        cursor_fail(c, X4_ENOMEM);
        return SLICE_NONE;
    }
    while ((octet = read_octet(c, terminators)) >= 0 && !c->error)
        to[len++] = (uint8_t)octet;
    return slice_make(to, len);
}

static void expect(struct cursor *c, char wanted)
{
    if (cursor_u8(c) != (unsigned char)wanted)
        cursor_fail(c, c->error == X4_ETRUNC ? X4_ETRUNC : X4_ESYNTAX);
}

static struct or_domain_name *part_of(struct mts_gdi *gdi, struct slice key)
{
    if (slice_eq_nocase(key, SLICE_LIT("C")))
        return &gdi->country;
    if (slice_eq_nocase(key, SLICE_LIT("ADMD")) || slice_eq_nocase(key, SLICE_LIT("A")))
        return &gdi->admd;
    if (slice_eq_nocase(key, SLICE_LIT("PRMD")) || slice_eq_nocase(key, SLICE_LIT("P")))
        return &gdi->prmd;
    return NULL;
}

/* "key=value" after a '/'. */
static void read_domain(struct cursor *c, struct arena *arena, struct mts_gdi *gdi)
{
    struct or_domain_name *name = part_of(gdi, read_value(c, "=/;]", arena));

    expect(c, '=');
    if (!name)
        cursor_fail(c, X4_ESYNTAX);
    else if (name->which != 0)
        cursor_fail(c, X4_EDUP);
    else
        *name = or_domain_name_make(read_value(c, "/;]", arena));
}

int mts_identifier_parse(struct slice text, struct arena *arena, struct mts_identifier *out)
{
    struct cursor c = cursor_make(text);

    *out = (struct mts_identifier){.local = SLICE_NONE};
    expect(&c, '[');
    expect(&c, '/');
    while (!c.error && cursor_left(&c) > 0 && text.p[c.pos] != ';') {
        read_domain(&c, arena, &out->gdi);
        expect(&c, '/');
    }
    expect(&c, ';');
    out->local = read_value(&c, "]", arena);
    expect(&c, ']');
    if (!c.error && cursor_left(&c) != 0)
        cursor_fail(&c, X4_ESYNTAX);
    if (c.error)
        return c.error == X4_ETRUNC ? X4_ESYNTAX : c.error;
    if (out->gdi.country.which == 0 || out->gdi.admd.which == 0 || out->local.len == 0)
        return X4_EMISSING;
    return X4_OK;
}

/* ---- as people have it ----------------------------------------------------------------------- */

/* "c=US;a= ;p=ORG;l=SERVER-1", or with '/'. False: it is not of that kind. */
static bool read_pairs(struct slice text, struct mts_identifier *out)
{
    const char mark = text.p[0] == '/' ? '/' : ';';

    while (text.len) {
        struct slice value = slice_take_until(&text, mark);
        struct slice key = slice_trim(slice_take_until(&value, '='), " ");
        struct or_domain_name *name = part_of(&out->gdi, key);

        if (slice_eq_nocase(key, SLICE_LIT("L")))
            out->local = slice_trim(value, " ");
        else if (name)
            *name = or_domain_name_make(value);
        else if (key.len)
            return false;
    }
    return out->local.len > 0;
}

int mts_identifier_read(struct slice text, struct arena *arena, struct mts_identifier *out)
{
    struct slice local;

    text = slice_trim(text, " ");
    *out = (struct mts_identifier){.local = SLICE_NONE};
    if (text.len == 0)
        return X4_ESYNTAX;
    if (text.p[0] == '[')
        return mts_identifier_parse(text, arena, out);
    local = text;
    slice_take_until(&local, ';');
    if (text.p[0] == '/' && local.len && !memchr(local.p, '=', local.len)) {
        const char *whole = arena_printf(arena, "[%.*s]", SLICE_ARG(text));

        return whole ? mts_identifier_parse(slice_str(whole), arena, out) : X4_ENOMEM;
    }
    if (!read_pairs(text, out))
        *out = (struct mts_identifier){.local = text};
    return X4_OK;
}

static bool part_matches(const struct or_domain_name *read, const struct or_domain_name *name)
{
    return read->which == 0 || or_domain_name_equal(read, name);
}

bool mts_identifier_matches(const struct mts_identifier *read, const struct mts_identifier *id)
{
    return slice_eq(read->local, id->local) && part_matches(&read->gdi.country, &id->gdi.country) &&
           part_matches(&read->gdi.admd, &id->gdi.admd) &&
           part_matches(&read->gdi.prmd, &id->gdi.prmd);
}
