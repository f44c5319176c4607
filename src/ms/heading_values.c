/* SPDX-License-Identifier: Apache-2.0 */
/* The attributes that come from the heading of an interpersonal message, or from a notification
 * (X.420 IPMSMessageStoreAttributes). */
#include "ms/values.h"
#include "mts/content_type.h"
#include "p3/p3.h"

enum { FIRST_READ = 4096, GROWTH = 16, HEADING_MAX = 1024 * 1024 };
enum { IPN_IDENTIFIER = 0xa1 };                             /* the first octet of a notification */
enum { HEADING_EXTENSIONS = 5, RECIPIENT_EXTENSIONS = 20 }; /* arcs below 2.6.1 */
enum { SECURITY_LABEL_EXTENSION = 4, PRECEDENCE_EXTENSION = 1 };
enum { RN_BIT = 0, NRN_BIT = 1 };

/* A report need not name the type of the content that it returns, so then we try. */
static bool may_be_interpersonal(struct ms_entry *entry)
{
    const struct ms_values types = ms_entry_values(entry, MS_ATTR_CONTENT_TYPE);
    struct ber_tlv type;

    return !types.count || ber_single(types.items[0].octets, &type) ||
           slice_eq(type.value, mts_content_type_oid(MTS_CONTENT_P2)) ||
           slice_eq(type.value, mts_content_type_oid(MTS_CONTENT_P22));
}

/* X4_EAGAIN: the heading is longer than len. */
static int open_beginning(struct ms_entry *entry, size_t len)
{
    struct ms_opened *o = entry->opened;
    uint8_t *octets = arena_alloc(entry->arena, len);
    const int error = octets ? ipm_source_read(&o->object.content, 0, octets, len) : X4_ENOMEM;

    if (error)
        return error;
    if (octets[0] == IPN_IDENTIFIER) /* Its fields may follow a returned message of any size. */
        return ipm_open(&o->object.content, entry->arena, &o->ipm);
    return ipm_open_beginning(slice_make(octets, len), entry->arena, &o->ipm);
}

static int read_heading(struct ms_entry *entry)
{
    const uint64_t whole = entry->opened->object.content.len;
    int error = X4_EAGAIN;

    for (size_t len = FIRST_READ, read = 0;
         error == X4_EAGAIN && len <= HEADING_MAX && read < whole; len *= GROWTH) {
        read = len < whole ? len : (size_t)whole;
        error = open_beginning(entry, read);
    }
    return error == X4_EAGAIN ? X4_ETRUNC : error;
}

bool ms_open_heading(struct ms_entry *entry)
{
    struct ms_opened *o = entry->opened;

    if (!o->tried_heading && entry->type != MS_DELIVERED_REPORT && may_be_interpersonal(entry))
        ms_entry_check(entry, read_heading(entry));
    o->tried_heading = true;
    return !o->ipm.edi && (o->ipm.heading || o->ipm.ipn);
}

/* ---- messages -------------------------------------------------------------------------------- */

static struct slice extension_value(const struct ber_list *extensions, uint8_t family, uint32_t arc)
{
    const uint8_t oid[] = {0x56, 1, family, (uint8_t)arc};

    BER_FOR(const struct ipm_extension, e, *extensions) {
        if (slice_eq(e->type, slice_make(oid, sizeof(oid))))
            return slice_present(e->value) ? e->value : P3_NULL;
    }
    return SLICE_NONE;
}

static bool is_this_recipient(const struct ms_entry *entry, const struct or_name *name)
{
    const struct ipm_delivery_fields *f = &entry->opened->message.fields;

    return name && entry->type == MS_DELIVERED_MESSAGE &&
           (or_address_equal(&name->address, &f->this_recipient.address) ||
            (f->originally_intended &&
             or_address_equal(&name->address, &f->originally_intended->address)));
}

static void add_precedence(struct ms_collection *c, const struct ipm_recipient_specifier *r)
{
    const struct slice value =
        extension_value(&r->recipient_extensions, RECIPIENT_EXTENSIONS, PRECEDENCE_EXTENSION);

    if (!c->values.count && value.len && value.p[0] == BER_T_INTEGER &&
        is_this_recipient(c->entry, r->recipient.formal_name))
        ms_add_tlv(c, value);
}

static bool is_requestor(enum ms_attribute_id id, const struct ipm_recipient_specifier *r)
{
    if (id == MS_ATTR_REPLY_REQUESTORS)
        return r->reply_requested;
    return ber_bit(&r->notification_requests, id == MS_ATTR_RN_REQUESTORS ? RN_BIT : NRN_BIT);
}

static void derive_from_recipients(struct ms_collection *c, const struct ber_list *recipients)
{
    BER_FOR(const struct ipm_recipient_specifier, r, *recipients) {
        if (c->type->id == MS_ATTR_PRECEDENCE)
            add_precedence(c, r);
        else if (is_requestor(c->type->id, r))
            ms_add_retagged(c, r->recipient.raw);
    }
}

static void collect_from_message(struct ms_collection *c, const struct ipm_heading *h)
{
    switch (c->type->id) {
    case MS_ATTR_HEADING: ms_add_tlv(c, h->raw); break;
    case MS_ATTR_SUBJECT: ms_add_primitive(c, h->subject); break;
    case MS_ATTR_IMPORTANCE: ms_add_number(c, h->importance); break;
    case MS_ATTR_AUTO_FORWARDED: ms_add_boolean(c, h->auto_forwarded); break;
    case MS_ATTR_BODY_PART_SECURITY_LABEL:
        ms_add_each(c, ms_member(extension_value(&h->extensions, HEADING_EXTENSIONS,
                                                 SECURITY_LABEL_EXTENSION),
                                 BER_CONTEXT(2)));
        break;
    case MS_ATTR_RN_REQUESTORS:
    case MS_ATTR_NRN_REQUESTORS:
    case MS_ATTR_REPLY_REQUESTORS:
    case MS_ATTR_PRECEDENCE:
        derive_from_recipients(c, &h->primary_recipients);
        derive_from_recipients(c, &h->copy_recipients);
        derive_from_recipients(c, &h->blind_copy_recipients);
        break;
    default: ms_add_found(c, ms_member(h->raw, c->type->key)); break;
    }
}

/* ---- notifications --------------------------------------------------------------------------- */

/* The SET that a place stands for, if the notification is of that kind. */
static struct slice fields_at(const struct ipm_ipn *ipn, enum ms_place place)
{
    if (place == MS_IN_NRN && ipn->choice.which == IPM_NOTIFY_NON_RECEIPT)
        return ipn->choice.non_receipt.raw;
    if (place == MS_IN_RN && ipn->choice.which == IPM_NOTIFY_RECEIPT)
        return ipn->choice.receipt.raw;
    return place == MS_IN_IPN ? ipn->raw : SLICE_NONE;
}

static void collect_from_notification(struct ms_collection *c, const struct ipm_ipn *ipn)
{
    switch (c->type->id) {
    case MS_ATTR_CONVERSION_EITS: ms_add_eits(c, ipn->conversion_eits); break;
    case MS_ATTR_ACKNOWLEDGMENT_MODE:
        if (ipn->choice.which == IPM_NOTIFY_RECEIPT)
            ms_add_number(c, ipn->choice.receipt.acknowledgment_mode);
        break;
    case MS_ATTR_OTHER_NOTIFICATION_TYPE_FIELDS:
        if (ipn->choice.which == IPM_NOTIFY_OTHER)
            ms_add_each(c, ipn->choice.raw);
        break;
    default: ms_add_found(c, ms_member(fields_at(ipn, c->type->place), c->type->key)); break;
    }
}

void ms_collect_from_heading(struct ms_collection *c)
{
    static const int64_t entry_types[] = {
        [IPM_NOTIFY_RECEIPT] = 1, [IPM_NOTIFY_NON_RECEIPT] = 2, [IPM_NOTIFY_OTHER] = 3};
    const struct ipm_opened *ipm = &c->entry->opened->ipm;

    if (!ms_open_heading(c->entry))
        return;
    if (c->type->id == MS_ATTR_IPM_ENTRY_TYPE)
        ms_add_number(c, ipm->ipn ? entry_types[ipm->ipn->choice.which] : 0);
    else if (ipm->ipn)
        collect_from_notification(c, ipm->ipn);
    else if (c->type->place == MS_IN_HEADING)
        collect_from_message(c, ipm->heading);
    else if (c->type->place == MS_IN_HEADING_EXTENSION)
        ms_add_found(c,
                     extension_value(&ipm->heading->extensions, HEADING_EXTENSIONS, c->type->key));
}
