/* SPDX-License-Identifier: Apache-2.0 */
/* What the relay must know of x400d's routes. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct proxy_route {
    const char *method, *path;
    uint64_t body_max;
    unsigned rights;
    bool endless; /* its answer */
};

/* NULL: none; *other_method then tells whether there is the path. */
const struct proxy_route *proxy_route_find(const char *method, const char *path,
                                           bool *other_method);
