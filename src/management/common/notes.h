/* SPDX-License-Identifier: Apache-2.0 */
/* Notes of the store whose value is JSON. The rooms keep in them what has no table of its own, such
 * as acknowledgements, revisions and the preferences of accounts. */
#pragma once

#include "management/common/common.h"

/* Adds all notes of a topic to an object, under their keys. On any thread. */
int control_read_notes(struct store *reader, const char *topic, json_t *by_key);
