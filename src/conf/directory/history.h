/* SPDX-License-Identifier: Apache-2.0 */
/* Works with the differences that the history of the configuration stores for each revision, in the
 * form of conf_diff_print(): reverts one, or adds several up to compare two revisions.
 * Differences contain no secrets. */
#pragma once

#include "conf/directory/directory.h"

/* Works out how to revert the change of one object. What must be applied to the present directory
 * is added to `objects`, which is to become the member "objects" of a configuration document.
 * Attributes that have been changed again since stay as they are, and secrets cannot be restored;
 * each such case is appended to `left` as {object, attribute, why}. X4_OK, X4_ENOMEM; X4_ESYNTAX:
 * change is malformed. */
int conf_change_revert(const struct directory *present, const json_t *change, json_t *objects,
                       json_t *left);

/* Adds a later change to a sum. The sum begins as an empty JSON object, and gets a member with the
 * net change of each configuration object. It may keep a reference to the change and alter it.
 * X4_OK, X4_ENOMEM, X4_ESYNTAX; X4_ELIMIT: the change concerns a further object, and the sum
 * already has `most` objects. */
int conf_change_add(json_t *sum, json_t *change, size_t most);
/* Have the changes in this member of a sum cancelled each other? */
bool conf_change_is_void(const json_t *change);

/* Looks for the revision that keeps an earlier one from being reverted: the last change of an
 * object that has not itself been taken back. */
struct conf_obstacle {
    const char *dn;
    const char *attribute; /* "": any */
    int64_t revision;      /* the result so far; 0: none */
    json_t *sum;           /* of the changes that were seen; the caller frees it */
};
/* dn and attribute are where the revert is refused, and are borrowed. left is the list that
 * conf_change_revert() has filled. */
void conf_obstacle_begin(struct conf_obstacle *obstacle, const char *dn, const char *attribute,
                         const json_t *left);
/* Takes a part of a revision's difference. Begin with the newest revision, and go backward. */
void conf_obstacle_consider(struct conf_obstacle *obstacle, int64_t revision,
                            const json_t *changes);
