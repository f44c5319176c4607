/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_ipm */
/* words: src/ipm/open/edi_scan.c */
/* The input is a file. Its verdict and header must not depend on how it is divided, each field must
 * be a string, and no beginning of an interchange may pass for another kind of file. */
#include "ipm/open/edi_scan.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct edi_scan whole = {.offset = 0}, divided = whole;

    edi_scan_feed(&whole, slice_make(data, size));
    for (size_t i = 0; i < size; i++) {
        edi_scan_feed(&divided, slice_make(data + i, 1));
        if (edi_scan_verdict(&divided) == EDI_OTHER && edi_scan_verdict(&whole) != EDI_OTHER)
            abort();
    }
    if (edi_scan_verdict(&whole) != edi_scan_verdict(&divided))
        abort();
    for (size_t i = 0; i < EDI_FIELD_COUNT; i++) {
        if (whole.first.field[i][EDI_VALUE_SIZE - 1] ||
            strcmp(whole.first.field[i], divided.first.field[i]) != 0)
            abort();
    }
    return 0;
}
