/* SPDX-License-Identifier: Apache-2.0 */
/* Quoting (F.401 Annex B as in RFC 1685; RFC 2156 4.1): a delimiter inside a value is doubled, so
 * is "=" inside the type of a DDA; "$" takes the next character as it is; with "/" as delimiter a
 * "*" is followed by the teletex variant, as characters or as octets, {ddd}. */
#include "oraddr/scan.h"

#include "oraddr/charset.h"
#include "oraddr/labels.h"
#include "text/utf8.h"

static uint8_t peek(const struct scanner *s, size_t ahead)
{
    return s->pos + ahead < s->in.len ? s->in.p[s->pos + ahead] : 0;
}

static void skip_spaces(struct scanner *s)
{
    while (peek(s, 0) == ' ')
        s->pos++;
}

/* ---- as people paste it ---------------------------------------------------------------------- */

static bool is_wrap(uint8_t c)
{
    return c == '\t' || c == '\r' || c == '\n';
}

static void skip_space_and_wrap(struct scanner *s)
{
    while (peek(s, 0) == ' ' || is_wrap(peek(s, 0)))
        s->pos++;
}

static bool skip_prefix(struct scanner *s, struct slice prefix)
{
    bool there = slice_eq_nocase(slice_sub(s->in, s->pos, prefix.len), prefix);

    if (there)
        s->pos += prefix.len;
    skip_space_and_wrap(s);
    return there;
}

/* All kinds of spaces become the one of ASCII; a byte order mark goes. */
static size_t copy_plain(struct slice text, uint8_t *to)
{
    struct slice rest = text;
    size_t len = 0;
    uint32_t code;

    while (rest.len) {
        const uint8_t *at = rest.p;

        if (!utf8_take(&rest, &code)) { /* the parser refuses it */
            rest = slice_from(rest, 1);
            code = 0;
        }
        if (or_is_space(code)) {
            to[len++] = ' ';
        } else if (code != 0xfeff || len) {
            memcpy(to + len, at, (size_t)(rest.p - at));
            len += (size_t)(rest.p - at);
        }
    }
    return len;
}

/* The address may stand in quotation marks or brackets: [X400:C=GB;...]. */
static void unwrap(struct scanner *s)
{
    uint8_t closing;

    skip_space_and_wrap(s);
    closing = peek(s, 0) == '[' ? ']' : peek(s, 0) == '"' ? '"' : 0;
    if (closing)
        s->pos++;
    skip_space_and_wrap(s);
    if (!skip_prefix(s, SLICE_LIT("X.400:")))
        skip_prefix(s, SLICE_LIT("X400:"));
    for (size_t len = s->in.len; closing && len > s->pos; len--) {
        if (s->in.p[len - 1] == closing)
            s->in.len = len - 1;
        if (s->in.p[len - 1] != ' ' && !is_wrap(s->in.p[len - 1]))
            break;
    }
}

/* Tabs and line ends beside a delimiter are spaces; in front of the next attribute they are the
 * delimiter itself. Others stay, and are refused. */
static void join_lines(struct scanner *s, uint8_t *text)
{
    size_t end;

    for (size_t i = s->pos; i < s->in.len; i = end + 1) {
        uint8_t before = i > s->pos ? text[i - 1] : (uint8_t)s->delimiter;
        bool wrapped = false, delimited, ahead;

        for (end = i; end < s->in.len && (text[end] == ' ' || is_wrap(text[end])); end++)
            wrapped = wrapped || is_wrap(text[end]);
        if (!wrapped)
            continue;
        delimited = before == (uint8_t)s->delimiter || end == s->in.len ||
                    text[end] == (uint8_t)s->delimiter;
        ahead = !delimited && or_pair_ahead(slice_from(s->in, end));
        if (delimited || ahead || before == '=')
            memset(text + i, ' ', end - i);
        if (ahead)
            text[i] = (uint8_t)s->delimiter;
    }
}

static bool is_tidy(struct slice text)
{
    for (size_t i = 0; i < text.len; i++) {
        if (text.p[i] < 0x20 || text.p[i] >= 0x80)
            return false;
    }
    return true;
}

int or_scanner_init(struct scanner *s, struct slice text, struct arena *arena,
                    enum or_parse_mode mode)
{
    uint8_t *copy = NULL;

    *s = (struct scanner){.in = text, .arena = arena, .mode = mode, .delimiter = ';'};
    s->out = arena_alloc(arena, text.len);
    if (!s->out)
        return X4_ENOMEM;
    if (!is_tidy(text)) {
        copy = arena_alloc(arena, text.len);
        if (!copy)
            return X4_ENOMEM;
        s->in = slice_make(copy, copy_plain(text, copy));
    }
    unwrap(s);
    if (peek(s, 0) == '/' || mode == OR_PARSE_STD) {
        s->delimiter = '/';
        s->pos += peek(s, 0) == '/' || peek(s, 0) == ';';
    }
    if (copy)
        join_lines(s, copy);
    return X4_OK;
}

/* ---- quoting --------------------------------------------------------------------------------- */

bool or_scanner_more(struct scanner *s)
{
    skip_spaces(s);
    return s->pos < s->in.len;
}

/* RFC 2156 lets "$" quote anything; F.401 does not know it, so with ";" it is a dollar sign unless
 * something follows that would otherwise be special. */
static bool is_quoting(const struct scanner *s)
{
    uint8_t next = peek(s, 1);

    if (peek(s, 0) != '$' || next == 0)
        return false;
    return s->delimiter == '/' || (next < 0x80 && strchr("$=/;", next));
}

static void put(struct scanner *s, uint8_t c)
{
    s->out[s->out_len++] = c;
}

/* One or more groups of three digits in braces. */
static int scan_octets(struct scanner *s)
{
    s->pos++;
    do {
        unsigned value = 0;

        for (size_t i = 0; i < 3; i++) {
            uint8_t c = peek(s, 0);

            if (!ascii_is_digit(c))
                return X4_ESYNTAX;
            value = value * 10 + (c - (unsigned)'0');
            s->pos++;
        }
        if (value > 0xff)
            return X4_ESYNTAX;
        put(s, (uint8_t)value);
    } while (peek(s, 0) != '}');
    s->pos++;
    return X4_OK;
}

/* Two of them stand for one: the delimiter, and "=" in the type of a DDA. */
static bool is_doubled(const struct scanner *s, bool in_label, size_t start)
{
    uint8_t c = peek(s, 0);

    if (peek(s, 1) != c)
        return false;
    if (c == (uint8_t)s->delimiter)
        return true;
    return in_label && c == '=' && or_dda_prefix(slice_make(s->out + start, s->out_len - start));
}

/* In printed text a value's "=" is quoted, and the next label's comes after a "/". So nothing that
 * was printed is cut at a ";". */
static bool pair_follows(struct slice rest)
{
    for (size_t i = 0; i < rest.len && !strchr("/$;", rest.p[i]); i++) {
        if (rest.p[i] == '=')
            return or_pair_ahead(rest) ||
                   slice_eq_nocase(slice_sub(rest, 0, i), SLICE_LIT("RFC-822"));
    }
    return false;
}

static bool is_end(const struct scanner *s, bool in_label)
{
    uint8_t c = peek(s, 0);

    if (c == (uint8_t)s->delimiter || (in_label && c == '='))
        return true;
    if (c != ';' || in_label)
        return false;
    /* RFC 2156 lets the separators be mixed. What people type may have a ";" in a name, or a whole
     * address in a DDA. */
    return s->mode == OR_PARSE_STD || (!s->in_dda && pair_follows(slice_from(s->in, s->pos + 1)));
}

static int scan(struct scanner *s, bool in_label, struct scanned *out)
{
    bool stars = s->delimiter == '/' && s->mode != OR_PARSE_PATTERN;
    bool octets = false, characters = false; /* behind the star */
    size_t start = s->out_len;
    size_t star = SIZE_MAX;

    *out = (struct scanned){.at = s->pos};
    while (s->pos < s->in.len) {
        uint8_t c = peek(s, 0);

        if (ascii_is_alnum(c) || c == ' ') { /* They are never special. */
            put(s, c);
            s->pos++;
        } else if (is_quoting(s) || is_doubled(s, in_label, start)) {
            put(s, peek(s, 1));
            s->pos += 2;
        } else if (is_end(s, in_label)) {
            break;
        } else if (stars && star == SIZE_MAX && c == '*') {
            star = s->out_len;
            s->pos++;
        } else if (star != SIZE_MAX && c == '{') {
            octets = true;
            if (scan_octets(s))
                return X4_ESYNTAX;
        } else {
            characters = characters || (star != SIZE_MAX && c >= 0x80);
            put(s, c);
            s->pos++;
        }
    }
    if (octets && characters)
        return X4_ESYNTAX;
    if (star == SIZE_MAX)
        star = s->out_len;
    else if (characters)
        out->teletex = slice_make(s->out + star, s->out_len - star);
    else if (or_text_from_t61(slice_make(s->out + star, s->out_len - star), s->arena,
                              &out->teletex))
        return X4_ENOMEM;
    out->plain = slice_make(s->out + start, star - start);
    return X4_OK;
}

int or_scan_label(struct scanner *s, struct scanned *out)
{
    int error = scan(s, true, out);

    s->in_dda = or_dda_prefix(out->plain) || slice_eq_nocase(out->plain, SLICE_LIT("RFC-822"));
    return error;
}

int or_scan_value(struct scanner *s, struct scanned *out)
{
    int error = scan(s, false, out);

    if (s->pos < s->in.len)
        s->pos++;
    return error;
}
