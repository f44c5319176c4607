/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of x400swim's configuration file; see x400swim.conf(5). */
#pragma once

#include "conf/node/node.h"

extern const struct conf_class conf_swim_node_keys;

enum { CONF_BROKERS_MAX = 8 };

/* One item of the key "broker". */
struct conf_broker_url {
    bool has_tls;
    char host[256]; /* a name, or an IP address without brackets */
    int port;
};

/* Parses amqps://HOST[:PORT] or amqp://HOST[:PORT]. Returns false if the text is invalid. */
bool conf_swim_parse_broker(const char *text, struct conf_broker_url *out);
/* Checks that the broker settings are valid and consistent. Returns an error message, or NULL if
 * they are. */
const char *conf_swim_node_check(const struct conf_object *node);
