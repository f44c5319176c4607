/* SPDX-License-Identifier: Apache-2.0 */
/* The table of causes, and the JSON form of a companion service's fault. */
#include "base/service_fault.h"

const struct fault_kind fault_kinds[FAULT_CAUSES] = {
#define CAUSE(id, ...) {__VA_ARGS__},
#include "base/fault_causes.inc"
#undef CAUSE
};

static const char *const direction_names[] = {
    [FAULT_INBOUND] = "in", [FAULT_OUTBOUND] = "out", [FAULT_UNDIRECTED] = NULL};

json_t *service_fault_json(const struct service_fault *fault)
{
    return json_pack("{s:s, s:s*, s:s*, s:s, s:o*, s:o*}", "cause", fault_kinds[fault->cause].name,
                     "direction", direction_names[fault->direction], "object", fault->object,
                     "text", fault->text, "since-ms",
                     fault->since_ms ? json_integer(fault->since_ms) : NULL, "newest-ms",
                     fault->newest_ms ? json_integer(fault->newest_ms) : NULL);
}

struct service_fault service_fault_from_json(const json_t *json)
{
    struct service_fault fault = {.cause = FAULT_OTHER,
                                  .direction = FAULT_UNDIRECTED,
                                  .object = x4_json_text(json, "object"),
                                  .text = x4_json_text_or(json, "text", ""),
                                  .since_ms = x4_json_int(json, "since-ms"),
                                  .newest_ms = x4_json_int(json, "newest-ms")};

    for (enum fault_cause cause = 0; cause < FAULT_CAUSES; cause++) {
        if (x4_json_text_is(json, "cause", fault_kinds[cause].name))
            fault.cause = cause;
    }
    for (enum fault_direction direction = 0; direction < FAULT_UNDIRECTED; direction++) {
        if (x4_json_text_is(json, "direction", direction_names[direction]))
            fault.direction = direction;
    }
    return fault;
}

json_t *service_faults_find(const json_t *list, const struct service_fault *fault)
{
    JSON_FOR(json, list) {
        if (x4_json_text_is(json, "cause", fault_kinds[fault->cause].name) &&
            slice_eq(slice_str(x4_json_text(json, "object")), slice_str(fault->object)))
            return json;
    }
    return NULL;
}

json_t *fault_command(enum fault_cause cause, const char *unit)
{
    const char *command = fault_kinds[cause].command;

    if (!command)
        return NULL;
    return json_sprintf("%s%s", command, command[strlen(command) - 1] == ' ' ? unit : "");
}

json_t *service_faults_first(const json_t *list, enum fault_direction direction)
{
    JSON_FOR(json, list) {
        if (fault_affects(service_fault_from_json(json).direction, direction))
            return json;
    }
    return NULL;
}

struct service_fault gateway_fault(enum fault_cause cause, const char *text, int64_t since_ms)
{
    return (struct service_fault){.cause = cause,
                                  .direction = fault_kinds[cause].direction,
                                  .object = fault_kinds[cause].object,
                                  .text = text,
                                  .since_ms = since_ms};
}

void gateway_faults_add(json_t *list, struct service_fault fault)
{
    if (!fault.object)
        fault.object = fault_kinds[FAULT_OTHER].object;
    JSON_FOR(json, list) {
        if (x4_json_text_is(json, "object", fault.object))
            return;
    }
    json_array_append_new(list, service_fault_json(&fault));
}

void gateway_fault_add_flags(json_t *json, enum fault_cause cause)
{
    if (fault_kinds[cause].flags & FAULT_AWAITS_MAIL)
        json_object_set_new(json, "awaits-mail", json_true());
    if (fault_kinds[cause].flags & FAULT_AT_BROKER)
        json_object_set_new(json, "link-fault", json_true());
}
