/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the steps of an import (import.h), applies the objects that they have made, and tells the
 * outcome in the terms of the sheet: errors by row and column, and what was not taken. */
#include "conf/sheet/import.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/json.h"
#include "base/json_key.h"
#include "text/control.h"
#include "text/decoder.h"
#include "text/text_file.h"
#include "text/utf8.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    ROWS_ARENA = 8 * CONF_FILE_MAX,
    LISTED = 30,         /* things in one sentence of the report */
    LISTED_OCTETS = 200, /* of one of them, which may be a DN of LDAP */
    ATTEMPTS = 40,       /* at the sheet of a source; each leaves out further rows */
    SENTENCE_MAX = 8192,
    WINDOWS_1252_END = 0x2123, /* Its last character is the trade mark sign. */
};

#define UNKNOWN_COLUMNS "These columns are ignored"

/* ---- errors ---------------------------------------------------------------------------------- */

/* Returns the row that produced the object with this DN, or NULL. */
static struct row *row_of_object(const struct import *im, const char *dn)
{
    const char *internet = x4_json_text(json_object_get(im->objects, dn), "internet-address");
    struct row *row;

    for (size_t i = 0; im->source && i < im->count; i++) {
        if (im->rows[i].dn && conf_dn_equal(im->rows[i].dn, dn))
            return &im->rows[i];
    }
    if (internet)
        return import_find_row(im, im->by_internet, internet);
    row = import_find_row(im, im->by_name, conf_dn_leaf(dn));
    if (row && row->dn && conf_dn_equal(row->dn, dn))
        return row;
    return NULL;
}

/* Sets the position of each validation error to the row and column that caused it. */
static void trace_errors(struct import *im)
{
    for (size_t i = 0; i < im->errors->count && i < CONF_ERRORS; i++) {
        struct conf_error *error = &im->errors->item[i];
        struct row *row = error->where ? row_of_object(im, error->where) : NULL;

        for (size_t c = 0; row && error->attribute && c < im->header.count; c++) {
            const struct sheet_column *column = &im->header.columns[c];

            if (!error->column && row->cells[c] && column->attribute &&
                strcmp(column->attribute, error->attribute) == 0)
                error->column = column->number;
        }
        error->line = row ? row->number : 0;
        if (im->source && row && row->json && error->message) {
            source_skip_row(im, row, error->message);
            im->must_repeat = true;
        }
    }
}

static int compare_places(const void *a, const void *b)
{
    const struct conf_error *x = a, *y = b;

    return x->line != y->line ? x->line - y->line : x->column - y->column;
}

static void name_places(const struct import *im)
{
    const size_t count = im->errors->count < CONF_ERRORS ? im->errors->count : CONF_ERRORS;

    qsort(im->errors->item, count, sizeof(*im->errors->item), compare_places);
    for (size_t i = 0; i < count; i++) {
        const struct conf_error *error = &im->errors->item[i];
        const char *title = NULL;
        char letters[SHEET_LETTERS], place[128];

        for (size_t c = 0; c < im->header.count; c++) {
            if (im->header.columns[c].number == error->column)
                title = im->header.columns[c].title;
        }
        snprintf(place, sizeof(place), "row %d%s%s%s%s%s", error->line,
                 error->column ? ", column " : "", sheet_column_letters(error->column, letters),
                 title ? " (" : "", title ? title : "", title ? ")" : "");
        if (error->line)
            conf_error_name_place(im->errors, i, place);
    }
}

/* ---- the report ------------------------------------------------------------------------------ */

static void put_listed(const char *what, struct buf *out)
{
    struct slice rest = slice_str(what);

    for (const size_t start = out->len; rest.len && out->len - start < LISTED_OCTETS;) {
        const uint32_t code = utf8_next(&rest);

        utf8_put(text_is_control(code) ? ' ' : code, out);
    }
}

/* Builds a sentence that lists up to LISTED keys of `things`, starting at *next, and advances
 * *next. If `is_last` is set, the sentence ends with a count of the remaining keys. */
static json_t *sentence_from(const char *beginning, json_t *things, void **next, bool is_last)
{
    struct buf text;
    json_t *sentence;

    buf_init(&text, SENTENCE_MAX);
    buf_text(&text, beginning);
    for (size_t n = 0; *next && n < LISTED; n++) {
        buf_text(&text, n ? ", " : ": ");
        put_listed(json_object_iter_key(*next), &text);
        *next = json_object_iter_next(things, *next);
    }
    if (*next && is_last)
        buf_printf(&text, " and %zu more", json_object_size(things) - LISTED);
    buf_u8(&text, '.');
    sentence = json_string(buf_cstr(&text));
    buf_free(&text);
    return sentence;
}

static json_t *sentence_of(const char *beginning, json_t *things)
{
    void *first = json_object_iter(things);

    return sentence_from(beginning, things, &first, true);
}

static void append_sentences(struct import *im, json_t *sentences, const char *beginning,
                             json_t *things, bool names_all)
{
    for (void *next = json_object_iter(things); next;) {
        import_append(im, sentences, sentence_from(beginning, things, &next, !names_all));
        if (!names_all)
            return;
    }
}

void import_refuse_nameless(struct import *im, const struct row *row)
{
    json_t *unknown = json_object_get(im->not_taken, UNKNOWN_COLUMNS), *sentence;

    if (im->lacks_names)
        return;
    im->lacks_names = true;
    sentence = json_object_size(unknown) ? sentence_of(". Unknown columns", unknown) : NULL;
    import_refuse(im, row, NULL,
                  "no name column found; add a column called 'name', 'surname' (with 'given "
                  "name'), 'display name' or 'login'%s",
                  sentence ? json_string_value(sentence) : "");
    json_decref(sentence);
}

static json_t *remarks_of(struct import *im)
{
    const char *plain = json_string_value(json_array_get(im->sample, 0));
    const char *accented = json_string_value(json_array_get(im->sample, 1));
    json_t *remarks = json_array();

    if (im->header.row > 1) /* Sorting may have moved the title row down. */
        import_append(
            im, remarks,
            json_sprintf("The header is in row %d; earlier rows are ignored.", im->header.row));
    if (sheet_column(&im->header, SHEET_ATTRIBUTE, "quota"))
        import_append(im, remarks,
                      json_string("The column quota is a number of messages, not a size. For a "
                                  "size in MiB, name the column size-quota."));
    if (plain)
        import_append(
            im, remarks,
            json_sprintf("Addresses are generated from the names, for example %s.", plain));
    if (accented)
        import_append(
            im, remarks,
            json_sprintf("Primary addresses omit accents for compatibility with all MTAs. Names "
                         "with accents also get a second, accented address, for example %s.",
                         accented));
    append_sentences(im, remarks,
                     "These addresses are generated from the login name because the personal name "
                     "is too long, is not in Latin script, or is already in use",
                     im->by_login, im->names_all);
    if (json_object_size(im->other_domains))
        import_append(
            im, remarks,
            sentence_of("Some new Internet addresses are outside the gateway's domain. Configure "
                        "the mail server to route them to the gateway. Domains affected",
                        im->other_domains));
    return remarks;
}

/* Returns the values of `by_row` as an array. Returns NULL unless this import is a sync. */
static json_t *reasons_of(struct import *im, json_t *by_row)
{
    json_t *reasons = im->source ? json_array() : NULL;

    JSON_FOR_MEMBER(row, reason, by_row)
        import_append(im, reasons, json_incref(reason));
    return reasons;
}

static json_t *report_of(struct import *im)
{
    const json_int_t relinked = (json_int_t)json_object_size(im->new_keys);
    json_t *sentences = json_array();

    JSON_FOR_MEMBER(beginning, things, im->not_taken)
        append_sentences(im, sentences, beginning, things, im->names_all);
    JSON_FOR_MEMBER(beginning, addresses, im->lost)
        append_sentences(im, sentences, beginning, addresses, true);
    return json_pack("{s:s, s:I, s:o, s:o, s:o*, s:o*, s:o*}", "site", im->naming.site->dn, "rows",
                     (json_int_t)im->count, "not-taken", sentences, "remarks", remarks_of(im),
                     "left-out", reasons_of(im, im->left_out), "withheld",
                     reasons_of(im, im->withheld), "relinked",
                     relinked ? json_integer(relinked) : NULL);
}

static struct slice take_word(struct slice *text)
{
    size_t len = 0;
    struct slice word;

    while (len < text->len && (text->p[len] >= 0x80 || ascii_is_alpha(text->p[len])))
        len++;
    word = slice_sub(*text, 0, len);
    *text = slice_from(*text, len + 1);
    return word;
}

/* Only a person can tell whether Windows-1252 was right. Müller reads the same in Windows-1250 and
 * Dvořák does not, so there is a word for each character outside ASCII. */
static json_t *assumption_of(struct slice text)
{
    json_t *words = json_object(), *sentence;
    bool is_shown[WINDOWS_1252_END] = {false};

    while (text.len) {
        const struct slice word = take_word(&text);

        for (struct slice rest = word; rest.len;) {
            const uint32_t code = utf8_next(&rest);

            if (code < 0x80 || code >= WINDOWS_1252_END || is_shown[code])
                continue;
            is_shown[code] = true;
            x4_json_set_new(words, word, json_true());
        }
    }
    sentence =
        sentence_of("Cannot detect the file's encoding; assuming Windows-1252. Specify another "
                    "encoding, such as windows-1250, if any of these words look wrong",
                    words);
    json_decref(words);
    return sentence;
}

/* ---- the steps ------------------------------------------------------------------------------- */

static bool is_site_file(struct slice text)
{
    return slice_has_prefix(text, "objects:") || slice_find(text, SLICE_LIT("\nobjects:")) ||
           (slice_has_prefix(text, "{") && slice_find(text, SLICE_LIT("\"objects\"")));
}

static void refuse_untitled(struct conf_errors *errors, struct slice text)
{
    if (!slice_trim(text, " \t\n").len)
        conf_error_at(errors, 0, 0, "the CSV file is empty");
    else if (is_site_file(text))
        conf_error_at(errors, 0, 0,
                      "this is a configuration file, not a CSV file; use x400ctl apply");
    else
        conf_error_at(errors, 0, 0,
                      "no header row found; start the file with a row such as: name, given name, "
                      "surname, address, e-mail, member of");
}

/* Rows that were copied from a page of Markdown. */
static bool refuse_fence(struct conf_errors *errors, struct slice text)
{
    const bool has_fence = slice_has_prefix(text, "```") || slice_find(text, SLICE_LIT("\n```"));

    if (has_fence)
        conf_error_at(errors, 0, 0, TEXT_MARKDOWN_FENCE);
    return has_fence;
}

static void read_sheet(struct import *im, struct slice text)
{
    struct sheet_reader reader = {.rest = text};

    buf_init(&reader.room, text.len + BUF_MIN);
    import_set(im, im->not_taken, UNKNOWN_COLUMNS, json_object());
    if (is_site_file(text) || !sheet_find_titles(&reader, &im->header.is_exchange))
        refuse_untitled(im->errors, text);
    else if (!refuse_fence(im->errors, text))
        sheet_read_titles(&reader, &im->header, json_object_get(im->not_taken, UNKNOWN_COLUMNS),
                          im->errors);
    if (im->source)
        source_begin(im);
    if (!im->errors->count)
        import_read_rows(im, &reader);
    buf_free(&reader.room);
}

static void make_objects(struct import *im)
{
    for (size_t i = 0; i < im->count && !im->failed; i++) {
        struct row *row = &im->rows[i];

        if (row->action == ROW_PUT) {
            import_attributes(im, row);
            import_addresses(im, row);
        }
        if (row->action == ROW_PUT || row->action == ROW_DELETE)
            import_drop_aliases(im, row);
    }
    import_filter_contact_addresses(im);
    for (size_t i = 0; i < im->count && !im->failed; i++) {
        if (im->rows[i].action == ROW_PUT)
            import_put_aliases(im, &im->rows[i]);
    }
    for (size_t i = 0; i < im->count && !im->failed; i++) {
        if (im->rows[i].action == ROW_PUT)
            import_parties(im, &im->rows[i]);
    }
    if (!im->failed)
        import_memberships(im);
}

static void read_values(struct import *im, struct row *row)
{
    if (row->class_->id != CONF_ALIAS)
        import_attributes(im, row);
    if (row->class_->id == CONF_ACCOUNT)
        source_trim_logins(row);
    else
        import_addresses(im, row);
}

static void generate_missing_addresses(struct import *im, struct row *row)
{
    if (CONF_RECIPIENT_CLASSES & 1u << row->class_->id && !row_main_address(row))
        source_generate_addresses(im, row);
}

static void put_stated_aliases(struct import *im, struct row *row)
{
    if (!row->has_fallback_mail)
        import_put_aliases(im, row);
}

static void put_fallback_aliases(struct import *im, struct row *row)
{
    if (row->has_fallback_mail)
        import_put_aliases(im, row);
}

static void put_parties(struct import *im, struct row *row)
{
    import_parties(im, row);
    if (row->class_->id == CONF_LIST && !json_array_size(json_object_get(row->json, "members")))
        import_report_ignored(im, "These lists have no members", row->name);
}

/* Runs one sync step for all rows. Returns true if a row had to be skipped because of an error. */
static bool run_step(struct import *im, void (*step)(struct import *im, struct row *row))
{
    bool has_left_out = false;

    for (size_t i = 0; i < im->count && !im->failed && !im->errors->count; i++) {
        if (!im->rows[i].json)
            continue;
        step(im, &im->rows[i]);
        has_left_out |= source_skip_row_on_error(im, &im->rows[i]);
    }
    return has_left_out;
}

static void make_objects_of_source(struct import *im)
{
    /* Single entries are withheld only after an import that has found no new keys. */
    const bool are_keys_settled = im->withheld || json_object_size(im->new_keys);

    run_step(im, read_values);
    if (!are_keys_settled && source_find_new_keys(im)) {
        json_object_clear(im->left_out);
        im->must_repeat = true;
        return;
    }
    source_retire(im);
    im->must_repeat |= run_step(im, source_claim_addresses);
    im->must_repeat |= run_step(im, generate_missing_addresses);
    im->must_repeat |= run_step(im, put_stated_aliases);
    im->must_repeat |= run_step(im, put_fallback_aliases);
    im->must_repeat |= run_step(im, put_parties);
    source_store_new_keys(im);
}

static int apply_objects(struct import *im, struct sheet_import *import)
{
    int error;

    import->report = report_of(im);
    error = conf_draft_apply(im->from, import->report && !im->failed ? im->objects : NULL,
                             &import->after, im->errors);
    trace_errors(im);
    return error;
}

static int import_text(struct import *im, struct slice text, struct sheet_import *import)
{
    im->failed = sheet_aliases_init(&im->aliases, im->from, im->naming.site) || !im->by_name ||
                 !im->by_internet || !im->keys || !im->objects || !im->not_taken || !im->lost ||
                 !im->other_domains;
    if (!im->failed)
        read_sheet(im, text);
    if (!im->source)
        make_objects(im);
    else if (!im->errors->count && !im->failed)
        make_objects_of_source(im);
    if (im->must_repeat)
        conf_error_at(im->errors, 0, 0, "too many rows depend on invalid rows");
    if (im->arena.full)
        conf_error_at(im->errors, 0, 0, "the CSV file is too large; import it in parts");
    if (im->errors->count)
        return X4_ECONFIG;
    return im->failed ? X4_ENOMEM : apply_objects(im, import);
}

static void import_free(struct import *im)
{
    for (size_t i = 0; i < im->count; i++)
        json_decref(im->rows[i].internet);
    free(im->rows);
    json_decref(im->by_name);
    json_decref(im->by_internet);
    json_decref(im->keys);
    json_decref(im->by_key);
    json_decref(im->copies);
    json_decref(im->mapped);
    json_decref(im->by_login);
    json_decref(im->objects);
    json_decref(im->not_taken);
    json_decref(im->lost);
    json_decref(im->sample);
    json_decref(im->other_domains);
    sheet_aliases_free(&im->aliases);
    arena_free(&im->arena);
    buf_free(&im->value);
}

/* Runs the import once. Returns X4_EAGAIN if more rows were added to `left_out`, in which case a
 * retry without those rows may succeed, or if `new_keys` was filled. */
static int attempt(const struct directory *from, struct sheet_import *import, json_t *left_out,
                   json_t *new_keys, struct conf_errors *errors)
{
    struct import im = {.from = from,
                        .by_name = json_object(),
                        .by_internet = json_object(),
                        .keys = json_object(),
                        .objects = json_object(),
                        .not_taken = json_object(),
                        .lost = json_object(),
                        .other_domains = json_object(),
                        .source = import->source,
                        .header.has_source = import->source != NULL,
                        .by_key = json_object(),
                        .copies = json_object(),
                        .mapped = json_object(),
                        .left_out = left_out,
                        .new_keys = new_keys,
                        .withheld = import->withheld,
                        .by_login = json_object(),
                        .names_all = import->names_all,
                        .errors = errors};
    struct text_file_fault fault;
    int error = X4_ECONFIG;
    struct buf text;

    import->after = NULL;
    import->report = NULL;
    buf_init(&text, TEXT_FILE_ROOM(import->saved.len));
    buf_init(&im.value, text.max);
    arena_init(&im.arena, ROWS_ARENA);
    fault = text_file_read_as(import->saved, import->encoding, &text);
    if (import->encoding && !text_label_name(import->encoding)) {
        conf_error_at(errors, 0, 0,
                      "unknown encoding '%.40s'; common encodings are windows-1250 (Central "
                      "Europe), windows-1251 (Cyrillic) and windows-1252 (Western Europe)",
                      import->encoding);
    } else if (fault.why) {
        conf_error_at(errors, fault.line, 0, "%s", fault.why);
    } else if (conf_naming_init(&im.naming, from, import->site,
                                &(struct conf_spot){.errors = errors})) {
        error = import_text(&im, buf_view(&text), import);
        name_places(&im);
    }
    if (!error && !import->encoding && text_file_needs_label(import->saved) &&
        json_object_set_new(import->report, "assumed", assumption_of(buf_view(&text))))
        error = X4_ENOMEM;
    import_free(&im);
    buf_free(&text);
    return im.must_repeat ? X4_EAGAIN : error;
}

int sheet_import(const struct directory *from, struct sheet_import *import,
                 struct conf_errors *errors)
{
    json_t *left_out = json_object();
    json_t *new_keys = json_object();
    int error = attempt(from, import, left_out, new_keys, errors);

    for (int n = 1; error == X4_EAGAIN && n < ATTEMPTS; n++) {
        json_decref(import->report);
        conf_errors_free(errors);
        error = attempt(from, import, left_out, new_keys, errors);
    }
    json_decref(left_out);
    json_decref(new_keys);
    return error == X4_EAGAIN ? X4_ECONFIG : error;
}

bool sheet_is_recognised(struct slice saved)
{
    struct sheet_reader reader = {.separator = 0};
    bool is_sheet = false, is_exchange;
    struct buf text;

    buf_init(&text, TEXT_FILE_ROOM(saved.len));
    buf_init(&reader.room, text.max);
    if (!text_file_read(saved, &text).why && !is_site_file(buf_view(&text))) {
        reader.rest = buf_view(&text);
        /* Only letters count in a title, so the line "name:" of YAML would be one. */
        is_sheet = sheet_find_titles(&reader, &is_exchange) && sheet_read_cell(&reader) &&
                   !memchr(reader.text.p, ':', reader.text.len);
    }
    buf_free(&reader.room);
    buf_wipe(&text);
    return is_sheet;
}
