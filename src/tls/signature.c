/* SPDX-License-Identifier: Apache-2.0 */
/* Signs and verifies data with the keys of X.509 certificates, for the tokens of strong
 * authentication in an X.400 bind. It also makes the digest by which a replayed token is
 * recognized, and supplies random octets and certificates as DER. */
#include "tls/signature.h"

#include <openssl/err.h>
#include <openssl/rand.h>
#include <openssl/x509.h>

/* We sign with the first that is as strong as the key. */
static const struct algorithm {
    int nid, key;
    const char *digest;
    int strength; /* bits */
} algorithms[] = {
    /* Peers expect SHA-256 even with RSA 4096. */
    {NID_sha256WithRSAEncryption, EVP_PKEY_RSA, "SHA256", 160},
    {NID_sha384WithRSAEncryption, EVP_PKEY_RSA, "SHA384", 192},
    {NID_sha512WithRSAEncryption, EVP_PKEY_RSA, "SHA512", INT_MAX},
    {NID_ecdsa_with_SHA256, EVP_PKEY_EC, "SHA256", 128},
    {NID_ecdsa_with_SHA384, EVP_PKEY_EC, "SHA384", 192},
    {NID_ecdsa_with_SHA512, EVP_PKEY_EC, "SHA512", INT_MAX},
    {NID_ED25519, EVP_PKEY_ED25519, NULL, INT_MAX},
    {NID_undef, EVP_PKEY_NONE, NULL, 0},
};

static struct slice oid_of(const struct algorithm *a)
{
    const ASN1_OBJECT *oid = OBJ_nid2obj(a->nid);

    return slice_make(OBJ_get0_data(oid), OBJ_length(oid));
}

static const struct algorithm *by_oid(struct slice oid)
{
    for (const struct algorithm *a = algorithms; a->nid != NID_undef; a++) {
        if (slice_eq(oid, oid_of(a)))
            return a;
    }
    return NULL;
}

static const struct algorithm *by_key(const EVP_PKEY *key)
{
    for (const struct algorithm *a = algorithms; a->nid != NID_undef; a++) {
        if (a->key == EVP_PKEY_get_base_id(key) && a->strength >= EVP_PKEY_get_security_bits(key))
            return a;
    }
    return NULL;
}

struct slice tls_signs_with(const struct tls_bundle *identity, struct slice *parameters)
{
    const struct algorithm *a = by_key(tls_bundle_key(identity));

    *parameters = a && a->key == EVP_PKEY_RSA ? SLICE_LIT("\x05\x00") : SLICE_NONE; /* NULL */
    return a ? oid_of(a) : SLICE_NONE;
}

bool tls_is_accepted(struct slice algorithm)
{
    return by_oid(algorithm) != NULL;
}

/* An error that stays in OpenSSL's queue would be blamed on the next TLS connection. */
static bool finish(EVP_MD_CTX *context, bool ok)
{
    EVP_MD_CTX_free(context);
    ERR_clear_error();
    return ok;
}

struct slice tls_sign(const struct tls_bundle *identity, struct slice data, struct arena *arena)
{
    EVP_PKEY *key = tls_bundle_key(identity);
    const struct algorithm *a = by_key(key);
    size_t len = (size_t)EVP_PKEY_get_size(key);
    uint8_t *signature = arena_alloc(arena, len);
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    const bool ok = a && signature && context &&
                    EVP_DigestSignInit_ex(context, NULL, a->digest, NULL, NULL, key, NULL) == 1 &&
                    EVP_DigestSign(context, signature, &len, data.p, data.len) == 1;

    return finish(context, ok) ? slice_make(signature, len) : SLICE_NONE;
}

bool tls_verify(const struct tls_bundle *signer, const struct tls_signed *what)
{
    EVP_PKEY *key = X509_get0_pubkey(tls_bundle_certificate(signer, 0));
    const struct algorithm *a = by_oid(what->algorithm);
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    const bool ok = a && key && context && a->key == EVP_PKEY_get_base_id(key) &&
                    EVP_DigestVerifyInit_ex(context, NULL, a->digest, NULL, NULL, key, NULL) == 1 &&
                    EVP_DigestVerify(context, what->signature.p, what->signature.len, what->data.p,
                                     what->data.len) == 1;

    return finish(context, ok);
}

bool tls_signed_digest(const struct tls_bundle *signer, struct slice data, uint8_t out[TLS_DIGEST])
{
    EVP_MD_CTX *context = EVP_MD_CTX_new();
    const bool ok =
        context && X509_pubkey_digest(tls_bundle_certificate(signer, 0), EVP_sha256(), out, NULL) &&
        EVP_DigestInit(context, EVP_sha256()) && EVP_DigestUpdate(context, out, TLS_DIGEST) &&
        EVP_DigestUpdate(context, data.p, data.len) && EVP_DigestFinal(context, out, NULL);

    return finish(context, ok);
}

struct slice tls_certificate_der(const struct tls_bundle *bundle, int n, struct arena *arena)
{
    const X509 *certificate = tls_bundle_certificate(bundle, n);
    uint8_t *der = NULL;
    const int len = certificate ? i2d_X509(certificate, &der) : 0;
    const struct slice copy = len > 0 ? arena_dup(arena, slice_make(der, (size_t)len)) : SLICE_NONE;

    OPENSSL_free(der);
    return copy;
}

bool tls_random(uint8_t *out, int len)
{
    return finish(NULL, RAND_bytes(out, len) == 1);
}
