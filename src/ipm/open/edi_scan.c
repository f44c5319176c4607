/* SPDX-License-Identifier: Apache-2.0 */
/* In EDIFACT, X12 and TRADACOMS alike, a segment starts with a tag and consists of elements, which
 * consist of components. One scanner therefore handles all three, using a table of the segments
 * that form the envelope. Line breaks are ignored unless they are the segment terminator, because
 * many systems add one after each segment, or after every 80 octets regardless of the syntax. */
#include "ipm/open/edi_scan.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/hash.h"
#include "base/units.h"
#include "ipm/open/interchange.h"

#include <stdlib.h>

enum { TAG_LEN = 3, UNA_LEN = 9, ISA_ELEMENTS = 16, LEAD_MAX = 256, BLOCK = 16 * KIB, NONE = -1 };
enum { IS4 = 0x1c, IS3 = 0x1d, IS1 = 0x1f }; /* the separators of EDIFACT's level B */
enum {
    UTF16_BIG_ENDIAN = 0xfe,
    UTF16_LITTLE_ENDIAN = 0xff
}; /* first octet of the byte order mark */

enum state { OUTSIDE, REMARK, SEGMENT, ISA_END, BINARY, NO_EDI };
enum role { HEADER, GROUP, MESSAGE, DOCUMENT, MESSAGE_END, TRAILER, OCTETS_INSIDE, OCTETS_BEHIND };

/* A position in a segment is encoded as 10 * element + component, both counted from 1. */
static const struct edi_segment {
    enum edi_standard standard;
    char tag[TAG_LEN + 1];
    enum role role;
    uint8_t number;                 /* position of a count, data length or document number */
    uint8_t field[EDI_FIELD_COUNT]; /* position of each field, indexed by enum edi_field */
} segments[] = {
    {EDI_EDIFACT, "UNB", HEADER, .field = {11, 12, 21, 22, 31, 32, 51, 111}},
    {EDI_EDIFACT, "UNG", GROUP},
    {EDI_EDIFACT, "UNH", MESSAGE, .field = {[EDI_TYPE] = 21}},
    {EDI_EDIFACT, "UNT", MESSAGE_END},
    {EDI_EDIFACT, "UNO", OCTETS_BEHIND, 41},
    {EDI_EDIFACT, "UNP", MESSAGE}, /* UNP ends a package, which UNZ counts as a message. */
    {EDI_EDIFACT, "USD", OCTETS_BEHIND, 11},
    {EDI_EDIFACT, "UNZ", TRAILER, 11, {[EDI_REFERENCE] = 21}},
    {EDI_EDIFACT, "UIB", HEADER, .field = {11, 12, 61, 62, 71, 72, 21, 101}},
    {EDI_EDIFACT, "UIH", MESSAGE, .field = {[EDI_TYPE] = 11}},
    {EDI_EDIFACT, "UIZ", TRAILER},
    {EDI_X12, "ISA", HEADER, .field = {0, 121, 61, 51, 81, 71, 131, 151}},
    {EDI_X12, "GS", GROUP},
    {EDI_X12, "ST", MESSAGE, .field = {[EDI_TYPE] = 11}},
    {EDI_X12, "BIN", OCTETS_INSIDE, 11},
    {EDI_X12, "BDS", OCTETS_INSIDE, 21},
    {EDI_X12, "IEA", TRAILER, 11, {[EDI_REFERENCE] = 21}},
    {EDI_TRADACOMS, "STX", HEADER, .field = {11, 12, 21, 0, 31, 0, 51}},
    {EDI_TRADACOMS, "MHD", MESSAGE, .field = {[EDI_TYPE] = 21}},
    {EDI_TRADACOMS, "END", TRAILER, 11},

    {EDI_EDIFACT, "BGM", DOCUMENT, 21},
    {EDI_X12, "BIG", DOCUMENT, 21},       /* 810 invoice */
    {EDI_X12, "BCD", DOCUMENT, 21},       /* 812 credit or debit adjustment */
    {EDI_X12, "BFR", DOCUMENT, 21},       /* 830 planning schedule */
    {EDI_X12, "BEG", DOCUMENT, 31},       /* 850 purchase order */
    {EDI_X12, "BAK", DOCUMENT, 31},       /* 855 order acknowledgement */
    {EDI_X12, "BSN", DOCUMENT, 21},       /* 856 ship notice */
    {EDI_X12, "BCH", DOCUMENT, 31},       /* 860 order change */
    {EDI_X12, "BRA", DOCUMENT, 11},       /* 861 receiving advice */
    {EDI_X12, "BSS", DOCUMENT, 21},       /* 862 shipping schedule */
    {EDI_X12, "BCA", DOCUMENT, 31},       /* 865 order change acknowledgement */
    {EDI_TRADACOMS, "ORD", DOCUMENT, 11}, /* order */
    {EDI_TRADACOMS, "DEL", DOCUMENT, 11}, /* delivery note */
    {EDI_TRADACOMS, "IRF", DOCUMENT, 11}, /* invoice */
    {EDI_TRADACOMS, "CRF", DOCUMENT, 11}, /* credit note */
};

/* ---- segments -------------------------------------------------------------------------------- */

static const struct edi_segment *find_segment(const struct edi_scan *s, const char *tag)
{
    for (size_t i = 0; i < sizeof(segments) / sizeof(*segments); i++) {
        if (*segments[i].tag == *tag && segments[i].standard == s->open.header.standard &&
            strcmp(segments[i].tag, tag) == 0)
            return &segments[i];
    }
    return NULL;
}

static bool is_in(const struct edi_scan *s, enum role role)
{
    return s->open.segment && s->open.segment->role == role;
}

/* Returns true if the recent input, ignoring its last "back" characters, ends in the tag. */
static bool recent_is(const struct edi_scan *s, unsigned back, const char tag[TAG_LEN])
{
    return (s->recent >> 8 * back & 0xffffff) == slice_big_endian(slice_make(tag, TAG_LEN));
}

/* Compares the trailer's control reference with the header's. Leading zeros are ignored, because
 * trailers often omit them. */
static bool matches_header_reference(const struct edi_scan *s)
{
    const char *wanted = s->open.header.field[EDI_REFERENCE];

    return strcmp(wanted + strspn(wanted, "0"), s->value + strspn(s->value, "0")) == 0;
}

static void visit_interchange(struct edi_scan *s)
{
    struct edi_interchange interchange = {s->open.header, .digest = s->open.digest};

    if (!s->visit || s->open.is_visited)
        return;
    s->open.is_visited = true;
    memcpy(interchange.types, s->open.types, sizeof(interchange.types));
    s->visit(s->ctx, &interchange);
}

/* The new interchange is assumed to have the same separators as the truncated one. */
static void restart_at_header(struct edi_scan *s)
{
    const struct edi_open_interchange old = s->open;

    visit_interchange(s);
    s->was_restarted = true;
    s->has_ended_interchange = true;
    s->open = (struct edi_open_interchange){
        {old.header.standard}, old.component_mark, old.element_mark, old.release, old.terminator};
    s->open.segment = old.segment;
    s->open.component = old.component;
}

static void take_tag(struct edi_scan *s, const char *tag)
{
    struct edi_open_interchange *o = &s->open;

    o->segment = find_segment(s, tag);
    if (is_in(s, HEADER)) {
        if (o->has_header || o->messages)
            restart_at_header(s);
        o->has_header = true;
    } else if (is_in(s, GROUP)) {
        o->groups++;
    } else if (is_in(s, MESSAGE)) {
        o->messages++;
    } else if (is_in(s, DOCUMENT) && !o->messages) {
        o->segment = NULL;
    }
}

static void add_message_type(struct edi_scan *s)
{
    char *types = s->open.types;
    struct slice rest = slice_str(types);
    size_t len = rest.len;

    if (!*s->value || len + strlen(",") + s->len >= EDI_TYPES_SIZE)
        return;
    while (rest.len) {
        if (slice_eq(slice_take_until(&rest, ','), slice_str(s->value)))
            return;
    }
    if (len)
        types[len++] = ',';
    memcpy(types + len, s->value, s->len + 1);
}

static void take_value(struct edi_scan *s, uint64_t position)
{
    struct edi_open_interchange *o = &s->open;
    const uint64_t number = strtoull(s->value, NULL, 10);
    const uint64_t expected_count = o->groups ? o->groups : o->messages;

    if (is_in(s, DOCUMENT)) {
        if (position == o->segment->number && *s->value && s->visit_document)
            s->visit_document(s->ctx, s->value);
        return;
    }
    if (position == o->segment->number) {
        if (!is_in(s, TRAILER))
            o->binary = number;
        else if (number != expected_count)
            o->is_miscounted = true;
    }
    for (size_t i = 0; i < EDI_FIELD_COUNT; i++) {
        if (position != o->segment->field[i])
            continue;
        if (is_in(s, TRAILER)) {
            if (!matches_header_reference(s))
                o->is_miscounted = true;
        } else if (!*o->header.field[i]) {
            memcpy(o->header.field[i], s->value, s->len);
        }
    }
    if (position == o->segment->field[EDI_TYPE])
        add_message_type(s);
    if (!s->has_ended_interchange)
        s->first = o->header;
}

static void end_component(struct edi_scan *s)
{
    while (s->len && s->value[s->len - 1] == ' ')
        s->len--;
    s->value[s->len] = '\0';
    s->open.component++;
    if (s->open.component == 1 && !s->open.element)
        take_tag(s, s->value);
    else if (s->open.segment && s->open.component < 10)
        take_value(s, s->open.element * 10 + s->open.component);
    s->len = 0;
}

static bool differs_from_first(const struct edi_scan *s, enum edi_field field)
{
    return strcmp(s->first.field[field], s->open.header.field[field]) != 0;
}

/* If the producer aborts in the middle of a segment and starts again, the second header looks like
 * data. Real data can also resemble a header, so the interchange is considered broken only if its
 * trailer does not match either. */
static void end_interchange(struct edi_scan *s)
{
    if (s->open.is_miscounted && s->open.may_hide_header)
        s->was_restarted = true;
    if (differs_from_first(s, EDI_SENDER) || differs_from_first(s, EDI_SENDER_QUALIFIER))
        s->has_several_senders = true;
    if (differs_from_first(s, EDI_RECIPIENT) || differs_from_first(s, EDI_RECIPIENT_QUALIFIER))
        s->has_several_recipients = true;
    if (s->open.is_miscounted)
        s->is_miscounted = true;
    visit_interchange(s);
    s->has_ended_interchange = true;
    s->state = OUTSIDE;
}

static void end_segment(struct edi_scan *s)
{
    end_component(s);
    if (is_in(s, s->open.has_header ? TRAILER : MESSAGE_END))
        end_interchange(s);
    else if (s->open.binary)
        s->state = BINARY;
    s->open.segment = NULL;
    s->open.element = 0;
    s->open.component = 0;
}

static void end_element(struct edi_scan *s)
{
    end_component(s);
    s->open.element++;
    s->open.component = 0;
    if (s->open.binary && is_in(s, OCTETS_INSIDE))
        s->state = BINARY;
}

/* Some EDIFACT producers terminate segments with line breaks without declaring it, and some put
 * lines that are not messages between the header and the trailer. Both cases are detected by a
 * segment tag at the start of a line. */
static void supply_terminator(struct edi_scan *s)
{
    const char tag[] = {'U', 'N', (char)s->recent};
    const bool starts_body = recent_is(s, 0, "UNH") || recent_is(s, 0, "UNG");

    if (is_in(s, HEADER) && starts_body)
        s->open.terminator = '\n';
    else if (s->open.segment || !recent_is(s, 0, "UNZ"))
        return;
    s->len -= TAG_LEN;
    end_segment(s);
    memcpy(s->value, tag, TAG_LEN);
    s->len = TAG_LEN;
}

/* Returns true if a line has just started with a UN* tag in the middle of a segment, before the
 * first message. */
static bool may_lack_terminator(const struct edi_scan *s)
{
    const bool is_past_own_tag = s->open.element || s->len > TAG_LEN;

    if (s->len < TAG_LEN || !is_past_own_tag || s->open.messages)
        return false;
    return recent_is(s, 1, "\nUN");
}

/* Returns true if the recent input looks like the start of a second interchange header. */
static bool resembles_second_header(const struct edi_scan *s, int tag_mark)
{
    if ((uint8_t)(s->recent >> 8) != tag_mark)
        return false;
    if (!s->open.has_header || is_in(s, HEADER))
        return false;
    if (recent_is(s, 2, "ISA"))
        return (uint8_t)s->recent == '0';
    return recent_is(s, 2, "UNB") || recent_is(s, 2, "STX");
}

/* Release characters, leading padding and the excess of an overlong value are not stored. */
static bool belongs_to_value(const struct edi_scan *s, uint8_t c)
{
    if (s->open.is_released || s->len >= EDI_VALUE_SIZE - 1)
        return false;
    if (s->len)
        return true;
    return s->open.element ? c != ' ' : ascii_is_alpha(c);
}

static void scan_in_segment(struct edi_scan *s, uint8_t c)
{
    struct edi_open_interchange *o = &s->open;
    const int tag_mark = o->header.standard == EDI_TRADACOMS ? '=' : o->element_mark;
    /* A character that follows the release character must not match any separator, or NONE. */
    const int mark = o->is_released ? NONE - 1 : c;

    if (c == '\n' && o->terminator != c)
        return;
    o->is_released = mark == o->release;
    if (mark == tag_mark && may_lack_terminator(s))
        supply_terminator(s);
    if (resembles_second_header(s, tag_mark))
        o->may_hide_header = true;
    if (o->terminator == NONE && o->element == ISA_ELEMENTS) {
        const bool is_data = ascii_is_alpha(c) || ascii_is_digit(c) || c == ' ';

        o->component_mark = is_data ? NONE : c;
        s->state = ISA_END;
    } else if (mark == o->terminator) {
        end_segment(s);
    } else if (mark == (o->element ? o->element_mark : tag_mark)) {
        end_element(s);
    } else if (mark == o->component_mark) {
        end_component(s);
    } else if (belongs_to_value(s, c)) {
        s->value[s->len++] = (char)c;
    }
}

/* In X12, the segment terminator is the character after the last element of ISA. We count elements
 * rather than octets, because the padding is often wrong. A line break is the terminator only if a
 * tag follows it. */
static void scan_isa_terminator(struct edi_scan *s, uint8_t c)
{
    if (c == '\n' || c == ' ')
        return;
    s->open.terminator = ascii_is_alpha(c) ? '\n' : c;
    s->state = SEGMENT;
    end_segment(s);
    scan_in_segment(s, c);
}

/* ---- around the interchanges ----------------------------------------------------------------- */

/* Determines the separators from the octets that identified the interchange, and then parses those
 * octets as the start of the first segment. */
static void begin_interchange(struct edi_scan *s)
{
    uint8_t head[EDI_VALUE_SIZE];
    struct slice rest;

    memcpy(head, s->value, sizeof(head));
    rest = slice_make(head, s->len);
    if (slice_has_prefix(rest, "UNA")) {
        s->open = (struct edi_open_interchange){
            {EDI_EDIFACT}, head[3], head[4], head[6] == ' ' ? NONE : head[6], head[8]};
        rest = slice_from(rest, UNA_LEN);
    } else if (slice_has_prefix(rest, "ISA")) {
        s->open = (struct edi_open_interchange){{EDI_X12}, NONE, head[TAG_LEN], NONE, NONE};
    } else if (slice_has_prefix(rest, "STX")) {
        s->open = (struct edi_open_interchange){{EDI_TRADACOMS}, ':', '+', '?', '\''};
    } else if (head[TAG_LEN] == IS3) {
        s->open = (struct edi_open_interchange){{EDI_EDIFACT}, IS1, IS3, NONE, IS4};
    } else {
        s->open = (struct edi_open_interchange){{EDI_EDIFACT}, ':', head[TAG_LEN], '?', '\''};
    }
    s->state = SEGMENT;
    s->len = 0;
    for (size_t i = 0; i < rest.len && s->state == SEGMENT; i++)
        scan_in_segment(s, rest.p[i]);
}

/* Only white space and a byte order mark are allowed before the first interchange. */
static bool is_padding(const struct edi_scan *s, uint8_t c)
{
    if (s->has_ended_interchange)
        return !ascii_is_alpha(c);
    return s->offset < LEAD_MAX && c && strchr(" \t\n\f\xef\xbb\xbf\xfe\xff", c);
}

static void scan_outside_interchange(struct edi_scan *s, uint8_t c)
{
    const bool is_una = slice_has_prefix(slice_make(s->value, s->len), "UNA");

    if (!s->len && is_padding(s, c))
        return;
    if (c == '\n' && (is_una || s->has_ended_interchange))
        return;
    if (is_una && s->len == UNA_LEN && !ascii_is_alpha(c))
        return;
    /* If the next tag appears in place of UNA's terminator, the terminator was a line break. */
    if (is_una && s->len == UNA_LEN - 1 && c == 'U')
        s->value[s->len++] = '\n';
    s->value[s->len++] = (char)c;
    if (ipm_begins_interchange(slice_make(s->value, s->len))) {
        begin_interchange(s);
    } else if (!ipm_may_begin_interchange(slice_make(s->value, s->len))) {
        s->state = s->has_ended_interchange ? REMARK : NO_EDI;
        s->len = 0;
    }
}

static void take_character(struct edi_scan *s, uint8_t c)
{
    if (c == '\r')
        c = '\n';
    if (c != '\n')
        s->open.digest = hash_unit(s->open.digest, c);
    switch (s->state) {
    case OUTSIDE: scan_outside_interchange(s, c); break;
    case REMARK: s->state = c == '\n' ? OUTSIDE : REMARK; break;
    case ISA_END: scan_isa_terminator(s, c); break;
    case BINARY:
        s->open.binary--;
        if (!s->open.binary)
            s->state = SEGMENT;
        break;
    default: scan_in_segment(s, c);
    }
    s->recent = s->recent << 8 | c;
}

/* Reduces a UTF-16 code unit to one octet. All characters outside ISO 8859-1 become 0xff. */
static uint8_t narrow_code_unit(const struct edi_scan *s, uint8_t second_octet)
{
    const bool is_big_endian = s->utf16 == UTF16_BIG_ENDIAN;
    const uint8_t high = is_big_endian ? s->previous : second_octet;
    const uint8_t low = is_big_endian ? second_octet : s->previous;

    return high ? 0xff : low;
}

bool edi_scan_feed(struct edi_scan *s, struct slice octets)
{
    for (size_t i = 0; i < octets.len && s->state < NO_EDI; i++, s->offset++) {
        const uint8_t c = octets.p[i];

        if (s->offset == 1 && c + s->previous == 0xfe + 0xff) /* a byte order mark */
            s->utf16 = s->previous;
        else if (!c && s->offset < 2 && s->len == s->offset) /* UTF-16 without a byte order mark */
            s->utf16 = s->offset ? UTF16_LITTLE_ENDIAN : UTF16_BIG_ENDIAN;
        else if (s->offset == 1 && !s->previous && !ascii_is_alpha(c))
            s->state = NO_EDI;
        else if (!s->utf16)
            take_character(s, c);
        else if (s->offset % 2)
            take_character(s, narrow_code_unit(s, c));
        s->previous = c;
    }
    return s->state < NO_EDI;
}

int edi_scan_source(struct edi_scan *s, const struct ipm_source *source, uint64_t max_octets)
{
    uint8_t block[BLOCK];

    for (uint64_t done = 0; s->offset < source->len; done += BLOCK) {
        const uint64_t remaining = source->len - s->offset;
        const size_t len = remaining < BLOCK ? remaining : BLOCK;
        int error;

        if (done >= max_octets)
            return X4_EAGAIN;
        error = ipm_source_read(source, s->offset, block, len);
        if (error)
            return error;
        if (!edi_scan_feed(s, slice_make(block, len)))
            break;
    }
    return X4_OK;
}

void edi_scan_finish(struct edi_scan *s)
{
    if (s->open.header.standard != EDI_NONE)
        visit_interchange(s);
}

/* The last line of a file often has no line break. A trailer on that line counts as complete if
 * its control reference is complete. */
static bool lacks_only_final_newline(const struct edi_scan *s)
{
    if (!is_in(s, TRAILER) || s->open.terminator != '\n' || s->open.element != 2)
        return false;
    if (s->open.component)
        return true;
    return s->len && matches_header_reference(s);
}

enum edi_verdict edi_scan_verdict(const struct edi_scan *scan)
{
    struct edi_scan s = *scan;

    s.visit = NULL;
    s.value[s.len] = '\0';
    if (lacks_only_final_newline(&s))
        end_segment(&s);
    if (s.state == NO_EDI || !s.offset)
        return EDI_OTHER;
    if (s.was_restarted || s.state > REMARK || s.len || !s.has_ended_interchange)
        return EDI_TRUNCATED;
    return s.is_miscounted ? EDI_MISCOUNTED : EDI_COMPLETE;
}

int edi_read_header(const struct ipm_source *source, struct edi_header *out)
{
    struct edi_scan scan = {.offset = 0};
    const int error = edi_scan_source(&scan, source, BLOCK);

    *out = scan.first;
    return error == X4_EAGAIN ? X4_OK : error;
}

bool edi_is_test(const struct edi_header *header)
{
    return *header->field[EDI_TEST] == (header->standard == EDI_X12 ? 'T' : '1');
}
