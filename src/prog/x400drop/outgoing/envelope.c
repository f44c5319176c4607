/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the EDI envelope or the XML root element of a file in "out", to decide whether the file
 * can be sent, and to which partner. */
#include "prog/x400drop/outgoing/pick.h"
#include "prog/x400drop/outgoing/xml_scan.h"

#include "prog/x400drop/outgoing/leftovers.h"
#include "prog/x400drop/records/repeats.h"
#include "prog/x400drop/settings/settings.h"

#include <stdlib.h>

/* The values of the setting "check". Each level includes the checks of the earlier levels. */
enum check { CHECK_NONE, CHECK_END, CHECK_EDI, CHECK_COUNTS };

const struct partner *envelope_recipient(const struct drop *d, const struct edi_header *header)
{
    return partner_with_edi_id(d, header->field[EDI_RECIPIENT],
                               header->field[EDI_RECIPIENT_QUALIFIER]);
}

/* A partner without edi-ids accepts any recipient that no other partner claims. */
static int check_recipient(struct drop *d, const struct partner *partner,
                           const struct edi_scan *scan)
{
    const struct partner *recipient = envelope_recipient(d, &scan->first);
    const bool is_common_folder = partner->address_count == 0;
    const char *id = scan->first.field[EDI_RECIPIENT];

    if (recipient && recipient != partner && !is_common_folder)
        return drop_fail(d, X4_EINVAL, "the interchange is addressed to another partner, %s",
                         recipient->name);
    if (recipient && !scan->has_several_recipients)
        return X4_OK;
    if (!is_common_folder && !conf_count(&partner->settings, "edi-ids"))
        return X4_OK;
    if (scan->has_several_recipients)
        return drop_fail(d, X4_EINVAL, "the file contains interchanges for different recipients");
    return drop_fail(d, X4_EINVAL, "no edi-ids entry matches the recipient %s with %s qualifier",
                     *id ? safe_name(id).text : "(none)",
                     *scan->first.field[EDI_RECIPIENT_QUALIFIER] ? "its" : "no");
}

static int check_edi(struct drop *d, const struct partner *partner, const struct edi_scan *scan)
{
    const int check = partner->address_count ? conf_enum(&partner->settings, "check") : CHECK_EDI;
    const enum edi_verdict verdict = edi_scan_verdict(scan);

    if (verdict == EDI_OTHER && check >= CHECK_EDI)
        return drop_fail(d, X4_EINVAL, "the file is not an EDI interchange");
    if (verdict == EDI_OTHER)
        return X4_OK;
    if (verdict == EDI_TRUNCATED && check >= CHECK_END)
        return drop_fail(d, X4_EINVAL, "an interchange has no trailer (UNZ, IEA or END)");
    if (verdict == EDI_MISCOUNTED && check >= CHECK_COUNTS)
        return drop_fail(d, X4_EINVAL,
                         "the interchange trailer has an incorrect count or reference");
    return check_recipient(d, partner, scan);
}

static int continue_xml_scan(struct drop *d, struct xml_scan *scan, const struct ipm_source *file,
                             uint64_t max_octets)
{
    const int error = scan ? xml_scan_source(scan, file, max_octets) : X4_ENOMEM;

    if (!error && xml_scan_is_truncated(scan))
        return drop_fail(d, X4_EINVAL, "the XML file is truncated: the root element is not closed");
    return error;
}

/* A partner's large files are scanned one after the other, so one saved scan is enough. */
static int check_large_xml(struct drop *d, struct partner *partner, const char *name,
                           const struct ipm_source *file, const char *state)
{
    const bool is_in_progress =
        partner->xml_scan && strcmp(partner->xml_file_state.text, state) == 0;
    int error;

    /* An earlier large file has already used this turn. */
    if (!is_in_progress && partner->waits_for_worker)
        return X4_EAGAIN;
    if (!is_in_progress) {
        arena_free(&partner->xml_memory);
        arena_init(&partner->xml_memory, XML_SCAN_MEMORY);
        partner->xml_scan = xml_scan_new(&partner->xml_memory, name);
        partner->xml_file_state = path_of("%s", state);
    }
    error = continue_xml_scan(d, partner->xml_scan, file, DROP_LARGE_FILE);
    if (error != X4_EAGAIN) {
        arena_free(&partner->xml_memory);
        partner->xml_scan = NULL;
    }
    return error;
}

static int check_xml(struct drop *d, struct partner *partner, const char *name,
                     const struct ipm_source *file, const char *state)
{
    struct arena memory;
    int error;

    if (conf_enum(&partner->settings, "check") < CHECK_END)
        return X4_OK;
    if (d->overtake != OVERTAKE_NONE && file->len > DROP_LARGE_FILE)
        return check_large_xml(d, partner, name, file, state);
    arena_init(&memory, XML_SCAN_MEMORY);
    error = continue_xml_scan(d, xml_scan_new(&memory, name), file, file->len);
    arena_free(&memory);
    return error;
}

static int check_other_format(struct drop *d, struct partner *partner,
                              const struct watched_file *seen, const struct ipm_source *file)
{
    if (seen->scan->vda == EDI_TRUNCATED && partner_expects_trailers(partner))
        return drop_fail(d, X4_EINVAL, "the VDA trailer record is missing or incomplete");
    return check_xml(d, partner, seen->name, file, seen->state);
}

int envelope_check(struct drop *d, struct partner *partner, struct watched_file *seen,
                   const struct ipm_source *file)
{
    int error;

    if (!seen->scan)
        seen->scan = calloc(1, sizeof(*seen->scan));
    if (!seen->scan)
        return X4_ENOMEM;
    error = file_scan_continue(seen->scan, file, d->overtake ? DROP_LARGE_FILE : file->len);
    if (!error)
        error = check_edi(d, partner, &seen->scan->edi);
    if (!error && !out_name_parse(seen->name).is_deliberate)
        error = leftover_check_content(d, file);
    if (!error && edi_scan_verdict(&seen->scan->edi) == EDI_OTHER && !seen->has_passed)
        error = check_other_format(d, partner, seen, file);
    if (error)
        return error;
    seen->has_passed = true;
    return repeats_check(d, partner, seen->name, seen->scan);
}
