/* SPDX-License-Identifier: Apache-2.0 */
/* Beyond the vectors, an envelope or recipient may have "critical" (the number of an extension), an
 * envelope "list", and a recipient "intended". */
#include "objects.h"

#include "base/limits.h"
#include "ipm/open/open.h"
#include "ipm/open/part.h"
#include "ipm/write/verbatim_text.h"
#include "ipm/write/write.h"
#include "mts/amend.h"
#include "mts/report.h"

#include <stdlib.h>

#define NEW(type)       ((type *)arena_alloc(&arena, sizeof(type)))
#define ADD(list, type) ((type *)mts_list_append(&(list), sizeof(type), &arena))
#define EACH(item, array)                                                                          \
    for (size_t item##_i = 0; ((item) = json_array_get(array, item##_i)); item##_i++)

static const char *const priorities[] = {"normal", "non-urgent", "urgent", NULL};
static const char *const requests[] = {"none", "non-delivery", "report", "audited-report", NULL};

json_t *at(json_t *json, const char *path)
{
    for (struct slice rest = slice_str(path); rest.len;) {
        const char *step = arena_str(&arena, slice_take_until(&rest, '/'));

        json = json_is_array(json) ? json_array_get(json, strtoul(step, NULL, 10))
                                   : json_object_get(json, step);
    }
    return json;
}

const char *text_at(json_t *json, const char *path)
{
    const char *text = json_string_value(at(json, path));

    return text ? text : "";
}

/* ---- writing --------------------------------------------------------------------------------- */

static unsigned index_in(const char *const *words, const char *word)
{
    for (unsigned i = 0; words[i]; i++)
        if (strcmp(words[i], word) == 0)
            return i;
    return 0;
}

static struct or_name *name(const char *text)
{
    struct or_name *parsed = NEW(struct or_name);

    MUST(!or_name_parse(slice_str(text), &arena, parsed, NULL));
    return parsed;
}

static struct slice encoded(const struct ber_type *type, const void *value)
{
    struct slice tlv;

    MUST(!mts_encode(type, value, &arena, &tlv));
    return tlv;
}

static struct slice oid(const char *dots)
{
    struct slice contents;

    MUST(!ber_oid_parse(dots, &arena, &contents));
    return contents;
}

static struct ber_bits bits(unsigned octet)
{
    return (struct ber_bits){arena_dup(&arena, slice_make(&(uint8_t){(uint8_t)octet}, 1)), 0};
}

static struct mts_identifier identifier(json_t *j)
{
    const char *text = arena_printf(&arena, "[%s;%s]", text_at(j, "domain"), text_at(j, "local"));
    struct mts_identifier id;

    MUST(!mts_identifier_parse(slice_str(text), &arena, &id));
    return id;
}

static struct ber_list trace(struct mts_gdi domain)
{
    struct mts_trace_element *element = NEW(struct mts_trace_element);

    element->gdi = domain;
    element->info.arrival_time = SLICE_LIT("261218103000Z");
    return (struct ber_list){element, 1};
}

static struct ber_list extensions(json_t *j)
{
    const struct slice latest = slice_str(text_at(j, "extensions/latest-delivery-time")),
                       time = SLICE_LIT("261218103000Z");
    const uint8_t type[] = {0x80, 1, (uint8_t)x4_json_int(j, "critical")};
    struct ber_list list = {NULL, 0};

    if (type[2])
        *ADD(list, struct mts_extension) =
            (struct mts_extension){.type = arena_dup(&arena, slice_make(type, 3)),
                                   .criticality = bits(0x80 >> MTS_FOR_DELIVERY)};
    if (latest.len)
        MUST(!mts_extension_set(&list, MTS_EXT_LATEST_DELIVERY_TIME, &latest, &arena));
    if (at(j, "extensions/conversion-with-loss-prohibited"))
        MUST(!mts_extension_set(&list, MTS_EXT_CONVERSION_WITH_LOSS_PROHIBITED, &(int64_t){1},
                                &arena));
    if (at(j, "list")) {
        struct mts_dl_expansion step = {.name = *name(text_at(j, "list")), .time = time};

        MUST(!mts_extension_set(&list, MTS_EXT_DL_EXPANSION_HISTORY, &(struct ber_list){&step, 1},
                                &arena));
    }
    if (at(j, "intended")) {
        struct mts_redirection step = {
            .intended = {.name = *name(text_at(j, "intended")), .time = time}};

        MUST(!mts_extension_set(&list, MTS_EXT_REDIRECTION_HISTORY, &(struct ber_list){&step, 1},
                                &arena));
    }
    return list;
}

static struct ber_list recipients(json_t *all)
{
    struct mts_recipient *items = arena_array(
        &arena, json_array_size(all) + (size_t)x4_json_int(at(all, "0"), "count"), sizeof(*items));
    size_t count = 0;
    json_t *r;

    EACH(r, all)
    {
        for (int n = 0; n == 0 || n < x4_json_int(r, "count"); n++, count++) {
            char *address = arena_str(&arena, slice_str(text_at(r, "address"))), *blank;

            for (int rest = n; (blank = strrchr(address, '?')); rest /= 26)
                *blank = (char)('A' + rest % 26);
            items[count] = (struct mts_recipient){
                .name = *name(address),
                .number = (int64_t)count + 1,
                .extensions = extensions(r),
                .indicators = bits(
                    (json_is_false(at(r, "responsible")) ? 0 : 0x80u) |
                    index_in(requests, x4_json_text_or(r, "originating-mta-report", "non-delivery"))
                        << 5 |
                    index_in(requests, text_at(r, "originator-report")) << 3)};
        }
    }
    return (struct ber_list){items, count};
}

static struct mts_envelope envelope(json_t *j)
{
    struct mts_envelope e = {
        .identifier = identifier(at(j, "mts-identifier")),
        .originator = *name(text_at(j, "originator")),
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = x4_json_int(j, "content-type")},
        .priority = index_in(priorities, text_at(j, "priority")),
        .indicators = bits(at(j, "indicators/implicit-conversion-prohibited") ? 0x40 : 0),
        .extensions = extensions(j),
        .recipients = recipients(at(j, "recipients"))};
    uint32_t built_in = 0;
    json_t *type;

    e.trace = trace(e.identifier.gdi);
    if (at(j, "converted-to-ia5")) {
        struct mts_trace_element *step = e.trace.items;

        step->info.converted_eits = NEW(struct mts_eits);
        MUST(!mts_eits_set_built_in(step->info.converted_eits, 1u << mts_eit_find("ia5-text"),
                                    &arena));
    }
    if (!json_is_object(at(j, "original-eits")))
        return e;
    e.original_eits = NEW(struct mts_eits);
    EACH(type, at(j, "original-eits/built-in"))
    {
        built_in |= 1u << mts_eit_find(json_string_value(type));
    }
    MUST(!mts_eits_set_built_in(e.original_eits, built_in, &arena));
    EACH(type, at(j, "original-eits/oids"))
    {
        *ADD(e.original_eits->extended, struct slice) = oid(json_string_value(type));
    }
    return e;
}

static struct ipm_identifier ipm_id(json_t *j)
{
    return (struct ipm_identifier){.user = name(text_at(j, "user")),
                                   .user_relative_identifier = slice_str(text_at(j, "local"))};
}

static void extend(struct ber_list *list, const char *dots, const void *value)
{
    *ADD(*list, struct ipm_extension) = (struct ipm_extension){
        .type = oid(dots), .value = encoded(ipm_extension_find(oid(dots))->type, value)};
}

static struct ipm_heading heading(json_t *j)
{
    struct ipm_heading h = {.this_ipm = ipm_id(at(j, "this-IPM")),
                            .importance = IPM_IMPORTANCE_NORMAL};
    struct or_universal_string reference = {.encoding.which = OR_TWO_OCTETS};
    struct slice value = slice_str(text_at(j, "authorization-time"));
    struct buf wide;
    json_t *r;

    EACH(r, at(j, "primary-recipients"))
    {
        struct ipm_recipient_specifier *to =
            ADD(h.primary_recipients, struct ipm_recipient_specifier);

        to->recipient.formal_name = name(text_at(r, "address"));
        to->notification_requests = bits(strcmp(text_at(r, "requests/0"), "rn") == 0 ? 0xc0 : 0);
        if (at(r, "precedence"))
            extend(&to->recipient_extensions, "2.6.1.20.1",
                   &(int64_t){x4_json_int(r, "precedence")});
    }
    if (!value.len)
        return h;
    extend(&h.extensions, "2.6.1.5.5", &value);
    buf_init(&wide, BUF_MIN);
    charset_utf8_to_wide(slice_str(text_at(j, "originators-reference")), SIZE_MAX, &wide);
    reference.encoding.value = arena_keep(&arena, &wide);
    extend(&h.extensions, "2.6.1.5.11", &reference);
    value = oid(text_at(j, "precedence-policy-identifier"));
    extend(&h.extensions, "2.6.1.5.12", &value);
    return h;
}

static struct slice body_part(json_t *j)
{
    const enum charset set = at(j, "ia5-text") ? CHARSET_ASCII : CHARSET_8859_1;
    const struct ipm_new_part file = {IPM_PART_FILE, SLICE_LIT("x"),
                                      .name = text_at(j, "file-transfer")};
    struct ipm_written message;
    struct ipm_source text, tlv;
    struct ipm_opened opened;
    struct slice octets;
    struct buf b;

    if (*file.name) {
        MUST(!ipm_write(
            &(struct ipm_message){.this_ipm.local = "1", .parts = &file, .part_count = 1}, &arena,
            &message));
        MUST(!ipm_open(&message.content, &arena, &opened));
        tlv = opened.parts[0].tlv;
    } else {
        buf_init(&b, LIMIT_ENVELOPE);
        charset_from_utf8(slice_str(text_at(j, set ? "general-text" : "ia5-text")), set, SIZE_MAX,
                          &b);
        MUST(!ipm_source_borrow(arena_keep(&arena, &b), &arena, &text));
        MUST(!ipm_verbatim_text(&text, set, &arena, &tlv));
    }
    MUST(!ipm_source_load(&tlv, SIZE_MAX, &arena, &octets));
    return octets;
}

static struct slice content(json_t *given)
{
    json_t *n = at(given, "notification"), *part;
    struct ipm_information_object o = {.which = n ? 2 : 1};

    if (n) {
        o.ipn = (struct ipm_ipn){.subject_ipm = ipm_id(at(n, "subject-ipm")),
                                 .originator = NEW(struct ipm_or_descriptor),
                                 .choice.which = IPM_NOTIFY_NON_RECEIPT};
        o.ipn.originator->formal_name = name(text_at(n, "ipn-originator"));
        if (at(n, "receipt-time"))
            o.ipn.choice = (struct ipm_ipn_choice){.which = IPM_NOTIFY_RECEIPT,
                                                   .receipt.receipt_time =
                                                       slice_str(text_at(n, "receipt-time"))};
    } else {
        o.ipm.heading = heading(at(given, "heading"));
    }
    EACH(part, at(given, "parts"))
    {
        *ADD(o.ipm.body, struct slice) = body_part(part);
    }
    return encoded(&ipm_type_information_object, &o);
}

static struct mts_report report(json_t *given)
{
    const struct mts_identifier subject = identifier(at(given, "subject-identifier"));
    struct mts_report made = {
        .envelope = {.identifier = {.gdi = subject.gdi, .local = SLICE_LIT("R1")},
                     .destination = *name(text_at(given, "subjects/0/this-IPM/user")),
                     .trace = trace(subject.gdi)},
        .content.subject = subject};
    json_t *r;

    EACH(r, at(given, "recipients"))
    {
        const struct slice time = SLICE_LIT("261218103000Z");
        const struct mts_report_type type = {
            .which = at(r, "delivered") ? MTS_REPORT_DELIVERY : MTS_REPORT_NON_DELIVERY,
            .delivery.delivery_time = time,
            .non_delivery = {.reason = x4_json_int(r, "reason"),
                             .diagnostic = {true, x4_json_int(r, "diagnostic")}}};

        *ADD(made.content.recipients, struct mts_reported_recipient) =
            (struct mts_reported_recipient){
                .actual = *name(text_at(r, "address")),
                .number = x4_json_int(r, "number"),
                .indicators = bits(0xa8),
                .originally_intended = at(r, "intended") ? name(text_at(r, "intended")) : NULL,
                .last_trace = {.arrival_time = time, .report_type = type}};
    }
    return made;
}

struct slice object_write(json_t *given)
{
    struct mts_apdu apdu = {.which = MTS_MESSAGE + 1};

    if (x4_json_text_is(given, "kind", "report")) {
        apdu = (struct mts_apdu){.which = MTS_REPORT + 1, .report = report(given)};
    } else if (x4_json_text_is(given, "kind", "probe")) {
        apdu = (struct mts_apdu){.which = MTS_PROBE + 1, .probe = envelope(at(given, "envelope"))};
        apdu.probe.content_length = (struct ber_optint){true, x4_json_int(given, "content-length")};
    } else {
        apdu.message.envelope = envelope(at(given, "envelope"));
        apdu.message.content = content(given);
    }
    return encoded(&ber_type_mts_apdu, &apdu);
}

/* ---- reading --------------------------------------------------------------------------------- */

static const char *str(struct slice s)
{
    return s.p ? arena_str(&arena, s) : NULL;
}

static const char *name_text(const struct or_name *n)
{
    struct buf b;

    buf_init(&b, LIMIT_ORADDR_TEXT);
    or_address_print(&n->address, OR_TEXT_B, &b);
    return str(arena_keep(&arena, &b));
}

static json_t *in_domain(const struct mts_gdi *gdi, const char *member, struct slice value)
{
    struct buf b;

    buf_init(&b, LIMIT_ORADDR_TEXT);
    mts_gdi_print(gdi, &b);
    return json_pack("{s:s, s:s}", "domain", str(arena_keep(&arena, &b)), member, str(value));
}

static void push(json_t *object, const char *list, json_t *item)
{
    if (!at(object, list))
        json_object_set_new(object, list, json_array());
    json_array_append_new(at(object, list), item);
}

static json_t *step_json(const struct mts_gdi *gdi, struct slice arrival, int64_t action,
                         struct slice mta)
{
    json_t *step = in_domain(gdi, "arrival", arrival);

    json_object_update_new(
        step, json_pack("{s:s, s:s?}", "action", action ? "rerouted" : "relayed", "mta", str(mta)));
    return step;
}

static json_t *envelope_json(const struct mts_envelope *e)
{
    const struct ber_list internal = mts_internal_trace(&e->extensions, &arena, NULL);
    const struct mts_trace_element *inner = internal.items;
    const struct mts_trace_element *outer = e->trace.items;
    const struct mts_recipient *r = e->recipients.items;
    json_t *j = json_pack("{s:i, s:s, s:s, s:o, s:{s:b, s:b, s:b, s:b}, s:o?}", "content-type",
                          (int)e->content_type.built_in, "priority", priorities[e->priority],
                          "originator", name_text(&e->originator), "mts-identifier",
                          in_domain(&e->identifier.gdi, "local", e->identifier.local), "indicators",
                          "disclosure-of-other-recipients", ber_bit(&e->indicators, 0),
                          "implicit-conversion-prohibited", ber_bit(&e->indicators, 1),
                          "alternate-recipient-allowed", ber_bit(&e->indicators, 2),
                          "content-return-request", ber_bit(&e->indicators, 3), "original-eits",
                          e->original_eits ? json_object() : NULL);

    for (unsigned bit = 0; e->original_eits && bit <= MTS_EIT_MIXED_MODE; bit++)
        if (ber_bit(&e->original_eits->built_in, bit))
            push(at(j, "original-eits"), "built-in", json_string(mts_eit_name(bit)));
    for (size_t i = 0; i < e->trace.count; i++, outer++)
        push(j, "trace",
             step_json(&outer->gdi, outer->info.arrival_time, outer->info.routing_action,
                       SLICE_NONE));
    for (size_t i = 0; i < internal.count; i++, inner++)
        push(j, "internal-trace",
             step_json(&inner->gdi, inner->info.arrival_time, inner->info.routing_action,
                       inner->mta_name));
    for (size_t i = 0; i < e->extensions.count; i++)
        push(j, "extensions",
             json_string(
                 mts_extension_info(
                     mts_extension_id(BER_ITEM(e->extensions, struct mts_extension, i)).standard)
                     ->name));
    for (size_t i = 0; i < e->recipients.count; i++, r++)
        push(j, "recipients",
             json_pack("{s:i, s:s, s:b, s:s, s:s}", "number", (int)r->number, "address",
                       name_text(&r->name), "responsible", mts_responsible(r),
                       "originating-mta-report", requests[mts_first_bits(&r->indicators) >> 5 & 3],
                       "originator-report", requests[mts_first_bits(&r->indicators) >> 3 & 3]));
    return j;
}

static json_t *id_json(const struct ipm_identifier *id)
{
    return json_pack("{s:s, s:s}", "user", name_text(id->user), "local",
                     str(id->user_relative_identifier));
}

static json_t *with_extensions(json_t *j, struct ber_list list)
{
    for (size_t i = 0; i < list.count; i++) {
        const struct ipm_extension *e = BER_ITEM(list, struct ipm_extension, i);
        const char *text;
        struct ber_tlv v;

        MUST(!ber_single(e->value, &v));
        MUST(v.tag != BER_T_SET || !ipm_extended_subject(v.raw, &arena, &v.value));
        text = str(v.value);
        MUST(v.tag != BER_T_OID || !ipm_oid_text(v.value, &arena, &text));
        json_object_set_new(j, ipm_extension_find(e->type)->name,
                            v.tag == BER_T_INTEGER ? json_integer(v.value.p[0])
                                                   : json_string(text));
    }
    return j;
}

static json_t *ipm_json(const struct ipm_opened *m)
{
    const struct ipm_heading *h = m->heading;
    const struct ipm_recipient_specifier *r = h->primary_recipients.items;
    json_t *j = json_pack("{s:s, s:{s:o, s:s, s:s?}}", "kind", "ipm", "heading", "this-IPM",
                          id_json(&h->this_ipm), "originator",
                          name_text(h->originator->formal_name), "subject", m->subject);
    struct slice text;

    with_extensions(at(j, "heading"), h->extensions);
    for (size_t i = 0; i < h->primary_recipients.count; i++, r++) {
        json_t *to = json_pack("{s:s, s:[s*, s*]}", "address", name_text(r->recipient.formal_name),
                               "requests", ber_bit(&r->notification_requests, 0) ? "rn" : NULL,
                               ber_bit(&r->notification_requests, 1) ? "nrn" : NULL);

        push(at(j, "heading"), "primary-recipients", with_extensions(to, r->recipient_extensions));
    }
    for (size_t i = 0; i < m->part_count; i++) {
        MUST(!ipm_source_load(&m->parts[i].undecoded, SIZE_MAX, &arena, &text));
        push(j, "parts", json_pack("{s:s}", m->parts[i].about.type, str(text)));
    }
    return j;
}

static json_t *receipt_json(const struct ipm_ipn *n)
{
    MUST(n->choice.which == IPM_NOTIFY_RECEIPT);
    return json_pack(
        "{s:s, s:{s:o, s:s, s:s, s:s, s:s?, s:s?}}", "kind", "rn", "notification", "subject-ipm",
        id_json(&n->subject_ipm), "ipn-originator", name_text(n->originator->formal_name),
        "receipt-time", str(n->choice.receipt.receipt_time), "acknowledgment-mode",
        n->choice.receipt.acknowledgment_mode ? "automatic" : "manual", "ipm-preferred-recipient",
        n->intended_recipient ? name_text(n->intended_recipient->formal_name) : NULL,
        "conversion-eits",
        !n->conversion_eits                                                          ? NULL
        : ber_bit(&n->conversion_eits->built_in, (unsigned)mts_eit_find("ia5-text")) ? "ia5-text"
                                                                                     : "other");
}

static json_t *report_json(const struct mts_report *made)
{
    const struct mts_report_content *c = &made->content;
    const struct mts_reported_recipient *r = c->recipients.items;
    json_t *j = json_pack("{s:s, s:s, s:o, s:b}", "kind", "report", "destination",
                          name_text(&made->envelope.destination), "subject-identifier",
                          in_domain(&c->subject.gdi, "local", c->subject.local), "audited",
                          c->intermediate_trace.count > 0);

    for (size_t i = 0; i < c->recipients.count; i++, r++) {
        const struct mts_report_type *t = &r->last_trace.report_type;

        push(j, "recipients",
             json_pack(
                 "{s:i, s:s, s:b, s:s, s:i, s:i, s:s?, s:s}", "number", (int)r->number, "address",
                 name_text(&r->actual), "delivered", t->which == MTS_REPORT_DELIVERY,
                 "type-of-user", t->delivery.type_of_user == MTS_USER_OTHER ? "other" : "",
                 "reason", (int)t->non_delivery.reason, "diagnostic",
                 t->non_delivery.diagnostic.present ? (int)t->non_delivery.diagnostic.value : -1,
                 "supplementary", str(r->supplementary), "arrival",
                 str(r->last_trace.arrival_time)));
        json_object_set_new(json_array_get(at(j, "recipients"), i), "count",
                            json_integer((json_int_t)c->recipients.count));
    }
    return j;
}

json_t *object_read(struct slice apdu)
{
    struct mts_apdu decoded;
    struct ipm_opened m;
    json_t *j;

    MUST(!mts_apdu_decode(apdu, &arena, &decoded, NULL));
    if (mts_apdu_kind(&decoded) == MTS_REPORT)
        return report_json(&decoded.report);
    MUST(!ipm_open_slice(decoded.message.content, &arena, &m));
    j = m.ipn ? receipt_json(m.ipn) : ipm_json(&m);
    json_object_set_new(j, "envelope", envelope_json(&decoded.message.envelope));
    return j;
}

bool object_matches(json_t *expected, json_t *got)
{
    bool all = got != NULL;
    const char *key;
    json_t *each;

    if (json_is_array(got)) { /* An object stands for all items of a list. */
        all = json_is_array(expected) ? json_array_size(expected) == json_array_size(got)
                                      : json_array_size(got) > 0;
        EACH(each, got)
        {
            all = all && object_matches(json_is_array(expected) ? json_array_get(expected, each_i)
                                                                : expected,
                                        each);
        }
    } else if (json_is_object(expected)) {
        json_object_foreach(expected, key, each) all =
            all && object_matches(each, json_object_get(got, key));
    } else if (*text_at(expected, "") == '/' && *text_at(got, "") == '/') {
        all = or_address_equal(&name(text_at(expected, ""))->address,
                               &name(text_at(got, ""))->address);
    } else {
        all = json_equal(expected, got);
    }
    return all;
}
