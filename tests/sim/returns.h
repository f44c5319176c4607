/* SPDX-License-Identifier: Apache-2.0 */
/* Letters that come back to where they have been, rightly or in a circle:
 *
 * - U51 of a node with the entry "team" is a list of U0 and U52, whose deputy is that list.
 * - U53 of a node with the entry "circle" has a robot's U53 as deputy. That submits what it gets to
 *   the first anew, with another identifier, originator and trace. Each round is a letter.
 * - A robot's U54 redirects to U0 of its node, with a history but without the mark in the trace.
 *
 *     0 team node=2
 *     0 circle node=1 robot=1
 */
#pragma once

#include "robot.h"

enum {
    SIM_TEAM_USER = 51,
    SIM_TEAM_ABSENT = 52,
    SIM_CIRCLE_USER = 53,
    SIM_REDIRECTING_USER = 54,
};

/* Appends the team and the circle of a node to its directory. */
void sim_returns_put(const struct sim_plan *plan, int node, struct buf *out);
/* The user who gets what is for a team or for one who redirects; any other recipient himself. */
int sim_returns_lead(const struct sim_plan *plan, int recipient);
/* Does the letter go round a circle, so that nobody gets it? */
bool sim_is_round(const struct sim_letter *letter);
/* A robot has taken such a letter. It sends nothing back for one that has been held and released,
 * because by then its operator has removed the cause. */
void sim_circle_turn(struct sim_robot *robot, const struct sim_letter *letter);
/* Checks that a circle has ended with one held copy, and that no other letter was taken for one. */
void sim_circle_judge(struct sim_world *world, const struct sim_letter *letter);
