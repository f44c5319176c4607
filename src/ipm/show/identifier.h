/* SPDX-License-Identifier: Apache-2.0 */
/* Shows an IPM identifier in a form that --in-reply-to accepts. */
#pragma once

#include "ipm/types/types.h"

/* Appends "LOCAL of ADDRESS". The indentation applies if LOCAL contains a line break. */
void ipm_show_identifier(const struct ipm_identifier *id, unsigned indent, struct buf *out);
