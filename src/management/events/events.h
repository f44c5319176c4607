/* SPDX-License-Identifier: Apache-2.0 */
/* The event log in the store: recording it, searching it, passing new events to clients that follow
 * it, and acknowledging warnings and errors.
 *
 * Events are collected for a tenth of a second and then committed together without a flush, so a
 * crash may lose the last ones. An acknowledgement is stored as a small value (a note) about a
 * group of similar events (event_group.h). alerts.h keeps in memory which groups are not
 * acknowledged.
 *
 * Everything runs on the event loop, except for the reads. Read recording.c first, and see
 * docs/internals/events.md. */
#pragma once

#include "management/common/task.h"

struct event_recorder {
    struct task task;
    struct store_txn *txn; /* collects events until the timer commits it; NULL: there are none */
};

/* It is a task; task_free() drops the events that it has not yet committed. NULL: out of memory. */
struct event_recorder *event_recorder_new(struct control *c);
/* A sink of the log: puts the event into the store, where those who follow the log read it. */
void control_event(void *control, const struct event_record *record);
/* Commits the events that have been collected. */
void control_flush_events(struct control *c);

/* For struct admin_backend, which says what they do. ctx is the struct control. */
void control_next_events(void *ctx, int64_t after, const struct admin_event_reader *reader);
