/* SPDX-License-Identifier: Apache-2.0 */
/* Compacts an SQLite store (compact.h): VACUUM does that for the database, and packing.h for the
 * file of contents. */
#include "store/backup/compact.h"

#include "base/units.h"
#include "store/sqlite/btrfs.h"
#include "store/sqlite/sqlite.h"
#include "store/sqlite/vacuum.h"
#include "store/state.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { STEPS_BETWEEN_POLLS = 1000 }; /* SQLite VM instructions between cancellation checks */

static int count_octets_in_use(struct conn *database, int64_t *octets)
{
    int64_t page_size = 0, pages = 0, free_pages = 0;
    int error = query_number(query_begin(database, SQL_PAGE_SIZE, NULL), &page_size);

    if (!error)
        error = query_number(query_begin(database, SQL_PAGE_COUNT, NULL), &pages);
    if (!error)
        error = query_number(query_begin(database, SQL_FREE_PAGES, NULL), &free_pages);
    *octets = (pages - free_pages) * page_size;
    return error;
}

static int check_space(struct conn *database, const char *path, int64_t needed)
{
    struct statvfs disk;

    if (statvfs(path, &disk) != 0 || (int64_t)(disk.f_bavail * disk.f_frsize) >= needed)
        return X4_OK;
    snprintf(database->text, sizeof(database->text),
             "compacting the database needs %lld MiB of free space on its disk",
             (long long)needed / MIB + 1);
    return X4_EFULL;
}

static int close_and_explain(struct conn *database, int error, char *text)
{
    if (error)
        snprintf(text, ENGINE_TEXT, "%s", database->text);
    conn_close(database);
    return error;
}

/* ---- into a copy ----------------------------------------------------------------------------- */

static int check_structure(const struct compact_copy *copy, struct store *reader, char *text)
{
    sqlite3 *db = sqlite_of(reader->engine)->reader.db;
    int error;

    sqlite3_db_release_memory(db); /* Cached pages would hide damage on the disk. */
    sqlite3_progress_handler(db, STEPS_BETWEEN_POLLS, copy->is_cancelled, copy->ctx);
    error = store_check(reader, text, ENGINE_TEXT);
    sqlite3_progress_handler(db, 0, NULL, NULL);
    return error == X4_EIO ? X4_EDAMAGED : error;
}

/* The file is unlinked at once, so that a crash leaves no copy of the mail behind. */
static int create_file(struct compact_copy *copy, const struct engine_sqlite *engine, char *text)
{
    char path[PATH_MAX];

    snprintf(path, sizeof(path), "%s-copy", engine->path);
    copy->fd = open(path, O_RDWR | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (copy->fd < 0 || unlink(path))
        return files_error(-errno, path, text, ENGINE_TEXT);
    return X4_OK;
}

static int copy_database(struct compact_copy *copy, const struct engine_sqlite *engine, char *text)
{
    struct conn original;
    int64_t in_use = 0;
    int error = conn_open(&original, engine->path, engine->vfs,
                          SQLITE_OPEN_READONLY | SQLITE_OPEN_URI, "PRAGMA mmap_size = 0");

    if (!error)
        error = count_octets_in_use(&original, &in_use);
    if (!error)
        error = check_space(&original, engine->path, in_use + copy->keep_free);
    if (!error) {
        sqlite3_progress_handler(original.db, STEPS_BETWEEN_POLLS, copy->is_cancelled, copy->ctx);
        if (vacuum_into(original.db, copy->fd))
            error = conn_error(&original);
    }
    return close_and_explain(&original, error, text);
}

static int renumber_copy(struct compact_copy *copy, const struct engine_sqlite *engine, char *text)
{
    struct conn database = {.db = NULL};
    int error = vacuum_open_copy(copy->fd, &database.db) ? conn_error(&database) : X4_OK;

    if (!error)
        error = packing_plan(&copy->packing, &database, contents_size(&engine->contents));
    if (!error)
        error = packing_renumber(&copy->packing, &database);
    return close_and_explain(&database, error, text);
}

int compact_copy_make(struct compact_copy *copy, struct store *reader, char *text)
{
    const struct engine_sqlite *engine = sqlite_of(reader->engine);
    int error = check_structure(copy, reader, text);

    if (!error)
        error = create_file(copy, engine, text);
    if (!error)
        error = copy_database(copy, engine, text);
    if (!error)
        error = renumber_copy(copy, engine, text);
    if (error)
        compact_copy_free(copy);
    return error;
}

void compact_copy_free(struct compact_copy *copy)
{
    if (copy->fd >= 0)
        close(copy->fd);
    copy->fd = -1;
    free(copy->packing.blocks);
    copy->packing.blocks = NULL;
}

/* ---- in place -------------------------------------------------------------------------------- */

/* Returns 0 or -errno. */
static int fill_gaps(const struct packing *packing, int file)
{
    for (uint32_t number = packing->used; number < packing->total; number++) {
        const struct packed_block *block = &packing->blocks[number];
        uint8_t octets[LIMIT_CHUNK];
        int rc;

        if (block->len == 0)
            continue;
        memset(octets, 0, sizeof(octets));
        if (files_system.read(NULL, file, octets, block->len, (int64_t)number * LIMIT_CHUNK) !=
            block->len)
            return -EIO;
        rc = files_system.write(NULL, file, slice_make(octets, sizeof(octets)),
                                (int64_t)block->counterpart * LIMIT_CHUNK);
        if (rc < 0)
            return rc;
    }
    return files_system.sync(NULL, file);
}

static int explain_file_error(const struct contents *contents, int rc)
{
    return rc < 0 ? files_error(rc, contents->path, contents->text, CONTENTS_TEXT) : X4_OK;
}

/* The moved blocks are durable before the database refers to them, and the old ones are cut off
 * only after that commit. */
static int pack_contents(struct conn *database, const char *directory)
{
    struct packing packing = {.blocks = NULL};
    struct contents contents;
    int error = contents_open(&contents, &files_system, directory, true, database->text);

    if (!error)
        error = packing_plan(&packing, database, contents_size(&contents));
    if (!error)
        error = explain_file_error(&contents, fill_gaps(&packing, contents.file));
    if (!error)
        error = packing_renumber(&packing, database);
    /* A checkpoint comes first, so that no damage to the log can bring the old numbers back. */
    if (!error &&
        sqlite3_wal_checkpoint_v2(database->db, NULL, SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL))
        error = conn_error(database);
    if (!error)
        error = explain_file_error(
            &contents, files_system.truncate(NULL, contents.file, packing_size(&packing)));
    free(packing.blocks);
    contents_close(&contents);
    return error;
}

/* VACUUM writes the pages in use to the log, and then to the start of the database, where they fill
 * its holes. If the disk had space for the log only, the store could never empty that log. */
static int check_space_in_place(struct conn *database, const char *path)
{
    struct stat about;
    int64_t in_use, holes;
    const int error = count_octets_in_use(database, &in_use);

    if (error)
        return error;
    if (stat(path, &about) != 0)
        return files_error(-errno, path, database->text, sizeof(database->text));
    holes = about.st_size - about.st_blocks * S_BLKSIZE;
    if (holes < 0)
        holes = 0;
    return check_space(database, path, in_use + (holes < in_use ? holes : in_use));
}

/* Compact the contents file first, because that may release some space. The initial checkpoint
 * makes past deletions durable before their blocks are overwritten. */
int compact_in_place(const char *directory, char *text)
{
    char path[PATH_MAX];
    struct conn database;
    int error;

    snprintf(path, sizeof(path), "%s/store.db", directory);
    btrfs_protect_index(path);
    error = conn_open(&database, path, NULL, SQLITE_OPEN_READWRITE,
                      "PRAGMA synchronous = FULL; PRAGMA wal_checkpoint(TRUNCATE)");
    if (!error)
        error = pack_contents(&database, directory);
    if (!error)
        error = check_space_in_place(&database, path);
    if (!error && vacuum_in_place(database.db))
        error = conn_error(&database);
    return close_and_explain(&database, error, text);
}
