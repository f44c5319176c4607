/* SPDX-License-Identifier: Apache-2.0 */
/* The X.400 half of a gateway, which makes it appear as a neighbouring MTA. It is independent of
 * the other side's protocol and of message conversion; the program supplies these as a struct
 * gateway_program and its listeners. docs/internals/new-service.md has instructions, and
 * prog/x400gw/main.c is an example. The program's main() calls the functions below to load the
 * configuration, and then to test it or to run the gateway.
 *
 * A gateway has no queue. It acknowledges a message to one side only after the other side has
 * accepted it. Each connection has its own thread and all calls block, so responsibility for a
 * message is transferred in the order of the calls.
 *
 * The modules, from the lowest layer: core/ has struct gateway and the node configuration file,
 * state/ the data on disk, settings/ the configuration that comes from x400d, and p1/ the
 * associations with the MTA. amhs/ adds the settings that both air traffic gateways need.
 * observer.c reports the gateway's status to x400d. */
#pragma once

#include "daemon/daemon.h"
#include "daemon/listener.h"
#include "gateway/core/core.h"

enum { GATEWAY_LISTENERS = 4 }; /* the maximum number of listeners of a program */

/* A socket on which the program listens. An array of listeners ends with an entry whose `serve` is
 * NULL. */
struct gateway_listener {
    struct daemon_listener socket;
    /* Handles a connection on its own thread, and then closes it. It must return soon after g->stop
     * becomes readable. */
    void (*serve)(const struct gateway *g, int fd);
    /* Optional. If the socket cannot be opened, the gateway calls this and continues instead of
     * exiting. */
    void (*on_failure)(const struct gateway *g, const char *why);
};

/* Call this first in main(), instead of daemon_begin(). It adds the options --backup, --restore,
 * --check-state and --compact. If one of them is specified, it performs that action and exits. */
void gateway_begin(struct gateway *g, struct daemon_command *command, int argc, char **argv);
/* Reads the node configuration file into g, in which only `program` must be set. Always call
 * gateway_free() afterwards. Start any sandboxes before this call, so that they do not inherit the
 * file's passwords. */
int gateway_load(struct gateway *g, const char *path, struct why *why);
/* Implements the option -t: checks the requirements for starting, and prints the result on standard
 * output. */
int gateway_test(struct gateway *g, const struct gateway_listener *listeners, struct why *why);
/* Confines the process, and serves the listeners and the MTA until a stop signal arrives. Call
 * daemon_prepare_threads() first. Exits the process if the threads take too long to stop. */
int gateway_run(struct gateway *g, const struct gateway_listener *listeners, struct why *why);
void gateway_free(struct gateway *g);
