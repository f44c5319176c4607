/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that show and change the configuration, with its revisions, and those that concern
 * the MTA as a whole: status and backup. Others show distribution lists, and try or import the
 * address mappings of a gateway. Each is a row of commands.c, and returns its exit status. All
 * changes go through send_change(), which adds --dry-run, --force and the comment, and shows the
 * difference. */
#pragma once

#include "prog/x400ctl/request/request.h"

command_fn cmd_backup;
command_fn cmd_status, cmd_apply, cmd_export, cmd_show, cmd_delete;
command_fn cmd_list;
command_fn cmd_gateway_map, cmd_gateway_import;
command_fn cmd_revisions, cmd_revision_show, cmd_revision_compare, cmd_revision_revert;
command_fn cmd_set;

/* Begins a request about the object that the command's first word names. */
struct request object_request(struct ctl *ctl, const char *method);
/* Sends a request that changes the configuration, shows the difference, and ends the request. */
int send_change(struct request *r);
/* Applies the text of a site file with send_change(). file is the name by which error messages
 * refer to it. */
int apply_document(struct ctl *ctl, const char *file, struct slice text);
/* Prints the answer to a change: the difference, warnings, and the effect on queued messages. */
show_fn show_changes;
