/* SPDX-License-Identifier: Apache-2.0 */
/* This module detects the mail loops that the envelope does not show. It only detects them; the
 * caller holds or fails the recipient.
 *
 * - A neighbour may submit our mail anew, with another identifier and trace and without our
 *   histories. Such a loop is called a circle, and shows only in the content (fingerprint.h).
 *   circles.c, the file to read first, counts how often a content comes back.
 * - A list of such a neighbour may send our reports to its members (report_loops.c).
 * - An MTA in our domain may drop the internal trace (hidden_loops.h). */
#pragma once

#include "mta/work/work.h"

/* ---- circles.c ------------------------------------------------------------------------------- */

/* A recipient for which a list, a redirection or a mail rule is about to pass the message on. */
struct mta_round {
    uint32_t recipient;
    bool is_for_rule_copy;
    bool is_limited_by_pace_only; /* any number of rounds may pass if they are slow enough */
};

/* Counts the round. Returns false if there have been too many. */
bool mta_circle_count(struct mta_work *work, struct mta_round round);
/* Records that a list, a redirection or a mail rule sends the content of this derived message to a
 * connector. */
void mta_circle_note_exit(struct mta_work *work, const struct mta_queue *queue);
/* Returns true if a list or a redirection previously sent this content over the connector from
 * which it has now arrived. */
bool mta_circle_has_left_by_source(struct mta_work *work);

/* ---- report_loops.c -------------------------------------------------------------------------- */

/* Counts the failure of a recipient. If its report would sustain a loop, logs this and returns
 * true; the caller must then make the message a dead letter instead of reporting. */
bool mta_loop_withholds_report(struct mta_work *work, uint32_t recipient);
