/* SPDX-License-Identifier: Apache-2.0 */
/* Creates, moves and removes files in ways that survive a crash. */
#include "prog/x400drop/core/files.h"

#include "base/hash.h"
#include "base/json.h"
#include "ipm/source/filter.h"
#include "os/clock/clock.h"
#include "os/file/durable.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

int file_fail(struct context *context, const char *action, struct path path)
{
    const int cause = errno;

    context->failure = failure_at(path_of("cannot %s", action).text, path, strerror(cause));
    if (cause == ENOSPC || cause == EDQUOT || cause == EFBIG || cause == EROFS)
        context->failure.common_cause = FAULT_FOLDERS_FULL;
    /* A symbolic link in place of a folder causes ENOTDIR, which must not be mistaken for a missing
     * file. */
    if (cause == ENOENT)
        return X4_ENOTFOUND;
    return cause == EACCES ? X4_EDENIED : X4_EIO;
}

int file_fail_outside(struct context *context, const char *action, const char *directory)
{
    return file_fail(context, path_of("%s %s", action, directory).text, (struct path){""});
}

static int fail_to_write(struct context *context)
{
    return file_fail_outside(context, "write to", conf_str(context->settings, "folders"));
}

static const char *base_name(const struct path *path)
{
    const char *slash = strrchr(path->text, '/');

    return slash ? slash + 1 : path->text;
}

/* Opens the folder that contains the last component of the path, without following symbolic links.
 * Returns a descriptor or an error. */
static int open_parent(struct context *context, struct path path)
{
    int folder = strchr(path.text, '/') ? context->root : dup(context->root);

    if (folder < 0)
        return file_fail(context, "open", path);
    for (char *step = path.text; folder >= 0;) {
        char *end = strchr(step, '/');
        const int parent = folder;

        if (!end)
            break;
        *end = '\0';
        folder = openat(parent, step, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (folder < 0)
            folder = file_fail(context, "open", path);
        *end = '/';
        if (parent != context->root)
            close(parent);
        step = end + 1;
    }
    return folder;
}

/* Closes the folder. Returns the result of a system call that was made in it, or an error if that
 * result is negative. */
static int close_with_result(struct context *context, int folder, int result, const char *action,
                             const struct path *path)
{
    if (result < 0)
        result = file_fail(context, action, *path);
    close(folder);
    return result;
}

int file_open(struct context *context, struct path path, int flags)
{
    const int folder = open_parent(context, path);

    if (folder < 0)
        return folder;
    /* Without O_NONBLOCK, opening a FIFO would block. */
    flags |= O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC;
    return close_with_result(context, folder, openat(folder, base_name(&path), flags, 0660), "open",
                             &path);
}

int file_stat(struct context *context, struct path path, struct stat *out)
{
    const int folder = open_parent(context, path);

    *out = (struct stat){.st_size = 0};
    if (folder < 0)
        return folder;
    return close_with_result(context, folder,
                             fstatat(folder, base_name(&path), out, AT_SYMLINK_NOFOLLOW), "find",
                             &path);
}

bool file_exists(struct context *context, struct path path)
{
    const struct failure earlier_failure = context->failure;
    struct stat about;
    const int error = file_stat(context, path, &about);

    context->failure = earlier_failure;
    return !error;
}

static int remove_name(struct context *context, struct path path, int flags)
{
    const int folder = open_parent(context, path);
    int error = folder;

    if (folder >= 0)
        error = close_with_result(context, folder, unlinkat(folder, base_name(&path), flags),
                                  "remove", &path);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int file_remove(struct context *context, struct path path)
{
    return remove_name(context, path, 0);
}

static bool flush_folders(int source, int target, enum flush flush)
{
    if (flush == FLUSH_NONE)
        return true;
    if (!durable_flush(target))
        return false;
    return flush != FLUSH_BOTH || durable_flush(source);
}

/* Names the target if the source is an internal path, which would mean nothing to the user. */
static int fail_to_move(struct context *context, struct path from, struct path to)
{
    if (slice_has_prefix(slice_str(from.text), WORK))
        return file_fail(context, "move a file to", to);
    return file_fail(context, "move", from);
}

int file_rename(struct context *context, struct path from, struct path to, enum flush flush)
{
    const int source = open_parent(context, from);
    int target;
    int error = X4_OK;

    if (source < 0)
        return source;
    target = open_parent(context, to);
    if (target < 0) {
        close(source);
        return target;
    }
    if (renameat(source, base_name(&from), target, base_name(&to)) ||
        !flush_folders(source, target, flush))
        error = fail_to_move(context, from, to);
    close(source);
    close(target);
    return error;
}

int file_move(struct context *context, struct path from, struct path to)
{
    return file_rename(context, from, to, FLUSH_BOTH);
}

int file_check_absent(struct context *context, struct path path)
{
    struct stat about;
    const int error = file_stat(context, path, &about);

    if (!error)
        return context_fail_with(
            context, X4_EEXIST,
            failure_at("cannot create", path, "a file with that name already exists"));
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int file_move_new(struct context *context, struct path from, struct path to)
{
    int error = file_check_absent(context, from);

    if (error != X4_EEXIST)
        return error;
    error = file_check_absent(context, to);
    return error ? error : file_move(context, from, to);
}

struct path file_version(const struct stat *about)
{
    return path_of("%lld %lld.%09ld", (long long)about->st_size, (long long)about->st_mtim.tv_sec,
                   about->st_mtim.tv_nsec);
}

int64_t file_changed_ms(const struct stat *about)
{
    return (int64_t)about->st_ctim.tv_sec * SECOND_MS + about->st_ctim.tv_nsec / 1000000;
}

struct path file_identity(struct context *context, struct path path)
{
    const int folder = open_parent(context, path);
    struct statx about;
    int failed;

    if (folder < 0)
        return (struct path){""};
    failed = statx(folder, base_name(&path), AT_SYMLINK_NOFOLLOW, STATX_INO | STATX_BTIME, &about);
    close(folder);
    if (failed)
        return (struct path){""};
    if (!(about.stx_mask & STATX_BTIME))
        return path_of("%llu", (unsigned long long)about.stx_ino);
    return path_of("%llu %lld.%09u", (unsigned long long)about.stx_ino,
                   (long long)about.stx_btime.tv_sec, about.stx_btime.tv_nsec);
}

static size_t hash_block(void *state, struct slice in, bool more, struct buf *out)
{
    uint64_t *hash = state;

    (void)more;
    (void)out;
    *hash = hash_octets(*hash, in);
    return in.len;
}

int file_hash(const struct ipm_source *file, uint64_t *hash)
{
    *hash = HASH_START;
    return ipm_filter_scan(&(struct ipm_filter){hash_block, hash, 0}, file);
}

struct path file_hash_text(uint64_t hash)
{
    return path_of("%016llx", (unsigned long long)hash);
}

int file_append(struct context *context, int fd, struct slice octets)
{
    while (octets.len > 0) {
        const ssize_t count = write(fd, octets.p, octets.len);

        if (count < 0)
            return fail_to_write(context);
        octets = slice_from(octets, (size_t)count);
    }
    return X4_OK;
}

static int save_through_draft(struct context *context, struct path path,
                              const struct ipm_source *octets, enum save how)
{
    const struct path draft = path_of(WORK "/draft%s", context->is_worker ? "-of-worker" : "");
    int error = file_remove(context, draft);
    bool is_written;
    int fd;

    if (error)
        return error;
    fd = file_open(context, draft, O_WRONLY | O_CREAT | O_EXCL);
    if (fd < 0)
        return fd;
    is_written = how == SAVE_CACHED ? unflushed_fill(fd, octets) : durable_fill(fd, octets);
    if (!is_written) {
        error = fail_to_write(context);
        file_remove(context, draft); /* Do not let a partial file keep the disk full. */
        return error;
    }
    return file_rename(context, draft, path, how == SAVE_DURABLE ? FLUSH_TARGET : FLUSH_NONE);
}

int file_save_as(struct context *context, struct path path, const struct ipm_source *octets,
                 enum save how)
{
    int fd;

    if (how != SAVE_DATA)
        return save_through_draft(context, path, octets, how);
    fd = file_open(context, path, O_WRONLY | O_CREAT | O_TRUNC);
    if (fd < 0)
        return fd;
    return durable_fill(fd, octets) ? X4_OK : fail_to_write(context);
}

int file_save(struct context *context, struct path path, const struct ipm_source *octets)
{
    return file_save_as(context, path, octets, SAVE_DURABLE);
}

int file_add(struct context *context, struct path path, const struct ipm_source *octets)
{
    const int folder_length = (int)(base_name(&path) - path.text);
    const struct path draft = path_of("%.*s.%s.tmp", folder_length, path.text, new_id().text);
    const int fd = file_open(context, draft, O_WRONLY | O_CREAT | O_EXCL);
    const int64_t now_ms = clock_wall_ms(); /* The file system's own clock is too coarse. */
    const struct timespec times[] = {{.tv_nsec = UTIME_OMIT},
                                     {now_ms / SECOND_MS, now_ms % SECOND_MS * 1000000}};
    int error = X4_OK;

    if (fd < 0)
        return fd;
    if (!unflushed_fill(dup(fd), octets) || futimens(fd, times) || !durable_flush(fd))
        error = file_fail(context, "write", path);
    close(fd);
    if (!error)
        error = file_rename(context, draft, path, FLUSH_TARGET);
    if (error)
        file_remove(context, draft);
    return error;
}

int file_save_json(struct context *context, struct path path, const json_t *value)
{
    return file_save_json_as(context, path, value, SAVE_DURABLE);
}

int file_save_json_as(struct context *context, struct path path, const json_t *value, enum save how)
{
    struct buf text;
    int error;

    buf_init(&text, JSON_MAX);
    if (json_dump_callback(value, x4_json_append, &text, JSON_INDENT(2)))
        buf_fail(&text, X4_ENOMEM);
    buf_u8(&text, '\n');
    if (text.error) {
        error = context_fail(context, text.error, "out of memory");
    } else {
        struct slice octets = buf_view(&text);
        const struct ipm_source source = ipm_source_of(&octets);

        error = file_save_as(context, path, &source, how);
    }
    buf_free(&text);
    return error;
}

int file_load_json(struct context *context, struct path path, json_t **out)
{
    int fd = file_open(context, path, O_RDONLY);
    struct stat about;
    struct buf text;

    *out = NULL;
    if (fd < 0)
        return fd;
    buf_init(&text, JSON_MAX);
    if (fstat(fd, &about) == 0) {
        const struct ipm_source source = descriptor_source(&fd, (uint64_t)about.st_size);

        if (ipm_source_append(&source, &text) == X4_OK)
            *out = x4_json_parse(buf_view(&text));
    }
    buf_free(&text);
    close(fd);
    if (!*out)
        return context_fail_with(context, X4_EDAMAGED, failure_at("", path, "the file is damaged"));
    return X4_OK;
}

int folder_make(struct context *context, struct path path, mode_t mode)
{
    const int parent = open_parent(context, path);
    bool exists;

    if (parent < 0)
        return parent;
    exists = durable_make_folder_at(parent, base_name(&path), mode);
    return close_with_result(context, parent, exists ? 0 : -1, "make", &path);
}

int folder_remove_empty(struct context *context, struct path path)
{
    return remove_name(context, path, AT_REMOVEDIR);
}
