/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the node files: the settings that a program needs before it can reach the directory (the
 * shared configuration), such as its sockets and its log. Each is read once, at the start, and
 * becomes a struct conf_object with the same getters and messages as an object of the directory.
 *
 * node.c reads the file of x400d, and console.c that of x400-admin. keys.h has the parts from which
 * a program makes the table of its own keys; read console.c to see them in use. */
#pragma once

#include "conf/document/document.h"
#include "conf/schema/schema.h"

/* Where a program listens. */
struct conf_listener {
    char address[108]; /* IP address, or path of a Unix socket */
    uint16_t port;
};

/* Reads and checks the node file of x400d (x400d.conf(5)), as an object of the class CONF_NODE. The
 * caller frees it with conf_node_free(). */
int conf_node_load(const char *path, struct conf_object *out, struct conf_errors *errors);
int conf_node_parse(struct slice text, struct conf_object *out, struct conf_errors *errors);
void conf_node_free(struct conf_object *node);
