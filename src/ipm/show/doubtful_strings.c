/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the names, subjects and file names of a message whose character set had to be guessed or
 * could not be read in full, and lists their original octets. */
#include "ipm/show/doubtful_strings.h"

#include "base/error.h"
#include "text/ascii_text.h"

static void put_if_doubtful(const char *what, struct slice octets, enum charset upper,
                            struct buf *out)
{
    struct text_report report;
    struct buf text;

    if (!octets.len || (text_is_ascii(octets) && !memchr(octets.p, '\x1b', octets.len)))
        return;
    buf_init(&text, 3 * octets.len);
    report = text_decoder_run(text_decoder_for_set(upper, NULL), octets, &text);
    buf_free(&text);
    if (!text_is_doubtful(&report))
        return;
    buf_printf(out, "%s: ", what);
    buf_slice(out, octets);
    buf_text(out, "\r\n");
}

static void put_person(const char *what, const struct ipm_or_descriptor *person, struct buf *out)
{
    if (person)
        put_if_doubtful(what, person->free_form_name, CHARSET_T61, out);
}

static void put_people(const char *what, const struct ber_list *list, struct buf *out)
{
    for (size_t i = 0; i < list->count; i++)
        put_person(what, BER_ITEM(*list, struct ipm_or_descriptor, i), out);
}

static void put_recipients(const char *what, const struct ber_list *list, struct buf *out)
{
    for (size_t i = 0; i < list->count; i++)
        put_person(what, &BER_ITEM(*list, struct ipm_recipient_specifier, i)->recipient, out);
}

static bool has_extended_subject(const struct ipm_heading *heading)
{
    for (size_t i = 0; i < heading->extensions.count; i++) {
        if (slice_eq(BER_ITEM(heading->extensions, struct ipm_extension, i)->type,
                     ipm_oid_extended_subject))
            return true;
    }
    return false;
}

/* Blind copies are left out: their names are not for every reader. */
void ipm_put_heading_doubts(const struct ipm_heading *heading, struct buf *out)
{
    put_person("From", heading->originator, out);
    put_people("Authorized by", &heading->authorizing_users, out);
    put_recipients("To", &heading->primary_recipients, out);
    put_recipients("Cc", &heading->copy_recipients, out);
    put_people("Reply to", &heading->reply_recipients, out);
    if (!has_extended_subject(heading))
        put_if_doubtful("Subject", heading->subject, CHARSET_T61, out);
}

static void put_strings(const char *what, const struct ber_list *strings, struct buf *out)
{
    for (size_t i = 0; i < strings->count; i++)
        put_if_doubtful(what, *BER_ITEM(*strings, struct slice, i), CHARSET_8859_1, out);
}

void ipm_put_name_doubts(const struct ipm_opened_part *part, struct arena *arena, struct buf *out)
{
    struct ipm_file_parameters p;
    int error;

    if (text_is_ascii(part->about.name) && text_is_ascii(part->about.description))
        return;
    error = ber_decode(&ipm_type_file_parameters, part->parameters, arena, &p, NULL, NULL);
    if (error == X4_ENOMEM && !out->error)
        out->error = error;
    if (!error && p.file_attributes)
        put_strings("File name", &p.file_attributes->pathname.names, out);
    if (!error && p.environment)
        put_strings("File description", &p.environment->user_visible_string, out);
}
