/* SPDX-License-Identifier: Apache-2.0 */
#include "server.h"

#include "fixture.h"

#include <stdlib.h>

const char *server_address(void)
{
    return getenv("X400_TEST_DATABASE");
}

int64_t server_sql(const char *sql)
{
    static PGconn *session;
    PGresult *result;
    int64_t value;

    if (!session) {
        session = PQconnectdb(server_address());
        PQclear(PQexec(session, "SET client_min_messages = error; SET search_path = x400"));
    }
    result = PQexec(session, sql);
    if (PQresultStatus(result) == PGRES_FATAL_ERROR)
        fail_msg("%s: %s", sql, PQerrorMessage(session));
    value = PQntuples(result) ? strtoll(PQgetvalue(result, 0, 0), NULL, 10) : 0;
    PQclear(result);
    return value;
}

void server_new_store(struct store_params *params)
{
    server_sql("DROP SCHEMA IF EXISTS x400 CASCADE");
    params->engine = database_postgresql.engine;
    params->directory = server_address();
}
