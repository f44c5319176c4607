/* SPDX-License-Identifier: Apache-2.0 */
/* The credentials for TLS. A connection keeps those that it began with. */
#pragma once

#include "prog/x400-admin/accounts/accounts.h"
#include "prog/x400-admin/common/common.h"
#include "tls/certificate.h"

#include <gnutls/gnutls.h>

/* Our certificate with its chain, and its key, as C strings. */
struct https_pem {
    struct buf certificates, key;
};

/* For x400-admin -t: tries every file that the configuration names, and writes none. */
int https_test(struct console *console);
/* Sets console->tls and prints the fingerprint, or says on standard error why not. */
int https_open(struct console *console);
void https_free(struct tls **tls);
/* Once a second: reads files that have changed, and warns before the certificate ends. */
void https_renew(struct console *console);

const char *https_certificate_file(const struct tls *tls);
/* On the main thread; it holds until https_renew(). */
const struct https_pem *https_own_pem(const struct tls *tls);
int64_t https_expiry_ms(struct tls *tls);
bool https_has_name(struct tls *tls, const char *host);

/* Before the handshake. The result is released after the session's end. */
struct credentials *https_attach(struct console *console, gnutls_session_t session);
void https_release(struct credentials *credentials);
/* False: the client has shown none that is valid today. */
bool https_client_certificate(gnutls_session_t session, struct client_certificate *out);

/* What a call to a peer needs. */
struct https_caller {
    const struct https_pem *own;
    struct buf trusted; /* PEM; empty: the authorities of the machine */
    bool is_pinned;     /* trusted is the certificate of the peer itself */
    bool only_1_3;
    char problem[2 * TLS_TEXT];
    struct credentials *held;
};
/* peer: one of console->conf.peers; its file is read if it has changed. False: see problem.
 * Otherwise https_caller_end() must follow. */
bool https_caller_begin(struct console *console, const struct conf_object *peer,
                        struct https_caller *out);
void https_caller_end(struct https_caller *caller);
