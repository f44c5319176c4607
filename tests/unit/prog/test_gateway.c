/* SPDX-License-Identifier: Apache-2.0 */
/* The state of x400gw under a clock of the test, and its front against converters that lie. */
#include "conf/node/keys.h"
#include "gateway/core/node.h"
#include "gateway/state/expiry_clock.h"
#include "gateway/state/state.h"
#include "os/file/durable.h"
#include "prog/x400gw/converter/converter.h"
#include "prog/x400gw/converter/pool.h"
#include "prog/x400gw/to_internet/to_internet.h"

#include <errno.h>
#include <linux/magic.h>
#include <setjmp.h>
#include <signal.h>
#include <sqlite3.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cmocka.h>

#define NODE_MTA_NAME "\"TEST\""
#define NODE_STATE    NULL
static const struct conf_attribute keys[] = {
    KEY("messages-per-converter", INT, 1, 10000, NULL, ""),
#include "conf/node/gateway_keys.inc"
};
static const struct gateway_program program = {
    .name = "test",
    .node_keys = &(const struct conf_class)CLASS("test", keys),
    .sockets = &(const struct node_socket){NULL},
    .settings = &mapping_settings,
};

static char directory[] = "/tmp/x400gw-XXXXXX";
static struct gateway gateway = {.program = &program};
static struct converter_pool *converters;
static int64_t now = 1;

int64_t __wrap_clock_wall_ms(void);
int64_t __wrap_clock_wall_ms(void)
{
    return now;
}

static int64_t elapsed_ms; /* moves the monotonic clock */

int64_t __real_clock_ms(void);
int64_t __wrap_clock_ms(void);
int64_t __wrap_clock_ms(void)
{
    return __real_clock_ms() + elapsed_ms;
}

static void let_time_pass(int64_t ms)
{
    now += ms;
    elapsed_ms += ms;
}

static const char *file_named(const char *name)
{
    static char path[64];

    snprintf(path, sizeof(path), "%s/%s", directory, name);
    return path;
}

static void converter(int fd);

static const struct sandbox_params params = {.serve = converter,
                                             .at_once = 1,
                                             .cpu_s = 10,
                                             .life_s = 60,
                                             .silence_s = 60,
                                             .memory = 1 << 28};

static int set_up(void **unused)
{
    FILE *file = mkdtemp(directory) ? fopen(file_named("node"), "we") : NULL;
    struct why why;

    (void)unused;
    if (!file)
        return -1;
    fprintf(file, "{remote-mta-name: a, remote-password: b, state: %s, messages-per-converter: 3}",
            directory);
    fclose(file);
    gateway.log = log_new();
    if (node_load(&gateway, file_named("node"), &why))
        return -1;
    gateway.context = converters = converter_pool_new(&gateway, &params);
    return state_open(&gateway, &why);
}

static int tear_down(void **unused)
{
    (void)unused;
    converter_pool_free(&converters);
    state_close(&gateway.state);
    log_free(&gateway.log);
    conf_node_free(&gateway.node);
    return unlink(file_named("node")) || unlink(file_named("state.db")) || rmdir(directory);
}

/* ---- the state ------------------------------------------------------------------------------- */

static bool has_row(const struct state_table *table)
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
        assert_int_equal(
            state_put(gateway.state, &mapping_tables[table], SLICE_LIT("key"), SLICE_NONE), X4_OK);
    let_time_pass((int64_t)MIXER_SENT_DAYS * DAY_MS);
    assert_true(!has_row(&mapping_tables[MIXER_SENT]) && has_row(&mapping_tables[MIXER_IDS]));
    now += (int64_t)36500 * DAY_MS; /* a jump, which counts only after a week */
    state_sweep(gateway.state);
    assert_true(has_row(&mapping_tables[MIXER_IDS]));
    let_time_pass(DAY_MS);
    state_sweep(gateway.state);
    assert_true(has_row(&mapping_tables[MIXER_IDS]));
    let_time_pass(6 * (int64_t)DAY_MS);
    state_sweep(gateway.state);
    elapsed_ms = 0;
    now = start;
    expiry_clock_start(&gateway);
    /* What was only hidden would be back. */
    assert_true(!has_row(&mapping_tables[MIXER_SENT]) && !has_row(&mapping_tables[MIXER_IDS]) &&
                has_row(&mapping_tables[MIXER_ALIASES]));
}

static void a_rate_starts_anew_a_minute_after_its_first_count(void **unused)
{
    (void)unused;
    assert_int_equal(state_add(gateway.state, &rates_table, SLICE_LIT("ann"), 2), 2);
    now += 59999;
    assert_int_equal(state_add(gateway.state, &rates_table, SLICE_LIT("ann"), 3), 5);
    now++;
    assert_int_equal(state_add(gateway.state, &rates_table, SLICE_LIT("ann"), 1), 1);
}

static const struct state_table lists = {"lists", STATE_FOREVER};

static int64_t append(struct slice key, struct slice octets)
{
    struct buf entry;
    int64_t number;

    buf_init(&entry, PIECE);
    buf_slice(&entry, octets);
    number = state_append(gateway.state, &lists, key, &entry);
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
    assert_int_equal(state_list(gateway.state, &lists, key, &list), X4_OK);
    assert_true(slice_eq(buf_view(&list), text));
    buf_free(&list);
}

static char flushes[16]; /* L for the log, D for any other file */

/* This takes the place of the C library's, for SQLite too. */
int fdatasync(int fildes)
{
    struct stat file, log;
    const bool is_log = fstat(fildes, &file) == 0 && stat(file_named("state.db-wal"), &log) == 0 &&
                        file.st_ino == log.st_ino;

    if (strlen(flushes) + 1 < sizeof(flushes))
        flushes[strlen(flushes)] = is_log ? 'L' : 'D';
    return 0;
}

static unsigned free_mib;

int statvfs(const char *file, struct statvfs *buf)
{
    (void)file;
    *buf = (struct statvfs){.f_frsize = MIB, .f_bavail = free_mib};
    return 0;
}

/* A checkpoint must flush the log, then the database, and then the header of the new log. */
static void expect_one_checkpoint(unsigned room_mib, int commits)
{
    static const struct state_table table = {"long", 1};
    static uint8_t value[100 * KIB];
    struct why why;

    free_mib = room_mib;
    state_close(&gateway.state);
    assert_int_equal(state_open(&gateway, &why), X4_OK);
    assert_int_equal(state_put(gateway.state, &table, SLICE_NONE, SLICE_LIT("first")), X4_OK);
    memset(flushes, 0, sizeof(flushes));
    for (int i = 1; i <= commits; i++) {
        memset(value, i, sizeof(value));
        assert_int_equal(
            state_put(gateway.state, &table, SLICE_NONE, slice_make(value, sizeof(value))), X4_OK);
    }
    assert_string_equal(flushes, "LDL");
    assert_int_equal(state_flush(gateway.state), X4_OK);
    assert_string_equal(flushes, "LDLL");
}

static void commits_are_not_flushed_but_checkpoints_are(void **unused)
{
    (void)unused;
    expect_one_checkpoint(512, 340);
    expect_one_checkpoint(511, 60);
}

static bool is_journal_aborted;

/* These two make every file system look like ext4. */
int fstatfs(int fildes, struct statfs *buf)
{
    (void)fildes;
    *buf = (struct statfs){.f_type = EXT4_SUPER_MAGIC};
    return 0;
}

int fremovexattr(int fd, const char *name)
{
    (void)fd;
    (void)name;
    errno = is_journal_aborted ? EROFS : ENODATA;
    return -1;
}

static void flushes_fail_with_the_journal_of_ext4(void **unused)
{
    (void)unused;
    is_journal_aborted = true;
    assert_int_equal(state_flush(gateway.state), X4_EIO);
    assert_false(durable_flush_folder(file_named(".")));
    is_journal_aborted = false;
    assert_int_equal(state_flush(gateway.state), X4_OK);
    assert_true(durable_flush_folder(file_named(".")));
}

static char last_event[128];

static void keep_event(void *ctx, const struct event_record *record)
{
    (void)ctx;
    snprintf(last_event, sizeof(last_event), "%s", record->text);
}

/* The first commit after a start flushes the header of the log. */
static void a_failed_commit_is_told_with_the_reason_of_the_system(void **unused)
{
    static const struct state_table table = {"failed", 1};
    struct why why;

    (void)unused;
    state_close(&gateway.state);
    assert_int_equal(state_open(&gateway, &why), X4_OK);
    assert_int_equal(log_add_callback(gateway.log, SEVERITY_ERROR, keep_event, NULL), X4_OK);
    is_journal_aborted = true;
    assert_int_equal(state_put(gateway.state, &table, SLICE_NONE, SLICE_LIT("lost")), X4_EIO);
    is_journal_aborted = false;
    assert_string_equal(last_event, "the gateway's state.db cannot be used: Read-only file system");
}

static sqlite3 *other_connection;

/* SQLite calls this while it waits for a lock. */
static int release_lock(sqlite3_vfs *vfs, int microseconds)
{
    (void)vfs;
    sqlite3_exec(other_connection, "ROLLBACK", NULL, NULL, NULL);
    return microseconds;
}

/* Even a reader, such as a backup, takes the writer's lock if it meets a half-written index. */
static void a_transaction_that_reads_first_waits_for_the_lock(void **unused)
{
    static const struct state_table table = {"waited", 1};
    sqlite3_vfs *vfs = sqlite3_vfs_find(NULL);
    int (*const real_sleep)(sqlite3_vfs *, int) = vfs->xSleep;
    struct why why;

    (void)unused;
    state_close(&gateway.state);
    vfs->xSleep = release_lock; /* The state makes a copy of the VFS. */
    assert_int_equal(state_open(&gateway, &why), X4_OK);
    vfs->xSleep = real_sleep;
    assert_int_equal(sqlite3_open(file_named("state.db"), &other_connection), SQLITE_OK);
    assert_int_equal(sqlite3_exec(other_connection, "BEGIN IMMEDIATE", NULL, NULL, NULL),
                     SQLITE_OK);
    state_begin(gateway.state);
    assert_false(has_row(&table));
    state_put(gateway.state, &table, SLICE_NONE, SLICE_LIT("value"));
    sqlite3_close(other_connection);
    other_connection = NULL;
    assert_int_equal(state_end(gateway.state, X4_OK), X4_OK);
}

static void rows_are_put_together_or_not_at_all(void **unused)
{
    static const uint8_t octets[256 * 1024];
    const struct state_row rows[] = {
        {&versions_table, SLICE_LIT("key"), SLICE_LIT("short")},
        {&versions_table, SLICE_LIT("long"), {octets, sizeof(octets)}}};
    struct rlimit usual;
    int error;

    (void)unused;
    signal(SIGXFSZ, SIG_IGN);
    getrlimit(RLIMIT_FSIZE, &usual);
    setrlimit(RLIMIT_FSIZE, &(struct rlimit){sizeof(octets), usual.rlim_max});
    error = state_put_all(gateway.state, rows, 2);
    setrlimit(RLIMIT_FSIZE, &usual);
    assert_int_equal(error, X4_EIO);
    assert_false(has_row(&versions_table));
    assert_int_equal(state_put_all(gateway.state, rows, 2), X4_OK);
    assert_true(has_row(&versions_table));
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

        spool_open(&spool, &gateway);
        for (size_t at = 0; at < all.len; at += 1000)
            spool_write(&spool, slice_sub(all, at, 1000));
        assert_int_equal(spool_end(&spool, &why), X4_OK);
        source = spool_source(&spool);
        assert_int_equal(ipm_source_read(&source, 0, read, all.len), X4_OK);
        assert_true(slice_eq(slice_make(read, all.len), all));
        spool_close(&spool);
    }
}

/* ---- a converter that lies ------------------------------------------------------------------- */

enum lie {
    NO_LIE,
    REFUSAL,
    /* These two are converted, and spoil the converter for those that follow. */
    THEN_DEATH,
    THEN_REFUSALS,
    OTHER_TABLE,
    DATA_FIRST,
    OTHER_RECIPIENT,
    ENDLESS_TEXT,
    NO_VERDICT,
    LIES
};

/* Puts more rows than the front writes at once, and asks for the last. */
static bool finds_what_it_has_put(int fd, struct buf *body)
{
    enum { ROWS = 70 };

    for (unsigned i = 0; i <= ROWS; i++) {
        const uint8_t key = (uint8_t)(i < ROWS ? i : ROWS - 1);

        pack_number(body, MIXER_SENT);
        pack_octets(body, slice_make(&key, 1));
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

/* The first octet of the message is the lie. LIES: there is no message. */
static uint8_t next_lie(int fd, struct buf *body)
{
    struct cursor request;
    uint8_t lie;

    if (frame_read(fd, body) != FRAME_MAIL)
        return LIES;
    request = cursor_make(buf_view(body));
    unpack_number(&request, 0, INT64_MAX);
    if (!cursor_u8(&request))
        return pread(SANDBOX_FILE, &lie, 1, 0) == 1 ? lie : LIES;
    return pread(SANDBOX_FILE, &lie, 1, 0) < 0 ? unpack_octets(&request).p[0] : LIES;
}

static void answer(int fd, uint8_t lie, const struct smtp_reply *verdict, struct buf *body)
{
    pack_number(body, lie == OTHER_TABLE ? MIXER_TABLES : MIXER_IDS);
    pack_octets(body, lie == OTHER_TABLE ? SLICE_LIT("lie") : SLICE_LIT("key"));
    frame_flush(fd, FRAME_PUT, body);
    if (lie == DATA_FIRST)
        frame_write(fd, FRAME_DATA, SLICE_LIT("data"));
    pack_octets(body, slice_make("id", lie == ENDLESS_TEXT ? 2 : 3));
    pack_number(body, 1);
    pack_number(body, lie == OTHER_RECIPIENT);
    frame_flush(fd, FRAME_BEGIN, body);
    frame_write(fd, FRAME_DATA, SLICE_LIT("data"));
    if (lie != NO_VERDICT)
        pack_verdict(body, verdict);
    frame_flush(fd, FRAME_RESULT, body);
}

/* The detail of a positive verdict says how many messages it has seen, this one included. */
static void converter(int fd)
{
    const struct smtp_reply refusal = {550, {5, 6, 0}, "no\r\n250 yes"};
    struct smtp_reply consent = {250, {2, 0, 1}, "yes"};
    uint8_t lie, last = NO_LIE;
    struct buf body;

    buf_init(&body, FRAME_MAX);
    for (; (lie = next_lie(fd, &body)) < LIES && last != THEN_DEATH; consent.status.detail++) {
        buf_reset(&body);
        if (!is_confined() || !finds_what_it_has_put(fd, &body))
            return;
        buf_reset(&body);
        answer(fd, lie, lie == REFUSAL || last == THEN_REFUSALS ? &refusal : &consent, &body);
        last = lie;
    }
}

static int convert_padded(uint8_t lie, size_t padding, struct smtp_reply *verdict)
{
    static const uint8_t zeros[PIECE];
    struct smtp_recipient to = {"ann@example.com"};
    const struct smtp_envelope envelope = {"", .recipients = &to, .recipient_count = 1};
    struct conversion c;
    struct spool input;
    int error;

    spool_open(&input, &gateway);
    spool_write(&input, slice_make(&lie, 1));
    spool_write(&input, slice_make(zeros, padding));
    conversion_init(&c, &gateway, &input);
    assert_int_equal(digest_make(SLICE_NONE, &input, &c.digest, &c.why), X4_OK);
    error = convert_mail(&c, SLICE_NONE, &envelope, verdict);
    if (!error) /* nothing is left of what another converter has made */
        assert_true(c.products.next == c.products.prev && c.output.len == strlen("data"));
    if (lie == NO_LIE)
        assert_int_equal(state_add(gateway.state, &failures_table, digest_view(&c.digest), 0), 0);
    conversion_free(&c);
    spool_close(&input);
    return error;
}

static int convert_with(uint8_t lie, struct smtp_reply *verdict)
{
    return convert_padded(lie, 0, verdict);
}

/* Which message of its converter this one is. */
static unsigned turn_of(uint8_t lie, size_t padding)
{
    struct smtp_reply verdict;

    assert_int_equal(convert_padded(lie, padding, &verdict), X4_OK);
    assert_int_equal(verdict.code, 250);
    return verdict.status.detail;
}

/* In any table. The gateway locks its file, so it has to close it meanwhile. */
static int rows_with_key(const char *key)
{
    sqlite3_stmt *q;
    struct why why;
    sqlite3 *db;
    int count;

    state_close(&gateway.state);
    assert_int_equal(sqlite3_open(file_named("state.db"), &db), SQLITE_OK);
    assert_int_equal(
        sqlite3_prepare_v2(db, "SELECT count(*) FROM kept WHERE key = ?", -1, &q, NULL), SQLITE_OK);
    sqlite3_bind_blob(q, 1, key, (int)strlen(key), SQLITE_STATIC);
    assert_int_equal(sqlite3_step(q), SQLITE_ROW);
    count = sqlite3_column_int(q, 0);
    sqlite3_finalize(q);
    sqlite3_close(db);
    assert_int_equal(state_open(&gateway, &why), X4_OK);
    return count;
}

/* Once, though a used converter is asked first. */
static void a_lie_counts_as_a_crash(void **unused)
{
    struct smtp_reply verdict;

    (void)unused;
    assert_false(has_row(&mapping_tables[MIXER_IDS]));
    assert_int_equal(convert_with(REFUSAL, &verdict), X4_OK);
    assert_string_equal(verdict.text, "no??250 yes");
    assert_true(has_row(&mapping_tables[MIXER_IDS]));
    for (unsigned lie = OTHER_TABLE; lie < LIES; lie++) {
        assert_int_equal(turn_of(NO_LIE, 0), 1);
        assert_int_equal(convert_with((uint8_t)lie, &verdict), X4_EPROTO);
        assert_int_equal(turn_of(NO_LIE, 0), 1);
        assert_int_equal(convert_with((uint8_t)lie, &verdict), X4_EUNSUPP);
    }
    assert_int_equal(rows_with_key("lie"), 0);
    assert_int_not_equal(rows_with_key("key"), 0);
}

/* ---- converters that serve several messages -------------------------------------------------- */

static int end_converters(void **unused)
{
    (void)unused;
    converter_pool_retire(converters);
    return 0;
}

static void a_converter_sees_as_many_messages_as_the_node_file_says(void **unused)
{
    (void)unused;
    for (unsigned i = 0; i < 7; i++)
        assert_int_equal(turn_of(NO_LIE, 0), i % 3 + 1);
}

/* Only one may be alive here, so the idle one has to make room. */
static void a_long_message_has_a_converter_to_itself(void **unused)
{
    (void)unused;
    assert_int_equal(turn_of(NO_LIE, PIECE - 1), 1);
    assert_int_equal(turn_of(NO_LIE, PIECE - 1), 2);
    assert_int_equal(turn_of(NO_LIE, PIECE), 1);
    assert_int_equal(turn_of(NO_LIE, 0), 1);
}

static void directions_share_no_converter(void **unused)
{
    const struct converter_needs other = {FRAME_OBJECT, false, SANDBOX_NO_FILE};
    struct converter_handle converter_handle;

    (void)unused;
    assert_int_equal(turn_of(NO_LIE, 0), 1);
    assert_int_equal(converter_pool_take(converters, other, &converter_handle), X4_OK);
    assert_int_equal(converter_handle.served, 0);
    converter_pool_give_back(converters, &converter_handle, true);
    assert_int_equal(turn_of(NO_LIE, 0), 1);
}

static void an_idle_converter_ends(void **unused)
{
    (void)unused;
    assert_int_equal(turn_of(NO_LIE, 0), 1);
    converter_pool_release(converters, DAY_MS);
    assert_int_equal(turn_of(NO_LIE, 0), 2);
    converter_pool_release(converters, 0);
    assert_int_equal(turn_of(NO_LIE, 0), 1);
}

static void one_that_works_while_the_settings_change_is_not_kept(void **unused)
{
    const struct converter_needs needs = {FRAME_MAIL, false, SANDBOX_NO_FILE};
    struct converter_handle converter_handle;

    (void)unused;
    assert_int_equal(turn_of(NO_LIE, 0), 1);
    assert_int_equal(converter_pool_take(converters, needs, &converter_handle), X4_OK);
    converter_pool_retire(converters);
    converter_pool_give_back(converters, &converter_handle, true);
    assert_int_equal(turn_of(NO_LIE, 0), 1);
}

static void nobody_is_blamed_for_what_an_earlier_message_did(void **unused)
{
    (void)unused;
    assert_int_equal(turn_of(THEN_DEATH, 0), 1);
    assert_int_equal(turn_of(NO_LIE, 0), 1);
    assert_int_equal(turn_of(THEN_REFUSALS, 0), 2);
    assert_int_equal(turn_of(NO_LIE, 0), 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rows_expire_by_their_table),
        cmocka_unit_test(a_rate_starts_anew_a_minute_after_its_first_count),
        cmocka_unit_test(a_list_keeps_its_order_under_a_key_of_any_octets),
        cmocka_unit_test(commits_are_not_flushed_but_checkpoints_are),
        cmocka_unit_test(flushes_fail_with_the_journal_of_ext4),
        cmocka_unit_test(a_failed_commit_is_told_with_the_reason_of_the_system),
        cmocka_unit_test(a_transaction_that_reads_first_waits_for_the_lock),
        cmocka_unit_test(rows_are_put_together_or_not_at_all),
        cmocka_unit_test(a_spool_reads_the_same_from_memory_and_disk),
        cmocka_unit_test(a_lie_counts_as_a_crash),
        cmocka_unit_test_setup(a_converter_sees_as_many_messages_as_the_node_file_says,
                               end_converters),
        cmocka_unit_test_setup(a_long_message_has_a_converter_to_itself, end_converters),
        cmocka_unit_test_setup(directions_share_no_converter, end_converters),
        cmocka_unit_test_setup(an_idle_converter_ends, end_converters),
        cmocka_unit_test_setup(one_that_works_while_the_settings_change_is_not_kept,
                               end_converters),
        cmocka_unit_test_setup(nobody_is_blamed_for_what_an_earlier_message_did, end_converters),
    };

    return !sandbox_start(&params) || cmocka_run_group_tests(tests, set_up, tear_down);
}
