/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that show and change the configuration, with its revisions, and those that concern
 * the MTA as a whole: status and backup. Others show distribution lists, and try or import the
 * address mappings of a gateway. Each is a row of commands.c, and returns its exit status. All
 * changes go through request_change(). */
#pragma once

#include "prog/x400ctl/request/request.h"

command_fn cmd_backup;
command_fn cmd_apply, cmd_export, cmd_show, cmd_delete;
command_fn cmd_list;
command_fn cmd_gateway_map, cmd_gateway_import;
command_fn cmd_revisions, cmd_revision_show, cmd_revision_compare, cmd_revision_revert;
command_fn cmd_set, cmd_connector_dry_run;
command_fn cmd_import, cmd_sync;
command_fn cmd_init, cmd_add, cmd_add_rule, cmd_add_connector, cmd_add_gateway, cmd_rename,
    cmd_partner;
command_fn cmd_people, cmd_leave, cmd_erase;
command_fn cmd_user_listen, cmd_user_password, cmd_user_list;

/* The values of a mailbox's "access" attribute, and their descriptions, such as "P3 and P7". */
#define ACCESS_WORDS "none|submit|p3|p7|both"
const char *access_in_words(const char *access);

/* Prints the API's Person type in human-readable form. */
void show_person(const json_t *person);
/* Called after access=none, which an operator may expect to lock out applications too. */
void warn_of_working_tokens(struct ctl *ctl, const char *mailbox);
/* The same for each mailbox that loses its access by the changes in a response. */
void warn_of_tokens_after_changes(struct ctl *ctl, const json_t *answer);
command_fn cmd_member;

/* Reads a password from the first line of a file, or prompts for it if file is NULL. Returns a new
 * string, or NULL after printing an error. */
json_t *read_password_from(const char *file, const char *question);
/* Begins a GET request for the object named by the command's first argument. */
struct request object_request(struct ctl *ctl);
/* Parses the ATTRIBUTE=VALUE arguments, starting at index "first", into an object that ctl owns. On
 * failure, prints an error, sets *status and returns NULL. */
json_t *read_assignments(struct ctl *ctl, size_t first, int *status);
/* Sends a request that changes the configuration, and prints the answer with show(), which should
 * call show_consequences(). It passes on --dry-run and --comment, and at a terminal it asks before
 * a change that has an impact, unless --yes is given. The request may be sent more than once, so
 * its body must be in memory. Returns whether it has succeeded; the caller ends the request. */
bool request_change(struct request *r, show_fn *show);
/* Calls request_change() with show_changes(), ends the request, and returns the exit status. */
int send_change(struct request *r);
/* Applies the text of a configuration file with send_change(). file is the name by which error
 * messages refer to it. */
int apply_document(struct ctl *ctl, const char *file, struct slice text);
/* Writes the recipients to the standard output as CSV, and returns the exit status. */
int export_sheet(struct ctl *ctl, bool for_exchange);
/* For the response to an import, prints the summary and the skipped entries. */
show_fn show_sheet_report;

/* ---- the answer to a change (difference.c) --------------------------------------------------- */

/* Return the object's name, and the new value of an attribute, from an ObjectChange. */
const char *changed_name(const json_t *change);
json_t *new_value(const json_t *change, const char *attribute);
/* Prints "Added the list Sales", or after a dry run "This would add the list Sales".
 * request_change() marks the answer to a dry run with the member "dry-run". */
void print_change_verdict(const json_t *json, const char *done, const char *verb,
                          const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Reports that no change was needed. why may be empty. */
void print_no_change(const char *why);
/* Suggests the command that rolls back the change, if a change was made. */
show_fn suggest_revert;
/* Prints the response to a change: the diff, followed by its consequences. */
show_fn show_changes;
/* Prints up to "most" changed objects of a response or a revision. */
void show_difference(const json_t *json, size_t most);
/* Prints up to "most" items that are in "list" but not in "other". Returns the total number of such
 * items. */
size_t show_missing(const json_t *list, const json_t *other, const char *indent, char sign,
                    size_t most);
/* Prints the values that a change of an attribute adds to a list, and those that it removes. */
void show_list_difference(const json_t *change, const char *indent);
/* Prints the warnings of a change, anything that could not be reverted, and the effect on queued
 * messages. */
show_fn show_consequences;
/* Like request_change(), with a CSV file as the body. */
bool send_sheet(struct request *r, struct slice sheet);

/* ---- retention.c ----------------------------------------------------------------------------- */

/* Shows how much a change would delete by reducing retention periods. */
void show_retention_losses(struct request *change);
