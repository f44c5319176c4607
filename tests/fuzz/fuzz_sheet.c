/* SPDX-License-Identifier: Apache-2.0 */
/* Spreadsheets: any file yields a directory or printable errors. Importing either export of that
 * directory must change nothing. */
/* needs: dep_lib_conf */
/* words: src/conf/sheet/columns.c src/conf/sheet/rows.c src/conf/sheet/addresses.c */
/* slow: 8 */
#include "../unit/conf/diff_json.h"
#include "base/error.h"
#include "conf/directory/edit/edit.h"
#include "conf/sheet/sheet.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char site_file[] =
    "base: /o=A/ou=L\n"
    "objects:\n"
    "  /o=A: {}\n"
    "  /o=A/ou=L: {gdi: {country: GB, prmd: A}}\n"
    "  cn=Recipients/cn=ann: {addresses: ['S=ann; P=A; A= ; C=GB']}\n"
    "  cn=Distribution Lists/cn=all: {addresses: ['S=all; P=A; A= ; C=GB'], members: [ann]}\n"
    "  cn=Configuration/cn=Gateways/cn=G: {domain: x.example, or-address: 'O=G; P=A; A= ; C=GB'}\n"
    "  cn=Configuration/cn=Gateways/cn=G/cn=Aliases/cn=a:\n"
    "    {internet-address: ann@a.example, or-address: 'S=ann; P=A; A= ; C=GB'}\n";

static const struct directory *site(void)
{
    static struct directory *made;
    struct directory *empty;
    struct conf_document document;
    struct conf_errors errors;

    if (made)
        return made;
    empty = directory_empty();
    conf_errors_init(&errors, NULL);
    if (conf_document_parse(slice_str(site_file), &document, &errors) ||
        directory_apply(empty, &document, DIRECTORY_MERGE, &made, &errors))
        abort();
    conf_document_free(&document);
    directory_unref(&empty);
    return made;
}

/* NULL: refused. */
static struct directory *import(const struct directory *from, struct slice saved)
{
    struct sheet_import import = {.saved = saved};
    struct conf_errors errors;
    int result;

    conf_errors_init(&errors, "f");
    result = sheet_import(from, &import, &errors);
    if (result == X4_OK ? !import.after || !import.report : errors.count == 0)
        abort();
    json_decref(conf_errors_json(&errors));
    json_decref(import.report);
    conf_errors_free(&errors);
    return import.after;
}

static void check_export(const struct directory *taken, enum sheet_form form)
{
    struct conf_errors errors;
    struct directory *again;
    struct buf file;
    json_t *diff;

    conf_errors_init(&errors, NULL);
    buf_init(&file, CONF_FILE_MAX);
    if (sheet_export(taken, NULL, form, &file, &errors))
        abort();
    again = import(taken, buf_view(&file));
    diff = again ? directory_diff_json(taken, again) : NULL;
    if (!diff || json_array_size(diff) != 0)
        abort();
    json_decref(diff);
    directory_unref(&again);
    buf_free(&file);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct directory *taken = import(site(), slice_make(data, size));

    if (taken) {
        check_export(taken, SHEET_PLAIN);
        check_export(taken, SHEET_EXCHANGE);
    }
    directory_unref(&taken);
    return 0;
}
