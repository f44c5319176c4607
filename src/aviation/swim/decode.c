/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes an AMQP message, one section at a time. Proton's own message decoder is not used, because
 * it keeps only the last of several body sections. Proton interprets the values of fixed width, and
 * value.h finds their boundaries. Sections and properties that the gateway does not use are not
 * checked. */
#include "aviation/swim/layout.h"
#include "aviation/swim/message.h"
#include "aviation/swim/value.h"
#include "base/decimal.h"
#include "base/hash.h"

#include <inttypes.h>
#include <proton/codec.h>

/* The faults are constants that name the property, so that a notice can tell the sender which
 * property to correct. */
#define PROPERTY(name)                                                                             \
    {                                                                                              \
        name, "the property " name " occurs twice",                                                \
            "the property " name " is not a string, an integer or a list of strings"               \
    }
static const struct {
    const char *name, *duplicate_fault, *type_fault;
} known_properties[SWIM_PROPERTY_COUNT] = {
    [SWIM_ORIGINATOR] = PROPERTY("amhs_originator"),
    [SWIM_RECIPIENTS] = PROPERTY("amhs_recipients"),
    [SWIM_ATS_PRIORITY] = PROPERTY("amhs_ats_pri"),
    [SWIM_ATS_FILING_TIME] = PROPERTY("amhs_ats_ft"),
    [SWIM_ATS_OPTIONAL_DATA] = PROPERTY("amhs_ats_ohi"),
    [SWIM_IPM_ID] = PROPERTY("amhs_ipm_id"),
    [SWIM_SUBJECT] = PROPERTY("amhs_subject"),
    [SWIM_BODY_PART_TYPE] = PROPERTY("amhs_bodypart_type"),
    [SWIM_CONTENT_ENCODING] = PROPERTY("amhs_content_encoding"),
    [SWIM_FILE_NAME] = PROPERTY("amhs_ftbp_file_name"),
    [SWIM_FILE_SIZE] = PROPERTY("amhs_ftbp_object_size"),
    [SWIM_FILE_MODIFIED] = PROPERTY("amhs_ftbp_last_mod"),
    [SWIM_REGISTERED_IDENTIFIER] = PROPERTY("amhs_registered_identifier"),
    [SWIM_USER_VISIBLE_STRING] = PROPERTY("amhs_user_visible_string"),
    [SWIM_COMPRESSION] = PROPERTY("swim_compression"),
};

const char *swim_property_name(enum swim_property property)
{
    return known_properties[property].name;
}

struct decoder {
    struct swim_message *message;
    struct arena *arena;
    pn_data_t *scratch;
    size_t text_left; /* the rest of SWIM_DECODED_TEXT_MAX */
    int error;        /* the first error */
    const char *fault;
};

static void fail(struct decoder *d, int error, const char *fault)
{
    if (d->error)
        return;
    d->error = error;
    d->fault = fault;
}

static void reject(struct decoder *d, const char *fault)
{
    fail(d, X4_ESYNTAX, fault);
}

/* ---- values ---------------------------------------------------------------------------------- */

/* The result has the type PN_INVALID unless the value has a known type of fixed width. */
static pn_atom_t atom_of(struct decoder *d, struct swim_value value)
{
    ssize_t result = PN_ARG_ERR;

    pn_data_clear(d->scratch);
    if (value.kind == SWIM_VALUE_FIXED)
        result = pn_data_decode(d->scratch, (const char *)value.encoded.p, value.encoded.len);
    if (result == PN_OUT_OF_MEMORY)
        fail(d, X4_ENOMEM, NULL);
    return result < 0 ? (pn_atom_t){.type = PN_INVALID} : pn_data_get_atom(d->scratch);
}

/* Some client libraries send their language's byte strings as binary. */
static bool is_text(struct swim_value value)
{
    return value.kind == SWIM_VALUE_STRING || value.kind == SWIM_VALUE_SYMBOL ||
           value.kind == SWIM_VALUE_BINARY;
}

static bool print_integer(pn_atom_t atom, struct buf *out)
{
    switch (atom.type) {
    case PN_UBYTE: decimal_print(out, atom.u.as_ubyte, 1); return true;
    case PN_BYTE: decimal_print(out, atom.u.as_byte, 1); return true;
    case PN_USHORT: decimal_print(out, atom.u.as_ushort, 1); return true;
    case PN_SHORT: decimal_print(out, atom.u.as_short, 1); return true;
    case PN_UINT: decimal_print(out, atom.u.as_uint, 1); return true;
    case PN_INT: decimal_print(out, atom.u.as_int, 1); return true;
    case PN_LONG: decimal_print(out, atom.u.as_long, 1); return true;
    case PN_ULONG: buf_printf(out, "%" PRIu64, atom.u.as_ulong); return true;
    default: return false;
    }
}

static void print_uuid(struct slice uuid, struct buf *out)
{
    static const uint8_t group_widths[] = {4, 2, 2, 2, 6};
    struct cursor in = cursor_make(uuid);

    for (size_t i = 0; i < sizeof(group_widths); i++) {
        buf_text(out, i ? "-" : "");
        buf_hex(out, cursor_take(&in, group_widths[i]));
    }
}

/* Returns false if an element is not a text. Each text occupies at least one octet of the input, so
 * a false count cannot prolong the loop. */
static bool print_list(struct swim_value list, struct buf *out)
{
    struct swim_elements elements = swim_elements_of(list);

    while (elements.left > 0 && !out->error) {
        const struct swim_value element = swim_elements_take(&elements);

        if (!is_text(element))
            return false;
        buf_slice(out, element.content);
        buf_text(out, elements.left > 0 ? "," : "");
    }
    return !elements.in.error;
}

/* Moves a text that the decoder has composed into the arena. */
static struct slice keep_text(struct decoder *d, struct buf *text)
{
    struct slice kept = SLICE_NONE;

    if (text->error == X4_ELIMIT)
        reject(d, "the message-id or a list in a property is too long");
    if (!d->error)
        kept = arena_keep(d->arena, text);
    if (!slice_present(kept))
        fail(d, X4_ENOMEM, NULL);
    buf_free(text);
    d->text_left -= kept.len;
    return kept;
}

static struct slice read_text(struct decoder *d, struct swim_value value, const char *fault)
{
    if (is_text(value))
        return value.content;
    if (value.kind != SWIM_VALUE_NULL)
        reject(d, fault);
    return SLICE_NONE;
}

static struct slice read_id(struct decoder *d, struct swim_value value)
{
    static const char fault[] = "the message-id is not a string, an integer, a UUID or binary";
    const pn_atom_t atom = atom_of(d, value);
    struct buf text;

    if (value.kind != SWIM_VALUE_FIXED && value.kind != SWIM_VALUE_BINARY)
        return read_text(d, value, fault);
    buf_init(&text, d->text_left);
    if (value.kind == SWIM_VALUE_BINARY)
        buf_hex(&text, slice_sub(value.content, 0, d->text_left + 1));
    else if (atom.type == PN_UUID)
        print_uuid(value.content, &text);
    else if (!print_integer(atom, &text))
        reject(d, fault);
    return keep_text(d, &text);
}

static int64_t read_time(struct decoder *d, struct swim_value value)
{
    const pn_atom_t atom = atom_of(d, value);

    if (atom.type == PN_TIMESTAMP)
        return atom.u.as_timestamp;
    if (value.kind != SWIM_VALUE_NULL)
        reject(d, "the creation-time is not a timestamp");
    return 0;
}

/* The conversion validates these properties, and can do without them (ICAO EUR Doc 047, 4.5.2). */
static bool has_fallback(enum swim_property property)
{
    switch (property) {
    case SWIM_ORIGINATOR:
    case SWIM_ATS_PRIORITY:
    case SWIM_ATS_FILING_TIME:
    case SWIM_FILE_SIZE:
    case SWIM_FILE_MODIFIED: return true;
    default: return false;
    }
}

static struct slice read_property(struct decoder *d, struct swim_value value,
                                  enum swim_property property)
{
    const bool is_list = value.kind == SWIM_VALUE_LIST || value.kind == SWIM_VALUE_ARRAY;
    struct buf text;

    if (value.kind == SWIM_VALUE_NULL)
        return SLICE_NONE;
    if (is_text(value))
        return value.content;
    buf_init(&text, d->text_left);
    if (is_list ? print_list(value, &text) : print_integer(atom_of(d, value), &text))
        return keep_text(d, &text);
    buf_free(&text);
    if (has_fallback(property))
        return SLICE_LIT("(not a string)");
    reject(d, known_properties[property].type_fault);
    return SLICE_NONE;
}

/* ---- values that only distinguish messages --------------------------------------------------- */

static uint64_t hash_value(struct decoder *d, struct swim_value value)
{
    enum { DIGITS_MAX = 32 };
    const pn_atom_t atom = atom_of(d, value);
    struct buf digits;
    uint64_t hash;

    if (atom.type == PN_BOOL)
        return hash_unit(HASH_START, atom.u.as_bool);
    buf_init(&digits, DIGITS_MAX);
    hash =
        hash_octets(HASH_START, print_integer(atom, &digits) ? buf_view(&digits) : value.content);
    if (digits.error)
        fail(d, X4_ENOMEM, NULL);
    buf_free(&digits);
    return hash;
}

static void add_other_value(struct decoder *d, struct slice name, struct swim_value value)
{
    uint64_t hash;

    if (value.kind == SWIM_VALUE_NULL)
        return;
    hash = hash_octets(hash_unit(hash_value(d, value), name.len), name);
    /* Without this mixing, two properties could often swap their values and keep the sum. */
    d->message->other_values += hash_unit(hash, hash >> 32);
}

/* Libraries differ in whether they omit a group-sequence of 0. */
static void add_group(struct decoder *d, struct swim_elements fields)
{
    const struct swim_value id = swim_elements_take(&fields);
    const struct swim_value sequence = swim_elements_take(&fields);
    const pn_atom_t number = atom_of(d, sequence);

    add_other_value(d, SLICE_LIT("group-id"), id);
    if (number.type != PN_UINT || number.u.as_uint != 0)
        add_other_value(d, SLICE_LIT("group-sequence"), sequence);
}

static bool is_set_by_broker(struct slice name)
{
    static const char *const prefixes[] = {"JMSXDeliveryCount", "JMSXRcvTimestamp", "JMS_", "_AMQ",
                                           "x-delivery-count",  "x-acquired-count"};

    for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++) {
        if (slice_has_prefix(name, prefixes[i]))
            return true;
    }
    return false;
}

/* ---- sections -------------------------------------------------------------------------------- */

/* These three functions return false if the section does not have the prescribed structure. */

static bool read_header(struct decoder *d, struct swim_value section)
{
    struct swim_elements fields = swim_elements_of(section);
    struct swim_value priority;
    pn_atom_t atom;

    if (section.kind != SWIM_VALUE_LIST)
        return false;
    swim_elements_take(&fields); /* durable */
    priority = swim_elements_take(&fields);
    atom = atom_of(d, priority);
    if (atom.type == PN_UBYTE)
        d->message->priority = atom.u.as_ubyte;
    else if (priority.kind != SWIM_VALUE_NULL)
        reject(d, "the priority is not an unsigned byte");
    return !fields.in.error;
}

static bool read_properties(struct decoder *d, struct swim_value section)
{
    struct swim_message *m = d->message;
    struct swim_elements fields = swim_elements_of(section);
    struct swim_value values[FIELD_CREATION_TIME + 1];

    if (section.kind != SWIM_VALUE_LIST)
        return false;
    for (size_t i = 0; i <= FIELD_CREATION_TIME; i++)
        values[i] = swim_elements_take(&fields);
    m->id = read_id(d, values[FIELD_MESSAGE_ID]);
    m->to = read_text(d, values[FIELD_TO], "the field \"to\" is not a string");
    m->subject = read_text(d, values[FIELD_SUBJECT], "the subject is not a string");
    m->content_type = read_text(d, values[FIELD_CONTENT_TYPE], "the content-type is not a symbol");
    m->creation_ms = read_time(d, values[FIELD_CREATION_TIME]);
    add_other_value(d, SLICE_LIT("correlation-id"), values[FIELD_CORRELATION_ID]);
    add_group(d, fields);
    return !fields.in.error;
}

/* Returns SWIM_PROPERTY_COUNT for a key that the gateway does not use. */
static enum swim_property find_property(struct swim_value key)
{
    enum swim_property property = 0;

    if (!is_text(key))
        return SWIM_PROPERTY_COUNT;
    while (property < SWIM_PROPERTY_COUNT &&
           !slice_eq(key.content, slice_str(known_properties[property].name)))
        property++;
    return property;
}

/* A duplicate is a fault, because other readers of the message may prefer the other value. */
static bool read_application_properties(struct decoder *d, struct swim_value section)
{
    struct swim_elements map = swim_elements_of(section);
    bool is_seen[SWIM_PROPERTY_COUNT] = {false};

    if (section.kind == SWIM_VALUE_NULL)
        return true;
    if (section.kind != SWIM_VALUE_MAP || map.left % 2 != 0)
        return false;
    while (map.left > 0 && !map.in.error && !d->error) {
        const struct swim_value key = swim_elements_take(&map);
        const enum swim_property property = find_property(key);
        const struct swim_value value = swim_elements_take(&map);

        if (property == SWIM_PROPERTY_COUNT) {
            if (!is_set_by_broker(key.content))
                add_other_value(d, key.content, value);
            continue;
        }
        if (is_seen[property])
            reject(d, known_properties[property].duplicate_fault);
        else
            d->message->properties[property] = read_property(d, value, property);
        is_seen[property] = true;
    }
    return !map.in.error;
}

static void read_body(struct decoder *d, enum swim_section section, struct swim_value value)
{
    struct swim_message *m = d->message;

    if (section == SECTION_DATA && value.kind != SWIM_VALUE_BINARY) {
        reject(d, "a data section does not contain binary data");
    } else if (section == SECTION_DATA) {
        m->body_kind = SWIM_DATA_BODY;
        m->body = value.content;
    } else if (section == SECTION_VALUE && value.kind == SWIM_VALUE_STRING) {
        m->body_kind = SWIM_TEXT_BODY;
        m->body = value.content;
    } else {
        m->body_kind = SWIM_OTHER_BODY;
    }
}

static bool is_body(enum swim_section section)
{
    return section >= SECTION_DATA && section <= SECTION_VALUE;
}

static void read_section(struct decoder *d, enum swim_section section, struct cursor *in)
{
    const struct swim_value value = swim_value_take(in);

    if (in->error)
        reject(d, "a section is incomplete or malformed");
    else if (is_body(section))
        read_body(d, section, value);
    else if (section == SECTION_HEADER && !read_header(d, value))
        reject(d, "the header section is malformed");
    else if (section == SECTION_PROPERTIES && !read_properties(d, value))
        reject(d, "the properties section is malformed");
    else if (section == SECTION_APPLICATION_PROPERTIES && !read_application_properties(d, value))
        reject(d, "the application-properties section is malformed");
}

/* A descriptor is either a number or a name. Returns false unless it is that of a section. */
static bool read_descriptor(struct decoder *d, struct cursor *in, enum swim_section *out)
{
    static const char *const names[] = {"amqp:header:list",
                                        "amqp:delivery-annotations:map",
                                        "amqp:message-annotations:map",
                                        "amqp:properties:list",
                                        "amqp:application-properties:map",
                                        "amqp:data:binary",
                                        "amqp:amqp-sequence:list",
                                        "amqp:amqp-value:*",
                                        "amqp:footer:map"};
    struct swim_value descriptor;
    pn_atom_t number;

    if (cursor_u8(in) != SWIM_DESCRIBED)
        return false;
    descriptor = swim_value_take(in);
    number = atom_of(d, descriptor);
    for (*out = SECTION_HEADER; *out <= SECTION_FOOTER; (*out)++) {
        if (number.type == PN_ULONG && number.u.as_ulong == *out)
            return true;
        if (descriptor.kind == SWIM_VALUE_SYMBOL &&
            slice_eq(descriptor.content, slice_str(names[*out - SECTION_HEADER])))
            return true;
    }
    return false;
}

static void read_sections(struct decoder *d, struct slice octets)
{
    struct swim_message *m = d->message;
    struct cursor in = cursor_make(octets);
    size_t bare_start = 0, bare_end = octets.len;
    enum swim_section section, earliest = SECTION_HEADER;

    while (cursor_left(&in) > 0 && !d->error) {
        const size_t start = in.pos;

        if (!read_descriptor(d, &in, &section)) {
            reject(d, "it contains data that is not an AMQP section");
        } else if (is_body(section) && m->body_kind != SWIM_NO_BODY) {
            /* Such a message is refused, so there is no need to read millions of sections. */
            m->body_kind = SWIM_SEVERAL_BODIES;
            m->body = SLICE_NONE;
            break;
        } else if (section < earliest) {
            reject(d, "a section is repeated or out of order");
        } else {
            read_section(d, section, &in);
            earliest = section + 1;
            if (section < SECTION_PROPERTIES && !in.error)
                bare_start = in.pos;
            if (section == SECTION_FOOTER)
                bare_end = start;
        }
    }
    m->bare = slice_from(d->error ? octets : slice_sub(octets, 0, bare_end), bare_start);
}

int swim_message_decode(struct slice octets, struct arena *arena, struct swim_message *out,
                        const char **fault)
{
    struct decoder d = {
        .message = out, .arena = arena, .scratch = pn_data(1), .text_left = SWIM_DECODED_TEXT_MAX};

    *out = (struct swim_message){.priority = SWIM_DEFAULT_PRIORITY};
    *fault = NULL;
    if (!d.scratch)
        return X4_ENOMEM;
    read_sections(&d, octets);
    pn_data_free(d.scratch);
    *fault = d.fault;
    return d.error;
}

bool swim_message_is_same(const struct swim_message *a, const struct swim_message *b)
{
    if (!slice_eq(a->id, b->id) || a->creation_ms != b->creation_ms)
        return false;
    if (a->priority != b->priority || a->other_values != b->other_values)
        return false;
    if (!slice_eq(a->subject, b->subject) || !slice_eq(a->content_type, b->content_type))
        return false;
    for (enum swim_property property = 0; property < SWIM_PROPERTY_COUNT; property++) {
        if (!slice_eq(a->properties[property], b->properties[property]))
            return false;
    }
    return a->body_kind == b->body_kind && slice_eq(a->body, b->body);
}
