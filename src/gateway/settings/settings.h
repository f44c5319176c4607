/* SPDX-License-Identifier: Apache-2.0 */
/* Fetches and builds one version of a gateway's settings, which come from x400d's configuration or
 * from a local site file with such objects. In this folder, in_force.h keeps the version that is in
 * force, and api.h has the gateway's other questions to x400d.
 *
 * Settings exist in two forms. The extract is JSON without secrets: the objects that concern the
 * gateway, and a few keys of its node file. In that form settings are compared, stored, and passed
 * to other processes. From the extract the program derives the form that it works with. */
#pragma once

#include "conf/directory/directory.h"
#include "gateway/state/digest.h"

#include <stdatomic.h>

/* Any thread may use settings while it has a reference. Only the atomic members change. */
struct settings {
    atomic_uint refs;
    const struct settings_type *type;
    json_t *extract;           /* without its objects */
    const char *connector;     /* x400d's connector to the gateway; NULL if it is not known */
    char *text;                /* of the whole extract */
    struct digest version;     /* of that text */
    void *derived;             /* the program's form */
    const char *name;          /* by which events call the gateway */
    const char *object;        /* the DN of the gateway's own object */
    _Atomic int64_t stored_ms; /* When the program last put this version into the state. */
};

/* What a program's settings are made of. */
struct settings_type {
    /* The classes whose objects go into the extract, ending with NULL. Of a "site" only the domain
     * is taken, and of a "connector" only the name, if it leads to the gateway. */
    const char *const *classes;
    /* Sets s->derived, s->name and s->object from those objects. Returns X4_ENOTFOUND if the
     * gateway's own object is missing, and X4_ECONFIG if the objects are wrong. */
    int (*derive)(struct settings *s, struct directory *objects, struct why *why);
    void (*release)(void *derived); /* It may get NULL. */
    /* If set, it adds to the extract what is too large to be taken as whole objects. `file` has the
     * objects of the site file, or is NULL if x400d is to be asked. */
    int (*extend)(const struct gateway *g, const struct directory *file, json_t *extract,
                  struct why *why);
};

/* Makes an extract of what x400d or the site file says now. */
int settings_fetch(const struct gateway *g, json_t **extract, struct why *why);
/* Puts the node file's "gateway", "mta-name" and "max-content" into an extract. */
int settings_add_node(const struct gateway *g, json_t *extract);
/* Makes settings with one reference from an extract. The errors are those of derive(). */
int settings_make(const struct settings_type *type, json_t *extract, struct settings **out,
                  struct why *why);
/* Makes settings from the member text of other settings, and returns NULL after an error. It needs
 * no gateway, so a confined process can call it too. */
struct settings *settings_parse(const struct settings_type *type, struct slice text);
void settings_unref(struct settings **settings);
