/* SPDX-License-Identifier: Apache-2.0 */
/* x400ctl: the administrator's command line. */
#include "prog/x400ctl/commands.h"

#include "base/units.h"
#include "cli/output/answer.h"
#include "oraddr/readable.h"
#include "os/terminal/terminal.h"
#include "prog/x400ctl/request/paging.h"

#include <stdlib.h>

#define DEFAULT_SOCKET "/run/x400d/control"

enum { NAMES_MAX = 16 * MIB }; /* enough for a DN in each argument */

const char program_name[] = "x400ctl";

static const struct option_spec global_options[] = {
    {"socket", "PATH", "control socket (X400_SOCKET, or /run/x400d/control)", NULL},
    {"json", NULL, "print the output as JSON", NULL},
    {"brief", NULL, "use the terminal format even when output is piped", NULL},
    {"yes", NULL, "do not ask for confirmation of risky changes or bulk deletions", NULL},
    {"help", NULL, "show general help, or help for a command", NULL},
    {"version", NULL, "show the version", NULL},
    {NULL, NULL, NULL, NULL},
};

static const char *const headings[] = {
    [GROUP_WATCH] = "Monitoring and tracking",
    [GROUP_SETUP] = "Setup and configuration",
    [GROUP_PEOPLE] = "Recipients and users",
    [GROUP_MAIL] = "Sending and reading mail",
    [GROUP_FLOW] = "Queues, connectors and gateways",
    [GROUP_MAINTENANCE] = "Maintenance",
    NULL,
};

static const char examples[] = "  $ x400ctl status\n"
                               "  $ x400ctl send --from ann --to bob --subject Lunch --text Noon?\n"
                               "  $ x400ctl track --from ann --since -1h\n"
                               "  $ x400ctl ping to-paris\n";

static const char everyday[] =
    "  status               Show whether mail is flowing, and the active alerts\n"
    "  track                Find a message and show its delivery status\n"
    "  queue list           List the queued mail\n"
    "  events               Show the event log\n"
    "  ping CONNECTOR       Test the connection to a partner\n"
    "  route ADDRESS        Show where mail for a name or address would go\n"
    "  people [NAME]        List mailboxes, lists and contacts, or show one\n"
    "  add mailbox NAME     Create a mailbox\n"
    "  show [NAME]          List the configuration objects, or show one\n"
    "  set NAME ATTR=VALUE  Change a setting\n";

#define CLASSES      "rule|connector|mailbox|list|contact|alias|gateway|stack|account"
#define DELETE       "delete|del|remove|rm"
#define LIST         "list|ls|get|show"
#define RETRY_ADVICE "to retry a failed connection now, run: x400ctl connector open CONNECTOR"

static const struct guess guesses[] = {
    {"list|ls", "rule", "rules"},
    {LIST, "rules", "rules"},
    {LIST, "connectors", "connector list"},
    {LIST, "mailboxes", "mailbox list"},
    {"list|ls", "contact|alias|stack|account", "show --class", .appends_noun = true},
    {"show|get", CLASSES, "show --class", .appends_noun = true},
    {DELETE, CLASSES, "delete --class", .appends_noun = true},
    {"rename", CLASSES, "rename --class", .appends_noun = true},
    {"set|edit|modify", CLASSES, "set --class", .appends_noun = true},
    {"enable", "rule", "set --class rule", .last_argument = "enabled=true"},
    {"disable", "rule", "set --class rule", .last_argument = "enabled=false"},
    {"create|new", "rule|connector|mailbox|list|contact|alias|gateway", "add",
     .appends_noun = true},
    {DELETE, "member", "member remove"},
    {DELETE, "token", "token revoke"},
    {"test", "connector", "ping"},
    {"flush|retry|run", "queue", .advice = RETRY_ADVICE},
    {"flush|retry", NULL, .advice = RETRY_ADVICE},
    {"get", NULL, "show"},
    {"del|remove|rm", NULL, "delete"},
    {"create|new", NULL, .advice = "see x400ctl help add"},
    {"test", NULL,
     .advice = "to test a connector, run: x400ctl ping CONNECTOR; "
               "to test an address, run: x400ctl route ADDRESS"},
    {"search|grep|find", NULL, "track", .words_option = "--filter"},
    {"log|logs|tail", NULL, .advice = "use x400ctl events, or x400ctl events --follow"},
    {"passwd|password", NULL, "user password"},
    {"undo|revert|rollback", NULL,
     .advice = "find the change with x400ctl revisions, then run: "
               "x400ctl revision revert REVISION"},
    {"start|stop|restart", NULL,
     .advice = "use systemctl for the service x400d, or x400ctl connector enable or disable for "
               "a connector"},
    {"bounces", NULL, "track --filter outcome:bounced"},
    {"mailq", NULL, "queue list"},
    {NULL},
};

static const struct program x400ctl = {commands, global_options, headings,
                                       examples, guesses,        everyday};

/* A site without tables is asked only once, and a long list is not held up for ever. */
static const char *ask_user_letters(void *ctl, const char *address)
{
    static int left = 2000;
    const struct api_request ask = {"GET", "/v1/aftn/map", .parameters = {{"address", address}},
                                    .socket = ((struct ctl *)ctl)->socket, .patience_s = 2};
    const json_t *map = keep(ctl, api_json(&ask, &(struct api_result){0}));
    const json_t *there = json_object_get(map, "there");

    if (!json_object_get(map, "tables") || !--left)
        or_user_letters = NULL;
    return x4_json_text_is(there, "rule", "user") ? x4_json_text(there, "address") : NULL;
}

int main(int argc, char **argv)
{
    static struct ctl ctl; /* its table of arguments is large */
    const char *socket = getenv("X400_SOCKET");
    const char *problem;
    int status;

    terminal_guard();
    ctl.socket = socket && *socket ? socket : DEFAULT_SOCKET;
    if (!args_parse(&ctl.args, &x400ctl, argc, argv))
        return EXIT_USAGE;
    if (!ctl.args.command) /* help or version was asked for, and given */
        return EXIT_DONE;
    if (args_option(&ctl.args, "socket")) {
        ctl.socket = args_option(&ctl.args, "socket");
        suggest_with_socket(ctl.socket);
    }
    ctl.json = args_option(&ctl.args, "json") != NULL;
    if (ctl.json)
        terminal_expect_json();
    problem = api_client_start();
    if (problem)
        return complain(EXIT_TEMPORARY, "%s", problem);
    ctl.connection = api_connection_new();
    ctl.kept = json_array();
    if (!ctl.connection || !ctl.kept)
        return complain(EXIT_TEMPORARY, "out of memory");
    arena_init(&ctl.names, NAMES_MAX);
    or_user_letters = output_is_for_people() && !ctl.json ? ask_user_letters : NULL;
    or_user_table = &ctl;
    status = resolve_address_options(&ctl);
    if (status == EXIT_DONE)
        status = ctl.args.command->run(&ctl);
    show_hints(&ctl);
    arena_free(&ctl.names);
    json_decref(ctl.kept);
    api_connection_free(&ctl.connection);
    api_client_stop();
    if (fflush(stdout) != 0 && status == EXIT_DONE)
        status = complain(EXIT_REFUSED, "writing to standard output failed");
    return status;
}
