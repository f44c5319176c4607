/* SPDX-License-Identifier: Apache-2.0 */
/* Stands in for the journal in a build without libsystemd, so that the system log is always
 * syslog(3). */
#include "log/log_internal.h"

bool log_journal_is_there(void)
{
    return false;
}

void log_journal_print(struct buf *out, const char *ident, const struct event_record *record)
{
    (void)out;
    (void)ident;
    (void)record;
}

bool log_journal_write(struct slice assignments)
{
    (void)assignments;
    return false;
}
