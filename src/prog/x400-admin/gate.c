/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400-admin/gate.h"

#include "clock/clock.h"

#include <stdlib.h>
#include <string.h>

struct gate {
    pthread_mutex_t lock;
    pthread_cond_t freed;
    struct gate_limits limits;
    size_t taken;
    const char *owners[];
};

struct gate *gate_new(const struct gate_limits *limits)
{
    struct gate *gate = malloc(sizeof(*gate) + limits->places * sizeof(gate->owners[0]));

    if (gate)
        *gate = (struct gate){PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, *limits};
    return gate;
}

void gate_free(struct gate **gate)
{
    free(*gate);
    *gate = NULL;
}

static bool has_place(const struct gate *gate, const char *owner)
{
    size_t own = 0;

    for (size_t i = 0; i < gate->taken; i++)
        own += strcmp(gate->owners[i], owner) == 0;
    return gate->taken < gate->limits.places && own < gate->limits.share;
}

bool gate_enter(struct gate *gate, const char *owner)
{
    const int64_t until = clock_ms() + gate->limits.wait_ms;
    bool entered;

    pthread_mutex_lock(&gate->lock);
    do
        entered = has_place(gate, owner);
    while (!entered && clock_wait(&gate->freed, &gate->lock, until));
    if (entered)
        gate->owners[gate->taken++] = owner;
    pthread_mutex_unlock(&gate->lock);
    return entered;
}

void gate_leave(struct gate *gate, const char *owner)
{
    size_t i = 0;

    pthread_mutex_lock(&gate->lock);
    while (gate->owners[i] != owner)
        i++;
    gate->owners[i] = gate->owners[--gate->taken];
    pthread_cond_broadcast(&gate->freed);
    pthread_mutex_unlock(&gate->lock);
}
