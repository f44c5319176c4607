/* SPDX-License-Identifier: Apache-2.0 */
/* Building blocks for human-readable output: a one-line summary (the verdict), then the main facts,
 * then suggested commands that can be pasted into a shell. request/answer.h decides when this
 * format is used. */
#pragma once

#include "cli/output/output.h"

struct verdict {
    const char *tone; /* a Tone of api/spec/types/connectors.d.ts, such as "ok", "warn" or "bad" */
    char text[1024];  /* one sentence, without its full stop */
};
void verdict_set(struct verdict *v, const char *tone, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Prints the sentence; on a terminal in the colour of its tone, unless NO_COLOR is set. */
void print_verdict(const char *tone, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Prints an indented label and a text, which is wrapped within its column. An empty text prints
 * nothing, and an empty label continues the fact above. */
void print_fact(const char *label, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Like print_fact(), for a JSON member of any type. Prints nothing if the member is missing. */
void print_member_fact(const char *label, const json_t *object, const char *name);
/* Like print_fact(), for a time: "19:30, 5 min ago" or "19:40, in 5 min". Prints nothing for 0. */
void print_time_fact(const char *label, int64_t ms);
/* Starts a new paragraph before the next fact. */
void begin_paragraph(void);

/* Each of these prints one suggestion; the first call also prints a heading. suggest_command()
 * prints this program's name and the NULL-terminated arguments, quoted for the shell. */
void print_advice(const char *text);
void suggest_command(const char *why, ...) __attribute__((sentinel));
/* Suggests a command of another program. Only "word" is quoted for the shell. */
void suggest_shell(const char *before, const char *word, const char *after);
/* Adds the control socket to all suggested commands, for when it is not the default socket. */
void suggest_with_socket(const char *path);

/* Returns the plural suffix "s", or "" if count is 1. */
const char *plural_s(long long count);
