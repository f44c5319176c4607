/* SPDX-License-Identifier: Apache-2.0 */
/* Verifies that a successful fsync() really made the data durable. If ext4 aborts its journal
 * during an fsync(), for example after a disk error, the call may succeed although the data will be
 * missing at the next mount. Only later calls fail, and by then we would have acknowledged the
 * mail. */
#pragma once

#include <errno.h>
#include <linux/magic.h>
#include <sys/vfs.h>
#include <sys/xattr.h>

/* Call after fsync(), with a writable file or directory on the same mount. Returns false and sets
 * errno if the journal has been aborted. The check removes a nonexistent extended attribute, which
 * needs the journal but writes nothing. Other file systems are skipped, because some would update
 * the file's timestamps. */
static inline bool flush_has_held(int fd)
{
    struct statfs system;

    if (fstatfs(fd, &system) != 0 || system.f_type != EXT4_SUPER_MAGIC)
        return true;
    if (fremovexattr(fd, "user.x400d.absent") == 0)
        return true;
    return errno != EROFS && errno != EIO;
}
