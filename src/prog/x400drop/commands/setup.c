/* SPDX-License-Identifier: Apache-2.0 */
/* The command "setup", which creates or updates the configuration for a provider's mailbox.
 *
 * A new configuration is saved even if the test fails, so that it can be corrected step by step.
 * An existing one may be in use, so it is replaced only after a successful test. */
#include "prog/x400drop/commands/commands.h"

#include "cli/output/output.h"
#include "conf/document/document.h"
#include "io/file.h"
#include "os/file/durable.h"
#include "prog/x400drop/core/folders.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "prog/x400drop/mailbox/password.h"
#include "prog/x400drop/settings/settings.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <pwd.h>
#include <stdlib.h>
#include <unistd.h>

struct update {
    const char *file;
    bool exists;
    struct buf old_text;
    char *new_text;             /* NULL if the options change nothing */
    char password[ANSWER_SIZE]; /* empty if the current password is kept */
};

static int fail_for_file(struct drop *d, const char *file)
{
    return drop_fail(d, X4_ECONFIG, "%s: %s", file, strerror(errno));
}

static int load_old_settings(struct drop *d, struct update *u, json_t **settings)
{
    const char *problem;

    u->exists = access(u->file, F_OK) == 0;
    if (!u->exists) {
        *settings = json_object();
        return X4_OK;
    }
    problem = io_file_read(u->file, &u->old_text);
    if (problem)
        return drop_fail(d, X4_ECONFIG, "%s: %s", u->file, problem);
    *settings = settings_parse(u->file, buf_view(&u->old_text));
    if (!*settings)
        return drop_fail(d, X4_ECONFIG, "correct or delete %s, and run setup again", u->file);
    if (!json_object_get(*settings, "provider"))
        return drop_fail(d, X4_ECONFIG,
                         "%s does not configure a provider; specify another file with -c", u->file);
    return X4_OK;
}

static json_t *default_password_file(const char *file)
{
    char directory[PATH_MAX];

    if (*file != '/' && getcwd(directory, sizeof(directory)))
        return json_sprintf("%s/%s.password", directory, file);
    return json_sprintf("%s.password", file);
}

/* Builds the new configuration, validates it, and loads it into struct drop. */
static int prepare_settings(struct drop *d, const struct setup *s, struct update *u)
{
    json_t *old = NULL;
    json_t *settings = NULL;
    json_t *provider;
    int error = load_old_settings(d, u, &old);

    if (!error) {
        settings = json_deep_copy(old);
        error = setup_apply_options(d, s, settings);
    }
    provider = json_object_get(settings, "provider");
    if (!error && !json_object_get(provider, "password-file"))
        json_object_set_new(provider, "password-file", default_password_file(u->file));
    if (!error && !json_equal(old, settings)) {
        u->new_text = conf_yaml_print(settings);
        if (!u->new_text)
            error = drop_fail(d, X4_ENOMEM, "out of memory");
    }
    json_decref(settings);
    json_decref(old);
    if (error)
        return error;
    error = settings_read_text(d, u->file,
                               u->new_text ? slice_str(u->new_text) : buf_view(&u->old_text));
    if (error)
        return drop_fail(d, error, "correct the options; %s was not written", u->file);
    return X4_OK;
}

/* The service runs as its own user, and may write only where its systemd unit allows it. */
static int make_top_folder(struct drop *d, bool is_for_service)
{
    const char *path = conf_str(&d->settings, "folders");
    const struct passwd *user = is_for_service && geteuid() == 0 ? getpwnam("x400drop") : NULL;

    if (is_for_service)
        printf("the service needs ReadWritePaths=%s (systemctl edit x400drop-remote)\n", path);
    if (access(path, F_OK) == 0)
        return X4_OK;
    if (!durable_make_folder(path, 0755))
        return fail_for_file(d, path);
    if (user && lchown(path, user->pw_uid, user->pw_gid))
        return fail_for_file(d, path);
    if (chmod(path, 02750))
        return fail_for_file(d, path);
    return X4_OK;
}

static int read_password(struct drop *d, struct update *u)
{
    const bool can_keep =
        u->exists && access(conf_str(&d->provider.settings, "password-file"), F_OK) == 0;

    if (ask_password(can_keep ? "Password (empty keeps the current one):" : "Password:",
                     u->password)) {
        if (strlen(u->password) > MTS_UB_PASSWORD)
            return drop_fail(d, X4_ECONFIG, "the password is longer than %d characters",
                             MTS_UB_PASSWORD);
        return X4_OK;
    }
    *u->password = '\0';
    if (!can_keep)
        return drop_fail(d, X4_ECONFIG, "no password was entered");
    return X4_OK;
}

/* Replaces a file atomically, and preserves its owner, its mode and any symbolic link to it. */
static bool replace_file(const char *file, struct slice text, mode_t new_mode)
{
    char target[PATH_MAX];
    struct stat old;

    if (!realpath(file, target) || stat(target, &old))
        return durable_replace(file, text, new_mode);
    if (!durable_replace(target, text, old.st_mode & 0777))
        return false;
    return geteuid() != 0 || lchown(target, old.st_uid, old.st_gid) == 0;
}

/* Only the owner may read the password file, because everyone who uses the folders is a member of
 * x400drop's group. */
static int save_password(struct drop *d, const struct update *u)
{
    const char *file = conf_str(&d->provider.settings, "password-file");
    const char *folders = conf_str(&d->settings, "folders");
    const bool is_new = access(file, F_OK) != 0;
    struct password_files files;
    struct stat top;

    if (stat(folders, &top))
        return fail_for_file(d, folders);
    if (!replace_file(file, slice_str(u->password), 0600))
        return fail_for_file(d, file);
    if (is_new && geteuid() == 0 && lchown(file, top.st_uid, (gid_t)-1))
        return fail_for_file(d, file);
    /* The second password from an interrupted change is obsolete now. */
    password_files_of(&d->provider, &files);
    unlink(files.pending);
    printf("written: %s\n", file);
    return X4_OK;
}

static int save(struct drop *d, const struct update *u)
{
    const struct path copy = path_of("%s.old", u->file);
    struct path directory = path_of("%s", u->file);
    int error = X4_OK;

    if (!durable_make_folder(dirname(directory.text), 0755))
        return fail_for_file(d, u->file);
    if (*u->password || !u->exists)
        error = save_password(d, u);
    if (error || !u->new_text)
        return error;
    /* Keep a copy of the old file, because its comments are lost when it is rewritten. */
    if (u->exists && !durable_replace(copy.text, buf_view(&u->old_text), 0600))
        return fail_for_file(d, copy.text);
    if (!replace_file(u->file, slice_str(u->new_text), 0644))
        return fail_for_file(d, u->file);
    printf("written: %s\n", u->file);
    if (u->exists)
        printf("the previous version is in %s; restart x400drop if it is running\n", copy.text);
    return X4_OK;
}

static int test_and_save(struct drop *d, const struct update *u)
{
    int error = u->exists ? X4_OK : save(d, u);

    fflush(stdout);
    if (error)
        return error;
    client_init(d->client, d->context, &d->provider);
    d->client->remote.password = *u->password ? u->password : NULL;
    error = folders_check_top(d, true);
    if (!error)
        error = test_configuration(d);
    client_free(d->client);
    if (!error)
        return u->exists ? save(d, u) : X4_OK;
    failure_add_prefix(&d->context->failure,
                       u->exists ? "the test failed, so nothing was changed"
                                 : "the configuration was saved, but the test failed (use --trace "
                                   "to investigate)");
    return error;
}

int setup_run(struct drop *d, const struct setup *s, const char *file)
{
    struct update u = {.file = file};
    int error;

    buf_init(&u.old_text, CONF_FILE_MAX);
    umask(0022); /* The service and monitors have to read the configuration. */
    error = prepare_settings(d, s, &u);
    if (!error)
        error = make_top_folder(d, s->folders && strcmp(file, REMOTE_CONFIG) == 0);
    if (!error)
        error = read_password(d, &u);
    if (!error)
        error = test_and_save(d, &u);
    explicit_bzero(u.password, sizeof(u.password));
    buf_free(&u.old_text);
    free(u.new_text);
    return error;
}
