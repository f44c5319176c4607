/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400d/recovery.h"

#include "base/error.h"
#include "base/limits.h"
#include "confine/confine.h"
#include "confine/privileges.h"
#include "store/inspect.h"
#include "store/restore.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

static int fail(int error, const char *subject, const char *text)
{
    fflush(stdout);
    fprintf(stderr, "x400d: %s: %s\n", subject, text);
    return error;
}

/* Files that root made in the store would keep the daemon out. */
static int become_user(struct daemon *d)
{
    const int error =
        geteuid() ? X4_OK : privileges_drop(conf_str(&d->node, "user"), d->why, sizeof(d->why));

    confine_memory(conf_bool(&d->node, "core-dumps"));
    return error ? fail(error, d->config, d->why) : X4_OK;
}

/* ---- checking -------------------------------------------------------------------------------- */

/* One object, taken out of its scan: a long read within that would keep the log from shrinking. */
struct examined {
    int64_t object_id;
    uint64_t content_len;
    char name[DAEMON_TEXT];
};

static bool take_object(void *ctx, const struct store_kept *kept)
{
    struct examined *e = ctx;
    const bool one = slice_eq(kept->first_mailbox, kept->last_mailbox);

    e->object_id = kept->object_id;
    e->content_len = kept->content_len;
    snprintf(e->name, sizeof(e->name), "%.*s%s%s%.*s%s%.*s", SLICE_ARG(kept->mts_id),
             kept->queued ? ", in the queue" : "", kept->first_mailbox.len ? ", in " : "",
             SLICE_ARG(kept->first_mailbox), one ? "" : " ... ",
             one ? 0 : (int)kept->last_mailbox.len, one ? "" : (const char *)kept->last_mailbox.p);
    for (char *c = e->name; *c; c++) { /* a peer has chosen the identifier */
        if ((unsigned char)*c < ' ' || *c == '\x7f')
            *c = '?';
    }
    return false;
}

struct findings {
    size_t objects;
    size_t contents, envelopes; /* that are damaged */
};

static int check_envelope(struct store *store, int64_t object_id)
{
    struct store_object object;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = store_get_object(store, object_id, &arena, &object);
    arena_free(&arena);
    return error;
}

/* Returns an error that ends the check. A running MTA may have deleted the object meanwhile. */
static int tell_finding(int error, const char *part, const struct examined *e, size_t *count)
{
    if (error != X4_EDAMAGED && error != X4_EIO)
        return error == X4_ENOTFOUND ? X4_OK : error;
    printf("%s %s: %s\n", part, error == X4_EIO ? "unreadable" : "damaged or missing", e->name);
    ++*count;
    return X4_OK;
}

static int check_objects(struct store *store, struct findings *found)
{
    for (int64_t after = 0;; found->objects++) {
        struct examined e = {.object_id = 0};
        int error = store_scan_objects(store, after, take_object, &e);

        if (error || !e.object_id)
            return error;
        after = e.object_id;
        error = tell_finding(check_envelope(store, e.object_id), "envelope", &e, &found->envelopes);
        if (!error)
            error = tell_finding(store_check_content(store, e.object_id, 0, e.content_len),
                                 "content", &e, &found->contents);
        if (error)
            return error;
    }
}

/* Closes the store. */
static int check(struct store **store, const char *name)
{
    char text[DAEMON_TEXT];
    struct findings found = {.objects = 0};
    int error = store_check(*store, text, sizeof(text));
    const bool unsound = error == X4_EIO;
    bool damaged;

    if (unsound)
        printf("%s: %s\n", name, text);
    if (!error || unsound)
        error = check_objects(*store, &found);
    store_close(store);
    if (error)
        return fail(unsound ? X4_EDAMAGED : error, name, x4_strerror(error));
    damaged = unsound || found.contents || found.envelopes;
    printf("%s: %s; messages, reports and probes: %zu, with a damaged content: %zu,"
           " with a damaged envelope: %zu\n",
           name, damaged ? "DAMAGED" : "in order", found.objects, found.contents, found.envelopes);
    return damaged ? X4_EDAMAGED : X4_OK;
}

static int open_and_check(struct daemon *d, const struct store_params *params, const char *name,
                          bool *opened)
{
    struct store *store;
    const int error = store_open(params, &store, d->why, sizeof(d->why));

    *opened = !error;
    return error ? fail(error == X4_EIO ? X4_EDAMAGED : error, name, d->why) : check(&store, name);
}

int recovery_check(struct daemon *d)
{
    const struct store_params params = {
        .engine = d->storage.engine, .directory = conf_str(&d->node, "store"), .read_only = true};
    const int error = become_user(d);
    bool opened;

    return error ? error : open_and_check(d, &params, d->storage.name, &opened);
}

/* ---- restoring ------------------------------------------------------------------------------- */

/* The user of the daemon cannot make its own directory in /var/lib. */
static int make_directory(struct daemon *d)
{
    const char *user = conf_str(&d->node, "user");

    if (geteuid() != 0 || !user || mkdir(d->storage.name, S_IRWXU) != 0 ||
        lchown(d->storage.name, privileges_user(user), privileges_group(user)) == 0)
        return X4_OK;
    return fail(X4_EDENIED, d->storage.name, strerror(errno));
}

/* Opening for writing brings an older store up to date, and marks what it lacks. */
static int unpack_and_check(struct daemon *d, struct store_restore *r, FILE *backup,
                            const char *path, bool force)
{
    const struct store_params params = {
        .engine = &engine_sqlite, .directory = r->unpacked, .owner = d->name};
    int error = store_restore_unpack(r, backup);
    bool usable = error == X4_EDAMAGED;

    if (error)
        error = fail(error == X4_ESYNTAX ? X4_EDAMAGED : error, path, r->text);
    if (!error || (usable && force))
        error = open_and_check(d, &params, path, &usable);
    if (error == X4_EDAMAGED && usable && force)
        return X4_OK;
    if (error == X4_EDAMAGED)
        fail(error, "nothing was restored",
             usable ? "take another backup, or use --force to get what is left of this one"
                    : "take another backup");
    return error;
}

static int restore_from(struct daemon *d, FILE *backup, const char *path, bool force)
{
    struct store_restore r;
    int error = store_restore_begin(&r, d->storage.name, d->name);

    if (error)
        fail(error, "nothing was restored", r.text);
    else
        error = unpack_and_check(d, &r, backup, path, force);
    if (!error && (error = store_restore_take(&r)))
        fail(error, "nothing was restored", r.text);
    store_restore_end(&r);
    if (!error)
        printf("%s: restored from %s\n", d->storage.name, path);
    fflush(stdout);
    return error;
}

/* The backup is opened first, because it may be for root alone. */
int recovery_restore(struct daemon *d, const char *path, bool force)
{
    const bool piped = strcmp(path, "-") == 0;
    FILE *backup;
    int error;

    if (d->storage.engine != &engine_sqlite)
        return fail(X4_ECONFIG, d->storage.name, "the store is a database: use pg_restore");
    backup = piped ? stdin : fopen(path, "rbe");
    if (!backup)
        return fail(X4_ENOTFOUND, path, strerror(errno));
    error = make_directory(d);
    if (!error)
        error = become_user(d);
    if (!error)
        error = restore_from(d, backup, piped ? "standard input" : path, force);
    if (!piped)
        fclose(backup);
    return error;
}

/* ---- an inquiry ------------------------------------------------------------------------------ */

/* A new store would answer every question with "nothing". A database is tested when it is opened,
 * as the user of the daemon. */
int recovery_prepare_inquiry(struct daemon *d)
{
    char path[PATH_MAX];

    snprintf(path, sizeof(path), "%s/store.db", d->storage.name);
    if (d->storage.engine == &engine_sqlite && access(path, F_OK) != 0)
        return fail(X4_ECONFIG, path, strerror(errno));
    d->inquiry = true;
    return X4_OK;
}
