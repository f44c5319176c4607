/* SPDX-License-Identifier: Apache-2.0 */
/* Recovers what a mail gateway has packed into an X.400 message: the original header fields, the
 * exact names of people, and the exact text of the mail. The gateway's own rules for fitting names
 * and texts into X.400's character sets are here too, because we recognise the gateway's work by
 * applying them again. */
#include "ipm/show/internet_mail.h"

#include "base/ascii.h"
#include "base/limits.h"
#include "ipm/open/part.h"
#include "ipm/show/extract.h"
#include "ipm/source/filter.h"
#include "ipm/write/write.h"
#include "text/ascii_text.h"
#include "text/encoded_word.h"

#include <strings.h>

enum {
    MAILBOXES_MAX = 2000, /* of a field; further people keep their free-form names */
    NAME_MAX_OCTETS = 1024,
    NAME_CUT = 63, /* a free-form name that was cut has at least these octets */
    SPELT_MAX = NAME_MAX_OCTETS * SPELLING_GROWTH * UTF8_MAX,
    PASSED_MAX = 4, /* named mailboxes in a row that the heading may lack */
    /* Only this many octets of an identifier are searched. A peer can ignore the bound of 64, and
     * the search is repeated for each body part. */
    SEARCHED_MAX = 1024,
};

/* ---- fields ---------------------------------------------------------------------------------- */

bool ipm_was_mail(const struct ipm_opened *message)
{
    const struct ipm_identifier *id = message->heading ? &message->heading->this_ipm : NULL;

    return message->extensions.fields.count ||
           (id && !id->user &&
            (slice_find(slice_sub(id->user_relative_identifier, 0, SEARCHED_MAX),
                        SLICE_LIT("(a)")) ||
             slice_starts_with(id->user_relative_identifier, SLICE_LIT("x4h."))));
}

const char *ipm_mail_field(const struct ipm_opened *message, const char *name)
{
    const size_t len = strlen(name);

    for (size_t i = 0; i < message->extensions.fields.count; i++) {
        const char *line = message->extensions.fields.items[i];

        if (strncasecmp(line, name, len) == 0 && line[len] == ':')
            return line + len + 1 + strspn(line + len + 1, " \t");
    }
    return NULL;
}

/* Decodes the encoded words of a field into one line of UTF-8. */
static struct slice decoded(const char *text, struct arena *arena)
{
    struct slice out;
    struct buf utf8;

    if (!text)
        return SLICE_NONE;
    buf_init(&utf8, 3 * strlen(text) + 1);
    (void)encoded_words_decode(text, NULL, &utf8);
    for (size_t i = 0; i < utf8.len; i++)
        utf8.p[i] = utf8.p[i] < ' ' ? ' ' : utf8.p[i];
    out = utf8.error ? SLICE_NONE : slice_str(arena_str(arena, text_trim(buf_view(&utf8))));
    buf_free(&utf8);
    return out;
}

struct slice ipm_mail_marking(const struct ipm_opened *message)
{
    const char *field = ipm_mail_field(message, "SIO-Label");
    const char *found = NULL;
    struct slice rest;

    if (field && !strchr(field, '\\'))
        found = strcasestr(field, "marking=\"");
    if (!found)
        return slice_str(field);
    rest = slice_from(slice_str(found), strlen("marking=\""));
    return slice_take_until(&rest, '"');
}

struct slice ipm_mail_text(const struct ipm_opened *message, const char *name, struct arena *arena)
{
    return decoded(ipm_mail_field(message, name), arena);
}

/* ---- address lists --------------------------------------------------------------------------- */

struct list_reader {
    const char *at;
    struct encoded_word word; /* the next encoded word, in which no separator counts */
    bool has_word;
    struct buf phrase; /* without its quotes */
};

static bool take_encoded_word(struct list_reader *r)
{
    if (r->has_word && r->word.begin < r->at)
        r->has_word = encoded_word_find(r->at, &r->word);
    if (!r->has_word || r->word.begin != r->at)
        return false;
    buf_append(&r->phrase, r->at, (size_t)(r->word.end - r->at));
    r->at = r->word.end;
    return true;
}

/* Reads a display name or a bare address, up to an angle bracket or a separator. Returns whether it
 * has an @ that is not quoted. */
static bool take_phrase(struct list_reader *r)
{
    bool quoted = false, in_comment = false, has_at = false;

    buf_reset(&r->phrase);
    while (*r->at && (quoted || in_comment || !strchr("<,;:", *r->at))) {
        if (take_encoded_word(r))
            continue;
        if (*r->at == '\\' && r->at[1]) {
            buf_u8(&r->phrase, (uint8_t)r->at[1]);
            r->at++;
        } else if (*r->at == '"') {
            quoted = !quoted;
        } else {
            in_comment = !quoted && (*r->at == '(' || (in_comment && *r->at != ')'));
            has_at |= *r->at == '@' && !quoted && !in_comment;
            buf_u8(&r->phrase, (uint8_t)*r->at);
        }
        r->at++;
    }
    return has_at;
}

/* Parses a mailbox without angle brackets: "ann@example.org" or "ann@example.org (Ann)". */
static struct ipm_mailbox without_brackets(struct slice text)
{
    const struct slice address = slice_take_until(&text, '(');
    struct ipm_mailbox out = {text, text_trim(address)};

    if (out.name.len && out.name.p[out.name.len - 1] == ')')
        out.name.len--;
    return out;
}

static struct ipm_mailbox take_mailbox(struct list_reader *r, struct arena *arena)
{
    const bool has_at = take_phrase(r);
    struct ipm_mailbox out = {.name = decoded(buf_cstr(&r->phrase), arena)};

    if (*r->at == '<') {
        out.address = slice_make(r->at + 1, strcspn(r->at + 1, ">"));
        r->at += 1 + out.address.len;
    } else if (has_at) {
        out = without_brackets(out.name);
    }
    r->at += *r->at != '\0';
    return out;
}

struct ipm_mailboxes ipm_mailboxes(const char *value, struct arena *arena)
{
    struct list_reader r = {.at = value ? value : ""};
    const struct ipm_mailbox *items;
    struct buf list;
    size_t count = 0;

    buf_init(&r.phrase, strlen(r.at) + 1);
    buf_init(&list, MAILBOXES_MAX * sizeof(*items));
    r.has_word = encoded_word_find(r.at, &r.word);
    while (*r.at && count < MAILBOXES_MAX) {
        const struct ipm_mailbox mailbox = take_mailbox(&r, arena);

        if (mailbox.name.len || mailbox.address.len) {
            buf_append(&list, &mailbox, sizeof(mailbox));
            count++;
        }
    }
    items = count ? (const void *)arena_keep(arena, &list).p : NULL;
    buf_free(&r.phrase);
    return (struct ipm_mailboxes){items, items ? count : 0};
}

bool ipm_mailbox_is_downgraded(const struct ipm_mailbox *mailbox)
{
    return !mailbox->address.len && slice_find(mailbox->name, SLICE_LIT("@"));
}

/* ---- names ----------------------------------------------------------------------------------- */

/* The letters of T.61 that ASCII lacks are in its last two columns. */
static size_t count_letters(struct slice t61)
{
    size_t count = 0;

    for (size_t i = 0; i < t61.len; i++)
        count += ascii_is_alpha(t61.p[i]) || t61.p[i] >= 0xe0;
    return count;
}

/* Appends one word in T.61, and returns whether it has a character without a substitute. A run of
 * such characters becomes one question mark, and a word with no letter or digit left is omitted. */
static bool spell_word(struct slice word, struct buf *out)
{
    const size_t before = out->len;
    size_t len = before;
    bool is_readable = false;

    (void)spelling_write(word, CHARSET_T61, out->max, out);
    if (slice_count(slice_from(buf_view(out), before), '?') == slice_count(word, '?'))
        return false;
    for (size_t i = before; i < out->len; i++) {
        is_readable |= count_letters(slice_make(out->p + i, 1)) || ascii_is_digit(out->p[i]);
        if (out->p[i] != '?' || len == before || out->p[len - 1] != '?')
            out->p[len++] = out->p[i];
    }
    out->len = is_readable ? len : before;
    return true;
}

/* These are trimmed off a name, because they may have separated it from its version in another
 * script, which is left out. */
#define SEPARATORS " /|,;:-"

void ipm_spell_name(struct slice utf8, struct buf *out)
{
    bool has_gaps = false;
    struct buf t61;

    buf_init(&t61, SPELT_MAX);
    for (struct slice rest = slice_sub(utf8, 0, NAME_MAX_OCTETS); rest.len;) {
        const uint8_t *blank = memchr(rest.p, ' ', rest.len);
        const size_t len = blank ? (size_t)(blank - rest.p) + 1 : rest.len;

        has_gaps |= spell_word(slice_sub(rest, 0, len), &t61);
        rest = slice_from(rest, len);
    }
    buf_fail(out, t61.error);
    if (!has_gaps)
        charset_to_utf8(buf_view(&t61), CHARSET_T61, out);
    else if (count_letters(buf_view(&t61)) > 1)
        charset_to_utf8(slice_trim(buf_view(&t61), SEPARATORS), CHARSET_T61, out);
    buf_free(&t61);
}

/* Returns true if a gateway has derived this free-form name, in T.61, from the mailbox. */
/* The free-form name need not equal the display name. The gateway cuts a long name, uses the local
 * part if nothing is left of a name, and may have had no room for a downgraded address. */
static bool name_stands_for(struct slice free_form_name, const struct ipm_mailbox *mailbox)
{
    const bool is_cut = free_form_name.len >= NAME_CUT;
    struct buf given, spelt;
    bool same;

    if (!free_form_name.len || !mailbox->name.len)
        return false;
    if (slice_starts_with_nocase(mailbox->address, free_form_name) &&
        (is_cut || slice_starts_with_nocase(slice_from(mailbox->address, free_form_name.len),
                                            SLICE_LIT("@"))))
        return true;
    buf_init(&given, SPELT_MAX);
    buf_init(&spelt, SPELT_MAX);
    charset_to_utf8(slice_sub(free_form_name, 0, NAME_MAX_OCTETS), CHARSET_T61, &given);
    ipm_spell_name(mailbox->name, &spelt);
    same = given.len && slice_starts_with_nocase(buf_view(&spelt), buf_view(&given)) &&
           (given.len == spelt.len || is_cut || ipm_mailbox_is_downgraded(mailbox));
    buf_free(&given);
    buf_free(&spelt);
    return same;
}

static void pass_mailboxes(struct ipm_mailboxes *rest, size_t count)
{
    rest->items += count;
    rest->count -= count;
}

struct slice ipm_exact_name(const struct ipm_or_descriptor *person, struct ipm_mailboxes *rest,
                            struct arena *arena)
{
    if (!slice_present(person->free_form_name))
        return SLICE_NONE;
    for (size_t i = 0, passed = 0; i < rest->count && passed <= PASSED_MAX; i++) {
        const struct ipm_mailbox *mailbox = &rest->items[i];

        if (name_stands_for(person->free_form_name, mailbox)) {
            pass_mailboxes(rest, i + 1);
            return mailbox->name;
        }
        passed += mailbox->name.len > 0;
    }
    return ipm_text(person->free_form_name, CHARSET_T61, arena);
}

/* ---- letters --------------------------------------------------------------------------------- */

enum { COMPARED_MAX = 256 * 1024 }; /* octets of a letter; a longer one is shown in both forms */

/* The characters that may be dropped unnoticed: marks of direction, invisible operators, and what
 * Apple Mail leaves in the place of an attachment. The overrides are not among them, since they
 * turn a number around, and neither are the marks for right to left, behind which "100 500" is
 * displayed as "500 100". */
static bool is_invisible(uint32_t code)
{
    return code == 0x200e || code == 0x202a || code == 0x202c ||
           (code >= 0x2061 && code <= 0x2069 && code != 0x2067) || code == 0xfffc;
}

/* Joiners and variation selectors only choose among the shapes of the characters beside them. */
static bool is_shaping(uint32_t code)
{
    return code == 0x200c || code == 0x200d || (code >= 0xfe00 && code <= 0xfe0d);
}

static size_t drop_invisible(void *state, struct slice in, bool more, struct buf *out)
{
    const bool *keeps_shapes = state;
    size_t from = 0;

    in = charset_utf8_block(in, more);
    for (size_t i = 0; i < in.len; i++) {
        struct slice rest;
        uint32_t code;

        /* In UTF-8, every character that we drop begins with one of these two octets. */
        if (in.p[i] != 0xe2 && in.p[i] != 0xef)
            continue;
        rest = slice_from(in, i);
        code = utf8_next(&rest);
        if (is_invisible(code) || (!*keeps_shapes && is_shaping(code))) {
            buf_slice(out, slice_sub(in, from, i - from));
            from = in.len - rest.len;
        }
    }
    buf_slice(out, slice_from(in, from));
    return in.len;
}

/* The filter may point to a local variable, because its state is copied into the new source. */
static int without_invisible(const struct ipm_source *utf8, bool keeps_shapes, struct arena *arena,
                             struct ipm_source *out)
{
    const struct ipm_filter filter = {drop_invisible, &keeps_shapes, sizeof(keeps_shapes)};

    return ipm_filter_source(&filter, utf8, arena, out);
}

static bool runs_leftwards(enum charset set)
{
    return set == CHARSET_8859_6 || set == CHARSET_8859_8;
}

int ipm_fit_mail_text(struct ipm_source *utf8, unsigned sets, struct arena *arena,
                      enum charset *set, struct spelling_cost *cost)
{
    struct ipm_source visible;
    int error = ipm_choose_set(utf8, sets, set, cost);

    if (error || !cost->lost || runs_leftwards(*set))
        return error;
    error = without_invisible(utf8, false, arena, &visible);
    if (error || visible.len == utf8->len)
        return error;
    *utf8 = visible;
    error = ipm_choose_set(utf8, sets, set, cost);
    cost->substituted++;
    return error;
}

/* Compares two texts, taking LF and CR LF for the same line end. */
static bool has_same_lines(struct slice a, struct slice b)
{
    size_t i = 0, k = 0;

    for (; i < a.len && k < b.len; i++, k++) {
        i += a.p[i] == '\r' && i + 1 < a.len && a.p[i + 1] == '\n';
        k += b.p[k] == '\r' && k + 1 < b.len && b.p[k + 1] == '\n';
        if (a.p[i] != b.p[k])
            return false;
    }
    return i == a.len && k == b.len;
}

/* Appends the text that a gateway makes of a file, in UTF-8. Returns its set; CHARSET_NONE after a
 * failure. */
static enum charset put_rendition(const struct ipm_opened_part *file, struct arena *arena,
                                  struct buf *out)
{
    const char *name = arena_str(arena, file->about.name);
    struct ipm_source visible = file->data;
    struct speller speller = {.set = CHARSET_NONE};
    struct spelling_cost cost;
    struct slice text;
    struct buf spelt;

    if (!name || ipm_fit_mail_text(&visible, IPM_SETS_8859, arena, &speller.set, &cost) ||
        ipm_source_load(&visible, COMPARED_MAX, arena, &text))
        return CHARSET_NONE;
    speller.in_iso_2022 = speller.set != CHARSET_ASCII;
    buf_init(&spelt, SPELLING_GROWTH * text.len + 1);
    speller_feed(&speller, text, false, &spelt);
    charset_to_utf8(buf_view(&spelt), speller.set, out);
    if (cost.lost)
        buf_printf(out, "\r\n" IPM_REPLACED_REMARK "\r\n", name);
    if (spelt.error || out->error)
        speller.set = CHARSET_NONE;
    buf_free(&spelt);
    return speller.set;
}

/* Tells whether part i is the text that the gateway made of the next part, a file whose name has
 * this stem. Returns the text's character set if so, and else CHARSET_NONE. */
static enum charset find_rendition(const struct ipm_opened *message, size_t i, const char *stem)
{
    const struct ipm_opened_part *text = &message->parts[i];
    enum charset set = CHARSET_NONE;
    struct slice given;
    struct arena arena;
    struct buf made;

    if (i + 1 == message->part_count || text->about.kind != IPM_PART_TEXT ||
        text_is_doubtful(&text->reading) || !ipm_is_text_file(text + 1, stem) ||
        text[1].data.len > COMPARED_MAX)
        return CHARSET_NONE;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&made, 2 * COMPARED_MAX);
    if (!ipm_source_load(&text->data, made.max, &arena, &given))
        set = put_rendition(text + 1, &arena, &made);
    if (set != CHARSET_NONE && !has_same_lines(given, buf_view(&made)))
        set = CHARSET_NONE;
    buf_free(&made);
    arena_free(&arena);
    return set;
}

/* Mailboxes and archives may still hold Internet mail whose text is a file text.txt without a
 * Content-Type, and with no text part before it if much would have been lost there. */
static bool is_unlabelled_letter(const struct ipm_opened *message, size_t i)
{
    const struct ipm_opened_part *file = &message->parts[i];
    uint8_t start[1024];
    const size_t len = file->data.len < sizeof(start) ? (size_t)file->data.len : sizeof(start);

    return file->about.kind == IPM_PART_FILE && !file->about.fields.count &&
           slice_eq(file->about.name, SLICE_LIT("text.txt")) &&
           (!i || file[-1].about.kind != IPM_PART_TEXT) && ipm_was_mail(message) &&
           !ipm_source_read(&file->data, 0, start, len) &&
           utf8_valid(charset_utf8_block(slice_make(start, len), len < file->data.len));
}

struct ipm_view ipm_view_part(const struct ipm_opened *message, size_t i, struct arena *arena)
{
    const struct ipm_opened_part *part = &message->parts[i];
    const enum charset set = i ? find_rendition(message, i - 1, "text") : CHARSET_NONE;
    struct ipm_view view = {*part, ipm_has_text(part) || is_unlabelled_letter(message, i), NULL};

    if (find_rendition(message, i, "text") != CHARSET_NONE) {
        view.has_text = false;
        view.note = "the text below, with some characters replaced";
    } else if (i && find_rendition(message, i - 1, "original") != CHARSET_NONE) {
        view.note = "the text above, with its typographic signs as they were sent";
    } else if (set != CHARSET_NONE && !runs_leftwards(set) &&
               without_invisible(&part->data, true, arena, &view.part.data)) {
        view.part = *part;
    }
    return view;
}
