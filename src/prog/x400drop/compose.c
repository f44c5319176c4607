/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the body part, heading and envelope for a file. */
#include "prog/x400drop/compose.h"

#include "base/limits.h"
#include "ipm/open/interchange.h"
#include "ipm/write/verbatim_text.h"
#include "ua/submission.h"

struct submission {
    json_t *envelope;
    struct ipm_source content;
};

static int write_message(const json_t *shipment, const struct ipm_new_part *part,
                         struct arena *arena, struct submission *out)
{
    const bool wants_receipt = x4_json_flag(json_object_get(shipment, "own"), "receipt");
    const struct ipm_person from = {.address = x4_json_text(shipment, "from")};
    const struct ipm_person to = {.address = x4_json_text(shipment, "to"),
                                  .requests = wants_receipt ? IPM_REQUEST_RN | IPM_REQUEST_NRN : 0};
    const struct ipm_message message = {
        .this_ipm = {.address = from.address, .local = x4_json_text(shipment, "id")},
        .originator = &from,
        .to = {&to, 1},
        .subject = x4_json_text(shipment, "subject"),
        .importance = IPM_IMPORTANCE_NORMAL,
        .parts = part,
        .part_count = 1,
    };

    return ua_write(&message, NULL, out->envelope, arena, &out->content);
}

/* A reader removes escape sequences and shifts from a text. X4_EUNSUPP: it would take some of the
 * file's own octets for such. Only an interchange that declares them (UNOX) may have its own. */
static int check_reading(const struct ipm_source *content, uint64_t length, struct arena *arena)
{
    struct ipm_opened opened;
    struct ipm_interchange_head head;
    struct ipm_verbatim read;
    int error = ipm_open(content, arena, &opened);

    if (!error && !opened.parts[0].undecoded.read)
        error = X4_EUNSUPP;
    if (!error)
        error = ipm_verbatim(&opened.parts[0], arena, &read);
    if (!error)
        error = ipm_interchange_head(&read.octets, &head);
    if (!error && read.has_escapes && opened.parts[0].type == IPM_EXT_GENERAL_TEXT &&
        head.level != 'X')
        return X4_EUNSUPP;
    return !error && read.octets.len != length ? X4_EUNSUPP : error;
}

static int write_content(const json_t *shipment, const struct ipm_source *file, struct arena *arena,
                         struct submission *out)
{
    struct ipm_new_part part = {.kind = IPM_PART_OTHER, .source = file};
    enum charset set = CHARSET_ASCII;
    struct ipm_source text;
    int error = X4_OK;

    if (x4_json_text_is(shipment, "send-as", "binary")) {
        part.kind = IPM_PART_BILATERAL;
        return write_message(shipment, &part, arena, out);
    }
    if (x4_json_text_is(shipment, "send-as", "file")) {
        part.kind = IPM_PART_FILE;
        part.name = x4_json_text(shipment, "file");
        return write_message(shipment, &part, arena, out);
    }
    if (x4_json_text_is(shipment, "send-as", "text"))
        error = ipm_verbatim_set(file, &set);
    if (!error)
        error = ipm_verbatim_text(file, set, arena, &text);
    part.source = &text;
    if (!error)
        error = write_message(shipment, &part, arena, out);
    if (set != CHARSET_ASCII)
        json_object_set_new(out->envelope, "content-type", json_string("p22"));
    return error ? error : check_reading(&out->content, file->len, arena);
}

/* Conversion is prohibited, because a report is better than a file that has changed on its way. */
static json_t *envelope_of(const json_t *shipment)
{
    const json_t *own = json_object_get(shipment, "own");

    return json_pack("{s:s, s:[o], s:s, s:s, s:b}", "originator", x4_json_text(shipment, "from"),
                     "recipients",
                     ua_recipient(x4_json_text(shipment, "to"), x4_json_text(own, "report")),
                     "priority", x4_json_text(own, "priority"), "content-identifier",
                     x4_json_text(shipment, "id"), "conversion-prohibited", true);
}

int compose_submission(struct drop *d, const json_t *shipment, const struct ipm_source *file,
                       struct ipm_source *body)
{
    struct submission written = {.envelope = envelope_of(shipment)};
    struct ipm_pieces pieces;
    struct buf line;
    int error = write_content(shipment, file, &d->scratch, &written);

    buf_init(&line, LIMIT_ENVELOPE);
    if (!error)
        error = ua_envelope_line(written.envelope, (int64_t)written.content.len, &line);
    if (!error) {
        ipm_pieces_init(&pieces, &written.content, &d->scratch);
        ipm_pieces_put(&pieces, buf_view(&line));
        ipm_pieces_run(&pieces, 0, written.content.len);
        error = ipm_pieces_source(&pieces, body);
    }
    buf_free(&line);
    json_decref(written.envelope);
    if (error == X4_EUNSUPP)
        return drop_fail(
            d, X4_EINVAL,
            "as a text it would lose control characters; it needs send-as: file or binary");
    if (error)
        return drop_fail(d, error == X4_EIO || error == X4_ENOMEM ? error : X4_EINVAL,
                         "cannot make a message of it: %s", x4_strerror(error));
    return X4_OK;
}
