/* SPDX-License-Identifier: Apache-2.0 */
/* Asks x400d whether it would pass on a message that an operator wants to send into the AMHS. The
 * question must come first: once x400d has accepted a copy, it can only deliver or bounce it. The
 * functions may block, so do not call them within a transaction. */
#pragma once

#include "prog/x400aftn/position/entries.h"

struct amhs_check {
    const struct gateway *g;
    struct settings *settings;
    json_t *routes; /* x400d's answers, because most messages of a list have the same route */
    bool is_unanswered;
};

void amhs_check_begin(struct amhs_check *c, const struct gateway *g);
void amhs_check_end(struct amhs_check *c);

/* Fails if the message would reach nobody, because the address tables lack an address. */
int amhs_check_mapping(const struct amhs_check *c, const struct aftn_message *m, struct why *why);
/* Returns the number of addressees whose copy would bounce, and describes the first in `why`. The
 * other copies may wait in x400d like any other message. */
size_t amhs_check_count_bounces(struct amhs_check *c, const struct aftn_message *m,
                                struct why *why);
/* For a message that was meant for this circuit: fails unless each addressee has another route that
 * works now. */
int amhs_check_diversion(struct amhs_check *c, const struct aftn_message *m, struct why *why);
