/* SPDX-License-Identifier: Apache-2.0 */
/* Computes with differences, as directory_diff_json() makes them. They contain no secrets. */
#pragma once

#include "conf/directory/directory.h"

/* Adds to objects, those of a document, what takes one change back in the present directory. What
 * has been changed again since stays as it is, and a secret cannot come back: each such thing is
 * appended to left as {object, attribute, why}. X4_OK, X4_ENOMEM, X4_ESYNTAX: it is no change. */
int conf_change_revert(const struct directory *present, const json_t *change, json_t *objects,
                       json_t *left);

/* Adds a later change to a sum, which begins as an empty object and has the net change of each
 * object as a member. It keeps and alters the change. X4_OK, X4_ENOMEM, X4_ESYNTAX; X4_ELIMIT: the
 * sum has the most objects already, and this is another. */
int conf_change_add(json_t *sum, json_t *change, size_t most);
/* Have the changes in this member of a sum cancelled each other? */
bool conf_change_is_void(const json_t *change);
