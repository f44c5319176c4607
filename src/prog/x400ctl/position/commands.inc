/* SPDX-License-Identifier: Apache-2.0 */
/* The rows of the table in ../commands.c that are the control position. */
#define AFTN_GATEWAY \
    {"gateway", "TEXT", "AFTN gateway to use, if there are several"}
#define AFTN_ORDER \
    AFTN_GATEWAY, \
    {"comment", "TEXT", "reason to record in the event log"}
#define AFTN_DRAFT \
    {"to", "LETTERS", "addressee; may be repeated"}, \
    {"from", "LETTERS", "originator"}, \
    {"priority", "TEXT", "SS, DD, FF, GG or KK"}, \
    {"filing-time", "DDHHMM", "day, hour and minute in UTC"}, \
    {"optional-data", "TEXT", "optional heading information in the origin line"}, \
    {"text", "TEXT", "message text; sent in upper case"}, \
    {"text-file", "FILE", "read the text from a file (- is standard input)"}, \
    {"into", "WORLD", "destination network: aftn or amhs", "aftn|amhs"}
#define AFTN_FORCE \
    {"force", NULL, "send even if you ran the same command recently"}

{"aftn status", "", cmd_aftn_status,
 "Show AFTN channels, their sequence numbers and alarms",
 "x400ctl aftn status",
 {AFTN_GATEWAY}},
{"aftn cases", "", cmd_aftn_cases,
 "List open cases at the control position, alarms first",
 "x400ctl aftn cases",
 {{"closed", NULL, "list closed cases and who closed them"},
  {"filter", "FILTER", "only cases that match, as in 'kind=unconfirmed since:-1h'"},
  {"limit", "N", "show at most N cases per gateway (100)"},
  AFTN_GATEWAY}},
{"aftn case", "CASE", cmd_aftn_case,
 "Show a case, its message and the available actions",
 "x400ctl aftn case 7",
 {AFTN_GATEWAY}},
{"aftn act", "[CASE] ACTION", cmd_aftn_act,
 "Perform an action on a case, or on all that match",
 "x400ctl aftn act 7 correct --to AAAAMHAB",
 {AFTN_DRAFT,
  {"address", "ADDRESS", "with add-user: O/R address to map the AFTN address to"},
  {"filter", "FILTER", "act on all open cases that match, oldest first"},
  DRY_RUN,
  AFTN_ORDER}},
{"aftn find", "[WORD...]", cmd_aftn_find,
 "Find messages by origin, address, number or MTS identifier",
 "x400ctl aftn find 181030 AAAAMHAA",
 {{"limit", "N", "show at most N messages per gateway (100)"},
  AFTN_GATEWAY}},
{"aftn show", "ENTRY", cmd_aftn_show,
 "Trace a journal entry across AFTN and AMHS",
 "x400ctl aftn show 815",
 {AFTN_GATEWAY}},
{"aftn again", "[ENTRY]", cmd_aftn_again,
 "Resend messages from the journal in the same direction",
 "x400ctl aftn again 815",
 {{"to", "LETTERS", "send to this addressee instead; may be repeated"},
  {"filter", "FILTER", "resend all messages that match, oldest first"},
  DRY_RUN,
  RESUME,
  AFTN_FORCE,
  AFTN_ORDER}},
{"aftn correct", "ENTRY", cmd_aftn_order,
 "Send a corrected copy of a message from the journal",
 "x400ctl aftn correct 815 --to BAAAFTAB",
 {AFTN_DRAFT,
  AFTN_FORCE,
  AFTN_ORDER}},
{"aftn write", "", cmd_aftn_order,
 "Send a service or free-text message from the gateway",
 "x400ctl aftn write --text 'SVC QTA RPT BIA0123'",
 {AFTN_DRAFT,
  AFTN_FORCE,
  AFTN_ORDER}},
{"aftn numbers", "", cmd_aftn_order,
 "Set the next sequence numbers of an AFTN channel",
 "x400ctl aftn numbers --next-in 124",
 {{"next-in", "N", "next expected inbound sequence number"},
  {"next-out", "N", "next outbound sequence number"},
  AFTN_ORDER}},
{"aftn close", "", cmd_aftn_order,
 "Close an AFTN channel until it is reopened",
 "x400ctl aftn close --comment 'work on the line'",
 {AFTN_ORDER}},
{"aftn open", "", cmd_aftn_order,
 "Reopen a closed AFTN channel",
 "x400ctl aftn open",
 {AFTN_ORDER}},
{"aftn export", "[WORD...]", cmd_aftn_export,
 "Export the journal, or matching entries, as plain text",
 "x400ctl aftn export since:2030-01-01 until:2030-01-08 --directory inquiry",
 {{"directory", "PATH", "create this directory, with one file per day"},
  AFTN_GATEWAY}},
