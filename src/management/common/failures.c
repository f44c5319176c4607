/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the lists of crashed and missing hosts (failures.h). */
#include "management/common/failures.h"

#include "base/json.h"
#include "base/units.h"
#include "management/common/context.h"

enum {
    /* long enough for a notification, and for a monitor that polls every few minutes */
    CRASH_MS = 5 * MINUTE_MS,
    /* The resource agent reports every ten seconds, unless Pacemaker has stopped monitoring. */
    MISSING_MS = 5 * MINUTE_MS,
};

static json_t *new_entry(const struct control *c, int64_t since_ms, int64_t lifetime_ms)
{
    const json_int_t until = control_now(c) + lifetime_ms;

    return json_pack("{s:I, s:I}", "since-ms", (json_int_t)since_ms, "until", until);
}

void failures_add_crash(struct control *c, const char *host, int64_t serial)
{
    json_t *entry = new_entry(c, mta_wall(c->p.mta), CRASH_MS);

    json_object_set_new(entry, "serial", json_integer(serial));
    if (!c->failures.crashed)
        c->failures.crashed = json_object();
    json_object_set_new(c->failures.crashed, host, entry);
}

void failures_forget_crash(struct control *c, const char *host)
{
    json_object_del(c->failures.crashed, host);
}

static void add_missing(const struct control *c, json_t *missing, const json_t *hosts,
                        bool is_planned)
{
    JSON_FOR(item, hosts) {
        const char *host = json_string_value(item);
        const json_t *known = json_object_get(c->failures.missing, host);
        const int64_t since_ms = known ? x4_json_int(known, "since-ms") : mta_wall(c->p.mta);
        json_t *entry = new_entry(c, since_ms, MISSING_MS);

        json_object_set_new(entry, "planned", json_boolean(is_planned));
        json_object_set_new(missing, host, entry);
    }
}

void failures_set_missing(struct control *c, const json_t *hosts, const json_t *planned)
{
    json_t *missing = json_object();

    add_missing(c, missing, planned, true);
    add_missing(c, missing, hosts, false);
    x4_json_replace(&c->failures.missing, missing);
}

static void expire(const struct control *c, json_t **list)
{
    json_t *kept;

    if (json_object_size(*list) == 0)
        return;
    kept = json_object();
    JSON_FOR_MEMBER(host, entry, *list) {
        if (control_now(c) < x4_json_int(entry, "until"))
            json_object_set(kept, host, entry);
    }
    x4_json_replace(list, kept);
}

void failures_expire(struct control *c)
{
    expire(c, &c->failures.crashed);
    expire(c, &c->failures.missing);
}

void failures_free(struct failures *failures)
{
    x4_json_replace(&failures->crashed, NULL);
    x4_json_replace(&failures->missing, NULL);
}
