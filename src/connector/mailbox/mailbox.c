/* SPDX-License-Identifier: Apache-2.0 */
#include "connector/mailbox/mailbox.h"

#include "base/error.h"
#include "base/limits.h"
#include "base/units.h"
#include "conf/directory/index/aftn.h"
#include "conf/directory/index/parties.h"
#include "mta/receipt/receipt.h"
#include "mta/retain/archive.h"
#include "mta/work/lookups.h"
#include "store/deliver.h"

/* *key: NULL if no mailbox can have this address. X4_OK, X4_ENOMEM. */
static int key_of(const struct or_address *address, struct buf *out, const char **key)
{
    int error;

    buf_init(out, LIMIT_ORADDR_TEXT);
    error = or_address_key(address, out);
    *key = error ? NULL : buf_cstr(out);
    if (!error)
        error = out->error;
    return error == X4_ENOMEM ? error : X4_OK;
}

static int find(void *ctx, const struct or_address *address, const struct conf_object **mailbox)
{
    const struct mta *mta = ctx;
    const char *key;
    struct buf text;
    int error = key_of(address, &text, &key);
    const struct conf_object *o = key ? directory_find_address(mta_directory(mta), key) : NULL;

    if (key && !o)
        error = conf_aftn_find_position(mta_directory(mta), address, &o);
    *mailbox = o && o->class_->id == CONF_MAILBOX ? o : NULL;
    buf_free(&text);
    return error;
}

static const struct conf_object *find_dn(void *ctx, const char *dn)
{
    const struct mta *mta = ctx;
    const struct conf_object *o = directory_find(mta_directory(mta), dn);

    return o && o->class_->id == CONF_MAILBOX ? o : NULL;
}

static int find_near(void *ctx, const struct or_address *address, const struct conf_object **near)
{
    const struct mta *mta = ctx;
    const struct or_standard_attributes *s = &address->standard;
    const char *key;
    struct buf text;
    int error;

    *near = NULL;
    /* These are addresses of gateways and terminals in the domain, not of missing mailboxes. */
    if (address->ddas.count || slice_present(s->network_address) ||
        slice_present(s->terminal_identifier) || slice_present(s->numeric_user_identifier))
        return X4_OK;
    error = key_of(address, &text, &key);
    *near = key ? directory_find_unit(mta_directory(mta), key) : NULL;
    buf_free(&text);
    return error;
}

static uint64_t length_of(const struct mta_delivery *d)
{
    const struct mts_envelope *env = mts_apdu_envelope(d->apdu);

    if (d->apdu->which != MTS_PROBE + 1)
        return d->content_len;
    return env->content_length.present ? (uint64_t)env->content_length.value : 0; /* R5.2 */
}

/* An entry never exists without its record in the archive and the receipt that it is due. */
static void put_entry(struct mta *mta, const struct mta_delivery *d, const struct conf_object *o,
                      const struct store_delivery *row)
{
    const struct mta_entry entry = {0, row->object_id, o->dn,
                                    store_delivery_recipient(row->envelope)};
    const bool is_limited = entry.recipient != STORE_NO_RECIPIENT && !d->no_limits;
    char mark[MTA_BORROWED_MARK];

    if (d->is_borrowed)
        store_put_digest(d->txn, mta_borrowed_mark(row, mark),
                         d->now_ms + (int64_t)MTA_BORROWED_MARK_DAYS * DAY_MS);
    store_deliver(d->txn, row,
                  mta_lookups_add_entry(d->lookups, o->dn, is_limited, d->content_len));
    if (mta_receipt_note(mta, d->txn, &entry, MTA_ENTRY_DELIVERED) ||
        mta_archive_delivery(mta, d, o->dn))
        store_fail(d->txn, X4_ENOMEM);
}

/* A mailbox that can be read with P7 is a message store. Most have no access, and are spared the
 * search for its default. */
static enum mts_type_of_user type_of_user(const struct conf_object *o)
{
    const int access =
        json_object_get(o->json, "access") ? conf_enum(o, "access") : CONF_ACCESS_NONE;

    return access == CONF_ACCESS_P7 || access == CONF_ACCESS_BOTH ? MTS_USER_MS : MTS_USER_PRIVATE;
}

static void deliver(void *ctx, const struct conf_object *o, const struct mta_delivery *d,
                    struct mta_verdict *v)
{
    struct mta *mta = ctx;
    uint64_t limit = (uint64_t)conf_int(o, "message-size-limit") * KIB;
    bool report = mts_apdu_envelope(d->apdu) == NULL;
    const uint8_t index[STORE_RECIPIENT_OCTETS] = {
        (uint8_t)(d->recipient >> 24), (uint8_t)(d->recipient >> 16), (uint8_t)(d->recipient >> 8),
        (uint8_t)d->recipient};
    const struct store_delivery row = {
        .object_id = d->object_id,
        .mailbox = slice_str(o->dn),
        .delivered_ms = d->now_ms,
        .envelope = report ? SLICE_LIT("") : slice_make(index, sizeof(index)),
    };

    if (!report && !d->no_limits && limit && length_of(d) > limit) { /* R4.8b: not for reports */
        *v = (struct mta_verdict){.reason = MTS_UNABLE_TO_TRANSFER,
                                  .diagnostic = MTS_CONTENT_TOO_LONG,
                                  .text = "the content exceeds the size limit of the mailbox"};
        return;
    }
    *v = (struct mta_verdict){.delivered = true, .type_of_user = type_of_user(o)};
    if (!d->test_only)
        put_entry(mta, d, o, &row);
}

static int start(void *state, struct connectors *all)
{
    const struct mta_local local = {.ctx = all->mta,
                                    .find = find,
                                    .find_dn = find_dn,
                                    .find_near = find_near,
                                    .screen = mailbox_screen,
                                    .deliver = deliver};

    (void)state;
    mta_set_local(all->mta, &local);
    return X4_OK;
}

/* A mailbox has no queue, so this kind has no connectors. */
const struct connector_kind mailbox_kind = {.start = start};
