/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400load/ledger.h"

#include "base/error.h"

#include <string.h>

static struct ledger_run *find_run(struct ledger *l, uint32_t run)
{
    for (unsigned i = 0; i < l->run_count; i++) {
        if (l->runs[i].run == run)
            return &l->runs[i];
    }
    if (l->run_count == LEDGER_RUNS)
        return NULL;
    l->runs[l->run_count] = (struct ledger_run){.run = run};
    buf_init(&l->runs[l->run_count].bits, LEDGER_MAX / 8);
    return &l->runs[l->run_count++];
}

int ledger_mark(struct ledger *l, uint32_t run, uint64_t index)
{
    struct ledger_run *r = index < LEDGER_MAX ? find_run(l, run) : NULL;
    uint8_t bit = (uint8_t)(1u << index % 8);
    size_t lacking;

    if (!r)
        return X4_ELIMIT;
    lacking = index / 8 < r->bits.len ? 0 : (size_t)(index / 8 + 1 - r->bits.len);
    if (!buf_grow(&r->bits, lacking))
        return X4_ENOMEM;
    memset(r->bits.p + r->bits.len - lacking, 0, lacking);
    if (r->bits.p[index / 8] & bit) {
        l->again++;
        return X4_EEXIST;
    }
    r->bits.p[index / 8] |= bit;
    l->last_run = (unsigned)(r - l->runs);
    l->marked++;
    return X4_OK;
}

void ledger_free(struct ledger *l)
{
    for (unsigned i = 0; i < l->run_count; i++)
        buf_free(&l->runs[i].bits);
    *l = (struct ledger){0};
}
