/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400-admin/state.h"

#include "prog/x400-admin/audit.h"
#include "prog/x400-admin/secret.h"
#include "prog/x400-admin/sessions.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

bool state_write_file(const char *path, struct slice content, mode_t mode)
{
    char fresh[PATH_MAX + sizeof(".new")];
    ssize_t written;
    bool good;
    int fd;

    snprintf(fresh, sizeof(fresh), "%s.new", path);
    unlink(fresh);
    fd = open(fresh, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
    if (fd < 0)
        return false;
    while (content.len > 0 && (written = write(fd, content.p, content.len)) > 0)
        content = slice_from(content, (size_t)written);
    good = content.len == 0 && fsync(fd) == 0;
    return close(fd) == 0 && good && rename(fresh, path) == 0;
}

static const char *path_of(const struct console *c, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/state.json", c->state);
    return path;
}

void state_load(struct console *c)
{
    char path[PATH_MAX];
    json_error_t error;
    json_t *all = json_load_file(path_of(c, path), 0, &error);

    if (!all && access(path, F_OK) == 0)
        AUDIT(c, EVENT_CONSOLE_FILE, EV_STR("file", path),
              EV_STR("detail", "it is unreadable or damaged; everybody signs in anew"));
    accounts_set(c->accounts, json_incref(json_object_get(all, "accounts")),
                 accounts_ticket(c->accounts));
    sessions_import(c->sessions, all);
    audit_import(c->audit, json_object_get(all, "events"));
    json_decref(all);
}

static char *state_text(struct console *c)
{
    json_t *all = sessions_export(c->sessions);
    char *text;

    json_object_set_new(all, "accounts", accounts_all(c->accounts));
    json_object_set_new(all, "events", audit_export(c->audit));
    text = json_dumps(all, JSON_COMPACT);
    json_decref(all);
    return text;
}

void state_save(struct console *c)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static char saved[DIGEST_TEXT];
    static bool failing;
    char path[PATH_MAX], digest[DIGEST_TEXT], *text;

    pthread_mutex_lock(&lock);
    text = state_text(c);
    secret_digest(slice_str(text ? text : ""), digest);
    if (text && (failing || strcmp(digest, saved) != 0)) {
        const bool good = state_write_file(path_of(c, path), slice_str(text), 0600);

        if (!good && !failing) {
            AUDIT(c, EVENT_CONSOLE_FILE, EV_STR("file", path), EV_STR("detail", strerror(errno)));
            unlink(path); /* or a restart would bring ended sessions back */
        }
        failing = !good;
        memcpy(saved, digest, sizeof(saved));
    }
    pthread_mutex_unlock(&lock);
    free(text);
}
