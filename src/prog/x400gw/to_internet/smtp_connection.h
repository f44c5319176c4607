/* SPDX-License-Identifier: Apache-2.0 */
/* A blocking SMTP connection from x400gw to the mail server. A zeroed struct represents a closed
 * connection. */
#pragma once

#include "gateway/state/spool.h"
#include "internet/smtp/client.h"

struct smtp_connection {
    struct smtp_client *client;
    int fd;
    bool ready;            /* a new transaction can be started */
    int64_t deadline;      /* set by the caller */
    int64_t step_ms;       /* During a transaction, each step moves the deadline this far ahead. */
    bool is_slow_to_greet; /* The last attempt to open timed out, but the server is working. */
    /* An optional descriptor that cancels waiting when it becomes readable. The caller may set it
     * only while no message is being transferred. */
    const int *stop;
};

/* Connects and greets the server with our name, unless the connection is still open. */
int smtp_connection_open(struct smtp_connection *c, const struct gateway *g, const char *name,
                         struct why *why);
/* Runs one SMTP transaction. The replies are then available from smtp_client_result(). An error
 * closes the connection. */
int smtp_connection_send(struct smtp_connection *c, const struct smtp_envelope *envelope,
                         struct run data, int64_t step_ms, struct why *why);
void smtp_connection_close(struct smtp_connection *c);
