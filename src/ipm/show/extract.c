/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what a person gets of a body part: which text is displayed, which octets are saved, under
 * which harmless file name, and with which warning. All programs ask here, so a download is the
 * same from each. */
#include "ipm/show/extract.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/scan.h"
#include "ipm/open/declared_encoding.h"
#include "ipm/open/vda.h"
#include "ipm/types/types.h"
#include "ipm/write/verbatim_text.h"
#include "text/control.h"
#include "text/utf8.h"

#include <inttypes.h>

enum {
    NAME_MAX_OCTETS = 255, /* of a file name, on most systems */
    SETS_NAMED = 8,
    LABEL_MAX = 40, /* of a character set, RFC 2978 2.3 */
};

/* ---- reading --------------------------------------------------------------------------------- */

/* Returns the value of the first Content-Type that a mail gateway has given a file, or NULL. */
static const char *mime_type(const struct ipm_part *about)
{
    const struct slice name = SLICE_LIT("Content-Type: ");

    for (size_t i = 0; about->kind == IPM_PART_FILE && i < about->fields.count; i++) {
        if (slice_starts_with_nocase(slice_str(about->fields.items[i]), name))
            return about->fields.items[i] + name.len;
    }
    return NULL;
}

static bool is_named(struct slice name, const char *stem)
{
    size_t end = strlen(stem);

    if (end < name.len && name.p[end] == '-') {
        end += 1 + scan_span(slice_from(name, end + 1), SCAN_DIGITS);
    }
    return slice_has_prefix(name, stem) && slice_eq(slice_from(name, end), SLICE_LIT(".txt"));
}

bool ipm_is_text_file(const struct ipm_opened_part *part, const char *stem)
{
    const struct slice label = SLICE_LIT("text/plain; charset=utf-8");

    return is_named(part->about.name, stem) &&
           slice_starts_with_nocase(slice_str(mime_type(&part->about)), label);
}

bool ipm_has_text(const struct ipm_opened_part *part)
{
    return part->about.kind == IPM_PART_TEXT || part->about.kind == IPM_PART_INTERCHANGE ||
           ipm_is_text_file(part, "text");
}

struct slice ipm_file_charset(const struct ipm_opened_part *part)
{
    const char *type = mime_type(&part->about);
    const char *parameter = type ? strcasestr(type, " charset=") : NULL;
    struct slice label;
    size_t len = 0;

    if (!parameter)
        return SLICE_NONE;
    label = slice_from(slice_str(parameter), strlen(" charset="));
    label = slice_from(label, label.len && label.p[0] == '"' ? 1 : 0);
    while (len < label.len && len < LABEL_MAX &&
           (ascii_is_alnum(label.p[len]) || strchr("-_.:", label.p[len])))
        len++;
    label = slice_sub(label, 0, len);
    return slice_eq_nocase(label, SLICE_LIT("utf-8")) ||
                   slice_eq_nocase(label, SLICE_LIT("us-ascii"))
               ? SLICE_NONE
               : label;
}

int ipm_readable_text(const struct ipm_opened_part *part, size_t max, struct arena *arena,
                      struct slice *out)
{
    const size_t len = part->data.len < max ? (size_t)part->data.len : max;
    uint8_t *text = arena_alloc(arena, len);
    const int error = text ? ipm_source_read(&part->data, 0, text, len) : arena_error(arena);

    if (error || !text)
        return error;
    for (size_t i = 0; i < len; i++) {
        if (text[i] == '\f')
            text[i] = '\n';
    }
    *out = slice_make(text, len);
    return X4_OK;
}

/* The warning names the registration numbers of the sets, because another program needs them in
 * order to read the octets. */
static const char *unknown_sets(const struct ipm_opened_part *part, struct arena *arena)
{
    static const char unknown[] = "its character set is not known";
    const char *numbers = "";
    struct ber_list sets;

    if (ber_decode(&ipm_type_general_text_parameters, part->parameters, arena, &sets, NULL, NULL) ||
        sets.count == 0)
        return unknown;
    for (size_t i = 0; numbers && i < sets.count && i < SETS_NAMED; i++)
        numbers = arena_printf(arena, "%s%s%" PRId64, numbers, i ? ", " : "",
                               *BER_ITEM(sets, int64_t, i));
    numbers = numbers ? arena_printf(arena, "%s; it names ISO-IR %s", unknown, numbers) : NULL;
    return numbers ? numbers : unknown;
}

const char *ipm_warning(const struct ipm_opened_part *part, struct arena *arena)
{
    const char *counted;

    if (part->about.problem && part->type == IPM_EXT_GENERAL_TEXT && part->undecoded.read)
        return unknown_sets(part, arena);
    if (!part->about.problem && !part->reading.lost && part->reading.basis == TEXT_GUESSED)
        return "its character set is not stated, and may have been guessed wrongly";
    if (part->about.problem || !part->reading.lost)
        return part->about.problem;
    counted =
        arena_printf(arena, "%" PRIu64 " of its characters cannot be read", part->reading.lost);
    return counted ? counted : "some of its characters cannot be read";
}

/* ---- saving ---------------------------------------------------------------------------------- */

/* Like ipm_interchange(), for an XML document. If a user agent has recoded a document that declares
 * UTF-8, the result is X4_ENOTFOUND, because decoding the text restores the document. The same
 * result is returned if the octets cannot be in the declared encoding: T.61, or ASCII that declares
 * UTF-16. */
static int find_xml(const struct ipm_opened_part *part, struct arena *arena,
                    struct ipm_verbatim *out)
{
    struct ipm_declared_encoding declared;
    enum charset actual = CHARSET_NONE;
    int error = ipm_declared_encoding(&part->undecoded, &declared);

    if (error || !declared.is_xml)
        return error ? error : X4_ENOTFOUND;
    if (declared.is_utf16 || slice_eq(slice_str(part->reading.charset), SLICE_LIT("t.61-8bit")))
        return X4_ENOTFOUND;
    error = ipm_verbatim(part, arena, out);
    if (error || declared.set != CHARSET_UTF8)
        return error;
    error = ipm_verbatim_set(&out->octets, &actual);
    return error || actual == CHARSET_UTF8 ? error : X4_ENOTFOUND;
}

/* Like ipm_interchange(), for VDA records. */
static int find_vda(const struct ipm_opened_part *part, struct arena *arena,
                    struct ipm_verbatim *out)
{
    return vda_is_file(&part->data) ? ipm_verbatim(part, arena, out) : X4_ENOTFOUND;
}

int ipm_extract(const struct ipm_opened_part *part, enum ipm_extraction how, struct arena *arena,
                struct ipm_source *out)
{
    if (part->about.kind == IPM_PART_TEXT && how == IPM_EXTRACT_USUAL) {
        struct ipm_verbatim data;
        int error = ipm_interchange(part, arena, &data);

        if (error == X4_ENOTFOUND)
            error = find_vda(part, arena, &data);
        if (error == X4_ENOTFOUND)
            error = find_xml(part, arena, &data);
        if (!error)
            *out = data.octets;
        if (error != X4_ENOTFOUND)
            return error;
        *out = text_is_doubtful(&part->reading) ? part->undecoded : part->data;
    } else if (part->undecoded.read) {
        *out = part->undecoded;
    } else { /* the pages of a basic fax mean nothing without its parameters */
        *out = part->about.kind == IPM_PART_OTHER && !part->oid ? part->tlv : part->data;
    }
    return X4_OK;
}

const char *ipm_recoding_warning(const struct ipm_opened_part *part, struct arena *arena)
{
    struct ipm_declared_encoding declared;
    struct ipm_verbatim kept;
    enum charset decoded;

    if (part->about.kind != IPM_PART_TEXT || text_is_doubtful(&part->reading))
        return NULL;
    if (ipm_declared_encoding(&part->undecoded, &declared) || !declared.is_xml)
        return NULL;
    if (declared.set == CHARSET_UTF8 || find_xml(part, arena, &kept) != X4_ENOTFOUND)
        return NULL;
    if (ipm_verbatim_set(&part->data, &decoded) || decoded == CHARSET_ASCII)
        return NULL;
    return "it is saved in UTF-8, but its XML declaration names another encoding; change the "
           "declaration to UTF-8 before you parse it";
}

int ipm_extract_verbatim(const struct ipm_opened_part *part, struct arena *arena,
                         struct ipm_verbatim *out)
{
    *out = (struct ipm_verbatim){.charset = NULL};
    return part->about.kind == IPM_PART_TEXT
               ? ipm_verbatim(part, arena, out)
               : ipm_extract(part, IPM_EXTRACT_ORIGINAL, arena, &out->octets);
}

static const char *suffix_of(const struct ipm_opened_part *part)
{
    if (part->about.problem && part->undecoded.read)
        return part->type == IPM_EXT_GENERAL_TEXT ? "txt" : "bin";
    switch (part->about.kind) {
    case IPM_PART_TEXT: return "txt";
    case IPM_PART_INTERCHANGE: return "edi";
    case IPM_PART_MESSAGE:
    case IPM_PART_NOTIFICATION: return "p22";
    case IPM_PART_FILE:
    case IPM_PART_BILATERAL: return "bin";
    default: return "ber";
    }
}

/* The last component of the path, without what a file system or a terminal would take amiss. */
static const char *harmless_name(struct slice name, struct arena *arena)
{
    struct buf text;
    const char *out = NULL;
    size_t whole = 0;

    for (size_t i = 0; i < name.len;) {
        if (name.p[i] == '/' || name.p[i] == '\\')
            name = slice_from(name, i + 1), i = 0;
        else
            i++;
    }
    name = slice_from(name, scan_span(name, ". "));
    buf_init(&text, NAME_MAX_OCTETS + 8);
    while (name.len > 0 && text.len <= NAME_MAX_OCTETS) {
        uint32_t code = utf8_next(&name);

        if (text_is_control(code))
            code = '_';
        whole = text.len;
        utf8_put(code, &text);
    }
    if (text.len > NAME_MAX_OCTETS)
        text.len = whole;
    if (text.len > 0)
        out = arena_str(arena, buf_view(&text));
    buf_free(&text);
    return out;
}

const char *ipm_file_name(const struct ipm_opened_part *part, size_t i, struct arena *arena)
{
    const char *name = harmless_name(part->about.name, arena);

    return name ? name : arena_printf(arena, "part-%zu.%s", i + 1, suffix_of(part));
}
