/* SPDX-License-Identifier: Apache-2.0 */
/* The state of an agent, which the files of this folder share. */
#pragma once

#include "agent/agent.h"
#include "agent/result_reader.h"

enum { AGENT_TEXT = 640 };

struct agent {
    struct agent_params params;
    const struct agent_user *user;
    void *ctx;
    struct link link;
    struct arena arena; /* memory for the event that is being handled */
    bool is_bound, is_releasing;
    bool is_handshake_interrupted, is_bind_rejected, has_connect_timed_out;
    int64_t messages_waiting;

    const struct rose_operation *operation; /* our outstanding operation, or NULL */
    unsigned invocations;                   /* the number of outstanding invocations */
    /* identifies the invocation whose outcome is being read */
    void *tag;
    struct buf prefix; /* the unsent start of a submission's argument */
    struct ipm_source rest;
    uint64_t rest_sent;
    struct buf result; /* collects a result that arrives in several parts */
    struct result_reader fetched;

    bool is_delivering;
    struct p1_in delivery;

    enum agent_end end;
    char end_text[AGENT_TEXT];
};

/* requests.c: handles ROSE_EV_SEND by sending the next part of a submission. */
void agent_send_more(struct agent *a, size_t want);
struct mts_credentials agent_credentials(struct slice password);

/* answers.c: the handlers for the outcomes of our invocations, and for the server's invocations. */
void agent_handle_outcome(struct agent *a, const struct rose_event *event);
void agent_handle_invocation(struct agent *a, const struct rose_event *event);

/* failure_text.c: fills in an answer from a ROSE error or reject. */
void agent_explain_failure(const struct rose_event *event, struct arena *arena,
                           struct agent_answer *out);
/* Returns the error message for a bind error, and sets *end. */
const char *agent_explain_refusal(enum agent_protocol protocol, struct slice error,
                                  struct arena *arena, enum agent_end *end);
