/* SPDX-License-Identifier: Apache-2.0 */
/* x400ctl: the administrator's command line. */
#include "prog/x400ctl/commands.h"

#include "base/units.h"
#include "prog/x400ctl/request/request.h"
#include "terminal/terminal.h"

#include <stdlib.h>

#define DEFAULT_SOCKET "/run/x400d/control"

enum { NAMES_MAX = 16 * MIB }; /* enough for a DN in each argument */

int main(int argc, char **argv)
{
    static struct ctl ctl; /* its table of arguments is large */
    const char *socket = getenv("X400_SOCKET");
    const char *problem;
    int status;

    terminal_guard();
    ctl.args.commands = commands;
    ctl.socket = socket && *socket ? socket : DEFAULT_SOCKET;
    if (!args_parse(&ctl, argc, argv))
        return EXIT_USAGE;
    if (!ctl.args.command) /* help or version was asked for, and given */
        return EXIT_DONE;
    if (ctl.json)
        terminal_expect_json();
    problem = api_client_start();
    if (problem)
        return complain(EXIT_TEMPORARY, "%s", problem);
    ctl.connection = api_connection_new();
    if (!ctl.connection)
        return complain(EXIT_TEMPORARY, "out of memory");
    arena_init(&ctl.names, NAMES_MAX);
    status = resolve_address_options(&ctl);
    if (status == EXIT_DONE)
        status = ctl.args.command->run(&ctl);
    arena_free(&ctl.names);
    api_connection_free(&ctl.connection);
    api_client_stop();
    if (fflush(stdout) != 0 && status == EXIT_DONE)
        status = complain(EXIT_REFUSED, "writing to standard output failed");
    return status;
}
