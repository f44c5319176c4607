/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the security label of a reply or forwarded message. Neither the original's label nor one
 * that the sender specifies may be weakened. There are two steps, because x400-admin decodes
 * received data only in a sandbox. */
#pragma once

#include "base/arena.h"
#include "base/json.h"

/* Adds the label of the entry that a form answers or forwards, if there is one, without decoding
 * it. Returns X4_OK or X4_ENOMEM. */
int ua_inherit_label(json_t *form, const json_t *entry);
/* If the form now has two labels, keeps the stricter one. Returns false if neither label includes
 * all restrictions of the other, or if one cannot be decoded. */
bool ua_choose_label(json_t *form, struct arena *arena);
