/* SPDX-License-Identifier: Apache-2.0 */
/* Loads the directory from the store. */
#include "management/config/reload.h"

#include "base/error.h"
#include "base/json.h"
#include "base/json_key.h"
#include "management/config/config.h"
#include "store/shared.h"

struct loading {
    json_t *objects;
    int error;
};

static bool load_entry(void *ctx, const struct store_entry *entry)
{
    struct loading *l = ctx;
    json_t *json = x4_json_parse(entry->json);
    const struct slice dn = entry->dn, class_ = entry->class_name;

    if (!json)
        l->error = X4_ESYNTAX;
    else if (x4_json_set_new(l->objects, dn, json) ||
             json_object_set_new(json, "class", json_stringn((const char *)class_.p, class_.len)))
        l->error = X4_ENOMEM;
    return l->error == X4_OK;
}

void stored_directory_free(struct stored_directory *stored)
{
    json_decref(stored->loaded.objects);
    json_decref(stored->loaded.names);
    stored->loaded = (struct directory_stored){NULL};
}

/* A store that cannot be read must not count as empty: the seed would replace its configuration. */
int control_read_directory(struct store *store, struct stored_directory *out)
{
    struct loading l = {json_object()};
    json_t *names = json_object();
    int error = l.objects ? store_directory_version(store, &out->version) : X4_ENOMEM;
    int64_t version = 0;

    if (!error)
        error = store_scan_entries(store, load_entry, &l);
    if (!error)
        error = l.error;
    if (!error && json_object_size(l.objects) == 0)
        error = X4_ENOTFOUND;
    if (!error)
        error = control_read_names(store, names);
    if (!error)
        error = revision_read_head(store, &out->head);
    if (!error)
        error = store_directory_version(store, &version);
    if (!error && version != out->version)
        error = X4_ESTALE;
    out->loaded = (struct directory_stored){l.objects, names, out->head.revision};
    if (error)
        stored_directory_free(out);
    return error;
}

int control_load_directory(struct store *store, const struct directory *before,
                           struct directory **out, struct conf_errors *errors)
{
    enum { ATTEMPTS = 10 };
    struct stored_directory stored = {.version = 0};
    int error = X4_ESTALE;

    for (int i = 0; i < ATTEMPTS && error == X4_ESTALE; i++)
        error = control_read_directory(store, &stored);
    *out = NULL;
    if (!error)
        error = directory_load(before, &stored.loaded, out, errors);
    stored_directory_free(&stored);
    return error;
}
