/* SPDX-License-Identifier: Apache-2.0 */
/* Names, and a resolver that has no answer to some of them: "dead..." waits until the gate opens.
 * "localhost" is known whatever the machine's own files say. */
#include "loop.h"

#include <netdb.h>
#include <pthread.h>

int __real_getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
                       struct addrinfo **out);
int __wrap_getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
                       struct addrinfo **out);

/* Each test has a gate of its own, because a lookup that nobody waits for any more may reach its
 * gate when the next test has begun. */
static struct gate {
    pthread_mutex_t lock;
    pthread_cond_t moved;
    bool open;
    unsigned before; /* lookups that wait there */
} dead_gate = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, false, 0},
  late_gate = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, false, 0};

int __wrap_getaddrinfo(const char *name, const char *service, const struct addrinfo *hints,
                       struct addrinfo **out)
{
    struct gate *gate = strcmp(name, "dead.late") == 0 ? &late_gate : &dead_gate;

    if (strcmp(name, "localhost") == 0)
        return __real_getaddrinfo("127.0.0.1", service, hints, out);
    if (strncmp(name, "dead", 4) != 0)
        return __real_getaddrinfo(name, service, hints, out);
    pthread_mutex_lock(&gate->lock);
    gate->before++;
    pthread_cond_broadcast(&gate->moved);
    while (!gate->open)
        pthread_cond_wait(&gate->moved, &gate->lock);
    gate->before--;
    pthread_cond_broadcast(&gate->moved);
    pthread_mutex_unlock(&gate->lock);
    return EAI_AGAIN;
}

static unsigned before_gate(struct gate *gate)
{
    unsigned n;

    pthread_mutex_lock(&gate->lock);
    n = gate->before;
    pthread_mutex_unlock(&gate->lock);
    return n;
}

static void open_gate(struct gate *gate)
{
    pthread_mutex_lock(&gate->lock);
    gate->open = true;
    pthread_cond_broadcast(&gate->moved);
    while (gate->before)
        pthread_cond_wait(&gate->moved, &gate->lock);
    pthread_mutex_unlock(&gate->lock);
}

struct answer {
    struct io *io;
    struct io_lookup *lookup;
    unsigned done;
    int error;
    unsigned count;
    struct io_addr first;
};

static void on_answer(void *ctx, int error, const struct io_addr *addrs, unsigned count)
{
    struct answer *a = ctx;

    a->lookup = NULL;
    a->done++;
    a->error = error;
    a->count = count;
    if (count)
        a->first = addrs[0];
    io_uv_stop(a->io);
}

static int look_up(struct answer *a, const char *name, bool doubtful)
{
    const struct io_resolve_params params = {
        .name = name, .port = 102, .doubtful = doubtful, .done = on_answer, .ctx = a};

    return a->io->ops->resolve(a->io, &params, &a->lookup);
}

static void names_resolve(void **state)
{
    static const char *const names[] = {"127.0.0.1", "localhost"};
    struct bench *b = bench_new();

    (void)state;
    for (int i = 0; i < 2; i++) {
        struct answer a = {.io = b->io};

        assert_int_equal(look_up(&a, names[i], false), X4_OK);
        assert_int_equal(a.done, 0);
        RUN_UNTIL(b, a.done);
        assert_int_equal(a.error, X4_OK);
        assert_true(a.count >= 1);
        assert_int_equal(io_addr_port(&a.first), 102);
    }
    bench_free(b);
}

static void unknown_names_fail(void **state)
{
    struct bench *b = bench_new();
    struct answer a = {.io = b->io};
    char long_name[400];

    (void)state;
    memset(long_name, 'a', sizeof(long_name) - 1);
    long_name[sizeof(long_name) - 1] = 0;
    assert_int_equal(look_up(&a, long_name, false), X4_EINVAL);
    assert_int_equal(look_up(&a, "", false), X4_EINVAL);
    assert_int_equal(look_up(&a, "a..b", false), X4_OK);
    RUN_UNTIL(b, a.done);
    assert_int_not_equal(a.error, X4_OK);
    assert_int_equal(a.count, 0);
    bench_free(b);
}

static void what_has_an_answer_waits_for_nobody(void **state)
{
    enum { DEAD = 200 };
    struct bench *b = bench_new();
    struct answer dead[DEAD], good = {.io = b->io};

    (void)state;
    for (int i = 0; i < DEAD; i++) {
        dead[i] = (struct answer){.io = b->io};
        assert_int_equal(look_up(&dead[i], "dead.example", true), X4_OK);
    }
    assert_int_equal(look_up(&good, "localhost", false), X4_OK);
    RUN_UNTIL(b, good.done);
    assert_int_equal(good.error, X4_OK);
    for (int i = 0; i < DEAD; i += 2)
        b->io->ops->resolve_end(&dead[i].lookup);
    open_gate(&dead_gate);
    for (int i = 1; i < DEAD; i += 2) {
        RUN_UNTIL(b, dead[i].done);
        assert_int_equal(dead[i].error, X4_ENET);
        assert_int_equal(dead[i - 1].done, 0); /* nobody waited for it any more */
    }
    bench_free(b);
}

/* Nor is anybody called after it. */
static void the_end_waits_for_no_answer(void **state)
{
    struct bench *b = bench_new();
    struct answer dead = {.io = b->io}, ended = dead, good = dead;

    (void)state;
    assert_int_equal(look_up(&dead, "dead.late", false), X4_OK);
    assert_int_equal(look_up(&ended, "dead.late", false), X4_OK);
    assert_int_equal(look_up(&good, "localhost", false), X4_OK);
    while (before_gate(&late_gate) < 2)
        run_for(b, 1);
    b->io->ops->resolve_end(&ended.lookup);
    assert_null(ended.lookup);
    good.done = 0;
    bench_free(b);
    assert_int_equal(before_gate(&late_gate), 2); /* still there */
    open_gate(&late_gate);
    assert_int_equal(dead.done + ended.done, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names_resolve),
        cmocka_unit_test(unknown_names_fail),
        cmocka_unit_test(what_has_an_answer_waits_for_nobody),
        cmocka_unit_test(the_end_waits_for_no_answer),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
