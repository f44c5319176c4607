/* SPDX-License-Identifier: Apache-2.0 */
/* Table of X.411's OtherMessageDeliveryFields: the delivery envelope of a forwarded message. */
#include "ber/shorthand.h"
#include "ipm/types/table.h"
#include "mts/extension.h"

/* MTSUpperBounds */
enum { UB_BIT_OPTIONS = 16, UB_BUILT_IN_CONTENT_TYPE = 32767, UB_RECIPIENTS = 32767 };

static const struct ber_name content_names[] = {{0, "unidentified"},
                                                {1, "external"},
                                                {2, "interpersonal-messaging-1984"},
                                                {22, "interpersonal-messaging-1988"},
                                                {35, "edi-messaging"},
                                                {40, "voice-messaging"},
                                                {0, NULL}};
static BER_NUMBER_TYPE(built_in, "BuiltInContentType", BER_INTEGER, BER_APPLICATION(6), 0,
                       UB_BUILT_IN_CONTENT_TYPE, content_names);

#define OF struct ipm_delivered_content_type
static CHOICE(content_type, "DeliveredContentType",
              MEMBER("built-in", built_in, &built_in, C(0), BER_MANDATORY),
              UNTAGGED("extended", extended, T(oid)));
#undef OF

static const struct ber_name flag_bits[] = {{1, "implicit-conversion-prohibited"}, {0, NULL}};
static BER_BITS_TYPE(delivery_flags, "DeliveryFlags", BER_T_BIT_STRING, 0, UB_BIT_OPTIONS,
                     flag_bits);

static SEQUENCE_OF(other_recipients, "OtherRecipientNames", T(or_name), 1, UB_RECIPIENTS);

#define OF struct ipm_delivery_fields
SET(ipm_type_delivery_fields, "OtherMessageDeliveryFields",
    UNTAGGED("content-type", content_type, &content_type),
    UNTAGGED("originator-name", originator, T(or_name)),
    MEMBER("original-encoded-information-types", original_eits, T(encoded_information_types), C(1),
           BER_OPTIONAL),
    MEMBER("priority", priority, T(priority), BER_TAG_NONE, BER_DEFAULT),
    MEMBER("delivery-flags", flags, &delivery_flags, C(2), BER_OPTIONAL),
    MEMBER("other-recipient-names", other_recipients, &other_recipients, C(3), BER_OPTIONAL),
    MEMBER("this-recipient-name", this_recipient, T(or_name), C(4), BER_MANDATORY),
    MEMBER("originally-intended-recipient-name", originally_intended, T(or_name), C(5),
           BER_OPTIONAL),
    MEMBER("converted-encoded-information-types", converted_eits, T(encoded_information_types),
           C(6), BER_OPTIONAL),
    MEMBER("message-submission-time", submission_time, T(utctime), C(7), BER_MANDATORY),
    MEMBER("content-identifier", content_identifier, T(content_identifier), C(8), BER_OPTIONAL),
    MEMBER("extensions", extensions, T(extensions), C(9), BER_DEFAULT));
#undef OF
