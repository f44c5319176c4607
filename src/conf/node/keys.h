/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the readers of the files of x400-admin and x400gw. */
#pragma once

#include "conf/node/node.h"

#define KEY(n, t, lo, hi, d, u)                                                                    \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .min = (lo), .max = (hi), .def = (d), .unit = (u)           \
    }
#define PATH(n, d) KEY(n, PATH, 1, 4000, d, "")
#define NEEDED(n, t, hi, text)                                                                     \
    {                                                                                              \
        .name = (n), .type = CONF_##t, .min = 1, .max = (hi), .flags = CONF_REQUIRED,              \
        .doc = (text)                                                                              \
    }
/* Has a function of its own; the row lets a misspelt key be recognised. */
#define NESTED(n)                                                                                  \
    {                                                                                              \
        .name = (n), .type = CONF_TYPE_COUNT                                                       \
    }
#define CLASS(n, keys)                                                                             \
    {                                                                                              \
        .id = CONF_NODE, .name = (n), .attributes = (keys),                                        \
        .count = sizeof(keys) / sizeof((keys)[0])                                                  \
    }

struct conf_spot conf_at_key(struct conf_spot spot, const char *key);
/* Less its NESTED keys; for conf_node_free(). */
struct conf_object conf_read_mapping(struct conf_spot spot, const struct conf_class *class_,
                                     json_t *value);
/* "192.0.2.1:102", "[::1]:102" or a path. */
bool conf_parse_listener(const char *text, struct conf_listener *out);
/* A path, or a loopback address? */
bool conf_is_local(const char *address);
