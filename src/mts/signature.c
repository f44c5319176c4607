/* SPDX-License-Identifier: Apache-2.0 */
/* Detects signatures among the extensions of a message (signature.h). */
#include "mts/signature.h"

static bool is_signature(const struct mts_extension *extension)
{
    const int64_t type = mts_extension_id(extension).standard;

    return type == MTS_EXT_MESSAGE_TOKEN || type == MTS_EXT_CONTENT_INTEGRITY_CHECK ||
           type == MTS_EXT_MESSAGE_ORIGIN_AUTHENTICATION_CHECK;
}

bool mts_has_signature(const struct ber_list *extensions)
{
    BER_FOR(const struct mts_extension, extension, *extensions) {
        if (is_signature(extension))
            return true;
    }
    return false;
}

bool mts_has_optional_signature(const struct ber_list *extensions)
{
    BER_FOR(const struct mts_extension, extension, *extensions) {
        const bool is_critical = ber_bit(&extension->criticality, MTS_FOR_TRANSFER) ||
                                 ber_bit(&extension->criticality, MTS_FOR_DELIVERY);

        if (!is_critical && is_signature(extension))
            return true;
    }
    return false;
}

bool mts_is_signed(const struct mts_envelope *envelope)
{
    BER_FOR(const struct mts_recipient, recipient, envelope->recipients) {
        if (mts_responsible(recipient) && mts_has_signature(&recipient->extensions))
            return true;
    }
    return mts_has_signature(&envelope->extensions);
}
