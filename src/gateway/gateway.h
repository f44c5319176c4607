/* SPDX-License-Identifier: Apache-2.0 */
/* What the threads of x400gw share. Each connection has a thread, in which functions wait for their
 * results: the order of the calls is the order in which responsibility passes. */
#pragma once

#include "base/error.h"
#include "base/limits.h"
#include "base/units.h"
#include "conf/gateway_node.h"
#include "log/event.h"

#include <time.h>

enum { PIECE = 64 * 1024 };

/* The members do not change while there are threads; what they point to has its own lock. */
struct gateway {
    struct conf_gateway_node node;
    struct log *log;
    struct state *state;
    struct api *api; /* NULL: the settings are in a file */
    struct in_force *in_force;
    struct p1_pool *pool;
    struct converter_pool *converters;
    int stop; /* a descriptor that is readable once the gateway is to stop */
};

/* An error in words. */
struct why {
    char text[400];
};
/* Returns error. */
int why_set(struct why *why, int error, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* "subject: what errno says" */
int why_errno(struct why *why, const char *subject);
int why_no_memory(struct why *why);

/* For a step that begins now; monotonic, like all deadlines. */
int64_t gateway_deadline(const struct gateway *g);
uint64_t gateway_max_size(const struct gateway *g);

void gateway_event(const struct gateway *g, enum event_number number,
                   const struct event_field *fields, size_t count);
#define GATEWAY_EVENT(g, number, ...)                                                              \
    gateway_event((g), (number), (const struct event_field[]){__VA_ARGS__},                        \
                  sizeof((const struct event_field[]){__VA_ARGS__}) / sizeof(struct event_field))
void gateway_reopen_log(const struct gateway *g);
