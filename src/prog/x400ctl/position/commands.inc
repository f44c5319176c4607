/* SPDX-License-Identifier: Apache-2.0 */
/* The rows of the table in ../commands.c that are the control position. */
#define AFTN_GATEWAY \
    {"gateway", "TEXT", "the AFTN gateway of this name, if there are several"}
#define AFTN_ORDER \
    AFTN_GATEWAY, \
    {"comment", "TEXT", "why, for the event log"}
#define AFTN_DRAFT \
    {"to", "LETTERS", "addressee; may be repeated"}, \
    {"from", "LETTERS", "originator"}, \
    {"priority", "TEXT", "SS, DD, FF, GG or KK"}, \
    {"filing-time", "DDHHMM", "day, hour and minute in UTC"}, \
    {"optional-data", "TEXT", "what follows the origin"}, \
    {"text", "TEXT", "the text; it is sent in capitals"}, \
    {"text-file", "FILE", "the text from a file, or - for standard input"}, \
    {"into", "WORLD", "aftn or amhs", "aftn|amhs"}
#define AFTN_FORCE \
    {"force", NULL, "send it even if you have given the same order within an hour"}

{"aftn status", "", cmd_aftn_status,
 "The AFTN channels, their last numbers and their alarms",
 "x400ctl aftn status",
 {AFTN_GATEWAY}},
{"aftn cases", "", cmd_aftn_cases,
 "What needs a person at the control position, alarms first",
 "x400ctl aftn cases",
 {{"closed", NULL, "the closed ones instead, with who closed them"},
  {"limit", "N", "show at most N of each gateway (100)"},
  AFTN_GATEWAY}},
{"aftn case", "CASE", cmd_aftn_case,
 "One case with its message and its actions",
 "x400ctl aftn case 7",
 {AFTN_GATEWAY}},
{"aftn act", "CASE ACTION", cmd_aftn_act,
 "Carry out an action that a case offers",
 "x400ctl aftn act 7 correct --to AAAAMHAB",
 {AFTN_DRAFT,
  {"address", "ADDRESS", "with add-user: for which the eight letters stand"},
  AFTN_ORDER}},
{"aftn find", "[WORD...]", cmd_aftn_find,
 "Find messages by origin, address, number or MTS identifier",
 "x400ctl aftn find 181030 AAAAMHAA",
 {{"limit", "N", "show at most N of each gateway (100)"},
  AFTN_GATEWAY}},
{"aftn show", "ENTRY", cmd_aftn_show,
 "Follow an entry of the journal through both worlds",
 "x400ctl aftn show 815",
 {AFTN_GATEWAY}},
{"aftn again", "ENTRY", cmd_aftn_order,
 "Send a message of the journal again, the way it went",
 "x400ctl aftn again 815",
 {{"to", "LETTERS", "only to this addressee; may be repeated"},
  AFTN_FORCE,
  AFTN_ORDER}},
{"aftn correct", "ENTRY", cmd_aftn_order,
 "Send a changed copy of a message of the journal",
 "x400ctl aftn correct 815 --to BAAAFTAB",
 {AFTN_DRAFT,
  AFTN_FORCE,
  AFTN_ORDER}},
{"aftn write", "", cmd_aftn_order,
 "Write a service message or a free text as the gateway",
 "x400ctl aftn write --text 'SVC QTA RPT BIA0123'",
 {AFTN_DRAFT,
  AFTN_FORCE,
  AFTN_ORDER}},
{"aftn numbers", "", cmd_aftn_order,
 "Set the next numbers of an AFTN channel",
 "x400ctl aftn numbers --next-in 124",
 {{"next-in", "N", "the one that is expected next"},
  {"next-out", "N", "the one that is sent next"},
  AFTN_ORDER}},
{"aftn close", "", cmd_aftn_order,
 "Close an AFTN channel, until it is opened again",
 "x400ctl aftn close --comment 'work on the line'",
 {AFTN_ORDER}},
{"aftn open", "", cmd_aftn_order,
 "Open an AFTN channel that was closed",
 "x400ctl aftn open",
 {AFTN_ORDER}},
{"aftn export", "[WORD...]", cmd_aftn_export,
 "Write the journal, or what matches, as text for people",
 "x400ctl aftn export since:2030-01-01 until:2030-01-08 --directory inquiry",
 {{"directory", "PATH", "make this directory, with a file for each day"},
  AFTN_GATEWAY}},
