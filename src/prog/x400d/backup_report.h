/* SPDX-License-Identifier: Apache-2.0 */
/* Implements x400d --report-backup and --report-takeover, the last step of "x400-backup verify".
 * `directory` has the members of an archive, with files.tar extracted to the subdirectory "files"
 * (dist/backup/archive.bash). */
#pragma once

#include "prog/x400d/daemon.h"

/* Prints the age and the contents of the backup. If the archive has the store, the configured store
 * must be a trial restore of it. Missing files and expired certificates are only warnings. */
int backup_report(struct daemon *d, const char *directory);
/* Prints whether this standby host has the files with which it could take over now. Returns
 * X4_ESTATE if it has not. */
int backup_report_takeover(const char *directory);
