/* SPDX-License-Identifier: Apache-2.0 */
/* From GMime's objects to the tree of mime/entity.h. None of them outlives mime_read(). */
#include "mime/read/reader.h"

#include <iconv.h>

enum { REPAIRS_MAX = 8 }; /* each means parsing again */
#define NO_STRAY UINT64_MAX

static const char FIELD_BODIES[] =
    "message/delivery-status|message/disposition-notification|text/rfc822-headers|"
    "message/global-delivery-status|message/global-disposition-notification|message/global-headers";

static const char *const CHARSETS[] = {
    "iso-8859-1",  "iso-8859-2",  "iso-8859-3",  "iso-8859-4",  "iso-8859-5",  "iso-8859-6",
    "iso-8859-7",  "iso-8859-8",  "iso-8859-9",  "iso-8859-10", "iso-8859-11", "iso-8859-13",
    "iso-8859-14", "iso-8859-15", "iso-8859-16", "cp1250",      "cp1251",      "cp1252",
    "cp1253",      "cp1254",      "cp1255",      "cp1256",      "cp1257",      "cp1258",
    "cp437",       "cp850",       "cp852",       "cp866",       "cp874",       "cp932",
    "cp949",       "koi8-r",      "koi8-u",      "macintosh",   "tis-620",     "utf-7",
    "utf-16",      "utf-16le",    "utf-16be",    "iso-2022-jp", "iso-2022-kr", "shift_jis",
    "euc-jp",      "euc-kr",      "gbk",         "gb18030",     "big5",        "t.61",
};

static void start_gmime(void)
{
    static bool started;

    if (!started)
        g_mime_init();
    started = true;
}

void mime_read_prepare(void)
{
    /* A module stays loaded while a descriptor uses it. */
    static iconv_t held[G_N_ELEMENTS(CHARSETS)];

    start_gmime();
    for (size_t i = 0; i < G_N_ELEMENTS(CHARSETS); i++) {
        if (!held[i])
            held[i] = iconv_open("UTF-8", CHARSETS[i]);
    }
}

/* ---- the tree -------------------------------------------------------------------------------- */

static void read_entity(struct mime_reader *r, GMimeObject *object,
                        const struct mime_enclosure *within, struct mime_entity *out);

static struct mime_entity *add_parts(struct mime_reader *r, size_t count,
                                     const struct mime_enclosure *inner, struct mime_entity *out)
{
    struct mime_entity *parts;

    if (inner->depth > LIMIT_MIME_DEPTH || r->parts > LIMIT_MIME_PARTS)
        reader_fail(r, X4_ELIMIT);
    parts = reader_alloc(r, count, sizeof(*parts));
    out->parts = parts;
    out->part_count = count;
    return parts;
}

static void read_multipart(struct mime_reader *r, GMimeObject *object,
                           const struct mime_enclosure *within, struct mime_entity *out)
{
    const struct mime_enclosure inner = {
        g_mime_object_get_content_type_parameter(object, "boundary"), within->depth + 1, within};
    const int count = g_mime_multipart_get_count((GMimeMultipart *)object);
    GMimeHeader *field =
        g_mime_header_list_get_header(g_mime_object_get_header_list(object), "Content-Type");
    struct mime_entity *parts;

    if (count == 0 || mime_is(out, "multipart/signed|multipart/encrypted"))
        out->encoded = mime_reader_extent(
            r, field ? (uint64_t)g_mime_header_get_offset(field) : r->source.len, within);
    if (count == 0) { /* the boundary is wrong: all is preamble, which nobody would see */
        out->type = (struct mime_label){.value = "text/plain"};
        mime_reader_body(r, GMIME_CONTENT_ENCODING_DEFAULT, out);
        return;
    }
    out->kind = MIME_MULTIPART;
    r->parts += (size_t)count;
    parts = add_parts(r, (size_t)count, &inner, out);
    for (int i = 0; parts && !r->error && i < count; i++)
        read_entity(r, g_mime_multipart_get_part((GMimeMultipart *)object, i), &inner, &parts[i]);
}

static void read_enclosed(struct mime_reader *r, GMimeMessagePart *object,
                          const struct mime_enclosure *within, struct mime_entity *out)
{
    const struct mime_enclosure inner = {NULL, within->depth + 1, within};
    struct mime_entity *message = add_parts(r, 1, &inner, out);

    out->kind = MIME_MESSAGE;
    if (message)
        read_entity(r, (GMimeObject *)g_mime_message_part_get_message(object), &inner, message);
}

/* part NULL: it is empty. */
static void read_leaf(struct mime_reader *r, GMimePart *part, struct mime_entity *out)
{
    GMimeDataWrapper *content = part ? g_mime_part_get_content(part) : NULL;
    const GMimeStream *stream = content ? g_mime_data_wrapper_get_stream(content) : NULL;

    out->encoded = stream ? mime_reader_run(r, &r->source, (uint64_t)stream->bound_start,
                                            (uint64_t)stream->bound_end)
                          : mime_reader_run(r, &r->source, 0, 0);
    mime_reader_body(
        r, stream ? g_mime_data_wrapper_get_encoding(content) : GMIME_CONTENT_ENCODING_DEFAULT,
        out);
    if (!r->error && mime_is(out, FIELD_BODIES))
        mime_reader_groups(r, out);
    if (!r->error && mime_is(out, "application/ms-tnef|application/vnd.ms-tnef"))
        mime_reader_tnef(r, out);
}

static void read_entity(struct mime_reader *r, GMimeObject *object,
                        const struct mime_enclosure *within, struct mime_entity *out)
{
    GMimeObject *outer = GMIME_IS_MESSAGE(object) ? object : NULL;

    if (outer)
        object = g_mime_message_get_mime_part((GMimeMessage *)outer);
    mime_reader_fields(r, outer, object, out);
    if (GMIME_IS_MULTIPART(object))
        read_multipart(r, object, within, out);
    else if (GMIME_IS_MESSAGE_PART(object))
        read_enclosed(r, (GMimeMessagePart *)object, within, out);
    else
        read_leaf(r, (GMimePart *)object, out);
}

/* ---- parsing --------------------------------------------------------------------------------- */

static void note_warning(gint64 offset, GMimeParserWarning warning, const char *item, gpointer ctx)
{
    struct mime_reader *r = ctx;
    char start[sizeof(">From ")] = "";
    size_t got;

    (void)item;
    if (warning != GMIME_CRIT_INVALID_HEADER_NAME || (uint64_t)offset >= r->stray)
        return;
    reader_fail(r, r->source.read(r->source.ctx, (uint64_t)offset, start, sizeof(start) - 1, &got));
    if (!mime_name_in(start, "From *|>From ")) /* left over from a mailbox file */
        r->stray = (uint64_t)offset;
}

/* GMime drops a line of a header that is no field. Mail servers and readers take it for the
 * beginning of the body, and so does GMime once there is an empty line in front of it. */
static void begin_body_at_stray(struct mime_reader *r)
{
    struct ipm_pieces repaired;

    ipm_pieces_init(&repaired, &r->source, &r->arena);
    ipm_pieces_run(&repaired, 0, r->stray);
    ipm_pieces_put(&repaired, SLICE_LIT("\r\n"));
    ipm_pieces_run(&repaired, r->stray, r->source.len - r->stray);
    reader_fail(r, ipm_pieces_source(&repaired, &r->source));
}

/* false: the source has been repaired instead. */
static bool parse_once(struct mime_reader *r)
{
    GMimeStream *stream = mime_reader_stream(r);
    GMimeParser *parser = g_mime_parser_new_with_stream(stream);
    GMimeObject *object;

    r->stray = NO_STRAY;
    object = g_mime_parser_construct_part(parser, r->options);
    if (r->stray < r->source.len) {
        begin_body_at_stray(r);
    } else if (object) {
        read_entity(r, object, &(struct mime_enclosure){0}, &r->message);
    } else {
        mime_reader_fields(r, NULL, NULL, &r->message);
        r->message.encoded = r->source;
        mime_reader_body(r, GMIME_CONTENT_ENCODING_DEFAULT, &r->message);
    }
    if (object)
        g_object_unref(object);
    g_object_unref(parser);
    g_object_unref(stream);
    return r->stray >= r->source.len;
}

static void parse(struct mime_reader *r)
{
    r->message.whole = r->source;
    g_mime_parser_options_set_warning_callback(r->options, note_warning, r);
    for (unsigned repairs = 0; !r->error && !parse_once(r); repairs++) {
        if (repairs == REPAIRS_MAX)
            reader_fail(r, X4_ELIMIT);
    }
}

/* ---- the calls ------------------------------------------------------------------------------- */

/* Takes the reader, which has its source. */
static int read_message(struct mime_reader *r, const char *fallback, struct mime_entity **out)
{
    const char *charsets[] = {"utf-8", fallback ? fallback : "windows-1252", "iso-8859-1", NULL};
    int error;

    start_gmime();
    arena_init(&r->arena, LIMIT_MIME_TREE);
    r->fallback = g_mime_charset_iconv_name(charsets[1]);
    r->options = g_mime_parser_options_new();
    g_mime_parser_options_set_fallback_charsets(r->options, charsets);
    parse(r);
    g_mime_parser_options_free(r->options);
    error = r->error;
    *out = &r->message;
    if (error)
        mime_read_free(out);
    return error;
}

int mime_read(const struct ipm_source *source, const char *fallback, struct mime_entity **out)
{
    struct mime_reader *r = g_malloc0(sizeof(*r));

    r->source = *source;
    return read_message(r, fallback, out);
}

int mime_read_octets(struct slice octets, struct mime_entity **out)
{
    struct mime_reader *r = g_malloc0(sizeof(*r));

    r->octets = octets;
    r->source = ipm_source_of(&r->octets);
    return read_message(r, NULL, out);
}

void mime_read_free(struct mime_entity **message)
{
    struct mime_reader *r = (struct mime_reader *)*message;

    if (!r)
        return;
    mime_decoder_free(&r->decoder);
    arena_free(&r->arena);
    g_free(r);
    *message = NULL;
}
