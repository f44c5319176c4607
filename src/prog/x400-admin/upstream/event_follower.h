/* SPDX-License-Identifier: Apache-2.0 */
/* Passes the events of x400d on to the feed. */
#pragma once

/* A thread that runs until the console stops. */
void *follow_events(void *console);
