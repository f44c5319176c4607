/* SPDX-License-Identifier: Apache-2.0 */
/* Writes certificates and private keys as PEM, for a library that does its own TLS, such as the web
 * server's. */
#include "tls/export.h"

#include "tls/internal.h"

bool tls_append_pem(BIO *pem, bool written, struct buf *out)
{
    char *text = NULL;
    const long len = written ? BIO_get_mem_data(pem, &text) : 0;

    if (len > 0)
        buf_append(out, text, (size_t)len);
    BIO_free(pem);
    ERR_clear_error();
    return len > 0 && buf_cstr(out) && !out->error;
}

bool tls_export_certificates(const struct tls_bundle *bundle, struct buf *out)
{
    BIO *pem = BIO_new(BIO_s_mem());
    bool written = pem != NULL;

    for (int i = 0; written && tls_bundle_certificate(bundle, i); i++)
        written = PEM_write_bio_X509(pem, tls_bundle_certificate(bundle, i));
    return tls_append_pem(pem, written, out);
}

bool tls_export_key(const struct tls_bundle *identity, struct buf *out)
{
    BIO *pem = BIO_new(BIO_s_secmem());

    return tls_append_pem(
        pem, pem && PEM_write_bio_PrivateKey(pem, identity->key, NULL, NULL, 0, NULL, NULL), out);
}
