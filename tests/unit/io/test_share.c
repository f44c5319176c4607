/* SPDX-License-Identifier: Apache-2.0 */
/* A listener for every address beside one for a single address. */
#include "io/server_socket.h"
#include "loop.h"

#include <unistd.h>

static int reservation;
static uint16_t reserved_port;

/* A port that is free on 127.0.0.1 may be in use by another test on another address. A socket that
 * is bound to all addresses keeps the kernel from assigning its port to anyone else. It does not
 * conflict with our listeners, because it does not listen. */
static int reserve_port(void **state)
{
    struct io_addr any;
    socklen_t size = sizeof(any.u);

    (void)state;
    assert_int_equal(io_addr_parse("0.0.0.0", 0, &any), X4_OK);
    reservation = io_bind_tcp(&any, 0);
    assert_true(reservation >= 0);
    assert_int_equal(getsockname(reservation, &any.u.any, &size), 0);
    reserved_port = io_addr_port(&any);
    return 0;
}

static int release_port(void **state)
{
    (void)state;
    return close(reservation);
}

static int listen_everywhere(struct bench *b, bool shared, struct io_listener **l)
{
    struct io_listen_params params = {.on_incoming = bench_incoming, .ctx = b, .shared = shared};
    char text[TEXT_MAX] = "";
    int error;

    assert_int_equal(io_addr_parse("0.0.0.0", io_addr_port(&b->addr), &params.local), X4_OK);
    error = b->io->ops->listen(b->io, &params, l, text, sizeof(text));
    if (error)
        assert_string_equal(text, "address and port already in use");
    return error;
}

static void call(struct bench *b, const char *host)
{
    const unsigned before = b->incoming;
    struct io_addr to;
    int fd;

    assert_int_equal(io_addr_parse(host, io_addr_port(&b->addr), &to), X4_OK);
    fd = caller(&to);
    RUN_UNTIL(b, b->incoming > before);
    assert_true(io_addr_same_host(&b->seen_local, &to));
    close(fd);
}

/* Another program at another address of the machine. */
static int stranger(uint16_t port)
{
    struct io_addr at;
    int fd;

    assert_int_equal(io_addr_parse("127.0.0.2", port, &at), X4_OK);
    fd = io_listen_tcp(&at, 0);
    assert_true(fd >= 0);
    return fd;
}

static void each_hears_his_callers(void **state)
{
    struct bench *b = bench_on_port(reserved_port);
    struct io_listener *all = NULL, *more = NULL;

    (void)state;
    b->refuse = true;
    assert_int_equal(listen_everywhere(b, true, &all), X4_EBUSY);
    b->io->ops->listener_share(b->listener, true);
    assert_int_equal(listen_everywhere(b, false, &all), X4_EBUSY);
    assert_int_equal(listen_everywhere(b, true, &all), X4_OK);
    b->io->ops->listener_share(b->listener, false);
    assert_int_equal(listen_everywhere(b, false, &more), X4_EBUSY);
    call(b, "127.0.0.1");
    call(b, "127.0.0.3");
    b->io->ops->listener_free(&b->listener);
    run_for(b, 0);
    call(b, "127.0.0.1");
    b->io->ops->listener_free(&all);
    bench_free(b);
}

static void a_stranger_is_in_the_way(void **state)
{
    struct bench *b = bench_on_port(reserved_port);
    const int other = stranger(io_addr_port(&b->addr));
    struct io_listener *all = NULL;

    (void)state;
    b->refuse = true;
    b->io->ops->listener_share(b->listener, true);
    assert_int_equal(listen_everywhere(b, true, &all), X4_EBUSY);
    b->io->ops->listener_share(b->listener, false);
    call(b, "127.0.0.1");
    close(other);
    bench_free(b);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(each_hears_his_callers, reserve_port, release_port),
        cmocka_unit_test_setup_teardown(a_stranger_is_in_the_way, reserve_port, release_port),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
