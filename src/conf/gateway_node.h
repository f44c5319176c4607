/* SPDX-License-Identifier: Apache-2.0 */
/* The node file of x400gw: x400gw.conf(5). */
#pragma once

#include "conf/document.h"
#include "conf/listener.h"

struct conf_gateway_node {
    struct conf_object keys;
    struct conf_listener lmtp, smtp, p1, mta;
};

/* errors tells what is wrong. out->keys is for conf_node_free() either way. */
int conf_gateway_node_load(const char *path, struct conf_gateway_node *out,
                           struct conf_errors *errors);
