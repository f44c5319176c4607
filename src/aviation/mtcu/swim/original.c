/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a notice may carry the original of an APDU from the AMHS. A notice has no
 * security label, so attaching an original drops all its labels. */
#include "aviation/mtcu/swim/conversion.h"

/* Returns all labels in an APDU, including those that the conversion has had no reason to read. */
static struct mts_marking all_labels(struct conversion *c, struct slice content)
{
    const struct ipm_source source = ipm_source_of(&content);
    struct mts_marking marking = mts_marking_of(mts_apdu_extensions(c->apdu));

    for (size_t i = 0; c->envelope && i < c->envelope->recipients.count; i++)
        mts_marking_add_envelope(&marking, &mtcu_recipient(c->envelope, i)->extensions, true);
    /* Any other failure counts as an unreadable label, and must not prevent the notice. */
    if (content.len && ipm_add_all_labels(&source, &marking) == X4_ENOMEM)
        mtcu_ok(c, X4_ENOMEM);
    return marking;
}

struct attachment mtcu_swim_attachment(struct conversion *c, struct slice original)
{
    const enum mts_kind kind = mts_apdu_kind(c->apdu);
    const struct slice content =
        kind == MTS_REPORT ? c->apdu->report.content.returned_content : c->apdu->message.content;
    const struct mts_marking marking = all_labels(c, content);
    const bool lacks_content = kind != MTS_PROBE && !slice_present(content);
    const bool had_content = kind == MTS_MESSAGE || c->apdu->raw.len < original.len;
    struct attachment attachment = {
        .octets = original, .name = "apdu.ber", .is_truncated = lacks_content && had_content};

    if (!mts_may_drop(&marking, c->mtcu->label_limit))
        return (struct attachment){
            .remark = "The original is not attached, because it has a security label.",
            .is_truncated = attachment.is_truncated};
    if (!lacks_content)
        return attachment;
    /* The original may have a content that the conversion has not seen, with a label in it. */
    attachment.octets = c->apdu->raw;
    if (attachment.is_truncated)
        attachment.remark = "The content of the original is too large to be attached.";
    return attachment;
}
