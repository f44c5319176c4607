/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the listening sockets that a daemon's configuration names, or for the option -t only finds
 * out whether they could be opened. */
#include "daemon/listener.h"

#include "base/error.h"
#include "confine/privileges.h"
#include "io/io_uv.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <unistd.h>

enum { WHY_MAX = 192 };

/* Returns whether it is a TCP address, and only then sets *address. */
static bool parse(const struct conf_listener *at, struct io_addr *address,
                  char name[DAEMON_LISTENER_NAME])
{
    const bool is_tcp = io_addr_parse(at->address, at->port, address) == X4_OK;

    if (is_tcp)
        io_addr_print(address, true, name);
    else
        memcpy(name, at->address, DAEMON_LISTENER_NAME);
    return is_tcp;
}

int daemon_listen(const struct daemon_listener *l, char name[DAEMON_LISTENER_NAME])
{
    struct io_addr address;
    socklen_t size = sizeof(address.u);
    int fd;

    if (!parse(&l->at, &address, name))
        return io_listen_unix(name, l->mode, privileges_group(l->group), SOMAXCONN);
    fd = io_listen_tcp(&address, l->tcp_flags);
    if (fd >= 0 && getsockname(fd, &address.u.any, &size) == 0)
        io_addr_print(&address, true, name);
    return fd;
}

void daemon_report_address(const struct conf_listener *at, json_t *addresses)
{
    struct io_addr address;
    char text[IO_ADDR_TEXT];

    if (io_addr_parse(at->address, 0, &address) != X4_OK || io_addr_is_loopback(&address))
        return;
    io_addr_print(&address, false, text);
    json_object_set_new(addresses, text, json_boolean(!io_address_is_unavailable(&address)));
}

/* cause is an errno value, or 0 if a connection to the socket succeeded. */
static const char *describe_obstacle(int cause)
{
    switch (cause) {
    case 0: return "another process is listening on this socket";
    case ENOTSOCK: return "exists and is not a socket";
    case ENOENT: return "the directory does not exist (the systemd unit may create it)";
    default: return strerror(cause);
    }
}

/* A stale socket is no obstacle, because it is removed at startup. */
static int try_path(struct conf_listener at, char why[WHY_MAX])
{
    int cause = io_probe_unix(at.address);

    if (cause == ENOENT || cause == ECONNREFUSED) {
        if (access(dirname(at.address), W_OK | X_OK) == 0)
            return X4_OK;
        cause = errno;
    }
    snprintf(why, WHY_MAX, "%s", describe_obstacle(cause));
    return cause ? X4_EIO : X4_EBUSY;
}

void daemon_test_listener(const char *program, const struct daemon_listener *l)
{
    struct io_listen_params params = {.freebind = l->tcp_flags & IO_FREEBIND};
    char name[DAEMON_LISTENER_NAME], why[WHY_MAX];
    const int error = parse(&l->at, &params.local, name)
                          ? io_uv_try_address(&params, why, sizeof(why))
                          : try_path(l->at, why);

    if (error == X4_EBUSY)
        printf("%s: %s; %s cannot start until the other process exits (ignore this if %s is "
               "already running)\n",
               name, why, program, program);
    else if (error)
        printf("%s: %s; %s cannot start until this is fixed\n", name, why, program);
}
