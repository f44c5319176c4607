/* SPDX-License-Identifier: Apache-2.0 */
/* The records in WORK have a version. Those of an earlier version are converted before the first
 * round, so that no other code has to know their formats. */
#pragma once

#include "prog/x400drop/core/folders.h"

/* Fails if a later release has converted the records. */
int migration_check_version(struct drop *d);
/* Call this before the health file is written. If x400drop is stopped meanwhile, it returns X4_OK,
 * and the next start resumes the conversion. */
int migration_run(struct drop *d);
