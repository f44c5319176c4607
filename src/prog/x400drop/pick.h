/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the files in a partner's folder "out" that are complete. */
#pragma once

#include "prog/x400drop/files.h"

enum writers { NO_WRITER, SOME_WRITER, WRITERS_UNSEEN };
/* Tells whether a program has the file open for writing. */
enum writers writers_of(int fd);

typedef int pick_fn(struct drop *d, const struct partner *partner, const char *name,
                    const struct stat *about);
/* Calls take() for each, the oldest first, until it fails or the partner's turn is over. */
int pick_files(struct drop *d, struct partner *partner, pick_fn *take);
