/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400-admin/tls.h"

#include "base/error.h"
#include "prog/x400-admin/audit.h"
#include "prog/x400-admin/certificate.h"
#include "prog/x400-admin/handshake.h"
#include "prog/x400-admin/secret.h"

#include <gnutls/x509.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { DAY_S = 24 * 3600, WARN_DAYS = 21, OID_TEXT = 128 };

struct credentials {
    atomic_uint refs;
    gnutls_certificate_credentials_t gnutls;
    gnutls_x509_crt_t own;
    char fingerprint[DIGEST_TEXT];
};

struct tls {
    pthread_mutex_t lock;
    struct credentials *present;
    char certificate[PATH_MAX], key[PATH_MAX];
    const char *client_ca;
    uint64_t seen, read; /* versions of the files */
    time_t warned;
    time_t begins; /* of a certificate that waits for its time; 0: none does */
};

void tls_release(struct credentials *c)
{
    if (!c || --c->refs > 0)
        return;
    if (c->gnutls)
        gnutls_certificate_free_credentials(c->gnutls);
    gnutls_x509_crt_deinit(c->own);
    free(c);
}

/* Returns an error of GnuTLS, and the file to blame. */
static int read_files(const struct tls *tls, struct credentials *c, const char **file)
{
    gnutls_datum_t der;
    int result;

    *file = access(tls->key, R_OK) ? tls->key : tls->certificate;
    if (!c || gnutls_certificate_allocate_credentials(&c->gnutls) || gnutls_x509_crt_init(&c->own))
        return GNUTLS_E_MEMORY_ERROR;
    result = gnutls_certificate_set_x509_key_file(c->gnutls, tls->certificate, tls->key,
                                                  GNUTLS_X509_FMT_PEM);
    if (result < 0)
        return result;
    if (gnutls_certificate_get_crt_raw(c->gnutls, 0, 0, &der) ||
        gnutls_x509_crt_import(c->own, &der, GNUTLS_X509_FMT_DER))
        return GNUTLS_E_CERTIFICATE_ERROR;
    secret_digest(slice_make(der.data, der.size), c->fingerprint);
    if (!tls->client_ca)
        return 0;
    *file = tls->client_ca;
    result = gnutls_certificate_set_x509_trust_file(c->gnutls, *file, GNUTLS_X509_FMT_PEM);
    return result ? result : GNUTLS_E_NO_CERTIFICATE_FOUND;
}

/* ---- trying new ones ------------------------------------------------------------------------- */

static bool is_valid(const struct credentials *c, time_t now)
{
    return gnutls_x509_crt_get_activation_time(c->own) <= now &&
           now <= gnutls_x509_crt_get_expiration_time(c->own);
}

static bool is_for_servers(const struct credentials *c)
{
    char oid[OID_TEXT];
    size_t size = sizeof(oid);
    unsigned i = 0;

    for (; gnutls_x509_crt_get_key_purpose_oid(c->own, i, oid, &size, NULL) >= 0; i++) {
        if (strcmp(oid, GNUTLS_KP_TLS_WWW_SERVER) == 0 || strcmp(oid, GNUTLS_KP_ANY) == 0)
            return true;
        size = sizeof(oid);
    }
    return i == 0;
}

/* Returns why they must not replace credentials that work, or NULL. */
static const char *try_credentials(struct tls *tls, const struct credentials *c)
{
    const time_t now = time(NULL);
    int result;

    if (now < gnutls_x509_crt_get_activation_time(c->own)) {
        tls->begins = gnutls_x509_crt_get_activation_time(c->own);
        return "the certificate is not valid yet, and is taken when it is";
    }
    if (!is_valid(c, now))
        return "the certificate has ended";
    if (!is_for_servers(c))
        return "the certificate is not for TLS servers";
    result = handshake_try(c->gnutls);
    return result ? gnutls_strerror(result) : NULL;
}

/* ---- taking them into use -------------------------------------------------------------------- */

/* Returns why the former credentials stay, or NULL. */
static const char *load(struct tls *tls, const char **file)
{
    struct credentials *c = calloc(1, sizeof(*c));
    const int result = read_files(tls, c, file);
    const char *why = result < 0 ? gnutls_strerror(result) : NULL;

    tls->begins = 0;
    if (c)
        c->refs = 1;
    /* With the same certificate only client-ca can have changed. */
    if (!why && tls->present && is_valid(tls->present, time(NULL)) &&
        strcmp(c->fingerprint, tls->present->fingerprint) != 0) {
        *file = tls->certificate;
        why = try_credentials(tls, c);
    }
    if (why) {
        tls_release(c);
        return why;
    }
    pthread_mutex_lock(&tls->lock);
    tls_release(tls->present);
    tls->present = c;
    pthread_mutex_unlock(&tls->lock);
    return NULL;
}

static uint64_t version_of_files(const struct tls *tls)
{
    const char *files[] = {tls->certificate, tls->key, tls->client_ca, NULL};
    uint64_t version = 0;
    struct stat s;

    for (const char **file = files; *file; file++) {
        if (stat(*file, &s) == 0)
            version +=
                s.st_ino + (uint64_t)s.st_ctim.tv_sec * 1000000000 + (uint64_t)s.st_ctim.tv_nsec;
    }
    return version;
}

int tls_open(struct console *c)
{
    struct tls *tls = calloc(1, sizeof(*tls));
    const char *why = NULL, *file;

    if (!tls)
        return console_fail(X4_ENOMEM, "out of memory");
    c->tls = tls;
    pthread_mutex_init(&tls->lock, NULL);
    tls->client_ca = conf_str(&c->conf.top, "client-ca");
    file = tls->certificate;
    if (conf_str(&c->conf.top, "certificate")) {
        snprintf(tls->certificate, PATH_MAX, "%s", conf_str(&c->conf.top, "certificate"));
        snprintf(tls->key, PATH_MAX, "%s", conf_str(&c->conf.top, "key"));
    } else {
        snprintf(tls->certificate, PATH_MAX, "%s/certificate.pem", c->state);
        snprintf(tls->key, PATH_MAX, "%s/key.pem", c->state);
        if (access(tls->certificate, F_OK))
            why = certificate_make(c, tls->certificate, tls->key);
    }
    tls->seen = tls->read = version_of_files(tls);
    why = why ? why : load(tls, &file);
    if (why)
        return console_fail(X4_ECONFIG, "%s: %s", file, why);
    printf("certificate %s, SHA-256 fingerprint %s\n", tls->certificate, tls->present->fingerprint);
    return X4_OK;
}

void tls_free(struct tls **tls)
{
    if (*tls)
        tls_release((*tls)->present);
    free(*tls);
    *tls = NULL;
}

static void warn_of_end(struct console *c)
{
    const time_t now = time(NULL), end = gnutls_x509_crt_get_expiration_time(c->tls->present->own);
    char day[32];
    struct tm tm;

    if ((end - now) / DAY_S >= WARN_DAYS || now - c->tls->warned < DAY_S)
        return;
    c->tls->warned = now;
    strftime(day, sizeof(day), "%F", gmtime_r(&end, &tm));
    AUDIT(c, EVENT_CERTIFICATE_ENDS, EV_STR("file", c->tls->certificate), EV_STR("day", day));
}

void tls_check(struct console *c)
{
    struct tls *tls = c->tls;
    const uint64_t version = version_of_files(tls);
    const bool has_begun = tls->begins && time(NULL) >= tls->begins;

    /* Certificate and key are replaced one after the other: wait until both rest. */
    if (version == tls->seen && (version != tls->read || has_begun)) {
        const char *file, *why = load(tls, &file);

        tls->read = version;
        if (why)
            AUDIT(c, EVENT_CONSOLE_FILE, EV_STR("file", file), EV_STR("detail", why));
        else
            AUDIT(c, EVENT_CERTIFICATE_READ, EV_STR("file", tls->certificate),
                  EV_STR("fingerprint", tls->present->fingerprint));
    }
    tls->seen = version;
    warn_of_end(c);
}

const char *tls_certificate_file(const struct tls *tls)
{
    return tls->certificate;
}

const char *tls_key_file(const struct tls *tls)
{
    return tls->key;
}

int64_t tls_ends_ms(struct tls *tls)
{
    int64_t end;

    pthread_mutex_lock(&tls->lock);
    end = gnutls_x509_crt_get_expiration_time(tls->present->own);
    pthread_mutex_unlock(&tls->lock);
    return end * 1000;
}

bool tls_has_name(struct tls *tls, const char *host)
{
    bool has;

    pthread_mutex_lock(&tls->lock);
    has = gnutls_x509_crt_check_hostname(tls->present->own, host);
    pthread_mutex_unlock(&tls->lock);
    return has;
}

struct credentials *tls_attach(struct console *console, gnutls_session_t session)
{
    struct credentials *c;

    pthread_mutex_lock(&console->tls->lock);
    c = console->tls->present;
    c->refs++;
    pthread_mutex_unlock(&console->tls->lock);
    gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, c->gnutls);
    /* Only if it can be of use: browsers put the question to their user. */
    if (accounts_have(console->accounts, "certificates"))
        gnutls_certificate_server_set_request(session, GNUTLS_CERT_REQUEST);
    return c;
}

static bool is_vouched_for(gnutls_session_t session)
{
    unsigned char client[] = GNUTLS_KP_TLS_WWW_CLIENT;
    gnutls_typed_vdata_st purpose = {GNUTLS_DT_KEY_PURPOSE_OID, client, 0};
    unsigned faults;

    return gnutls_certificate_verify_peers(session, &purpose, 1, &faults) == 0 && faults == 0;
}

bool tls_client_certificate(gnutls_session_t session, struct client_certificate *out)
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
