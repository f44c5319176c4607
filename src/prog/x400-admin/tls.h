/* SPDX-License-Identifier: Apache-2.0 */
/* The credentials for TLS. A connection keeps those that it began with. */
#pragma once

#include "prog/x400-admin/accounts.h"
#include "prog/x400-admin/console.h"
#include "tls/certificate.h"

#include <gnutls/gnutls.h>

/* Our certificate with its chain, and its key, as C strings. */
struct tls_pem {
    struct buf certificates, key;
};

/* For x400-admin -t: tries every file that the configuration names, and writes none. */
int tls_test(struct console *console);
/* Sets console->tls and prints the fingerprint, or says on standard error why not. */
int tls_open(struct console *console);
void tls_unload(struct tls **tls);
/* Once a second: reads files that have changed, and warns before the certificate ends. */
void tls_check(struct console *console);

const char *tls_certificate_file(const struct tls *tls);
/* On the main thread; it holds until tls_check(). */
const struct tls_pem *tls_own_pem(const struct tls *tls);
int64_t tls_ends_ms(struct tls *tls);
bool tls_has_name(struct tls *tls, const char *host);

/* Before the handshake. The result is released after the session's end. */
struct credentials *tls_attach(struct console *console, gnutls_session_t session);
void tls_release(struct credentials *credentials);
/* False: the client has shown none that is valid today. */
bool tls_client_certificate(gnutls_session_t session, struct client_certificate *out);

/* What a call to a peer needs. */
struct tls_caller {
    const struct tls_pem *own;
    struct buf trusted; /* PEM; empty: the authorities of the machine */
    bool is_pinned;     /* trusted is the certificate of the peer itself */
    bool only_1_3;
    char problem[2 * TLS_TEXT];
    struct credentials *held;
};
/* peer: one of console->conf.peers; its file is read if it has changed. False: see problem.
 * Otherwise tls_caller_end() must follow. */
bool tls_caller_begin(struct console *console, const struct conf_object *peer,
                      struct tls_caller *out);
void tls_caller_end(struct tls_caller *caller);
