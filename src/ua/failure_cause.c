/* SPDX-License-Identifier: Apache-2.0 */
/* The table of what each diagnostic of X.411 means to an operator, and how it is mended. */
#include "ua/failure_cause.h"

#include "aviation/amhs/refusal/refusal.h"
#include "mts/recipient_outcome.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

static const char other_format[] =
    "Send the message in another format, or over a connector that uses X.400 (1988).";
static const char tell_sender[] =
    "Contact the operator of the sender's system. The event log identifies the field.";

static const struct cause {
    const char *name, *text, *advice;
    const char *place; /* where to mend it; NULL: not at this MTA */
} causes[] = {
    {"unrecognised-OR-name", "The address is unknown",
     "Check its spelling. If it is right, a mailbox or an address space is missing.", "route"},
    {"ambiguous-OR-name", "The address matches more than one mailbox",
     "Add the given name or the organisational unit.", "route"},
    {"mts-congestion", "An MTA was overloaded", "Send it again later."},
    {"loop-detected", "A routing loop was detected",
     "Two MTAs route this address to each other. Correct the address spaces on one of them.",
     "route"},
    {"redirection-loop-detected", "A forwarding loop was detected",
     "Change the forwarding recipient of one of the mailboxes.", "route"},
    {"recipient-reassignment-prohibited",
     "The recipient's mail is forwarded, but the sender prohibited redirection",
     "Allow redirection, or send it when the recipient is back.", "route"},
    {"restricted-delivery", "The sender is not permitted to send to this recipient",
     "Check the mail rules, and the mailbox or connector's Delivery Restrictions.", "route"},
    {"recipient-unavailable", "The mailbox is not accepting mail",
     "Check whether the mailbox is disabled or full.", "route"},
    {"maximum-time-expired", "The message expired before it could be delivered",
     "Check why the connector was not transferring mail, then resend the message.", "connectors"},
    {"content-too-long", "The message is too large",
     "Send a smaller message, or raise the size limit of the server, connector or mailbox. If a "
     "gateway rejected the message, check the limits of the gateway and the system behind it.",
     "message-size-limit"},
    {"too-many-recipients", "The message has too many recipients",
     "Split the recipients across several messages."},
    {"encoded-information-types-unsupported", "The recipient does not accept these body part types",
     other_format},
    {"content-type-not-supported", "The recipient does not accept this content type",
     "Send the message in another format, or over a connector that uses X.400 (1988). The AFTN "
     "accepts only ATS messages: specify an ATS priority (--ats)."},
    {"implicit-conversion-prohibited",
     "The message requires conversion, but the sender prohibited it", other_format},
    {"conversion-with-loss-prohibited",
     "Conversion would lose information, and the sender prohibited conversion with loss",
     other_format},
    {"conversion-impractical", "The message cannot be converted", other_format},
    {"unable-to-downgrade", "The message cannot be downgraded to X.400 (1984)", other_format,
     "connectors"},
    {"unsupported-critical-function", "The message requires a service that an MTA does not support",
     "Send the message without the unsupported extension."},
    {"dl-expansion-prohibited",
     "The address is a distribution list, but the sender prohibited list expansion",
     "Allow list expansion, or send the message directly to the members."},
    {"no-dl-submit-permission", "The sender may not use this list",
     "Check the delivery restrictions of the list.", "route"},
    {"dl-expansion-failure", "The list could not be expanded",
     "Contact the list owner. Lists may be nested too deeply.", "route"},
    {"invalid-arguments", "The envelope contains an invalid value", tell_sender},
    {"protocol-violation", "The envelope does not conform to X.411", tell_sender},
};

/* A report's supplementary text is more specific than its diagnostic. ICAO prescribes the texts of
 * gateways, and our rejection of a security label names the attribute that caused it. */
static const struct cause *supplementary_cause(const char *text)
{
    static const struct cause label = {
        "drop-labels-up-to", "The route to the recipient cannot carry the message's security label",
        "Use an X.400 (1988) connector, or check drop-labels-up-to on the connector or gateway."};
    static const struct cause originator = {
        NULL, "The sender has no AFTN address",
        "Send the message from a mailbox that has an AFTN address."};
    static const struct cause header = {NULL, "The message is not a valid ATS message",
                                        "Send it with an ATS priority (--ats)."};
    static const struct cause doubt = {
        MTS_DOUBT_TEXT, "The next MTA has not confirmed the transfer, but may have the message",
        "Ask the recipient before you resend the message.", "connectors"};
    static const struct cause empty_list = {
        "the list has no members", "The list has no members who can receive the message",
        "Ask the list owner to add members to the list, or to the lists in it.", "route"};

    if (strstr(text, empty_list.name))
        return &empty_list;
    if (strstr(text, doubt.name))
        return &doubt;
    if (amhs_reports_refusal(text, REFUSE_ORIGINATOR))
        return &originator;
    if (amhs_reports_refusal(text, REFUSE_HEADER))
        return &header;
    return strstr(text, label.name) ? &label : NULL;
}

static json_t *cause_json(const struct cause *c)
{
    return json_pack("{s:s, s:s, s:s*}", "text", c->text, "advice", c->advice, "place", c->place);
}

json_t *ua_failure_cause(const char *reason, const char *diagnostic, const char *supplementary)
{
    const char *name = diagnostic ? diagnostic : reason;
    const struct cause *specific = supplementary ? supplementary_cause(supplementary) : NULL;
    char words[80];

    if (!name)
        name = "no reason was given";
    if (specific)
        return cause_json(specific);
    for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++) {
        if (strcmp(causes[i].name, name) == 0)
            return cause_json(&causes[i]);
    }
    /* For all other causes, show the X.411 name with spaces instead of hyphens. */
    snprintf(words, sizeof(words), "%s", name);
    for (char *hyphen = strchr(words, '-'); hyphen; hyphen = strchr(hyphen, '-'))
        *hyphen = ' ';
    words[0] = (char)toupper((unsigned char)words[0]);
    return cause_json(&(struct cause){
        name, words, "For details, see the event log of the MTA that reported the failure.", NULL});
}
