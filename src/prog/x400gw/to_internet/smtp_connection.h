/* SPDX-License-Identifier: Apache-2.0 */
/* An SMTP connection to the mail server. A struct of zeros is a closed one. */
#pragma once

#include "gateway/spool.h"
#include "smtp/client.h"

struct smtp_connection {
    struct smtp_client *client;
    int fd;
    bool ready;       /* for a transaction */
    int64_t deadline; /* set by the user */
};

/* Unless it is open. name: ours. */
int smtp_connection_open(struct smtp_connection *m, const struct gateway *g, const char *name,
                         struct why *why);
/* X4_OK: smtp_client_result() has the replies. After an error it is closed. */
int smtp_connection_send(struct smtp_connection *m, const struct smtp_envelope *envelope,
                         struct run data, struct why *why);
void smtp_connection_close(struct smtp_connection *m);
