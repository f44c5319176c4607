/* SPDX-License-Identifier: Apache-2.0 */
/* A trust source is a file with certificates, a key or revocation lists, as an attribute of a stack
 * or connector names it. These functions read such files, detect that they have changed, say what
 * our own certificate must be fit for, and describe a file for the API. They keep no state; trust.c
 * has what is in use. */
#pragma once

#include "conf/directory/directory.h"
#include "io/io.h"
#include "tls/renewal.h"
#include "tls/source.h"

enum {
    TRUST_TEXT = 2 * TLS_TEXT,
    TRUST_LARGE = 256 * 1024, /* a revocation list of this size takes 10 ms to parse */
};

enum trust_kind { TRUST_OWN, TRUST_CLIENT, TRUST_ANCHORS, TRUST_PINS, TRUST_LISTS, TRUST_KINDS };

struct trust_kind_entry {
    const char *attribute;
    const char *key_attribute; /* NULL: no private key goes with it */
    enum tls_content content;
    enum tls_check needed_for;
};
extern const struct trust_kind_entry trust_kinds[TRUST_KINDS];

struct trust_source {
    enum trust_kind kind;
    const char *path;             /* NULL: the object names none */
    const char *key, *passphrase; /* the files that go with our own certificate, or "" */
};

/* A large file that was parsed while a change of the configuration was prepared. */
struct trust_read_ahead {
    struct trust_read_ahead *next;
    struct trust_source source; /* borrows from the new directory */
    uint64_t stamp;
    struct tls_bundle *bundle; /* NULL: see problem */
    char problem[TRUST_TEXT];
};

/* o may be NULL. */
struct trust_source trust_source_of(const struct conf_object *o, enum trust_kind kind);
bool trust_source_is_same(struct trust_source a, struct trust_source b);
/* A number that changes whenever one of its files does. */
uint64_t trust_source_stamp(struct io *io, const struct trust_source *s);
/* Returns false with the reason in problem. Otherwise tls_texts_parse() must follow. */
bool trust_source_read(struct io *io, const struct trust_source *s, struct tls_texts *out,
                       char problem[TRUST_TEXT]);
/* The attributes tls and stack of a connector; off and NULL if its class does not have them. */
enum conf_tls trust_tls_of(const struct conf_object *connector);
const struct conf_object *trust_stack_of(const struct directory *d,
                                         const struct conf_object *connector);
/* Sets in the trial what our certificate of this kind must be fit for on the stack: answering
 * calls, making calls, and which versions of TLS. */
void trust_set_duties(const struct directory *d, const struct conf_object *stack,
                      enum trust_kind kind, struct tls_trial *trial);
/* What it means that a file is not in use, for event 20364. */
const char *trust_effect(const struct tls_bundle *in_use, const struct tls_outcome *outcome);
/* A CertificateFile of the API. */
json_t *trust_source_json(const struct conf_object *user, const struct trust_source *s,
                          const struct tls_bundle *in_use, const char *problem);
/* Adds to a CertificateFile what is in use of it, who names it, and what its trial has found. */
struct connectors;
void trust_source_describe(const struct connectors *all, const struct trust_source *s,
                           const struct tls_bundle *in_use, const struct tls_outcome *outcome,
                           json_t *file);
