/* SPDX-License-Identifier: Apache-2.0 */
/* The rule about calls that leave from another address than partners have been told. */
#include "management/attention/rules.h"

bool calls_from_elsewhere(const struct subject *s, struct finding *f)
{
    if (!s->connector.other_source)
        return false;
    f->count = 1;
    f->headline = mail_is(s, "Mail", "leaves from an unexpected address");
    f->text = TEXT(
        "Our calls leave from %s, which the partner's sheet does not state. If this machine has "
        "the public address, put it into local-address of the connector; if a router translates "
        "ours, set behind-nat at the stack",
        s->connector.other_source);
    offer(f, "edit", "local-address");
    return true;
}
