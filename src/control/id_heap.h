/* SPDX-License-Identifier: Apache-2.0 */
/* A binary heap of ids in a buf: it sorts them without ever taking long. */
#pragma once

#include "base/buf.h"

void id_heap_push(struct buf *heap, int64_t id); /* errors are those of the buf */
/* Takes the lowest out of a heap that is not empty. */
int64_t id_heap_pop(struct buf *heap);
