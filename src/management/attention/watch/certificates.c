/* SPDX-License-Identifier: Apache-2.0 */
/* Handles /v1/certificates, which lists all certificate and CRL files: those of this node's stacks
 * and connectors, and those that its consoles and gateways have reported. Each file gets a state
 * and a sentence that describes any problem, which clients display unchanged. */
#include "management/attention/watch/certificates.h"

#include "base/lifetime.h"
#include "base/units.h"
#include "management/common/handlers.h"
#include "management/gateways/gateways.h"

/* Revocation lists are issued every few days, so they are not due before their last day. */
enum { LIST_WARNING_MS = DAY_MS };

int64_t certificate_days_left(const struct control *c, const json_t *file)
{
    const int64_t end = x4_json_int(file, "ends-ms"), now = mta_wall(control_mta(c));

    if (!json_object_get(file, "ends-ms"))
        return INT64_MAX;
    return end > now ? (end - now - 1) / DAY_MS + 1 : 0;
}

bool certificate_is_due(const struct control *c, const json_t *file)
{
    const struct lifetime life = {x4_json_int(file, "begins-ms"), x4_json_int(file, "ends-ms")};
    const bool is_list = x4_json_text_is(file, "attribute", "revocation-lists");

    if (!json_object_get(file, "ends-ms"))
        return false;
    return lifetime_needs_warning(life, is_list ? LIST_WARNING_MS : CREDENTIAL_WARNING_MS,
                                  mta_wall(control_mta(c)));
}

const char *certificate_expiry_text(struct arena *arena, int64_t days)
{
    if (days == 0)
        return "has expired";
    return arena_printf(arena, "expires within %lld day%s", (long long)days, days == 1 ? "" : "s");
}

/* Adds "state" and "text" to a file. What stops mail comes before what only threatens to. */
static void judge(const struct control *c, json_t *file, struct arena *arena)
{
    const char *problem = x4_json_text(file, "problem"), *remark = x4_json_text(file, "remark");
    const int64_t days = certificate_days_left(c, file);
    const char *state = "ok", *text = NULL;

    if (!x4_json_flag(file, "in-use")) {
        state = "unusable";
        text = arena_printf(arena, "cannot be used: %s",
                            problem ? problem : "it is still being loaded");
    } else if (problem) {
        state = days ? "held-back" : "ended";
        text = arena_printf(arena, "cannot be used: %s; the previously loaded version %s", problem,
                            days ? "remains in use" : "has expired");
    } else if (certificate_is_due(c, file)) {
        state = days ? "ends-soon" : "ended";
        text = certificate_expiry_text(arena, days);
    } else if (remark) {
        state = "doubtful";
        text = arena_printf(arena, "is in use, with a warning: %s", remark);
    }
    json_object_set_new(file, "state", json_string(state));
    json_object_set_new(file, "text", json_string(text));
}

/* A gateway reports only the file name and validity of its certificate. */
static void add_gateway_certificates(struct control *c, json_t *files)
{
    json_t *gateways = gateways_list(c);

    JSON_FOR(gateway, gateways) {
        const json_t *reported = json_object_get(gateway, "certificate");

        if (x4_json_text(reported, "file"))
            json_array_append_new(
                files, json_pack("{s:s, s:s, s:[O], s:b, s:O*, s:O*, s:[]}", "attribute",
                                 "certificate", "file", x4_json_text(reported, "file"), "used-by",
                                 json_object_get(gateway, "gateway"), "in-use", true, "begins-ms",
                                 json_object_get(reported, "begins-ms"), "ends-ms",
                                 json_object_get(reported, "ends-ms"), "contents"));
    }
    json_decref(gateways);
}

void control_certificates(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    json_t *consoles = programs_consoles(c);
    json_t *files = trust_describe_files(c->p.connectors);
    struct arena arena;

    (void)query;
    JSON_FOR(console, consoles) {
        const json_t *own = json_object_get(console, "files");

        JSON_FOR(item, own)
            json_array_append_new(files, json_deep_copy(item));
    }
    json_decref(consoles);
    add_gateway_certificates(c, files);
    arena_init(&arena, CONTROL_ARENA);
    JSON_FOR(file, files)
        judge(c, file, &arena);
    arena_free(&arena);
    admin_reply_json(reply, files);
}

void control_reload_certificates(void *ctx, const struct admin_query *query,
                                 struct admin_reply *reply)
{
    trust_renew(((struct control *)ctx)->p.connectors);
    control_certificates(ctx, query, reply);
}
