/* SPDX-License-Identifier: Apache-2.0 */
/* x400ua is a command-line user agent. Each command reads the profile, opens a session with the
 * server, and performs its operations in sequence. agent/ implements the protocol, and cli/ has the
 * code that is shared with x400ctl. Unless stated otherwise, a function that returns an exit status
 * has already printed the error. Start reading at the command table in main.c. */
#pragma once

#include "agent/client/session.h"
#include "cli/mail/mail.h"
#include "prog/x400ua/arrival.h"
#include "prog/x400ua/profile.h"

/* Exit statuses in addition to those that are shared with x400ctl. */
enum { EXIT_NOTHING = 7 };

struct ctl {
    struct args args;
    bool json;
    bool is_truncated;  /* --limit has ended a listing before its last entry */
    struct arena arena; /* memory that lasts until the command ends */
    struct profile profile;
    struct session session;
};

command_fn cmd_setup, cmd_status, cmd_password;                        /* account.c */
command_fn cmd_send, cmd_probe, cmd_cancel;                            /* submit.c */
command_fn cmd_receive;                                                /* receive.c */
command_fn cmd_list, cmd_fetch, cmd_delete, cmd_wait, cmd_acknowledge; /* retrieve.c */

/* Prints the formatted message or, with --json, the object on one line. Takes ownership of the
 * object. */
void answer(const struct ctl *ctl, json_t *object, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void print_json_line(const json_t *object);
/* The option --wait in milliseconds. */
int64_t wait_option_ms(const struct ctl *ctl, int64_t otherwise);
/* Binds to the server, unless the session is already open. */
int bind_session(struct ctl *ctl, enum agent_protocol protocol);
/* Prints the error for an operation that is not safe to repeat, and states whether the operation
 * may have succeeded. subject and done are used in the text, for example "the message" and
 * "submitted". Returns status, or EXIT_IN_DOUBT if the outcome is unknown. */
int print_operation_error(const struct session *s, int status, const char *subject,
                          const char *done);
/* Binds if necessary, and submits a message. On success, *submitted is an object with "mts-id" and
 * "submitted-ms". */
int submit_message(struct ctl *ctl, const struct mts_envelope *envelope,
                   const struct ipm_source *content, json_t **submitted);
/* Sends the receipt for a message, given its delivery envelope. name is used in error messages. */
int acknowledge(struct ctl *ctl, const char *name, struct slice envelope, FILE *content,
                struct arena *arena);
/* Like acknowledge(), for a message that was saved in this folder. */
int acknowledge_saved(struct ctl *ctl, const char *folder);
/* Counts entries of the message store. */
int count_entries(struct ctl *ctl, enum agent_status status, int64_t *count);
