/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the JSON envelope of a submission, and turns it into the values for mts_submit(). */
#include "ua/envelope_reader.h"

#include "base/json.h"
#include "base/limits.h"
#include "ber/constraint.h"
#include "mts/amend.h"
#include "mts/content_type.h"
#include "text/transfer.h"

#include <stdio.h>
#include <stdlib.h>

enum { INDICATOR = 0x80 };

/* value is NULL if the problem is not about a particular text. */
static int problem(struct ua_envelope_reader *r, const char *field, const char *value,
                   const char *what)
{
    if (value)
        snprintf(r->why, sizeof(r->why), "%s: \"%s\" %s", field, value, what);
    else
        snprintf(r->why, sizeof(r->why), "%s: %s", field, what);
    return X4_EINVAL;
}

static int beyond(struct ua_envelope_reader *r, const char *field, int bound, const char *unit)
{
    snprintf(r->why, sizeof(r->why), "%s: X.411 allows at most %d %s", field, bound, unit);
    return X4_EINVAL;
}

/* A permitted member of a JSON object. */
struct member {
    const char *name;
    json_type type; /* JSON_TRUE: true or false */
};

static const struct member envelope_members[] = {
    {"originator", JSON_STRING},
    {"recipients", JSON_ARRAY},
    {"priority", JSON_STRING},
    {"content-type", JSON_STRING},
    {"content-identifier", JSON_STRING},
    {"encoded-information-types", JSON_ARRAY},
    {"content-length", JSON_INTEGER},
    {"deferred-until-ms", JSON_INTEGER},
    {"latest-delivery-ms", JSON_INTEGER},
    {"disclose-recipients", JSON_TRUE},
    {"conversion-prohibited", JSON_TRUE},
    {"conversion-with-loss-prohibited", JSON_TRUE},
    {"composed", JSON_TRUE},
    {"expansion-prohibited", JSON_TRUE},
    {"alternate-recipient-allowed", JSON_TRUE},
    {"redirection-prohibited", JSON_TRUE},
    {"return-content", JSON_TRUE},
    {"security-label-field", JSON_STRING},
    {NULL, JSON_NULL},
};
static const struct member recipient_members[] = {{"address", JSON_STRING},
                                                  {"report", JSON_STRING},
                                                  {"audited", JSON_TRUE},
                                                  {"alternate", JSON_STRING},
                                                  {NULL, JSON_NULL}};

/* Unknown members are errors. Otherwise a misspelt deferred-until-ms would send the message at
 * once. */
static int check_members(struct ua_envelope_reader *r, const json_t *object,
                         const struct member *members)
{
    static const char *const types[] = {[JSON_STRING] = "a string",
                                        [JSON_ARRAY] = "an array",
                                        [JSON_INTEGER] = "an integer",
                                        [JSON_TRUE] = "true or false"};

    JSON_FOR_MEMBER(name, value, object) {
        const json_type type = json_is_false(value) ? JSON_TRUE : json_typeof(value);
        const struct member *m = members;

        while (m->name && strcmp(m->name, name) != 0)
            m++;
        if (m->name && (type == m->type || type == JSON_NULL))
            continue;
        if (m->name)
            snprintf(r->why, sizeof(r->why), "%s: must be %s", name, types[m->type]);
        else
            snprintf(r->why, sizeof(r->why), "%s: unknown field", name);
        return X4_EINVAL;
    }
    return X4_OK;
}

/* Keeps only the encoded name, because the decoded one needs many times as much memory. */
static int encode_name(struct ua_envelope_reader *r, struct slice text, struct or_name *out,
                       struct buf *why)
{
    struct or_name name;
    int error = or_name_check(text, r->scratch, &name, why);

    if (error)
        return error;
    *out = (struct or_name){.raw = SLICE_NONE};
    return mts_encode(&ber_type_or_name, &name, r->arena, &out->raw);
}

static int read_name(struct ua_envelope_reader *r, const char *text, struct or_name *out)
{
    struct buf why;
    int error;

    if (!text)
        return problem(r, "address", NULL, "a value is required");
    buf_init(&why, LIMIT_EVENT_TEXT);
    error = encode_name(r, slice_str(text), out, &why);
    arena_reset(r->scratch);
    if (error && !why.len)
        buf_text(&why, x4_strerror(error));
    if (error)
        snprintf(r->why, sizeof(r->why), "%s: %.*s", text, SLICE_ARG(buf_view(&why)));
    buf_free(&why);
    return error ? X4_EINVAL : X4_OK;
}

static int read_alternate(struct ua_envelope_reader *r, const json_t *json,
                          struct mts_submit_recipient *out)
{
    const char *text = x4_json_text(json, "alternate");
    struct or_name *name;

    if (!text)
        return X4_OK;
    out->alternate = name = arena_alloc(r->arena, sizeof(*name));
    return name ? read_name(r, text, name) : X4_ENOMEM;
}

static int read_recipient(struct ua_envelope_reader *r, const json_t *json,
                          struct mts_submit_recipient *out)
{
    const char *report = x4_json_text(json, "report");
    struct or_name *name = arena_alloc(r->arena, sizeof(*name));
    int error = name ? check_members(r, json, recipient_members) : X4_ENOMEM;

    if (error)
        return error;
    out->name = name;
    out->report = MTS_NON_DELIVERY_REPORT;
    if (report && strcmp(report, "none") == 0)
        out->report = MTS_NO_REPORT;
    else if (report && strcmp(report, "delivery") == 0)
        out->report = MTS_REPORT_BOTH;
    else if (report && strcmp(report, "non-delivery") != 0)
        return problem(r, "report", report, "is not none, non-delivery or delivery");
    out->audited = x4_json_flag(json, "audited");
    error = read_name(r, x4_json_text(json, "address"), name);
    return error ? error : read_alternate(r, json, out);
}

static int begin_recipients(struct ua_envelope_reader *r)
{
    size_t count = json_array_size(json_object_get(r->json, "recipients"));

    if (count == 0)
        return problem(r, "recipients", NULL, "at least one recipient is required");
    if (count > LIMIT_RECIPIENTS)
        return problem(r, "recipients", NULL, "too many recipients");
    r->recipients = arena_array(r->arena, count, sizeof(*r->recipients));
    r->s.recipients = r->recipients;
    return r->recipients ? X4_OK : X4_ENOMEM;
}

bool ua_envelope_has_more(const struct ua_envelope_reader *r)
{
    return r->s.recipient_count < json_array_size(json_object_get(r->json, "recipients"));
}

int ua_envelope_read_recipients(struct ua_envelope_reader *r, size_t most)
{
    const json_t *list = json_object_get(r->json, "recipients");
    int error = X4_OK;

    for (size_t n = 0; n < most && !error && ua_envelope_has_more(r); n++) {
        const size_t i = r->s.recipient_count++;

        error = read_recipient(r, json_array_get(list, i), &r->recipients[i]);
    }
    return error;
}

static int read_priority(struct ua_envelope_reader *r)
{
    const char *text = x4_json_text(r->json, "priority");

    if (!text || strcmp(text, "normal") == 0)
        r->s.priority = MTS_NORMAL;
    else if (strcmp(text, "urgent") == 0)
        r->s.priority = MTS_URGENT;
    else if (strcmp(text, "non-urgent") == 0)
        r->s.priority = MTS_NON_URGENT;
    else
        return problem(r, "priority", text, "is not urgent, normal or non-urgent");
    return X4_OK;
}

static int read_content_type(struct ua_envelope_reader *r)
{
    const char *text = x4_json_text_or(r->json, "content-type", "p22");
    const int error = mts_content_type_parse(text, r->arena, &r->s.content_type);

    if (error == X4_ELIMIT)
        return problem(r, "content-type", text, "is greater than 32767");
    if (error == X4_ESYNTAX)
        return problem(r, "content-type", text, "is neither a known name nor an object identifier");
    return error;
}

/* Names from X.411 become bits; object identifiers are kept. */
static int read_information_types(struct ua_envelope_reader *r)
{
    const json_t *list = json_object_get(r->json, "encoded-information-types");
    size_t count = json_array_size(list);
    struct mts_eits *eits;
    struct slice *extended;
    uint32_t bits = 0;

    if (count == 0)
        return X4_OK;
    eits = arena_alloc(r->arena, sizeof(*eits));
    extended = arena_array(r->arena, count, sizeof(*extended));
    if (!eits || !extended)
        return X4_ENOMEM;
    for (size_t i = 0; i < count; i++) {
        const char *text = json_string_value(json_array_get(list, i));
        int bit = text ? mts_eit_find(text) : -1;

        if (!text)
            return problem(r, "encoded-information-types", NULL, "each item must be a string");
        if (bit >= 0)
            bits |= 1u << bit;
        else if (ber_oid_parse(text, r->arena, &extended[eits->extended.count++]))
            return problem(r, "encoded-information-types", text,
                           "is neither a known name nor an object identifier");
    }
    if (eits->extended.count > MTS_UB_INFORMATION_TYPES)
        return beyond(r, "encoded-information-types", MTS_UB_INFORMATION_TYPES,
                      "object identifiers");
    if (eits->extended.count > 0) /* SET SIZE (1..ub), so an empty set must be absent */
        eits->extended.items = extended;
    r->s.eits = eits;
    return mts_eits_set_built_in(eits, bits, r->arena);
}

static void read_indicators(struct ua_envelope_reader *r)
{
    static const struct {
        const char *name;
        unsigned bit;
    } flags[] = {{"disclose-recipients", MTS_DISCLOSURE_OF_OTHER_RECIPIENTS},
                 {"conversion-prohibited", MTS_IMPLICIT_CONVERSION_PROHIBITED},
                 {"alternate-recipient-allowed", MTS_ALTERNATE_RECIPIENT_ALLOWED},
                 {"return-content", MTS_CONTENT_RETURN_REQUEST}};

    for (size_t i = 0; i < sizeof(flags) / sizeof(flags[0]); i++) {
        if (x4_json_flag(r->json, flags[i].name))
            r->s.indicators |= (uint8_t)(INDICATOR >> flags[i].bit);
    }
    r->s.dl_expansion_prohibited = x4_json_flag(r->json, "expansion-prohibited");
}

/* The whole ExtensionField is copied, so that the security label keeps its criticality. */
int ua_decode_label(const char *text, struct arena *arena, struct slice *label)
{
    uint8_t *octets = arena_alloc(arena, strlen(text) + 1);
    struct mts_extension field;

    if (!octets)
        return X4_ENOMEM;
    *label =
        slice_make(octets, base64_read(&(struct base64_reader){0, 0}, slice_str(text), octets));
    if (ber_decode(&ber_type_extension_field, *label, arena, &field, NULL, NULL) ||
        mts_extension_id(&field).standard != MTS_EXT_MESSAGE_SECURITY_LABEL)
        return X4_EINVAL;
    return X4_OK;
}

static int read_label(struct ua_envelope_reader *r)
{
    const char *text = x4_json_text(r->json, "security-label-field");
    const int error = text ? ua_decode_label(text, r->arena, &r->s.label) : X4_OK;

    if (error == X4_EINVAL)
        return problem(r, "security-label-field", text,
                       "is not a base64-encoded security label extension");
    return error;
}

static int64_t read_time(const struct ua_envelope_reader *r, const char *name)
{
    const json_t *v = json_object_get(r->json, name);

    return json_is_integer(v) ? json_integer_value(v) : MTS_NO_TIME;
}

int ua_envelope_begin(struct ua_envelope_reader *r)
{
    const json_t *length = json_object_get(r->json, "content-length");
    const char *id = x4_json_text(r->json, "content-identifier");
    int error = check_members(r, r->json, envelope_members);

    if (!error)
        error = read_name(r, x4_json_text(r->json, "originator"), &r->originator);
    r->s.originator = &r->originator;
    r->s.deferred_ms = read_time(r, "deferred-until-ms");
    r->s.latest_ms = read_time(r, "latest-delivery-ms");
    r->s.content_length = json_is_integer(length) ? json_integer_value(length) : -1;
    r->s.recipient_reassignment_prohibited = x4_json_flag(r->json, "redirection-prohibited");
    if (id)
        r->s.content_identifier = slice_str(id);
    r->s.conversion_with_loss_prohibited = x4_json_flag(r->json, "conversion-with-loss-prohibited");
    read_indicators(r);
    if (!error && r->s.kind == MTS_PROBE && r->s.content_length > MTS_UB_CONTENT_LENGTH)
        error = beyond(r, "content-length", MTS_UB_CONTENT_LENGTH, "octets");
    if (!error && id && !ber_is_within(&ber_type_content_identifier, &r->s.content_identifier))
        error = problem(r, "content-identifier", id,
                        "must be 1 to 16 letters, digits, spaces or '()+,-./:=?");
    if (!error)
        error = begin_recipients(r);
    if (!error)
        error = read_priority(r);
    if (!error)
        error = read_content_type(r);
    if (!error)
        error = read_information_types(r);
    return error ? error : read_label(r);
}
