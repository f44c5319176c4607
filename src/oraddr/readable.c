/* SPDX-License-Identifier: Apache-2.0 */
/* Rewrites printed O/R addresses for people: in the form of a business card, or as the name of the
 * person alone. The escapes in an Internet address that is carried within one are undone, so that
 * people read fred@x instead of fred(a)x. */
#include "oraddr/readable.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/limits.h"
#include "base/scan.h"
#include "oraddr/attr.h"
#include "oraddr/charset.h"

/* If the text begins with an escape of RFC 2156 3.4, this returns its character, and otherwise 0.
 * Only characters that have no special meaning to our address parser are restored. */
static char escaped_at(struct slice text)
{
    static const char letters[] = "aupb", characters[] = "@_%!";
    const char *letter = text.p && text.len >= 3 && text.p[0] == '(' && text.p[2] == ')'
                             ? strchr(letters, text.p[1])
                             : NULL;

    return (char)(letter ? characters[letter - letters] : 0);
}

/* Returns the length of the value with which the text begins. It is 0 if the value is cut off, or
 * has quoted characters or a teletex part. */
static size_t plain_length(struct slice text)
{
    for (size_t i = 0; i < text.len && ascii_is_printablestring(text.p[i]); i++) {
        if (text.p[i] == '/')
            return i;
    }
    return 0;
}

/* Returns the offset of the next value that is an Internet address, or 0 if there is none. */
static size_t next_value(struct slice text)
{
    const struct slice labels[] = {SLICE_LIT("/DD.RFC-822="), SLICE_LIT("/DD.SMTP=")};

    for (size_t at = 0; at < text.len; at++) {
        for (size_t i = 0; text.p[at] == '/' && i < sizeof(labels) / sizeof(labels[0]); i++) {
            if (slice_eq_nocase(slice_sub(text, at, labels[i].len), labels[i]))
                return at + labels[i].len;
        }
    }
    return 0;
}

static void put_unescaped(struct slice value, struct buf *out)
{
    for (size_t i = 0; i < value.len; i++) {
        const char c = escaped_at(slice_from(value, i));

        buf_u8(out, c ? (uint8_t)c : value.p[i]);
        i += c ? 2 : 0;
    }
}

void or_text_readable(struct slice text, struct buf *out)
{
    size_t begin;

    while ((begin = next_value(text)) != 0) {
        const size_t end = begin + plain_length(slice_from(text, begin));

        buf_slice(out, slice_sub(text, 0, begin));
        put_unescaped(slice_sub(text, begin, end - begin), out);
        text = slice_from(text, end);
    }
    buf_slice(out, text);
}

/* ---- the form for people --------------------------------------------------------------------- */

static bool is_internet(const struct or_attribute *a)
{
    return a->attr == OR_DDA && a->variant == OR_PRINTABLE && or_dda_is_internet(a->type);
}

/* Reads a text that is exactly one address as we print it. A text that merely can be parsed as one,
 * such as a DN with the words that follow it, is refused. */
static bool read_printed(struct slice text, struct arena *arena, struct or_attributes *out)
{
    struct buf again;
    bool is;

    buf_init(&again, LIMIT_ORADDR_TEXT);
    is = or_attributes_parse(text, OR_PARSE_ADDRESS, arena, out, NULL) == X4_OK &&
         or_attributes_print(out, OR_TEXT_B, &again) == X4_OK && slice_eq(buf_view(&again), text);
    for (size_t i = 0; is && i < out->count; i++) {
        const char *unescaped;

        if (!is_internet(&out->items[i]))
            continue;
        buf_reset(&again);
        put_unescaped(out->items[i].text, &again);
        unescaped = arena_str(arena, buf_view(&again));
        out->items[i].text = unescaped ? slice_str(unescaped) : out->items[i].text;
    }
    buf_free(&again);
    return is;
}

/* Returns the text of an attribute, in the last of its variants, which has the most characters. */
static struct slice text_of(const struct or_attributes *all, enum or_attr attr)
{
    struct slice text = SLICE_NONE;

    for (size_t i = 0; i < all->count; i++) {
        if (all->items[i].attr == attr && (attr != OR_DDA || is_internet(&all->items[i])))
            text = all->items[i].text;
    }
    return text;
}

thread_local const char *(*or_user_letters)(void *table, const char *address);
thread_local void *or_user_table;

static struct slice aftn_address_from_table(const struct or_attributes *all)
{
    struct buf text = {.max = LIMIT_ORADDR_TEXT};
    const char *letters = NULL;

    if (or_user_letters && !or_attributes_print(all, OR_TEXT_A, &text) && buf_cstr(&text))
        letters = or_user_letters(or_user_table, buf_cstr(&text));
    buf_free(&text);
    return slice_str(letters);
}

/* Extracts the AFTN address from a CAAS or XF address. CAAS has it as the common name, with its
 * first four letters as the unit. XF has it as the unit, below O=AFTN. An address with any other
 * attributes follows neither scheme. */
static struct slice embedded_aftn_address(const struct or_attributes *all)
{
    const struct slice name = text_of(all, OR_CN);
    const struct slice unit = text_of(all, OR_OU);
    const struct slice letters = name.len ? name : unit;

    if (letters.len != 8 || !scan_all(letters, ascii_is_alpha))
        return SLICE_NONE;
    if (name.len && !slice_eq_nocase(unit, slice_sub(name, 0, 4)))
        return SLICE_NONE;
    if (!name.len && !slice_eq_nocase(text_of(all, OR_O), SLICE_LIT("AFTN")))
        return SLICE_NONE;
    for (size_t i = 0; i < all->count; i++) {
        if (all->items[i].attr > OR_CN || all->items[i].index)
            return SLICE_NONE;
    }
    return letters;
}

static struct slice aftn_address_of(const struct or_attributes *all)
{
    const struct slice embedded = embedded_aftn_address(all);

    return embedded.len ? embedded : aftn_address_from_table(all);
}

static void put_with_aftn_address(const struct or_attributes *all, struct slice letters,
                                  struct buf *out)
{
    if (letters.len)
        buf_printf(out, "%.*s (", SLICE_ARG(letters));
    or_attributes_print(all, OR_TEXT_A, out);
    buf_text(out, letters.len ? ")" : "");
}

void or_address_for_people(const struct or_address *address, struct buf *out)
{
    struct or_attributes all;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (or_address_attributes(address, &arena, &all) == X4_OK)
        put_with_aftn_address(&all, aftn_address_of(&all), out);
    arena_free(&arena);
}

/* Returns false, and appends nothing, if the text is not an address. A quoted address may be part
 * of a command, so it is not prefixed with its AFTN address. */
static bool put_address(struct slice text, bool is_quoted, struct buf *out)
{
    struct or_attributes attributes;
    struct arena arena;
    bool is_address;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is_address = read_printed(text, &arena, &attributes);
    if (is_address)
        put_with_aftn_address(&attributes, is_quoted ? SLICE_NONE : aftn_address_of(&attributes),
                              out);
    arena_free(&arena);
    return is_address;
}

/* Returns the length of the address that may begin at this offset, or 0. Within a sentence its end
 * is known by the country, which is printed last. If "@" follows, it is only the local part of an
 * Internet address (RFC 2156 4.1.3), which must stay as it is. */
static size_t address_length(struct slice text, size_t at)
{
    const struct slice rest = slice_sub(text, at, LIMIT_ORADDR_TEXT);
    const uint8_t *country, *end;
    struct slice after;

    if (!slice_present(rest) || rest.len < 2 || rest.p[0] != '/' || rest.p[1] < 'A' ||
        rest.p[1] > 'Z' || (at > 0 && !strchr(" (<=\"'", text.p[at - 1])))
        return 0;
    country = slice_find(rest, SLICE_LIT("/C="));
    end = country ? slice_find(slice_from(rest, (size_t)(country - rest.p) + 1), SLICE_LIT("/"))
                  : NULL;
    if (!end)
        return at == 0 ? rest.len : 0;
    after = slice_from(text, (size_t)(end - text.p) + 1);
    if (slice_starts_with_nocase(after, SLICE_LIT("@")) ||
        slice_starts_with_nocase(after, SLICE_LIT("\"@")))
        return 0;
    return (size_t)(end - rest.p) + 1;
}

/* Returns the length of the domain of an MTS identifier, which looks like an address, or 0. */
static size_t domain_length(struct slice text)
{
    const uint8_t *end = slice_eq(slice_sub(text, 0, 2), SLICE_LIT("[/"))
                             ? slice_find(slice_sub(text, 0, LIMIT_ORADDR_TEXT), SLICE_LIT("/;"))
                             : NULL;

    return end ? (size_t)(end - text.p) : 0;
}

void or_text_for_people(struct slice text, struct buf *out)
{
    for (size_t at = 0; at < text.len;) {
        const size_t len = address_length(text, at);
        const size_t domain = domain_length(slice_from(text, at));
        const size_t kept = domain ? domain : 1;
        const bool is_quoted = len && at && strchr("\"'", text.p[at - 1]);

        if (len && put_address(slice_sub(text, at, len), is_quoted, out)) {
            at += len;
        } else {
            buf_slice(out, slice_sub(text, at, kept));
            at += kept;
        }
    }
}

static void put_person(const struct or_attributes *all, struct buf *out)
{
    const struct slice letters = aftn_address_of(all);
    const struct slice surname = text_of(all, OR_S);
    const struct slice other_name = text_of(all, text_of(all, OR_CN).len ? OR_CN : OR_DDA);
    const struct slice name = surname.len ? surname : other_name;
    const bool has_both = letters.len && name.len && !slice_eq_nocase(letters, name);

    if (has_both)
        buf_printf(out, "%.*s (", SLICE_ARG(letters));
    if (surname.len && text_of(all, OR_G).len)
        buf_printf(out, "%.*s ", SLICE_ARG(text_of(all, OR_G)));
    if (name.len || letters.len)
        buf_slice(out, name.len ? name : letters);
    else
        or_attributes_print(all, OR_TEXT_A, out);
    buf_text(out, has_both ? ")" : "");
}

void or_text_person(struct slice address, struct buf *out)
{
    struct or_attributes all = {.count = 0};
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (read_printed(address, &arena, &all))
        put_person(&all, out);
    else
        buf_slice(out, address);
    arena_free(&arena);
}

/* An escape that stays would be taken for a part of the address. */
static bool is_plain_internet(struct slice value)
{
    for (size_t i = 0; i < value.len; i++) {
        if (value.p[i] == '(' && !escaped_at(slice_from(value, i)))
            return false;
    }
    return slice_find(value, SLICE_LIT("(a)")) || slice_find(value, SLICE_LIT("@"));
}

bool or_text_internet(struct slice address, struct buf *out)
{
    struct or_attributes all = {.count = 0};
    size_t personal = 0;
    struct arena arena;
    bool is;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is = address.len && or_attributes_parse(address, OR_PARSE_ADDRESS, &arena, &all, NULL) == X4_OK;
    for (size_t i = 0; is && i < all.count; i++)
        personal += all.items[i].attr > OR_OU;
    is = is && personal == 1 && is_plain_internet(text_of(&all, OR_DDA));
    if (is)
        put_unescaped(text_of(&all, OR_DDA), out);
    arena_free(&arena);
    return is;
}
