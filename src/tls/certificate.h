/* SPDX-License-Identifier: Apache-2.0 */
/* Parses X.509 certificates, keys and revocation lists into bundles (reference-counted sets,
 * usually the content of one file), describes them, and checks whether a peer's certificate is
 * trusted and belongs to the expected MTA. This code does no I/O: the caller reads the files and
 * supplies the time, in milliseconds since 1970. */
#pragma once

#include "base/lifetime.h"
#include "mts/common.h"

#include <openssl/types.h>

enum { TLS_TEXT = 256 };

/* ---- what files hold ------------------------------------------------------------------------- */

enum tls_content {
    TLS_IDENTITY,     /* our certificate, its issuer chain, and its private key */
    TLS_CERTIFICATES, /* trust anchors, pinned certificates, or a peer's chain */
    TLS_REVOCATIONS,
};

struct tls_bundle;

/* The contents of the files to parse. Each of text and key may be PEM, DER, PKCS #7 or PKCS #12.
 * Whatever in them does not belong to the requested tls_content is skipped. */
struct tls_files {
    struct slice text;
    struct slice key;         /* an identity's private key; absent if it is included in text */
    const char *passphrase;   /* NULL: none */
    const char *if_encrypted; /* the error if a passphrase is missing; NULL for the usual one */
};

/* Returns NULL after a failure, with the reason in why. */
struct tls_bundle *tls_bundle_parse(enum tls_content content, const struct tls_files *files,
                                    char why[TLS_TEXT]);
/* Appends a certificate; if *bundle is NULL, a new one is made. X4_ESYNTAX, X4_ENOMEM. */
int tls_bundle_add(struct tls_bundle **bundle, struct slice der);
/* Appends all certificates from `more`, which may be NULL. Some may be omitted if memory runs
 * out. */
void tls_bundle_join(struct tls_bundle **bundle, const struct tls_bundle *more);
/* Adds a reference. Reference counting is not thread-safe. */
struct tls_bundle *tls_bundle_ref(struct tls_bundle *bundle);
void tls_bundle_free(struct tls_bundle **bundle);
/* Returns true if the bundle has other references. An unshared bundle may be passed to another
 * thread. */
bool tls_bundle_is_shared(const struct tls_bundle *bundle);
/* Returns true if the bundle is a single certificate that is not a CA. */
bool tls_bundle_is_leaf(const struct tls_bundle *bundle);
/* The results still belong to the bundle. They are NULL if there is no such certificate or key. */
X509 *tls_bundle_certificate(const struct tls_bundle *bundle, int n);
EVP_PKEY *tls_bundle_key(const struct tls_bundle *identity);
/* Returns the time by which the bundle has to be renewed, or INT64_MAX if it never expires. */
int64_t tls_bundle_expiry(const struct tls_bundle *bundle);
/* Returns the validity of the certificate or revocation list that determines that time. */
struct lifetime tls_bundle_lifetime(const struct tls_bundle *bundle);
/* Returns the next time at which anything in the bundle becomes valid or expires. Returns INT64_MAX
 * if there is no such time or bundle is NULL. */
int64_t tls_bundle_next_date(const struct tls_bundle *bundle, int64_t now_ms);

/* Describes the first certificate of a bundle, in printable ASCII. */
struct tls_summary {
    char subject[TLS_TEXT], issuer[TLS_TEXT];
    char fingerprint[TLS_TEXT]; /* SHA-256 */
    int64_t ends_ms;
};
void tls_bundle_summary(const struct tls_bundle *bundle, struct tls_summary *out);

/* ---- the check ------------------------------------------------------------------------------- */

/* The check that has failed. */
enum tls_check {
    TLS_PASSED,
    TLS_CHECK_HANDSHAKE,
    TLS_CHECK_VERSION,
    TLS_CHECK_REQUIRED, /* TLS is required, and not used */
    TLS_CHECK_OWN,      /* we have no certificate, or the peer does not accept it */
    TLS_CHECK_PRESENT,  /* the peer presented no certificate */
    TLS_CHECK_NAME,
    TLS_CHECK_PIN,
    TLS_CHECK_CHAIN,
    TLS_CHECK_VALIDITY,
    TLS_CHECK_USAGE, /* wrong key usage, or a weak key */
    TLS_CHECK_REVOKED,
    TLS_CHECK_LIST, /* there is no current revocation list */
    TLS_CHECKS,
};
const char *tls_check_name(enum tls_check check);

struct tls_verdict {
    enum tls_check failed;
    char text[TLS_TEXT];
};
/* Records a failure in the verdict. It returns false, so that a check can return its result. */
bool tls_fail(struct tls_verdict *verdict, enum tls_check check, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

enum tls_role { TLS_CLIENT, TLS_SERVER, TLS_SIGNER };

struct tls_expected {
    /* If certificates are pinned, the peer's must be one of them. Then it needs no matching name,
     * trusted issuer or current revocation list, but it must not be revoked. */
    const struct tls_bundle *pinned;
    const struct tls_bundle *anchors;     /* roots or intermediates; NULL: nobody is trusted */
    const struct tls_bundle *revocations; /* NULL: revocation is not checked */
    const char *name;
    bool allows_wildcard; /* The name may also match by the rules for host names (RFC 6125). */
    const struct mts_gdi *domain; /* compared if the certificate names one; NULL: any */
    enum tls_role role;           /* the peer's role */
    int64_t now_ms;
};
/* Verifies a peer's certificate. shown contains that certificate followed by its issuers in any
 * order, and is NULL if the peer presented none. */
bool tls_check_peer(const struct tls_bundle *shown, const struct tls_expected *expected,
                    struct tls_verdict *verdict);
/* Returns true if the first certificate matches the name, by the rules of tls_check_peer(). */
bool tls_check_is_for(const struct tls_bundle *bundle, const char *name,
                      struct tls_verdict *verdict);
/* Copies a DNS name without its trailing dot. Returns false for an IP address, a wildcard or an
 * invalid name. */
bool tls_host_name(const char *name, char out[TLS_TEXT]);
/* Returns true if the first certificate is valid at now_ms. */
bool tls_check_dates(const struct tls_bundle *bundle, int64_t now_ms, struct tls_verdict *verdict);
