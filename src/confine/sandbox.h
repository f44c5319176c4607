/* SPDX-License-Identifier: Apache-2.0 */
/* Processes for work on the octets of strangers. Each serves one connection, knows no key and no
 * password, can open no file or socket, and has limits on time and memory for its whole life. */
#pragma once

#include "base/slice.h"

enum { SANDBOX_NO_FILE = -1, SANDBOX_FILE = 3 };

struct sandbox_params {
    void (*serve)(int fd);   /* runs in each of them */
    void (*prepare)(int fd); /* see sandbox_prepare(); may be NULL */
    int at_once;             /* further ones wait */
    unsigned cpu_s, life_s, silence_s;
    size_t memory;
};

/* For tests, before sandbox_start(): the processes may write to stderr, so that the text of a
 * failed assertion is not lost. */
void sandbox_keep_stderr(void);
/* Starts the process that makes the others. Call it before there are threads or secrets. False with
 * errno. */
bool sandbox_start(const struct sandbox_params *params);
/* The connection to a new one, which ends when this is closed; X4_EBUSY, X4_EIO. It can read the
 * file with pread(SANDBOX_FILE). */
int sandbox_open(int file);
/* Likewise to prepare(), which is not confined: all later sandboxes inherit what it sets up. */
int sandbox_prepare(void);
/* All of the octets, at either end. False: the other end has gone, or is silent for too long. */
bool sandbox_write(int fd, struct slice octets);
bool sandbox_read(int fd, void *to, size_t len);
