/* SPDX-License-Identifier: Apache-2.0 */
/* Small helpers for all steps of converting a mail to X.400. They note the first error, move lists
 * and texts into the arena, convert dates, and tell whether the mail is bulk mail or prohibits
 * conversion. */
#include "internet/mixer/to_x400/inbound.h"

#include "base/limits.h"
#include "internet/mixer/date.h"

#include <stdio.h>

bool inbound_ok(struct inbound *in, int error)
{
    if (!in->error)
        in->error = error;
    return !in->error;
}

void *inbound_keep(struct inbound *in, const void *value, size_t size)
{
    void *copy = in->error ? NULL : arena_alloc(in->m->arena, size + 1);

    if (!copy)
        inbound_ok(in, arena_error(in->m->arena));
    else if (size)
        memcpy(copy, value, size);
    return copy;
}

struct buf inbound_list(void)
{
    struct buf list;

    buf_init(&list, LIMIT_ENVELOPE);
    return list;
}

void *inbound_items(struct inbound *in, struct buf *list, size_t size, size_t *count)
{
    void *items = inbound_ok(in, list->error) ? inbound_keep(in, list->p, list->len) : NULL;

    *count = items ? list->len / size : 0;
    buf_free(list);
    return items;
}

struct slice inbound_text(struct inbound *in, struct buf *text)
{
    struct slice kept;

    kept.p = inbound_items(in, text, 1, &kept.len);
    return kept;
}

const char *inbound_printed(struct inbound *in, const char *text)
{
    inbound_ok(in, text ? X4_OK : X4_ENOMEM);
    return text ? text : "";
}

const char *inbound_utctime(struct inbound *in, const char *date)
{
    struct mixer_time meant, read;
    struct mixer_time_text printed;

    if (!mixer_date_read(slice_str(date), &meant))
        return NULL;
    printed = mixer_utctime(meant);
    /* A UTCTime has only two digits for the year, so a date too far ahead would be read as one of
     * the last century. Such a date is left out. */
    if (!mixer_utctime_read(slice_str(printed.text), in->arrival_ms, &read) || read.ms != meant.ms)
        return NULL;
    return inbound_keep(in, printed.text, strlen(printed.text));
}

const char *inbound_generalized(struct inbound *in, const char *date)
{
    struct mixer_time time;

    if (!mixer_date_read(slice_str(date), &time))
        return NULL;
    return inbound_printed(in, arena_str(in->m->arena, slice_str(mixer_generalized(time).text)));
}

bool inbound_prohibits(const struct inbound *in, const char *field)
{
    return mime_find_word(in->mail->message, field, "prohibited") == 0;
}

bool inbound_is_bulk(const struct inbound *in)
{
    return mime_find_word(in->mail->message, "Precedence", "bulk|junk|list") >= 0;
}

void inbound_leave_out(struct inbound *in, const char *what)
{
    enum { RESERVE = 76 }; /* space for the rest of the SMTP reply and for "and N more" */
    char *end = in->left_out + in->named_len;
    const size_t room = sizeof(in->left_out) - in->named_len;
    const char *before = in->named_len ? ", " : "";

    if (in->unnamed || strlen(what) + RESERVE > room) {
        in->unnamed++;
        snprintf(end, room, "%sand %u more", before, in->unnamed);
        return;
    }
    in->named_len += (size_t)snprintf(end, room, "%s%s", before, what);
}
