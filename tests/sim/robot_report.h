/* SPDX-License-Identifier: Apache-2.0 */
/* The reports that robots send. A robot reports only on its users U9 to U19, which are mailboxes,
 * aliases, forwarding addresses, lists and gateways (see the table in robot_report.c). Each result
 * is a report of its own, and the reports on one message are sent in random order. A robot that
 * speaks 1984 P1 loses the histories of lists and redirections.
 *
 *     0 reporter robot=1 renumbers=1 respells=1
 *     900 send node=1 report=2 to=100,5115,5118
 *
 * With renumbers=1, the robot counts from 1 the recipients for which it is responsible, and reports
 * with these numbers. With respells=1, it writes their country in lower case. */
#pragma once

#include "mts/envelope.h"
#include "robot.h"

enum { SIM_FIRST_REPORTED_USER = 9, SIM_LAST_REPORTED_USER = 19 };

/* The supplementary information in every result that a robot reports. */
#define SIM_FROM_ROBOT "reported by a robot"

/* Queues the reports that are due for a message which the robot has accepted. */
void sim_robot_report(struct sim_robot *robot, const struct sim_letter *letter,
                      const struct mts_apdu *message, struct arena *arena);

/* Queues the non-delivery report on an MTA's test of the robot's encoding. */
void sim_robot_answer_test(struct sim_robot *robot, const struct mts_apdu *test,
                           struct arena *arena);

/* Returns true if a robot's reports can name this address. */
bool sim_robot_reports_on(int address);
bool sim_robot_has_list(int address);
/* Returns true if mail for this address fails after the robot has accepted it. */
bool sim_robot_bounces(int address);
