/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of the daemon, put together and taken apart in order. */
#pragma once

#include "conf/document/error.h"
#include "connector/kinds.h"
#include "io/io_uv.h"
#include "management/control.h"
#include "prog/x400d/notifier.h"
#include "prog/x400d/storage.h"
#include "prog/x400d/watched_paths.h"
#include "store/disk/lock.h"

#include <sys/types.h>

enum { DAEMON_TEXT = CONF_ERROR_TEXT };

struct daemon {
    struct conf_object node;
    const char *config; /* path of the node file */
    const char *seed;   /* path of the site file; NULL: the node file names none */
    char name[128];     /* this node */
    gid_t group;        /* of the control socket; (gid_t)-1: none */
    struct admin_side_user side_users[SIDE_PROGRAMS_MAX], monitor;
    struct log *log;
    struct io *io;
    struct storage storage;
    struct watched_paths paths;
    struct store *store;
    struct mta *mta;
    struct connectors *connectors;
    struct control *control;
    struct admin *admin;
    struct forwarding *forwarding; /* NULL: the store is not shared */
    struct notifier notifiers[NOTIFY_CHANNELS];
    struct io_timer *admin_timer;
    struct io_timer *memory_timer;
    bool follows_crash; /* The last x400d on this SQLite store did not stop in order. */
    char crashed_node[LOCK_TEXT];
    bool inquiry;  /* see struct mta_params */
    bool seeded;   /* the configuration comes from the site file, and is not in the store yet */
    bool impaired; /* preflight_run(): it would start, but a certificate file cannot be used */
    bool beside_another; /* preflight_run(): a process has the store or the control socket */
    bool started;
    bool stopping;
    bool hurried;                   /* told to stop a second time */
    char trace_directory[PATH_MAX]; /* the default, if the node file names none */
    char why[DAEMON_TEXT];          /* it cannot start */
    char state[DAEMON_TEXT];        /* that the service manager was told last */
};

/* Reads the node file; errors go to stderr. The caller frees d->node. X4_OK, X4_ECONFIG, X4_ENOMEM.
 */
int x400d_load(struct daemon *d, const char *path);
/* Runs until SIGTERM. */
int x400d_run(struct daemon *d);
