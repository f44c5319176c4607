/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether a service can see a path from its node configuration file under systemd. */
#pragma once

#include <string.h>

static inline bool conf_path_is_below(const char *path, const char *directory)
{
    const size_t len = strlen(directory);

    return strncmp(path, directory, len) == 0 && (!path[len] || path[len] == '/');
}

/* `directories` ends with NULL. */
static inline bool conf_path_is_below_any(const char *path, const char *const *directories)
{
    for (; *directories; directories++) {
        if (conf_path_is_below(path, *directories))
            return true;
    }
    return false;
}

/* The units hide these directories with ProtectHome and PrivateTmp. */
static inline bool conf_path_is_hidden(const char *path)
{
    static const char *const hidden[] = {"/home", "/root", "/run/user", "/tmp", "/var/tmp", NULL};

    return conf_path_is_below_any(path, hidden);
}
