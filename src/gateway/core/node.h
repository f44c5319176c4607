/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and checks a gateway's node file, the local configuration file that says where its
 * neighbours are and how it binds to the MTA. The file is read once, at the start. Its keys are
 * those of gateway_keys.inc and the program's own. */
#pragma once

#include "conf/node/node.h"
#include "gateway/core/core.h"

/* A key whose value names a socket, and the kinds of socket that are allowed there. */
struct node_socket {
    const char *key;
    enum { NODE_ANY_SOCKET, NODE_LOCAL_SOCKET, NODE_TCP_SOCKET } rule;
};

/* Sets g->node, which needs conf_node_free() in any case. Prints what is wrong with the file on
 * standard error, and returns X4_ECONFIG then. */
int node_load(struct gateway *g, const char *path, struct why *why);
/* The value of a key that names a socket. */
struct conf_listener node_address(const struct gateway *g, const char *key);
