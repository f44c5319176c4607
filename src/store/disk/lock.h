/* SPDX-License-Identifier: Apache-2.0 */
/* The lock that makes one process the only writer of a store directory: an open file description
 * lock on the file "lock". The kernel releases it when the holder dies, and closing another
 * descriptor of the file does not. On a shared disk it works between nodes if the file system
 * supports that; fencing is the job of the cluster manager. */
#pragma once

#include "store/disk/files.h"

enum { LOCK_TEXT = 256 };

struct lock {
    const struct store_files *files;
    int file; /* < 0: not held */
};

/* The holder, as shown to another node that wants the lock. */
struct lock_owner {
    const char *name; /* may be NULL */
    int64_t now_ms;
};

/* Locks directory and writes owner, process and time into the file, for the other node to read;
 * lock->files is set. X4_EBUSY: text (LOCK_TEXT octets) says who has it; else as files_error(). */
int lock_take(struct lock *lock, const char *directory, const struct lock_owner *owner, char *text);
/* Frees the lock, if it is held. */
void lock_release(struct lock *lock);
/* Does a process hold the lock of a real directory? Only looks, so a start at the same moment gets
 * it. holder (LOCK_TEXT octets) says who has it. */
bool lock_is_held(const char *directory, char *holder);
/* Returns true if the last holder ended without releasing the lock, as in a crash or a power
 * failure. owner (LOCK_TEXT octets) gets its name. */
bool lock_was_abandoned(const char *directory, char *owner);
