/* SPDX-License-Identifier: Apache-2.0 */
/* The table of refusals (refusal.h). */
#include "aviation/amhs/refusal/refusal.h"

/* A text for each network. Doc 9880 prescribes those for the AFTN, except for REFUSE_LOOP and
 * REFUSE_NOT_TAKEN. EUR Doc 047 prescribes those for SWIM, which it calls AMQP. */
#define NAMING(before, after)                                                                      \
    {                                                                                              \
        before "AFTN" after, before "AMQP" after                                                   \
    }
#define DUE_TO(cause) NAMING("unable to convert to ", " due to " cause)

const char *const amhs_converted[MTCU_NETWORK_COUNT] =
    NAMING("This report only indicates successful (potential) conversion to ",
           ", not delivery to a recipient");
const struct amhs_refusal amhs_refusals[REFUSAL_COUNT] = {
    [REFUSE_CONTENT_TYPE] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TYPE_NOT_SUPPORTED},
    [REFUSE_CRITICAL] = {MTS_UNABLE_TO_TRANSFER, MTS_UNSUPPORTED_CRITICAL_FUNCTION},
    [REFUSE_LABEL] = {MTS_UNABLE_TO_TRANSFER, MTS_UNSUPPORTED_CRITICAL_FUNCTION},
    [REFUSE_PHYSICAL] = {MTS_PHYSICAL_RENDITION_NOT_PERFORMED, MTS_UNSUPPORTED_CRITICAL_FUNCTION},
    [REFUSE_TOO_LATE] = {MTS_UNABLE_TO_TRANSFER, MTS_MAXIMUM_TIME_EXPIRED},
    [REFUSE_MALFORMED] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR},
    [REFUSE_INFORMATION_TYPES] = {MTS_UNABLE_TO_TRANSFER, MTS_EITS_UNSUPPORTED},
    [REFUSE_CONVERSION] = {MTS_CONVERSION_NOT_PERFORMED, MTS_IMPLICIT_CONVERSION_NOT_ALLOWED,
                           NAMING("unable to convert to ", "")},
    [REFUSE_SEVERAL_PARTS] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR,
                              DUE_TO("multiple body parts")},
    [REFUSE_PART_TYPE] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR,
                          DUE_TO("unsupported body part type")},
    [REFUSE_HEADER] =
        {MTS_UNABLE_TO_TRANSFER,
         MTS_CONTENT_SYNTAX_ERROR,
         {"unable to convert to AFTN due to ATS-Message-Header or Heading Fields syntax error",
          "unable to convert to AMQP due to ATS-message-Header or Heading Fields syntax error"}},
    [REFUSE_LONG_LINE] = {MTS_CONVERSION_NOT_PERFORMED, MTS_LINE_TOO_LONG},
    [REFUSE_SIGN] = {MTS_CONVERSION_NOT_PERFORMED, MTS_PUNCTUATION_SYMBOL_LOSS},
    [REFUSE_LETTER] = {MTS_CONVERSION_NOT_PERFORMED, MTS_ALPHABETIC_CHARACTER_LOSS},
    [REFUSE_SEVERAL_LOSSES] = {MTS_CONVERSION_NOT_PERFORMED, MTS_MULTIPLE_INFORMATION_LOSS},
    [REFUSE_TEXT_LENGTH] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG,
                            DUE_TO("message text length")},
    [REFUSE_PROBE_LENGTH] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG},
    [REFUSE_RECIPIENT_COUNT] = {MTS_UNABLE_TO_TRANSFER, MTS_TOO_MANY_RECIPIENTS,
                                DUE_TO("number of recipients")},
    [REFUSE_ORIGINATOR] = {MTS_UNABLE_TO_TRANSFER, MTS_INVALID_ARGUMENTS,
                           DUE_TO("unrecognized originator O/R address")},
    [REFUSE_RECIPIENT] = {MTS_UNABLE_TO_TRANSFER, MTS_UNRECOGNISED_OR_NAME},
    [REFUSE_MISROUTED] = {MTS_UNABLE_TO_TRANSFER,
                          MTS_INVALID_ARGUMENTS,
                          {"unable to convert RN to AFTN Ack service message due to misrouted RN",
                           "unable to notify RN to SWIM due to misrouted RN"}},
    [REFUSE_LOOP] = {MTS_UNABLE_TO_TRANSFER, MTS_LOOP_DETECTED,
                     NAMING("the message goes back and forth between AMHS and ", "")},
    [REFUSE_NOT_TAKEN] = {MTS_TRANSFER_FAILURE,
                          MTS_UNABLE_TO_COMPLETE_TRANSFER,
                          {"the AFTN centre has not acknowledged the message"}},
    [REFUSE_PART_COMBINATION] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR,
                                 DUE_TO("unsupported combination of body part types")},
    [REFUSE_LOSS] = {MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_WITH_LOSS_NOT_ALLOWED},
    [REFUSE_CONTENT_SIZE] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG,
                             DUE_TO("the content size")},
    [REFUSE_NO_TARGET] = {MTS_UNABLE_TO_TRANSFER, MTS_UNRECOGNISED_OR_NAME},
    [REFUSE_BROKER_LIMIT] = {MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG,
                             DUE_TO("the content size")},
    [REFUSE_BROKER_REJECTION] = {MTS_UNABLE_TO_TRANSFER, MTS_INVALID_ARGUMENTS,
                                 DUE_TO("rejection by the broker")},
    [REFUSE_GIVEN_UP] = {MTS_UNABLE_TO_TRANSFER, MTS_MAXIMUM_TIME_EXPIRED},
    [REFUSE_FAILED] = {MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_IMPRACTICAL},
};

bool amhs_reports_refusal(const char *supplementary, enum refusal refusal)
{
    for (int network = 0; network < MTCU_NETWORK_COUNT; network++) {
        const char *text = amhs_refusals[refusal].supplementary[network];

        if (text && strcasestr(supplementary, text))
            return true;
    }
    return false;
}
