/* SPDX-License-Identifier: Apache-2.0 */
/* Resubmits a message from a mailbox or the archive, with the same content and a new MTS
 * identifier. A received message is resent only to the recipient of the selected entry, because the
 * other recipients already have their copies. */
#include "management/common/handlers.h"
#include "management/object/lookup.h"
#include "management/submission/submission.h"
#include "mta/retain/archive.h"
#include "mta/retain/retain.h"
#include "mts/copy_identifier.h"
#include "mts/identifier_text.h"

struct resending {
    struct task task;
    json_t *envelope;
    int64_t object_id;
    struct mta_mail mail;
    struct buf content;
};

static void clear(void *ctx)
{
    mta_mail_clear(&((struct resending *)ctx)->mail);
    buf_free(&((struct resending *)ctx)->content);
}

static int read_message(struct store *reader, void *ctx)
{
    struct resending *r = ctx;
    const int error = mta_mail_read(&r->mail, reader, r->object_id, &(size_t){0});
    const size_t len = (size_t)r->mail.object.content_len;

    if (error)
        return error;
    if (!len || !buf_grow(&r->content, len))
        return r->content.error;
    return store_read_content(reader, r->object_id, 0, r->content.p, len, &r->content.len);
}

/* Adds the envelope fields that could not be copied from the JSON description, and submits the
 * message. */
static void submit(void *ctx)
{
    struct resending *r = ctx;
    const struct mts_envelope *e = mts_apdu_envelope(&r->mail.apdu);
    json_t *type = e->content_type.which == MTS_CONTENT_BUILT_IN
                       ? json_sprintf("%lld", (long long)e->content_type.built_in)
                       : NULL;
    json_t *more = json_pack(
        "{s:o*, s:b, s:b, s:b, s:b}", "content-type", type, "conversion-prohibited",
        ber_bit(&e->indicators, MTS_IMPLICIT_CONVERSION_PROHIBITED),
        "conversion-with-loss-prohibited",
        mts_extension_enum(&e->extensions, MTS_EXT_CONVERSION_WITH_LOSS_PROHIBITED) > 0,
        "expansion-prohibited",
        mts_extension_enum(&e->extensions, MTS_EXT_DL_EXPANSION_PROHIBITED) > 0,
        "redirection-prohibited",
        mts_extension_enum(&e->extensions, MTS_EXT_RECIPIENT_REASSIGNMENT_PROHIBITED) > 0);

    CONTROL_EVENT(r->task.c, EVENT_RESEND_ORDERED, EV_SLICE("mts-id", r->mail.object.mts_id),
                  EV_STR("user", admin_reply_user(r->task.reply)));
    if (json_object_update_new(r->envelope, more))
        admin_reply_error(r->task.reply, X4_ENOMEM, "out of memory");
    else
        control_submit_whole(&r->task, r->envelope, &r->content);
    task_free(r);
}

/* Returns false if out of memory. */
static bool copy_envelope_fields(json_t *envelope, const json_t *description)
{
    static const char *const kept[] = {"originator",
                                       "priority",
                                       "content-type",
                                       "content-identifier",
                                       "encoded-information-types",
                                       "security-label-field",
                                       "disclose-recipients",
                                       NULL};
    json_t *converted_types = json_object_get(description, "converted-information-types");

    for (const char *const *name = kept; *name; name++) {
        json_t *value = json_object_get(description, *name);

        if (value && json_object_set(envelope, *name, value))
            return false;
    }
    if (!converted_types)
        return true;
    return json_object_set(envelope, "encoded-information-types", converted_types) == 0;
}

/* Returns false if out of memory. */
static bool copy_recipients(json_t *to, const struct lookup *q, const json_t *label)
{
    const bool was_sent = x4_json_text_is(label, "direction", "sent");
    const int64_t own = label ? x4_json_int(label, "recipient") : lookup_entry(q).recipient;
    const json_t *recipients = json_object_get(q->description, "recipients");

    for (size_t i = 0; i < json_array_size(recipients); i++) {
        const json_t *recipient = json_array_get(recipients, i);
        const char *address = x4_json_text(recipient, "address");
        const char *report = was_sent ? x4_json_text(recipient, "report") : NULL;

        if (!was_sent && (int64_t)i != own)
            continue;
        if (json_array_append_new(to,
                                  json_pack("{s:s, s:s*}", "address", address, "report", report)))
            return false;
    }
    return true;
}

/* Builds the new envelope. Fields in the request override those of the original message. Returns
 * NULL if out of memory. */
static json_t *envelope_of(const struct lookup *q, const json_t *label)
{
    json_t *to = json_array();
    json_t *out = json_pack("{s:o}", "recipients", to);

    if (!out)
        return NULL;
    if (copy_envelope_fields(out, q->description) && copy_recipients(to, q, label) &&
        json_object_update(out, q->body) == 0)
        return out;
    json_decref(out);
    return NULL;
}

static void start_resending(struct resending *r, const struct lookup *q, const json_t *label)
{
    const json_t *subject = task_keep(r, json_pack("[I, O]", (json_int_t)q->id, q->body));

    r->envelope = task_keep(r, envelope_of(q, label));
    if (!r->envelope || !subject)
        task_finish(r, X4_ENOMEM);
    else if (admin_reply_digest_json(q->reply, subject))
        task_read(r, read_message, submit);
    else
        task_free(r);
}

static bool is_rule_copy(const struct lookup *q)
{
    const struct slice id = slice_str(x4_json_text(q->description, "mts-id"));

    return mts_is_copy_identifier(mts_identifier_local_text(id));
}

static void resend(struct lookup *q)
{
    struct resending *r = task_new(q->c, q->reply, sizeof(*r), clear);
    const bool is_system_mailbox = *q->dn != '/';
    json_t *label = NULL;
    json_t *from = NULL;
    json_t *to;

    if (!r)
        return;
    buf_init(&r->content, CONTROL_CONTENT_MAX);
    r->object_id = q->object_id;
    if (is_system_mailbox)
        label = task_keep(r, mta_system_mailbox_label(&q->entry));
    if (json_unpack(q->body, "{s?o, s?o !}", "originator", &from, "recipients", &to))
        task_refuse(r, X4_EINVAL, "a resend request accepts only originator and recipients");
    else if (!from && x4_json_flag(label ? label : q->description, "originator-borrowed"))
        task_refuse(r, X4_ESTATE,
                    "the sender of this message may be spoofed; specify an originator (--from)");
    else if (!from && is_rule_copy(q))
        task_refuse(r, X4_ESTATE,
                    "this message is a mail rule's copy, which a report could reveal to its "
                    "sender; specify an originator (--from)");
    else if (!x4_json_text_is(q->description, "kind", "message"))
        task_refuse(r, X4_ESTATE, "the entry is %s, and cannot be sent again",
                    q->description ? "a report" : "damaged");
    else
        start_resending(r, q, label);
}

void control_entry_resend(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, resend, query->id, query->object->dn,
                                     LOOKUP_DESCRIPTION, .body = query->body});
}

void control_archive_resend(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, resend, query->id, MTA_ARCHIVE, LOOKUP_DESCRIPTION,
                                     .body = query->body});
}
