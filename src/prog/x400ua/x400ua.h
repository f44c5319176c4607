/* SPDX-License-Identifier: Apache-2.0 */
/* x400ua is a user agent on the command line. A command reads the profile, opens a session with the
 * server, and asks it for one thing after the other. The association is that of agent/, and all
 * that x400ctl does too is in cli/. Unless they say otherwise, functions that return an exit status
 * have printed the error. Begin with the table in main.c. */
#pragma once

#include "agent/client/session.h"
#include "cli/mail/mail.h"
#include "prog/x400ua/arrival.h"
#include "prog/x400ua/profile.h"

/* The exit statuses beyond those that x400ctl has too. */
enum { EXIT_NOTHING = 7, EXIT_IN_DOUBT = 8 };

struct ctl {
    struct args args;
    bool json;
    struct arena arena; /* for all that lasts as long as the command */
    struct profile profile;
    struct session session;
};

command_fn cmd_setup, cmd_status, cmd_password;                        /* account.c */
command_fn cmd_send, cmd_probe, cmd_cancel;                            /* submit.c */
command_fn cmd_receive;                                                /* receive.c */
command_fn cmd_list, cmd_fetch, cmd_delete, cmd_wait, cmd_acknowledge; /* retrieve.c */

/* Prints the sentence, or with --json the object in one line. It takes over the object. */
void answer(const struct ctl *ctl, json_t *object, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
void print_json_line(const json_t *object);
/* The option --wait in milliseconds. */
int64_t wait_option_ms(const struct ctl *ctl, int64_t otherwise);
/* Binds, unless that has been done. */
int bind_session(struct ctl *ctl, enum agent_protocol protocol);
/* Prints the failure of an operation that must not be repeated blindly: that subject, "the
 * message", was not done, "submitted", or that it may have been. Returns status or EXIT_IN_DOUBT.
 */
int session_complain(const struct session *s, int status, const char *subject, const char *done);
/* Binds if need be, and submits. *submitted gets "mts-id" and "submitted-ms". */
int submit_message(struct ctl *ctl, const struct mts_envelope *envelope,
                   const struct ipm_source *content, json_t **submitted);
/* Sends the receipt for a message, given its delivery envelope. name is for complaints. */
int acknowledge(struct ctl *ctl, const char *name, struct slice envelope, FILE *content,
                struct arena *arena);
/* The same for the folder in which a message was saved. */
int acknowledge_saved(struct ctl *ctl, const char *folder);
/* Counts entries of the message store. */
int count_entries(struct ctl *ctl, enum agent_status status, int64_t *count);
