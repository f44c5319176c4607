/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of x400-admin. Each has its own lock, and hands out copies of its JSON values: jansson
 * does not order the last reads of one thread before the freeing by another. */
#pragma once

#include "base/json_member.h"
#include "clock/clock.h"
#include "conf/console.h"
#include "log/event.h"
#include "prog/x400-admin/common/person.h"

#include <stdatomic.h>

struct console {
    const char *config_file; /* NULL: the default one */
    struct conf_console conf;
    const char *state, *page; /* directories */
    char host_name[256];
    char proxy_secret[DIGEST_TEXT]; /* its digest */
    const struct handler *handlers; /* see http/request.h */
    struct audit *audit;
    struct tls *tls; /* NULL: not needed */
    struct accounts *accounts;
    struct sessions *sessions;
    struct throttle *throttle;
    struct clients *clients;
    struct feed *feed;
    struct poller *poller;
    struct limiter *hashing, *mta_calls, *peer_calls, *streams, *downloads;
    atomic_size_t held; /* octets of bodies in memory */
    atomic_bool stopping;
};

/* Prints a line on standard error, and returns the error. */
int console_fail(int error, const char *format, ...) __attribute__((format(printf, 2, 3)));
