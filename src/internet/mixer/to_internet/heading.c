/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the heading of an interpersonal message into Internet header fields: subject,
 * identifiers and references, importance and the like (RFC 2156 5.3.4). The fields that name people
 * are in people.c. */
#include "internet/mixer/to_internet/draft.h"

#include "internet/mime/entity.h"
#include "internet/mixer/body_types.h"
#include "internet/mixer/identifier.h"
#include "internet/mixer/notice/sent.h"

enum { IDS_MAX = 100 /* of a field: the newest */, IDS_ROOM = LIMIT_MIME_HEADER / 2 };

/* A long Message-ID becomes a hash in X.400. This stores the hashes of the Message-IDs in a carried
 * field, so that they can be mapped back even if this gateway has never seen or has forgotten them.
 * The field need not be trusted, since a false Message-ID has another hash. */
static void learn_ids(struct draft *d, struct slice field)
{
    for (unsigned count = 0; field.len && count < IDS_MAX && !d->error; count++) {
        const struct slice id = mime_next_id(&field);
        struct ipm_id learnt;

        if (id.len)
            draft_ok(d, mixer_id_to_x400(d->m, id, &learnt));
    }
}

static const char *message_id(struct draft *d, const struct ipm_identifier *id)
{
    const char *text;

    return id && !d->error && draft_ok(d, mixer_id_to_internet(d->m, id, &text)) ? text : NULL;
}

static void add_id(struct draft *d, const char *id)
{
    if (id && !slice_find(buf_view(&d->value), slice_str(id)))
        buf_printf(&d->value, " %s", id);
}

static void add_ids(struct draft *d, const struct ber_list *ids)
{
    for (size_t i = ids->count > IDS_MAX ? ids->count - IDS_MAX : 0;
         i < ids->count && d->value.len < IDS_ROOM; i++)
        add_id(d, message_id(d, BER_ITEM(*ids, struct ipm_identifier, i)));
}

/* Merges further carried References fields into the first, since a message may have only one. */
static void add_further_references(struct draft *d, const struct carried *fields)
{
    unsigned count = 0;

    for (const struct carried_field *f = fields->first; f; f = f->next) {
        struct slice rest = mime_name_in(f->name, "references") && count++ ? f->value : SLICE_NONE;

        for (; rest.len && count < IDS_MAX; count++) {
            const struct slice id = mime_next_id(&rest);
            const char *text;

            if (!id.len || d->value.len + id.len >= IDS_ROOM)
                continue;
            text = arena_printf(d->m->arena, "<%.*s>", SLICE_ARG(id));
            draft_ok(d, text ? X4_OK : X4_ENOMEM);
            add_id(d, text);
        }
    }
}

/* Returns the Message-ID with which the message has entered X.400 at this gateway, or nothing. */
static struct slice arrived_as(struct draft *d)
{
    const struct mts_envelope *e = d->envelope;
    struct mixer_sent_mail sent;
    struct slice field;

    if (!draft_ok(d, mixer_find_mail(d->m, &e->identifier, &e->originator, &sent)))
        return SLICE_NONE;
    field = slice_str(sent.message_id);
    return mime_next_id(&field);
}

/* Returns the Message-ID of the message that is being converted, or NULL. */
static const char *own_id(struct draft *d, const struct ipm_identifier *id)
{
    const bool is_empty = id->user_relative_identifier.len == 0;
    struct mixer_identified message = {id, d->envelope, &d->content, .is_retry = d->is_retry};
    const char *text = NULL;

    if (!d->envelope || d->depth)
        return is_empty ? NULL : message_id(d, id);
    if (is_empty) {
        draft_ok(d, mixer_derive_message_id(d->m, d->envelope->identifier.raw, 0, &text));
        return text;
    }
    message.was_internet_mail = trace_count_conversions(&d->envelope->trace) > 0;
    if (message.was_internet_mail)
        message.arrived_as = arrived_as(d);
    return !d->error && draft_ok(d, mixer_own_id_to_internet(d->m, &message, &text)) ? text : NULL;
}

static void put_ids(struct draft *d, const struct draft_message *message)
{
    const struct ipm_heading *h = message->ipm.heading;
    struct slice references = carried_find(&message->fields, "references");
    const char *own, *answered;

    learn_ids(d, carried_find(&message->fields, "message-id"));
    learn_ids(d, carried_find(&message->fields, "in-reply-to"));
    learn_ids(d, references);
    own = own_id(d, &h->this_ipm);
    if (!d->depth)
        d->message_id = own;
    draft_field(d, "Message-ID", own);
    answered = message_id(d, h->replied_to_ipm);
    draft_field(d, "In-Reply-To", answered);
    if (answered && !references.len && !h->related_ipms.count)
        draft_ok(d, mixer_find_thread(d->m, slice_str(answered), &references));
    if (references.len && references.len < IDS_ROOM)
        buf_slice(&d->value, references);
    else
        add_ids(d, &h->related_ipms);
    add_further_references(d, &message->fields);
    add_id(d, answered);
    draft_built(d, "References");
    add_ids(d, &h->obsoleted_ipms);
    draft_built(d, "Supersedes");
}

static void put_subject(struct draft *d, const struct draft_message *message)
{
    const struct slice uncut = carried_find(&message->fields, "subject");
    const struct slice subject = slice_str(message->ipm.subject);

    if (uncut.len)
        mime_put_field(&d->text, "Subject", uncut);
    else if (carried_is_encoded(d, subject))
        mime_put_field(&d->text, "Subject", subject);
    else if (subject.len)
        mime_put_text_field(&d->text, "Subject", subject);
}

static void put_marks(struct draft *d, const struct draft_message *message)
{
    const struct ipm_heading *h = message->ipm.heading;
    static const char *const sensitivities[] = {NULL, "Personal", "Private",
                                                "Company-Confidential"};
    const bool high = h->importance == IPM_IMPORTANCE_HIGH;

    /* A carried field is more exact than the heading, and is written later with the other carried
     * ones. */
    if (!carried_find(&message->fields, "expires").len)
        draft_time(d, "Expires", h->expiry_time);
    if (!carried_find(&message->fields, "reply-by").len)
        draft_time(d, "Reply-By", h->reply_time);
    if (high || h->importance == IPM_IMPORTANCE_LOW) {
        draft_field(d, "Importance", high ? "high" : "low");
        draft_field(d, "X-Priority", high ? "1" : "5");
    }
    if (h->sensitivity.value > 0 && h->sensitivity.value <= IPM_SENSITIVITY_COMPANY_CONFIDENTIAL)
        draft_field(d, "Sensitivity", sensitivities[h->sensitivity.value]);
    if (h->auto_forwarded)
        draft_field(d, "Autoforwarded", "TRUE");
}

/* Lists the distinct extension types that these recipients have, such as precedence. */
static void add_recipient_extensions(struct draft *d, struct ber_list recipients)
{
    for (size_t i = 0; i < recipients.count; i++) {
        const struct ber_list all =
            BER_ITEM(recipients, struct ipm_recipient_specifier, i)->recipient_extensions;

        for (size_t k = 0; k < all.count && d->value.len < MIME_LINE_MAX; k++) {
            const size_t before = d->value.len;

            trace_add_oid(draft_item(d), BER_ITEM(all, struct ipm_extension, k)->type);
            draft_drop_repeated(d, before);
        }
    }
}

static void put_extensions(struct draft *d, const struct draft_message *message)
{
    static const char *const submitted[] = {NULL, "no", "auto-generated", "auto-replied"};
    const struct ipm_extensions *e = &message->ipm.extensions;
    const struct slice uncut = carried_find(&message->fields, "content-language");

    draft_field(d, "Auto-Submitted", submitted[e->auto_submitted]);
    if (e->incomplete_copy)
        draft_field(d, "Incomplete-Copy", "");
    buf_slice(&d->value, uncut);
    for (size_t i = 0; !uncut.len && i < e->languages.count; i++) {
        /* X.420 A.2 has a blank between language and country. */
        const char *language = e->languages.items[i];
        const struct slice code = slice_make(language, strcspn(language, " "));
        const struct slice country = slice_from(slice_str(language), code.len + 1);

        if (!mime_is_token(code))
            continue;
        buf_slice(draft_item(d), code);
        if (mime_is_token(country))
            buf_printf(&d->value, "-%.*s", SLICE_ARG(country));
    }
    draft_built(d, "Content-Language");
    for (size_t i = 0; i < e->other_count; i++) {
        if (!slice_eq(e->others[i].type, mixer_oid_multipart) &&
            !carried_is_old_list(e->others[i].type))
            trace_add_oid(draft_item(d), e->others[i].type);
    }
    add_recipient_extensions(d, message->ipm.heading->primary_recipients);
    add_recipient_extensions(d, message->ipm.heading->copy_recipients);
    draft_built(d, "Discarded-X400-IPMS-Extensions");
}

void draft_heading(struct draft *d, const struct draft_message *message)
{
    d->was_mail = message->fields.first || ipm_was_mail(&message->ipm);
    draft_people(d, message);
    put_subject(d, message);
    put_ids(d, message);
    put_marks(d, message);
    put_extensions(d, message);
    carried_put_message_fields(d, &message->fields);
    draft_field(d, "MIME-Version", "1.0");
    draft_marking_part(d);
}
