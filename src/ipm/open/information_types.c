/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the encoded information types of a content, such as ia5-text or a character set, by looking
 * at its body parts. A sender declares them in the envelope, so that MTAs on the way know whether
 * the recipient can read the message. */
#include "ipm/open/open.h"
#include "ipm/open/part.h"

#include "base/error.h"

/* The object identifiers id-eit-file-transfer and id-cs-eit-authority. The registration number (ISO
 * 2375) of a character set is appended to the latter. */
#define FILE_TRANSFER "2.6.1.12.0"
#define CHARACTER_SET "1.0.10021.7.1.0"

struct collector {
    struct arena *arena;
    struct ipm_information_types *out;
};

static int collect(const struct collector *c, const struct ipm_source *content, unsigned depth);

static int add(const struct collector *c, const char *type)
{
    for (size_t i = 0; i < c->out->count; i++)
        if (type && strcmp(c->out->names[i], type) == 0)
            return X4_OK;
    if (!type)
        return X4_ENOMEM;
    if (c->out->count == IPM_INFORMATION_TYPES_MAX)
        return X4_ELIMIT;
    c->out->names[c->out->count++] = type;
    return X4_OK;
}

/* A type for each character set that the parameters name. */
static int add_general_text(const struct collector *c, const struct ipm_opened_part *part)
{
    struct ber_list sets = {NULL, 0};
    int error = ber_decode(&ipm_type_general_text_parameters, part->parameters, c->arena, &sets,
                           NULL, NULL);

    if (error || sets.count == 0)
        return error == X4_ENOMEM ? error : add(c, "unknown");
    for (size_t i = 0; i < sets.count && !error; i++)
        error = add(c, arena_printf(c->arena, CHARACTER_SET ".%lld",
                                    (long long)*BER_ITEM(sets, int64_t, i)));
    return error;
}

/* Body parts whose type is one of X.411's built-in ones. */
static const char *built_in(const char *part)
{
    static const char *const same[] = {"ia5-text", "g3-facsimile", "teletex",   "videotex",
                                       "voice",    "sfd",          "mixed-mode"};

    for (size_t i = 0; i < sizeof(same) / sizeof(same[0]); i++)
        if (strcmp(part, same[i]) == 0)
            return same[i];
    return strcmp(part, "g4-class1") == 0 ? "g4-class-1" : NULL;
}

static int add_part(const struct collector *c, const struct ipm_opened_part *part, unsigned depth)
{
    const char *type = built_in(part->about.type);

    if (type)
        return add(c, type);
    if (strcmp(part->about.type, "general-text") == 0)
        return add_general_text(c, part);
    if (strcmp(part->about.type, "file-transfer") == 0)
        return add(c, FILE_TRANSFER);
    if (part->about.kind == IPM_PART_MESSAGE && depth < IPM_NESTING_MAX)
        return collect(c, &part->data, depth + 1);
    if (part->about.kind == IPM_PART_NOTIFICATION)
        return X4_OK;
    return add(c, "unknown");
}

static int collect(const struct collector *c, const struct ipm_source *content, unsigned depth)
{
    struct ipm_opened opened;
    int error = ipm_open_interpersonal(content, c->arena, &opened);

    for (size_t i = 0; i < opened.part_count && !error; i++)
        error = add_part(c, &opened.parts[i], depth);
    return error;
}

int ipm_information_types(const struct ipm_source *content, struct arena *arena,
                          struct ipm_information_types *out)
{
    const struct collector c = {arena, out};

    out->count = 0;
    return collect(&c, content, 0);
}
