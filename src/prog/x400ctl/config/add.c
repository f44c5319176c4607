/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl add" makes a mailbox, list, contact, alias, mapping, rule or connector, and "x400ctl
 * rename" gives one another name. x400d works out all that follows from the name; these commands
 * only turn options into attributes, and say what has been made and what to do next. */
#include "prog/x400ctl/config/config.h"

#include "base/words.h"
#include "cli/output/answer.h"
#include "conf/schema/dn.h"
#include "text/ascii_text.h"

#include <string.h>
#include <unistd.h>

/* The options that stand for attributes. A name means the same for all classes that have it. */
static const char shorthands[] = "[]address=addresses|[]member=members|owner|deputy|"
                                 "[]host=remote-hosts|port=remote-port|mta-name=remote-mta-name|"
                                 "[]space=address-spaces";

/* ---- the answer ------------------------------------------------------------------------------ */

static const json_t *added_object(const json_t *json)
{
    const json_t *changes = json_object_get(json, "changes");

    /* A parent that had to be made comes before it. */
    return json_array_get(changes, json_array_size(changes) - 1);
}

/* Prints the first few items on separate lines, followed by a count of the rest. */
static void print_values(const char *label, const json_t *values)
{
    enum { SHOWN = 5 };
    char party[PERSON_MAX];

    JSON_FOR_AT(i, item, values) {
        const char *text = x4_json_text_or(item, "space", "");

        if (i >= SHOWN)
            break;
        if (json_is_string(item))
            text = party_text(json_string_value(item), party);
        print_fact(i ? "" : label, "%s", text);
    }
    if (json_array_size(values) <= SHOWN)
        return;
    print_fact("", "and %zu more", json_array_size(values) - SHOWN);
    report_truncation(0, "values", "run x400ctl show NAME to see all values");
}

/* What a sheet has set was written by somebody else, so the operator should see it. */
static void print_partner(const json_t *added)
{
    const char *tls = json_string_value(new_value(added, "tls"));
    const char *authentication = json_string_value(new_value(added, "authentication"));
    const json_t *port = new_value(added, "remote-port");

    print_fact("Partner", "%s, %s, %s", json_string_value(new_value(added, "remote-mta-name")),
               authentication && strcmp(authentication, "strong") == 0 ? "with signed binds"
               : new_value(added, "remote-mta-password")               ? "with a password"
                                                                       : "without a password",
               tls && strcmp(tls, "off") != 0 ? "over TLS" : "without TLS");
    print_values("Host", new_value(added, "remote-hosts"));
    print_fact("Port", "%lld", port ? json_integer_value(port) : 102);
    if (new_value(added, "local-address"))
        print_fact("Source", "%s, which the partner must accept",
                   json_string_value(new_value(added, "local-address")));
    print_values("Mail for", new_value(added, "address-spaces"));
}

static void print_addresses(const json_t *addresses)
{
    const char *first = json_string_value(json_array_get(addresses, 0));
    const char *second = json_string_value(json_array_get(addresses, 1));

    print_values("Address", addresses);
    if (text_is_ascii(slice_str(first)) && !text_is_ascii(slice_str(second)))
        print_fact("Accents", "omitted from the primary address for compatibility with all MTAs; "
                              "both addresses receive mail");
}

static void print_alias(const json_t *added)
{
    const char *direction = json_string_value(new_value(added, "direction"));

    print_fact("Stands for", "%s", json_string_value(new_value(added, "or-address")));
    print_fact("Sending", "%s",
               direction && strcmp(direction, "to-x400") == 0
                   ? "the sender address of outbound mail is unchanged"
                   : "outbound mail uses this alias as the sender address");
}

/* A preview says the same in words. */
static void print_rule(const json_t *json, const json_t *added)
{
    const char *action = json_string_value(new_value(added, "action"));
    const char *target = json_string_value(new_value(added, "target"));

    if (json_object_get(json, "rule-previews"))
        return;
    print_fact("Condition", "%s", json_string_value(new_value(added, "condition")));
    if (target)
        print_fact("Action", "%s to %s", action, target);
    else
        print_fact("Action", "%s", action);
}

static void show_object(const json_t *json)
{
    const json_t *added = added_object(json);

    print_change_verdict(json, "Added", "add", "the %s %s",
                         x4_json_text_or(added, "class", "object"), changed_name(added));
    print_addresses(new_value(added, "addresses"));
    print_values("Members", new_value(added, "members"));
    if (x4_json_text_is(added, "class", "rule"))
        print_rule(json, added);
    else if (new_value(added, "target"))
        print_fact("Stands for", "%s", json_string_value(new_value(added, "target")));
    if (x4_json_text_is(added, "class", "alias"))
        print_alias(added);
    if (new_value(added, "remote-mta-name"))
        print_partner(added);
    show_consequences(json);
}

static void show_added(const json_t *json)
{
    const json_t *added = added_object(json);
    const char *name = changed_name(added);

    show_object(json);
    if (x4_json_flag(json, "dry-run"))
        return;
    if (x4_json_text_is(added, "class", "mailbox"))
        suggest_command("send a test message", "send", "--from", name, "--to", name, "--subject",
                        "Hello", "--text", "Hello", NULL);
    else if (x4_json_text_is(added, "class", "list"))
        suggest_command("add members", "member", "add", name, "NAME", NULL);
    else if (x4_json_text_is(added, "class", "contact") || x4_json_text_is(added, "class", "alias"))
        suggest_command("show how its mail is routed", "route", name, NULL);
    else if (x4_json_text_is(added, "class", "mapping"))
        print_fact("Postfix", "if the domain is new, run x400gw-postfix again with all domains");
    else if (x4_json_text_is(added, "class", "rule"))
        suggest_command("list the rules in order, with their matches", "rules", NULL);
    else if (new_value(added, "address-spaces"))
        suggest_command("test it after the partner has set up their connector", "ping", name, NULL);
    else
        suggest_command("route outbound mail to it", "set", name,
                        "address-spaces=P=NAME; A= ; C=XX", NULL);
}

/* ---- adding ---------------------------------------------------------------------------------- */

/* sheet holds a partner's connection details, and may be NULL. */
static int add(struct ctl *ctl, json_t *attributes, json_t *sheet)
{
    const struct args *args = &ctl->args;
    struct request r = request_begin(ctl, "POST", "/v1/objects");
    json_t *body =
        json_pack("{s:s, s:s, s:s*, s:O, s:O*}", "class", args_verb(args), "name", args->word[0],
                  "site", args_option(args, "site"), "attributes", attributes, "sheet", sheet);

    if (!body)
        r.status = complain(EXIT_USAGE, "the name is not valid UTF-8");
    else if (!args_put(args, shorthands, attributes))
        r.status = EXIT_USAGE;
    request_set_json(&r, body);
    request_change(&r, show_added);
    return request_end(&r);
}

/* For a contact or an alias, the second argument is the address that it points to. */
int cmd_add(struct ctl *ctl)
{
    const int kind = words_index("contact|alias", args_verb(&ctl->args));
    int status;
    json_t *attributes = read_assignments(ctl, kind < 0 ? 1 : 2, &status);

    if (kind >= 0)
        json_object_set_new(attributes, kind ? "or-address" : "target",
                            json_string(ctl->args.word[1]));
    return attributes ? add(ctl, attributes, NULL) : status;
}

int cmd_add_rule(struct ctl *ctl)
{
    static const struct {
        const char *name;
        bool has_target;
    } actions[] = {{"reject", false}, {"hold", false}, {"redirect", true}, {"copy", true}};
    int status;
    json_t *attributes = read_assignments(ctl, 2, &status);
    unsigned given = json_object_get(attributes, "action") ? 1 : 0;

    if (!attributes)
        return status;
    for (size_t i = 0; i < sizeof(actions) / sizeof(*actions); i++) {
        if (!args_any(&ctl->args, actions[i].name))
            continue;
        given++;
        json_object_set_new(attributes, "action", json_string(actions[i].name));
        if (actions[i].has_target)
            json_object_set_new(attributes, "target",
                                json_string(args_option(&ctl->args, actions[i].name)));
    }
    if (given != 1)
        return complain(EXIT_USAGE,
                        "add rule: specify exactly one of --reject, --hold, --redirect and --copy");
    json_object_set_new(attributes, "condition", json_string(ctl->args.word[1]));
    return add(ctl, attributes, NULL);
}

/* Returns the text of a file, or only its first line. NULL after a message. */
static json_t *read_text(const char *path, bool is_line)
{
    struct buf text;
    json_t *result;

    if (!read_text_file(path, &text))
        return NULL;
    if (is_line && buf_cstr(&text))
        text.len = strcspn(buf_cstr(&text), "\r\n");
    result = json_stringn((const char *)buf_view(&text).p, text.len);
    if (!result)
        complain(0, "%s is not a text file", path);
    buf_free(&text);
    return result;
}

json_t *read_password_from(const char *file, const char *question)
{
    char line[ANSWER_SIZE];
    json_t *password = NULL;

    if (file)
        return read_text(file, true);
    if (ask_password(question, line))
        password = json_string(line);
    explicit_bzero(line, sizeof(line));
    if (!password)
        complain(0, "nothing was changed");
    return password;
}

/* An empty password means that the partner sends none. False after a message. */
static bool get_password(const struct ctl *ctl, json_t *attributes)
{
    static const char attribute[] = "remote-mta-password";
    const char *file = args_option(&ctl->args, "password-file");
    json_t *password;

    if (!file && (json_object_get(attributes, attribute) || !isatty(STDIN_FILENO)))
        return true;
    password = read_password_from(file, "Password that the partner sends (press Enter for none):");
    if (json_string_length(password))
        json_object_set(attributes, attribute, password);
    json_decref(password);
    return password != NULL;
}

int cmd_add_connector(struct ctl *ctl)
{
    const char *from = args_option(&ctl->args, "from");
    int status;
    json_t *attributes = read_assignments(ctl, 1, &status);
    json_t *sheet = NULL;

    if (!attributes)
        return status;
    if (!from && !args_option(&ctl->args, "host") && !json_object_size(attributes))
        return complain(
            EXIT_USAGE,
            "specify the partner with --from FILE, or with --host, --mta-name and --space; "
            "see x400ctl add connector --help");
    if (from) {
        sheet = keep(ctl, read_text(from, false));
        if (!sheet)
            return EXIT_USAGE;
    }
    if (!get_password(ctl, attributes))
        return EXIT_USAGE;
    return add(ctl, attributes, sheet);
}

/* ---- renaming -------------------------------------------------------------------------------- */

/* Shows the addresses if the rename has changed them, and otherwise how to do that. */
static void show_renamed_addresses(const json_t *json)
{
    const json_t *changes = json_object_get(json, "changes"), *old = json_array_get(changes, 0);
    const json_t *had = json_object_get(json_object_get(old, "attributes"), "addresses");

    JSON_FOR(item, changes) {
        if (!x4_json_text(item, "renamed-from"))
            continue;
        if (had && !json_equal(json_object_get(had, "from"), new_value(item, "addresses")))
            print_addresses(new_value(item, "addresses"));
        else if (x4_json_text_is(item, "class", "mailbox"))
            suggest_command("to use the new name in the sender address", "rename",
                            changed_name(x4_json_flag(json, "dry-run") ? old : item),
                            changed_name(item), "--new-address", NULL);
    }
}

/* The name was the one that it has. change is NULL if the address was too. */
static void show_readdressed(const json_t *json, const json_t *change)
{
    if (!change) {
        puts("The object already has that name and address");
        return;
    }
    print_change_verdict(json, "Changed", "change", "the primary address of %s",
                         changed_name(change));
    print_addresses(new_value(change, "addresses"));
    show_consequences(json);
    suggest_revert(json);
}

static void show_renamed(const json_t *json)
{
    const json_t *changes = json_object_get(json, "changes"), *old = json_array_get(changes, 0);
    json_t *holders;

    if (!x4_json_text(old, "renamed-to")) {
        show_readdressed(json, old);
        return;
    }
    holders = json_array();
    print_change_verdict(json, "Renamed", "rename", "the %s %s to %s",
                         x4_json_text_or(old, "class", "object"), changed_name(old),
                         conf_dn_leaf(x4_json_text_or(old, "renamed-to", "")));
    print_fact("It keeps", "%s",
               x4_json_text_is(old, "class", "mailbox")     ? "its mail and its addresses"
               : x4_json_text_is(old, "class", "connector") ? "its queue"
                                                            : "");
    JSON_FOR(item, changes) {
        if (x4_json_text_is(item, "change", "changed"))
            json_array_append_new(
                holders,
                json_sprintf("the %s %s", x4_json_text_or(item, "class", ""), changed_name(item)));
    }
    print_values("Changed in", holders);
    json_decref(holders);
    show_renamed_addresses(json);
    show_consequences(json);
    suggest_revert(json);
}

int cmd_rename(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    struct request r = request_begin(ctl, "POST", "/v1/rename");
    const char *dn = resolve(ctl, args_option(args, "class"), args->word[0], &r.status);
    json_t *body = dn ? json_pack("{s:s, s:s}", "object", dn, "name", args->word[1]) : NULL;

    if (dn && !body)
        r.status = complain(EXIT_USAGE, "the name is not valid UTF-8");
    if (args_option(args, "new-address"))
        json_object_set_new(body, "new-address", json_true());
    request_set_json(&r, body);
    request_change(&r, show_renamed);
    return request_end(&r);
}
