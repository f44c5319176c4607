/* SPDX-License-Identifier: Apache-2.0 */
/* The attributes that come from the delivery envelope of a message or a report (X.413 clause 11).
 */
#include "ms/values.h"
#include "mts/content_type.h"

static int make_envelope(struct ms_entry *entry, struct buf *out)
{
    struct ms_opened *o = entry->opened;
    struct mts_apdu apdu;
    int error = mts_apdu_decode(o->object.envelope, entry->arena, &apdu, NULL);

    if (error)
        return error;
    if (mts_apdu_kind(&apdu) != (entry->type == MS_DELIVERED_MESSAGE ? MTS_MESSAGE : MTS_REPORT))
        return X4_EDAMAGED;
    if (entry->type != MS_DELIVERED_MESSAGE) {
        error = p3_report_envelope(&apdu.report, entry->arena, &o->report);
        return error ? error
                     : ber_encode(&ber_type_report_delivery_argument, &o->report, out, NULL);
    }
    error = p3_message_envelope(&apdu.message.envelope, (size_t)o->object.recipient,
                                o->object.delivered_ms, entry->arena, &o->message);
    return error ? error : ber_encode(&ber_type_message_delivery_argument, &o->message, out, NULL);
}

bool ms_open_envelope(struct ms_entry *entry)
{
    struct buf envelope;
    int error;

    if (entry->opened)
        return entry->opened->is_readable;
    entry->opened = arena_alloc(entry->arena, sizeof(*entry->opened));
    if (!entry->opened)
        return ms_entry_check(entry, X4_ENOMEM);
    if (!ms_entry_check(entry, entry->load(entry->ctx, &entry->opened->object)))
        return false;
    buf_init(&envelope, LIMIT_ENVELOPE_ARENA);
    error = make_envelope(entry, &envelope);
    entry->opened->envelope = ms_entry_keep(entry, &envelope);
    /* The envelope was decoded before it was stored, so a fault in it now is damage. */
    entry->opened->is_readable =
        ms_entry_check(entry, error && error != X4_ENOMEM ? X4_EDAMAGED : error);
    return entry->opened->is_readable;
}

static struct slice content_type(int which, int64_t built_in, struct slice extended)
{
    if (!which)
        return SLICE_NONE;
    return which == MTS_CONTENT_EXTENDED ? extended : mts_content_type_oid(built_in);
}

static void derive_for_message(struct ms_collection *c, const struct ms_opened *o)
{
    const struct ipm_delivery_fields *f = &o->message.fields;
    const struct ipm_delivered_content_type *type = &f->content_type;

    switch (c->type->id) {
    case MS_ATTR_MESSAGE_DELIVERY_ENVELOPE: ms_add_tlv(c, o->envelope); break;
    case MS_ATTR_MESSAGE_IDENTIFIER: ms_add_retagged(c, o->message.identifier.raw); break;
    case MS_ATTR_MESSAGE_DELIVERY_TIME: ms_add_primitive(c, o->message.time); break;
    case MS_ATTR_PRIORITY: ms_add_number(c, f->priority); break;
    case MS_ATTR_CONTENT_IDENTIFIER: ms_add_primitive(c, f->content_identifier); break;
    case MS_ATTR_CONTENT_LENGTH: ms_add_number(c, (int64_t)o->object.content.len); break;
    case MS_ATTR_CONTENT_TYPE:
        ms_add_primitive(c, content_type(type->which, type->built_in, type->extended));
        break;
    case MS_ATTR_ORIGINAL_EITS: ms_add_eits(c, f->original_eits); break;
    case MS_ATTR_CONVERTED_EITS: ms_add_eits(c, f->converted_eits); break;
    case MS_ATTR_DELIVERED_EITS:
        ms_add_eits(c, f->converted_eits ? f->converted_eits : f->original_eits);
        break;
    default: break;
    }
}

/* What a report says of its subject also describes the content that it returns. */
static void derive_for_subject(struct ms_collection *c, const struct mts_report_content *report)
{
    const struct mts_content_type *type = &report->content_type;

    switch (c->type->id) {
    case MS_ATTR_CONTENT_IDENTIFIER: ms_add_primitive(c, report->content_identifier); break;
    case MS_ATTR_CONTENT_TYPE:
        ms_add_primitive(c, content_type(type->which, type->built_in, type->extended));
        break;
    case MS_ATTR_ORIGINAL_EITS: ms_add_eits(c, report->original_eits); break;
    default: break;
    }
}

static void derive_for_report(struct ms_collection *c, const struct ms_opened *o)
{
    switch (c->type->id) {
    case MS_ATTR_REPORT_DELIVERY_ENVELOPE: ms_add_tlv(c, o->envelope); break;
    case MS_ATTR_CONTENT_RETURNED: ms_add_boolean(c, o->object.content.len > 0); break;
    case MS_ATTR_CHILD_SEQUENCE_NUMBERS:
        if (o->object.content.len) /* The two are numbered together. */
            ms_add_number(c, c->entry->number + 1);
        break;
    default: derive_for_subject(c, &o->report); break;
    }
}

static void derive_for_returned_content(struct ms_collection *c, const struct ms_opened *o)
{
    switch (c->type->id) {
    case MS_ATTR_CONTENT_LENGTH: ms_add_number(c, (int64_t)o->object.content.len); break;
    case MS_ATTR_DELIVERED_EITS: ms_add_eits(c, o->report.original_eits); break;
    default: derive_for_subject(c, &o->report); break;
    }
}

static struct slice extension_value(const struct ms_entry *entry, int64_t number)
{
    const struct ms_opened *o = entry->opened;
    const struct mts_extension *extension = mts_extension_find(
        entry->type == MS_DELIVERED_MESSAGE ? &o->message.fields.extensions : &o->report.extensions,
        number);

    return extension ? extension->value : SLICE_NONE;
}

void ms_collect_from_envelope(struct ms_collection *c)
{
    const struct ms_entry *entry = c->entry;
    const struct ms_opened *o = entry->opened;
    const struct ms_attribute_type *type = c->type;
    const bool has_key = type->form == MS_FORM_MEMBER || type->form == MS_FORM_EACH;

    if (type->place == MS_IN_EXTENSION)
        ms_add_found(c, extension_value(entry, type->key));
    else if (type->id == MS_ATTR_SECURITY_CLASSIFICATION)
        ms_add_tlv(
            c, ms_member(extension_value(entry, MTS_EXT_MESSAGE_SECURITY_LABEL), BER_T_INTEGER));
    else if (entry->type == MS_DELIVERED_MESSAGE && type->place == MS_IN_MESSAGE && has_key)
        ms_add_found(c, ms_member(ms_member(o->envelope, BER_T_SET), type->key));
    else if (entry->type == MS_DELIVERED_MESSAGE)
        derive_for_message(c, o);
    else if (entry->type == MS_DELIVERED_REPORT && type->place == MS_IN_REPORT && has_key)
        ms_add_found(c, ms_member(o->envelope, type->key));
    else if (entry->type == MS_DELIVERED_REPORT)
        derive_for_report(c, o);
    else
        derive_for_returned_content(c, o);
}
