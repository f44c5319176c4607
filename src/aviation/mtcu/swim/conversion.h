/* SPDX-License-Identifier: Apache-2.0 */
/* The state of one conversion between AMHS and SWIM, and the functions that the files of this
 * directory share. Private to mtcu/swim/. */
#pragma once

#include "aviation/mtcu/conversion.h"
#include "aviation/mtcu/swim/swim.h"

struct swim_conversion {
    struct conversion common;
    /* Collects the APDUs and the fields for the traffic log. Its cases become the paragraphs of the
     * notice. */
    struct mtcu_result result;
    const struct mtcu_swim *gateway;
    struct mtcu_swim_result *out;
    struct buf recipients; /* becomes out->recipients */
    size_t recipient_count;
    bool has_lookup_failed; /* find_subject() has returned an error. */
    int failure; /* the permanent error of the first pass, for which this pass refuses the input */

    /* For the notice. */
    const char *headline;   /* what happened, for the subject: "Message from SWIM refused" */
    const char *message_id; /* of the AMQP message concerned, or empty */
    const char *source;     /* the AMQP address that the input came from, or empty */
    bool concerns_notice;   /* The input is a notice, or a response to one. */
    bool is_deferred;       /* as in struct mtcu_amhs_input */
};

/* ---- conversion.c ---------------------------------------------------------------------------- */

void mtcu_swim_begin(struct swim_conversion *s, const struct mtcu_swim *gateway, int64_t now_ms,
                     struct arena *arena, struct mtcu_swim_result *out);
int mtcu_swim_end(struct swim_conversion *s);
/* Takes the result of mtcu_swim_end(). If it is an error that every retry would repeat, this begins
 * the conversion again with s->failure set, and returns true. */
bool mtcu_swim_begin_refusal(struct swim_conversion *s, int error);
/* Adds a recipient for the traffic log. Returns false if the list is full, and the caller must then
 * add no more. */
bool mtcu_swim_log_recipient(struct swim_conversion *s, const char *address);

#define REPORT_FAILURE "Inform the sender, and report this failure as a bug in x400swim."
#define RAISE_MAX_SIZE "If such messages are expected, raise max-size."

/* AMQP's priority for each ATS priority (S4.4.3.2). */
extern const unsigned mtcu_swim_priorities[ATS_SS + 1];

/* The values of amhs_bodypart_type and amhs_content_encoding. */
#define PART_IA5_TEXT          "ia5-text"
#define PART_EXTENDED_IA5_TEXT "ia5-text-body-part"
#define PART_GENERAL_TEXT      "general-text-body-part"
#define PART_FILE              "file-transfer-body-part"
#define ENCODING_IA5           "IA5"
#define ENCODING_ISO_646       "ISO-646"
#define ENCODING_8859_1        "ISO-8859-1"

#define CONTENT_TYPE_TEXT "text/plain; charset=\"utf-8\""
#define CONTENT_TYPE_FILE "application/octet-stream"

/* Returns the first `count` characters. A malformed octet counts as one character. */
struct slice mtcu_swim_first_characters(struct slice text, size_t count);
/* Replaces malformed octets, and characters for which is_kept() is false, by question marks.
 * Printable ASCII is always kept. Returns the number of replacements, and only copies the text if
 * there are any. */
size_t mtcu_swim_replace(struct conversion *c, struct slice *text, bool (*is_kept)(uint32_t code));
/* Returns the first `max` characters of an untrusted text as one line of valid UTF-8, with question
 * marks in place of control characters and malformed octets. */
const char *mtcu_swim_line(struct conversion *c, struct slice text, size_t max);
/* Returns the beginning of an untrusted text in printable ASCII, for a notice or an action. */
const char *mtcu_swim_quote(struct conversion *c, struct slice text);
/* Returns the AFTN address of a name, or else its O/R address, for the log or a notice. */
const char *mtcu_swim_address(struct conversion *c, const struct or_name *name);
/* Formats a GeneralizedTime as YYYYMMDDhhmmssZ. Returns NULL if it is absent or invalid. */
const char *mtcu_swim_file_time(struct conversion *c, struct slice time);

/* ---- notice.c -------------------------------------------------------------------------------- */

/* Adds a paragraph to the notice. It says what happened, and then what to do. */
#define MTCU_SWIM_TELL(s, ...) mtcu_add_case(&(s)->common, MTCU_FOR_OPERATOR, NULL, __VA_ARGS__)

/* A list of addresses in a notice. Only the first few are named, and the rest are counted. */
enum { ADDRESSES_SHOWN = 20 };
struct address_list {
    const char *shown[ADDRESSES_SHOWN];
    size_t count;
};
static inline bool address_list_has_room(const struct address_list *list)
{
    return list->count < ADDRESSES_SHOWN;
}
/* `address` is not used if the list has no room. */
void mtcu_swim_list_add(struct address_list *list, const char *address);
const char *mtcu_swim_list_text(struct conversion *c, const struct address_list *list);

/* Returns true if this local part of an MTS or IPM identifier belongs to a notice from any SWIM
 * gateway. */
bool mtcu_swim_is_notice(struct slice local_id);
static inline bool mtcu_swim_needs_notice(const struct swim_conversion *s)
{
    return s->result.case_count > 0;
}

struct attachment {
    struct slice octets;
    uint64_t whole_size; /* if the octets are only the beginning, or else 0 */
    const char *name;
    const char *remark; /* a sentence that says why the octets are incomplete or absent, or NULL */
    bool is_truncated;  /* The gateway has discarded the end, so the traffic log lacks it too. */
};
/* Decides how much of an APDU from the AMHS may be attached (original.c). */
struct attachment mtcu_swim_attachment(struct conversion *c, struct slice original);
/* Composes the notice from the paragraphs, and adds it to the result. */
void mtcu_swim_send_notice(struct swim_conversion *s, struct attachment original);

/* ---- from the AMHS --------------------------------------------------------------------------- */

/* An ATS message that has passed the checks of its body. */
struct ats_message {
    const struct ipm_opened *ipm;
    const struct ipm_opened_part *text, *file; /* At least one of them is set. */
    enum charset set;                          /* of the text */
    struct ats ats;
    struct ipm_source payload; /* the file, or else the text without its ATS header */
};

/* Where a recipient's copy goes. */
struct destination {
    size_t recipient; /* the position in the envelope */
    const char *letters, *target;
};

/* Adds one AMQP message for each target to the result. */
void mtcu_swim_make_copies(struct swim_conversion *s, const struct ats_message *message,
                           const struct destination *destinations, size_t count);
/* Adds a paragraph to the notice for each reason for which recipients were rejected. `object` is
 * "message", "probe" or "notification". */
void mtcu_swim_explain_refusals(struct swim_conversion *s, const char *object);

void mtcu_swim_take_notification(struct swim_conversion *s, const struct ipm_ipn *ipn);
void mtcu_swim_take_report(struct swim_conversion *s);

/* ---- from SWIM ------------------------------------------------------------------------------- */

/* Refuses the AMQP message. `fault` is a clause, and `advice` a sentence or NULL. Always returns
 * false, so that a check can return its result. */
bool mtcu_swim_refuse(struct swim_conversion *s, const char *fault, const char *advice);
/* Checks the content-type and the body, and converts them into a body part. Returns false if the
 * message was refused. */
bool mtcu_swim_read_payload(struct swim_conversion *s, const struct swim_message *message,
                            struct ipm_new_part *part);
/* Returns a property without surrounding white space. It is empty if the property is absent. */
struct slice mtcu_swim_property(const struct swim_message *message, enum swim_property property);
