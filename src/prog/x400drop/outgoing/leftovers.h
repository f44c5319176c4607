/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises the files that desktop programs and interrupted copies leave in a shared folder. */
#pragma once

#include "prog/x400drop/core/folders.h"

/* These files never contain business data, so they are ignored without a warning. */
bool leftover_is_metadata(const char *name);
/* A user may have meant to send one of these, so they cause a warning. */
bool leftover_is_backup_or_shortcut(const char *name);
/* Returns X4_EINVAL if the file has its final size, but only part or none of its data. */
int leftover_check_content(struct drop *d, const struct ipm_source *file);
