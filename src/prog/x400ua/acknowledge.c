/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the receipt notification that a message asks for. For a distress message this is its
 * acknowledgement, which a gateway passes on to the AFTN. */
#include "prog/x400ua/x400ua.h"

#include "agent/client/describe.h"
#include "agent/client/writing.h"
#include "mts/submit.h"

#include <errno.h>

static int receipt_content_type(const struct ipm_delivery_fields *delivery,
                                const struct ipm_opened *ipm)
{
    if (ipm->edi)
        return MTS_CONTENT_EDI;
    return delivery->content_type.built_in == MTS_CONTENT_P2 ? MTS_CONTENT_P2 : MTS_CONTENT_P22;
}

/* A notification has the priority and content type of the message that it answers. It requests no
 * reports, and prohibits conversion. */
static int submit_receipt(struct ctl *ctl, const struct p3_message_delivery *subject,
                          const struct ipm_opened *ipm, struct slice receipt)
{
    const struct ipm_delivery_fields *f = &subject->fields;
    const uint8_t no_report = mts_submitted_indicators(MTS_NO_REPORT, false);
    const uint8_t no_conversion = 0x80 >> MTS_IMPLICIT_CONVERSION_PROHIBITED;
    struct mts_recipient to = {.name = *ipm_notice_receiver(ipm, &f->originator),
                               .number = 1,
                               .indicators = {slice_make(&no_report, 1), 0}};
    const struct mts_envelope envelope = {
        .originator = f->this_recipient,
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = receipt_content_type(f, ipm)},
        .priority =
            f->priority == MTS_URGENT || f->priority == MTS_NON_URGENT ? f->priority : MTS_NORMAL,
        .indicators = {slice_make(&no_conversion, 1), 6},
        .recipients = {&to, 1}};
    const struct ipm_source content = ipm_source_of(&receipt);
    json_t *sent = NULL;
    const int status = submit_message(ctl, &envelope, &content, &sent);

    if (status != EXIT_DONE)
        return status;
    json_object_set_new(sent, "acknowledged", ua_mts_id(&subject->identifier));
    answer(ctl, sent, "%s was submitted as %s",
           ipm->edi && ipm->edi->refusal ? "Rejected; the non-receipt notification"
                                         : "Acknowledged; the receipt",
           x4_json_text_or(sent, "mts-id", "?"));
    return EXIT_DONE;
}

/* Returns false unless the file contains a message with a heading. content may be NULL. */
static bool open_message(FILE *content, struct ipm_source *source, struct arena *arena,
                         struct ipm_opened *ipm)
{
    if (!content || !file_source(content, source))
        return false;
    return ipm_open(source, arena, ipm) == X4_OK && ipm->heading;
}

int acknowledge(struct ctl *ctl, const char *name, struct slice envelope, FILE *content,
                struct arena *arena)
{
    struct p3_message_delivery delivery;
    struct ipm_source source;
    struct ipm_opened ipm;
    struct buf receipt;
    int status;

    if (ber_decode(&ber_type_message_delivery_argument, envelope, arena, &delivery, NULL, NULL) ||
        !open_message(content, &source, arena, &ipm))
        return complain(EXIT_REFUSED, "%s is not an interpersonal message", name);
    buf_init(&receipt, LIMIT_ENVELOPE);
    status = write_receipt(&delivery, &ipm, &ctl->profile.account.user,
                           args_option(&ctl->args, "acknowledge"), &receipt);
    if (status == X4_ENOTFOUND || status == X4_EUNSUPP)
        status = complain(EXIT_REFUSED, "%s does not request a receipt from you", name);
    else if (status)
        status = complain(EXIT_REFUSED, "cannot create the receipt for %s", name);
    else
        status = submit_receipt(ctl, &delivery, &ipm, buf_view(&receipt));
    buf_free(&receipt);
    return status;
}

static FILE *open_in(const char *folder, const char *name, struct arena *arena)
{
    const char *path = arena_printf(arena, "%s/%s", folder, name);

    return path ? fopen(path, "rbe") : NULL;
}

int acknowledge_saved(struct ctl *ctl, const char *folder)
{
    FILE *envelope, *content;
    struct ipm_source source;
    struct slice octets;
    struct arena arena;
    int status;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    envelope = open_in(folder, ARRIVAL_ENVELOPE, &arena);
    content = open_in(folder, ARRIVAL_CONTENT, &arena);
    if (envelope && content && file_source(envelope, &source) &&
        !ipm_source_load(&source, LIMIT_ENVELOPE, &arena, &octets))
        status = acknowledge(ctl, folder, octets, content, &arena);
    else
        status = complain(EXIT_USAGE, "%s is not the folder of a saved message: %s", folder,
                          strerror(errno));
    if (envelope)
        fclose(envelope);
    if (content)
        fclose(content);
    arena_free(&arena);
    return status;
}
