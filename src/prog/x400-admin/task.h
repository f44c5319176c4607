/* SPDX-License-Identifier: Apache-2.0 */
/* What a sandbox is asked and what it answers. It reads a struct task, then its input to the end.
 * It writes a struct task_result followed by octets; for TASK_COMPOSE one for each submission. */
#pragma once

#include "base/limits.h"
#include "prog/x400-admin/request.h"
#include "ua/submission.h"

enum { TASK_INPUT_MAX = 32 * 1024 * 1024, TASK_PIECE = 16 * 1024 };

struct task {
    enum task_kind { TASK_TREE, TASK_READING, TASK_PART, TASK_SUBJECTS, TASK_COMPOSE } kind;
    uint64_t length; /* of the content, of which the input may be only the beginning */
    char argument[LIMIT_ORADDR_TEXT]; /* the syntax of a tree, the path of a part, an originator */
    char identifier[UA_IDENTIFIER_MAX + 1];
    int64_t now_ms, delivered_ms;
};

struct task_result {
    uint64_t length;
    int error;
    int more;        /* another result follows */
    char field[64];  /* of a form that is refused */
    char text[1024]; /* why it is refused, a file's name, or the recipient of a blind copy */
};
/* Stands for the result of a sandbox that has met one of its limits. */
extern const struct task_result task_too_much;

/* In the sandbox (task_serve.c). */
void task_serve(int fd);

/* In a handler (task.c). Those that take the request fail after a reply. */
/* A connection to a sandbox, or -1. */
int task_open(struct request *request);
/* GET in x400d as request->call. path is not yet escaped; suffix is, and may be a query. */
bool task_fetch(struct request *request, const char *path, const char *suffix);
/* The Content-Length of that answer; 0: it has none. */
uint64_t task_fetched_length(struct request *request);
/* Passes at most max octets of that answer to the sandbox. */
bool task_feed(struct request *request, int fd, uint64_t max);
/* Ends the input and reads the next result, which is an error if the sandbox has ended. */
void task_next_result(int fd, struct task_result *result);
void task_refuse(struct request *request, const struct task_result *result);
