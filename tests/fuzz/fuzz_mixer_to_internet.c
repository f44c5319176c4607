/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_mixer_rig dep_mutate */
/* slow: 16 */
/* A content, or a whole message with its envelope, goes to the Internet. Nothing in it is an error
 * that would block the queue, each recipient has one fate, and each mail a sound header. */
#include "ipm/types/types.h"
#include "mutate.h"
#include "rig.h"

#include <assert.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

static bool is_message(struct slice in, struct arena *arena, struct mts_apdu *apdu)
{
    return !mts_apdu_decode(in, arena, apdu, NULL) && mts_apdu_kind(apdu) == MTS_MESSAGE;
}

static size_t count_fields(struct slice header, const char *name)
{
    const struct slice wanted = slice_str(name);
    size_t count = 0;

    for (size_t i = 0; i < header.len; i++) {
        if (i == 0 || header.p[i - 1] == '\n')
            count += slice_eq_nocase(slice_sub(header, i, wanted.len), wanted);
    }
    return count;
}

static void check_mail(const struct rig_mail *mail)
{
    static const char *const once[] = {
        "From:", "Date:", "Message-ID:", "MIME-Version:", "Content-Type:"};
    static const char *const optional[] = {
        "To:", "Cc:", "Subject:", "References:", "Content-Transfer-Encoding:"};
    const uint8_t *end = slice_find(mail->data, SLICE_LIT("\r\n\r\n"));
    const struct slice header = slice_sub(mail->data, 0, end ? (size_t)(end - mail->data.p) : 0);

    for (size_t i = 0; i < sizeof(once) / sizeof(once[0]); i++)
        assert(count_fields(header, once[i]) == 1);
    for (size_t i = 0; i < sizeof(optional) / sizeof(optional[0]); i++)
        assert(count_fields(header, optional[i]) <= 1);
    assert(count_fields(header, "Bcc:") <= (mail->envelope.recipient_count == 1));
    assert(!strpbrk(mail->envelope.reverse_path, "\r\n"));
    for (size_t i = 0; i < mail->envelope.recipient_count; i++)
        assert(!strpbrk(mail->envelope.recipients[i].address, "\r\n"));
}

static void convert(struct rig *rig, const struct mts_apdu *apdu, struct slice content)
{
    const int error = rig_to_internet(rig, apdu, content);
    const struct ber_list *recipients = &apdu->message.envelope.recipients;
    unsigned *copies = rig_array(rig, recipients->count, sizeof(*copies));

    assert(error == X4_OK);
    for (size_t i = 0; i < rig->mail_count; i++) {
        check_mail(&rig->mails[i]);
        for (size_t r = 0; r < rig->mails[i].envelope.recipient_count; r++)
            copies[rig->mails[i].covers[r]]++;
    }
    for (size_t r = 0; r < recipients->count; r++) {
        const enum mixer_fate fate = rig->outcomes[r].fate;

        assert(copies[r] == (fate == MIXER_PASSED));
        assert(mts_responsible(BER_ITEM(*recipients, struct mts_recipient, r)) ==
               (fate != MIXER_NOT_OURS));
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct rig *rig = rig_new();
    struct slice content = slice_make(data, size);
    struct mts_apdu apdu;

    if (is_message(content, &rig->arena, &apdu))
        content = apdu.message.content;
    else
        apdu = *rig_message(rig, "S=Smith; P=Acme; A=NetOne; C=XA",
                            "DDA:RFC-822=jo(a)example.org; " RIG_GATEWAY,
                            "DDA:RFC-822=hidden1(a)example.org; " RIG_GATEWAY, NULL);
    convert(rig, &apdu, content);
    rig->settings.strict = rig->settings.all_x400_headers = rig->settings.heading_comments = true;
    rig->settings.fallback_charset = "ibm850";
    convert(rig, &apdu, content);
    rig_free(&rig);
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    struct mts_apdu apdu;
    struct arena arena;
    bool whole;

    arena_init(&arena, 1 << 24);
    whole = is_message(slice_make(data, size), &arena, &apdu);
    arena_free(&arena);
    return mutate_ber(whole ? &ber_type_mts_apdu : &ipm_type_information_object, data, size, max,
                      seed);
}
