/* SPDX-License-Identifier: Apache-2.0 */
/* The journal of systemd, with every field of an event as X400_<NAME>. */
#include "log/log_internal.h"

#include <sys/uio.h>
#include <unistd.h>

#include <systemd/sd-journal.h>

#define JOURNAL_SOCKET "/run/systemd/journal/socket"

enum { FIELDS_MAX = 40 };

bool log_journal_is_there(void)
{
    return access(JOURNAL_SOCKET, W_OK) == 0;
}

/* Values have no line ends: event_print_text() escapes them. */
static void print_field(struct buf *out, const struct event_field *field)
{
    static const struct event_entry value = {.text = "{value}"};
    struct event_field renamed = *field;

    buf_text(out, "X400_");
    for (const char *p = field->name; *p; p++)
        buf_u8(out, *p == '-'                  ? '_'
                    : (*p >= 'a' && *p <= 'z') ? (unsigned)(*p - 32)
                                               : (unsigned char)*p);
    buf_u8(out, '=');
    renamed.name = "value";
    if (log_is_secret(field->name))
        buf_text(out, "***");
    else
        event_print_text(out, &value, &renamed, 1);
    buf_u8(out, '\n');
}

void log_journal_print(struct buf *out, const char *ident, const struct event_record *record)
{
    buf_printf(out,
               "MESSAGE=%s\nPRIORITY=%d\nSYSLOG_IDENTIFIER=%s\nX400_EVENT=%d\nX400_EVENT_NAME=%s\n",
               record->text, log_priorities[record->entry->severity], ident, record->entry->number,
               record->entry->name);
    for (size_t i = 0; i < record->count; i++)
        print_field(out, &record->fields[i]);
}

bool log_journal_write(struct slice assignments)
{
    struct iovec iov[FIELDS_MAX];
    int count = 0;

    while (assignments.len > 0 && count < FIELDS_MAX) {
        const struct slice line = slice_take_until(&assignments, '\n');

        iov[count++] = (struct iovec){.iov_base = (void *)(uintptr_t)line.p, .iov_len = line.len};
    }
    return count > 0 && sd_journal_sendv(iov, count) == 0;
}
