/* SPDX-License-Identifier: Apache-2.0 */
/* Sets the attributes of a row's recipient that have a value of their own, such as a display name,
 * a limit or a date. It undoes what spreadsheets do to such values, and leaves the checks to the
 * schema. */
#include "conf/sheet/import.h"

#include "base/json.h"
#include "base/words.h"
#include "conf/directory/index/parties.h"
#include "conf/schema/normal_form.h"
#include "text/spelling.h"

#include <stdio.h>
#include <stdlib.h>

enum { MONTHS = 12, YEAR_DIGITS = 4 };

/* Reads the three numbers of a date that have this mark between them. Returns what follows them, or
 * NULL. */
static const char *read_date(const char *text, char mark, long numbers[3], size_t digits[3])
{
    for (int i = 0; i < 3; i++) {
        digits[i] = strspn(text, "0123456789");
        if (!digits[i] || digits[i] > YEAR_DIGITS || (i < 2 && text[digits[i]] != mark))
            return NULL;
        numbers[i] = strtol(text, NULL, 10);
        text += digits[i] + (i < 2);
    }
    return text;
}

/* A spreadsheet saves 2030-12-24 as the country writes it. With points the day comes first, but
 * with slashes only a number above 12 tells. NULL: it is ambiguous, which has been said. */
static json_t *time_of(const char *cell, const struct conf_spot *spot)
{
    const char mark = cell[strspn(cell, "0123456789")];
    long n[3];
    size_t digits[3];
    const char *rest = mark && strchr("./-", mark) ? read_date(cell, mark, n, digits) : NULL;

    if (rest && digits[0] == YEAR_DIGITS && mark != '-')
        return json_sprintf("%ld-%02ld-%02ld%s", n[0], n[1], n[2], rest);
    if (!rest || digits[2] != YEAR_DIGITS)
        return json_string(cell);
    if (mark == '.' || n[0] > MONTHS || n[0] == n[1])
        return json_sprintf("%ld-%02ld-%02ld%s", n[2], n[1], n[0], rest);
    if (n[1] > MONTHS)
        return json_sprintf("%ld-%02ld-%02ld%s", n[2], n[0], n[1], rest);
    conf_error_add(spot, "ambiguous date '%.40s'; use %ld-%02ld-%02ld or %ld-%02ld-%02ld", cell,
                   n[2], n[1], n[0], n[2], n[0], n[1]);
    return NULL;
}

/* Exchange writes digits, and a spreadsheet the words of its own language. */
static json_t *truth_of(const char *cell)
{
    if (words_index("1|1.0|x|y|wahr|vrai|verdadero|vero|waar", cell) >= 0)
        return json_true();
    return words_index("0|0.0|n|falsch|faux|falso|onwaar", cell) >= 0 ? json_false()
                                                                      : json_string(cell);
}

/* Scripts write 1200.0 in a column that has empty cells. "1.000" may be a thousand, and is refused.
 */
static json_t *number_of(const char *cell)
{
    const size_t digits = strspn(cell, "0123456789");

    return digits && words_index(".0|.00", cell + digits) >= 0 ? json_stringn(cell, digits)
                                                               : json_string(cell);
}

static json_t *one_line(const char *cell)
{
    char *line = strdup(cell);
    json_t *json;

    for (char *end = line; end && (end = strchr(end, '\n')) != NULL;)
        *end = ' ';
    json = json_string(line);
    free(line);
    return json;
}

/* A cell cannot keep blanks at its ends, nor accents apart from their letters. A text that differs
 * only so is the one that was exported. */
static bool is_as_exported(const json_t *old, const char *cell)
{
    const struct slice text = slice_str(json_string_value(old));
    struct buf normal, tidy;
    bool same;

    if (!text.len || slice_eq(text, slice_str(cell)))
        return text.len > 0;
    buf_init(&normal, SIZE_MAX / 2);
    buf_init(&tidy, SIZE_MAX / 2);
    spelling_normalize(text, &normal);
    sheet_tidy(buf_view(&normal), &tidy);
    same = slice_eq(buf_view(&tidy), slice_str(cell));
    buf_free(&normal);
    buf_free(&tidy);
    return same;
}

static json_t *words_of(struct import *im, const char *cell, bool is_plain)
{
    struct sheet_values values = sheet_values_of(cell, is_plain);
    json_t *list = json_array();

    for (const char *word; (word = import_next_value(im, &values)) != NULL;)
        import_append(im, list, json_string(word));
    return list;
}

/* A value that is in force anyway is not set, so that the zeros in Exchange's columns do not fill
 * the objects with their defaults. A size-quota of 0 does have an effect, because it overrides the
 * server's default-size-quota. */
static bool is_default(const struct row *row, const struct conf_attribute *a, const json_t *value)
{
    json_t *def;
    bool same;

    if (!a->def || json_object_get(row->json, a->name) || strcmp(a->name, "size-quota") == 0)
        return false;
    def = x4_json_parse(slice_str(a->def));
    same = json_equal(def, value);
    json_decref(def);
    return same;
}

static json_t *value_of(struct import *im, enum conf_type type, const char *cell,
                        const struct conf_spot *spot)
{
    switch (type) {
    case CONF_BOOL: return truth_of(cell);
    case CONF_INT: return number_of(cell);
    case CONF_TIME: return time_of(cell, spot);
    case CONF_FLAGS: return words_of(im, cell, true);
    case CONF_TEXTS: return words_of(im, cell, !im->header.is_exchange);
    default: return one_line(cell);
    }
}

static void set_attribute(struct import *im, struct row *row, const struct conf_attribute *a,
                          const char *cell)
{
    const struct conf_spot spot = {im->errors, NULL, row->dn, a->name};
    const json_t *old = json_object_get(row->json, a->name);
    const size_t errors = im->errors->count;
    json_t *written, *value;

    if (is_as_exported(old, cell))
        return;
    if (cell_clears_attribute(cell)) {
        json_object_del(row->json, a->name);
        return;
    }
    written = value_of(im, a->type, cell, &spot);
    value = written ? conf_normal_value(&spot, a, written, old, im->naming.site->dn) : NULL;
    im->failed |= !value && im->errors->count == errors;
    if (value && !is_default(row, a, value))
        import_set(im, row->json, a->name, json_incref(value));
    json_decref(written);
    json_decref(value);
}

/* A new recipient with a short name is shown by the person's. */
static void give_display_name(struct import *im, struct row *row)
{
    const char *given = row_text(im, row, SHEET_GIVEN_NAME);
    const char *surname = row_text(im, row, SHEET_SURNAME);
    const char *name = im->header.is_exchange ? NULL : row_text(im, row, SHEET_NAME);
    const struct conf_attribute *a = conf_attribute_find(row->class_, "display-name");
    const size_t errors = im->errors->count;

    if (surname && !cell_clears_attribute(surname))
        name = given && !cell_clears_attribute(given)
                   ? arena_printf(&im->arena, "%s %s", given, surname)
                   : surname;
    if (a && name && strcmp(name, row->name) != 0)
        set_attribute(im, row, a, name);
    import_locate_errors(im, errors, row,
                         sheet_column(&im->header, surname ? SHEET_SURNAME : SHEET_NAME, NULL));
}

/* One sheet has the columns of all classes. Members of something that is no list are surely a
 * mistake, but Exchange uses that cell for memberships (parties.c). It also has limits and
 * restrictions for custom recipients. */
static void pass_over(struct import *im, const struct row *row, const struct sheet_column *column)
{
    const char *cell = row_cell(im, row, column);
    const bool is_members = strcmp(column->attribute, "members") == 0;
    char sentence[64];

    if (is_members && im->header.is_exchange)
        return;
    if (is_members && !cell_clears_attribute(cell)) {
        import_refuse(im, row, column, "%s is a %s; only lists can have members", row->name,
                      row->class_->name);
    } else if (words_index("0|false|no|~DEL", cell) < 0) {
        snprintf(sentence, sizeof(sentence), "These columns are ignored for %s rows",
                 row->class_->name);
        import_report_ignored(im, sentence, column->title);
    }
}

void import_attributes(struct import *im, struct row *row)
{
    for (size_t i = 0; i < im->header.count; i++) {
        const struct sheet_column *column = &im->header.columns[i];
        const size_t errors = im->errors->count;
        const bool sets_attribute =
            column->role == SHEET_DISPLAY_NAME || column->role >= SHEET_ATTRIBUTE;
        const struct conf_attribute *a;

        if (!row->cells[i] || !sets_attribute)
            continue;
        a = conf_attribute_find(row->class_, column->attribute);
        if (!a)
            pass_over(im, row, column);
        else if (!conf_type_names_parties(a->type))
            set_attribute(im, row, a, row->cells[i]);
        import_locate_errors(im, errors, row, column);
        /* Ignore invalid names on accounts. A skipped row would keep its old role, so users who can
         * edit their own names could otherwise avoid being demoted. */
        if (row->class_->id == CONF_ACCOUNT && !errors &&
            words_index("display-name|logins", column->attribute) >= 0)
            conf_errors_free(im->errors);
    }
    if (!row->old && !row_text(im, row, SHEET_DISPLAY_NAME))
        give_display_name(im, row);
}
