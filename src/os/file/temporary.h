/* SPDX-License-Identifier: Apache-2.0 */
/* Removes a command's temporary file or directory however the command ends, so that no copy of mail
 * is left behind. A signal handler could not do this after SIGKILL or a crash, nor after root has
 * been dropped, so a child process waits for the command to end. This is not for daemons, whose
 * system call filter forbids new processes. */
#pragma once

#include <sys/types.h>

struct temporary {
    pid_t remover; /* 0 if nothing is being watched */
    int pipe;      /* Closing it starts the removal. */
};

/* Marks a new and still empty file or directory as temporary. To keep it, rename it. On failure,
 * removes it, sets errno and returns false. */
bool temporary_begin(struct temporary *temporary, const char *path);
/* Removes the file or directory now, unless it has been renamed. */
void temporary_end(struct temporary *temporary);
/* Removes a file or directory inside a temporary directory that is still in use. */
void temporary_remove(const char *path);
