/* SPDX-License-Identifier: Apache-2.0 */
/* Writes messages that cannot be converted into the quarantine directory, whose size is limited so
 * that bad input cannot fill the disk. */
#include "gateway/state/quarantine.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

enum { FILES_MAX = 1000, OCTETS_MAX = 1 << 30, NAME_OCTETS = 12 };

static bool has_space(DIR *directory)
{
    const struct dirent *entry;
    int64_t files = 0, octets = 0;
    struct stat s;

    while ((entry = readdir(directory)) != NULL) {
        if (fstatat(dirfd(directory), entry->d_name, &s, 0) == 0 && S_ISREG(s.st_mode)) {
            files++;
            octets += s.st_size;
        }
    }
    errno = EDQUOT;
    return files < FILES_MAX && octets < OCTETS_MAX;
}

static bool write_copy(FILE *file, struct slice head, struct spool *input)
{
    const struct ipm_source source = spool_source(input);
    struct run run = {&source, 0, source.len};
    uint8_t buffer[PIECE];

    if (head.len)
        fwrite(head.p, 1, head.len, file);
    while (run.len > 0) {
        const struct slice piece = run_take(&run, buffer, sizeof(buffer));

        if (!piece.p)
            return false;
        fwrite(piece.p, 1, piece.len, file);
    }
    return fflush(file) == 0 && !ferror(file) && fsync(fileno(file)) == 0;
}

/* The directory may be new, so its own name is flushed too. */
static bool flush_names(DIR *directory)
{
    const int parent = openat(dirfd(directory), "..", O_RDONLY | O_CLOEXEC);
    const bool flushed = parent >= 0 && fsync(parent) == 0 && fsync(dirfd(directory)) == 0;

    if (parent >= 0)
        close(parent);
    return flushed;
}

/* Returns 0, or the errno of what has failed. */
static int keep(const char *folder, const char *path, struct slice head, struct spool *input)
{
    DIR *directory = mkdir(folder, 0700) == 0 || errno == EEXIST ? opendir(folder) : NULL;
    FILE *file = directory && has_space(directory) ? fopen(path, "we") : NULL;
    const int cause = file && write_copy(file, head, input) && flush_names(directory) ? 0 : errno;

    if (file)
        fclose(file);
    if (file && cause)
        unlink(path);
    if (directory)
        closedir(directory);
    return cause;
}

bool quarantine(const struct gateway *g, const struct quarantine_copy *copy, const char *reason)
{
    char folder[PATH_MAX];
    struct buf path;
    int cause;

    snprintf(folder, sizeof(folder), "%s/quarantine", conf_str(&g->node, "state"));
    buf_init(&path, PATH_MAX);
    buf_printf(&path, "%s/", folder);
    buf_hex(&path, slice_make(copy->digest->octets, NAME_OCTETS));
    buf_text(&path, copy->extension);
    cause = buf_cstr(&path) ? keep(folder, (const char *)path.p, copy->head, copy->rest) : ENOMEM;
    if (cause)
        GATEWAY_EVENT(g, EVENT_GATEWAY_NOT_QUARANTINED, EV_STR("detail", reason),
                      EV_STR("directory", folder), EV_STR("cause", strerror(cause)));
    else
        GATEWAY_EVENT(g, EVENT_GATEWAY_QUARANTINED, EV_STR("detail", reason),
                      EV_SLICE("file", buf_view(&path)));
    buf_free(&path);
    return cause == 0;
}
