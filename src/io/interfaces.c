/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the IP addresses of this host, each with its subnet and network interface. */
#include "base/error.h"
#include "io/server_socket.h"
#include "io/uv_internal.h"

#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static unsigned count_bits(const void *mask, size_t size)
{
    const uint8_t *octets = mask;
    unsigned bits = 0;

    for (size_t i = 0; i < size; i++)
        bits += (unsigned)__builtin_popcount(octets[i]);
    return bits;
}

/* Returns false if the entry has no usable IP address. */
static bool read_address(const struct ifaddrs *entry, struct io_prefix *out)
{
    struct io_addr mask;

    if (!entry->ifa_addr || !entry->ifa_netmask)
        return false;
    switch (entry->ifa_addr->sa_family) {
    case AF_INET:
        memcpy(&out->addr, entry->ifa_addr, sizeof(mask.u.v4));
        memcpy(&mask, entry->ifa_netmask, sizeof(mask.u.v4));
        out->bits = count_bits(&mask.u.v4.sin_addr, sizeof(mask.u.v4.sin_addr));
        return true;
    case AF_INET6:
        memcpy(&out->addr, entry->ifa_addr, sizeof(mask.u.v6));
        memcpy(&mask, entry->ifa_netmask, sizeof(mask.u.v6));
        out->bits = count_bits(&mask.u.v6.sin6_addr, sizeof(mask.u.v6.sin6_addr));
        /* A new IPv6 address is listed at once, but cannot be used until duplicate address
         * detection has finished. */
        return !IN6_IS_ADDR_LINKLOCAL(&out->addr.u.v6.sin6_addr) &&
               !io_address_is_unavailable(&out->addr);
    default: return false;
    }
}

static enum io_interface_kind kind_of(unsigned flags)
{
    if (flags & IFF_POINTOPOINT)
        return IO_INTERFACE_TUNNEL;
    if (flags & (IFF_LOOPBACK | IFF_NOARP))
        return IO_INTERFACE_INTERNAL;
    return IO_INTERFACE_LAN;
}

int uv_op_list_interfaces(struct io *io, struct io_interfaces *out)
{
    struct io_interfaces list = {.count = 0};
    struct ifaddrs *entries;
    size_t capacity = 1;

    (void)io;
    if (getifaddrs(&entries))
        return uv_error_of(-errno);
    for (const struct ifaddrs *entry = entries; entry; entry = entry->ifa_next)
        capacity++;
    list.items = calloc(capacity, sizeof(*list.items));
    for (const struct ifaddrs *entry = entries; entry && list.items; entry = entry->ifa_next) {
        struct io_interface item = {.kind = kind_of(entry->ifa_flags)};

        /* "eth0:1" is only a label for an address of eth0. */
        snprintf(item.name, sizeof(item.name), "%.*s", (int)strcspn(entry->ifa_name, ":"),
                 entry->ifa_name);
        if (read_address(entry, &item.subnet))
            list.items[list.count++] = item;
    }
    freeifaddrs(entries);
    *out = list;
    return list.items ? X4_OK : X4_ENOMEM;
}
