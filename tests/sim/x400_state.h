/* SPDX-License-Identifier: Apache-2.0 */
/* For tests that look into the X.400 kind, which the product reaches only through its table. */
#pragma once

#include "connector/kinds.h"
#include "connector/x400/x400.h"

static inline struct x400 *x400_state_of(const struct connectors *all)
{
    const struct connector_running_kind *k = all->kinds;

    while (k->kind != &x400_kind)
        k++;
    return k->state;
}
