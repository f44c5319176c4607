/* SPDX-License-Identifier: Apache-2.0 */
/* What x400dump knows of P3 and P7. It uses the tables of p3/ and ms/, and adds what a capture of
 * other systems may have though x400d does not serve it, which is mostly the edition of 1994. */
#pragma once

#include "base/limits.h"
#include "ber/walk.h"
#include "osi/presentation/ppdu.h"
#include "osi/rose/pdu.h"

struct assoc;

enum { ACCESS_INVOCATIONS = 32 };

/* What has been seen of an association. All zero: nothing. */
struct access {
    const struct rose_context *context; /* that of 1988 with the same bind; NULL: P1 or unknown */
    bool has_rtse;
    unsigned user_side; /* 1 in the forced contexts, where the MTA calls */
    struct {
        int64_t id;
        const struct rose_syntax *syntax;
    } contexts[LIMIT_CONTEXTS];
    /* Each side's latest invocations, because an error does not say which operation has failed. */
    struct access_invocation {
        struct rose_integer id;
        const struct rose_operation *operation;
        const struct rose_syntax *syntax;
    } invocations[2][ACCESS_INVOCATIONS];
    unsigned invoked[2], errors, rejects;
};

/* ---- access_dump.c ---- */

/* Notes the presentation contexts of a CP, and the application context of an AARQ or AARE. */
void access_note_contexts(struct access *access, const struct ber_list *proposed);
void access_note_name(struct access *access, struct slice context_name);
/* The record of a bind's argument, result or error, which comes with its tag around it. */
void access_bind(struct assoc *a, struct slice tlv);
/* The records of the ROSE PDU that RTSE has transferred, and of the content in it. */
void access_transfer(struct assoc *a, struct slice apdu);
/* Likewise for all PDUs of a P-DATA. False: it belongs to another protocol. */
bool access_data(struct assoc *a, const struct p_user_data *data);
/* Could the user information of this DT hold a password? */
bool access_may_have_password(struct assoc *a, struct slice data);

/* ---- access_value.c ---- */

/* Ends the current record with a value as its tree. A record of its content follows. The type may
 * be NULL. If the value can have a password, all that the tables do not explain is hidden too. */
void access_end_with_value(struct assoc *a, const struct ber_type *type, struct slice value,
                           bool can_have_password);

/* ---- access_names.c ---- */

/* The name of a context, syntax, attribute, auto-action or content type, or NULL. */
const char *access_oid_name(struct slice oid);

/* ---- access_types.c ---- */

/* Only the operations and errors that 1994 has added or changed. */
extern const struct rose_syntax access_mrse_94, access_mase_94;
extern const struct ber_type access_type_auto_forward, access_type_forwarding_information;

/* A CHOICE of the members that this type's own table lacks or leaves opaque, or NULL. */
const struct ber_type *access_further_members(const struct ber_type *type);
/* The form that 1994 has added to an operation's result, or NULL. */
const struct ber_type *access_later_result(const struct rose_operation *operation);
