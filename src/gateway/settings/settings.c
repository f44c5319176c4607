/* SPDX-License-Identifier: Apache-2.0 */
/* Makes a gateway's settings. It extracts the configuration objects that concern the gateway from
 * x400d, or from a local site file with such objects, and has the gateway's program derive its own
 * form of the settings from that extract. */
#include "gateway/settings/settings.h"

#include "base/json.h"
#include "conf/directory/edit/edit.h"
#include "conf/document/document.h"
#include "gateway/settings/api.h"
#include "p1/p1_bind.h"

#include <stdlib.h>

static int first_of(struct conf_errors *errors, struct why *why)
{
    char text[CONF_ERROR_TEXT];

    if (errors->count == 0)
        return why_no_memory(why);
    conf_error_print(errors, 0, text);
    conf_errors_free(errors);
    return why_set(why, X4_ECONFIG, "%s", text);
}

static int make_directory(const struct conf_document *document, enum directory_mode mode,
                          struct directory **out, struct conf_errors *errors)
{
    struct directory *empty = directory_empty();
    const int error = empty ? directory_apply(empty, document, mode, out, errors) : X4_ENOMEM;

    directory_unref(&empty);
    return error;
}

/* ---- the extract ----------------------------------------------------------------------------- */

/* Of a site only the domain is taken, because its other attributes name objects that are left out.
 * Returns false if there is no memory. */
static bool take_object(const struct gateway *g, json_t *extract, const char *dn, json_t *object)
{
    const struct slice name = slice_str(conf_str(&g->node, "mta-name"));
    json_t *objects = json_object_get(json_object_get(extract, "document"), "objects");

    if (x4_json_text_is(object, "class", "connector"))
        return !p1_name_equal(slice_str(x4_json_text(object, "remote-mta-name")), name, false) ||
               json_object_set_new(extract, "connector", json_string(dn)) == 0;
    if (x4_json_text_is(object, "class", "site"))
        return json_object_set_new(objects, dn,
                                   json_pack("{s:O*}", "gdi", json_object_get(object, "gdi"))) == 0;
    json_object_del(object, "connector"); /* It names an object that is left out. */
    for (const char *const *wanted = g->program->settings->classes; *wanted; wanted++) {
        if (x4_json_text_is(object, "class", *wanted))
            return json_object_set(objects, dn, object) == 0;
    }
    return true;
}

/* Adds the objects of `list` to the extract, and releases `list`. */
static int take_list(const struct gateway *g, json_t *extract, json_t *list, struct why *why)
{
    json_t *objects = json_object_get(list, "objects");
    bool taken = objects != NULL;

    JSON_FOR_MEMBER(dn, object, objects) {
        taken = taken && take_object(g, extract, dn, object);
    }
    json_decref(list);
    return taken ? X4_OK : why_no_memory(why);
}

static int take_from_api(const struct gateway *g, json_t *extract, struct why *why)
{
    int error = X4_OK;

    for (const char *const *c = g->program->settings->classes; !error && *c; c++) {
        char target[64];
        json_t *list;

        snprintf(target, sizeof(target), "/v1/objects?class=%s", *c);
        error = api_get(g->api, target, &list, why);
        if (!error)
            error = take_list(g, extract, list, why);
    }
    if (!error && g->program->settings->extend)
        error = g->program->settings->extend(g, NULL, extract, why);
    return error;
}

static int take_from_file(const struct gateway *g, json_t *extract, struct why *why)
{
    struct conf_document document = {.root = NULL};
    struct directory *directory = NULL;
    struct conf_errors errors;
    int error;

    conf_errors_init(&errors, conf_str(&g->node, "directory"));
    if (conf_document_load(errors.file, &document, &errors) ||
        make_directory(&document, DIRECTORY_REPLACE, &directory, &errors))
        error = first_of(&errors, why);
    else
        error = take_list(g, extract, directory_json(directory, false), why);
    if (!error && g->program->settings->extend)
        error = g->program->settings->extend(g, directory, extract, why);
    directory_unref(&directory);
    conf_document_free(&document);
    return error;
}

int settings_add_node(const struct gateway *g, json_t *extract)
{
    const struct conf_object *keys = &g->node;
    json_t *node =
        json_pack("{s:s?, s:s, s:I}", "gateway", conf_str(keys, "gateway"), "mta-name",
                  conf_str(keys, "mta-name"), "max-content", (json_int_t)gateway_max_size(g));

    return json_object_update_new(extract, node) ? X4_ENOMEM : X4_OK;
}

int settings_fetch(const struct gateway *g, json_t **extract, struct why *why)
{
    json_t *made = json_pack("{s:{s:{}}}", "document", "objects");
    int error = settings_add_node(g, made) ? why_no_memory(why) : X4_OK;

    if (!error)
        error = g->api ? take_from_api(g, made, why) : take_from_file(g, made, why);
    if (error)
        json_decref(made);
    *extract = error ? NULL : made;
    return error;
}

/* ---- the settings ---------------------------------------------------------------------------- */

/* An earlier release may have written the extract, so it is read like stored objects. */
int settings_make(const struct settings_type *type, json_t *extract, struct settings **out,
                  struct why *why)
{
    const struct conf_document document = {.root = json_object_get(extract, "document")};
    struct settings *s = *out = malloc(sizeof(*s));
    struct directory *directory = NULL;
    struct conf_errors errors;
    int error;

    if (!s)
        return why_no_memory(why);
    *s = (struct settings){1, type, json_copy(extract), x4_json_text(extract, "connector")};
    s->text = json_dumps(extract, JSON_COMPACT);
    conf_errors_init(&errors, NULL);
    error = s->text ? digest_of(slice_str(s->text), &s->version) : X4_ENOMEM;
    if (error || json_object_size(s->extract) != json_object_size(extract))
        error = why_no_memory(why);
    else if (make_directory(&document, DIRECTORY_REVERT, &directory, &errors))
        error = first_of(&errors, why);
    else
        error = type->derive(s, directory, why);
    directory_unref(&directory);
    json_object_del(s->extract, "document");
    if (error)
        settings_unref(out);
    return error;
}

struct settings *settings_parse(const struct settings_type *type, struct slice text)
{
    json_t *extract = x4_json_parse(text);
    struct settings *s = NULL;
    struct why why;

    if (extract)
        settings_make(type, extract, &s, &why);
    json_decref(extract);
    return s;
}

void settings_unref(struct settings **settings)
{
    struct settings *s = *settings;

    *settings = NULL;
    if (!s || atomic_fetch_sub(&s->refs, 1) > 1)
        return;
    s->type->release(s->derived);
    json_decref(s->extract);
    conf_json_text_free(s->text);
    free(s);
}
