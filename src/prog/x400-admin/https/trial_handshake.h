/* SPDX-License-Identifier: Apache-2.0 */
/* A TLS handshake with ourselves, which shows whether GnuTLS can work with a new certificate before
 * browsers get it. tls/renewal.h has tried it with OpenSSL by then, but the two libraries do not
 * accept the same certificates. The TLS versions and ciphers that we allow, with browsers too, come
 * from here. */
#pragma once

#include <gnutls/gnutls.h>

/* The TLS versions and ciphers that we allow, both in the trial and with browsers. */
const char *handshake_priorities(void);

/* Tries the certificate as server and as client. Returns 0, or an error of GnuTLS. */
int handshake_try(gnutls_certificate_credentials_t credentials);
