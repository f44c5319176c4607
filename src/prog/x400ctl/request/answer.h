/* SPDX-License-Identifier: Apache-2.0 */
/* Shows an answer of the daemon in the form that its reader needs.
 *
 *   a terminal, or --brief   the verdict, the important facts, and what to do
 *   the same with --all      that, and then the listing
 *   a pipe or file           the listing, on which scripts rely, with the verdict in one line
 *   --json                   the answer as it came */
#pragma once

#include "cli/output/answer.h"
#include "prog/x400ctl/request/request.h"

struct answer_form {
    void (*judge)(const json_t *answer, struct verdict *v);
    show_fn *tell; /* the facts, and what to do */
    show_fn *list;
    show_fn *list_first; /* lines of the listing that must stay before the verdict; may be NULL */
    /* In a listing of names and values the verdict is one more, with its value in this column. In a
     * table a script would take it for a row, so with 0 here it goes to standard error. With
     * NO_VERDICT the listing says it already. */
    int value_column;
};
enum { NO_VERDICT = -1 };

void print_answer(const struct ctl *ctl, const json_t *answer, const struct answer_form *form);
/* Sends the request and prints its answer. Returns false if it has failed. */
bool request_answer(struct request *r, const struct answer_form *form);
