/* SPDX-License-Identifier: Apache-2.0 */
/* The preview of a mail rule says what its condition means, and whose mail it affects. Private to
 * impact/.
 *
 *   rule_terms.c     describes the terms, and finds a kind of message that matches them
 *   rule_samples.c   chooses the sample senders and recipients
 *   mail_rules.c     passes sample messages between them through the MTA's code
 *   rule_summary.c   describes the results
 *   rule_warnings.c  decides which results are probably unintended
 *   partner_mail.c   checks that mail from partners can reach a new target
 *
 * As in the routing diff, a poor sample can omit an effect, but cannot show a wrong one. */
#pragma once

#include "conf/directory/rules/condition.h"
#include "management/impact/routes/route_diff.h"
#include "mta/forecast/forecast.h"

enum {
    AFTN_LETTERS = 8,
    LARGE_SITE = 10000, /* objects */
    ORDINARY_SIZE = 2048,
    SAMPLED_CONNECTORS = 12,
    SENDER_FIELDS = 1u << CONF_RULE_FROM | 1u << CONF_RULE_FROM_MEMBER_OF |
                    1u << CONF_RULE_MAILBOX | 1u << CONF_RULE_CONNECTOR,
    RECIPIENT_FIELDS = 1u << CONF_RULE_TO | 1u << CONF_RULE_RECIPIENT,
};

enum party_kind {
    PARTY_MAILBOX,
    PARTY_LIST,
    PARTY_ADDRESS,   /* any other address that the condition names */
    PARTY_CONNECTOR, /* represents the addresses behind a connector */
    PARTY_UNKNOWN,   /* represents the unknown names in our domain */
    PARTY_STRANGER,  /* represents the domains that the configuration does not mention */
    PARTY_KINDS
};

/* A sample sender or recipient. */
struct rule_party {
    struct rule_party *next;
    enum party_kind kind;
    const char *name;
    struct or_address address;
    const struct conf_object *object; /* the mailbox or list, or NULL */
    const char *source;               /* DN of a sender's inbound connector, or NULL */
    bool is_named;                    /* derived from a value of the condition */
    bool is_selected;                 /* The terms for its side of a message match. */
    bool is_affected;                 /* The rule has applied to a sample message. */
};

struct rule_side {
    unsigned fields; /* SENDER_FIELDS or RECIPIENT_FIELDS */
    struct rule_party *first, *last;
    bool lacks_example; /* No address was found for some value. */
};

struct rule_trial {
    struct impact *impact;
    const struct directory *directory;
    const struct conf_rule *rule;
    bool is_new; /* The change may make the rule act differently, other than by its position. */
    struct arena arena;
    struct arena scratch; /* reset for each sample message */

    /* The sample messages differ only in their sender and recipient. */
    struct mts_envelope envelope;
    uint64_t size;
    const char *words[CONF_RULE_FIELDS]; /* their priority, content type and label */
    bool is_ordinary;                    /* A short, normal text message matches. */
    unsigned unsatisfied;                /* the fields for which no value matches, as bits */

    struct rule_side senders, recipients;
    size_t totals[PARTY_KINDS]; /* the numbers of mailboxes, lists and connectors */
    bool is_sampled[PARTY_KINDS];
    size_t members_left; /* of lists, to be followed */
    bool has_long_list;

    json_t *examples;
    size_t local_examples; /* those for a mailbox or list */
    bool has_poor_example, has_warned_of_target, has_warned_of_loop;
    bool has_example[PARTY_KINDS][PARTY_KINDS]; /* by sender and recipient */
    const struct conf_rule *earlier;            /* takes some of the matching mail first */
};

#define RULE_TERMS(term, rule)                                                                     \
    for (const struct filter_term *term = (rule)->condition->terms; term; term = term->next)
#define TERM_VALUES(value, term)                                                                   \
    for (const struct filter_value *value = (term)->values; value; value = value->next)

static inline bool rule_value_has_wildcard(const struct filter_value *value)
{
    return slice_find(value->text, SLICE_LIT("*"));
}

/* A large site gets fewer samples, so that its changes stay fast. */
static inline bool rule_site_is_large(const struct rule_trial *t)
{
    return directory_size(t->directory) > LARGE_SITE;
}

/* Checks an allocated text. If it is NULL, the whole change fails, and "" is returned. */
static inline const char *rule_text(struct rule_trial *t, const char *text)
{
    t->impact->is_out_of_memory |= !text;
    return text ? text : "";
}

/* rule_terms.c */
/* Returns a sentence for each term, or NULL if out of memory. */
json_t *rule_describe_terms(struct rule_trial *t);
void rule_choose_message(struct rule_trial *t);
/* Returns the text with each * replaced. */
const char *rule_fill_wildcards(struct rule_trial *t, struct slice pattern, const char *filler);

/* rule_samples.c */
void rule_choose_parties(struct rule_trial *t);
/* Makes up a sender behind the connector, from among its originators if it has any. */
void rule_sample_connector(struct impact *h, const struct conf_object *connector,
                           struct arena *arena, struct rule_party *out);
/* Returns true if a value of the term matches, without regard to the term's negation. If value is
 * not NULL, only that value is tested. */
bool rule_value_selects(struct rule_trial *t, const struct filter_term *term,
                        const struct filter_value *value, const struct rule_party *party);
/* The result is valid until the next call. */
struct mta_route_question rule_question(struct rule_trial *t, const struct rule_party *sender,
                                        const struct rule_party *recipient);

/* rule_summary.c */
bool rule_wants_example(const struct rule_trial *t, const struct rule_party *sender,
                        const struct rule_party *recipient);
void rule_add_example(struct rule_trial *t, const struct rule_party *sender,
                      const struct rule_party *recipient, const struct mta_forecast *forecast);
/* Returns the API type RulePreview, or NULL if out of memory. */
json_t *rule_summarize(struct rule_trial *t);

/* rule_warnings.c */
/* Checks a sample message to which the rule has applied, before its parties are marked as affected.
 */
void rule_warn_of_sample(struct rule_trial *t, const struct rule_party *sender,
                         const struct rule_party *recipient, const struct mta_forecast *forecast);
void rule_warn_of_results(struct rule_trial *t);
/* Warns if a changed recipient or alias gives an unchanged condition another meaning. */
void rule_warn_of_new_meaning(struct rule_trial *t, const struct conf_rule *before);

/* mail_rules.c */
/* Called once, after all changed objects have been checked. */
void impact_preview_rules(struct impact *h);

/* partner_mail.c */
/* Checks a new recipient in an attribute. `local` is the object that it names, or NULL. */
void impact_check_partner_mail(struct impact *h, const struct impact_value *value,
                               const struct conf_object *local);
/* Returns the fix for mail that fails when it is passed on, in h->arena. Returns NULL if the
 * failure has nothing to do with the sender. */
const char *partner_find_fix(struct impact *h, const struct mta_forecast_end *end);
/* Warns that a target of the holder is out of reach for mail from this connector, and returns true.
 * Returns false if the end is no such failure. */
bool partner_warn(struct impact *h, const struct conf_object *holder, const char *source,
                  const struct mta_forecast_end *end);
