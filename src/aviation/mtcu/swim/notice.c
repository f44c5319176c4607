/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the notice about an input (S4.4.9, S4.5.5). The conversion has collected its
 * paragraphs. This file adds the identifiers of the message and the original. */
#include "aviation/mtcu/notice.h"

#include "aviation/mtcu/swim/conversion.h"
#include "base/hash.h"
#include "base/limits.h"
#include "base/scan.h"

enum {
    /* The gateway does not know the size limits of the MTA and the mailbox, so a notice must be
       small. */
    ATTACHED_MAX = 32 * 1024,
    TEXT_MAX = 1024 * 1024,
    NAME_MAX_CHARACTERS = 64,
    MAPPINGS_SHOWN = 3,
    RECIPIENTS_MAX_CHARACTERS = ADDRESSES_SHOWN * (AMHS_LETTERS + 1),
};

/* ---- lists ----------------------------------------------------------------------------------- */

void mtcu_swim_list_add(struct address_list *list, const char *address)
{
    if (address_list_has_room(list))
        list->shown[list->count] = address;
    list->count++;
}

const char *mtcu_swim_list_text(struct conversion *c, const struct address_list *list)
{
    const size_t shown = address_list_has_room(list) ? list->count : ADDRESSES_SHOWN;
    struct buf text;

    buf_init(&text, LIMIT_EVENT_TEXT);
    for (size_t i = 0; i < shown; i++)
        buf_printf(&text, "%s%s", i ? ", " : "", list->shown[i]);
    if (list->count > shown)
        buf_printf(&text, " and %zu more", list->count - shown);
    return mtcu_take_text(c, &text);
}

/* ---- identifiers ----------------------------------------------------------------------------- */

/* The identifiers of converted messages and reports have a full stop after their time, and those of
 * notices have a plus sign. A gateway thus recognises a notice without a record of it. */
#define NOTICE_MARK "Z+"

static const char *notice_id(struct conversion *c)
{
    const uint64_t hash = hash_octets(HASH_START, slice_str(c->id));
    struct slice label = slice_str(mtcu_id_of_hash(c, hash));
    const struct slice time = slice_take_until(&label, '.');
    const char *id = mtcu_text(c, "%.*s+%.*s", SLICE_ARG(time), SLICE_ARG(label));
    const struct slice local = mtcu_identifier(c, id).local;

    return mtcu_text(c, "%.*s", SLICE_ARG(local));
}

bool mtcu_swim_is_notice(struct slice local_id)
{
    const struct slice id = mtcu_id_within(&(struct mts_identifier){.local = local_id});
    const size_t digits = scan_span(id, SCAN_DIGITS);

    return digits == MTS_UTCTIME_LEN - 1 && slice_has_prefix(slice_from(id, digits), NOTICE_MARK);
}

/* ---- text ------------------------------------------------------------------------------------ */

enum layout { AS_PARAGRAPHS, AS_ONE_LINE };

/* A paragraph that is a command has no final punctuation, and must not run into the next one. */
static const char *separator_after(const struct buf *text, enum layout layout)
{
    if (text->len == 0)
        return "";
    if (layout == AS_PARAGRAPHS)
        return "\n\n";
    return strchr(".:", text->p[text->len - 1]) ? " " : "; ";
}

/* Each recipient can have an asymmetric mapping, so only the first few of those are shown. */
static void put_paragraphs(const struct mtcu_result *result, enum layout layout, struct buf *out)
{
    size_t mappings = 0;

    for (size_t i = 0; i < result->case_count; i++) {
        if (result->cases[i].kind != MTCU_ASYMMETRIC_MAPPING)
            buf_printf(out, "%s%s", separator_after(out, layout), result->cases[i].text);
    }
    for (size_t i = 0; i < result->case_count; i++) {
        if (result->cases[i].kind == MTCU_ASYMMETRIC_MAPPING && ++mappings <= MAPPINGS_SHOWN)
            buf_printf(out, "%s%s", separator_after(out, layout), result->cases[i].text);
    }
    if (mappings > MAPPINGS_SHOWN)
        buf_printf(out, " The same applies to %zu more.", mappings - MAPPINGS_SHOWN);
    if (mappings)
        buf_text(out, " Check that both sides use the current edition of the tables.");
}

static void put_field(struct buf *out, const char *name, const char *value)
{
    if (*value)
        buf_printf(out, "%-17s%s\n", name, value);
}

/* A long list is cut, because the traffic log has all of it. */
static const char *recipients_of(struct swim_conversion *s)
{
    const struct slice all = buf_view(&s->recipients);
    const struct slice shown = slice_sub(all, 0, RECIPIENTS_MAX_CHARACTERS);

    if (!all.len)
        return "";
    return mtcu_text(&s->common, "%.*s%s", SLICE_ARG(shown), shown.len < all.len ? "..." : "");
}

static void put_original(struct attachment original, struct buf *out)
{
    const size_t len = original.octets.len;
    const unsigned long long size = original.whole_size > len ? original.whole_size : len;

    if (original.remark)
        buf_printf(out, "%s\n", original.remark);
    if (!len)
        return;
    if (size == len && len <= ATTACHED_MAX)
        buf_printf(out, "The %s is attached as %s.\n", original.remark ? "envelope" : "original",
                   original.name);
    else
        buf_printf(out,
                   "The original has %llu bytes. Only its first %zu bytes are attached, as %s.\n",
                   size, len < ATTACHED_MAX ? len : ATTACHED_MAX, original.name);
}

/* Returns the longest part of an untrusted identifier that can stand between single quotes in a
 * shell, and that the traffic log spells in the same way. A part is enough for --find. The log
 * escapes backslashes, and does not have the "?" and "..." that mtcu_swim_quote() adds. */
static struct slice searchable_part(const char *id)
{
    static const char usable[] = SCAN_ALNUM " _-+.,:;/@=#[]{}";
    struct slice rest = slice_str(id), longest = SLICE_NONE;

    while (rest.len && rest.p[rest.len - 1] == '.')
        rest.len--;
    while (rest.len) {
        const size_t len = scan_span(rest, usable);

        if (len > longest.len)
            longest = slice_sub(rest, 0, len);
        rest = slice_from(rest, len ? len : 1);
    }
    return longest;
}

static void put_log_command(const struct swim_conversion *s, struct buf *out)
{
    struct slice wanted = searchable_part(s->message_id);

    if (!wanted.len)
        wanted = searchable_part(s->result.mts_id);
    if (!wanted.len)
        wanted = searchable_part(s->out->originator);
    buf_text(out, "To find it in the traffic log, run:\n  x400swim --log");
    if (wanted.len)
        buf_printf(out, " --find '%.*s'", SLICE_ARG(wanted));
    buf_text(out, "\n");
}

static void put_truncation(const struct swim_conversion *s, struct buf *out)
{
    buf_text(out,
             "The copy in the traffic log is incomplete, because the original is too large.\n");
    if (s->result.is_refused)
        buf_text(out,
                 "Ask the sender to send it again, either smaller or after you raise max-size.\n");
}

static struct slice text_of(struct swim_conversion *s, struct attachment original)
{
    char time[24];
    struct buf text;

    mts_time_print_iso(s->common.now_ms, time);
    buf_init(&text, TEXT_MAX);
    put_paragraphs(&s->result, AS_PARAGRAPHS, &text);
    buf_text(&text, "\n\n");
    put_field(&text, "Received:", time);
    put_field(&text, "AMQP source:", s->source);
    put_field(&text, "AMQP message-id:", s->message_id);
    put_field(&text, "MTS identifier:", s->result.mts_id);
    put_field(&text, "IPM identifier:", s->result.ipm_id);
    put_field(&text, "Originator:", s->out->originator);
    put_field(&text, "Recipients:", recipients_of(s));
    put_field(&text, "Priority:", s->result.priority);
    put_field(&text, "Action:", s->result.action);
    buf_text(&text, "\n");
    put_original(original, &text);
    if (original.is_truncated)
        put_truncation(s, &text);
    put_log_command(s, &text);
    return mtcu_keep(&s->common, &text);
}

static const char *summary_of(struct swim_conversion *s)
{
    struct buf text;

    buf_init(&text, TEXT_MAX);
    put_paragraphs(&s->result, AS_ONE_LINE, &text);
    return mtcu_take_text(&s->common, &text);
}

void mtcu_swim_send_notice(struct swim_conversion *s, struct attachment original)
{
    struct conversion *c = &s->common;
    const bool is_distress = ats_priority_find(slice_str(s->result.priority)) == ATS_SS;
    const struct mtcu_notice notice = {
        .own = &c->mtcu->own,
        .time_ms = c->now_ms,
        .id = notice_id(c),
        .mailbox = s->gateway->control_position,
        .gateway = mtcu_swim_line(c, slice_str(s->gateway->name), NAME_MAX_CHARACTERS),
        .subject = mtcu_text(c, "%s%s", is_distress ? "Distress (SS): " : "", s->headline),
        .text = text_of(s, original),
        .original = slice_sub(original.octets, 0, ATTACHED_MAX),
        .original_name = original.name,
        .is_alarm = is_distress,
        .is_distress = is_distress,
        .requests_report = true};
    struct slice apdu;

    if (c->error || !mtcu_ok(c, mtcu_notice_encode(&notice, c->arena, &apdu)))
        return;
    mtcu_add_apdu(c, apdu);
    s->out->notice = summary_of(s);
}
