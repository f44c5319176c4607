/* SPDX-License-Identifier: Apache-2.0 */
/* Unpacks a backup, checks its members against their checksums, and moves them into the store's
 * directory (restore.h). It also has the backup's write-ahead log checked, and repaired if its
 * damage is harmless. */
#include "store/backup/restore.h"

#include "base/error.h"
#include "base/limits.h"
#include "base/tar.h"
#include "os/clock/clock.h"
#include "store/sqlite/wal_audit.h"

#include <errno.h>
#include <unistd.h>

/* The files in a backup, in their order there, and then the files that appear when they are opened
 * as a store. */
enum { DATABASE, LOG, CONTENTS, MEMBERS, LOG_INDEX = MEMBERS, LOCK, LOG_COPY, NAMES };
static const char *const names[NAMES] = {
    "store.db", "store.db-wal", "contents", "store.db-shm", "lock", ("store.db" LOG_AUDIT_COPY)};

#define GZIP_MAGIC "\x1f\x8b"

enum { PATH_ROOM = PATH_MAX + 32 };

static const struct store_files *const files = &files_system;

static const char *path_of(const char *directory, int name, char path[PATH_ROOM])
{
    snprintf(path, PATH_ROOM, "%s/%s", directory, names[name]);
    return path;
}

static int told(struct store_restore *r, int rc, const char *path)
{
    return rc < 0 ? files_error(rc, path, r->text, sizeof(r->text)) : X4_OK;
}

static void remove_unpacked(const struct store_restore *r)
{
    char path[PATH_ROOM];

    for (int i = 0; i < NAMES; i++)
        unlink(path_of(r->unpacked, i, path));
    rmdir(r->unpacked);
}

int store_restore_begin(struct store_restore *r, const char *directory, const char *owner)
{
    const struct lock_owner us = {.name = owner, .now_ms = clock_wall_ms()};
    char path[PATH_ROOM];
    int rc = files->make_directory(NULL, directory);

    *r = (struct store_restore){.directory = directory, .lock = {.files = files, .file = -1}};
    rc = rc == -EEXIST ? X4_OK : told(r, rc, directory);
    if (!rc)
        rc = lock_take(&r->lock, directory, &us, r->text);
    if (rc)
        return rc;
    if (files->exists(NULL, path_of(directory, DATABASE, path)) == 0) {
        snprintf(r->text, sizeof(r->text), "%s already contains a store; move it elsewhere first",
                 directory);
        return X4_EEXIST;
    }
    snprintf(r->unpacked, sizeof(r->unpacked), "%s/restoring", directory);
    remove_unpacked(r); /* left by a run that was killed */
    return told(r, files->make_directory(NULL, r->unpacked), r->unpacked);
}

void store_restore_end(struct store_restore *r)
{
    if (*r->unpacked)
        remove_unpacked(r);
    backup_sums_free(&r->sums);
    lock_release(&r->lock);
}

/* ---- unpacking ------------------------------------------------------------------------------- */

/* Reads a number of a tar header. It is in octal digits, or in binary if the field's first bit is
 * set. -1: it is too large. */
static int64_t number_of(const char *field, size_t len)
{
    const bool binary = field[0] & 0x80;
    int64_t n = 0;

    for (size_t i = binary; i < len && (binary || (field[i] >= '0' && field[i] <= '7')); i++) {
        if (n > INT64_MAX >> 9)
            return -1;
        n = binary ? n << 8 | (uint8_t)field[i] : n << 3 | (field[i] - '0');
    }
    return n;
}

static int lacks(struct store_restore *r, FILE *backup, const char *what)
{
    if (ferror(backup))
        return told(r, -errno, "cannot read the backup");
    snprintf(r->text, sizeof(r->text), "the backup is truncated in %s", what);
    return X4_EDAMAGED;
}

static int read_header(struct store_restore *r, FILE *backup, const char *name, int64_t *size)
{
    struct tar_header h;

    if (fread(&h, sizeof(h), 1, backup) != 1)
        return lacks(r, backup, "a file header");
    if (memcmp(h.name, GZIP_MAGIC, strlen(GZIP_MAGIC)) == 0) {
        snprintf(r->text, sizeof(r->text),
                 "the backup is compressed: decompress it with gunzip, or use x400-backup restore");
        return X4_EDAMAGED;
    }
    *size = number_of(h.size, sizeof(h.size));
    if (*size >= 0 && number_of(h.sum, sizeof(h.sum)) == tar_sum(&h) &&
        strncmp(h.name, name, sizeof(h.name)) == 0) {
        r->made_s = number_of(h.time, sizeof(h.time));
        r->has_sums |= memcmp(h.mark, TAR_MARK, sizeof(TAR_MARK)) == 0;
        return X4_OK;
    }
    snprintf(r->text, sizeof(r->text),
             "the backup is damaged or was not created by x400ctl backup: %s is not at the "
             "expected position; for an archive of x400-backup, use x400-backup verify or restore",
             name);
    return X4_EDAMAGED;
}

/* Leaves a hole for each page of zeros. A backup that was not compacted has zeros for the holes of
 * the store, and might otherwise not fit on the disk that it came from. */
static int write_sparsely(int file, struct slice octets, int64_t at)
{
    static const uint8_t zeros[4096];
    int rc = 0;

    while (octets.len > 0 && rc >= 0) {
        size_t len = 0;

        while (len < octets.len &&
               !slice_starts_with(slice_from(octets, len), slice_make(zeros, sizeof(zeros))))
            len = octets.len - len < sizeof(zeros) ? octets.len : len + sizeof(zeros);
        if (len > 0)
            rc = files->write(NULL, file, slice_sub(octets, 0, len), at);
        else
            len = sizeof(zeros);
        octets = slice_from(octets, len);
        at += (int64_t)len;
    }
    return rc;
}

/* Copies one member into its file, and skips the zeros that fill its last block. */
static int copy_member(struct store_restore *r, FILE *backup, int member, int64_t size)
{
    uint8_t octets[LIMIT_CHUNK];
    char path[PATH_ROOM];
    const int file = files->open(NULL, path_of(r->unpacked, member, path), true);
    bool whole = true;
    int64_t end = 0;
    int rc = file;

    for (int64_t at = 0; rc >= 0 && whole && at < size; at += LIMIT_CHUNK) {
        const size_t len = size - at < LIMIT_CHUNK ? (size_t)(size - at) : LIMIT_CHUNK;
        const size_t padded = (len + TAR_BLOCK - 1) / TAR_BLOCK * TAR_BLOCK;
        const size_t got = fread(octets, 1, padded, backup);
        const struct slice part = slice_make(octets, got < len ? got : len);

        whole = got == padded;
        end = at + (int64_t)part.len;
        rc = write_sparsely(file, part, at);
        if (whole && !backup_sums_add(&r->sums, member, slice_make(octets, len)))
            rc = -ENOMEM;
    }
    if (rc >= 0) /* The file may end with a hole. */
        rc = files->truncate(NULL, file, end);
    if (rc >= 0)
        rc = files->sync(NULL, file);
    if (file >= 0)
        files->close(NULL, file);
    return rc < 0 || whole ? told(r, rc, path) : lacks(r, backup, names[member]);
}

static int read_sums(struct store_restore *r, FILE *backup, bool altered[MEMBERS])
{
    char stated[TAR_BLOCK], line[BACKUP_SUM_LINE];
    int64_t size;
    size_t at = 0;
    const int rc = read_header(r, backup, BACKUP_SUMS_NAME, &size);

    if (rc)
        return rc;
    if (fread(stated, sizeof(stated), 1, backup) != 1)
        return lacks(r, backup, BACKUP_SUMS_NAME);
    for (int i = 0; i < MEMBERS; i++) {
        if (!backup_sums_line(&r->sums, i, names[i], line))
            return told(r, -ENOMEM, BACKUP_SUMS_NAME);
        altered[i] = memcmp(stated + at, line, strlen(line)) != 0;
        at += strlen(line);
    }
    return X4_OK;
}

static int check_sums(struct store_restore *r, const bool altered[MEMBERS])
{
    for (int i = 0; i < MEMBERS; i++) {
        if (!altered[i])
            continue;
        snprintf(r->text, sizeof(r->text), "the backup is damaged: checksum mismatch in %s",
                 names[i]);
        r->is_altered = true;
        return X4_EDAMAGED;
    }
    return X4_OK;
}

/* Each frame of SQLite's write-ahead log has a checksum of its own. If these show that damage to
 * the log is harmless, the log is repaired and no longer counts as altered. */
static int check_log(struct store_restore *r, bool *altered)
{
    char path[PATH_ROOM];
    struct log_audit audit = {
        .files = files, .database = path_of(r->unpacked, DATABASE, path), .is_of_backup = true};
    const int rc = told(r, log_audit_settle(&audit), r->unpacked);

    *altered = *altered && !audit.damaged;
    if (rc || !audit.lost)
        return rc;
    snprintf(r->text, sizeof(r->text), "%s in the backup is damaged: the latest changes are lost",
             names[LOG]);
    return X4_EDAMAGED;
}

int store_restore_unpack(struct store_restore *r, FILE *backup)
{
    bool altered[MEMBERS] = {false};
    uint8_t end[TAR_END];
    int rc;

    for (int i = 0; i < MEMBERS; i++) {
        int64_t size = 0;

        rc = read_header(r, backup, names[i], &size);
        if (!rc)
            rc = copy_member(r, backup, i, size);
        if (rc)
            return rc == X4_EDAMAGED && i == DATABASE ? X4_ESYNTAX : rc;
    }
    rc = r->has_sums ? read_sums(r, backup, altered) : X4_OK;
    if (rc)
        return rc;
    if (fread(end, sizeof(end), 1, backup) != 1)
        return lacks(r, backup, "its last blocks");
    rc = check_log(r, &altered[LOG]);
    return rc ? rc : check_sums(r, altered);
}

/* ---- taking ---------------------------------------------------------------------------------- */

/* Moves an unpacked file into the store's directory. An old file of that name is removed even if
 * there is no new one, because the write-ahead log of another database would destroy the restored
 * one. */
static int move(struct store_restore *r, int name)
{
    char from[PATH_ROOM], to[PATH_ROOM];

    if (unlink(path_of(r->directory, name, to)) != 0 && errno != ENOENT)
        return told(r, -errno, to);
    if (rename(path_of(r->unpacked, name, from), to) != 0 && errno != ENOENT)
        return told(r, -errno, to);
    return told(r, files->sync_directory(NULL, r->directory), r->directory);
}

/* The database file is moved last, because its presence makes the directory a store. */
int store_restore_take(struct store_restore *r)
{
    char parent[PATH_ROOM];
    int rc = X4_OK;

    for (int name = LOG_INDEX; name >= DATABASE && !rc; name--)
        rc = move(r, name);
    snprintf(parent, sizeof(parent), "%s/..", r->directory);
    if (!rc) /* needed for a new directory; we may have no access to the parent of an old one */
        (void)files->sync_directory(NULL, parent);
    return rc;
}
