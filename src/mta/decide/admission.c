/* SPDX-License-Identifier: Apache-2.0 */
/* Tests an envelope for expiry, limits and critical extensions (admission.h). */
#include "mta/decide/admission.h"

#include "base/limits.h"

static const struct mta_refusal passed = {.text = NULL};

static struct mta_refusal unable(int64_t diagnostic, const char *text)
{
    return (struct mta_refusal){MTS_UNABLE_TO_TRANSFER, diagnostic, text};
}

static struct mta_refusal test_extensions(const struct ber_list *extensions, enum mts_role role,
                                          const char *text)
{
    const struct mts_extension *unsupported = mts_critical_unsupported(extensions, role);

    if (!unsupported)
        return passed;
    return (struct mta_refusal){MTS_UNABLE_TO_TRANSFER, MTS_UNSUPPORTED_CRITICAL_FUNCTION, text,
                                unsupported};
}

static struct mta_refusal test_times(const struct mta_tested_message *m)
{
    const int64_t latest = mts_latest_delivery_time(m->envelope, m->arrival_ms);
    const int64_t deferred = mts_deferred_until(m->envelope, m->arrival_ms);

    if (latest == MTS_NO_TIME)
        return passed;
    if (deferred != MTS_NO_TIME && deferred > latest) /* R2.9e */
        return (struct mta_refusal){MTS_DEFERRED_DELIVERY_NOT_PERFORMED, MTS_MAXIMUM_TIME_EXPIRED,
                                    "deferred delivery time is after latest delivery time"};
    if (latest <= m->decided_ms)
        return unable(MTS_MAXIMUM_TIME_EXPIRED, "latest delivery time had passed on arrival");
    return passed;
}

struct mta_refusal mta_test_envelope(const struct mta_tested_message *m)
{
    const struct mta_refusal expired = test_times(m);

    if (expired.text)
        return expired;
    return test_extensions(&m->envelope->extensions, MTS_ROLE_RELAY,
                           "an extension critical for transfer is not supported");
}

struct mta_refusal mta_test_limits(const struct mta_tested_message *m)
{
    const uint64_t limit = m->settings->size_limit;

    /* A copy is still sent, because its original may have been accepted under a higher limit. */
    if (limit && m->content_len > limit && !m->is_copy)
        return unable(MTS_CONTENT_TOO_LONG, "the content exceeds the size limit of this MTA");
    /* The decoder lets a peer exceed bounds, but the next MTA may reject such a message. */
    if (m->envelope->recipients.count > LIMIT_RECIPIENTS)
        return unable(MTS_TOO_MANY_RECIPIENTS, "the message has more recipients than X.411 allows");
    return passed;
}

struct mta_refusal mta_test_delivery(const struct mts_envelope *envelope,
                                     const struct mts_recipient *recipient)
{
    static const char critical[] = "an extension critical for delivery is not supported";
    struct mta_refusal refusal =
        test_extensions(&envelope->extensions, MTS_ROLE_DELIVERY, critical);

    if (!refusal.text)
        refusal = test_extensions(&recipient->extensions, MTS_ROLE_DELIVERY, critical);
    if (refusal.text)
        return refusal;
    /* A relay may leave a requested conversion to the next MTA, but we cannot (R3.6). */
    if (recipient->explicit_conversion.present && !mts_converted_eits(&envelope->trace))
        return (struct mta_refusal){
            MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_IMPRACTICAL,
            "explicit conversion was requested, but this MTA does not support it"};
    return passed;
}

struct mta_refusal mta_test_transfer(const struct mts_recipient *recipient)
{
    return test_extensions(&recipient->extensions, MTS_ROLE_RELAY,
                           "a recipient's extension critical for transfer is not supported");
}
