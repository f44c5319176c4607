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

/* A bind does not show whether the peer is PP, and in X.410 mode no failed transfer will either. */
const char *x400_ping_warning(const struct x400_ping *p)
{
    const struct mta_peer *peer = &p->profile.peer;
    const struct x400_connector *c = x400_find(p->x, p->profile.object->dn);
    const bool is_same_peer =
        c && !conf_differs(c->profile.object, p->profile.object, "remote-mta-name");

    if (p->lacks_source)
        return "This node does not have the connector's local-address, so the test used another "
               "source address. Save the connector, and test it again.";
    if (!p->ok || !peer->confirms_unread || !peer->adapt_extensions)
        return NULL;
    if (is_same_peer && c->base.queue->profile.reads != MTA_READS_UNKNOWN)
        return NULL;
    return "In X.410 mode, the MTA software PP silently discards mail with standard extensions. "
           "Before you send mail, set extensions to explicit if the peer is PP, and to all if it "
           "is not.";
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
