/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the boundaries of TPKTs in what arrives, or of TLS records. */
#include "network_internal.h"

enum { TPKT_VERSION = 3, TLS_HEADER = 5 };

static size_t length_of(const uint8_t *head)
{
    return head[0] == TPKT_VERSION ? (size_t)head[2] << 8 | head[3]
                                   : TLS_HEADER + ((size_t)head[3] << 8 | head[4]);
}

void sim_tap(struct sim_net *net, sim_tap_fn *tap, void *ctx)
{
    net->tap = tap;
    net->tap_ctx = ctx;
}

static void tell(struct sim_net *net, struct io_conn *c, size_t len)
{
    net->tap(net->tap_ctx, &net_other(c)->host->io, &c->host->io,
             slice_make(c->head, len < TAP_HEAD ? len : TAP_HEAD));
}

bool net_announce(struct sim_net *net, struct io_conn *c)
{
    if (!net->tap || c->taken || c->announced)
        return false;
    c->announced = true;
    tell(net, c, 0);
    return true;
}

size_t net_follow(struct sim_net *net, struct io_conn *c, size_t n)
{
    for (size_t at = 0; at < n;) {
        size_t len;

        if (c->taken < TAP_HEAD)
            c->head[c->taken] = c->inbox[at];
        at++;
        if (++c->taken < TLS_HEADER)
            continue;
        len = length_of(c->head);
        if (c->taken >= TAP_HEAD && c->taken < len) {
            const size_t skipped = len - c->taken < n - at ? len - c->taken : n - at;

            c->taken += skipped;
            at += skipped;
        }
        if (c->taken < len)
            continue;
        len = c->taken;
        c->taken = 0;
        c->announced = false;
        if (net->tap) {
            tell(net, c, len);
            return at;
        }
    }
    return n;
}
