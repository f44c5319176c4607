/* SPDX-License-Identifier: Apache-2.0 */
/* The event log in the store: recording it, searching it, and acknowledging warnings and errors.
 *
 * Events are collected for a tenth of a second and then committed together without a flush, so a
 * crash may lose the last ones. An acknowledgement is a note in the store about a group of similar
 * events (event_group.h). alerts.h keeps in memory which groups are not acknowledged.
 *
 * Everything runs on the event loop, except for the reads. Read recording.c first, and see
 * docs/internals/events.md. */
#pragma once

#include "management/common/common.h"

struct event_recorder {
    struct io *io;
    struct io_timer *timer;
    struct store_txn *txn; /* collects events until the timer commits it; NULL: there are none */
};

struct event_recorder *event_recorder_new(struct control *c); /* NULL: out of memory */
/* Events that have not been flushed are dropped. */
void event_recorder_free(struct event_recorder **recorder);
/* A sink of the log: puts the event into the store, where those who follow the log read it. */
void control_event(void *control, const struct event_record *record);
/* Commits the events that have been collected. */
void control_flush_events(void *control);
