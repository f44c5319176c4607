/* SPDX-License-Identifier: Apache-2.0 */
/* Implements x400d --users-of, with which x400-backup makes sure that no program uses the state
 * directory of a companion service before it replaces that state. */
#pragma once

/* Prints a line such as "process 812" for each user. The directory need not exist. */
int state_users_print(const char *directory);
