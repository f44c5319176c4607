/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the certificate, key and revocation list files that the configuration names, reads them,
 * and describes them for the API. It also checks them without putting them into use, so that a
 * change of the configuration and `x400d -t` can warn of a bad one. */
#include "connector/common/trust_source.h"

#include "base/json.h"
#include "connector/common/common.h"
#include "connector/common/kind.h"
#include "tls/description.h"

#include <stdio.h>
#include <stdlib.h>

enum { DESCRIBED_MAX = 20 }; /* certificates or lists of one file */

const struct trust_kind_entry trust_kinds[TRUST_KINDS] = {
    [TRUST_ANCHORS] = {"trust-anchors", NULL, TLS_CERTIFICATES, TLS_CHECK_CHAIN},
    [TRUST_PINS] = {"remote-certificates", NULL, TLS_CERTIFICATES, TLS_CHECK_PIN},
    [TRUST_LISTS] = {"revocation-lists", NULL, TLS_REVOCATIONS, TLS_CHECK_LIST},
    [TRUST_OWN] = {"certificate", "private-key", TLS_IDENTITY, TLS_CHECK_OWN},
    [TRUST_CLIENT] = {"client-certificate", "client-private-key", TLS_IDENTITY, TLS_CHECK_OWN},
};

struct trust_source trust_source_of(const struct conf_object *o, enum trust_kind kind)
{
    const struct trust_kind_entry *k = &trust_kinds[kind];
    const char *path =
        o && conf_attribute_find(o->class_, k->attribute) ? conf_str(o, k->attribute) : NULL;
    const char *key = path && k->key_attribute ? conf_str(o, k->key_attribute) : NULL;
    const char *passphrase = path && k->key_attribute ? conf_str(o, "passphrase-file") : NULL;

    return (struct trust_source){.kind = kind,
                                 .path = path,
                                 .key = key ? key : "",
                                 .passphrase = passphrase ? passphrase : ""};
}

bool trust_source_is_same(struct trust_source a, struct trust_source b)
{
    return a.kind == b.kind && a.path && b.path && strcmp(a.path, b.path) == 0 &&
           strcmp(a.key, b.key) == 0 && strcmp(a.passphrase, b.passphrase) == 0;
}

uint64_t trust_source_stamp(struct io *io, const struct trust_source *s)
{
    return io->ops->file_stamp(io, s->path) + (*s->key ? io->ops->file_stamp(io, s->key) : 0) +
           (*s->passphrase ? io->ops->file_stamp(io, s->passphrase) : 0);
}

static const char *read_file(void *ctx, const char *path, struct buf *out)
{
    struct io *io = ctx;

    return io->ops->file_read(io, path, out);
}

bool trust_source_read(struct io *io, const struct trust_source *s, struct tls_texts *out,
                       char problem[TRUST_TEXT])
{
    const struct tls_source source = {.content = trust_kinds[s->kind].content,
                                      .path = s->path,
                                      .key = s->key,
                                      .passphrase = s->passphrase,
                                      .read = read_file,
                                      .ctx = io};
    const char *failed = NULL, *why = tls_texts_read(&source, out, &failed);
    const char *further =
        failed == s->key ? "cannot read private-key" : "cannot read passphrase-file";

    if (why && failed == s->path)
        snprintf(problem, TRUST_TEXT, "cannot read the file: %s", why);
    else if (why)
        snprintf(problem, TRUST_TEXT, "%s %s: %s", further, failed ? failed : "", why);
    return !why;
}

enum conf_tls trust_tls_of(const struct conf_object *o)
{
    return conf_attribute_find(o->class_, "tls") ? (enum conf_tls)conf_enum(o, "tls")
                                                 : CONF_TLS_OFF;
}

const struct conf_object *trust_stack_of(const struct directory *d, const struct conf_object *o)
{
    return conf_attribute_find(o->class_, "stack") ? directory_follow(d, o, "stack") : NULL;
}

static bool is_called_from(const struct directory *d, const struct conf_object *stack)
{
    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_CONNECTOR, o)) != NULL;) {
        if (trust_tls_of(o) != CONF_TLS_OFF && trust_stack_of(d, o) == stack)
            return true;
    }
    return false;
}

/* Nobody calls from a stack for users, but one for MTAs may have the same certificate. */
static bool is_shown_to_mtas(const struct directory *d, const struct conf_object *stack)
{
    if (!conf_serves_users(stack))
        return true;
    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_STACK, o)) != NULL;) {
        if (!conf_serves_users(o) && !trust_source_of(o, TRUST_CLIENT).path &&
            trust_source_is_same(trust_source_of(o, TRUST_OWN), trust_source_of(stack, TRUST_OWN)))
            return true;
    }
    return false;
}

void trust_set_duties(const struct directory *d, const struct conf_object *stack,
                      enum trust_kind kind, struct tls_trial *trial)
{
    trial->only_1_3 = !conf_bool(stack, "allow-tls12");
    trial->answers = kind == TRUST_OWN && conf_enum(stack, "tls") != CONF_TLS_OFF;
    trial->calls = kind == TRUST_CLIENT ||
                   (!trust_source_of(stack, TRUST_CLIENT).path && is_shown_to_mtas(d, stack) &&
                    (trial->answers || is_called_from(d, stack)));
}

const char *trust_effect(const struct tls_bundle *in_use, const struct tls_outcome *outcome)
{
    if (outcome->lacks_newer)
        return "certificates that are revoked only in the newer CRL are still accepted";
    return in_use ? "the previously loaded version remains in use"
                  : "associations that require this file will fail";
}

json_t *trust_source_json(const struct conf_object *user, const struct trust_source *s,
                          const struct tls_bundle *in_use, const char *problem)
{
    json_t *file = json_pack("{s:s, s:s, s:s, s:b, s:s*}", "object", user->dn, "attribute",
                             trust_kinds[s->kind].attribute, "file", s->path, "in-use",
                             in_use != NULL, "problem", *problem ? problem : NULL);

    tls_describe_lifetime(in_use, file);
    return file;
}

static void add_if_user(json_t *users, const struct conf_object *o, const struct trust_source *s)
{
    if (trust_source_is_same(trust_source_of(o, s->kind), *s))
        json_array_append_new(users, json_string(o->dn));
}

void trust_source_describe(const struct connectors *all, const struct trust_source *s,
                           const struct tls_bundle *in_use, const struct tls_outcome *outcome,
                           json_t *file)
{
    json_t *users = json_array();

    LIST_FOR(const struct connector_stack, stack, &all->stacks, link)
        add_if_user(users, stack->object, s);
    LIST_FOR(const struct connector, c, &all->connectors, link) {
        if (!c->removed)
            add_if_user(users, c->object, s);
    }
    json_object_set_new(file, "used-by", users);
    json_object_update_new(file, tls_bundle_describe(in_use, DESCRIBED_MAX));
    if (*s->key)
        json_object_set_new(file, "key", json_string(s->key));
    if (outcome->finding == TLS_REMARKABLE || outcome->finding == TLS_UNFIT)
        json_object_set_new(file, "remark", json_string(outcome->text));
}

/* ---- trying them beforehand, for a change of the configuration and for x400d -t -------------- */

struct file_check {
    struct io *io;
    const struct directory *directory;
    const struct conf_object *server;
    json_t *files;
    struct trust_read_ahead *large;
};

/* NULL: problem says why. A large file is parsed once, however many name it. */
static struct tls_bundle *load(struct file_check *v, const struct trust_source *s,
                               char problem[TRUST_TEXT])
{
    struct trust_read_ahead *a = v->large;
    struct tls_texts texts;

    while (a && !trust_source_is_same(a->source, *s))
        a = a->next;
    if (!a) {
        const uint64_t stamp = trust_source_stamp(v->io, s);

        if (!trust_source_read(v->io, s, &texts, problem))
            return NULL;
        a = texts.text.len > TRUST_LARGE ? malloc(sizeof(*a)) : NULL;
        if (!a)
            return tls_texts_parse(&texts, problem);
        *a = (struct trust_read_ahead){.next = v->large, .source = *s, .stamp = stamp};
        a->bundle = tls_texts_parse(&texts, a->problem);
        v->large = a;
    }
    memcpy(problem, a->problem, TRUST_TEXT);
    return tls_bundle_ref(a->bundle);
}

void trust_read_ahead_free(struct trust_read_ahead **ahead)
{
    while (*ahead) {
        struct trust_read_ahead *a = *ahead;

        *ahead = a->next;
        tls_bundle_free(&a->bundle);
        free(a);
    }
}

static bool is_of_server(const struct file_check *v, const struct conf_object *o)
{
    if (o->class_->id == CONF_CONNECTOR)
        o = trust_stack_of(v->directory, o);
    return o && o->class_->id == CONF_STACK &&
           directory_above(v->directory, o, CONF_SERVER) == v->server;
}

/* Reads a file that the trial of another needs. Its own problems are reported when it is tried
 * itself. */
static struct tls_bundle *read_quietly(struct file_check *v, const struct conf_object *o,
                                       enum trust_kind kind)
{
    const struct trust_source s = trust_source_of(o, kind);
    char problem[TRUST_TEXT];

    return s.path ? load(v, &s, problem) : NULL;
}

static json_t *try_source(struct file_check *v, const struct conf_object *o,
                          const struct trust_source *s)
{
    const bool is_identity = trust_kinds[s->kind].content == TLS_IDENTITY;
    char problem[TRUST_TEXT] = "";
    struct tls_bundle *offered = load(v, s, problem), *taken = NULL;
    struct tls_bundle *anchors =
        is_identity || s->kind == TRUST_LISTS ? read_quietly(v, o, TRUST_ANCHORS) : NULL;
    struct tls_bundle *lists = is_identity ? read_quietly(v, o, TRUST_LISTS) : NULL;
    struct tls_trial trial = {.now_ms = v->io->ops->wall(v->io),
                              .anchors = anchors,
                              .revocations = lists,
                              .issuers = anchors};
    struct tls_outcome outcome = {.finding = TLS_SOUND};
    json_t *file;

    if (is_identity)
        trust_set_duties(v->directory, o, s->kind, &trial);
    if (offered)
        taken = tls_renew(offered, NULL, &trial, &outcome);
    file = trust_source_json(o, s, taken, outcome.finding >= TLS_UNFIT ? outcome.text : problem);
    if (outcome.finding == TLS_REMARKABLE)
        json_object_set_new(file, "remark", json_string(outcome.text));
    tls_bundle_free(&offered);
    tls_bundle_free(&taken);
    tls_bundle_free(&anchors);
    tls_bundle_free(&lists);
    return file;
}

static void try_object(void *ctx, enum directory_change change, const struct conf_object *before,
                       const struct conf_object *o)
{
    struct file_check *v = ctx;

    if (change == DIRECTORY_REMOVED || !is_of_server(v, o))
        return;
    for (enum trust_kind kind = 0; kind < TRUST_KINDS; kind++) {
        const struct trust_source s = trust_source_of(o, kind);
        const struct trust_source former = trust_source_of(before, kind);
        json_t *file;

        if (!s.path || trust_source_is_same(s, former))
            continue;
        file = try_source(v, o, &s);
        if (trust_kinds[kind].content == TLS_IDENTITY && former.path)
            json_object_set_new(file, "replaces", json_string(former.path));
        json_array_append_new(v->files, file);
    }
}

static void try_class(struct file_check *v, enum conf_class_id id)
{
    for (const struct conf_object *o = NULL; (o = directory_next(v->directory, id, o)) != NULL;)
        try_object(v, DIRECTORY_ADDED, NULL, o);
}

json_t *trust_try_files(struct io *io, const struct directory *before, const struct directory *d,
                        const struct conf_object *server, struct trust_read_ahead **ahead)
{
    struct file_check v = {.io = io, .directory = d, .server = server, .files = json_array()};

    if (before) {
        directory_diff(before, d, CONF_TRANSFER_CLASSES, try_object, &v);
    } else {
        try_class(&v, CONF_STACK);
        try_class(&v, CONF_CONNECTOR);
    }
    if (ahead)
        *ahead = v.large;
    else
        trust_read_ahead_free(&v.large);
    return v.files;
}

json_t *trust_certificate_names(struct io *io, const struct conf_object *stack)
{
    struct file_check v = {.io = io};
    struct tls_bundle *own = read_quietly(&v, stack, TRUST_OWN);
    json_t *described = tls_bundle_describe(own, 1);
    json_t *names = json_string(
        x4_json_text_or(json_array_get(json_object_get(described, "contents"), 0), "names", ""));

    json_decref(described);
    tls_bundle_free(&own);
    trust_read_ahead_free(&v.large);
    return names;
}

const char *trust_effect_of_tried(const struct connectors *all, const json_t *tried)
{
    const char *former = x4_json_text(tried, "replaces");
    json_t *files = former ? trust_files(all) : NULL;
    bool stays = false;

    JSON_FOR(file, files)
        stays |= x4_json_text_is(file, "file", former) && x4_json_flag(file, "in-use") &&
                 x4_json_text_is(file, "attribute", x4_json_text_or(tried, "attribute", ""));
    json_decref(files);
    return stays ? "if a better version is already loaded, it remains in use until the next restart"
                 : "associations that require this file will fail";
}
