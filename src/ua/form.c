/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the JSON that the web interface sends when somebody writes a message or probe, and turns
 * it into submissions for the MTA's API. An error names the field of the form, so that the page can
 * mark it. */
#include "ua/form.h"

#include "base/error.h"
#include "base/json.h"
#include "base/limits.h"
#include "text/transfer.h"
#include "ua/json_text.h"

enum { FORM_LINE_MAX = 256 * 1024 };
#define DEFERRAL_MAX_MS (INT64_C(3650) * 24 * 3600 * 1000)

static const struct member {
    const char *name;
    json_type type;
    const char *words[3];
} members[] = {
    {"from", JSON_STRING, {NULL}},
    {"to", JSON_ARRAY, {NULL}},
    {"cc", JSON_ARRAY, {NULL}},
    {"bcc", JSON_ARRAY, {NULL}},
    {"subject", JSON_STRING, {NULL}},
    {"text", JSON_STRING, {NULL}},
    {"attachments", JSON_ARRAY, {NULL}},
    {"priority", JSON_STRING, {"urgent", "normal", "non-urgent"}},
    {"report", JSON_STRING, {"none", "non-delivery", "delivery"}},
    {"receipt", JSON_TRUE, {NULL}},
    {"deferred-until-ms", JSON_INTEGER, {NULL}},
    {"in-reply-to", JSON_OBJECT, {NULL}},
    {"forward", JSON_OBJECT, {NULL}},
    {"security-label-field", JSON_STRING, {NULL}},
    {"ats", JSON_STRING, {NULL}},
    {"filing-time", JSON_STRING, {NULL}},
    {"optional-data", JSON_STRING, {NULL}},
    {"extended", JSON_TRUE, {NULL}},
    {"probe", JSON_TRUE, {NULL}},
    {0},
};

__attribute__((format(printf, 3, 4))) static bool refuse(struct ua_form *f, const char *field,
                                                         const char *format, ...)
{
    f->field = field;
    FORMAT_ARGUMENTS(f->why, sizeof(f->why), format);
    return false;
}

static bool is_probe(const struct ua_form *f)
{
    return x4_json_flag(f->json, "probe");
}

/* Unknown members are errors, because otherwise the recipients in a misspelt "bcc" would silently
 * get no copy. */
static bool check_member(struct ua_form *f, const char *name, const json_t *value)
{
    const struct member *m = members;

    while (m->name && strcmp(m->name, name) != 0)
        m++;
    if (!m->name)
        return refuse(f, name, "there is no such field");
    if ((json_is_false(value) ? JSON_TRUE : json_typeof(value)) != m->type)
        return refuse(f, name, "the value has the wrong type");
    for (size_t i = 0; i < sizeof(m->words) / sizeof(m->words[0]); i++)
        if (!m->words[0] || strcmp(m->words[i], json_string_value(value)) == 0)
            return true;
    return refuse(f, name, "must be %s, %s or %s", m->words[0], m->words[1], m->words[2]);
}

static bool check_address(struct ua_form *f, const char *field, const char *address)
{
    struct or_name name;
    struct arena arena;
    struct buf why;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE);
    buf_init(&why, LIMIT_EVENT_TEXT);
    error = or_name_check(slice_str(address), &arena, &name, &why);
    if (error && !why.len)
        buf_text(&why, x4_strerror(error));
    if (error)
        refuse(f, field, "%.200s: %.*s", address, SLICE_ARG(buf_view(&why)));
    buf_free(&why);
    arena_free(&arena);
    return !error;
}

static bool read_people(struct ua_form *f, const char *field, struct ipm_person *items,
                        struct ipm_people *out)
{
    const json_t *list = json_object_get(f->json, field);

    *out = (struct ipm_people){items, json_array_size(list)};
    if (out->count > UA_RECIPIENTS_MAX)
        return refuse(f, field, "at most %d recipients", UA_RECIPIENTS_MAX);
    for (size_t i = 0; i < out->count; i++) {
        items[i].address = json_string_value(json_array_get(list, i));
        items[i].requests = x4_json_flag(f->json, "receipt") ? IPM_REQUEST_RN | IPM_REQUEST_NRN : 0;
        if (!items[i].address)
            return refuse(f, field, "an address must be text");
        if (!check_address(f, field, items[i].address))
            return false;
    }
    return true;
}

static struct slice quoted_subject(struct ua_form *f, const json_t *replied)
{
    const struct slice digits = slice_str(x4_json_text(replied, "subject-octets"));
    struct base64_reader reader = {0, 0};

    if (!digits.len || digits.len > sizeof(f->quoted_subject))
        return SLICE_NONE;
    return slice_make(f->quoted_subject, base64_read(&reader, digits, f->quoted_subject));
}

static bool read_heading(struct ua_form *f)
{
    const json_t *replied = json_object_get(f->json, "in-reply-to");
    struct ipm_message *m = &f->message;

    f->from.address = f->originator;
    *m = (struct ipm_message){
        .this_ipm = {.address = f->originator, .local = f->identifier},
        .originator = &f->from,
        .in_reply_to = {.address = x4_json_text(replied, "address"),
                        .local = x4_json_text(replied, "local")},
        .subject = x4_json_text(f->json, "subject"),
        .quoted_subject = quoted_subject(f, replied),
        .importance = IPM_IMPORTANCE_NORMAL,
        .parts = f->parts,
    };
    if (!read_people(f, "to", f->to, &m->to) || !read_people(f, "cc", f->cc, &m->cc) ||
        !read_people(f, "bcc", f->bcc, &m->bcc))
        return false;
    if (ua_form_copies(f) == 0)
        return refuse(f, "to", "at least one recipient is needed");
    if (!ua_subject_fits(m->subject))
        return refuse(f, "subject", "at most %d characters", UA_SUBJECT_MAX);
    if (replied && (!m->in_reply_to.local || !ua_is_identifier(m->in_reply_to.local)))
        return refuse(f, "in-reply-to", "not an IPM identifier");
    return true;
}

static bool read_body(struct ua_form *f)
{
    const json_t *files = json_object_get(f->json, "attachments");
    const struct slice text = slice_str(x4_json_text(f->json, "text"));
    struct ipm_new_part *part = f->parts;
    struct slice rest = f->octets;

    if (json_array_size(files) > UA_PARTS_MAX - 2)
        return refuse(f, "attachments", "at most %d files", UA_PARTS_MAX - 2);
    if (text.len > 0)
        *part++ = ua_text_part(text, UA_TYPED);
    for (size_t i = 0; i < json_array_size(files); i++) {
        json_int_t length;
        const char *name;

        if (json_unpack(json_array_get(files, i), "{s:s, s:I!}", "name", &name, "length",
                        &length) ||
            (uint64_t)length > rest.len)
            return refuse(f, "attachments", "file %zu lacks its name, its length or octets", i + 1);
        *part++ =
            (struct ipm_new_part){IPM_PART_FILE, slice_sub(rest, 0, (size_t)length), .name = name};
        rest = slice_from(rest, (size_t)length);
    }
    if (json_object_get(f->json, "forward")) {
        mts_utctime_print(f->delivered_ms, f->delivered);
        *part = (struct ipm_new_part){.data = rest, .delivered = f->delivered};
        if (ua_set_forwarded_kind(part++))
            return refuse(f, "forward", "only interpersonal messages can be forwarded");
    } else if (rest.len > 0) {
        return refuse(f, "attachments", "%zu octets belong to no file", rest.len);
    }
    f->message.part_count = (size_t)(part - f->parts);
    return true;
}

static bool read_ats(struct ua_form *f)
{
    const struct ua_ats_request request = {.priority = x4_json_text(f->json, "ats"),
                                           .filing_time = x4_json_text(f->json, "filing-time"),
                                           .optional_data = x4_json_text(f->json, "optional-data"),
                                           .is_extended = x4_json_flag(f->json, "extended"),
                                           .transfer_priority = x4_json_text(f->json, "priority"),
                                           .now_ms = f->now_ms};
    const struct ua_ats_fault fault = ua_make_ats(&request, &f->message, &f->ats);

    for (size_t i = 0; ats_is_distress(&f->ats) && i < UA_RECIPIENTS_MAX; i++)
        f->to[i].requests = f->cc[i].requests = f->bcc[i].requests =
            IPM_REQUEST_RN | IPM_REQUEST_NRN;
    return !fault.field || refuse(f, fault.field, "%s", fault.why);
}

static bool check_deferral(struct ua_form *f)
{
    static const char field[] = "deferred-until-ms";
    const json_t *until = json_object_get(f->json, field);

    if (!until)
        return true;
    if (is_probe(f))
        return refuse(f, field, "a probe cannot be deferred");
    if (json_integer_value(until) < f->now_ms)
        return refuse(f, field, "this time has passed");
    if (json_integer_value(until) - f->now_ms > DEFERRAL_MAX_MS)
        return refuse(f, field, "at most ten years from now");
    return true;
}

json_t *ua_form_split(struct slice body, struct slice *octets)
{
    const uint8_t *end = slice_find(slice_sub(body, 0, FORM_LINE_MAX), SLICE_LIT("\n"));
    const size_t len = end ? (size_t)(end - body.p) : 0;

    *octets = slice_from(body, len + 1);
    return x4_json_parse_request(slice_sub(body, 0, len), NULL);
}

bool ua_form_read(struct ua_form *f)
{
    const char *name;
    json_t *value;

    json_object_foreach(f->json, name, value)
    {
        if (!check_member(f, name, value))
            return false;
    }
    return read_heading(f) && read_body(f) && read_ats(f) && check_deferral(f);
}

/* ---- submissions ----------------------------------------------------------------------------- */

static size_t open_copies(const struct ua_form *f)
{
    return f->message.to.count + f->message.cc.count > 0 ? 1 : 0;
}

size_t ua_form_copies(const struct ua_form *f)
{
    return open_copies(f) + f->message.bcc.count;
}

const struct ipm_person *ua_form_blind(const struct ua_form *f, size_t copy)
{
    return copy < open_copies(f) ? NULL : &f->bcc[copy - open_copies(f)];
}

static json_t *envelope_of(const struct ua_form *f, const struct ipm_person *blind)
{
    const char *report = x4_json_text(f->json, "report");
    json_t *recipients = json_array();

    if (!report)
        report = is_probe(f) ? "delivery" : "non-delivery";
    if (blind)
        json_array_append_new(recipients, ua_recipient(blind->address, report));
    for (size_t i = 0; !blind && i < f->message.to.count; i++)
        json_array_append_new(recipients, ua_recipient(f->to[i].address, report));
    for (size_t i = 0; !blind && i < f->message.cc.count; i++)
        json_array_append_new(recipients, ua_recipient(f->cc[i].address, report));
    return json_pack("{s:s, s:o, s:s*, s:O*, s:s*}", "originator", f->originator, "recipients",
                     recipients, "priority", x4_json_text(f->json, "priority"), "deferred-until-ms",
                     json_object_get(f->json, "deferred-until-ms"), "security-label-field",
                     x4_json_text(f->json, "security-label-field"));
}

/* The content is composed for a probe too, because a probe states the length and the types of the
 * message that it stands for. */
int ua_form_write(const struct ua_form *f, size_t copy, struct buf *out)
{
    const struct ipm_person *blind = ua_form_blind(f, copy);
    json_t *envelope = envelope_of(f, blind);
    struct buf content;
    int error;

    buf_init(&content, out->max);
    error = ua_compose(&f->message, blind, envelope, &content);
    if (!error)
        error = ua_envelope_line(envelope, (int64_t)content.len, out);
    if (!error && !is_probe(f))
        buf_slice(out, buf_view(&content));
    buf_free(&content);
    json_decref(envelope);
    return error ? error : out->error;
}
