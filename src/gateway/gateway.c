/* SPDX-License-Identifier: Apache-2.0 */
/* The life of a gateway: loads its configuration, tests it, or opens its parts in the right order
 * and has them serve. */
#include "gateway/gateway.h"

#include "conf/node/node.h"
#include "daemon/daemon.h"
#include "gateway/core/node.h"
#include "gateway/p1/credentials.h"
#include "gateway/p1/p1.h"
#include "gateway/server.h"
#include "gateway/settings/api.h"
#include "gateway/settings/in_force.h"
#include "gateway/state/state.h"

static struct gateway_listener p1_listener(const struct gateway *g)
{
    return (struct gateway_listener){{node_address(g, "p1-listen"), IO_DUAL_STACK}, p1_respond};
}

int gateway_load(struct gateway *g, const char *path, struct why *why)
{
    const int error = node_load(g, path, why);

    return error || conf_str(&g->node, "directory") ? error : api_open(g, why);
}

int gateway_test(struct gateway *g, const struct gateway_listener *listeners, struct why *why)
{
    const struct gateway_listener p1 = p1_listener(g);
    struct settings *s = NULL;
    json_t *extract;
    int error = state_check(g, why);

    if (!error)
        error = credentials_open(g, true, why);
    if (error)
        return error;
    for (const struct gateway_listener *l = listeners; l->serve; l++) {
        if (!l->on_failure)
            daemon_test_listener(g->program->name, &l->socket);
    }
    daemon_test_listener(g->program->name, &p1.socket);
    error = settings_fetch(g, &extract, why);
    if (error == X4_ENET) { /* The gateway would start, and wait for x400d. */
        printf("the node file is valid; the gateway object is not checked: %s\n", why->text);
        return X4_OK;
    }
    if (!error)
        error = settings_make(g->program->settings, extract, &s, why);
    if (s && g->api && !s->connector)
        error = why_set(why, X4_ECONFIG, "x400d has no connector with remote-mta-name %s",
                        conf_str(&g->node, "mta-name"));
    else if (s)
        printf("the configuration of the gateway %s is valid\n", s->name);
    settings_unref(&s);
    json_decref(extract);
    return error;
}

int gateway_run(struct gateway *g, const struct gateway_listener *listeners, struct why *why)
{
    const struct gateway_listener p1 = p1_listener(g);
    int error = daemon_open_log(g->program->name, &g->node, &g->log, why->text, sizeof(why->text));

    if (!error)
        error = credentials_open(g, false, why);
    if (!error)
        error = state_open(g, why);
    if (!error)
        error = in_force_open(g, why);
    if (error)
        return error;
    g->pool = p1_pool_new(g);
    return g->pool ? server_run(g, listeners, &p1, why) : why_no_memory(why);
}

void gateway_free(struct gateway *g)
{
    p1_pool_free(&g->pool);
    credentials_close(&g->credentials);
    in_force_close(&g->in_force);
    state_close(&g->state);
    log_free(&g->log);
    api_free(&g->api);
    conf_node_free(&g->node);
}
