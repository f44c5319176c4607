/* SPDX-License-Identifier: Apache-2.0 */
/* Runs TLS on one connection with OpenSSL, but without a socket. OpenSSL reads and writes through a
 * BIO of ours that is backed by memory, so the caller's event loop or a test moves the octets. */
#include "tls/session.h"

#include "base/error.h"
#include "tls/internal.h"

#include <stdlib.h>

enum {
    RECORD = SSL3_RT_MAX_PLAIN_LENGTH,
    WRITE_MAX = 8 * RECORD,
    WRITE_OVERHEAD = 8 * 32,
    OUTPUT_MAX = 2 * WRITE_MAX,
    CHAIN_MAX = 32 * 1024, /* octets of a peer's certificates */
};

/* What policy.c allows, for the messages about a failed handshake. */
#define OUR_CIPHERS "we allow TLS 1.3, or TLS 1.2 with ECDHE and AES-GCM or ChaCha20-Poly1305"

struct tls_session {
    SSL *ssl;
    BIO_METHOD *wire;
    struct tls_params params;
    struct slice input; /* during tls_input() */
    struct buf output;
    enum tls_state state;
    struct tls_verdict failure;
    struct tls_bundle *peer;
    bool has_identity;
    bool proven; /* the peer has the key of its certificate */
};

/* ---- what OpenSSL calls ---------------------------------------------------------------------- */

static int wire_read(BIO *wire, char *to, size_t room, size_t *len)
{
    struct tls_session *s = BIO_get_data(wire);

    BIO_clear_retry_flags(wire);
    *len = room < s->input.len ? room : s->input.len;
    if (!*len) {
        BIO_set_retry_read(wire);
        return 0;
    }
    memcpy(to, s->input.p, *len);
    s->input = slice_from(s->input, *len);
    return 1;
}

static int wire_write(BIO *wire, const char *from, size_t len, size_t *taken)
{
    struct tls_session *s = BIO_get_data(wire);

    BIO_clear_retry_flags(wire);
    buf_append(&s->output, from, len);
    *taken = s->output.error ? 0 : len;
    return !s->output.error;
}

static long wire_control(BIO *wire, int command, long number, void *pointer)
{
    (void)wire;
    (void)number;
    (void)pointer;
    return command == BIO_CTRL_FLUSH;
}

static int on_certificates(X509_STORE_CTX *shown, void *unused)
{
    /* OpenSSL chooses the alert that it sends to the peer by these errors. */
    static const int errors[TLS_CHECKS] = {
        [TLS_CHECK_CHAIN] = X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT,
        [TLS_CHECK_VALIDITY] = X509_V_ERR_CERT_HAS_EXPIRED,
        [TLS_CHECK_USAGE] = X509_V_ERR_INVALID_PURPOSE,
        [TLS_CHECK_REVOKED] = X509_V_ERR_CERT_REVOKED,
    };
    const SSL *ssl = X509_STORE_CTX_get_ex_data(shown, SSL_get_ex_data_X509_STORE_CTX_idx());
    struct tls_session *s = BIO_get_data(SSL_get_rbio(ssl));
    int error;

    (void)unused;
    tls_bundle_free(&s->peer);
    s->peer = tls_bundle_of(X509_STORE_CTX_get0_untrusted(shown));
    if (s->peer && (!s->params.check || s->params.check(s->params.ctx, s->peer, &s->failure)))
        return 1;
    error = errors[s->failure.failed];
    X509_STORE_CTX_set_error(shown, error ? error : X509_V_ERR_CERT_REJECTED);
    return 0;
}

/* ---- life ------------------------------------------------------------------------------------ */

static bool use_identity(SSL_CTX *c, const struct tls_bundle *identity)
{
    bool ok = SSL_CTX_use_certificate(c, tls_bundle_certificate(identity, 0)) &&
              SSL_CTX_use_PrivateKey(c, identity->key);

    for (int i = 1; ok && tls_bundle_certificate(identity, i); i++)
        ok = SSL_CTX_add1_chain_cert(c, tls_bundle_certificate(identity, i));
    return ok;
}

SSL_CTX *tls_context_new(const struct tls_bundle *identity)
{
    SSL_CTX *c = SSL_CTX_new(TLS_method());

    if (!c)
        return NULL;
    SSL_CTX_set_options(c, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET | SSL_OP_NO_COMPRESSION |
                               SSL_OP_CLEANSE_PLAINTEXT);
    SSL_CTX_set_mode(c, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
    SSL_CTX_set_session_cache_mode(c, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_max_cert_list(c, CHAIN_MAX);
    SSL_CTX_set_verify(c, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
    SSL_CTX_set_cert_verify_callback(c, on_certificates, NULL);
    if (tls_policy_apply(c) && SSL_CTX_set_num_tickets(c, 0) &&
        (!identity || use_identity(c, identity)))
        return c;
    SSL_CTX_free(c);
    return NULL;
}

/* A handshake_failure alert gives no reason, but its place in the handshake does. A server of
 * TLS 1.2 that has sent its certificate has already agreed on a cipher. */
static void explain_handshake_failure(struct tls_session *s)
{
    if (s->params.role == TLS_SERVER)
        tls_fail(&s->failure, TLS_CHECK_HANDSHAKE,
                 "the client aborted the handshake (handshake failure)");
    else if (s->peer)
        tls_fail(&s->failure, TLS_CHECK_HANDSHAKE,
                 "the server aborted the handshake after sending its certificate; it probably "
                 "requires %s client certificate",
                 s->has_identity ? "another" : "a");
    else
        tls_fail(&s->failure, TLS_CHECK_HANDSHAKE,
                 "the server refused the handshake, probably because there is no common "
                 "cipher; " OUR_CIPHERS);
}

static void explain(struct tls_session *s)
{
    struct tls_verdict *v = &s->failure;
    const int code = ERR_GET_REASON(ERR_peek_error());
    const char *reason = tls_reason();

    switch (code) {
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION:
        tls_fail(v, TLS_CHECK_VERSION, "there is no common TLS version");
        break;
    case SSL_R_SSLV3_ALERT_UNEXPECTED_MESSAGE:
        tls_fail(v, TLS_CHECK_HANDSHAKE, "the peer reports an unexpected message%s",
                 s->peer ? "" : "; it may not accept TLS");
        break;
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE: explain_handshake_failure(s); break;
    case SSL_R_TLSV1_ALERT_INSUFFICIENT_SECURITY:
        tls_fail(
            v, TLS_CHECK_HANDSHAKE,
            "the peer reports insufficient security, so there is no common cipher; " OUR_CIPHERS);
        break;
    case SSL_R_NO_SHARED_CIPHER:
        tls_fail(v, TLS_CHECK_HANDSHAKE, "there is no common cipher; " OUR_CIPHERS);
        break;
    case SSL_R_NO_SHARED_GROUPS:
    case SSL_R_NO_SUITABLE_KEY_SHARE:
        tls_fail(
            v, TLS_CHECK_HANDSHAKE,
            "there is no common key exchange group; we allow only X25519, P-256, P-384 and P-521");
        break;
    case SSL_R_NO_SHARED_SIGNATURE_ALGORITHMS:
    case SSL_R_NO_SUITABLE_SIGNATURE_ALGORITHM:
    case SSL_R_WRONG_SIGNATURE_TYPE:
        tls_fail(v, TLS_CHECK_HANDSHAKE,
                 "there is no common signature algorithm; we do not allow SHA-1");
        break;
    case SSL_R_UNSAFE_LEGACY_RENEGOTIATION_DISABLED:
        tls_fail(v, TLS_CHECK_HANDSHAKE,
                 "the peer's TLS is too old: it lacks secure renegotiation (RFC 5746)");
        break;
    case SSL_R_TLSV1_UNRECOGNIZED_NAME:
        tls_fail(v, TLS_CHECK_HANDSHAKE,
                 "the server does not recognize the requested host name (SNI)");
        break;
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
        tls_fail(v, TLS_CHECK_PRESENT, "the peer did not present a certificate");
        break;
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
        tls_fail(v, TLS_CHECK_OWN, "%s: %s",
                 s->has_identity
                     ? "the peer rejected our certificate"
                     : "the server requires a client certificate, and none is configured",
                 SSL_alert_desc_string_long(code - SSL_AD_REASON_OFFSET));
        break;
    case SSL_R_WRONG_VERSION_NUMBER:
        tls_fail(v, TLS_CHECK_HANDSHAKE, "the peer sent data that is not TLS");
        break;
    default: tls_fail(v, TLS_CHECK_HANDSHAKE, "TLS error: %s", reason);
    }
}

/* Did a call of OpenSSL succeed? If not, it waits for octets, or the session has ended. */
static bool goes_on(struct tls_session *s, int result)
{
    const int error = SSL_get_error(s->ssl, result);

    if (error == SSL_ERROR_NONE || error == SSL_ERROR_WANT_READ)
        return error == SSL_ERROR_NONE;
    s->state = error == SSL_ERROR_ZERO_RETURN ? TLS_CLOSED : TLS_FAILED;
    if (s->state == TLS_FAILED && !s->failure.failed)
        explain(s);
    ERR_clear_error();
    return false;
}

static void shake(struct tls_session *s)
{
    ERR_clear_error();
    if (s->state != TLS_HANDSHAKING || !goes_on(s, SSL_do_handshake(s->ssl)))
        return;
    s->state = TLS_OPEN;
    s->proven = true;
}

static SSL *new_anonymous_client(void)
{
    SSL_CTX *context = tls_context_new(NULL);
    SSL *ssl = context ? SSL_new(context) : NULL;

    SSL_CTX_free(context); /* The connection has its own reference. */
    return ssl;
}

static bool begin(struct tls_session *s, const struct tls_params *params)
{
    BIO *wire;

    s->ssl = params->identity ? SSL_new(params->identity->context) : new_anonymous_client();
    s->wire = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "wire");
    if (!s->ssl || !s->wire ||
        (params->only_1_3 && !SSL_set_min_proto_version(s->ssl, TLS1_3_VERSION)))
        return false;
    /* The macro for this control drops the const, although OpenSSL only copies the name. */
    if (params->server_name && !SSL_set_tlsext_host_name(s->ssl, (uintptr_t)params->server_name))
        return false;
    BIO_meth_set_read_ex(s->wire, wire_read);
    BIO_meth_set_write_ex(s->wire, wire_write);
    BIO_meth_set_ctrl(s->wire, wire_control);
    wire = BIO_new(s->wire);
    if (!wire)
        return false;
    BIO_set_data(wire, s);
    SSL_set_bio(s->ssl, wire, wire);
    if (params->role == TLS_SERVER && params->anonymous_client)
        SSL_set_verify(s->ssl, SSL_VERIFY_NONE, NULL);
    if (params->role == TLS_CLIENT)
        SSL_set_connect_state(s->ssl);
    else
        SSL_set_accept_state(s->ssl);
    shake(s);
    return true;
}

struct tls_session *tls_new(const struct tls_params *params)
{
    struct tls_session *s = calloc(1, sizeof(*s));

    if (!s)
        return NULL;
    s->params = *params;
    s->has_identity = params->identity != NULL;
    buf_init(&s->output, OUTPUT_MAX);
    if (!params->identity && !(params->role == TLS_CLIENT && params->anonymous_client)) {
        s->state = TLS_FAILED;
        tls_fail(&s->failure, TLS_CHECK_OWN, "no usable local certificate");
    } else if (!begin(s, params)) {
        tls_free(&s);
    }
    return s;
}

void tls_free(struct tls_session **session)
{
    struct tls_session *s = *session;

    *session = NULL;
    if (!s)
        return;
    SSL_free(s->ssl);
    BIO_meth_free(s->wire);
    tls_bundle_free(&s->peer);
    buf_free(&s->output);
    free(s);
}

/* ---- octets ---------------------------------------------------------------------------------- */

static bool read_record(struct tls_session *s, struct buf *plain)
{
    uint8_t *room = buf_grow(plain, RECORD);
    size_t len = 0;
    bool got;

    if (!room) {
        s->state = TLS_FAILED;
        return tls_fail(&s->failure, TLS_CHECK_HANDSHAKE, "%s", x4_strerror(X4_ENOMEM));
    }
    got = goes_on(s, SSL_read_ex(s->ssl, room, RECORD, &len));
    plain->len -= RECORD - (got ? len : 0);
    return got;
}

void tls_input(struct tls_session *s, struct slice octets, struct buf *plain)
{
    s->input = octets;
    shake(s);
    /* There must be space for a record that began in earlier input, and for the whole record that
     * read_record() asks for. */
    buf_reserve(plain, octets.len + 2 * (size_t)RECORD);
    while (s->state == TLS_OPEN && s->input.len && read_record(s, plain))
        continue;
    s->input = SLICE_NONE;
}

size_t tls_write(struct tls_session *s, struct slice plain)
{
    size_t len = plain.len < WRITE_MAX ? plain.len : WRITE_MAX;

    if (s->state != TLS_OPEN || !len)
        return 0;
    ERR_clear_error();
    buf_reserve(&s->output, len + WRITE_OVERHEAD);
    return goes_on(s, SSL_write_ex(s->ssl, plain.p, len, &len)) ? len : 0;
}

void tls_close(struct tls_session *s)
{
    if (!s->proven || s->state == TLS_FAILED)
        return;
    SSL_shutdown(s->ssl);
    ERR_clear_error();
    s->state = TLS_CLOSED;
}

struct slice tls_output(const struct tls_session *s)
{
    return buf_view(&s->output);
}

void tls_sent(struct tls_session *s)
{
    buf_free(&s->output); /* an idle association keeps no buffers */
}

/* ---- what is known --------------------------------------------------------------------------- */

enum tls_state tls_state(const struct tls_session *s)
{
    return s->state;
}

const struct tls_verdict *tls_failure(const struct tls_session *s)
{
    return &s->failure;
}

bool tls_handshake_succeeded(const struct tls_session *s)
{
    return s->proven;
}

const struct tls_bundle *tls_peer(const struct tls_session *s)
{
    return s->proven ? s->peer : NULL;
}

bool tls_is_1_3(const struct tls_session *s)
{
    return SSL_version(s->ssl) >= TLS1_3_VERSION;
}

const char *tls_cipher(const struct tls_session *s)
{
    return SSL_CIPHER_standard_name(SSL_get_current_cipher(s->ssl));
}
