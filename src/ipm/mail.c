/* SPDX-License-Identifier: Apache-2.0 */
#include "ipm/mail.h"

#include "base/ascii.h"
#include "ipm/part.h"
#include "text/ascii_text.h"
#include "text/encoded_word.h"
#include "text/spelling.h"

#include <strings.h>

enum {
    MAILBOXES_MAX = 2000, /* of a field; further people keep their free-form names */
    NAME_MAX_OCTETS = 1024,
    NAME_CUT = 63, /* a free-form name that was cut has at least these octets */
    SPELT_MAX = NAME_MAX_OCTETS * SPELLING_GROWTH * UTF8_MAX,
    PASSED_MAX = 4, /* named mailboxes in a row that the heading may lack */
};

/* ---- fields ---------------------------------------------------------------------------------- */

bool ipm_was_mail(const struct ipm_opened *message)
{
    const struct ipm_identifier *id = message->heading ? &message->heading->this_ipm : NULL;

    return message->extensions.fields.count ||
           (id && !id->user &&
            (slice_find(id->user_relative_identifier, SLICE_LIT("(a)")) ||
             slice_eq(slice_sub(id->user_relative_identifier, 0, 4), SLICE_LIT("x4h."))));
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

/* In one line. */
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

struct slice ipm_mail_text(const struct ipm_opened *message, const char *name, struct arena *arena)
{
    return decoded(ipm_mail_field(message, name), arena);
}

/* ---- address lists --------------------------------------------------------------------------- */

struct list_reader {
    const char *at;
    struct encoded_word word; /* the next one, within which no sign counts */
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

/* Up to an angle bracket or a separator. Returns whether it has an @ that is not quoted. */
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

/* "ann@example.org", or "ann@example.org (Ann)" */
static struct ipm_mailbox without_brackets(struct slice text)
{
    const uint8_t *comment = text.len ? memchr(text.p, '(', text.len) : NULL;
    const size_t len = comment ? (size_t)(comment - text.p) : text.len;
    struct ipm_mailbox out = {slice_from(text, len + 1), text_trim(slice_sub(text, 0, len))};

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
    struct ipm_mailbox *items = NULL;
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
    if (count && !list.error)
        items = arena_array(arena, count, sizeof(*items));
    if (items)
        memcpy(items, list.p, list.len);
    buf_free(&list);
    buf_free(&r.phrase);
    return (struct ipm_mailboxes){items, items ? count : 0};
}

bool ipm_mailbox_is_downgraded(const struct ipm_mailbox *mailbox)
{
    return !mailbox->address.len && slice_find(mailbox->name, SLICE_LIT("@"));
}

/* ---- names ----------------------------------------------------------------------------------- */

static size_t count_octet(struct slice text, uint8_t octet)
{
    size_t count = 0;

    for (size_t i = 0; i < text.len; i++)
        count += text.p[i] == octet;
    return count;
}

/* The letters of T.61 that ASCII lacks are in its last two columns. */
static size_t count_letters(struct slice t61)
{
    size_t count = 0;

    for (size_t i = 0; i < t61.len; i++)
        count += ascii_is_alpha(t61.p[i]) || t61.p[i] >= 0xe0;
    return count;
}

/* In T.61. Returns whether it has a character without a substitute. One question mark stands for a
 * run of those, and a word of nothing else is left out. */
static bool spell_word(struct slice word, struct buf *out)
{
    const size_t before = out->len;
    size_t len = before;
    bool is_readable = false;

    (void)spelling_write(word, CHARSET_T61, out->max, out);
    if (count_octet(slice_from(buf_view(out), before), '?') == count_octet(word, '?'))
        return false;
    for (size_t i = before; i < out->len; i++) {
        is_readable |= count_letters(slice_make(out->p + i, 1)) || ascii_is_digit(out->p[i]);
        if (out->p[i] != '?' || len == before || out->p[len - 1] != '?')
            out->p[len++] = out->p[i];
    }
    out->len = is_readable ? len : before;
    return true;
}

/* What stood between a name and the same in another script. */
static struct slice without_separators(struct slice text)
{
    static const char signs[] = " /|,;:-";

    while (text.len && memchr(signs, text.p[0], strlen(signs)))
        text = slice_from(text, 1);
    while (text.len && memchr(signs, text.p[text.len - 1], strlen(signs)))
        text.len--;
    return text;
}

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
    if (!out->error)
        out->error = t61.error;
    if (!has_gaps)
        charset_to_utf8(buf_view(&t61), CHARSET_T61, out);
    else if (count_letters(buf_view(&t61)) > 1)
        charset_to_utf8(without_separators(buf_view(&t61)), CHARSET_T61, out);
    buf_free(&t61);
}

static bool begins_with(struct slice text, struct slice beginning)
{
    return slice_eq_nocase(slice_sub(text, 0, beginning.len), beginning);
}

/* A long name is cut, the local part stands for one of which nothing is left, and there may have
 * been no room for a downgraded address. */
bool ipm_name_stands_for(struct slice free_form_name, const struct ipm_mailbox *mailbox)
{
    const bool is_cut = free_form_name.len >= NAME_CUT;
    struct buf given, spelt;
    bool same;

    if (!free_form_name.len || !mailbox->name.len)
        return false;
    if (begins_with(mailbox->address, free_form_name) &&
        (is_cut || begins_with(slice_from(mailbox->address, free_form_name.len), SLICE_LIT("@"))))
        return true;
    buf_init(&given, SPELT_MAX);
    buf_init(&spelt, SPELT_MAX);
    charset_to_utf8(slice_sub(free_form_name, 0, NAME_MAX_OCTETS), CHARSET_T61, &given);
    ipm_spell_name(mailbox->name, &spelt);
    same = given.len && begins_with(buf_view(&spelt), buf_view(&given)) &&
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

        if (ipm_name_stands_for(person->free_form_name, mailbox)) {
            pass_mailboxes(rest, i + 1);
            return mailbox->name;
        }
        passed += mailbox->name.len > 0;
    }
    return ipm_text(person->free_form_name, CHARSET_T61, arena);
}
