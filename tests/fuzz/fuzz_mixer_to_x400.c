/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_mixer_rig */
/* slow: 16 */
/* Internet messages: read and converted. Whatever one holds, each recipient gets a final verdict
 * and never "try again", and what is made can be opened and keeps to its constraints. The first
 * octet has the settings. */
#include "ipm/open.h"
#include "marks.h"
#include "mime/read/read.h"
#include "rig.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void require(bool holds)
{
    if (!holds)
        abort();
}

static void convert(struct rig *rig, struct slice message)
{
    const struct smtp_envelope *envelope =
        rig_envelope(rig, "jo@example.org", "ann@acme.example.com", "bob@acme.example.com", NULL);
    const int error = rig_to_x400(rig, envelope, message);
    unsigned copies[2] = {0};
    struct mime_entity *tree;

    if (error) {
        require(mime_read_octets(message, &tree) == X4_ELIMIT);
        return;
    }
    for (size_t i = 0; i < rig->apdu_count; i++) {
        struct ipm_opened ipm;

        require(ipm_open(rig_source(rig, rig->apdus[i].content), &rig->arena, &ipm) == X4_OK);
        require(ipm.ipn || ipm.part_count > 0);
        require(!has_marks(rig->apdus[i].content));
        for (size_t k = 0; k < rig->apdus[i].cover_count; k++)
            copies[rig->apdus[i].covers[k]]++;
    }
    for (size_t i = 0; i < 2; i++)
        require(copies[i] <= 1 && rig->verdicts[i].code / 100 == (copies[i] ? 2 : 5));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct rig *rig;

    if (size == 0)
        return 0;
    rig = rig_new();
    rig->settings.strict = data[0] & 1;
    rig->settings.utf8_text = data[0] & 2;
    rig->settings.keep_signed = data[0] & 4;
    rig->settings.full_trace = data[0] & 8;
    rig->settings.attachments = (enum mixer_attachments)((data[0] >> 4) % 3);
    convert(rig, slice_make(data + 1, size - 1));
    rig_free(&rig);
    return 0;
}
