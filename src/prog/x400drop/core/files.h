/* SPDX-License-Identifier: Apache-2.0 */
/* File operations, for any thread. Paths are relative to the top folder. No component of a path may
 * be a symbolic link, because other users can write to these folders. A function that creates or
 * moves a file returns only when the change is on disk. */
#pragma once

#include "base/json_time.h"
#include "os/file/source.h"
#include "prog/x400drop/core/context.h"

#include <sys/stat.h>

/* The folders with our own state. */
#define WORK      ".work"
#define TAKEN     WORK "/taken"     /* files taken from "out", until their outcome is known */
#define DUE       WORK "/due"       /* records of submissions that need further processing */
#define FOLLOWED  WORK "/followed"  /* all other submission records */
#define SUBMITTED WORK "/submitted" /* maps the hash of an MTS identifier to a record's id */
#define UNPACKING WORK "/unpacking" /* the files of one message, until all are written */
#define ARRIVED   WORK "/arrived"   /* unpacked messages that are still in the mailbox */
#define SEEN      WORK "/seen"      /* an empty file for the fingerprint of each arrival */
#define REPEATS   WORK "/repeats"   /* created on demand; see records/attempts.h */
#define ACCEPTED  WORK "/accepted"  /* a marker file; see outgoing/outgoing.c */

/* Files that more than one module reads. */
#define HEALTH       ".health"
#define IDENTITY     WORK "/identity"
#define FETCH_CLAIMS WORK "/previously-fetched" /* see incoming/previously_fetched.h */

/* These folders of a partner are created when they are first needed. */
#define PREVIOUSLY_FETCHED "previously-fetched"
#define SENT               "sent"
#define RECEIVED           "received"

/* A notice is a file in "failed" that describes a failure. It is never sent, even if a user moves
 * the whole folder to "out". */
#define NOTICE      ".notice"
#define JSON_NOTICE NOTICE ".json"

static inline bool name_is_notice(const char *name)
{
    return name_ends_in(name, NOTICE) || name_ends_in(name, JSON_NOTICE);
}

enum { JSON_MAX = 16 * MIB };

/* Returns a descriptor, or an error. */
int file_open(struct context *context, struct path path, int flags);
int file_stat(struct context *context, struct path path, struct stat *out);
/* Returns false after any error, and keeps the context's failure. */
bool file_exists(struct context *context, struct path path);
/* Returns a text that changes when the file is written to, but not when it is moved. */
struct path file_version(const struct stat *about);
/* Returns a text that stays the same when the file is moved, but differs for a copy. It includes
 * the creation time, because a copy can get the inode number of a deleted file. The text is empty
 * after an error. */
struct path file_identity(struct context *context, struct path path);
/* Returns when the file was last written to or moved. */
int64_t file_changed_ms(const struct stat *about);
int file_hash(const struct ipm_source *file, uint64_t *hash);
struct path file_hash_text(uint64_t hash);
int file_append(struct context *context, int fd, struct slice octets);
/* These create or replace a file atomically. */
int file_save(struct context *context, struct path path, const struct ipm_source *octets);
int file_save_json(struct context *context, struct path path, const json_t *value);
/* These do less. With SAVE_CACHED, a power failure may undo the change or leave an empty file.
 * SAVE_DATA is not atomic and does not flush the folder, so it is only for UNPACKING. */
enum save { SAVE_CACHED, SAVE_DATA, SAVE_DURABLE };
int file_save_as(struct context *context, struct path path, const struct ipm_source *octets,
                 enum save how);
int file_save_json_as(struct context *context, struct path path, const json_t *value,
                      enum save how);
/* Adds a new file to a user's folder. This does not use WORK, so a command can call it while the
 * service is running. The modification time is exact to the millisecond. */
int file_add(struct context *context, struct path path, const struct ipm_source *octets);
int file_load_json(struct context *context, struct path path, json_t **out);
int file_move(struct context *context, struct path from, struct path to);
/* Which of the two folders file_rename() flushes. file_move() flushes both. */
enum flush { FLUSH_NONE, FLUSH_TARGET, FLUSH_BOTH };
int file_rename(struct context *context, struct path from, struct path to, enum flush flush);
/* Returns X4_EEXIST if the name is in use. We use this instead of RENAME_NOREPLACE, which NFS
 * lacks. */
int file_check_absent(struct context *context, struct path path);
/* Never replaces the target. It is not an error if the source has been moved already. */
int file_move_new(struct context *context, struct path from, struct path to);
/* The file need not exist. The removal is not flushed, so a power failure may undo it. */
int file_remove(struct context *context, struct path path);

/* It is not an error if the folder exists already. */
int folder_make(struct context *context, struct path path, mode_t mode);
/* It is not an error if the folder does not exist. */
int folder_remove_empty(struct context *context, struct path path);

/* These turn errno into a failure, "cannot ACTION PATH: REASON", and return its error value. The
 * second is for a directory that is named in the configuration. */
int file_fail(struct context *context, const char *action, struct path path);
int file_fail_outside(struct context *context, const char *action, const char *directory);
