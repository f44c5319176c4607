/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl init" writes the node file and the site file of a new MTA, from little more than its
 * domain. It is the one command that runs before there is an x400d to ask. So it checks both files
 * with the code that will read them, and writes either both or none. */
#include "prog/x400ctl/config/config.h"

#include "base/ascii.h"
#include "base/scan.h"
#include "cli/output/answer.h"
#include "conf/directory/edit/edit.h"
#include "conf/node/node.h"
#include "conf/schema/values.h"
#include "prog/x400ctl/config/new_file.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define SYSTEM_STORE "/var/lib/x400d"
#define SYSTEM_USER  "x400d"

enum { UNPRIVILEGED_PORT = 10102, NAME_SIZE = 256 };

struct plan {
    const struct args *args;
    struct place place;
    char node_file[PLACE_PATH_SIZE], site_file[PLACE_PATH_SIZE], store[PLACE_PATH_SIZE],
        socket[PLACE_PATH_SIZE];
    json_t *domain;
    char mta_name[NAME_SIZE];
    struct directory *objects;
    char *node_text, *site_text;
};

/* ---- what is asked for ----------------------------------------------------------------------- */

static json_t *read_domain(const char *text)
{
    char why[CONF_WHY];
    json_t *domain = conf_domain_parse(text, why);

    if (domain && (x4_json_text(domain, "prmd") || x4_json_text(domain, "admd")))
        return domain;
    complain(0, "invalid domain '%s': %s (example: 'P=ACME; A= ; C=GB')", text,
             domain ? "P or A is required" : why);
    json_decref(domain);
    return NULL;
}

/* NULL after a message. */
static json_t *get_domain(const struct args *args)
{
    char line[ANSWER_SIZE];
    json_t *domain = NULL;

    if (args->word_count)
        return read_domain(args->word[0]);
    if (!isatty(STDIN_FILENO)) {
        complain(0, "a domain is required, for example: x400ctl init 'P=ACME; A= ; C=GB'");
        return NULL;
    }
    fputs("The domain is the part that all your X.400 addresses share: your private domain\n"
          "(P), your provider or a space (A), and the country (C), as in P=ACME; A= ; C=GB.\n"
          "If you have several sites, add this site's name: O=London; P=ACME; A= ; C=GB.\n",
          stderr);
    while (!domain && ask("Domain:", line))
        domain = read_domain(line);
    return domain;
}

/* ---- the site file --------------------------------------------------------------------------- */

/* A part of the domain as a value of a DN, which cannot have a slash. */
static void name_from(const json_t *domain, const char *first, char name[NAME_SIZE])
{
    snprintf(name, NAME_SIZE, "%s",
             x4_json_text_or(domain, first,
                             x4_json_text_or(domain, "prmd", x4_json_text_or(domain, "admd", ""))));
    for (char *c = name; (c = strchr(c, '/'));)
        *c = '-';
}

/* --listen enables freebind, because the address may be a cluster's virtual IP address, which a
 * node does not always have. */
static json_t *stack_attributes(const struct plan *p)
{
    const bool is_private = place_is_private(&p->place);
    const bool is_loopback_only = is_private && !args_option(p->args, "host");
    const int port = is_private ? UNPRIVILEGED_PORT : 102;
    json_t *addresses = is_loopback_only ? json_pack("[s]", "127.0.0.1") : NULL;
    json_t *freebind = args_option(p->args, "listen") ? json_true() : NULL;
    json_t *stack = json_pack("{s:o*, s:i, s:o*}", "local-addresses", addresses, "port", port,
                              "freebind", freebind);

    if (args_put(p->args, "[]listen=local-addresses|[]host=public-hosts|port", stack))
        return stack;
    json_decref(stack);
    return NULL;
}

/* Each step takes over its reference, and does nothing after an error. */
static void step(struct plan *p, struct conf_errors *errors, json_t *order)
{
    struct directory *next = NULL;

    if (p->objects && order)
        directory_add(p->objects, order, &next, errors);
    directory_unref(&p->objects);
    p->objects = next;
    json_decref(order);
}

/* Gives the postmaster an explicit address, because later mailboxes inherit their organization from
 * the first mailbox. The site name alone is not enough: it is omitted if it repeats the domain
 * name, and it cannot contain a slash. An organization that is not a PrintableString is
 * transliterated from the site name instead. */
static json_t *postmaster_attributes(const json_t *domain)
{
    const char *organization = x4_json_text(domain, "organization");
    json_t *gdi, *attributes;

    if (!organization || !scan_all(slice_str(organization), ascii_is_printablestring))
        return json_object();
    gdi = conf_domain_text(domain);
    attributes = json_pack(
        "{s:[o]}", "addresses",
        gdi ? json_sprintf("S=postmaster; O=%s; %s", organization, json_string_value(gdi)) : NULL);
    json_decref(gdi);
    return attributes;
}

static void make_objects(struct plan *p, struct conf_errors *errors)
{
    char organization[NAME_SIZE], name[NAME_SIZE], site[3 * NAME_SIZE], server[5 * NAME_SIZE];
    json_t *gdi = json_copy(p->domain);

    name_from(p->domain, "prmd", organization);
    name_from(p->domain, "organization", name);
    snprintf(site, sizeof(site), "/o=%s/ou=%s", organization, name);
    for (char *c = name; *c; c++)
        *c = *c >= 'a' && *c <= 'z' ? (char)(*c - 'a' + 'A') : *c;
    snprintf(p->mta_name, sizeof(p->mta_name), "%s",
             args_option(p->args, "mta-name") ? args_option(p->args, "mta-name") : name);
    snprintf(server, sizeof(server), "%s/cn=Configuration/cn=Servers/cn=%s", site, p->mta_name);
    json_object_del(gdi, "organization");
    p->objects = directory_empty();
    step(p, errors,
         json_pack("{s:s, s:s, s:{s:o}}", "class", "site", "name", site, "attributes", "gdi", gdi));
    step(p, errors,
         json_pack("{s:s, s:s, s:o}", "class", "mailbox", "name", "postmaster", "attributes",
                   postmaster_attributes(p->domain)));
    /* Whatever lies in this one raises an alarm, so it cannot be the postmaster's. */
    step(p, errors, json_pack("{s:s, s:s}", "class", "mailbox", "name", "dead-letters"));
    step(p, errors,
         json_pack("{s:s, s:s, s:{s:s, s:o, s:s+}}", "class", "server", "name", server,
                   "attributes", "mta-name", p->mta_name, "mta-password", new_password(),
                   "dead-letter-mailbox", site, "/cn=Recipients/cn=dead-letters"));
    step(p, errors,
         json_pack("{s:s, s:s+, s:o}", "class", "stack", "name", server, "/cn=TCP", "attributes",
                   stack_attributes(p)));
}

/* ---- the node file --------------------------------------------------------------------------- */

static json_t *node_attributes(const struct plan *p)
{
    if (place_is_private(&p->place))
        return json_pack("{s:s, s:s, s:s}", "store", p->store, "socket", p->socket, "seed",
                         p->site_file);
    return json_pack("{s:s, s:s, s:s, s:s, s:[{s:s, s:s}, {s:s, s:s}]}", "store", p->store,
                     "socket-group", SYSTEM_USER, "user", SYSTEM_USER, "seed", p->site_file, "log",
                     "to", "system", "level", "info", "to", "/var/log/x400d/events.jsonl", "level",
                     "info");
}

static int make_texts(struct plan *p)
{
    struct conf_errors errors;
    struct conf_object node;
    size_t count;

    conf_errors_init(&errors, NULL);
    make_objects(p, &errors);
    p->site_text = p->objects ? yaml_of_new(directory_json(p->objects, true)) : NULL;
    p->node_text = yaml_of_new(node_attributes(p));
    if (p->site_text && p->node_text && !conf_node_parse(slice_str(p->node_text), &node, &errors))
        conf_node_free(&node);
    count = errors.count;
    for (size_t i = 0; i < count && i < CONF_ERRORS; i++)
        complain(0, "%s%s%s", errors.item[i].attribute, *errors.item[i].attribute ? ": " : "",
                 errors.item[i].message);
    conf_errors_free(&errors);
    if (count)
        return complain(EXIT_CONFIG, "nothing was written; see x400ctl init --help");
    return p->site_text && p->node_text ? EXIT_DONE
                                        : complain(EXIT_USAGE, "an argument is not valid UTF-8");
}

/* ---- the place ------------------------------------------------------------------------------- */

static bool has_files(const char *path)
{
    DIR *directory = opendir(path);
    const struct dirent *entry;
    bool any = false;

    while (directory && !any && (entry = readdir(directory)))
        any = entry->d_name[0] != '.' && strcmp(entry->d_name, "lost+found") != 0;
    if (directory)
        closedir(directory);
    return any;
}

/* A store that has a configuration would not read the new site file. */
static int find_place(struct plan *p)
{
    const int status = place_find(&p->place, args_option(p->args, "directory"), SYSTEM_USER);
    const char *taken = NULL;
    struct stat there;

    if (status != EXIT_DONE)
        return status;
    if (place_is_private(&p->place))
        snprintf(p->store, sizeof(p->store), "%s/store", p->place.directory);
    else
        snprintf(p->store, sizeof(p->store), SYSTEM_STORE);
    snprintf(p->socket, sizeof(p->socket), "%s/control", p->place.directory);
    snprintf(p->node_file, sizeof(p->node_file), "%s/node.yaml", p->place.directory);
    snprintf(p->site_file, sizeof(p->site_file), "%s/site.yaml", p->place.directory);
    if (lstat(p->node_file, &there) == 0)
        taken = p->node_file;
    else if (lstat(p->site_file, &there) == 0)
        taken = p->site_file;
    else if (has_files(p->store))
        taken = p->store;
    return !taken ? EXIT_DONE
                  : complain(EXIT_REFUSED,
                             "an MTA is already set up (%s exists); nothing was written. To change "
                             "its configuration, use x400ctl set and x400ctl add",
                             taken);
}

/* ---- writing --------------------------------------------------------------------------------- */

static int write_files(const struct plan *p)
{
    if (!place_write(
            &p->place, p->site_file,
            "# Initial configuration file (x400-site(5)), read only when x400d first starts.\n"
            "# After that, the configuration is in the store: use x400ctl or the web console.\n",
            p->site_text))
        return EXIT_REFUSED;
    if (place_write(&p->place, p->node_file,
                    "# Node configuration file: settings for this host (x400d.conf(5)).\n",
                    p->node_text))
        return EXIT_DONE;
    unlink(p->site_file);
    return EXIT_REFUSED;
}

static void print_details(const struct plan *p, const char *postmaster)
{
    const struct conf_object *stack = directory_next(p->objects, CONF_STACK, NULL);

    print_verdict("ok", "The MTA %s is set up and ready to start", p->mta_name);
    print_fact("Files", "%s and site.yaml", p->node_file);
    print_fact("Listens on", "%s, port %d",
               conf_count(stack, "local-addresses") ? conf_item(stack, "local-addresses", 0)
                                                    : "all addresses",
               (int)conf_int(stack, "port"));
    print_fact("Mailbox", "postmaster, with the address %s", postmaster);
    suggest_with_socket(NULL);
    if (place_is_private(&p->place)) {
        suggest_shell("x400d -c ", p->node_file, " &");
        suggest_shell("export X400_SOCKET=", p->socket, "");
    } else {
        suggest_shell("systemctl enable --now ", "x400d", "");
    }
    suggest_command("create a mailbox", "add", "mailbox", "Ann Smith", NULL);
    suggest_command("send a test message", "send", "--from", "postmaster", "--to", "Ann Smith",
                    "--subject", "Hello", "--text", "Hello", NULL);
    suggest_command("read the message", "mailbox", "read", "Ann Smith", "last", NULL);
}

static const char *postmaster_address(const struct plan *p)
{
    char dn[CONF_DN_MAX + 1];

    snprintf(dn, sizeof(dn), "%s/cn=Recipients/cn=postmaster",
             directory_next(p->objects, CONF_SITE, NULL)->dn);
    return conf_item(directory_find(p->objects, dn), "addresses", 0);
}

static void answer(const struct ctl *ctl, const struct plan *p)
{
    const char *postmaster = postmaster_address(p);
    json_t *json =
        json_pack("{s:s, s:s, s:s, s:s*, s:s}", "mta-name", p->mta_name, "node-file", p->node_file,
                  "site-file", p->site_file, "socket",
                  place_is_private(&p->place) ? p->socket : NULL, "postmaster", postmaster);

    if (ctl->json)
        print_json(json);
    else
        print_details(p, postmaster);
    json_decref(json);
}

int cmd_init(struct ctl *ctl)
{
    struct plan p = {.args = &ctl->args};
    int status = find_place(&p);

    if (status == EXIT_DONE && !(p.domain = get_domain(p.args)))
        status = EXIT_USAGE;
    if (status == EXIT_DONE)
        status = make_texts(&p);
    if (status == EXIT_DONE)
        status = write_files(&p);
    if (status == EXIT_DONE)
        answer(ctl, &p);
    directory_unref(&p.objects);
    json_decref(p.domain);
    free(p.node_text);
    free(p.site_text);
    return status;
}
