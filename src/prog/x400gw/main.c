/* SPDX-License-Identifier: Apache-2.0 */
/* The main() of x400gw, the gateway between X.400 and Internet mail. It starts the converter
 * processes and runs the general gateway code of gateway/ with what is particular to x400gw: the
 * keys of its configuration file, its listeners for the mail server, and the handlers for both
 * directions. */
#include "conf/node/mail_gateway.h"
#include "confine/privileges.h"
#include "daemon/daemon.h"
#include "gateway/core/node.h"
#include "gateway/gateway.h"
#include "gateway/lost_mail.h"
#include "prog/x400gw/converter/converter.h"
#include "prog/x400gw/converter/pool.h"
#include "prog/x400gw/to_internet/to_internet.h"
#include "prog/x400gw/to_x400/arrival.h"
#include "prog/x400gw/to_x400/to_x400.h"

#include <stdlib.h>
#include <sys/stat.h>

enum { OPEN_FILES = 4096, CONVERTER_IDLE_MS = 2 * SECOND_MS };

static const char usage[] =
    "usage: x400gw [-c FILE] [-t | --backup FILE | --restore FILE | --compact]\n"
    "       x400gw --check-state DIR\n"
    "       x400gw --help | --version\n"
    "\n"
    "Gateway between X.400 and Internet mail.\n"
    "\n"
    "  -c, --config FILE  see x400gw.conf(5); default " DEFAULT_CONFIG "\n"
    "  -t, --test         check the configuration and exit\n"
    "  --backup FILE      back up the state database (the gateway may be running)\n"
    "  --restore FILE     verify a backup and restore the state database from it\n"
    "  --compact          shrink the state database (stop the gateway first)\n"
    "  --check-state DIR  check a state directory for damage\n"
    "  -h, --help         show this help\n"
    "  -V, --version      show the version\n"
    "\n"
    "x400gw runs in the foreground. SIGTERM stops it. SIGHUP reopens the log files\n"
    "and reloads the gateway object and certificates.\n"
    "Exit status: 0 success, 1 failure, 2 usage error, 78 configuration error.\n";

static void log_started(const struct gateway *g)
{
    GATEWAY_EVENT(g, EVENT_GATEWAY_STARTED, EV_STR("version", X400D_VERSION),
                  EV_STR("lmtp", conf_str(&g->node, "lmtp")),
                  EV_STR("local", conf_str(&g->node, "p1-listen")));
}

static void log_stopped(const struct gateway *g)
{
    GATEWAY_EVENT(g, EVENT_GATEWAY_STOPPED, EV_STR("version", X400D_VERSION));
}

/* A policy socket that cannot be opened is only logged, because mail from within the organization
 * and mail to the Internet still flow without it. */
static void log_no_policy(const struct gateway *g, const char *why)
{
    GATEWAY_EVENT(g, EVENT_GATEWAY_NO_POLICY, EV_STR("detail", why));
}

static void keep_house(const struct gateway *g)
{
    converter_pool_release(g->context, CONVERTER_IDLE_MS);
}

static const struct gateway_program program = {
    .name = "x400gw",
    .version = X400D_VERSION,
    .node_keys = &conf_mail_gateway_keys,
    .sockets = (const struct node_socket[]){{"lmtp", NODE_LOCAL_SOCKET},
                                            {"smtp", NODE_ANY_SOCKET},
                                            {NULL}},
    .receiver = &to_internet_receiver,
    .settings = &mapping_settings,
    .adopt = convert_configure,
    .started = log_started,
    .stopped = log_stopped,
    .keep_house = keep_house,
    .test = convert_test,
    .test_inbound = test_policy_socket,
    .list_lost = arrival_list_lost,
    .threads = {lost_mail_thread},
};

static int test_or_run(struct gateway *g, const struct daemon_command *command, struct why *why)
{
    const char *group = conf_str(&g->node, "socket-group");
    struct daemon_listener socket = {node_address(g, "lmtp"), IO_DUAL_STACK,
                                     (mode_t)strtoul(conf_str(&g->node, "socket-mode"), NULL, 8),
                                     group};
    struct gateway_listener listeners[3] = {{socket, serve_lmtp}};
    struct converter_pool *converters;
    int error;

    if (group && privileges_group(group) == (gid_t)-1)
        return why_set(why, X4_ECONFIG,
                       "%s: socket-group: the group %s does not exist on this host",
                       command->config, group);
    if (find_policy_socket(g, &socket.at))
        listeners[1] = (struct gateway_listener){socket, serve_policy, log_no_policy};
    if (command->test)
        return gateway_test(g, listeners, why);
    g->context = converters = converter_pool_new(g, &converter_sandbox);
    error = converters ? gateway_run(g, listeners, why) : why_no_memory(why);
    converter_pool_free(&converters);
    return error;
}

int main(int argc, char **argv)
{
    struct daemon_command command = {.program = "x400gw", .usage = usage, .config = DEFAULT_CONFIG};
    struct gateway g = {.program = &program};
    struct why why = {""};
    int error = X4_OK;

    gateway_begin(&g, &command, argc, argv);
    umask(0027);
    /* This comes before any file is read, so that no converter has a password or a key. */
    if (!command.test && !daemon_prepare_threads(OPEN_FILES, &converter_sandbox))
        error = why_errno(&why, "cannot start a process");
    if (!error)
        error = gateway_load(&g, command.config, &why);
    if (!error)
        error = test_or_run(&g, &command, &why);
    gateway_free(&g);
    if (error)
        fprintf(stderr, "x400gw: %s\n", why.text);
    return daemon_exit_status(daemon_blame_configuration(error));
}
