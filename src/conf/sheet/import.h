/* SPDX-License-Identifier: Apache-2.0 */
/* The state and steps of a CSV import. import.c runs the steps in the order in which they are
 * declared here. Steps continue after an error, so that one run reports as many errors as
 * possible. */
#pragma once

#include "base/arena.h"
#include "conf/directory/edit/edit.h"
#include "conf/directory/edit/naming.h"
#include "conf/sheet/aliases.h"
#include "conf/sheet/columns.h"
#include "conf/sheet/sheet.h"

/* The classes of object that a sync manages. */
enum {
    SOURCE_CLASSES = 1u << CONF_MAILBOX | 1u << CONF_LIST | 1u << CONF_ALIAS | 1u << CONF_ACCOUNT
};

enum row_action {
    ROW_PUT,      /* creates or modifies the recipient */
    ROW_DELETE,   /* removes the recipient */
    ROW_LEFT_OUT, /* has an unsupported class; skipped and listed in the report */
    ROW_UNUSED,   /* changes nothing (after an error, say), but other rows may refer to it */
};

struct row {
    int number;
    const char **cells; /* in the order of the header's columns; NULL for an empty cell */
    enum row_action action;
    const char *name, *dn;
    const struct conf_class *class_;
    const struct conf_object *old; /* the existing object, or NULL for a new recipient */
    json_t *json;                  /* the new attributes; owned by import.objects */
    /* Internet addresses after the import; NULL if the row has none */
    json_t *internet;
    const char *source;     /* the "source" attribute for the row's objects, or NULL */
    bool has_main_alias;    /* A primary alias exists that the sync does not manage. */
    bool has_fallback_mail; /* The Internet address comes from SHEET_FALLBACK_MAIL. */
    /* The row's key is missing or duplicated, so it matches no object. */
    bool is_keyless;
};

struct import {
    const struct directory *from;
    struct conf_naming naming;
    struct sheet_aliases aliases;
    struct sheet_header header;
    struct row *rows;
    size_t count;
    struct arena arena; /* holds the text of the rows */
    struct buf value;   /* the current value of a multi-valued cell */
    size_t values;      /* total number of cell values read so far */

    /* Maps from a lower-case name or Internet address to a row index. */
    json_t *by_name, *by_internet;
    json_t *keys;      /* cache for address comparisons: {O/R address: key} */
    json_t *objects;   /* the objects to apply, in configuration document format */
    json_t *not_taken; /* ignored input, for the report: {message: {item: true}} */
    json_t *lost;      /* addresses that will get no mail, like not_taken; always listed in full */
    json_t *sample;    /* example of generated addresses, preferably for a name with accents */
    /* set of the domains of new aliases that are outside the gateway's domain */
    json_t *other_domains;
    bool names_all;   /* see struct sheet_import */
    bool lacks_names; /* The lack of a name column has already been reported. */
    struct conf_errors *errors;
    bool failed; /* out of memory */

    const char *source; /* the sync source's name; if NULL, the members below are unused */
    json_t *by_key;     /* maps the key of an entry or O/R address to a row index */
    json_t *copies;     /* existing synced objects: {class and key: DN} */
    json_t *mapped;     /* {key of an O/R address: DN of the alias that maps it to the Internet} */
    json_t *left_out;   /* skipped rows, kept across retries: {class and source: reason} */
    json_t *withheld;   /* entries to leave unchanged: {withheld_label(): reason}; may be NULL */
    json_t *new_keys;   /* kept across retries: {old value of "source": new value} */
    json_t *by_login;   /* set of the rows whose address is derived from their login name */
    unsigned keyless;   /* bitmask of the classes that have a row without a unique key */
    bool must_repeat;   /* A row was skipped after other rows may have referred to it. */
    char label[CONF_DN_MAX];
};

/* ---- the steps ------------------------------------------------------------------------------- */

/* rows.c: reads the rows, and identifies the recipient of each row. */
void import_read_rows(struct import *im, struct sheet_reader *reader);
bool import_make_dn(struct import *im, struct row *row, const struct sheet_column *named);
/* attributes.c: sets attributes with simple values, such as numbers and strings. */
void import_attributes(struct import *im, struct row *row);
/* addresses.c: sets O/R addresses and a contact's target, and collects the Internet addresses. */
void import_addresses(struct import *im, struct row *row);
/* Reports the addresses of a row of an Exchange export that is skipped. */
void import_report_skipped_addresses(struct import *im, const struct row *row);
struct conf_person row_person(const struct import *im, const struct row *row);
/* Records generated addresses as a candidate for the example in the report. */
void import_note_sample(struct import *im, json_t *addresses);
/* internet.c: creates aliases for the Internet addresses. Obsolete aliases are removed first, so
 * that one import can move an address to another recipient. Contacts get new aliases only in the
 * site's own domains. */
void import_drop_aliases(struct import *im, const struct row *row);
void import_filter_contact_addresses(struct import *im);
void import_put_aliases(struct import *im, const struct row *row);
const char *row_main_address(const struct row *row);
bool row_has_or_address(struct import *im, const struct row *row, const char *address);
bool row_has_internet(const struct row *row, const char *internet);
/* parties.c: sets the attributes that refer to other recipients, applies the "member of" column,
 * and removes all references to deleted recipients. */
void import_parties(struct import *im, struct row *row);
void import_memberships(struct import *im);

/* import.c: reports that the file has no name column. The error is added only once per import. */
void import_refuse_nameless(struct import *im, const struct row *row);

/* source.c: additional steps and queries for synchronizing with an external source. */
void source_begin(struct import *im);
void source_identify(struct import *im, struct row *row);
void source_retire(struct import *im);
/* Returns true if a recipient listed by `holder` might belong to a row that has no unique key. */
bool source_party_may_be_keyless(struct import *im, const struct conf_object *holder,
                                 const char *party);
/* Returns true if the object, which may be NULL, was synced from this source. */
bool source_owns(const struct import *im, const struct conf_object *o);
/* Returns true if the object, which may be NULL, still exists after the import. */
bool source_keeps(const struct import *im, const struct conf_object *o);
/* Returns true if no row has the key of a synced object that no earlier sync has disabled. */
bool source_key_has_vanished(struct import *im, const struct conf_object *o);
bool source_has_local_settings(const struct conf_object *o);
/* Returns the O/R address of the row's existing aliases, or NULL. */
const char *source_alias_address(struct import *im, const struct row *row);
/* Removes an account's "logins" attribute if every login matches the account name. */
void source_trim_logins(struct row *row);
struct row *source_row_of(struct import *im, const struct conf_object *o);
json_t *source_party(struct import *im, const char *key, bool may_be_list);
/* Excludes a row from the sync, and records the reason for the report. */
void source_skip_row(struct import *im, struct row *row, const char *why);
/* During a sync, if there are errors, skips the row, clears the errors and returns true. */
bool source_skip_row_on_error(struct import *im, struct row *row);

/* new_keys.c: fills im->new_keys and returns true if the source was reloaded with new keys. */
bool source_find_new_keys(struct import *im);
/* Stores the new keys in the objects that no row has rewritten, and reports doubtful pairs. */
void source_store_new_keys(struct import *im);

/* source_addresses.c: assigns the O/R addresses that a row has, or generates them. */
void source_claim_addresses(struct import *im, struct row *row);
void source_generate_addresses(struct import *im, struct row *row);
void source_refuse_taken(struct import *im, const struct row *row, const char *address,
                         const struct conf_object *holder);

/* withheld.c: builds the key that identifies an entry in the map of withheld entries. */
void withheld_label(const struct conf_class *class_, const char *source, char label[CONF_DN_MAX]);

/* ---- shared routines (rows.c) ---------------------------------------------------------------- */

/* Returns the text of a cell, or NULL if the cell is empty or `column` is NULL. */
const char *row_cell(const struct import *im, const struct row *row,
                     const struct sheet_column *column);
const char *row_text(const struct import *im, const struct row *row, enum sheet_role role);
/* Returns true if the cell has Exchange's keyword for clearing an attribute. An empty cell leaves
 * the attribute unchanged. */
bool cell_clears_attribute(const char *cell);
/* Returns the next value of a cell, valid until the next call. Returns NULL at the end of the cell,
 * or if the file has too many values. */
const char *import_next_value(struct import *im, struct sheet_values *values);

/* Looks up a row in one of the import's indexes. Returns NULL if not found. */
struct row *import_find_row(const struct import *im, const json_t *index, const char *text);
void import_index_row(struct import *im, json_t *index, const char *text, const struct row *row);
/* Suggests a similar name among the rows and the site's recipients, or returns NULL. If `class_` is
 * not NULL, only that class is considered. */
const char *import_suggest(const struct import *im, const char *name,
                           const struct conf_class *class_);

/* Adds an error. column may be NULL. */
void import_refuse(struct import *im, const struct row *row, const struct sheet_column *column,
                   const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Sets the row and column of all errors from index `since` onward. */
void import_locate_errors(struct import *im, size_t since, const struct row *row,
                          const struct sheet_column *column);
/* Reports ignored input: lists `what` after `sentence` in the report, without duplicates. */
void import_report_ignored(struct import *im, const char *sentence, const char *what);
/* Like import_report_ignored(), for an address of an Exchange export that will get no mail. The
 * report lists all of these, because a migration must account for each. */
void import_report_lost(struct import *im, const char *sentence, const char *address);
/* Like json_object_set_new(), but sets im->failed on failure. */
void import_set(struct import *im, json_t *object, const char *key, json_t *value);
void import_append(struct import *im, json_t *array, json_t *value);

/* ---- addresses.c ----------------------------------------------------------------------------- */

/* Removes a type prefix such as "SMTP:" from an address, and returns the type without the colon. */
struct slice address_take_type(const char **address);
/* Converts an O/R address for storage, using the standard notation if that is lossless. Returns
 * NULL after adding an error. */
json_t *import_or_address(struct import *im, const char *text);
/* Returns true if the two strings denote the same O/R address. */
bool is_same_or_address(struct import *im, const char *a, const char *b);
