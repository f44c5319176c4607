/* SPDX-License-Identifier: Apache-2.0 */
/* Certificates and keys in each form of file, and what is told about them. */
#include "authority.h"

#include "base/json.h"
#include "tls/description.h"
#include "tls/export.h"
#include "tls/source.h"

#include <openssl/pem.h>
#include <openssl/pkcs12.h>

#define PASSPHRASE "sesame"

static char why[TLS_TEXT];

static struct tls_bundle *parse(struct slice text, struct slice key, const char *passphrase)
{
    return kept(tls_bundle_parse(TLS_IDENTITY, &(struct tls_files){text, key, passphrase}, why));
}

static void expect_identity(const struct tls_bundle *bundle, const char *chain)
{
    struct buf pem;

    assert_non_null(bundle);
    buf_init(&pem, 1 << 16);
    assert_true(tls_export_certificates(bundle, &pem) && tls_export_key(bundle, &pem));
    assert_string_equal(buf_cstr(&pem), both(chain, private_key("mta")));
    buf_free(&pem);
}

enum sealing { PKCS_8, TRADITIONAL, PKCS_12, SEALINGS };

static struct slice sealed_key(enum sealing how)
{
    EVP_PKEY *key = tls_bundle_key(identity(CERTIFICATE("mta")));
    BIO *out = BIO_new(BIO_s_mem());
    char passphrase[] = PASSPHRASE;

    if (how == PKCS_8) {
        i2d_PKCS8PrivateKey_bio(out, key, EVP_aes_128_cbc(), NULL, 0, NULL, passphrase);
    } else if (how == TRADITIONAL) {
        PEM_ASN1_write_bio((i2d_of_void *)i2d_PrivateKey, "PRIVATE KEY", out, key,
                           EVP_aes_128_cbc(), NULL, 0, NULL, passphrase);
    } else {
        PKCS12 *file = PKCS12_create(passphrase, NULL, key, NULL, NULL, 0, 0, 1, 1, 0);

        i2d_PKCS12_bio(out, file);
        PKCS12_free(file);
    }
    return written(out);
}

static void a_sealed_key_needs_its_passphrase(void **state)
{
    const char *own = CERTIFICATE("mta");

    (void)state;
    for (enum sealing how = PKCS_8; how < SEALINGS; how++) {
        const struct slice key = sealed_key(how);

        expect_identity(parse(slice_str(own), key, PASSPHRASE), own);
        assert_null(parse(slice_str(own), key, NULL));
        assert_string_equal(why, "the file is encrypted, but passphrase-file is not set");
        assert_null(parse(slice_str(own), key, "barley"));
    }
}

static void a_chain_is_put_into_order(void **state)
{
    const char *chain =
        both(CERTIFICATE("mta", "branch"), both(AUTHORITY("branch"), AUTHORITY("root")));
    const struct tls_bundle *all = certificates(chain);
    BIO *out = BIO_new(BIO_s_mem());
    PKCS7 *file = PKCS7_new();

    (void)state;
    PKCS7_set_type(file, NID_pkcs7_signed);
    PKCS7_content_new(file, NID_pkcs7_data);
    for (int i = 1; i <= 3; i++)
        PKCS7_add_certificate(file, tls_bundle_certificate(all, i % 3));
    PEM_write_bio_PKCS7(out, file);
    PKCS7_free(file);
    expect_identity(parse(written(out), slice_str(private_key("mta")), NULL), chain);
}

static void a_useless_file_is_explained(void **state)
{
    const char *own = CERTIFICATE("mta");
    const char *const cases[][2] = {
        {own, "no private key found"},
        {private_key("mta"),
         "the file contains no certificate in PEM, DER, PKCS #7 or PKCS #12 format"},
        {both(own, private_key("other")),
         "the private key does not match any certificate in the file"},
        {arena_printf(&arena, "%.100s", own), "a PEM block is damaged or truncated"},
        {"-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n",
         "a PEM block cannot be decoded"},
        {"\x30\x82\x01\x01", "a DER value is damaged, truncated or of an unknown type"},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cases); i++) {
        assert_null(parse(slice_str(cases[i][0]), SLICE_NONE, NULL));
        assert_string_equal(why, cases[i][1]);
    }
}

static const char *read_file(void *ctx, const char *path, struct buf *out)
{
    (void)ctx;
    if (strcmp(path, "own") == 0)
        buf_text(out, CERTIFICATE("mta"));
    else if (strcmp(path, "key") == 0)
        buf_slice(out, sealed_key(PKCS_8));
    else if (strcmp(path, "passphrase") == 0)
        buf_text(out, "\xef\xbb\xbf" PASSPHRASE "\r\na remark\r\n");
    return out->len ? NULL : "no such file";
}

static void a_passphrase_is_the_first_line_as_it_was_typed(void **state)
{
    struct tls_source source = {TLS_IDENTITY, "own", "key", "passphrase", read_file};
    struct tls_texts texts;
    const char *failed = NULL;

    (void)state;
    assert_null(tls_texts_read(&source, &texts, &failed));
    expect_identity(kept(tls_texts_parse(&texts, why)), CERTIFICATE("mta"));
    source.key = "lost";
    assert_string_equal(tls_texts_read(&source, &texts, &failed), "no such file");
    assert_string_equal(failed, "lost");
}

static void a_bundle_ends_when_it_no_longer_serves(void **state)
{
    const char *chain = both(CERTIFICATE("mta", .ends = 5), AUTHORITY("root", .ends = 3));
    const struct tls_bundle *three =
        lists(both(both(LIST(.ends = 2), LIST(.begins = 1, .ends = 6)), LIST("other", .ends = 8)));

    (void)state;
    assert_int_equal(tls_bundle_expiry(identity(chain)), DAY(3));
    assert_int_equal(tls_bundle_expiry(certificates(chain)), DAY(5));
    assert_int_equal(tls_bundle_expiry(three), DAY(6));
    assert_int_equal(tls_bundle_lifetime(three).begins_ms, DAY(1));
    assert_int_equal(tls_bundle_next_date(three, NOW_MS), DAY(1));
    assert_int_equal(tls_bundle_next_date(certificates(chain), DAY(3)), DAY(5));
}

static void a_description_has_names_and_dates(void **state)
{
    const char *own =
        CERTIFICATE("mta", .extension = {"subjectAltName", "DNS:a.example,IP:192.0.2.1"});
    json_t *all = tls_bundle_describe(
        certificates(both(own, both(AUTHORITY("root"), AUTHORITY("other")))), 2);
    const json_t *first = json_array_get(json_object_get(all, "contents"), 0);

    (void)state;
    assert_true(x4_json_text_is(first, "subject", "CN=mta"));
    assert_true(x4_json_text_is(first, "names", "a.example, 192.0.2.1"));
    assert_int_equal(x4_json_int(first, "begins-ms"), DAY(-10));
    assert_int_equal(x4_json_int(all, "more-contents"), 1);
    json_decref(all);

    all = tls_bundle_describe(lists(LIST(.serial = 7, .ends = 4)), 2);
    first = json_array_get(json_object_get(all, "contents"), 0);
    assert_true(x4_json_text_is(first, "issuer", "CN=root"));
    assert_int_equal(x4_json_int(first, "ends-ms"), DAY(4));
    assert_int_equal(x4_json_int(first, "revoked"), 1);
    assert_null(json_object_get(all, "more-contents"));
    json_decref(all);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(a_sealed_key_needs_its_passphrase),
        CASE(a_chain_is_put_into_order),
        CASE(a_useless_file_is_explained),
        CASE(a_passphrase_is_the_first_line_as_it_was_typed),
        CASE(a_bundle_ends_when_it_no_longer_serves),
        CASE(a_description_has_names_and_dates),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
