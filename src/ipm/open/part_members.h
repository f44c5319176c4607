/* SPDX-License-Identifier: Apache-2.0 */
/* Locates the members of a body part as offsets into its content, so that a text or file of any
 * size can be used without being loaded. It also decodes the parameters, and joins the segments or
 * pages of a text or file. Private to ipm/. */
#pragma once

#include "ipm/open/part.h"
#include "ipm/source/elements.h"

enum { IPM_PARAMETERS_MAX = 256 * 1024 };

/* An ASN.1 EXTERNAL: the object identifier of its type, and where its value lies. */
struct ipm_external {
    struct slice oid;
    struct ipm_element value;   /* end 0: it holds none */
    struct ipm_element aligned; /* the octets, if it is octet-aligned; else end 0 */
    bool bare;                  /* the octets are no TLV, so value is the same as aligned */
};

/* The offsets of a body part and of its members in the content. For a basic text, parameters and
 * data are not filled in. */
struct ipm_located {
    struct ipm_element part;
    enum ipm_extended type;
    struct ipm_external parameters, data;
};

/* Fills in an EXTERNAL that is octet-aligned, given the element that has its octets. */
int ipm_locate_aligned(struct ipm_elements *e, const struct ipm_element *octets,
                       struct ipm_external *out);
int ipm_locate(struct ipm_elements *e, const struct ipm_element *part, struct ipm_located *out);
int ipm_locate_external(struct ipm_elements *e, const struct ipm_element *element,
                        struct ipm_external *out);
/* Finds the first two members of parent. X4_EMISSING: it has fewer. */
int ipm_locate_pair(struct ipm_elements *e, const struct ipm_element *parent,
                    struct ipm_element *first, struct ipm_element *second);
/* Decodes the parameters; *value is zeroed if there are none. */
int ipm_located_parameters(struct ipm_elements *e, const struct ipm_located *x,
                           const struct ber_type *type, void *value);
/* Appends the octets of a string, which may be in segments. */
int ipm_gather(struct ipm_elements *e, const struct ipm_element *string, struct ipm_pieces *to);
/* Like ipm_gather(), for the string with this tag that an EXTERNAL holds, or for its bare
 * octets. */
int ipm_gather_external(struct ipm_elements *e, const struct ipm_external *external, uint32_t tag,
                        struct ipm_pieces *to);
/* Makes a source of the octets of any kind of text. With paged, a form feed stands between the
 * pages of teletex. */
int ipm_text_octets(struct ipm_elements *e, const struct ipm_located *x, bool paged,
                    struct ipm_source *out);
/* Appends the octets of a file. X4_EUNSUPP: it has data elements that are neither octets nor
 * lines. */
int ipm_gather_file(struct ipm_elements *e, const struct ipm_located *x,
                    const struct ipm_file_parameters *p, struct ipm_pieces *to);
/* Is the file uncompressed, and of this document type or none? */
bool ipm_file_is(const struct ipm_file_parameters *p, struct slice document_type);
