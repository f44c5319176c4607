/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of tls/ share. */
#pragma once

#include "tls/certificate.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

enum {
    TLS_SECURITY_LEVEL = 2, /* of OpenSSL: no SHA-1, and keys of TLS_KEY_STRENGTH */
    TLS_KEY_STRENGTH = 112, /* bits; RSA 2048 */
    TLS_SECOND_MS = 1000,
};

struct tls_bundle {
    enum tls_content content;
    STACK_OF(X509) * certificates;
    STACK_OF(X509_CRL) * lists;
    EVP_PKEY *key;
    SSL_CTX *context; /* of an identity */
};

/* Another reference to the certificates. NULL: out of memory. */
struct tls_bundle *tls_bundle_of(STACK_OF(X509) * certificates);
/* NULL: see tls_reason(). */
SSL_CTX *tls_context_new(const struct tls_bundle *identity);
/* Why OpenSSL has failed. Empties its queue of errors. */
const char *tls_reason(void);
/* INT64_MAX: absent or unreadable. */
int64_t tls_time_ms(const ASN1_TIME *time);
void tls_name_print(const X509_NAME *name, char text[TLS_TEXT]);
bool tls_check_name_in(const X509 *certificate, const struct tls_expected *expected,
                       struct tls_verdict *verdict);
