/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the bundle, a reference-counted set of certificates, revocation lists or a key as they
 * were read from files. It also tells the dates, names and fingerprints of what a bundle holds. */
#include "tls/internal.h"

#include "base/error.h"
#include "base/units.h"
#include "mts/time.h"

#include <assert.h>
#include <stdlib.h>

const char *tls_reason(void)
{
    const char *reason = ERR_reason_error_string(ERR_peek_error());

    ERR_clear_error();
    return reason ? reason : "unknown error";
}

struct tls_bundle *tls_bundle_new(enum tls_content content)
{
    struct tls_bundle *b = calloc(1, sizeof(*b));

    if (!b)
        return NULL;
    b->references = 1;
    b->content = content;
    b->certificates = sk_X509_new_null();
    b->lists = sk_X509_CRL_new_null();
    b->unsound = sk_X509_CRL_new_null();
    b->heads = sk_X509_CRL_new_null();
    if (!b->certificates || !b->lists || !b->unsound || !b->heads)
        tls_bundle_free(&b);
    return b;
}

struct tls_bundle *tls_bundle_of(STACK_OF(X509) * certificates)
{
    struct tls_bundle *b = tls_bundle_new(TLS_CERTIFICATES);

    if (b && !X509_add_certs(b->certificates, certificates, X509_ADD_FLAG_UP_REF))
        tls_bundle_free(&b);
    return b;
}

struct tls_bundle *tls_bundle_ref(struct tls_bundle *bundle)
{
    if (bundle)
        bundle->references++;
    return bundle;
}

void tls_bundle_free(struct tls_bundle **bundle)
{
    struct tls_bundle *b = *bundle;

    *bundle = NULL;
    assert(!b || b->references > 0);
    if (!b || --b->references > 0)
        return;
    sk_X509_pop_free(b->certificates, X509_free);
    sk_X509_CRL_pop_free(b->lists, X509_CRL_free);
    sk_X509_CRL_free(b->unsound);
    sk_X509_CRL_pop_free(b->heads, X509_CRL_free);
    EVP_PKEY_free(b->key);
    SSL_CTX_free(b->context);
    free(b);
}

bool tls_bundle_is_shared(const struct tls_bundle *bundle)
{
    return bundle->references > 1;
}

int tls_bundle_add(struct tls_bundle **bundle, struct slice der)
{
    const uint8_t *end = der.p;
    X509 *certificate;

    if (!*bundle)
        *bundle = tls_bundle_of(NULL);
    if (!*bundle)
        return X4_ENOMEM;
    certificate = d2i_X509(NULL, &end, (long)der.len);
    if (certificate && end == der.p + der.len &&
        sk_X509_push((*bundle)->certificates, certificate) > 0)
        return X4_OK;
    X509_free(certificate);
    ERR_clear_error();
    return X4_ESYNTAX;
}

void tls_bundle_join(struct tls_bundle **bundle, const struct tls_bundle *more)
{
    if (!*bundle)
        *bundle = tls_bundle_of(NULL);
    if (*bundle && more)
        X509_add_certs((*bundle)->certificates, more->certificates, X509_ADD_FLAG_UP_REF);
}

bool tls_bundle_add_list(struct tls_bundle *bundle, X509_CRL *list)
{
    return sk_X509_CRL_push(bundle->lists, list) > 0 && X509_CRL_up_ref(list);
}

/* ---- describing ------------------------------------------------------------------------------ */

X509 *tls_bundle_certificate(const struct tls_bundle *bundle, int n)
{
    return bundle && n < sk_X509_num(bundle->certificates) ? sk_X509_value(bundle->certificates, n)
                                                           : NULL;
}

bool tls_bundle_is_leaf(const struct tls_bundle *bundle)
{
    return sk_X509_num(bundle->certificates) == 1 &&
           (X509_get_extension_flags(tls_bundle_certificate(bundle, 0)) &
            (EXFLAG_BCONS | EXFLAG_CA)) == EXFLAG_BCONS;
}

EVP_PKEY *tls_bundle_key(const struct tls_bundle *identity)
{
    return identity ? identity->key : NULL;
}

int64_t tls_time_ms(const ASN1_TIME *time)
{
    struct tm tm;

    return time && ASN1_TIME_to_tm(time, &tm) ? (int64_t)timegm(&tm) * SECOND_MS : INT64_MAX;
}

void tls_time_print(const ASN1_TIME *time, char text[TLS_TIME_TEXT])
{
    if (tls_time_ms(time) == INT64_MAX)
        snprintf(text, TLS_TIME_TEXT, "an unreadable date");
    else
        mts_time_print_iso(tls_time_ms(time), text);
}

/* Our own chain needs all its certificates, so it ends with the first that expires. Anchors and
 * pins are alternatives, and the old one stays in the file while its successor is introduced, so
 * they end with the last. */
struct lifetime tls_bundle_lifetime(const struct tls_bundle *b)
{
    struct lifetime first = {.ends_ms = INT64_MAX}, last = {.ends_ms = INT64_MIN};

    if (b->content == TLS_REVOCATIONS)
        return tls_lists_lifetime(b);
    for (int i = 0; i < sk_X509_num(b->certificates); i++) {
        const X509 *certificate = tls_bundle_certificate(b, i);
        const struct lifetime life = {tls_time_ms(X509_get0_notBefore(certificate)),
                                      tls_time_ms(X509_get0_notAfter(certificate))};

        if (life.ends_ms < first.ends_ms)
            first = life;
        if (life.ends_ms > last.ends_ms)
            last = life;
    }
    return b->content == TLS_CERTIFICATES ? last : first;
}

int64_t tls_bundle_expiry(const struct tls_bundle *b)
{
    return tls_bundle_lifetime(b).ends_ms;
}

static void see_date(const ASN1_TIME *date, int64_t now_ms, int64_t *next_ms)
{
    const int64_t ms = tls_time_ms(date);

    if (ms > now_ms && ms < *next_ms)
        *next_ms = ms;
}

int64_t tls_bundle_next_date(const struct tls_bundle *b, int64_t now_ms)
{
    int64_t next = INT64_MAX;

    for (int i = 0; b && i < sk_X509_num(b->certificates); i++) {
        see_date(X509_get0_notBefore(tls_bundle_certificate(b, i)), now_ms, &next);
        see_date(X509_get0_notAfter(tls_bundle_certificate(b, i)), now_ms, &next);
    }
    for (int i = 0; b && i < sk_X509_CRL_num(b->lists); i++) {
        see_date(X509_CRL_get0_lastUpdate(sk_X509_CRL_value(b->lists, i)), now_ms, &next);
        see_date(X509_CRL_get0_nextUpdate(sk_X509_CRL_value(b->lists, i)), now_ms, &next);
    }
    return next;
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

void tls_summarize(const X509 *certificate, struct tls_summary *out)
{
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

void tls_bundle_summary(const struct tls_bundle *bundle, struct tls_summary *out)
{
    tls_summarize(tls_bundle_certificate(bundle, 0), out);
}
