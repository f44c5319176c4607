/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a gateway's command line and configuration, tests the configuration for the option -t, and
 * frees the gateway on exit. The main loop is in server.c. */
#include "gateway/gateway.h"

#include "base/json.h"
#include "conf/node/node.h"
#include "gateway/core/node.h"
#include "gateway/core/observations.h"
#include "gateway/p1/credentials.h"
#include "gateway/p1/p1.h"
#include "gateway/settings/api.h"
#include "gateway/settings/in_force.h"
#include "gateway/state/backup.h"
#include "gateway/state/state.h"

#include <stdlib.h>

struct state_options {
    const char *backup, *restore, *check;
    bool compact;
};

static int count_actions(const struct state_options *options)
{
    int count = 0;

    if (options->backup)
        count++;
    if (options->restore)
        count++;
    if (options->check)
        count++;
    if (options->compact)
        count++;
    return count;
}

/* Returns true if the command line had one of the options before `end`. */
static bool is_any_given(const struct daemon_option *options, const struct daemon_option *end)
{
    for (const struct daemon_option *option = options; option < end; option++) {
        if (option->flag ? *option->flag : *option->argument != NULL)
            return true;
    }
    return false;
}

static int act_on_state(struct gateway *g, const struct state_options *options,
                        const struct daemon_command *command, struct why *why)
{
    int error;

    /* The check must work without the node configuration file, which may not have been restored
     * yet. */
    if (options->check)
        return state_verify(options->check, why);
    error = node_load(g, command->config, why);
    if (error)
        return error;
    if (options->backup)
        return state_backup(g, options->backup, why);
    if (options->compact)
        return state_compact(conf_str(&g->node, "state"), why);
    return state_restore(g, options->restore, command->test, why);
}

void gateway_begin(struct gateway *g, struct daemon_command *command, int argc, char **argv)
{
    static struct state_options options;
    struct why why = {""};
    struct daemon_option *added = command->options;
    int actions, error;

    while (added->name)
        added++;
    added[0] = (struct daemon_option){"backup", &options.backup};
    added[1] = (struct daemon_option){"restore", &options.restore};
    added[2] = (struct daemon_option){"check-state", &options.check};
    added[3] = (struct daemon_option){"compact", .flag = &options.compact};
    daemon_begin(command, argc, argv);
    actions = count_actions(&options);
    if (actions == 0)
        return;
    if ((command->test && !options.restore) || actions > 1 || is_any_given(command->options, added))
        daemon_refuse_usage(command);
    error = act_on_state(g, &options, command, &why);
    if (error)
        fprintf(stderr, "%s: %s\n", g->program->name, why.text);
    else if (options.restore && !command->test)
        printf("%s has been restored; you can now start the gateway\n",
               conf_str(&g->node, "state"));
    gateway_free(g);
    exit(daemon_exit_status(error));
}

int gateway_load(struct gateway *g, const char *path, struct why *why)
{
    const int error = node_load(g, path, why);

    return error || conf_str(&g->node, "directory") ? error : api_open(g, why);
}

/* Tests the gateway's certificate and its key tls against x400d's connector to it, which may be
 * NULL. Without one it is not known what the MTA expects, so a doubt is only printed. */
static int test_tls(const struct gateway *g, const char *connector, struct why *why)
{
    json_t *answer = connector ? api_get_object(g->api, connector) : NULL;
    const json_t *object = json_object_get(answer, "object");
    const bool calls_with_tls =
        !slice_eq(slice_str(x4_json_text_or(object, "tls", "off")), SLICE_LIT("off"));
    const char *name =
        x4_json_text_or(object, "remote-certificate-name", conf_str(&g->node, "mta-name"));
    struct tls_verdict verdict;
    int error = X4_OK;

    if (g->credentials && !json_object_get(object, "remote-certificates") &&
        !credentials_check_own_name(g, name, &verdict)) {
        if (object)
            error = why_set(why, X4_ECONFIG,
                            "certificate: %s, so x400d will reject it. Obtain a certificate for "
                            "that name, or set remote-certificate-name on the connector \"%s\"",
                            verdict.text, conf_dn_leaf(connector));
        else
            printf("certificate: %s; the MTA must expect that name, or pin the certificate\n",
                   verdict.text);
    }
    /* This is no error, because one of the two has to be changed first. */
    if (!error && object && calls_with_tls != (g->credentials != NULL))
        printf("the node configuration file sets tls: %s; mail cannot be transferred until the "
               "connector \"%s\" has the same setting\n",
               g->credentials ? "required" : "off", conf_dn_leaf(connector));
    json_decref(answer);
    return error;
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
        printf("the node configuration file is valid; the gateway object was not checked: %s\n",
               why->text);
        return test_tls(g, NULL, why);
    }
    if (!error)
        error = settings_make(g->program->settings, extract, &s, why);
    if (s && g->api && !s->connector)
        error = why_set(why, X4_ECONFIG, "x400d has no connector with remote-mta-name %s",
                        conf_str(&g->node, "mta-name"));
    else if (s && (error = test_tls(g, g->api ? s->connector : NULL, why)) == X4_OK)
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
    observations_close(&g->observations);
    api_free(&g->api);
    conf_node_free(&g->node);
}
