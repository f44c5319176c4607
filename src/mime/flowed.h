/* SPDX-License-Identifier: Apache-2.0 */
/* Undoes format=flowed (RFC 3676): each paragraph becomes one line, with its quote marks once. */
#pragma once

#include "ipm/source/pieces.h"

/* Lines end in LF or CR LF before, in CR LF afterwards. delsp: the parameter DelSp is "yes".
 * Lifetimes and errors are those of ipm_filter_source(). */
int mime_unflow(const struct ipm_source *text, bool delsp, struct arena *arena,
                struct ipm_source *out);
