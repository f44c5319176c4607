/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a file in "out" is complete. Its name must not be a temporary one, it must have
 * rested for a while, and nobody may have it open for writing. The rest is measured by watching the
 * file, because its own times may have been copied, or come from another machine's clock. */
#include "prog/x400drop/pick.h"

#include "base/words.h"
#include "file/durable.h"
#include "prog/x400drop/lane.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <sys/vfs.h>
#include <unistd.h>

enum {
    WATCHED_MAX = 100000, /* Further files wait until some of these have gone. */
    OPEN_TOO_LONG_MS = 15 * 60 * 1000,
};

struct candidate {
    const char *name; /* a key of partner.watched */
    struct timespec modified;
};

struct survey {
    int64_t now_ms; /* one time for all, so that files that came together are ready together */
    struct partner *partner;
    json_t *watched; /* becomes partner.watched: {state, since-ms} by name */
    struct buf candidates;
    struct path complaint; /* about the first file that cannot be taken */
};

/* The kernel grants a lease for reading only while nobody has the file open for writing. It knows
 * nothing of other machines, and answers only the file's owner or a process with CAP_LEASE. */
enum writers writers_of(int fd)
{
    static const uint32_t remote[] = {NFS_SUPER_MAGIC,  CIFS_SUPER_MAGIC, SMB2_SUPER_MAGIC,
                                      FUSE_SUPER_MAGIC, CEPH_SUPER_MAGIC, OCFS2_SUPER_MAGIC,
                                      V9FS_MAGIC};
    struct statfs system;

    if (fstatfs(fd, &system))
        return WRITERS_UNSEEN;
    for (size_t i = 0; i < sizeof(remote) / sizeof(*remote); i++) {
        if ((uint32_t)system.f_type == remote[i])
            return WRITERS_UNSEEN;
    }
    if (fcntl(fd, F_SETLEASE, F_RDLCK))
        return errno == EAGAIN ? SOME_WRITER : WRITERS_UNSEEN;
    fcntl(fd, F_SETLEASE, F_UNLCK);
    return NO_WRITER;
}

static bool is_temporary(const char *name)
{
    return words_index(".tmp|.part|.filepart", strrchr(name, '.')) >= 0;
}

/* This changes whenever the file is written, replaced, linked or given other permissions. */
static struct path state_of(const struct stat *about)
{
    return path_of("%s %llu %lld.%ld", file_version(about).text, (unsigned long long)about->st_ino,
                   (long long)about->st_ctim.tv_sec, about->st_ctim.tv_nsec);
}

static bool has_rested(struct drop *d, const struct survey *s, const json_t *seen,
                       const char *setting)
{
    const int64_t due_ms =
        x4_json_int(seen, "since-ms") + conf_int(&d->settings, setting) * SECOND_MS;

    if (s->now_ms >= due_ms)
        return true;
    d->has_unsettled = true;
    return false;
}

static void complain(struct survey *s, const char *name, const char *what)
{
    if (!*s->complaint.text)
        s->complaint = path_of("a file is not sent, %s/out/%s: %s", s->partner->name, name, what);
}

/* Links are not sent, because they can lead to files that only x400drop may read. */
static int watch(struct drop *d, int folder, const char *name, void *survey)
{
    struct survey *s = survey;
    json_t *seen = json_object_get(s->partner->watched, name);
    struct stat about;

    if (is_temporary(name) || json_object_size(s->watched) == WATCHED_MAX ||
        fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW))
        return X4_OK;
    if (x4_json_text_is(seen, "state", state_of(&about).text))
        json_incref(seen);
    else
        seen = json_pack("{s:s, s:I}", "state", state_of(&about).text, "since-ms",
                         (json_int_t)s->now_ms);
    if (json_object_set_new_nocheck(s->watched, name, seen))
        return drop_fail(d, X4_ENOMEM, "out of memory");
    if (!has_rested(d, s, seen, "settle"))
        return X4_OK;
    if (!S_ISREG(about.st_mode)) {
        complain(s, name,
                 S_ISLNK(about.st_mode) ? "it is a symbolic link" : "it is not a plain file");
    } else if (about.st_nlink > 1) {
        complain(s, name, "it has a second name (a hard link)");
    } else {
        const struct candidate candidate = {
            json_object_iter_key(json_object_iter_at(s->watched, name)), about.st_mtim};

        buf_append(&s->candidates, &candidate, sizeof(candidate));
    }
    return X4_OK;
}

static bool is_complete(struct drop *d, struct survey *s, const char *name, int fd)
{
    const json_t *seen = json_object_get(s->watched, name);
    const enum writers writers = writers_of(fd);

    if (writers == SOME_WRITER && s->now_ms - x4_json_int(seen, "since-ms") > OPEN_TOO_LONG_MS)
        complain(s, name, "a program keeps it open for writing");
    if (writers != WRITERS_UNSEEN)
        return writers == NO_WRITER;
    if (!d->has_warned_of_unseen_writers)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_WRITERS_UNSEEN,
                  EV_STR("partner", s->partner->name), EV_STR("file", name),
                  EV_INT("seconds", conf_int(&d->settings, "settle-unseen")));
    d->has_warned_of_unseen_writers = true;
    return has_rested(d, s, seen, "settle-unseen");
}

/* A large file stays in "out" until the one before it has gone. */
static bool awaits_lane(struct drop *d, int fd)
{
    struct stat about;

    return !lane_is_free(d->sending) && !fstat(fd, &about) &&
           lane_is_for(d, d->sending, about.st_size);
}

static int offer(struct drop *d, struct survey *s, const char *name, pick_fn *take)
{
    const int fd = file_open(d, path_of("%s/out/%s", s->partner->name, name), O_RDONLY);
    struct stat about;
    bool is_ready;

    if (fd < 0) {
        if (fd != X4_ENOTFOUND)
            complain(s, name,
                     fd == X4_EDENIED ? "x400drop may not read it" : strrchr(d->why, ':') + 2);
        return X4_OK;
    }
    is_ready = is_complete(d, s, name, fd) && !awaits_lane(d, fd);
    /* Its writer may not have flushed it, and a repetition after a power failure needs all of it.
     */
    if (is_ready && (!durable_flush(fd) || fstat(fd, &about))) {
        complain(s, name, strerror(errno));
        is_ready = false;
    }
    close(fd);
    if (!is_ready ||
        !x4_json_text_is(json_object_get(s->watched, name), "state", state_of(&about).text))
        return X4_OK;
    return take(d, s->partner, name, &about);
}

static int oldest_first(const void *x, const void *y)
{
    const struct candidate *a = x, *b = y;

    if (a->modified.tv_sec != b->modified.tv_sec)
        return a->modified.tv_sec < b->modified.tv_sec ? -1 : 1;
    if (a->modified.tv_nsec != b->modified.tv_nsec)
        return a->modified.tv_nsec < b->modified.tv_nsec ? -1 : 1;
    return strverscmp(a->name, b->name);
}

int pick_files(struct drop *d, struct partner *partner, pick_fn *take)
{
    struct survey s = {.now_ms = clock_ms(), .partner = partner, .watched = json_object()};
    struct candidate *candidates;
    size_t count, done = 0;
    int64_t until_ms;
    int error;

    assert(partner->address_count > 0);
    buf_init(&s.candidates, WATCHED_MAX * sizeof(*candidates));
    error = folder_each(d, path_of("%s/out", partner->name), watch, &s);
    json_decref(partner->watched);
    partner->watched = s.watched;
    candidates = (void *)s.candidates.p;
    count = s.candidates.len / sizeof(*candidates);
    if (count)
        qsort(candidates, count, sizeof(*candidates), oldest_first);
    until_ms = clock_ms() + DROP_TURN_MS;
    while (!error && done < count && clock_ms() < until_ms)
        error = offer(d, &s, candidates[done++].name, take);
    buf_free(&s.candidates);
    if (error)
        return error;
    drop_fail(d, X4_EINVAL, "%s", s.complaint.text);
    fault_set(d, &partner->left_in_out, *s.complaint.text);
    return X4_OK;
}
