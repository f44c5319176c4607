/* SPDX-License-Identifier: Apache-2.0 */
/* Definitions shared by all modules of x400-admin: struct console, which points to every component,
 * the audit log, the limiters, and small HTTP parsers. Two helpers copy a shared JSON value under
 * its lock, and print an error.
 *
 * Any thread may use any component, because each has its own lock. A component returns copies of
 * its JSON values, never references, because jansson has no memory barrier between one thread's
 * last read and another thread's free. The other members of struct console do not change while
 * threads are running, unless they are atomic or have a lock. setup.c creates the components. */
#pragma once

#include "base/json.h"
#include "conf/node/console.h"
#include "log/event.h"
#include "os/clock/clock.h"
#include "prog/x400-admin/common/limiter.h"
#include "prog/x400-admin/common/person.h"

#include <stdatomic.h>

/* The numbers of sandboxes that may work at a time. */
enum { APPLICATION_SANDBOXES = 3, SANDBOXES = APPLICATION_SANDBOXES + 2 };

struct console {
    const char *config_file; /* NULL: use the default file */
    struct conf_console conf;
    const char *state, *page; /* the state directory, and the directory of the front end's files */
    char host_name[256];
    pthread_mutex_t hosts_lock;
    json_t *public_hosts; /* the site's public host names, from x400d; protected by hosts_lock */
    char proxy_secret[DIGEST_TEXT]; /* the digest of the reverse proxy's secret */
    const struct handler *handlers; /* see http/request.h */
    struct log *log;
    struct audit *audit;
    struct tls *tls; /* NULL if there is neither TLS nor a peer */
    struct accounts *accounts;
    struct sessions *sessions;
    struct guesses *guesses;
    struct guesses *token_guesses; /* separate, so that they cannot evict failed sign-ins */
    struct feed *feed;
    struct poller *poller;
    struct limiter signing_in, hashing, mta_calls, peer_calls, streams, downloads, uploads;
    struct limiter token_checks, application_calls, application_connections;
    struct limiter application_downloads, application_uploads, application_sandboxes, sandboxes;
    struct mail_waiters *waiters;
    /* Changes whenever x400d may have restarted, perhaps with another store. */
    atomic_uint mta_epoch;
    atomic_size_t held; /* total bytes of request bodies in memory */
    atomic_bool stopping;
};

/* Takes the lock and returns a deep copy of *value. If member is not NULL, only that member of
 * *value is copied. */
json_t *copy_under_lock(pthread_mutex_t *lock, json_t *const *value, const char *member);
/* Creates a file in the state directory that disappears when it is closed. Returns -1 on failure.
 */
int console_open_nameless_file(const struct console *console);
/* Prints a line on standard error, and returns the error. */
int console_fail(int error, const char *format, ...) __attribute__((format(printf, 2, 3)));
