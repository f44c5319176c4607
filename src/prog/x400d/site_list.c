/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the node files of the side programs beside that of x400d (site_list.h). */
#include "prog/x400d/site_list.h"

#include "api/spec/side_programs.h"
#include "base/error.h"
#include "base/json.h"
#include "base/words.h"
#include "conf/document/document.h"
#include "prog/x400d/recovery.h"
#include "store/disk/lock.h"

#include <glob.h>
#include <stdlib.h>
#include <unistd.h>

/* The length of the node file's folder, with its last slash. */
static int folder_length(const struct daemon *d)
{
    const char *slash = strrchr(d->config, '/');

    return slash ? (int)(slash + 1 - d->config) : 0;
}

/* The document's parser limits the depth. NOLINTNEXTLINE(misc-no-recursion) */
static void list_paths(json_t *value)
{
    const char *key;
    json_t *member;

    if (json_is_string(value) && *json_string_value(value) == '/')
        printf("path\t%s\n", json_string_value(value));
    for (size_t i = 0; i < json_array_size(value); i++)
        list_paths(json_array_get(value, i));
    json_object_foreach(value, key, member)
    {
        if (json_is_string(member) && words_index("user|mta-name|files-in|files-out", key) >= 0)
            printf("%s\t%s\n", key, json_string_value(member));
        if (strcmp(key, "log") != 0)
            list_paths(member);
    }
}

/* A program whose node file is missing is listed with its defaults, because the console needs
 * none. With p NULL the file is that of x400d. */
static int list_node_file(const struct side_program *p, const char *file, struct slice instance)
{
    struct conf_document document = {NULL};
    struct conf_errors errors;
    int error;

    conf_errors_init(&errors, file);
    error = access(file, F_OK) ? X4_OK : conf_document_load(file, &document, &errors);
    conf_errors_print(&errors);
    conf_errors_free(&errors);
    if (error)
        return X4_ECONFIG;
    if (p)
        printf("%s\t%s%s%.*s\t%s\t%s\t%s\n", p->has_database ? "database" : "folder", p->unit,
               instance.len ? "@" : "", SLICE_ARG(instance), p->name, file,
               x4_json_text_or(document.root, p->state_key, p->state));
    list_paths(document.root);
    conf_document_free(&document);
    return X4_OK;
}

static int list_program(const struct daemon *d, const struct side_program *p)
{
    const size_t stem = (size_t)folder_length(d) + strlen(p->config) + strlen("-");
    char path[PATH_MAX];
    glob_t found;
    int error;

    snprintf(path, sizeof(path), "%.*s%s.yaml", folder_length(d), d->config, p->config);
    error = list_node_file(p, path, SLICE_LIT(""));
    snprintf(path, sizeof(path), "%.*s%s-?*.yaml", folder_length(d), d->config, p->config);
    if (!p->has_instances || glob(path, 0, NULL, &found))
        return error;
    for (char **file = found.gl_pathv; !error && *file; file++)
        error = list_node_file(p, *file,
                               slice_make(*file + stem, strlen(*file) - stem - strlen(".yaml")));
    globfree(&found);
    return error;
}

int site_list(const struct daemon *d)
{
    const char *tls = getenv("PGSSLMINPROTOCOLVERSION"); /* storage_choose() may have set it. */
    char holder[LOCK_TEXT];
    int error;

    printf("node\t%s\nsocket\t%s\n", d->name, conf_str(&d->node, "socket"));
    printf("%s\tx400d\tx400d\t%s\t%s\n", *d->storage.file ? "store" : "postgresql", d->config,
           d->storage.name);
    if (!*d->storage.file)
        printf("address\t%s\nlowest-tls\t%s\n", conf_str(&d->node, "store"), tls ? tls : "");
    else if (lock_is_held(d->storage.name, holder))
        printf("holder\t%s\n", holder);
    for (const struct conf_class *c = NULL; (c = conf_next_class(c));) {
        for (size_t i = 0; i < c->count; i++) {
            if (c->attributes[i].type == CONF_PATH)
                printf("path-attribute\t%s\n", c->attributes[i].name);
        }
    }
    error = list_node_file(NULL, d->config, SLICE_NONE);
    for (size_t i = 0; !error && i < side_program_count; i++)
        error = list_program(d, &side_programs[i]);
    return error;
}

int site_check_whole(const struct daemon *d)
{
    char path[PATH_MAX];

    snprintf(path, sizeof(path), "%.*sunfinished-restore", folder_length(d), d->config);
    if (access(path, F_OK))
        return X4_OK;
    return recovery_fail(X4_ECONFIG, path, "run x400-backup restore again, or remove this file");
}
