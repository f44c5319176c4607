/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the tar archive of a support bundle, and the README.txt that lists its parts. */
#include "prog/x400ctl/support/support.h"

#include "base/json.h"
#include "base/tar.h"
#include "base/units.h"
#include "conf/document/document.h"
#include "os/clock/clock.h"

#include <stdlib.h>

enum { README_MAX = 1 * MIB, REASON_MAX = 2 * KIB };

static const char zeros[TAR_END];

static const char introduction[] =
    "This is a support bundle of x400d, written by x400ctl support-bundle.\n"
    "\n"
    "It contains no passwords, private keys, subjects or message contents. It does\n"
    "contain host names, IP addresses, the names and mail addresses of users and\n"
    "partners, and anything that administrators have typed into notes and comments.\n"
    "All files are text, so you can review and edit them before sending.\n";

static void write_member(struct bundle *bundle, const char *name, struct slice content)
{
    struct tar_header header;
    char path[sizeof(header.name)];
    const struct tar_file member = {
        .name = path, .size = (int64_t)content.len, .time_s = clock_wall_ms() / 1000};

    snprintf(path, sizeof(path), "%s/%s", bundle->folder, name);
    tar_make_header(&member, &header);
    fwrite(&header, sizeof(header), 1, bundle->file);
    if (content.len > 0)
        fwrite(content.p, content.len, 1, bundle->file);
    fwrite(zeros, 1, tar_padded(content.len) - content.len, bundle->file);
}

void bundle_add(struct bundle *bundle, struct bundle_part part, struct slice content)
{
    write_member(bundle, part.name, content);
    json_array_append_new(bundle->members,
                          json_pack("{ss,ss}", "name", part.name, "description", part.description));
}

void bundle_add_log(struct bundle *bundle, struct bundle_part part, struct slice text)
{
    struct buf masked;

    buf_init(&masked, SIZE_MAX);
    quotes_mask_lines(bundle, text, &masked);
    bundle_add(bundle, part, buf_view(&masked));
    buf_free(&masked);
}

void bundle_add_configuration(struct bundle *bundle, struct bundle_part part, const json_t *masked)
{
    char *yaml = masked ? conf_yaml_print(masked) : NULL;

    if (yaml)
        bundle_add(bundle, part, slice_str(yaml));
    else
        bundle_note_missing(bundle, part.name, "out of memory");
    free(yaml);
}

void bundle_note_missing(struct bundle *bundle, const char *name, const char *format, ...)
{
    char reason[REASON_MAX];

    FORMAT_ARGUMENTS(reason, sizeof(reason), format);
    json_array_append_new(bundle->missing, json_pack("{ss,ss}", "name", name, "reason", reason));
}

static void list_parts(struct buf *text, const json_t *parts, const char *detail)
{
    JSON_FOR(part, parts)
        buf_printf(text, "  %-28s %s\n", x4_json_text(part, "name"), x4_json_text(part, detail));
}

void bundle_finish(struct bundle *bundle)
{
    struct buf text;

    buf_init(&text, README_MAX);
    buf_printf(&text, "%s\nContents:\n", introduction);
    list_parts(&text, bundle->members, "description");
    if (json_array_size(bundle->missing) > 0) {
        quotes_mask_json(bundle, bundle->missing);
        buf_text(&text, "\nCould not be collected:\n");
        list_parts(&text, bundle->missing, "reason");
    }
    write_member(bundle, "README.txt", buf_view(&text));
    fwrite(zeros, 1, TAR_END, bundle->file);
    buf_free(&text);
}
