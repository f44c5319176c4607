/* SPDX-License-Identifier: Apache-2.0 */
/* Scans of a whole store that find its contents and any damage. They list objects, mailboxes and
 * deliveries, verify contents, and report the space in use and the objects lost from a truncated
 * file. Used by x400d --check, by store copies and for the status. */
#pragma once

#include "store/store.h"

/* An object, and the references that keep it in the store. */
struct store_object_summary {
    int64_t object_id;
    uint64_t content_len; /* 0 for a probe */
    uint64_t envelope_len;
    struct slice mts_id;
    bool queued;
    /* The first and last mailbox that contain the object, in byte order of their names; empty if
     * there is none. */
    struct slice first_mailbox, last_mailbox;
};
typedef bool store_object_summary_fn(void *ctx, const struct store_object_summary *kept);
/* Scans the objects with ids greater than after, in the order of their ids. X4_EUNSUPP: the engine
 * has no such scan. */
int store_scan_objects(struct store *store, int64_t after, store_object_summary_fn *each,
                       void *ctx);
/* Lists up to limit names of mailboxes that have deliveries, in order, beginning with the first
 * name greater than after. */
typedef void store_name_fn(void *ctx, struct slice name);
int store_scan_mailboxes(struct store *store, struct slice after, unsigned limit,
                         store_name_fn *each, void *ctx);
/* Like store_scan_deliveries_after(), for each mailbox in turn. */
int store_scan_all_deliveries(struct store *store, store_delivery_fn *each, void *ctx);
/* Octets that are in use in the store's files; 0: unknown. */
int64_t store_used_space(struct store *store);
/* The total of which store_free_space() is a share, in octets; 0: unknown or unlimited. */
int64_t store_capacity(struct store *store);

/* Reads, and thereby verifies, the chunks that hold the octets of a content between from and end.
 * The result is that of store_read_content(). */
int store_check_content(struct store *store, int64_t object_id, uint64_t from, uint64_t end);

/* The objects whose contents lay beyond the end of their file when the store was opened. */
enum { STORE_TRUNCATED_NAMED = 32 };
struct store_truncated {
    size_t count;
    int64_t object_ids[STORE_TRUNCATED_NAMED]; /* the first few affected objects */
};
const struct store_truncated *store_truncated(const struct store *store);
/* Returns the previous schema version if the store was upgraded when it was opened, otherwise 0. */
int64_t store_former_schema(const struct store *store);
