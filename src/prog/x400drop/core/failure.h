/* SPDX-License-Identifier: Apache-2.0 */
/* Describes why an operation failed.
 *
 * The parts are kept separate because a failure has two audiences. The log and "x400drop status"
 * get the full text. x400d and systemd get it without the file name: that name becomes the subject
 * of the message, and not everybody who may see alerts may read subjects. */
#pragma once

#include "base/service_fault.h"
#include "prog/x400drop/core/path.h"

enum { FAILURE_TEXT_SIZE = 700, FAILURE_SUMMARY_SIZE = 300 };

/* A failure is shown as "SUMMARY PATH: REASON". Each part may be empty. Only the path may contain
 * the name of a user's file. */
struct failure {
    char summary[FAILURE_SUMMARY_SIZE]; /* what failed, such as "cannot open" */
    struct path path;                   /* relative to the top folder */
    char reason[FAILURE_TEXT_SIZE];
    bool is_file_name; /* The path is only the name of a user's file, without our folders. */
    /* A cause that can affect any partner and operation, such as a full disk; or FAULT_OTHER. */
    enum fault_cause common_cause;
    int64_t newest_ms; /* If several files can have this failure: the time of the newest. */
};

struct failure_text {
    char text[FAILURE_TEXT_SIZE];
};

struct failure failure_at(const char *summary, struct path path, const char *reason);
/* Puts the consequence in front of the cause, as in "entry 7 remains in the mailbox: ...". */
void failure_add_prefix(struct failure *failure, const char *prefix);
bool failure_is_set(const struct failure *failure);

struct failure_text failure_text(const struct failure *failure);
struct failure_text failure_text_without_name(const struct failure *failure);
