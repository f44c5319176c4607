/* SPDX-License-Identifier: Apache-2.0 */
/* The main() of x400aftn, the gateway between AMHS and one AFTN circuit. It joins the rooms, which
 * are from the bottom journal/, channel/, passage/ and position/, and lets gateway/ run them. */
#include "conf/node/aftn.h"
#include "daemon/daemon.h"
#include "gateway/amhs/amhs.h"
#include "gateway/amhs/editions.h"
#include "gateway/core/connection.h"
#include "gateway/core/node.h"
#include "gateway/gateway.h"
#include "gateway/lost_mail.h"
#include "prog/x400aftn/journal/schema.h"
#include "prog/x400aftn/passage/passage.h"
#include "prog/x400aftn/position/position.h"

#include <malloc.h>
#include <sys/stat.h>

enum { OPEN_FILES = 1024, LOOK_AGAIN_MS = 250 };

static const char usage[] =
    "usage: x400aftn [-c FILE] [-t | --backup FILE | --restore FILE | --compact]\n"
    "       x400aftn --check-state DIR\n"
    "       x400aftn --help | --version\n"
    "\n"
    "Gateway between X.400 (AMHS) and an AFTN circuit.\n"
    "\n"
    "  -c, --config FILE  see x400aftn.conf(5); default " DEFAULT_CONFIG "\n"
    "  -t, --test         check the configuration and exit\n"
    "  --backup FILE      back up the state database (the gateway may be running)\n"
    "  --restore FILE     verify a backup and restore the state database from it\n"
    "  --compact          shrink the state database (stop the gateway first)\n"
    "  --check-state DIR  check a state directory for damage\n"
    "  -h, --help         show this help\n"
    "  -V, --version      show the version\n"
    "\n"
    "x400aftn runs in the foreground. SIGTERM stops it. SIGHUP reopens the log files\n"
    "and reloads the configuration objects and certificates.\n"
    "Exit status: 0 success, 1 failure, 2 usage error, 78 configuration error.\n";

static int derive_settings(struct settings *s, struct directory *objects, struct why *why)
{
    static const struct amhs_gateway_kind kind = {CONF_AFTN_GATEWAY, "AFTN", "x400ctl aftn setup"};

    return amhs_settings_derive(s, objects, &kind, why);
}

static const char *const classes[] = {"organization", "site",      "aftn-gateway",
                                      "aftn-user",    "connector", NULL};
static const struct settings_type settings_type = {classes, derive_settings, amhs_settings_release,
                                                   editions_extract};

static void log_started(const struct gateway *g)
{
    GATEWAY_EVENT(g, EVENT_AFTN_STARTED, EV_STR("version", X400D_VERSION),
                  EV_STR("circuit", conf_str(&g->node, "circuit-out")),
                  EV_STR("local", conf_str(&g->node, "p1-listen")));
}

static void log_stopped(const struct gateway *g)
{
    GATEWAY_EVENT(g, EVENT_AFTN_STOPPED, EV_STR("version", X400D_VERSION));
}

static int open_station(const struct gateway *g, struct why *why)
{
    const struct aftn_agreement agreed = channel_agreement(g);
    struct station *s = station_of(g);
    const int error = journal_open(g, &agreed, &s->journal, why);

    return error ? error : channel_open(g, s->journal, s->user, &s->channel, why);
}

static void keep_receiving(const struct gateway *g)
{
    channel_keep_receiving(station_of(g)->channel);
}

static void keep_sending(const struct gateway *g)
{
    channel_keep_sending(station_of(g)->channel);
}

/* Both jobs may wait for the other gateways of the site. */
static void keep_following_answers(const struct gateway *g)
{
    for (int64_t next_at = 0; connection_is_quiet(g->stop, next_at);) {
        const int resumed = passage_resume_answer(g), watched = position_watch_distress(g);

        next_at = resumed && watched ? clock_ms() + LOOK_AGAIN_MS : 0;
    }
}

static void take_call(const struct gateway *g, int fd)
{
    channel_accept(station_of(g)->channel, fd);
}

static const struct gateway_program program = {
    .name = "x400aftn",
    .version = X400D_VERSION,
    .node_keys = &conf_aftn_node_keys,
    .sockets = (const struct node_socket[]){{"call", NODE_TCP_SOCKET},
                                            {"listen", NODE_TCP_SOCKET},
                                            {NULL}},
    .receiver = &passage_to_aftn,
    .settings = &settings_type,
    .adopt = editions_load,
    .started = log_started,
    .stopped = log_stopped,
    .keep_house = schema_sweep,
    .open = open_station,
    .state_version = SCHEMA_VERSION,
    .migrate = schema_migrate,
    .test = channel_test_disk_space,
    .threads = {keep_receiving, keep_sending, passage_keep_transferring, position_keep_answering,
                position_keep_indexing, keep_following_answers, lost_mail_thread},
    .list_lost = passage_list_lost,
};

static int test_or_run(struct gateway *g, const struct daemon_command *command, struct why *why)
{
    const char *problem = conf_aftn_node_check(&g->node);
    struct gateway_listener listeners[2] = {{.serve = NULL}};

    if (problem)
        return why_set(why, X4_ECONFIG, "%s: %s", command->config, problem);
    if (conf_str(&g->node, "listen"))
        listeners[0] =
            (struct gateway_listener){{node_address(g, "listen"), IO_DUAL_STACK}, take_call};
    return command->test ? gateway_test(g, listeners, why) : gateway_run(g, listeners, why);
}

int main(int argc, char **argv)
{
    static const struct channel_user user = {.address = passage_own_address,
                                             .convert = passage_to_amhs,
                                             .fault = position_fault,
                                             .doubt = position_doubt,
                                             .limit_doubt = position_limit_doubt,
                                             .renew_doubt = position_renew_doubt,
                                             .close_doubt = position_close_doubt,
                                             .is_withdrawn = passage_is_withdrawn,
                                             .sent = passage_note_sent,
                                             .given_up = passage_note_given_up,
                                             .case_state = position_case_state,
                                             .move_case = position_move_case,
                                             .resolve_case = position_resolve_case};
    struct daemon_command command = {
        .program = "x400aftn", .usage = usage, .config = DEFAULT_CONFIG};
    struct station station = {.user = &user, .converted = position_note};
    struct gateway g = {.program = &program, .context = &station};
    struct why why = {""};
    int error;

    gateway_begin(&g, &command, argc, argv);
    umask(0027);
    if (!command.test)
        daemon_prepare_threads(OPEN_FILES, NULL);
    /* Use a single heap, so that memory freed by one thread can be reused by others or returned to
     * the system. */
    mallopt(M_ARENA_MAX, 1);
    error = gateway_load(&g, command.config, &why);
    if (!error)
        error = test_or_run(&g, &command, &why);
    channel_close(&station.channel);
    journal_close(&station.journal);
    gateway_free(&g);
    if (error)
        fprintf(stderr, "x400aftn: %s\n", why.text);
    return daemon_exit_status(daemon_blame_configuration(error));
}
