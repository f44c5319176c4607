/* SPDX-License-Identifier: Apache-2.0 */
/* What the journal shows of one message, probe or report: the causes that earn excuses. What an MTA
 * gives as its reason is never enough; the cause must have been there. */
#pragma once

#include "world.h"

uint64_t sim_letter_id(const struct sim_letter *letter);

/* Was a transfer of it in 1984 P1? Of a report on it, too, with and_reports. */
bool sim_went_by_1984(const struct sim_world *world, uint64_t id, bool and_reports);
/* Did an MTA send it again, without a confirmation, by another route or in another mode? */
bool sim_has_second_copy(const struct sim_world *world, uint64_t id);
/* Did an MTA other than this node send it again, by any route, after a transfer in doubt? */
bool sim_was_repeated_elsewhere(const struct sim_world *world, uint64_t id, int node);
/* Could the letter be elsewhere too, when this note gave it up? */
bool sim_had_other_copy(const struct sim_world *world, const struct sim_note *given_up);
/* Can it have come to the node more than once, by what its senders did? */
bool sim_was_offered_twice(const struct sim_world *world, const struct sim_letter *letter,
                           int node);
/* Is it how an address fails that nobody has? */
bool sim_is_nobodys_code(const struct sim_world *world, int address,
                         const struct sim_note *given_up);
/* How often it has come to a node, or been made there. */
unsigned sim_arrivals(const struct sim_world *world, uint64_t id, int node);
/* Has the node durably received it, or dropped it as a duplicate? */
bool sim_has_reached(const struct sim_world *world, uint64_t id, int node);

/* Has the peer of a transfer confirmed the last transfer of that object? */
bool sim_is_confirmed(const struct sim_world *world, const struct sim_note *begun);
/* After each step: notes when the disk of the node fails. */
void sim_watch_disk(const struct sim_node *node);

/* Those below use an excuse if they are true, so they come after the strict test. */

/* Had the code of this note a cause, for a recipient who exists? The note may also be of a
 * duplicate, with the code that it would have failed with. */
bool sim_excuse_failure(struct sim_world *world, const struct sim_letter *letter,
                        const struct sim_note *given_up);
/* Could the MTA of this note not know that the recipient has got the letter? */
bool sim_excuse_doubt(struct sim_world *world, const struct sim_letter *letter,
                      const struct sim_note *given_up);
/* Was a report that was made at the moment of this note dropped, and with cause? */
bool sim_excuse_report(struct sim_world *world, const struct sim_letter *letter,
                       const struct sim_note *outcome);
/* Has the disk of this node failed a call since then? */
bool sim_excuse_disk(const struct sim_node *node, int64_t since);
/* Has it failed a call, or returned a damaged content, in that period? */
bool sim_excuse_disk_between(struct sim_world *world, int node, int64_t from, int64_t until);
