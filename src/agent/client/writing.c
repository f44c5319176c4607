/* SPDX-License-Identifier: Apache-2.0 */
/* Writes envelopes and receipts. */
#include "agent/client/writing.h"

#include "mts/copy_identifier.h"
#include "os/clock/clock.h"

/* Builds a transfer envelope as an MTA would. The P3 encoder omits the fields that only an MTA may
 * set, so the placeholder identifier and trace information are never sent. */
int write_envelope(struct ua_envelope_reader *reader, struct mts_apdu *out)
{
    const struct mts_identity placeholder = {mts_gdi_make("XX", " ", NULL), SLICE_LIT("none")};
    struct arena scratch;
    struct buf stored;
    int error;

    reader->scratch = &scratch;
    reader->s.own = &placeholder;
    reader->s.identifier =
        (struct mts_identifier){.gdi = placeholder.gdi, .local = placeholder.mta_name};
    reader->s.now_ms = clock_wall_ms();
    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    buf_init(&stored, LIMIT_ENVELOPE);
    error = ua_envelope_begin(reader);
    if (!error)
        error = ua_envelope_read_recipients(reader, SIZE_MAX);
    if (!error)
        error = mts_submit(&reader->s, &stored);
    if (!error)
        error =
            mts_apdu_decode(arena_dup(reader->arena, buf_view(&stored)), reader->arena, out, NULL);
    buf_free(&stored);
    arena_free(&scratch);
    reader->scratch = NULL;
    reader->s.own = NULL;
    return error;
}

/* Finds our recipient specifier, which contains the notification requests. The heading has the
 * address that the originator used, which a redirection or a distribution list may have replaced
 * since. A provider may also deliver to a longer form of the user's address. */
static const struct ipm_recipient_specifier *find_request(const struct ipm_heading *heading,
                                                          const struct ipm_delivery_fields *f,
                                                          const struct or_name *user)
{
    const struct ipm_recipient_specifier *named =
        ipm_find_recipient(heading, &f->this_recipient.address);
    struct ber_list lists;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (!named && f->originally_intended)
        named = ipm_find_recipient(heading, &f->originally_intended->address);
    if (!named &&
        !mts_extension_get(&f->extensions, MTS_EXT_DL_EXPANSION_HISTORY, &arena, &lists) &&
        lists.count)
        named =
            ipm_find_recipient(heading, &BER_ITEM(lists, struct mts_dl_expansion, 0)->name.address);
    arena_free(&arena);
    if (!named && user)
        named = ipm_find_recipient(heading, &user->address);
    return named;
}

int write_receipt(const struct p3_message_delivery *envelope, const struct ipm_opened *message,
                  const struct or_name *user, bool is_automatic, struct buf *out)
{
    const struct ipm_delivery_fields *delivery = &envelope->fields;
    struct ipm_notice notice = {.kind = IPM_NOTIFY_RECEIPT,
                                .message = message,
                                .specifier = find_request(message->heading, delivery, user),
                                .recipient = &delivery->this_recipient,
                                .converted = delivery->converted_eits,
                                .time_ms = clock_wall_ms(),
                                .automatic = is_automatic,
                                .is_labelled = mts_marking_of(&delivery->extensions).rank > 0};

    /* The request is meant for the recipient of the original, who may never have received it. */
    if (mts_is_copy_identifier(envelope->identifier.local))
        return X4_ENOTFOUND;
    if (!notice.specifier && message->edi && message->heading->primary_recipients.count == 1)
        notice.specifier = message->heading->primary_recipients.items;
    if (!notice.specifier && ipm_find_recipient(message->heading, NULL))
        return X4_EUNSUPP;
    return ipm_notice_prepare(&notice) ? ipm_notify(&notice, out) : X4_ENOTFOUND;
}
