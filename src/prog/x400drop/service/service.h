/* SPDX-License-Identifier: Apache-2.0 */
/* The running service. service.c has the main loop, health.c maintains the health file for
 * "x400drop status", and backup.c cooperates with x400-backup. */
#pragma once

#include "prog/x400drop/core/core.h"

/* Opens the folders and the log, and works in rounds until SIGTERM or, with --once, until there is
 * nothing left to do. */
int service_run(struct drop *d);

/* Continues the grace period of an earlier run, so that restarts and --once cannot extend it. */
void health_resume(struct drop *d);
/* Writes the health file if the status has changed or the file is getting old. */
void health_write(struct drop *d);
/* Shows that x400drop is alive in the middle of a request. Keeps the context's failure. */
void health_renew(struct drop *d);
/* The command "status". Prints one line, and returns the exit status for a monitor. */
int health_show(struct drop *d, bool has_settings);
