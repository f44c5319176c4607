/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the mapping (mixer/) to the gateway: it says how the mapping's settings are derived from
 * the directory, and in which tables of the state the mapping keeps its memory. */
#pragma once

#include "gateway/settings/settings.h"
#include "gateway/state/state.h"
#include "mixer/mixer.h"

/* In settings of this type, derived is a struct mixer_settings, and name is the gateway's
 * domain. */
extern const struct settings_type mapping_settings;

extern const struct state_table mapping_tables[MIXER_TABLES];
/* Earlier settings by their version, for mail that is repeated (to_x400/attempt.h). */
extern const struct state_table versions_table;

struct mixer_memory mapping_memory(struct state *s);
