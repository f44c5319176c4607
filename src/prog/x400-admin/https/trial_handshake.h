/* SPDX-License-Identifier: Apache-2.0 */
/* A TLS handshake with ourselves, in memory. It tries a certificate in both roles: browsers get it
 * from a server, and peers from a client. tls/renewal.h has made one with OpenSSL by then, but it
 * is GnuTLS that serves browsers. */
#pragma once

#include <gnutls/gnutls.h>

/* What we allow, in the trial as with browsers. */
const char *handshake_priorities(void);

/* Returns 0, or an error of GnuTLS. */
int handshake_try(gnutls_certificate_credentials_t credentials);
