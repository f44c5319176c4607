/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a backup into a store, for x400d --restore. The files are unpacked into a subdirectory,
 * where they are checked against their checksums and can be examined, and become the store only
 * when the caller calls store_restore_take(). So neither a rejected backup nor a crash leaves half
 * a store. Functions return an enum x4_error, and explain it in the member `text`. */
#pragma once

#include "store/backup/sha256sums.h"
#include "store/disk/lock.h"

#include <limits.h>
#include <stdio.h>

struct store_restore {
    const char *directory;
    char unpacked[PATH_MAX]; /* a subdirectory of `directory`; "": none */
    struct lock lock;
    int64_t made_s;          /* when the backup was made */
    struct backup_sums sums; /* of what is unpacked */
    bool has_sums;           /* its tar headers say that checksums follow */
    bool is_altered;         /* the backup is complete, but a file fails its checksum */
    char text[PATH_MAX + LOCK_TEXT];
};

/* Locks the directory, which is made if need be. X4_EEXIST: it has a store; X4_EBUSY: in use. */
int store_restore_begin(struct store_restore *r, const char *directory, const char *owner);
/* X4_ESYNTAX: the input is no backup, or nothing of use is left of it. X4_EDAMAGED: the backup has
 * its database, but lacks something else or has been altered; the files that it has are
 * unpacked. */
int store_restore_unpack(struct store_restore *r, FILE *backup);
/* Makes what is unpacked the store, durably. */
int store_restore_take(struct store_restore *r);
/* Removes the unpacked files unless they have become the store, and unlocks the directory. Call it
 * also after store_restore_begin() has failed. */
void store_restore_end(struct store_restore *r);
