/* SPDX-License-Identifier: Apache-2.0 */
/* Loads the directory from the store. */
#include "management/config/reload.h"

#include "base/error.h"
#include "base/json.h"
#include "management/config/config.h"
#include "store/shared.h"

#include <stdlib.h>

struct loading {
    struct directory *directory;
    size_t count;
    int error;
};

static bool load_entry(void *ctx, const struct store_entry *entry)
{
    struct loading *l = ctx;
    char *dn = slice_strdup(entry->dn);
    char *class_name = slice_strdup(entry->class_name);
    json_t *json = x4_json_parse(entry->json);

    if (!dn || !class_name)
        l->error = X4_ENOMEM;
    else
        l->error = json ? directory_load(l->directory, dn, class_name, json) : X4_ESYNTAX;
    if (!dn || !class_name)
        json_decref(json);
    l->count++;
    free(dn);
    free(class_name);
    return l->error == X4_OK;
}

/* A store that cannot be read must not count as empty: the seed would replace its configuration. */
int control_read_directory(struct store *store, struct stored_directory *out)
{
    struct loading l = {.directory = directory_empty()};
    int error = l.directory ? store_directory_version(store, &out->version) : X4_ENOMEM;
    int64_t version = 0;

    if (!error)
        error = store_scan_entries(store, load_entry, &l);
    if (!error)
        error = l.error;
    if (!error && l.count == 0)
        error = X4_ENOTFOUND;
    if (!error)
        error = control_read_names(store, l.directory);
    if (!error)
        error = revision_read_head(store, &out->head);
    if (!error)
        error = store_directory_version(store, &version);
    if (!error && version != out->version)
        error = X4_ESTALE;
    if (error)
        directory_unref(&l.directory);
    else
        directory_load_revision(l.directory, out->head.revision);
    out->loaded = l.directory;
    return error;
}

int control_load_directory(struct store *store, const struct directory *before,
                           struct directory **out, struct conf_errors *errors)
{
    enum { ATTEMPTS = 10 };
    struct stored_directory stored = {.loaded = NULL};
    int error = X4_ESTALE;

    for (int i = 0; i < ATTEMPTS && error == X4_ESTALE; i++)
        error = control_read_directory(store, &stored);
    *out = NULL;
    if (!error)
        error = before ? directory_finish_after(stored.loaded, before, out, errors)
                       : directory_finish(stored.loaded, errors);
    if (!error && !before)
        *out = directory_ref(stored.loaded);
    directory_unref(&stored.loaded);
    return error;
}
