/* SPDX-License-Identifier: Apache-2.0 */
/* The delivery diff finds existing addresses whose mail a change stops or diverts. It follows
 * sample messages through the old and the new configuration, from the gateway's address mapping to
 * the final recipients, so it needs no knowledge of individual attributes. Private to impact/.
 *
 *   delivery_samples.c  chooses the senders and the addresses
 *   delivery_rules.c    recognizes the rules whose effect is intended
 *   delivery_diff.c     follows the messages, and warns about the differences
 *
 * As in the routing diff, a poor sample can omit a loss, but cannot show a wrong one. */
#pragma once

#include "management/impact/rule_preview.h"

enum { DELIVERY_CONNECTORS = 6, DELIVERY_GATEWAYS = 4 }; /* that represent the senders */

/* An address as senders write it. */
struct delivery_sample {
    const char *address;
    bool is_internet;
    /* The recipient or alias that had the address before the change. If it is NULL, the address
     * counts as existing only if it led to a local recipient. */
    const struct conf_object *holder;
    bool is_made_up;                 /* It represents the remote users of a mapped domain. */
    const struct conf_object *cause; /* the changed object that led to this sample, or NULL */
};

struct delivery_sender {
    struct rule_party party;
    bool is_internet;
};

struct delivery_diff {
    struct impact *impact;
    const struct conf_diff *changes;
    struct delivery_sender senders[1 + DELIVERY_CONNECTORS + DELIVERY_GATEWAYS];
    size_t sender_count;
    struct arena arena;
    struct arena scratch; /* reset for each sample */
    struct list losses;
    size_t followed_recipients;
};

/* Returns true if the condition names the people whose mail the rule takes from this sender. */
bool delivery_rule_is_aimed(const struct delivery_sender *sender, const struct conf_rule *rule);
bool delivery_rule_has_recipient_pattern(const struct conf_rule *rule);

/* Returns true if a sender restriction of the address's owner now rejects some of its mail. That is
 * intended, but may affect those who pass mail on to the owner. */
bool delivery_diff_compare(struct delivery_diff *d, const struct delivery_sample *sample);
/* Reports the losses that the comparisons have found. */
void delivery_diff_warn(struct delivery_diff *d);
