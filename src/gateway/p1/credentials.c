/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the certificates and the key for TLS between a gateway and its MTA, renews them from their
 * files, and checks the MTA's certificate with them. It also begins TLS on a connection, and checks
 * that our own certificate has not expired. */
#include "gateway/p1/credentials.h"

#include "daemon/certificate_file.h"
#include "mts/time.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

/* Our own certificate comes last, because it is tried against the anchors. */
enum { ANCHORS, PINS, OWN, FILES };
static const char *const keys[FILES] = {"trust-anchors", "remote-certificates", "certificate"};

enum { TIME_TEXT = 24 };

struct credentials {
    pthread_mutex_t lock; /* It is held while a bundle is used or replaced. */
    struct certificate_file files[FILES];
    atomic_uint generation;
    bool only_1_3;
};

/* Returns whether the file's contents are now in use. They may have a problem even then. */
static bool take(const struct gateway *g, struct certificate_file *f)
{
    struct credentials *c = g->credentials;
    const struct tls_trial trial = {.anchors = c->files[ANCHORS].in_use,
                                    .calls = true,
                                    .answers = true,
                                    .only_1_3 = c->only_1_3};
    struct tls_bundle *offered;
    bool taken;

    pthread_mutex_lock(&c->lock);
    offered = certificate_file_offer(f, trial);
    taken = offered != NULL;
    if (taken) {
        certificate_file_use(f, &offered);
        c->generation++;
    }
    pthread_mutex_unlock(&c->lock);
    return taken;
}

static void log_file(const struct gateway *g, size_t i, bool taken)
{
    const struct certificate_file *f = &g->credentials->files[i];
    char ends[TIME_TEXT] = "further notice";

    if (tls_bundle_ends(f->in_use) != INT64_MAX)
        mts_time_print_iso(tls_bundle_ends(f->in_use), ends);
    if (!taken)
        GATEWAY_EVENT(g, EVENT_TLS_FILE_UNUSABLE, EV_STR("object", g->program->name),
                      EV_STR("attribute", keys[i]), EV_STR("file", f->blamed),
                      EV_STR("detail", f->problem),
                      EV_STR("effect", "what was read before stays in use"));
    else if (*f->problem)
        GATEWAY_EVENT(g, EVENT_TLS_FILE_DOUBTFUL, EV_STR("object", g->program->name),
                      EV_STR("attribute", keys[i]), EV_STR("file", f->blamed),
                      EV_STR("detail", f->problem));
    else
        GATEWAY_EVENT(g, EVENT_TLS_FILE_READ, EV_STR("object", g->program->name),
                      EV_STR("attribute", keys[i]), EV_STR("file", f->blamed),
                      EV_STR("ends", ends));
}

static void warn_of_readable_key(const struct gateway *g, bool is_test)
{
    const char *own_file = conf_str(&g->node, "private-key");
    const char *path = own_file ? own_file : conf_str(&g->node, keys[OWN]);
    struct why why;
    struct stat st;

    if (stat(path, &st) || !(st.st_mode & S_IROTH))
        return;
    why_set(&why, X4_OK,
            "%s: has a private key, but everybody can read it; give it to the user of %s, with "
            "mode 600",
            path, g->program->name);
    if (is_test)
        puts(why.text);
    else
        GATEWAY_EVENT(g, EVENT_LESS_PROTECTED, EV_STR("measure", "private-key"),
                      EV_STR("detail", why.text));
}

int credentials_open(struct gateway *g, bool is_test, struct why *why)
{
    if (!conf_enum(&g->node, "tls"))
        return X4_OK;
    g->credentials = malloc(sizeof(*g->credentials));
    if (!g->credentials)
        return why_no_memory(why);
    *g->credentials = (struct credentials){.lock = PTHREAD_MUTEX_INITIALIZER,
                                           .only_1_3 = !conf_bool(&g->node, "allow-tls12")};
    for (size_t i = 0; i < FILES; i++) {
        struct certificate_file *f = &g->credentials->files[i];
        const char *path = conf_str(&g->node, keys[i]);

        if (!path)
            continue;
        if (i == OWN)
            certificate_file_init(f, TLS_IDENTITY, path, conf_str(&g->node, "private-key"),
                                  conf_str(&g->node, "passphrase-file"));
        else
            certificate_file_init(f, TLS_CERTIFICATES, path, NULL, NULL);
        if (!take(g, f) || (is_test && *f->problem))
            return why_set(why, X4_ECONFIG, "%s cannot be used: %s: %s", keys[i], f->blamed,
                           f->problem);
        if (!is_test)
            log_file(g, i, true);
    }
    warn_of_readable_key(g, is_test);
    return X4_OK;
}

void credentials_close(struct credentials **credentials)
{
    for (size_t i = 0; *credentials && i < FILES; i++)
        certificate_file_free(&(*credentials)->files[i]);
    free(*credentials);
    *credentials = NULL;
}

void credentials_renew(const struct gateway *g, bool reload)
{
    for (size_t i = 0; g->credentials && i < FILES; i++) {
        struct certificate_file *f = &g->credentials->files[i];
        char logged[sizeof(f->problem)];
        bool taken;

        if (reload ? !f->source.path
                   : !certificate_file_has_settled(f) || !certificate_file_is_due(f))
            continue;
        memcpy(logged, f->problem, sizeof(logged));
        taken = take(g, f);
        if (taken || reload || strcmp(logged, f->problem) != 0)
            log_file(g, i, taken);
    }
}

unsigned credentials_generation(const struct gateway *g)
{
    return g->credentials ? g->credentials->generation : 0;
}

int credentials_secure(const struct gateway *g, struct link *link, enum tls_role own_role)
{
    struct credentials *c = g->credentials;
    int error;

    pthread_mutex_lock(&c->lock);
    error = link_secure(link, c->files[OWN].in_use, own_role, c->only_1_3);
    pthread_mutex_unlock(&c->lock);
    return error;
}

int64_t credentials_own_end(const struct gateway *g)
{
    struct credentials *c = g->credentials;
    int64_t ends;

    pthread_mutex_lock(&c->lock);
    ends = tls_bundle_ends(c->files[OWN].in_use);
    pthread_mutex_unlock(&c->lock);
    return ends;
}

bool credentials_check_own_name(const struct gateway *g, const char *name,
                                struct tls_verdict *verdict)
{
    struct credentials *c = g->credentials;
    bool passes;

    pthread_mutex_lock(&c->lock);
    passes = tls_check_is_for(c->files[OWN].in_use, name, verdict);
    pthread_mutex_unlock(&c->lock);
    return passes;
}

bool credentials_check_own(const struct gateway *g, struct tls_verdict *verdict)
{
    const int64_t ends = credentials_own_end(g);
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

    pthread_mutex_lock(&c->lock);
    expected.pinned = c->files[PINS].in_use;
    expected.anchors = c->files[ANCHORS].in_use;
    passes = tls_check_peer(shown, &expected, verdict);
    pthread_mutex_unlock(&c->lock);
    return passes;
}
