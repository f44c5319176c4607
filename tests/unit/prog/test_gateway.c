/* SPDX-License-Identifier: Apache-2.0 */
/* The state of x400gw under a clock of the test, and its front against a converter that lies. */
#include "confine/sandbox.h"
#include "prog/x400gw/convert.h"
#include "prog/x400gw/frame.h"
#include "prog/x400gw/state.h"

#include <errno.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cmocka.h>

static char directory[] = "/tmp/x400gw-XXXXXX";
static struct gateway gateway;
static int64_t now = 1;

int64_t __wrap_wall_ms(void);
int64_t __wrap_wall_ms(void)
{
    return now;
}

static const char *file_named(const char *name)
{
    static char path[64];

    snprintf(path, sizeof(path), "%s/%s", directory, name);
    return path;
}

static int set_up(void **unused)
{
    FILE *file = mkdtemp(directory) ? fopen(file_named("node"), "we") : NULL;
    struct conf_errors errors;
    struct why why;

    (void)unused;
    if (!file)
        return -1;
    fprintf(file, "{remote-mta-name: a, remote-password: b, state: %s}", directory);
    fclose(file);
    conf_errors_init(&errors, NULL);
    gateway.log = log_new();
    return conf_gateway_node_load(file_named("node"), &gateway.node, &errors) ||
           state_open(&gateway, &why);
}

static int tear_down(void **unused)
{
    (void)unused;
    state_close(&gateway.state);
    log_free(&gateway.log);
    conf_node_free(&gateway.node.keys);
    return unlink(file_named("node")) || unlink(file_named("state.db")) || rmdir(directory);
}

/* ---- the state ------------------------------------------------------------------------------- */

static bool has_row(unsigned table)
{
    struct arena arena;
    struct slice value;
    int error;

    arena_init(&arena, PIECE);
    error = state_get(gateway.state, table, SLICE_LIT("key"), &arena, &value);
    arena_free(&arena);
    return error == X4_OK;
}

static void rows_expire_by_their_table(void **unused)
{
    const int64_t start = now;

    (void)unused;
    for (unsigned table = 0; table < MIXER_TABLES; table++)
        assert_int_equal(state_put(gateway.state, table, SLICE_LIT("key"), SLICE_NONE), X4_OK);
    now += (int64_t)MIXER_SENT_DAYS * DAY_MS;
    assert_true(!has_row(MIXER_SENT) && has_row(MIXER_IDS));
    now += (int64_t)36500 * DAY_MS;
    state_sweep(gateway.state);
    now = start; /* what was only hidden would be back */
    assert_true(!has_row(MIXER_SENT) && !has_row(MIXER_IDS) && has_row(MIXER_ALIASES));
}

static void a_rate_starts_anew_a_minute_after_its_first_count(void **unused)
{
    (void)unused;
    assert_int_equal(state_add(gateway.state, STATE_RATES, SLICE_LIT("ann"), 2), 2);
    now += 59999;
    assert_int_equal(state_add(gateway.state, STATE_RATES, SLICE_LIT("ann"), 3), 5);
    now++;
    assert_int_equal(state_add(gateway.state, STATE_RATES, SLICE_LIT("ann"), 1), 1);
}

static int64_t append(struct slice key, struct slice octets)
{
    struct buf entry;
    int64_t number;

    buf_init(&entry, PIECE);
    buf_slice(&entry, octets);
    number = state_append(gateway.state, STATE_DONE, key, &entry);
    buf_free(&entry);
    assert_true(number >= 0);
    return number;
}

static void a_list_keeps_its_order_under_a_key_of_any_octets(void **unused)
{
    const struct slice key = SLICE_LIT("\0\xff\xc3"),
                       text = SLICE_LIT("more than\0sixteen entries");
    struct buf list;

    (void)unused;
    for (size_t i = 0; i < text.len; i++) {
        const int64_t withdrawn = append(key, SLICE_LIT("-"));

        append(key, slice_sub(text, i, 1));
        append(SLICE_LIT("\0\xff\xc4"), SLICE_LIT("+"));
        state_withdraw(gateway.state, withdrawn);
    }
    buf_init(&list, PIECE);
    assert_int_equal(state_list(gateway.state, STATE_DONE, key, &list), X4_OK);
    assert_true(slice_eq(buf_view(&list), text));
    buf_free(&list);
}

static void rows_are_put_together_or_not_at_all(void **unused)
{
    static const uint8_t octets[256 * 1024];
    const struct state_row rows[] = {{STATE_VERSIONS, SLICE_LIT("key"), SLICE_LIT("short")},
                                     {STATE_VERSIONS, SLICE_LIT("long"), {octets, sizeof(octets)}}};
    struct rlimit usual;
    int error;

    (void)unused;
    signal(SIGXFSZ, SIG_IGN);
    getrlimit(RLIMIT_FSIZE, &usual);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){sizeof(octets), usual.rlim_max});
    error = state_put_all(gateway.state, rows, 2);
    setrlimit(RLIMIT_FSIZE, &usual);
    assert_int_equal(error, X4_EIO);
    assert_false(has_row(STATE_VERSIONS));
    assert_int_equal(state_put_all(gateway.state, rows, 2), X4_OK);
    assert_true(has_row(STATE_VERSIONS));
}

/* ---- the spool ------------------------------------------------------------------------------- */

static void a_spool_reads_the_same_from_memory_and_disk(void **unused)
{
    static uint8_t octets[2 * PIECE], read[sizeof(octets)];
    static const size_t lengths[] = {0, 1, PIECE, PIECE + 1, sizeof(octets)};

    (void)unused;
    for (size_t i = 0; i < sizeof(octets); i++)
        octets[i] = (uint8_t)(i % 251);
    for (size_t i = 0; i < sizeof(lengths) / sizeof(lengths[0]); i++) {
        const struct slice all = slice_make(octets, lengths[i]);
        struct ipm_source source;
        struct spool spool;
        struct why why;
        int fd;

        spool_open(&spool, &gateway);
        for (size_t at = 0; at < all.len; at += 1000)
            spool_write(&spool, slice_sub(all, at, 1000));
        assert_int_equal(spool_end(&spool, &why), X4_OK);
        source = spool_source(&spool);
        assert_int_equal(ipm_source_read(&source, 0, read, all.len), X4_OK);
        assert_true(slice_eq(slice_make(read, all.len), all));
        fd = spool_share(&spool);
        spool_close(&spool);
        memset(read, 0, sizeof(read));
        assert_int_equal(pread(fd, read, sizeof(read), 0), all.len);
        assert_true(slice_eq(slice_make(read, all.len), all));
        close(fd);
    }
}

/* ---- a converter that lies ------------------------------------------------------------------- */

enum lie { NO_LIE, OTHER_TABLE, DATA_FIRST, OTHER_RECIPIENT, ENDLESS_TEXT, NO_VERDICT, LIES };

/* Puts more rows than the front writes at once, and asks for the last. */
static bool finds_what_it_has_put(int fd, struct buf *body)
{
    enum { ROWS = 70 };

    for (unsigned i = 0; i <= ROWS; i++) {
        const uint8_t key = (uint8_t)(i < ROWS ? i : ROWS - 1);

        frame_put_number(body, MIXER_SENT);
        frame_put_octets(body, slice_make(&key, 1));
        frame_flush(fd, i < ROWS ? FRAME_PUT : FRAME_GET, body);
    }
    return frame_read(fd, body) == FRAME_VALUE;
}

/* A call that cannot fail by itself. */
static bool is_confined(void)
{
#ifdef FILTERS_CALLS
    return syscall(SYS_getppid) < 0 && errno == EPERM;
#else
    return true;
#endif
}

/* The message is one octet: the lie. */
static void converter(int fd)
{
    const struct smtp_reply verdict = {550, {5, 6, 0}, "no\r\n250 yes"};
    struct buf body;
    uint8_t lie;

    buf_init(&body, FRAME_MAX);
    if (frame_read(fd, &body) != FRAME_MAIL || pread(SANDBOX_FILE, &lie, 1, 0) != 1)
        return;
    buf_reset(&body);
    if (!is_confined() || !finds_what_it_has_put(fd, &body))
        return;
    buf_reset(&body);
    frame_put_number(&body, lie == OTHER_TABLE ? (int)STATE_SETTINGS : (int)MIXER_IDS);
    frame_put_octets(&body, SLICE_LIT("key"));
    frame_flush(fd, FRAME_PUT, &body);
    if (lie == DATA_FIRST)
        frame_write(fd, FRAME_DATA, SLICE_LIT("data"));
    frame_put_octets(&body, slice_make("id", lie == ENDLESS_TEXT ? 2 : 3));
    frame_put_number(&body, 1);
    frame_put_number(&body, lie == OTHER_RECIPIENT);
    frame_flush(fd, FRAME_BEGIN, &body);
    if (lie != NO_VERDICT)
        frame_put_verdict(&body, &verdict);
    frame_flush(fd, FRAME_RESULT, &body);
}

static int convert_with(uint8_t lie, struct smtp_reply *verdict)
{
    struct smtp_recipient to = {"ann@example.com"};
    const struct smtp_envelope envelope = {"", .recipients = &to, .recipient_count = 1};
    struct conversion c;
    struct spool input;
    int error;

    spool_open(&input, &gateway);
    spool_write(&input, slice_make(&lie, 1));
    conversion_init(&c, &gateway, &input);
    assert_int_equal(digest_make(SLICE_NONE, &input, &c.digest, &c.why), X4_OK);
    error = convert_mail(&c, SLICE_NONE, &envelope, verdict);
    conversion_free(&c);
    spool_close(&input);
    return error;
}

static void a_lie_counts_as_a_crash(void **unused)
{
    struct smtp_reply verdict;

    (void)unused;
    assert_false(has_row(MIXER_IDS));
    assert_int_equal(convert_with(NO_LIE, &verdict), X4_OK);
    assert_string_equal(verdict.text, "no??250 yes");
    assert_true(has_row(MIXER_IDS));
    for (unsigned lie = NO_LIE + 1; lie < LIES; lie++) {
        assert_int_equal(convert_with((uint8_t)lie, &verdict), X4_EPROTO);
        assert_int_equal(convert_with((uint8_t)lie, &verdict), X4_EUNSUPP);
    }
    assert_false(has_row(STATE_SETTINGS));
}

int main(void)
{
    const struct sandbox_params params = {.serve = converter,
                                          .at_once = 1,
                                          .cpu_s = 10,
                                          .life_s = 60,
                                          .silence_s = 60,
                                          .memory = 1 << 28};
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rows_expire_by_their_table),
        cmocka_unit_test(a_rate_starts_anew_a_minute_after_its_first_count),
        cmocka_unit_test(a_list_keeps_its_order_under_a_key_of_any_octets),
        cmocka_unit_test(rows_are_put_together_or_not_at_all),
        cmocka_unit_test(a_spool_reads_the_same_from_memory_and_disk),
        cmocka_unit_test(a_lie_counts_as_a_crash),
    };

    return !sandbox_start(&params) || cmocka_run_group_tests(tests, set_up, tear_down);
}
