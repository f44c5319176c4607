/* SPDX-License-Identifier: Apache-2.0 */
/* Lists folders, and creates, locks and watches the folder tree. */
#include "prog/x400drop/core/folders.h"

#include "base/words.h"
#include "os/path_watch/path_watch.h"
#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/core/restored.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/vfs.h>
#include <unistd.h>

/* An empty file whose modification time says when the loss of the earlier records was detected. */
#define RECORDS_LOST WORK "/records-lost"

static bool should_visit(const char *name, bool with_hidden)
{
    if (with_hidden)
        return words_index(".|..", name) < 0;
    return *name != '.';
}

int folder_each(struct drop *d, struct path path, folder_visit_fn *visit, void *ctx)
{
    const bool with_hidden = name_ends_in(path.text, "/out");
    const int fd = file_open(d->context, path, O_RDONLY | O_DIRECTORY);
    DIR *folder;
    int error = X4_OK;

    if (fd < 0)
        return fd;
    folder = fdopendir(fd);
    if (!folder) {
        error = file_fail(d->context, "list", path);
        close(fd);
        return error;
    }
    while (!error) {
        const struct dirent *entry;

        errno = 0;
        entry = readdir(folder);
        if (!entry && !errno)
            break;
        if (!entry)
            error = file_fail(d->context, "list", path);
        else if (should_visit(entry->d_name, with_hidden))
            error = visit(d, fd, entry->d_name, ctx);
    }
    closedir(folder);
    return error;
}

static int remove_visited(struct drop *d, int folder, const char *name, void *ctx)
{
    (void)ctx;
    if (unlinkat(folder, name, 0))
        return file_fail(d->context, "remove a file in", path_of(WORK));
    return X4_OK;
}

int folder_remove(struct drop *d, struct path path)
{
    const int error = folder_each(d, path, remove_visited, NULL);

    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    return folder_remove_empty(d->context, path);
}

static int fail_for_any_file(struct drop *d, int folder, const char *name, void *path)
{
    (void)folder;
    (void)name;
    return drop_fail(d, X4_EEXIST, "there are files in %s", (const char *)path);
}

int folder_check_empty(struct drop *d, struct path path)
{
    return folder_each(d, path, fail_for_any_file, path.text);
}

static int count_file(struct drop *d, int folder, const char *name, void *ctx)
{
    struct file_count *files = ctx;
    const bool is_auxiliary =
        name_ends_in(name, ".json") || name_ends_in(name, conf_str(&d->settings, "in-marker"));
    struct stat about;
    int64_t put_ms;

    if (*name == '.' || (files->is_of_received_mail && is_auxiliary))
        return X4_OK;
    if (fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) || S_ISDIR(about.st_mode))
        return X4_OK;
    if (files->filter && !files->filter(d, &about))
        return X4_OK;
    put_ms = file_changed_ms(&about);
    if (put_ms > files->newest_ms)
        files->newest_ms = put_ms;
    if (!files->count || put_ms < files->oldest_ms) {
        files->oldest_ms = put_ms;
        files->oldest = path_of("%s", name);
    }
    files->count++;
    return X4_OK;
}

int folder_count(struct drop *d, struct path path, struct file_count *files)
{
    files->is_of_received_mail = name_ends_in(path.text, "/in") ||
                                 name_ends_in(path.text, "/restored-in") ||
                                 name_ends_in(path.text, "/" PREVIOUSLY_FETCHED);
    return folder_each(d, path, count_file, files);
}

int folders_make_for(struct drop *d, const char *partner, bool sends)
{
    const struct {
        const char *name;
        bool is_needed;
    } folders[] = {
        {"in", true}, {"out", sends || d->edi_ids}, {"status", sends}, {"failed", sends}};
    int error = folder_make(d->context, path_of("%s", partner), 0750);

    for (size_t i = 0; !error && i < sizeof(folders) / sizeof(*folders); i++) {
        if (folders[i].is_needed)
            error = folder_make(d->context, path_of("%s/%s", partner, folders[i].name), 0770);
    }
    return error;
}

/* The descriptor is left open on purpose, so that the lock is held until the process ends. */
static int lock(struct drop *d)
{
    const int fd = file_open(d->context, path_of(WORK "/lock"), O_RDWR | O_CREAT);

    if (fd < 0)
        return fd;
    if (flock(fd, LOCK_EX | LOCK_NB) == 0)
        return X4_OK;
    if (errno != EWOULDBLOCK)
        return file_fail(d->context, "lock", path_of(WORK "/lock"));
    return drop_fail(d, X4_EBUSY, "another x400drop process is using %s",
                     conf_str(&d->settings, "folders"));
}

/* folders_open() creates unknown/in after the identity. Nobody else has a reason to create it. */
bool folders_lack_records(struct drop *d)
{
    struct stat about;

    return file_exists(d->context, path_of(UNKNOWN_PARTNER "/in")) &&
           file_stat(d->context, path_of(IDENTITY), &about) == X4_ENOTFOUND;
}

int64_t folders_records_lost_ms(struct drop *d)
{
    struct stat about;

    if (file_stat(d->context, path_of(RECORDS_LOST), &about))
        return 0;
    return (int64_t)about.st_mtim.tv_sec * SECOND_MS + about.st_mtim.tv_nsec / 1000000;
}

void folders_check_records(struct drop *d)
{
    const int64_t lost_ms = folders_records_lost_ms(d);

    if (lost_ms)
        drop_fail(d, X4_EDAMAGED,
                  "the records in " WORK " were missing at %s, so files in transit may be lost, "
                  "and earlier files are not recognized if they are repeated; check the files "
                  "that are held, waiting or sent, and then delete %s/" RECORDS_LOST,
                  utc_text(lost_ms).text, conf_str(&d->settings, "folders"));
    fault_set(d, FAULT_RECORDS_LOST, "", lost_ms != 0);
}

/* A loss is recorded first, because the new identity hides it. */
static int load_identity(struct drop *d)
{
    const struct path path = {IDENTITY};
    json_t *identity;
    int error = X4_OK;

    if (folders_lack_records(d))
        error = file_save(d->context, path_of(RECORDS_LOST), &(struct ipm_source){.len = 0});
    if (error)
        return error;
    error = file_load_json(d->context, path, &identity);
    if (error == X4_ENOTFOUND) {
        /* Without the flag, a migration could take these folders for those of release 0.4. */
        identity = json_pack("{s:s, s:b}", "id", new_id().text, "records-first-listing", true);
        error = file_save_json(d->context, path, identity);
    }
    d->folders_id = arena_str(&d->permanent, slice_str(x4_json_text_or(identity, "id", "")));
    json_decref(identity);
    restored_load(d);
    return error;
}

int folders_check_top(struct drop *d, bool only_test)
{
    const char *root = conf_str(&d->settings, "folders");
    struct stat about;

    if (stat(root, &about) || access(root, R_OK | W_OK | X_OK))
        return drop_fail(d, X4_ECONFIG, "folders: %s: %s", root, strerror(errno));
    if (!S_ISDIR(about.st_mode))
        return drop_fail(d, X4_ECONFIG, "folders: %s is not a folder", root);
    if (!only_test && geteuid() == 0 && about.st_uid != 0)
        return drop_fail(d, X4_ECONFIG, "run x400drop as the owner of %s, not as root", root);
    return X4_OK;
}

int folders_open_top(struct drop *d)
{
    const char *root = conf_str(&d->settings, "folders");

    d->context->root = open(root, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (d->context->root < 0)
        return file_fail_outside(d->context, "open", root);
    return X4_OK;
}

static bool become_owner(const struct stat *folder)
{
    const struct passwd *user = getpwuid(folder->st_uid);
    const int failed = user ? initgroups(user->pw_name, user->pw_gid) : setgroups(0, NULL);

    return !failed && setgid(folder->st_gid) == 0 && setuid(folder->st_uid) == 0;
}

int folders_open_for_command(struct drop *d)
{
    const char *root = conf_str(&d->settings, "folders");
    const int error = folders_open_top(d);
    struct stat top;

    if (error)
        return error;
    if (fstat(d->context->root, &top))
        return file_fail_outside(d->context, "open", root);
    if (geteuid() == 0 && top.st_uid != 0 && !become_owner(&top))
        return file_fail_outside(d->context, "become the owner of", root);
    umask(0007);
    return X4_OK;
}

/* service/health.c takes this lock. */
bool folders_are_served(const struct drop *d)
{
    struct flock lock = {.l_type = F_WRLCK};

    return fcntl(d->context->root, F_OFD_GETLK, &lock) != 0 || lock.l_type != F_UNLCK;
}

/* The default follows that of x400d. */
static bool is_disk_low(const struct drop *d, const struct statfs *disk, uint64_t percent)
{
    enum { AMPLE_MIB = 50 * 1024 };
    const bool is_default = !json_object_get(d->settings.json, "disk-alarm");
    const uint64_t free_mib = disk->f_bavail * (uint64_t)disk->f_bsize / MIB;

    if (is_default && getenv("X400_IGNORE_DISK_SIZE"))
        return false;
    if (disk->f_ffree < disk->f_files / 100 * percent)
        return true;
    if (is_default && free_mib >= AMPLE_MIB)
        return false;
    return disk->f_bavail * 100 < disk->f_blocks * percent;
}

void folders_check_space(struct drop *d)
{
    const unsigned percent = (unsigned)conf_int(&d->settings, "disk-alarm");
    const unsigned margin = fault_find(d, FAULT_DISK_LOW, "") ? 1 : 0; /* prevents flapping */
    struct statfs disk;
    const bool is_low =
        fstatfs(d->context->root, &disk) == 0 && is_disk_low(d, &disk, percent + margin);

    if (is_low)
        drop_fail(d, X4_ELIMIT,
                  "the disk that holds %s has less than %u %% of its space or inodes free",
                  conf_str(&d->settings, "folders"), percent);
    fault_set(d, FAULT_DISK_LOW, "", is_low);
}

static int watch_folder(struct drop *d, const char *folder, struct path_watch **watch)
{
    char path[PATH_MAX];

    snprintf(path, sizeof(path), "%s%s%s", conf_str(&d->settings, "folders"), *folder ? "/" : "",
             folder);
    *watch = path_watch_new(path);
    if (!*watch)
        return file_fail_outside(d->context, "open", path);
    return X4_OK;
}

int folders_check_in_place(struct drop *d)
{
    for (size_t i = 0; i < DROP_WATCHES; i++) {
        const enum path_state state = path_watch_check(d->watches[i]);
        const bool lacks_state_folder = i > 0 && state == PATH_MISSING;

        if (state == PATH_IN_PLACE)
            continue;
        drop_fail(d, X4_EIO, "%s %s; restore the original, or restart x400drop to %s",
                  path_watch_path(d->watches[i]), path_state_text(state),
                  lacks_state_folder ? "continue without its records" : "use the new folder");
        fault_set(d, FAULT_DISPLACED, "", true);
        return X4_EIO;
    }
    fault_set(d, FAULT_DISPLACED, "", false);
    return X4_OK;
}

void folders_close(struct drop *d)
{
    for (size_t i = 0; i < DROP_WATCHES; i++)
        path_watch_free(&d->watches[i]);
    x4_json_replace(&d->restore, NULL);
}

int folders_open(struct drop *d)
{
    static const char *const state_folders[] = {WORK,      TAKEN,   DUE, FOLLOWED,
                                                SUBMITTED, ARRIVED, SEEN};
    int error = folders_open_top(d);

    static_assert(1 + sizeof(state_folders) / sizeof(*state_folders) == DROP_WATCHES,
                  "each folder has a watch");
    if (!error)
        error = watch_folder(d, "", &d->watches[0]);
    umask(0007);
    for (size_t i = 0; !error && i < sizeof(state_folders) / sizeof(*state_folders); i++) {
        error = folder_make(d->context, path_of("%s", state_folders[i]), 0700);
        if (!error)
            error = watch_folder(d, state_folders[i], &d->watches[1 + i]);
    }
    d->work = error ? error : file_open(d->context, path_of(WORK), O_RDONLY | O_DIRECTORY);
    if (d->work < 0)
        return d->work;
    error = lock(d);
    if (!error)
        error = load_identity(d);
    for (size_t i = 0; !error && i < d->partner_count; i++)
        error = folders_make_for(d, d->partners[i].name, d->partners[i].address_count > 0);
    return error;
}
