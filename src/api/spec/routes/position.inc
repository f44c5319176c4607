/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API for the control position of an AFTN gateway: its channel, its cases, its
 * journal, and the operator's orders. The gateway itself answers most of them, through the node to
 * which it speaks. ../routes.inc explains the rows. */

#define AFTN_GATEWAY {"gateway", "string", "gateway name or DN; optional if there is only one"}
#define AFTN_CURSOR {"cursor", "integer", "the 'next' value from the previous page", 1}
#define AFTN_LIMIT {"limit", "integer", "maximum number to return; default 100", 1, 1000}

CALL(GET, "/v1/aftn/channels", VIEW, NONE, JSON, aftn_channels, HERE(ALWAYS),
     "List the AFTN gateways with their channels and case counts")
CALL(GET, "/v1/aftn/cases", VIEW, NONE, JSON, aftn_cases, AT(GATEWAY_NODE, first, ALWAYS),
     "List the cases that require operator action: alarms first, then newest first (paginated)",
     PARAMS(AFTN_GATEWAY, {"closed", "boolean", "list closed cases instead, newest first"},
            {"filter", "string", "see /v1/aftn/cases/fields; pages may then be short"},
            FOR_ACTION, AFTN_LIMIT, AFTN_CURSOR))
CALL(GET, "/v1/aftn/cases/fields", VIEW, NONE, JSON, aftn_case_fields, HERE(ALWAYS),
     "List the filter fields for cases")
CALL(GET, "/v1/aftn/cases/{id}", VIEW, NONE, JSON, aftn_case, AT(GATEWAY_NODE, first, ALWAYS),
     "Get a case with its message and actions", PARAMS(AFTN_GATEWAY))
CALL(GET, "/v1/aftn/journal", VIEW, NONE, JSON, aftn_journal, AT(GATEWAY_NODE, first, ALWAYS),
     "Search the journal, newest first; pages may be short, so continue until 'next' is null",
     PARAMS(AFTN_GATEWAY, {"filter", "string", "see /v1/aftn/journal/fields"}, FOR_ACTION,
            AFTN_LIMIT, AFTN_CURSOR))
CALL(GET, "/v1/aftn/journal/fields", VIEW, NONE, JSON, aftn_fields, HERE(ALWAYS),
     "List the filter fields for the journal")
CALL(GET, "/v1/aftn/journal/{id}", VIEW, NONE, JSON, aftn_entry, AT(GATEWAY_NODE, first, ALWAYS),
     "Get a journal entry with its responses, repetitions and cases", PARAMS(AFTN_GATEWAY))
CALL(GET, "/v1/aftn/export", CONTENTS, NONE, JSON, aftn_export, AT(GATEWAY_NODE, first, ALWAYS),
     "Export the journal as readable text with complete messages, oldest first (paginated)",
     PARAMS(AFTN_GATEWAY, {"filter", "string", "see /v1/aftn/journal/fields"}, AFTN_CURSOR))
CALL(POST, "/v1/aftn/orders", OPERATE, JSON, JSON, aftn_order, AT(GATEWAY_NODE, first, ALWAYS),
     "Act on a case, send a message or control the channel; retries do not send duplicates",
     PARAMS(AFTN_GATEWAY))
CALL(POST, "/v1/aftn/preview", OPERATE, JSON, JSON, aftn_preview, AT(GATEWAY_NODE, first, ALWAYS),
     "Preview a message as it would be transmitted, without sending it", PARAMS(AFTN_GATEWAY))
CALL(POST, "/v1/aftn/poll", OBSERVE, JSON, JSON, aftn_poll, HERE(ALWAYS),
     "Used by x400aftn: submit status and a response, then wait briefly for the next request",
     PARAMS(AFTN_GATEWAY))
CALL(POST, "/v1/aftn/recall", OBSERVE, NONE, JSON, aftn_recall, AT(GATEWAY_NODE, first, ALWAYS),
     "Used by x400aftn: get another gateway's correlation record for a message",
     PARAMS(AFTN_GATEWAY, {"key", "string", "key of the correlation record"}))
CALL(GET, "/v1/aftn/last-relayed", OBSERVE, NONE, JSON, aftn_last_relayed, HERE(STORE),
     "Used by x400aftn: get the last sequence number of a circuit that tracking has recorded",
     PARAMS({"circuit", "string", "the three letters of the inbound circuit; required"},
            {"connector", "string", "DN of the gateway's connector"},
            {"since", "integer", "milliseconds since 1970; older messages need not be searched"}))

#undef AFTN_GATEWAY
#undef AFTN_CURSOR
#undef AFTN_LIMIT
