/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl support-bundle": finds the site, creates the file, and reports the result. */
#include "prog/x400ctl/support/support.h"

#include "cli/output/answer.h"
#include "conf/document/document.h"
#include "os/file/durable.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define SYSTEM_NODE_FILE X400D_SYSCONFDIR "/x400d/node.yaml"

/* A site created by "init --directory" has its node configuration file next to its control
 * socket. */
static void find_node_file(const struct ctl *ctl, char path[PATH_MAX])
{
    const int folder_length = (int)(basename(ctl->socket) - ctl->socket);
    const char *given = args_option(&ctl->args, "config");

    if (given) {
        snprintf(path, PATH_MAX, "%s", given);
        return;
    }
    snprintf(path, PATH_MAX, "%.*snode.yaml", folder_length, ctl->socket);
    if (access(path, F_OK) != 0)
        snprintf(path, PATH_MAX, "%s", SYSTEM_NODE_FILE);
}

/* With --config, use the socket named in that file, so that a bundle does not mix two sites. */
static void find_socket(const struct ctl *ctl, char path[PATH_MAX])
{
    const char *node_file = args_option(&ctl->args, "config");
    struct conf_document document = {0};
    struct conf_errors errors;

    conf_errors_init(&errors, node_file);
    if (node_file && !args_option(&ctl->args, "socket"))
        conf_document_load(node_file, &document, &errors);
    snprintf(path, PATH_MAX, "%s", x4_json_text_or(document.root, "socket", ctl->socket));
    conf_document_free(&document);
    conf_errors_free(&errors);
}

/* Collects all parts of the bundle. Returns true if x400d responded. */
static bool fill(struct bundle *bundle, const struct ctl *ctl)
{
    char node_file[PATH_MAX], socket[PATH_MAX];
    struct host_site site = {.node_file = node_file};

    find_node_file(ctl, node_file);
    find_socket(ctl, socket);
    site.is_system_wide = strcmp(node_file, SYSTEM_NODE_FILE) == 0;
    collect_settings(bundle, &site);
    site.is_daemon_up = collect_from_daemon(bundle, socket);
    collect_from_host(bundle, &site);
    bundle_finish(bundle);
    json_decref(site.settings);
    return site.is_daemon_up;
}

static void report(const struct ctl *ctl, const struct bundle *bundle, const char *path,
                   bool is_daemon_up)
{
    if (ctl->json) {
        json_t *result = json_pack("{ss,sb,sO,sO}", "file", path, "daemon-answered", is_daemon_up,
                                   "members", bundle->members, "missing", bundle->missing);

        print_json(result);
        json_decref(result);
        return;
    }
    JSON_FOR(part, bundle->missing) {
        complain(0, "warning: %s is not included: %s", x4_json_text(part, "name"),
                 x4_json_text(part, "reason"));
    }
    if (!is_daemon_up)
        complain(0, "warning: x400d is not reachable, so the bundle contains only files and logs "
                    "from this host");
    print_line(stdout, "Support bundle written to %s", path);
    print_line(stdout, "It contains no passwords, subjects or message contents.");
    print_line(stdout,
               "It does contain names, addresses and notes, so review it before you send it.");
}

/* Only the owner may read the bundle, and an existing file is never replaced. */
static FILE *create_private(const char *path)
{
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

    return fd < 0 ? NULL : fdopen(fd, "wb");
}

static int write_bundle(const struct ctl *ctl, struct bundle *bundle, const char *path)
{
    bool is_daemon_up;

    bundle->file = create_private(path);
    if (!bundle->file)
        return complain(EXIT_USAGE, "cannot create %s: %s", path, strerror(errno));
    is_daemon_up = fill(bundle, ctl);
    if (!durable_close(bundle->file)) {
        complain(0, "cannot write %s: %s", path, strerror(errno));
        unlink(path);
        return EXIT_REFUSED;
    }
    report(ctl, bundle, path, is_daemon_up);
    return EXIT_DONE;
}

int cmd_support_bundle(struct ctl *ctl)
{
    const char *node_file = args_option(&ctl->args, "config");
    const time_t now = time(NULL);
    char folder[sizeof("x400d-support-YYYYMMDD-HHMMSS")], default_path[sizeof(folder) + 4];
    struct bundle bundle = {.folder = folder};
    struct tm utc;
    int status;

    if (node_file && access(node_file, F_OK) != 0)
        return complain(EXIT_USAGE, "%s: %s", node_file, strerror(errno));
    strftime(folder, sizeof(folder), "x400d-support-%Y%m%d-%H%M%S", gmtime_r(&now, &utc));
    snprintf(default_path, sizeof(default_path), "%s.tar", folder);
    bundle.members = json_array();
    bundle.missing = json_array();
    bundle.files = json_array();
    bundle.multiline = json_object();
    bundle.rejected = json_object();
    bundle.logs = json_object();
    status = write_bundle(ctl, &bundle, ctl->args.word_count ? ctl->args.word[0] : default_path);
    json_decref(bundle.members);
    json_decref(bundle.missing);
    json_decref(bundle.files);
    json_decref(bundle.multiline);
    json_decref(bundle.rejected);
    json_decref(bundle.logs);
    return status;
}
