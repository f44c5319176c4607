/* SPDX-License-Identifier: Apache-2.0 */
/* Writes an AFTN message in either format. */
#include "aviation/aftn/message.h"

#include "base/scan.h"

#define ALARM "\a\a\a\a\a"

static const struct signals {
    const char *start, *before_id, *after_id, *alignment, *before_text, *page_feed, *end;
} formats[] = {
    [AFTN_IA5] = {"\1", "", "", "\r\n", "\2", "\v", "\3"},
    [AFTN_ITA2] = {"ZCZC", " ", "     ", "\r\r\n", "", "\n\n\n\n\n\n\n", "NNNN"},
};

const char *aftn_alignment(enum aftn_format format)
{
    return formats[format].alignment;
}

/* Texts that were not fitted for this format, such as service messages, get its line ends here. */
static void write_text(struct slice text, enum aftn_format format, struct buf *out)
{
    while (text.len) {
        const struct slice line = slice_take_until(&text, '\n');

        buf_slice(out, line);
        while (text.p && format == AFTN_ITA2 && !out->error &&
               !slice_has_prefix(slice_from(buf_view(out), out->len - 2), "\r\r"))
            buf_u8(out, '\r');
        if (text.p)
            buf_u8(out, '\n');
    }
}

static bool has_valid_head(const struct aftn_message *m)
{
    for (size_t i = 0; i < m->addressee_count; i++) {
        if (!aftn_is_address(m->addressees[i]))
            return false;
    }
    return m->addressee_count && aftn_is_priority(m->priority) &&
           aftn_is_filing_time(m->filing_time) && aftn_is_address(m->originator) &&
           !scan_has_any(m->optional_data, "\r\n\2");
}

static void write_head(const struct aftn_message *m, const char *alignment, struct buf *out)
{
    if (!has_valid_head(m))
        buf_fail(out, X4_EINVAL);
    buf_slice(out, m->priority);
    for (size_t i = 0; i < m->addressee_count; i++) {
        buf_text(out, i && i % AFTN_ADDRESSEES_IN_LINE == 0 ? alignment : " ");
        buf_slice(out, m->addressees[i]);
    }
    buf_text(out, alignment);
    buf_slice(out, m->filing_time);
    buf_u8(out, ' ');
    buf_slice(out, m->originator);
    if (aftn_is_distress(m))
        buf_text(out, ALARM);
    if (m->optional_data.len)
        buf_u8(out, ' ');
    buf_slice(out, m->optional_data);
    buf_text(out, alignment);
}

/* Would a receiver find the start or the end of a message in it, or a cancellation? A fitted text
 * has none, but if it is empty, the origin line may read as one. */
static bool has_signal(struct slice inside, enum aftn_format format)
{
    return scan_has_any(inside, "\1\3") || aftn_is_cancelled(inside) ||
           (format == AFTN_ITA2 &&
            (slice_find(inside, SLICE_LIT("ZCZC")) || slice_find(inside, SLICE_LIT("\nNNNN"))));
}

void aftn_write(const struct aftn_message *m, enum aftn_format format, struct buf *out)
{
    const struct signals *s = &formats[format];
    const bool ends_with_cr = m->text.len && m->text.p[m->text.len - 1] == '\r';
    char id[AFTN_ID_TEXT];
    size_t inside;

    buf_text(out, s->start);
    inside = out->len;
    if (m->id.digits) {
        buf_printf(out, "%s%s%s", s->before_id, aftn_id_print(m->id, id),
                   m->service_indication.len ? " " : "");
        buf_slice(out, m->service_indication);
        buf_text(out, s->after_id);
    }
    buf_text(out, s->alignment);
    if (m->priority.len)
        write_head(m, s->alignment, out);
    buf_text(out, s->before_text);
    write_text(m->text, format, out);
    /* The text's own CR must not be taken for the first of CR CR LF. */
    buf_text(out, ends_with_cr ? "\r\r\n" : s->alignment);
    if (has_signal(slice_from(buf_view(out), inside), format) ||
        slice_find(m->text, SLICE_LIT("\n\2")))
        buf_fail(out, X4_EINVAL);
    if (m->priority.len)
        buf_text(out, s->page_feed);
    buf_text(out, s->end);
}

size_t aftn_overhead(const struct aftn_message *m, enum aftn_format format)
{
    const struct signals *s = &formats[format];
    const size_t line_end = strlen(s->alignment);
    const size_t count =
        m->addressee_count < AFTN_ADDRESSEES ? m->addressee_count : AFTN_ADDRESSEES;
    const size_t lines = (count + AFTN_ADDRESSEES_IN_LINE - 1) / AFTN_ADDRESSEES_IN_LINE;
    const size_t heading = strlen(s->start) + strlen(s->before_id) + strlen("BIA0123 ") +
                           AFTN_INDICATION + strlen(s->after_id) + line_end;
    const size_t address = strlen("GG ") + count * (AFTN_ADDRESS + 1) + lines * (line_end - 1);
    const size_t origin = strlen("181030 AAAAMHAA ") + (aftn_is_distress(m) ? strlen(ALARM) : 0) +
                          m->optional_data.len + line_end + strlen(s->before_text);

    return heading + address + origin + line_end + strlen(s->page_feed) + strlen(s->end);
}

void aftn_write_acknowledgement(struct aftn_id id, struct buf *out)
{
    char text[AFTN_ID_TEXT];

    buf_printf(out, "%c%c%s%c", AFTN_SOH, AFTN_ACK, aftn_id_print(id, text), AFTN_ETX);
}

void aftn_write_line_test(struct slice originator, enum aftn_format format, struct buf *out)
{
    enum { PATTERN_LINES = 3 };
    const struct signals *s = &formats[format];

    buf_printf(out, "%s%sQJH %.*s%s", s->start, s->before_id, SLICE_ARG(originator), s->alignment);
    for (int line = 0; line < PATTERN_LINES; line++) {
        for (int i = 0; i < AFTN_LINE / 2; i++)
            buf_text(out, format == AFTN_ITA2 ? "RY" : "U*");
        buf_text(out, s->alignment);
    }
    buf_text(out, s->end);
}
