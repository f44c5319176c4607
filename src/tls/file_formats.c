/* SPDX-License-Identifier: Apache-2.0 */
/* Parses certificates, keys and revocation lists in the forms in which authorities hand them out:
 * PEM, DER, PKCS #7 and PKCS #12. The form is recognised from the octets, because names of files
 * and labels of PEM blocks are often wrong. Encrypted keys are decrypted, and our own certificates
 * are matched to the key and put into the order that TLS needs. */
#include "tls/internal.h"

#include "base/error.h"
#include "text/text_file.h"

#include <openssl/pkcs12.h>

#define DASHES       "-----"
#define BLOCK_BEGINS DASHES "BEGIN "

enum { DER_SEQUENCE = 0x30, ASCII_END = 0x80 };

struct reader {
    struct tls_bundle *bundle;
    const char *passphrase;
    const char *if_encrypted;
    const char *wrong; /* the first fault, or NULL */
};

static void fail(struct reader *r, const char *wrong)
{
    if (!r->wrong)
        r->wrong = wrong;
}

static void fail_to_decrypt(struct reader *r)
{
    fail(r, r->passphrase ? "the passphrase is wrong" : r->if_encrypted);
}

/* ---- keeping what the bundle is for ---------------------------------------------------------- */

static void keep_certificate(struct reader *r, X509 *certificate)
{
    if (certificate && r->bundle->content != TLS_REVOCATIONS &&
        !X509_add_cert(r->bundle->certificates, certificate, X509_ADD_FLAG_UP_REF))
        fail(r, x4_strerror(X4_ENOMEM));
}

static void keep_list(struct reader *r, X509_CRL *list)
{
    if (!list || r->bundle->content != TLS_REVOCATIONS)
        return;
    /* The entries are sorted now, because otherwise the first check of a peer would have to sort
     * them, on the event loop. */
    sk_X509_REVOKED_sort(X509_CRL_get_REVOKED(list));
    if (sk_X509_CRL_num(r->bundle->lists) >= TLS_LISTS_MAX)
        fail(r, "the file contains too many revocation lists");
    else if (!tls_bundle_add_list(r->bundle, list))
        fail(r, x4_strerror(X4_ENOMEM));
}

/* Unlike the two functions above, this one takes ownership of its argument. */
static void keep_key(struct reader *r, EVP_PKEY *key)
{
    if (key && r->bundle->content == TLS_IDENTITY) {
        EVP_PKEY_free(r->bundle->key);
        r->bundle->key = key;
    } else {
        EVP_PKEY_free(key);
    }
}

/* ---- DER: each of these reads one value at *at, or returns false ----------------------------- */

static bool read_certificate(struct reader *r, const uint8_t **at, long len)
{
    X509 *certificate = d2i_X509(NULL, at, len);
    const bool found = certificate != NULL;

    keep_certificate(r, certificate);
    X509_free(certificate);
    return found;
}

static bool read_list(struct reader *r, const uint8_t **at, long len)
{
    X509_CRL *list = d2i_X509_CRL(NULL, at, len);
    const bool found = list != NULL;

    keep_list(r, list);
    X509_CRL_free(list);
    return found;
}

static bool read_pkcs7(struct reader *r, const uint8_t **at, long len)
{
    PKCS7 *p7 = d2i_PKCS7(NULL, at, len);
    const PKCS7_SIGNED *body = p7 && PKCS7_type_is_signed(p7) ? p7->d.sign : NULL;
    const bool found = p7 != NULL;

    for (int i = 0; body && i < sk_X509_num(body->cert); i++)
        keep_certificate(r, sk_X509_value(body->cert, i));
    for (int i = 0; body && i < sk_X509_CRL_num(body->crl); i++)
        keep_list(r, sk_X509_CRL_value(body->crl, i));
    PKCS7_free(p7);
    return found;
}

static bool read_pkcs12(struct reader *r, const uint8_t **at, long len)
{
    PKCS12 *p12 = d2i_PKCS12(NULL, at, len);
    STACK_OF(X509) *others = NULL;
    X509 *own = NULL;
    EVP_PKEY *key = NULL;

    if (!p12)
        return false;
    /* The file is also tried without the passphrase, because a stack has one passphrase-file for
     * its two certificates, and only the other one may need it. */
    if (PKCS12_parse(p12, r->passphrase, &key, &own, &others) ||
        (r->passphrase && PKCS12_parse(p12, NULL, &key, &own, &others))) {
        keep_key(r, key);
        keep_certificate(r, own);
        for (int i = 0; i < sk_X509_num(others); i++)
            keep_certificate(r, sk_X509_value(others, i));
    } else if (PKCS12_verify_mac(p12, r->passphrase ? r->passphrase : "", -1)) {
        fail(r, "the PKCS #12 file uses a cipher that is not available in OpenSSL, such as RC2; "
                "export it with AES, or convert it with openssl pkcs12 -legacy");
    } else {
        fail_to_decrypt(r);
    }
    X509_free(own);
    sk_X509_pop_free(others, X509_free);
    PKCS12_free(p12);
    return true;
}

static bool read_encrypted_key(struct reader *r, const uint8_t **at, long len)
{
    X509_SIG *sealed = d2i_X509_SIG(NULL, at, len);
    PKCS8_PRIV_KEY_INFO *opened;

    if (!sealed)
        return false;
    opened = r->passphrase ? PKCS8_decrypt(sealed, r->passphrase, -1) : NULL;
    if (opened)
        keep_key(r, EVP_PKCS82PKEY(opened));
    else
        fail_to_decrypt(r);
    PKCS8_PRIV_KEY_INFO_free(opened);
    X509_SIG_free(sealed);
    return true;
}

static bool read_key(struct reader *r, const uint8_t **at, long len)
{
    EVP_PKEY *key = d2i_AutoPrivateKey(NULL, at, len);
    const bool found = key != NULL;

    keep_key(r, key);
    return found;
}

/* Reads one DER value, and moves der past it. Returns false if der begins with no value that we
 * know. */
static bool read_der(struct reader *r, struct slice *der)
{
    static bool (*const forms[])(struct reader *, const uint8_t **, long) = {
        read_certificate, read_list, read_pkcs7, read_pkcs12, read_encrypted_key, read_key, NULL};

    for (size_t i = 0; der->len && der->p[0] == DER_SEQUENCE && forms[i]; i++) {
        const uint8_t *end = der->p;
        const bool found = forms[i](r, &end, (long)der->len);

        ERR_clear_error();
        if (found && end > der->p) {
            *der = slice_from(*der, (size_t)(end - der->p));
            return true;
        }
    }
    return false;
}

/* ---- PEM ------------------------------------------------------------------------------------- */

static bool is_wanted(const struct reader *r, const char *label)
{
    const enum tls_content content = r->bundle->content;

    if (strstr(label, "PRIVATE KEY"))
        return content == TLS_IDENTITY;
    return strncmp(label, "PKCS", strlen("PKCS")) == 0 || strcmp(label, PEM_STRING_CMS) == 0 ||
           strcmp(label, content == TLS_REVOCATIONS ? PEM_STRING_X509_CRL : PEM_STRING_X509) == 0;
}

static int give_passphrase(char *to, int room, int writing, void *ctx)
{
    const struct reader *r = ctx;
    const int len = r->passphrase ? snprintf(to, (size_t)room, "%s", r->passphrase) : -1;

    (void)writing;
    return len < room ? len : -1;
}

/* The header tells the cipher of a key in OpenSSL's traditional form. */
static void read_block(struct reader *r, char *header, uint8_t *octets, long len)
{
    EVP_CIPHER_INFO cipher;
    struct slice der;

    if (strstr(header, "ENCRYPTED") &&
        (!PEM_get_EVP_CIPHER_INFO(header, &cipher) ||
         !PEM_do_header(&cipher, octets, &len, give_passphrase, r))) {
        fail_to_decrypt(r);
        return;
    }
    der = slice_make(octets, (size_t)len);
    if (!read_der(r, &der) || der.len)
        fail(r, "a PEM block cannot be decoded");
}

/* PEM is ASCII, so NUL and all octets outside ASCII are dropped. That way files can be joined
 * whatever their encodings are, and the remarks between the blocks may be in any character set. */
static void keep_ascii(struct slice text, struct buf *out)
{
    uint8_t *to = buf_grow(out, text.len);
    size_t len = 0;

    for (size_t i = 0; to && i < text.len; i++) {
        if (text.p[i] && text.p[i] < ASCII_END)
            to[len++] = text.p[i];
    }
    out->len = len;
}

/* OpenSSL finds a block only at the very beginning of a line. It is not there if it was copied with
 * its indentation, or appended to a file whose last line has no end. */
static void align_blocks(struct slice text, struct buf *out)
{
    buf_reserve(out, text.len + text.len / strlen(BLOCK_BEGINS) + 1);
    while (text.len) {
        struct slice line = slice_trim(slice_take_until(&text, '\n'), " \t\x1a");
        const uint8_t *joint = slice_find(line, SLICE_LIT(DASHES BLOCK_BEGINS));
        const size_t first = joint ? (size_t)(joint - line.p) + strlen(DASHES) : 0;

        buf_slice(out, slice_sub(line, 0, first));
        buf_text(out, joint ? "\n" : "");
        buf_slice(out, slice_from(line, first));
        buf_u8(out, '\n');
    }
}

/* Makes what OpenSSL can read of a text that a person has saved. Returns why not, or NULL. */
static const char *tidy_pem(struct slice saved, struct buf *out)
{
    const char *why = text_file_other_format(saved);
    struct buf text;

    buf_init(&text, saved.len + BUF_MIN);
    keep_ascii(saved, out);
    if (!why)
        why = out->error ? x4_strerror(out->error) : text_file_read(buf_view(out), &text).why;
    buf_wipe(out);
    buf_init(out, 2 * saved.len + BUF_MIN);
    align_blocks(buf_view(&text), out);
    buf_wipe(&text);
    return why || !out->error ? why : x4_strerror(out->error);
}

static void read_pem(struct reader *r, struct slice text)
{
    struct buf ascii;
    char *label, *header;
    uint8_t *der;
    const char *why;
    long len;
    BIO *in;

    buf_init(&ascii, text.len + BUF_MIN);
    why = tidy_pem(text, &ascii);
    in = why ? NULL : BIO_new_mem_buf(buf_view(&ascii).p, (int)ascii.len);
    if (!in)
        fail(r, why ? why : x4_strerror(X4_ENOMEM));
    while (!r->wrong && PEM_read_bio(in, &label, &header, &der, &len)) {
        if (is_wanted(r, label))
            read_block(r, header, der, len);
        OPENSSL_free(label);
        OPENSSL_free(header);
        OPENSSL_clear_free(der, (size_t)len);
    }
    if (ERR_GET_REASON(ERR_peek_last_error()) != PEM_R_NO_START_LINE)
        fail(r, "a PEM block is damaged or truncated");
    BIO_free(in);
    buf_wipe(&ascii);
}

/* ---- a whole file ---------------------------------------------------------------------------- */

static void read_file(struct reader *r, struct slice rest)
{
    while (!r->wrong && read_der(r, &rest))
        continue;
    /* No text begins like a SEQUENCE with the long form of length. */
    if (rest.len > 1 && rest.p[0] == DER_SEQUENCE && rest.p[1] >= ASCII_END)
        fail(r, "a DER value is damaged, truncated or of an unknown type");
    if (!r->wrong && rest.len)
        read_pem(r, rest);
}

static void move_to(STACK_OF(X509) * chain, int place, int from)
{
    X509 *moved = sk_X509_value(chain, from);

    sk_X509_set(chain, from, sk_X509_value(chain, place));
    sk_X509_set(chain, place, moved);
}

/* PKCS #7 and #12 have no order, but TLS wants ours first, and each issuer after what it has
 * issued. Returns false if no certificate fits the key. */
static bool order_chain(struct tls_bundle *b)
{
    STACK_OF(X509) *chain = b->certificates;
    const int count = sk_X509_num(chain);

    for (int place = 0; place <= TLS_ISSUERS_MAX; place++) {
        int i = place;

        while (i < count &&
               !(place ? X509_check_issued(sk_X509_value(chain, i),
                                           sk_X509_value(chain, place - 1)) == X509_V_OK
                       : X509_check_private_key(sk_X509_value(chain, i), b->key) == 1))
            i++;
        if (i == count)
            return place > 0;
        move_to(chain, place, i);
    }
    return true;
}

/* Returns what is wrong, or NULL. */
static const char *complete(struct tls_bundle *b)
{
    if (b->content == TLS_REVOCATIONS)
        return sk_X509_CRL_num(b->lists) ? NULL : "the file contains no revocation list";
    if (!sk_X509_num(b->certificates))
        return "the file contains no certificate in PEM, DER, PKCS #7 or PKCS #12 format";
    if (b->content != TLS_IDENTITY)
        return NULL;
    if (!b->key)
        return "no private key found";
    if (!order_chain(b))
        return "the private key does not match any certificate in the file";
    ERR_clear_error();
    b->context = tls_context_new(b);
    return b->context ? NULL : tls_reason();
}

struct tls_bundle *tls_bundle_parse(enum tls_content content, const struct tls_files *files,
                                    char why[TLS_TEXT])
{
    struct reader r = {.bundle = tls_bundle_new(content), .passphrase = files->passphrase};

    r.if_encrypted = files->if_encrypted ? files->if_encrypted
                                         : "the file is encrypted, but passphrase-file is not set";
    if (!r.bundle)
        fail(&r, x4_strerror(X4_ENOMEM));
    read_file(&r, files->text);
    read_file(&r, files->key);
    if (!r.wrong)
        r.wrong = complete(r.bundle);
    ERR_clear_error();
    snprintf(why, TLS_TEXT, "%s", r.wrong ? r.wrong : "");
    if (r.wrong)
        tls_bundle_free(&r.bundle);
    return r.bundle;
}
