/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the rows of a sheet, and finds out for each which recipient it is about, of which class,
 * and whether that is to be created, modified or deleted. Also has what the later steps of an
 * import share: cells, indexes, errors, and the report of what is not taken. */
#include "conf/sheet/import.h"

#include "base/json.h"
#include "base/scan.h"
#include "base/words.h"
#include "conf/directory/index/parties.h"
#include "oraddr/attr.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { FIRST_ROWS = 256, NAME_NEAR = 2 };

/* ---- what the steps share -------------------------------------------------------------------- */

const char *row_cell(const struct import *im, const struct row *row,
                     const struct sheet_column *column)
{
    assert(!column || (size_t)(column - im->header.columns) < im->header.count);
    return column ? row->cells[column - im->header.columns] : NULL;
}

const char *row_text(const struct import *im, const struct row *row, enum sheet_role role)
{
    return row_cell(im, row, sheet_column(&im->header, role, NULL));
}

bool cell_clears_attribute(const char *cell)
{
    return slice_eq_nocase(slice_str(cell), SLICE_LIT("~DEL"));
}

const char *import_next_value(struct import *im, struct sheet_values *values)
{
    if (im->values > CONF_NODES_MAX || !sheet_next_value(values, &im->value)) {
        im->failed |= im->value.error != X4_OK;
        return NULL;
    }
    if (++im->values > CONF_NODES_MAX)
        conf_error_at(im->errors, 0, 0, "more than %d addresses and members", CONF_NODES_MAX);
    return buf_cstr(&im->value);
}

void import_set(struct import *im, json_t *object, const char *key, json_t *value)
{
    im->failed |= json_object_set_new(object, key, value) != 0;
}

void import_append(struct import *im, json_t *array, json_t *value)
{
    im->failed |= json_array_append_new(array, value) != 0;
}

struct row *import_find_row(const struct import *im, const json_t *index, const char *text)
{
    char key[CONF_DN_MAX + 1];
    const json_t *found;

    conf_dn_key(slice_str(text), key);
    found = json_object_get(index, key);
    return found ? &im->rows[json_integer_value(found)] : NULL;
}

void import_index_row(struct import *im, json_t *index, const char *text, const struct row *row)
{
    char key[CONF_DN_MAX + 1];

    conf_dn_key(slice_str(text), key);
    im->failed |= json_object_set_new_nocheck(index, key, json_integer(row - im->rows)) != 0;
}

void import_locate_errors(struct import *im, size_t since, const struct row *row,
                          const struct sheet_column *column)
{
    for (size_t i = since; i < im->errors->count && i < CONF_ERRORS; i++) {
        im->errors->item[i].line = row->number;
        im->errors->item[i].column = column ? column->number : 0;
    }
}

void import_refuse(struct import *im, const struct row *row, const struct sheet_column *column,
                   const char *format, ...)
{
    char text[CONF_ERROR_TEXT];

    FORMAT_ARGUMENTS(text, sizeof(text), format);
    conf_error_at(im->errors, row->number, column ? column->number : 0, "%s", text);
}

static void add_to_sentence(struct import *im, json_t *sentences, const char *sentence,
                            const char *what)
{
    if (!json_object_get(sentences, sentence))
        import_set(im, sentences, sentence, json_object());
    import_set(im, json_object_get(sentences, sentence), what, json_true());
}

void import_report_ignored(struct import *im, const char *sentence, const char *what)
{
    add_to_sentence(im, im->not_taken, sentence, what);
}

void import_report_lost(struct import *im, const char *sentence, const char *address)
{
    add_to_sentence(im, im->header.is_exchange ? im->lost : im->not_taken, sentence, address);
}

/* ---- what was probably meant ----------------------------------------------------------------- */

struct suggestion {
    struct slice typed;
    const char *name;
    unsigned distance;
};

/* People often write the display name where the short one is wanted. */
static void consider(struct suggestion *s, const char *name, const json_t *attributes)
{
    const struct slice known = slice_str(name);
    unsigned distance = WORDS_FAR;

    if (slice_eq_nocase(s->typed, slice_str(x4_json_text(attributes, "display-name"))))
        distance = 0;
    else if (known.len < s->typed.len + s->distance && s->typed.len < known.len + s->distance)
        distance = words_distance(s->typed, known);
    if (distance < s->distance && distance <= s->typed.len / 3)
        *s = (struct suggestion){s->typed, name, distance};
}

const char *import_suggest(const struct import *im, const char *name,
                           const struct conf_class *class_)
{
    struct suggestion s = {slice_str(name), NULL, NAME_NEAR + 1};

    if (im->errors->count >= CONF_ERRORS) /* it would not be shown, and takes long */
        return NULL;
    for (size_t i = 0; i < im->count && s.distance > 1; i++) {
        const struct row *row = &im->rows[i];

        if (row->action == ROW_PUT && row->json && (!class_ || row->class_ == class_))
            consider(&s, row->name, row->json);
    }
    for (size_t c = 0; c < SHEET_CLASSES; c++) {
        const struct conf_object *o = NULL;

        while (s.distance > 1 && (!class_ || class_->id == sheet_classes[c]) &&
               (o = directory_next_within(im->from, im->naming.site, sheet_classes[c], o)))
            consider(&s, conf_dn_leaf(o->dn), o->json);
    }
    return s.name;
}

/* ---- the name -------------------------------------------------------------------------------- */

static const char *given_text(const struct import *im, const struct row *row, enum sheet_role role)
{
    const char *text = row_text(im, row, role);

    return cell_clears_attribute(text) ? NULL : text;
}

static const char *name_in_address(struct import *im, const char *cell)
{
    struct sheet_values values = sheet_values_of(cell, !im->header.is_exchange);
    const char *address = import_next_value(im, &values);
    struct slice given = SLICE_LIT(""), surname = SLICE_NONE;
    struct or_attributes a;

    if (!address)
        return NULL;
    address_take_type(&address);
    if (or_attributes_parse(slice_str(address), OR_PARSE_ADDRESS, &im->arena, &a, NULL))
        return strchr(address, '@')
                   ? arena_str(&im->arena, slice_make(address, strcspn(address, "@")))
                   : NULL;
    for (size_t i = 0; i < a.count; i++) {
        if (a.items[i].attr == OR_S || a.items[i].attr == OR_CN)
            surname = a.items[i].text;
        else if (a.items[i].attr == OR_G)
            given = a.items[i].text;
    }
    return surname.len ? arena_printf(&im->arena, "%.*s%s%.*s", SLICE_ARG(given),
                                      given.len ? " " : "", SLICE_ARG(surname))
                       : NULL;
}

/* Exchange's rows name each other by the directory name. In a plain sheet that has both, "name" is
 * the person's, and the short one the mailbox's. Returns the column that gave the name. */
static const struct sheet_column *find_name(struct import *im, struct row *row)
{
    static const enum sheet_role plain[] = {SHEET_DN,        SHEET_LOGIN,        SHEET_NAME,
                                            SHEET_SURNAME,   SHEET_DISPLAY_NAME, SHEET_EMAIL,
                                            SHEET_ADDRESSES, SHEET_TARGET};
    const char *given = given_text(im, row, SHEET_GIVEN_NAME);
    enum sheet_role role = SHEET_NAME;
    const char *text = im->header.is_exchange ? row_text(im, row, role) : NULL;

    for (size_t i = 0; !text && i < sizeof(plain) / sizeof(plain[0]); i++) {
        role = plain[i];
        text = role == SHEET_NAME ? row_text(im, row, role) : given_text(im, row, role);
    }
    if (!text)
        return sheet_column(&im->header, SHEET_NAME, NULL);
    if (role == SHEET_DN)
        row->name = conf_dn_leaf(text);
    else if (role == SHEET_SURNAME && given)
        row->name = arena_printf(&im->arena, "%s %s", given, text);
    else if (role >= SHEET_ADDRESSES)
        row->name = name_in_address(im, text);
    else
        row->name = text;
    return sheet_column(&im->header, role, NULL);
}

static bool has_column_of_names(const struct import *im)
{
    for (enum sheet_role role = SHEET_NAME; role <= SHEET_DISPLAY_NAME; role++) {
        if (sheet_column(&im->header, role, NULL))
            return true;
    }
    return false;
}

/* The names of Exchange's organization and site need not be ours, so they count only if they are
 * those of another site here. */
static bool is_of_this_site(struct import *im, const struct row *row, enum sheet_role role)
{
    const char *dn = row_text(im, row, role), *end = dn;
    const struct conf_object *site;
    char name[CONF_DN_MAX + 1];

    if (!dn || !end)
        return true;
    conf_dn_step(&end);
    conf_dn_step(&end);
    snprintf(name, sizeof(name), "%.*s", (int)(end - dn), dn);
    site = directory_find(im->from, name);
    if (!site || site->class_->id != CONF_SITE || site == im->naming.site)
        return true;
    import_refuse(im, row, sheet_column(&im->header, role, NULL),
                  "this row belongs to site %s, but the import is for %s", conf_dn_leaf(site->dn),
                  conf_dn_leaf(im->naming.site->dn));
    return false;
}

/* ---- class and mode -------------------------------------------------------------------------- */

/* The index of a cell among the words, or -1 after an error. */
static int choose(struct import *im, const struct row *row, enum sheet_role role, const char *words,
                  const char *allowed)
{
    const char *cell = row_text(im, row, role);
    const int found = words_index(words, cell);
    const struct slice near = found < 0 ? words_nearest(words, slice_str(cell)) : SLICE_NONE;

    if (found < 0 && slice_present(near))
        import_refuse(im, row, sheet_column(&im->header, role, NULL),
                      "'%.100s' is not allowed; did you mean %.*s?", cell, SLICE_ARG(near));
    else if (found < 0)
        import_refuse(im, row, sheet_column(&im->header, role, NULL),
                      "'%.100s' is not allowed: must be %s", cell, allowed);
    return found;
}

static enum row_action find_class(struct import *im, struct row *row)
{
    static const char words[] =
        "mailbox|list|contact|user|dl|remote|person|distribution-list|"
        "remote-address|mailbox|distribution list|custom recipient|"
        "user|group|MailUser|UserMailbox|MailUniversalDistributionGroup|MailContact";
    const char *cell = row_text(im, row, SHEET_CLASS);
    int found;

    if (!cell)
        return ROW_PUT;
    if (words_index("Container|Public-Folder|Mailbox-Agent|Agent|Addr-Type|View-Container|"
                    "computer|organizationalUnit|publicFolder",
                    cell) >= 0) {
        import_report_ignored(im, "Rows of these classes are skipped", cell);
        return ROW_LEFT_OUT;
    }
    found = choose(im, row, SHEET_CLASS, words,
                   im->header.is_exchange ? "Mailbox, dl or Remote" : "mailbox, list or contact");
    if (found >= 0)
        row->class_ = conf_class(sheet_classes[found % SHEET_CLASSES]);
    /* In Active Directory, a user with a target address has a mailbox on another system. */
    if (!im->header.is_exchange && words_index("user", cell) == 0 &&
        given_text(im, row, SHEET_TARGET))
        row->class_ = conf_class(CONF_CONTACT);
    return found < 0 ? ROW_UNUSED : ROW_PUT;
}

static const struct conf_class *likely_class(const struct import *im, const struct row *row)
{
    if (row->old)
        return row->old->class_;
    if (row_cell(im, row, sheet_column(&im->header, SHEET_ATTRIBUTE, "members")))
        return conf_class(CONF_LIST);
    return conf_class(row_text(im, row, SHEET_TARGET) ? CONF_CONTACT : CONF_MAILBOX);
}

static enum row_action find_action(struct import *im, const struct row *row,
                                   const struct sheet_column *named)
{
    enum { UPDATE, CREATE, MODIFY, DELETE };
    const int mode = row_text(im, row, SHEET_MODE)
                         ? choose(im, row, SHEET_MODE, "Update|Create|Modify|Delete",
                                  "Create, Modify, Delete or Update")
                         : UPDATE;
    const char *near;

    if (mode < 0)
        return ROW_UNUSED;
    if (row->old && mode == CREATE) {
        import_refuse(im, row, named, "%s already exists; use mode Update to modify it", row->name);
    } else if (row->old && row->old->class_ != row->class_) {
        import_refuse(im, row, named, "%s is a %s, and cannot become a %s", row->name,
                      row->old->class_->name, row->class_->name);
    } else if (!row->old && mode >= MODIFY) {
        near = import_suggest(im, row->name, NULL);
        import_refuse(im, row, named, "cannot find '%s' to %s%s%s%s", row->name,
                      mode == MODIFY ? "modify" : "delete", near ? "; did you mean " : "",
                      near ? near : "", near ? "?" : "");
    } else {
        return mode == DELETE ? ROW_DELETE : ROW_PUT;
    }
    return ROW_UNUSED;
}

/* ---- one row --------------------------------------------------------------------------------- */

/* Other rows could not name a recipient whose name looks like an address. Nor must the sum below a
 * table become a mailbox. */
bool import_make_dn(struct import *im, struct row *row, const struct sheet_column *named)
{
    const struct conf_spot spot = {.errors = im->errors};
    const size_t errors = im->errors->count;
    char *dn = NULL;

    if (row->old)
        row->dn = row->old->dn;
    else if (strpbrk(row->name, "=*:"))
        conf_error_add(&spot, "invalid name '%.100s': must not contain '=', '*' or ':'", row->name);
    else if (words_index("total|totals|grand total|sum", row->name) >= 0 &&
             !row_text(im, row, SHEET_CLASS))
        conf_error_add(&spot, "'%s' looks like a totals row; remove it, or specify its class",
                       row->name);
    else
        dn = conf_naming_dn(&im->naming, row->class_, row->name, &spot);
    if (dn)
        row->dn = arena_str(&im->arena, slice_str(dn));
    free(dn);
    import_locate_errors(im, errors, row, named);
    im->failed |= !row->dn && im->errors->count == errors;
    return row->dn != NULL;
}

static enum row_action identify(struct import *im, struct row *row)
{
    const enum row_action of_class = find_class(im, row);
    const struct sheet_column *named = find_name(im, row);
    const struct row *twin = row->name ? import_find_row(im, im->by_name, row->name) : NULL;

    if (row->name && (!twin || twin->action == ROW_LEFT_OUT))
        import_index_row(im, im->by_name, row->name, row);
    if (of_class != ROW_PUT)
        return of_class;
    if (!row->name) {
        if (has_column_of_names(im))
            import_refuse(im, row, named, "the name is missing");
        else
            import_refuse_nameless(im, row);
        return ROW_UNUSED;
    }
    if (twin && twin->action != ROW_LEFT_OUT) {
        import_refuse(im, row, named,
                      "'%.100s' also appears in row %d; names must be unique within a site",
                      row->name, twin->number);
        return ROW_UNUSED;
    }
    row->old = conf_find_in_site(im->from, im->naming.site->dn, row->name, NULL);
    if (!row->class_)
        row->class_ = likely_class(im, row);
    if (!is_of_this_site(im, row, SHEET_DN) || !is_of_this_site(im, row, SHEET_CONTAINER) ||
        !import_make_dn(im, row, named))
        return ROW_UNUSED;
    return find_action(im, row, named);
}

static void add_row(struct import *im, const struct row *read, size_t *capacity)
{
    struct row *row;

    if (im->count == *capacity) {
        const size_t more = *capacity ? 2 * *capacity : FIRST_ROWS;
        struct row *rows = realloc(im->rows, more * sizeof(*rows));

        im->failed |= !rows;
        if (!rows)
            return;
        im->rows = rows;
        *capacity = more;
    }
    row = &im->rows[im->count++];
    *row = *read;
    if (im->source) {
        source_identify(im, row);
        return;
    }
    row->action = identify(im, row);
    if (row->action == ROW_PUT) {
        row->json = row->old ? json_copy((json_t *)(uintptr_t)row->old->json) : json_object();
        import_set(im, im->objects, row->dn, row->json);
    } else if (row->action == ROW_DELETE) {
        import_set(im, im->objects, row->dn, json_null());
    } else if (row->action == ROW_LEFT_OUT) {
        import_report_skipped_addresses(im, row);
    }
}

/* Sheets that were joined, or printed to a file, repeat their titles. */
static bool repeats_titles(const struct import *im, const struct row *row)
{
    for (size_t i = 0; i < im->header.count; i++) {
        if (!slice_eq(slice_str(row->cells[i]), slice_str(im->header.columns[i].title)))
            return false;
    }
    return true;
}

static const char *separator_name(uint8_t separator)
{
    return separator == ','   ? "comma"
           : separator == ';' ? "semicolon"
           : separator == '|' ? "bar"
                              : "tab";
}

/* Detects the X'...' hexadecimal notation that csvde uses for non-ASCII values. */
static bool has_hexadecimal(struct slice cell)
{
    if (slice_has_prefix(cell, "X'") && scan_hex_octet(slice_from(cell, 2)) >= 0)
        return true;
    return slice_find(cell, SLICE_LIT(";X'"));
}

/* Spreadsheets drop empty cells at the end of a row, so it may be short. row->cells stays NULL if
 * the row is empty. */
static void read_cells(struct import *im, struct sheet_reader *r, struct row *row)
{
    const struct sheet_header *h = &im->header;
    char letters[SHEET_LETTERS];
    bool is_wrong = false;

    for (size_t next = 0; !im->failed && sheet_read_cell(r);) {
        const bool is_taken = next < h->count && h->columns[next].number == r->column;

        row->number = r->row;
        if (is_taken && !im->source && has_hexadecimal(r->text))
            r->fault = "csvde's hexadecimal format X'...' is not supported; export with Export-Csv "
                       "-Encoding UTF8";
        if (r->text.len && r->column < h->width && !h->has_title[r->column])
            import_report_ignored(im, "These columns are ignored because they have no header",
                                  sheet_column_letters(r->column, letters));
        if (r->fault)
            conf_error_at(im->errors, r->row, r->column, "%s", r->fault);
        else if (r->text.len && r->column > h->width && !is_wrong)
            conf_error_at(
                im->errors, r->row, r->column,
                "'%.*s' is beyond the last column; values that contain a %s must be quoted",
                SLICE_ARG(slice_sub(r->text, 0, 100)), separator_name(r->separator));
        is_wrong |= r->fault || (r->text.len && r->column > h->width);
        if (r->text.len && !row->cells)
            row->cells = arena_array(&im->arena, h->count, sizeof(*row->cells));
        if (r->text.len && row->cells && is_taken)
            row->cells[next] = arena_str(&im->arena, r->text);
        im->failed |= r->text.len && (!row->cells || (is_taken && !row->cells[next]));
        next += is_taken;
        if (!r->has_more || (r->fault && im->errors->count > CONF_ERRORS))
            break;
    }
    if (is_wrong)
        row->action = ROW_UNUSED;
}

void import_read_rows(struct import *im, struct sheet_reader *reader)
{
    size_t capacity = 0, rows = 0;

    while (reader->rest.len && !im->failed && !(im->source && im->errors->count)) {
        struct row row = {.action = ROW_PUT};

        read_cells(im, reader, &row);
        im->failed |= reader->room.error != X4_OK;
        /* An open quotation mark costs a search through the rest of the file. */
        if (row.action == ROW_UNUSED && im->errors->count > CONF_ERRORS)
            return;
        if (!row.cells || row.action == ROW_UNUSED || im->failed || repeats_titles(im, &row))
            continue;
        if (++rows > CONF_OBJECTS_MAX) {
            conf_error_at(im->errors, row.number, 0, "more than %d rows", CONF_OBJECTS_MAX);
            return;
        }
        add_row(im, &row, &capacity);
    }
}
