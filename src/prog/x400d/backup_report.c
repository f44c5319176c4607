/* SPDX-License-Identifier: Apache-2.0 */
/* Describes an unpacked archive, and checks its keys and certificates (backup_report.h). */
#include "prog/x400d/backup_report.h"

#include "base/duration.h"
#include "base/error.h"
#include "base/json_time.h"
#include "base/words.h"
#include "io/file.h"
#include "mta/core/notes.h"
#include "os/clock/clock.h"
#include "prog/x400d/recovery.h"
#include "prog/x400d/start_config.h"
#include "store/backup/backup.h"
#include "store/inspect.h"
#include "tls/source.h"

#include <errno.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* The timer copies every five minutes, or less often if the state is very large. */
#define OLD_COPY_MS HOUR_MS

struct archive {
    const char *directory;
    int64_t made_ms; /* 0 for a backup of x400ctl, which has only the store */
    json_t *units;   /* the companion services that it contains */
    json_t *files;   /* its keys are the files that the configuration requires */
    json_t *late;    /* its keys are the paths that x400d itself does not need */
    char node[DAEMON_TEXT];
};

/* ---- the archive ----------------------------------------------------------------------------- */

static const char *member_path(const struct archive *a, const char *name, const char *suffix,
                               char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/%s%s", a->directory, name, suffix);
    return path;
}

static bool has_member(const struct archive *a, const char *name, const char *suffix)
{
    char path[PATH_MAX];

    return access(member_path(a, name, suffix, path), F_OK) == 0;
}

/* The lines are those of site_list.c. Each "path" line belongs to the last unit before it. */
static void read_inventory(struct archive *a, FILE *inventory)
{
    bool is_of_companion = false;
    char *line = NULL;
    size_t size = 0;

    while (getline(&line, &size, inventory) > 0) {
        char *rest = line;
        const char *key = strsep(&rest, "\t\n"), *value = rest ? strsep(&rest, "\t\n") : "";
        const bool is_unit = words_index("database|folder", key) >= 0;

        is_of_companion = is_of_companion || is_unit;
        if (is_unit && has_member(a, value, ".tar"))
            json_array_append_new(a->units, json_string(value));
        else if (strcmp(key, "node") == 0)
            snprintf(a->node, sizeof(a->node), "%s", value);
        else if (strcmp(key, "file") == 0)
            json_object_set_new_nocheck(a->files, value, json_true());
        else if (strcmp(key, "path") == 0 && is_of_companion)
            json_object_set_new_nocheck(a->late, value, json_true());
    }
    free(line);
}

/* Call archive_close() even after an error. */
static int archive_open(struct archive *a, const char *directory)
{
    char path[PATH_MAX];
    struct stat stamp;
    FILE *inventory;

    *a = (struct archive){.directory = directory,
                          .units = json_array(),
                          .files = json_object(),
                          .late = json_object()};
    if (stat(member_path(a, "stamp", "", path), &stamp) == 0)
        a->made_ms = (int64_t)stamp.st_mtime * SECOND_MS;
    inventory = fopen(member_path(a, "site", "", path), "re");
    if (!inventory)
        return recovery_fail(X4_ENOTFOUND, path, strerror(errno));
    read_inventory(a, inventory);
    fclose(inventory);
    return X4_OK;
}

static void archive_close(struct archive *a)
{
    json_decref(a->units);
    json_decref(a->files);
    json_decref(a->late);
}

/* ---- keys and certificates ------------------------------------------------------------------- */

static struct tls_bundle *load_bundle(enum tls_content content, const char *path)
{
    const struct tls_source source = {content, path, "", "", io_file_reader, NULL};
    struct tls_texts texts;
    char why[TLS_TEXT];
    const char *failed;

    return tls_texts_read(&source, &texts, &failed) ? NULL : tls_texts_parse(&texts, why);
}

/* Returns 0 if the file has no certificate or revocation list. A chain is useless once its first
 * certificate has expired, but any other collection only when all of them have. */
static int64_t expiry_of(const char *path)
{
    struct tls_bundle *bundle = load_bundle(TLS_CERTIFICATES, path);
    struct tls_summary first;
    int64_t ends_ms;
    X509 *second;

    if (!bundle)
        bundle = load_bundle(TLS_REVOCATIONS, path);
    if (!bundle)
        return 0;
    ends_ms = tls_bundle_expiry(bundle);
    second = tls_bundle_certificate(bundle, 1);
    if (second && X509_check_issued(second, tls_bundle_certificate(bundle, 0)) == X509_V_OK) {
        tls_bundle_summary(bundle, &first);
        ends_ms = first.ends_ms;
    }
    tls_bundle_free(&bundle);
    return ends_ms;
}

static bool warn_if_expired(const char *name, const char *path)
{
    const int64_t ends_ms = expiry_of(path);
    const bool is_expired = ends_ms != 0 && ends_ms <= clock_wall_ms();

    if (is_expired)
        printf("%s: expired at %s\n", name, utc_text(ends_ms).text);
    return is_expired;
}

static bool differ(const char *one, const char *other)
{
    struct buf a, b;
    bool is_different;

    buf_init(&a, 16 * MIB);
    buf_init(&b, 16 * MIB);
    is_different =
        !io_file_read(one, &a) && !io_file_read(other, &b) && !slice_eq(buf_view(&a), buf_view(&b));
    buf_free(&a);
    buf_free(&b);
    return is_different;
}

/* At a takeover, x400d starts with the files of this host. The restore of the companion services
 * then adds those that are missing, but replaces none. */
static bool is_ready_for_takeover(const struct archive *a, const char *file)
{
    char saved[PATH_MAX];
    const bool is_saved = access(member_path(a, "files", file, saved), F_OK) == 0;

    if (access(file, F_OK) != 0) {
        if (is_saved && json_object_get(a->late, file))
            return !warn_if_expired(file, saved);
        printf("%s: missing on this host%s\n", file, is_saved ? "" : " and in the backup");
        return false;
    }
    if (is_saved && expiry_of(saved) && !expiry_of(file)) {
        printf("%s: damaged on this host\n", file);
        return false;
    }
    if (is_saved && differ(file, saved))
        printf("%s: differs from the file in the backup, but a takeover would keep it\n", file);
    return !warn_if_expired(file, file);
}

int backup_report_takeover(const char *directory)
{
    char age[DURATION_TEXT];
    struct archive a;
    size_t problems = 0;
    const int error = archive_open(&a, directory);
    const int64_t age_ms = clock_wall_ms() - a.made_ms;

    JSON_FOR_MEMBER(file, unused, a.files) {
        (void)unused;
        problems += !is_ready_for_takeover(&a, file);
    }
    if (!error && has_member(&a, "partial", "") && age_ms > OLD_COPY_MS)
        printf("This copy is old. Check x400-backup-copy.timer on %s.\n", a.node);
    archive_close(&a);
    if (error)
        return error;
    if (problems)
        return recovery_fail(X4_ESTATE, "a takeover would NOT work now",
                             "install or renew the files above on this host");
    printf("A takeover would work now. The companion services would lose the last %s.\n",
           duration_text(age_ms, age));
    return X4_OK;
}

/* ---- the contents ---------------------------------------------------------------------------- */

static void print_age(int64_t made_ms)
{
    char age[DURATION_TEXT];
    const int64_t age_ms = clock_wall_ms() - made_ms;

    printf("taken:     %s, %s%s\n", utc_text(made_ms).text, duration_text(llabs(age_ms), age),
           age_ms < 0 ? " in the future; check the clocks" : " ago");
}

static void print_members(const struct archive *a)
{
    if (*a->node)
        printf("node:      %s\n", a->node);
    print_age(a->made_ms);
    printf("parts:    %s%s", has_member(a, "x400d", ".backup") ? " x400d" : "",
           has_member(a, "files", ".tar") ? " files" : "");
    JSON_FOR(unit, a->units)
        printf(" %s", json_string_value(unit));
    puts(has_member(a, "partial", "") ? " (a partial backup)" : "");
}

static void warn_of_files(const struct archive *a)
{
    JSON_FOR_MEMBER(file, unused, a->files) {
        char saved[PATH_MAX];
        struct stat about;

        (void)unused;
        if (access(member_path(a, "files", file, saved), F_OK) == 0)
            warn_if_expired(file, saved);
        else if (stat(file, &about) || !S_ISDIR(about.st_mode))
            printf("%s: not in the backup, although the configuration refers to it\n", file);
    }
}

static bool count_item(void *count, const struct store_queued *queued)
{
    (void)queued;
    ++*(size_t *)count;
    return true;
}

/* The archive and the other system mailboxes have no DN, and users do not see them as mailboxes. */
static bool count_entry(void *count, const struct store_delivery *entry)
{
    if (entry->mailbox.len > 0 && entry->mailbox.p[0] == '/')
        ++*(size_t *)count;
    return true;
}

static size_t count_objects(const struct directory *directory, enum conf_class_id id)
{
    size_t count = 0;

    for (const struct conf_object *o = NULL; (o = directory_next(directory, id, o));)
        count++;
    return count;
}

/* Nodes of different sites often have the same name, so this shows whose backup it is. */
static void print_servers(const struct directory *directory)
{
    for (const struct conf_object *o = NULL; (o = directory_next(directory, CONF_SERVER, o));)
        printf("server:    %s\n", o->dn);
}

/* The trial restore has stored the time of the backup. */
static void print_age_of_store(struct store *store)
{
    json_t *note = NULL;

    mta_note_read(store, SLICE_LIT(BACKUP_NOTES), SLICE_LIT(BACKUP_DUE_SINCE), &note);
    if (note)
        print_age(x4_json_int(note, "time-ms"));
    puts("parts:     x400d (only the store)");
    json_decref(note);
}

static int print_store(struct daemon *d, const struct archive *a)
{
    const struct store_params params = {
        .engine = d->storage.engine, .directory = conf_str(&d->node, "store"), .read_only = true};
    struct directory *directory = NULL;
    size_t items = 0, entries = 0;
    struct store *store;
    int error = store_open(&params, &store, d->why, sizeof(d->why));

    if (error)
        return recovery_fail(error, "the saved store", d->why);
    if (!a->made_ms)
        print_age_of_store(store);
    error = start_config_read_stored(d, store, &directory);
    if (!error)
        error = store_scan_items(store, count_item, &items);
    if (!error)
        error = store_scan_all_deliveries(store, count_entry, &entries);
    if (!error)
        print_servers(directory);
    if (!error)
        printf("store:     connectors: %zu, mailboxes: %zu, mailbox entries: %zu, queued: %zu\n",
               count_objects(directory, CONF_CONNECTOR), count_objects(directory, CONF_MAILBOX),
               entries, items);
    directory_unref(&directory);
    store_close(&store);
    if (error)
        return recovery_fail(error, "the saved store", *d->why ? d->why : x4_strerror(error));
    return X4_OK;
}

/* The store comes last, because its user may not read the archive. */
int backup_report(struct daemon *d, const char *directory)
{
    struct archive a;
    int error = archive_open(&a, directory);
    const bool has_store = has_member(&a, "x400d", ".backup") && !has_member(&a, ".not-loaded", "");

    if (!error && has_member(&a, "files", ".tar"))
        warn_of_files(&a);
    if (!error && a.made_ms)
        print_members(&a);
    if (!error && has_store)
        error = recovery_become_user(d);
    if (!error && has_store)
        error = print_store(d, &a);
    archive_close(&a);
    return error;
}
