/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out how a peer that has never sent anything encodes extensions.
 *
 * In X.410 mode, PP confirms and then discards a copy whose extensions it cannot decode. Such a
 * copy therefore waits until the encoding is known (convert/extension_encoding.h). To make the peer
 * send something, it gets a message without extensions for a recipient who does not exist, and the
 * report shows its encoding. A probe would not do, because PP never answers one. In normal mode PP
 * aborts instead, so nothing is lost, and only a peer that has aborted in that way is tested. */
#include "mta/send/send.h"

#include "base/units.h"
#include "ipm/write/write.h"
#include "mta/convert/extension_encoding.h"
#include "mta/core/clock.h"
#include "mta/queue/sequence.h"
#include "mta/routing/routing.h"
#include "mts/submit.h"

#include <stdlib.h>

#define WHY_WAITING "waiting until the peer's encoding of extensions is known"

enum {
    TEST_INTERVAL_MS = HOUR_MS,
    ANSWER_MS = 20 * SECOND_MS, /* A peer usually reports within this time. */
    LONGEST_WAIT_MS = 5 * MINUTE_MS,
};

/* ---- the test message ------------------------------------------------------------------------ */

struct test_address {
    struct or_personal_name person;
    struct or_name name;
};

/* Makes an address with this surname in the domain and organization of `model`. */
static void make_address(const struct or_name *model, const char *surname, struct test_address *out)
{
    const struct or_standard_attributes *attributes = &model->address.standard;

    *out = (struct test_address){.person.surname = slice_str(surname)};
    out->name.address.standard = (struct or_standard_attributes){
        .country_name = attributes->country_name,
        .administration_domain_name = attributes->administration_domain_name,
        .private_domain_name = attributes->private_domain_name,
        .organization_name = attributes->organization_name,
        .personal_name = &out->person,
    };
}

/* The addresses resemble those of the waiting copy, because the peer has to accept that copy's
 * sender, and to have a route back to it. A report travels from its first recipient. */
static int choose_addresses(const struct mta_work *copy, struct test_address *from,
                            struct test_address *to)
{
    const struct mts_report *report = &copy->apdu.report;
    const struct or_name *sender, *recipient;

    if (copy->kind != STORE_REPORT) {
        sender = &mta_work_envelope(copy)->originator;
        recipient = &mta_work_fields(copy, copy->recipients.index[0])->name;
    } else if (report->content.recipients.count) {
        sender = &BER_ITEM(report->content.recipients, struct mts_reported_recipient, 0)->actual;
        recipient = &report->envelope.destination;
    } else {
        return X4_EMISSING;
    }
    make_address(sender, "postmaster", from);
    from->name.address.standard.organizational_unit_names =
        sender->address.standard.organizational_unit_names;
    make_address(recipient, "x400d-encoding-test", to);
    return X4_OK;
}

static int write_envelope(struct mta_work *test, const struct mta_work *copy, struct buf *out)
{
    struct test_address from, to;
    /* A peer that has a default recipient reports the delivery instead. */
    const struct mts_submit_recipient recipient = {&to.name, .report = MTS_REPORT_BOTH};
    struct mts_submission s = {
        .kind = MTS_MESSAGE,
        .own = mta_identity(test->mta),
        .now_ms = test->arrival_ms,
        .originator = &from.name,
        .recipients = &recipient,
        .recipient_count = 1,
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P2},
        .priority = MTS_URGENT,
        .deferred_ms = MTS_NO_TIME,
        .latest_ms = MTS_NO_TIME,
    };
    int error = choose_addresses(copy, &from, &to);

    if (!error)
        error = mta_new_identifier(test->mta, test->arena, &s.identifier);
    if (error)
        return error;
    s.identifier.local = slice_str(
        arena_printf(test->arena, "%.*s" MTA_ENCODING_TEST_SUFFIX, SLICE_ARG(s.identifier.local)));
    return s.identifier.local.len ? mts_submit(&s, out) : X4_ENOMEM;
}

static int write_content(const struct mta_work *test, struct buf *out)
{
    const struct ipm_new_part text = {
        IPM_PART_TEXT, SLICE_LIT("Our MTA sent this message to get a report from yours, which "
                                 "shows how it encodes extensions. No action is needed.")};
    const struct ipm_message message = {
        .this_ipm.local = arena_printf(test->arena, "%lld", (long long)test->object_id),
        .subject = "Automatic test message",
        .importance = IPM_IMPORTANCE_NORMAL,
        .parts = &text,
        .part_count = 1,
    };

    return ipm_compose(&message, out);
}

static int put_test(struct mta_work *test, const struct mta_work *copy)
{
    struct buf envelope, content;
    struct slice octets;
    int error;

    buf_init(&envelope, LIMIT_ENVELOPE);
    buf_init(&content, LIMIT_ENVELOPE);
    error = write_envelope(test, copy, &envelope);
    if (!error)
        error = write_content(test, &content);
    test->stored = arena_keep(test->arena, &envelope);
    octets = arena_keep(test->arena, &content);
    if (!error)
        error = slice_present(test->stored) && slice_present(octets) ? mta_work_decode(test, NULL)
                                                                     : X4_ENOMEM;
    if (error)
        return error;
    test->content_len = octets.len;
    mta_work_put_object(test, octets);
    mta_enqueue_recipient(test, &(struct mta_route){.queue = copy->replaced->queue}, 0);
    mta_enqueue_groups(test);
    /* With keep-order, the test would otherwise stay behind the mail that waits for its answer. */
    LIST_FOR(struct mta_item, item, &test->items, in_place)
        item->passing = MTA_PASSING_ALWAYS;
    return test->error;
}

/* After a failure, the next copy that waits makes another attempt. */
static void test_committed(void *ctx, int result)
{
    struct mta_queue *queue = ctx;

    queue->pending_io--;
    if (result != X4_OK)
        queue->profile.tested_ms = 0;
}

static void queue_test(const struct mta_work *copy)
{
    struct mta *mta = copy->mta;
    struct mta_queue *queue = copy->replaced->queue;
    struct mta_work *test = mta_work_new(mta, store_new_id(mta->store));
    struct mta_pending *pending = test ? calloc(1, sizeof(*pending)) : NULL;

    queue->profile.tested_ms = mta_wall(mta);
    queue->profile.has_aborted = false;
    if (pending)
        test->arrival_ms = queue->profile.tested_ms;
    if (pending && put_test(test, copy) == X4_OK) {
        LOG_EVENT(mta->log, mta_wall(mta), EVENT_ENCODING_TEST, EV_STR("mts-id", test->mts_id),
                  EV_STR("to", mta_work_recipient(test, 0)), EV_STR("connector", queue->dn));
        mta_profile_put_test(test->txn, queue, test->arrival_ms + TEST_INTERVAL_MS);
        pending->done = test_committed;
        pending->ctx = queue;
        queue->pending_io++;
        mta_work_commit(test, pending);
    } else {
        free(pending);
    }
    mta_work_free(&test);
}

/* ---- waiting --------------------------------------------------------------------------------- */

static bool is_test_due(const struct mta *mta, const struct mta_peer_profile *profile)
{
    return llabs(mta_wall(mta) - profile->tested_ms) >= TEST_INTERVAL_MS;
}

/* Waiting is no attempt. But an item with failures is woken when the encoding becomes known or is
 * configured, and raises an alert if it is still waiting after the first delay. */
static void wait_for_answer(struct mta *mta, struct mta_item *item)
{
    const bool has_waited = slice_eq(item->rows->row->reason, SLICE_LIT(WHY_WAITING));
    const int64_t age_ms = mta_wall(mta) - item->arrival_ms;
    int64_t delay_ms = ANSWER_MS;
    struct store_txn *txn;

    if (has_waited && age_ms > delay_ms)
        delay_ms = age_ms < LONGEST_WAIT_MS ? age_ms : LONGEST_WAIT_MS;
    if (has_waited)
        item->failures = MTA_FAILURES_TO_TELL;
    else if (!item->failures)
        item->failures = 1;
    item->next_ms = mta_retry_time(mta, delay_ms);
    mta_queue_move(item, MTA_PLACE_WAITING);
    if (!has_waited && mta_item_rewrite(mta, item, STORE_DEFERRED, WHY_WAITING, &txn) == X4_OK)
        store_commit(&txn, NULL, NULL);
    mta_housekeeping_by(mta, item->next_ms);
}

bool mta_awaits_encoding(struct mta_work *w, const struct mta_peer *peer)
{
    const struct mta_peer_profile *profile = &w->replaced->queue->profile;
    const enum mta_encoding_risk risk = mta_encoding_risk(w, peer);
    const bool is_suspected = risk == MTA_RISKS_ABORT && profile->has_aborted;

    if (risk != MTA_RISKS_DISCARD && !is_suspected)
        return false;
    if (is_test_due(w->mta, profile))
        queue_test(w);
    else if (is_suspected)
        return false; /* Another attempt loses nothing, and the abort may have had another cause. */
    wait_for_answer(w->mta, w->replaced);
    return true;
}
