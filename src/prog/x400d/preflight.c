/* SPDX-License-Identifier: Apache-2.0 */
/* Runs x400d -t, the test of whether x400d could start. It checks the node's own settings file, the
 * configuration that a start would use (from the store, or else from the site file) and its
 * certificates, and calls the checks in preflight_*.c. It prints what it has found and what it
 * could not check. */
#include "prog/x400d/preflight.h"

#include "base/error.h"
#include "confine/privileges.h"
#include "prog/x400d/start_config.h"
#include "store/sqlite/wal_audit.h"

#include <sys/stat.h>
#include <unistd.h>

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
        printf("%s: contains passwords but is world-readable\n", path);
}

/* Checks the paths with the rights of the user that the node file names. Root becomes that user, as
 * at a start. If a third user runs the test, those rights cannot be checked. */
static int test_as_user(struct daemon *d)
{
    const char *user = conf_str(&d->node, "user");

    if (geteuid() == 0 && privileges_drop(user, d->why, sizeof(d->why))) {
        fprintf(stderr, "%s: %s\n", d->config, d->why);
        return X4_EDENIED;
    }
    if (!user && geteuid() == 0)
        printf("%s: 'user' is not set, so permissions are checked only for root; if x400d runs as "
               "another user, run the test as that user\n",
               d->config);
    if (!user || geteuid() == privileges_user(user)) {
        if (notifiers_check(d) == X4_OK)
            return preflight_paths(d) ? X4_ECONFIG : preflight_files_in_use(d);
        fprintf(stderr, "%s: %s\n", d->config, d->why);
        return X4_ECONFIG;
    }
    printf("%s: store, socket and log are not checked; run the test as root or as %s\n", d->config,
           user);
    return X4_OK;
}

/* A store with a damaged write-ahead log must not be opened, because that would replace the log's
 * index, which the start needs to find and repair the damage. If the files cannot be read, this
 * returns false, and opening the store reports the error. */
static bool has_damaged_log(const struct daemon *d)
{
    struct log_audit audit = {.files = &files_system, .database = d->storage.file};

    return d->storage.engine == &engine_sqlite && log_audit_run(&audit) == 0 && audit.damaged;
}

/* Reads the directory from a store that may be in use. Returns X4_ENOTFOUND if there is no store,
 * or nothing in it. */
static int look_into_store(struct daemon *d, struct directory **out)
{
    char history[PATH_MAX];
    const struct database_params database = {.history = storage_history_path(history),
                                             .must_allow_start = true};
    const struct store_params params = {.engine = d->storage.engine,
                                        .directory = conf_str(&d->node, "store"),
                                        .database = &database,
                                        .read_only = true};
    struct store *store;
    int error;

    *out = NULL;
    if (has_damaged_log(d)) {
        snprintf(d->why, sizeof(d->why),
                 "the write-ahead log is damaged; run x400d --check to see the effect on the next "
                 "start");
        return X4_ESTATE;
    }
    error = store_open(&params, &store, d->why, sizeof(d->why));
    if (!error) {
        error = start_config_read_stored(d, store, out);
        store_close(&store);
    }
    return error;
}

/* Would a start cure this error? It upgrades an old store, recovers one after a crash and frees
 * space in it, none of which the test may do. */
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
    error = mta_try_directory(connectors_routing(connector_kinds), dn, directory, d->why,
                              sizeof(d->why));
    if (error) {
        fprintf(stderr, "%s\n", error == X4_ECONFIG ? d->why : x4_strerror(error));
        return error;
    }
    printf("%s: in order\n", d->config);
    preflight_ports_in_use(d, directory, server);
    return X4_OK;
}

static int test_certificates(struct daemon *d, const struct directory *directory)
{
    const struct conf_object *server =
        mta_pick_server(directory, conf_str(&d->node, "server"), d->why, sizeof(d->why));
    struct io *io;
    json_t *files;

    preflight_find_exposed_keys(d, directory);
    io = io_uv_new();
    if (!io)
        return X4_ENOMEM;
    files = trust_try_files(io, NULL, directory, server, NULL);
    JSON_FOR(file, files) {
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
    int error = start_config_read_seed(d, &directory);

    if (!error)
        error = test_server(d, directory);
    if (!error) {
        printf("%s: in order, %zu objects\n", d->seed, directory_size(directory));
        warn_if_readable(d->seed, directory);
        error = test_certificates(d, directory);
    }
    directory_unref(&directory);
    return error;
}

static bool differs_from_seed(const struct daemon *d, const struct directory *present)
{
    struct directory *after;
    struct conf_errors errors;
    struct conf_diff *diff = NULL;
    bool differs = true; /* Later changes may even conflict with the file. */

    if (start_config_apply_seed(d, present, &after, &errors) == X4_OK) {
        diff = conf_diff_new(present, after);
        differs = diff && diff->count;
    }
    conf_diff_unref(diff);
    conf_errors_free(&errors);
    directory_unref(&after);
    return differs;
}

/* Once the store has a configuration, the initial configuration file is no longer needed for
 * startup, so errors in that file do not fail the test. The file is checked on its own, as it would
 * be for an empty store. */
static int test_old_seed(const struct daemon *d, const struct directory *present)
{
    struct directory *empty = directory_empty(), *alone;
    struct conf_errors errors;
    bool is_valid;

    if (!empty)
        return X4_ENOMEM;
    is_valid = start_config_apply_seed(d, empty, &alone, &errors) == X4_OK;
    if (is_valid)
        warn_if_readable(d->seed, alone);
    conf_errors_print(&errors);
    printf("%s: %s; not applied again because the store already has a configuration%s\n", d->seed,
           is_valid ? "in order" : "invalid",
           is_valid && differs_from_seed(d, present)
               ? "; to see the differences, run x400ctl apply --dry-run"
               : "");
    conf_errors_free(&errors);
    directory_unref(&alone);
    directory_unref(&empty);
    return X4_OK;
}

/* error says why the store has given no configuration. */
static int test_without_store(struct daemon *d, int error)
{
    const bool is_file = d->storage.engine == &engine_sqlite;

    if (error == X4_ENOTFOUND && start_config_has_seed(d))
        return test_first_seed(d);
    if (error == X4_ENOTFOUND) {
        fprintf(stderr, "%s\n", d->why);
        return X4_ECONFIG;
    }
    if (!is_file || !(error == X4_EDENIED || is_for_the_start(error))) {
        fprintf(stderr, "%s: %s\n", d->storage.name, d->why);
        return error;
    }
    printf("%s: the stored configuration is not checked: %s\n", d->storage.name, d->why);
    if (error == X4_EDENIED && d->seed && access(d->seed, F_OK) == 0)
        return test_first_seed(d); /* The store may be empty. */
    return X4_OK;
}

int preflight_run(struct daemon *d)
{
    const bool has_seed = d->seed && access(d->seed, F_OK) == 0;
    struct directory *present;
    int error = test_as_user(d);

    if (error)
        return error;
    if (d->storage.engine != &engine_sqlite)
        preflight_database_files(d);
    error = look_into_store(d, &present);
    if (d->storage.engine != &engine_sqlite && (!error || error == X4_ENOTFOUND))
        printf("%s: this test does not check whether node-name is already in use\n",
               d->storage.name);
    if (error)
        return test_without_store(d, error);
    error = test_server(d, present);
    if (!error)
        printf("%s: in order, %zu objects\n", d->storage.name, directory_size(present));
    if (!error)
        printf("%s: the queue is not checked; use --check to verify it\n", d->storage.name);
    if (!error && has_seed)
        error = test_old_seed(d, present);
    if (!error)
        error = test_certificates(d, present);
    directory_unref(&present);
    return error;
}
