/* SPDX-License-Identifier: Apache-2.0 */
/* Packs a file into a body part (file_part.h). */
#include "ua/file_part.h"

#include "base/error.h"
#include "ipm/open/interchange.h"
#include "ipm/write/verbatim_text.h"
#include "ipm/write/write.h"
#include "ua/encoding_check.h"

static size_t find_set_switch(void *found, struct slice in, bool more, struct buf *out)
{
    (void)more;
    (void)out;
    *(bool *)found |= ua_has_set_switch(in);
    return in.len;
}

/* We recognise UTF-16 in a general text, but other software takes parts of its characters for
 * escape sequences and shifts. */
static int check_no_set_switch(const struct ipm_source *octets)
{
    bool found = false;
    const int error = ipm_filter_scan(&(struct ipm_filter){find_set_switch, &found, 0}, octets);

    return !error && found ? X4_EUNSUPP : error;
}

/* The recipient's software removes escape sequences and shifts from a text. Returns X4_EUNSUPP if
 * it would remove some of the file's own octets. Only an interchange that declares escape sequences
 * (UNOX) may contain them. */
static int check_text_round_trip(const struct ipm_new_part *part, uint64_t length,
                                 struct arena *arena)
{
    const struct ipm_message trial = {.this_ipm.local = "1", .parts = part, .part_count = 1};
    struct ipm_written written;
    struct ipm_opened opened;
    struct ipm_interchange_head head;
    struct ipm_verbatim read;
    int error = ipm_write(&trial, arena, &written);

    if (!error)
        error = ipm_open(&written.content, arena, &opened);
    if (!error && !opened.parts[0].undecoded.read)
        error = X4_EUNSUPP;
    if (!error)
        error = ipm_verbatim(&opened.parts[0], arena, &read);
    if (!error)
        error = ipm_interchange_head(&read.octets, &head);
    if (error)
        return error;
    if (head.wide_charset && opened.parts[0].type == IPM_EXT_GENERAL_TEXT)
        return check_no_set_switch(&read.octets);
    if (read.has_escapes && opened.parts[0].type == IPM_EXT_GENERAL_TEXT && head.level != 'X')
        return X4_EUNSUPP;
    return read.octets.len == length ? X4_OK : X4_EUNSUPP;
}

static int pack_text(struct ua_file file, struct arena *arena, struct ipm_new_part *out)
{
    struct ipm_source *tlv = arena_alloc(arena, sizeof(*tlv));
    enum charset set = CHARSET_ASCII;
    int error = tlv ? X4_OK : X4_ENOMEM;

    if (!error && strcmp(file.send_as, "ia5") != 0)
        error = ipm_verbatim_set(file.octets, &set);
    if (set != CHARSET_ASCII && file.set > CHARSET_ASCII)
        set = file.set;
    if (!error)
        error = ipm_verbatim_text(file.octets, set, arena, tlv);
    *out = (struct ipm_new_part){IPM_PART_OTHER, .source = tlv};
    return error ? error : check_text_round_trip(out, file.octets->len, arena);
}

int ua_pack_file(struct ua_file file, struct arena *arena, struct ipm_new_part *out)
{
    *out = (struct ipm_new_part){.name = file.name, .source = file.octets};
    if (strcmp(file.send_as, "file") == 0)
        out->kind = IPM_PART_FILE;
    else if (strcmp(file.send_as, "binary") == 0)
        out->kind = IPM_PART_BILATERAL;
    else if (strcmp(file.send_as, "x435") == 0)
        out->kind = IPM_PART_INTERCHANGE;
    else
        return pack_text(file, arena, out);
    return X4_OK;
}
