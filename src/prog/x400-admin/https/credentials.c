/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the certificate files of x400-admin into credentials for GnuTLS, replaces them when a file
 * changes, and warns before our certificate expires. The connections of browsers and the calls to
 * peers (the consoles of other MTAs) get their credentials here. It also checks the certificates
 * that clients show. */
#include "prog/x400-admin/https/https.h"

#include "base/error.h"
#include "base/throttle.h"
#include "base/units.h"
#include "daemon/certificate_file.h"
#include "prog/x400-admin/accounts/secret.h"
#include "prog/x400-admin/common/audit.h"
#include "prog/x400-admin/https/self_signed.h"
#include "prog/x400-admin/https/trial_handshake.h"
#include "tls/description.h"
#include "tls/export.h"

#include <assert.h>
#include <gnutls/x509.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { DESCRIBED_MAX = 8, PEM_MAX = 16 * 1024 * 1024 };

struct credentials {
    atomic_uint refs;
    struct https_pem pem;
    gnutls_certificate_credentials_t gnutls;
    gnutls_x509_crt_t own;
    char fingerprint[DIGEST_TEXT];
};

struct tls {
    pthread_mutex_t lock; /* protects the member "present" */
    struct credentials *present;
    struct certificate_keeper keeper;
    struct certificate_file own, client_ca, peers[CONF_PEERS];
    char made_certificate[PATH_MAX], made_key[PATH_MAX]; /* paths of the self-signed pair */
    struct throttle_log expiry_log;
};

/* ---- credentials of GnuTLS ------------------------------------------------------------------- */

void https_release(struct credentials *c)
{
    if (!c || --c->refs > 0)
        return;
    if (c->gnutls)
        gnutls_certificate_free_credentials(c->gnutls);
    gnutls_x509_crt_deinit(c->own);
    buf_free(&c->pem.certificates);
    buf_wipe(&c->pem.key);
    free(c);
}

static struct credentials *hold_present(struct tls *tls)
{
    struct credentials *c;

    pthread_mutex_lock(&tls->lock);
    c = tls->present;
    c->refs++;
    pthread_mutex_unlock(&tls->lock);
    return c;
}

static gnutls_datum_t datum_of(const struct buf *pem)
{
    return (gnutls_datum_t){pem->p, (unsigned)pem->len};
}

/* This function and the next return an error of GnuTLS, which is negative. */
static int set_identity(struct credentials *c, const struct tls_bundle *identity)
{
    gnutls_datum_t chain, key, der;
    int result;

    buf_init(&c->pem.certificates, PEM_MAX);
    buf_init(&c->pem.key, PEM_MAX);
    if (gnutls_certificate_allocate_credentials(&c->gnutls) || gnutls_x509_crt_init(&c->own) ||
        !tls_export_certificates(identity, &c->pem.certificates) ||
        !tls_export_key(identity, &c->pem.key))
        return GNUTLS_E_MEMORY_ERROR;
    chain = datum_of(&c->pem.certificates);
    key = datum_of(&c->pem.key);
    result = gnutls_certificate_set_x509_key_mem(c->gnutls, &chain, &key, GNUTLS_X509_FMT_PEM);
    if (result < 0)
        return result;
    if (gnutls_certificate_get_crt_raw(c->gnutls, 0, 0, &der) ||
        gnutls_x509_crt_import(c->own, &der, GNUTLS_X509_FMT_DER))
        return GNUTLS_E_CERTIFICATE_ERROR;
    secret_digest(slice_make(der.data, der.size), c->fingerprint);
    return 0;
}

static int set_authorities(struct credentials *c, const struct tls_bundle *authorities)
{
    int result = GNUTLS_E_MEMORY_ERROR;
    struct buf pem;

    buf_init(&pem, PEM_MAX);
    if (tls_export_certificates(authorities, &pem)) {
        const gnutls_datum_t text = datum_of(&pem);

        result = gnutls_certificate_set_x509_trust_mem(c->gnutls, &text, GNUTLS_X509_FMT_PEM);
    }
    buf_free(&pem);
    return result ? result : GNUTLS_E_NO_CERTIFICATE_FOUND;
}

/* Makes the credentials that new connections get from now on. authorities may be NULL. Returns why
 * that failed, or NULL. */
static const char *install(struct tls *tls, const struct tls_bundle *identity,
                           const struct tls_bundle *authorities)
{
    struct credentials *c = calloc(1, sizeof(*c));
    int result;

    if (!c)
        return x4_strerror(X4_ENOMEM);
    c->refs = 1;
    result = set_identity(c, identity);
    if (result >= 0 && authorities)
        result = set_authorities(c, authorities);
    if (result >= 0 && tls->keeper.trial.answers)
        result = handshake_try(c->gnutls);
    if (result < 0) {
        https_release(c);
        return gnutls_strerror(result);
    }
    pthread_mutex_lock(&tls->lock);
    https_release(tls->present);
    tls->present = c;
    pthread_mutex_unlock(&tls->lock);
    return NULL;
}

/* ---- activating new files -------------------------------------------------------------------- */

/* Returns a DescribedFile of the API. */
static json_t *describe(const struct certificate_file *f, const char *key)
{
    const bool has_key_file = f->source.key && *f->source.key;
    json_t *file = json_pack(
        "{s:s, s:s, s:o*, s:b, s:[]}", "attribute", key, "file", f->source.path, "key",
        has_key_file ? json_string(f->source.key) : NULL, "in-use", f->in_use != NULL, "used-by");

    tls_describe_lifetime(f->in_use, file);
    json_object_update_new(file, tls_bundle_describe(f->in_use, DESCRIBED_MAX));
    if (*f->problem)
        json_object_set_new(file, f->is_held_back ? "problem" : "remark", json_string(f->problem));
    return file;
}

/* Installs a file that has passed the OpenSSL checks. GnuTLS can still reject it; the reason is
 * then returned. */
static const char *adopt(void *console, const struct certificate_file *f,
                         const struct tls_bundle *offered)
{
    struct tls *tls = ((struct console *)console)->tls;
    const char *why = NULL;

    if (f == &tls->own)
        why = install(tls, offered, tls->client_ca.in_use);
    else if (f == &tls->client_ca && tls->own.in_use)
        why = install(tls, tls->own.in_use, offered);
    if (!why && *f->problem)
        fprintf(stderr, "warning: %s: %s\n", f->blamed, f->problem);
    return why;
}

static void log_file(void *console, const struct certificate_file *f)
{
    struct console *c = console;

    if (f->is_held_back)
        AUDIT(c, EVENT_CONSOLE_FILE, EV_STR("file", f->blamed), EV_STR("detail", f->problem));
    else if (f == &c->tls->own || f == &c->tls->client_ca)
        AUDIT(c, EVENT_CERTIFICATE_READ, EV_STR("file", c->tls->own.source.path),
              EV_STR("fingerprint", c->tls->present->fingerprint));
}

static int take_first(struct tls *tls, struct certificate_file *f)
{
    if (!f->source.path || certificate_file_load(&tls->keeper, f))
        return X4_OK;
    return console_fail(X4_ECONFIG, "%s: %s", f->blamed, f->problem);
}

static int take_own_first(struct tls *tls)
{
    const int error = take_first(tls, &tls->own);

    if (!error && tls->present)
        printf("certificate %s, SHA-256 fingerprint %s\n", tls->own.source.path,
               tls->present->fingerprint);
    return error;
}

/* Sets c->tls, with the files that the configuration names, and reads client-ca. */
static int begin(struct console *c)
{
    const struct conf_object *top = &c->conf.top;
    struct tls *tls = calloc(1, sizeof(*tls));

    if (!tls)
        return console_fail(X4_ENOMEM, "out of memory");
    c->tls = tls;
    pthread_mutex_init(&tls->lock, NULL);
    tls->keeper = (struct certificate_keeper){PTHREAD_MUTEX_INITIALIZER, .adopt = adopt,
                                              .log = log_file, .ctx = c};
    tls->keeper.trial = (struct tls_trial){.answers = conf_bool(top, "tls"),
                                           .calls = c->conf.peer_count > 0,
                                           .only_1_3 = tls_machine_needs_1_3()};
    certificate_file_init(&tls->own, TLS_IDENTITY, conf_str(top, "certificate"),
                          conf_str(top, "key"), conf_str(top, "passphrase-file"));
    certificate_file_init(&tls->client_ca, TLS_CERTIFICATES, conf_str(top, "client-ca"), NULL,
                          NULL);
    for (size_t i = 0; i < c->conf.peer_count; i++)
        certificate_file_init(&tls->peers[i], TLS_CERTIFICATES,
                              conf_str(&c->conf.peers[i], "certificate"), NULL, NULL);
    return take_first(tls, &tls->client_ca);
}

int https_test(struct console *c)
{
    int error = begin(c);

    for (size_t i = 0; !error && i < c->conf.peer_count; i++)
        error = take_first(c->tls, &c->tls->peers[i]);
    return error ? error : take_own_first(c->tls);
}

/* The file of a peer is read only at the first call, because the peer may not have made its
 * certificate yet. */
int https_open(struct console *c, const json_t *public_hosts)
{
    const int error = begin(c);
    struct tls *tls = c->tls;
    const char *why = NULL;

    if (error)
        return error;
    if (!tls->own.source.path) {
        snprintf(tls->made_certificate, PATH_MAX, "%s/certificate.pem", c->state);
        snprintf(tls->made_key, PATH_MAX, "%s/key.pem", c->state);
        certificate_file_init(&tls->own, TLS_IDENTITY, tls->made_certificate, tls->made_key, NULL);
        if (access(tls->made_certificate, F_OK))
            why = self_signed_make(c, public_hosts, tls->made_certificate, tls->made_key);
    }
    if (why)
        return console_fail(X4_ECONFIG, "%s: %s", tls->made_certificate, why);
    return take_own_first(tls);
}

int https_check_self_signed(const char *state)
{
    char certificate[PATH_MAX], key[PATH_MAX];
    gnutls_certificate_credentials_t pair;
    int result;

    snprintf(certificate, sizeof(certificate), "%s/certificate.pem", state);
    snprintf(key, sizeof(key), "%s/key.pem", state);
    if (access(certificate, F_OK))
        return X4_OK;
    if (gnutls_certificate_allocate_credentials(&pair))
        return console_fail(X4_ENOMEM, "out of memory");
    result = gnutls_certificate_set_x509_key_file(pair, certificate, key, GNUTLS_X509_FMT_PEM);
    gnutls_certificate_free_credentials(pair);
    if (result < 0)
        return console_fail(X4_EDAMAGED, "cannot load %s with its key: %s", certificate,
                            gnutls_strerror(result));
    return X4_OK;
}

void https_free(struct tls **tls)
{
    struct tls *t = *tls;

    if (!t)
        return;
    https_release(t->present);
    tls_bundle_free(&t->own.in_use);
    tls_bundle_free(&t->client_ca.in_use);
    for (size_t i = 0; i < CONF_PEERS; i++)
        tls_bundle_free(&t->peers[i].in_use);
    free(t);
    *tls = NULL;
}

static void warn_of_end(struct console *c)
{
    const struct lifetime life = tls_bundle_lifetime(c->tls->own.in_use);
    const int64_t now_ms = (int64_t)time(NULL) * SECOND_MS;
    const time_t end = life.ends_ms / SECOND_MS;
    char day[32];
    struct tm tm;

    if (!lifetime_needs_warning(life, CREDENTIAL_WARNING_MS, now_ms) ||
        !throttle_may_log(&c->tls->expiry_log, now_ms, 1, DAY_MS))
        return;
    strftime(day, sizeof(day), "%F", gmtime_r(&end, &tm));
    AUDIT(c, EVENT_CERTIFICATE_ENDS, EV_STR("file", c->tls->own.source.path), EV_STR("day", day));
}

void https_renew(struct console *c)
{
    certificate_file_renew(&c->tls->keeper, &c->tls->client_ca, RENEW_IF_SETTLED);
    certificate_file_renew(&c->tls->keeper, &c->tls->own, RENEW_IF_SETTLED);
    warn_of_end(c);
}

/* ---- calls to peers -------------------------------------------------------------------------- */

static bool find_trusted(const struct certificate_file *f, struct https_caller *out)
{
    if (!f->in_use || !tls_export_certificates(f->in_use, &out->trusted)) {
        snprintf(out->problem, sizeof(out->problem), "%s: %s", f->blamed,
                 f->in_use ? x4_strerror(X4_ENOMEM) : f->problem);
        return false;
    }
    out->remote.trusted = buf_view(&out->trusted);
    out->remote.is_pinned = tls_bundle_is_leaf(f->in_use);
    return true;
}

bool https_caller_begin(struct console *c, const struct conf_object *peer, struct https_caller *out)
{
    struct tls *tls = c->tls;
    struct certificate_file *f = &tls->peers[peer - c->conf.peers];
    bool found;

    assert((size_t)(peer - c->conf.peers) < c->conf.peer_count);
    *out =
        (struct https_caller){{conf_str(peer, "url"), .only_tls_1_3 = tls->keeper.trial.only_1_3}};
    buf_init(&out->trusted, PEM_MAX);
    certificate_file_renew(&tls->keeper, f, RENEW_IF_CHANGED);
    pthread_mutex_lock(&tls->keeper.lock);
    found = !f->source.path || find_trusted(f, out);
    pthread_mutex_unlock(&tls->keeper.lock);
    if (found) {
        out->held = hold_present(tls);
        out->remote.certificates = buf_view(&out->held->pem.certificates);
        out->remote.key = buf_view(&out->held->pem.key);
    }
    return found;
}

void https_caller_end(struct https_caller *caller)
{
    buf_free(&caller->trusted);
    https_release(caller->held);
}

/* ---- connections of browsers ----------------------------------------------------------------- */

const struct https_pem *https_own_pem(const struct tls *tls)
{
    return &tls->present->pem;
}

const char *https_certificate_file(const struct tls *tls)
{
    return tls->own.source.path;
}

/* The keeper's lock is sufficient here, because tls->present is replaced only under that lock. */
json_t *https_observations(struct tls *tls, json_t *peers)
{
    json_t *all;

    pthread_mutex_lock(&tls->keeper.lock);
    all = json_pack("{s:s, s:I, s:O, s:[o*, o*]}", "certificate", tls->own.source.path, "ends-ms",
                    (json_int_t)gnutls_x509_crt_get_expiration_time(tls->present->own) * SECOND_MS,
                    "peers", peers, "files", describe(&tls->own, "certificate"),
                    tls->client_ca.source.path ? describe(&tls->client_ca, "client-ca") : NULL);
    pthread_mutex_unlock(&tls->keeper.lock);
    return all;
}

bool https_has_name(struct tls *tls, const char *host)
{
    bool has;

    pthread_mutex_lock(&tls->lock);
    has = gnutls_x509_crt_check_hostname(tls->present->own, host);
    pthread_mutex_unlock(&tls->lock);
    return has;
}

struct credentials *https_attach(struct console *console, gnutls_session_t session)
{
    struct credentials *c = hold_present(console->tls);

    gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, c->gnutls);
    /* A browser asks its user to choose a certificate, so we request one only if some account has
     * one. */
    if (accounts_have(console->accounts, "certificates"))
        gnutls_certificate_server_set_request(session, GNUTLS_CERT_REQUEST);
    /* The request would name the authorities of client-ca, and a client that heeds them would
     * withhold a certificate that an account has by its fingerprint. */
    gnutls_certificate_send_x509_rdn_sequence(session, 1);
    return c;
}

static bool is_vouched_for(gnutls_session_t session)
{
    unsigned char client[] = GNUTLS_KP_TLS_WWW_CLIENT;
    gnutls_typed_vdata_st purpose = {GNUTLS_DT_KEY_PURPOSE_OID, client, 0};
    unsigned faults;

    return gnutls_certificate_verify_peers(session, &purpose, 1, &faults) == 0 && faults == 0;
}

bool https_client_certificate(gnutls_session_t session, struct client_certificate *out)
{
    unsigned count = 0;
    const gnutls_datum_t *chain = gnutls_certificate_get_peers(session, &count);
    gnutls_datum_t subject = {NULL, 0};
    const time_t now = time(NULL);
    gnutls_x509_crt_t crt;
    bool valid;

    *out = (struct client_certificate){.subject = ""};
    if (!chain || count == 0 || gnutls_x509_crt_init(&crt))
        return false;
    secret_digest(slice_make(chain->data, chain->size), out->fingerprint);
    valid = !gnutls_x509_crt_import(crt, chain, GNUTLS_X509_FMT_DER) &&
            gnutls_x509_crt_get_activation_time(crt) <= now &&
            now <= gnutls_x509_crt_get_expiration_time(crt);
    if (valid && is_vouched_for(session) && !gnutls_x509_crt_get_dn3(crt, &subject, 0) &&
        subject.size < sizeof(out->subject))
        memcpy(out->subject, subject.data, subject.size);
    gnutls_free(subject.data);
    gnutls_x509_crt_deinit(crt);
    return valid;
}
