/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the header of an Internet message into the heading of an interpersonal message (RFC 2156
 * 5.1.3). It notes each field that the heading cannot hold in full, so that field_list.c carries it
 * as text. */
#include "base/ascii.h"
#include "internet/mixer/address/message_id.h"
#include "internet/mixer/date.h"
#include "internet/mixer/identifier.h"
#include "internet/mixer/to_x400/inbound.h"

enum {
    IDS_MAX = 20, /* of one field: the newest */
    LANGUAGES_MAX = 16,
};

struct heading {
    struct inbound *in;
    const struct mime_entity *message;
    struct ipm_message out;
    struct buf cut; /* fields that the heading does not hold in full: "To|Subject|" */
};

static void note_cut(struct heading *h, const char *field)
{
    const char *noted = buf_cstr(&h->cut);

    if (!noted || !mime_name_in(field, noted))
        buf_printf(&h->cut, "%s|", field);
}

/* ---- people ---------------------------------------------------------------------------------- */

static struct ipm_people people(struct heading *h, const char *field)
{
    bool cut = false;
    const struct ipm_people all = inbound_people(h->in, h->message, field, &cut);

    if (cut)
        note_cut(h, field);
    return all;
}

/* Returns the first person who has an O/R name and so can be answered, or else simply the first. */
static const struct ipm_person *one_of(struct ipm_people all)
{
    for (size_t i = 0; i < all.count; i++) {
        if (slice_present(all.items[i].or_name))
            return &all.items[i];
    }
    return all.count ? all.items : NULL;
}

static bool is_same(const struct ipm_person *a, const struct ipm_person *b)
{
    return a && b && slice_eq_nocase(a->or_name, b->or_name);
}

/* Mail programs reply to From. X.400 user agents reply to the originator, which is mapped from
 * Sender and is often the robot of a list. So the authors become reply recipients (X.420 7.2.13).
 * If the message returns to the Internet, a Reply-To that only repeats the authors is left out,
 * unless the carried fields show that the mail had one. */
static struct ipm_people reply_recipients(struct heading *h)
{
    const struct ipm_people named = people(h, "Reply-To"), authors = h->out.authorizing;
    struct buf list = inbound_list();
    struct ipm_people out;

    for (size_t i = 0; named.count && i < authors.count; i++) {
        if (is_same(named.items, &authors.items[i]))
            note_cut(h, "Reply-To");
    }
    if (named.count || (authors.count == 1 && is_same(authors.items, h->out.originator)))
        return named;
    for (size_t i = 0; i < authors.count; i++) {
        if (slice_present(authors.items[i].or_name))
            buf_append(&list, &authors.items[i], sizeof(*authors.items));
    }
    out.items = inbound_items(h->in, &list, sizeof(*out.items), &out.count);
    return out;
}

static void map_people(struct heading *h)
{
    const struct ipm_people from = people(h, "From");
    const struct ipm_person *author = one_of(from);
    struct ipm_people sender = people(h, "Sender");

    /* If the author's address has no O/R name, Sender is left out of the heading, because it would
     * get the replies that are meant for the author. */
    if (author && !slice_present(author->or_name) && mime_find_mailbox(h->message, "From")) {
        sender.count = 0;
        note_cut(h, "Sender");
    }
    h->out.originator = one_of(sender.count ? sender : from);
    if (sender.count || from.count > 1)
        h->out.authorizing = from;
    if (sender.count > 1)
        note_cut(h, "Sender");
    h->out.to = people(h, "To");
    h->out.cc = people(h, "Cc");
    h->out.bcc = people(h, "Bcc");
    h->out.reply_to = reply_recipients(h);
}

/* ---- identifiers ----------------------------------------------------------------------------- */

struct ipm_id inbound_made_id(struct inbound *in)
{
    const struct slice seed = slice_make(in->mail->digest, MIXER_DIGEST);
    struct ipm_id id = {0};
    const char *text;

    if (inbound_ok(in, mixer_derive_message_id(in->m, seed, in->made_ids++, &text)))
        inbound_ok(in, mixer_id_to_x400(in->m, slice_str(text), &id));
    return id;
}

static struct ipm_id map_id(struct heading *h, const char *field, struct slice text)
{
    struct ipm_id id = {0};

    if (inbound_ok(h->in, mixer_id_to_x400(h->in->m, text, &id)) &&
        message_id_is_hashed(slice_str(id.local)))
        note_cut(h, field);
    return id;
}

/* Returns the one identifier in a field, or absent if it has none or several. Some programs leave
 * out the brackets. */
static struct slice only_id(const char *value)
{
    struct slice rest = slice_str(value);
    const struct slice first = mime_next_id(&rest);

    if (value && *value && !strpbrk(value, "<> \t"))
        return slice_str(value);
    return slice_present(mime_next_id(&rest)) ? SLICE_NONE : first;
}

/* Maps the identifiers in all fields with these names, without duplicates. */
static struct ipm_ids map_ids(struct heading *h, const char *fields)
{
    struct slice newest[IDS_MAX];
    struct buf list = inbound_list();
    struct ipm_ids ids;
    size_t count = 0;

    for (const struct mime_header_field *f = NULL; (f = mime_find_next(h->message, fields, f));) {
        for (struct slice rest = slice_str(f->raw), id; slice_present(id = mime_next_id(&rest));) {
            bool known = false;

            for (size_t i = 0; i < count && i < IDS_MAX; i++)
                known |= slice_eq(newest[i], id);
            if (!known)
                newest[count++ % IDS_MAX] = id;
        }
    }
    if (count > IDS_MAX)
        note_cut(h, fields);
    for (size_t i = count > IDS_MAX ? count - IDS_MAX : 0; i < count; i++) {
        const struct ipm_id id = map_id(h, fields, newest[i % IDS_MAX]);

        buf_append(&list, &id, sizeof(id));
    }
    ids.items = inbound_items(h->in, &list, sizeof(*ids.items), &ids.count);
    return ids;
}

static void map_identifiers(struct heading *h)
{
    const struct slice own = only_id(mime_find_raw(h->message, "Message-ID"));
    const struct slice answered = only_id(mime_find_raw(h->message, "In-Reply-To"));

    h->out.this_ipm = own.len ? map_id(h, "Message-ID", own) : inbound_made_id(h->in);
    if (answered.len)
        h->out.in_reply_to = map_id(h, "In-Reply-To", answered);
    h->out.related = map_ids(h, answered.len ? "References" : "References|In-Reply-To");
    h->out.obsoletes = map_ids(h, "Supersedes|Obsoletes");
    if (own.len && h->message == h->in->mail->message) {
        const char *field = mime_find(h->message, "References") ? "References" : "In-Reply-To";

        inbound_ok(h->in, mixer_note_tag(h->in->m, own));
        inbound_ok(h->in,
                   mixer_note_thread(h->in->m, own, slice_str(mime_find_raw(h->message, field))));
    }
}

/* ---- the others ------------------------------------------------------------------------------ */

static void map_subject(struct heading *h)
{
    const char *subject = mime_find_text(h->message, "Subject");
    struct slice rest = slice_str(subject);

    h->out.subject = rest.len ? subject : NULL;
    for (size_t i = 0; i < IPM_EXTENDED_SUBJECT_MAX && rest.len; i++)
        (void)utf8_next(&rest);
    if (rest.len || (subject && strstr(subject, "=?"))) /* which would pass for an encoded word */
        note_cut(h, "Subject");
}

static const char *map_time(struct heading *h, const char *field)
{
    const char *date = mime_find_raw(h->message, field);
    const char *time = inbound_utctime(h->in, date);

    if (!time || !mixer_date_is_certain(slice_str(date)))
        note_cut(h, field);
    return time;
}

/* Date is carried as text unless the trace holds it exactly. The trace has only the Date of the
 * outermost message, and only if that is near the time of arrival. */
static void map_date(struct heading *h)
{
    const struct slice date = slice_str(mime_find_raw(h->message, "Date"));
    struct mixer_time time;

    if (h->message != h->in->mail->message || !mixer_date_is_certain(date) ||
        !mixer_date_read(date, &time) || time.ms != mixer_mail_time(h->in->m, h->message).ms)
        note_cut(h, "Date");
}

static enum ipm_importance importance(const struct mime_entity *message)
{
    static const enum ipm_importance by_digit[] = {IPM_IMPORTANCE_HIGH, IPM_IMPORTANCE_HIGH,
                                                   IPM_IMPORTANCE_NORMAL, IPM_IMPORTANCE_LOW,
                                                   IPM_IMPORTANCE_LOW};
    const int digit = mime_find_word(message, "X-Priority", "1|2|3|4|5");
    int word = mime_find_word(message, "Importance", "low|normal|high");

    if (word < 0 && digit >= 0)
        return by_digit[digit];
    if (word < 0)
        word = mime_find_word(message, "X-MSMail-Priority", "low|normal|high");
    return word < 0 ? IPM_IMPORTANCE_NORMAL : (enum ipm_importance)word;
}

/* Any keyword but "no" means that no person has sent it (RFC 3834 5). */
static enum ipm_auto_submitted auto_submitted(const struct mime_entity *message)
{
    static const char field[] = "Auto-Submitted|Autosubmitted";

    if (!mime_find(message, field))
        return IPM_AUTO_UNSTATED;
    if (mime_find_word(message, field, "no|not-auto-submitted") >= 0)
        return IPM_AUTO_NO;
    return mime_find_word(message, field, "auto-replied") == 0 ? IPM_AUTO_REPLIED
                                                               : IPM_AUTO_GENERATED;
}

static void map_languages(struct heading *h)
{
    static const char between[] = ", \t";
    struct ipm_strings *out = &h->out.extensions.languages;
    const char *rest = mime_find_raw(h->message, "Content-Language");
    struct buf list = inbound_list();
    bool cut = false;

    for (size_t n = 0; rest && *rest && *rest != '(' && n < LANGUAGES_MAX; n++) {
        const size_t len = strcspn(rest, between);

        if (len >= 2 && ascii_is_alpha((uint8_t)rest[0]) && ascii_is_alpha((uint8_t)rest[1]) &&
            (len == 2 || rest[2] == '-')) {
            const char *language = inbound_keep(h->in, rest, 2);

            buf_append(&list, &language, sizeof(language));
        }
        cut |= len != 2;
        rest += len + strspn(rest + len, between);
    }
    if (cut || (rest && *rest))
        note_cut(h, "Content-Language");
    out->items = inbound_items(h->in, &list, sizeof(*out->items), &out->count);
}

/* ---- what cannot be read --------------------------------------------------------------------- */

/* Does the value hold anything besides well-formed identifiers, such as ones without their
 * brackets? */
static bool has_more_than_ids(const char *value)
{
    struct slice rest = slice_str(value), id;
    size_t unread = 0;

    for (const char *c = value; *c; c++)
        unread += !strchr("<>, \t", *c);
    while (slice_present(id = mime_next_id(&rest))) {
        for (size_t i = 0; i < id.len; i++)
            unread -= !strchr("<>, \t", id.p[i]);
    }
    return unread > 0;
}

/* Notes the fields that are repeated or cannot be understood. They are carried as text, so that
 * people can still read them. */
static void note_unread(struct heading *h)
{
    static const char *const single[] = {"Subject", "Date", "Message-ID", "Importance",
                                         "Sensitivity"};
    static const char *const words[][2] = {
        {"Importance", "low|normal|high"},
        {"Sensitivity", "normal|personal|private|company-confidential"},
        {"Priority", "normal|non-urgent|urgent"},
    };
    static const char ids[] = "Message-ID|In-Reply-To|References|Supersedes|Obsoletes";
    const struct mime_entity *message = h->message;

    for (size_t i = 0; i < sizeof(single) / sizeof(*single); i++) {
        if (mime_find_next(message, single[i], mime_find(message, single[i])))
            note_cut(h, single[i]);
    }
    for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++) {
        if (mime_find_word(message, words[i][0], words[i][1]) < 0)
            note_cut(h, words[i][0]);
    }
    for (const struct mime_header_field *f = NULL; (f = mime_find_next(message, ids, f));) {
        const bool is_bare_id =
            mime_name_in(f->name, "Message-ID|In-Reply-To") && !strpbrk(f->raw, "<> \t");

        if (!is_bare_id && has_more_than_ids(f->raw))
            note_cut(h, f->name);
    }
}

struct ipm_message inbound_heading(struct inbound *in, const struct mime_entity *message)
{
    struct heading h = {.in = in, .message = message, .cut = inbound_list()};
    const char *cut;

    map_people(&h);
    map_identifiers(&h);
    map_subject(&h);
    map_languages(&h);
    note_unread(&h);
    h.out.expiry_time = map_time(&h, "Expires|Expiry-Date");
    h.out.reply_time = map_time(&h, "Reply-By");
    h.out.importance = importance(message);
    h.out.sensitivity = (enum ipm_sensitivity)(
        mime_find_word(message, "Sensitivity", "personal|private|company-confidential") + 1);
    h.out.auto_forwarded = mime_find_word(message, "Autoforwarded", "true") == 0;
    h.out.extensions.auto_submitted = auto_submitted(message);
    h.out.extensions.incomplete_copy = mime_find(message, "Incomplete-Copy") != NULL;
    map_date(&h);
    cut = buf_cstr(&h.cut);
    if (inbound_ok(in, h.cut.error))
        h.out.extensions.fields = inbound_heading_fields(in, message, cut);
    buf_free(&h.cut);
    return h.out;
}
