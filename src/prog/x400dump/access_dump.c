/* SPDX-License-Identifier: Apache-2.0 */
/* The records of P3 and P7: binds, and the PDUs of ROSE with the names of their operations. */
#include "prog/x400dump/access.h"

#include "base/error.h"
#include "ms/operations.h"
#include "osi/acse/acse.h"
#include "p3/p3.h"
#include "prog/x400dump/assoc.h"

#include <inttypes.h>

/* A code that its own syntax lacks is looked up in all of these. That serves peers that use one
 * context for everything, the syntaxes of 1994, and captures that begin after the bind. */
static const struct rose_syntax *const all_syntaxes[] = {
    &p3_msse, &p3_mdse, &p3_mase, &ms_retrieval_syntax, &access_mrse_94, NULL};

/* ---- contexts and binds ---------------------------------------------------------------------- */

static const struct rose_syntax *syntax_named(struct slice oid)
{
    switch (p3_syntax_of(oid)) {
    case P3_SYNTAX_MSSE:
    case P3_SYNTAX_MS_MSSE: return &p3_msse;
    case P3_SYNTAX_MDSE_88:
    case P3_SYNTAX_MDSE_94: return &p3_mdse;
    case P3_SYNTAX_MRSE_88:
    case P3_SYNTAX_MRSE_94: return &ms_retrieval_syntax;
    case P3_SYNTAX_MASE_88: return &p3_mase;
    case P3_SYNTAX_MASE_94: return &access_mase_94;
    default: return NULL;
    }
}

void access_note_contexts(struct access *access, const struct ber_list *proposed)
{
    for (size_t i = 0; i < proposed->count && i < LIMIT_CONTEXTS; i++) {
        const struct p_context_item *item = BER_ITEM(*proposed, struct p_context_item, i);

        access->contexts[i].id = item->id;
        access->contexts[i].syntax = syntax_named(item->abstract_syntax);
    }
}

/* The names of the contexts say what distinguishes them. */
void access_note_name(struct access *access, struct slice context_name)
{
    const int context = p3_context_of(context_name);
    const char *name;

    if (context < 0)
        return;
    name = p3_context_name((enum p3_context)context);
    access->context = slice_has_prefix(slice_str(name), "ms-") ? &ms_access : &p3_mts_access;
    access->has_rtse = strstr(name, "reliable") != NULL;
    access->user_side = strstr(name, "forced") != NULL;
}

void access_bind(struct assoc *a, struct slice tlv)
{
    const struct rose_context *context = a->access.context;
    const struct ber_type *const types[] = {context->bind_argument, context->bind_result,
                                            context->bind_error};
    static const char *const names[] = {"ARGUMENT", "RESULT", "ERROR"};

    for (enum acse_bind_tag tag = BIND_INVOKE; tag <= BIND_ERROR; tag++) {
        const struct slice value = acse_unwrap_bind(tag, tlv);

        if (!slice_present(value))
            continue;
        out_begin(a->out, &a->where, "mts", "Bind", names[tag - BIND_INVOKE]);
        out_field(a->out, "octets", "%zu", tlv.len);
        access_end_with_value(a, types[tag - BIND_INVOKE], value, tag != BIND_ERROR);
        return;
    }
    out_problem(a->out, &a->where, "the bind is neither an argument, a result nor an error");
}

/* ---- what a code means ----------------------------------------------------------------------- */

static const struct rose_syntax *syntax_of(const struct access *access, int64_t context)
{
    for (unsigned i = 0; i < LIMIT_CONTEXTS; i++) {
        if (access->contexts[i].id == context)
            return access->contexts[i].syntax;
    }
    return NULL;
}

static bool find_in(const struct rose_syntax *syntax, int64_t code, enum rose_invoker invoker,
                    struct access_invocation *found)
{
    const struct rose_operation *operation = syntax ? rose_find_operation(syntax, code) : NULL;

    if (!operation || !(operation->invoker & invoker))
        return false;
    found->operation = operation;
    found->syntax = syntax;
    return true;
}

/* found->syntax, which is that of the PDU's context, is tried first. */
static bool find_operation(int64_t code, enum rose_invoker invoker, struct access_invocation *found)
{
    bool is_found = find_in(found->syntax, code, invoker, found);

    for (size_t i = 0; !is_found && all_syntaxes[i]; i++)
        is_found = find_in(all_syntaxes[i], code, invoker, found);
    return is_found;
}

static const struct rose_error *find_error(const struct rose_syntax *syntax, int64_t code)
{
    const struct rose_error *error = syntax ? rose_find_error(syntax, code) : NULL;

    for (size_t i = 0; !error && all_syntaxes[i]; i++)
        error = rose_find_error(all_syntaxes[i], code);
    return error;
}

/* The invocation that a PDU begins or belongs to, as far as it is known. */
static struct access_invocation invocation_of(struct assoc *a, int64_t context,
                                              const struct rose_head *head)
{
    struct access *access = &a->access;
    const bool is_invoke = head->type == ROSE_PDU_INVOKE;
    const bool by_invoker = is_invoke || head->problem >= ROSE_RESULT_UNRECOGNIZED_INVOCATION;
    const unsigned side = (a->where.side == 1) == by_invoker;
    const enum rose_invoker role =
        side == access->user_side ? ROSE_BY_INITIATOR : ROSE_BY_RESPONDER;
    struct access_invocation found = {.id = head->id, .syntax = syntax_of(access, context)};

    for (unsigned back = 1; !is_invoke && head->id.len && back <= ACCESS_INVOCATIONS; back++) {
        const struct access_invocation *old =
            &access->invocations[side][(access->invoked[side] - back) % ACCESS_INVOCATIONS];

        if (slice_eq(rose_integer_octets(&old->id), rose_integer_octets(&head->id))) {
            found = *old;
            break;
        }
    }
    if (head->type != ROSE_PDU_ERROR && !find_operation(head->code, role, &found))
        find_operation(head->code, ROSE_BY_EITHER, &found);
    if (is_invoke)
        access->invocations[side][access->invoked[side]++ % ACCESS_INVOCATIONS] = found;
    return found;
}

/* ---- one PDU --------------------------------------------------------------------------------- */

/* Returns false if it is malformed. *value points into the PDU. */
static bool read_whole(struct slice pdu, struct rose_reader *reader, struct slice *value)
{
    struct slice rest = pdu;
    struct slice piece;
    enum rose_reading reading;

    *reader = (struct rose_reader){.fault = ROSE_BADLY_STRUCTURED_PDU};
    *value = SLICE_NONE;
    do {
        reading = rose_read(reader, &rest, &piece);
        if (reading == ROSE_READ_VALUE) {
            const size_t len = value->len + piece.len;

            *value = slice_sub(pdu, pdu.len - rest.len - len, len);
        }
    } while (reading == ROSE_READ_HEAD || reading == ROSE_READ_VALUE);
    return reading == ROSE_READ_END;
}

static bool can_have_password(const struct rose_head *head)
{
    return head->type == ROSE_PDU_INVOKE &&
           (head->code == P3_CHANGE_CREDENTIALS || head->code == MS_REGISTER);
}

static void put_id(struct out *o, struct slice id)
{
    int64_t number;

    if (id.len == 0)
        out_field(o, "invoke-id", "absent");
    else if (ber_integer_value(id, &number) == X4_OK)
        out_field(o, "invoke-id", "%" PRId64, number);
    else
        out_octets(o, "invoke-id", id);
}

static void put_code(struct out *o, const char *field, const char *name, int64_t code)
{
    if (code != ROSE_NO_CODE)
        out_field(o, field, "%s (%" PRId64 ")", name, code);
}

static void count_apdu(struct assoc_counts *counts, const struct rose_operation *operation,
                       size_t octets)
{
    if (operation == &p3_message_submission || operation == &p3_message_delivery)
        counts->messages++;
    else if (operation == &p3_report_delivery)
        counts->reports++;
    else if (operation == &p3_probe_submission)
        counts->probes++;
    else
        return;
    counts->apdu_octets += octets;
}

static const struct ber_type *result_type(const struct rose_operation *operation,
                                          struct slice value)
{
    const struct ber_type *later = access_later_result(operation);
    struct ber_walk walk = ber_walk(value);
    struct ber_node node;

    return ber_walk_next(&walk, &node) && ber_node_read_as(&node, later) ? later
                                                                         : operation->result;
}

/* Adds the fields that depend on the type of the PDU, and returns the type of its value or NULL. */
static const struct ber_type *put_details(struct assoc *a, const struct rose_head *head,
                                          const struct access_invocation *invocation,
                                          struct slice value)
{
    static const char *const problems[] = {"general problem", "invoke problem", "result problem",
                                           "error problem"};
    const struct rose_operation *operation = invocation->operation;
    const struct rose_error *error;

    switch (head->type) {
    case ROSE_PDU_INVOKE:
        if (head->is_linked)
            out_field(a->out, "linked-id", "present");
        count_apdu(&a->counts, operation, value.len);
        return operation ? operation->argument : NULL;
    case ROSE_PDU_RESULT: return operation ? result_type(operation, value) : NULL;
    case ROSE_PDU_ERROR:
        a->access.errors++;
        error = find_error(invocation->syntax, head->code);
        put_code(a->out, "error", error ? error->name : "unknown", head->code);
        return error ? error->parameter : NULL;
    default:
        a->access.rejects++;
        put_code(a->out, problems[head->problem >> 8], rose_problem_name(head->problem),
                 head->problem & UINT8_MAX);
        return NULL;
    }
}

static void dump_pdu(struct assoc *a, int64_t context, struct slice pdu)
{
    static const char *const names[][2] = {
        [ROSE_PDU_INVOKE] = {"ROIV", "INVOKE"},
        [ROSE_PDU_RESULT] = {"RORS", "RESULT"},
        [ROSE_PDU_ERROR] = {"ROER", "ERROR"},
        [ROSE_PDU_REJECT] = {"RORJ", "REJECT"},
    };
    struct rose_reader reader;
    const struct rose_head *head = &reader.head;
    struct access_invocation invocation;
    struct slice value;

    if (!read_whole(pdu, &reader, &value)) {
        out_problem(a->out, &a->where, "the ROSE PDU cannot be read: %s",
                    rose_problem_name(reader.fault));
        out_begin(a->out, &a->where, "rose", "APDU", "as TLVs");
        access_end_with_value(a, NULL, pdu, true);
        return;
    }
    invocation = invocation_of(a, context, head);
    out_begin(a->out, &a->where, "rose", names[head->type][0], names[head->type][1]);
    put_id(a->out, rose_integer_octets(&head->id));
    if (invocation.operation)
        put_code(a->out, "operation", invocation.operation->name, invocation.operation->code);
    else if (head->type != ROSE_PDU_ERROR)
        put_code(a->out, "operation", "unknown", head->code);
    out_field(a->out, "context", "%" PRId64, context);
    access_end_with_value(a, put_details(a, head, &invocation, value), value,
                          can_have_password(head));
}

void access_transfer(struct assoc *a, struct slice apdu)
{
    struct ber_external external;
    struct acse_value value;

    if (ber_decode(&ber_type_external, apdu, &a->arena, &external, NULL, NULL) == X4_OK &&
        acse_user_information(&(struct ber_list){&external, 1}, &value) == X4_OK)
        dump_pdu(a, value.context, value.tlv);
    else
        dump_pdu(a, 0, apdu);
}

/* ---- P-DATA ---------------------------------------------------------------------------------- */

static struct slice values_in(const struct p_user_data *data, size_t i)
{
    const struct p_values *values = &BER_ITEM(data->full, struct p_pdv_list, i)->values;

    return values->which == 2 ? values->octets : values->single;
}

/* Takes the next TLV off the front, or all that is left if it is malformed. */
static struct slice next_pdu(struct slice *values)
{
    struct ber_walk walk = ber_walk(*values);
    struct ber_node node = {.raw = SLICE_NONE};

    ber_walk_next(&walk, &node);
    *values = walk.rest;
    return node.raw;
}

/* If the capture has begun after the bind, only the form of the data can tell. */
static bool has_operations(const struct assoc *a, const struct p_user_data *data)
{
    struct rose_reader reader;
    struct slice value;

    if (data->which != 2 || data->full.count == 0)
        return false;
    return a->access.context || read_whole(values_in(data, 0), &reader, &value);
}

bool access_data(struct assoc *a, const struct p_user_data *data)
{
    if (!has_operations(a, data))
        return false;
    for (size_t i = 0; i < data->full.count; i++) {
        for (struct slice rest = values_in(data, i); rest.len;)
            dump_pdu(a, BER_ITEM(data->full, struct p_pdv_list, i)->context, next_pdu(&rest));
    }
    return true;
}

/* A segment, or a piece of a reliable transfer, cannot be judged by itself, and so it counts. */
bool access_may_have_password(struct assoc *a, struct slice data)
{
    struct p_user_data user;
    struct rose_reader reader;
    struct slice value;

    if (ber_decode(&p_type_user_data, data, &a->arena, &user, NULL, NULL) != X4_OK ||
        !has_operations(a, &user))
        return a->access.context || a->access.invoked[0] || a->access.invoked[1];
    for (size_t i = 0; i < user.full.count; i++) {
        for (struct slice rest = values_in(&user, i); rest.len;) {
            if (!read_whole(next_pdu(&rest), &reader, &value) || can_have_password(&reader.head))
                return true;
        }
    }
    return false;
}
