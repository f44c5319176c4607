/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the envelopes of files in the fixed-record formats of the German automotive industry (VDA
 * 4905, 4913 and related recommendations), which have no segment syntax for edi_scan.h to follow.
 */
#pragma once

#include "ipm/open/edi_scan.h"

/* Reads only the beginning and the end of the file. *verdict is EDI_OTHER if it does not begin with
 * a VDA header record, EDI_COMPLETE if it ends with a complete trailer record, and otherwise
 * EDI_TRUNCATED.
 */
int vda_check(const struct ipm_source *file, enum edi_verdict *verdict);
/* Returns true if the file begins with a VDA header record. Its fields are found by their columns,
 * so neither its character set nor its line ends may be changed. */
bool vda_is_file(const struct ipm_source *file);
/* Reads a whole VDA file, and visits each transmission. Its reference is the new transmission
 * number, and its type is the number of the recommendation, such as 4905. */
int vda_list(const struct ipm_source *file, edi_visit_fn *visit, void *ctx);
