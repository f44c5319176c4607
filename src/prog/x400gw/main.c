/* SPDX-License-Identifier: Apache-2.0 */
/* x400gw: the gateway between X.400 and Internet mail. */
#include "ber/strict.h"
#include "confine/confine.h"
#include "confine/privileges.h"
#include "gateway/api.h"
#include "gateway/in_force.h"
#include "gateway/p1_pool.h"
#include "gateway/server.h"
#include "gateway/state.h"
#include "io/vacant.h"
#include "prog/x400gw/converter/pool.h"
#include "prog/x400gw/converter/process.h"
#include "terminal/terminal.h"

#include <getopt.h>
#include <malloc.h>
#include <sys/stat.h>

enum { EXIT_OK = 0, EXIT_FAILED = 1, EXIT_USAGE = 2, EXIT_CONFIG = 78 /* EX_CONFIG */ };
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

/* -1: go on; else the exit status. */
static int parse(int argc, char **argv, const char **config, bool *only_test)
{
    static const struct option options[] = {
        {"config", required_argument, NULL, 'c'},
        {"test", no_argument, NULL, 't'},
        {"help", no_argument, NULL, 'h'},
        {"version", no_argument, NULL, 'V'},
        {NULL, 0, NULL, 0},
    };
    int c;

    while ((c = getopt_long(argc, argv, "c:thV", options, NULL)) != -1) {
        switch (c) {
        case 'c': *config = optarg; break;
        case 't': *only_test = true; break;
        case 'h': fputs(usage, stdout); return EXIT_OK;
        case 'V': puts("x400gw " X400D_VERSION); return EXIT_OK;
        default: fputs(usage, stderr); return EXIT_USAGE;
        }
    }
    if (optind == argc)
        return -1;
    fputs(usage, stderr);
    return EXIT_USAGE;
}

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
    io_tell_unless_vacant("x400gw", g->node.lmtp.address, g->node.lmtp.port, false);
    io_tell_unless_vacant("x400gw", g->node.p1.address, g->node.p1.port, false);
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

static int open_log(struct gateway *g, struct why *why)
{
    g->log = log_new();
    for (size_t i = 0; g->log && i < conf_count(&g->node.keys, "log"); i++) {
        int level;
        const char *to = conf_sink(&g->node.keys, "log", i, &level);

        if (log_add_named(g->log, (enum event_severity)level, to, "x400gw"))
            return why_errno(why, to);
    }
    return !g->log || log_write_behind(g->log) ? why_no_memory(why) : X4_OK;
}

static int run(struct gateway *g, struct why *why)
{
    int error = open_log(g, why);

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

/* Before the node file is read, so that no converter has its passwords. */
static int prepare_process(struct why *why)
{
    confine_standard_files();
    confine_memory(false);
    confine_files(OPEN_FILES);
    umask(0027);
    mallopt(M_ARENA_MAX, 2); /* the threads are many, and mostly wait */
    serve_block_signals();
    if (ber_strict)
        sandbox_keep_stderr();
    return sandbox_start(&converter_sandbox) ? X4_OK : why_errno(why, "cannot start a process");
}

int main(int argc, char **argv)
{
    const char *config = DEFAULT_CONFIG;
    bool only_test = false;
    struct gateway g = {.stop = -1};
    struct why why = {""};
    int status, error;

    terminal_guard();
    status = parse(argc, argv, &config, &only_test);
    if (status >= 0)
        return status;
    error = only_test ? X4_OK : prepare_process(&why);
    if (!error)
        error = load(&g, config, &why);
    if (!error)
        error = only_test ? test(&g, &why) : run(&g, &why);
    api_free(&g.api);
    conf_node_free(&g.node.keys);
    if (!error)
        return EXIT_OK;
    fprintf(stderr, "x400gw: %s\n", why.text);
    return error == X4_ECONFIG || error == X4_ENOTFOUND || error == X4_EDENIED ? EXIT_CONFIG
                                                                               : EXIT_FAILED;
}
