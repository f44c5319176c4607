/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the parts of a support bundle that need no running daemon: versions, the platform,
 * configuration files and logs. */
#include "prog/x400ctl/support/support.h"

#include "api/spec/side_programs.h"
#include "base/json.h"
#include "base/units.h"
#include "base/version.h"
#include "conf/document/document.h"
#include "ldap/people.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PROVIDER_FILES X400D_SYSCONFDIR "/x400drop/*.yaml"

enum { OUTPUT_MAX = 16 * MIB, LOG_TAIL = 1 * MIB, NAME_SIZE = 64, ARGUMENTS_MAX = 12 };

/* ---- programs -------------------------------------------------------------------------------- */

static void append_transcript(struct buf *text, const char *const argv[])
{
    int error;

    buf_text(text, "$");
    for (size_t i = 0; argv[i]; i++)
        buf_printf(text, " %s", argv[i]);
    buf_text(text, "\n");
    error = run_program(argv, text);
    if (error)
        buf_printf(text, "(cannot be run: %s)\n", strerror(error));
    buf_text(text, "\n");
}

static void add_transcript(struct bundle *bundle, struct bundle_part part, const char *const argv[])
{
    struct buf text;

    buf_init(&text, OUTPUT_MAX);
    append_transcript(&text, argv);
    bundle_add_log(bundle, part, buf_view(&text));
    buf_free(&text);
}

static void append_version(struct buf *text, const char *program)
{
    if (run_program((const char *[]){program, "--version", NULL}, text) != 0)
        buf_printf(text, "%s is not installed\n", program);
}

static void add_versions(struct bundle *bundle)
{
    struct buf text;

    buf_init(&text, OUTPUT_MAX);
    buf_printf(&text, "x400ctl %s\n", version_text());
    append_version(&text, "x400d");
    for (size_t i = 0; i < side_program_count; i++)
        append_version(&text, side_programs[i].name);
    bundle_add(bundle, (struct bundle_part){"versions.txt", "the installed programs"},
               buf_view(&text));
    buf_free(&text);
}

static void add_platform(struct bundle *bundle, const struct host_site *site)
{
    static const char *const commands[][ARGUMENTS_MAX] = {
        {"date", "--iso-8601=seconds"},
        {"cat", "/etc/os-release"},
        {"uname", "-a"},
        {"getconf", "GNU_LIBC_VERSION"},
        {"openssl", "version"},
        {"nproc"},
        {"cat", "/proc/loadavg"},
        {"grep", "-E", "^(Mem|Swap)", "/proc/meminfo"},
        {"ip", "-brief", "address"},
        {"df", "--human-readable", "--print-type"},
    };
    static const char *const units[] = {"systemctl",  "list-units", "--all",
                                        "--no-pager", "x400*",      NULL};
    struct buf text;

    buf_init(&text, OUTPUT_MAX);
    for (size_t i = 0; i < sizeof(commands) / sizeof(*commands); i++)
        append_transcript(&text, commands[i]);
    if (site->is_system_wide)
        append_transcript(&text, units);
    bundle_add(bundle,
               (struct bundle_part){"platform.txt", "operating system, memory, addresses, disks"},
               buf_view(&text));
    buf_free(&text);
}

/* ---- logs ------------------------------------------------------------------------------------ */

/* x400drop logs file names, and a file's name is usually the subject of its message. */
static bool logs_subjects(const struct side_program *program)
{
    return strcmp(program->name, "x400drop") == 0;
}

static void add_journal(struct bundle *bundle, const char *unit)
{
    char name[NAME_SIZE], service[NAME_SIZE], instances[NAME_SIZE];
    const char *const command[] = {
        "journalctl", "--no-pager", "--output=short-iso", "--lines=2000", service, instances, NULL};

    snprintf(name, sizeof(name), "logs/%s.journal", unit);
    snprintf(service, sizeof(service), "--unit=%s.service", unit);
    snprintf(instances, sizeof(instances), "--unit=%s@*", unit);
    add_transcript(bundle, (struct bundle_part){name, "the latest lines of the journal"}, command);
}

/* Reads the last complete lines of a file. On failure, sets errno and returns false. */
static bool read_tail(int fd, struct buf *tail)
{
    struct stat file;
    const uint8_t *line_end;
    uint8_t block[BUFSIZ];
    off_t start;

    if (fstat(fd, &file) != 0)
        return false;
    start = file.st_size > LOG_TAIL ? file.st_size - LOG_TAIL : 0;
    for (off_t offset = start; offset < file.st_size;) {
        const ssize_t count = pread(fd, block, sizeof(block), offset);

        if (count < 0)
            return false;
        if (count == 0)
            break;
        buf_append(tail, block, (size_t)count);
        offset += count;
    }
    line_end = start > 0 && tail->len > 0 ? memchr(tail->p, '\n', tail->len) : NULL;
    if (line_end)
        buf_consume(tail, (size_t)(line_end + 1 - tail->p));
    return true;
}

static void add_log_file(struct bundle *bundle, const char *name, const char *path)
{
    /* The daemon owns its log directory, so a link there must not make root copy another file. */
    const int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    struct buf tail;

    buf_init(&tail, OUTPUT_MAX);
    if (fd >= 0 && read_tail(fd, &tail))
        bundle_add_log(bundle, (struct bundle_part){name, "the end of a log file"},
                       buf_view(&tail));
    else
        bundle_note_missing(bundle, name, "%s: %s", path, strerror(errno));
    if (fd >= 0)
        close(fd);
    buf_free(&tail);
}

/* Records the log files that a configuration file names. "node.yaml" gives "logs/node-1.jsonl". */
static void note_log_files(struct bundle *bundle, const char *file_name, const json_t *settings)
{
    int number = 0;

    JSON_FOR(sink, json_object_get(settings, "log")) {
        const char *destination = x4_json_text_or(sink, "to", "stderr");
        char name[NAME_SIZE];

        if (strcmp(destination, "stderr") == 0 || strcmp(destination, "system") == 0)
            continue;
        number++;
        snprintf(name, sizeof(name), "logs/%.*s-%d.jsonl", (int)strcspn(file_name, "."), file_name,
                 number);
        json_object_set_new(bundle->logs, name, json_string(destination));
    }
}

/* ---- configuration files --------------------------------------------------------------------- */

struct settings_file {
    const char *folder; /* directory within the bundle */
    const char *description;
    const struct conf_file *keys; /* NULL for the objects of a site */
    bool with_logs;
};

static void note_file(struct bundle *bundle, const char *path)
{
    if (path && *basename(path))
        json_array_append_new(bundle->files, json_string_nocheck(basename(path)));
}

/* Returns the masked settings, or NULL. A file that is not valid YAML is left out, because its
 * secrets cannot be found. The parser's message is left out too, because it may quote the file. */
static json_t *add_settings(struct bundle *bundle, const char *path, struct settings_file kind)
{
    struct conf_document document = {0};
    struct conf_errors errors;
    char name[NAME_SIZE];
    json_t *settings = NULL;

    snprintf(name, sizeof(name), "%s/%s", kind.folder, basename(path));
    note_file(bundle, path);
    conf_errors_init(&errors, path);
    if (access(path, R_OK) != 0) {
        bundle_note_missing(bundle, name, "%s: %s", path, strerror(errno));
    } else if (conf_document_load(path, &document, &errors) != 0) {
        bundle_note_missing(bundle, name, "%s is not valid YAML (line %d)", path,
                            errors.count > 0 ? errors.item[0].line : 0);
    } else if (!json_is_object(document.root)) {
        bundle_note_missing(bundle, name, "%s contains no settings", path);
    } else {
        json_object_update(bundle->multiline, document.multiline);
        settings = kind.keys ? redact_settings(bundle, kind.keys, document.root)
                             : redact_site(bundle, document.root);
        bundle_add_configuration(bundle, (struct bundle_part){name, kind.description}, settings);
    }
    if (kind.with_logs)
        note_log_files(bundle, basename(path), settings);
    conf_document_free(&document);
    conf_errors_free(&errors);
    return settings;
}

static void add_matching(struct bundle *bundle, const char *pattern, struct settings_file kind)
{
    glob_t found;

    if (glob(pattern, 0, NULL, &found) != 0)
        return;
    for (char **path = found.gl_pathv; *path; path++)
        json_decref(add_settings(bundle, *path, kind));
    globfree(&found);
}

/* Adds the files beside the node file whose names begin with stem, such as aftn-g2.yaml. */
static void add_beside(struct bundle *bundle, const char *node_file, const char *stem,
                       struct settings_file kind)
{
    const int folder_length = (int)(basename(node_file) - node_file);
    char pattern[PATH_MAX];

    snprintf(pattern, sizeof(pattern), "%.*s%s*.yaml", folder_length, node_file, stem);
    add_matching(bundle, pattern, kind);
}

static void add_companion(struct bundle *bundle, const struct host_site *site,
                          const struct side_program *program)
{
    char description[NAME_SIZE];
    const struct settings_file kind = {"files", description, conf_file_of(program->name),
                                       .with_logs = !logs_subjects(program)};

    snprintf(description, sizeof(description), "the settings of %s", program->name);
    if (kind.keys)
        add_beside(bundle, site->node_file, program->config, kind);
}

void collect_settings(struct bundle *bundle, struct host_site *site)
{
    const struct conf_file node_keys = {conf_class(CONF_NODE)};
    const struct settings_file node = {"files", "the settings of x400d", &node_keys,
                                       .with_logs = true};
    const struct settings_file provider = {"files/x400drop", "x400drop's settings for a provider",
                                           conf_file_of("x400drop")};

    site->settings = add_settings(bundle, site->node_file, node);
    note_file(bundle, x4_json_text(site->settings, "seed"));
    for (size_t i = 0; i < side_program_count; i++)
        add_companion(bundle, site, &side_programs[i]);
#if WITH_LDAP
    add_beside(bundle, site->node_file, "sync",
               (struct settings_file){"files", "the settings of x400ctl sync", &ldap_source_file});
#endif
    if (site->is_system_wide)
        add_matching(bundle, PROVIDER_FILES, provider);
}

static void add_start_check(struct bundle *bundle, const struct host_site *site)
{
    const struct settings_file seed = {"files", "the initial configuration; it may be outdated"};
    const char *seed_file = x4_json_text_or(site->settings, "seed", MASK);

    if (*seed_file == '/')
        json_decref(add_settings(bundle, seed_file, seed));
    add_transcript(bundle, (struct bundle_part){"start-check.txt", "whether x400d could start"},
                   (const char *[]){"x400d", "-t", "-c", site->node_file, NULL});
}

void collect_from_host(struct bundle *bundle, const struct host_site *site)
{
    add_versions(bundle);
    add_platform(bundle, site);
    if (!site->is_daemon_up && site->settings)
        add_start_check(bundle, site);
    JSON_FOR_MEMBER(name, path, bundle->logs)
        add_log_file(bundle, name, json_string_value(path));
    if (!site->is_system_wide)
        return;
    add_journal(bundle, "x400d");
    for (size_t i = 0; i < side_program_count; i++) {
        if (!logs_subjects(&side_programs[i]))
            add_journal(bundle, side_programs[i].unit);
    }
}
