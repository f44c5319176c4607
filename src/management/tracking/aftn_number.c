/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/aftn/last-relayed, with which a restored AFTN gateway finds out how far its channel
 * had come. The gateway's local identifiers consist of its name, the time of reception and the
 * transmission identification, as in "G1.270105142350Z.BIA0123", so tracking has the sequence
 * numbers.
 *
 * The newest arrival need not have the newest identifier, because a restored gateway submits again
 * what its copy had queued. */
#include "base/ascii.h"
#include "base/error.h"
#include "base/units.h"
#include "management/common/handlers.h"
#include "management/search/search.h"
#include "mts/time.h"
#include "store/arrivals.h"

#include <stdlib.h>

/* The clocks of the gateway's host and of x400d's may differ by this much. */
enum { CLOCK_SKEW_MS = HOUR_MS, DIGITS_MAX = 4 };

struct last_relayed {
    struct search search;
    const char *circuit;
    const char *connector; /* the gateway's, or NULL */
    int64_t time_ms;       /* 0 until a message has been found */
    int number;
};

static bool read_identifier(const struct last_relayed *l, struct slice mts_id, int64_t *time_ms,
                            int *number)
{
    struct slice rest = slice_trim(store_local_id(mts_id), "]"), time;

    (void)slice_take_until(&rest, '.'); /* The name may be hashed, so the connector is tested. */
    time = slice_take_until(&rest, '.');
    if (!slice_has_prefix(rest, l->circuit))
        return false;
    rest = slice_from(rest, strlen(l->circuit));
    if (rest.len == 0 || rest.len > DIGITS_MAX)
        return false;
    *number = 0;
    for (size_t i = 0; i < rest.len; i++) {
        if (!ascii_is_digit(rest.p[i]))
            return false;
        *number = *number * 10 + (rest.p[i] - '0');
    }
    return mts_utctime_parse(time, l->search.now_ms, time_ms) == X4_OK;
}

/* Another gateway, here or at a partner, may use the same letters. A connector that no longer
 * exists is taken for a former name of the gateway's own. */
static bool is_from_elsewhere(struct last_relayed *l, const struct store_track *record)
{
    json_t *detail = x4_json_parse(record->detail);
    const char *source = x4_json_text(detail, "from");
    const bool is_elsewhere = !source || (l->connector && !conf_dn_equal(source, l->connector) &&
                                          directory_find(l->search.directory, source));

    search_charge(&l->search, record->detail.len);
    json_decref(detail);
    return is_elsewhere;
}

/* Within one second the numbers only ascend, unless they pass the end of their series. */
static bool is_later(const struct last_relayed *l, int64_t time_ms, int number)
{
    enum { HALF_A_SERIES = 500 };

    if (time_ms != l->time_ms)
        return time_ms > l->time_ms;
    return abs(number - l->number) < HALF_A_SERIES ? number > l->number : number < l->number;
}

static bool examine(void *ctx, const struct store_arrival *arrival)
{
    const struct store_track *record = &arrival->record;
    struct last_relayed *l = ctx;
    struct search *s = &l->search;
    int64_t time_ms;
    int number;

    if (record->time_ms < s->since_ms - CLOCK_SKEW_MS)
        return false;
    if (read_identifier(l, record->mts_id, &time_ms, &number) && is_later(l, time_ms, number) &&
        !is_from_elsewhere(l, record)) {
        l->time_ms = s->since_ms = time_ms;
        l->number = number;
    }
    return search_take(s, record->number, NULL);
}

static int scan(struct search *s, struct store *reader)
{
    return store_scan_arrivals(reader, s->cursor ? s->cursor : INT64_MAX, false, examine, s);
}

static void answer(void *ctx, int error)
{
    const struct last_relayed *l = ctx;
    struct admin_reply *reply = l->search.task.reply;

    if (error)
        control_reply_read_error(reply, error);
    else if (!l->time_ms)
        admin_reply_json(reply, json_object());
    else
        admin_reply_json(
            reply, json_pack("{s:i, s:I}", "number", l->number, "time-ms", (json_int_t)l->time_ms));
}

void control_aftn_last_relayed(void *ctx, const struct admin_query *query,
                               struct admin_reply *reply)
{
    static const struct search_source source = {sizeof(struct last_relayed), search_no_fields};
    static const struct search_pass pass = {scan};
    const char *circuit = admin_query_text(query, "circuit");
    struct last_relayed *l;

    if (!circuit) {
        admin_reply_error(reply, X4_EINVAL, "circuit: missing");
        return;
    }
    l = search_new(ctx, &source, NULL, reply);
    if (!l)
        return;
    l->circuit = search_copy(&l->search, circuit, &l->search.task.arena);
    l->connector =
        search_copy(&l->search, admin_query_text(query, "connector"), &l->search.task.arena);
    l->search.since_ms = admin_query_int(query, "since", 0);
    l->search.pass = &pass;
    search_run(&l->search, answer, l);
}
