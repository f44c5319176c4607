/* SPDX-License-Identifier: Apache-2.0 */
/* The structure of a body. Plain: one flat list of what an X.400 user can read. Strict: every
 * multipart is a message of its own, and nothing is left out (RFC 2157 6.6, 7). */
#include "base/ascii.h"
#include "base/limits.h"
#include "mime/html.h"
#include "mime/write.h"
#include "mixer/to_x400/inbound.h"
#include "mts/amend.h"

enum { STUB_MAX = 400 }; /* octets of a text that only points to the HTML */

static const char RENDITIONS[] =
    "text/plain|text/html|text/enriched|text/richtext|text/watch-html|text/x-amp-html";

struct body {
    struct inbound *in;
    struct buf parts;  /* of struct ipm_new_part */
    bool text_is_said; /* within an alternative that was not chosen: only its files count */
};

static void add_entity(struct body *b, const struct mime_entity *entity);

static void add_all(struct body *b, const struct mime_entity *multipart)
{
    for (size_t i = 0; i < multipart->part_count; i++)
        add_entity(b, &multipart->parts[i]);
}

/* ---- multipart/alternative ------------------------------------------------------------------- */

/* The first such text in it, not counting enclosed messages. */
static const struct mime_entity *find_shown(const struct mime_entity *entity, const char *type)
{
    const struct mime_entity *found = inbound_is_shown(entity, type) ? entity : NULL;

    for (size_t i = 0; !found && entity->kind == MIME_MULTIPART && i < entity->part_count; i++)
        found = find_shown(&entity->parts[i], type);
    return found;
}

/* Are two of three words of the text in the other one? */
static bool shares_words(struct slice text, struct slice other)
{
    size_t words = 0, shared = 0;

    while (text.len) {
        size_t len = 0;

        while (len < text.len &&
               (ascii_is_alpha(text.p[len]) || ascii_is_digit(text.p[len]) || text.p[len] >= 0x80))
            len++;
        words += len > 0;
        shared += len > 0 && slice_find(other, slice_sub(text, 0, len));
        text = slice_from(text, len + 1);
    }
    return words > 0 && shared * 3 >= words * 2;
}

/* "Your program cannot show this message": short, and the HTML says much more or something else. */
static bool is_stub(struct inbound *in, const struct mime_entity *plain,
                    const struct mime_entity *html)
{
    struct slice text, rich;
    struct arena arena;
    bool stub;

    if (!html || plain->text.len > STUB_MAX)
        return false;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    stub = inbound_ok(in, ipm_source_load(&plain->text, STUB_MAX, &arena, &text)) &&
           inbound_ok(in, mime_html_to_text(&html->text, &arena, &rich)) &&
           (rich.len > text.len + STUB_MAX || !shares_words(text, rich));
    arena_free(&arena);
    return stub;
}

/* The plain text, else the HTML, else the last, which its sender likes best. */
static size_t choose_alternative(struct inbound *in, const struct mime_entity *multipart)
{
    const struct mime_entity *plain = find_shown(multipart, "text/plain");
    const char *type = plain && !is_stub(in, plain, find_shown(multipart, "text/html"))
                           ? "text/plain"
                           : "text/html";
    size_t i = 0;

    while (i + 1 < multipart->part_count && !find_shown(&multipart->parts[i], type))
        i++;
    return i;
}

/* Invitations, and all attachments of Apple Mail, are in the other alternatives. */
static void add_alternative(struct body *b, const struct mime_entity *multipart)
{
    const size_t chosen = choose_alternative(b->in, multipart);

    add_entity(b, &multipart->parts[chosen]);
    b->text_is_said = find_shown(&multipart->parts[chosen], RENDITIONS) != NULL;
    for (size_t i = 0; i < multipart->part_count; i++) {
        if (i != chosen)
            add_entity(b, &multipart->parts[i]);
    }
    b->text_is_said = false;
}

/* ---- multipart/related (RFC 2387) ------------------------------------------------------------ */

static size_t root_of(const struct mime_entity *multipart)
{
    const struct slice start = slice_str(mime_label_parameter(&multipart->type, "start"));

    for (size_t i = 0; start.len && i < multipart->part_count; i++) {
        if (slice_eq(start, slice_str(mime_find_raw(&multipart->parts[i], "Content-ID"))))
            return i;
    }
    return 0;
}

/* Images stay even if their HTML does not: nothing tells a logo from a pasted screenshot. */
static void add_related(struct body *b, const struct mime_entity *multipart)
{
    const size_t root = root_of(multipart);

    add_entity(b, &multipart->parts[root]);
    for (size_t i = 0; i < multipart->part_count; i++) {
        if (i != root)
            add_entity(b, &multipart->parts[i]);
    }
}

/* ---- messages -------------------------------------------------------------------------------- */

/* Must its very octets arrive, or would it mean nothing without its fields? */
static bool stays_mime(const struct inbound *in, const struct mime_entity *entity)
{
    if (mime_is(entity, "multipart/signed"))
        return in->strict || in->m->settings->keep_signed;
    if (mime_is(
            entity,
            "multipart/encrypted|application/pkcs7-mime|application/x-pkcs7-mime|message/partial"))
        return in->strict;
    return mime_is(entity, "message/external-body");
}

static struct slice subtype_of(const struct mime_entity *multipart)
{
    const struct slice subtype = slice_from(slice_str(multipart->type.value), strlen("multipart/"));

    return mime_is_token(subtype) ? subtype : SLICE_LIT("mixed");
}

static void name_multipart(struct inbound *in, const struct mixer_multipart *value,
                           struct ipm_message *out)
{
    struct ipm_extension extension = {.type = mixer_oid_multipart};

    inbound_ok(in, mts_encode(&mixer_type_multipart, value, in->m->arena, &extension.value));
    out->extensions.others = inbound_keep(in, &extension, sizeof(extension));
    out->extensions.other_count = 1;
}

/* Without being told, the way back makes multipart/mixed of several parts that are not all
 * messages (2.2). */
static bool is_implied(const struct mime_entity *multipart)
{
    bool has_leaf = false;

    for (size_t i = 0; i < multipart->part_count; i++)
        has_leaf |= multipart->parts[i].kind == MIME_LEAF;
    return has_leaf && multipart->part_count > 1 && mime_is(multipart, "multipart/mixed");
}

static void make_body(struct inbound *in, const struct mime_entity *entity, bool is_a_message,
                      struct ipm_message *out)
{
    struct body b = {.in = in, .parts = inbound_list()};

    if (in->strict && entity->kind == MIME_MULTIPART && !stays_mime(in, entity)) {
        if (!is_a_message || !is_implied(entity))
            name_multipart(in,
                           &(struct mixer_multipart){.subtype = subtype_of(entity),
                                                     .is_a_message = is_a_message},
                           out);
        inbound_list_parameters(in, entity, &out->extensions.fields);
        add_all(&b, entity);
    } else {
        add_entity(&b, entity);
    }
    out->parts = inbound_items(in, &b.parts, sizeof(*out->parts), &out->part_count);
}

struct ipm_message inbound_ipm(struct inbound *in, const struct mime_entity *message)
{
    struct ipm_message ipm = inbound_heading(in, message);

    make_body(in, message, true, &ipm);
    return ipm;
}

static const char *multipart_subject(struct inbound *in, const struct mime_entity *multipart)
{
    static const char *const subjects[][2] = {
        {"multipart/mixed", "Multipart Message"},
        {"multipart/alternative", "Alternative Body Parts containing the same information"},
        {"multipart/digest", "Message Digest"},
        {"multipart/parallel", "Body Parts interpreted in parallel"},
    };
    const char *other;

    for (size_t i = 0; i < sizeof(subjects) / sizeof(*subjects); i++) {
        if (mime_is(multipart, subjects[i][0]))
            return subjects[i][1];
    }
    other =
        arena_printf(in->m->arena, "Multipart Message (%.*s)", SLICE_ARG(subtype_of(multipart)));
    inbound_ok(in, other ? X4_OK : X4_ENOMEM);
    return other;
}

/* An enclosed message, or a multipart under a made-up heading. */
static void add_message(struct body *b, const struct mime_entity *entity)
{
    struct ipm_new_part part = {.kind = IPM_PART_MESSAGE};
    struct ipm_message ipm = {.importance = IPM_IMPORTANCE_NORMAL};

    if (entity->kind == MIME_MESSAGE) {
        ipm = inbound_ipm(b->in, entity->parts);
        part.delivered = inbound_utctime(b->in, mime_find_raw(entity->parts, "Delivery-Date"));
    } else {
        ipm.this_ipm = inbound_made_id(b->in);
        ipm.subject = multipart_subject(b->in, entity);
        make_body(b->in, entity, false, &ipm);
    }
    part.message = inbound_keep(b->in, &ipm, sizeof(ipm));
    buf_append(&b->parts, &part, sizeof(part));
}

static void add_entity(struct body *b, const struct mime_entity *entity)
{
    if (b->in->error || (b->text_is_said && inbound_is_shown(entity, RENDITIONS)))
        return;
    if (stays_mime(b->in, entity))
        inbound_add_harpoon(b->in, entity, &b->parts);
    else if (entity->kind == MIME_LEAF)
        inbound_add_leaf(b->in, entity, &b->parts);
    else if (entity->kind == MIME_MESSAGE || b->in->strict)
        add_message(b, entity);
    else if (mime_is(entity, "multipart/alternative") && !b->text_is_said)
        add_alternative(b, entity);
    else if (mime_is(entity, "multipart/related"))
        add_related(b, entity);
    else if (mime_is(entity, "multipart/encrypted") && entity->part_count == 2 &&
             mime_is(entity->parts, "application/pgp-encrypted"))
        add_entity(b, &entity->parts[1]); /* the first only says "Version: 1" */
    else
        add_all(b, entity);
}
