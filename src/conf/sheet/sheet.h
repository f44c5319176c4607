/* SPDX-License-Identifier: Apache-2.0 */
/* Imports and exports a site's recipients as a CSV file (a "sheet"), with a row for each mailbox,
 * list and contact. A file has either the plain format, with columns such as "name" and "member
 * of", or the format of Exchange 5.5's directory export, which begins with "Obj-Class".
 * x400-sheet(5) describes both.
 *
 * An import converts the rows to a configuration document and applies it, so it is atomic and is
 * validated like any other change. Importing an unmodified export changes nothing.
 *
 * The module does no I/O and only reads snapshots, so any thread may use it. Read import.c first.
 * cells.h handles CSV syntax, and columns.h interprets the column titles. */
#pragma once

#include "conf/directory/directory.h"

/* Appended to the "source" attribute of an object that a sync has disabled. */
#define SHEET_GONE " (gone)"

struct sheet_import {
    struct slice saved;   /* the file, in any encoding of text/text_file.h */
    const char *encoding; /* for text_file_read_as(), or NULL */
    const char *site;     /* as for conf_naming_init() */
    /* For a sync (source.c), the name of the source, whose entries must all be in the file.
     * Otherwise NULL. */
    const char *source;
    json_t *withheld; /* source entries whose objects must not be changed; may be NULL */
    bool names_all;   /* List every skipped item in the report, without truncating. */

    /* The results: */
    struct directory *after;
    /* {site, rows, not-taken: [sentence], remarks: [sentence], assumed?: sentence} */
    json_t *report;
};

/* Returns X4_OK, X4_ECONFIG (`errors` gives rows and columns) or X4_ENOMEM. The caller frees the
 * results. */
int sheet_import(const struct directory *from, struct sheet_import *import,
                 struct conf_errors *errors);
/* Appends a summary of a diff, such as "200 mailboxes and 1 list added; 2 lists changed". */
void sheet_summary(const struct conf_diff *diff, struct buf *out);

struct sheet_loss {
    size_t lost, all;
    const char *effect;               /* text that follows "12 of 40" */
    const struct conf_object *object; /* the first affected object */
    const char *example;              /* its lost address, or its name */
};
/* Detects a diff after which more than ten addresses of one kind, and more than 10% of that kind,
 * stop working. The same limits apply to lost accounts, mailboxes and contacts. `lost` is 0 if no
 * limit is exceeded. The result points into the diff. */
struct sheet_loss sheet_mass_loss(const struct conf_diff *diff);
/* Adds the entry that causes one item of a sync's difference to the JSON object `withheld`, with
 * the reason for the report. Returns false if the entry was withheld already. */
bool sheet_withhold(json_t *withheld, const struct conf_diff_item *item, const char *why);
/* Returns an array with the index of one diff item for each changed entry, with removed entries
 * first. Returns NULL if out of memory. */
json_t *sheet_changed_entries(const struct conf_diff *diff);
/* Returns true if the file has a recipient CSV header. Used to detect a CSV file that was supplied
 * in place of another format. */
bool sheet_is_recognised(struct slice saved);

enum sheet_form { SHEET_PLAIN, SHEET_EXCHANGE };

/* Writes the CSV file to an empty buffer. Returns X4_OK, X4_ECONFIG if the site is not found
 * (details are in `errors`), or the buffer's error. */
int sheet_export(const struct directory *directory, const char *site, enum sheet_form form,
                 struct buf *out, struct conf_errors *errors);
