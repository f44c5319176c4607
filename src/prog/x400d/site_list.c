/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the programs of a site and the files that they use (site_list.h). */
#include "prog/x400d/site_list.h"

#include "api/spec/side_programs.h"
#include "base/error.h"
#include "base/json.h"
#include "base/words.h"
#include "conf/directory/index/served.h"
#include "conf/document/document.h"
#include "confine/privileges.h"
#include "prog/x400d/recovery.h"
#include "prog/x400d/start_config.h"
#include "store/disk/lock.h"

#include <errno.h>
#include <glob.h>
#include <pwd.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define SYSTEM_CONFIG   SYSCONFDIR "/x400d/node.yaml"
#define PROVIDER_CONFIG SYSCONFDIR "/x400drop/drop.yaml"

/* Every path in a node configuration file is listed, and is backed up if it is a regular file. The
 * paths under these keys are required to exist (unlike sockets), so a backup warns if it cannot
 * save them. */
#define KEYS_OF_REQUIRED_FILES                                                                     \
    "certificate|client-ca|key|ldap-trust-anchors|notify-command|page|passphrase-file|"            \
    "password-file|pinned-certificates|private-key|remote-certificates|secret-file|trust-anchors"

/* Returns the length of the directory part of the configuration path, including the final slash. */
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
        if (json_is_string(member) && words_index(KEYS_OF_REQUIRED_FILES, key) >= 0)
            printf("file\t%s\n", json_string_value(member));
        if (strcmp(key, "log") != 0)
            list_paths(member);
    }
}

/* If the configuration file is missing, the program is listed with its defaults, because the web
 * console runs without a file. If `p` is NULL, only the file's settings are listed. */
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
    for (char **file = found.gl_pathv; *file; file++) {
        const size_t name_len = strlen(*file) - stem - strlen(".yaml");

        if (list_node_file(p, *file, slice_make(*file + stem, name_len)))
            error = X4_ECONFIG;
    }
    globfree(&found);
    return error;
}

static int list_programs(const struct daemon *d)
{
    int error = X4_OK;

    for (size_t i = 0; i < side_program_count; i++) {
        if (list_program(d, &side_programs[i]))
            error = X4_ECONFIG;
    }
    return error;
}

int site_list(const struct daemon *d)
{
    const char *tls = getenv("PGSSLMINPROTOCOLVERSION"); /* storage_choose() may have set it. */
    char holder[LOCK_TEXT];
    int error;

    printf("node\t%s\nsocket\t%s\n", d->name, conf_str(&d->node, "socket"));
    if (conf_str(&d->node, "server"))
        printf("server\t%s\n", conf_str(&d->node, "server"));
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
    return error ? error : list_programs(d);
}

/* The unit x400drop-remote, for a provider's mailbox, has its settings in another directory. */
static int list_provider(const struct daemon *d)
{
    if (strcmp(d->config, SYSTEM_CONFIG) != 0 || access(PROVIDER_CONFIG, F_OK))
        return X4_OK;
    for (size_t i = 0; i < side_program_count; i++) {
        struct side_program remote = side_programs[i];

        remote.unit = "x400drop-remote";
        if (strcmp(remote.name, "x400drop") == 0)
            return list_node_file(&remote, PROVIDER_CONFIG, SLICE_LIT(""));
    }
    return X4_OK;
}

/* The settings of "x400ctl sync" refer to the password and the CA of an LDAP server. */
static int list_sync_settings(const struct daemon *d)
{
    char pattern[PATH_MAX];
    glob_t found;
    int error = X4_OK;

    snprintf(pattern, sizeof(pattern), "%.*ssync*.yaml", folder_length(d), d->config);
    if (glob(pattern, 0, NULL, &found))
        return X4_OK;
    for (char **file = found.gl_pathv; *file; file++) {
        if (list_node_file(NULL, *file, SLICE_NONE))
            error = X4_ECONFIG;
    }
    globfree(&found);
    return error;
}

static void list_files_of_object(const struct conf_object *object)
{
    for (size_t i = 0; i < object->class_->count; i++) {
        const struct conf_attribute *attribute = &object->class_->attributes[i];

        if (attribute->type == CONF_PATH && conf_str(object, attribute->name))
            printf("file\t%s\n", conf_str(object, attribute->name));
    }
}

/* These lines let a backup name the gateways and drop folders that run on other hosts. */
static void list_served_object(const struct directory *directory, const struct conf_object *object)
{
    const struct conf_object *connector;
    const char *dn;

    if (!conf_is_gateway(object->class_)) {
        printf("drop-mailbox\t%s\n", object->dn);
        return;
    }
    dn = conf_str(object, "connector");
    connector = dn ? directory_find(directory, dn) : NULL;
    if (!connector || !conf_str(connector, "remote-mta-name"))
        return;
    printf("gateway\t%s\t%s\n", conf_str(connector, "remote-mta-name"),
           conf_count(connector, "remote-hosts") ? conf_item(connector, "remote-hosts", 0) : "");
}

/* If x400d is normally started as its own user, "user" is not configured. In that case, switch to
 * the owner of the store file. */
static int become_user_of_store(struct daemon *d)
{
    const struct passwd *owner;
    struct stat about;

    if (geteuid() != 0 || conf_str(&d->node, "user") || stat(d->storage.file, &about))
        return recovery_become_user(d);
    owner = getpwuid(about.st_uid);
    if (owner && privileges_drop(owner->pw_name, d->why, sizeof(d->why)))
        return recovery_fail(X4_EDENIED, d->storage.name, d->why);
    return X4_OK;
}

static int list_stored_configuration(struct daemon *d)
{
    const struct store_params params = {
        .engine = d->storage.engine, .directory = conf_str(&d->node, "store"), .read_only = true};
    const struct conf_object *object = NULL;
    struct directory *directory = NULL;
    struct store *store;
    char holder[LOCK_TEXT];
    int error;

    /* A passive node has no store, and opening one after a crash could hide damage to its log. */
    if (*d->storage.file && !lock_is_held(d->storage.name, holder))
        return X4_OK;
    error = become_user_of_store(d);
    if (error)
        return error;
    error = store_open(&params, &store, d->why, sizeof(d->why));
    if (!error) {
        error = start_config_read_stored(d, store, &directory);
        store_close(&store);
    }
    if (error)
        return recovery_fail(error, d->storage.name, *d->why ? d->why : x4_strerror(error));
    while ((object = directory_next(directory, CONF_CLASS_COUNT, object)))
        list_files_of_object(object);
    while ((object = conf_next_served(directory, object)))
        list_served_object(directory, object);
    directory_unref(&directory);
    return X4_OK;
}

/* Only a missing "node.yaml" indicates a host without an MTA. Any other missing file name is more
 * likely a typing mistake. */
static bool is_host_without_mta(const struct daemon *d)
{
    return strcmp(d->config + folder_length(d), "node.yaml") == 0 && access(d->config, F_OK) &&
           errno == ENOENT;
}

int site_inventory(struct daemon *d, const char *config)
{
    bool has_mta;
    int error;

    *d = (struct daemon){.config = config};
    has_mta = !is_host_without_mta(d);
    if (has_mta && x400d_load(d, config))
        return X4_ECONFIG;
    if (!has_mta)
        printf("elsewhere\tx400d\tx400d\t%s\t-\n", config);
    error = has_mta ? site_list(d) : list_programs(d);
    if (list_provider(d))
        error = X4_ECONFIG;
    if (list_sync_settings(d))
        error = X4_ECONFIG;
    /* This must be last, because it drops the root privileges needed to read the configuration
     * files. */
    if (has_mta && list_stored_configuration(d))
        error = X4_EIO;
    return error;
}

int site_check_whole(const struct daemon *d)
{
    char path[PATH_MAX], exemption[PATH_MAX];

    snprintf(path, sizeof(path), "%.*sunfinished-restore", folder_length(d), d->config);
    /* This file shows that the restore changes nothing of x400d's (dist/backup/services.bash). */
    snprintf(exemption, sizeof(exemption), "%.*sunfinished-restore.spares-x400d", folder_length(d),
             d->config);
    if (access(path, F_OK) || access(exemption, F_OK) == 0)
        return X4_OK;
    return recovery_fail(X4_ECONFIG, path, "run x400-backup restore again, or remove this file");
}
