/* SPDX-License-Identifier: Apache-2.0 */
/* An object's envelope as JSON. */

#include "management/object/object.h"
#include "base/error.h"
#include "base/limits.h"
#include "ipm/convert/convert.h"
#include "mta/spool/damage.h"
#include "mts/content_type.h"
#include "mts/signature.h"
#include "ua/envelope_json.h"

static json_t *gdi_json(const struct mts_gdi *gdi)
{
    return json_pack("{s:o, s:o, s:o*}", "country", control_text(gdi->country.value), "admd",
                     control_text(gdi->admd.value), "prmd",
                     gdi->prmd.which ? control_text(gdi->prmd.value) : NULL);
}

static json_t *attempted_json(const struct mts_supplied *info)
{
    if (info->routing_action != MTS_REROUTED)
        return NULL;
    switch (info->attempted.which) {
    case MTS_ATTEMPTED_MTA: return control_text(info->attempted.mta);
    case MTS_ATTEMPTED_DOMAIN: return gdi_json(&info->attempted.domain);
    default: return info->attempted_domain ? gdi_json(info->attempted_domain) : json_string("?");
    }
}

static json_t *element_json(const struct mts_trace_element *e, int64_t now)
{
    json_t *attempted = attempted_json(&e->info), *deferred = ua_time(e->info.deferred_time, now);
    json_t *out =
        json_pack("{s:o, s:o*, s:o, s:s, s:o*, s:o*}", "domain", gdi_json(&e->gdi), "mta-name",
                  slice_present(e->mta_name) ? control_text(e->mta_name) : NULL, "arrival-ms",
                  ua_time(e->info.arrival_time, now), "action", attempted ? "rerouted" : "relayed",
                  "attempted", attempted, "deferred-ms", json_is_null(deferred) ? NULL : deferred);

    if (ber_bit(&e->info.other_actions, 0)) /* OtherActions: redirected(0), dl-operation(1) */
        json_object_set_new(out, "redirected", json_true());
    if (ber_bit(&e->info.other_actions, 1))
        json_object_set_new(out, "dl-operation", json_true());
    return out;
}

static json_t *trace_json(struct ber_list trace, int64_t now)
{
    json_t *list = json_array();

    for (size_t i = 0; i < trace.count; i++)
        json_array_append_new(list,
                              element_json(BER_ITEM(trace, struct mts_trace_element, i), now));
    return list;
}

static const char *request_name(const struct ber_bits *bits)
{
    if (ber_bit(bits, MTS_ORIGINATOR_REPORT))
        return "delivery";
    return ber_bit(bits, MTS_ORIGINATOR_NON_DELIVERY_REPORT) ? "non-delivery" : "none";
}

static json_t *recipients_json(const struct mts_envelope *env, int64_t now)
{
    json_t *list = json_array();

    BER_FOR(const struct mts_recipient, r, env->recipients) {
        json_array_append_new(
            list, json_pack("{s:o, s:I, s:b, s:s, s:s*, s:o*}", "address",
                            control_address(&r->name.address), "number", (json_int_t)r->number,
                            "responsible", mts_responsible(r), "report",
                            request_name(&r->indicators), "malformed", r->unread, "redirections",
                            ua_redirections(&r->extensions, now)));
    }
    return list;
}

static json_t *content_type_json(const struct mts_content_type *type)
{
    struct buf text;

    buf_init(&text, LIMIT_EVENT_TEXT);
    mts_content_type_print(type, &text);
    return control_string_of(&text, "");
}

json_t *control_content_type_text(const struct mts_content_type *type)
{
    struct buf text;
    json_t *out;

    buf_init(&text, LIMIT_EVENT_TEXT);
    out = mts_content_type_describe(type, &text) ? control_text(buf_view(&text)) : NULL;
    buf_free(&text);
    return out;
}

static json_t *extensions_json(const struct ber_list *extensions)
{
    json_t *list = json_array();

    for (size_t i = 0; i < extensions->count; i++) {
        struct buf name;

        buf_init(&name, LIMIT_EVENT_TEXT);
        mts_extension_print_id(BER_ITEM(*extensions, struct mts_extension, i), &name);
        json_array_append_new(list, control_string_of(&name, "?"));
    }
    return list;
}

/* In the form that POST /v1/messages accepts. */
static json_t *information_types_json(const struct mts_eits *eits)
{
    json_t *list = json_array();

    for (unsigned bit = 0; bit < 32; bit++)
        if (ber_bit(&eits->built_in, bit) && mts_eit_name(bit))
            json_array_append_new(list, json_string(mts_eit_name(bit)));
    for (size_t i = 0; i < eits->extended.count; i++) {
        char oid[LIMIT_ORADDR_TEXT];

        if (ber_oid_print(*BER_ITEM(eits->extended, struct slice, i), oid, sizeof(oid)) > 0)
            json_array_append_new(list, json_string(oid));
    }
    return list;
}

static void put_converted(json_t *out, const struct mts_eits *eits)
{
    struct ipm_types types;
    struct buf text;

    if (!eits)
        return;
    types = ipm_types_of(eits);
    buf_init(&text, LIMIT_EVENT_TEXT);
    ipm_types_print(&types, &text);
    json_object_set_new(out, "converted-information-types", information_types_json(eits));
    json_object_set_new(out, "converted", control_text(buf_view(&text)));
    buf_free(&text);
}

static json_t *message_json(const struct mts_envelope *env, struct arena *arena, int64_t now)
{
    json_t *out =
        json_pack("{s:o, s:s, s:o, s:o*, s:o, s:o, s:o, s:o}", "originator",
                  control_address(&env->originator.address), "priority",
                  mta_priority_name((int)env->priority), "content-type",
                  content_type_json(&env->content_type), "content-type-text",
                  control_content_type_text(&env->content_type), "recipients",
                  recipients_json(env, now), "trace", trace_json(env->trace, now), "internal-trace",
                  trace_json(mts_internal_trace(&env->extensions, arena, NULL), now), "extensions",
                  extensions_json(&env->extensions));

    json_object_set_new(
        out, "disclose-recipients",
        json_boolean(ber_bit(&env->indicators, MTS_DISCLOSURE_OF_OTHER_RECIPIENTS)));
    if (mts_is_signed(env))
        ua_put_signature(out);
    if (env->original_eits)
        json_object_set_new(out, "encoded-information-types",
                            information_types_json(env->original_eits));
    put_converted(out, mts_converted_eits(&env->trace));
    if (slice_present(env->deferred_delivery_time))
        json_object_set_new(out, "deferred-until-ms", ua_time(env->deferred_delivery_time, now));
    if (slice_present(env->content_identifier))
        json_object_set_new(out, "content-identifier", control_text(env->content_identifier));
    return out;
}

static json_t *reported_json(const struct mts_reported_recipient *r, int64_t now)
{
    json_t *out = ua_reported(
        r, slice_present(r->supplementary) ? control_text(r->supplementary) : NULL, now);

    json_object_set_new(out, "for-originator", json_boolean(mts_report_wanted_by_user(r)));
    return out;
}

static json_t *report_json(const struct mts_report *report, int64_t now)
{
    json_t *list = json_array();
    json_t *out;

    for (size_t i = 0; i < report->content.recipients.count; i++)
        json_array_append_new(
            list, reported_json(
                      BER_ITEM(report->content.recipients, struct mts_reported_recipient, i), now));
    out = json_pack("{s:o, s:o, s:o, s:o, s:o*}", "destination",
                    control_address(&report->envelope.destination.address), "subject-mts-id",
                    ua_mts_id(&report->content.subject), "results", list, "trace",
                    trace_json(report->envelope.trace, now), "content-type-text",
                    control_content_type_text(&report->content.content_type));
    if (slice_present(report->content.content_identifier))
        json_object_set_new(out, "content-identifier",
                            control_text(report->content.content_identifier));
    return out;
}

/* The readable part of an APDU that could not be decoded. */
static json_t *quarantined_json(const struct store_object *object, struct arena *arena, int64_t now)
{
    struct mts_apdu apdu;
    const struct mts_envelope *env =
        mta_quarantine_read(object, arena, &apdu) ? mts_apdu_envelope(&apdu) : NULL;
    json_t *out = env ? message_json(env, arena, now) : json_object();

    if (env)
        (void)ua_put_label(out, mts_marking_of_apdu(&apdu), &env->extensions, arena);
    json_object_set_new(out, "problem", json_string("the APDU could not be decoded"));
    return out;
}

int control_object_describe(const struct store_object *object, int64_t now_ms, json_t **json)
{
    struct mts_apdu apdu;
    struct arena arena;
    json_t *out = NULL;
    int error = X4_OK;

    arena_init(&arena, CONTROL_ARENA);
    if (object->kind == STORE_QUARANTINE)
        out = quarantined_json(object, &arena, now_ms);
    else if (!(error = mts_apdu_decode(object->envelope, &arena, &apdu, NULL)))
        out = mts_apdu_envelope(&apdu) ? message_json(mts_apdu_envelope(&apdu), &arena, now_ms)
                                       : report_json(&apdu.report, now_ms);
    if (out && object->kind != STORE_QUARANTINE)
        ua_put_lists(out, mts_apdu_extensions(&apdu), mts_apdu_kind(&apdu) == MTS_REPORT, &arena,
                     now_ms);
    if (out && object->kind != STORE_QUARANTINE &&
        ua_put_label(out, mts_marking_of_apdu(&apdu), mts_apdu_extensions(&apdu), &arena)) {
        json_decref(out); /* It must not pass for a message without a label. */
        out = NULL;
    }
    if (out) {
        json_object_set_new(out, "mts-id", control_text(object->mts_id));
        json_object_set_new(out, "kind", json_string(mta_kind_name(object->kind)));
        json_object_set_new(out, "arrival-ms", json_integer((json_int_t)object->arrival_ms));
        json_object_set_new(out, "content-length", json_integer((json_int_t)object->content_len));
        json_object_set_new(out, "source", control_text(object->source));
        json_object_set_new(out, "from", control_text(object->source)); /* a documented synonym */
    }
    arena_free(&arena);
    *json = out;
    return error ? mta_damage_of_decoding(error) : out ? X4_OK : X4_ENOMEM;
}

int control_raise_label(json_t *shown, int64_t rank, struct mts_marking within)
{
    return within.rank > rank && json_object_set_new(shown, "security-label", ua_marking(within))
               ? X4_ENOMEM
               : X4_OK;
}
