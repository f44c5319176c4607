/* SPDX-License-Identifier: Apache-2.0 */
/* Builds failure descriptions and formats them as error messages. */
#include "prog/x400drop/core/failure.h"

#include "base/buf.h"

#include <stdio.h>
#include <string.h>

/* Like snprintf(), for texts where truncation is acceptable. */
__attribute__((format(printf, 3, 4))) static void format_into(char *text, size_t size,
                                                              const char *format, ...)
{
    FORMAT_ARGUMENTS(text, size, format);
}

struct failure failure_at(const char *summary, struct path path, const char *reason)
{
    struct failure failure = {.path = path};

    format_into(failure.summary, sizeof(failure.summary), "%s", summary);
    format_into(failure.reason, sizeof(failure.reason), "%s", reason);
    return failure;
}

void failure_add_prefix(struct failure *failure, const char *prefix)
{
    const struct failure cause = *failure;

    if (*cause.summary)
        format_into(failure->summary, sizeof(failure->summary), "%s: %s", prefix, cause.summary);
    else
        format_into(failure->summary, sizeof(failure->summary), "%s%s", prefix,
                    *cause.path.text ? ":" : "");
}

bool failure_is_set(const struct failure *failure)
{
    return *failure->summary || *failure->path.text || *failure->reason;
}

static struct failure_text format_with_path(const struct failure *failure, const char *path)
{
    const char *space = *failure->summary && *path ? " " : "";
    const bool has_subject = *failure->summary || *path;
    const char *colon = has_subject && *failure->reason ? ": " : "";
    struct failure_text out;

    format_into(out.text, sizeof(out.text), "%s%s%s%s%s", failure->summary, space, path, colon,
                failure->reason);
    /* A file name may contain a line feed, which would break a one-line status. */
    for (char *c = out.text; *c; c++) {
        if ((unsigned char)*c < ' ')
            *c = '?';
    }
    return out;
}

struct failure_text failure_text(const struct failure *failure)
{
    return format_with_path(failure, failure->path.text);
}

/* The first two components of a path are always our own folders, as in "bistro/out/NAME". */
struct failure_text failure_text_without_name(const struct failure *failure)
{
    const char *path = failure->path.text;
    const char *first_slash = strchr(path, '/');
    const char *second_slash = first_slash ? strchr(first_slash + 1, '/') : NULL;

    if (failure->is_file_name)
        return format_with_path(failure, "a file");
    if (!second_slash)
        return failure_text(failure);
    return format_with_path(failure, path_of("%.*s/...", (int)(second_slash - path), path).text);
}
