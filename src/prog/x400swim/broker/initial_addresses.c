/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a gateway's initial addresses, which are keys without values (initial_addresses.h). */
#include "prog/x400swim/broker/initial_addresses.h"

#include "base/units.h"
#include "conf/directory/index/swim.h"

static const struct state_table table = {"initial-addresses", STATE_FOREVER};
/* This key shows that there is a record, even if the gateway had no addresses. */
static const char marker[] = "";

static int find(struct state *state, const char *key)
{
    struct arena arena;
    struct slice value;
    int error;

    arena_init(&arena, MIB);
    error = state_get(state, &table, slice_str(key), &arena, &value);
    arena_free(&arena);
    return error;
}

void initial_addresses_retire(struct state *state, const struct conf_object *gateway)
{
    if (conf_enum(gateway, "default-kind") == CONF_SWIM_QUEUE && find(state, marker) == X4_OK)
        state_delete(state, &table, slice_str(marker));
}

int initial_addresses_compare(struct state *state, const char *address, bool *is_added)
{
    int error = find(state, marker);

    *is_added = false;
    if (!error) {
        error = find(state, address);
        *is_added = error == X4_ENOTFOUND;
    }
    return error == X4_ENOTFOUND ? X4_OK : error;
}
