/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/core/digest.h"

#include "base/error.h"
#include "ber/ber.h"

#include <openssl/evp.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum { LENGTH_OCTETS = 8 };

struct mta_digest {
    /* GMAC: GCM with all octets as additional data. Valgrind takes the sums of OpenSSL 3.0's
     * PCLMULQDQ code for uninitialized; OPENSSL_ia32cap=~0x200000000 turns that code off. */
    EVP_CIPHER_CTX *sum, *content;
    uint64_t len;
    struct buf beginning; /* of the content; enters the checksum when it is full or complete */
    bool failed;
};

/* Given EVP_sha256(), OpenSSL looks for an implementation at each use, which takes longer than to
 * hash an envelope. */
static struct {
    pthread_once_t once;
    EVP_MD *sha256;
    EVP_CIPHER *gcm;
} fetched = {.once = PTHREAD_ONCE_INIT};

static void fetch_algorithms(void)
{
    fetched.sha256 = EVP_MD_fetch(NULL, "SHA256", NULL);
    fetched.gcm = EVP_CIPHER_fetch(NULL, "AES-128-GCM", NULL);
}

static const EVP_MD *sha256(void)
{
    pthread_once(&fetched.once, fetch_algorithms);
    return fetched.sha256 ? fetched.sha256 : EVP_sha256();
}

static const EVP_CIPHER *gcm(void)
{
    pthread_once(&fetched.once, fetch_algorithms);
    return fetched.gcm ? fetched.gcm : EVP_aes_128_gcm();
}

struct mta_digest *mta_digest_new(void)
{
    static const uint8_t key[] = "x400d duplicates"; /* the cipher takes 16 of these octets */
    static const uint8_t nonce[] = "one for all.";   /* and 12 of these */
    struct mta_digest *d = calloc(1, sizeof(*d));

    if (!d)
        return NULL;
    buf_init(&d->beginning, MTA_CONTENT_BEGINNING);
    d->sum = EVP_CIPHER_CTX_new();
    d->content = EVP_CIPHER_CTX_new();
    if (!d->sum || !d->content || EVP_EncryptInit_ex(d->sum, gcm(), NULL, key, nonce) != 1 ||
        EVP_CIPHER_CTX_copy(d->content, d->sum) != 1)
        mta_digest_free(&d);
    return d;
}

void mta_digest_free(struct mta_digest **d)
{
    if (!*d)
        return;
    EVP_CIPHER_CTX_free((*d)->sum);
    EVP_CIPHER_CTX_free((*d)->content);
    buf_free(&(*d)->beginning);
    free(*d);
    *d = NULL;
}

static void add(struct mta_digest *d, EVP_CIPHER_CTX *sum, struct slice octets)
{
    int none;

    if (octets.len > 0 && EVP_EncryptUpdate(sum, NULL, &none, octets.p, (int)octets.len) != 1)
        d->failed = true;
}

void mta_digest_put(struct mta_digest *d, struct slice octets)
{
    d->len += octets.len;
    add(d, d->sum, octets);
}

/* ---- content --------------------------------------------------------------------------------- */

/* Length of the EXTERNAL's header around a content; 0: it is no EXTERNAL. */
static size_t around_external(struct slice content)
{
    struct ber_header h;
    size_t at;

    if (ber_header(content, &h) || h.tag != BER_T_EXTERNAL || !h.constructed || h.indefinite)
        return 0;
    at = h.header_len;
    if (ber_header(slice_from(content, at), &h) || h.tag != BER_T_OID || h.len > content.len)
        return 0;
    at += h.header_len + (size_t)h.len;
    if (at >= content.len || ber_header(slice_from(content, at), &h) || h.tag != BER_CONTEXT(1) ||
        h.constructed)
        return 0;
    return at + h.header_len;
}

struct slice mta_digest_beginning(const struct mta_digest *d)
{
    const struct slice beginning = buf_view(&d->beginning);

    return slice_from(beginning, around_external(beginning));
}

static bool is_beginning_full(const struct mta_digest *d)
{
    return d->beginning.len == MTA_CONTENT_BEGINNING;
}

void mta_digest_put_content(struct mta_digest *d, struct slice octets)
{
    if (!is_beginning_full(d)) {
        const struct slice first = slice_sub(octets, 0, MTA_CONTENT_BEGINNING - d->beginning.len);

        buf_slice(&d->beginning, first);
        d->failed |= d->beginning.error != X4_OK;
        octets = slice_from(octets, first.len);
        if (is_beginning_full(d))
            add(d, d->content, mta_digest_beginning(d));
    }
    add(d, d->content, octets);
}

/* ---- results --------------------------------------------------------------------------------- */

static bool get_sum(const struct mta_digest *d, EVP_CIPHER_CTX *sum, uint8_t out[MTA_CHECKSUM])
{
    int none;

    return !d->failed && EVP_EncryptFinal_ex(sum, out, &none) == 1 &&
           EVP_CIPHER_CTX_ctrl(sum, EVP_CTRL_AEAD_GET_TAG, MTA_CHECKSUM, out) == 1;
}

int mta_digest_content(struct mta_digest *d, uint8_t out[MTA_CHECKSUM])
{
    if (!is_beginning_full(d))
        add(d, d->content, mta_digest_beginning(d));
    return get_sum(d, d->content, out) ? X4_OK : X4_ENOMEM;
}

int mta_sha256(struct slice octets, uint8_t out[MTA_DIGEST])
{
    return EVP_Digest(octets.p, octets.len, out, NULL, sha256(), NULL) == 1 ? X4_OK : X4_ENOMEM;
}

int mta_digest_of(const struct slice *parts, size_t count, uint8_t out[MTA_DIGEST])
{
    EVP_MD_CTX *sha = EVP_MD_CTX_new();
    bool made = sha && EVP_DigestInit_ex(sha, sha256(), NULL) == 1;

    for (size_t i = 0; made && i < count; i++) {
        const uint64_t len = parts[i].len;

        made = EVP_DigestUpdate(sha, &len, sizeof(len)) == 1 &&
               EVP_DigestUpdate(sha, parts[i].p, parts[i].len) == 1;
    }
    made = made && EVP_DigestFinal_ex(sha, out, NULL) == 1;
    EVP_MD_CTX_free(sha);
    return made ? X4_OK : X4_ENOMEM;
}

int mta_digest_end(struct mta_digest *d, const char *connector, struct slice head,
                   uint8_t out[MTA_DIGEST])
{
    EVP_MD_CTX *sha = EVP_MD_CTX_new();
    uint8_t len[LENGTH_OCTETS];
    uint8_t sum[MTA_CHECKSUM];
    bool made;

    for (unsigned i = 0; i < LENGTH_OCTETS; i++)
        len[i] = (uint8_t)(d->len >> (8 * (LENGTH_OCTETS - 1 - i)));
    made = sha && get_sum(d, d->sum, sum) && EVP_DigestInit_ex(sha, sha256(), NULL) == 1 &&
           EVP_DigestUpdate(sha, connector, strlen(connector) + 1) == 1 &&
           EVP_DigestUpdate(sha, len, sizeof(len)) == 1 &&
           EVP_DigestUpdate(sha, sum, sizeof(sum)) == 1 &&
           EVP_DigestUpdate(sha, head.p, head.len) == 1 && EVP_DigestFinal_ex(sha, out, NULL) == 1;
    EVP_MD_CTX_free(sha);
    return made ? X4_OK : X4_ENOMEM;
}
