/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the certificates, lists and keys of authority.h with OpenSSL. */
#include "authority.h"

#include <openssl/pem.h>

enum { KEY_LEN = 32, USUAL_DAYS = 10 };

struct arena arena;
static struct tls_bundle *bundles[256];
static size_t bundle_count;

int authority_set_up(void **state)
{
    (void)state;
    arena_init(&arena, 16 << 20);
    return 0;
}

int authority_tear_down(void **state)
{
    (void)state;
    while (bundle_count)
        tls_bundle_free(&bundles[--bundle_count]);
    arena_free(&arena);
    return 0;
}

struct slice written(BIO *out)
{
    char *octets;
    const long len = BIO_get_mem_data(out, &octets);
    const struct slice copy = arena_dup(&arena, slice_make(octets, (size_t)len));

    assert_true(copy.len > 0);
    BIO_free(out);
    return copy;
}

const char *both(const char *first, const char *second)
{
    return arena_printf(&arena, "%s%s", first, second);
}

static EVP_PKEY *key_of(const char *name)
{
    char secret[KEY_LEN] = "";

    snprintf(secret, sizeof(secret), "%s", name ? name : "root");
    return EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, (uint8_t *)secret, sizeof(secret));
}

const char *private_key(const char *subject)
{
    EVP_PKEY *key = key_of(subject);
    BIO *out = BIO_new(BIO_s_mem());

    PEM_write_bio_PrivateKey(out, key, NULL, NULL, 0, NULL, NULL);
    EVP_PKEY_free(key);
    return arena_str(&arena, written(out));
}

static void set_name(X509_NAME *name, const char *text)
{
    X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, (const uint8_t *)(text ? text : "root"),
                               -1, -1, 0);
}

static ASN1_TIME *set_day(ASN1_TIME *time, int day, int otherwise)
{
    return ASN1_TIME_set(time, DAY(day ? day : otherwise) / SECOND_MS);
}

const char *issue_certificate(struct certificate c)
{
    EVP_PKEY *key = key_of(c.subject), *signer = key_of(c.signer ? c.signer : c.issuer);
    X509 *certificate = X509_new();
    BIO *out = BIO_new(BIO_s_mem());

    X509_set_version(certificate, X509_VERSION_3);
    ASN1_INTEGER_set(X509_get_serialNumber(certificate), c.serial);
    set_name(X509_get_subject_name(certificate), c.subject);
    set_name(X509_get_issuer_name(certificate), c.issuer);
    set_day(X509_getm_notBefore(certificate), c.begins, -USUAL_DAYS);
    set_day(X509_getm_notAfter(certificate), c.ends, USUAL_DAYS);
    X509_set_pubkey(certificate, key);
    if (c.extension[0]) {
        X509_EXTENSION *extension = X509V3_EXT_nconf(NULL, NULL, c.extension[0], c.extension[1]);

        assert_true(X509_add_ext(certificate, extension, -1));
        X509_EXTENSION_free(extension);
    }
    assert_true(X509_sign(certificate, signer, NULL));
    PEM_write_bio_X509(out, certificate);
    X509_free(certificate);
    EVP_PKEY_free(key);
    EVP_PKEY_free(signer);
    return arena_str(&arena, written(out));
}

static X509_REVOKED *entry_of(const struct revocations *r, ASN1_TIME *since)
{
    X509_REVOKED *entry = X509_REVOKED_new();
    ASN1_INTEGER *serial = ASN1_INTEGER_new();
    ASN1_ENUMERATED *reason = ASN1_ENUMERATED_new();
    ASN1_IA5STRING *comment = ASN1_IA5STRING_new();

    ASN1_INTEGER_set(serial, r->serial);
    ASN1_ENUMERATED_set(reason, r->reason);
    X509_REVOKED_set_serialNumber(entry, serial);
    X509_REVOKED_set_revocationDate(entry, since);
    if (r->reason)
        X509_REVOKED_add1_ext_i2d(entry, NID_crl_reason, reason, 0, 0);
    if (r->padding) {
        ASN1_STRING_set(comment, arena_alloc(&arena, r->padding), (int)r->padding);
        X509_REVOKED_add1_ext_i2d(entry, NID_netscape_comment, comment, 0, 0);
    }
    ASN1_INTEGER_free(serial);
    ASN1_ENUMERATED_free(reason);
    ASN1_IA5STRING_free(comment);
    return entry;
}

static void extend_list(X509_CRL *list, const char *name, const char *value)
{
    X509_EXTENSION *extension = X509V3_EXT_nconf(NULL, NULL, name, value);

    assert_true(X509_CRL_add_ext(list, extension, -1));
    X509_EXTENSION_free(extension);
}

const char *issue_list(struct revocations r)
{
    EVP_PKEY *signer = key_of(r.signer ? r.signer : r.issuer);
    X509_CRL *list = X509_CRL_new();
    ASN1_TIME *time = ASN1_TIME_new();
    BIO *out = BIO_new(BIO_s_mem());

    X509_CRL_set_version(list, X509_CRL_VERSION_2);
    set_name(X509_CRL_get_issuer(list), r.issuer);
    X509_CRL_set1_nextUpdate(list, set_day(time, r.ends, USUAL_DAYS));
    X509_CRL_set1_lastUpdate(list, set_day(time, r.begins, -USUAL_DAYS));
    if (r.serial)
        X509_CRL_add0_revoked(list, entry_of(&r, time));
    if (r.number)
        extend_list(list, "crlNumber", arena_printf(&arena, "ASN1:INTEGER:%d", r.number));
    if (r.extension[0])
        extend_list(list, r.extension[0], r.extension[1]);
    assert_true(X509_CRL_sign(list, signer, NULL));
    PEM_write_bio_X509_CRL(out, list);
    ASN1_TIME_free(time);
    X509_CRL_free(list);
    EVP_PKEY_free(signer);
    return arena_str(&arena, written(out));
}

struct tls_bundle *kept(struct tls_bundle *bundle)
{
    assert_true(bundle_count < COUNT(bundles));
    return bundles[bundle_count++] = bundle;
}

static struct tls_bundle *parsed(enum tls_content content, const char *pem, const char *key)
{
    const struct tls_files files = {slice_str(pem), slice_str(key)};
    char why[TLS_TEXT] = "";
    struct tls_bundle *bundle = pem ? kept(tls_bundle_parse(content, &files, why)) : NULL;

    assert_string_equal(why, "");
    return bundle;
}

struct tls_bundle *certificates(const char *pem)
{
    return parsed(TLS_CERTIFICATES, pem, NULL);
}

struct tls_bundle *lists(const char *pem)
{
    return parsed(TLS_REVOCATIONS, pem, NULL);
}

struct tls_bundle *identity(const char *pem)
{
    return parsed(TLS_IDENTITY, pem, private_key("mta"));
}
