/* SPDX-License-Identifier: Apache-2.0 */
/* The descriptor table of Credentials. */
#include "mts/credentials.h"

#include "ber/define.h"

static const struct ber_field no_fields[] = {BER_END};

static BER_STRUCT_TYPE(strong_credentials, "StrongCredentials", BER_SET, BER_T_SET,
                       struct mts_opaque_credentials, no_fields);
static BER_STRUCT_TYPE(protected_password, "ProtectedPassword", BER_SET, BER_T_SET,
                       struct mts_opaque_credentials, no_fields);

static BER_STRING_TYPE(password_ia5, "IA5String", BER_T_IA5, 0, MTS_UB_PASSWORD);
static const struct ber_type password_octets = {
    .name = "OCTET STRING",
    .kind = BER_OCTET_STRING,
    .tag = BER_T_OCTET_STRING,
    .size = sizeof(struct slice),
    .max = MTS_UB_PASSWORD,
};

/* Password is an untagged CHOICE inside Credentials: its alternatives stand here. */
static const struct ber_field credentials_fields[] = {
    BER_FIELD("simple", struct mts_credentials, password, &password_ia5, BER_TAG_NONE,
              BER_MANDATORY, 0),
    BER_FIELD("simple", struct mts_credentials, password, &password_octets, BER_TAG_NONE,
              BER_MANDATORY, 0),
    BER_FIELD("strong", struct mts_credentials, other, &strong_credentials, BER_CONTEXT(0),
              BER_MANDATORY, 0),
    BER_FIELD("protected", struct mts_credentials, other, &protected_password, BER_CONTEXT(1),
              BER_MANDATORY, 0),
    BER_END,
};
BER_STRUCT_TYPE(ber_type_credentials, "Credentials", BER_CHOICE, BER_TAG_NONE,
                struct mts_credentials, credentials_fields);
