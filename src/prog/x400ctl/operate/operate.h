/* SPDX-License-Identifier: Apache-2.0 */
/* The commands with which an operator monitors and controls the flow of mail: queue, connectors,
 * associations, nodes, tracking, events, "status", the live view "top", and the tests "route" and
 * "ping". Each is a row of commands.c, and returns its exit status. */
#pragma once

#include "prog/x400ctl/request/answer.h"

command_fn cmd_connector_list, cmd_connector_show, cmd_connector_action, cmd_associations,
    cmd_route, cmd_rules, cmd_ping;
command_fn cmd_gateway_list, cmd_gateway_show;
command_fn cmd_events, cmd_events_ack, cmd_events_explain;
command_fn cmd_health, cmd_acknowledge, cmd_dismiss, cmd_notify_test;
command_fn cmd_node_list, cmd_node_ready, cmd_node_claim, cmd_node_missing, cmd_node_forget,
    cmd_node_drain;
command_fn cmd_queue_list, cmd_queue_show, cmd_queue_action;
command_fn cmd_certificates, cmd_status, cmd_top;
command_fn cmd_track, cmd_traffic, cmd_shift_report, cmd_snmp;
command_fn cmd_trace_start, cmd_trace_list, cmd_trace_stop, cmd_trace_save, cmd_trace_delete;

/* Starts a protocol trace for a connection test, and returns its name, which the test must use as
 * its tag. Errors are handled as in resolve(). */
const char *ping_trace_begin(struct ctl *ctl, int *status);
/* Stops the trace of a connection test, and moves it from the server to a local file. Returns the
 * exit status. */
int ping_trace_end(struct ctl *ctl, const char *name, const char *path);

/* Checks that the text is a valid queue item number. If not, prints an error and returns false. */
bool check_item_number(const char *text);
/* Prints the facts of an OpenRefusal (api/spec/types/connectors.d.ts), except for its summary. */
void tell_refusal(const json_t *refusal);

/* Starts the command as a job, and waits for it to finish. "done" describes the result in the
 * output, such as "held". */
int run_as_job(struct ctl *ctl, const char *done);
/* Prints how many items a command has skipped for each reason. */
void show_skipped_items(const json_t *answer);
void show_refused_items(json_t *counts_by_reason);
/* Returns true if the command deletes or bounces items in bulk at a terminal. It must then run as
 * a job, which affects only the items that were counted for the question. */
bool queue_action_needs_confirmation(const struct args *args);

/* Returns an alert's severity on a terminal, or its level for scripts. */
const char *alert_label(const json_t *alert);

/* queue_table.c: prints a response of GET /v1/queue. */
void show_queue(const json_t *page);
