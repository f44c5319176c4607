/* SPDX-License-Identifier: Apache-2.0 */
/* Turns a G3 facsimile body part into a TIFF file for image viewers. The pages are not decoded:
 * each becomes one strip of the TIFF. */
#pragma once

#include "ipm/open/open.h"

/* X4_EUNSUPP: the part is no fax, is malformed, or is not in the black and white codes of T.4.
 * Other errors: X4_ELIMIT, X4_ENOMEM, those of read(). */
int ipm_fax_to_tiff(const struct ipm_opened_part *part, struct arena *arena,
                    struct ipm_source *tiff);
