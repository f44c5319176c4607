/* SPDX-License-Identifier: Apache-2.0 */
/* The audit log of x400-admin: who has signed in, who was refused, and its other events. They go to
 * its own log at once. They also wait in memory until x400d has stored them, so that they appear
 * among the MTA's events even if it was down at the time. */
#pragma once

#include "prog/x400-admin/common/common.h"

/* The log must outlive the result. Returns NULL if there is no memory. */
struct audit *audit_new(struct log *log);
void audit_free(struct audit **audit);

/* All fields must be text. */
void audit_event(struct audit *audit, enum event_number number, const struct event_field *fields,
                 size_t count);
#define AUDIT(console, number, ...)                                                                \
    audit_event((console)->audit, (number), (const struct event_field[]){__VA_ARGS__},             \
                sizeof((const struct event_field[]){__VA_ARGS__}) / sizeof(struct event_field))

/* Returns the oldest waiting events as the body of POST /v1/audit, or NULL if none waits. They keep
 * waiting until audit_remove_portion(). Only one thread may call this function and that one. */
json_t *audit_next_portion(struct audit *audit);
/* Takes the events of the portion off the waiting list. Unless is_stored is set, they are counted
 * as lost. */
void audit_remove_portion(struct audit *audit, const json_t *portion, bool is_stored);
/* These carry the waiting events across a restart, by way of the state file. */
json_t *audit_export(struct audit *audit);
void audit_import(struct audit *audit, json_t *events);
