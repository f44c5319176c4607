/* SPDX-License-Identifier: Apache-2.0 */
/* Writes an EDI message (X.435), whose heading repeats the header of its interchange. */
#include "base/error.h"
#include "ipm/convert/part_frame.h"
#include "ipm/open/edi_scan.h"
#include "ipm/types/edim.h"
#include "ipm/write/compose.h"
#include "ipm/write/verbatim_text.h"
#include "oraddr/charset.h"
#include "text/ascii_text.h"

enum {
    UB_CODE = 35,
    UB_QUALIFIER = 4,
    UB_REFERENCE = 14,
    UB_TYPE = 6,
    UB_SYNTAX = 4,
    UB_VERSION = 5
};

/* A value that the heading cannot hold exactly is left out, since the interchange has it anyway. */
static struct slice field(struct composer *c, const char *text, size_t max)
{
    const struct slice s = slice_str(text);

    return s.len && text_is_ascii(s) && slice_eq(composer_text(c, s, CHARSET_T61, max, NULL), s)
               ? s
               : SLICE_NONE;
}

static struct edim_code *code(struct composer *c, struct slice first, struct slice second)
{
    struct edim_code *made = first.len ? composer_alloc(c, 1, sizeof(*made)) : NULL;

    if (made)
        *made = (struct edim_code){.code = first, .qualifier = second};
    return made;
}

static void put_heading(struct composer *c, const struct ipm_message *m,
                        const struct edi_header *header, struct slice body_type)
{
    const char(*f)[EDI_VALUE_SIZE] = header->field;
    const struct or_name *name = composer_or_name(c, SLICE_NONE, m->to.items->address);
    const struct slice version = field(c, f[EDI_VERSION], UB_VERSION);
    struct slice type = field(c, f[EDI_TYPE], UB_TYPE);
    struct edim_requests all = {.notifications = {SLICE_LIT("\xe0"), 5}}; /* PN, NN and FN */
    struct edim_recipient to = {.requests = m->to.items->requests ? &all : NULL,
                                .party = code(c, field(c, f[EDI_RECIPIENT], UB_CODE),
                                              field(c, f[EDI_RECIPIENT_QUALIFIER], UB_QUALIFIER)),
                                .reference = field(c, f[EDI_REFERENCE], UB_REFERENCE),
                                .is_test = edi_is_test(header)};
    struct edim_heading h = {.this_edim = composer_id(c, &m->this_ipm),
                             .originator = composer_or_name(c, SLICE_NONE, m->originator->address),
                             .recipients = {&to, 1},
                             .body_type = body_type,
                             .message_types = {type.len ? &type : NULL, type.len > 0},
                             .sender = code(c, field(c, f[EDI_SENDER], UB_CODE),
                                            field(c, f[EDI_SENDER_QUALIFIER], UB_QUALIFIER))};

    if (name)
        to.name = *name;
    if (version.len && or_text_is_printable(version))
        h.syntax = code(c, field(c, f[EDI_SYNTAX], UB_SYNTAX), version);
    ipm_pieces_put(&c->out, composer_encode(c, &edim_type_heading, &h));
}

int edim_write(const struct ipm_message *m, struct arena *arena, struct ipm_source *out,
               const char **body_type)
{
    /* Each standard has one type for ISO 646, and one for any octets. */
    static const char *const types[][2] = {[EDI_NONE] = {"2.6.7.11.11", "2.6.7.11.11"},
                                           [EDI_EDIFACT] = {"2.6.7.11.0", "2.6.7.11.2"},
                                           [EDI_X12] = {"2.6.7.11.3", "2.6.7.11.5"},
                                           [EDI_TRADACOMS] = {"2.6.7.11.7", "2.6.7.11.9"}};
    const struct ipm_source *file = m->parts->source;
    enum charset set = CHARSET_NONE;
    struct slice oid = SLICE_NONE;
    struct edi_header header;
    struct composer c;
    struct ipm_frame frame = {.out = &c.out};

    composer_init(&c);
    composer_fail(&c, edi_read_header(file, &header));
    composer_fail(&c, ipm_verbatim_set(file, &set));
    *body_type = types[header.standard][set != CHARSET_ASCII];
    composer_fail(&c, ber_oid_parse(*body_type, &c.arena, &oid));
    ipm_pieces_init(&c.out, file, arena);
    ipm_frame_open(&frame, BER_CONTEXT(0), true);
    put_heading(&c, m, &header, oid);
    ipm_frame_open(&frame, BER_T_SEQUENCE, true);
    ipm_frame_open(&frame, BER_CONTEXT(0), false);
    ipm_pieces_run(&c.out, 0, file->len);
    composer_fail(&c, ipm_frame_close(&frame));
    composer_free(&c);
    return c.error ? c.error : ipm_pieces_source(&c.out, out);
}
