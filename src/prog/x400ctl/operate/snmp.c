/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl snmp" provides this node's metrics to net-snmp's snmpd, as objects of RFC 2788
 * (applTable) and RFC 2789 (mtaTable, and mtaGroupTable with a group for each connector). It uses
 * the pass_persist protocol of snmpd.conf(5) on standard input and output. */
#include "prog/x400ctl/operate/operate.h"

#include "api/client/client.h"
#include "base/alert_policy.h"
#include "base/bisect.h"
#include "base/hash.h"
#include "base/units.h"
#include "base/words.h"
#include "conf/directory/directory.h"
#include "os/clock/clock.h"

#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define MIB_2         ".1.3.6.1.2.1."
#define APPL(column)  MIB_2 "27.1.1." #column ".1"
#define MTA(column)   MIB_2 "28.1.1." #column ".1"
#define GROUP(column) MIB_2 "28.2.1." #column ".1." /* The connector's index follows. */

enum { CACHE_LIFETIME_S = 5, METRICS_MAX = 64 * MIB, OID_TEXT = 2048, TICKS_PER_S = 100 };
enum { STATUS_UP = 1, STATUS_DOWN, STATUS_HALTED, STATUS_CONGESTED };

/* The value of an SNMP object is the sum of all samples of its metrics. An object without samples
 * is omitted. */
static const struct object {
    const char *oid, *type, *metrics;
    double factor;
} objects[] = {
    {APPL(8), "gauge", "connector_associations_in|users_bound", 1},
    {APPL(9), "gauge", "connector_associations_out", 1},
    {APPL(14), "counter", "failed_binds_total|calls_refused_total", 1},
    {MTA(1), "counter", "received_total|submitted_total", 1},
    {MTA(2), "gauge", "queue_length", 1},
    {MTA(3), "counter", "sent_total|delivered_total", 1},
    {MTA(4), "counter", "octets_in_total", 1.0 / KIB},
    {MTA(5), "gauge", "connector_queued_octets", 1.0 / KIB},
    {MTA(6), "counter", "octets_out_total", 1.0 / KIB},
    {MTA(12), "counter", "loops_total", 1},
    {GROUP(2), "counter", "connector_received_total", 1},
    {GROUP(4), "gauge", "connector_queued", 1},
    {GROUP(5), "counter", "connector_sent_total", 1},
    {GROUP(6), "counter", "connector_octets_in_total", 1.0 / KIB},
    {GROUP(7), "gauge", "connector_queued_octets", 1.0 / KIB},
    {GROUP(8), "counter", "connector_octets_out_total", 1.0 / KIB},
    {GROUP(12), "integer", "connector_oldest_age_seconds", TICKS_PER_S},
    {GROUP(13), "gauge", "connector_associations_in", 1},
    {GROUP(14), "gauge", "connector_associations_out", 1},
    {GROUP(19), "counter", "connector_refused_total", 1},
};

struct view {
    json_t *values;    /* {OID: [type, value]} */
    const char **oids; /* the keys of "values", sorted */
    double read_s;
};

static double seconds(clockid_t clock)
{
    return (double)clock_read_ns(clock) / 1e9;
}

/* applUptime is the value that sysUpTime had when x400d started. sysUpTime counts from the start of
 * snmpd, our parent process, which is field 22 of /proc/PID/stat (proc(5)). */
static void put_uptime(json_t *values, double started_s)
{
    FILE *file = fopen(phrase_of("/proc/%d/stat", (int)getppid()).text, "r");
    const double since_boot_s = started_s - seconds(CLOCK_REALTIME) + seconds(CLOCK_BOOTTIME);
    const char *at = NULL;
    char line[KIB];

    if (file && fgets(line, sizeof(line), file))
        at = strrchr(line, ')');
    for (int field = 2; at && field < 22; field++)
        at = strchr(at + 1, ' ');
    if (at) {
        const double snmpd_started_s = strtod(at, NULL) / (double)sysconf(_SC_CLK_TCK);
        const double ticks = (since_boot_s - snmpd_started_s) * TICKS_PER_S;

        json_object_set_new(values, APPL(5), json_pack("[s, f]", "timeticks", ticks));
    }
    if (file)
        fclose(file);
}

/* Returns a connector's index in mtaGroupTable. The index is a hash of the DN, so that it is stable
 * across restarts and the removal of other connectors. To detect collisions, the mtaGroupName entry
 * stores the DN as a third element. */
static uint32_t group_of(json_t *values, const char *dn)
{
    for (uint32_t index = hash32(slice_str(dn)) % INT32_MAX + 1;; index = index % INT32_MAX + 1) {
        const struct phrase oid = phrase_of(GROUP(25) "%u", index);
        const char *holder =
            json_string_value(json_array_get(json_object_get(values, oid.text), 2));

        if (!holder)
            json_object_set_new(values, oid.text,
                                json_pack("[s, s, s]", "string", conf_dn_leaf(dn), dn));
        if (!holder || strcmp(holder, dn) == 0)
            return index;
    }
}

/* RFC 2788 has no status for a warning, and "congested" is the closest. */
static int status_of(double health)
{
    if (health >= ALERT_CRITICAL)
        return STATUS_HALTED;
    return health >= ALERT_WARNING ? STATUS_CONGESTED : STATUS_UP;
}

static void add_sample(json_t *values, const char *metric, const char *label, double value)
{
    if (strcmp(metric, "build_info") == 0)
        json_object_set_new(values, APPL(4), json_pack("[s, s]", "string", label));
    if (strcmp(metric, "start_time_seconds") == 0)
        put_uptime(values, value);
    if (strcmp(metric, "attention_level") == 0)
        json_object_set_new(values, APPL(6), json_pack("[s, i]", "integer", status_of(value)));
    for (const struct object *o = objects; o < objects + sizeof(objects) / sizeof(*o); o++) {
        const bool is_of_group = o->oid[strlen(o->oid) - 1] == '.';
        struct phrase oid;
        double sum;

        if (words_index(o->metrics, metric) < 0)
            continue;
        if (is_of_group)
            oid = phrase_of("%s%u", o->oid, group_of(values, label));
        else
            oid = phrase_of("%s", o->oid);
        sum = json_number_value(json_array_get(json_object_get(values, oid.text), 1));
        json_object_set_new(values, oid.text,
                            json_pack("[s, f]", o->type, sum + value * o->factor));
    }
}

/* Parses one line of Prometheus metrics. Only the first label is used, which is a DN or the
 * version. */
static void add_line(json_t *values, char *line)
{
    const char *value = strrchr(line, ' ');
    const char *quote = strchr(line, '"');
    char label[CONF_DN_MAX + 1];
    size_t len = 0;

    if (!value || !slice_has_prefix(slice_str(line), "x400d_"))
        return;
    for (const char *c = quote ? quote + 1 : ""; *c && *c != '"' && len < CONF_DN_MAX; c++) {
        if (*c == '\\' && c[1])
            c++;
        label[len++] = *c;
    }
    label[len] = '\0';
    line[strcspn(line, "{ ")] = '\0';
    add_sample(values, line + strlen("x400d_"), label, strtod(value + 1, NULL));
}

static int compare_oids(const void *a, const void *b)
{
    return strverscmp(*(const char *const *)a, *(const char *const *)b);
}

/* snmpd is blocked until we answer, so x400d is reported as down if it does not respond within a
 * second. */
static void refresh(const struct ctl *ctl, struct view *v)
{
    struct api_call *call = api_call_open(&(struct api_request){
        .method = "GET", .target = "/metrics", .socket = ctl->socket, .patience_s = 1});
    struct buf text;
    size_t count = 0;

    json_decref(v->values);
    v->values = json_pack("{s:[s, s], s:[s, i]}", APPL(2), "string", "x400d", APPL(6), "integer",
                          STATUS_DOWN);
    buf_init(&text, METRICS_MAX);
    if (api_call_status(call) == 200 && api_call_read_all(call, &text) && buf_cstr(&text)) {
        for (char *rest = (char *)text.p; rest;)
            add_line(v->values, strsep(&rest, "\n"));
    }
    buf_free(&text);
    api_call_close(&call);
    free(v->oids);
    v->oids = calloc(json_object_size(v->values) + 1, sizeof(*v->oids));
    if (!v->oids)
        return;
    for (void *at = json_object_iter(v->values); at; at = json_object_iter_next(v->values, at))
        v->oids[count++] = json_object_iter_key(at);
    qsort(v->oids, count, sizeof(*v->oids), compare_oids);
    v->read_s = seconds(CLOCK_BOOTTIME);
}

/* Returns the next OID in the same MIB, or "" at its end. snmpd queries the two MIBs separately. */
static const char *next_oid(const struct view *v, const char *oid)
{
    size_t at;

    if (!v->oids)
        return "";
    at = bisect(&oid, v->oids, json_object_size(v->values), sizeof(*v->oids), compare_oids);
    if (v->oids[at] && compare_oids(&v->oids[at], &oid) == 0)
        at++;
    if (!v->oids[at] || strncmp(v->oids[at], oid, strlen(MIB_2 "27")) != 0)
        return "";
    return v->oids[at];
}

/* Counters and ticks wrap at 32 bits, while integers and gauges saturate (RFC 2578, 7.1). */
static uint32_t to_snmp_number(const char *type, double number)
{
    double max = 0x1p63;

    if (number < 0)
        return 0;
    if (strcmp(type, "integer") == 0)
        max = INT32_MAX;
    else if (strcmp(type, "gauge") == 0)
        max = UINT32_MAX;
    return (uint32_t)(uint64_t)(number < max ? number : max);
}

static void print_value(const struct view *v, const char *oid)
{
    const char *type;
    json_t *value;

    if (json_unpack(json_object_get(v->values, oid), "[s, o]", &type, &value)) {
        puts("NONE");
        return;
    }
    printf("%s\n%s\n", oid, type);
    if (json_is_string(value))
        print_line(stdout, "%s", json_string_value(value));
    else
        printf("%u\n", to_snmp_number(type, json_number_value(value)));
}

static bool read_line(char line[OID_TEXT])
{
    if (!fgets(line, OID_TEXT, stdin))
        return false;
    line[strcspn(line, "\n")] = '\0';
    return true;
}

int cmd_snmp(struct ctl *ctl)
{
    char command[OID_TEXT], oid[OID_TEXT];
    struct view v = {NULL};

    if (isatty(STDIN_FILENO))
        return complain(EXIT_USAGE, "this command must be run by snmpd; see snmp in x400ctl(1)");
    while (fflush(stdout) == 0 && read_line(command)) {
        if (strcmp(command, "PING") == 0) {
            puts("PONG");
        } else if (strcmp(command, "set") == 0 && read_line(oid) && read_line(command)) {
            puts("not-writable");
        } else if (words_index("get|getnext", command) >= 0 && read_line(oid)) {
            if (!v.oids || seconds(CLOCK_BOOTTIME) - v.read_s >= CACHE_LIFETIME_S)
                refresh(ctl, &v);
            print_value(&v, strcmp(command, "get") == 0 ? oid : next_oid(&v, oid));
        }
    }
    json_decref(v.values);
    free(v.oids);
    return EXIT_DONE;
}
