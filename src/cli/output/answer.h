/* SPDX-License-Identifier: Apache-2.0 */
/* The parts of an answer in sentences: first the verdict, then the few important facts, then what
 * to do, as commands that can be pasted. request/answer.h decides who gets such an answer. */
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
/* The same for a member of an object, whatever its type; nothing if it is missing. */
void print_member_fact(const char *label, const json_t *object, const char *name);
/* The same for an instant: "19:30, 5 min ago" or "19:40, in 5 min"; nothing if it is 0. */
void print_time_fact(const char *label, int64_t ms);
/* Lets the next fact begin a new paragraph. */
void begin_paragraph(void);

/* These print one thing to do, and the heading before the first. A suggested command is this
 * program with these words, which end with NULL and are quoted for the shell. */
void print_advice(const char *text);
void suggest_command(const char *why, ...) __attribute__((sentinel));
/* Suggests a command of another program. word is quoted, and what is around it stays as it is. */
void suggest_shell(const char *before, const char *word, const char *after);
/* Makes suggested commands name the control socket, for it is not the one they would find. */
void suggest_with_socket(const char *path);

/* "s" unless there is one. */
const char *plural_s(long long count);
