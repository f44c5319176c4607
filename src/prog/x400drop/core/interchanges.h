/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the interchanges of a file, for its record and for the log. */
#pragma once

#include "ipm/open/edi_scan.h"
#include "prog/x400drop/core/core.h"

#include <sys/stat.h>

/* These limits for one file keep its record within the size of a JSON file. */
enum { INTERCHANGES_MAX = 10000, DOCUMENTS_MAX = 10000 };

/* Zero this before use, and do not move it during the scan. */
struct file_scan {
    struct edi_scan edi;
    enum edi_verdict vda;  /* EDI_OTHER unless this is a VDA file */
    json_t *interchanges;  /* as in a status file; NULL if there are none */
    json_t *digests;       /* a string for each of these interchanges */
    size_t count;          /* includes the interchanges beyond INTERCHANGES_MAX */
    json_t *documents;     /* the document numbers of the current interchange, or NULL */
    size_t document_count; /* in the whole file, including those beyond DOCUMENTS_MAX */
    bool is_finished;
};

/* Scans about max_octets more of the file. Returns X4_EAGAIN if the scan is not finished. */
int file_scan_continue(struct file_scan *scan, const struct ipm_source *file, uint64_t max_octets);
/* Scans a whole file, unless it exceeds "size-limit". Returns false if it cannot be read. */
bool file_scan_path(struct drop *d, struct path path, const struct stat *about,
                    struct file_scan *scan);
/* Adds the interchanges to a record or description. */
void file_scan_describe(const struct file_scan *scan, json_t *record);
void file_scan_clear(struct file_scan *scan);

/* Logs the state of the record once for each of its interchanges. */
void interchanges_log(struct drop *d, const json_t *record);
