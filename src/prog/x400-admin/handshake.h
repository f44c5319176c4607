/* SPDX-License-Identifier: Apache-2.0 */
/* A TLS handshake with ourselves, in memory. It tries a certificate in both roles: browsers get it
 * from a server, and peers from a client. */
#pragma once

#include <gnutls/gnutls.h>

/* What we allow, in the trial as with browsers. */
#define HANDSHAKE_PRIORITIES "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2:-RSA:-MAC-ALL:+AEAD"

/* Returns 0, or an error of GnuTLS. */
int handshake_try(gnutls_certificate_credentials_t credentials);
