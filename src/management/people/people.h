/* SPDX-License-Identifier: Apache-2.0 */
/* The people of the directory, which are its mailboxes, lists and contacts, as operators ask about
 * them: who there is (people_search.c), and what one of them is and has to do with others
 * (person.c).
 *
 * Nothing here changes anything. All is read from a snapshot of the directory on a reading thread,
 * because one person may be named by any number of objects. Read person.c first. */
#pragma once

#include "conf/directory/index/parties.h"
#include "management/common/common.h"

/* What is needed to describe people. Begin with zeros in the rest, and end with people_free(). */
struct people {
    const struct directory *directory;
    int64_t now_ms;
    size_t most;              /* items in each list of a description */
    struct conf_sender lists; /* of the person who was asked about last */
    size_t work;              /* grows by about one for each microsecond */
};
void people_free(struct people *people);

/* Returns a Person of the API, or NULL if memory is short. */
json_t *person_json(struct people *people, const struct conf_object *person);
/* "now", "later", or "no". */
const char *person_away(const struct people *people, const struct conf_object *person);
