/* SPDX-License-Identifier: Apache-2.0 */
/* Converts a compose form into a message, and validates a form that the web
 * console has sent. An error names the field of the form, so that the page can highlight it. */
#include "ua/form.h"

#include "base/error.h"
#include "base/json.h"
#include "base/limits.h"
#include "base/words.h"
#include "ipm/open/open.h"
#include "text/transfer.h"
#include "ua/encoding_check.h"
#include "ua/envelope_reader.h"
#include "ua/file_part.h"
#include "ua/inherited_label.h"

#include <assert.h>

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
    {"reply-to-entry", JSON_STRING, {NULL}},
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

__attribute__((format(printf, 2, 3))) static void add_warning(struct ua_form *f, const char *format,
                                                              ...)
{
    const size_t used = strlen(f->warnings);
    char line[sizeof(f->why)];

    FORMAT_ARGUMENTS(line, sizeof(line), format);
    if (used + strlen(line) + 1 < sizeof(f->warnings))
        snprintf(f->warnings + used, sizeof(f->warnings) - used, "%s\n", line);
}

/* ---- the message ----------------------------------------------------------------------------- */

unsigned ua_form_requests(const struct ua_form *f)
{
    if (x4_json_flag(f->json, "receipt") || ats_is_distress(&f->ats))
        return IPM_REQUEST_RN | IPM_REQUEST_NRN;
    return x4_json_flag(f->json, "non-receipt") ? IPM_REQUEST_NRN : 0;
}

const char *ua_form_address(const json_t *recipient)
{
    return x4_json_text_or(recipient, "address", json_string_value(recipient));
}

static bool prepare_recipients(struct ua_form *f, const char *field, struct ipm_people *out)
{
    const json_t *list = json_object_get(f->json, field);
    struct ipm_person *items = arena_array(f->arena, json_array_size(list), sizeof(*items));

    *out = (struct ipm_people){items, json_array_size(list)};
    if (!items)
        return refuse(f, field, "out of memory");
    for (size_t i = 0; i < out->count; i++) {
        const char *address = ua_form_address(json_array_get(list, i));

        items[i] = (struct ipm_person){.address = address,
                                       .free_form_name =
                                           x4_json_text(json_object_get(f->json, "names"), address),
                                       .requests = ua_form_requests(f),
                                       .reply_requested = x4_json_flag(f->json, "reply-requested")};
    }
    return true;
}

struct slice ua_encoded_identifier(const char *base64, struct arena *arena)
{
    const struct slice digits = slice_str(base64);
    uint8_t *octets = digits.len ? arena_alloc(arena, digits.len) : NULL;
    struct base64_reader reader = {0, 0};
    struct ipm_identifier id;
    struct slice tlv;

    if (!octets)
        return SLICE_NONE;
    tlv = slice_make(octets, base64_read(&reader, digits, octets));
    octets[0] = 0x6b; /* [APPLICATION 11], which some heading fields replace with their own tag */
    return ber_decode(&ipm_type_identifier, tlv, arena, &id, NULL, NULL) ? SLICE_NONE : tlv;
}

static struct ipm_id id_of(struct ua_form *f, const json_t *id)
{
    return (struct ipm_id){.address = x4_json_text(id, "address"),
                           .local = x4_json_text(id, "local"),
                           .tlv = ua_encoded_identifier(x4_json_text(id, "encoded"), f->arena)};
}

static bool prepare_ids(struct ua_form *f, const char *field, struct ipm_ids *out)
{
    const json_t *list = json_object_get(f->json, field);
    struct ipm_id *items = arena_array(f->arena, json_array_size(list), sizeof(*items));

    *out = (struct ipm_ids){items, json_array_size(list)};
    if (!items)
        return refuse(f, field, "out of memory");
    for (size_t i = 0; i < out->count; i++)
        items[i] = id_of(f, json_array_get(list, i));
    return true;
}

static bool prepare_ats(struct ua_form *f)
{
    const struct ua_ats_request request = {.priority = x4_json_text(f->json, "ats"),
                                           .filing_time = x4_json_text(f->json, "filing-time"),
                                           .optional_data = x4_json_text(f->json, "optional-data"),
                                           .is_extended = x4_json_flag(f->json, "extended"),
                                           .transfer_priority = x4_json_text(f->json, "priority"),
                                           .answered = f->answered,
                                           .now_ms = f->now_ms};
    const struct ua_ats_fault fault = ua_make_ats(&request, &f->message, &f->ats);

    f->needs_extended = fault.needs_extended;
    if (fault.field)
        return refuse(f, fault.field, "%s", fault.why);
    return true;
}

bool ua_form_prepare(struct ua_form *f)
{
    const int importance =
        words_index("low|normal|high", x4_json_text_or(f->json, "importance", "normal"));
    const int sensitivity =
        words_index("|personal|private|confidential", x4_json_text(f->json, "sensitivity"));
    struct ipm_message *m = &f->message;

    assert(importance >= 0 && sensitivity >= 0 && m->part_count <= UA_PARTS_MAX);
    f->from.address = f->originator;
    m->originator = &f->from;
    m->this_ipm = (struct ipm_id){.address = f->originator, .local = f->identifier};
    m->in_reply_to = id_of(f, json_object_get(f->json, "in-reply-to"));
    m->subject = x4_json_text(f->json, "subject");
    m->importance = (enum ipm_importance)importance;
    m->sensitivity = (enum ipm_sensitivity)sensitivity;
    m->parts = f->parts;
    if (!prepare_ats(f))
        return false;
    if (!prepare_recipients(f, "to", &m->to) || !prepare_recipients(f, "cc", &m->cc) ||
        !prepare_recipients(f, "bcc", &m->bcc))
        return false;
    return prepare_ids(f, "obsoletes", &m->obsoletes) && prepare_ids(f, "related", &m->related);
}

/* ---- what the web interface sends ------------------------------------------------------------ */

static bool refuse_unknown(struct ua_form *f, const char *name)
{
    struct buf names;

    buf_init(&names, sizeof(f->why));
    for (const struct member *m = members; m->name; m++)
        buf_printf(&names, "%s%s", m == members ? "" : ", ", m->name);
    refuse(f, name, "unknown field; the fields are %.*s", SLICE_ARG(buf_view(&names)));
    buf_free(&names);
    return false;
}

/* Unknown members are errors, because otherwise the recipients in a misspelt "bcc" would silently
 * get no copy. */
static bool check_member(struct ua_form *f, const char *name, const json_t *value)
{
    static const char *const types[] = {[JSON_OBJECT] = "an object",
                                        [JSON_ARRAY] = "an array",
                                        [JSON_STRING] = "a string",
                                        [JSON_INTEGER] = "an integer",
                                        [JSON_TRUE] = "true or false"};
    const struct member *m = members;

    while (m->name && strcmp(m->name, name) != 0)
        m++;
    if (!m->name)
        return refuse_unknown(f, name);
    if ((json_is_false(value) ? JSON_TRUE : json_typeof(value)) != m->type)
        return refuse(f, name, "the value has the wrong type; it must be %s", types[m->type]);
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

static bool check_recipient_list(struct ua_form *f, const char *field)
{
    const json_t *list = json_object_get(f->json, field);

    if (json_array_size(list) > UA_RECIPIENTS_MAX)
        return refuse(f, field, "at most %d recipients are allowed", UA_RECIPIENTS_MAX);
    JSON_FOR(item, list) {
        if (!json_is_string(item))
            return refuse(f, field, "an address must be a string");
    }
    return true;
}

static bool check_recipients(struct ua_form *f, const char *field)
{
    JSON_FOR(item, json_object_get(f->json, field)) {
        if (!check_address(f, field, json_string_value(item)))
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

    f->message.quoted_subject = quoted_subject(f, replied);
    if (!check_recipients(f, "to") || !check_recipients(f, "cc") || !check_recipients(f, "bcc"))
        return false;
    if (ua_form_copies(f) == 0)
        return refuse(f, "to", "at least one recipient is required");
    if (!ua_subject_fits(x4_json_text(f->json, "subject")))
        return refuse(f, "subject", "must be at most %d characters", UA_SUBJECT_MAX);
    if (!replied)
        return true;
    if (!x4_json_text(replied, "local") || !ua_is_identifier(x4_json_text(replied, "local")))
        return refuse(f, "in-reply-to", "not an IPM identifier");
    return true;
}

static bool read_text(struct ua_form *f, struct slice text, struct ipm_new_part *part)
{
    const struct ua_encoding_check check = ua_check_text_encoding(text);

    if (*check.problem)
        return refuse(f, "text", "the text %s", check.problem);
    *part = ua_text_part(text, UA_TYPED);
    return true;
}

/* A sender who chooses the body part would rather get a non-delivery report than a conversion. */
static int prohibit_conversion(struct ua_form *f)
{
    json_t *envelope = json_pack("{s:b}", "conversion-prohibited", true);

    return json_object_set_new(f->json, "envelope", envelope) ? X4_ENOMEM : X4_OK;
}

/* A file that contradicts its declared encoding is refused only as "text", because only that body
 * part would be labelled with the wrong character set. */
static bool read_attachment(struct ua_form *f, size_t number, const json_t *fields,
                            struct slice data, struct ipm_new_part *part)
{
    const struct ua_encoding_check check = ua_check_file_encoding(data);
    const json_t *chosen = json_object_get(fields, "send-as");
    struct ipm_source *octets = arena_alloc(f->arena, sizeof(*octets));
    const struct ua_file file = {chosen ? json_string_value(chosen) : "file",
                                 x4_json_text(fields, "name"), octets, check.declared.set};
    int error = octets ? ipm_source_borrow(data, f->arena, octets) : X4_ENOMEM;

    if (!file.send_as || words_index(UA_SEND_AS_VALUES, file.send_as) < 0)
        return refuse(f, "attachments",
                      "file %zu: send-as must be text, ia5, file, binary or x435; for an ATS "
                      "message, use the fields 'ats' and 'text'",
                      number);
    if (*check.problem && strcmp(file.send_as, "text") == 0)
        return refuse(f, "attachments", "file %zu %s", number, check.problem);
    if (*check.problem)
        add_warning(f, "file %zu %s", number, check.problem);
    if (!error)
        error = ua_pack_file(file, f->arena, part);
    if (!error && chosen)
        error = prohibit_conversion(f);
    if (error)
        return refuse(f, "attachments", "file %zu: %s", number,
                      error == X4_EUNSUPP ? UA_NOT_TEXT : x4_strerror(error));
    return true;
}

static bool has_interchange(const struct ipm_message *m)
{
    for (size_t i = 0; i < m->part_count; i++) {
        if (m->parts[i].kind == IPM_PART_INTERCHANGE)
            return true;
    }
    return false;
}

/* edim_write() uses only the first part and the first recipient. */
static bool check_edi_message(struct ua_form *f)
{
    const struct ipm_message *m = &f->message;

    if (!has_interchange(m))
        return true;
    if (m->part_count > 1 || m->ats)
        return refuse(f, "attachments",
                      "send-as x435 requires a single file, without 'text', 'forward' or 'ats'");
    if (m->to.count != 1 || m->cc.count || m->bcc.count)
        return refuse(f, "to",
                      "send-as x435 requires exactly one recipient, without 'cc' or 'bcc'");
    if (slice_str(m->subject).len || m->in_reply_to.local)
        add_warning(
            f, "an X.435 message has no subject or in-reply-to, so these fields were not sent");
    return true;
}

static bool read_body(struct ua_form *f)
{
    const json_t *files = json_object_get(f->json, "attachments");
    const struct slice text = slice_str(x4_json_text(f->json, "text"));
    struct ipm_new_part *part = f->parts;
    struct slice rest = f->octets;

    if (json_array_size(files) > UA_PARTS_MAX - 2)
        return refuse(f, "attachments", "at most %d files are allowed", UA_PARTS_MAX - 2);
    if (text.len > 0 && !read_text(f, text, part++))
        return false;
    JSON_FOR_AT(i, file, files) {
        json_int_t length;
        const char *name;
        json_t *send_as;

        if (json_unpack(file, "{s:s, s:I, s?o!}", "name", &name, "length", &length, "send-as",
                        &send_as) ||
            (uint64_t)length > rest.len)
            return refuse(f, "attachments",
                          "file %zu has no name or length, or its data is incomplete", i + 1);
        if (!read_attachment(f, i + 1, file, slice_sub(rest, 0, (size_t)length), part++))
            return false;
        rest = slice_from(rest, (size_t)length);
    }
    if (json_object_get(f->json, "forward")) {
        mts_utctime_print(f->delivered_ms, f->delivered);
        *part = (struct ipm_new_part){.data = rest, .delivered = f->delivered};
        if (ua_set_forwarded_kind(part++))
            return refuse(f, "forward", "only interpersonal messages can be forwarded");
    } else if (rest.len > 0) {
        return refuse(f, "attachments", "%zu bytes of data do not belong to any file", rest.len);
    }
    f->message.part_count = (size_t)(part - f->parts);
    return true;
}

static bool check_label(struct ua_form *f)
{
    static const char field[] = "security-label-field";
    const char *text = x4_json_text(f->json, field);
    struct slice label;

    if (text && ua_decode_label(text, f->arena, &label))
        return refuse(f, field, "must be a security label in base64, as in a received entry");
    return true;
}

static bool check_deferral(struct ua_form *f)
{
    static const char field[] = "deferred-until-ms";
    const json_t *until = json_object_get(f->json, field);

    if (!until)
        return true;
    if (x4_json_flag(f->json, "probe"))
        return refuse(f, field, "a probe cannot be deferred");
    if (json_integer_value(until) < f->now_ms)
        return refuse(f, field, "the time is in the past");
    if (json_integer_value(until) - f->now_ms > DEFERRAL_MAX_MS)
        return refuse(f, field, "must be at most ten years from now");
    return true;
}

json_t *ua_form_split(struct slice body, struct slice *octets)
{
    const uint8_t *end = slice_find(slice_sub(body, 0, UA_FORM_LINE_MAX), SLICE_LIT("\n"));
    const size_t len = end ? (size_t)(end - body.p) : 0;

    *octets = slice_from(body, len + 1);
    return x4_json_parse_request(slice_sub(body, 0, len), NULL);
}

bool ua_form_detach_files(struct ua_form *f, struct buf *octets)
{
    JSON_FOR_AT(i, file, json_object_get(f->json, "attachments")) {
        const size_t start = octets->len;
        const char *name, *content;
        json_t *send_as;

        if (json_unpack(file, "{s:s, s:s, s?o!}", "name", &name, "content", &content, "send-as",
                        &send_as) ||
            !*name)
            return refuse(
                f, "attachments",
                "file %zu must have the fields name and content, and no other except send-as",
                i + 1);
        if (!base64_decode_strict(slice_str(content), octets))
            return refuse(f, "attachments", "the content of file %zu must be base64 with padding",
                          i + 1);
        json_object_del(file, "content");
        json_object_set_new(file, "length", json_integer((json_int_t)(octets->len - start)));
    }
    return true;
}

bool ua_form_check_members(struct ua_form *f)
{
    JSON_FOR_MEMBER(name, value, f->json) {
        if (!check_member(f, name, value))
            return false;
    }
    return check_recipient_list(f, "to") && check_recipient_list(f, "cc") &&
           check_recipient_list(f, "bcc");
}

bool ua_form_read(struct ua_form *f)
{
    if (!ua_choose_label(f->json, f->arena))
        return refuse(f, "security-label-field",
                      "cannot be compared with the original's security label; omit this field, or "
                      "change only the classification");
    return ua_form_check_members(f) && read_heading(f) && read_body(f) && ua_form_prepare(f) &&
           check_edi_message(f) && check_deferral(f) && check_label(f);
}
