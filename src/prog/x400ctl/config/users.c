/* SPDX-License-Identifier: Apache-2.0 */
/* The commands about user agents, which reach mailboxes with P3 and P7: "x400ctl user listen" adds
 * their stack, "user password" admits one, and "user list" shows those that are bound. */
#include "prog/x400ctl/config/config.h"

#include "base/duration.h"
#include "base/units.h"
#include "base/words.h"
#include "conf/schema/dn.h"
#include "conf/schema/values.h"
#include "prog/x400ctl/request/answer.h"

#include <limits.h>
#include <unistd.h>

enum { USUAL_PORT = 3001 };

/* ---- user listen ----------------------------------------------------------------------------- */

static void show_stack(const json_t *json)
{
    const json_t *added = json_array_get(json_object_get(json, "changes"), 0);
    const json_t *addresses = new_value(added, "local-addresses");
    const char *tls = json_string_value(new_value(added, "tls"));

    print_change_verdict(json, "Added", "add", "the stack %s for user agent connections",
                         changed_name(added));
    for (size_t i = 0; i == 0 || i < json_array_size(addresses); i++) {
        const char *address = json_string_value(json_array_get(addresses, i));

        print_fact(i ? "" : "Listens", "%s, port %lld", address ? address : "all addresses",
                   (long long)json_integer_value(new_value(added, "port")));
    }
    print_fact("TLS", "%s", tls ? tls : "off; only programs on this host can connect");
    show_consequences(json);
    if (!x4_json_flag(json, "dry-run"))
        suggest_command("grant a user access", "user", "password", "MAILBOX", NULL);
}

/* Without a certificate passwords would travel in the clear, so the stack stays on loopback. */
static void add_defaults(const struct args *args, json_t *attributes)
{
    const char *certificate = args_option(args, "certificate");
    const bool has_tls = certificate || x4_json_text(attributes, "certificate");
    json_t *addresses = json_array();

    for (size_t i = 0; args_each(args, "address", i); i++)
        json_array_append_new(addresses, json_string(args_each(args, "address", i)));
    if (!has_tls && json_array_size(addresses) == 0)
        json_array_append_new(addresses, json_string("127.0.0.1"));
    json_object_update_missing_new(
        attributes,
        json_pack("{s:s, s:o, s:I, s:s*, s:s*, s:s*}", "serves", "users", "local-addresses",
                  addresses, "port", (json_int_t)args_int(args, "port", USUAL_PORT), "tls",
                  has_tls ? "required" : NULL, "certificate", certificate, "private-key",
                  args_option(args, "private-key")));
}

static void show_stack_secured(const json_t *json)
{
    const json_t *changed = json_array_get(json_object_get(json, "changes"), 0);

    if (changed)
        print_change_verdict(json, "Set", "set", "TLS and the addresses of the stack %s",
                             changed_name(changed));
    else
        print_no_change("the stack already has these settings");
    show_consequences(json);
}

/* Returns the DN of the stack for users that listens under this name, or NULL. */
static const char *listening_stack(const json_t *status, const char *name)
{
    JSON_FOR(listener, json_object_get(status, "listeners")) {
        const char *dn = x4_json_text_or(listener, "stack", "");

        if (x4_json_text_is(listener, "serves", "users") && strcasecmp(conf_dn_leaf(dn), name) == 0)
            return dn;
    }
    return NULL;
}

int cmd_user_listen(struct ctl *ctl)
{
    const char *name = args_option(&ctl->args, "name");
    const char *existing = NULL;
    int status;
    json_t *attributes = read_assignments(ctl, 0, &status);
    const json_t *mta = fetch(ctl, "/v1/status", NULL, &status);
    struct request r;
    const bool has_port = args_option(&ctl->args, "port") || json_object_get(attributes, "port");

    if (status != EXIT_DONE)
        return status;
    add_defaults(&ctl->args, attributes);
    if (!name)
        name = "Users";
    if (args_option(&ctl->args, "certificate"))
        existing = listening_stack(mta, name);
    r = request_begin(ctl, existing ? "PATCH" : "POST", "/v1/objects");
    if (!json_object_get(attributes, "serves"))
        r.status = complain(EXIT_USAGE, "a file name is not valid UTF-8");
    if (existing) {
        if (!has_port)
            json_object_del(attributes, "port");
        request_append_dn(&r, NULL, existing);
        request_set_json(&r, json_incref(attributes));
    } else {
        request_set_json(&r, json_pack("{s:s, s:s++, s:O}", "class", "stack", "name",
                                       x4_json_text_or(mta, "server", ""), "/cn=", name,
                                       "attributes", attributes));
    }
    request_change(&r, existing ? show_stack_secured : show_stack);
    return request_end(&r);
}

/* ---- user password --------------------------------------------------------------------------- */

const char *access_in_words(const char *access)
{
    static const char *const words[] = {"none", "P3, submission only", "P3", "P7", "P3 and P7"};
    const int index = words_index(ACCESS_WORDS, access);

    return index < 0 ? access : words[index];
}

static void show_password_set(const json_t *json)
{
    print_change_verdict(json, "Set", "set", "the password of %s",
                         changed_name(json_array_get(json_object_get(json, "changes"), 0)));
    show_consequences(json);
}

/* Returns NULL after a message. */
static json_t *read_password(void)
{
    char first[ANSWER_SIZE], again[ANSWER_SIZE];
    json_t *password = NULL;

    if (!ask_password("New password:", first) || !*first)
        complain(0, "no password was entered; type it, or pass it on standard input");
    else if (isatty(STDIN_FILENO) &&
             (!ask_password("Retype password:", again) || strcmp(first, again) != 0))
        complain(0, "the passwords do not match");
    else if (!(password = json_string(first)))
        complain(0, "the password is not valid UTF-8");
    explicit_bzero(first, sizeof(first));
    explicit_bzero(again, sizeof(again));
    return password;
}

/* Prints the addresses to which user agents connect. If the stack has no public host name, the
 * local host name is used. */
static void print_server_addresses(struct ctl *ctl, const json_t *listener, size_t *count)
{
    const char *port = strrchr(x4_json_text_or(listener, "local", ""), ':');
    const json_t *hosts = json_object_get(listener, "hosts");
    const json_t *stack = fetch(ctl, "/v1/objects", x4_json_text(listener, "stack"), NULL);
    const char *tls = x4_json_text_or(json_object_get(stack, "object"), "tls", "off");
    char machine[HOST_NAME_MAX + 1] = "";

    gethostname(machine, sizeof(machine) - 1);
    if (!port)
        return;
    for (size_t i = 0; i == 0 || i < json_array_size(hosts); i++) {
        const char *host = json_string_value(json_array_get(hosts, i));
        const char *label = *count ? "" : "Calls";

        if (host && conf_is_prefix(host))
            continue;
        if (!host)
            print_fact(label, "%s%s, TLS %s (this host; set public-hosts to use another name)",
                       machine, port, tls);
        else if (strchr(host, ':'))
            print_fact(label, "[%s]%s, TLS %s", host, port, tls);
        else
            print_fact(label, "%s%s, TLS %s", host, port, tls);
        (*count)++;
    }
}

/* Prints the settings to enter in the user agent. */
static void print_user_agent_settings(struct ctl *ctl, const char *mailbox)
{
    const json_t *person = fetch(ctl, "/v1/people", mailbox, NULL);
    const json_t *mta = fetch(ctl, "/v1/status", NULL, NULL);
    size_t count = 0;
    const char *last = "";

    if (person) {
        print_member_fact("Binds as", person, "address");
        print_fact("Access", "%s%s", access_in_words(x4_json_text_or(person, "access", "none")),
                   x4_json_flag(person, "enabled") ? "" : ", but the mailbox is disabled");
    }
    JSON_FOR(listener, json_object_get(mta, "listeners")) {
        if (x4_json_text_is(listener, "serves", "users") &&
            !x4_json_text_is(listener, "stack", last))
            print_server_addresses(ctl, listener, &count);
        last = x4_json_text_or(listener, "stack", "");
    }
    if (mta && count == 0)
        suggest_command("add a listener for user agents", "user", "listen", NULL);
}

int cmd_user_password(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "POST", "/v1/people");
    const char *mailbox = resolve(ctl, "mailbox", ctl->args.word[0], &r.status);
    json_t *password = mailbox ? read_password() : NULL;
    const char *access = args_option(&ctl->args, "access");

    if (mailbox && !password)
        r.status = EXIT_USAGE;
    if (!password)
        return request_end(&r);
    request_append_dn(&r, NULL, mailbox);
    buf_text(&r.target, "/password");
    request_set_json(&r, json_pack("{s:o, s:s*}", "password", password, "access", access));
    if (request_change(&r, show_password_set) && !ctl->json && !args_option(&ctl->args, "dry-run"))
        print_user_agent_settings(ctl, mailbox);
    if (r.status == EXIT_DONE && access && strcmp(access, "none") == 0)
        warn_of_working_tokens(ctl, mailbox);
    return request_end(&r);
}

/* ---- user list ------------------------------------------------------------------------------- */

static void add_seconds(struct table *table, const json_t *user, const char *name)
{
    char text[DURATION_TEXT];

    table_add(table, duration_text(x4_json_int(user, name) * SECOND_MS, text));
}

static void add_received(struct table *table, const json_t *user, const char *name)
{
    table_add_member(table, user, x4_json_text_is(user, "protocol", "p7") ? "fetched" : name);
}

static void show_users(const json_t *json)
{
    static const struct column columns[] = {
        {"mailbox", "MAILBOX", table_add_leaf},   {"protocol", "=WITH", table_add_member},
        {"peer", "FROM", table_add_member},       {"node", "?=NODE", table_add_member},
        {"tls", "=TLS", table_add_member},        {"bound-ms", "+SINCE", table_add_time},
        {"idle-s", ">IDLE", add_seconds},         {"submitted", ">SENT", table_add_member},
        {"delivered", ">RECEIVED", add_received}, {NULL}};

    show_list(json, columns, caption("no user agent is bound"));
}

int cmd_user_list(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/users");

    if (ctl->args.word_count)
        request_add(&r, "mailbox", resolve(ctl, "mailbox", ctl->args.word[0], &r.status));
    return request_show(&r, show_users);
}
