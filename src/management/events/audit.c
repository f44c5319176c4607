/* SPDX-License-Identifier: Apache-2.0 */
/* Logs the events that x400-admin submits, such as sign-ins and denied requests, so that the MTA's
 * event log is the audit log for both programs. */
#include "base/error.h"
#include "management/common/handlers.h"

enum { EVENTS_MAX = 100, FIELDS_MAX = 8, LATE_MS = 5000 };

/* Only these event numbers are accepted, so that x400-admin cannot forge MTA events. */
static bool is_console_event(json_int_t number)
{
    static const enum event_number numbers[] = {EVENT_ADMIN_DENIED,     EVENT_SIGNED_IN,
                                                EVENT_SIGN_IN_REFUSED,  EVENT_SIGNED_OUT,
                                                EVENT_CERTIFICATE_READ, EVENT_CERTIFICATE_ENDS,
                                                EVENT_CONSOLE_FILE,     EVENT_CONSOLE_NAME_MISSING,
                                                EVENT_TOKEN_REFUSED};

    for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++) {
        if (numbers[i] == number)
            return true;
    }
    return false;
}

/* The log must stay in the order of time, so the event is logged with the present time. If
 * x400-admin has handed it in late, its real time goes into the field "happened-ms". */
static void raise_event(struct mta *mta, const json_t *event)
{
    static const char *const names[] = {"user", "from",        "role", "method", "path",
                                        "file", "fingerprint", "day",  "detail", "host"};
    struct event_field fields[FIELDS_MAX + 1];
    size_t count = 0;

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]) && count < FIELDS_MAX; i++) {
        const char *text = x4_json_text(json_object_get(event, "fields"), names[i]);

        if (text)
            fields[count++] = EV_STR(names[i], text);
    }
    if (x4_json_int(event, "time-ms") < mta_wall(mta) - LATE_MS)
        fields[count++] = EV_INT("happened-ms", x4_json_int(event, "time-ms"));
    log_event(mta_log(mta), mta_wall(mta), (enum event_number)x4_json_int(event, "number"), fields,
              count);
}

void control_audit(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct mta *mta = ((struct control *)ctx)->p.mta;
    const json_t *events = json_object_get(query->body, "events");
    const size_t count = json_array_size(events);
    bool good = count > 0 && count <= EVENTS_MAX;

    for (size_t i = 0; good && i < count; i++)
        good = is_console_event(x4_json_int(json_array_get(events, i), "number"));
    if (!good) {
        admin_reply_error(reply, X4_EINVAL, "events: must be a list of 1 to %d x400-admin events",
                          EVENTS_MAX);
        return;
    }
    for (size_t i = 0; i < count; i++)
        raise_event(mta, json_array_get(events, i));
    if (x4_json_int(query->body, "lost") > 0)
        CONTROL_EVENT(ctx, EVENT_AUDIT_LOST, EV_INT("count", x4_json_int(query->body, "lost")));
    admin_reply_json(reply, json_pack("{s:I}", "logged", (json_int_t)count));
}
