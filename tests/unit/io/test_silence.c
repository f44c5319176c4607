/* SPDX-License-Identifier: Apache-2.0 */
/* A peer that is gone, and one that is there and does not read. What the kernel knows of them, and
 * the time, is the test's. */
#include "io/uv_internal.h"
#include "loop.h"

uint64_t __wrap_uv_now(const uv_loop_t *loop);
bool __wrap_uv_socket_waits(const uv_tcp_t *tcp, int64_t *silent_ms);

static struct {
    int64_t now;
    bool waits;              /* something is not acknowledged; */
    int64_t acknowledged_at; /* anything was */
} kernel;

uint64_t __wrap_uv_now(const uv_loop_t *loop)
{
    (void)loop;
    return (uint64_t)kernel.now;
}

bool __wrap_uv_socket_waits(const uv_tcp_t *tcp, int64_t *silent_ms)
{
    (void)tcp;
    *silent_ms = kernel.now - kernel.acknowledged_at;
    return kernel.waits;
}

enum { HOUR_MS = 60 * 60 * 1000, EVERY_MS = 30 * 1000 };

/* How long the connection lives, up to an hour, with a peer that acknowledges something now and
 * then, or not. */
static int64_t lives(bool waits, bool acknowledges)
{
    struct bench *b = bench_new();
    struct end client;
    int64_t began;

    kernel.now = kernel.acknowledged_at = HOUR_MS;
    bench_join(b, &client);
    kernel.now += EVERY_MS; /* nothing was to be said for a while */
    began = kernel.now;
    kernel.waits = waits;
    while (!client.closed && kernel.now < began + HOUR_MS) {
        uv_conns_check((struct io_uv *)(void *)b->io);
        kernel.now += UV_CHECK_MS;
        if (acknowledges && kernel.now % EVERY_MS == 0)
            kernel.acknowledged_at = kernel.now - 1;
    }
    if (client.closed) {
        assert_int_equal(client.error, X4_ETIMEOUT);
        assert_non_null(strstr(client.text, "the peer does not answer"));
    }
    buf_free(&client.got);
    bench_free(b);
    return kernel.now - began;
}

static void who_is_gone_is_noticed(void **state)
{
    (void)state;
    assert_in_range(lives(true, false), IO_SILENT_MS, IO_SILENT_MS + 2 * UV_CHECK_MS);
}

static void who_does_not_read_is_there(void **state)
{
    (void)state;
    assert_int_equal(lives(true, true), HOUR_MS);
}

static void who_has_nothing_to_acknowledge_is_there(void **state)
{
    (void)state;
    assert_int_equal(lives(false, false), HOUR_MS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(who_is_gone_is_noticed),
        cmocka_unit_test(who_does_not_read_is_there),
        cmocka_unit_test(who_has_nothing_to_acknowledge_is_there),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
