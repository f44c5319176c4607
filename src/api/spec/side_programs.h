/* SPDX-License-Identifier: Apache-2.0 */
/* The list of companion services: the daemons that run beside x400d and call its API. Their rights,
 * their monitoring, the advice in alerts about them and the contents of a backup are all derived
 * from this list. */
#pragma once

#include <stddef.h>

enum { SIDE_CONSOLE = 0 /* index in side_programs[] */, SIDE_PROGRAMS_MAX = 16 };

struct side_request {
    const char *method, *path; /* as written in the route table */
    const char *param;         /* name of a required parameter, or NULL */
    /* The allowed classes, as "a|b". They apply to the value of "param" if that is set, and
     * otherwise to the object in the path. If NULL, the object in the path must be served by this
     * service. */
    const char *classes;
};

struct side_program {
    const char *name; /* name of the executable */
    /* Each configuration object of class_name is served by one instance of the service. If
     * wanted_by is set, this applies only to objects for which that attribute is true. NULL: the
     * service has no configuration object. */
    const char *class_name, *wanted_by;
    /* The default system account, and the key in x400d's node configuration file that overrides
     * it. */
    const char *user, *user_key;
    unsigned rights; /* the account's own rights (enum api_right) */
    /* The only requests allowed if "rights" has an API_PROGRAM bit. Terminated by an entry without
     * a method. */
    const struct side_request *requests;
    const char *unit; /* systemd unit name, without ".service" */
    /* The base name of the service's configuration. CONFIG.yaml is next to x400d's node
     * configuration file, and the directory CONFIG holds its keys and certificates. */
    const char *config;
    /* The default state directory, and the key in the service's configuration file that overrides
     * it. */
    const char *state, *state_key;
    /* The state is a database, which must be copied only with the service's --backup and --restore
     * options. */
    bool has_database;
    /* A host can run several instances, each with UNIT@NAME, CONFIG-NAME.yaml and STATE-NAME. */
    bool has_instances;
};

extern const struct side_program side_programs[];
extern const size_t side_program_count;
