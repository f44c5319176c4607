/* SPDX-License-Identifier: Apache-2.0 */
#include "io/vacant.h"

#include "base/error.h"
#include "io/io_uv.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

enum { WHY_MAX = 192 };

int io_knock(const char *path)
{
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int cause = 0;

    if (fd < 0)
        return errno;
    snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
    if (connect(fd, (const struct sockaddr *)&address, sizeof(address)) && errno != EAGAIN)
        cause = errno;
    close(fd);
    return cause;
}

/* A socket on which nobody listens is left over, and the start removes it. */
static int try_path(const char *path, char why[WHY_MAX])
{
    char copy[PATH_MAX];
    struct stat st;
    int cause = lstat(path, &st) ? errno : S_ISSOCK(st.st_mode) ? io_knock(path) : ENOTSOCK;

    snprintf(copy, sizeof(copy), "%s", path);
    if (cause == ENOENT || cause == ECONNREFUSED) {
        if (access(dirname(copy), W_OK | X_OK) == 0)
            return X4_OK;
        cause = errno;
    }
    snprintf(why, WHY_MAX, "%s",
             !cause              ? "another process listens there"
             : cause == ENOTSOCK ? "exists and is not a socket"
             : cause == ENOENT   ? "its directory is missing, unless the systemd unit makes it"
                                 : strerror(cause));
    return cause ? X4_EIO : X4_EBUSY;
}

void io_tell_unless_vacant(const char *program, const char *address, uint16_t port, bool freebind)
{
    struct io_listen_params params = {.freebind = freebind};
    char text[IO_ADDR_TEXT], why[WHY_MAX];
    int error;

    if (io_addr_parse(address, port, &params.local) == X4_OK) {
        io_addr_print(&params.local, true, text);
        address = text;
        error = io_uv_try_address(&params, why, sizeof(why));
    } else {
        error = try_path(address, why);
    }
    if (error == X4_EBUSY)
        printf("%s: %s; %s starts only after the process that has it has ended\n", address, why,
               program);
    else if (error)
        printf("%s: %s; %s starts only after that has changed\n", address, why, program);
}
