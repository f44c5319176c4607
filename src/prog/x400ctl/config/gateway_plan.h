/* SPDX-License-Identifier: Apache-2.0 */
/* What the commands share that set up a gateway: "add gateway" and "aftn setup". x400d makes the
 * gateway's objects and a connector to it in one revision, and the command writes the other end of
 * that connector, which is the gateway's node file. */
#pragma once

#include "prog/x400ctl/config/config.h"
#include "prog/x400ctl/config/new_file.h"

enum { PLAN_HOST_SIZE = 128 };

struct gateway_plan {
    /* The command sets these. */
    struct ctl *ctl;
    const char *program; /* which is also the name of its user */
    const char *stem;    /* of the node file, and of the state in a directory of the user's */
    const char *mta_name, *class_name, *name;
    const char *if_there; /* what to do if the node file exists */
    show_fn *show;
    int (*prepare)(const struct gateway_plan *p); /* may be NULL; not called in a dry run */
    void (*tell_next_steps)(const struct gateway_plan *p, const json_t *answer);

    /* gateway_plan_begin() sets these, and the command may add to the first two. The connector
     * calls whatever p1-listen says in the end. */
    json_t *connector, *node;
    struct place place;
    char file[PLACE_PATH_SIZE];
    json_t *status, *stack; /* of the MTA */
    const char *stack_dn;
    char mta_host[PLAN_HOST_SIZE]; /* at which the gateway calls it */
    int mta_port, port;
    bool has_other_machines; /* The MTA is a cluster, and not just one on loopback. */
    /* The connector has a password of its own, so the gateway never learns that for partners. */
    json_t *mta_password, *password;
};

static inline bool is_every_address(const char *host)
{
    return !host[strspn(host, "0.:")];
}

/* These return the exit status. */
int gateway_plan_begin(struct gateway_plan *p);
int gateway_plan_carry_out(const struct gateway_plan *p, json_t *attributes);

/* The change of an answer that concerns this class, and the text that an attribute has got in it.
 */
const json_t *added_of(const json_t *json, const char *class_name);
const char *added_text(const json_t *json, const char *class_name, const char *attribute);
