/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl support-bundle" writes one tar file that an administrator can attach to a problem
 * report. The bundle must never contain a secret, a subject or the content of a message, and it
 * must be useful when x400d is stopped or hung. A part that cannot be collected is therefore not an
 * error: it is listed, with the reason, in the bundle's README.txt.
 *
 * command.c runs the collectors: from_daemon.c asks the API, and from_host.c reads files and runs
 * programs. Every configuration passes through redact.c, and all logs and events through quotes.c.
 */
#pragma once

#include "conf/node/files.h"
#include "prog/x400ctl/options/options.h"

#include <stdio.h>

command_fn cmd_support_bundle;

/* ---- the archive (bundle.c) ------------------------------------------------------------------ */

struct bundle {
    FILE *file;         /* The caller checks it for write errors when closing it. */
    const char *folder; /* the folder into which the archive unpacks */
    json_t *members;    /* [{name, description}] */
    json_t *missing;    /* [{name, reason}] */
    json_t *files;      /* the base names of the configuration files */
    json_t *rejected;   /* its keys are the invalid values in those files */
    json_t *multiline;  /* its keys are the values that span several lines in those files */
    json_t *logs;       /* {name in the bundle: path} of the log files that they name */
};

struct bundle_part {
    const char *name; /* file name within the archive */
    const char *description;
};

void bundle_add(struct bundle *bundle, struct bundle_part part, struct slice content);
/* Adds a log or the output of a program, without the rejected values that it quotes. */
void bundle_add_log(struct bundle *bundle, struct bundle_part part, struct slice text);
/* Adds a masked configuration as YAML. NULL stands for a lack of memory. */
void bundle_add_configuration(struct bundle *bundle, struct bundle_part part, const json_t *masked);
void bundle_note_missing(struct bundle *bundle, const char *name, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Adds README.txt and the end of the archive. */
void bundle_finish(struct bundle *bundle);

/* ---- collectors ------------------------------------------------------------------------------ */

/* Returns false if x400d did not answer. */
bool collect_from_daemon(struct bundle *bundle, const char *socket);

struct host_site {
    const char *node_file;
    bool is_system_wide; /* The site runs under systemd, not from a user's directory. */
    bool is_daemon_up;
    json_t *settings; /* the masked node file, or NULL; the caller of collect_settings() frees it */
};
/* Must run before the other collectors, because it finds the values that they have to mask. */
void collect_settings(struct bundle *bundle, struct host_site *site);
void collect_from_host(struct bundle *bundle, const struct host_site *site);

/* ---- helpers --------------------------------------------------------------------------------- */

#define MASK "***"

/* These return a masked copy of a program's file or of a site's objects, or NULL if memory is
 * exhausted. */
json_t *redact_settings(struct bundle *bundle, const struct conf_file *file, const json_t *tree);
json_t *redact_site(struct bundle *bundle, const json_t *tree);

/* Records a rejected value, which the next two functions then mask. The text may be NULL. */
void quotes_forbid(struct bundle *bundle, const char *text);
void quotes_mask_json(const struct bundle *bundle, json_t *json);
void quotes_mask_lines(const struct bundle *bundle, struct slice text, struct buf *out);

/* Runs a program from PATH or from our sbin directory, and appends its standard output and standard
 * error. A program that hangs is killed after a few seconds. Returns 0, or the errno of a failure
 * to start it. */
int run_program(const char *const argv[], struct buf *output);
