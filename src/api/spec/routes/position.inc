/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API for the control position of an AFTN gateway: its channel, its cases, its
 * journal, and the operator's orders. The gateway itself answers most of them, through the node to
 * which it speaks. ../routes.inc explains the rows. */

#define AFTN_GATEWAY {"gateway", "string", "its name or DN; default the only one"}
#define AFTN_CURSOR {"cursor", "integer", "next of the previous page", 1}
#define AFTN_LIMIT {"limit", "integer", "maximum number to return; default 100", 1, 1000}

CALL(GET, "/v1/aftn/channels", VIEW, NONE, JSON, aftn_channels, HERE(ALWAYS),
     "The AFTN gateways, each with its channel and the number of its cases")
CALL(GET, "/v1/aftn/cases", VIEW, NONE, JSON, aftn_cases, AT(GATEWAY_NODE, first, ALWAYS),
     "A page of the cases that need a person: alarms first, then the newest",
     PARAMS(AFTN_GATEWAY, {"closed", "boolean", "the closed ones instead, newest first"},
            AFTN_LIMIT, AFTN_CURSOR))
CALL(GET, "/v1/aftn/cases/{id}", VIEW, NONE, JSON, aftn_case, AT(GATEWAY_NODE, first, ALWAYS),
     "One case with its message and its actions", PARAMS(AFTN_GATEWAY))
CALL(GET, "/v1/aftn/journal", VIEW, NONE, JSON, aftn_journal, AT(GATEWAY_NODE, first, ALWAYS),
     "A page of the journal, newest first; it may end early, so go on while next is not null",
     PARAMS(AFTN_GATEWAY, {"filter", "string", "see /v1/aftn/journal/fields"}, AFTN_LIMIT,
            AFTN_CURSOR))
CALL(GET, "/v1/aftn/journal/fields", VIEW, NONE, JSON, aftn_fields, HERE(ALWAYS),
     "The fields of a filter of the journal")
CALL(GET, "/v1/aftn/journal/{id}", VIEW, NONE, JSON, aftn_entry, AT(GATEWAY_NODE, first, ALWAYS),
     "One entry of the journal, with its answers, repetitions and cases", PARAMS(AFTN_GATEWAY))
CALL(GET, "/v1/aftn/export", CONTENTS, NONE, JSON, aftn_export, AT(GATEWAY_NODE, first, ALWAYS),
     "A page of the journal as text for people, with whole messages, oldest first",
     PARAMS(AFTN_GATEWAY, {"filter", "string", "see /v1/aftn/journal/fields"}, AFTN_CURSOR))
CALL(POST, "/v1/aftn/orders", OPERATE, JSON, JSON, aftn_order, AT(GATEWAY_NODE, first, ALWAYS),
     "Act on a case, send a message, or steer the channel; a repeated order sends nothing twice",
     PARAMS(AFTN_GATEWAY))
CALL(POST, "/v1/aftn/preview", OPERATE, JSON, JSON, aftn_preview, AT(GATEWAY_NODE, first, ALWAYS),
     "How a message would leave on the channel; nothing is sent", PARAMS(AFTN_GATEWAY))
CALL(POST, "/v1/aftn/poll", OBSERVE, JSON, JSON, aftn_poll, HERE(ALWAYS),
     "For x400aftn: hand in its state and an answer, and wait a moment for the next request",
     PARAMS(AFTN_GATEWAY))
CALL(POST, "/v1/aftn/recall", OBSERVE, NONE, JSON, aftn_recall, AT(GATEWAY_NODE, first, ALWAYS),
     "For x400aftn: ask another gateway what it remembers of a message",
     PARAMS(AFTN_GATEWAY, {"key", "string", "under which gateways remember it"}))

#undef AFTN_GATEWAY
#undef AFTN_CURSOR
#undef AFTN_LIMIT
