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
    enum job_kind {
        JOB_TREE,
        JOB_READING,
        JOB_PART, /* Further jobs may follow without input, for other parts of the content. */
        JOB_SUBJECTS,
        JOB_RECEIPTS,
        JOB_COMPOSE,
        JOB_COMPOSE_AND_STAY, /* Further jobs of this kind may follow. */
    } kind;
    uint64_t length; /* full length of the content; the input may be only a prefix */
    /* Depends on the kind of job: the syntax of a tree, the path of a body part, or the
     * originator. */
    char argument[LIMIT_ORADDR_TEXT];
    char identifier[UA_IDENTIFIER_MAX + 1];
    int64_t now_ms, delivered_ms;
    char answered_priority[3]; /* for a reply to an ATS message; otherwise empty */
    bool is_answered_extended;
};

/* The input of these jobs has exactly `length` bytes, so the connection can stay open. */
static inline bool job_has_exact_input(enum job_kind kind)
{
    return kind == JOB_PART || kind == JOB_COMPOSE_AND_STAY;
}

struct job_result {
    uint64_t length;
    int error;
    char field[64];   /* the invalid field, if a form is rejected */
    char text[1024];  /* an error message, a file name, or the warnings of a form */
    char charset[48]; /* of a text part; may be empty */
};
/* The result to report when a sandbox has exceeded one of its limits. */
extern const struct job_result job_over_limit;

/* Like sandbox_write(), on either side. Short pieces are joined, because each write wakes the other
 * process. */
bool job_write(int fd, const struct slice *pieces, size_t count);

/* This runs in the sandbox (sandbox_worker.c). */
void job_serve(int fd);

/* The remaining functions run in a handler (sandbox_job.c). Those that have a request parameter
 * send an error reply when they fail. */
/* Returns the connection to a new sandbox, or -1. */
int job_open(struct request *request);
/* Returns the connection to the sandbox that job_keep() has kept for this user and subject, and
 * sets *size. If there is none, returns -1, and replies only if too many jobs are running. A kept
 * sandbox may die of its limits at any time, so repeat a failed job in a new one. */
int job_resume(struct request *request, const char *subject, size_t *size);
/* Ends the job, and keeps its sandbox, which holds `size` bytes of input (see kept_sandboxes.h). */
void job_keep(struct request *request, int fd, const char *subject, size_t size);
/* Ends the job. fd may be negative. */
void job_close(struct request *request, int fd);
/* Opens a call to x400d as request->call. An error response is forwarded to the client, and its
 * call is closed. */
bool job_fetch(struct request *request, struct api_request wanted);
/* Like job_fetch(), but returns the parsed response, or NULL, and closes the call. */
json_t *job_fetch_json(struct request *request, struct api_request wanted);
/* Returns the Content-Length of the response to job_fetch(), or 0 if it has none. */
uint64_t job_fetched_length(struct request *request);
/* Copies at most max bytes of the response to job_fetch() into the sandbox. */
bool job_pass_input(struct request *request, int fd, uint64_t max);
/* Reads the next result, which is an error if the sandbox has ended. Unless the job has an exact
 * input, this ends the input first. */
void job_next_result(int fd, enum job_kind kind, struct job_result *result);
void job_refuse(struct request *request, const struct job_result *result);
