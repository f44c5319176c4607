/* SPDX-License-Identifier: Apache-2.0 */
/* Sets x400-admin up at its start, and frees it at the end. It reads the configuration, opens the
 * state directory, the log and the certificates, and makes the parts that the threads share. The
 * limits on how many password hashes, calls, streams and downloads run at once are set here. */
#include "prog/x400-admin/setup.h"

#include "base/error.h"
#include "base/units.h"
#include "daemon/daemon.h"
#include "ldap/session.h"
#include "os/password/guesses.h"
#include "prog/x400-admin/accounts/accounts.h"
#include "prog/x400-admin/accounts/secret.h"
#include "prog/x400-admin/accounts/sessions.h"
#include "prog/x400-admin/common/audit.h"
#include "prog/x400-admin/https/https.h"
#include "prog/x400-admin/upstream/call.h"
#include "prog/x400-admin/upstream/live_feed.h"
#include "prog/x400-admin/upstream/mail_waiters.h"
#include "text/text_file.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

enum { SECRET_MAX = 1023, SECRET_MIN = 16 };

/* Hashing a password takes 16 MiB. Each client address gets one hash at a time, so that the rate
 * limiter has counted each failure before the next attempt. */
static const struct limiter_params hashing = {.slots = 2, .per_owner = 1, .wait_ms = 10000};
static const struct limiter_params signing_in = {.slots = 64, .per_owner = 1, .wait_ms = 10000};
/* x400d takes 64 connections, and x400ctl must always get one. */
static const struct limiter_params mta_calls = {.slots = 24, .per_owner = 8, .wait_ms = 10000};
static const struct limiter_params peer_calls = {.slots = 64, .per_owner = 4, .wait_ms = 10000};
static const struct limiter_params streams = {.slots = 192, .per_owner = SESSIONS_PER_ACCOUNT};
/* Each download holds up to 32 MiB. Nobody waits for a slot, because the sandbox that has the
 * result would be occupied meanwhile. */
static const struct limiter_params downloads = {.slots = 8, .per_owner = 4};
/* A large message takes up to 48 MiB while it is parsed and composed. The others wait unread. */
static const struct limiter_params uploads = {.slots = 2, .per_owner = 1, .wait_ms = 60000};

static const struct limiter_params sandboxes = {
    .slots = SANDBOXES, .per_owner = SANDBOXES, .wait_ms = 30000};

/* Applications have their own share of each resource, so that they cannot displace the users of
 * the web console. */
static const struct limiter_params token_checks = {.slots = 6, .per_owner = 4, .wait_ms = 10000};
static const struct limiter_params application_calls = {
    .slots = 16, .per_owner = 10, .wait_ms = 10000};
static const struct limiter_params application_connections = {.slots = 320, .per_owner = 256};
static const struct limiter_params application_downloads = {.slots = 6, .per_owner = 4};
static const struct limiter_params application_uploads = {
    .slots = 3, .per_owner = 2, .wait_ms = 60000};
static const struct limiter_params application_sandboxes = {
    .slots = APPLICATION_SANDBOXES, .per_owner = 2, .wait_ms = 30000};

static int read_file(struct console *c)
{
    struct conf_document document = {.root = NULL};
    struct conf_errors errors;
    int error = X4_OK;

    conf_errors_init(&errors, c->config_file ? c->config_file : DEFAULT_CONFIG);
    if (c->config_file || access(errors.file, F_OK) == 0 || errno != ENOENT)
        error = conf_document_load(errors.file, &document, &errors);
    if (!error)
        error = conf_console_read(&document, &c->conf, &errors);
    for (size_t i = 0; i < errors.count && i < CONF_ERRORS; i++) {
        char text[CONF_ERROR_TEXT];

        conf_error_print(&errors, i, text);
        console_fail(error, "%s", text);
    }
    conf_document_free(&document);
    conf_errors_free(&errors);
    return error;
}

int console_configure(struct console *c, const char *file)
{
    c->config_file = file;
    c->handlers = console_handlers;
    pthread_mutex_init(&c->hosts_lock, NULL);
    limiter_init(&c->signing_in, signing_in);
    limiter_init(&c->hashing, hashing);
    limiter_init(&c->mta_calls, mta_calls);
    limiter_init(&c->peer_calls, peer_calls);
    limiter_init(&c->streams, streams);
    limiter_init(&c->downloads, downloads);
    limiter_init(&c->token_checks, token_checks);
    limiter_init(&c->application_calls, application_calls);
    limiter_init(&c->application_connections, application_connections);
    limiter_init(&c->uploads, uploads);
    limiter_init(&c->sandboxes, sandboxes);
    limiter_init(&c->application_downloads, application_downloads);
    limiter_init(&c->application_uploads, application_uploads);
    limiter_init(&c->application_sandboxes, application_sandboxes);
    if (read_file(c))
        return X4_ECONFIG;
    if (conf_count(&c->conf.top, "ldap-servers")) {
        const char *problem =
            WITH_LDAP ? ldap_session_start() : "x400-admin was built without LDAP support";

        if (problem)
            return console_fail(X4_ECONFIG, "ldap-servers: %s", problem);
    }
    c->state = conf_str(&c->conf.top, "state");
    c->page = conf_str(&c->conf.top, "page");
    if (!c->page)
        c->page = DEFAULT_PAGE;
    gethostname(c->host_name, sizeof(c->host_name) - 1);
    return X4_OK;
}

static int read_proxy_secret(struct console *c)
{
    const char *path = conf_str(&c->conf.proxy, "secret-file");
    FILE *file = path ? fopen(path, "re") : NULL;
    uint8_t octets[2048];
    struct slice saved, secret;
    struct buf text;

    if (!file)
        return path ? console_fail(X4_ECONFIG, "secret-file %s: %s", path, strerror(errno)) : X4_OK;
    saved = slice_make(octets, fread(octets, 1, sizeof(octets), file));
    fclose(file);
    /* The proxy sends a secret that is not ASCII as the very octets of its own copy. */
    buf_init(&text, TEXT_FILE_ROOM(saved.len));
    secret = text_file_read(saved, &text).why ? SLICE_NONE : text_file_first_line(buf_view(&text));
    if (!secret.len || !slice_is_visible(secret))
        secret = text_file_first_line(saved);
    secret_digest(slice_sub(secret, 0, SECRET_MAX), c->proxy_secret);
    buf_wipe(&text);
    if (text_file_other_format(saved))
        return console_fail(X4_ECONFIG, "secret-file %s: %s", path, text_file_other_format(saved));
    if (secret.len < SECRET_MIN)
        return console_fail(X4_ECONFIG, "secret-file %s: must have at least %d characters", path,
                            SECRET_MIN);
    return X4_OK;
}

static int create_components(struct console *c)
{
    c->audit = audit_new(c->log);
    c->accounts = accounts_new();
    c->sessions = sessions_new(conf_int(&c->conf.session, "idle") * MINUTE_MS,
                               conf_int(&c->conf.session, "longest") * MINUTE_MS);
    c->guesses = guesses_new();
    c->token_guesses = guesses_new();
    c->waiters = mail_waiters_new();
    /* Start from the clock, so that frame IDs are higher than those of earlier runs. */
    c->feed = feed_new((uint64_t)clock_wall_ms() * 1000);
    if (c->audit && c->accounts && c->sessions && c->guesses && c->token_guesses && c->feed &&
        c->waiters)
        return X4_OK;
    return console_fail(X4_ENOMEM, "out of memory");
}

/* If no certificate is configured, fetches the site's public host names, so that a new self-signed
 * certificate covers them. */
static int open_https(struct console *c)
{
    const struct api_request params = {"GET", "/v1/status"};
    struct api_result ignored;
    json_t *status = conf_str(&c->conf.top, "certificate") ? NULL : call_json(c, params, &ignored);
    const int error = https_open(c, json_object_get(status, "public-hosts"));

    json_decref(status);
    return error;
}

int console_open(struct console *c, bool only_test)
{
    char why[CONF_ERROR_TEXT];
    int error = read_proxy_secret(c);

    if (error || only_test)
        return error ? error : https_test(c);
    if ((mkdir(c->state, 0700) && errno != EEXIST) || access(c->state, W_OK | X_OK))
        return console_fail(X4_ECONFIG, "state %s: %s", c->state, strerror(errno));
    error = daemon_open_log("x400-admin", &c->conf.top, &c->log, why, sizeof(why));
    if (error)
        return console_fail(error == X4_ENOMEM ? error : X4_ECONFIG, "%s", why);
    if (conf_bool(&c->conf.top, "tls") || c->conf.peer_count > 0)
        error = open_https(c);
    return error ? error : create_components(c);
}

void console_close(struct console *c)
{
    json_decref(c->public_hosts);
    feed_free(&c->feed);
    mail_waiters_free(&c->waiters);
    guesses_free(&c->guesses);
    guesses_free(&c->token_guesses);
    sessions_free(&c->sessions);
    accounts_free(&c->accounts);
    https_free(&c->tls);
    audit_free(&c->audit);
    log_free(&c->log);
    conf_console_free(&c->conf);
}
