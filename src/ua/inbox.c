/* SPDX-License-Identifier: Apache-2.0 */
/* Converts mailbox entries for applications, and derives replies from them (inbox.h). */
#include "ua/inbox.h"

#include "ua/inherited_label.h"
#include "ua/submission.h"

#include <strings.h>

/* Takes ownership of `to` and returns it, or returns NULL if out of memory. */
static json_t *with_members(json_t *to, const json_t *from, const char *const *names)
{
    for (; to && *names; names++) {
        json_t *value = json_object_get(from, *names);

        if (value && json_object_set(to, *names, value))
            x4_json_replace(&to, NULL);
    }
    return to;
}

json_t *ua_inbox_item(const json_t *entry)
{
    static const char *const names[] = {
        "id",       "delivered-ms",   "kind",           "mts-id", "originator",
        "priority", "content-length", "subject-mts-id", NULL};

    return with_members(json_object(), entry, names);
}

json_t *ua_inbox_entry(const json_t *entry)
{
    static const char *const names[] = {"results",
                                        "content-type",
                                        "originator-letters",
                                        "receipt",
                                        "security-label",
                                        "security-label-field",
                                        "security-label-rank",
                                        "originator-borrowed",
                                        NULL};

    return with_members(ua_inbox_item(entry), entry, names);
}

int ua_inbox_add_content(json_t *entry, json_t *reading)
{
    const char *name = x4_json_text_is(entry, "kind", "report") ? "returned" : "message";

    if (json_object_set_new(entry, name, reading))
        return X4_ENOMEM;
    JSON_FOR(part, json_object_get(reading, "parts")) {
        json_t *text = json_object_get(part, "text");

        if (text)
            return json_object_set(reading, "text", text) ? X4_ENOMEM : X4_OK;
    }
    return X4_OK;
}

static void add_addresses(json_t *addresses, const json_t *people)
{
    JSON_FOR(person, people)
        json_array_append(addresses, json_object_get(person, "address"));
}

/* A reply goes to the reply recipients (X.420 7.2.13), or else to the authorizing users, or else to
 * the originator. */
static json_t *reply_recipients(const json_t *entry, const json_t *message)
{
    json_t *to = json_array();

    add_addresses(to, json_object_get(message, "reply-to"));
    if (json_array_size(to) == 0)
        add_addresses(to, json_object_get(message, "authorized-by"));
    if (json_array_size(to) == 0)
        json_array_append(to, json_object_get(json_object_get(message, "from"), "address"));
    if (json_array_size(to) == 0)
        json_array_append(to, json_object_get(entry, "originator"));
    return to;
}

/* Returns NULL if the original has no subject, or one that is too long for the prefix. */
static json_t *reply_subject(const char *original)
{
    json_t *subject;

    if (!original)
        return NULL;
    subject = json_sprintf("%s%s", strncasecmp(original, "Re:", 3) == 0 ? "" : "Re: ", original);
    if (!ua_subject_fits(json_string_value(subject)))
        x4_json_replace(&subject, NULL);
    return subject;
}

const char *ua_complete_reply(json_t *form, const json_t *entry)
{
    const json_t *message = json_object_get(entry, "message");
    json_t *id = json_object_get(message, "id");
    /* Some gateways write identifiers that X.420 forbids. Their messages can still be answered. */
    const bool has_valid_id = ua_is_identifier(x4_json_text_or(id, "local", ""));
    json_t *defaults;

    if (!x4_json_text_is(message, "kind", "message") || json_object_get(message, "edi"))
        return "you can reply only to an interpersonal message, not to a report, a notification or "
               "another content type";
    if (x4_json_flag(json_object_get(message, "mail"), "unanswerable") &&
        !json_object_get(form, "to"))
        return "the author's Internet address cannot be represented in X.400; specify 'to'";
    defaults = json_pack("{s:o, s:o*, s:O*}", "to", reply_recipients(entry, message), "subject",
                         reply_subject(x4_json_text(message, "subject")), "in-reply-to",
                         has_valid_id ? id : NULL);
    if (json_object_update_missing_new(form, defaults) || ua_inherit_label(form, entry))
        return "out of memory";
    return NULL;
}
