/* SPDX-License-Identifier: Apache-2.0 */
/* Two lists that contain each other. U55 of a node with the entry "list-circle" is a list whose
 * member is U55 of a robot. The robot submits each copy to the node's list as a new message from
 * U55, and encodes the content differently in every round. A long content, which the MTA
 * compares by its checksum, is re-encoded only in the first round.
 *
 *     0 list-circle node=1 robot=1
 *     1000 send node=2 size=500 to=155            a user of an MTA starts the circle
 *     2000 send node=51 from=55 size=500 to=155   the robot's U0 has written to the robot's list
 *
 * With repeats=N, a letter from the robot's U0 is a bulletin instead: it never comes back, but its
 * author sends the same content N more times.
 *
 * The content of such a letter is an IPM of the planned size, whose heading names the author. */
#pragma once

#include "robot.h"

enum {
    SIM_LIST_CIRCLE_USER = 55,
    SIM_LIST_CIRCLE_SIZE_MIN = 300, /* a shorter letter has no room for an IPM */
    SIM_LIST_CIRCLE_GROWTH = 2,     /* octets by which each round's encoding is longer */
};

/* Appends the list to the directory of a node. */
void sim_list_circle_put(const struct sim_plan *plan, int node, int robot, struct buf *out);
bool sim_is_in_list_circle(const struct sim_letter *letter);
bool sim_list_circle_is_long(const struct sim_world *world, const struct sim_letter *letter);
/* Copies a part of the content of such a letter. */
void sim_list_circle_fill(const struct sim_world *world, const struct sim_letter *letter,
                          uint64_t offset, uint8_t *to, size_t len);
