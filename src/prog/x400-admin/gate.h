/* SPDX-License-Identifier: Apache-2.0 */
/* Lets only so many threads do a thing at once, and nobody take all places. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct gate_limits {
    size_t places;
    size_t share; /* of one owner */
    int wait_ms;
};

struct gate *gate_new(const struct gate_limits *limits);
void gate_free(struct gate **gate);
/* False: no place became free in time. owner is borrowed until gate_leave() gets that pointer. */
bool gate_enter(struct gate *gate, const char *owner);
void gate_leave(struct gate *gate, const char *owner);
