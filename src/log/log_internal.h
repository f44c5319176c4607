/* SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/buf.h"
#include "log/event.h"

#include <stdint.h>

enum { LOG_LINE_MAX = 256 * 1024 };

/* "2026-11-22T19:32:21.104Z" */
void log_print_time(struct buf *out, int64_t wall_ms);
/* Must the value of a field of this name not be seen? */
bool log_is_secret(const char *name);

/* The machine's own log (system.c): the journal, or syslog(3) where none answers. An event is given
 * to it as lines that end with an empty one: "PRIORITY text", then the journal's assignments. */
void log_system_open(const char *ident);
extern const int log_priorities[]; /* those of syslog(3), by enum event_severity */
void log_system_print(struct buf *out, const char *ident, const struct event_record *record);
/* Writes all events that the octets hold, and may block. Returns how many were not taken. */
uint64_t log_system_write(struct slice events);

/* system_journal.c, or system_no_journal.c, as the build found. */
bool log_journal_is_there(void);
void log_journal_print(struct buf *out, const char *ident, const struct event_record *record);
/* assignments: one a line, each with its end. */
bool log_journal_write(struct slice assignments);
