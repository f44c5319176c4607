/* SPDX-License-Identifier: Apache-2.0 */
/* Reads certificates, keys and revocation lists, and describes them. */
#include "tls/internal.h"

#include "base/error.h"

#include <stdlib.h>

const char *tls_reason(void)
{
    const char *reason = ERR_reason_error_string(ERR_peek_error());

    ERR_clear_error();
    return reason ? reason : "no reason is known";
}

static struct tls_bundle *bundle_new(enum tls_content content, STACK_OF(X509) * certificates)
{
    struct tls_bundle *b = calloc(1, sizeof(*b));

    if (!b)
        return NULL;
    b->content = content;
    b->certificates = certificates ? X509_chain_up_ref(certificates) : sk_X509_new_null();
    b->lists = sk_X509_CRL_new_null();
    if (!b->certificates || !b->lists)
        tls_bundle_free(&b);
    return b;
}

struct tls_bundle *tls_bundle_of(STACK_OF(X509) * certificates)
{
    return bundle_new(TLS_CERTIFICATES, certificates);
}

void tls_bundle_free(struct tls_bundle **bundle)
{
    struct tls_bundle *b = *bundle;

    *bundle = NULL;
    if (!b)
        return;
    sk_X509_pop_free(b->certificates, X509_free);
    sk_X509_CRL_pop_free(b->lists, X509_CRL_free);
    EVP_PKEY_free(b->key);
    SSL_CTX_free(b->context);
    free(b);
}

/* ---- reading --------------------------------------------------------------------------------- */

static bool add_der(struct tls_bundle *b, struct slice der)
{
    const bool is_list = b->content == TLS_REVOCATIONS;
    const uint8_t *end = der.p;
    X509_CRL *list = is_list ? d2i_X509_CRL(NULL, &end, (long)der.len) : NULL;
    X509 *certificate = is_list ? NULL : d2i_X509(NULL, &end, (long)der.len);

    if ((list || certificate) && end == der.p + der.len &&
        (list ? sk_X509_CRL_push(b->lists, list) : sk_X509_push(b->certificates, certificate)) > 0)
        return true;
    X509_CRL_free(list);
    X509_free(certificate);
    ERR_clear_error();
    return false;
}

int tls_bundle_add(struct tls_bundle **bundle, struct slice der)
{
    if (!*bundle)
        *bundle = tls_bundle_of(NULL);
    if (!*bundle)
        return X4_ENOMEM;
    return add_der(*bundle, der) ? X4_OK : X4_ESYNTAX;
}

/* The following return what is wrong, or NULL. */

static const char *add_block(struct tls_bundle *b, const char *label, const char *header,
                             struct slice der)
{
    if (strcmp(label, b->content == TLS_REVOCATIONS ? PEM_STRING_X509_CRL : PEM_STRING_X509) == 0)
        return add_der(b, der) ? NULL : "a PEM block cannot be decoded";
    if (b->content != TLS_IDENTITY || !strstr(label, "PRIVATE KEY"))
        return NULL;
    if (strstr(label, "ENCRYPTED") || strstr(header, "ENCRYPTED"))
        return "the private key has a passphrase; remove it with openssl pkey";
    EVP_PKEY_free(b->key);
    b->key = d2i_AutoPrivateKey(NULL, &der.p, (long)der.len);
    return b->key ? NULL : "the private key cannot be decoded";
}

static const char *add_pem(struct tls_bundle *b, struct slice text)
{
    BIO *in = BIO_new_mem_buf(text.p, (int)text.len);
    const char *wrong = in ? NULL : x4_strerror(X4_ENOMEM);
    char *label, *header;
    uint8_t *der;
    long len;

    while (!wrong && PEM_read_bio(in, &label, &header, &der, &len)) {
        wrong = add_block(b, label, header, slice_make(der, (size_t)len));
        OPENSSL_free(label);
        OPENSSL_free(header);
        OPENSSL_clear_free(der, (size_t)len);
    }
    if (!wrong && ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
        wrong = "a PEM block is damaged or cut short";
    BIO_free(in);
    return wrong;
}

static const char *complete(struct tls_bundle *b)
{
    if (b->content == TLS_REVOCATIONS)
        return sk_X509_CRL_num(b->lists) ? NULL : "there is no revocation list in it";
    if (!sk_X509_num(b->certificates))
        return "there is no certificate in it";
    if (b->content != TLS_IDENTITY)
        return NULL;
    if (!b->key)
        return "there is no private key in PEM form";
    if (X509_check_private_key(tls_bundle_certificate(b, 0), b->key) != 1)
        return "the private key is not that of the first certificate";
    ERR_clear_error();
    b->context = tls_context_new(b);
    return b->context ? NULL : tls_reason();
}

struct tls_bundle *tls_bundle_parse(enum tls_content content, struct slice text, char why[TLS_TEXT])
{
    struct tls_bundle *b = bundle_new(content, NULL);
    const char *wrong = b ? NULL : x4_strerror(X4_ENOMEM);

    if (b && text.len && !add_der(b, text))
        wrong = add_pem(b, text);
    if (b && !wrong)
        wrong = complete(b);
    ERR_clear_error();
    snprintf(why, TLS_TEXT, "%s", wrong ? wrong : "");
    if (wrong)
        tls_bundle_free(&b);
    return b;
}

/* ---- describing ------------------------------------------------------------------------------ */

X509 *tls_bundle_certificate(const struct tls_bundle *bundle, int n)
{
    return bundle && n < sk_X509_num(bundle->certificates) ? sk_X509_value(bundle->certificates, n)
                                                           : NULL;
}

EVP_PKEY *tls_bundle_key(const struct tls_bundle *identity)
{
    return identity ? identity->key : NULL;
}

int64_t tls_time_ms(const ASN1_TIME *time)
{
    struct tm tm;

    return time && ASN1_TIME_to_tm(time, &tm) ? (int64_t)timegm(&tm) * TLS_SECOND_MS : INT64_MAX;
}

/* A chain needs all its certificates, and each issuer its list. Anchors and pins are alternatives:
 * the old one stays in the file while its successor is introduced. */
int64_t tls_bundle_ends(const struct tls_bundle *b)
{
    const bool lists = b->content == TLS_REVOCATIONS;
    const int count = lists ? sk_X509_CRL_num(b->lists) : sk_X509_num(b->certificates);
    int64_t first = INT64_MAX, last = INT64_MIN;

    for (int i = 0; i < count; i++) {
        const int64_t end =
            tls_time_ms(lists ? X509_CRL_get0_nextUpdate(sk_X509_CRL_value(b->lists, i))
                              : X509_get0_notAfter(tls_bundle_certificate(b, i)));

        first = end < first ? end : first;
        last = end > last ? end : last;
    }
    return b->content == TLS_CERTIFICATES ? last : first;
}

void tls_name_print(const X509_NAME *name, char text[TLS_TEXT])
{
    BIO *out = BIO_new(BIO_s_mem());
    int len = 0;

    if (out && X509_NAME_print_ex(out, name, 0, XN_FLAG_RFC2253) > 0)
        len = BIO_read(out, text, TLS_TEXT - 1);
    text[len > 0 ? len : 0] = '\0';
    BIO_free(out);
}

void tls_bundle_summary(const struct tls_bundle *bundle, struct tls_summary *out)
{
    const X509 *certificate = tls_bundle_certificate(bundle, 0);
    uint8_t digest[EVP_MAX_MD_SIZE];
    unsigned len;

    *out = (struct tls_summary){.ends_ms = INT64_MAX};
    if (!certificate)
        return;
    tls_name_print(X509_get_subject_name(certificate), out->subject);
    tls_name_print(X509_get_issuer_name(certificate), out->issuer);
    out->ends_ms = tls_time_ms(X509_get0_notAfter(certificate));
    if (X509_digest(certificate, EVP_sha256(), digest, &len))
        OPENSSL_buf2hexstr_ex(out->fingerprint, TLS_TEXT, NULL, digest, len, ':');
}
