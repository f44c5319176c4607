/* SPDX-License-Identifier: Apache-2.0 */
/* Composes a notice for the control position. See notice.h. */
#include "aviation/mtcu/notice.h"

#include "aviation/mtcu/conversion.h"

static int write_content(const struct mtcu_notice *n, struct arena *arena, struct ipm_written *out)
{
    struct ats distress = {.priority = ATS_SS};
    const struct ipm_new_part parts[] = {
        {.kind = IPM_PART_TEXT, .data = n->text},
        {.kind = IPM_PART_FILE, .data = n->original, .name = n->original_name}};
    const struct ipm_message message = {
        .this_ipm = {.local = n->id},
        .originator = &(struct ipm_person){.free_form_name = n->gateway},
        .to = {&(struct ipm_person){.address = n->mailbox}, 1},
        .subject = n->subject,
        .importance = n->is_alarm ? IPM_IMPORTANCE_HIGH : IPM_IMPORTANCE_NORMAL,
        .extensions.auto_submitted = IPM_AUTO_GENERATED,
        .ats = n->is_distress ? &distress : NULL,
        .parts = parts,
        .part_count = n->original.len ? 2 : 1};

    ats_file_at(&distress, n->time_ms);
    return ipm_write(&message, arena, out);
}

/* The mailbox is also the originator. */
int mtcu_notice_encode(const struct mtcu_notice *notice, struct arena *arena, struct slice *apdu)
{
    struct or_name name = {.raw = SLICE_NONE};
    const struct mts_submission submission = {
        .own = notice->own,
        .identifier = {.gdi = notice->own->gdi, .local = slice_str(notice->id)},
        .now_ms = notice->time_ms,
        .originator = &name,
        .recipients = &(struct mts_submit_recipient){.name = &name,
                                                     .report = notice->requests_report
                                                                   ? MTS_NON_DELIVERY_REPORT
                                                                   : MTS_NO_REPORT},
        .recipient_count = 1,
        .priority = notice->is_alarm ? MTS_URGENT : MTS_NORMAL};
    struct ipm_written written;
    struct submitted submitted;
    int error = or_address_parse(slice_str(notice->mailbox), arena, &name.address, NULL);

    if (error == X4_ENOMEM)
        return error;
    if (error || or_address_absent(&name.address))
        return X4_ECONFIG;
    error = write_content(notice, arena, &written);
    if (!error)
        error = mtcu_encode_message(submission, &written.content, arena, &submitted);
    if (!error)
        *apdu = submitted.apdu;
    return error;
}
