/* SPDX-License-Identifier: Apache-2.0 */
/* The delivery diff finds existing addresses whose mail a change stops or diverts. It follows
 * sample messages through the old and the new configuration, from the gateway's address mapping to
 * the final recipients, so it needs no knowledge of individual attributes. Private to impact/.
 *
 *   delivery_samples.c  chooses the senders and the addresses
 *   delivery_rules.c    recognizes the rules whose effect is intended
 *   delivery_diff.c     follows the messages, and finds the differences
 *   delivery_losses.c   finds their causes, and reports them
 *
 * As in the routing diff, a poor sample can omit a loss, but cannot show a wrong one. */
#pragma once

#include "management/impact/rules/rule_preview.h"

/* The objects that represent the senders. A rule or restriction may exempt one of the mailboxes. */
enum { DELIVERY_MAILBOXES = 2, DELIVERY_CONNECTORS = 8, DELIVERY_GATEWAYS = 4 };

/* An address as senders write it. */
struct delivery_sample {
    const char *address;
    bool is_internet;
    /* The recipient or alias that had the address before the change. If it is NULL, the address
     * counts as existing only if it led to a local recipient. */
    const struct conf_object *holder;
    bool is_made_up;                 /* It represents the remote users of a mapped domain. */
    const struct conf_object *cause; /* the changed object that led to this sample, or NULL */
    int64_t absence_ms;              /* the start of a future absence to try; 0: now */
    bool is_new; /* It may have no earlier mail to compare with, but its forwarding must work. */
};

struct delivery_sender {
    struct rule_party party;
    bool is_internet;
};

struct delivery_diff {
    struct impact *impact;
    const struct conf_diff *changes;
    struct delivery_sender senders[DELIVERY_MAILBOXES + DELIVERY_CONNECTORS + DELIVERY_GATEWAYS];
    size_t sender_count;
    struct arena arena;
    struct arena scratch; /* reset for each sample */
    struct list losses;
    size_t followed_recipients, finding_count;
    bool is_brief; /* Each address gets only one message, which has no sender. */
};

/* What one configuration does with a sample address. */
struct fate {
    const struct mta_settings *settings;
    struct mta_offline_router *router;
    bool is_unmapped;                  /* The address stands for no O/R address. */
    const struct conf_object *gateway; /* has mapped an Internet address */
    const struct conf_object *mapping; /* the alias or mapping that it has used, or NULL */
    struct mta_party party;
    struct mta_forecast forecast; /* for the current sender */
};

struct comparison {
    struct delivery_diff *diff;
    const struct delivery_sample *sample;
    struct fate before, after;
    const struct delivery_sender *sender; /* of the current message */
    size_t members;                       /* the number to follow in each message */
    bool is_newly_restricted;
};

/* What goes wrong for one message. */
struct finding {
    const char *effect; /* continues "mail for ann"; NULL if nothing goes wrong */
    enum impact_kind kind;
    const struct conf_rule *rule;       /* has caused it, or NULL */
    const struct mta_forecast_end *end; /* the failure, or NULL */
    bool may_be_catch_all;              /* The rule redirects a local recipient by a pattern. */
};

/* Checks an allocated text. If it is NULL, the whole change fails, and "" is returned. */
static inline const char *delivery_text(struct delivery_diff *d, const char *text)
{
    d->impact->is_out_of_memory |= !text;
    return text ? text : "";
}

#define TEXT(d, ...) delivery_text(d, arena_printf(&(d)->scratch, __VA_ARGS__))

/* Runs the diff. This comes first, so that the other checks need not repeat its findings. */
void impact_check_deliveries(struct impact *h, const struct conf_diff *changes);

/* Returns true if the condition names the people whose mail the rule takes from this sender. */
bool delivery_rule_is_aimed(const struct delivery_sender *sender, const struct conf_rule *rule);
bool delivery_rule_has_recipient_pattern(const struct conf_rule *rule);

/* Returns true if the owner of the address loses mail on purpose, because of a sender restriction
 * or because the owner has left. That may affect those who pass mail on to the owner. */
bool delivery_diff_compare(struct delivery_diff *d, const struct delivery_sample *sample);
bool delivery_has_same_owner(const struct comparison *c);

/* `sender` is NULL if the finding applies to all senders. */
void delivery_add_loss(struct comparison *c, const struct finding *f,
                       const struct delivery_sender *sender);
/* Reports the losses that the comparisons have found. */
void delivery_diff_warn(struct delivery_diff *d);
