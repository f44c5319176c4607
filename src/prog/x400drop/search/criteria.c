/* SPDX-License-Identifier: Apache-2.0 */
/* Compares values with the criteria of a search. */
#include "prog/x400drop/search/search.h"

#include <fnmatch.h>

const char *const search_column_names[COLUMN_COUNT] = {
    "direction", "partner", "reference", "type",      "document",  "sender", "recipient", "state",
    "file",      "id",      "standard",  "submitted", "delivered", "mts-id", "location",  "reason"};

static bool matches(const char *pattern, const char *value)
{
    return strcasecmp(pattern, value) == 0 || fnmatch(pattern, value, FNM_CASEFOLD) == 0;
}

/* X12 and VDA pad their references with zeros, which people omit. */
static bool is_same_number(const char *wanted, const char *value)
{
    return *value && strcmp(wanted + strspn(wanted, "0"), value + strspn(value, "0")) == 0;
}

static bool matches_one_of(const char *pattern, const char *list)
{
    for (struct slice rest = slice_str(list); rest.len;) {
        const struct slice item = slice_take_until(&rest, ',');

        if (matches(pattern, path_of("%.*s", SLICE_ARG(item)).text))
            return true;
    }
    return false;
}

bool criteria_accept(const struct criteria *criteria, enum search_column column, const char *value)
{
    const char *wanted = criteria->wanted[column];

    if (!wanted)
        return true;
    if (*value && matches(wanted, value))
        return true;
    if (column == COLUMN_REFERENCE || column == COLUMN_DOCUMENT)
        return is_same_number(wanted, value);
    return column == COLUMN_TYPE && matches_one_of(wanted, value);
}

bool criteria_accept_time(const struct criteria *criteria, const char *time)
{
    if (strcmp(time, criteria->since.text) < 0)
        return false;
    return !*criteria->until.text || strcmp(time, criteria->until.text) <= 0;
}

bool peek_member(const char **json, const char *key, struct path *value)
{
    const struct path label = path_of("\"%s\":", key);

    for (const char *at = strstr(*json, label.text); at; at = strstr(at, label.text)) {
        at += strlen(label.text);
        at += strspn(at, " ");
        if (*at != '"')
            continue;
        *json = at + 1;
        *value = path_of("%.*s", (int)strcspn(*json, "\""), *json);
        return true;
    }
    return false;
}

static bool may_accept_document(const struct criteria *criteria, const char *json)
{
    static const char label[] = "\"documents\":";

    for (const char *at = strstr(json, label); at; at = strstr(at, label)) {
        at += strlen(label);
        at += strspn(at, "[ \n");
        while (*at == '"') {
            const char *number = at + 1;
            const size_t len = strcspn(number, "\"\\");
            const bool needs_parser = number[len] != '"';

            if (needs_parser ||
                criteria_accept(criteria, COLUMN_DOCUMENT, path_of("%.*s", (int)len, number).text))
                return true;
            at = number + len + 1;
            at += strspn(at, ", \n");
        }
    }
    return false;
}

static bool may_accept_column(const struct criteria *criteria, enum search_column column,
                              const char *json)
{
    struct path value;

    if (column == COLUMN_DOCUMENT)
        return may_accept_document(criteria, json);
    while (peek_member(&json, search_column_names[column], &value)) {
        const bool needs_parser =
            strchr(value.text, '\\') || strlen(value.text) == sizeof(value.text) - 1;

        if (needs_parser || criteria_accept(criteria, column, value.text))
            return true;
    }
    return false;
}

bool criteria_may_accept(const struct criteria *criteria, const char *json, const char *time_key)
{
    struct path time;

    for (enum search_column column = COLUMN_REFERENCE; column < COLUMN_STANDARD; column++) {
        if (criteria->wanted[column] && !may_accept_column(criteria, column, json))
            return false;
    }
    return !peek_member(&json, time_key, &time) || criteria_accept_time(criteria, time.text);
}
