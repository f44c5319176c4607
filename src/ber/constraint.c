/* SPDX-License-Identifier: Apache-2.0 */
/* Checks a value against the constraints of its ASN.1 type (range, size, alphabet, syntax of
 * times), and says in words which one it breaks. It works on decoded values and on encoded octets
 * alike. */
#include "ber/constraint.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/limits.h"
#include "ber/table.h"

#include <inttypes.h>

enum { ESC = 0x1b, SHIFT_OUT = 0x0e, SHIFT_IN = 0x0f };

/* ---- alphabets (X.680 41) -------------------------------------------------------------------- */

static bool is_numeric(uint8_t c)
{
    return c == ' ' || ascii_is_digit(c);
}

static bool is_ia5(uint8_t c)
{
    return c < 0x80;
}

static bool is_visible(uint8_t c)
{
    return c >= ' ' && c < 0x7f;
}

/* String types that are not listed here may switch to any registered character set, so every octet
 * is legal in them. */
static const struct alphabet {
    const char *name;
    bool (*has)(uint8_t c);
} alphabets[BER_T_BMP + 1] = {
    [BER_T_NUMERIC] = {"NumericString", is_numeric},
    [BER_T_PRINTABLE] = {"PrintableString", ascii_is_printablestring},
    [BER_T_IA5] = {"IA5String", is_ia5},
    [BER_T_VISIBLE] = {"VisibleString", is_visible},
    [BER_T_UNIVERSAL] = {"UniversalString", NULL},
    [BER_T_BMP] = {"BMPString", NULL},
};

static size_t width_of(uint32_t string_type)
{
    return string_type == BER_T_UNIVERSAL ? 4 : string_type == BER_T_BMP ? 2 : 1;
}

/* Returns how many octets at the beginning are legal characters of the string type. */
static size_t legal_octets(uint32_t string_type, struct slice s)
{
    size_t n = 0;

    if (string_type > BER_T_BMP || !alphabets[string_type].has)
        return s.len - s.len % width_of(string_type);
    while (n < s.len && alphabets[string_type].has(s.p[n]))
        n++;
    return n;
}

/* The bounds of a TeletexString count characters, not octets (X.411 annex B). An accent and the
 * letter after it are one character, and escape sequences and shifts do not count. If a character
 * set with two octets per character is designated anywhere, we assume that all characters have two,
 * so that the count is never too high. */
static size_t teletex_characters(struct slice s)
{
    bool wide = false;
    size_t count = 0;

    for (size_t i = 0; i < s.len; i++) {
        const bool accent = s.p[i] >= 0xc1 && s.p[i] <= 0xcf && i + 1 < s.len;

        if (s.p[i] != ESC) {
            count += !accent && s.p[i] != SHIFT_OUT && s.p[i] != SHIFT_IN;
            continue;
        }
        while (++i < s.len && s.p[i] >= ' ' && s.p[i] <= '/')
            wide |= s.p[i] == '$';
    }
    return wide ? (count + 1) / 2 : count;
}

/* ---- times (X.680 46, 47) -------------------------------------------------------------------- */

/* If *s begins with two digits that form a number from low to high, this removes them and returns
 * the number. Otherwise it returns -1. */
static int take_pair(struct slice *s, int low, int high)
{
    int n;

    if (s->len < 2 || !ascii_is_digit(s->p[0]) || !ascii_is_digit(s->p[1]))
        return -1;
    n = (s->p[0] - '0') * 10 + (s->p[1] - '0');
    if (n < low || n > high)
        return -1;
    *s = slice_from(*s, 2);
    return n;
}

static bool take_one_of(struct slice *s, const char *characters)
{
    if (s->len == 0 || s->p[0] == '\0' || !strchr(characters, s->p[0]))
        return false;
    *s = slice_from(*s, 1);
    return true;
}

/* YYMMDDhh */
static bool take_day_and_hour(struct slice *s)
{
    static const uint8_t days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    const int year = take_pair(s, 0, 99);
    const int month = year < 0 ? -1 : take_pair(s, 1, 12);

    return month > 0 && take_pair(s, 1, days[month - 1] + (month == 2 && year % 4 == 0)) > 0 &&
           take_pair(s, 0, 23) >= 0;
}

static bool is_utctime(struct slice s)
{
    if (!take_day_and_hour(&s) || take_pair(&s, 0, 59) < 0)
        return false;
    take_pair(&s, 0, 59);
    if (take_one_of(&s, "Z"))
        return s.len == 0;
    return take_one_of(&s, "+-") && take_pair(&s, 0, 23) >= 0 && take_pair(&s, 0, 59) >= 0 &&
           s.len == 0;
}

static bool is_generalized_time(struct slice s)
{
    if (take_pair(&s, 0, 99) < 0 || !take_day_and_hour(&s))
        return false;
    if (take_pair(&s, 0, 59) >= 0)
        take_pair(&s, 0, 60);
    if (take_one_of(&s, ".,")) {
        const size_t before = s.len;

        while (take_one_of(&s, "0123456789"))
            continue;
        if (s.len == before)
            return false;
    }
    if (!take_one_of(&s, "Z") && take_one_of(&s, "+-")) {
        if (take_pair(&s, 0, 23) < 0)
            return false;
        take_pair(&s, 0, 59);
    }
    return s.len == 0;
}

/* ---- values ---------------------------------------------------------------------------------- */

static int64_t count_bits(const struct ber_bits *bits)
{
    return bits->octets.len ? (int64_t)bits->octets.len * 8 - bits->unused : 0;
}

static bool is_number(const struct ber_type *type)
{
    return type->kind == BER_INTEGER || type->kind == BER_ENUMERATED;
}

static bool is_string(const struct ber_type *type)
{
    return type->kind == BER_STRING || type->kind == BER_OCTET_STRING || type->kind == BER_UTCTIME;
}

struct ber_measure ber_measure_of(const struct ber_type *type, const void *value)
{
    struct ber_measure m = {.number = 0};

    if (is_number(type))
        m.number = *(const int64_t *)value;
    else if (is_string(type))
        m.octets = *(const struct slice *)value;
    else if (type->kind == BER_BIT_STRING)
        m.number = count_bits(value);
    else if (ber_is_list(type))
        m.number = (int64_t)((const struct ber_list *)value)->count;
    return m;
}

/* Returns the quantity that the bounds of the type apply to: the value of a number, or the size of
 * anything else. */
static int64_t bounded(const struct ber_type *type, struct ber_measure value)
{
    if (!is_string(type))
        return value.number;
    if (ber_string_type(type) == BER_T_TELETEX)
        return (int64_t)teletex_characters(value.octets);
    return (int64_t)(value.octets.len / width_of(ber_string_type(type)));
}

static bool is_within_bounds(const struct ber_type *type, int64_t n)
{
    return type->ends_only ? n == type->min || n == type->max : n >= type->min && n <= type->max;
}

enum ber_breach ber_breach_of(const struct ber_type *type, struct ber_measure value)
{
    const uint32_t string_type = ber_string_type(type);

    if (type->max != 0 && !is_within_bounds(type, bounded(type, value)))
        return is_number(type) ? BER_BREACH_RANGE : BER_BREACH_SIZE;
    if (type->kind == BER_ENUMERATED && type->names && !ber_name_of(type->names, value.number))
        return BER_BREACH_UNNAMED;
    if (type->kind == BER_UTCTIME)
        return is_utctime(value.octets) ? BER_WITHIN : BER_BREACH_TIME;
    if (string_type == BER_T_GENERALIZEDTIME)
        return is_generalized_time(value.octets) ? BER_WITHIN : BER_BREACH_TIME;
    if (type->kind == BER_STRING && legal_octets(string_type, value.octets) < value.octets.len)
        return BER_BREACH_ALPHABET;
    return BER_WITHIN;
}

static void print_bounds(const struct ber_type *type, struct buf *out)
{
    buf_printf(out, "(%" PRId64, type->min);
    if (type->max == BER_MAX)
        buf_text(out, "..MAX");
    else if (type->max != type->min)
        buf_printf(out, "%s%" PRId64, type->ends_only ? " | " : "..", type->max);
    buf_u8(out, ')');
}

static const char *unit_of(const struct ber_type *type)
{
    if (ber_is_list(type))
        return "item";
    return type->kind == BER_BIT_STRING ? "bit" : type->kind == BER_STRING ? "character" : "octet";
}

void ber_print_breach(const struct ber_type *type, struct ber_measure value, struct buf *out)
{
    const int64_t n = bounded(type, value);

    switch (ber_breach_of(type, value)) {
    case BER_WITHIN: break;
    case BER_BREACH_RANGE:
        buf_printf(out, "%" PRId64 ", outside ", n);
        print_bounds(type, out);
        break;
    case BER_BREACH_SIZE:
        buf_printf(out, "%" PRId64 " %s%s, outside SIZE ", n, unit_of(type), n == 1 ? "" : "s");
        print_bounds(type, out);
        break;
    case BER_BREACH_UNNAMED:
        buf_printf(out, "%" PRId64 ", outside the named values of %s", n, type->name);
        break;
    case BER_BREACH_ALPHABET:
        buf_printf(out, "octet %zu, outside the alphabet of %s",
                   legal_octets(ber_string_type(type), value.octets) + 1,
                   alphabets[ber_string_type(type)].name);
        break;
    case BER_BREACH_TIME:
        buf_text(out, type->kind == BER_UTCTIME
                          ? "outside the syntax YYMMDDhhmm[ss](Z|+hhmm|-hhmm) of UTCTime"
                          : "outside the syntax YYYYMMDDhh[mm[ss]][.f][zone] of GeneralizedTime");
        break;
    }
}

/* ---- in octets ------------------------------------------------------------------------------- */

static bool count_items(struct slice in, int64_t *count)
{
    struct ber_tlv item;

    for (; in.len; ++*count) {
        if (ber_next(&in, &item))
            return false;
    }
    return true;
}

/* Adds the length of a bit string, which may be in segments, to *count. */
static bool add_bits(const struct ber_tlv *tlv, unsigned depth, int64_t *count)
{
    struct slice in = tlv->value;
    struct ber_tlv segment;

    if (!tlv->constructed) {
        if (in.len == 0 || in.p[0] > 7)
            return false;
        *count += count_bits(&(struct ber_bits){slice_from(in, 1), in.p[0]});
        return true;
    }
    while (in.len) {
        if (depth >= LIMIT_BER_DEPTH || ber_next(&in, &segment) ||
            !add_bits(&segment, depth + 1, count))
            return false;
    }
    return true;
}

static bool measure_node(const struct ber_node *node, struct arena *arena, struct ber_measure *out)
{
    if (is_number(node->type))
        return ber_integer_value(node->tlv.value, &out->number) == X4_OK;
    if (is_string(node->type))
        return ber_string_value(&node->tlv, arena, &out->octets) == X4_OK;
    if (node->type->kind == BER_BIT_STRING)
        return add_bits(&node->tlv, 0, &out->number);
    return ber_is_list(node->type) && count_items(node->tlv.value, &out->number);
}

void ber_inspect_node(const struct ber_node *node, const struct ber_inspector *inspector)
{
    struct ber_measure value = {.number = 0};
    struct arena arena;

    if (!node->type || node->error)
        return;
    arena_init(&arena, node->tlv.raw.len + 64);
    if (measure_node(node, &arena, &value) && ber_breach_of(node->type, value))
        inspector->found(inspector->ctx, node, value);
    arena_free(&arena);
}

static void inspect_within(const struct ber_node *node, const struct ber_inspector *inspector)
{
    struct ber_walk children;
    struct ber_node child;

    ber_inspect_node(node, inspector);
    if (!node->type || !ber_walk_into(node, &children))
        return;
    while (ber_walk_next(&children, &child))
        inspect_within(&child, inspector);
}

void ber_inspect(const struct ber_type *type, struct slice in,
                 const struct ber_inspector *inspector)
{
    struct ber_walk walk = ber_walk(in);
    struct ber_node node;

    if (!ber_walk_next(&walk, &node))
        return;
    if (slice_present(node.tlv.raw) && !ber_is_tagless(type))
        node.tlv.tag = type->tag;
    if (ber_node_read_as(&node, type))
        inspect_within(&node, inspector);
}
