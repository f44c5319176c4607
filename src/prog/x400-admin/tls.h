/* SPDX-License-Identifier: Apache-2.0 */
/* The credentials for TLS. A connection keeps those that it began with. */
#pragma once

#include "prog/x400-admin/accounts.h"
#include "prog/x400-admin/console.h"

#include <gnutls/gnutls.h>

/* Sets console->tls and prints the fingerprint, or says on standard error why not. */
int tls_open(struct console *console);
void tls_free(struct tls **tls);
/* Once a second: reads files that have changed, and warns before the certificate ends. */
void tls_check(struct console *console);

const char *tls_certificate_file(const struct tls *tls);
const char *tls_key_file(const struct tls *tls);
int64_t tls_ends_ms(struct tls *tls);
bool tls_has_name(struct tls *tls, const char *host);

/* Before the handshake. The result is released after the session's end. */
struct credentials *tls_attach(struct console *console, gnutls_session_t session);
void tls_release(struct credentials *credentials);
/* False: the client has shown none that is valid today. */
bool tls_client_certificate(gnutls_session_t session, struct client_certificate *out);
