/* SPDX-License-Identifier: Apache-2.0 */
/* Tells x400d that the gateway runs, and what it has observed (core/observations.h). Only server.c
 * uses it. */
#pragma once

#include "gateway/core/core.h"

struct observer;

/* Starts its threads. *out is NULL if the gateway has no x400d to tell. */
int observer_start(const struct gateway *g, struct observer **out, struct why *why);
/* Call it when g->stop has become readable and the last event has been logged. It tells x400d that
 * the gateway stops, and frees the observer. */
void observer_stop(struct observer **observer);
