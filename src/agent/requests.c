/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the arguments of a user agent's operations, and invokes them. Only what X.413 had in 1988
 * is asked of a message store, so that every store understands it. */
#include "agent/internal.h"

#include "p3/bind.h"

enum { PIECE = 64 * 1024 };

static bool is_ready(const struct agent *a)
{
    return a->is_bound && !a->operation;
}

static int record_invocation(struct agent *a, const struct rose_operation *operation, int error)
{
    if (!error)
        a->operation = operation;
    a->invocations += !error;
    link_wake(&a->link);
    return error;
}

/* Invokes an operation with an encoded argument, and frees the argument. error is the result of
 * encoding it. */
static int invoke_encoded(struct agent *a, const struct rose_operation *operation,
                          struct buf *argument, void *tag, int error)
{
    const bool may_overlap = tag && a->operation == operation;

    if (!error && !is_ready(a) && !may_overlap)
        error = X4_ESTATE;
    if (!error && (operation == &p3_change_credentials || operation == &ms_register))
        rose_note_passwords(a->link.rose, buf_view(argument));
    if (!error)
        error = record_invocation(a, operation,
                                  rose_invoke(a->link.rose, operation, buf_view(argument), tag));
    buf_wipe(argument);
    return error;
}

int agent_invoke(struct agent *a, const struct rose_operation *operation, const void *argument)
{
    struct buf encoded;

    buf_init(&encoded, LIMIT_ENVELOPE);
    return invoke_encoded(a, operation, &encoded, NULL,
                          ber_encode(operation->argument, argument, &encoded, NULL));
}

/* ---- submission and administration ----------------------------------------------------------- */

int agent_submit(struct agent *a, struct slice prefix, const struct ipm_source *rest)
{
    if (!is_ready(a))
        return X4_ESTATE;
    buf_reset(&a->prefix);
    buf_slice(&a->prefix, prefix);
    if (a->prefix.error)
        return a->prefix.error;
    a->rest = *rest;
    a->rest_sent = 0;
    return record_invocation(
        a, &p3_message_submission,
        rose_invoke_streamed(a->link.rose, &p3_message_submission, prefix.len + rest->len, NULL));
}

void agent_send_more(struct agent *a, size_t want)
{
    uint8_t piece[PIECE];
    const size_t len = want < PIECE ? want : PIECE;
    const struct slice head = slice_sub(buf_view(&a->prefix), 0, len);

    memcpy(piece, head.p, head.len);
    if (head.len < len &&
        ipm_source_read(&a->rest, a->rest_sent, piece + head.len, len - head.len)) {
        agent_abort(a, "cannot read the complete message content");
        return;
    }
    if (head.len)
        buf_consume(&a->prefix, head.len);
    a->rest_sent += len - head.len;
    rose_send(a->link.rose, slice_make(piece, len));
}

bool agent_is_in_doubt(const struct agent *a)
{
    if (a->operation == &p3_message_submission)
        return !a->prefix.len && a->rest_sent == a->rest.len;
    return a->operation != NULL;
}

int agent_probe(struct agent *a, const struct mts_envelope *envelope)
{
    struct buf encoded;

    buf_init(&encoded, LIMIT_ENVELOPE);
    return invoke_encoded(a, &p3_probe_submission, &encoded, NULL,
                          p3_probe_argument(envelope, &encoded));
}

struct mts_credentials agent_credentials(struct slice password)
{
    struct mts_credentials credentials = {.which = MTS_PASSWORD_IA5, .password = password};

    for (size_t i = 0; i < password.len; i++) {
        if (password.p[i] > INT8_MAX)
            credentials.which = MTS_PASSWORD_OCTETS;
    }
    return credentials;
}

/* A message store may pass change-credentials on to its MTA, whose password is another one. The
 * store's own is changed by register-MS. */
int agent_change_password(struct agent *a, struct slice new_password)
{
    const struct mts_credentials before = agent_credentials(a->params.password),
                                 after = agent_credentials(new_password);
    const struct p3_change_credentials at_mta = {.old_credentials = before,
                                                 .new_credentials = after};
    struct ms_change_credentials at_store = {.old_credentials = before, .new_credentials = after};

    if (a->params.protocol == AGENT_P3)
        return agent_invoke(a, &p3_change_credentials, &at_mta);
    return agent_invoke(a, &ms_register,
                        &(struct ms_register_argument){.change_credentials = &at_store});
}

/* ---- retrieval ------------------------------------------------------------------------------- */

static struct ms_filter status_is(struct slice status)
{
    return (struct ms_filter){
        .which = MS_FILTER_ITEM,
        .item = {
            .which = MS_EQUALITY,
            .assertion = {.type = ms_attribute_oid(MS_ATTR_RETRIEVAL_STATUS), .value = status}}};
}

/* The selector points to operands. */
static struct ms_selector selector_of(const struct agent_selection *s, struct ms_filter operands[2])
{
    struct ms_selector selector = {.limit = {s->limit > 0, s->limit}};

    operands[MS_NEW] = status_is(SLICE_LIT("\x02\x01\x00"));
    operands[MS_LISTED] = status_is(SLICE_LIT("\x02\x01\x01"));
    if (s->status == AGENT_NEW)
        selector.filter = operands[MS_NEW];
    else if (s->status == AGENT_UNFETCHED)
        selector.filter = (struct ms_filter){.which = MS_FILTER_OR, .operands = {operands, 2}};
    if (s->from > 0)
        selector.range =
            (struct ms_range){.which = MS_RANGE_NUMBERS, .numbers.from = {true, s->from}};
    return selector;
}

static struct ber_list requested(const enum ms_attribute_id *ids, size_t count,
                                 struct ms_attribute_selection *storage)
{
    for (size_t i = 0; i < count; i++)
        storage[i] = (struct ms_attribute_selection){.type = ms_attribute_oid(ids[i])};
    return (struct ber_list){storage, count};
}

int agent_summarize(struct agent *a, const struct agent_selection *selection)
{
    struct ms_filter operands[2];
    const struct ms_summarize_argument argument = {.selector = selector_of(selection, operands)};

    return agent_invoke(a, &ms_summarize, &argument);
}

int agent_list(struct agent *a, const struct agent_selection *selection,
               const enum ms_attribute_id *attributes, size_t count)
{
    struct ms_attribute_selection storage[MS_ATTRIBUTES];
    struct ms_filter operands[2];
    struct ms_list_argument argument = {.selector = selector_of(selection, operands)};

    if (count > MS_ATTRIBUTES)
        return X4_EINVAL;
    argument.requested = requested(attributes, count, storage);
    return agent_invoke(a, &ms_list, &argument);
}

int agent_fetch(struct agent *a, int64_t number, void *tag)
{
    static const enum ms_attribute_id whole[] = {MS_ATTR_MESSAGE_DELIVERY_ENVELOPE,
                                                 MS_ATTR_REPORT_DELIVERY_ENVELOPE,
                                                 MS_ATTR_CHILD_SEQUENCE_NUMBERS, MS_ATTR_CONTENT};
    enum { COUNT = sizeof(whole) / sizeof(whole[0]) };
    struct ms_attribute_selection storage[COUNT];
    const struct ms_fetch_argument argument = {.item = {.which = MS_BY_NUMBER, .number = number},
                                               .requested = requested(whole, COUNT, storage)};
    struct buf encoded;

    buf_init(&encoded, LIMIT_ENVELOPE);
    return invoke_encoded(a, &ms_fetch, &encoded, tag,
                          ber_encode(ms_fetch.argument, &argument, &encoded, NULL));
}

int agent_delete(struct agent *a, int64_t number)
{
    const struct ms_delete_argument argument = {
        .items = {.which = MS_BY_NUMBER, .numbers = {&number, 1}}};

    return agent_invoke(a, &ms_delete, &argument);
}

int agent_register_alert(struct agent *a, int64_t identifier, bool is_wanted)
{
    struct ms_auto_action action = {.type = MS_AUTO_ALERT, .identifier = identifier};
    struct ms_register_argument argument = {.raw = SLICE_NONE};

    if (is_wanted) {
        action.parameter = SLICE_LIT("\x31\x00"); /* no filter, and no attributes */
        argument.registrations = (struct ber_list){&action, 1};
    } else {
        argument.deregistrations = (struct ber_list){&action, 1};
    }
    return agent_invoke(a, &ms_register, &argument);
}
