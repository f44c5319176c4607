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

/* Hands x400d a portion of the waiting events; from one thread only. True: it took some. */
bool audit_deliver(struct console *console);
/* The waiting events. */
json_t *audit_export(struct audit *audit);
void audit_import(struct audit *audit, json_t *events);
