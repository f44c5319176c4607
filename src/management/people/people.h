/* SPDX-License-Identifier: Apache-2.0 */
/* Queries about the people in the directory, which are its mailboxes, lists and contacts.
 * people_search.c lists and searches them, and person.c describes one person and the objects that
 * refer to that person.
 *
 * These queries are read-only. They use a snapshot of the directory on a reader thread, because any
 * number of objects may refer to one person. Read person.c first. */
#pragma once

#include "conf/directory/index/parties.h"
#include "management/common/common.h"

/* The context for describing people. Set the first three members, zero the rest, and release it
 * with people_free(). */
struct people {
    const struct directory *directory;
    int64_t now_ms;
    size_t most;              /* maximum length of each list in a description */
    struct conf_sender lists; /* list memberships of the most recently described person */
    size_t work;              /* estimated work so far, in microseconds */
};
void people_free(struct people *people);

/* Describes a person (API type Person). Returns NULL if out of memory. */
json_t *person_json(struct people *people, const struct conf_object *person);
/* Returns the person's absence status: "now", "later" or "no". */
const char *person_away(const struct people *people, const struct conf_object *person);
/* Returns the forwarding recipient of a current or planned absence, or else the deputy, or NULL. */
const char *person_deputy(const struct people *people, const struct conf_object *person);
