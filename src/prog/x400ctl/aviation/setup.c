/* SPDX-License-Identifier: Apache-2.0 */
/* The steps that "aftn setup" and "swim setup" share (setup.h). */
#include "prog/x400ctl/aviation/setup.h"

#include "cli/output/answer.h"
#include "conf/node/keys.h"

#include <unistd.h>

/* The name becomes part of message identifiers, of an MTA's name, of files and of a unit. */
enum { GATEWAY_NAME_MAX = 8 };
#define NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-"

/* A further gateway is an instance of the unit, whose node configuration file is STEM-NAME.yaml. */
static bool is_instance(const struct gateway_plan *p)
{
    return strchr(p->stem, '-') != NULL;
}

static int choose_names(struct gateway_plan *p, const struct gateway_kind *kind)
{
    struct request r = request_begin(p->ctl, "GET", "/v1/objects?class=%s", p->class_name);
    const bool is_first = request_send(&r) && !json_object_size(json_object_get(r.json, "objects"));
    const char *name = args_option(&p->ctl->args, "name");
    struct arena *names = &p->ctl->names;

    p->name = name ? name : kind->name;
    p->stem = is_first ? kind->stem : arena_printf(names, "%s-%s", kind->stem, p->name);
    p->mta_name = is_first ? kind->mta_name : arena_printf(names, "%s-%s", kind->mta_name, p->name);
    if (r.status != EXIT_DONE)
        return request_end(&r);
    if (!is_first && !name)
        r.status = complain(EXIT_REFUSED, "%s already exists. %s", kind->description, p->if_there);
    else if (!*p->name || strlen(p->name) > GATEWAY_NAME_MAX ||
             p->name[strspn(p->name, NAME_CHARACTERS)])
        r.status = complain(EXIT_USAGE, "--name: must be 1 to %d letters, digits or hyphens",
                            GATEWAY_NAME_MAX);
    else if (!p->stem || !p->mta_name)
        r.status = complain(EXIT_TEMPORARY, "out of memory");
    return request_end(&r);
}

/* These keys of the node file must match the connector or the gateway's object, which a setting on
 * the command line does not change. */
static int check_generated_key(const struct gateway_kind *kind, const char *key)
{
    static const struct {
        const char *key, *advice;
    } generated[] = {
        {"password", "for the broker's password, use --password-file"},
        {"remote-password", "for the broker's password, use --password-file"},
        {"mta-name", "to name the gateway, use --name"},
        {"gateway", "to name the gateway, use --name"},
        {"remote-mta-name", "to specify the broker, use broker=URL"},
    };

    for (size_t i = 0; i < sizeof(generated) / sizeof(generated[0]); i++) {
        if (strcmp(key, generated[i].key) != 0)
            continue;
        if (kind->rejects_generated_keys)
            return complain(EXIT_USAGE, "%s is set automatically for the connection to x400d; %s",
                            key, generated[i].advice);
        complain(0,
                 "warning: %s is normally set automatically. Your value goes only into the node "
                 "configuration file, and the gateway fails unless x400d's configuration matches",
                 key);
    }
    return EXIT_DONE;
}

/* A setting is either an attribute of the gateway's object or a key of its node file. */
static int take_settings(struct gateway_plan *p, const struct gateway_kind *kind,
                         json_t *attributes)
{
    const struct args *args = &p->ctl->args;

    for (size_t i = 1; i < args->word_count; i++) {
        struct slice value = slice_str(args->word[i]);
        const char *key = arena_str(&p->ctl->names, slice_take_until(&value, '='));
        const bool is_attribute = key && conf_attribute_find(conf_class_find(p->class_name), key);
        const int status = key ? check_generated_key(kind, key) : EXIT_DONE;

        if (status != EXIT_DONE)
            return status;
        if (json_object_set_new(is_attribute ? attributes : p->node, key,
                                json_string((const char *)value.p)))
            return complain(EXIT_USAGE, "invalid argument %s: expected KEY=VALUE", args->word[i]);
    }
    return EXIT_DONE;
}

int setup_begin(struct gateway_plan *p, const struct gateway_kind *kind, json_t *attributes)
{
    int status = choose_names(p, kind);

    if (status == EXIT_DONE)
        status = gateway_plan_begin(p);
    if (status != EXIT_DONE)
        return status;
    json_object_set_new(attributes, kind->address_attribute, json_string(p->ctl->args.word[0]));
    json_object_set_new(p->node, "gateway", json_string(p->name));
    json_object_set_new(p->node, "mta-name", json_string(p->mta_name));
    if (!place_is_private(&p->place) && is_instance(p))
        json_object_set_new(p->node, "state", json_sprintf("/var/lib/%s-%s", p->program, p->name));
    return take_settings(p, kind, attributes);
}

int setup_check(const struct gateway_plan *p, const struct gateway_kind *kind)
{
    struct conf_errors errors;
    struct conf_object node;
    const char *wrong;
    int status = EXIT_DONE;

    conf_errors_init(&errors, NULL);
    node = conf_read_mapping((struct conf_spot){&errors}, kind->node_keys, p->node);
    conf_errors_print(&errors);
    if (errors.count || !node.json)
        status = complain(EXIT_CONFIG, "see %s.conf(5) for valid settings; nothing was changed",
                          p->program);
    else if ((wrong = kind->check_node(&node)) != NULL)
        status = complain(EXIT_CONFIG, "%s; nothing was changed", wrong);
    conf_errors_free(&errors);
    conf_node_free(&node);
    return status == EXIT_DONE ? setup_check_collisions(p) : status;
}

void show_raised_settings(const json_t *json)
{
    json_t *raised = json_object_get(added_of(json, "server"), "attributes");

    JSON_FOR_MEMBER(name, change, raised) {
        const struct conf_attribute *a = conf_attribute_find(conf_class(CONF_SERVER), name);

        if (x4_json_flag(change, "to"))
            print_fact("Server", "%s is enabled", name);
        else
            print_fact("Server", "%s is raised to %lld %s", name, x4_json_int(change, "to"),
                       a ? a->unit : "");
    }
}

void setup_warn_of_backup(const struct gateway_plan *p)
{
    const char *mta_file = arena_printf(&p->ctl->names, "%s/node.yaml", p->place.directory);

    if (place_is_private(&p->place) && mta_file && access(mta_file, F_OK) != 0)
        print_fact("Backup",
                   "%s has no node.yaml. x400-backup saves this gateway with the site "
                   "only if its file is in the directory of x400d's node configuration file",
                   p->place.directory);
}

void setup_suggest_start(const struct gateway_plan *p)
{
    char command[64];

    if (place_is_private(&p->place)) {
        snprintf(command, sizeof(command), "%s -c ", p->program);
        suggest_shell(command, p->file, " &");
    } else if (is_instance(p)) {
        snprintf(command, sizeof(command), "systemctl enable --now %s@", p->program);
        suggest_shell(command, p->name, "");
    } else {
        suggest_shell("systemctl enable --now ", p->program, "");
    }
}
