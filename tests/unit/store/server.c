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
    /* Much quicker than making the tables again. */
    server_sql("DO $$DECLARE statement TEXT; BEGIN FOR statement IN SELECT CASE"
               " WHEN relname = 'meta' THEN 'UPDATE meta SET value = 0 WHERE name <> ''schema'';"
               " DELETE FROM meta WHERE name ~ ''^(original|branch|unconfirmed|recount)'''"
               " WHEN relkind = 'r' THEN 'DELETE FROM ' || relname"
               " ELSE format('SELECT setval(%L, 1, FALSE)', relname) END FROM pg_class"
               " WHERE relnamespace = to_regnamespace('x400') AND relkind IN ('r', 'S')"
               " ORDER BY relname = 'totals'" /* last, because triggers write to it */
               " LOOP EXECUTE statement; END LOOP; END$$");
    params->engine = database_postgresql.engine;
    params->directory = server_address();
}
