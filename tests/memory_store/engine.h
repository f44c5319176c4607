/* SPDX-License-Identifier: Apache-2.0 */
/* A storage engine in memory: quick for tests of the MTA, and the model that the engine on disk is
 * compared with. */
#pragma once

#include "store/store.h"

extern const struct engine_ops engine_memory;
