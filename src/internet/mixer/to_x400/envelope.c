/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the P1 envelope for a mail from the Internet, with its priority, report requests and
 * trace, from the SMTP envelope and the header (RFC 2156 5.1.5 to 5.1.7, appendix A). It also
 * counts the mail's earlier conversions, by which a loop is detected. */
#include "base/scan.h"
#include "internet/mime/write.h"
#include "internet/mixer/addresses.h"
#include "internet/mixer/date.h"
#include "internet/mixer/identifier.h"
#include "internet/mixer/to_x400/inbound.h"
#include "mts/amend.h"
#include "mts/submit.h"
#include "text/spelling.h"

#include <stdio.h>

enum { HISTORY_MAX = 50 }; /* Received fields, and expansions of lists: the newest */

/* ---- what a submission has ------------------------------------------------------------------- */

static struct slice content_identifier(struct inbound *in)
{
    struct slice subject = slice_str(mime_find_text(in->mail->message, "Subject"));
    struct buf text = inbound_list();

    (void)spelling_write_printable(subject, &text);
    if (text.len > MTS_UB_CONTENT_ID) {
        text.len = MTS_UB_CONTENT_ID - strlen("...");
        buf_text(&text, "...");
    }
    subject = inbound_text(in, &text);
    return subject.len ? subject : SLICE_NONE;
}

static struct slice correlator(struct inbound *in)
{
    static const char *const names[] = {"Subject", "Message-ID", "Date", "To"};
    const struct mime_entity *message = in->mail->message;
    const char *envid = in->mail->envelope->envid;
    struct buf text = inbound_list();
    struct slice out;

    if (envid && text_is_ascii(slice_str(envid))) {
        buf_printf(&text, "SMTP/NOTARY ENVID: %s", envid);
    } else {
        for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
            const struct mime_header_field *field = mime_find(message, names[i]);
            const char *line = field ? inbound_field(in, message, field) : NULL;

            if (line)
                buf_printf(&text, "%s%s", text.len ? "\r\n" : "", line);
        }
    }
    out = inbound_text(in, &text);
    return out.len ? slice_sub(out, 0, MTS_UB_CONTENT_CORRELATOR) : SLICE_NONE;
}

/* The levels are -4, 0 and 4, and what lies between counts as the next higher (RFC 6710). */
static enum mts_priority priority(const struct inbound *in)
{
    const struct smtp_envelope *smtp = in->mail->envelope;
    const int word = mime_find_word(in->mail->message, "Priority", "normal|non-urgent|urgent");

    if (smtp->has_priority && smtp->priority > 0)
        return MTS_URGENT;
    if (smtp->has_priority)
        return smtp->priority > -4 ? MTS_NORMAL : MTS_NON_URGENT;
    if (word >= 0)
        return (enum mts_priority)word;
    return inbound_is_bulk(in) ? MTS_NON_URGENT : MTS_NORMAL;
}

static uint8_t indicators(const struct inbound *in)
{
    uint8_t bits = 0x80 >> MTS_ALTERNATE_RECIPIENT_ALLOWED;

    if (inbound_prohibits(in, "Conversion"))
        bits |= 0x80 >> MTS_IMPLICIT_CONVERSION_PROHIBITED;
    if (in->mail->envelope->ret == SMTP_RET_FULL)
        bits |= 0x80 >> MTS_CONTENT_RETURN_REQUEST;
    return bits;
}

static enum mts_originator_report_request report_request(const struct smtp_envelope *smtp, size_t i)
{
    const unsigned notify = smtp->recipients[i].notify;

    if (!*smtp->reverse_path || notify & SMTP_NOTIFY_NEVER)
        return MTS_NO_REPORT;
    return notify & SMTP_NOTIFY_SUCCESS ? MTS_REPORT_BOTH : MTS_NON_DELIVERY_REPORT;
}

static void add_type(struct inbound *in, struct mts_eits *eits, struct slice oid)
{
    struct slice *item = mts_list_append(&eits->extended, sizeof(*item), in->m->arena);

    eits->raw = SLICE_NONE;
    if (item)
        *item = oid;
    else
        inbound_ok(in, X4_ENOMEM);
}

static struct mts_eits information_types(struct inbound *in, const struct ipm_types *types)
{
    const struct slice tlv = ipm_types_encode(types, false, in->m->arena);
    struct mts_eits eits = {0};

    inbound_ok(in, slice_present(tlv) ? ber_decode(&ber_type_encoded_information_types, tlv,
                                                   in->m->arena, &eits, NULL, NULL)
                                      : X4_ENOMEM);
    if (in->has_mime_part)
        add_type(in, &eits, mixer_oid_mime_data);
    return eits;
}

static struct slice submit(struct inbound *in, const struct inbound_copy *copy,
                           const struct mts_eits *eits)
{
    struct buf recipients = inbound_list(), stored = inbound_list();
    struct mts_submission s = {
        .kind = MTS_MESSAGE,
        .own = &in->m->settings->own,
        .now_ms = mixer_mail_arrival(in->m, in->mail->message).ms,
        .originator = copy->originator,
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = copy->written.content_type},
        .eits = eits,
        .content_identifier = content_identifier(in),
        .correlator = correlator(in),
        .priority = priority(in),
        .indicators = indicators(in),
        .deferred_ms = MTS_NO_TIME,
        .latest_ms = MTS_NO_TIME,
        .conversion_with_loss_prohibited = inbound_prohibits(in, "Conversion-With-Loss"),
    };

    for (size_t i = 0; i < copy->cover_count; i++) {
        const struct mts_submit_recipient r = {
            .name = &copy->names[copy->covers[i]],
            .report = report_request(in->mail->envelope, copy->covers[i]),
        };

        buf_append(&recipients, &r, sizeof(r));
    }
    s.recipients = inbound_items(in, &recipients, sizeof(*s.recipients), &s.recipient_count);
    if (inbound_ok(in, mixer_derive_mts_id(in->m, slice_make(in->mail->digest, MIXER_DIGEST),
                                           copy->number, &s.identifier)))
        inbound_ok(in, mts_submit(&s, &stored));
    return inbound_text(in, &stored);
}

/* ---- where the mail has been ----------------------------------------------------------------- */

size_t inbound_count_conversions(const struct mime_entity *message)
{
    size_t count = 0;

    for (const struct mime_header_field *f = NULL;
         (f = mime_find_next(message, "X400-Received", f));)
        count += strstr(f->raw, MIXER_EIT_TEXT) != NULL;
    return count;
}

/* Makes a trace with one element for this conversion and one for each earlier one, so that a loop
 * can be detected. All name our own domain: any other domain in the trace would refuse the mail as
 * a loop if it was forwarded back there. */
static struct ber_list trace(struct inbound *in, struct mts_eits eits)
{
    const struct mixer_time_text sent = mixer_utctime(mixer_mail_time(in->m, in->mail->message));
    struct mts_trace_element element = {.gdi = in->m->settings->own.gdi};
    struct buf list = inbound_list();
    struct ber_list out;

    add_type(in, &eits, mixer_oid_eit);
    element.info.converted_eits = inbound_keep(in, &eits, sizeof(eits));
    element.info.arrival_time = slice_str(inbound_keep(in, sent.text, strlen(sent.text)));
    for (size_t left = inbound_count_conversions(in->mail->message) + 1; left; left--)
        buf_append(&list, &element, sizeof(element));
    out.items = inbound_items(in, &list, sizeof(element), &out.count);
    return out;
}

/* Turns a Received field into an element of the internal trace. The host name gets the prefix
 * "smtp:", because an X.400 MTA of the same name would otherwise see a loop. */
static bool read_received(struct inbound *in, const char *value, struct mts_trace_element *out)
{
    const char *by = mime_name_in(value, "by *") ? value : strcasestr(value, " by ");
    const char *date = strrchr(value, ';');
    char name[MTS_UB_MTA_NAME + 1] = "smtp:";

    if (!by || !date || sscanf(by, "%*s %27[-A-Za-z0-9.:]", name + strlen(name)) != 1)
        return false;
    *out = (struct mts_trace_element){
        .gdi = in->m->settings->own.gdi,
        .mta_name = slice_str(inbound_keep(in, name, strlen(name))),
        .info.arrival_time = slice_str(inbound_utctime(in, date + 1)),
    };
    return slice_present(out->info.arrival_time);
}

static void add_received(struct inbound *in, struct ber_list *extensions)
{
    struct mts_trace_element items[HISTORY_MAX + 1];
    size_t first = HISTORY_MAX;
    const struct mime_header_field *field = NULL;
    int error;
    const struct ber_list own = mts_internal_trace(extensions, in->m->arena, &error);

    if (!inbound_ok(in, error))
        return;
    items[first] = *BER_ITEM(own, struct mts_trace_element, 0);
    while (first > 0) {
        field = mime_find_next(in->mail->message, "Received", field);
        if (!field)
            break;
        if (read_received(in, field->text, &items[first - 1]))
            first--;
    }
    inbound_ok(in, mts_extension_set(extensions, MTS_EXT_INTERNAL_TRACE_INFORMATION,
                                     &(struct ber_list){items + first, HISTORY_MAX + 1 - first},
                                     in->m->arena));
}

/* Reads a DL-Expansion-History field, which has the form: mailbox ";" date-time ";" */
static bool read_expansion(struct inbound *in, const char *value, struct mts_dl_expansion *out)
{
    size_t len = strlen(value);
    char *text = inbound_keep(in, value, len && value[len - 1] == ';' ? len - 1 : len);
    const char *date = text ? strrchr(text, ';') : NULL;
    struct slice mailbox, address;
    struct address_result list;

    if (!date)
        return false;
    for (len = (size_t)(date - text); len && text[len - 1] == ' ';)
        len--;
    text[len] = '\0';
    mailbox = slice_str(text);
    address = mime_next_id(&mailbox);
    if (address.len)
        text = inbound_keep(in, address.p, address.len);
    if (!text || !inbound_ok(in, mixer_sender_to_x400(in->m, text, ADDRESS_ORIGINATOR, &list)))
        return false;
    *out = (struct mts_dl_expansion){.name = list.x400,
                                     .time = slice_str(inbound_utctime(in, date + 1))};
    return !list.refusal && slice_present(out->time);
}

/* The mail of our own lists has this reverse path when an alias leads it back to X.400. */
static bool is_from_own_postmaster(struct inbound *in)
{
    const char *postmaster = arena_printf(in->m->arena, "postmaster@%s", in->m->settings->domain);

    return inbound_ok(in, postmaster ? X4_OK : X4_ENOMEM) && in->m->is_sender_trusted &&
           scan_is(slice_str(in->mail->envelope->reverse_path), postmaster);
}

/* X.400 sends reports to the last distribution list, and checks permissions against that list. The
 * expansion history is therefore accepted only if the last list is the reverse path or the mail is
 * our own, and its lists are mapped like senders. */
static void add_expansions(struct inbound *in, struct mts_envelope *envelope)
{
    struct mts_dl_expansion items[HISTORY_MAX];
    size_t first = HISTORY_MAX;

    for (const struct mime_header_field *f = NULL;
         first && (f = mime_find_next(in->mail->message, "DL-Expansion-History", f)); first--) {
        if (!read_expansion(in, f->raw, &items[first - 1]))
            break;
    }
    if (first == HISTORY_MAX)
        return;
    if (or_address_equal(&items[HISTORY_MAX - 1].name.address, &envelope->originator.address) ||
        is_from_own_postmaster(in))
        inbound_ok(in, mts_extension_set(&envelope->extensions, MTS_EXT_DL_EXPANSION_HISTORY,
                                         &(struct ber_list){items + first, HISTORY_MAX - first},
                                         in->m->arena));
}

struct slice inbound_envelope(struct inbound *in, const struct inbound_copy *copy)
{
    const struct mts_eits eits = information_types(in, &copy->written.types);
    struct slice stored = submit(in, copy, &eits);
    struct mts_apdu apdu;
    struct mts_envelope *envelope = &apdu.message.envelope;

    if (in->error || !inbound_ok(in, mts_apdu_decode(stored, in->m->arena, &apdu, NULL)))
        return SLICE_NONE;
    apdu.raw = apdu.message.raw = envelope->raw = SLICE_NONE;
    envelope->trace = trace(in, eits);
    if (in->m->settings->full_trace)
        add_received(in, &envelope->extensions);
    add_expansions(in, envelope);
    inbound_ok(in, mts_encode(&ber_type_mts_apdu, &apdu, in->m->arena, &stored));
    return stored;
}
