/* SPDX-License-Identifier: Apache-2.0 */
/* The fields by which the journal of an AFTN gateway is searched. x400d checks a filter against
 * them, and x400aftn applies it. After its constant, each row is a struct filter_field. */
#pragma once

/* clang-format off */
#define JOURNAL_FIELDS(X) \
    X(BY_SINCE, "since", FILTER_SINCE, NULL, "passed at or after") \
    X(BY_UNTIL, "until", FILTER_UNTIL, NULL, "passed before") \
    X(BY_DIRECTION, "direction", FILTER_WORD, "from-aftn|to-aftn", "the way it went") \
    X(BY_PRIORITY, "priority", FILTER_WORD, "ss|dd|ff|gg|kk", "priority indicator") \
    X(BY_NUMBER, "number", FILTER_TEXT, NULL, "transmission identification, such as BIA0123") \
    X(BY_ORIGIN, "origin", FILTER_TEXT, NULL, \
      "filing time and originator, also of the message that it answers") \
    X(BY_FILED, "filed", FILTER_TEXT, NULL, "filing time: day, hour and minute") \
    X(BY_FROM, "from", FILTER_TEXT, NULL, "eight letters of the originator") \
    X(BY_TO, "to", FILTER_TEXT, NULL, "eight letters of an addressee") \
    X(BY_ID, "id", FILTER_TEXT, NULL, "MTS identifier, also of the message that it answers") \
    X(BY_ACTION, "action", FILTER_TEXT, NULL, "what the gateway has done with it") \
    X(BY_IPM, "message-id", FILTER_TEXT, NULL, "this-IPM", FILTER_CONTENTS_BY_NAME) \
    X(BY_TEXT, "text", FILTER_TEXT, NULL, "anywhere in the message", FILTER_CONTENTS_BY_NAME)
/* clang-format on */

#define JOURNAL_FIELD_CONSTANT(constant, ...) constant,
#define JOURNAL_FIELD_ROW(constant, ...)      {__VA_ARGS__},
