/* SPDX-License-Identifier: Apache-2.0 */
/* Attachments: file transfer body parts and bilaterally defined ones, each as the other. */
#include "ipm/conversion.h"

/* Is the file just its octets, one data element after the other? */
static bool is_plain(const struct ipm_file_parameters *p)
{
    return !p->compression &&
           (p->contents_type.which == 0 ||
            (p->contents_type.which == 1 &&
             slice_eq(p->contents_type.document_type.name, ipm_oid_unstructured_binary)));
}

/* Do the parameters tell a reader more than the octets do? */
static bool is_described(const struct ipm_file_parameters *p)
{
    const struct ipm_file_attributes *a = p->file_attributes;

    return p->environment ||
           (a && (a->pathname.which || a->creation.which || a->last_modification.which));
}

static int put_data_element(struct ipm_conversion *c, const struct ipm_file_parameters *p,
                            const struct ipm_element *element)
{
    const struct ipm_file_attributes *a = p->file_attributes;
    struct ipm_external data;
    int error = ipm_locate_external(c, element, &data);

    if (error)
        return error;
    if (!data.aligned.end && data.value.tag != BER_T_OCTET_STRING)
        return ipm_cannot(c->result, IPM_NO_PLAIN_FILE);
    /* The size tells a file that looks like an OCTET STRING from one that is wrapped in it. */
    if (data.aligned.end && a && a->object_size.which == 2 &&
        (uint64_t)a->object_size.octets == data.aligned.value_end - data.aligned.value)
        return ipm_gather(c, &data.aligned, c->out);
    return ipm_gather_external(c, &data, BER_T_OCTET_STRING, c->out);
}

int ipm_file_to_bilateral(struct ipm_conversion *c, const struct ipm_located *x)
{
    struct ipm_element element = {.end = 0};
    struct ipm_nest nest = {.count = 0};
    struct ipm_file_parameters p;
    int error;

    if (!ipm_may_make(&c->target, IPM_AS_BILATERAL))
        return ipm_cannot(c->result, IPM_NO_ATTACHMENT_TAKEN);
    error = ipm_located_parameters(c, x, &ipm_type_file_parameters, &p);
    if (error)
        return error;
    if (!is_plain(&p) || x->data.aligned.constructed || x->parameters.aligned.constructed)
        return ipm_cannot(c->result, IPM_NO_PLAIN_FILE);
    c->result->lost |= is_described(&p);
    ipm_types_add_basic(&c->result->types, BER_CONTEXT(14));
    ipm_nest_open(c, &nest, BER_CONTEXT(14), false);
    while (!error && (error = ipm_element_next(&c->elements, &x->data.value, &element)) == X4_OK)
        error = put_data_element(c, &p, &element);
    return error == X4_ENOTFOUND ? ipm_nest_close(c, &nest) : error;
}

int ipm_bilateral_to_file(struct ipm_conversion *c, const struct ipm_located *x)
{
    struct ipm_file_attributes attributes = {.object_size = {.which = 2}};
    struct ipm_file_parameters p = {.contents_type = {.which = 1}, .file_attributes = &attributes};
    struct ipm_pieces file;
    struct ipm_nest nest = {.count = 0};
    int error;

    if (!ipm_may_make(&c->target, IPM_AS_FILE))
        return ipm_cannot(c->result, IPM_NO_ATTACHMENT_TAKEN);
    ipm_pieces_init(&file, &c->out->source, c->arena);
    error = ipm_gather_external(c, &x->data, BER_T_OCTET_STRING, &file);
    p.contents_type.document_type.name = ipm_oid_unstructured_binary;
    attributes.object_size.octets = (int64_t)file.len;
    if (!error)
        error = ipm_nest_extended(c, &nest, IPM_EXT_FILE_TRANSFER, &p);
    if (error)
        return error;
    ipm_nest_open(c, &nest, BER_T_SEQUENCE, true);
    ipm_nest_external(c, &nest, BER_T_EXTERNAL, ipm_oid_binary_syntax);
    ipm_nest_open(c, &nest, BER_CONTEXT(1), false);
    ipm_pieces_append(c->out, &file);
    c->result->types.file = true;
    return ipm_nest_close(c, &nest);
}
