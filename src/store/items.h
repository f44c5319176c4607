/* SPDX-License-Identifier: Apache-2.0 */
/* Many queued items with their objects, read in one request. */
#pragma once

#include "store/store.h"

/* Each includes those before it. */
enum store_item_part {
    STORE_PART_ITEM,
    STORE_PART_OBJECT,  /* with its envelope */
    STORE_PART_CONTENT, /* if it has at most LIMIT_CHUNK octets, and can be read */
};

struct store_item_wish {
    int64_t id;
    enum store_item_part part;
};

/* The errors are those of store_get_item() and store_get_object(). Without the item, or the wish
 * for its object, that of the object is X4_ENOTFOUND. */
struct store_item_rows {
    int item_error, object_error;
    struct store_item item;
    struct store_object object; /* also after X4_EDAMAGED */
};

struct store_item_query {
    const struct store_item_wish *wishes;
    size_t count;
    size_t octets; /* of envelopes, contents and recipients: the item that reaches it is the last */
    void (*each)(void *ctx, const struct store_item_rows *rows);
    void *ctx;
};

/* A reading function. Calls each() for the first wishes in their order, at least for one. An error
 * concerns the store as a whole. */
int store_read_items(struct store *store, const struct store_item_query *query);

/* ---- what a caller knows without reading ----------------------------------------------------- */

/* Shows the rows that a transaction puts, in their order. They are valid as long as it is. */
struct store_put_visitor {
    void (*object)(void *ctx, const struct store_object *object);
    void (*chunk)(void *ctx, int64_t object_id, uint32_t seq, struct slice data);
    void (*item)(void *ctx, const struct store_item *item);
};
void store_visit_puts(const struct store_txn *txn, const struct store_put_visitor *visitor,
                      void *ctx);

/* The number that the next commit gets, and whether the completion of a commit has run. Those of
 * store/bulk.h have no number. */
uint64_t store_next_commit(const struct store *store);
bool store_has_completed(const struct store *store, uint64_t commit);
