/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400d/start_config.h"

#include "base/error.h"
#include "base/limits.h"
#include "confine/privileges.h"
#include "management/config/config.h"
#include "prog/x400d/preflight_database.h"
#include "prog/x400d/preflight_in_use.h"
#include "prog/x400d/preflight_paths.h"
#include "prog/x400d/store_copy.h"
#include "store/database.h"
#include "store/shared.h"
#include "store/sqlite/wal_audit.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *seed_of(const struct daemon *d)
{
    return conf_str(&d->node, "seed");
}

/* The first errors on stderr, and the very first in d->why. */
static void tell_errors(struct daemon *d, struct conf_errors *errors)
{
    conf_errors_print(errors);
    if (errors->count > 0)
        conf_error_print(errors, 0, d->why);
    conf_errors_free(errors);
}

/* What the site file makes of a directory, the empty one for a first start. */
static int read_seed(const struct daemon *d, const struct directory *from, struct directory **out,
                     struct conf_errors *errors)
{
    struct conf_document document = {.root = NULL};
    int error;

    *out = NULL;
    conf_errors_init(errors, seed_of(d));
    error = conf_document_load(seed_of(d), &document, errors);
    if (!error)
        error = directory_apply(from, &document, DIRECTORY_MERGE, out, errors);
    conf_document_free(&document);
    return error == X4_ENOMEM || !error ? error : X4_ECONFIG;
}

static int read_first_seed(struct daemon *d, struct directory **out)
{
    struct directory *empty = directory_empty();
    struct conf_errors errors;
    int error;

    *out = NULL;
    if (!empty)
        return X4_ENOMEM;
    error = read_seed(d, empty, out, &errors);
    tell_errors(d, &errors);
    directory_unref(&empty);
    return error;
}

/* The directory that is in the store. X4_ENOTFOUND: none that an MTA has ever run with, for that
 * needs a server. */
static int read_stored(struct daemon *d, struct store *store, struct directory **out)
{
    const struct directory *in_force = d->control ? mta_directory(d->mta) : NULL;
    struct conf_errors errors;
    int error = copy_refuse_unfinished(d, store);

    if (error)
        return error;
    conf_errors_init(&errors, "directory");
    error = control_load_directory_after(store, in_force, out, &errors);
    conf_errors_print(&errors);
    conf_errors_free(&errors);
    if (error && error != X4_ENOTFOUND)
        snprintf(d->why, sizeof(d->why), "the configuration in the store cannot be read: %s",
                 x4_strerror(error));
    if (error || directory_next(*out, CONF_SERVER, NULL))
        return error;
    directory_unref(out);
    return X4_ENOTFOUND;
}

/* ---- a site file that is not read any more --------------------------------------------------- */

/* Was it written after the store had been made? Where the file system does not know that: no. */
static bool is_edited(const struct daemon *d)
{
    struct statx store, seed;
    char path[PATH_MAX];

    snprintf(path, sizeof(path), "%s/store.db", d->storage.name);
    return statx(AT_FDCWD, path, 0, STATX_BTIME, &store) == 0 && store.stx_mask & STATX_BTIME &&
           statx(AT_FDCWD, seed_of(d), 0, STATX_MTIME, &seed) == 0 &&
           seed.stx_mtime.tv_sec > store.stx_btime.tv_sec;
}

/* What applying the site file would change, in one line; "": nothing. */
static void describe_seed(const struct daemon *d, const struct directory *present, struct buf *out)
{
    struct directory *after;
    struct conf_errors errors;
    char text[CONF_ERROR_TEXT];
    int error = read_seed(d, present, &after, &errors);
    json_t *diff = error ? NULL : directory_diff_json(present, after);

    if (errors.count > 0) {
        conf_error_print(&errors, 0, text);
        buf_text(out, text);
    }
    directory_diff_text(diff, out);
    json_decref(diff);
    conf_errors_free(&errors);
    directory_unref(&after);
}

/* Whoever edits the file and starts anew expects something to happen. */
static void tell_edited(const struct daemon *d, const struct directory *present)
{
    struct buf changes;

    if (!seed_of(d) || !is_edited(d))
        return;
    buf_init(&changes, LIMIT_EVENT_TEXT);
    describe_seed(d, present, &changes);
    if (changes.len > 0)
        LOG_EVENT(d->log, d->io->ops->wall(d->io), EVENT_SEED_NOT_READ, EV_STR("file", seed_of(d)),
                  EV_STR("detail", buf_cstr(&changes)));
    buf_free(&changes);
}

/* ---- a start --------------------------------------------------------------------------------- */

static bool has_first_seed(struct daemon *d)
{
    if (!seed_of(d))
        snprintf(d->why, sizeof(d->why), "%s: the store has no configuration, and there is no seed",
                 d->config);
    return seed_of(d) != NULL;
}

int start_config_load(struct daemon *d, struct directory **out)
{
    int error = read_stored(d, d->store, out);

    if (!error)
        tell_edited(d, *out);
    if (error != X4_ENOTFOUND)
        return error;
    if (!has_first_seed(d))
        return X4_ECONFIG;
    d->seeded = true;
    return read_first_seed(d, out);
}

static void kept(void *ctx, int result)
{
    *(int *)ctx = result;
}

/* What a start without a server may have left. */
static void delete_remains(struct store *store, struct store_txn *txn)
{
    struct directory *old = NULL;
    struct conf_errors errors;

    conf_errors_init(&errors, NULL);
    control_load_directory(store, &old, &errors);
    for (int id = 0; old && id < CONF_CLASS_COUNT; id++) {
        const struct conf_object *o = NULL;

        while ((o = directory_next(old, (enum conf_class_id)id, o)))
            store_delete_entry(txn, slice_str(o->dn));
    }
    conf_errors_free(&errors);
    directory_unref(&old);
}

int start_config_save(struct daemon *d, const struct directory *directory)
{
    struct store_txn *txn = store_begin(d->store);
    int error = X4_ENOMEM;

    if (txn) {
        store_expect(txn, 0);
        delete_remains(d->store, txn);
        error = control_put_entries(txn, directory);
    }
    if (!error) {
        store_commit(&txn, kept, &error);
        store_flush(d->store);
    } else if (txn) {
        store_abandon(&txn);
    }
    if (error) {
        snprintf(d->why, sizeof(d->why), "%s: cannot be saved in the store: %s", seed_of(d),
                 x4_strerror(error));
        return error;
    }
    LOG_EVENT(d->log, d->io->ops->wall(d->io), EVENT_CONFIG_SEEDED, EV_STR("file", seed_of(d)),
              EV_INT("added", directory_size(directory)));
    return X4_OK;
}

/* ---- the test -------------------------------------------------------------------------------- */

static bool has_passwords(const struct directory *directory)
{
    json_t *shown = directory_json(directory, true);
    json_t *hidden = directory_json(directory, false);
    bool differ = shown && hidden && !json_equal(shown, hidden);

    json_decref(shown);
    json_decref(hidden);
    return differ;
}

static void warn_if_readable(const char *path, const struct directory *directory)
{
    struct stat st;

    if (stat(path, &st) == 0 && st.st_mode & S_IROTH && has_passwords(directory))
        printf("%s: contains passwords, but everybody can read it\n", path);
}

/* Root becomes the user of the node file, as at a start. Anybody else cannot try that user's
 * rights. */
static int test_as_user(struct daemon *d)
{
    const char *user = conf_str(&d->node, "user");

    if (geteuid() == 0 && privileges_drop(user, d->why, sizeof(d->why))) {
        fprintf(stderr, "%s: %s\n", d->config, d->why);
        return X4_EDENIED;
    }
    if (!user && geteuid() == 0)
        printf("%s: names no user, so only the rights of root are checked; if x400d is started as "
               "another user, run the test as that one\n",
               d->config);
    if (!user || geteuid() == privileges_user(user))
        return preflight_paths(d) ? X4_ECONFIG : preflight_files_in_use(d);
    printf("%s: store, socket and log are not checked; run the test as root or as %s\n", d->config,
           user);
    return X4_OK;
}

/* Opening would replace the index of the log, which the start needs to find and repair the damage.
 * If the files cannot be read, opening says so. */
static bool has_damaged_log(const struct daemon *d)
{
    char path[PATH_MAX];
    struct log_audit audit = {.files = &files_system, .database = path};

    snprintf(path, sizeof(path), "%s/store.db", d->storage.name);
    return d->storage.engine == &engine_sqlite && log_audit_look(&audit) == 0 && audit.damaged;
}

/* The directory of a store that may be in use. X4_ENOTFOUND: no store, or nothing in it. */
static int look_into_store(struct daemon *d, struct directory **out)
{
    const struct store_params params = {.engine = d->storage.engine,
                                        .directory = conf_str(&d->node, "store"),
                                        .database =
                                            &(struct database_params){.must_allow_start = true},
                                        .read_only = true};
    struct store *store;
    int error;

    *out = NULL;
    if (has_damaged_log(d)) {
        snprintf(d->why, sizeof(d->why),
                 "its write-ahead log is damaged; --check says what a start will make of that");
        return X4_ESTATE;
    }
    error = store_open(&params, &store, d->why, sizeof(d->why));
    if (!error) {
        error = read_stored(d, store, out);
        store_close(&store);
    }
    return error;
}

/* A start upgrades an old store, recovers one and makes room in it. A look may not do that. */
static bool is_for_the_start(int error)
{
    return error == X4_ESTATE || error == X4_EREADONLY || error == X4_EFULL || error == X4_EBUSY;
}

static int test_server(struct daemon *d, struct directory *directory)
{
    const char *dn = conf_str(&d->node, "server");
    const struct conf_object *server = mta_pick_server(directory, dn, d->why, sizeof(d->why));
    int error;

    if (!server) {
        fprintf(stderr, "%s: server: %s\n", d->config, d->why);
        return X4_ECONFIG;
    }
    error = x400_try_directory(directory, dn, d->why, sizeof(d->why));
    if (error) {
        fprintf(stderr, "%s\n", error == X4_ECONFIG ? d->why : x4_strerror(error));
        return error;
    }
    printf("%s: in order\n", d->config);
    preflight_ports_in_use(d, directory, server);
    return X4_OK;
}

static void print_line(const struct daemon *d, const char *text)
{
    (void)d;
    puts(text);
}

static int test_certificates(struct daemon *d, const struct directory *directory)
{
    const struct conf_object *server =
        mta_pick_server(directory, conf_str(&d->node, "server"), d->why, sizeof(d->why));
    struct io *io;
    json_t *files, *file;

    preflight_find_exposed_keys(d, directory, print_line);
    io = io_uv_new();
    if (!io)
        return X4_ENOMEM;
    files = trust_try_files(io, NULL, directory, server, NULL);
    for (size_t i = 0; (file = json_array_get(files, i)) != NULL; i++) {
        const char *path = "", *attribute = "", *object = "", *problem = NULL, *remark = "in order";

        json_unpack(file, "{s:s, s:s, s:s, s?s, s?s}", "file", &path, "attribute", &attribute,
                    "object", &object, "problem", &problem, "remark", &remark);
        fprintf(problem ? stderr : stdout, "%s: %s of %s: %s\n", path, attribute,
                conf_dn_leaf(object), problem ? problem : remark);
        d->impaired = d->impaired || problem;
    }
    json_decref(files);
    io_uv_free(&io);
    return X4_OK;
}

static int test_first_seed(struct daemon *d)
{
    struct directory *directory;
    int error = read_first_seed(d, &directory);

    if (!error)
        error = test_server(d, directory);
    if (!error) {
        printf("%s: in order, %zu objects\n", seed_of(d), directory_size(directory));
        warn_if_readable(seed_of(d), directory);
        error = test_certificates(d, directory);
    }
    directory_unref(&directory);
    return error;
}

/* A site file that has done its work may be gone, or wrong: no start depends on it. */
static void test_old_seed(const struct daemon *d, const struct directory *present)
{
    struct directory *after;
    struct conf_errors errors;
    json_t *diff = NULL;

    if (read_seed(d, present, &after, &errors) == X4_OK) {
        diff = directory_diff_json(present, after);
        warn_if_readable(seed_of(d), after);
    }
    conf_errors_print(&errors);
    printf("%s: %s; it is not read again, because the store has its configuration%s\n", seed_of(d),
           errors.count ? "wrong" : "in order",
           json_array_size(diff) ? ", which differs: see x400ctl apply --dry-run" : "");
    json_decref(diff);
    conf_errors_free(&errors);
    directory_unref(&after);
}

/* error: why there is no configuration from the store. */
static int test_without_store(struct daemon *d, int error)
{
    const bool is_file = d->storage.engine == &engine_sqlite;

    if (error == X4_ENOTFOUND && has_first_seed(d))
        return test_first_seed(d);
    if (error == X4_ENOTFOUND) {
        fprintf(stderr, "%s\n", d->why);
        return X4_ECONFIG;
    }
    if (!is_file || !(error == X4_EDENIED || is_for_the_start(error))) {
        fprintf(stderr, "%s: %s\n", d->storage.name, d->why);
        return error;
    }
    printf("%s: its configuration is not checked: %s\n", d->storage.name, d->why);
    if (error == X4_EDENIED && seed_of(d) && access(seed_of(d), F_OK) == 0)
        return test_first_seed(d); /* it may be empty */
    return X4_OK;
}

int preflight_run(struct daemon *d)
{
    const bool has_seed = seed_of(d) && access(seed_of(d), F_OK) == 0;
    struct directory *present;
    int error = test_as_user(d);

    if (error)
        return error;
    if (d->storage.engine != &engine_sqlite)
        preflight_database_files(d);
    error = look_into_store(d, &present);
    if (d->storage.engine != &engine_sqlite && (!error || error == X4_ENOTFOUND))
        printf("%s: not checked: whether node-name is free\n", d->storage.name);
    if (error)
        return test_without_store(d, error);
    error = test_server(d, present);
    if (!error)
        printf("%s: in order, %zu objects\n", d->storage.name, directory_size(present));
    if (!error)
        printf("%s: the queue is not checked; --check reads it\n", d->storage.name);
    if (has_seed)
        test_old_seed(d, present);
    if (!error)
        error = test_certificates(d, present);
    directory_unref(&present);
    return error;
}
