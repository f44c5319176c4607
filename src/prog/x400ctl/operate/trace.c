/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl trace": starts, lists, stops, saves and deletes protocol traces, and records the trace
 * of "x400ctl ping --trace". In a cluster the daemon answers with one entry for each node. */
#include "prog/x400ctl/operate/operate.h"

#include "base/ascii.h"
#include "base/quantity.h"
#include "base/size_text.h"
#include "base/units.h"
#include "conf/directory/directory.h"
#include "os/file/durable.h"
#include "os/file/temporary.h"
#include "os/terminal/terminal.h"
#include "text/transfer.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { NAME_SUBJECT_MAX = 40, PING_TRACE_SECONDS = 15 * 60 };

static struct request request_about(struct ctl *ctl, const char *method, const char *path,
                                    const char *name)
{
    struct request r = request_begin(ctl, method, "%s", path);

    request_add(&r, "name", name);
    return r;
}

static long long sum_of(const json_t *entries, const char *member)
{
    long long sum = 0;

    JSON_FOR(entry, entries)
        sum += x4_json_int(entry, member);
    return sum;
}

static struct phrase size_phrase(int64_t octets)
{
    struct phrase phrase;
    struct buf text;

    buf_init(&text, sizeof(phrase.text));
    size_print(octets, &text);
    phrase = phrase_of("%.*s", SLICE_ARG(buf_view(&text)));
    buf_free(&text);
    return phrase;
}

static struct phrase subject_of(const json_t *trace)
{
    if (x4_json_text(trace, "connector"))
        return phrase_of("connector %s", conf_dn_leaf(x4_json_text(trace, "connector")));
    if (x4_json_text(trace, "address"))
        return phrase_of("address %s", x4_json_text(trace, "address"));
    return phrase_of("%s", x4_json_text(trace, "ping-tag") ? "connection test" : "");
}

/* Builds a trace name from the subject and the time, such as "to-paris-20261122-193005". */
static struct phrase default_name(const char *subject)
{
    const time_t now = time(NULL);
    char start[NAME_SUBJECT_MAX + 1], stamp[32];
    struct tm local;
    size_t len = 0;

    for (; *subject && len < NAME_SUBJECT_MAX - 1; subject++) {
        const char c = (char)ascii_lower((uint8_t)*subject);

        if (ascii_is_alnum((uint8_t)c))
            start[len++] = c;
        else if (len && start[len - 1] != '-')
            start[len++] = '-';
    }
    if (len && start[len - 1] != '-')
        start[len++] = '-';
    strftime(stamp, sizeof(stamp), "%Y%m%d-%H%M%S", localtime_r(&now, &local));
    return phrase_of("%.*s%s", (int)len, start, stamp);
}

/* ---- list ------------------------------------------------------------------------------------ */

static void add_subject(struct table *table, const json_t *trace, const char *member)
{
    (void)member;
    table_add(table, subject_of(trace).text);
}

static void add_end(struct table *table, const json_t *trace, const char *member)
{
    table_add_time(table, trace, json_object_get(trace, member) ? member : "until-ms");
}

static void show_traces(const json_t *traces)
{
    static const struct column columns[] = {{"name", "=NAME", table_add_member},
                                            {"node", "?=NODE", table_add_member},
                                            {"subject", "OF", add_subject},
                                            {"state", "=STATE", table_add_member},
                                            {"connections", ">CONNECTIONS", table_add_member},
                                            {"size", ">BYTES", table_add_member},
                                            {"ended-ms", "=END", add_end},
                                            {NULL}};

    show_list(traces, columns, "no traces");
}

int cmd_trace_list(struct ctl *ctl)
{
    return get_and_show(ctl, "/v1/traces", show_traces);
}

/* ---- start, stop and delete ------------------------------------------------------------------ */

static void suggest_saving(const char *why, const char *name)
{
    suggest_command(why, "trace", "save", name, phrase_of("%s.pcapng", name).text, NULL);
}

static void show_started(const json_t *entries)
{
    const json_t *trace = json_array_get(entries, 0);
    const char *name = x4_json_text_or(trace, "name", "");
    const char *connector = x4_json_text(trace, "connector");

    if (!output_is_for_people()) {
        print_line(stdout, "%s", name);
        return;
    }
    print_verdict("ok", "The trace %s is recording new connections for %s", name,
                  subject_of(trace).text);
    print_time_fact("Ends", x4_json_int(trace, "until-ms"));
    print_fact("Size limit", "%s", size_phrase(x4_json_int(trace, "max-size")).text);
    JSON_FOR_AT(i, entry, entries)
        print_fact(i ? "" : "Nodes", "%s", x4_json_text_or(entry, "node", ""));
    if (connector)
        suggest_command("if an association is already open", "connector", "close",
                        conf_dn_leaf(connector), NULL);
    suggest_command("after you have reproduced the problem", "trace", "stop", name, NULL);
}

/* On failure, prints an error and returns false. */
static bool add_limits(const struct args *args, json_t *body)
{
    const char *size = args_option(args, "max-size");
    int64_t kib;

    if (args_option(args, "duration"))
        json_object_set_new(body, "duration-s", json_integer(args_int(args, "duration", 0)));
    if (!size)
        return true;
    if (value_is_id(size) || !quantity_read(size, "KiB", &kib) || kib > INT64_MAX / KIB)
        return complain(
            false, "--max-size: invalid size '%s': expected a number with a unit, such as 100MiB",
            size);
    json_object_set_new(body, "max-size", json_integer(kib * KIB));
    return true;
}

int cmd_trace_start(struct ctl *ctl)
{
    const char *address = args_option(&ctl->args, "address");
    const bool has_address = address != NULL;
    const bool has_connector = ctl->args.word_count > 0;
    const char *dn = NULL;
    const char *subject = address;
    const char *name = args_option(&ctl->args, "name");
    json_t *body = keep(ctl, json_object());
    struct request r;

    if (has_address == has_connector)
        return complain(EXIT_USAGE, "specify either a connector or an IP address with --address");
    if (!add_limits(&ctl->args, body))
        return EXIT_USAGE;
    r = request_begin(ctl, "POST", "/v1/traces");
    if (!address)
        dn = resolve(ctl, "connector", ctl->args.word[0], &r.status);
    if (r.status != EXIT_DONE)
        return request_end(&r);
    if (dn) {
        json_object_set_new(body, "connector", json_string(dn));
        subject = conf_dn_leaf(dn);
    } else {
        json_object_set_new(body, "address", json_string(address));
    }
    json_object_set_new(body, "name", json_string(name ? name : default_name(subject).text));
    request_set_json(&r, json_incref(body));
    return request_show(&r, show_started);
}

static void show_stopped(const json_t *entries)
{
    const char *name = x4_json_text_or(json_array_get(entries, 0), "name", "");
    const long long connections = sum_of(entries, "connections");

    if (!output_is_for_people()) {
        show_traces(entries);
        return;
    }
    print_verdict("ok", "The trace %s has ended, with %lld connection%s in %s", name, connections,
                  plural_s(connections), size_phrase(sum_of(entries, "size")).text);
    JSON_FOR(entry, entries) {
        if (!x4_json_text_is(entry, "state", "stopped"))
            print_fact(x4_json_text_or(entry, "node", "Reason"), "%s",
                       x4_json_text_or(entry, "reason", ""));
    }
    suggest_saving("copy it to a file", name);
}

int cmd_trace_stop(struct ctl *ctl)
{
    struct request r = request_about(ctl, "POST", "/v1/traces/stop", ctl->args.word[0]);

    return request_show(&r, show_stopped);
}

static void show_deleted(const json_t *json)
{
    print_line(stdout, "The trace %s has been deleted.", x4_json_text_or(json, "deleted", ""));
}

int cmd_trace_delete(struct ctl *ctl)
{
    struct request r = request_about(ctl, "DELETE", "/v1/traces", ctl->args.word[0]);

    return request_show(&r, show_deleted);
}

/* ---- save ------------------------------------------------------------------------------------ */

static bool write_base64(const char *text, FILE *to)
{
    struct base64_reader reader = {0};
    uint8_t *octets = malloc(strlen(text) + 1);
    const size_t len = octets ? base64_read(&reader, slice_str(text), octets) : 0;
    const bool is_written = octets && fwrite(octets, 1, len, to) == len;

    free(octets);
    return is_written;
}

/* Appends the file of one node. Returns the exit status. */
static int download(struct ctl *ctl, const json_t *entry, FILE *to, const char *path)
{
    int status = EXIT_DONE;
    int64_t offset = 0;

    do {
        struct request r =
            request_about(ctl, "GET", "/v1/traces/data", x4_json_text(entry, "name"));

        request_add(&r, "node", x4_json_text(entry, "node"));
        request_add_int(&r, "offset", offset);
        if (request_send(&r) && !write_base64(x4_json_text_or(r.json, "data", ""), to))
            r.status = complain(EXIT_REFUSED, "%s: %s", path, strerror(errno));
        offset = x4_json_int(r.json, "next");
        status = request_end(&r);
    } while (status == EXIT_DONE && offset);
    return status;
}

static int download_all(struct ctl *ctl, const json_t *entries, FILE *to, const char *path)
{
    int status = EXIT_DONE;

    JSON_FOR(entry, entries) {
        if (status == EXIT_DONE)
            status = download(ctl, entry, to, path);
    }
    return status;
}

/* A trace contains mail, so it is written to a new file that only the owner can read. An existing
 * file is replaced only when the download is complete. */
static int save(struct ctl *ctl, const json_t *entries, const char *path)
{
    char part[PATH_MAX_LEN];
    struct temporary temporary;
    struct stat old;
    FILE *file;
    int fd, status;

    if (stat(path, &old) == 0 && !S_ISREG(old.st_mode))
        return complain(EXIT_USAGE, "%s: not a regular file", path);
    snprintf(part, sizeof(part), "%s.XXXXXX", path);
    fd = mkostemp(part, O_CLOEXEC);
    if (fd < 0)
        return complain(EXIT_USAGE, "%s: %s", path, strerror(errno));
    file = temporary_begin(&temporary, part) ? fdopen(fd, "wb") : NULL;
    if (!file) {
        status = complain(EXIT_USAGE, "%s: %s", path, strerror(errno));
        close(fd);
        temporary_end(&temporary);
        return status;
    }
    status = download_all(ctl, entries, file, path);
    if (status != EXIT_DONE)
        fclose(file);
    else if (!durable_close(file) || !durable_rename(part, path))
        status = complain(EXIT_REFUSED, "%s: %s", path, strerror(errno));
    temporary_end(&temporary);
    return status;
}

/* Returns the entries of all nodes for one trace, or NULL after printing an error. */
static json_t *find_entries(struct ctl *ctl, const char *name, int *status)
{
    struct request r = request_begin(ctl, "GET", "/v1/traces");
    json_t *entries = keep(ctl, json_array());

    if (request_send(&r) && r.is_incomplete)
        complain_of_missing_nodes();
    JSON_FOR(entry, r.json) {
        if (x4_json_text_is(entry, "name", name))
            json_array_append(entries, entry);
    }
    *status = request_end(&r);
    if (*status == EXIT_DONE && !json_array_size(entries))
        *status = complain(EXIT_REFUSED, "trace %s not found; see x400ctl trace list", name);
    return *status == EXIT_DONE ? entries : NULL;
}

static void print_saved(const json_t *entries, const char *path)
{
    const json_t *first = json_array_get(entries, 0);
    const bool is_empty = json_object_get(first, "connections") && !sum_of(entries, "connections");

    print_verdict(is_empty ? "warn" : "ok", "The trace is saved in %s%s", path,
                  is_empty ? ", but it contains no connections" : "");
    print_fact("Contents", "Passwords are masked. Addresses and message contents are not.");
    suggest_shell("x400dump ", path, "");
    if (find_item(entries, "state", "running"))
        suggest_command("stop the running trace", "trace", "stop", x4_json_text(first, "name"),
                        NULL);
    suggest_command("remove it from the server", "trace", "delete", x4_json_text(first, "name"),
                    NULL);
}

int cmd_trace_save(struct ctl *ctl)
{
    const char *path = ctl->args.word[1];
    int status;
    const json_t *entries = find_entries(ctl, ctl->args.word[0], &status);

    if (!entries)
        return status;
    if (strcmp(path, "-") == 0) {
        terminal_expect_data();
        return download_all(ctl, entries, stdout, "standard output");
    }
    status = save(ctl, entries, path);
    if (status == EXIT_DONE && ctl->json)
        print_json(entries);
    else if (status == EXIT_DONE && output_is_for_people())
        print_saved(entries, path);
    return status;
}

/* ---- the trace of a connection test ---------------------------------------------------------- */

const char *ping_trace_begin(struct ctl *ctl, int *status)
{
    const struct phrase name = default_name(phrase_of("ping-%ld", (long)getpid()).text);
    struct request r = request_begin(ctl, "POST", "/v1/traces");

    request_set_json(&r, json_pack("{s:s, s:s, s:i}", "name", name.text, "ping-tag", name.text,
                                   "duration-s", PING_TRACE_SECONDS));
    return x4_json_text(json_array_get(request_fetch(&r, status), 0), "name");
}

int ping_trace_end(struct ctl *ctl, const char *name, const char *path)
{
    struct request r = request_about(ctl, "POST", "/v1/traces/stop", name);
    int status = EXIT_DONE;
    const json_t *entries = request_fetch(&r, &status);

    if (entries)
        status = save(ctl, entries, path);
    if (status != EXIT_DONE)
        return complain(status, "the trace is kept on the server as %s", name);
    if (sum_of(entries, "connections"))
        complain(0, "the trace is saved in %s; read it with x400dump or Wireshark", path);
    else
        complain(0, "the trace in %s is empty, because no TCP connection was established", path);
    r = request_about(ctl, "DELETE", "/v1/traces", name);
    request_send(&r);
    return request_end(&r);
}
