/* SPDX-License-Identifier: Apache-2.0 */
/* Holds a message while it passes through the gateway: in memory while it is short, and then in a
 * file without a name, which vanishes with the process. A long message fails rather than fill the
 * disk beyond minimum-free-disk. */
#include "gateway/state/spool.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum { HELD_MAX = 64 * 1024 };

static int open_nameless(const char *directory)
{
    char path[PATH_MAX];
    int fd = open(directory, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);

    if (fd >= 0 || errno != EOPNOTSUPP)
        return fd;
    snprintf(path, sizeof(path), "%s/spool.XXXXXX", directory);
    fd = mkostemp(path, O_CLOEXEC);
    if (fd >= 0)
        unlink(path);
    return fd;
}

void spool_open(struct spool *s, const struct gateway *g)
{
    *s = (struct spool){.directory = conf_str(&g->node, "state"), .in_memory = true, .fd = -1};
    s->reserve = (uint64_t)conf_int(&g->node, "minimum-free-disk") * MIB;
    buf_init(&s->held, HELD_MAX);
}

static void write_file(struct spool *s, struct slice octets)
{
    if (!s->cause && octets.len && fwrite(octets.p, 1, octets.len, s->file) < octets.len)
        s->cause = errno;
}

static void move_to_disk(struct spool *s)
{
    s->in_memory = false;
    s->fd = open_nameless(s->directory);
    s->file = s->fd >= 0 ? fdopen(s->fd, "w") : NULL;
    s->cause = s->file ? 0 : errno;
    if (!s->file && s->fd >= 0)
        close(s->fd);
    write_file(s, buf_view(&s->held));
    buf_free(&s->held);
}

static bool is_near_full(const struct spool *s)
{
    struct statvfs disk;

    return fstatvfs(s->fd, &disk) == 0 && (uint64_t)disk.f_bavail * disk.f_frsize < s->reserve;
}

/* The queues of both neighbours may be on this disk, so the spool leaves them some space. Its first
 * MiB is always written, so that those queues can drain when the disk is nearly full. */
void spool_write(struct spool *s, struct slice octets)
{
    if (!s->cause && s->in_memory && s->len + octets.len > HELD_MAX)
        move_to_disk(s);
    if (!s->cause && s->len / MIB != (s->len + octets.len) / MIB && is_near_full(s))
        s->cause = ENOSPC;
    if (s->in_memory)
        buf_slice(&s->held, octets);
    else
        write_file(s, octets);
    if (s->in_memory && s->held.error)
        s->cause = ENOMEM;
    s->len += octets.len;
}

int spool_end(struct spool *s, struct why *why)
{
    if (!s->cause && s->file && fflush(s->file))
        s->cause = errno;
    errno = s->cause;
    return s->cause ? why_errno(why, "the gateway's spool") : X4_OK;
}

static int read_at(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct spool *s = ctx;
    ssize_t count;

    if (s->in_memory) {
        const struct slice piece = slice_sub(buf_view(&s->held), (size_t)offset, len);

        if (piece.len)
            memcpy(to, piece.p, piece.len);
        *got = piece.len;
        return X4_OK;
    }
    count = pread(s->fd, to, len, (off_t)offset);
    *got = count > 0 ? (size_t)count : 0;
    return count < 0 ? X4_EIO : X4_OK;
}

struct ipm_source spool_source(struct spool *s)
{
    return (struct ipm_source){.read = read_at, .ctx = s, .len = s->len};
}

void spool_close(struct spool *s)
{
    buf_free(&s->held);
    if (s->file)
        fclose(s->file);
    *s = (struct spool){.fd = -1};
}

struct slice run_take(struct run *run, uint8_t *buffer, size_t max)
{
    const size_t len = run->len < max ? (size_t)run->len : max;

    if (ipm_source_read(run->source, run->offset, buffer, len))
        return SLICE_NONE;
    run->offset += len;
    run->len -= len;
    return slice_make(buffer, len);
}
