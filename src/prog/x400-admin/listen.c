/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400-admin/listen.h"

#include "base/error.h"
#include "io/io.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

static bool bind_unix(int fd, const char *path, char url[LISTEN_URL])
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    struct stat s;

    snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
    snprintf(url, LISTEN_URL, "unix:%s", path);
    if (lstat(path, &s) == 0 && S_ISSOCK(s.st_mode) &&
        connect(fd, (struct sockaddr *)&address, sizeof(address)) && errno == ECONNREFUSED)
        unlink(path); /* of an earlier run */
    return bind(fd, (struct sockaddr *)&address, sizeof(address)) == 0 && chmod(path, 0660) == 0;
}

static bool bind_ip(int fd, struct io_addr *address, bool tls, char url[LISTEN_URL])
{
    socklen_t size = sizeof(address->u);
    char text[IO_ADDR_TEXT];
    const int on = 1;
    bool bound;

    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on));
    /* The address of a cluster may be on the other node for now. */
    setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &on, sizeof(on));
    if (address->u.any.sa_family == AF_INET6)
        setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof(on));
    bound = bind(fd, &address->u.any, size) == 0 && getsockname(fd, &address->u.any, &size) == 0;
    io_addr_print(address, true, text);
    snprintf(url, LISTEN_URL, "%s://%s", tls ? "https" : "http", text);
    return bound;
}

struct MHD_Daemon *listen_on(struct console *c, const struct conf_listener *where,
                             char url[LISTEN_URL])
{
    struct io_addr address;
    const bool ip = io_addr_parse(where->address, where->port, &address) == X4_OK;
    const bool tls = ip && conf_bool(&c->conf.top, "tls");
    const int fd = socket(ip ? address.u.any.sa_family : AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    struct MHD_Daemon *server;

    snprintf(url, LISTEN_URL, "%s", where->address);
    if (fd < 0 || !(ip ? bind_ip(fd, &address, tls, url) : bind_unix(fd, where->address, url)) ||
        listen(fd, SOMAXCONN)) {
        console_fail(X4_ENET, "cannot listen on %s: %s", url, strerror(errno));
        if (fd >= 0)
            close(fd);
        return NULL;
    }
    server = http_start(c, fd, tls);
    if (!server)
        console_fail(X4_ENET, "libmicrohttpd cannot serve %s", url);
    return server;
}
