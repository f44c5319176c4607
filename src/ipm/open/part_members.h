/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the members of a body part where it lies. Private to ipm/. */
#pragma once

#include "ipm/open/part.h"
#include "ipm/source/elements.h"

enum { IPM_PARAMETERS_MAX = 256 * 1024 };

/* An EXTERNAL: what it is, and the TLV in it. */
struct ipm_external {
    struct slice oid;
    struct ipm_element value;   /* end 0: it holds none */
    struct ipm_element aligned; /* the octets, if it is octet-aligned; else end 0 */
    bool bare;                  /* value is that too, because they are no TLV */
};

/* A body part where it lies. Of a basic text, only the type is known. */
struct ipm_located {
    struct ipm_element part;
    enum ipm_extended type;
    struct ipm_external parameters, data;
};

/* Of an EXTERNAL whose octets these are. */
int ipm_locate_aligned(struct ipm_elements *e, const struct ipm_element *octets,
                       struct ipm_external *out);
int ipm_locate(struct ipm_elements *e, const struct ipm_element *part, struct ipm_located *out);
int ipm_locate_external(struct ipm_elements *e, const struct ipm_element *element,
                        struct ipm_external *out);
/* The first two members. */
int ipm_locate_pair(struct ipm_elements *e, const struct ipm_element *parent,
                    struct ipm_element *first, struct ipm_element *second);
/* Decodes the parameters; *value is zeroed if there are none. */
int ipm_located_parameters(struct ipm_elements *e, const struct ipm_located *x,
                           const struct ber_type *type, void *value);
/* Appends the octets of a string, which may be in segments. */
int ipm_gather(struct ipm_elements *e, const struct ipm_element *string, struct ipm_pieces *to);
/* The same for the string with this tag that an EXTERNAL holds, or for its bare octets. */
int ipm_gather_external(struct ipm_elements *e, const struct ipm_external *external, uint32_t tag,
                        struct ipm_pieces *to);
/* The octets of any kind of text, if paged with a form feed between the pages of teletex, */
int ipm_text_octets(struct ipm_elements *e, const struct ipm_located *x, bool paged,
                    struct ipm_source *out);
/* and those of a file; X4_EUNSUPP: it has data elements that are neither octets nor lines. */
int ipm_gather_file(struct ipm_elements *e, const struct ipm_located *x,
                    const struct ipm_file_parameters *p, struct ipm_pieces *to);
/* Is the file uncompressed, and of this document type or none? */
bool ipm_file_is(const struct ipm_file_parameters *p, struct slice document_type);
