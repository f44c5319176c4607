/* SPDX-License-Identifier: Apache-2.0 */
/* Printing a content for people. */
#include "ipm/open/ats.h"
#include "ipm/open/part.h"
#include "ipm/show/doubtful_strings.h"
#include "ipm/show/extract.h"
#include "ipm/show/identifier.h"
#include "ipm/show/internet_mail.h"

#include "base/ascii.h"
#include "base/limits.h"
#include "ipm/show/show.h"
#include "ipm/types/military.h"
#include "mts/time.h"
#include "oraddr/readable.h"
#include "text/encoded_word.h"

#include <inttypes.h>

enum { STEP = 4, LABEL_WIDTH = 14, OID_TEXT = 256 };

struct show {
    struct arena *arena;
    unsigned what; /* IPM_SHOW_* */
    int64_t now_ms;
    size_t text_max; /* octets of out, beyond which texts are left out */
    unsigned indent;
    unsigned depth;
    const char *above;          /* what the numbers of its parts begin with: "", "2." */
    const char *subject;        /* of the heading that is being shown */
    struct ipm_mailboxes names; /* of the mail field that has the people who are being shown */
    struct ats ats;             /* of the message that is being shown */
    struct buf *out;
};

static void show_content(struct show *s, const struct ipm_opened *content);

static void label(struct show *s, const char *name)
{
    buf_printf(s->out, "%*s%-*s ", (int)s->indent, "", LABEL_WIDTH - 1, name);
}

static void put_text(struct show *s, struct slice utf8)
{
    utf8_put_safe(utf8, s->indent + LABEL_WIDTH, s->out);
}

/* ---- names ---------------------------------------------------------------------------------- */

static void put_address(struct show *s, const struct or_address *address)
{
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    if (!(s->what & IPM_SHOW_INTERNET) || or_address_print(address, OR_TEXT_B, &text) ||
        !or_text_internet(buf_view(&text), s->out))
        or_address_for_people(address, s->out);
    buf_free(&text);
}

static void put_descriptor(struct show *s, const struct ipm_or_descriptor *d)
{
    bool named = slice_present(d->free_form_name);

    if (named)
        put_text(s, ipm_exact_name(d, &s->names, s->arena));
    if (d->formal_name) {
        buf_text(s->out, named ? " <" : "");
        put_address(s, &d->formal_name->address);
        buf_text(s->out, named ? ">" : "");
        if (slice_present(d->formal_name->directory_name))
            buf_text(s->out, " (with a directory name)");
    }
    if (slice_present(d->telephone_number)) {
        buf_text(s->out, ", tel. ");
        put_text(s, d->telephone_number);
    }
}

static void show_descriptor(struct show *s, const char *name, const struct ipm_or_descriptor *d)
{
    if (!d)
        return;
    label(s, name);
    put_descriptor(s, d);
    buf_u8(s->out, '\n');
}

static void show_descriptors(struct show *s, const char *name, const struct ber_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        show_descriptor(s, name, BER_ITEM(*list, struct ipm_or_descriptor, i));
}

static void show_recipients(struct show *s, const char *name, const struct ber_list *list)
{
    static const char *const requests[] = {"receipt", "non-receipt", "return of the message"};

    BER_FOR(const struct ipm_recipient_specifier, r, *list) {
        label(s, name);
        put_descriptor(s, &r->recipient);
        for (unsigned bit = 0; bit < 3; bit++)
            if (ber_bit(&r->notification_requests, bit))
                buf_printf(s->out, " [%s asked for]", requests[bit]);
        if (r->reply_requested)
            buf_text(s->out, " [reply asked for]");
        buf_u8(s->out, '\n');
    }
}

static void show_id(struct show *s, const char *name, const struct ipm_identifier *id)
{
    label(s, name);
    ipm_show_identifier(id, s->indent + LABEL_WIDTH, s->out);
    buf_u8(s->out, '\n');
}

static void show_ids(struct show *s, const char *name, const struct ber_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        show_id(s, name, BER_ITEM(*list, struct ipm_identifier, i));
}

/* The century that the MTA gives to the same year in an envelope. */
static void put_century(struct show *s, struct slice utctime)
{
    char midsummer[] = "YY0701000000Z", iso[24];
    int64_t ms;

    memcpy(midsummer, utctime.p, 2);
    if (mts_utctime_parse(slice_str(midsummer), s->now_ms, &ms))
        return;
    mts_time_print_iso(ms, iso);
    buf_append(s->out, iso, 2);
}

/* "YYMMDDhhmm[ss]zone", or with four digits of the year: in its own zone, with separators. */
static void put_time(struct show *s, struct slice t, bool utctime)
{
    static const char before[] = "-- :: "; /* month, day, hour, minute, second */
    const size_t year = utctime && !mts_utctime_has_century(t) ? 2 : 4;
    size_t digits = 0;
    int64_t ms;

    while (digits < t.len && ascii_is_digit(t.p[digits]))
        digits++;
    if (digits < year + 6 || (utctime && mts_utctime_parse(t, s->now_ms, &ms))) {
        put_text(s, t);
        return;
    }
    if (year == 2)
        put_century(s, t);
    put_text(s, slice_sub(t, 0, year));
    for (size_t at = year; at < digits; at += 2) {
        buf_u8(s->out, (uint8_t)before[at < year + 10 ? (at - year) / 2 : 5]);
        put_text(s, slice_sub(t, at, digits - at < 2 ? 1 : 2));
    }
    put_text(s, slice_from(t, digits));
}

static void show_time(struct show *s, const char *name, struct slice time)
{
    if (!slice_present(time))
        return;
    label(s, name);
    put_time(s, time, true);
    buf_u8(s->out, '\n');
}

static void show_text(struct show *s, const char *name, struct slice utf8)
{
    if (!slice_present(utf8))
        return;
    label(s, name);
    put_text(s, utf8);
    buf_u8(s->out, '\n');
}

/* ---- heading -------------------------------------------------------------------------------- */

static bool is_subject(const struct show *s, struct slice field)
{
    const struct slice name = SLICE_LIT("Subject: ");

    return slice_starts_with_nocase(field, name) &&
           slice_eq(slice_from(field, name.len), slice_str(s->subject));
}

/* Names beyond T.61 are only there, as encoded words. What is in doubt stays as it came, and so
 * does a subject that would only be repeated: it is there for the sake of its octets. */
static void show_field(struct show *s, const char *name, struct slice field)
{
    const char *raw = slice_find(field, SLICE_LIT("=?")) ? ipm_string(field, s->arena) : NULL;
    struct buf text;

    buf_init(&text, 3 * field.len + 1);
    if (raw && !encoded_words_decode(raw, NULL, &text) && !text.error && text.len &&
        !memchr(text.p, '\n', text.len) && !is_subject(s, buf_view(&text)))
        field = buf_view(&text);
    show_text(s, name, field);
    buf_free(&text);
}

/* False: it is malformed. */
static bool show_strings(struct show *s, const char *name, const struct ber_type *type,
                         struct slice value)
{
    struct ber_list strings;

    if (!value.len || ber_decode(type, value, s->arena, &strings, NULL, NULL))
        return false;
    for (size_t i = 0; i < strings.count; i++)
        show_field(s, i ? "" : name, *BER_ITEM(strings, struct slice, i));
    return true;
}

static bool is_of_ats(struct slice type)
{
    return slice_eq(type, ipm_oid_authorization_time) ||
           slice_eq(type, ipm_oid_originators_reference) ||
           slice_eq(type, ipm_oid_precedence_policy);
}

static void show_ats(struct show *s)
{
    const struct ats_priority_row *row = &ats_priorities[s->ats.priority];

    label(s, "ATS priority:");
    buf_printf(s->out, "%s (%s)%s\n", row->indicator, row->meaning,
               s->ats.is_extended ? ", in the extended heading" : "");
    show_text(s, "Filing time:", slice_str(s->ats.filing_time));
    if (s->ats.optional_data.len)
        show_text(s, "Optional:", s->ats.optional_data);
}

static void show_extensions(struct show *s, const struct ber_list *list)
{
    BER_FOR(const struct ipm_extension, e, *list) {
        const struct ipm_extension_info *info = ipm_extension_find(e->type);
        const struct military_field *military = military_field_find(e->type);
        const struct slice words = military_field_text(military, e->value, s->now_ms, s->arena);
        char oid[OID_TEXT];

        if (military && slice_present(words)) {
            show_text(s, military->label, words);
            continue;
        }
        if (slice_eq(e->type, ipm_oid_extended_subject))
            continue; /* shown as the subject */
        if (slice_eq(e->type, ipm_oid_security_label) || slice_eq(e->type, ipm_oid_military_labels))
            continue; /* shown first */
        if (s->ats.priority && is_of_ats(e->type))
            continue;
        if (slice_eq(e->type, ipm_oid_languages) &&
            show_strings(s, "Language:", &ipm_type_languages, e->value))
            continue;
        if (slice_eq(e->type, ipm_oid_field_list) &&
            show_strings(s, "Mail fields:", &ipm_type_field_list, e->value))
            continue;
        label(s, "Extension:");
        if (info)
            buf_text(s->out, info->name);
        else if (ber_oid_print(e->type, oid, sizeof(oid)) > 0)
            buf_text(s->out, oid);
        else
            buf_text(s->out, "(unreadable identifier)");
        buf_u8(s->out, '\n');
    }
}

static void show_choices(struct show *s, const struct ipm_heading *h)
{
    static const char *const sensitivities[] = {"", "personal", "private", "company-confidential"};

    if (h->importance != IPM_IMPORTANCE_NORMAL)
        show_text(s, "Importance:",
                  slice_str(h->importance == IPM_IMPORTANCE_LOW    ? "low"
                            : h->importance == IPM_IMPORTANCE_HIGH ? "high"
                                                                   : "unknown value"));
    if (h->sensitivity.present)
        show_text(s, "Sensitivity:",
                  slice_str(h->sensitivity.value >= 1 && h->sensitivity.value <= 3
                                ? sensitivities[h->sensitivity.value]
                                : "unknown value"));
    if (h->auto_forwarded)
        show_text(s, "Forwarded:", SLICE_LIT("automatically"));
}

static void take_names(struct show *s, const struct ipm_opened *content, const char *field)
{
    s->names = ipm_mailboxes(ipm_mail_field(content, field), s->arena);
}

/* Of mail with a Sender, that is the originator, and From the authorizing users (RFC 2156 5.1.3).
 */
static void show_origin(struct show *s, const struct ipm_opened *content)
{
    const struct ipm_heading *h = content->heading;
    const bool has_authors = h->authorizing_users.count > 0;
    const bool as_mail = has_authors && s->what & IPM_SHOW_AS_MAIL && ipm_was_mail(content);

    if (as_mail) {
        take_names(s, content, "From");
        show_descriptors(s, "From:", &h->authorizing_users);
    }
    take_names(s, content, has_authors && ipm_mail_field(content, "Sender") ? "Sender" : "From");
    show_descriptor(s, as_mail ? "Sender:" : "From:", h->originator);
    if (!as_mail) {
        take_names(s, content, "From");
        show_descriptors(s, "Authorized by:", &h->authorizing_users);
    }
}

static void show_heading_doubts(struct show *s, const struct ipm_heading *h)
{
    struct buf doubts;

    buf_init(&doubts, LIMIT_ENVELOPE);
    ipm_put_heading_doubts(h, &doubts);
    if (doubts.len)
        show_text(s, "Warning:", SLICE_LIT("the subject or a name cannot be read for certain"));
    buf_free(&doubts);
}

static void show_edi(struct show *s, const struct edim_opened *edi)
{
    for (size_t i = 0; i < edi->fact_count; i++)
        show_text(s, edi->facts[i].label, slice_str(edi->facts[i].text));
    show_text(s, "Warning:", slice_str(s->what & IPM_SHOW_TEXT ? edi->refusal : NULL));
}

static void show_heading(struct show *s, const struct ipm_opened *content)
{
    const struct ipm_heading *h = content->heading;

    if (content->marking.rank && (s->depth || !(s->what & IPM_SHOW_BELOW_MARKING)))
        show_text(s, "Label:", slice_str(content->marking.words));
    show_text(s, "Sender marks:", ipm_mail_marking(content));
    show_id(s, "Message:", &h->this_ipm);
    show_origin(s, content);
    take_names(s, content, "To");
    show_recipients(s, "To:", &h->primary_recipients);
    take_names(s, content, "Cc");
    show_recipients(s, "Cc:", &h->copy_recipients);
    take_names(s, content, "Bcc");
    show_recipients(s, "Bcc:", &h->blind_copy_recipients);
    take_names(s, content, ipm_mail_field(content, "Reply-To") ? "Reply-To" : "From");
    show_descriptors(s, "Reply to:", &h->reply_recipients);
    s->names = (struct ipm_mailboxes){0};
    s->subject = content->subject;
    if (h->replied_to_ipm)
        show_id(s, "In reply to:", h->replied_to_ipm);
    show_ids(s, "Obsoletes:", &h->obsoleted_ipms);
    show_ids(s, "Related to:", &h->related_ipms);
    show_text(s, "Subject:", slice_str(content->subject));
    if (s->ats.priority)
        show_ats(s);
    if (content->edi)
        show_edi(s, content->edi);
    show_time(s, "Expires:", h->expiry_time);
    show_time(s, "Reply by:", h->reply_time);
    show_choices(s, h);
    show_extensions(s, &h->extensions);
    show_heading_doubts(s, h);
}

/* ---- body ----------------------------------------------------------------------------------- */

static void put_name_doubts(struct show *s, const struct ipm_opened_part *part)
{
    struct buf doubts;

    buf_init(&doubts, LIMIT_ENVELOPE);
    ipm_put_name_doubts(part, s->arena, &doubts);
    if (doubts.len)
        buf_text(s->out, " (its name or description cannot be read for certain)");
    buf_free(&doubts);
}

/* "[2] file-transfer "plan.doc", 1234 octets, changed 2026-11-22 17:01Z" */
static void show_part_line(struct show *s, const struct ipm_opened_part *opened, size_t number,
                           struct slice name, const char *note)
{
    const struct ipm_part *part = &opened->about;
    const char *warning = ipm_warning(opened, s->arena);
    const struct mts_marking marking = ipm_part_marking(opened);
    struct ipm_source octets = opened->data;

    (void)ipm_extract(opened, IPM_EXTRACT_USUAL, s->arena, &octets); /* only for its length */
    buf_printf(s->out, "%*s[%s%zu] %s", (int)s->indent, "", s->above, number, part->type);
    if (slice_present(name)) {
        buf_text(s->out, " \"");
        put_text(s, name);
        buf_u8(s->out, '"');
    }
    if (part->kind != IPM_PART_TEXT)
        buf_printf(s->out, ", %" PRIu64 " octets", octets.len);
    if (ipm_file_charset(opened).len)
        buf_printf(s->out, " in %.*s", SLICE_ARG(ipm_file_charset(opened)));
    if (part->size >= 0 && (uint64_t)part->size != octets.len)
        buf_printf(s->out, " (stated: %" PRId64 ")", part->size);
    if (slice_present(part->modified)) {
        buf_text(s->out, ", changed ");
        put_time(s, part->modified, false);
    }
    if (slice_present(part->application)) {
        buf_text(s->out, ", of ");
        put_text(s, part->application);
    }
    if (warning)
        buf_printf(s->out, " (%s)", warning);
    if (note)
        buf_printf(s->out, " (%s)", note);
    put_name_doubts(s, opened);
    buf_u8(s->out, '\n');
    if (marking.rank)
        show_text(s, "Label:", slice_str(marking.words));
}

/* Returns why it cannot be shown, or NULL. */
static const char *open_nested(struct show *s, const struct ipm_source *content,
                               struct ipm_opened *out)
{
    if (s->depth >= IPM_NESTING_MAX)
        return "nested too deep";
    return ipm_open(content, s->arena, out) ? "cannot be read" : NULL;
}

static void show_nested(struct show *s, const struct ipm_opened *nested, const char *problem,
                        const char *above)
{
    struct show inner = *s;

    inner.indent += STEP;
    inner.depth++;
    inner.above = above;
    if (problem || !above)
        buf_printf(s->out, "%*s(%s)\n", (int)inner.indent, "", problem ? problem : "too long");
    else
        show_content(&inner, nested);
}

static void show_forwarded(struct show *s, const struct ipm_opened_part *part, size_t number)
{
    struct ipm_opened nested = {0};
    const char *problem = open_nested(s, &part->data, &nested);

    show_part_line(s, part, number,
                   problem ? SLICE_NONE : ipm_mail_text(&nested, IPM_FORWARDED_AS_FIELD, s->arena),
                   NULL);
    show_nested(s, &nested, problem, arena_printf(s->arena, "%s%zu.", s->above, number));
}

static void show_part(struct show *s, const struct ipm_opened *content, size_t number)
{
    const struct ipm_opened_part *part = &content->parts[number - 1];
    const enum ipm_part_kind kind = part->about.kind;
    struct ipm_view view = {*part, ipm_has_text(part), NULL};

    if (kind == IPM_PART_MESSAGE || kind == IPM_PART_NOTIFICATION) {
        show_forwarded(s, part, number);
        return;
    }
    if (s->what & IPM_SHOW_AS_MAIL && s->what & IPM_SHOW_TEXT)
        view = ipm_view_part(content, number - 1, s->arena);
    if (number == 1 && s->ats.header_len && s->what & IPM_SHOW_HEADINGS)
        buf_fail(s->out, ats_text(content, &s->ats, s->arena, &view.part.data));
    show_part_line(s, part, number, part->about.name, view.note);
    if (view.has_text && s->what & IPM_SHOW_TEXT) {
        struct slice text;

        if (s->out->len + view.part.data.len > s->text_max ||
            ipm_readable_text(&view.part, SIZE_MAX, s->arena, &text))
            text = SLICE_LIT("(too long to be shown)");
        buf_printf(s->out, "%*s", (int)s->indent, "");
        utf8_put_safe(text, s->indent, s->out);
        buf_text(s->out, "\n");
    }
}

/* ---- notification --------------------------------------------------------------------------- */

static void show_non_receipt(struct show *s, const struct ipm_opened *content)
{
    const struct ipm_non_receipt *n = &content->ipn->choice.non_receipt;
    static const char *const discards[] = {"expired", "obsoleted",
                                           "the recipient is no longer a user", "deleted"};
    struct ipm_opened returned = {0};

    show_text(s, "Kind:", SLICE_LIT("non-receipt notification"));
    show_text(s, "Reason:",
              slice_str(n->reason == 0   ? "the message was discarded"
                        : n->reason == 1 ? "the message was forwarded automatically"
                                         : "unknown value"));
    if (n->discard_reason.present)
        show_text(s, "Discarded:",
                  slice_str(n->discard_reason.value >= 0 && n->discard_reason.value <= 3
                                ? discards[n->discard_reason.value]
                                : "unknown value"));
    show_text(s, "Comment:", n->auto_forward_comment);
    if (!content->returned.len)
        return;
    show_text(s, "Returned:", SLICE_LIT("the message"));
    show_nested(s, &returned, open_nested(s, &content->returned, &returned), s->above);
}

static void show_notification(struct show *s, const struct ipm_opened *content)
{
    const struct ipm_ipn *ipn = content->ipn;

    show_id(s, "About:", &ipn->subject_ipm);
    show_descriptor(s, "From:", ipn->originator);
    show_descriptor(s, "Meant for:", ipn->intended_recipient);
    if (content->edi) {
        show_edi(s, content->edi);
    } else if (ipn->choice.which == IPM_NOTIFY_NON_RECEIPT) {
        show_non_receipt(s, content);
    } else if (ipn->choice.which == IPM_NOTIFY_RECEIPT) {
        show_text(s, "Kind:", SLICE_LIT("receipt notification"));
        show_time(s, "Received:", ipn->choice.receipt.receipt_time);
        if (ipn->choice.receipt.acknowledgment_mode == 1)
            show_text(s, "Sent:", SLICE_LIT("automatically"));
        show_text(s, "Information:", ipn->choice.receipt.suppl_receipt_info);
    } else {
        show_text(s, "Kind:", SLICE_LIT("other notification"));
        show_extensions(s, &ipn->choice.other);
    }
    show_extensions(s, &ipn->notification_extensions);
}

/* ---- content -------------------------------------------------------------------------------- */

static void show_content(struct show *s, const struct ipm_opened *content)
{
    (void)ats_read(content, s->arena, &s->ats); /* If that fails, the header shows in the text. */
    if (content->is_signed)
        show_text(s, "Signature:", SLICE_LIT("not checked"));
    if (content->ipn) {
        show_notification(s, content);
        return;
    }
    if (s->what & IPM_SHOW_HEADINGS)
        show_heading(s, content);
    for (size_t i = 0; i < content->part_count; i++) {
        if (i > 0 || s->what & IPM_SHOW_HEADINGS)
            buf_u8(s->out, '\n');
        show_part(s, content, i + 1);
    }
}

int ipm_show_source(const struct ipm_source *content, unsigned what, size_t text_max,
                    int64_t now_ms, struct buf *out)
{
    struct ipm_opened opened;
    struct arena arena;
    struct show s = {.arena = &arena,
                     .what = what,
                     .now_ms = now_ms,
                     .text_max = text_max,
                     .above = "",
                     .out = out};
    int error;

    /* texts may grow threefold */
    arena_init(&arena, LIMIT_ENVELOPE_ARENA +
                           (content->len < text_max ? (size_t)content->len : text_max) * 4);
    error = ipm_open_for_reader(content, &arena, &opened);
    if (!error)
        show_content(&s, &opened);
    arena_free(&arena);
    return error ? error : out->error;
}

int ipm_show(struct slice content, unsigned what, int64_t now_ms, struct buf *out)
{
    const struct ipm_source source = ipm_source_of(&content);

    return ipm_show_source(&source, what, SIZE_MAX, now_ms, out);
}
