/* SPDX-License-Identifier: Apache-2.0 */
/* Rules out stored JSON records without parsing them, which is most of the cost of a search.
 *
 * A clue is a set of words that a record must contain in order to match a term in one particular
 * way. The term to:"Ann Smith" has the clue {ann, smith}, and a further clue for each address of
 * the mailbox of that name. A record without any of a term's clues cannot match. The other records
 * are tested as usual, so clues never change a result.
 *
 * A word is a run of ASCII letters and digits, because JSON and the text forms of an O/R address
 * leave these as they are. A clue without words is in every record. */
#pragma once

#include "management/search/search.h"

struct clue;

/* Puts a new clue with the words of the text at the head of the list. The text is not copied.
 * Error: X4_ENOMEM. */
int clues_put(struct arena *arena, struct clue **list, struct slice text);
/* Like clues_put(), with the words that all spellings of an O/R address have. This function is in
 * address.c. */
int clues_put_address(struct arena *arena, struct clue **list, struct slice address);
/* Like clues_put(), with the search's arena. An error ends the search. */
void clues_add(struct search *s, struct clue **list, struct slice text);
/* Adds the words of the text to the clue at the head of the list. */
void clues_extend(struct arena *arena, struct clue *list, struct slice text);

/* Returns the clues for filter_text() and search_name_matches(). */
struct clue *clues_of_text(struct search *s, const struct filter_term *term);
/* Returns the clues for search_address_matches(), which also cover the two functions above. This
 * function is in address.c. */
struct clue *clues_of_address(struct search *s, const struct filter_term *term);

/* Returns true if the text has one of the clues as it is spelled. */
bool clues_are_in(struct clue *list, struct slice text);
/* Returns false if the text certainly has none of the clues. */
bool clues_may_be_in(struct clue *list, struct slice text);
