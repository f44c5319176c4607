/* SPDX-License-Identifier: Apache-2.0 */
#include "chance.h"

#include "rng.h"

#include <sys/types.h>

ssize_t __wrap_getrandom(void *to, size_t len, unsigned flags);

static uint64_t calls;

void sim_chance_begin(void)
{
    calls = 0;
}

ssize_t __wrap_getrandom(void *to, size_t len, unsigned flags)
{
    struct sim_rng rng = sim_rng_make(++calls, flags);

    for (size_t i = 0; i < len; i++)
        ((uint8_t *)to)[i] = (uint8_t)sim_rng_next(&rng);
    return (ssize_t)len;
}
