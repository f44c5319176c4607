/* SPDX-License-Identifier: Apache-2.0 */
/* The part of x400d -t that checks the rights to files and directories, without making or changing
 * any: whether x400d could write its store, socket and logs, and whether others can read its
 * private keys. */
#include "prog/x400d/preflight.h"

#include "base/error.h"
#include "conf/node/paths.h"
#include "daemon/daemon.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *directory_of(const char *path, char copy[PATH_MAX])
{
    snprintf(copy, PATH_MAX, "%s", path);
    return dirname(copy);
}

/* ---- each of these returns why the start could not use the path, or NULL --------------------- */

static const char *why_no_access(const char *path, int mode)
{
    return access(path, mode) ? strerror(errno) : NULL;
}

static const char *why_not_made(const char *path)
{
    char copy[PATH_MAX];

    return why_no_access(directory_of(path, copy), W_OK | X_OK);
}

static const char *why_not_writable(const char *path, bool is_directory)
{
    struct stat st;

    if (stat(path, &st))
        return errno == ENOENT ? why_not_made(path) : strerror(errno);
    if (S_ISDIR(st.st_mode) != is_directory)
        return strerror(is_directory ? ENOTDIR : EISDIR);
    return why_no_access(path, is_directory ? R_OK | W_OK | X_OK : W_OK);
}

/* The store follows no symbolic links, and sets the modes of its files, which only their owner may
 * do. */
static const char *why_not_own_file(const char *path)
{
    struct stat st;

    if (lstat(path, &st))
        return errno == ENOENT ? NULL : strerror(errno);
    if (!S_ISREG(st.st_mode))
        return "not a regular file";
    if (geteuid() != 0 && st.st_uid != geteuid())
        return "owned by another user";
    return why_no_access(path, R_OK | W_OK);
}

/* A socket that is in use is no fault, because the test is also run before a restart. */
static const char *why_no_socket(const struct daemon *d, const char *path)
{
    char copy[PATH_MAX];
    struct stat st;

    if (d->group != (gid_t)-1 && geteuid() != 0 && d->group != getegid() && !group_member(d->group))
        return "the x400d user is not a member of socket-group";
    if (lstat(path, &st) == 0) {
        if (!S_ISSOCK(st.st_mode))
            return "exists and is not a socket";
    } else if (errno != ENOENT) {
        return strerror(errno);
    }
    /* A socket in the store's directory is fine, because the start makes that directory first. */
    return strcmp(directory_of(path, copy), d->storage.name) == 0 ? NULL : why_not_made(path);
}

/* ---- the test -------------------------------------------------------------------------------- */

/* The test runs outside the systemd unit, and cannot know whether the unit will be used. So it only
 * remarks on a directory that the unit would not let x400d write. */
static void tell_of_unit(const char *directory)
{
    static const char *const writable[] = {"/var/lib/x400d", "/var/log/x400d", "/run/x400d",
                                           "/var/run/x400d", "/dev",           NULL};

    if (conf_path_is_hidden(directory))
        printf("%s: the systemd unit hides this directory, even with ReadWritePaths; to run "
               "under systemd, use a directory below /var/lib/x400d\n",
               directory);
    else if (!conf_path_is_below_any(directory, writable))
        printf("%s: under systemd, this directory must exist and the unit needs ReadWritePaths=%s "
               "(systemctl edit x400d)\n",
               directory, directory);
}

static bool is_usable(const struct daemon *d, const char *attribute, const char *path,
                      const char *why)
{
    if (why)
        fprintf(stderr, "%s: %s: %s: %s\n", d->config, attribute, path, why);
    return !why;
}

static bool test_store(const struct daemon *d, const char *directory)
{
    static const char *const names[] = {"lock",         "store.db", "store.db-wal",
                                        "store.db-shm", "contents", NULL};
    bool usable = true;

    if (!is_usable(d, "store", directory, why_not_writable(directory, true)))
        return false;
    for (const char *const *name = names; *name; name++) {
        char path[PATH_MAX];

        snprintf(path, sizeof(path), "%s/%s", directory, *name);
        usable = is_usable(d, "store", path, why_not_own_file(path)) && usable;
    }
    tell_of_unit(directory);
    return usable;
}

int preflight_paths(const struct daemon *d)
{
    const char *socket = conf_str(&d->node, "socket");
    bool usable = d->storage.engine != &engine_sqlite || test_store(d, d->storage.name);
    char copy[PATH_MAX];

    usable = is_usable(d, "socket", socket, why_no_socket(d, socket)) && usable;
    tell_of_unit(directory_of(socket, copy));
    for (size_t i = 0; i < conf_count(&d->node, "log"); i++) {
        int level;
        const char *to = conf_sink(&d->node, "log", i, &level);

        if (*to != '/')
            continue;
        usable = is_usable(d, "log", to, why_not_writable(to, false)) && usable;
        tell_of_unit(directory_of(to, copy));
    }
    return usable ? X4_OK : X4_ECONFIG;
}

/* ---- keys ------------------------------------------------------------------------------------ */

void preflight_find_exposed_keys(const struct daemon *d, const struct directory *directory)
{
    for (const struct conf_object *o = NULL; (o = directory_next(directory, CONF_STACK, o));) {
        const char *key = conf_str(o, "private-key");
        const char *client_key = conf_str(o, "client-private-key");

        daemon_check_key("x400d", key ? key : conf_str(o, "certificate"), d->group, d->log);
        daemon_check_key("x400d", client_key ? client_key : conf_str(o, "client-certificate"),
                         d->group, d->log);
    }
}
