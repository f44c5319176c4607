/* SPDX-License-Identifier: Apache-2.0 */
/* x400gw: the gateway between X.400 and Internet mail. */
#include "confine/privileges.h"
#include "daemon/daemon.h"
#include "daemon/listener.h"
#include "gateway/api.h"
#include "gateway/in_force.h"
#include "gateway/p1_pool.h"
#include "gateway/server.h"
#include "gateway/state.h"
#include "prog/x400gw/converter/pool.h"
#include "prog/x400gw/converter/process.h"

#include <stdio.h>
#include <sys/stat.h>

enum { OPEN_FILES = 4096 };

static const char usage[] =
    "usage: x400gw [-c FILE] [-t]\n"
    "       x400gw --help | --version\n"
    "\n"
    "The gateway between X.400 and Internet mail.\n"
    "\n"
    "  -c, --config FILE  see x400gw.conf(5); default " DEFAULT_CONFIG "\n"
    "  -t, --test         check the configuration, and exit\n"
    "  -h, --help         this text\n"
    "  -V, --version      the version\n"
    "\n"
    "x400gw stays in the foreground. SIGTERM stops it; SIGHUP reopens the log files\n"
    "and reads the gateway object again.\n"
    "Exit status: 0 success, 1 failure, 2 wrong usage, 78 wrong configuration.\n";

static int load(struct gateway *g, const char *path, struct why *why)
{
    struct conf_errors errors;
    const char *group;
    int error;

    conf_errors_init(&errors, path);
    error = conf_gateway_node_load(path, &g->node, &errors);
    conf_errors_print(&errors);
    conf_errors_free(&errors);
    if (error)
        return why_set(why, X4_ECONFIG, "see x400gw.conf(5)");
    group = conf_str(&g->node.keys, "socket-group");
    if (group && privileges_group(group) == (gid_t)-1)
        return why_set(why, X4_ECONFIG, "%s: socket-group: this machine has no group %s", path,
                       group);
    return conf_str(&g->node.keys, "directory") ? X4_OK : api_open(g, why);
}

static int test(const struct gateway *g, struct why *why)
{
    struct settings *s = NULL;
    json_t *extract;
    int error = state_check(g, why);

    if (error)
        return error;
    daemon_test_listener("x400gw", &(struct daemon_listener){.at = g->node.lmtp});
    daemon_test_listener("x400gw", &(struct daemon_listener){.at = g->node.p1});
    error = settings_fetch(g, &extract, why);
    if (error == X4_ENET) { /* the gateway would start, and wait for x400d */
        printf("the node file is valid; the gateway object is not checked: %s\n", why->text);
        return X4_OK;
    }
    if (!error)
        error = settings_make(extract, &s, why);
    if (s && g->api && !s->connector)
        error = why_set(why, X4_ECONFIG, "x400d has no connector with remote-mta-name %s",
                        conf_str(&g->node.keys, "mta-name"));
    else if (s)
        printf("the configuration of the gateway %s is valid\n", s->mixer->domain);
    settings_unref(&s);
    json_decref(extract);
    return error;
}

static int run(struct gateway *g, struct why *why)
{
    int error = daemon_open_log("x400gw", &g->node.keys, &g->log, why->text, sizeof(why->text));

    if (!error)
        error = state_open(g, why);
    if (!error) {
        g->converters = converter_pool_new(g, &converter_sandbox);
        error = g->converters ? in_force_open(g, why) : why_no_memory(why);
    }
    if (!error) {
        g->pool = p1_pool_new(g);
        error = g->pool ? serve(g, why) : why_no_memory(why);
    }
    p1_pool_free(&g->pool);
    in_force_close(&g->in_force);
    converter_pool_free(&g->converters);
    state_close(&g->state);
    log_free(&g->log);
    return error;
}

int main(int argc, char **argv)
{
    struct daemon_command command = {.program = "x400gw", .usage = usage, .config = DEFAULT_CONFIG};
    struct gateway g = {.stop = -1};
    struct why why = {""};
    int error = X4_OK;

    daemon_begin(&command, argc, argv);
    umask(0027);
    /* This comes before the node file is read, so that no converter has its passwords. */
    if (!command.test && !daemon_prepare_threads(OPEN_FILES, &converter_sandbox))
        error = why_errno(&why, "cannot start a process");
    if (!error)
        error = load(&g, command.config, &why);
    if (!error)
        error = command.test ? test(&g, &why) : run(&g, &why);
    api_free(&g.api);
    conf_node_free(&g.node.keys);
    if (error)
        fprintf(stderr, "x400gw: %s\n", why.text);
    return daemon_exit_status(daemon_blame_configuration(error));
}
