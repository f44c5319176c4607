/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the parts of a support bundle that come from the running x400d. */
#include "prog/x400ctl/support/support.h"

#include "base/json.h"
#include "base/units.h"

enum { ANSWER_MAX = 512 * MIB, SILENCE_MAX_S = 20, HTTP_OK = 200 };

enum format { FORMAT_JSON, FORMAT_TEXT, FORMAT_CONFIGURATION };

/* Add only routes that show no subjects or contents to any user. That rules out the queue, tracking
 * and the AFTN journal, which show more to an administrator than to a viewer. */
static const struct source {
    const char *target;
    enum format format;
    struct bundle_part part;
} sources[] = {
    {"/v1/status", FORMAT_JSON, {"status.json", "version, uptime, store and queue totals"}},
    {"/v1/attention", FORMAT_JSON, {"alerts.json", "health: the active alerts"}},
    {"/v1/connectors", FORMAT_JSON, {"connectors.json", "the state of each connector"}},
    {"/v1/associations", FORMAT_JSON, {"associations.json", "open associations"}},
    {"/v1/gateways", FORMAT_JSON, {"gateways.json", "the state of each gateway"}},
    {"/v1/nodes", FORMAT_JSON, {"nodes.json", "the nodes of this MTA"}},
    {"/v1/certificates", FORMAT_JSON, {"certificates.json", "names and validity of certificates"}},
    {"/v1/backup/state", FORMAT_JSON, {"backup.json", "the last backup"}},
    {"/metrics", FORMAT_TEXT, {"metrics.txt", "metrics in Prometheus format"}},
    {"/v1/export?format=json",
     FORMAT_CONFIGURATION,
     {"configuration.yaml", "the current configuration"}},
    {"/v1/revisions", FORMAT_JSON, {"revisions.json", "the latest configuration changes"}},
    {"/v1/events?limit=2000", FORMAT_JSON, {"events.json", "the latest 2,000 events"}},
    {"/v1/events?limit=1000&severity=warning",
     FORMAT_JSON,
     {"warnings.json", "the latest 1,000 warnings and errors"}},
};

static void add_indented(struct bundle *bundle, struct bundle_part part, const json_t *json)
{
    struct buf text;

    buf_init(&text, ANSWER_MAX);
    json_dump_callback(json, x4_json_append, &text, JSON_INDENT(2));
    buf_text(&text, "\n");
    if (text.error)
        bundle_note_missing(bundle, part.name, "out of memory");
    else
        bundle_add(bundle, part, buf_view(&text));
    buf_free(&text);
}

static void add_answer(struct bundle *bundle, const struct source *source, unsigned http_status,
                       struct slice answer)
{
    json_t *json = x4_json_parse(answer);

    if (http_status != HTTP_OK) {
        bundle_note_missing(bundle, source->part.name, "x400d rejected the request: %s",
                            x4_json_text_or(json, "message", "no reason given"));
    } else if (source->format == FORMAT_TEXT) {
        bundle_add(bundle, source->part, answer);
    } else if (!json) {
        bundle_note_missing(bundle, source->part.name, "the response from x400d is not valid JSON");
    } else if (source->format == FORMAT_CONFIGURATION) {
        json_t *masked = redact_site(bundle, json);

        bundle_add_configuration(bundle, source->part, masked);
        json_decref(masked);
    } else {
        quotes_mask_json(bundle, json);
        add_indented(bundle, source->part, json);
    }
    json_decref(json);
}

/* Returns false if x400d did not answer at all. */
static bool collect(struct bundle *bundle, const struct source *source, const char *socket)
{
    const struct api_request request = {
        .method = "GET", .target = source->target, .socket = socket, .patience_s = SILENCE_MAX_S};
    struct api_call *call = api_call_open(&request);
    const unsigned http_status = api_call_status(call);
    struct buf answer;

    buf_init(&answer, ANSWER_MAX);
    if (http_status != 0 && api_call_read_all(call, &answer)) {
        add_answer(bundle, source, http_status, buf_view(&answer));
    } else {
        bundle_note_missing(bundle, source->part.name, "no response from x400d on %s: %s", socket,
                            api_call_error(call));
    }
    buf_free(&answer);
    api_call_close(&call);
    return http_status != 0;
}

bool collect_from_daemon(struct bundle *bundle, const char *socket)
{
    /* The status comes from memory. If even that gets no answer, x400d is stopped or hung, and each
     * further request would only add to the wait. */
    if (!collect(bundle, &sources[0], socket))
        return false;
    for (size_t i = 1; i < sizeof(sources) / sizeof(*sources); i++)
        collect(bundle, &sources[i], socket);
    return true;
}
