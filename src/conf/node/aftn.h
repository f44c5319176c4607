/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of the node file of x400aftn, as x400aftn.conf(5) describes them. */
#pragma once

#include "conf/node/node.h"

extern const struct conf_class conf_aftn_node_keys;

/* Checks the keys of the channel against each other. Returns NULL, or what is wrong. */
const char *conf_aftn_node_check(const struct conf_object *node);
