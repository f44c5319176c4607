/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when a file in "out" is complete. Its name must not be a temporary one, it must not have
 * changed for the time "settle", nobody may have it open for writing, and an interchange must have
 * its trailer.
 *
 * We measure the settle time by watching the file, because its timestamps may have been copied or
 * may come from another host's clock. The exception is a local file that is found after a restart.
 */
#include "prog/x400drop/outgoing/pick.h"

#include "os/file/durable.h"
#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/mailbox/worker.h"
#include "prog/x400drop/outgoing/ats_file.h"
#include "prog/x400drop/outgoing/candidates.h"
#include "prog/x400drop/outgoing/leftovers.h"
#include "prog/x400drop/outgoing/submit.h"
#include "prog/x400drop/records/repeats.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <sys/vfs.h>
#include <unistd.h>

/* The maximum number of files that are tracked per folder. Additional files are picked up when
 * earlier ones have been sent. */
enum { WATCHED_MAX = 100000 };

struct listing {
    int64_t now_ms; /* shared by all files, so that those written together settle together */
    int64_t wall_ms;
    struct partner *partner;
    pick_fn *take;
    struct watched_files watched; /* becomes partner.watched; see update_observation() */
    struct buf candidates;
    struct timespec
        unsettled;          /* the earliest change time of a file that has not settled; 0: none */
    unsigned held;          /* a bit for each ATS priority that is held back */
    struct failure problem; /* why the first unsendable file cannot be sent */
    struct failure skipped; /* likewise, for the files that are held because of their names */
};

static bool is_on_local_disk(int fd)
{
    static const uint32_t remote[] = {NFS_SUPER_MAGIC,  CIFS_SUPER_MAGIC, SMB2_SUPER_MAGIC,
                                      FUSE_SUPER_MAGIC, CEPH_SUPER_MAGIC, OCFS2_SUPER_MAGIC,
                                      V9FS_MAGIC};
    struct statfs system;

    if (fstatfs(fd, &system))
        return false;
    for (size_t i = 0; i < sizeof(remote) / sizeof(*remote); i++) {
        if ((uint32_t)system.f_type == remote[i])
            return false;
    }
    return true;
}

/* The kernel grants a read lease only while nobody has the file open for writing. This does not
 * detect writers on other hosts, and only the file's owner or a process with CAP_LEASE may request
 * a lease. */
enum writers writers_of(int fd)
{
    if (!is_on_local_disk(fd))
        return WRITERS_UNSEEN;
    if (fcntl(fd, F_SETLEASE, F_RDLCK))
        return errno == EAGAIN ? SOME_WRITER : WRITERS_UNSEEN;
    fcntl(fd, F_SETLEASE, F_UNLCK);
    return NO_WRITER;
}

static bool matches_any(const struct drop *d, const char *setting, const char *name)
{
    for (size_t i = 0; i < conf_count(&d->settings, setting); i++) {
        if (fnmatch(conf_item(&d->settings, setting, i), name, FNM_CASEFOLD) == 0)
            return true;
    }
    return false;
}

static bool is_ignored(const struct drop *d, const char *name)
{
    return matches_any(d, "ignore", name) || leftover_is_metadata(name);
}

static const char *name_hold_reason(const struct drop *d, const char *name)
{
    if (name_is_temporary(name))
        return "the name indicates a hidden or temporary file";
    if (name_ends_in(name, conf_str(&d->settings, "out-marker")))
        return "this marker file has no matching data file";
    if (name_is_notice(name))
        return "the file is a notice from the 'failed' folder; read it, and delete it";
    if (leftover_is_backup_or_shortcut(name))
        return "the name indicates a backup copy or a shortcut; to send the file, "
               "add " RESEND_SUFFIX " to its name";
    if (!matches_any(d, "take", out_name_parse(name).original.text))
        return "the file name does not match the 'take' setting";
    return NULL;
}

/* Just before a file is taken, its marker is renamed to this path, which identifies the file by
 * inode and version. After a crash the file therefore still has its marker, and a later file with
 * the same name cannot inherit it. */
static struct path claimed_marker_path(const struct stat *about)
{
    return path_of(WORK "/marker %llu %s", (unsigned long long)about->st_ino,
                   file_version(about).text);
}

static bool lacks_marker(struct drop *d, int folder, const char *name, const struct stat *about)
{
    const char *ending = conf_str(&d->settings, "out-marker");
    struct stat marker;

    if (!ending || out_name_parse(name).resend_of)
        return false;
    if (file_stat(d->context, claimed_marker_path(about), &marker) == X4_OK)
        return false;
    if (fstatat(folder, path_of("%s%s", name, ending).text, &marker, AT_SYMLINK_NOFOLLOW) != 0)
        return true;
    return !S_ISREG(marker.st_mode);
}

static bool marks_a_file(const struct drop *d, int folder, const char *name)
{
    const char *ending = conf_str(&d->settings, "out-marker");
    struct stat about;
    struct path data_file;

    if (!name_ends_in(name, ending))
        return false;
    data_file = path_of("%.*s", (int)(strlen(name) - strlen(ending)), name);
    return fstatat(folder, data_file.text, &about, AT_SYMLINK_NOFOLLOW) == 0;
}

/* This changes whenever the file is written, replaced, linked or given other permissions. */
static struct path state_of(const struct stat *about)
{
    return path_of("%s %llu %lld.%ld", file_version(about).text, (unsigned long long)about->st_ino,
                   (long long)about->st_ctim.tv_sec, about->st_ctim.tv_nsec);
}

static void note_in(struct failure *first, const struct listing *s, const char *name,
                    const char *what)
{
    const struct watched_file *seen = watched_files_find(&s->watched, name);

    if (!failure_is_set(first))
        *first = failure_at("cannot send", path_of("%s/out/%s", s->partner->name, name), what);
    if (seen && seen->put_ms > first->newest_ms)
        first->newest_ms = seen->put_ms;
}

static void note_problem(struct listing *s, const char *name, const char *what)
{
    note_in(&s->problem, s, name, what);
}

static bool is_old(const struct drop *d, const struct listing *s, const struct watched_file *seen)
{
    return s->now_ms - seen->arrived_ms >= conf_int(&d->settings, "out-alarm") * SECOND_MS;
}

static void note_problem_if_old(struct drop *d, struct listing *s, const struct watched_file *seen,
                                const char *what)
{
    if (is_old(d, s, seen))
        note_problem(s, seen->name, what);
}

static bool has_settled(struct drop *d, struct listing *s, const struct watched_file *seen,
                        const char *setting)
{
    if (s->now_ms >= seen->since_ms + conf_int(&d->settings, setting) * SECOND_MS)
        return true;
    if (seen->has_changed)
        note_problem_if_old(d, s, seen, "the file is still being written");
    d->has_pending_files = true;
    return false;
}

/* A changed file keeps only the age from its `earlier` entry. The age of a new file counts from the
 * inode's change time, so that a restart does not reset it. */
static struct watched_file *new_observation(const struct listing *s, const char *name,
                                            const struct stat *about,
                                            const struct watched_file *earlier)
{
    struct watched_file *seen = watched_file_new(name, state_of(about).text);
    const int64_t age_ms = clock_wall_ms() - about->st_ctime * SECOND_MS;

    if (!seen)
        return NULL;
    seen->since_ms = seen->arrived_ms = s->now_ms;
    seen->put_ms = earlier ? earlier->put_ms : file_changed_ms(about);
    seen->set_back_s = clock_steps_before_file(&s->partner->clock_steps, about);
    seen->has_changed = earlier != NULL;
    if (earlier)
        seen->arrived_ms = earlier->arrived_ms;
    else if (age_ms > 0)
        seen->arrived_ms -= age_ms;
    return seen;
}

static bool is_unchanged(const struct watched_file *seen, const struct stat *about)
{
    return strcmp(seen->state, state_of(about).text) == 0;
}

/* Moves a file's entry from the previous listing to this one, or creates it. Returns NULL if there
 * is no memory. */
static struct watched_file *update_observation(struct listing *s, const char *name,
                                               const struct stat *about)
{
    struct watched_file *seen = watched_files_remove(&s->partner->watched, name);

    if (seen && seen->is_taken)
        watched_file_free(&seen);
    if (!seen || !is_unchanged(seen, about)) {
        struct watched_file *earlier = seen;

        seen = new_observation(s, name, about, earlier);
        watched_file_free(&earlier);
    }
    if (!seen || !watched_files_add(&s->watched, seen))
        return NULL;
    return seen;
}

/* Waiting for the whole settle time again would lengthen each restart. The kernel sets an inode's
 * change time, so on a local disk it shows how long the file has been unchanged. Never more than
 * "settle" is counted, in case the clock has been set. */
static void count_time_before_start(const struct drop *d, const struct listing *s, int folder,
                                    struct watched_file *seen)
{
    const int64_t settle_ms = conf_int(&d->settings, "settle") * SECOND_MS;
    const int64_t unchanged_ms = s->wall_ms - seen->put_ms;

    if (d->once || unchanged_ms <= 0 || !is_on_local_disk(folder))
        return;
    seen->since_ms -= unchanged_ms < settle_ms ? unchanged_ms : settle_ms;
}

/* An ATS file becomes a candidate even if it is not ready, so that it keeps its place in the order.
 * No file is sent in the round in which it is first seen, because that listing may have missed an
 * earlier file. A file without an end-of-message signal is eventually picked up and rejected. */
static int examine_ats_file(struct drop *d, struct listing *s, struct watched_file *seen,
                            bool is_unmarked)
{
    struct candidate c = {seen, .is_new = !seen->is_peeked};
    const int error = c.is_new ? ats_file_peek(d, seen) : X4_OK;
    const bool has_end = seen->has_end;
    const bool is_truncated = !has_end && conf_enum(&s->partner->settings, "check");

    if (error && error != X4_ENOTFOUND)
        note_problem(s, seen->name, "the file cannot be read");
    c.priority = seen->priority;
    c.must_wait = c.is_new || is_unmarked;
    if (c.priority != ATS_SS || !has_end) {
        if (!has_settled(d, s, seen, is_truncated ? "settle-unseen" : "settle"))
            c.must_wait = true;
    }
    if (c.priority == ATS_SS && is_truncated && has_settled(d, s, seen, "settle"))
        s->partner->has_truncated_distress = true;
    if (c.is_new && has_end)
        d->has_more = true;
    if (c.is_new && !error)
        d->has_pending_files = true;
    if (error != X4_EDENIED)
        buf_append(&s->candidates, &c, sizeof(c));
    return X4_OK;
}

static struct candidate candidate_of(struct watched_file *seen, const struct stat *about)
{
    struct candidate c = {seen, about->st_mtim, about->st_ctim, about->st_ino};

    if (c.modified.tv_sec <= INT64_MAX - seen->set_back_s) /* An application can set any time. */
        c.modified.tv_sec += seen->set_back_s;
    c.changed.tv_sec += seen->set_back_s;
    return c;
}

/* A listing can miss a file that is created meanwhile, and yet show a later file. That later file
 * settles a round sooner, and must wait. A file that keeps changing delays no other. */
static bool follows_unsettled_file(const struct listing *s, const struct candidate *c)
{
    return s->unsettled.tv_sec && compare_times(s->unsettled, c->changed) < 0;
}

/* Checks one name in "out". Links are never sent, because they could point to files that only
 * x400drop may read. */
static int examine_file(struct drop *d, int folder, const char *name, void *listing)
{
    struct listing *s = listing;
    const char *hold_reason = name_hold_reason(d, name);
    /* Files with unsendable names may fill only half of the table. */
    const size_t watched_limit = hold_reason ? WATCHED_MAX / 2 : WATCHED_MAX;
    struct watched_file *seen;
    struct stat about;

    if (s->watched.count >= watched_limit)
        return X4_OK;
    if (watched_files_find(&s->watched, name)) /* A file that was replaced can be listed twice. */
        return X4_OK;
    if (is_ignored(d, name) || marks_a_file(d, folder, name))
        return X4_OK;
    if (fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW))
        return X4_OK;
    seen = update_observation(s, name, &about);
    if (!seen)
        return drop_fail(d, X4_ENOMEM, "out of memory");
    if (!s->partner->was_listed)
        count_time_before_start(d, s, folder, seen);
    if (!s->partner->was_listed && is_on_local_disk(folder))
        clock_steps_note_old_file(&s->partner->clock_steps, &about);
    if (hold_reason && is_old(d, s, seen))
        note_in(&s->skipped, s, name, hold_reason);
    if (hold_reason) {
        s->partner->held_count++;
        return X4_OK;
    }
    hold_reason = seen->objection;
    if (!hold_reason && S_ISREG(about.st_mode) && lacks_marker(d, folder, name, &about))
        hold_reason = "the marker file is missing";
    if (hold_reason) {
        s->partner->held_count++;
        note_problem_if_old(d, s, seen, hold_reason);
    }
    if (d->station && S_ISREG(about.st_mode) && about.st_nlink == 1)
        return examine_ats_file(d, s, seen, hold_reason != NULL);
    if (hold_reason)
        return X4_OK;
    if (!has_settled(d, s, seen, "settle")) {
        const struct timespec changed = candidate_of(seen, &about).changed;

        if (!seen->has_changed &&
            (!s->unsettled.tv_sec || compare_times(changed, s->unsettled) < 0))
            s->unsettled = changed;
        return X4_OK;
    }
    if (!S_ISREG(about.st_mode)) {
        note_problem(s, name,
                     S_ISLNK(about.st_mode) ? "the file is a symbolic link" : "not a regular file");
    } else if (about.st_nlink > 1) {
        note_problem(s, name, "the file has more than one hard link");
    } else {
        const struct candidate candidate = candidate_of(seen, &about);

        buf_append(&s->candidates, &candidate, sizeof(candidate));
    }
    return X4_OK;
}

static bool is_complete(struct drop *d, struct listing *s, const struct watched_file *seen, int fd)
{
    const enum writers writers = writers_of(fd);

    if (writers == SOME_WRITER)
        note_problem_if_old(d, s, seen, "another program has the file open for writing");
    if (writers != WRITERS_UNSEEN || seen->has_end)
        return writers != SOME_WRITER;
    if (!d->has_warned_of_unseen_writers)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_WRITERS_UNSEEN,
                  EV_STR("partner", s->partner->name), EV_STR("file", seen->name),
                  EV_INT("seconds", conf_int(&d->settings, "settle-unseen")));
    d->has_warned_of_unseen_writers = true;
    return has_settled(d, s, seen, "settle-unseen");
}

/* A large file remains in "out" until the worker has sent the previous one. */
static bool waits_for_worker(struct drop *d, const struct listing *s, int fd)
{
    struct stat about;

    if (!s->partner->waits_for_worker && !d->sending->is_busy)
        return false;
    if (fstat(fd, &about) || !worker_should_take(d, d->sending, about.st_size))
        return false;
    s->partner->waits_for_worker = true;
    return true;
}

/* Checks the file's content. A large file is scanned over several turns. The reason for holding a
 * file is saved, so that the file is read only once. */
static bool passes_scan(struct drop *d, struct listing *s, struct watched_file *seen, int fd)
{
    const char *name = seen->name;
    const struct ipm_source file = descriptor_source(&fd, (uint64_t)lseek(fd, 0, SEEK_END));
    const char *hold_reason;
    int error = submit_check_size_limit(d->context, (int64_t)file.len);

    if (!error)
        error = envelope_check(d, s->partner, seen, &file);
    if (!error || error == X4_ENOTFOUND)
        return !error;
    if (error == X4_EAGAIN) {
        s->partner->waits_for_worker = true;
        d->has_more = true;
        return false;
    }
    if (error != X4_EINVAL) {
        note_problem(s, name, "the file cannot be read");
        return false;
    }
    hold_reason = d->context->failure.reason;
    LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_HELD, EV_STR("partner", s->partner->name),
              EV_STR("file", name), EV_STR("detail", hold_reason));
    seen->objection = strdup(hold_reason);
    watched_file_discard_scan(seen);
    s->partner->held_count++;
    note_problem_if_old(d, s, seen, hold_reason);
    return false;
}

/* Starts the submission of a file. A file in unknown/out is instead moved to its recipient's "out"
 * folder, and is sent in that partner's turn. */
static int take_or_forward(struct drop *d, struct listing *s, struct watched_file *seen,
                           const struct stat *about)
{
    static const struct file_scan unscanned;
    const struct file_scan *scan = seen->scan ? seen->scan : &unscanned;
    const char *name = seen->name;
    const struct path path = path_of("%s/out/%s", s->partner->name, name);
    const struct partner *recipient = envelope_recipient(d, &scan->edi.first);
    const char *marker = conf_str(&d->settings, "out-marker");
    struct stat left;
    int error = X4_OK;

    if (marker)
        error =
            file_move(d->context, path_of("%s%s", path.text, marker), claimed_marker_path(about));
    if (error && error != X4_ENOTFOUND)
        return error;
    if (recipient && recipient != s->partner) {
        error = file_move_new(d->context, path, path_of("%s/out/%s", recipient->name, name));
        if (!error)
            d->has_more = true;
        if (error == X4_EEXIST)
            note_problem_if_old(d, s, seen,
                                "a file with the same name is already in the partner's out folder");
        else
            seen->is_taken = true;
        return error == X4_EEXIST ? X4_OK : error;
    }
    error = s->take(d, s->partner, name, about, scan);
    if (!fstatat(d->context->root, path.text, &left, AT_SYMLINK_NOFOLLOW) &&
        left.st_ino == about->st_ino)
        return error;
    unlinkat(d->context->root, claimed_marker_path(about).text, 0);
    if (edi_scan_verdict(&scan->edi) == EDI_MISCOUNTED && conf_enum(&s->partner->settings, "check"))
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_MISCOUNTED,
                  EV_STR("partner", s->partner->name), EV_STR("file", name));
    seen->is_taken = true;
    return error;
}

/* On success, *about has the current attributes of the file. */
static bool is_ready_to_send(struct drop *d, struct listing *s, struct watched_file *seen, int fd,
                             struct stat *about)
{
    const bool is_aftn_message = d->station && !ats_file_is_bulletin(d, seen->name);

    if (!is_complete(d, s, seen, fd) || fstat(fd, about))
        return false;
    /* An oversized file is taken unread, and then refused. In unknown/out it is held instead. */
    if (s->partner->address_count && submit_check_size_limit(d->context, about->st_size))
        return true;
    if (waits_for_worker(d, s, fd))
        return false;
    if (!is_aftn_message && !passes_scan(d, s, seen, fd))
        return false;
    /* The writer may not have flushed the file, and a retry after a power failure needs all data.
     */
    if (!durable_flush(fd) || fstat(fd, about)) {
        note_problem(s, seen->name, strerror(errno));
        return false;
    }
    return true;
}

static int take_if_ready(struct drop *d, struct listing *s, struct watched_file *seen)
{
    const char *name = seen->name;
    const int fd = file_open(d->context, path_of("%s/out/%s", s->partner->name, name), O_RDONLY);
    struct stat about;
    bool is_ready;

    if (fd < 0) {
        if (fd != X4_ENOTFOUND)
            note_problem(s, name,
                         fd == X4_EDENIED ? "x400drop does not have permission to read the file"
                                          : d->context->failure.reason);
        return X4_OK;
    }
    is_ready = is_ready_to_send(d, s, seen, fd, &about);
    close(fd);
    if (!is_ready || !is_unchanged(seen, &about))
        return X4_OK;
    return take_or_forward(d, s, seen, &about);
}

/* An ATS message that cannot be sent yet holds back later messages of its priority, or of all
 * priorities if its own is not known yet. Distress messages are held back only until the next
 * round. */
static int take_in_order(struct drop *d, struct listing *s, const struct candidate *c)
{
    const bool is_priority_held = s->held & 1u << c->priority;
    const bool can_block_others = c->priority != ATS_SS || c->is_new;
    int error = X4_OK;

    if (!c->must_wait && !is_priority_held)
        error = take_if_ready(d, s, c->seen);
    if (!d->station)
        return error;
    /* A truncated bulletin is held indefinitely, so later files must be able to pass it. */
    if (c->seen->objection)
        return error;
    if (!c->seen->is_taken && can_block_others)
        s->held |= c->priority ? 1u << c->priority : ~0u;
    return error;
}

int pick_fail_if_misplaced(struct drop *d, int folder, const char *name, void *place)
{
    struct stat about;

    if (is_ignored(d, name))
        return X4_OK;
    if (fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) || !S_ISREG(about.st_mode))
        return X4_OK;
    if (clock_wall_ms() / SECOND_MS - about.st_ctime < conf_int(&d->settings, "out-alarm"))
        return X4_OK;
    d->context->failure = failure_at("cannot send", path_of("%s", name),
                                     path_of("it is %s", (const char *)place).text);
    d->context->failure.is_file_name = true;
    return X4_EEXIST;
}

int pick_files(struct drop *d, struct partner *partner, pick_fn *take)
{
    struct listing s = {
        .now_ms = clock_ms(), .wall_ms = clock_wall_ms(), .partner = partner, .take = take};
    struct candidate *candidates;
    size_t count;
    int64_t until_ms;
    int error;

    clock_steps_begin_listing(&partner->clock_steps, !partner->was_listed);
    partner->held_count = 0;
    buf_init(&s.candidates, WATCHED_MAX * sizeof(*candidates));
    error = folder_each(d, path_of("%s/out", partner->name), examine_file, &s);
    watched_files_clear(&partner->watched);
    partner->watched = s.watched;
    partner->was_listed = true;
    candidates = (void *)s.candidates.p;
    count = s.candidates.len / sizeof(*candidates);
    candidates_sort(candidates, count);
    until_ms = clock_ms() + d->turn_ms;
    for (size_t i = 0; !error && i < count; i++) {
        if (clock_ms() >= until_ms) {
            d->has_pending_files = true;
            break;
        }
        if (partner->waits_for_worker && d->overtake != OVERTAKE_ALL)
            break;
        if (follows_unsettled_file(&s, &candidates[i]))
            break;
        error = take_in_order(d, &s, &candidates[i]);
    }
    buf_free(&s.candidates);
    if (error)
        return error;
    d->context->failure = s.problem;
    fault_set(d, FAULT_HELD_FILE, partner->name, failure_is_set(&s.problem));
    d->context->failure = s.skipped;
    fault_set(d, FAULT_SKIPPED_FILE, partner->name, failure_is_set(&s.skipped));
    return X4_OK;
}
