/* SPDX-License-Identifier: Apache-2.0 */
/* Parses an AFTN message (A4.4.15, and A4.4.2 to 4.4.6 for ITA-2). The parser tolerates the changes
 * that circuits and stations make to spaces and line ends. It leaves the text and the optional data
 * unchanged, because air traffic control systems compute checksums over them. */
#include "aviation/aftn/message.h"
#include "aviation/aftn/parity.h"

#include "base/hash.h"
#include "base/scan.h"

enum { PAGE_FEED = 7, DIGIT_BITS = 4 };

static bool has_line_end(struct slice s)
{
    s = slice_trim(s, " \r\v");
    return aftn_drop_end(&s, "\n");
}

/* Leaves what lies between the start signal and the ending, and says whether there is an ending. */
static bool unwrap(struct slice *s, struct aftn_message *m)
{
    struct slice after_soh = *s;

    slice_take_until(&after_soh, AFTN_SOH);
    if (after_soh.p) {
        *s = slice_take_until(&after_soh, AFTN_ETX);
        m->ends_abruptly = !aftn_drop_end(s, "\v") && !has_line_end(*s);
        return slice_present(after_soh);
    }
    while (s->len && !scan_skip(s, "ZCZC"))
        *s = slice_from(*s, 1);
    scan_skip(s, "ZC"); /* Half of a start signal has stood before the true one. */
    m->is_ita2 = true;
    if (!aftn_drop_end(s, "\nNNNN"))
        return false;
    s->len++;
    for (int i = 0; i < PAGE_FEED && aftn_drop_end(s, "\n\n"); i++)
        s->len++;
    return true;
}

/* Takes the next line that is not empty. STX ends the lines, and stays in *rest. */
static struct slice take_line(struct slice *rest)
{
    const struct slice from = slice_from(*rest, scan_span(*rest, " \r\n"));
    size_t len = 0;

    while (len < from.len && from.p[len] != '\n' && from.p[len] != AFTN_STX)
        len++;
    *rest = slice_from(from, len);
    scan_skip(rest, "\n");
    return slice_trim(slice_sub(from, 0, len), " \r");
}

static struct slice text_of(struct slice rest)
{
    struct slice after_blanks = slice_from(rest, scan_span(rest, " \r\n"));

    if (scan_skip(&after_blanks, "\2"))
        rest = after_blanks;
    if (!aftn_drop_end(&rest, "\r\r\n") && !aftn_drop_end(&rest, "\r\n"))
        aftn_drop_end(&rest, "\n");
    return rest;
}

/* A heading that is garbled is passed over. One that breaks off may lack a digit. */
static void read_heading(struct slice *rest, struct aftn_message *m)
{
    struct slice after = *rest, line = take_line(&after);
    const struct slice word = aftn_take_word(&line);

    if (aftn_is_priority(word))
        return;
    m->has_heading = true;
    if (after.len || line.len || scan_has_any(*rest, "\r\n"))
        aftn_id_parse(word, &m->id);
    line = aftn_take_word(&line);
    if (line.len == strlen("DDHHMMSS") && scan_has_only(line, SCAN_DIGITS))
        line.len = AFTN_TIME;
    if (aftn_is_filing_time(line))
        m->heading_time = line;
    *rest = after;
}

/* Returns AFTN_WHOLE, AFTN_BAD_ADDRESS or X4_ENOMEM. */
static int read_address(struct slice *rest, struct arena *arena, struct aftn_message *m)
{
    struct slice words = *rest, priority, *addressees;
    size_t count = 0;

    m->first_address_line = take_line(rest);
    for (struct slice after = *rest, line;
         (line = take_line(&after)).len && !ascii_is_digit(line.p[0]);)
        *rest = after;
    words.len -= rest->len;
    priority = aftn_take_word(&words);
    if (!aftn_is_priority(priority))
        return AFTN_BAD_ADDRESS;
    m->priority = priority;
    for (struct slice counted = words; aftn_take_word(&counted).len;)
        count++;
    if (count == 0 || count > AFTN_ADDRESSEES_READ)
        return AFTN_BAD_ADDRESS;
    m->addressees = addressees = arena_array(arena, count, sizeof(*addressees));
    if (!addressees)
        return X4_ENOMEM;
    while (m->addressee_count < count)
        addressees[m->addressee_count++] = aftn_take_word(&words);
    return AFTN_WHOLE;
}

static bool read_origin(struct slice line, struct aftn_message *m)
{
    const struct slice time = aftn_take_word(&line);
    const struct slice originator = slice_trim(aftn_take_word(&line), "\a");

    if (!aftn_is_filing_time(time) || !aftn_is_address(originator))
        return false;
    m->filing_time = time;
    m->originator = originator;
    m->optional_data = slice_trim(line, " \a");
    return true;
}

static int read_parts(struct slice rest, struct arena *arena, struct aftn_message *m)
{
    struct slice bare;
    int form;

    read_heading(&rest, m);
    m->body = bare = slice_trim(rest, " \r\n\2");
    if (slice_eq(bare, SLICE_LIT("CH")) || slice_has_prefix(bare, "CH LR")) {
        m->text = bare;
        return AFTN_CHECK;
    }
    if (slice_has_prefix(bare, "QJH"))
        return AFTN_LINE_TEST;
    form = read_address(&rest, arena, m);
    /* The origin tells a garbled message from noise. Where there is no heading, the address has
     * been passed over as one. */
    if (form == AFTN_BAD_ADDRESS && !read_origin(m->first_address_line, m))
        read_origin(take_line(&rest), m);
    if (form == AFTN_WHOLE && !read_origin(take_line(&rest), m))
        form = AFTN_BAD_ORIGIN;
    if (form == AFTN_WHOLE)
        m->text = text_of(rest);
    return form >= 0 && aftn_is_cancelled(bare) ? AFTN_CANCELLED : form;
}

/* Only the lengths of the words are tested, because their characters may be garbled. */
static bool looks_like_addresses(struct slice words)
{
    struct slice word = aftn_take_word(&words);

    if (word.len != AFTN_ADDRESS)
        return false;
    while ((word = aftn_take_word(&words)).len) {
        if (word.len != AFTN_ADDRESS)
            return false;
    }
    return true;
}

struct slice aftn_presumed_text(const struct aftn_message *m)
{
    struct slice rest = m->body;

    for (size_t number = 0; rest.len; number++) {
        const struct slice line = take_line(&rest);
        struct slice words = line;
        const struct slice time = aftn_take_word(&words);
        const bool has_time =
            time.len > 0 && ascii_is_digit(time.p[0]) && time.len <= AFTN_TIME + 1;

        if (has_time && words.len > 0)
            return rest;
        if (number > 0 && !looks_like_addresses(line))
            break;
    }
    return m->body;
}

/* An interruption of the circuit can lose the end of one message and the start of the next. */
static bool has_two_texts(struct slice inside)
{
    slice_take_until(&inside, AFTN_STX);
    return inside.len && slice_find(inside, SLICE_LIT("\n\2"));
}

static bool has_false_end(struct slice characters)
{
    slice_take_until(&characters, AFTN_SOH);
    slice_take_until(&characters, AFTN_ETX);
    return aftn_drop_end(&characters, "\3") && !scan_has_any(characters, "\1");
}

/* The break may have joined it to the first message's last line. */
static bool ends_with_origin(struct slice line)
{
    const size_t len = AFTN_TIME + 1 + AFTN_ADDRESS;
    struct aftn_message second;

    return line.len >= len && read_origin(slice_from(line, line.len - len), &second);
}

/* ITA-2 has no STX. There the traces are a page feed, a heading of this circuit, or an origin. */
bool aftn_has_second_message(const struct aftn_message *m)
{
    struct slice text = slice_trim(m->text, " \r\n");
    bool follows_heading = false, follows_address = false;

    if (!m->is_ita2)
        return scan_has_any(text, "\2");
    if (slice_find(text, SLICE_LIT("\r\n\n\n\n")) || slice_find(text, SLICE_LIT("\a\a\a\a\a")))
        return true;
    for (struct slice line; (line = take_line(&text)).len;) {
        struct slice rest = line;
        const struct slice word = aftn_take_word(&rest);
        const bool is_service = slice_eq(word, SLICE_LIT("SVC")) || slice_eq(word, SLICE_LIT("R"));
        struct aftn_message second;

        if ((follows_heading && (aftn_is_priority(word) || slice_eq(word, SLICE_LIT("CH")))) ||
            (follows_address && read_origin(line, &second)) ||
            (!is_service && text.len && ends_with_origin(line)))
            return true;
        follows_heading = !is_service && m->id.digits && slice_find(line, slice_str(m->id.circuit));
        follows_address =
            line.len >= AFTN_ADDRESS && aftn_is_address(slice_from(line, line.len - AFTN_ADDRESS));
    }
    return false;
}

/* The digits of the filing time are not hashed, but laid over the lowest bits. So the other bits
 * are the same for a message that has been filed anew. */
uint64_t aftn_fingerprint(const struct aftn_message *m, enum aftn_form form)
{
    uint64_t hash = hash_unit(hash_unit(HASH_START, form), m->ends_abruptly), time = 0;
    struct slice body = m->body;

    if (m->filing_time.len) {
        const size_t before = (size_t)(m->filing_time.p - body.p);

        hash = hash_octets(hash, slice_sub(body, 0, before));
        body = slice_from(body, before + AFTN_TIME);
        for (size_t i = 0; i < AFTN_TIME; i++)
            time = time << DIGIT_BITS | (uint64_t)(m->filing_time.p[i] - '0');
    }
    aftn_drop_end(&body, "\nDUPE");
    return hash_octets(hash, slice_trim(body, " \r\n")) ^ time;
}

bool aftn_differ_only_in_filing_time(uint64_t fingerprint, uint64_t other)
{
    return fingerprint != other && (fingerprint ^ other) >> (AFTN_TIME * DIGIT_BITS) == 0;
}

int aftn_read(struct slice octets, struct arena *arena, struct aftn_message *out)
{
    size_t replaced = 0;
    const struct slice characters = aftn_characters(octets, arena, &replaced);
    struct slice inside = characters;
    bool has_end;
    int form;

    *out = (struct aftn_message){.replaced = replaced};
    if (!inside.p)
        return X4_ENOMEM;
    has_end = unwrap(&inside, out);
    if (scan_skip(&inside, "\6"))
        return has_end && aftn_id_parse(aftn_take_word(&inside), &out->id) ? AFTN_ACKNOWLEDGEMENT
                                                                           : AFTN_NOISE;
    if (has_end && slice_has_prefix(slice_trim(inside, " "), "QJH "))
        return AFTN_LINE_TEST;
    form = read_parts(inside, arena, out);
    if (form < 0)
        return form;
    if (!out->id.digits && !out->originator.len &&
        !(out->addressee_count && aftn_is_address(out->addressees[0])))
        return AFTN_NOISE;
    if (has_false_end(characters))
        return AFTN_FALSE_END;
    return has_end && !has_two_texts(inside) ? form : AFTN_INCOMPLETE;
}
