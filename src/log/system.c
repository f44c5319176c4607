/* SPDX-License-Identifier: Apache-2.0 */
/* Writes events to the machine's own log, which is systemd's journal if there is one, and else
 * syslog(3). Each event is buffered in both forms, because the journal may come or go while events
 * wait. */
#include "log/log_internal.h"

#include <string.h>
#include <syslog.h>

const int log_priorities[] = {LOG_DEBUG, LOG_INFO, LOG_WARNING, LOG_ERR};

void log_system_open(const char *ident)
{
    if (!log_journal_is_there())
        openlog(ident, LOG_PID | LOG_NDELAY, LOG_MAIL);
}

void log_system_print(struct buf *out, const char *ident, const struct event_record *record)
{
    buf_printf(out, "%d %d %s: %s\n", log_priorities[record->entry->severity],
               record->entry->number, event_category_name(record->entry->category), record->text);
    log_journal_print(out, ident, record);
    buf_u8(out, '\n');
}

/* Takes a line off the front, with its end. */
static struct slice take_line(struct slice *rest)
{
    const uint8_t *end = rest->len ? memchr(rest->p, '\n', rest->len) : NULL;
    size_t len = end ? (size_t)(end - rest->p) + 1 : rest->len;
    struct slice line = slice_sub(*rest, 0, len);

    *rest = slice_from(*rest, len);
    return line;
}

static bool write_event(struct slice line, struct slice assignments)
{
    if (log_journal_is_there())
        return log_journal_write(assignments);
    if (line.len < 3)
        return false;
    syslog(line.p[0] - '0', "%.*s", (int)line.len - 3, (const char *)line.p + 2);
    return true;
}

uint64_t log_system_write(struct slice events)
{
    uint64_t lost = 0;

    while (events.len > 0) {
        struct slice line = take_line(&events);
        struct slice assignments = events;

        while (take_line(&events).len > 1)
            ;
        assignments.len -= events.len;
        if (assignments.len > 0)
            assignments.len--; /* the empty line */
        lost += !write_event(line, assignments);
    }
    return lost;
}
