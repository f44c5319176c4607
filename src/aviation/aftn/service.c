/* SPDX-License-Identifier: Apache-2.0 */
/* Parses and generates the texts of service messages, using one table of templates for both. */
#include "aviation/aftn/service.h"

#include "aviation/aftn/text.h"
#include "base/scan.h"
#include "base/words.h"

#include <assert.h>

/* The placeholders, which are written in lower case in the templates. A text must match a template
 * completely, because it is safer to leave a partly understood request to an operator. */
enum value { ID, SECOND, RANGES, ORIGIN, MESSAGE, MESSAGES, TIME, LINE, ADDRESSES, ANYTHING };
static const char values[] =
    "id|second|ranges|origin|message|messages|time|line|addresses|anything";

static const char *const forms[AFTN_SERVICE_KINDS] = {
    [AFTN_SVC_RECEIPT] = "R origin",
    [AFTN_SVC_UNKNOWN] = "SVC ADS message line UNKNOWN addresses", /* A4.4.11.13.3 */
    [AFTN_SVC_CHECK] = "SVC ADS message line CHECK addresses",     /* A4.4.11.13 */
    [AFTN_SVC_MISSING] = "SVC QTA MIS ranges",                     /* A4.4.1.4.1.1 */
    [AFTN_SVC_EXPECTED] = "SVC LR id EXP second",
    [AFTN_SVC_NO_CHECK] = "SVC MIS CH time LR id",
    [AFTN_SVC_REPEAT] = "SVC QTA RPT messages", /* A4.4.11.3 to .5 */
    [AFTN_SVC_MISROUTED] = "SVC QTA MSR id",
    [AFTN_SVC_BAD_ADDRESS] = "SVC QTA ADS id CORRUPT",
    [AFTN_SVC_BAD_ORIGIN] = "SVC QTA OGN id CORRUPT",
    [AFTN_SVC_WRONG_ORIGIN] = "SVC QTA OGN id INCORRECT", /* A4.4.11.15 */
    [AFTN_SVC_DIVERT] = "SVC QSP RQ anything",            /* A4.4.1.5.2.3 */
    [AFTN_SVC_DIVERT_END] = "SVC QSP CNL anything",
    [AFTN_SVC_TOTALS] = "SVC LR id LS second",
    [AFTN_SVC_OTHER] = "SVC anything",
};

/* ---- reading --------------------------------------------------------------------------------- */

enum { RANGES_MAX = 200 }; /* No more ranges fit into a text of the standard length. */

/* Consumes a word up to the next blank or punctuation mark, together with the surrounding
 * blanks. */
static struct slice take_number(struct slice *text)
{
    const struct slice from = slice_from(*text, scan_span(*text, " \r\n"));
    size_t len = 0;

    while (len < from.len && !strchr(" \r\n-,.", from.p[len]))
        len++;
    *text = slice_from(from, len + scan_span(slice_from(from, len), " \r\n"));
    return slice_sub(from, 0, len);
}

/* Parses a number or a range. The circuit letters are optional at the end of a range. */
static bool read_range(struct slice *text, struct aftn_service *s)
{
    char whole[AFTN_ID_TEXT];
    struct slice word;

    s->second = (struct aftn_id){.digits = 0};
    if (!aftn_id_parse(take_number(text), &s->id))
        return false;
    if (!scan_skip(text, "-"))
        return true;
    word = take_number(text);
    if (aftn_id_parse(word, &s->second))
        return true;
    if (!word.len || word.len > 4)
        return false;
    memcpy(whole, s->id.circuit, 3);
    memcpy(whole + 3, word.p, word.len);
    return aftn_id_parse(slice_make(whole, 3 + word.len), &s->second);
}

bool aftn_service_next_range(struct aftn_service *s)
{
    scan_skip(&s->further, ",");
    return read_range(&s->further, s);
}

/* Each range must begin with the circuit letters, because "IBA0002 0004" could be either a list of
 * two numbers or a range of three. */
static bool read_ranges(struct slice *text, struct aftn_service *s)
{
    struct aftn_service next;

    if (!read_range(text, s))
        return false;
    s->further = *text;
    next = *s;
    for (int n = 1; n < RANGES_MAX; n++) {
        if (!aftn_service_next_range(&next))
            break;
        if (strcmp(next.id.circuit, s->id.circuit) != 0)
            break;
        *text = next.further;
    }
    scan_skip(text, ".");
    return true;
}

static bool read_origin(struct slice *text, struct aftn_service *s)
{
    struct slice rest = *text;
    const struct slice time = aftn_take_word(&rest), originator = aftn_take_word(&rest);

    if (!aftn_is_filing_time(time) || !aftn_is_address(originator))
        return false;
    s->filing_time = time;
    s->originator = originator;
    *text = rest;
    return true;
}

/* Takes all that stands before the word, which may be nothing. */
static struct slice take_before(struct slice *text, struct slice word)
{
    const struct slice from = *text;

    for (struct slice rest = from; rest.len && !slice_eq(aftn_take_word(&rest), word);)
        *text = rest;
    return slice_trim(slice_sub(from, 0, from.len - text->len), " \r\n");
}

static bool read_word(struct slice *form, struct slice *text, struct aftn_service *s)
{
    const struct slice word = aftn_take_word(form);
    struct slice following = *form;

    switch (words_find(values, word)) {
    case ID: return aftn_id_parse(aftn_take_word(text), &s->id);
    case SECOND: return aftn_id_parse(aftn_take_word(text), &s->second);
    case RANGES: return read_ranges(text, s);
    case ORIGIN: return read_origin(text, s);
    case MESSAGE: return read_origin(text, s) || read_range(text, s);
    case MESSAGES: return read_origin(text, s) || read_ranges(text, s);
    case TIME: s->check_time = take_before(text, aftn_take_word(&following)); return true;
    case LINE: s->address_line = take_before(text, aftn_take_word(&following)); return true;
    case ADDRESSES: s->addresses = take_before(text, SLICE_NONE); return s->addresses.len > 0;
    case ANYTHING: *text = SLICE_NONE; return true;
    default: return slice_eq(aftn_take_word(text), word);
    }
}

struct aftn_service aftn_service_read(struct slice text)
{
    for (enum aftn_service_kind kind = AFTN_SVC_RECEIPT; kind < AFTN_SERVICE_KINDS; kind++) {
        struct slice form = slice_str(forms[kind]), rest = text;
        struct aftn_service s = {kind};
        bool matches = slice_eq(aftn_take_word(&form), aftn_take_word(&rest));

        while (matches && form.len)
            matches = read_word(&form, &rest, &s);
        if (matches && !aftn_take_word(&rest).len)
            return s;
    }
    return (struct aftn_service){AFTN_NO_SERVICE};
}

bool aftn_is_for_users(struct slice text)
{
    const enum aftn_service_kind kind = aftn_service_read(text).kind;

    return kind == AFTN_NO_SERVICE || kind == AFTN_SVC_RECEIPT || kind == AFTN_SVC_UNKNOWN;
}

/* ---- writing --------------------------------------------------------------------------------- */

static void add(struct buf *out, struct slice word)
{
    if (word.len && out->len && out->p[out->len - 1] != '\n')
        buf_u8(out, ' ');
    buf_slice(out, word);
}

static void write_reference(const struct aftn_service *s, bool by_origin, struct buf *out)
{
    char id[AFTN_ID_TEXT];

    add(out, by_origin ? s->filing_time : slice_str(aftn_id_print(s->id, id)));
    if (by_origin)
        add(out, s->originator);
    else if (s->second.digits && s->second.number != s->id.number)
        buf_printf(out, "-%0*u", (int)s->second.digits, s->second.number);
}

static void write_word(struct slice word, const struct aftn_service *s, struct buf *out)
{
    char id[AFTN_ID_TEXT];

    switch (words_find(values, word)) {
    case ID: add(out, slice_str(aftn_id_print(s->id, id))); break;
    case SECOND: add(out, slice_str(aftn_id_print(s->second, id))); break;
    case RANGES: write_reference(s, false, out); break;
    case ORIGIN:
    case MESSAGES:
    case MESSAGE: write_reference(s, s->originator.len > 0, out); break;
    case TIME: add(out, s->check_time); break;
    case LINE:
        buf_text(out, "\r\n");
        buf_slice(out, s->address_line);
        buf_text(out, s->address_line.len ? "\r\n" : "");
        break;
    case ADDRESSES:
        for (struct slice rest = s->addresses; rest.len;)
            add(out, aftn_take_word(&rest));
        break;
    case ANYTHING: break;
    default: add(out, word);
    }
}

/* Folding leaves six addresses after UNKNOWN, and seven in each further line. */
void aftn_service_write(const struct aftn_service *s, struct buf *out)
{
    struct buf text;

    assert(s->kind != AFTN_NO_SERVICE && s->kind < AFTN_SVC_OTHER);
    buf_init(&text, out->max);
    for (struct slice form = slice_str(forms[s->kind]); form.len;)
        write_word(aftn_take_word(&form), s, &text);
    buf_fail(out, text.error);
    aftn_text_fit(buf_view(&text), &(struct aftn_text_rules){.full_ia5 = false}, out);
    buf_free(&text);
}
