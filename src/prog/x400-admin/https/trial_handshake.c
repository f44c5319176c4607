/* SPDX-License-Identifier: Apache-2.0 */
/* Runs a GnuTLS client and server against each other in memory, to try a new certificate before it
 * is taken into use. It also names the TLS versions and ciphers that x400-admin allows. */
#include "prog/x400-admin/https/trial_handshake.h"

#include "base/buf.h"
#include "tls/export.h"

#include <errno.h>
#include <string.h>

enum { FLIGHTS = 8, LINE_MAX_OCTETS = 1024 * 1024 };

struct side {
    gnutls_session_t session;
    struct buf received;
    int result; /* of the handshake */
};

const char *handshake_priorities(void)
{
    return tls_machine_needs_1_3()
               ? "NORMAL:-VERS-ALL:+VERS-TLS1.3:-RSA:-MAC-ALL:+AEAD"
               : "NORMAL:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2:-RSA:-MAC-ALL:+AEAD";
}

static ssize_t push(gnutls_transport_ptr_t to, const void *octets, size_t len)
{
    struct side *other = to;

    buf_append(&other->received, octets, len);
    errno = ENOMEM;
    return other->received.error ? -1 : (ssize_t)len;
}

static ssize_t pull(gnutls_transport_ptr_t from, void *to, size_t room)
{
    struct side *s = from;
    const size_t len = room < s->received.len ? room : s->received.len;

    if (!len) {
        errno = EAGAIN;
        return -1;
    }
    memcpy(to, s->received.p, len);
    buf_consume(&s->received, len);
    return (ssize_t)len;
}

static int has_input(gnutls_transport_ptr_t from, unsigned wait_ms)
{
    const struct side *s = from;

    (void)wait_ms;
    return s->received.len > 0;
}

static void begin(struct side *s, struct side *other, unsigned role,
                  gnutls_certificate_credentials_t credentials)
{
    buf_init(&s->received, LINE_MAX_OCTETS);
    s->result = gnutls_init(&s->session, role | GNUTLS_NONBLOCK);
    if (!s->result)
        s->result = gnutls_priority_set_direct(s->session, handshake_priorities(), NULL);
    if (!s->result)
        s->result = gnutls_credentials_set(s->session, GNUTLS_CRD_CERTIFICATE, credentials);
    if (s->result)
        return;
    gnutls_transport_set_ptr2(s->session, s, other);
    gnutls_transport_set_push_function(s->session, push);
    gnutls_transport_set_pull_function(s->session, pull);
    gnutls_transport_set_pull_timeout_function(s->session, has_input);
    if (role == GNUTLS_SERVER)
        gnutls_certificate_server_set_request(s->session, GNUTLS_CERT_REQUEST);
    s->result = GNUTLS_E_AGAIN;
}

static void go_on(struct side *s)
{
    if (s->result == GNUTLS_E_AGAIN)
        s->result = gnutls_handshake(s->session);
}

static void end(struct side *s)
{
    gnutls_deinit(s->session);
    buf_free(&s->received);
}

int handshake_try(gnutls_certificate_credentials_t credentials)
{
    struct side client = {.session = NULL}, server = {.session = NULL};

    begin(&client, &server, GNUTLS_CLIENT, credentials);
    begin(&server, &client, GNUTLS_SERVER, credentials);
    for (int i = 0; i < FLIGHTS; i++) {
        go_on(&client);
        go_on(&server);
    }
    end(&client);
    end(&server);
    /* Report the error of the side that has failed. A side that still waits (GNUTLS_E_AGAIN) does
     * so only because the other has given up. */
    return server.result && server.result != GNUTLS_E_AGAIN ? server.result
           : client.result                                  ? client.result
                                                            : server.result;
}
