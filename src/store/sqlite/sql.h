/* SPDX-License-Identifier: Apache-2.0 */
/* SQLite's schema and statements: parameters are $1, $2 ... in the order of their first use, text
 * is compared by octets, and rows are found only by declared keys. Lists of columns in
 * braces are explained in store/sql_template.h. */
#pragma once

enum { SQL_SCHEMA_VERSION = 5, SQL_OLDEST_VERSION = 2, SQL_PARTIALS_VERSION = 5 };

/* Lists of statements, ending with NULL: sql_schema creates a new store, each step upgrades a store
 * by one version. */
extern const char *const sql_schema[];
extern const char *const *const sql_steps[SQL_SCHEMA_VERSION];

enum sql_id {
    SQL_BEGIN,
    SQL_COMMIT,
    /* meta */
    SQL_GET_META,
    SQL_SET_META,
    SQL_RAISE_EPOCH,
    SQL_MAX_ID,
    SQL_LAST_EVENT,
    SQL_LAST_TRACK,
    /* objects and contents */
    SQL_INSERT_OBJECT,
    SQL_UPDATE_OBJECT,
    SQL_UPDATE_ITEMS_OF_OBJECT,
    SQL_PUT_PLACES,
    SQL_HAS_PLACES,
    SQL_SHARE_INSIDE,
    SQL_SHARE_PLACES,
    SQL_TAKE_PLACES,
    SQL_ANY_OWNER,
    SQL_SCAN_PLACES,
    SQL_SCAN_PLACES_BY_CONTENT,
    SQL_OBJECT_SIZE,
    SQL_UNUSED_OBJECT,
    SQL_DELETE_OBJECT,
    SQL_SCAN_OBJECTS,
    /* checksums */
    SQL_PUT_SUMS,
    SQL_PUT_ENVELOPE_SUM,
    SQL_GET_SUMS,
    SQL_SHARE_SUMS,
    SQL_DELETE_SUMS,
    /* partials */
    SQL_PUT_PARTIAL,
    SQL_DELETE_PARTIAL,
    SQL_GET_PARTIAL,
    SQL_SCAN_PARTIALS,
    SQL_PUT_FRAME,
    SQL_CUT_FRAME,
    SQL_GET_FRAME,
    /* items and deliveries */
    SQL_INSERT_ITEM,
    SQL_PUT_ITEM,
    SQL_DELETE_ITEM,
    SQL_PUT_DELIVERY,
    SQL_DELETE_DELIVERY,
    SQL_SET_READ,
    SQL_MOVE_DELIVERIES,
    SQL_SCAN_MAILBOXES,
    SQL_ANY_REFERENCE_BELOW,
    SQL_NEXT_ORPHAN,
    /* the rest */
    SQL_PUT_DIGEST,
    SQL_CLAIM_DIGEST,
    SQL_PUT_TRACK,
    SQL_PUT_EVENT,
    SQL_PUT_ENTRY,
    SQL_DELETE_ENTRY,
    SQL_PUT_NOTE,
    SQL_DELETE_NOTE,
    SQL_EXPIRE_NOTES,
    SQL_EXPIRE_TRACK,
    SQL_EXPIRE_EVENTS,
    SQL_EXPIRE_DIGESTS,
    /* reading */
    SQL_GET_OBJECT,
    SQL_GET_CONTENT,
    SQL_GET_ITEM,
    SQL_SCAN_ITEMS,
    SQL_HAS_DIGEST,
    SQL_SCAN_DELIVERIES,
    SQL_SCAN_DELIVERIES_BEFORE,
    SQL_TALLY_DELIVERIES,
    SQL_COUNT_DELIVERIES,
    SQL_GET_DELIVERY,
    SQL_SCAN_TRACK,
    SQL_SCAN_TRACK_BEFORE,
    SQL_SCAN_EVENTS_AFTER,
    SQL_SCAN_EVENTS_LAST,
    SQL_SCAN_GRAVE_AFTER,
    SQL_SCAN_GRAVE_LAST,
    SQL_SCAN_EVENTS_BEFORE,
    SQL_SCAN_GRAVE_BEFORE,
    SQL_SCAN_ENTRIES,
    SQL_SCAN_NOTES,
    SQL_SCAN_NOTES_BACKWARD,
    SQL_SCAN_ALL_NOTES,
    SQL_SCAN_DIGESTS,
    /* SQLite's own */
    SQL_ANY_ROW,
    SQL_PAGE_SIZE,
    SQL_PAGE_COUNT,
    SQL_FREE_PAGES,
    SQL_COUNT
};
extern const char *const sql_text[SQL_COUNT];
/* Several statements, for items and deliveries. */
extern const char sql_rebuild_indexes[];

/* Integrity checks: each statement returns the id of one invalid row, or no row. */
struct sql_check {
    const char *what;
    const char *statement;
};
enum { SQL_CHECKS = 10 };
extern const struct sql_check sql_checks[SQL_CHECKS];
