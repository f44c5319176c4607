/* SPDX-License-Identifier: Apache-2.0 */
/* Listening sockets: what is replaced at the path of a Unix socket, and what stays. */
#include "io/server_socket.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

static char directory[] = "/tmp/x400socket.XXXXXX", path[64];

static int listen_at_path(mode_t mode)
{
    return io_listen_unix(path, mode, (gid_t)-1, 1);
}

static void only_a_stale_socket_is_replaced(void **state)
{
    struct stat file;
    int fd;

    (void)state;
    assert_int_equal(io_probe_unix(path), ENOENT);
    fd = listen_at_path(0600);
    assert_true(fd >= 0);
    for (int i = 0; i < 4; i++) /* These are more than its backlog takes. */
        assert_int_equal(io_probe_unix(path), 0);
    assert_int_equal(listen_at_path(0600), -1);
    assert_int_equal(errno, EADDRINUSE);
    assert_int_equal(io_probe_unix(path), 0);

    close(fd);
    assert_int_equal(io_probe_unix(path), ECONNREFUSED);
    assert_int_equal(access(path, F_OK), 0);
    fd = listen_at_path(0664);
    assert_true(fd >= 0);
    assert_int_equal(stat(path, &file), 0);
    assert_int_equal(file.st_mode & 0777, 0664);
    close(fd);
    assert_int_equal(io_remove_stale_unix(path), ECONNREFUSED);
    assert_int_equal(io_probe_unix(path), ENOENT);
}

static void another_file_stays(void **state)
{
    (void)state;
    assert_int_equal(mkfifo(path, 0600), 0);
    assert_int_equal(io_remove_stale_unix(path), ENOTSOCK);
    assert_int_equal(listen_at_path(0600), -1);
    assert_int_equal(errno, EADDRINUSE);
    assert_int_equal(unlink(path), 0);
}

static void ipv4_reaches_an_ipv6_socket_only_on_request(void **state)
{
    struct io_addr mapped;
    int fd;

    (void)state;
    assert_int_equal(io_addr_parse("::ffff:127.0.0.1", 0, &mapped), 0);
    fd = io_listen_tcp(&mapped, IO_DUAL_STACK);
    if (fd < 0 && errno == EAFNOSUPPORT)
        skip();
    assert_true(fd >= 0);
    close(fd);
    assert_int_equal(io_listen_tcp(&mapped, 0), -1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_a_stale_socket_is_replaced),
        cmocka_unit_test(another_file_stays),
        cmocka_unit_test(ipv4_reaches_an_ipv6_socket_only_on_request),
    };
    int failed;

    if (!mkdtemp(directory))
        return 1;
    snprintf(path, sizeof(path), "%s/socket", directory);
    failed = cmocka_run_group_tests(tests, NULL, NULL);
    rmdir(directory);
    return failed;
}
