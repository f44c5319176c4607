/* SPDX-License-Identifier: Apache-2.0 */
/* What is special about the engine for PostgreSQL. Runs under ./with-postgresql. */
#include "fixture.h"
#include "server.h"
#include "shared_cases.h"

static void create(struct store_params *params)
{
    server_new_store(params);
    params->threaded = true;
}

static void destroy(void)
{
}

int main(void)
{
    return run_shared_cases(&(struct shared_engine){"postgresql", create, destroy});
}
