/* SPDX-License-Identifier: Apache-2.0 */
/* What both directions share: the beginning and the end of a conversion, its memory limit, and the
 * handling of untrusted text. */
#include "aviation/mtcu/swim/conversion.h"

#include "base/limits.h"
#include "text/control.h"

/* ADDRESSES_SHOWN quotations and their explanations must fit into one paragraph of a notice. */
enum { QUOTED_MAX = 128 };
/* Octets for as many AFTN addresses as X.400 allows. Invalid addresses can be much longer. */
enum { LOGGED_RECIPIENTS_MAX = LIMIT_RECIPIENTS * (AMHS_LETTERS + 1) };

const unsigned mtcu_swim_priorities[ATS_SS + 1] = {
    [ATS_KK] = 2, [ATS_GG] = 3, [ATS_FF] = 4, [ATS_DD] = 5, [ATS_SS] = 6};

void mtcu_swim_begin(struct swim_conversion *s, const struct mtcu_swim *gateway, int64_t now_ms,
                     struct arena *arena, struct mtcu_swim_result *out)
{
    *out = (struct mtcu_swim_result){.originator = "", .recipients = "", .subject_id = ""};
    *s = (struct swim_conversion){
        .gateway = gateway, .out = out, .headline = "Notice", .message_id = "", .source = ""};
    s->common = mtcu_begin(&gateway->common, now_ms, arena, &s->result);
    s->common.network = MTCU_SWIM;
    buf_init(&s->recipients, LOGGED_RECIPIENTS_MAX + LIMIT_ORADDR_TEXT);
}

bool mtcu_swim_log_recipient(struct swim_conversion *s, const char *address)
{
    const bool has_room = s->recipient_count < s->gateway->max_recipients &&
                          s->recipients.len < LOGGED_RECIPIENTS_MAX;

    if (s->recipient_count > 0)
        buf_text(&s->recipients, ",");
    buf_text(&s->recipients, has_room ? address : "...");
    s->recipient_count++;
    return has_room;
}

static void keep_recipients(struct swim_conversion *s)
{
    const char *text;

    mtcu_ok(&s->common, s->recipients.error);
    text = s->recipient_count ? arena_keep_str(s->common.arena, &s->recipients) : "";
    if (mtcu_ok(&s->common, text ? X4_OK : X4_ENOMEM))
        s->out->recipients = text;
}

int mtcu_swim_end(struct swim_conversion *s)
{
    keep_recipients(s);
    s->out->apdus = s->result.apdus;
    s->out->apdu_count = s->result.apdu_count;
    s->out->action = s->result.action;
    s->out->priority = s->result.priority;
    s->out->mts_id = s->result.mts_id;
    s->out->ipm_id = s->result.ipm_id;
    s->out->is_refused = s->result.is_refused;
    return mtcu_end(&s->common);
}

/* Apart from the lookup, a conversion does no I/O, so its other errors depend only on the input. A
 * full arena is among them, because mtcu_end() reports it as X4_ELIMIT. */
bool mtcu_swim_begin_refusal(struct swim_conversion *s, int error)
{
    const bool is_temporary = error == X4_ENOMEM || error == X4_ECONFIG || s->has_lookup_failed;
    const bool concerns_notice = s->concerns_notice;
    struct arena *arena = s->common.arena;

    if (!error || is_temporary)
        return false;
    arena->full = false;
    arena->max += mtcu_swim_memory(s->gateway);
    mtcu_swim_begin(s, s->gateway, s->common.now_ms, arena, s->out);
    s->concerns_notice = concerns_notice; /* The second pass does not read the content. */
    s->failure = error;
    return true;
}

/* This is only a limit. An ordinary message needs the size of its payload and a few KiB. */
size_t mtcu_swim_memory(const struct mtcu_swim *gateway)
{
    /* A payload is held in the APDU, and unpacking it needs room for twice its size. */
    enum { PAYLOAD_COPIES = 3 };
    /* The largest report, the largest fields of a heading in UTF-8, and the notice. */
    const size_t others = (size_t)2 * LIMIT_ENVELOPE_ARENA;
    /* An address is held in several forms, and may be quoted in a paragraph of the notice. */
    const size_t recipient = (size_t)8 * LIMIT_ORADDR_TEXT;

    return PAYLOAD_COPIES * gateway->max_size + others + recipient * gateway->max_recipients;
}

/* ---- text ------------------------------------------------------------------------------------ */

struct slice mtcu_swim_first_characters(struct slice text, size_t count)
{
    struct slice rest = text;

    for (size_t i = 0; i < count && rest.len; i++)
        utf8_next(&rest);
    return slice_sub(text, 0, text.len - rest.len);
}

/* Returns the length of the front of the text that needs no replacement. */
static size_t kept_length(struct slice text, bool (*is_kept)(uint32_t code))
{
    size_t len = 0;

    while (len < text.len) {
        struct slice rest = slice_from(text, len);
        uint32_t code;

        /* Printable ASCII is always kept, and makes up most texts. */
        if (text.p[len] >= ' ' && text.p[len] <= '~')
            len++;
        else if (utf8_take(&rest, &code) && is_kept(code))
            len = text.len - rest.len;
        else
            break;
    }
    return len;
}

size_t mtcu_swim_replace(struct conversion *c, struct slice *text, bool (*is_kept)(uint32_t code))
{
    struct slice rest = *text;
    size_t replaced = 0, len = 0;
    uint8_t *copy;

    if (kept_length(rest, is_kept) == rest.len)
        return 0;
    copy = mtcu_alloc(c, rest.len, 1);
    while (copy && rest.len) {
        const size_t kept = kept_length(rest, is_kept);

        memcpy(&copy[len], rest.p, kept);
        len += kept;
        rest = slice_from(rest, kept);
        if (rest.len) {
            utf8_next(&rest);
            copy[len++] = '?';
            replaced++;
        }
    }
    *text = copy ? slice_make(copy, len) : SLICE_LIT("");
    return replaced;
}

static bool is_visible(uint32_t code)
{
    return !text_is_control(code);
}

const char *mtcu_swim_line(struct conversion *c, struct slice text, size_t max)
{
    const char *line;

    text = mtcu_swim_first_characters(text, max);
    mtcu_swim_replace(c, &text, is_visible);
    line = arena_str(c->arena, text);
    if (!line)
        mtcu_ok(c, X4_ENOMEM);
    return c->error ? "" : line;
}

const char *mtcu_swim_quote(struct conversion *c, struct slice text)
{
    const bool is_cut = mtcu_swim_first_characters(text, QUOTED_MAX).len < text.len;

    return mtcu_text(c, "%s%s", mtcu_swim_line(c, text, QUOTED_MAX), is_cut ? "..." : "");
}

const char *mtcu_swim_address(struct conversion *c, const struct or_name *name)
{
    struct amhs_mapped mapped;
    const int error = mtcu_map_name(c, name, &mapped);

    if (error == X4_ENOMEM)
        mtcu_ok(c, error);
    if (error)
        return mtcu_swim_quote(c, slice_str(mtcu_name_text(c, name)));
    return mtcu_text(c, "%s", mapped.letters);
}

const char *mtcu_swim_file_time(struct conversion *c, struct slice time)
{
    char iso[24], utctime[MTS_UTCTIME_LEN + 1];
    int64_t ms;

    if (!time.len || ipm_time_parse(time, &ms))
        return NULL;
    mts_time_print_iso(ms, iso);
    mts_utctime_print(ms, utctime);
    return mtcu_text(c, "%.2s%s", iso, utctime);
}
