/* SPDX-License-Identifier: Apache-2.0 */
/* Finds operations and errors in the tables of a protocol. */
#include "osi/rose/protocol.h"

const struct rose_operation *rose_find_operation(const struct rose_syntax *syntax, int64_t code)
{
    for (const struct rose_operation *const *row = syntax->operations; *row; row++) {
        if ((*row)->code == code)
            return *row;
    }
    return NULL;
}

const struct rose_error *rose_find_error(const struct rose_syntax *syntax, int64_t code)
{
    for (const struct rose_error *const *row = syntax->errors; *row; row++) {
        if ((*row)->code == code)
            return *row;
    }
    return NULL;
}
