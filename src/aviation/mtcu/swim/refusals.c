/* SPDX-License-Identifier: Apache-2.0 */
/* Explains to the control position why recipients of an AMHS message or probe were rejected
 * (S4.4.9). The originator gets the report from mtcu/report.c. */
#include "aviation/mtcu/swim/conversion.h"

#define ASK_ORIGINATOR "Ask the originator to send "

static const struct {
    const char *cause;  /* a clause */
    const char *advice; /* a sentence */
} explanations[REFUSAL_COUNT] = {
    [REFUSE_CONTENT_TYPE] = {"its content type is not 22",
                             ASK_ORIGINATOR "an ATS message (content type 22)."},
    [REFUSE_CRITICAL] = {"its envelope demands a function that SWIM does not have",
                         ASK_ORIGINATOR "it without critical extensions."},
    [REFUSE_LABEL] =
        {"SWIM cannot carry its security label",
         "If such messages may be sent without their labels, raise drop-labels-up-to."},
    [REFUSE_PHYSICAL] = {"it requests physical delivery",
                         ASK_ORIGINATOR "it without that request."},
    [REFUSE_TOO_LATE] = {"its latest delivery time has passed",
                         "If this happens often, find out where such messages are delayed."},
    [REFUSE_MALFORMED] = {"its content is malformed", ASK_ORIGINATOR "it again."},
    [REFUSE_INFORMATION_TYPES] = {"it has an encoded information type that SWIM cannot carry",
                                  ASK_ORIGINATOR "IA5 text, ISO 8859-1 text or a file."},
    [REFUSE_CONVERSION] = {"its text would change, and the originator prohibits conversion",
                           ASK_ORIGINATOR "either one valid text or one file."},
    [REFUSE_LOSS] = {"part of its text would be lost, which the originator prohibits",
                     ASK_ORIGINATOR "either one valid text or one file."},
    [REFUSE_SEVERAL_PARTS] = {"it has more than two body parts",
                              ASK_ORIGINATOR "each text or file in a message of its own."},
    [REFUSE_PART_TYPE] = {"its body is not of a type that SWIM can carry",
                          ASK_ORIGINATOR "IA5 text, ISO 8859-1 text or a file."},
    [REFUSE_PART_COMBINATION] = {"its two body parts are not a supported text and a file",
                                 ASK_ORIGINATOR "each text or file in a message of its own."},
    [REFUSE_HEADER] = {"it has no valid priority and filing time",
                       ASK_ORIGINATOR "it as an ATS message."},
    [REFUSE_CONTENT_SIZE] = {"it is too large", RAISE_MAX_SIZE},
    [REFUSE_RECIPIENT_COUNT] = {"it has too many recipients",
                                "If such messages are expected, raise max-recipients."},
    [REFUSE_ORIGINATOR] = {"its originator has no AFTN address",
                           "Check that the address tables are up to date."},
    [REFUSE_RECIPIENT] = {"the address tables have no AFTN address for the recipient",
                          "Check the address tables, and the routes that lead to this gateway."},
    [REFUSE_NO_TARGET] = {"the gateway has no target for the recipient",
                          "Add a row to the gateway's targets, or correct the route."},
    [REFUSE_MISROUTED] = {"this gateway has no record of the message that it confirms",
                          "Check that notifications are routed to the gateway that converted the "
                          "message."},
    [REFUSE_BROKER_LIMIT] = {"it exceeds the broker's limit on the size of a message",
                             "Raise the broker's limit (max_message_size in RabbitMQ), or lower "
                             "max-size."},
    [REFUSE_BROKER_REJECTION] = {"the broker rejected it as invalid",
                                 "See the broker's log for the reason."},
    [REFUSE_GIVEN_UP] = {"the broker did not accept it within partial-timeout",
                         "Run x400ctl health to find out which target is failing."},
    [REFUSE_LOOP] =
        {"the same message keeps coming back from SWIM",
         "Check that nothing publishes the messages of a target to a source of the gateway."},
    [REFUSE_FAILED] = {"its conversion failed", REPORT_FAILURE},
};

static void explain(struct swim_conversion *s, const char *object, enum refusal why)
{
    struct conversion *c = &s->common;
    const struct mts_outcome *example = NULL;
    struct address_list recipients = {.count = 0};

    for (size_t i = 0; i < c->outcome_count; i++) {
        const struct mts_outcome *outcome = &c->outcomes[i];
        const struct or_name *name = &mtcu_recipient(c->envelope, outcome->recipient)->name;

        if (outcome->delivered || c->states[outcome->recipient].refusal != why)
            continue;
        example = outcome;
        mtcu_swim_list_add(&recipients,
                           address_list_has_room(&recipients) ? mtcu_swim_address(c, name) : NULL);
    }
    if (!example)
        return;
    MTCU_SWIM_TELL(s,
                   "A %s from the AMHS was refused for %s, because %s. This causes the "
                   "non-delivery report %d/%d (%s). %s",
                   object, mtcu_swim_list_text(c, &recipients), explanations[why].cause,
                   (int)example->reason, (int)example->diagnostic,
                   example->supplementary ? example->supplementary
                                          : mts_diagnostic_text(example->diagnostic),
                   explanations[why].advice);
}

void mtcu_swim_explain_refusals(struct swim_conversion *s, const char *object)
{
    if (!s->result.is_refused)
        return;
    for (enum refusal why = 0; why < REFUSAL_COUNT; why++)
        explain(s, object, why);
}
