/* SPDX-License-Identifier: Apache-2.0 */
/* The table of what each diagnostic of X.411 means to an operator, and how it is mended. */
#include "ua/failure_cause.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

static const char other_format[] = "Send it in another format, or over a connector of 1988.";
static const char tell_sender[] =
    "Tell the operator of the sender's system; the event names the field.";

static const struct cause {
    const char *name, *text, *advice;
    const char *place; /* where to mend it; NULL: not at this MTA */
} causes[] = {
    {"unrecognised-OR-name", "The address is unknown",
     "Check its spelling. If it is right, a mailbox or an address space is missing.", "route"},
    {"ambiguous-OR-name", "The address fits more than one mailbox",
     "Add the given name or the organisational unit.", "route"},
    {"mts-congestion", "An MTA was overloaded", "Send it again later."},
    {"loop-detected", "The message went round in a circle",
     "Two MTAs route this address to each other: correct an address space.", "route"},
    {"redirection-loop-detected", "The deputies form a circle",
     "Change the deputy of one of the mailboxes.", "route"},
    {"recipient-reassignment-prohibited",
     "The recipient has a deputy, and the sender prohibited redirection",
     "Allow redirection, or send it when the recipient is back.", "route"},
    {"restricted-delivery", "The sender may not send there",
     "See the Delivery Restrictions of the mailbox or connector.", "route"},
    {"recipient-unavailable", "The mailbox takes no mail", "See whether it is disabled or full.",
     "route"},
    {"maximum-time-expired", "The message waited too long",
     "See why its connector passed no mail, then send it again.", "connectors"},
    {"content-too-long", "The message is too large",
     "Send less, or raise the size limit of the server, connector or mailbox. If a gateway has "
     "refused it, the limit is that of the gateway or of its other side.",
     "message-size-limit"},
    {"too-many-recipients", "The message has too many recipients", "Send it in several parts."},
    {"encoded-information-types-unsupported", "The recipient cannot take these body parts",
     other_format},
    {"content-type-not-supported", "The recipient cannot take this type of content",
     "Send it in another format, or over a connector of 1988. The AFTN takes only ATS messages: "
     "give it an ATS priority (--ats)."},
    {"implicit-conversion-prohibited",
     "The message would have to be converted, which its sender forbids", other_format},
    {"conversion-with-loss-prohibited",
     "Converting the message would lose something, which its sender forbids", other_format},
    {"conversion-impractical", "The message cannot be converted", other_format},
    {"unable-to-downgrade", "The message does not fit X.400 of 1984", other_format, "connectors"},
    {"unsupported-critical-function", "The message demands a service that an MTA lacks",
     "Send it without that extension."},
    {"dl-expansion-prohibited", "The address is a list, and the sender has prohibited lists",
     "Send it without that prohibition, or to the members."},
    {"no-dl-submit-permission", "The sender may not use this list",
     "Its delivery restrictions say who may.", "route"},
    {"dl-expansion-failure", "The list could not be expanded",
     "Tell its owner; lists may be nested too deeply.", "route"},
    {"invalid-arguments", "The envelope has a wrong value", tell_sender},
    {"protocol-violation", "The envelope breaks the rules of X.411", tell_sender},
};

/* A gateway to the AFTN says more than its diagnostic, in words that ICAO Doc 9880 prescribes. So
 * does a refusal for a security label. */
static const struct cause told_causes[] = {
    {"drop-labels-up-to", "The way there cannot carry the message's security label",
     "Use a connector of 1988, or see drop-labels-up-to of the connector or gateway."},
    {"AFTN due to unrecognized originator", "The sender has no AFTN address",
     "Send it from a mailbox that has eight letters."},
    {"AFTN due to ATS-Message-Header", "It is not a valid ATS message",
     "Send it with an ATS priority (--ats)."},
};

static json_t *cause_json(const struct cause *c)
{
    return json_pack("{s:s, s:s, s:s*}", "text", c->text, "advice", c->advice, "place", c->place);
}

json_t *ua_failure_cause(const char *reason, const char *diagnostic, const char *supplementary)
{
    const char *name = diagnostic ? diagnostic : reason ? reason : "no reason was given";
    char words[80];

    for (size_t i = 0; supplementary && i < sizeof(told_causes) / sizeof(told_causes[0]); i++) {
        if (strstr(supplementary, told_causes[i].name))
            return cause_json(&told_causes[i]);
    }
    for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++) {
        if (strcmp(causes[i].name, name) == 0)
            return cause_json(&causes[i]);
    }
    /* The other names of X.411 read well enough without their hyphens. */
    snprintf(words, sizeof(words), "%s", name);
    for (char *hyphen = words; (hyphen = strchr(hyphen, '-')) != NULL;)
        *hyphen = ' ';
    words[0] = (char)toupper((unsigned char)words[0]);
    return cause_json(
        &(struct cause){name, words, "The events of the MTA that gave up say more.", NULL});
}
