/* SPDX-License-Identifier: Apache-2.0 */
#include "connector/x400/internal.h"

#include "base/error.h"

#include <stdio.h>
#include <stdlib.h>

enum { FILE_MAX = 8 * 1024 * 1024 };
enum { LOOK_MS = 10 * 1000, TIME_TEXT = 24, PROBLEM_TEXT = 2 * TLS_TEXT };

enum kind_id { OWN, ANCHORS, PINS, LISTS, KINDS };

static const struct kind {
    const char *attribute;
    enum tls_content content;
    enum tls_check needed_for;
} kinds[KINDS] = {
    [OWN] = {"certificate", TLS_IDENTITY, TLS_CHECK_OWN},
    [ANCHORS] = {"trust-anchors", TLS_CERTIFICATES, TLS_CHECK_CHAIN},
    [PINS] = {"remote-certificates", TLS_CERTIFICATES, TLS_CHECK_PIN},
    [LISTS] = {"revocation-lists", TLS_REVOCATIONS, TLS_CHECK_LIST},
};

struct source {
    enum kind_id kind;
    const char *path; /* NULL: the object names none */
    const char *key;  /* "": there is no file of its own for the key */
};

struct file {
    struct list link; /* in x400.files */
    struct source source;
    const struct conf_object *user; /* the first that names it; NULL: only a draft does */
    uint64_t stamp;                 /* of what is in bundle */
    struct tls_bundle *bundle;      /* NULL: it has never been usable */
    char problem[PROBLEM_TEXT];     /* of what is there now, or "" */
    bool untold;
    char names[];
};

static struct source source_of(const struct conf_object *o, enum kind_id kind)
{
    const char *name = kinds[kind].attribute;
    const char *path = o && conf_attribute_find(o->class_, name) ? conf_str(o, name) : NULL;
    const char *key = path && kind == OWN ? conf_str(o, "private-key") : NULL;

    return (struct source){.kind = kind, .path = path, .key = key ? key : ""};
}

static bool is_same(struct source a, struct source b)
{
    return a.kind == b.kind && a.path && b.path && strcmp(a.path, b.path) == 0 &&
           strcmp(a.key, b.key) == 0;
}

/* ---- one file -------------------------------------------------------------------------------- */

static bool append(struct io *io, const char *path, struct buf *text, char problem[PROBLEM_TEXT])
{
    const char *why = io->ops->file_read(io, path, text);

    if (why)
        snprintf(problem, PROBLEM_TEXT, "%s: %s", text->len ? "its private-key" : "not read", why);
    return !why;
}

static struct tls_bundle *load(struct io *io, const struct source *s, char problem[PROBLEM_TEXT])
{
    struct tls_bundle *bundle = NULL;
    struct tls_verdict dates;
    struct buf text;
    bool read;

    buf_init(&text, FILE_MAX);
    read = append(io, s->path, &text, problem);
    if (read && *s->key) {
        buf_u8(&text, '\n');
        read = append(io, s->key, &text, problem);
    }
    if (read)
        bundle = tls_bundle_parse(kinds[s->kind].content, buf_view(&text), problem);
    buf_wipe(&text);
    if (bundle && s->kind == OWN && !tls_check_dates(bundle, io->ops->wall(io), &dates)) {
        snprintf(problem, PROBLEM_TEXT, "%s", dates.text);
        tls_bundle_free(&bundle);
    }
    return bundle;
}

/* True: it has new contents. One with a problem is read each time: its day may have come. */
static bool refresh(struct io *io, struct file *f)
{
    const struct source *s = &f->source;
    const uint64_t stamp =
        io->ops->file_stamp(io, s->path) + (*s->key ? io->ops->file_stamp(io, s->key) : 0);
    char problem[PROBLEM_TEXT] = "";
    struct tls_bundle *bundle;

    if (f->bundle && !*f->problem && stamp == f->stamp)
        return false;
    bundle = load(io, s, problem);
    f->untold = f->untold || bundle || strcmp(problem, f->problem) != 0;
    memcpy(f->problem, problem, sizeof(problem));
    if (!bundle)
        return false;
    tls_bundle_free(&f->bundle);
    f->bundle = bundle;
    f->stamp = stamp;
    return true;
}

static void tell_file(struct x400 *x, struct file *f)
{
    const char *attribute = kinds[f->source.kind].attribute;
    char ends[TIME_TEXT] = "further notice";

    f->untold = false;
    if (*f->problem) {
        LOG_EVENT(x->log, x400_wall(x), EVENT_TLS_FILE_UNUSABLE, EV_STR("object", f->user->dn),
                  EV_STR("attribute", attribute), EV_STR("file", f->source.path),
                  EV_STR("detail", f->problem),
                  EV_STR("effect", f->bundle ? "what was read before stays in use"
                                             : "associations that need it fail"));
        return;
    }
    if (tls_bundle_ends(f->bundle) != INT64_MAX)
        mts_time_print_iso(tls_bundle_ends(f->bundle), ends);
    LOG_EVENT(x->log, x400_wall(x), EVENT_TLS_FILE_READ, EV_STR("object", f->user->dn),
              EV_STR("attribute", attribute), EV_STR("file", f->source.path), EV_STR("ends", ends));
}

static void file_free(struct file *f)
{
    list_remove(&f->link);
    tls_bundle_free(&f->bundle);
    free(f);
}

/* NULL: none is named, or out of memory. */
static struct file *file_of(struct x400 *x, struct source s)
{
    size_t path_size, key_size;
    struct file *f;

    if (!s.path)
        return NULL;
    LIST_EACH(it, &x->files)
    {
        f = LIST_ITEM(it, struct file, link);
        if (is_same(f->source, s))
            return f;
    }
    path_size = strlen(s.path) + 1;
    key_size = strlen(s.key) + 1;
    f = calloc(1, sizeof(*f) + path_size + key_size);
    if (!f)
        return NULL;
    f->source = (struct source){.kind = s.kind,
                                .path = memcpy(f->names, s.path, path_size),
                                .key = memcpy(f->names + path_size, s.key, key_size)};
    if (list_empty(&x->files))
        x->io->ops->timer_set(x->files_timer, LOOK_MS);
    list_push_back(&x->files, &f->link);
    return f;
}

/* ---- all of them ----------------------------------------------------------------------------- */

void x400_renew_certificates(struct x400 *x)
{
    bool renewed = false;

    LIST_EACH_SAFE(it, &x->files)
    {
        struct file *f = LIST_ITEM(it, struct file, link);

        if (!f->user) {
            file_free(f);
            continue;
        }
        renewed = refresh(x->io, f) || renewed;
        if (f->untold)
            tell_file(x, f);
    }
    x->io->ops->timer_set(x->files_timer, list_empty(&x->files) ? -1 : LOOK_MS);
    if (!renewed)
        return;
    guard_forgive(x->guard);
    x400_tls_review(x);
    x400_strong_review(x);
    x400_tls_call_again(x);
}

static void claim(struct x400 *x, const struct conf_object *o)
{
    for (enum kind_id kind = OWN; kind < KINDS; kind++) {
        struct file *f = file_of(x, source_of(o, kind));

        if (f && !f->user)
            f->user = o;
    }
}

void x400_trust_configure(struct x400 *x)
{
    LIST_EACH(it, &x->files)
    {
        LIST_ITEM(it, struct file, link)->user = NULL;
    }
    LIST_EACH(it, &x->stacks)
    {
        claim(x, LIST_ITEM(it, struct x400_stack, link)->object);
    }
    LIST_EACH(it, &x->connectors)
    {
        const struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);

        if (!c->removed)
            claim(x, c->profile.object);
    }
    x400_renew_certificates(x);
    x400_tls_review(x);
    x400_strong_review(x);
}

static void look_at_files(void *ctx)
{
    x400_renew_certificates(ctx);
}

int x400_trust_init(struct x400 *x)
{
    x->files_timer = x->io->ops->timer_new(x->io, look_at_files, x);
    return x->files_timer ? X4_OK : X4_ENOMEM;
}

void x400_trust_free(struct x400 *x)
{
    LIST_EACH_SAFE(it, &x->files)
    {
        file_free(LIST_ITEM(it, struct file, link));
    }
    if (x->files_timer)
        x->io->ops->timer_free(&x->files_timer);
}

/* ---- using them ------------------------------------------------------------------------------ */

/* NULL: none is named; or it cannot be used, which the verdict says then. */
static const struct tls_bundle *need(struct x400 *x, const struct conf_object *o, enum kind_id kind,
                                     struct tls_verdict *verdict)
{
    const struct source s = source_of(o, kind);
    struct file *f = file_of(x, s);

    if (f && !f->user)
        refresh(x->io, f);
    if (f && f->bundle)
        return f->bundle;
    if (s.path && verdict)
        tls_fail(verdict, kinds[kind].needed_for, "%s %s cannot be used: %s", kinds[kind].attribute,
                 s.path, f ? f->problem : x4_strerror(X4_ENOMEM));
    return NULL;
}

const struct tls_bundle *x400_identity(struct x400 *x, const struct conf_object *stack)
{
    return need(x, stack, OWN, NULL);
}

const struct tls_bundle *x400_pinned(struct x400 *x, const struct x400_profile *p)
{
    return need(x, p->object, PINS, NULL);
}

bool x400_check_certificate(struct x400 *x, const struct x400_profile *p,
                            const struct tls_bundle *shown, enum tls_role role,
                            struct tls_verdict *verdict)
{
    const char *name = conf_str(p->object, "remote-certificate-name");
    struct tls_expected expected = {.name = name ? name : p->remote_name,
                                    .domain = p->remote_gdi_known ? &p->remote_gdi : NULL,
                                    .role = role,
                                    .now_ms = x400_wall(x)};

    *verdict = (struct tls_verdict){.failed = TLS_PASSED};
    if (source_of(p->object, PINS).path) {
        expected.pinned = need(x, p->object, PINS, verdict);
    } else {
        expected.anchors =
            need(x, source_of(p->object, ANCHORS).path ? p->object : p->stack, ANCHORS, verdict);
        expected.revocations = need(x, p->stack, LISTS, verdict);
    }
    return !verdict->failed && tls_check_peer(shown, &expected, verdict);
}

/* ---- for the API and for x400d -t ------------------------------------------------------------ */

static json_t *file_json(const struct conf_object *user, const struct source *s,
                         const struct tls_bundle *bundle, const char *problem)
{
    const int64_t ends = bundle ? tls_bundle_ends(bundle) : INT64_MAX;

    return json_pack("{s:s, s:s, s:s, s:b, s:o*, s:s*}", "object", user->dn, "attribute",
                     kinds[s->kind].attribute, "file", s->path, "in-use", bundle != NULL, "ends-ms",
                     ends == INT64_MAX ? NULL : json_integer(ends), "problem",
                     *problem ? problem : NULL);
}

json_t *x400_certificate_files(const struct x400 *x)
{
    json_t *list = json_array();

    LIST_EACH(it, &x->files)
    {
        const struct file *f = LIST_ITEM(it, struct file, link);

        if (f->user)
            json_array_append_new(list, file_json(f->user, &f->source, f->bundle, f->problem));
    }
    return list;
}

struct trial {
    struct io *io;
    const struct directory *directory;
    const struct conf_object *server;
    json_t *files;
};

static bool is_of_server(const struct trial *t, const struct conf_object *o)
{
    if (o->class_->id == CONF_CONNECTOR)
        o = directory_follow(t->directory, o, "stack");
    return o->class_->id == CONF_STACK &&
           directory_above(t->directory, o, CONF_SERVER) == t->server;
}

static void try_files(void *ctx, enum directory_change change, const struct conf_object *before,
                      const struct conf_object *o)
{
    const struct trial *t = ctx;
    struct io *io = t->io;

    if (change == DIRECTORY_REMOVED || !is_of_server(t, o))
        return;
    for (enum kind_id kind = OWN; kind < KINDS; kind++) {
        const struct source s = source_of(o, kind);
        char problem[PROBLEM_TEXT] = "";
        struct tls_bundle *bundle;

        if (!s.path || is_same(s, source_of(before, kind)))
            continue;
        bundle = load(io, &s, problem);
        if (bundle && tls_bundle_ends(bundle) <= io->ops->wall(io))
            snprintf(problem, sizeof(problem), "it is out of date");
        json_array_append_new(t->files, file_json(o, &s, bundle, problem));
        tls_bundle_free(&bundle);
    }
}

json_t *x400_try_certificate_files(struct io *io, const struct directory *before,
                                   const struct directory *d, const struct conf_object *server)
{
    struct trial t = {.io = io, .directory = d, .server = server, .files = json_array()};

    if (before) {
        directory_diff(before, d, try_files, &t);
        return t.files;
    }
    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_STACK, o)) != NULL;)
        try_files(&t, DIRECTORY_ADDED, NULL, o);
    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_CONNECTOR, o)) != NULL;)
        try_files(&t, DIRECTORY_ADDED, NULL, o);
    return t.files;
}
