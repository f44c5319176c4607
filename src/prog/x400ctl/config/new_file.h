/* SPDX-License-Identifier: Apache-2.0 */
/* What the commands share that write a daemon's first files: "init" and "add gateway". */
#pragma once

#include "cli/output/output.h"

#include <limits.h>
#include <sys/types.h>

#define SYSTEM_DIRECTORY X400D_SYSCONFDIR "/x400d"
#define NO_GROUP         ((gid_t)-1)

enum { PLACE_PATH_SIZE = PATH_MAX + 32 }; /* of a file in a place */

/* Where such files go: into the system's directory, or with --directory into one of the user's. */
struct place {
    char directory[PATH_MAX];
    gid_t group; /* of the daemon, which may read them; NO_GROUP in a directory of the user's */
};

static inline bool place_is_private(const struct place *place)
{
    return place->group == NO_GROUP;
}

/* directory is that of the option, or NULL. user is the daemon's, and also the name of its group.
 * Nothing is made yet. Returns the exit status. */
int place_find(struct place *place, const char *directory, const char *user);
/* Writes a comment and a YAML text to a file that must not exist yet, and makes the place's
 * directory if need be. The text has passwords, so others may not read it. False after a message.
 */
bool place_write(const struct place *place, const char *path, const char *head, const char *text);

/* Returns the tree as YAML, which the caller frees, and takes the reference. NULL stays NULL. */
char *yaml_of_new(json_t *tree);
/* A random password for binds; NULL if the system has no random numbers. */
json_t *new_password(void);
