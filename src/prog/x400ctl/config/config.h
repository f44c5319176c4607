/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that show and change the configuration, with its revisions, and those that
 * concern the MTA as a whole: status and backup. Each is a row of commands.c, and returns its
 * exit status. All changes go through change(), which adds --dry-run, --force and the comment,
 * and shows the difference. */
#pragma once

#include "prog/x400ctl/request/request.h"

command_fn cmd_backup;
command_fn cmd_status, cmd_apply, cmd_export, cmd_show, cmd_delete;
command_fn cmd_list;
command_fn cmd_gateway_map, cmd_gateway_import;
command_fn cmd_revisions, cmd_revision_show, cmd_revision_compare, cmd_revision_revert;
command_fn cmd_set;

/* "METHOD /v1/objects/dn" of the object that the command names; false: *status says why. */
bool object_request(struct ctl *ctl, const char *method, struct buf *request, int *status);
/* A change of the configuration: the request with its flags, its answer shown. */
int change(struct ctl *ctl, struct buf *request, const struct upload *upload);
void show_changes(const json_t *json);
