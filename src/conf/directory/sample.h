/* SPDX-License-Identifier: Apache-2.0 */
/* Picks objects from all parts of a directory, without visiting each one. */
#pragma once

#include "conf/directory/directory.h"

/* Fills out[] with all objects of the class or, if there are more than `most`, with that many at
 * even intervals. Returns the number of objects in the class. */
size_t directory_sample(const struct directory *directory, enum conf_class_id id,
                        const struct conf_object **out, size_t most);
