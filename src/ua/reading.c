/* SPDX-License-Identifier: Apache-2.0 */
/* Describes a content as JSON for the web interface's view of a message: people, subject, texts,
 * attachments and forwarded messages. Only as much is included as a page can show. The file also
 * finds a body part by its number, for a download. */
#include "ua/reading.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/limits.h"
#include "ipm/show/extract.h"
#include "ipm/show/internet_mail.h"
#include "ipm/show/show.h"
#include "ipm/types/military.h"
#include "text/spelling.h"
#include "text/transfer.h"
#include "ua/ats.h"
#include "ua/envelope_json.h"
#include "ua/json_text.h"
#include "ua/reply_check.h"

#include <stdlib.h>

/* What one page can usefully show. The rest is in the downloads. */
enum { TEXT_SHOWN = 256 * 1024, FIELDS_SHOWN = 16 * 1024, ROWS_SHOWN = 2000, NESTING_SHOWN = 8 };

struct reader {
    struct arena arena;
    size_t text_left, rows_left; /* a row is a person or a body part */
    int64_t now_ms;
    unsigned depth;
    struct ipm_mailboxes names; /* those in the mail header field (To, Cc...) now being read */
    bool shortened;
};

static json_t *content_json(struct reader *r, struct slice content, const char *path);

/* Opens a content. If only its beginning can be read, *content is replaced by that part. */
static int open_readable(struct slice *content, struct arena *arena, struct ipm_opened *out)
{
    struct slice salvaged = SLICE_NONE;
    struct buf made;
    int error = ipm_open_slice(*content, arena, out);

    if (!error)
        return X4_OK;
    buf_init(&made, content->len + BUF_MIN);
    if (ipm_salvage(*content, &made) == X4_OK)
        salvaged = arena_adopt(arena, &made);
    buf_free(&made);
    if (!slice_present(salvaged) || ipm_open_slice(salvaged, arena, out))
        return error;
    if (out->edi && !out->part_count) /* The body may merely be too long for this reader. */
        out->edi->refusal = NULL;
    *content = salvaged;
    return X4_OK;
}

static bool take_row(struct reader *r)
{
    if (r->rows_left == 0) {
        r->shortened = true;
        return false;
    }
    r->rows_left--;
    return true;
}

static json_t *text_json(struct reader *r, struct slice text)
{
    const struct slice shown = slice_sub(text, 0, r->text_left);

    r->text_left -= shown.len;
    r->shortened |= shown.len < text.len;
    return ua_text(shown);
}

/* ---- heading --------------------------------------------------------------------------------- */

static void take_names(struct reader *r, const struct ipm_opened *c, const char *field)
{
    r->names = ipm_mailboxes(ipm_mail_field(c, field), &r->arena);
}

static json_t *person_json(struct reader *r, const struct ipm_or_descriptor *d)
{
    if (!d)
        return NULL;
    return json_pack(
        "{s:o*, s:o*}", "address", ua_address(d->formal_name), "name",
        ua_text(slice_sub(ipm_exact_name(d, &r->names, &r->arena), 0, LIMIT_ORADDR_TEXT)));
}

static json_t *recipients_json(struct reader *r, struct ber_list list)
{
    json_t *out = json_array();

    for (size_t i = 0; i < list.count && take_row(r); i++)
        json_array_append_new(
            out, person_json(r, &BER_ITEM(list, struct ipm_recipient_specifier, i)->recipient));
    return out;
}

static json_t *people_json(struct reader *r, struct ber_list list)
{
    json_t *out = json_array();

    for (size_t i = 0; i < list.count && take_row(r); i++)
        json_array_append_new(out, person_json(r, BER_ITEM(list, struct ipm_or_descriptor, i)));
    return out;
}

static json_t *subject_json(const struct ipm_opened *c)
{
    if (c->heading)
        return ua_text(slice_sub(slice_str(c->subject), 0, LIMIT_ORADDR_TEXT));
    switch (c->ipn->choice.which) {
    case IPM_NOTIFY_RECEIPT: return json_string("Receipt notification");
    case IPM_NOTIFY_NON_RECEIPT: return json_string("Non-receipt notification");
    default: return json_string("Notification");
    }
}

/* Returns the fields of the heading as x400ctl prints them, as many as fit. */
static json_t *fields_json(const struct reader *r, struct slice content)
{
    struct buf text;

    buf_init(&text, FIELDS_SHOWN);
    (void)ipm_show(content, IPM_SHOW_HEADINGS | IPM_SHOW_AS_MAIL, r->now_ms, &text);
    return ua_text_from_buf(&text);
}

/* Returns the original octets of the subject in base64, so that a reply can repeat them. Returns
 * NULL if we would write the same octets for its text anyway. */
static json_t *subject_octets_json(struct slice subject)
{
    uint8_t digits[(IPM_SUBJECT_MAX + 2) / 3 * 4];
    struct buf text, spelt;
    bool same;

    if (!subject.len || subject.len > IPM_SUBJECT_MAX)
        return NULL;
    buf_init(&text, IPM_SUBJECT_MAX * UTF8_MAX);
    buf_init(&spelt, IPM_SUBJECT_MAX);
    charset_to_utf8(subject, CHARSET_T61, &text);
    (void)spelling_write(buf_view(&text), CHARSET_T61, IPM_SUBJECT_MAX, &spelt);
    same = slice_eq(buf_view(&spelt), subject);
    buf_free(&text);
    buf_free(&spelt);
    return same ? NULL : json_stringn((const char *)digits, base64_write(subject, digits));
}

/* Adds the members that only a message from the Internet has. */
static void put_mail(struct reader *r, const struct ipm_opened *c, json_t *out)
{
    const struct ua_reply_check check = ua_reply_check(c, &r->arena);
    const struct slice date = ipm_mail_text(c, "Date", &r->arena);
    const struct slice name = ipm_mail_text(c, IPM_FORWARDED_AS_FIELD, &r->arena);

    json_object_set_new(out, "mail",
                        json_pack("{s:o*, s:o*, s:s*, s:b}", "date",
                                  ua_text(slice_sub(date, 0, LIMIT_ORADDR_TEXT)), "file-name",
                                  ua_text(slice_sub(name, 0, LIMIT_ORADDR_TEXT)), "reply-problem",
                                  check.problem, "unanswerable", check.reaches_nobody));
}

static json_t *identifier_json(const struct ipm_identifier *id, struct slice subject)
{
    const bool has_user = id->user && !or_address_absent(&id->user->address);

    return json_pack("{s:o, s:o*, s:o*}", "local",
                     ua_text(slice_sub(id->user_relative_identifier, 0, LIMIT_ORADDR_TEXT)),
                     "address", has_user ? ua_address(id->user) : NULL, "subject-octets",
                     subject_octets_json(subject));
}

static void put_notification(const struct reader *r, const struct ipm_ipn *ipn, json_t *out)
{
    json_object_set_new(out, "in-reply-to", identifier_json(&ipn->subject_ipm, SLICE_NONE));
    if (ipn->choice.which == IPM_NOTIFY_RECEIPT) {
        json_object_set_new(out, "received", json_true());
        json_object_set_new(out, "received-ms",
                            ua_time(ipn->choice.receipt.receipt_time, r->now_ms));
    } else if (ipn->choice.which == IPM_NOTIFY_NON_RECEIPT) {
        const bool is_forwarded = ipn->choice.non_receipt.reason == 1; /* X.420 8.2.1 */

        json_object_set_new(out, "received", json_false());
        json_object_set_new(out, "non-receipt-reason",
                            json_string(is_forwarded ? "auto-forwarded" : "discarded"));
    }
}

static void put_heading(struct reader *r, const struct ipm_opened *c, json_t *out)
{
    const struct ipm_heading *h = c->heading;

    json_object_set_new(out, "id", identifier_json(&h->this_ipm, h->subject));
    if (h->replied_to_ipm)
        json_object_set_new(out, "in-reply-to", identifier_json(h->replied_to_ipm, SLICE_NONE));
    take_names(r, c, "From");
    json_object_set_new(out, "authorized-by", people_json(r, h->authorizing_users));
    take_names(r, c, "To");
    json_object_set_new(out, "to", recipients_json(r, h->primary_recipients));
    take_names(r, c, "Cc");
    json_object_set_new(out, "cc", recipients_json(r, h->copy_recipients));
    take_names(r, c, "Bcc");
    json_object_set_new(out, "bcc", recipients_json(r, h->blind_copy_recipients));
    take_names(r, c, ipm_mail_field(c, "Reply-To") ? "Reply-To" : "From");
    json_object_set_new(out, "reply-to", people_json(r, h->reply_recipients));
    if (ipm_was_mail(c))
        put_mail(r, c, out);
}

/* ---- body ------------------------------------------------------------------------------------ */

static bool is_forwarded(const struct ipm_opened_part *part)
{
    return part->about.kind == IPM_PART_MESSAGE || part->about.kind == IPM_PART_NOTIFICATION;
}

static json_t *part_text_json(struct reader *r, const struct ipm_view *view)
{
    const struct ipm_opened_part *part = &view->part;
    struct slice text = SLICE_NONE;

    if (!view->has_text)
        return NULL;
    (void)ipm_readable_text(part, r->text_left, &r->arena, &text); /* a failure shortens it */
    r->shortened |= text.len < part->data.len;
    return text_json(r, text);
}

static json_t *forwarded_json(struct reader *r, const struct ipm_opened_part *part,
                              const char *path)
{
    struct slice content;
    json_t *out;

    if (!is_forwarded(part) || r->depth == NESTING_SHOWN)
        return NULL;
    if (ipm_source_load(&part->data, SIZE_MAX, &r->arena, &content)) {
        r->shortened = true;
        return NULL;
    }
    r->depth++;
    out = content_json(r, content, path);
    r->depth--;
    return out;
}

static json_t *part_json(struct reader *r, const struct ipm_opened *c, size_t i, const char *above,
                         const struct ats *ats)
{
    const struct ipm_opened_part *part = &c->parts[i];
    struct ipm_view view = ipm_view_part(c, i, &r->arena);
    const char *path = arena_printf(&r->arena, "%s%s%zu", above, *above ? "." : "", i + 1);
    const char *problem = ipm_warning(part, &r->arena);
    struct ipm_verbatim download;
    json_t *out = NULL;

    if (i == 0 && ats->header_len)
        r->shortened |= ats_text(c, ats, &r->arena, &view.part.data) != X4_OK;
    if (path && ipm_extract_verbatim(part, &r->arena, &download) == X4_OK)
        out = json_pack("{s:s, s:s, s:s, s:I, s:s*, s:o*, s:s*, s:s*, s:o*}", "path", path, "type",
                        part->about.type, "name", ipm_file_name(part, i, &r->arena), "length",
                        (json_int_t)download.octets.len, "charset", download.charset, "text",
                        part_text_json(r, &view), "note", view.note, "problem", problem,
                        "forwarded", forwarded_json(r, part, path));
    json_object_set_new(out, "security-label", ua_marking(ipm_part_marking(part)));
    r->shortened |= !out;
    return out;
}

/* EDIFACT and similar data are often sent as plain text, without an IPM around them, and can then
 * be shown as they are. */
static bool is_plain_text(struct slice s)
{
    for (size_t i = 0; i < s.len; i++)
        if (s.p[i] < ' ' && s.p[i] != '\t' && s.p[i] != '\r' && s.p[i] != '\n')
            return false;
    return s.len > 0;
}

json_t *ua_edi_json(const struct edim_opened *edi)
{
    json_t *out;

    if (!edi)
        return NULL;
    out = json_pack("{s:s*}", "problem", edi->refusal);
    for (size_t i = 0; i < edi->fact_count; i++)
        json_object_set_new(out, edi->facts[i].key, ua_text(slice_str(edi->facts[i].text)));
    return out;
}

void ua_put_military(json_t *out, const struct ipm_opened *c, int64_t now_ms, struct arena *arena)
{
    json_t *all = json_object();

    for (size_t i = 0; i < c->extensions.other_count; i++) {
        const struct ipm_extension *e = &c->extensions.others[i];
        const struct military_field *field = military_field_find(e->type);

        if (field && field->key)
            json_object_set_new(all, field->key,
                                ua_text(military_field_text(field, e->value, now_ms, arena)));
    }
    if (json_object_size(all))
        json_object_set(out, "military", all);
    if (c->is_signed)
        ua_put_signature(out);
    json_decref(all);
}

static json_t *content_json(struct reader *r, struct slice content, const char *path)
{
    struct slice readable = content;
    struct ipm_opened c;
    struct ats ats;
    json_t *out, *parts;
    bool has_sender;

    if (open_readable(&readable, &r->arena, &c))
        return json_pack("{s:s, s:o*}", "kind", "other", "text",
                         is_plain_text(content) ? text_json(r, content) : NULL);
    if (readable.p != content.p)
        r->shortened = true;
    if (ats_read(&c, &r->arena, &ats) != X4_OK)
        r->shortened = true;
    parts = json_array();
    for (size_t i = 0; i < c.part_count && take_row(r); i++)
        json_array_append_new(parts, part_json(r, &c, i, path, &ats));
    has_sender = c.heading && c.heading->authorizing_users.count && ipm_mail_field(&c, "Sender");
    take_names(r, &c, has_sender ? "Sender" : "From");
    out = json_pack("{s:s, s:o*, s:o*, s:o*, s:o}", "kind", c.heading ? "message" : "notification",
                    "subject", subject_json(&c), "from",
                    person_json(r, c.heading ? c.heading->originator : c.ipn->originator), "fields",
                    r->depth == 0 || !c.heading ? fields_json(r, readable) : NULL, "parts", parts);
    if (ua_put_label(out, c.marking, &(struct ber_list){0}, &r->arena) != X4_OK)
        r->shortened = true;
    json_object_set_new(out, "senders-marking",
                        ua_text(slice_sub(ipm_mail_marking(&c), 0, MTS_MARKING_MAX)));
    json_object_set_new(out, "ats", ua_ats_json(&ats));
    json_object_set_new(out, "edi", ua_edi_json(c.edi));
    ua_put_military(out, &c, r->now_ms, &r->arena);
    if (c.heading)
        put_heading(r, &c, out);
    else
        put_notification(r, c.ipn, out);
    return out;
}

json_t *ua_reading(struct slice content, int64_t now_ms)
{
    struct reader r = {.text_left = TEXT_SHOWN, .rows_left = ROWS_SHOWN, .now_ms = now_ms};
    const struct ipm_source source = ipm_source_of(&content);
    json_t *out;

    arena_init(&r.arena, LIMIT_ENVELOPE_ARENA + content.len);
    out = content_json(&r, content, "");
    json_object_set_new(out, "security-label", ua_marking(ipm_content_marking(&source)));
    json_object_set_new(out, "shortened", json_boolean(r.shortened));
    arena_free(&r.arena);
    return out;
}

json_t *ua_subject(struct slice content)
{
    const struct ats ats = ats_peek(content);
    struct ipm_opened c;
    struct arena arena;
    json_t *out;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    out = open_readable(&content, &arena, &c) ? NULL : subject_json(&c);
    arena_free(&arena);
    out = ua_ats_title(&ats, out);
    return out ? out : json_null();
}

bool ua_is_interpersonal(struct slice content)
{
    struct ipm_opened c;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = open_readable(&content, &arena, &c);
    arena_free(&arena);
    return !error && !c.edi && !c.is_signed;
}

int ua_find_part(struct slice content, const char *path, struct arena *arena, struct ua_part *out)
{
    while (ascii_is_digit((uint8_t)*path)) {
        char *end;
        const size_t i = strtoul(path, &end, 10) - 1;
        struct ipm_opened c;
        int error = open_readable(&content, arena, &c);

        if (!error && c.ipn && c.returned.len) {
            error = ipm_source_load(&c.returned, SIZE_MAX, arena, &content);
            if (!error)
                error = open_readable(&content, arena, &c);
        }
        if (error || i >= c.part_count)
            return error ? error : X4_ENOTFOUND;
        if (!*end) {
            *out = (struct ua_part){&c.parts[i], i, c.part_count};
            return X4_OK;
        }
        if (*end != '.' || !is_forwarded(&c.parts[i]))
            break;
        error = ipm_source_load(&c.parts[i].data, SIZE_MAX, arena, &content);
        if (error)
            return error;
        path = end + 1;
    }
    return X4_ENOTFOUND;
}

bool ua_find_sibling(struct ua_part *found, const char *found_path, const char *path)
{
    const char *dot = strrchr(found_path, '.');
    const size_t parent_len = dot ? (size_t)(dot + 1 - found_path) : 0;
    size_t index;
    char *end;

    if (strncmp(path, found_path, parent_len) != 0 || !ascii_is_digit((uint8_t)path[parent_len]))
        return false;
    index = strtoul(path + parent_len, &end, 10) - 1;
    if (*end || index >= found->count)
        return false;
    found->part = found->part - found->index + index;
    found->index = index;
    return true;
}

int ua_extract(const struct ua_part *found, struct arena *arena, struct ua_download *out)
{
    *out = (struct ua_download){.name = ipm_file_name(found->part, found->index, arena)};
    if (!out->name)
        return X4_ENOMEM;
    return ipm_extract_verbatim(found->part, arena, &out->data);
}
