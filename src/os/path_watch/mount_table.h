/* SPDX-License-Identifier: Apache-2.0 */
/* Looks up mounts in this process's mount namespace (proc_pid_mountinfo(5)). Without /proc, or
 * before Linux 5.8, no mount is found. */
#pragma once

#include <limits.h>
#include <sys/stat.h>

struct mount_entry {
    bool is_found;
    bool is_slave;        /* a slave mount, whose master still exists in another namespace */
    char point[PATH_MAX]; /* with the kernel's escapes for spaces */
};

/* Finds the mount that contains a file. `file` must come from statx() with STATX_MNT_ID. */
struct mount_entry mount_table_find(const struct statx *file);
