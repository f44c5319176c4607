/* SPDX-License-Identifier: Apache-2.0 */
/* Reads notes, the small JSON values that the store keeps under a topic and a key. management/ uses
 * them for state that has no table of its own, such as acknowledgements, the history of the
 * configuration and the preferences of accounts. */
#pragma once

#include "management/common/common.h"

/* Adds all notes of a topic to a JSON object, under their keys. It may run on any thread. */
int control_read_notes(struct store *reader, const char *topic, json_t *by_key);
