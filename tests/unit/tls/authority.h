/* SPDX-License-Identifier: Apache-2.0 */
/* Issues certificates and revocation lists for the tests of tls/, as PEM. The key of a subject is
 * Ed25519 and follows from its name. Dates are days from NOW_MS. All that is returned lives until
 * the case ends. */
#pragma once

#include "base/arena.h"
#include "base/units.h"
#include "tls/certificate.h"

#include <openssl/x509v3.h>
#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define NOW_MS       INT64_C(1797552000000) /* 2026-12-18T00:00:00Z */
#define DAY(n)       (NOW_MS + (n) * (int64_t)DAY_MS)
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))
#define CASE(test)   cmocka_unit_test_setup_teardown(test, authority_set_up, authority_tear_down)

extern struct arena arena;
int authority_set_up(void **state);
int authority_tear_down(void **state);

/* Where members are left out, "root" is the issuer and signs, and the days are -10 and 10. An
 * extension is a name and a value as in openssl.cnf. */
struct certificate {
    const char *subject, *issuer, *signer;
    int serial, begins, ends;
    const char *extension[2];
};
struct revocations {
    const char *issuer, *signer;
    int number, begins, ends;
    int serial, reason; /* of the certificate that it lists; serial 0: none */
    size_t padding;     /* octets that make it large */
    const char *extension[2];
};
const char *issue_certificate(struct certificate c);
const char *issue_list(struct revocations r);
#define CERTIFICATE(...) issue_certificate((struct certificate){__VA_ARGS__})
#define AUTHORITY(...)   CERTIFICATE(__VA_ARGS__, .extension = {"basicConstraints", "CA:TRUE"})
#define LIST(...)        issue_list((struct revocations){__VA_ARGS__})
#define DELTA(...)       LIST(__VA_ARGS__, .extension = {"deltaCRL", "critical,DER:020101"})

const char *private_key(const char *subject);
const char *both(const char *first, const char *second);
/* Returns what has been written to a BIO in memory, and frees that. */
struct slice written(BIO *out);

/* Takes over a reference, which may be NULL. */
struct tls_bundle *kept(struct tls_bundle *bundle);
/* These return NULL for NULL. An identity has the key of "mta". */
struct tls_bundle *certificates(const char *pem);
struct tls_bundle *lists(const char *pem);
struct tls_bundle *identity(const char *pem);
