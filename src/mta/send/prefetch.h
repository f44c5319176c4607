/* SPDX-License-Identifier: Apache-2.0 */
/* Has the next items of a queue at hand before its connector takes them. */
#pragma once

#include "mta/queue/queue.h"

/* The queue's part of housekeeping. */
void mta_prefetch_review(struct mta_queue *queue);
