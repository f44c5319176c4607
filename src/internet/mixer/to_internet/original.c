/* SPDX-License-Identifier: Apache-2.0 */
/* Restores mail that came from the Internet and now returns there. If a file is marked as the
 * original of the parts beside it and those are unchanged, it is sent in their place
 * (internet/mixer/original.h). If the original of signed mail cannot be restored, a line tells the
 * reader which attachment can be verified. */
#include "internet/mixer/to_internet/draft.h"

#include "internet/mime/entity.h"

/* Writes a file that holds a MIME entity as that entity. If it cannot be sent unchanged, this
 * writes nothing and returns false. */
static bool put_entity(struct draft *d, const struct ipm_opened_part *part)
{
    struct draft_body body = {.source = part->data};
    struct mime_lines lines = {0};
    struct carried fields;

    body.from = carried_read(d, &body.source, &fields);
    draft_survey(d, &body, &lines);
    /* The length must stay the same. Otherwise NULs or line ends would be changed, which would
     * break a signature. */
    return body.from && lines.len == body.source.len - body.from && draft_entity(d, &fields, body);
}

/* Finds out whether the entity can be sent as it is, by writing it and taking it back. */
static bool entity_fits(struct draft *d, const struct ipm_opened_part *part)
{
    const size_t len = d->text.len, header_place = d->header_place;
    struct draft_body **const last_body = d->last_body;
    bool fits;

    d->header_place = len;
    fits = put_entity(d, part);
    d->text.len = len;
    d->header_place = header_place;
    d->last_body = last_body;
    *last_body = NULL;
    return fits;
}

static bool is_leaf(struct draft *d, const struct carried *fields)
{
    const char *type = draft_media_type(d, carried_find(fields, "content-type"));

    return type && !mime_name_in(type, "multipart/*|message/*");
}

/* Does the part have a field that marks it as an original? */
static bool read_claim(struct draft *d, const struct ipm_opened_part *part,
                       struct mixer_original *out)
{
    struct carried fields;
    struct slice value;

    /* The sender can compute the digest, and could thus hide any part behind a harmless original.
     */
    if (d->m->must_be_complete)
        return false;
    if (part->about.kind != IPM_PART_FILE)
        return false;
    fields = draft_mime_fields(d, part);
    value = carried_find(&fields, MIXER_ORIGINAL_FIELD);
    return value.len && mixer_original_read((const char *)value.p, out) && is_leaf(d, &fields);
}

static bool claim_holds(struct draft *d, const struct ipm_opened_part *part,
                        const struct mixer_original *claim)
{
    char digest[MIXER_ORIGINAL_DIGEST + 1] = "";

    return draft_ok(d, mixer_original_digest(part - claim->before, claim->before, digest)) &&
           draft_ok(d, mixer_original_digest(part + 1, claim->after, digest)) &&
           strcmp(digest, claim->digest) == 0 &&
           (claim->kind != MIXER_WAS_ENTITY || entity_fits(d, part));
}

static bool is_signed_entity(struct draft *d, const struct ipm_opened_part *file)
{
    struct carried fields;
    const char *type;

    carried_read(d, &file->data, &fields);
    type = draft_media_type(d, carried_find(&fields, "content-type"));
    return type && mime_name_in(type, "multipart/signed");
}

/* The parts are walked from the end, because those that were made from signed mail may include
 * originals of their own, and the outer original comes last. No part is digested twice, whatever
 * the fields claim. */
const struct draft_part *draft_parts(struct draft *d, const struct ipm_opened *ipm, size_t *count)
{
    const size_t room = 2 * ipm->part_count; /* each may have a pointer */
    struct draft_part *parts = draft_array(d, room + 1, sizeof(*parts));
    size_t first = room, unclaimed = ipm->part_count;

    for (size_t i = ipm->part_count; parts && i-- > 0;) {
        struct draft_part part = {.part = &ipm->parts[i], .number = i + 1};
        struct mixer_original claim = {.before = 0};

        if (i < unclaimed && read_claim(d, part.part, &claim) && claim.before <= i &&
            claim.after < unclaimed - i) {
            unclaimed = i - claim.before;
            part.is_original = claim_holds(d, part.part, &claim);
            part.kind = claim.kind;
        }
        if (part.is_original) {
            first += claim.after;
            i = unclaimed;
        }
        parts[--first] = part;
        if (!part.is_original && part.kind == MIXER_WAS_ENTITY && is_signed_entity(d, part.part))
            parts[--first] = (struct draft_part){.part = part.part, .is_pointer = true};
    }
    *count = room - first;
    return parts ? parts + first : NULL;
}

/* No mail program finds the signature in the converted parts, so a line points to the attachment
 * that can be verified. */
void draft_point_to_signed(struct draft *d, const struct ipm_opened_part *file)
{
    const struct slice name = file->about.name;
    const char *line = arena_printf(
        d->m->arena, "[This mail was signed. Only the attachment %.*s can be verified.]\r\n",
        SLICE_ARG(mime_is_token(name) ? name : SLICE_LIT("that follows")));

    if (draft_ok(d, line ? X4_OK : X4_ENOMEM))
        mime_put_text_part(&d->text, "text/plain", slice_str(line));
}

/* Sends an original in place of the parts that were made from it. A text gets no file name: had it
 * had one in the mail, it would have been treated as a plain attachment. */
void draft_original(struct draft *d, const struct draft_part *original)
{
    const struct carried fields = draft_mime_fields(d, original->part);
    const struct slice type = carried_find(&fields, "content-type");

    if (original->kind == MIXER_WAS_ENTITY && put_entity(d, original->part))
        return;
    if (original->kind == MIXER_WAS_ALTERNATIVE ||
        !slice_starts_with_nocase(type, SLICE_LIT("text/"))) {
        draft_attachment(d, original->part, original->number);
        return;
    }
    mime_put_field(&d->text, "Content-Type", type);
    draft_exact_text(d, &original->part->data);
}
