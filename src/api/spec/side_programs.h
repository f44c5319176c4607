/* SPDX-License-Identifier: Apache-2.0 */
/* The side programs are the daemons that run beside x400d and call its API. This is the one list of
 * them. Their rights, how they are watched, the advice about them and what a backup saves all
 * follow from it. */
#pragma once

#include <stdbool.h>

enum side_program_id {
    SIDE_CONSOLE,
    SIDE_MAIL_GATEWAY,
    SIDE_AFTN_GATEWAY,
    SIDE_DROP,
    SIDE_PROGRAMS
};

struct side_program {
    const char *name; /* of its executable */
    /* Each object of this class in the configuration is served by one such program. If wanted_by is
     * set, only those are that have this attribute true. NULL: the configuration does not say. */
    const char *class_name, *wanted_by;
    /* The account that it runs as, unless the key user_key of x400d's node file names another. */
    const char *user, *user_key;
    unsigned rights;  /* enum api_right: all that this account has in its own name */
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

extern const struct side_program side_programs[SIDE_PROGRAMS];
