/* SPDX-License-Identifier: Apache-2.0 */
/* The main() of x400swim, the gateway between AMHS and an AMQP 1.0 broker (ICAO EUR Doc 047).
 * broker/ is the AMQP client, traffic/ is the traffic log, and passage/ moves messages between the
 * broker and the MTA. gateway/ provides everything on the X.400 side. */
#include "conf/node/swim.h"
#include "daemon/daemon.h"
#include "gateway/amhs/amhs.h"
#include "gateway/amhs/editions.h"
#include "gateway/core/node.h"
#include "gateway/gateway.h"
#include "gateway/lost_mail.h"
#include "prog/x400swim/broker/broker.h"
#include "prog/x400swim/broker/initial_addresses.h"
#include "prog/x400swim/passage/passage.h"
#include "prog/x400swim/traffic/listing.h"
#include "prog/x400swim/traffic/traffic.h"

#include <malloc.h>
#include <sys/stat.h>

enum { OPEN_FILES = 1024, LARGE_ALLOCATION = 256 * KIB };

static const char usage[] =
    "usage: x400swim [-c FILE] [-t | --backup FILE | --restore FILE | --compact]\n"
    "       x400swim [-c FILE] --log [--since TIME] [--until TIME] [--find TEXT]\n"
    "                [--json]\n"
    "       x400swim [-c FILE] --log-entry N [--json | --octets amqp|amhs]\n"
    "       x400swim --check-state DIR\n"
    "       x400swim --help | --version\n"
    "\n"
    "Gateway between X.400 (AMHS) and SWIM (AMQP 1.0).\n"
    "\n"
    "  -c, --config FILE  see x400swim.conf(5); default " DEFAULT_CONFIG "\n"
    "  -t, --test         check the configuration and exit\n"
    "  --log              list the traffic log (default: the last 24 hours)\n"
    "  --since TIME       list from this time, such as -2h or 2026-11-22\n"
    "  --until TIME       list up to this time\n"
    "  --find TEXT        list the entries with this identifier or AFTN address\n"
    "  --log-entry N      show one entry of the traffic log\n"
    "  --octets SIDE      write the entry's AMQP message or P1 APDU to standard output\n"
    "  --json             print each entry as one line of JSON\n"
    "  --backup FILE      back up the state database (the gateway may be running)\n"
    "  --restore FILE     verify a backup and restore the state database from it\n"
    "  --compact          shrink the state database (stop the gateway first)\n"
    "  --check-state DIR  check a state directory for damage\n"
    "  -h, --help         show this help\n"
    "  -V, --version      show the version\n"
    "\n"
    "x400swim runs in the foreground. SIGTERM stops it. SIGHUP reopens the log files\n"
    "and reloads the configuration objects and certificates.\n"
    "Exit status: 0 success, 1 failure, 2 usage error, 78 configuration error.\n";

static int derive_settings(struct settings *s, struct directory *objects, struct why *why)
{
    static const struct amhs_gateway_kind kind = {CONF_SWIM_GATEWAY, "SWIM", "x400ctl swim setup"};

    return amhs_settings_derive(s, objects, &kind, why);
}

static const char *const classes[] = {"organization", "site",      "swim-gateway",
                                      "aftn-user",    "connector", NULL};
static const struct settings_type settings_type = {classes, derive_settings, amhs_settings_release,
                                                   editions_extract};

static int adopt_settings(const struct gateway *g, const struct settings *s, struct why *why)
{
    const struct amhs_settings *amhs = s->derived;
    const int error = editions_load(g, s, why);

    if (!error)
        initial_addresses_retire(g->state, amhs->object);
    return error;
}

static void log_started(const struct gateway *g)
{
    GATEWAY_EVENT(g, EVENT_SWIM_STARTED, EV_STR("version", X400D_VERSION),
                  EV_STR("broker", conf_item(&g->node, "broker", 0)),
                  EV_STR("local", conf_str(&g->node, "p1-listen")));
}

static void log_stopped(const struct gateway *g)
{
    GATEWAY_EVENT(g, EVENT_SWIM_STOPPED, EV_STR("version", X400D_VERSION));
}

static struct lifetime certificate_lifetime(const struct gateway *g, const char **file)
{
    return broker_certificate_lifetime(context_of(g)->broker, file);
}

static int test_disk_space(const struct gateway *g, struct why *why)
{
    return traffic_check_room(g, 0, why);
}

static const struct gateway_program program = {
    .name = "x400swim",
    .version = X400D_VERSION,
    .node_keys = &conf_swim_node_keys,
    .sockets = (const struct node_socket[]){{NULL}},
    .receiver = &passage_to_swim,
    .settings = &settings_type,
    .adopt = adopt_settings,
    .started = log_started,
    .stopped = log_stopped,
    .keep_house = traffic_delete_expired,
    .certificate_lifetime = certificate_lifetime,
    .open = passage_open,
    .test = test_disk_space,
    .state_version = TRAFFIC_SCHEMA_VERSION,
    .migrate = traffic_create_tables,
    .threads = {passage_supervise, lost_mail_thread},
    .list_lost = traffic_list_lost,
};

static int test_or_run(struct gateway *g, const struct daemon_command *command)
{
    static const struct gateway_listener no_listeners[] = {{.serve = NULL}};
    struct why why = {""};
    int error;

    umask(0027);
    if (!command->test)
        daemon_prepare_threads(OPEN_FILES, NULL);
    /* Use a single heap, and keep large messages out of it, so that freed memory returns to the
     * system. */
    mallopt(M_ARENA_MAX, 1);
    mallopt(M_MMAP_THRESHOLD, LARGE_ALLOCATION);
    error = gateway_load(g, command->config, &why);
    if (!error)
        error = broker_new(g, &context_of(g)->broker, &why);
    if (!error && command->test)
        error = gateway_test(g, no_listeners, &why);
    else if (!error)
        error = gateway_run(g, no_listeners, &why);
    if (error)
        fprintf(stderr, "x400swim: %s\n", why.text);
    return daemon_exit_status(daemon_blame_configuration(error));
}

int main(int argc, char **argv)
{
    struct listing_options listing = {.list = false};
    struct daemon_command command = {.program = "x400swim",
                                     .usage = usage,
                                     .options = {{"log", .flag = &listing.list},
                                                 {"since", &listing.since},
                                                 {"until", &listing.until},
                                                 {"find", &listing.find},
                                                 {"log-entry", &listing.entry},
                                                 {"octets", &listing.octets},
                                                 {"json", .flag = &listing.json}},
                                     .config = DEFAULT_CONFIG};
    struct swim_context context = {.broker = NULL};
    struct gateway g = {.program = &program, .context = &context};
    int status;

    gateway_begin(&g, &command, argc, argv);
    if (!listing_is_requested(&listing))
        status = test_or_run(&g, &command);
    else if (command.test)
        daemon_refuse_usage(&command);
    else
        status = listing_run(&g, &listing, command.config);
    passage_close(&context);
    broker_free(&context.broker);
    gateway_free(&g);
    return status;
}
