/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_ipm */
/* words: src/ipm/open/edi_scan.c src/ipm/open/vda.c */
/* The input is a file. Its verdict and interchanges must not depend on how it is divided, each
 * field must be a string, and no beginning of an interchange may pass for another kind of file. */
#include "base/hash.h"
#include "ipm/open/edi_scan.h"
#include "ipm/open/vda.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void add_to_sum(void *ctx, const struct edi_interchange *found)
{
    uint64_t *sum = ctx;

    if (found->header.standard == EDI_NONE || found->types[EDI_TYPES_SIZE - 1])
        abort();
    *sum = hash_octets(hash_unit(*sum, found->digest), slice_str(found->types));
    for (size_t i = 0; i < EDI_FIELD_COUNT; i++) {
        if (found->header.field[i][EDI_VALUE_SIZE - 1])
            abort();
        *sum = hash_octets(*sum, slice_str(found->header.field[i]));
    }
}

static void add_document(void *ctx, const char *number)
{
    uint64_t *sum = ctx;

    *sum = hash_octets(*sum, slice_str(number));
}

static void read_as_vda(struct slice octets)
{
    const struct ipm_source file = ipm_source_of(&octets);
    enum edi_verdict verdict;
    uint64_t sum = HASH_START;

    if (vda_check(&file, &verdict) || vda_list(&file, add_to_sum, &sum))
        abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    uint64_t whole_sum = HASH_START, divided_sum = HASH_START;
    struct edi_scan whole = {add_to_sum, &whole_sum, add_document};
    struct edi_scan divided = {add_to_sum, &divided_sum, add_document};

    read_as_vda(slice_make(data, size));
    edi_scan_feed(&whole, slice_make(data, size));
    for (size_t i = 0; i < size; i++) {
        edi_scan_feed(&divided, slice_make(data + i, 1));
        if (edi_scan_verdict(&divided) == EDI_OTHER && edi_scan_verdict(&whole) != EDI_OTHER)
            abort();
    }
    edi_scan_finish(&whole);
    edi_scan_finish(&divided);
    if (edi_scan_verdict(&whole) != edi_scan_verdict(&divided) || whole_sum != divided_sum)
        abort();
    for (size_t i = 0; i < EDI_FIELD_COUNT; i++) {
        if (whole.first.field[i][EDI_VALUE_SIZE - 1] ||
            strcmp(whole.first.field[i], divided.first.field[i]) != 0)
            abort();
    }
    return 0;
}
