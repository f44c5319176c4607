/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl swim setup" sets up a gateway to one AMQP broker: its object, its connector with the
 * routes for the targets, the mailbox of the control position, and the node file of x400swim. */
#include "cli/output/answer.h"
#include "conf/directory/index/swim.h"
#include "conf/node/paths.h"
#include "conf/node/swim.h"
#include "prog/x400ctl/aviation/setup.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

static void show_gateway(const json_t *json)
{
    const json_t *gateway = added_of(json, "swim-gateway");

    print_change_verdict(json, "Added", "add", "the SWIM gateway %s", changed_name(gateway));
    print_fact("Originator", "%s", added_text(json, "swim-gateway", "default-originator"));
    JSON_FOR(target, new_value(gateway, "targets")) {
        const char *row = json_string_value(target);

        print_fact("Target", "%.*s to %s", SLICE_ARG(conf_swim_target_prefix(row)),
                   conf_swim_target_address(row));
    }
    JSON_FOR(source, new_value(gateway, "sources"))
        print_fact("Source", "%s", json_string_value(source));
    JSON_FOR(topic, new_value(gateway, "topics"))
        print_fact("Topic", "%s", json_string_value(topic));
    print_fact("Connector", "%s", changed_name(added_of(json, "connector")));
    print_fact("Notices to", "%s", added_text(json, "swim-gateway", "control-position"));
    show_raised_settings(json);
    show_consequences(json);
}

static void print_next_steps(const struct gateway_plan *p, const json_t *json)
{
    const json_t *tables = fetch(p->ctl, "/v1/aftn/tables", NULL, NULL);

    print_fact("File", "%s", p->file);
    setup_warn_of_backup(p);
    if (!json_array_size(json_object_get(tables, "domains")))
        suggest_command("import the AMC address tables", "aftn", "import", "FOLDER", NULL);
    JSON_FOR(target, new_value(added_of(json, "swim-gateway"), "targets")) {
        if (*json_string_value(target) == '*')
            suggest_command("choose the addresses for the target *", "aftn", "route",
                            changed_name(added_of(json, "connector")), "PREFIX", NULL);
    }
    setup_suggest_start(p);
}

static bool is_hidden_path(const struct place *place, const char *path)
{
    if (conf_path_is_below(path, place->directory))
        return !conf_path_is_below(path + strlen(place->directory), "/swim");
    return conf_path_is_hidden(path);
}

/* The gateway must be able to see both a symbolic link and its target. */
static bool is_hidden_by_unit(const struct place *place, const char *file)
{
    char resolved[PATH_MAX];

    if (place_is_private(place))
        return false;
    if (is_hidden_path(place, file))
        return true;
    return realpath(file, resolved) && is_hidden_path(place, resolved);
}

/* These are not errors, because the operator may install a file or change the unit afterwards. */
static void warn_of_missing_files(const struct gateway_plan *p)
{
    static const char *const keys[] = {
        "broker-trust-anchors", "broker-certificate", "broker-private-key", "trust-anchors",
        "certificate",          "private-key",        "passphrase-file",    "remote-certificates"};

    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        const char *file = x4_json_text(p->node, keys[i]);

        if (!file)
            continue;
        if (is_hidden_by_unit(&p->place, file))
            complain(0,
                     "warning: %s: the systemd unit hides %s from the gateway; copy the file to "
                     "%s/swim/, and change the path in %s",
                     keys[i], file, p->place.directory, p->file);
        else if (access(file, F_OK) != 0 && errno == ENOENT)
            complain(0, "warning: %s: %s does not exist; install it before you start the gateway",
                     keys[i], file);
    }
}

/* The option has PREFIX=ADDRESS, because the semicolon of a row would need quotes in a shell. */
static int take_targets(struct ctl *ctl, json_t *rows)
{
    const char *target;

    for (size_t i = 0; (target = args_each(&ctl->args, "target", i)) != NULL; i++) {
        const int prefix_length = (int)strcspn(target, "=");

        if (!target[prefix_length] ||
            json_array_append_new(
                rows, json_sprintf("%.*s;%s", prefix_length, target, target + prefix_length + 1)))
            return complain(EXIT_USAGE,
                            "--target: '%s' is not PREFIX=QUEUE, such as LFPYZ=/queues/fpl",
                            target);
    }
    return EXIT_DONE;
}

static int take_list(struct ctl *ctl, const char *option, json_t *addresses)
{
    const char *address;

    for (size_t i = 0; (address = args_each(&ctl->args, option, i)) != NULL; i++) {
        if (json_array_append_new(addresses, json_string(address)))
            return complain(EXIT_USAGE, "--%s is not valid UTF-8", option);
    }
    return EXIT_DONE;
}

/* The subscriptions' name is stored, so that it survives a change of the originator. */
static int take_topics(struct ctl *ctl, json_t *attributes)
{
    json_t *topics = keep(ctl, json_array());
    json_t *defaults =
        keep(ctl, json_pack("{s:s+}", "subscription-name", "x400swim-", ctl->args.word[0]));

    if (json_object_get(attributes, "topics"))
        return complain(EXIT_USAGE, "specify topics with --topic");
    json_object_update_missing(attributes, defaults);
    if (args_option(&ctl->args, "topic"))
        json_object_set(attributes, "topics", topics);
    return take_list(ctl, "topic", topics);
}

static int take_addresses(struct ctl *ctl, json_t *attributes)
{
    json_t *targets = keep(ctl, json_array());
    json_t *sources = keep(ctl, json_array());
    int status = take_targets(ctl, targets);

    if (status == EXIT_DONE)
        status = take_list(ctl, "source", sources);
    if (status != EXIT_DONE)
        return status;
    if (json_object_get(attributes, "targets") || json_object_get(attributes, "sources"))
        return complain(EXIT_USAGE, "specify targets with --target, and sources with --source");
    if (json_array_size(targets))
        json_object_set(attributes, "targets", targets);
    if (json_array_size(sources))
        json_object_set(attributes, "sources", sources);
    return take_topics(ctl, attributes);
}

static int take_password(const struct gateway_plan *p)
{
    const char *user = x4_json_text(p->node, "broker-user");
    const char *file = args_option(&p->ctl->args, "password-file");
    json_t *password;

    if (json_object_get(p->node, "broker-password"))
        return complain(EXIT_USAGE, "broker-password is not accepted on the command line, where "
                                    "other users can see it; use --password-file or the prompt");
    if (!user)
        return file ? complain(EXIT_USAGE, "--password-file requires broker-user=NAME") : EXIT_DONE;
    if (!file && !isatty(STDIN_FILENO))
        return complain(EXIT_USAGE, "broker-user requires a password; use --password-file FILE, "
                                    "or - for standard input");
    password = keep(p->ctl, read_password_from(file, "Password for the broker:"));
    if (!password)
        return EXIT_USAGE;
    if (!json_string_length(password))
        return complain(EXIT_USAGE, "the password for the broker is empty; nothing was changed");
    json_object_set(p->node, "broker-password", password);
    return EXIT_DONE;
}

int cmd_swim_setup(struct ctl *ctl)
{
    static const struct gateway_kind kind = {.description = "a SWIM gateway",
                                             .stem = "swim",
                                             .mta_name = "X400SWIM",
                                             .name = "SWIM",
                                             .address_attribute = "default-originator",
                                             .node_keys = &conf_swim_node_keys,
                                             .check_node = conf_swim_node_check,
                                             .rejects_generated_keys = true};
    struct gateway_plan p = {.ctl = ctl,
                             .program = "x400swim",
                             .class_name = "swim-gateway",
                             .if_there = "Change it with x400ctl set, or specify a different "
                                         "--name to add another broker",
                             .show = show_gateway,
                             .print_next_steps = print_next_steps};
    json_t *attributes = keep(ctl, json_object());
    int status = setup_begin(&p, &kind, attributes);

    if (status == EXIT_DONE)
        status = take_addresses(ctl, attributes);
    if (status == EXIT_DONE)
        status = take_password(&p);
    if (status == EXIT_DONE)
        status = setup_check(&p, &kind);
    if (status != EXIT_DONE)
        return status;
    warn_of_missing_files(&p);
    return gateway_plan_apply(&p, attributes);
}
