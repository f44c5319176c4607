/* SPDX-License-Identifier: Apache-2.0 */
/* The "x400ctl aftn" commands that implement the control position of an AFTN gateway: channels
 * (channels.c), cases (cases.c), the journal (journal.c, tracked.c) and operator commands
 * (orders.c, bulk_orders.c). The gateway supplies the title of each case and its available actions.
 */
#pragma once

#include "prog/x400ctl/request/answer.h"

command_fn cmd_aftn_status, cmd_aftn_cases, cmd_aftn_case;
command_fn cmd_aftn_find, cmd_aftn_show, cmd_aftn_export;
command_fn cmd_aftn_act, cmd_aftn_again, cmd_aftn_order;

/* ---- shared by these files ------------------------------------------------------------------- */

enum { POSITION_ROWS = 100 }; /* default for --limit */

/* Begins a request for one record. list is "cases" or "journal". gateway may be NULL. */
struct request position_get(struct ctl *ctl, const char *list, const char *id, const char *gateway);
/* Fetches a list as {items, tracking}, from the gateway named by --gateway or from all gateways.
 * With several gateways, each item gets a "gateway" member and the lists are merged: open distress
 * cases, then other alarms, then the rest, each newest first. ctl owns the result. */
json_t *position_gather(struct ctl *ctl, const char *path, const char *filter, int *status);
/* Adds the matching messages that only the MTA has recorded to the "tracked" member of a
 * position_gather() result, and warns if the search was incomplete. Returns an exit status. */
int position_add_tracked(struct ctl *ctl, json_t *found);
/* Send an AftnOrder for each journal entry or open case that matches --filter. */
int position_resend_matching(struct ctl *ctl, json_t *order);
int position_act_on_matching(struct ctl *ctl, json_t *order);
/* Prints the AFTN and X.400 identifiers of an AftnEntry, and its raw message. */
void position_print_entry(const json_t *entry);
/* Like suggest_command() for "aftn COMMAND ID [ACTION]". gateway and action may be NULL. */
void position_suggest(const char *why, const char *command, const char *id, const char *action,
                      const char *gateway);
