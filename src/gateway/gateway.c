/* SPDX-License-Identifier: Apache-2.0 */
/* Loads the configuration of a gateway, tests it for the option -t, and frees the gateway's parts
 * at the end. server.c runs it in between. */
#include "gateway/gateway.h"

#include "conf/node/node.h"
#include "gateway/core/node.h"
#include "gateway/p1/credentials.h"
#include "gateway/p1/p1.h"
#include "gateway/settings/api.h"
#include "gateway/settings/in_force.h"
#include "gateway/state/state.h"

int gateway_load(struct gateway *g, const char *path, struct why *why)
{
    const int error = node_load(g, path, why);

    return error || conf_str(&g->node, "directory") ? error : api_open(g, why);
}

int gateway_test(struct gateway *g, const struct gateway_listener *listeners, struct why *why)
{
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
    daemon_test_listener(g->program->name, &(struct daemon_listener){node_address(g, "p1-listen")});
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
