/* SPDX-License-Identifier: Apache-2.0 */
/* A VDA file consists of records of 128 characters, each of which begins with its type and version.
 * Systems write them with or without line ends, and with line ends some omit trailing blanks. */
#include "ipm/open/vda.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/hash.h"
#include "base/units.h"
#include "base/words.h"
#include "ipm/source/filter.h"

/* The header and trailer record types of VDA 4905, 4915, 4913, 4920, 4921, 4906 and 4908. */
#define HEADER_TYPES  "511|551|711|751|761|811|821"
#define TRAILER_TYPES "519|559|719|759|769|819|829"

enum {
    RECORD_LEN = 128,
    TYPE_LEN = 3,
    VERSION_END = 5,
    /* After the numbers of both parties, a header has two transmission numbers and a date. */
    HEADER_DIGITS_START = 23,
    HEADER_DIGITS_END = 39,
    PARTY_LEN = 9,
    NEW_NUMBER_START = 28,
    NUMBER_LEN = 5,
    TAIL_LEN = 4 * KIB,
};

static bool is_line_end(uint8_t c)
{
    return c == '\r' || c == '\n';
}

/* Also accepts a truncated header, if the part that is present is valid. */
static bool begins_with_header(struct slice head)
{
    if (head.len < VERSION_END || words_find(HEADER_TYPES, slice_sub(head, 0, TYPE_LEN)) < 0)
        return false;
    if (head.p[TYPE_LEN] != '0' || !ascii_is_digit(head.p[TYPE_LEN + 1]))
        return false;
    for (size_t i = VERSION_END; i < head.len && i < HEADER_DIGITS_END; i++) {
        if (is_line_end(head.p[i]))
            return false;
        if (i >= HEADER_DIGITS_START && !ascii_is_digit(head.p[i]))
            return false;
    }
    return true;
}

static size_t first_line_length(struct slice text)
{
    size_t len = 0;

    while (len < text.len && !is_line_end(text.p[len]))
        len++;
    return len;
}

static size_t length_without_padding(struct slice tail)
{
    size_t len = tail.len;

    while (len > 0 && tail.p[len - 1] <= ' ')
        len--;
    return len;
}

static bool is_trailer(struct slice record)
{
    return record.len >= TYPE_LEN && words_find(TRAILER_TYPES, slice_sub(record, 0, TYPE_LEN)) >= 0;
}

static bool last_line_is_trailer(struct slice tail, bool omits_blanks)
{
    size_t start = length_without_padding(tail);
    struct slice line;

    while (start > 0 && !is_line_end(tail.p[start - 1]))
        start--;
    line = slice_from(tail, start);
    if (!is_trailer(line))
        return false;
    return omits_blanks || line.len >= RECORD_LEN || first_line_length(line) < line.len;
}

/* The tail begins at a record boundary. */
static bool last_block_is_trailer(struct slice tail)
{
    const size_t len = length_without_padding(tail);
    const struct slice record = slice_from(tail, len ? (len - 1) / RECORD_LEN * RECORD_LEN : 0);

    return is_trailer(record) && record.len >= RECORD_LEN;
}

int vda_check(const struct ipm_source *file, enum edi_verdict *verdict)
{
    uint8_t head[2 * RECORD_LEN], tail[TAIL_LEN + RECORD_LEN];
    const size_t head_len = file->len < sizeof(head) ? (size_t)file->len : sizeof(head);
    const uint64_t tail_start =
        file->len > TAIL_LEN ? (file->len - TAIL_LEN) / RECORD_LEN * RECORD_LEN : 0;
    const size_t tail_len = (size_t)(file->len - tail_start);
    size_t line_len;
    bool is_whole;
    int error = head_len ? ipm_source_read(file, 0, head, head_len) : X4_OK;

    *verdict = EDI_OTHER;
    if (error || !begins_with_header(slice_make(head, head_len)))
        return error;
    error = ipm_source_read(file, tail_start, tail, tail_len);
    if (error)
        return error;
    line_len = first_line_length(slice_make(head, head_len));
    if (line_len < head_len)
        is_whole = last_line_is_trailer(slice_make(tail, tail_len), line_len < RECORD_LEN);
    else
        is_whole = last_block_is_trailer(slice_make(tail, tail_len));
    *verdict = is_whole ? EDI_COMPLETE : EDI_TRUNCATED;
    return X4_OK;
}

/* ---- listing the transmissions --------------------------------------------------------------- */

struct lister {
    edi_visit_fn *visit;
    void *ctx;
    struct edi_interchange open; /* Its standard is EDI_NONE between transmissions. */
    uint8_t record[RECORD_LEN];
    size_t len;
};

static void set_field(struct edi_header *header, enum edi_field field, struct slice value)
{
    value = slice_trim(value, " ");
    if (value.len)
        memcpy(header->field[field], value.p, value.len);
}

static struct edi_interchange read_header(struct slice record)
{
    /* In the order of HEADER_TYPES. Call-offs and credit notes come from the customer, whose number
     * is first. The other headers begin with the recipient. */
    static const struct {
        char name[sizeof("4905")];
        bool is_sender_first;
    } kinds[] = {{"4905", true}, {"4915", true}, {"4913"},      {"4920"},
                 {"4921"},       {"4906"},       {"4908", true}};
    const int kind = words_find(HEADER_TYPES, slice_sub(record, 0, TYPE_LEN));
    const struct slice first = slice_sub(record, VERSION_END, PARTY_LEN);
    const struct slice second = slice_sub(record, VERSION_END + PARTY_LEN, PARTY_LEN);
    struct edi_interchange found = {.header.standard = EDI_VDA};

    set_field(&found.header, EDI_SENDER, kinds[kind].is_sender_first ? first : second);
    set_field(&found.header, EDI_RECIPIENT, kinds[kind].is_sender_first ? second : first);
    set_field(&found.header, EDI_REFERENCE, slice_sub(record, NEW_NUMBER_START, NUMBER_LEN));
    set_field(&found.header, EDI_TYPE, slice_str(kinds[kind].name));
    memcpy(found.types, kinds[kind].name, sizeof(kinds[kind].name));
    return found;
}

static void end_transmission(struct lister *lister)
{
    if (lister->open.header.standard != EDI_NONE)
        lister->visit(lister->ctx, &lister->open);
    lister->open.header.standard = EDI_NONE;
}

static void end_record(struct lister *lister)
{
    struct slice record = slice_make(lister->record, lister->len);

    record.len = length_without_padding(record);
    if (record.len >= HEADER_DIGITS_END && begins_with_header(record)) {
        end_transmission(lister);
        lister->open = read_header(record);
    }
    lister->open.digest = hash_octets(lister->open.digest, record);
    if (is_trailer(record))
        end_transmission(lister);
    lister->len = 0;
}

static size_t list_block(void *state, struct slice in, bool more, struct buf *out)
{
    struct lister *lister = state;

    (void)more, (void)out;
    for (size_t i = 0; i < in.len; i++) {
        if (!is_line_end(in.p[i]))
            lister->record[lister->len++] = in.p[i];
        if (is_line_end(in.p[i]) || lister->len == RECORD_LEN)
            end_record(lister);
    }
    return in.len;
}

bool vda_is_file(const struct ipm_source *file)
{
    enum edi_verdict verdict;

    return vda_check(file, &verdict) == X4_OK && verdict != EDI_OTHER;
}

int vda_list(const struct ipm_source *file, edi_visit_fn *visit, void *ctx)
{
    struct lister lister = {visit, ctx};
    const int error = ipm_filter_scan(&(struct ipm_filter){list_block, &lister, 0}, file);

    if (error)
        return error;
    end_record(&lister);
    end_transmission(&lister);
    return X4_OK;
}
