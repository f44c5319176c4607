/* SPDX-License-Identifier: Apache-2.0 */
/* The class of the kind in test_kind.c. That test has its own build of conf/schema/schema.c, in
 * which this comes first. */
#pragma once

#include "conf/schema/connector_classes.h"

#undef CONF_CONNECTOR_CLASSES
#define CONF_CONNECTOR_CLASSES(X)                                                                  \
    X("memory-connector", "Memories", "Keeps the last message in memory",                          \
      A("full", BOOL, 0, 0, "false", "", LIVE, 0, "Refuse each message"))
