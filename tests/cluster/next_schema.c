/* SPDX-License-Identifier: Apache-2.0 */
/* The schema of a later release: the linker gives it to the engine instead of today's. Its step
 * touches the tables that mail passes through, against the order in which writers lock them. */
#pragma redefine_extname pg_schema __real_pg_schema
#include "store/postgresql/sql/schema.h"

#include <assert.h>

#define WIDEN(table) "ALTER TABLE " table " ADD novelty BIGINT NOT NULL DEFAULT 0"

enum { STEPS_MAX = 64 };

static const char *const step[] = {
    "CREATE TABLE novelties (id BIGINT PRIMARY KEY)",
    WIDEN("nodes"),
    WIDEN("queues"),
    WIDEN("calls"),
    WIDEN("events"),
    WIDEN("events_new"),
    "SELECT pg_sleep(0.05)", /* the work of a real step, during which writers come */
    WIDEN("digests"),
    WIDEN("track"),
    WIDEN("deliveries"),
    WIDEN("items"),
    WIDEN("objects"),
    WIDEN("chunks"),
    WIDEN("loose"),
    "CREATE INDEX items_by_novelty ON items (novelty)",
    NULL,
};

struct pg_schema next_schema __asm__("__wrap_pg_schema");

__attribute__((constructor)) static void add_step(void)
{
    static const char *const *steps[STEPS_MAX];

    assert(pg_schema.version < STEPS_MAX);
    for (int i = 0; i < pg_schema.version; i++)
        steps[i] = pg_schema.steps[i];
    steps[pg_schema.version] = step;
    next_schema = (struct pg_schema){pg_schema.version + 1, steps};
}
