/* SPDX-License-Identifier: Apache-2.0 */
/* The half of a gateway that makes it the neighbour of an X.400 MTA. It knows nothing of the other
 * side's protocol or of how messages are converted; the program gives that as a struct
 * gateway_program and its listeners. HACKING.md has the recipe, and prog/x400gw/main.c is an
 * example. Its main() calls the functions below to load the configuration, and to test it or run
 * the gateway.
 *
 * A gateway has no queue. It acknowledges a message to one side only after the other side has taken
 * it. Each connection has a thread, in which every function waits for its result, so the order of
 * the calls is the order in which responsibility passes.
 *
 * The sub-folders, from the bottom: core/ has struct gateway and the node file (the local
 * configuration), state/ what is kept on the disk, settings/ what comes from x400d's directory, and
 * p1/ the associations with the MTA. observer.c tells x400d how the gateway is doing. */
#pragma once

#include "daemon/daemon.h"
#include "daemon/listener.h"
#include "gateway/core/core.h"

enum { GATEWAY_LISTENERS = 4 }; /* the most that a program may have */

/* A socket on which the program listens. A list of them ends with one that has no serve(). */
struct gateway_listener {
    struct daemon_listener socket;
    /* Serves a connection to its end on a thread of its own, and closes it. It must return soon
     * after g->stop has become readable. */
    void (*serve)(const struct gateway *g, int fd);
    /* If this is set, the gateway calls it and goes on when the socket cannot be opened. */
    void (*on_failure)(const struct gateway *g, const char *why);
};

/* The first call of main(), in place of daemon_begin(). It adds the options --backup, --restore,
 * --check-state and --compact, which it carries out before it ends the process. */
void gateway_begin(struct gateway *g, struct daemon_command *command, int argc, char **argv);
/* Reads the node file into g, of which only the member program is set so far. gateway_free() must
 * follow. Start any sandboxes before this call, so that they do not inherit the file's
 * passwords. */
int gateway_load(struct gateway *g, const char *path, struct why *why);
/* For the option -t: tries what a start would need, and says the result on standard output. */
int gateway_test(struct gateway *g, const struct gateway_listener *listeners, struct why *why);
/* Confines the process, and serves the listeners and the MTA until a signal says to stop. It needs
 * daemon_prepare_threads(). If its threads take too long to end, it ends the process. */
int gateway_run(struct gateway *g, const struct gateway_listener *listeners, struct why *why);
void gateway_free(struct gateway *g);
