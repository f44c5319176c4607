/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the traces of each object that an MTA checks for a loop (withheld_trace.h). The evidence is
 * in the envelope that has arrived, so it depends neither on settings nor on the sender's word. */
#include "withheld_trace.h"

#include "mta/decide/trace_loop.h"
#include "world.h"

/* The reference promises that a loop ends once the external trace has more elements. */
enum { EXTERNAL_TRACE_MAX = 100 };

static struct sim_world *world;

enum mts_loop __real_mta_check_trace(struct mta_work *w, const struct ber_list *trace,
                                     const struct ber_list *extensions);
enum mts_loop __wrap_mta_check_trace(struct mta_work *w, const struct ber_list *trace,
                                     const struct ber_list *extensions);

void sim_watch_withheld_traces(struct sim_world *w)
{
    world = w;
}

static bool is_withheld(const struct ber_list *trace, const struct ber_list *extensions)
{
    const struct mts_trace_element *last;

    if (trace->count < 2 || mts_extension_find(extensions, MTS_EXT_INTERNAL_TRACE_INFORMATION))
        return false;
    last = BER_ITEM(*trace, struct mts_trace_element, trace->count - 1);
    return last->info.routing_action != MTS_REROUTED && mts_gdi_equal(&last->gdi, &last[-1].gdi);
}

enum mts_loop __wrap_mta_check_trace(struct mta_work *w, const struct ber_list *trace,
                                     const struct ber_list *extensions)
{
    if (*w->source && trace->count <= EXTERNAL_TRACE_MAX + 1 && is_withheld(trace, extensions)) {
        struct sim_passed *passed = sim_ledger_passages(&world->ledger, slice_str(w->mts_id));

        /* A decision may be repeated, but is one arrival. */
        if (passed->last_untraced != w->object_id)
            passed->untraced++;
        passed->last_untraced = w->object_id;
    }
    return __real_mta_check_trace(w, trace, extensions);
}
