/* SPDX-License-Identifier: Apache-2.0 */
/* Open connections. Slow ones are closed, and strangers (who have shown no session) cannot take
 * the places of those who are signed in. */
#pragma once

#include "base/list.h"
#include "io/io.h"

#include <stdatomic.h>

enum { CLIENTS_MAX = 768, ANONYMOUS_MAX = 256, ANONYMOUS_PER_SOURCE = 64 };

struct client {
    struct list link;
    int fd;
    char source[IO_ADDR_TEXT];
    atomic_bool signed_in;
    /* Since when it owes us a request, or the rest of one; INT64_MAX: it is our turn. */
    _Atomic int64_t awaited_since_ms;
    struct credentials *credentials;
};

struct clients *clients_new(int64_t patience_ms);
void clients_free(struct clients **clients);
/* With too many strangers the oldest is closed: a newcomer always gets its chance. */
void clients_add(struct clients *clients, struct client *client);
void clients_remove(struct clients *clients, struct client *client);
void clients_close_slow(struct clients *clients, int64_t now_ms);
