/* SPDX-License-Identifier: Apache-2.0 */
/* Tables of X.420's body parts (IPMSInformationObjects, IPMSExtendedBodyPartTypes,
 * IPMSForwardedContentBodyPartType). */
#include "ber/shorthand.h"
#include "ipm/types/table.h"

static const struct ber_field opaque_fields[] = {BER_END};

static BER_STRUCT_TYPE(ipm_data, "IPM", BER_SEQUENCE, BER_T_SEQUENCE, struct ipm_opaque,
                       opaque_fields);
static BER_STRUCT_TYPE(g3_facsimile, "G3FacsimileBodyPart", BER_SEQUENCE, BER_T_SEQUENCE,
                       struct ipm_opaque, opaque_fields);
static BER_STRUCT_TYPE(g4_class1, "G4Class1BodyPart", BER_SEQUENCE, BER_T_SEQUENCE,
                       struct ipm_opaque, opaque_fields);
static BER_STRUCT_TYPE(teletex, "TeletexBodyPart", BER_SEQUENCE, BER_T_SEQUENCE, struct ipm_opaque,
                       opaque_fields);
static BER_STRUCT_TYPE(videotex, "VideotexBodyPart", BER_SEQUENCE, BER_T_SEQUENCE,
                       struct ipm_opaque, opaque_fields);
static BER_STRUCT_TYPE(encrypted, "EncryptedBodyPart", BER_SEQUENCE, BER_T_SEQUENCE,
                       struct ipm_opaque, opaque_fields);
static BER_STRUCT_TYPE(mixed_mode, "MixedModeBodyPart", BER_SEQUENCE, BER_T_SEQUENCE,
                       struct ipm_opaque, opaque_fields);
static BER_STRUCT_TYPE(iso6937_text, "ISO6937TextBodyPart", BER_SEQUENCE, BER_T_SEQUENCE,
                       struct ipm_opaque, opaque_fields);
static BER_STRUCT_TYPE(telex, "TLXBodyPart", BER_SEQUENCE, BER_T_SEQUENCE, struct ipm_opaque,
                       opaque_fields);
static BER_STRUCT_TYPE(voice, "VoiceBodyPart", BER_SEQUENCE, BER_T_SEQUENCE, struct ipm_opaque,
                       opaque_fields);
static BER_STRUCT_TYPE(sfd, "SFDBodyPart", BER_SEQUENCE, BER_T_SEQUENCE, struct ipm_opaque,
                       opaque_fields);

/* ---- ia5-text ------------------------------------------------------------------------------- */

static ENUMERATED(repertoire, "Repertoire", {2, "ita2"}, {5, "ia5"});

#define OF struct ipm_ia5_parameters
SET(ipm_type_ia5_parameters, "IA5TextParameters",
    BER_FIELD("repertoire", OF, repertoire, &repertoire, BER_CONTEXT(0), BER_DEFAULT, 5));
#undef OF

#define OF struct ipm_ia5_text
static SEQUENCE(ia5_text, "IA5TextBodyPart",
                UNTAGGED("parameters", parameters, &ipm_type_ia5_parameters),
                UNTAGGED("data", data, T(ia5_string)));
#undef OF

/* ---- message -------------------------------------------------------------------------------- */

#define F(nm, member, typ, n)                                                                      \
    BER_FIELD(nm, struct ipm_message_parameters, member, typ, BER_CONTEXT(n), BER_OPTIONAL, 0)
static const struct ber_field message_parameters_fields[] = {
    F("delivery-time", delivery_time, T(utctime), 0),
    F("delivery-envelope", delivery_envelope, &ipm_type_delivery_fields, 1),
    BER_END,
};
static const struct ber_field content_parameters_fields[] = {
    F("delivery-time", delivery_time, T(utctime), 0),
    F("delivery-envelope", delivery_envelope, &ipm_type_delivery_fields, 1),
    F("mts-identifier", mts_identifier, T(mts_identifier), 2),
    BER_END,
};
#undef F
BER_STRUCT_TYPE(ipm_type_message_parameters, "MessageParameters", BER_SET, BER_T_SET,
                struct ipm_message_parameters, message_parameters_fields);
BER_STRUCT_TYPE(ipm_type_content_parameters, "ForwardedContentParameters", BER_SET, BER_T_SET,
                struct ipm_message_parameters, content_parameters_fields);

#define OF struct ipm_message_part
static SEQUENCE(message, "MessageBodyPart",
                UNTAGGED("parameters", parameters, &ipm_type_message_parameters),
                UNTAGGED("data", data, &ipm_data));
#undef OF

/* ---- extended and the whole BodyPart -------------------------------------------------------- */

#define OF struct ipm_extended_part
static SEQUENCE(extended, "ExtendedBodyPart",
                MEMBER("parameters", parameters, T(external), BER_CONTEXT(0), BER_OPTIONAL),
                UNTAGGED("data", data, T(external)));
#undef OF

#define OF struct ipm_body_part
CHOICE(ipm_type_body_part, "BodyPart",
       MEMBER("ia5-text", ia5_text, &ia5_text, BER_CONTEXT(0), BER_MANDATORY),
       MEMBER("telex", other, &telex, BER_CONTEXT(1), BER_MANDATORY),
       MEMBER("voice", other, &voice, BER_CONTEXT(2), BER_MANDATORY),
       MEMBER("g3-facsimile", other, &g3_facsimile, BER_CONTEXT(3), BER_MANDATORY),
       MEMBER("g4-class1", other, &g4_class1, BER_CONTEXT(4), BER_MANDATORY),
       MEMBER("teletex", other, &teletex, BER_CONTEXT(5), BER_MANDATORY),
       MEMBER("videotex", other, &videotex, BER_CONTEXT(6), BER_MANDATORY),
       MEMBER("nationally-defined", nationally_defined, T(any), BER_CONTEXT(7), BER_MANDATORY),
       MEMBER("encrypted", other, &encrypted, BER_CONTEXT(8), BER_MANDATORY),
       MEMBER("message", message, &message, BER_CONTEXT(9), BER_MANDATORY),
       MEMBER("sfd", other, &sfd, BER_CONTEXT(10), BER_MANDATORY),
       MEMBER("mixed-mode", other, &mixed_mode, BER_CONTEXT(11), BER_MANDATORY),
       MEMBER("iso6937-text", other, &iso6937_text, BER_CONTEXT(13), BER_MANDATORY),
       MEMBER("bilaterally-defined", bilaterally_defined, T(octet_string), BER_CONTEXT(14),
              BER_MANDATORY),
       MEMBER("extended", extended, &extended, BER_CONTEXT(15), BER_MANDATORY));
#undef OF

/* ---- parameters of extended types ----------------------------------------------------------- */

static INTEGER(registration, "CharacterSetRegistration", 1, 32767);
SET_OF(ipm_type_general_text_parameters, "GeneralTextParameters", &registration, 0, 0);

#define OF struct ipm_fax_parameters
SET(ipm_type_fax_parameters, "G3FacsimileParameters",
    MEMBER("number-of-pages", number_of_pages, T(integer), C(0), BER_OPTIONAL),
    MEMBER("non-basic-parameters", non_basic, T(bit_string), C(1), BER_OPTIONAL));
#undef OF

/* VoiceParameters, printed only */
struct voice_parameters {
    struct slice raw;
    struct ber_optint duration;
    struct slice encoding;
    struct slice information;
};
#define OF struct voice_parameters
SEQUENCE(ipm_type_voice_parameters, "VoiceParameters",
         MEMBER("voice-message-duration", duration, T(integer), BER_CONTEXT(0), BER_OPTIONAL),
         MEMBER("voice-encoding-type", encoding, T(oid), BER_CONTEXT(1), BER_MANDATORY),
         MEMBER("supplementary-information", information, T(ia5_string), BER_CONTEXT(2),
                BER_OPTIONAL));
#undef OF

/* ---- RFC 2156 and 2157 ---------------------------------------------------------------------- */

SEQUENCE_OF(ipm_type_field_list, "RFC822FieldList", T(ia5_string), 0, 0);

#define OF struct ipm_mime_parameter
static SEQUENCE(mime_parameter, "SEQUENCE", UNTAGGED("parameter", name, T(ia5_string)),
                UNTAGGED("parameter-value", value, T(ia5_string)));
#undef OF

static SEQUENCE_OF(mime_parameter_list, "SEQUENCE OF", &mime_parameter, 0, 0);

#define OF struct ipm_mime_parameters
SEQUENCE(ipm_type_mime_parameters, "MimeParameters",
         UNTAGGED("content-type", content_type, T(ia5_string)),
         UNTAGGED("content-parameters", parameters, &mime_parameter_list),
         UNTAGGED("other-header-fields", fields, &ipm_type_field_list));
#undef OF
