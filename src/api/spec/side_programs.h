/* SPDX-License-Identifier: Apache-2.0 */
/* The side programs are the daemons that run beside x400d and call its API. This is the one list of
 * them. Their rights, how they are watched, the advice about them and what a backup saves all
 * follow from it. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

enum { SIDE_CONSOLE = 0 /* the index of its row */, SIDE_PROGRAMS_MAX = 16 };

struct side_request {
    const char *method, *path; /* as in the row of the route */
    const char *param;         /* that must be given, or NULL */
    /* "a|b": the classes that this parameter may name, or else that the object of the path may
     * have. Without them that object must be one that the program serves. */
    const char *classes;
};

struct side_program {
    const char *name; /* of its executable */
    /* Each object of this class in the configuration is served by one such program. If wanted_by is
     * set, only those are that have this attribute true. NULL: the configuration does not say. */
    const char *class_name, *wanted_by;
    /* The account that it runs as, unless the key user_key of x400d's node file names another. */
    const char *user, *user_key;
    unsigned rights; /* enum api_right: all that this account has in its own name */
    /* All that it may ask for if it has a bit of API_PROGRAM. The last has no method. */
    const struct side_request *requests;
    const char *unit; /* of systemd, without ".service" */
    /* Beside x400d's node file, CONFIG.yaml is its own, and the folder CONFIG has its keys and
     * certificates. */
    const char *config;
    /* The folder of its state, unless the key state_key of its node file names another. */
    const char *state, *state_key;
    /* Its state is a database, which only its options --backup and --restore may copy. */
    bool has_database;
    /* A machine may have more of it, each with UNIT@NAME, CONFIG-NAME.yaml and STATE-NAME. */
    bool has_instances;
};

extern const struct side_program side_programs[];
extern const size_t side_program_count;
