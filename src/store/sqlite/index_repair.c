/* SPDX-License-Identifier: Apache-2.0 */
/* Lets queue items and mailbox entries be changed or deleted although damage has made their rows
 * contradict their indexes.
 *
 * A read reports such a row with a negative object id, for which there is no object (sql.c). But
 * SQLite refuses to change or delete the row, because it does not find the row's entry in the
 * index, so an operator's command or the expiry of old mail would fail for ever. After such a
 * failure the indexes are rebuilt, and the transaction is run again. Objects that have lost their
 * last reference through the damage are deleted here too. */
#include "store/sqlite/sqlite.h"

int index_repair_note_failure(struct engine_sqlite *e, const struct op *op, int error)
{
    if (error != X4_EIO || sqlite3_extended_errcode(e->writer.db) != SQLITE_CORRUPT_INDEX)
        return error;
    switch (op->kind) {
    case OP_PUT_ITEM:
    case OP_DELETE_ITEM:
    case OP_PUT_DELIVERY:
    case OP_ADD_DELIVERY:
    case OP_DELETE_DELIVERY:
    case OP_SET_READ:
    case OP_MOVE_DELIVERIES: e->indexes_wrong = true; return X4_EDAMAGED;
    default: return error;
    }
}

static int rebuild(struct engine_sqlite *e)
{
    return conn_exec(&e->writer, sql_rebuild_indexes);
}

int index_repair_rebuild(struct engine_sqlite *e)
{
    int rc;

    e->indexes_wrong = false; /* first, or beginning the transaction would call this again */
    rc = sqlite_run_alone(e, rebuild);
    e->may_have_orphans |= !rc;
    return rc;
}

/* Nobody knows which object a damaged row referred to. So objects without a reference stay until
 * the last damaged row has gone, and are deleted then. */
static int delete_orphans(struct engine_sqlite *e)
{
    int64_t id = 0;
    int rc = query_number(QUERY(&e->writer, SQL_ANY_REFERENCE_BELOW, AS_INT(id)), &id);

    if (rc || id)
        return rc;
    e->may_have_orphans = false;
    for (;;) {
        const int64_t last = id;

        rc = query_number(QUERY(&e->writer, SQL_NEXT_ORPHAN, AS_INT(id)), &id);
        if (!rc && id != last)
            rc = content_settle_delete(e, id);
        if (rc || id == last)
            return rc;
    }
}

int index_repair_settle_delete(struct engine_sqlite *e, int64_t object_id)
{
    const int rc = content_settle_delete(e, object_id);

    return !rc && (object_id < 0 || e->may_have_orphans) ? delete_orphans(e) : rc;
}
