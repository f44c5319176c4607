/* SPDX-License-Identifier: Apache-2.0 */
/* Finds objects of the directory by what people type: a short name in place of a DN, or words to
 * search for. */
#pragma once

#include "conf/directory/directory.h"

/* How well a short name fits a DN, from worst to best. A name means the objects that fit it
 * best. */
enum conf_fit {
    CONF_FIT_NONE,
    CONF_FIT_LOOSE, /* "to-paris" for "to Paris" */
    CONF_FIT_TAIL,  /* "cn=Connections/cn=to Paris" */
    CONF_FIT_LEAF,  /* "to paris" */
};
enum conf_fit conf_name_fit(const char *dn, const char *name);
/* Are they the same but for case, and for hyphens or underscores in place of blanks? */
bool conf_is_loose_name(struct slice name, struct slice typed);

/* Is each of the words part of the object's name or of one of its texts? Case is ignored (ASCII);
 * secrets and the names of other objects are not searched. */
bool conf_object_has_words(const struct conf_object *object, const char *words);
