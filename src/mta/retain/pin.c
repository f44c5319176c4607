/* SPDX-License-Identifier: Apache-2.0 */
/* Puts and removes pins (pin.h). The store does not tell which id a commit has given to a delivery,
 * so a pin is found again by the number in its label. */
#include "mta/retain/pin.h"

#include "base/units.h"
#include "mta/core/clock.h"
#include "store/fetch.h"

#include <stdlib.h>

struct unpinning {
    struct store_fetch fetch;
    struct store *store;
    int64_t pin;
    int64_t delivery_id, object_id; /* 0: not found */
};

int64_t mta_pin(struct mta *mta, struct store_txn *txn, int64_t object_id)
{
    const int64_t pin = store_new_id(mta_store(mta));
    json_t *label = json_pack("{s:I}", "pin", (json_int_t)pin);

    if (mta_system_mailbox_put(mta, txn, (struct mta_system_entry){MTA_PINNED, object_id, label}))
        store_fail(txn, X4_ENOMEM);
    return pin;
}

static bool look_at_row(void *ctx, const struct store_delivery *row)
{
    struct unpinning *u = ctx;
    json_t *label = mta_system_mailbox_label(row);

    if (json_integer_value(json_object_get(label, "pin")) == u->pin) {
        u->delivery_id = row->id;
        u->object_id = row->object_id;
    }
    json_decref(label);
    return u->delivery_id == 0;
}

static int find_row(struct store *reader, void *ctx)
{
    return store_scan_deliveries_before(reader, SLICE_LIT(MTA_PINNED), INT64_MAX, look_at_row, ctx);
}

static void delete_row(void *ctx, int result)
{
    struct unpinning *u = ctx;
    struct store_txn *txn = !result && u->delivery_id ? store_begin(u->store) : NULL;

    if (txn) {
        store_delete_delivery(txn, u->delivery_id, u->object_id);
        store_commit(&txn, NULL, NULL);
    }
    free(u);
}

void mta_unpin(struct mta *mta, int64_t *pin)
{
    struct unpinning *u = *pin ? malloc(sizeof(*u)) : NULL;

    if (u) {
        *u = (struct unpinning){{STORE_FETCH_ADMIN, find_row, delete_row, u}, mta_store(mta), *pin};
        store_fetch(u->store, &u->fetch);
    }
    *pin = 0;
}

static enum mta_swept expire(struct mta *mta, const struct mta_sweep_portion *portion, size_t n)
{
    const struct clock_guard *clock = mta_clock(mta);
    const int64_t pinned_ms = portion->rows[n].delivered_ms;
    const bool is_from_fast_clock =
        pinned_ms > clock->last.wall_ms + DAY_MS && !clock_guard_is_waiting(clock);

    if (is_from_fast_clock || clock_guard_has_expired(clock, pinned_ms, DAY_MS))
        return MTA_SWEPT_REMOVE;
    return MTA_SWEPT_KEEP;
}

const struct mta_sweep_ops mta_pin_expiry = {.mailbox = MTA_PINNED, .portion = 256, .each = expire};
