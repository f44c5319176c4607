/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the reports on a deputy's courtesy copy (decide/redirect.h) away from the originator.
 *
 * X.411 has no recipient whose failure goes unreported. Such a report would have the identifier of
 * the message and the number of the intended recipient, so the originating MTA would conclude that
 * this recipient has failed. But reports go to the last list that has expanded a message (R4.7a).
 * So the copy leaves with the redirecting mailbox in that place, and its report ends here.
 *
 * Only the octets that are sent have this. Within our MTA the mailbox must not count as a list,
 * which restrictions would take for a sender. */
#include "mta/send/send.h"

#include "mta/work/work.h"
#include "mts/amend.h"

/* Name and time are those of the redirection, so that a repeated copy is the same as the first. */
int mta_courtesy_copy_form(struct mta_work *w, struct slice *stored)
{
    struct mts_apdu apdu = w->apdu;
    struct mts_envelope *env = &apdu.message.envelope;
    struct ber_list lists = mta_work_expansions(w);
    const struct ber_list steps = mta_work_history(
        w, &mta_work_fields(w, w->recipients.index[0])->extensions, MTS_EXT_REDIRECTION_HISTORY);
    const struct mts_redirection *last;
    struct mts_dl_expansion *own;
    int error;

    if (w->error || steps.count == 0 || lists.count >= MTS_UB_DL_EXPANSIONS)
        return w->error;
    last = BER_ITEM(steps, struct mts_redirection, steps.count - 1);
    own = mts_list_append(&lists, sizeof(*own), w->arena);
    if (!own)
        return X4_ENOMEM;
    *own = (struct mts_dl_expansion){.name = last->intended.name, .time = last->intended.time};
    apdu.raw = apdu.message.raw = env->raw = SLICE_NONE;
    error = mts_extension_set(&env->extensions, MTS_EXT_DL_EXPANSION_HISTORY, &lists, w->arena);
    return error ? error : mts_encode(&ber_type_mts_apdu, &apdu, w->arena, stored);
}
