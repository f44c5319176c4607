/* SPDX-License-Identifier: Apache-2.0 */
/* Events of x400-admin. They go to its own log at once, and to x400d's when that answers. */
#pragma once

#include "prog/x400-admin/common/common.h"

/* Sets console->audit, or says on standard error why not. */
int audit_open(struct console *console);
void audit_free(struct audit **audit);
void audit_reopen(struct audit *audit);

/* Fields are text. */
void audit_event(struct audit *audit, enum event_number number, const struct event_field *fields,
                 size_t count);
#define AUDIT(console, number, ...)                                                                \
    audit_event((console)->audit, (number), (const struct event_field[]){__VA_ARGS__},             \
                sizeof((const struct event_field[]){__VA_ARGS__}) / sizeof(struct event_field))

/* Returns the oldest waiting events as the body of POST /v1/audit, or NULL if none waits. They
 * keep waiting until audit_remove_portion(). Only one thread may call these two. */
json_t *audit_next_portion(struct audit *audit);
/* Unless x400d has stored the events, they are counted as lost. */
void audit_remove_portion(struct audit *audit, const json_t *portion, bool is_stored);
/* The waiting events. */
json_t *audit_export(struct audit *audit);
void audit_import(struct audit *audit, json_t *events);
