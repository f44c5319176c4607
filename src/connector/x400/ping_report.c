/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the result and the progress of connection tests (ping.h) for the operator. */
#include "connector/x400/ping.h"

json_t *x400_ping_summary(const struct x400_ping *p, size_t sending)
{
    const char *name = conf_str(p->profile.object, "remote-mta-name");

    if (p->refused)
        return json_incref(json_object_get(p->refused, "summary"));
    if (!sending)
        return json_sprintf("The test passed: %s accepted the connection", name);
    return json_sprintf(
        "The test passed: %s accepted the connection; sending %zu queued message%s now", name,
        sending, sending == 1 ? "" : "s");
}

/* Returns the summary of a failure that a connector for the host might have prevented, or NULL. */
static const char *lack_of_connector(enum x400_cause cause)
{
    switch (cause) {
    case X400_CAUSE_CREDENTIALS:
    case X400_CAUSE_TLS_CREDENTIALS: return "rejected a bind without a password";
    case X400_CAUSE_THEIR_NAME: return "accepted the bind, but its MTA name cannot be verified";
    default: return NULL;
    }
}

/* A host without a connector only borrows a profile, whose partner, names and passwords have
 * nothing to do with the failure. */
json_t *x400_ping_refusal(const struct x400_ping *p, struct x400_failure failure)
{
    const char *summary = p->is_anonymous ? lack_of_connector(failure.cause) : NULL;
    struct x400_profile profile = p->profile;
    json_t *refusal;

    if (p->is_anonymous)
        profile.remote_name = p->host;
    refusal = x400_failure_json(&failure, &profile);
    if (!summary)
        return refusal;
    json_object_set_new(refusal, "summary",
                        json_sprintf("%s %s; add a connector for this host and port, and test that",
                                     p->host, summary));
    json_array_clear(json_object_get(refusal, "fields"));
    json_array_clear(json_object_get(refusal, "peer-fields"));
    json_object_del(refusal, "expected");
    return refusal;
}

const char *x400_ping_warning(const struct x400_ping *p)
{
    if (p->is_anonymous && p->tcp_link.stack)
        return "No password was sent, because this host has no connector. To test the password, "
               "add a connector and test that.";
    if (p->has_unexpected_password)
        return "The remote MTA sent a password, but this connector expects none, so connections "
               "from the remote MTA will be rejected. Set remote-mta-password.";
    if (p->lacks_source)
        return "This node does not have the connector's source address, so the test used another "
               "source address. Save the connector, and test it again.";
    return NULL;
}

/* ---- progress -------------------------------------------------------------------------------- */

/* The layers from session to MTA ask in one PDU, and are answered in one. */
static const char *awaited(const struct x400_ping *p)
{
    if (p->opened)
        return "release";
    if (link_is_shaking(&p->tcp_link))
        return "TLS";
    if (p->tcp_link.stack)
        return stack_has_transport(p->tcp_link.stack) ? "bind" : "transport";
    return p->lookup || p->awaits_public_hosts ? "names" : "TCP";
}

void x400_list_pings(const void *state, json_t *list)
{
    const struct x400 *x = state;

    LIST_FOR(const struct x400_ping, p, &x->pings, link) {
        json_array_append_new(list, json_pack("{s:s, s:O*, s:s, s:s, s:o, s:O*}", "connector",
                                              p->profile.object->dn, "tag", p->tag, "waits-for",
                                              awaited(p), "peer", p->lookup ? p->host : p->peer,
                                              "steps", json_copy(p->steps), "refused", p->refused));
    }
}
