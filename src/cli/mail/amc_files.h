/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the AMC's address tables from files that a user names. */
#pragma once

#include "cli/output/output.h"

/* Adds the rows of a file, or of the tables among the files of a folder, to an object as
 * amc_read() does. It tells the user what is wrong, and returns the exit status. An import also
 * names all that is passed over; a terminal, which reads the files for each message, does not. */
int amc_files_read(const char *path, json_t *edition, bool is_import);
