/* SPDX-License-Identifier: Apache-2.0 */
/* The fields by which the journal and the cases of an AFTN gateway are searched. x400d checks a
 * filter against them, and x400aftn applies it. After its constant, each row is a struct
 * filter_field. */
#pragma once

/* clang-format off */
#define JOURNAL_FIELDS(X) \
    X(BY_SINCE, "since", FILTER_SINCE, NULL, "handled at or after this time") \
    X(BY_UNTIL, "until", FILTER_UNTIL, NULL, "handled before this time") \
    X(BY_DIRECTION, "direction", FILTER_WORD, "from-aftn|to-aftn", "message direction") \
    X(BY_PRIORITY, "priority", FILTER_WORD, "ss|dd|ff|gg|kk", "priority indicator") \
    X(BY_NUMBER, "number", FILTER_TEXT, NULL, "transmission identification, such as BIA0123") \
    X(BY_ORIGIN, "origin", FILTER_TEXT, NULL, \
      "filing time and originator (also matches responses to the message)") \
    X(BY_FILED, "filed", FILTER_TEXT, NULL, "filing time: day, hour and minute") \
    X(BY_FROM, "from", FILTER_TEXT, NULL, "AFTN address of the originator") \
    X(BY_TO, "to", FILTER_TEXT, NULL, "AFTN address of an addressee") \
    X(BY_ID, "id", FILTER_TEXT, NULL, "MTS identifier (also matches responses to the message)") \
    X(BY_ACTION, "action", FILTER_TEXT, NULL, "action taken by the gateway") \
    X(BY_IPM, "message-id", FILTER_TEXT, NULL, "this-IPM", FILTER_CONTENTS_BY_NAME) \
    X(BY_TEXT, "text", FILTER_TEXT, NULL, "anywhere in the message", FILTER_CONTENTS_BY_NAME)

#define CASE_FIELDS(X) \
    X(CASE_SINCE, "since", FILTER_SINCE, NULL, "opened at or after this time") \
    X(CASE_UNTIL, "until", FILTER_UNTIL, NULL, "opened before this time") \
    X(CASE_NUMBER, "case", FILTER_NUMBER, NULL, "case number") \
    X(CASE_KIND, "kind", FILTER_TEXT, NULL, "kind of case, such as unconfirmed") \
    X(CASE_TITLE, "title", FILTER_TEXT, NULL, "description in the list of cases") \
    X(CASE_ALARM, "alarm", FILTER_WORD, "yes|no", "whether the case is an alarm") \
    X(CASE_ADDRESS, "address", FILTER_TEXT, NULL, "AFTN address that the case is about") \
    X(CASE_PRIORITY, "priority", FILTER_WORD, "ss|dd|ff|gg|kk", "priority of the message") \
    X(CASE_FROM, "from", FILTER_TEXT, NULL, "AFTN address of the originator") \
    X(CASE_TO, "to", FILTER_TEXT, NULL, "AFTN address of an addressee")
/* clang-format on */

#define JOURNAL_FIELD_CONSTANT(constant, ...) constant,
#define JOURNAL_FIELD_ROW(constant, ...)      {__VA_ARGS__},
