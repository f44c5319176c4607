/* SPDX-License-Identifier: Apache-2.0 */
/* The API as a table, with one row for each route. A file that includes this one defines CALL and
 * ROUTE to extract the columns that it needs.
 *
 * CALL(method, path, right, body, answer, name, cluster, summary, options...)
 *     Handled by control_NAME() in management/, which receives the validated parameters and the
 *     body as JSON (api/server/core/backend.h). Use this kind for new routes where possible.
 * ROUTE(method, path, right, body, answer, handler, cluster, summary, options...)
 *     Handled in api/server, because the route needs access to HTTP (headers, uploads, endless
 *     streams) or does not need the running MTA (the configuration and its schema). The handler
 *     finds the parameters and the body in request->query.
 * EDIT(method, path, right, body, answer, function, cluster, summary, options...)
 *     The function, a change_fn of api/server, builds a new configuration from {dn} and the body.
 * ROUTE_TAG(name, description)
 *     Groups the rows that follow it in the OpenAPI document. Generators name modules after tags.
 * MAIL(method, path, right, body, answer, handler, cluster, summary, options...)
 *     Handled by x400-admin, in its module applications/. Only these routes accept a token.
 *
 * path      may contain {dn} and {id}, see path.h
 * right     enum api_right, without the prefix
 * body      enum api_body, without the prefix. The shapes of bodies and answers are in types/.
 * answer    enum api_answer, without the prefix
 * cluster   which node answers when several nodes share a database:
 *             HERE(when)              the node that receives the request
 *             AT(nodes, merge, when)  the nodes that have the subject in their memory. This is
 *                                     only for routes that answer in JSON.
 *           "nodes" is an enum audience (api/forwarding/rules.h) without TO_, and "merge" is a
 *           function of api/forwarding/merge.h without merge_.
 *           "when" is STORE if the request is to be refused at once, with 503, while the database
 *           is unavailable. It is ALWAYS if the request is to be attempted even then.
 * options   in any order:
 *             PARAMS({name, type, doc, min, max}, ...)  see struct api_param
 *             OF_CLASS("mailbox")  {dn} must name an object of this class
 *             CONFIRM(reason)      a web console user must re-enter the password; see
 *                                  enum api_confirm
 *             ONLY_READS, WRITES   only if the method suggests the opposite; x400d --inquiry
 *                                  refuses the routes that write */

#ifndef EDIT
#define EDIT ROUTE
#endif
#ifndef ROUTE_TAG
#define ROUTE_TAG(name, description)
#endif
#ifndef MAIL
#define MAIL ROUTE
#endif

/* clang-format off */
ROUTE_TAG("status", "Health, alerts, statistics, nodes, backups and certificates")
#include "api/spec/routes/status.inc"
ROUTE_TAG("configuration", "Configuration objects and their revisions")
#include "api/spec/routes/directory.inc"
ROUTE_TAG("accounts", "Used by x400-admin for its accounts and audit events")
#include "api/spec/routes/accounts.inc"
ROUTE_TAG("connectors", "Connectors, gateways, routing and address mapping")
#include "api/spec/routes/connectors.inc"
ROUTE_TAG("traces", "Protocol traces")
#include "api/spec/routes/traces.inc"
ROUTE_TAG("queue", "Queued items, and commands on them")
#include "api/spec/routes/queue.inc"
ROUTE_TAG("mailboxes", "Raw submission, mailboxes and the archive")
#include "api/spec/routes/mail.inc"
ROUTE_TAG("mail", "Sending and receiving mail")
#include "api/spec/routes/applications.inc"
ROUTE_TAG("tokens", "Tokens for applications")
#include "api/spec/routes/tokens.inc"
ROUTE_TAG("people", "Mailboxes, lists and contacts as recipients")
#include "api/spec/routes/people.inc"
ROUTE_TAG("events", "Events and message tracking")
#include "api/spec/routes/events.inc"
ROUTE_TAG("aftn", "The control position of the AFTN gateways")
#include "api/spec/routes/position.inc"

#undef ROUTE
#undef CALL
#undef EDIT
#undef ROUTE_TAG
#undef MAIL
