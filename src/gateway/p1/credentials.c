/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the certificates and the key for TLS between a gateway and its MTA, renews them from their
 * files, and checks the MTA's certificate with them. It also begins TLS on a connection, and checks
 * that our own certificate has not expired. */
#include "gateway/p1/credentials.h"

#include "daemon/certificate_file.h"
#include "daemon/daemon.h"
#include "mts/time.h"

#include <stdlib.h>

/* Our own certificate comes last, because it is tried against the anchors. */
enum { ANCHORS, PINS, OWN, FILES };
static const char *const keys[FILES] = {"trust-anchors", "remote-certificates", "certificate"};

enum { TIME_TEXT = 24 };

struct credentials {
    struct certificate_keeper keeper;
    struct certificate_file files[FILES];
};

void credentials_log_file(const struct gateway *g, const char *key,
                          const struct certificate_file *f)
{
    char ends[TIME_TEXT] = "further notice";

    if (tls_bundle_expiry(f->in_use) != INT64_MAX)
        mts_time_print_iso(tls_bundle_expiry(f->in_use), ends);
    if (f->is_held_back)
        GATEWAY_EVENT(g, EVENT_TLS_FILE_UNUSABLE, EV_STR("object", g->program->name),
                      EV_STR("attribute", key), EV_STR("file", f->blamed),
                      EV_STR("detail", f->problem),
                      EV_STR("effect", "the previously loaded version remains in use"));
    else if (*f->problem)
        GATEWAY_EVENT(g, EVENT_TLS_FILE_DOUBTFUL, EV_STR("object", g->program->name),
                      EV_STR("attribute", key), EV_STR("file", f->blamed),
                      EV_STR("detail", f->problem));
    else
        GATEWAY_EVENT(g, EVENT_TLS_FILE_READ, EV_STR("object", g->program->name),
                      EV_STR("attribute", key), EV_STR("file", f->blamed), EV_STR("ends", ends));
}

static void log_file(void *ctx, const struct certificate_file *f)
{
    const struct gateway *g = ctx;

    credentials_log_file(g, keys[f - g->credentials->files], f);
}

int credentials_open(struct gateway *g, bool is_test, struct why *why)
{
    const char *key = conf_str(&g->node, "private-key");

    if (!conf_enum(&g->node, "tls"))
        return X4_OK;
    g->credentials = malloc(sizeof(*g->credentials));
    if (!g->credentials)
        return why_no_memory(why);
    *g->credentials = (struct credentials){
        {PTHREAD_MUTEX_INITIALIZER,
         {.calls = true, .answers = true, .only_1_3 = !conf_bool(&g->node, "allow-tls12")},
         &g->credentials->files[ANCHORS],
         .log = log_file,
         .ctx = g}};
    for (size_t i = 0; i < FILES; i++) {
        struct certificate_file *f = &g->credentials->files[i];
        const char *path = conf_str(&g->node, keys[i]);
        bool is_loaded;

        if (!path)
            continue;
        if (i == OWN)
            certificate_file_init(f, TLS_IDENTITY, path, key,
                                  conf_str(&g->node, "passphrase-file"));
        else
            certificate_file_init(f, TLS_CERTIFICATES, path, NULL, NULL);
        is_loaded = certificate_file_load(&g->credentials->keeper, f);
        if (!is_loaded || (is_test && *f->problem))
            return why_set(why, X4_ECONFIG, "%s cannot be used: %s: %s", keys[i], f->blamed,
                           f->problem);
        if (!is_test)
            log_file(g, f);
    }
    daemon_check_key(g->program->name, key ? key : conf_str(&g->node, keys[OWN]), (gid_t)-1,
                     g->log);
    return X4_OK;
}

void credentials_close(struct credentials **credentials)
{
    for (size_t i = 0; *credentials && i < FILES; i++)
        tls_bundle_free(&(*credentials)->files[i].in_use);
    free(*credentials);
    *credentials = NULL;
}

void credentials_renew(const struct gateway *g, bool reload)
{
    for (size_t i = 0; g->credentials && i < FILES; i++)
        certificate_file_renew(&g->credentials->keeper, &g->credentials->files[i],
                               reload ? RENEW_ALWAYS : RENEW_IF_SETTLED);
}

unsigned credentials_generation(const struct gateway *g)
{
    return g->credentials ? g->credentials->keeper.generation : 0;
}

int credentials_secure(const struct gateway *g, struct link *link, enum tls_role own_role)
{
    struct credentials *c = g->credentials;
    int error;

    pthread_mutex_lock(&c->keeper.lock);
    error = link_secure(link, c->files[OWN].in_use, own_role, c->keeper.trial.only_1_3);
    pthread_mutex_unlock(&c->keeper.lock);
    return error;
}

struct lifetime credentials_own_lifetime(const struct gateway *g)
{
    struct credentials *c = g->credentials;
    struct lifetime life;

    pthread_mutex_lock(&c->keeper.lock);
    life = tls_bundle_lifetime(c->files[OWN].in_use);
    pthread_mutex_unlock(&c->keeper.lock);
    return life;
}

bool credentials_check_own_name(const struct gateway *g, const char *name,
                                struct tls_verdict *verdict)
{
    struct credentials *c = g->credentials;
    bool passes;

    pthread_mutex_lock(&c->keeper.lock);
    passes = tls_check_is_for(c->files[OWN].in_use, name, verdict);
    pthread_mutex_unlock(&c->keeper.lock);
    return passes;
}

bool credentials_check_own(const struct gateway *g, struct tls_verdict *verdict)
{
    const int64_t ends = credentials_own_lifetime(g).ends_ms;
    char text[TIME_TEXT];

    if (clock_wall_ms() <= ends)
        return true;
    mts_time_print_iso(ends, text);
    tls_fail(verdict, TLS_CHECK_OWN, "the gateway's own certificate expired at %s", text);
    return false;
}

bool credentials_check(const struct gateway *g, const struct tls_bundle *shown,
                       enum tls_role peer_role, struct tls_verdict *verdict)
{
    struct credentials *c = g->credentials;
    const char *name = conf_str(&g->node, "remote-certificate-name");
    struct tls_expected expected = {.name = name ? name : conf_str(&g->node, "remote-mta-name"),
                                    .role = peer_role,
                                    .now_ms = clock_wall_ms()};
    bool passes;

    pthread_mutex_lock(&c->keeper.lock);
    expected.pinned = c->files[PINS].in_use;
    expected.anchors = c->files[ANCHORS].in_use;
    passes = tls_check_peer(shown, &expected, verdict);
    pthread_mutex_unlock(&c->keeper.lock);
    return passes;
}
