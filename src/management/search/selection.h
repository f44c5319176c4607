/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a filter may select the items of an action that changes, sends or exports mail.
 * In a search, from:ann also finds Joanna's mail. An action must not touch that mail, so its filter
 * is refused if the selection depends on a term for a person that matches
 *
 *   - inside a word, as "ann" does in "Joanna" or "Ann-Marie"; a * allows that, or
 *   - a part of a name, if several local recipients have that part, as "ann" in "Ann Smith" and
 *     "Ann Jones".
 *
 * The caller must let the search run to its end before it acts on any row. */
#pragma once

#include "management/search/search.h"

/* Makes a new search the selection of an action. It then omits the rows that are in doubt. */
void selection_begin(struct search *s);
/* Calls selection_begin() if the request has the parameter "for-action". search_answer() then
 * checks all rows before it sends the first page. */
void selection_begin_if_asked(struct search *s, const struct admin_query *query);
/* If the search has found a row in doubt, sends the error reply and returns true. */
bool selection_refuse(const struct search *s, struct admin_reply *reply);
/* For a search whose matches will be deleted. until:-6m means six minutes, so if six months were
 * meant, nearly all mail would match. Sends the error reply and returns true for such a time. */
bool selection_refuse_months(struct search *s, struct admin_reply *reply);
/* Like selection_refuse(), for a filter whose people are AFTN addresses. These all have eight
 * letters, so the decision needs no rows. */
bool selection_refuse_aftn(const struct filter *filter, struct admin_reply *reply);

/* ---- for the code that tests rows ------------------------------------------------------------ */

typedef enum search_match selection_evaluate_fn(struct search *s, void *row);
/* Evaluates a row, and records it if the result depends on a match inside a name. */
enum search_match selection_evaluate(struct search *s, void *row, selection_evaluate_fn *evaluate);

typedef bool selection_match_fn(struct search *s, const struct filter_term *term,
                                const char *party);
/* Tests a term for a person against an address or a name. All such tests must pass through here. */
bool selection_party_matches(struct search *s, const struct filter_term *term, const char *party,
                             selection_match_fn *matches);
