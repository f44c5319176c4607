/* SPDX-License-Identifier: Apache-2.0 */
/* Finds, masks and escapes the free text in a peer's refusal or abort (remark.h). */
#include "osi/carrier/remark.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/hash.h"
#include "ber/ber.h"

#include <stdio.h>

#define LEAD      "; the peer said \""
#define MASK      "********"
#define TRUNCATED "...\""

enum { HASHED_CHARACTERS = 5, HASHED_AFTER_WORD = 2, DEPTH_MAX = 24 };
enum { SECRET_AFTER_WORD_MIN = 4 }; /* With fewer characters, the word itself is the secret. */

/* ---- passwords ------------------------------------------------------------------------------- */

static uint16_t hash_of_start(struct slice text, size_t length)
{
    return (uint16_t)hash_caseless(HASH_START, slice_sub(text, 0, length));
}

static size_t leading_letters(struct slice text)
{
    size_t count = 0;

    while (count < text.len && ascii_is_alpha(text.p[count]))
        count++;
    return count;
}

static bool shares_only_a_word(const struct remark_password *password, struct slice text)
{
    if (!password->word_length || leading_letters(text) < password->word_length)
        return false;
    return password->word_hash != hash_of_start(text, password->word_length + HASHED_AFTER_WORD);
}

/* Returns the length of the whole or truncated password with which the text begins, or 0. */
static size_t quotation_length(const struct remark_password *password, struct slice text)
{
    text = slice_sub(text, 0, password->length);
    if (password->hash != hash_of_start(text, HASHED_CHARACTERS))
        return 0;
    if (shares_only_a_word(password, text))
        return 0;
    return password->has_space ? text.len : slice_take_until(&text, ' ').len;
}

static size_t password_at(const struct remark *remark, struct slice text)
{
    size_t longest = 0;

    for (size_t i = 0; i < remark->password_count; i++) {
        const size_t length = quotation_length(&remark->passwords[i], text);

        if (length > longest)
            longest = length;
    }
    return longest;
}

static void note_password(struct remark *remark, struct slice password)
{
    const size_t letters = leading_letters(password);
    const size_t word_length = letters + SECRET_AFTER_WORD_MIN <= password.len ? letters : 0;

    if (!slice_trim(password, " ").len) /* Some MTAs send a space instead of no password. */
        return;
    if (remark->password_count < REMARK_PASSWORDS)
        remark->passwords[remark->password_count] = (struct remark_password){
            .hash = hash_of_start(password, HASHED_CHARACTERS),
            .length = (uint16_t)password.len,
            .word_length = (uint16_t)word_length,
            .word_hash = hash_of_start(password, word_length + HASHED_AFTER_WORD),
            .has_space = memchr(password.p, ' ', password.len) != NULL,
        };
    remark->password_count++;
}

/* A primitive [1] may be the octet-aligned form of a presentation value or of an EXTERNAL. */
static bool contains_ber(const struct ber_tlv *tlv)
{
    struct ber_tlv inner;

    if (tlv->constructed)
        return true;
    return tlv->tag == BER_CONTEXT(1) && ber_single(tlv->value, &inner) == X4_OK;
}

/* X.411 defines a password as a CHOICE of two string types, so it keeps its universal tag.
 * NOLINTNEXTLINE(misc-no-recursion) */
static void find_passwords(struct remark *remark, struct slice ber, unsigned depth)
{
    struct ber_tlv tlv;

    while (depth < DEPTH_MAX && ber.len && ber_next(&ber, &tlv) == X4_OK) {
        if (contains_ber(&tlv))
            find_passwords(remark, tlv.value, depth + 1);
        else if (tlv.tag == BER_T_IA5 || tlv.tag == BER_T_OCTET_STRING)
            note_password(remark, tlv.value);
    }
}

void remark_note_passwords(struct remark *remark, struct slice ber)
{
    find_passwords(remark, ber, 0);
}

/* ---- texts ----------------------------------------------------------------------------------- */

static void append(struct remark *remark, const char *text)
{
    const size_t used = strlen(remark->clause);

    snprintf(remark->clause + used, REMARK_SIZE - used, "%s", text);
}

static bool has_room(const struct remark *remark)
{
    return strlen(remark->clause) + sizeof(MASK TRUNCATED) <= REMARK_SIZE;
}

static void append_escaped(struct remark *remark, uint8_t octet)
{
    char text[sizeof("\\xff")] = {(char)octet};

    if (octet == '"' || octet == '\\')
        snprintf(text, sizeof(text), "\\%c", octet);
    else if (octet < ' ' || octet > '~')
        snprintf(text, sizeof(text), "\\x%02x", octet);
    append(remark, text);
}

static struct slice without_line_end(struct slice text)
{
    while (text.len && strchr(" \r\n", text.p[text.len - 1])) /* This also matches a NUL. */
        text.len--;
    return text;
}

void remark_add_text(struct remark *remark, struct slice text)
{
    const size_t shown = without_line_end(text).len;
    size_t masked_until = 0, at;

    if (!shown || !has_room(remark) || remark->password_count > REMARK_PASSWORDS)
        return;
    append(remark, *remark->clause ? ", \"" : LEAD);
    for (at = 0; at < shown && has_room(remark); at++) {
        const size_t password_length = password_at(remark, slice_from(text, at));

        if (at >= masked_until && password_length)
            append(remark, MASK);
        else if (at >= masked_until)
            append_escaped(remark, text.p[at]);
        if (at + password_length > masked_until)
            masked_until = at + password_length;
    }
    append(remark, at < shown ? TRUNCATED : "\"");
}

/* Allows for a few accented letters and line ends. */
static bool is_mostly_text(struct slice octets)
{
    size_t others = 0;

    for (size_t i = 0; i < octets.len; i++)
        others += octets.p[i] < ' ' || octets.p[i] > '~';
    return octets.len > 0 && others <= octets.len / 4;
}

static bool is_text(const struct ber_tlv *tlv)
{
    enum { UTF8_STRING = 12, GRAPHIC_STRING = 25, VISIBLE_STRING = 26, GENERAL_STRING = 27 };

    switch (tlv->tag) {
    case BER_T_IA5:
    case BER_T_PRINTABLE:
    case BER_T_TELETEX:
    case BER_UNIVERSAL(UTF8_STRING):
    case BER_UNIVERSAL(GRAPHIC_STRING):
    case BER_UNIVERSAL(VISIBLE_STRING):
    case BER_UNIVERSAL(GENERAL_STRING): return true;
    case BER_T_OCTET_STRING: return is_mostly_text(without_line_end(tlv->value));
    default: return false;
    }
}

/* A refusal may also contain the peer's own name and credentials. */
static bool identifies_peer(const struct ber_tlv *tlv)
{
    enum { AP_TITLE = 4, AE_QUALIFIER = 5, AUTHENTICATION_VALUE = 10, BIND = 16, BIND_ANSWER = 17 };
    struct ber_tlv mta_name;

    switch (tlv->tag) {
    case BER_CONTEXT(AP_TITLE):
    case BER_CONTEXT(AE_QUALIFIER):
    case BER_CONTEXT(AUTHENTICATION_VALUE):
    case BER_CONTEXT(BIND):
    case BER_CONTEXT(BIND_ANSWER): return true;
    case BER_CONTEXT(1): /* X.410 mode has no tag around a bind result. */
        return ber_find(tlv->value, BER_CONTEXT(0), &mta_name) == X4_OK &&
               is_mostly_text(mta_name.value);
    default: return false;
    }
}

/* NOLINTNEXTLINE(misc-no-recursion) */
static void find_texts(struct remark *remark, struct slice ber, unsigned depth)
{
    struct ber_tlv tlv;

    while (depth < DEPTH_MAX && ber.len && ber_next(&ber, &tlv) == X4_OK) {
        struct slice text;
        struct arena arena;

        arena_init(&arena, UINT16_MAX);
        if (is_text(&tlv) && ber_string_value(&tlv, &arena, &text) == X4_OK)
            remark_add_text(remark, text);
        else if (contains_ber(&tlv) && !identifies_peer(&tlv))
            find_texts(remark, tlv.value, depth + 1);
        arena_wipe(&arena);
    }
}

void remark_add_user_data(struct remark *remark, struct slice data)
{
    /* Every PPDU begins with one of these octets. A malformed one is not shown as text, because it
     * may contain the peer's password. */
    static const uint8_t ppdu_tags[] = {0x30, 0x31, 0xa0};
    const bool is_ppdu = data.len && memchr(ppdu_tags, data.p[0], sizeof(ppdu_tags));
    const struct slice text = without_line_end(data);
    /* An empty SEQUENCE or SET looks like one digit and a NUL. */
    const bool is_plain_text = text.len > 1 && slice_is_visible(text);

    if (is_plain_text || (!is_ppdu && is_mostly_text(text)))
        remark_add_text(remark, data);
    else
        find_texts(remark, data, 0);
}

void remark_append_to(const struct remark *remark, char *text, size_t size)
{
    const size_t used = strlen(text);

    snprintf(text + used, size - used, "%s", remark->clause);
}
