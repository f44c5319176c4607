/* SPDX-License-Identifier: Apache-2.0 */
/* The protocol between a handler and the sandbox (a confined child process) that decodes or
 * composes a message for it. The sandbox reads a struct job, and then its input up to the end. It
 * writes a struct job_result followed by octets; for JOB_COMPOSE it does so once for each
 * submission. The functions start a sandbox, pass it a content from x400d, and read its results. */
#pragma once

#include "api/client/client.h"
#include "base/limits.h"
#include "prog/x400-admin/http/request.h"
#include "ua/submission.h"

enum { JOB_INPUT_MAX = 32 * 1024 * 1024, JOB_PIECE = 16 * 1024 };

struct job {
    enum job_kind { JOB_TREE, JOB_READING, JOB_PART, JOB_SUBJECTS, JOB_COMPOSE } kind;
    uint64_t length; /* of the content, of which the input may be only the beginning */
    char argument[LIMIT_ORADDR_TEXT]; /* the syntax of a tree, the path of a part, an originator */
    char identifier[UA_IDENTIFIER_MAX + 1];
    int64_t now_ms, delivered_ms;
};

struct job_result {
    uint64_t length;
    int error;
    int more;        /* another result follows */
    char field[64];  /* the wrong field, if a form is refused */
    char text[1024]; /* why it is refused, a file's name, or the recipient of a blind copy */
};
/* Stands for the result of a sandbox that has met one of its limits. */
extern const struct job_result job_over_limit;

/* This runs in the sandbox (sandbox_worker.c). */
void job_serve(int fd);

/* The rest runs in a handler (sandbox_job.c). A function that takes the request has replied to it
 * when it fails. */
/* Returns the connection to a new sandbox, or -1. */
int job_open(struct request *request);
/* Opens a call to x400d as request->call, and passes a refusal on to the browser. */
bool job_fetch(struct request *request, struct api_request wanted);
/* Returns the Content-Length of that answer, or 0 if it has none. */
uint64_t job_fetched_length(struct request *request);
/* Passes at most max octets of that answer to the sandbox. */
bool job_pass_input(struct request *request, int fd, uint64_t max);
/* Ends the input and reads the next result, which is an error if the sandbox has ended. */
void job_next_result(int fd, struct job_result *result);
void job_refuse(struct request *request, const struct job_result *result);
