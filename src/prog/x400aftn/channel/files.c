/* SPDX-License-Identifier: Apache-2.0 */
/* A channel of two folders, in which each message is a file that its receiver removes.
 *
 * An outgoing file is written under a hidden name before its entry is committed, and renamed
 * afterwards. So after a crash the hidden file tells whether the centre can have seen it. */
#include "prog/x400aftn/channel/internal.h"

#include "base/hash.h"
#include "os/file/durable.h"
#include "os/path_watch/path_watch.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum {
    LOOK_MS = 50,
    LISTED = 128, /* So many names are taken from one look into the folder. */
    UNTAKEN = 50, /* Further messages wait in the MTA, where urgent ones overtake. */
};

struct name {
    char text[NAME_MAX + 1];
};

struct files_link {
    struct path_watch *in_watch, *out_watch; /* set before the channel first comes up */
    DIR *in;
    int file; /* the descriptor of names[next], or -1 */
    struct name names[LISTED];
    size_t count, next;
    bool is_taken;     /* names[next] is in the journal, but not removed yet. */
    int64_t denied_ns; /* the change time of the newest file that has been reported as unreadable */

    /* the serials of the most recently written files; guarded by channel.writing */
    int64_t written[UNTAKEN];
    size_t oldest;
};

/* ---- replaced or unmounted folders ----------------------------------------------------------- */

/* If the folder has been replaced and the original is empty, switches to the new folder. An
 * unmounted mount point is never used, because the next mount would hide the messages written
 * there. */
static int check_folder(const struct channel *c, struct path_watch *watch, struct why *why)
{
    const enum path_state state = path_watch_check(watch);
    const char *path;

    if (state == PATH_IN_PLACE)
        return X4_OK;
    path = path_watch_path(watch);
    if (state != PATH_REPLACED)
        return why_set(why, X4_EIO, "%s %s", path, path_state_text(state));
    if (path_watch_original_has_files(watch))
        return why_set(why, X4_EIO,
                       "%s %s, and the original still contains files; restore the original, or "
                       "move its files, including hidden ones, to the new folder",
                       path, path_state_text(state));
    if (!path_watch_follow(watch))
        return why_errno(why, path);
    GATEWAY_EVENT(c->gateway, EVENT_PATH_IN_USE, EV_STR("path", path),
                  EV_STR("detail", "has been replaced or mounted over; using the new folder"));
    return X4_OK;
}

static int watch_folder(const char *path, struct path_watch **watch, struct why *why)
{
    if (!*watch)
        *watch = path_watch_new(path);
    return *watch ? X4_OK : why_errno(why, path);
}

/* ---- writing --------------------------------------------------------------------------------- */

static const char *out_folder(const struct channel *c)
{
    return conf_str(&c->gateway->node, "files-out");
}

static const char *hidden_path(const struct channel *c, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/.%.3s.tmp", out_folder(c), c->name);
    return path;
}

static const char *final_path(const struct channel *c, int64_t serial, char path[PATH_MAX])
{
    const long long number = c->file_name_base + serial;

    snprintf(path, PATH_MAX, "%s/%012lld.aftn", out_folder(c), number);
    return path;
}

static int check_taken(const struct channel *c, int64_t serial, struct why *why)
{
    char path[PATH_MAX];

    if (access(final_path(c, serial, path), F_OK))
        return X4_OK;
    return why_set(why, X4_EBUSY, "the centre has not collected %s", path);
}

void channel_await_collection(const struct channel *c, int64_t serial, int64_t deadline)
{
    struct why why;

    while (out_folder(c) && check_taken(c, serial, &why) && clock_ms() < deadline) {
        if (!connection_is_quiet(c->gateway->stop, clock_ms() + LOOK_MS))
            return;
    }
}

int64_t channel_oldest_untaken(const struct channel *c)
{
    DIR *folder = out_folder(c) ? opendir(out_folder(c)) : NULL;
    int64_t oldest = 0;

    if (!folder)
        return 0;
    for (const struct dirent *entry = readdir(folder); entry; entry = readdir(folder)) {
        char *suffix;
        const int64_t number = strtoll(entry->d_name, &suffix, 10);
        const int64_t serial = number > c->file_name_base ? number - c->file_name_base : number;

        if (serial <= 0 || strcmp(suffix, ".aftn") != 0)
            continue;
        if (!oldest || serial < oldest)
            oldest = serial;
    }
    closedir(folder);
    return oldest;
}

int channel_test_disk_space(const struct gateway *g, struct why *why)
{
    const char *folder = conf_str(&g->node, "files-out");
    struct statvfs disk;

    if (!folder || statvfs(folder, &disk) != 0)
        return X4_OK;
    if (!disk.f_blocks || disk.f_bavail)
        return X4_OK;
    why_set(why, X4_EFULL, "%s: %s", folder, strerror(ENOSPC));
    return why_blame(why, X4_EFULL, FAULT_CIRCUIT);
}

static int flush_names(const struct channel *c, struct why *why)
{
    return durable_flush_folder(out_folder(c)) ? X4_OK : why_errno(why, out_folder(c));
}

static int files_stage(struct channel *c, struct slice octets, struct why *why)
{
    const struct files_link *f = c->link;
    char path[PATH_MAX];

    if (!durable_create(hidden_path(c, path), octets, 0666))
        return why_errno(why, path);
    return check_folder(c, f->out_watch, why);
}

/* A loss of power can take the confirmation of one message and the entry of the next, whose hidden
 * file is then found in its place. Returns 1, 0 or an error. */
static int is_staged(const char *path, struct slice octets, struct why *why)
{
    FILE *file = fopen(path, "re");
    size_t same = 0;
    int result;

    if (!file)
        return errno == ENOENT ? 0 : why_errno(why, path);
    while (same < octets.len && getc(file) == octets.p[same])
        same++;
    result = ferror(file) ? why_errno(why, path) : same == octets.len;
    fclose(file);
    return result;
}

static int files_write(struct channel *c, int64_t serial, struct slice octets, struct why *why)
{
    const int64_t deadline = clock_ms() + c->patience_ms;
    struct files_link *f = c->link;
    char from[PATH_MAX], to[PATH_MAX];
    const int staged = is_staged(hidden_path(c, from), octets, why);

    if (staged < 0)
        return staged;
    if (staged == 0) {
        /* A missing hidden file means that the message was sent, unless the folder was replaced. */
        if (check_folder(c, f->out_watch, why))
            return X4_EIO;
        return flush_names(c, why);
    }
    while (check_taken(c, f->written[f->oldest], why) || check_taken(c, serial, why)) {
        if (clock_ms() > deadline || !connection_is_quiet(c->gateway->stop, clock_ms() + LOOK_MS))
            return X4_EBUSY;
    }
    if (rename(from, final_path(c, serial, to)))
        return why_errno(why, to);
    f->written[f->oldest] = serial;
    f->oldest = (f->oldest + 1) % UNTAKEN;
    if (flush_names(c, why))
        return X4_EIO;
    channel_end_probation(c);
    return X4_OK;
}

/* ---- reading --------------------------------------------------------------------------------- */

static int64_t changed_ns(const struct stat *about)
{
    return about->st_ctim.tv_sec * INT64_C(1000000000) + about->st_ctim.tv_nsec;
}

static int report_unreadable_file(struct channel *c, const char *name)
{
    struct why words;

    why_set(&words, X4_OK,
            "The gateway does not have permission to read %s in files-in. Unreadable files are "
            "skipped until their permissions are corrected.",
            name);
    journal_begin(c->journal);
    return journal_end_durably(c->journal,
                               c->user->fault(c->gateway, CHANNEL_UNREADABLE, NULL, words.text));
}

/* An empty file may still be written to. One that we may not read must not hold up the others. */
static bool is_offered(struct channel *c, const char *name)
{
    struct files_link *f = c->link;
    const char *extension = strrchr(name, '.');
    struct stat about;

    if (*name == '.' || (extension && strcmp(extension, ".tmp") == 0) ||
        fstatat(dirfd(f->in), name, &about, AT_SYMLINK_NOFOLLOW) || !S_ISREG(about.st_mode) ||
        about.st_size == 0)
        return false;
    if (faccessat(dirfd(f->in), name, R_OK, 0) == 0 || errno != EACCES)
        return true;
    if (changed_ns(&about) > f->denied_ns && report_unreadable_file(c, name) == X4_OK)
        f->denied_ns = changed_ns(&about);
    return false;
}

/* Lists the first names in their order, in which 9 comes before 10. */
static void list(struct channel *c, const char *up_to)
{
    struct files_link *f = c->link;

    f->count = f->next = 0;
    rewinddir(f->in);
    for (const struct dirent *entry; (entry = readdir(f->in)) != NULL;) {
        size_t at = f->count;

        while (at > 0 && strverscmp(entry->d_name, f->names[at - 1].text) < 0)
            at--;
        if (at == LISTED || (up_to && strverscmp(entry->d_name, up_to) > 0) ||
            !is_offered(c, entry->d_name))
            continue;
        f->count += f->count < LISTED;
        memmove(f->names + at + 1, f->names + at, (f->count - 1 - at) * sizeof(*f->names));
        snprintf(f->names[at].text, sizeof(f->names[at].text), "%s", entry->d_name);
    }
}

/* A pass can miss a file that arrives meanwhile and yet see the next, which would look like a gap
 * in the numbers. A second pass sees all that came before the last name of the first. */
static int look(struct channel *c, struct why *why)
{
    const char *folder = conf_str(&c->gateway->node, "files-in");
    struct files_link *f = c->link;

    if (check_folder(c, f->in_watch, why) || check_folder(c, f->out_watch, why))
        return X4_EIO;
    if (f->in)
        closedir(f->in);
    f->in = access(folder, W_OK) ? NULL : opendir(folder);
    if (!f->in)
        return why_errno(why, folder);
    list(c, NULL);
    if (f->count) {
        const struct name last = f->names[f->count - 1];

        list(c, last.text);
    }
    return X4_OK;
}

static int open_next(struct channel *c, struct why *why)
{
    struct files_link *f = c->link;
    const char *name = f->names[f->next].text;
    struct stat about;
    uint64_t mark;

    f->file = openat(dirfd(f->in), name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (f->file < 0 || fstat(f->file, &about))
        return why_errno(why, name);
    mark = hash_unit(hash_octets(HASH_START, slice_str(name)), about.st_ino);
    c->file_mark = (int64_t)(hash_unit(mark, (uint64_t)changed_ns(&about)) & INT64_MAX);
    return X4_OK;
}

static int files_read(struct channel *c, uint8_t to[PIECE], struct why *why)
{
    struct files_link *f = c->link;
    ssize_t got;

    if (to && f->next == f->count && look(c, why))
        return X4_EIO;
    if (!to || f->next == f->count) {
        channel_wait(c, -1, 0, LOOK_MS);
        return X4_EAGAIN;
    }
    if (f->file < 0 && open_next(c, why))
        return X4_EIO;
    got = read(f->file, to, PIECE);
    return got < 0 ? why_errno(why, f->names[f->next].text) : (int)got;
}

/* A processed file must not be read again, so the channel remains down until it can be removed. */
static int remove_taken(struct channel *c, struct why *why)
{
    struct files_link *f = c->link;

    if (!f->is_taken)
        return X4_OK;
    if (unlinkat(dirfd(f->in), f->names[f->next].text, 0) && errno != ENOENT)
        return why_errno(why, f->names[f->next].text);
    if (!durable_flush(dirfd(f->in)))
        return why_errno(why, f->names[f->next].text);
    f->next++;
    f->is_taken = false;
    /* Reset the frame count, because a new file created within the same clock tick can have the
     * same name, inode and timestamp. */
    journal_begin(c->journal)->file_frames = 0;
    return journal_end(c->journal, X4_OK) ? why_no_state(why) : X4_OK;
}

static int files_release(struct channel *c, struct why *why)
{
    struct files_link *f = c->link;

    close(f->file);
    f->file = -1;
    f->is_taken = true;
    return remove_taken(c, why);
}

static int files_open(struct channel *c, struct why *why)
{
    struct files_link *f = c->link;
    int error;

    f->file = -1;
    if (watch_folder(out_folder(c), &f->out_watch, why) ||
        watch_folder(conf_str(&c->gateway->node, "files-in"), &f->in_watch, why) ||
        check_folder(c, f->out_watch, why))
        return X4_EIO;
    if (access(out_folder(c), W_OK))
        return why_errno(why, out_folder(c));
    pthread_mutex_lock(&c->writing);
    error = check_taken(c, f->written[f->oldest], why);
    pthread_mutex_unlock(&c->writing);
    if (error || remove_taken(c, why))
        return X4_EIO;
    return look(c, why);
}

static void files_close(struct channel *c)
{
    struct files_link *f = c->link;

    if (f->file >= 0)
        close(f->file);
    if (f->in && !f->is_taken) {
        closedir(f->in);
        f->in = NULL;
    }
}

static void files_destroy(struct channel *c)
{
    struct files_link *f = c->link;

    path_watch_free(&f->in_watch);
    path_watch_free(&f->out_watch);
}

const struct medium files_medium = {sizeof(struct files_link),
                                    files_open,
                                    files_read,
                                    files_release,
                                    files_stage,
                                    files_write,
                                    .close = files_close,
                                    .destroy = files_destroy};
