/* SPDX-License-Identifier: Apache-2.0 */
/* Macros and functions that x400-admin and the gateways use to define and read their configuration
 * files. Each key is defined like a schema attribute, so it gets the same validation and error
 * messages. */
#pragma once

#include "conf/node/node.h"

/* A key with its type, bounds, default (as JSON text) and unit. */
#define KEY(n, t, lo, hi, d, u)                                                                    \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .min = (lo), .max = (hi), .def = (d), .unit = (u)           \
    }
#define PATH(n, d) KEY(n, PATH, 1, 4000, d, "")
/* An addition to enum conf_flag: the text is a socket path, HOST:PORT or the URL of a server. The
 * program checks the details itself. */
enum { CONF_ENDPOINT = 1 << 16 };
enum { CONF_PORT_OPTIONAL = 1 << 17 }; /* The endpoint may also be a host alone. */
#define ENDPOINT(n, t, lo, hi, d)                                                                  \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .min = (lo), .max = (hi), .def = (d), .unit = "",           \
        .flags = CONF_ENDPOINT                                                                     \
    }
#define NEEDED_ENDPOINT(n, t, hi, text)                                                            \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .min = 1, .max = (hi),                                      \
        .flags = CONF_REQUIRED | CONF_ENDPOINT, .doc = (text)                                      \
    }
/* An IP address with a port, or the path of a Unix socket. */
#define NODE_SOCKET(n, d) ENDPOINT(n, IA5, 1, 107, d)
#define NEEDED(n, t, hi, text)                                                                     \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .min = 1, .max = (hi), .flags = CONF_REQUIRED,              \
        .doc = (text)                                                                              \
    }
/* A key whose value the caller parses itself. It is listed so that it is not rejected as unknown,
 * and can be suggested when it is misspelt. */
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
/* Validates a YAML mapping against the keys of a class, skipping NESTED keys. Errors are added at
 * `spot`. Free the result with conf_node_free(), even after an error. */
struct conf_object conf_read_mapping(struct conf_spot spot, const struct conf_class *class_,
                                     json_t *value);
/* Parses "192.0.2.1:102", "[::1]:102" or a Unix socket path. Returns false if the text is
 * invalid. */
bool conf_parse_listener(const char *text, struct conf_listener *out);
/* Returns true for Unix sockets and loopback addresses, which other hosts cannot reach. */
bool conf_is_local(const char *address);
