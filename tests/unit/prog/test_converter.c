/* SPDX-License-Identifier: Apache-2.0 */
/* The real converters of x400gw: what one has seen before has no effect on what it makes. */
#include "conf/node/keys.h"
#include "gateway/core/node.h"
#include "gateway/settings/settings.h"
#include "gateway/state/state.h"
#include "mts/amend.h"
#include "os/clock/clock.h"
#include "p1/p1_in.h"
#include "prog/x400gw/converter/converter.h"
#include "prog/x400gw/converter/pool.h"

#include <glob.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#define HEAD "From: Eve <eve@example.org>\r\nTo: ann@x400.example.com\r\n"

static const char *const MAILS[] = {
    HEAD "Subject: plain\r\nMessage-ID: <1@example.org>\r\n\r\nAt noon?\r\n",
    HEAD "Subject: =?ISO-2022-JP?B?GyRCJCIkJA==?=\r\n"
         "Content-Type: text/plain; charset=ISO-2022-JP\r\n\r\n\x1b$B$\"$$ and never back\r\n",
    HEAD "Content-Type: text/plain; charset=KOI8-r\r\nCc: \"unclosed <a@b\r\n\r\n\xf0\xd2\xc9\r\n",
    HEAD
    "Content-Type: multipart/alternative; boundary*=Utf-8''b\r\n\r\n"
    "--b\r\nContent-Type: text/plain; charset=utf-8\r\n"
    "Content-Transfer-Encoding: quoted-printable\r\n\r\nZ=C3=BCrich=\r\n"
    "--b\r\nContent-Type: text/html\r\n\r\n<table><tr><td><b>Z&uuml;rich<!-- open\r\n--b--\r\n",
    HEAD "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nSee the file.\r\n"
         "--b\r\nContent-Type: application/pdf; name*=x-unknown''%e4.pdf\r\n"
         "Content-Transfer-Encoding: base64\r\n\r\nJVBERi0xL\r\n"
         "--b\r\nContent-Type: message/rfc822\r\n\r\n" HEAD "Subject: within\r\n\r\nNo end.\r\n",
    HEAD "Content-Type: multipart/mixed; boundary=b\r\nContent-Transfer-Encoding: base64\r\n\r\n"
         "LS1iDQoNCmhpZGRlbg0KLS1iLS0NCg==\r\n",
    "no header at all\r\n",
};
/* Each mail is converted under the present settings and under earlier ones. */
enum { MAIL_COUNT = sizeof(MAILS) / sizeof(MAILS[0]), JOBS = 2 * MAIL_COUNT };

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
static struct converter_pool *pool;
static struct digest versions[2]; /* the earlier one first */
static struct digest expected[JOBS];
static pid_t doomed; /* is killed when a converter asks for a row */

int64_t __wrap_clock_wall_ms(void);
int64_t __wrap_clock_wall_ms(void)
{
    return 1700000000000;
}

typeof(state_get) __real_state_get, __wrap_state_get;
int __wrap_state_get(struct state *s, const struct state_table *table, struct slice key,
                     struct arena *arena, struct slice *value)
{
    if (doomed)
        assert_int_equal(kill(doomed, SIGKILL), 0);
    doomed = 0;
    return __real_state_get(s, table, key, arena, value);
}

/* ---- the gateway ----------------------------------------------------------------------------- */

static const char *file_named(const char *name)
{
    static char path[64];

    snprintf(path, sizeof(path), "%s/%s", directory, name);
    return path;
}

static void configure(const char *domain, struct digest *version)
{
    FILE *file = fopen(file_named("site"), "we");
    struct settings *s = NULL;
    json_t *extract = NULL;
    struct why why;

    assert_non_null(file);
    fprintf(file,
            "objects:\n"
            "  /o=Test: {}\n"
            "  /o=Test/ou=Site: {gdi: {country: XA, admd: Net, prmd: Test}}\n"
            "  /o=Test/ou=Site/cn=Configuration/cn=Gateways/cn=Internet:\n"
            "    {domain: %s, or-address: 'O=Gate; P=Test; A=Net; C=XA'}\n",
            domain);
    fclose(file);
    if (settings_fetch(&gateway, &extract, &why) ||
        settings_make(&mapping_settings, extract, &s, &why) ||
        convert_configure(&gateway, s, &why)) {
        fail_msg("%s", why.text);
        return;
    }
    *version = s->version;
    assert_int_equal(
        state_put(gateway.state, &versions_table, digest_view(version), slice_str(s->text)), X4_OK);
    settings_unref(&s);
    json_decref(extract);
}

static int set_up(void **unused)
{
    FILE *file = mkdtemp(directory) ? fopen(file_named("node"), "we") : NULL;
    struct why why;

    (void)unused;
    if (!file)
        return -1;
    fprintf(file,
            "{remote-mta-name: a, remote-password: b, state: %s, directory: %s,"
            " messages-per-converter: 10000}",
            directory, file_named("site"));
    fclose(file);
    gateway.log = log_new();
    if (node_load(&gateway, file_named("node"), &why) || state_open(&gateway, &why))
        return -1;
    gateway.context = pool = converter_pool_new(&gateway, &converter_sandbox);
    configure("old.example.com", &versions[0]);
    configure("x400.example.com", &versions[1]);
    return 0;
}

static int tear_down(void **unused)
{
    (void)unused;
    converter_pool_free(&pool);
    state_close(&gateway.state);
    log_free(&gateway.log);
    conf_node_free(&gateway.node);
    return unlink(file_named("node")) || unlink(file_named("site")) ||
           unlink(file_named("state.db")) || rmdir(directory);
}

/* ---- there and back -------------------------------------------------------------------------- */

static void assert_unblamed(const struct conversion *c)
{
    assert_int_equal(state_add(gateway.state, &failures_table, digest_view(&c->digest), 0), 0);
}

static void take_content(void *spool, struct slice octets)
{
    spool_write(spool, octets);
}

static void redirect_to_the_internet(struct mts_apdu *apdu, struct arena *arena)
{
    const struct slice to = SLICE_LIT("/RFC-822=max(a)example.org/O=Gate/PRMD=Test/ADMD=Net/C=XA/");
    struct mts_recipient *recipient = apdu->message.envelope.recipients.items;
    struct slice stored;

    assert_int_equal(or_name_parse(to, arena, &recipient->name, NULL), X4_OK);
    recipient->raw = apdu->message.envelope.raw = apdu->message.raw = apdu->raw = SLICE_NONE;
    assert_int_equal(mts_encode(&ber_type_mts_apdu, apdu, arena, &stored), X4_OK);
    assert_int_equal(mts_apdu_decode(stored, arena, apdu, NULL), X4_OK);
}

static void convert_back(struct slice whole, struct buf *made)
{
    struct mixer_outcome outcome;
    struct p1_in_result received;
    struct ipm_source source;
    struct mts_apdu apdu;
    struct conversion c;
    struct spool content;
    struct p1_in in;

    spool_open(&content, &gateway);
    conversion_init(&c, &gateway, &content);
    p1_in_init(&in, take_content, &content);
    p1_in_put(&in, whole);
    assert_int_equal(p1_in_finish(&in, &received), X4_OK);
    assert_int_equal(mts_apdu_decode(received.stored, &c.arena, &apdu, NULL), X4_OK);
    redirect_to_the_internet(&apdu, &c.arena);
    assert_int_equal(digest_make(received.stored, &content, &c.digest, &c.why), X4_OK);
    source = spool_source(&content);
    assert_int_equal(convert_object(&c, &(struct mixer_object){&apdu, &source}, &outcome), X4_OK);
    if (outcome.fate != MIXER_PASSED)
        fail_msg("%s", outcome.text);
    assert_unblamed(&c);
    buf_slice(made, buf_view(&c.output.held));
    conversion_free(&c);
    spool_close(&content);
    p1_in_free(&in);
}

/* Of the APDU, and of the mail that is made of it. */
static struct digest there_and_back(size_t job)
{
    struct smtp_recipient to = {job % 2 ? "/S=ann/O=Mail/PRMD=Test/ADMD=Net/C=XA/@x400.example.com"
                                        : "/S=ann/O=Mail/PRMD=Test/ADMD=Net/C=XA/@old.example.com"};
    const struct smtp_envelope envelope = {"eve@example.org", .recipients = &to,
                                           .recipient_count = 1};
    struct smtp_reply verdict;
    struct conversion c;
    struct digest digest;
    struct spool input;
    struct buf made;

    spool_open(&input, &gateway);
    spool_write(&input, slice_str(MAILS[job / 2]));
    conversion_init(&c, &gateway, &input);
    assert_int_equal(digest_make(slice_str(to.address), &input, &c.digest, &c.why), X4_OK);
    assert_int_equal(convert_mail(&c, digest_view(&versions[job % 2]), &envelope, &verdict), X4_OK);
    if (verdict.code != 250)
        fail_msg("%s", verdict.text);
    assert_unblamed(&c);
    buf_init(&made, FRAME_MAX);
    buf_slice(&made, buf_view(&c.output.held));
    convert_back(buf_view(&c.output.held), &made);
    assert_int_equal(digest_of(buf_view(&made), &digest), X4_OK);
    buf_free(&made);
    conversion_free(&c);
    spool_close(&input);
    return digest;
}

static void assert_as_expected(size_t job)
{
    const struct digest got = there_and_back(job);

    assert_memory_equal(&got, &expected[job], sizeof(got));
}

/* ---- their processes ------------------------------------------------------------------------- */

/* -1: it has gone. */
static long status_of(const char *path, const char *name)
{
    FILE *file = fopen(path, "re");
    char line[256];
    long value = -1;

    while (file && fgets(line, sizeof(line), file)) {
        if (strncmp(line, name, strlen(name)) == 0)
            value = strtol(line + strlen(name), NULL, 10);
    }
    if (file)
        fclose(file);
    return value;
}

static long status_of_process(long pid, const char *name)
{
    char path[64];

    snprintf(path, sizeof(path), "/proc/%ld/status", pid);
    return status_of(path, name);
}

struct converters {
    pid_t pids[2];
    size_t count;
};

/* Finds our grandchildren, except dead ones, which have no memory. They are sorted, so that two
 * results can be compared. */
static struct converters find_converters(void)
{
    struct converters found = {.count = 0};
    glob_t all;

    assert_int_equal(glob("/proc/[0-9]*/status", 0, NULL, &all), 0);
    for (size_t i = 0; i < all.gl_pathc; i++) {
        const char *path = all.gl_pathv[i];

        if (status_of_process(status_of(path, "PPid:"), "PPid:") == getpid() &&
            status_of(path, "RssAnon:") >= 0 && found.count++ < 2)
            found.pids[found.count - 1] = (pid_t)status_of(path, "Pid:");
    }
    globfree(&all);
    return found;
}

/* One for each direction, once those that were told to end have done so. */
static struct converters the_two(void)
{
    const int64_t deadline = clock_ms() + 20 * SECOND_MS;
    struct converters found;

    do
        found = find_converters();
    while (found.count > 2 && clock_ms() < deadline);
    assert_int_equal(found.count, 2);
    return found;
}

static void assert_still(struct converters before)
{
    const struct converters now = the_two();

    assert_memory_equal(now.pids, before.pids, sizeof(now.pids));
}

/* ---- the tests ------------------------------------------------------------------------------- */

/* Each job follows each. The converters are the same throughout, so none was replaced for a fault.
 */
static void used_converters_make_the_octets_of_fresh_ones(void **unused)
{
    struct converters used;

    (void)unused;
    for (size_t job = 0; job < JOBS; job++) {
        converter_pool_retire(pool);
        expected[job] = there_and_back(job);
    }
    used = the_two();
    for (size_t first = 0; first < JOBS; first++) {
        for (size_t second = first; second < JOBS; second++) {
            assert_as_expected(first);
            assert_as_expected(second);
        }
    }
    assert_still(used);
}

#ifdef PLAIN_HEAP /* A sanitizer keeps what is freed. */
static long memory_kib(struct converters of)
{
    return status_of_process(of.pids[0], "RssAnon:") + status_of_process(of.pids[1], "RssAnon:");
}

/* Fragments add about 120 KiB to a heap during its first few thousand messages, ever more slowly.
 * A leak does not slow down: the smallest block for each message would be 17 KiB in every batch. */
static void a_converter_does_not_grow(void **unused)
{
    enum { BATCH = 40 * JOBS, BATCHES_MAX = 16, SETTLED_KIB = 8, FRAGMENTS_KIB = 256 };
    const struct converters used = the_two();
    const long first = memory_kib(used);
    long before, now = first;
    int batches = 0;

    (void)unused;
    do {
        batches++;
        assert_in_range(batches, 1, BATCHES_MAX);
        before = now;
        for (size_t i = 0; i < BATCH; i++)
            assert_as_expected(i % JOBS);
        assert_still(used);
        now = memory_kib(used);
        assert_in_range(now, 1, first + FRAGMENTS_KIB);
    } while (now - before > SETTLED_KIB);
}
#endif

static void a_used_converter_may_be_killed_while_it_waits_or_works(void **unused)
{
    struct converters used = the_two();

    (void)unused;
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(kill(used.pids[i], SIGKILL), 0);
    assert_as_expected(0);
    used = the_two();
    doomed = used.pids[used.pids[1] < used.pids[0]]; /* the older, which converts to X.400 */
    assert_as_expected(0);
    assert_int_equal(doomed, 0);
}

static void new_settings_reach_the_next_message(void **unused)
{
    struct digest version, got;

    (void)unused;
    assert_as_expected(1);
    configure("new.example.com", &version);
    got = there_and_back(1);
    assert_memory_not_equal(&got, &expected[1], sizeof(got));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(used_converters_make_the_octets_of_fresh_ones),
#ifdef PLAIN_HEAP
        cmocka_unit_test(a_converter_does_not_grow),
#endif
        cmocka_unit_test(a_used_converter_may_be_killed_while_it_waits_or_works),
        cmocka_unit_test(new_settings_reach_the_next_message),
    };

    sandbox_keep_stderr();
    return !sandbox_start(&converter_sandbox) || cmocka_run_group_tests(tests, set_up, tear_down);
}
