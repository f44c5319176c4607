/* SPDX-License-Identifier: Apache-2.0 */
/* Small helpers that all parts of a gateway use. They put the reason for an error into words
 * (struct why), and return the configured timeout and the limit on the size of messages. */
#include "gateway/core/core.h"

#include <errno.h>
#include <stdio.h>

int why_set(struct why *why, int error, const char *format, ...)
{
    struct why made; /* The old text may be one of the arguments. */
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(made.text, sizeof(made.text), format, arguments);
    va_end(arguments);
    made.cause = FAULT_OTHER;
    *why = made;
    return error;
}

int why_blame(struct why *why, int error, enum fault_cause cause)
{
    why->cause = cause;
    return error;
}

json_t *gateway_escaped(const char *text)
{
    struct buf escaped;

    buf_init(&escaped, LIMIT_EVENT_TEXT);
    event_escape(&escaped, slice_str(text));
    return x4_json_take_text(&escaped);
}

int why_errno(struct why *why, const char *subject)
{
    const int cause = errno;

    return why_set(why, x4_error_of_errno(cause), "%s: %s", subject, strerror(cause));
}

int why_no_memory(struct why *why)
{
    return why_set(why, X4_ENOMEM, "out of memory");
}

int64_t gateway_deadline(const struct gateway *g)
{
    return clock_ms() + conf_int(&g->node, "timeout") * SECOND_MS;
}

uint64_t gateway_max_size(const struct gateway *g)
{
    return (uint64_t)conf_int(&g->node, "max-message-size") * 1024;
}
