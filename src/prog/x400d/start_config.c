/* SPDX-License-Identifier: Apache-2.0 */
/* Loads the configuration at a start of x400d: from the store or, the first time, from the site
 * file, which it then saves in the store. It warns if the site file was edited later, because that
 * has no effect. */
#include "prog/x400d/start_config.h"

#include "base/error.h"
#include "base/limits.h"
#include "conf/directory/edit/edit.h"
#include "management/config/config.h"
#include "prog/x400d/store_copy.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

/* Prints the first errors on standard error, and keeps the very first in d->why. */
static void tell_errors(struct daemon *d, struct conf_errors *errors)
{
    conf_errors_print(errors);
    if (errors->count > 0)
        conf_error_print(errors, 0, d->why);
    conf_errors_free(errors);
}

int start_config_apply_seed(const struct daemon *d, const struct directory *from,
                            struct directory **out, struct conf_errors *errors)
{
    struct conf_document document = {.root = NULL};
    int error;

    *out = NULL;
    conf_errors_init(errors, d->seed);
    error = conf_document_load(d->seed, &document, errors);
    if (!error)
        error = directory_apply(from, &document, DIRECTORY_MERGE, out, errors);
    conf_document_free(&document);
    return error == X4_ENOMEM || !error ? error : X4_ECONFIG;
}

static void note_kind_of_store(const struct daemon *d, struct directory *directory)
{
    if (d->storage.engine != &engine_sqlite)
        directory_set_cluster(directory);
}

int start_config_read_seed(struct daemon *d, struct directory **out)
{
    struct directory *empty = directory_empty();
    struct conf_errors errors;
    int error;

    *out = NULL;
    if (!empty)
        return X4_ENOMEM;
    note_kind_of_store(d, empty);
    error = start_config_apply_seed(d, empty, out, &errors);
    tell_errors(d, &errors);
    directory_unref(&empty);
    return error;
}

int start_config_read_stored(struct daemon *d, struct store *store, struct directory **out)
{
    const struct directory *in_force = d->control ? mta_directory(d->mta) : NULL;
    struct conf_errors errors;
    int error = copy_refuse_unusable(d, store);

    if (error)
        return error;
    conf_errors_init(&errors, "directory");
    error = control_load_directory(store, in_force, out, &errors);
    conf_errors_print(&errors);
    conf_errors_free(&errors);
    if (error && error != X4_ENOTFOUND)
        snprintf(d->why, sizeof(d->why), "the configuration in the store cannot be read: %s",
                 x4_strerror(error));
    if (!error)
        note_kind_of_store(d, *out);
    if (error || directory_next(*out, CONF_SERVER, NULL))
        return error;
    directory_unref(out);
    return X4_ENOTFOUND;
}

/* ---- a site file that is not read any more --------------------------------------------------- */

/* Was the site file written after the store was made? If the file system does not know, the answer
 * is no. */
static bool is_edited(const struct daemon *d)
{
    struct statx store, seed;

    return statx(AT_FDCWD, d->storage.file, 0, STATX_BTIME, &store) == 0 &&
           store.stx_mask & STATX_BTIME && statx(AT_FDCWD, d->seed, 0, STATX_MTIME, &seed) == 0 &&
           seed.stx_mtime.tv_sec > store.stx_btime.tv_sec;
}

/* Appends a one-line summary of the changes that the initial configuration file would make, if
 * any. */
static void describe_seed(const struct daemon *d, const struct directory *present, struct buf *out)
{
    struct directory *after;
    struct conf_errors errors;
    char text[CONF_ERROR_TEXT];
    int error = start_config_apply_seed(d, present, &after, &errors);
    struct conf_diff *diff = error ? NULL : conf_diff_new(present, after);

    if (errors.count > 0) {
        conf_error_print(&errors, 0, text);
        buf_text(out, text);
    }
    if (diff)
        conf_diff_text(diff, 0, diff->count, out);
    conf_diff_unref(diff);
    conf_errors_free(&errors);
    directory_unref(&after);
}

/* Whoever edits the site file and restarts expects an effect, so an event says that there is
 * none. */
static void tell_edited(const struct daemon *d, const struct directory *present)
{
    struct buf changes;

    if (!d->seed || !is_edited(d))
        return;
    buf_init(&changes, LIMIT_EVENT_TEXT);
    describe_seed(d, present, &changes);
    if (changes.len > 0)
        LOG_EVENT(d->log, d->io->ops->wall(d->io), EVENT_SEED_NOT_READ, EV_STR("file", d->seed),
                  EV_STR("detail", buf_cstr(&changes)));
    buf_free(&changes);
}

/* ---- a start --------------------------------------------------------------------------------- */

bool start_config_has_seed(struct daemon *d)
{
    if (!d->seed)
        snprintf(d->why, sizeof(d->why),
                 "%s: the store has no configuration, and 'seed' is not set; run x400ctl init to "
                 "set up a new MTA",
                 d->config);
    return d->seed != NULL;
}

int start_config_load(struct daemon *d, struct directory **out)
{
    int error = start_config_read_stored(d, d->store, out);

    if (!error)
        tell_edited(d, *out);
    if (error != X4_ENOTFOUND)
        return error;
    if (!start_config_has_seed(d))
        return X4_ECONFIG;
    d->seeded = true;
    return start_config_read_seed(d, out);
}

static void kept(void *ctx, int result)
{
    *(int *)ctx = result;
}

/* Deletes the objects that an earlier start may have stored although they included no server. */
static void delete_stale_objects(struct store *store, struct store_txn *txn)
{
    struct directory *old = NULL;
    struct conf_errors errors;

    conf_errors_init(&errors, NULL);
    control_load_directory(store, NULL, &old, &errors);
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
        delete_stale_objects(d->store, txn);
        error = control_put_entries(txn, directory);
    }
    if (!error) {
        store_commit(&txn, kept, &error);
        store_flush(d->store);
    } else if (txn) {
        store_abandon(&txn);
    }
    if (error) {
        snprintf(d->why, sizeof(d->why), "%s: cannot be saved in the store: %s", d->seed,
                 x4_strerror(error));
        return error;
    }
    LOG_EVENT(d->log, d->io->ops->wall(d->io), EVENT_CONFIG_SEEDED, EV_STR("file", d->seed),
              EV_INT("added", directory_size(directory)));
    return X4_OK;
}
