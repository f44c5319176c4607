/* SPDX-License-Identifier: Apache-2.0 */
/* The macros and functions with which x400-admin and the gateways describe and read their own
 * settings files (node files). Each key is a row like an attribute of the schema, so it gets the
 * same checks and messages. */
#pragma once

#include "conf/node/node.h"

/* A key with its type, bounds, default (as JSON text) and unit. */
#define KEY(n, t, lo, hi, d, u)                                                                    \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .min = (lo), .max = (hi), .def = (d), .unit = (u)           \
    }
#define PATH(n, d) KEY(n, PATH, 1, 4000, d, "")
/* An IP address with a port, or the path of a Unix socket. */
#define NODE_SOCKET(n, d) KEY(n, IA5, 1, 107, d, "")
#define NEEDED(n, t, hi, text)                                                                     \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .min = 1, .max = (hi), .flags = CONF_REQUIRED,              \
        .doc = (text)                                                                              \
    }
/* A key whose value the caller reads itself. It has a row so that the key is not refused as
 * unknown, and can be suggested for a misspelt one. */
#define NESTED(n)                                                                                  \
    {                                                                                              \
        .name = (n), .type = CONF_TYPE_COUNT                                                       \
    }
#define CLASS(n, keys)                                                                             \
    {                                                                                              \
        .id = CONF_NODE, .name = (n), .attributes = (keys),                                        \
        .count = sizeof(keys) / sizeof((keys)[0])                                                  \
    }

/* Returns the position, for error messages, of a key within the YAML mapping at `spot`. */
struct conf_spot conf_at_key(struct conf_spot spot, const char *key);
/* Checks a mapping against the rows of a class, leaving out its NESTED keys. Errors are added at
 * the spot. The result needs conf_node_free() in any case. */
struct conf_object conf_read_mapping(struct conf_spot spot, const struct conf_class *class_,
                                     json_t *value);
/* Reads "192.0.2.1:102", "[::1]:102" or the path of a Unix socket. False: it is none of them. */
bool conf_parse_listener(const char *text, struct conf_listener *out);
/* Can only this machine connect to the address? That holds for Unix sockets and loopback
 * addresses. */
bool conf_is_local(const char *address);
