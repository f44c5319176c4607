/* SPDX-License-Identifier: Apache-2.0 */
/* Values of options and arguments, judged before anything is asked of the MTA. What a value must be
 * is said by its placeholder: "ADDRESS", "N", "PART", "TIME", "TYPE", or a list of words. */
#include "cli/options/options.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/limits.h"
#include "base/words.h"
#include "conf/directory/index/typed_address.h"
#include "mts/content_type.h"
#include "oraddr/oraddr.h"
#include "os/clock/clock.h"

#include <stdlib.h>
#include <string.h>

static bool check_words(const char *what, const char *words, const char *value)
{
    struct buf list;

    if (words_index(words, value) >= 0)
        return true;
    buf_init(&list, LIMIT_EVENT_TEXT);
    words_print(words, &list);
    complain(0, "%s: '%s' is not %s", what, value, buf_cstr(&list) ? buf_cstr(&list) : words);
    buf_free(&list);
    return false;
}

/* Names and Internet addresses are left to the program, which may have to ask the MTA. */
static bool check_address(const char *what, const char *value)
{
    struct or_address address;
    struct arena arena;
    struct buf why;
    bool good;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    good = conf_typed_kind(value) != CONF_TYPED_OR_ADDRESS ||
           or_address_check(slice_str(value), &arena, &address, &why) == X4_OK;
    if (!good) {
        complain(0, "%s: '%s' is not an O/R address: %s", what, value,
                 buf_cstr(&why) ? buf_cstr(&why) : "malformed");
        fputs("Write it as 'G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB' or "
              "'/G=Ann/S=Smith/O=London/PRMD=ACME/ADMD= /C=GB/'\n",
              stderr);
    }
    buf_free(&why);
    arena_free(&arena);
    return good;
}

bool value_is_address(const char *text)
{
    struct or_name name;
    struct arena arena;
    bool is_one;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is_one = or_name_parse(slice_str(text), &arena, &name, NULL) == X4_OK;
    arena_free(&arena);
    return is_one;
}

bool value_is_id(const char *text)
{
    return text && *text && strspn(text, "0123456789") == strlen(text) &&
           strtoull(text, NULL, 10) <= INT64_MAX;
}

static bool check_number(const char *what, const char *value)
{
    if (*value && strspn(value, "0123456789") == strlen(value) && strlen(value) <= 18)
        return true;
    complain(0, "%s: '%s' is not a number", what, value);
    return false;
}

bool value_check_numbers(const char *what, const struct args *args)
{
    for (size_t i = 0; i < args->word_count; i++)
        if (!check_number(what, args->word[i]))
            return false;
    return true;
}

static bool check_part(const char *what, const char *value)
{
    const size_t len = strlen(value);

    if (len && strspn(value, "0123456789.") == len && *value != '.' && value[len - 1] != '.' &&
        !strstr(value, ".."))
        return true;
    complain(0,
             "%s: invalid body part number '%s': expected a number such as 2 or 2.1, as shown by "
             "mailbox read",
             what, value);
    return false;
}

static bool check_limit(const char *what, const char *value)
{
    if (!check_number(what, value))
        return false;
    if (value[strspn(value, "0")])
        return true;
    complain(0, "%s: '%s' is not allowed: must be at least 1", what, value);
    return false;
}

static bool check_content_type(const char *what, const char *value)
{
    if (mts_content_type_is_valid(value))
        return true;
    complain(0, "%s: invalid content type '%s': expected " MTS_CONTENT_TYPE_FORMS, what, value);
    return false;
}

static bool check_duration(const char *what, const char *value)
{
    int64_t seconds;

    return (quantity_read(value, "s", &seconds) && seconds >= 0) ||
           complain(false,
                    "%s: invalid duration '%s': expected whole seconds, such as 90, 10min or 2h",
                    what, value);
}

static bool check_size(const char *what, const char *value)
{
    int64_t bytes;

    return (quantity_read(value, "B", &bytes) && bytes >= 0) ||
           complain(false, "%s: invalid size '%s': expected a number with a unit, such as 100MiB",
                    what, value);
}

struct instant value_time(const char *placeholder, const char *text)
{
    static const unsigned assumed[] = {INSTANT_LOCAL | INSTANT_AHEAD, INSTANT_LOCAL, INSTANT_AHEAD};
    const int kind = words_index("TIME|WHEN|DATE", placeholder);

    return kind < 0 ? (struct instant){0} : instant_read(text, clock_wall_ms(), assumed[kind]);
}

/* Only the MTA knows the fields of a filter, so this looks at whatever may be a term with a time.
 */
static void tell_zones_of_filter(const char *filter)
{
    enum { FIELD = sizeof("since") - 1 };

    for (const char *sign = filter; (sign = strpbrk(sign, ":=")) != NULL; sign++) {
        const bool is_quoted = sign[1] == '"';
        const char *value = sign + 1 + is_quoted;
        char text[64];
        size_t len;

        if (sign - filter < FIELD || words_find("since|until", slice_make(sign - FIELD, FIELD)) < 0)
            continue;
        len = is_quoted ? strcspn(value, "\"")
                        : filter_quantity_length(FILTER_SINCE, value, clock_wall_ms());
        snprintf(text, sizeof(text), "%.*s", (int)len, value);
        if (value_time("DATE", text).lacks_zone)
            complain(0, "%.*s:%s is interpreted as UTC", FIELD, sign - FIELD, text);
    }
}

/* A script is told only of a search, whose answer may be empty because of the zone. */
void value_tell_zones(const struct args *args)
{
    for (const struct given_option *o = args->option; o < args->option + args->option_count; o++) {
        const char *placeholder = o->spec->argument ? o->spec->argument : "";
        const struct instant at = value_time(placeholder, o->value);

        if (strcmp(o->spec->name, "filter") == 0)
            tell_zones_of_filter(o->value);
        else if (at.lacks_zone && (output_is_for_people() || strcmp(placeholder, "WHEN") == 0))
            complain(0, "--%s %s is interpreted as %s", o->spec->name, o->value,
                     strcmp(placeholder, "DATE") == 0 ? "UTC" : time_zone(at.ms).text);
    }
    for (size_t i = 0; strcmp(args->command->words, "[WORD...]") == 0 && i < args->word_count; i++)
        tell_zones_of_filter(args->word[i]);
}

bool value_check(const char *what, const char *placeholder, const char *value)
{
    static const struct {
        const char *placeholder;
        bool (*check)(const char *what, const char *value);
    } checks[] = {{"ADDRESS", check_address},   {"N", check_number},  {"PART", check_part},
                  {"DURATION", check_duration}, {"SIZE", check_size}, {"TYPE", check_content_type}};

    /* A DATE is checked by its command, whose exit status for a wrong one is released. */
    if (words_index("TIME|WHEN", placeholder) >= 0 && !value_time(placeholder, value).is_valid)
        return complain(false, "%s: invalid time '%s': expected a time such as " INSTANT_EXAMPLES,
                        what, value);
    for (size_t i = 0; i < sizeof(checks) / sizeof(checks[0]); i++) {
        if (strcmp(checks[i].placeholder, placeholder) == 0)
            return checks[i].check(what, value);
    }
    return true;
}

/* The API accepts only digits, so "1,000" is rewritten in place. */
static void remove_separators(char *value)
{
    int64_t number;

    if (strchr(value, ',') && quantity_read(value, "", &number))
        snprintf(value, strlen(value), "%lld", (long long)number);
}

bool value_check_option(const struct option_spec *spec, char *value)
{
    char what[64];

    snprintf(what, sizeof(what), "--%s", spec->name);
    if (strcmp(spec->argument, "N") == 0)
        remove_separators(value);
    if (strcmp(spec->name, "limit") == 0)
        return check_limit(what, value);
    if (!spec->words)
        return value_check(what, spec->argument, value);
    if (!check_words(what, spec->words, value))
        return false;
    for (; *value; value++) /* as the API has it */
        *value = (char)ascii_lower((uint8_t)*value);
    return true;
}
