/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the certificate revocation lists that are in use as PEM, and reads them back. They are
 * saved so that after a restart an older file cannot bring a revoked certificate back into use. */
#include "tls/saved_revocations.h"

#include "tls/internal.h"

enum { ED25519_KEY = 32 };

/* A head stands for a list that is too large to save. It has the list's issuer, dates and
 * extensions but no entries, and is itself a list, so that it can be compared like any other. A
 * list cannot be encoded without a signature, so it gets a dummy one, which nobody checks. */
static X509_CRL *head_of(const X509_CRL *list)
{
    static const uint8_t no_secret[ED25519_KEY];
    EVP_PKEY *key = EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, no_secret, ED25519_KEY);
    const ASN1_TIME *ends = X509_CRL_get0_nextUpdate(list);
    X509_CRL *head = X509_CRL_new();
    bool ok = key && head && X509_CRL_set_version(head, X509_CRL_VERSION_2) &&
              X509_CRL_set_issuer_name(head, X509_CRL_get_issuer(list)) &&
              X509_CRL_set1_lastUpdate(head, X509_CRL_get0_lastUpdate(list)) &&
              (!ends || X509_CRL_set1_nextUpdate(head, ends));

    for (int i = 0; ok && i < X509_CRL_get_ext_count(list); i++)
        ok = X509_CRL_add_ext(head, X509_CRL_get_ext(list, i), -1);
    ok = ok && X509_CRL_sign(head, key, NULL) > 0;
    EVP_PKEY_free(key);
    if (ok)
        return head;
    X509_CRL_free(head);
    return NULL;
}

static bool write_list(const X509_CRL *list, struct buf *out)
{
    BIO *pem = BIO_new(BIO_s_mem());

    return tls_append_pem(pem, pem && list && PEM_write_bio_X509_CRL(pem, list), out);
}

bool tls_lists_write(const struct tls_bundle *b, struct buf *whole, struct buf *heads)
{
    int room = TLS_KEPT_WHOLE;
    bool ok = true;

    for (int i = 0; ok && i < sk_X509_CRL_num(b->lists); i++) {
        X509_CRL *list = sk_X509_CRL_value(b->lists, i), *head;
        const int len = i2d_X509_CRL(list, NULL);

        if (sk_X509_CRL_find(b->unsound, list) >= 0)
            continue;
        if (len <= room) {
            room -= len;
            ok = write_list(list, whole);
            continue;
        }
        head = head_of(list);
        ok = write_list(head, heads);
        X509_CRL_free(head);
    }
    for (int i = 0; ok && i < sk_X509_CRL_num(b->heads); i++)
        ok = write_list(sk_X509_CRL_value(b->heads, i), heads);
    return ok;
}

static void read_into(STACK_OF(X509_CRL) * lists, struct slice pem)
{
    char why[TLS_TEXT];
    struct tls_bundle *read =
        pem.len ? tls_bundle_parse(TLS_REVOCATIONS, &(struct tls_files){.text = pem}, why) : NULL;

    if (read)
        (void)tls_lists_join(lists, read->lists, NULL);
    tls_bundle_free(&read);
}

void tls_lists_read(struct tls_bundle **lists, struct slice whole, struct slice heads)
{
    if (!*lists)
        *lists = tls_bundle_new(TLS_REVOCATIONS);
    if (!*lists)
        return;
    read_into((*lists)->lists, whole);
    read_into((*lists)->heads, heads);
}
