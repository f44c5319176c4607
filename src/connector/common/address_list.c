/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the addresses that a node publishes (address_list.h). */
#include "connector/common/address_list.h"

#include "base/error.h"

#include <stdio.h>
#include <string.h>

enum { ENTRY_SIZE = ADDRESS_PREFIX_SIZE + IO_ADDR_TEXT };

static void print_entry(const char *prefix, const struct io_addr *address, char entry[ENTRY_SIZE])
{
    char text[IO_ADDR_TEXT];

    io_addr_print(address, false, text);
    snprintf(entry, ENTRY_SIZE, "%s%s", prefix, text);
}

bool address_list_has(struct slice list, const char *prefix, const struct io_addr *address)
{
    char entry[ENTRY_SIZE];

    print_entry(prefix, address, entry);
    while (list.len) {
        if (slice_eq(slice_take_until(&list, ' '), slice_str(entry)))
            return true;
    }
    return false;
}

void address_list_add(struct buf *list, const char *prefix, const struct io_addr *address)
{
    char entry[ENTRY_SIZE];

    if (address_list_has(buf_view(list), prefix, address))
        return;
    print_entry(prefix, address, entry);
    buf_printf(list, "%s ", entry);
}

bool address_list_next(struct slice *list, const char *prefix, struct io_addr *out)
{
    const size_t prefix_length = strlen(prefix);

    while (list->len) {
        const struct slice word = slice_take_until(list, ' ');
        char entry[ENTRY_SIZE];

        snprintf(entry, sizeof(entry), "%.*s", SLICE_ARG(word));
        if (strncmp(entry, prefix, prefix_length) == 0 &&
            io_addr_parse(entry + prefix_length, 0, out) == X4_OK)
            return true;
    }
    return false;
}
