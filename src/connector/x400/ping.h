/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a connection test, which ping.c runs and ping_report.c describes. */
#pragma once

#include "connector/x400/x400.h"

enum { PING_TARGETS = 16, PING_TEXT = 1024 };

struct x400_ping {
    struct list link; /* in x400.pings */
    struct x400 *x;
    struct directory *directory; /* holds the strings of profile */
    struct x400_profile profile; /* supplies selectors, MTA name and password */
    char host[256];              /* host to test; "": those of the connector */
    struct io_lookup *lookup;    /* under way, or NULL */
    struct io_addr target[PING_TARGETS];
    unsigned count, at;
    bool draft, is_routine;
    bool is_anonymous;            /* The host has no connector, so no credentials are sent. */
    bool has_unexpected_password; /* The peer sent one, but the connector expects none. */
    bool lacks_source;            /* The local-address of the draft is not on this node. */
    bool is_in_force;   /* The test is of a connector as it is, not of a draft or another host. */
    unsigned next_host; /* of profile */
    char unresolved[PING_TEXT]; /* why the last name has no address */
    struct link tcp_link;
    struct x400_source source; /* of the connection to target[at] */
    bool awaits_public_hosts;
    struct x400_spending spending; /* of the responder's token */
    int64_t began, deadline;       /* monotonic */
    char failed[PING_TEXT];        /* the addresses that did not answer, and why */
    char peer[IO_ADDR_TEXT], local[IO_ADDR_TEXT];
    json_t *tag; /* of the request, or NULL */
    json_t *steps;
    json_t *refused;
    bool secured, opened, ok, over;
    connector_answer_fn *done;
    void *ctx;
};

/* Returns the verdict of a finished test as a JSON string. sending is the number of queued messages
 * that its success has released. */
json_t *x400_ping_summary(const struct x400_ping *p, size_t sending);
/* Describes the failure, as x400_failure_json() does. */
json_t *x400_ping_refusal(const struct x400_ping *p, struct x400_failure failure);
/* Returns a warning about something that the test could not show, or NULL. */
const char *x400_ping_warning(const struct x400_ping *p);
