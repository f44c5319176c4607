/* SPDX-License-Identifier: Apache-2.0 */
/* Defines struct tls_bundle, which holds parsed certificates, revocation lists and a key, and
 * declares the helpers around OpenSSL that the files of tls/ share. No other folder includes it. */
#pragma once

#include "base/buf.h"
#include "tls/certificate.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

enum {
    /* OpenSSL security level: no SHA-1, and keys at least as strong as RSA 2048. */
    TLS_SECURITY_LEVEL = 2,
    TLS_TIME_TEXT = 24,
    TLS_ISSUERS_MAX = 8,  /* maximum number of issuers in a chain */
    TLS_LISTS_MAX = 2048, /* maximum number of revocation lists in a file */
};

struct tls_bundle {
    unsigned references;
    enum tls_content content;
    STACK_OF(X509) * certificates;
    STACK_OF(X509_CRL) * lists;
    /* Those members of lists that have a bad signature or an unknown critical extension. They are
     * only borrowed. */
    STACK_OF(X509_CRL) * unsound;
    STACK_OF(X509_CRL) * heads; /* headers of lists too large to save (saved_revocations.h) */
    EVP_PKEY *key;
    SSL_CTX *context; /* only for TLS_IDENTITY */
};

/* certificate.c. These return NULL or false if out of memory. */
struct tls_bundle *tls_bundle_new(enum tls_content content);
/* Both take references of their own, so the caller keeps its references. */
struct tls_bundle *tls_bundle_of(STACK_OF(X509) * certificates);
bool tls_bundle_add_list(struct tls_bundle *bundle, X509_CRL *list);
/* Returns the reason for the last OpenSSL failure, and clears OpenSSL's error queue. */
const char *tls_reason(void);
/* Returns INT64_MAX if the time is absent or invalid. */
int64_t tls_time_ms(const ASN1_TIME *time);
void tls_time_print(const ASN1_TIME *time, char text[TLS_TIME_TEXT]);
void tls_name_print(const X509_NAME *name, char text[TLS_TEXT]);
void tls_summarize(const X509 *certificate, struct tls_summary *out); /* certificate may be NULL. */

/* policy.c. These apply our own requirements or those of openssl.cnf, whichever are stricter. */
bool tls_policy_apply(SSL_CTX *context);
int tls_policy_level(enum tls_role role);

/* session.c. Returns NULL on failure; see tls_reason(). */
SSL_CTX *tls_context_new(const struct tls_bundle *identity);

/* peer_check.c and name_check.c have the parts of tls_check_peer(). */
bool tls_check_dates_of(const X509 *certificate, int64_t now_ms, struct tls_verdict *verdict);
bool tls_check_path(const struct tls_bundle *shown, const struct tls_expected *expected,
                    struct tls_verdict *verdict);
bool tls_check_name_in(const X509 *certificate, const struct tls_expected *expected,
                       struct tls_verdict *verdict);
/* Appends the certificate's names that the name check considers, comma-separated and unescaped. */
void tls_names_print(const X509 *certificate, struct buf *out);

/* export.c. Frees pem. */
bool tls_append_pem(BIO *pem, bool written, struct buf *out);

/* revocation.c */
/* Adds to `lists` each entry of `more` that is in neither `lists` nor `except`. except may be NULL.
 * Returns false if out of memory. */
bool tls_lists_join(STACK_OF(X509_CRL) * lists, STACK_OF(X509_CRL) * more,
                    STACK_OF(X509_CRL) * except);
bool tls_list_is_delta(const X509_CRL *list);
/* Returns true if the two revocation lists have the same issuer and scope. */
bool tls_lists_are_alike(const X509_CRL *a, const X509_CRL *b);
/* Compares the CRL numbers of two lists that are alike, as strcmp() does. It also returns 0 if the
 * numbers are missing or cannot be compared. */
int tls_lists_compare_numbers(const X509_CRL *a, const X509_CRL *b);
struct lifetime tls_lists_lifetime(const struct tls_bundle *lists);
/* Returns true if no list revokes the certificate, or an issuer above it. Missing lists do not
 * count here. issuers has certificates that may be trusted as issuers besides the anchors, or is
 * NULL. */
bool tls_check_not_revoked(X509 *certificate, STACK_OF(X509) * issuers,
                           const struct tls_expected *expected, struct tls_verdict *verdict);
