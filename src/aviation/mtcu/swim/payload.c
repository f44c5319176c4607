/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the body of an AMQP message into a text or a file transfer body part (S4.5.1, S4.5.2.4
 * to S4.5.2.8). */
#include "aviation/mtcu/swim/conversion.h"

#include "base/scan.h"
#include "base/units.h"
#include "text/ascii_text.h"

#define DEFAULT_APPLICATION "2.16.840.1.113694.2.2.1.1"

enum { ATTRIBUTE_MAX = 256 /* characters */, SIZE_DIGITS = 20 };

struct slice mtcu_swim_property(const struct swim_message *message, enum swim_property property)
{
    return slice_trim(message->properties[property], " \t\r\n");
}

/* ---- content-type and kind of body ----------------------------------------------------------- */

/* Media types are compared as in MIME, so case, blanks and quotation marks do not matter. */
static bool is_utf8_text(struct slice content_type)
{
    const struct slice type = text_trim(slice_take_until(&content_type, ';'));
    const struct slice parameter = text_trim(slice_take_until(&content_type, '='));
    const struct slice charset = slice_trim(text_trim(content_type), "\"");

    return scan_is(type, "text/plain") && scan_is(parameter, "charset") &&
           scan_is(charset, "utf-8");
}

static bool check_body(struct swim_conversion *s, const struct swim_message *m)
{
    struct conversion *c = &s->common;
    const bool is_text = is_utf8_text(m->content_type);
    const bool is_file = scan_is(text_trim(m->content_type), CONTENT_TYPE_FILE);

    if (!m->content_type.len)
        return mtcu_swim_refuse(s, "it has no content-type", NULL);
    if (!is_text && !is_file)
        return mtcu_swim_refuse(s,
                                mtcu_text(c, "its content-type %s is neither %s nor %s",
                                          mtcu_swim_quote(c, m->content_type), CONTENT_TYPE_TEXT,
                                          CONTENT_TYPE_FILE),
                                NULL);
    if (m->body_kind == SWIM_NO_BODY)
        return mtcu_swim_refuse(s, "it has no body", NULL);
    if (m->body_kind == SWIM_SEVERAL_BODIES)
        return mtcu_swim_refuse(s, "it has more than one body section", NULL);
    if (is_text && m->body_kind != SWIM_TEXT_BODY)
        return mtcu_swim_refuse(
            s, "its content-type is text, but its body is not an amqp-value string", NULL);
    if (is_file && m->body_kind != SWIM_DATA_BODY)
        return mtcu_swim_refuse(s, "its content-type is binary, but its body is not a data section",
                                NULL);
    return true;
}

static bool refuse_size(struct swim_conversion *s, const char *object)
{
    return mtcu_swim_refuse(s,
                            mtcu_text(&s->common,
                                      "its %s is larger than max-size, which is %zu KiB", object,
                                      s->gateway->max_size / KIB),
                            RAISE_MAX_SIZE);
}

static bool check_size(struct swim_conversion *s, struct slice body)
{
    if (!body.len)
        return mtcu_swim_refuse(s, "its body is empty", NULL);
    if (body.len > s->gateway->max_size)
        return refuse_size(s, "body");
    return true;
}

/* Some senders write underscores instead of hyphens. */
static bool has_value(const struct swim_message *m, enum swim_property property, const char *word)
{
    const struct slice value = mtcu_swim_property(m, property);

    if (value.len != strlen(word))
        return false;
    for (size_t i = 0; i < value.len; i++) {
        const uint8_t letter = value.p[i] == '_' ? '-' : value.p[i];

        if (ascii_lower(letter) != ascii_lower((uint8_t)word[i]))
            return false;
    }
    return true;
}

static bool refuse_property(struct swim_conversion *s, const struct swim_message *m,
                            enum swim_property property, const char *body)
{
    struct conversion *c = &s->common;

    return mtcu_swim_refuse(s,
                            mtcu_text(c, "its %s \"%s\" is not valid for %s",
                                      swim_property_name(property),
                                      mtcu_swim_quote(c, m->properties[property]), body),
                            NULL);
}

/* ---- text ------------------------------------------------------------------------------------ */

static bool is_in_ia5(uint32_t code)
{
    return code < 0x80;
}

/* In a general text, ESC, SO and SI would switch to another character set. */
static bool is_in_iso_646(uint32_t code)
{
    enum { SHIFT_OUT = 0x0e, SHIFT_IN = 0x0f, ESCAPE = 0x1b };

    return is_in_ia5(code) && code != SHIFT_OUT && code != SHIFT_IN && code != ESCAPE;
}

static bool is_in_8859_1(uint32_t code)
{
    return is_in_iso_646(code) || (code >= 0xa0 && code <= 0xff);
}

/* The first row that matches both properties applies. An absent property matches any row. */
static const struct text_form {
    const char *type, *encoding;
    enum charset set;
    bool is_general;
    bool (*has_character)(uint32_t code);
} text_forms[] = {
    {PART_GENERAL_TEXT, ENCODING_8859_1, CHARSET_8859_1, true, is_in_8859_1},
    {PART_GENERAL_TEXT, ENCODING_ISO_646, CHARSET_ASCII, true, is_in_iso_646},
    {PART_IA5_TEXT, ENCODING_IA5, CHARSET_ASCII, false, is_in_ia5},
    {PART_EXTENDED_IA5_TEXT, ENCODING_IA5, CHARSET_ASCII, false, is_in_ia5},
};

static bool matches(const struct swim_message *m, enum swim_property property, const char *word)
{
    return !mtcu_swim_property(m, property).len || has_value(m, property, word);
}

/* Returns NULL if the message was refused. */
static const struct text_form *find_form(struct swim_conversion *s, const struct swim_message *m)
{
    bool is_known_type = false;

    for (size_t i = 0; i < sizeof(text_forms) / sizeof(text_forms[0]); i++) {
        if (!matches(m, SWIM_BODY_PART_TYPE, text_forms[i].type))
            continue;
        if (matches(m, SWIM_CONTENT_ENCODING, text_forms[i].encoding))
            return &text_forms[i];
        is_known_type = true;
    }
    if (is_known_type)
        refuse_property(s, m, SWIM_CONTENT_ENCODING, "its type of body part");
    else
        refuse_property(s, m, SWIM_BODY_PART_TYPE, "a text");
    return NULL;
}

static bool read_text(struct swim_conversion *s, const struct swim_message *m,
                      struct ipm_new_part *part)
{
    const struct text_form *form = check_size(s, m->body) ? find_form(s, m) : NULL;
    size_t replaced;

    if (!form)
        return false;
    if (!utf8_valid(m->body))
        return mtcu_swim_refuse(s, "its text is not valid UTF-8", NULL);
    *part = (struct ipm_new_part){.kind = IPM_PART_TEXT,
                                  .data = m->body,
                                  .sets = 1u << form->set,
                                  .is_data = true,
                                  .is_general = form->is_general};
    replaced = mtcu_swim_replace(&s->common, &part->data, form->has_character);
    if (replaced)
        MTCU_SWIM_TELL(s,
                       "The text has %zu character%s that %s lacks, and question marks were sent "
                       "instead. Check the text in the original, and ask the sender to use only "
                       "that character set or to send a file.",
                       replaced, replaced == 1 ? "" : "s", form->encoding);
    return true;
}

/* ---- file ------------------------------------------------------------------------------------ */

static bool unpack(struct swim_conversion *s, struct slice *file)
{
    const int error = swim_gunzip(*file, s->gateway->max_size, s->common.arena, file);

    if (error == X4_ELIMIT)
        return refuse_size(s, "unpacked file");
    if (error == X4_ESYNTAX)
        return mtcu_swim_refuse(s, "its swim_compression is gzip, but its body cannot be unpacked",
                                NULL);
    return mtcu_ok(&s->common, error);
}

static const char *attribute(struct conversion *c, const struct swim_message *m,
                             enum swim_property property)
{
    const struct slice value = mtcu_swim_property(m, property);

    return value.len ? mtcu_swim_line(c, value, ATTRIBUTE_MAX) : NULL;
}

/* The body part always states the true size. For a compressed file, senders may state either
 * size. */
static void check_stated_size(struct swim_conversion *s, const struct swim_message *m, size_t size)
{
    const struct slice stated = mtcu_swim_property(m, SWIM_FILE_SIZE);
    struct slice rest = stated;
    uint64_t number;

    if (scan_number(&rest, SIZE_DIGITS, &number) && !rest.len &&
        (number == size || number == m->body.len))
        return;
    MTCU_SWIM_TELL(s,
                   "The file has %zu bytes, but its amhs_ftbp_object_size is \"%s\". It was sent "
                   "with its true size. Ask the sender whether the file is complete.",
                   size, mtcu_swim_quote(&s->common, stated));
}

static bool read_file(struct swim_conversion *s, const struct swim_message *m,
                      struct ipm_new_part *part)
{
    struct conversion *c = &s->common;
    const struct slice modified = mtcu_swim_property(m, SWIM_FILE_MODIFIED);
    const char *application = attribute(c, m, SWIM_REGISTERED_IDENTIFIER);
    struct slice file = m->body;

    if (!matches(m, SWIM_BODY_PART_TYPE, PART_FILE))
        return refuse_property(s, m, SWIM_BODY_PART_TYPE, "a file");
    if (file.len && has_value(m, SWIM_COMPRESSION, "gzip") && !unpack(s, &file))
        return false;
    if (!check_size(s, file))
        return false;
    *part = (struct ipm_new_part){.kind = IPM_PART_FILE,
                                  .data = file,
                                  .name = attribute(c, m, SWIM_FILE_NAME),
                                  .modified = mtcu_swim_file_time(c, modified),
                                  .application = application ? application : DEFAULT_APPLICATION,
                                  .description = attribute(c, m, SWIM_USER_VISIBLE_STRING),
                                  .omits_size = !mtcu_swim_property(m, SWIM_FILE_SIZE).len};
    if (!part->omits_size)
        check_stated_size(s, m, file.len);
    if (modified.len && !part->modified)
        MTCU_SWIM_TELL(s,
                       "The file was sent without its date, because amhs_ftbp_last_mod is \"%s\". "
                       "Ask the sender to use the form YYYYMMDDhhmmssZ.",
                       mtcu_swim_quote(c, modified));
    return true;
}

bool mtcu_swim_read_payload(struct swim_conversion *s, const struct swim_message *message,
                            struct ipm_new_part *part)
{
    if (!check_body(s, message))
        return false;
    if (message->body_kind == SWIM_TEXT_BODY)
        return read_text(s, message, part);
    return read_file(s, message, part);
}
