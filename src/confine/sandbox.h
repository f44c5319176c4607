/* SPDX-License-Identifier: Apache-2.0 */
/* Sandboxes: child processes for parsing what strangers have sent. Each serves one connection to
 * the program, knows no key or password, can open no file or socket, and has limits on time and
 * memory for its whole life. They are forked by a fork server, which is itself forked before the
 * program has threads or secrets. The program starts that server, opens sandboxes, and exchanges
 * octets with them through these functions. */
#pragma once

#include "base/slice.h"

enum { SANDBOX_NO_FILE = -1, SANDBOX_FILE = 3 };

struct sandbox_params {
    void (*serve)(int fd);   /* runs in each sandbox */
    void (*prepare)(int fd); /* see sandbox_prepare(); may be NULL */
    int at_once;             /* how many may run; further ones wait */
    unsigned cpu_s, life_s, silence_s;
    size_t memory;
};

/* For tests, before sandbox_start(): the processes may write to stderr, so that the text of a
 * failed assertion is not lost. */
void sandbox_keep_stderr(void);
/* Starts the fork server. Call it before there are threads or secrets. Returns false with errno. */
bool sandbox_start(const struct sandbox_params *params);
/* Returns the connection to a new sandbox, or X4_EBUSY or X4_EIO. The sandbox ends when the
 * connection is closed. file is a descriptor that it can read with pread(SANDBOX_FILE), or
 * SANDBOX_NO_FILE. */
int sandbox_open(int file);
/* Returns a connection to prepare(), which runs in the fork server and is not confined. All later
 * sandboxes inherit what it sets up. */
int sandbox_prepare(void);
/* These transfer all of the octets, at either end. They return false if the other end has gone, or
 * is silent for too long. */
bool sandbox_write(int fd, struct slice octets);
bool sandbox_read(int fd, void *to, size_t len);
