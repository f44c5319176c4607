/* SPDX-License-Identifier: Apache-2.0 */
/* Implements --restore-state, with which x400-backup puts extracted folders into place.
 *
 * A partner's folder and its subfolders may be mounted elsewhere, as for SFTP or in a container.
 * Such a mount follows a directory that is moved, so these directories stay, and only their
 * contents are exchanged. Their users keep access meanwhile and we may be root, so every operation
 * is relative to an open directory, and follows no link. */
#include "prog/x400drop/commands/commands.h"

#include "base/words.h"
#include "cli/output/output.h"
#include "prog/x400drop/core/restored.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/xattr.h>
#include <unistd.h>

/* Backups skip the names with this prefix. These three names are shared with dist/backup. */
#define ASIDE_PREFIX ".before-restore"
#define EXTRACTED    ASIDE_PREFIX "-extracted"
#define STAMPS       "backups.txt"

enum { LEVEL_TOP, LEVEL_PARTNER, LEVEL_FILES };

/* A directory whose entries are being handled, and the directory to which they go. */
struct move {
    struct drop *d;
    int from, to;
    int level;
    struct path path; /* of `from` for messages, without the top folder */
    const char *top;  /* begins the paths that are listed */
    bool replaces;    /* The extracted folders are a whole state, not only its lost folders. */
};

typedef int entry_fn(const struct move *m, const char *name);

static int fail(const struct move *m, const char *action, const char *name)
{
    return file_fail(m->d->context, action, path_of("%s%s", m->path.text, name));
}

static int open_folder(int parent, const char *name)
{
    return openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

static void close_folder(int fd)
{
    if (fd >= 0)
        close(fd);
}

/* The names are read first, because the visitor moves the entries. */
static int each_entry(const struct move *m, entry_fn *visit)
{
    struct dirent **entries;
    const int count = scandirat(m->from, ".", &entries, NULL, alphasort);
    int error = X4_OK;

    if (count < 0)
        return fail(m, "list", ".");
    for (int i = 0; i < count; i++) {
        if (!error && words_index(".|..", entries[i]->d_name) < 0)
            error = visit(m, entries[i]->d_name);
        free(entries[i]);
    }
    free(entries);
    return error;
}

/* Opens the subdirectory `name` of both directories, where it exists. */
static struct move enter(const struct move *m, const char *name)
{
    struct move inner = *m;

    inner.from = open_folder(m->from, name);
    inner.to = open_folder(m->to, name);
    inner.level++;
    inner.path = path_of("%s%s/", m->path.text, name);
    return inner;
}

static void leave(const struct move *inner)
{
    close_folder(inner->from);
    close_folder(inner->to);
}

static bool is_permanent_folder(const struct move *m, const char *name)
{
    struct stat about;

    return m->level < LEVEL_FILES && *name != '.' &&
           fstatat(m->from, name, &about, AT_SYMLINK_NOFOLLOW) == 0 && S_ISDIR(about.st_mode);
}

/* A name that is in use gets the suffix .~N~. An application may just have collected the file. */
static int move_entry(const struct move *m, const char *name)
{
    enum { SUFFIX_MAX = 14 };
    struct path free_name = path_of("%s", name);
    struct stat about;

    for (int n = 1; fstatat(m->to, free_name.text, &about, AT_SYMLINK_NOFOLLOW) == 0; n++)
        free_name = path_of("%.*s.~%d~", NAME_MAX - SUFFIX_MAX, name, n);
    if (renameat(m->from, name, m->to, free_name.text) && errno != ENOENT)
        return fail(m, "move", name);
    return X4_OK;
}

static bool copy_acl(const struct move *m, const char *attribute)
{
    char acl[XATTR_SIZE_MAX];
    const ssize_t len = fgetxattr(m->from, attribute, acl, sizeof(acl));

    if (len >= 0)
        return fsetxattr(m->to, attribute, acl, (size_t)len, 0) == 0;
    return fremovexattr(m->to, attribute) == 0 || errno == ENODATA || errno == ENOTSUP;
}

/* An ordinary user cannot restore owners, nor change the folders of others. */
static int copy_permissions(const struct move *m)
{
    struct stat about;

    if (fstat(m->from, &about))
        return fail(m, "read", ".");
    if (fchown(m->to, about.st_uid, about.st_gid) == 0 && copy_acl(m, "system.posix_acl_access") &&
        copy_acl(m, "system.posix_acl_default") && fchmod(m->to, about.st_mode & ALLPERMS) == 0)
        return X4_OK;
    return errno == EPERM && geteuid() != 0 ? X4_OK : fail(m, "set the permissions of", ".");
}

/* ---- files that may have been processed since the backup ------------------------------------- */

/* Applications act on any file in "in", as we do in "out", so no saved file may reappear there. */
static int divert_folder(const struct move *m, const char *name)
{
    const struct path diverted = path_of("restored-%s", name);
    struct move inner;
    int error;

    if (words_index("in|out", name) < 0 || !is_permanent_folder(m, name))
        return X4_OK;
    if (mkdirat(m->from, diverted.text, S_IRWXU) && errno != EEXIST)
        return fail(m, "create", diverted.text);
    inner = enter(m, name);
    inner.to = open_folder(m->from, diverted.text);
    error = copy_permissions(&inner);
    if (!error)
        error = each_entry(&inner, move_entry);
    leave(&inner);
    unlinkat(m->from, diverted.text, AT_REMOVEDIR); /* This fails unless it is empty. */
    return error;
}

static int visit_folder(const struct move *m, const char *name, entry_fn *visit)
{
    struct move inner;
    int error;

    if (!is_permanent_folder(m, name))
        return X4_OK;
    inner = enter(m, name);
    error = each_entry(&inner, visit);
    leave(&inner);
    return error;
}

static int divert_partner(const struct move *m, const char *name)
{
    return visit_folder(m, name, divert_folder);
}

static int list_diverted(const struct move *m, const char *name)
{
    if (m->level == LEVEL_FILES)
        print_line(stdout, "%s/%s%s: set aside; it may have been processed since the backup",
                   m->top, m->path.text, name);
    else if (m->level == LEVEL_TOP ? strcmp(name, "lost+found") != 0
                                   : words_index("restored-in|restored-out", name) >= 0)
        return visit_folder(m, name, list_diverted);
    return X4_OK;
}

/* ---- the previous contents ------------------------------------------------------------------- */

/* .Filesystem_status is Pacemaker's. */
static bool is_foreign(const struct move *m, const char *name)
{
    return m->level == LEVEL_TOP && (words_index("lost+found|.Filesystem_status", name) >= 0 ||
                                     strncmp(name, ASIDE_PREFIX, strlen(ASIDE_PREFIX)) == 0);
}

/* The backup may lack such a file, and nobody would look for it among the previous contents. */
static void mention_if_in_transit(const struct move *m, const char *name)
{
    const bool is_unsent = name_ends_in(m->path.text, "/out/");

    if (m->level == LEVEL_FILES && (is_unsent || name_ends_in(m->path.text, "/in/")))
        print_line(stdout, "%s/%s%s: it had not been %s from the previous folders", m->top,
                   m->path.text, name, is_unsent ? "sent" : "collected");
}

static int set_aside(const struct move *m, const char *name)
{
    struct move inner;
    int error;

    if (is_foreign(m, name))
        return X4_OK;
    if (!is_permanent_folder(m, name)) {
        mention_if_in_transit(m, name);
        return move_entry(m, name);
    }
    if (mkdirat(m->to, name, S_IRWXU))
        return fail(m, "set aside", name);
    inner = enter(m, name);
    error = each_entry(&inner, set_aside);
    leave(&inner);
    unlinkat(m->to, name, AT_REMOVEDIR);
    return error;
}

/* STAMPS goes first and x400-backup writes it last, so that half a state never counts as intact. */
static int set_all_aside(struct move live)
{
    const time_t now = clock_wall_ms() / SECOND_MS;
    char aside[PATH_MAX], stamp[sizeof("20301224T180000Z")] = "";
    struct tm tm;
    int error;

    if (gmtime_r(&now, &tm))
        strftime(stamp, sizeof(stamp), "%Y%m%dT%H%M%SZ", &tm);
    snprintf(aside, sizeof(aside), "%s/" ASIDE_PREFIX "-%s.XXXXXX", live.top, stamp);
    if (!mkdtemp(aside))
        return file_fail_outside(live.d->context, "create", aside);
    live.top = aside;
    live.to = open_folder(AT_FDCWD, aside);
    error = move_entry(&live, STAMPS);
    if (!error)
        error = each_entry(&live, set_aside);
    close_folder(live.to);
    if (rmdir(aside))
        print_line(stdout, "The previous drop folders are in %s", aside);
    return error;
}

/* ---- the extracted contents ------------------------------------------------------------------ */

static int install(const struct move *m, const char *name)
{
    struct move inner;
    int error;

    if (!is_permanent_folder(m, name))
        return move_entry(m, name);
    inner = enter(m, name);
    if (inner.to < 0) {
        leave(&inner);
        return move_entry(m, name);
    }
    error = each_entry(&inner, install);
    if (!error && m->replaces)
        error = copy_permissions(&inner);
    leave(&inner);
    if (!error && unlinkat(m->from, name, AT_REMOVEDIR))
        return fail(m, "remove the extracted copy of", name);
    return error;
}

/* The backup appended to STAMPS just before it copied the folders. */
static int record_restore(const struct move *extracted, const struct stat *stamps)
{
    struct context *context = extracted->d->context;
    int error;

    context->root = extracted->from;
    error = restored_record_restore(extracted->d, (int64_t)stamps->st_mtime * SECOND_MS);
    context->root = extracted->to;
    if (!error && unlinkat(extracted->from, STAMPS, 0))
        return fail(extracted, "remove", STAMPS);
    return error;
}

int restore_state(struct drop *d, const char *directory)
{
    struct move live = {.d = d, .to = -1, .top = directory}, extracted = live;
    struct stat stamps;
    int error;

    live.from = d->context->root = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (live.from < 0)
        return file_fail_outside(d->context, "open", directory);
    extracted.from = open_folder(live.from, EXTRACTED);
    if (extracted.from < 0)
        return fail(&live, "open", EXTRACTED);
    extracted.replaces = fstatat(extracted.from, STAMPS, &stamps, AT_SYMLINK_NOFOLLOW) == 0;
    error = each_entry(&extracted, divert_partner);
    extracted.to = live.from;
    if (!error && extracted.replaces)
        error = record_restore(&extracted, &stamps);
    if (!error && extracted.replaces)
        error = set_all_aside(live);
    if (!error)
        error = each_entry(&extracted, install);
    close_folder(extracted.from);
    if (!error && unlinkat(live.from, EXTRACTED, AT_REMOVEDIR))
        return fail(&live, "remove", EXTRACTED);
    return error ? error : each_entry(&live, list_diverted);
}
