/* SPDX-License-Identifier: Apache-2.0 */
/* The commands of "x400ctl aftn" that are the control position of an AFTN gateway: the channels
 * (channels.c), the cases (cases.c), the journal (journal.c, tracked.c) and orders (orders.c). What
 * a case is called and what can be done about it, the gateway says. */
#pragma once

#include "prog/x400ctl/request/answer.h"

command_fn cmd_aftn_status, cmd_aftn_cases, cmd_aftn_case;
command_fn cmd_aftn_find, cmd_aftn_show, cmd_aftn_export;
command_fn cmd_aftn_act, cmd_aftn_order;

/* ---- shared by these files ------------------------------------------------------------------- */

enum { POSITION_ROWS = 100 }; /* without --limit */

/* Begins the request for one of the "cases" or of the "journal". gateway may be NULL. */
struct request position_get(struct ctl *ctl, const char *list, const char *id, const char *gateway);
/* Gets a list from the gateway of --gateway, or from each, as {items, tracking}. If there are
 * several, each item has the member "gateway", and they form one list: open cases about distress,
 * other alarms, and the rest, each with the newest first. The result is kept. */
json_t *position_gather(struct ctl *ctl, const char *path, const char *filter, int *status);
/* Appends to the member "tracked" of such a list of entries what only the MTA knows, and says what
 * was not searched. Returns an exit status. */
int position_add_tracked(struct ctl *ctl, json_t *found);
/* Prints the identifiers of an AftnEntry in both worlds, and its octets. */
void position_tell_entry(const json_t *entry);
/* Like suggest_command() for "aftn COMMAND ID [ACTION]". gateway and action may be NULL. */
void position_suggest(const char *why, const char *command, const char *id, const char *action,
                      const char *gateway);
