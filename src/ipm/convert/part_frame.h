/* SPDX-License-Identifier: Apache-2.0 */
/* Frames a new body part: opens the TLVs around its data, to be closed together once that has been
 * appended. Errors stay in the pieces. Private to ipm/. */
#pragma once

#include "ipm/convert/convert.h"
#include "ipm/types/names.h"
#include "ipm/types/types.h"

struct ipm_frame {
    struct ipm_pieces *out; /* the rest begins zeroed */
    struct {
        size_t opened;
        uint32_t tag;
        bool constructed;
    } tlv[6];
    unsigned count;
};

struct ipm_text_form {
    enum ipm_form form;
    enum charset set;
};

void ipm_frame_open(struct ipm_frame *frame, uint32_t tag, bool constructed);
/* Appends a whole value. */
void ipm_frame_value(struct ipm_frame *frame, const struct ber_type *type, const void *value);
/* Opens an extended body part up to the TLV of its data. parameters is their TLV, or absent. */
void ipm_frame_any(struct ipm_frame *frame, struct slice oid, struct slice parameters_oid,
                   struct slice parameters);
/* The same for a type of X.420, with the struct of its parameters. */
void ipm_frame_extended(struct ipm_frame *frame, enum ipm_extended type, const void *parameters);
/* These open a text up to its first character, and a file of unstructured octets up to its first
 * octet. */
void ipm_frame_text(struct ipm_frame *frame, struct ipm_text_form form);
void ipm_frame_file(struct ipm_frame *frame, struct ipm_file_parameters parameters);
/* Closes all TLVs of the frame. Returns the first error of the pieces. */
int ipm_frame_close(struct ipm_frame *frame);
