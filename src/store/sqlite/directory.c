/* SPDX-License-Identifier: Apache-2.0 */
/* Gives access to the watch on the store's directory (directory.h). */
#include "store/sqlite/directory.h"

#include "store/sqlite/sqlite.h"
#include "store/state.h"

#include <stdio.h>

struct path_watch *store_directory_watch(const struct store *store)
{
    return store->engine->ops == &engine_sqlite ? sqlite_of(store->engine)->directory : NULL;
}

int sqlite_check_directory(const struct engine_sqlite *e, char *text)
{
    const enum path_state state = path_watch_check(e->directory);

    if (state == PATH_IN_PLACE)
        return X4_OK;
    snprintf(text, ENGINE_TEXT, "%s %s", path_watch_path(e->directory), path_state_text(state));
    return X4_EREADONLY;
}
