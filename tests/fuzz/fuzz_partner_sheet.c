/* SPDX-License-Identifier: Apache-2.0 */
/* A partner's sheet: any text yields errors or a connector, and never one with a file, a password
 * or a name of ours that the partner has chosen. */
/* needs: dep_lib_conf */
/* words: src/conf/directory/edit/partner_sheet.c */
#include "conf/directory/edit/edit.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct directory *own_site(void)
{
    static const char text[] = "objects:\n"
                               "  /o=A: {}\n"
                               "  /o=A/ou=S: {gdi: P=ACME; C=GB}\n"
                               "  /o=A/ou=S/cn=Configuration/cn=Servers/cn=E: {mta-name: E}\n"
                               "  /o=A/ou=S/cn=Configuration/cn=Servers/cn=E/cn=TCP: {}\n";
    struct directory *empty = directory_empty(), *site = NULL;
    struct conf_document document;
    struct conf_errors errors;

    conf_errors_init(&errors, NULL);
    if (conf_document_parse(slice_str(text), &document, &errors) ||
        directory_apply(empty, &document, DIRECTORY_MERGE, &site, &errors))
        abort();
    conf_document_free(&document);
    directory_unref(&empty);
    return site;
}

static void check(const struct conf_object *connector)
{
    for (size_t i = 0; i < connector->class_->count; i++) {
        const struct conf_attribute *a = &connector->class_->attributes[i];

        if (json_object_get(connector->json, a->name) &&
            (a->type == CONF_PATH || a->flags & CONF_SECRET || strncmp(a->name, "local-", 6) == 0))
            abort();
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    json_t *order = json_pack("{s:s, s:s, s:s%}", "class", "connector", "name", "new", "sheet",
                              size ? (const char *)data : "", size);
    struct directory *site, *after = NULL;
    struct conf_errors errors;

    if (!order) /* It is not UTF-8, which a request must be. */
        return 0;
    site = own_site();
    conf_errors_init(&errors, NULL);
    directory_add(site, order, &after, &errors);
    if (after)
        check(directory_next(after, CONF_CONNECTOR, NULL));
    else if (errors.count == 0)
        abort();
    conf_errors_free(&errors);
    directory_unref(&after);
    directory_unref(&site);
    json_decref(order);
    return 0;
}
