/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the broker's URL and our credentials from the node configuration file, keeps the
 * certificate files current, and verifies the broker's certificate. */
#include "prog/x400swim/broker/settings.h"

#include "daemon/daemon.h"
#include "gateway/p1/credentials.h"
#include "io/file.h"
#include "io/io.h"

#include <stdlib.h>

static void add_server(struct broker *b, const char *url)
{
    struct broker_server *server = &b->servers[b->server_count++];

    server->broker = b;
    conf_swim_parse_broker(url, &server->url);
    snprintf(server->name, sizeof(server->name),
             strchr(server->url.host, ':') ? "[%.100s]:%d" : "%.100s:%d", server->url.host,
             server->url.port);
    b->has_tls |= server->url.has_tls;
}

/* Returns NULL if the keys fit together, and otherwise an error message. */
static const char *read_keys(struct broker *b)
{
    const struct conf_object *node = &b->g->node;
    const char *wrong = conf_swim_node_check(node);

    if (wrong)
        return wrong;
    for (size_t i = 0; i < conf_count(node, "broker"); i++)
        add_server(b, conf_item(node, "broker", i));
    b->mechanism = conf_str(node, "broker-certificate") ? "EXTERNAL" : "ANONYMOUS";
    if (conf_str(node, "broker-user"))
        b->mechanism = "PLAIN";
    b->timeout_ms = conf_int(node, "broker-timeout") * SECOND_MS;
    return NULL;
}

/* ---- certificates ---------------------------------------------------------------------------- */

static const char *key_of(const struct broker *b, const struct certificate_file *f)
{
    return f == &b->own ? "broker-certificate" : "broker-trust-anchors";
}

static void log_file(void *ctx, const struct certificate_file *f)
{
    const struct broker *b = ctx;

    credentials_log_file(b->g, key_of(b, f), f);
}

/* An expired certificate does not prevent the start, so that the gateway can report it. */
static int load_file(struct broker *b, struct certificate_file *f, struct why *why)
{
    if (!f->source.path || certificate_file_load(&b->keeper, f))
        return X4_OK;
    return why_set(why, X4_ECONFIG, "%s cannot be used: %s: %s", key_of(b, f), f->blamed,
                   f->problem);
}

static int load_certificates(struct broker *b, struct why *why)
{
    const struct conf_object *node = &b->g->node;
    const char *anchors = conf_str(node, "broker-trust-anchors");
    const char *key = conf_str(node, "broker-private-key");
    int error;

    certificate_file_init(&b->anchors, TLS_CERTIFICATES,
                          anchors ? anchors : io_file_system_anchors(), NULL, NULL);
    certificate_file_init(&b->own, TLS_IDENTITY, conf_str(node, "broker-certificate"), key, NULL);
    daemon_check_key(b->g->program->name, key ? key : b->own.source.path, (gid_t)-1, b->g->log);
    error = load_file(b, &b->anchors, why);
    return error ? error : load_file(b, &b->own, why);
}

struct lifetime broker_certificate_lifetime(struct broker *b, const char **file)
{
    struct lifetime life;

    *file = b->own.source.path;
    if (!*file)
        return (struct lifetime){.ends_ms = INT64_MAX};
    /* The connections may stay open for months, so a renewal must be noticed here too. */
    certificate_file_renew(&b->keeper, &b->own, RENEW_IF_CHANGED);
    pthread_mutex_lock(&b->keeper.lock);
    life = tls_bundle_lifetime(b->own.in_use);
    pthread_mutex_unlock(&b->keeper.lock);
    return life;
}

static bool verify_broker(void *ctx, const struct tls_bundle *shown, struct tls_verdict *verdict)
{
    const struct broker_server *server = ctx;
    struct broker *b = server->broker;
    struct tls_expected expected = {.name = server->url.host,
                                    .allows_wildcard = true,
                                    .role = TLS_SERVER,
                                    .now_ms = clock_wall_ms()};
    bool passes;

    pthread_mutex_lock(&b->keeper.lock);
    expected.anchors = b->anchors.in_use;
    passes = tls_check_peer(shown, &expected, verdict);
    pthread_mutex_unlock(&b->keeper.lock);
    return passes;
}

int broker_start_tls(struct broker_server *server, struct tls_session **out, struct why *why)
{
    struct broker *b = server->broker;
    char server_name[TLS_TEXT];
    struct tls_params params = {
        .role = TLS_CLIENT,
        .server_name = tls_host_name(server->url.host, server_name) ? server_name : NULL,
        .anonymous_client = true,
        .check = verify_broker,
        .ctx = server,
    };
    struct tls_verdict verdict;
    bool is_valid;

    certificate_file_renew(&b->keeper, &b->anchors, RENEW_IF_CHANGED);
    certificate_file_renew(&b->keeper, &b->own, RENEW_IF_CHANGED);
    pthread_mutex_lock(&b->keeper.lock);
    params.identity = b->own.in_use;
    is_valid = !params.identity || tls_check_dates(params.identity, clock_wall_ms(), &verdict);
    *out = is_valid ? tls_new(&params) : NULL;
    pthread_mutex_unlock(&b->keeper.lock);
    /* A broker would close the connection, often without giving a reason. */
    if (!is_valid)
        return why_set(why, X4_EDENIED,
                       "cannot authenticate to the broker %s: %s; renew broker-certificate (%s)",
                       server->name, verdict.text, b->own.source.path);
    return *out ? X4_OK : why_no_memory(why);
}

/* ---- the object ------------------------------------------------------------------------------ */

int broker_new(const struct gateway *g, struct broker **out, struct why *why)
{
    struct broker *b = malloc(sizeof(*b));
    const char *problem;
    int error = X4_OK;

    *out = NULL;
    if (!b)
        return why_no_memory(why);
    /* Our certificate is not tried against the anchors, because another CA may have issued it. */
    *b = (struct broker){.g = g,
                         .keeper = {.lock = PTHREAD_MUTEX_INITIALIZER,
                                    .trial = {.calls = true},
                                    .log = log_file,
                                    .ctx = b}};
    problem = read_keys(b);
    if (problem)
        error = why_set(why, X4_ECONFIG, "%s", problem);
    else if (b->has_tls)
        error = load_certificates(b, why);
    if (error)
        broker_free(&b);
    *out = b;
    return error;
}

void broker_free(struct broker **broker)
{
    if (!*broker)
        return;
    tls_bundle_free(&(*broker)->anchors.in_use);
    tls_bundle_free(&(*broker)->own.in_use);
    free(*broker);
    *broker = NULL;
}
