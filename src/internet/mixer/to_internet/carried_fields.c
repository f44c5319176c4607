/* SPDX-License-Identifier: Apache-2.0 */
/* Restores the Internet header fields that X.400 has carried as text, in an rfc-822-field-list or
 * an ia5-text (RFC 2156 5.1.2, appendix B). Any X.400 user can write such fields, so those that
 * name people, trace or checks are never copied into the header. The other steps also look up
 * carried fields and the original display names here. */
#include "internet/mixer/to_internet/draft.h"

#include "base/scan.h"
#include "internet/mime/entity.h"
#include "internet/mixer/original.h"

enum { FIELD_NAME_MAX = 76, FIELDS_MAX = 256 /* that are written */ };

/* These fields are never restored, because they say who takes part, which way the mail took or who
 * has checked it, or ask for an answer. */
static const char forbidden[] =
    "from|sender|reply-to|to|cc|bcc|resent-bcc|apparently-to|message-id|mime-version|content-*|"
    "received|received-spf|return-path|delivered-to|x-original-to|x400-*|discarded-*|"
    "dl-expansion-history|dkim-*|domainkey-*|arc-*|bimi-*|authentication-results|x-spam*|x-virus-*|"
    "x-ms-exchange-*|tls-required|disposition-notification-*|return-receipt-to|errors-to";
/* A message may have each of these fields at most once. */
static const char single[] =
    "date|subject|in-reply-to|references|supersedes|expires|reply-by|importance|x-priority|"
    "priority|sensitivity|autoforwarded|auto-submitted|incomplete-copy|conversion*|delivery-date|"
    "deferred-delivery|latest-delivery-time|sio-label";

static struct slice unfolded(struct draft *d, struct slice value)
{
    uint8_t *to = draft_array(d, value.len + 1, 1);
    size_t len = 0;

    value = slice_trim(value, " \t\r\n");
    for (size_t i = 0; to && i < value.len; i++) {
        if (value.p[i] != '\r' && value.p[i] != '\n')
            to[len++] = value.p[i];
    }
    return slice_make(to, len);
}

bool carried_add(struct draft *d, struct carried *fields, struct slice line)
{
    struct carried_field *field;
    const size_t len = scan_span(line, SCAN_ALNUM "-");

    if (!len || line.p[0] == '-' || len > FIELD_NAME_MAX || len == line.len || line.p[len] != ':')
        return false;
    field = draft_array(d, 1, sizeof(*field));
    if (!field)
        return false;
    field->name = (const char *)unfolded(d, slice_sub(line, 0, len)).p;
    field->value = unfolded(d, slice_from(line, len + 1));
    if (d->error)
        return false;
    *(fields->last ? &fields->last->next : &fields->first) = field;
    fields->last = field;
    return true;
}

void carried_add_all(struct draft *d, struct carried *fields, struct ipm_strings lines)
{
    for (size_t i = 0; i < lines.count; i++)
        carried_add(d, fields, slice_str(lines.items[i]));
}

bool carried_is_old_list(struct slice type)
{
    /* The type is 0.9.2342.N.200.1, with three values of N in use: the right one, a misprint in RFC
     * 1327, and that misprint as the MTA "PP" cuts it to 31 bits. */
    return slice_eq(type, SLICE_LIT("\x09\x92\x26\x86\xe8\xc4\xb5\xbe\x2c\x81\x48\x01")) ||
           slice_eq(type, SLICE_LIT("\x09\x92\x26\x87\xff\xff\xff\x7f\x81\x48\x01")) ||
           slice_eq(type, SLICE_LIT("\x09\x92\x26\x89\x93\xf2\x2c\x81\x48\x01"));
}

void carried_add_old_lists(struct draft *d, struct carried *fields, const struct ipm_extensions *e)
{
    for (size_t i = 0; i < e->other_count; i++) {
        struct ber_list lines;

        if (!carried_is_old_list(e->others[i].type) ||
            !draft_decoded(d, ber_decode(&ipm_type_field_list, e->others[i].value, d->m->arena,
                                         &lines, NULL, NULL)))
            continue;
        for (size_t k = 0; k < lines.count; k++)
            carried_add(d, fields, *BER_ITEM(lines, struct slice, k));
    }
}

bool carried_is_encoded(const struct draft *d, struct slice text)
{
    return d->was_mail && text_is_ascii(text) && slice_find(text, SLICE_LIT("=?")) &&
           slice_find(text, SLICE_LIT("?="));
}

static bool is_empty_line(struct slice line)
{
    return slice_eq(line, SLICE_LIT("\r\n")) || slice_eq(line, SLICE_LIT("\n"));
}

/* Returns the first line of a header, with the lines that continue it. */
static struct slice first_line(struct slice text)
{
    for (size_t len = 1; len < text.len; len++) {
        const struct slice line = slice_sub(text, 0, len);

        if (text.p[len - 1] == '\n' &&
            ((text.p[len] != ' ' && text.p[len] != '\t') || is_empty_line(line)))
            return line;
    }
    return text;
}

uint64_t carried_read(struct draft *d, const struct ipm_source *text, struct carried *out)
{
    uint8_t room[LIMIT_MIME_HEADER];
    const struct slice head = draft_read(d, text, 0, room, sizeof(room));

    *out = (struct carried){0};
    for (size_t at = 0; at < head.len;) {
        const struct slice line = first_line(slice_from(head, at));

        at += line.len;
        if (is_empty_line(line))
            return at;
        if (!carried_add(d, out, line))
            return 0;
    }
    return head.len == text->len ? head.len : 0;
}

struct slice carried_find(const struct carried *fields, const char *name)
{
    for (const struct carried_field *f = fields->first; f; f = f->next) {
        if (mime_name_in(f->name, name))
            return f->value;
    }
    return SLICE_NONE;
}

struct slice carried_take_name(struct slice *mailboxes, const char *address)
{
    /* Only the next part of the list is searched, because this is called for each of thousands of
     * addresses. */
    const struct slice next = slice_sub(*mailboxes, 0, MIME_LINE_MAX), wanted = slice_str(address);
    bool quoted = false;

    for (size_t i = 0, begin = 0; i + wanted.len + 1 < next.len; i++) {
        const uint8_t c = next.p[i];

        if (quoted && c == '\\') {
            i++;
        } else if (quoted || c == '"') {
            quoted = quoted != (c == '"');
        } else if (c == '<' && next.p[i + wanted.len + 1] == '>' &&
                   slice_eq_nocase(slice_sub(next, i + 1, wanted.len), wanted)) {
            *mailboxes = slice_from(*mailboxes, i + wanted.len + 2);
            return text_trim(slice_sub(next, begin, i - begin));
        } else if (strchr("()<>@,;:\\[]", c)) {
            begin = i + 1;
        }
    }
    return SLICE_NONE;
}

static bool is_written(const struct draft *d, const char *name)
{
    const struct slice wanted = slice_str(name);
    struct slice header = slice_from(buf_view(&d->text), d->header_place);

    for (; header.len > wanted.len; header = slice_from(header, first_line(header).len)) {
        if (header.p[wanted.len] == ':' && slice_starts_with_nocase(header, wanted))
            return true;
    }
    return false;
}

static void put(struct draft *d, const struct carried_field *f, bool once)
{
    if (d->text.len - d->header_place + f->value.len < LIMIT_MIME_HEADER &&
        !(once && is_written(d, f->name)))
        mime_put_field(&d->text, f->name, f->value);
}

/* Resent-From is not verified, and the site's signature would vouch for it. The other Resent fields
 * are invalid without it (RFC 5322 3.6.6). */
static bool is_unverified_resent(const struct draft *d, const char *name)
{
    const bool outermost = d->envelope && !d->depth;

    return outermost && !d->m->is_export && mime_name_in(name, "resent-*");
}

void carried_put_message_fields(struct draft *d, const struct carried *fields)
{
    unsigned count = 0;

    for (const struct carried_field *f = fields->first; f && count++ < FIELDS_MAX; f = f->next) {
        if (!mime_name_in(f->name, forbidden) && !is_unverified_resent(d, f->name))
            put(d, f, mime_name_in(f->name, single));
    }
}

void carried_put_part_fields(struct draft *d, const struct carried *fields)
{
    unsigned count = 0;

    for (const struct carried_field *f = fields->first; f && count++ < FIELDS_MAX; f = f->next) {
        if (mime_name_in(f->name, "content-*") &&
            !mime_name_in(f->name,
                          "content-transfer-encoding|content-length|" MIXER_ORIGINAL_FIELD))
            put(d, f, true);
    }
}
