/* SPDX-License-Identifier: Apache-2.0 */
/* Implements /v1/address, which resolves a name or an Internet address to an O/R address. Programs
 * call it before composing a message, because the heading also needs the O/R address. */
#include "api/spec/rights.h"
#include "base/limits.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/index/typed_address.h"
#include "management/common/handlers.h"
#include "management/routing/routing.h"

bool control_read_name(void *task, const char *prefix, struct conf_typed typed, struct or_name *out)
{
    struct task *t = task;
    struct buf why;
    int error;

    buf_init(&why, LIMIT_EVENT_TEXT);
    error = conf_meant_name(mta_directory(control_mta(t->c)), typed, &t->arena, out, &why);
    if (error)
        task_refuse(t, error, "%s%.*s", prefix, SLICE_ARG(buf_view(&why)));
    buf_free(&why);
    return !error;
}

static const char *holder_of(const struct directory *directory, const struct conf_meant *meant)
{
    const struct conf_object *holder =
        meant->recipient ? NULL : conf_recipient_at(directory, meant->address);

    return holder ? holder->dn : NULL;
}

/* x400drop may look up its partners, but must not learn which mailboxes exist. */
static bool is_partner(const struct conf_meant *meant)
{
    return meant->recipient && meant->recipient->class_->id == CONF_CONTACT;
}

void control_meant_address(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct conf_typed typed = {admin_query_text(query, "text"),
                                     admin_query_flag(query, "sender") ? ADDRESS_ORIGINATOR
                                                                       : ADDRESS_HEADING};
    /* An application may learn whether a name resolves, but not which similar names exist. */
    const bool hides_suggestions =
        admin_reply_rights(reply) & API_TOKEN && conf_typed_kind(typed.text) == CONF_TYPED_NAME;
    struct conf_meant meant;
    struct arena arena;
    struct buf why;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    error = conf_meant_address(mta_directory(control_mta(ctx)), typed, &arena, &meant, &why);
    if (admin_reply_rights(reply) == API_DROP && error != X4_ENOMEM &&
        (error || !is_partner(&meant)))
        admin_reply_error(reply, X4_ESYNTAX, "'%.200s' is not a contact", typed.text);
    else if (error == X4_ESYNTAX && hides_suggestions)
        admin_reply_error(reply, error,
                          "'%.200s' is unknown or ambiguous; use the exact name of a mailbox, list "
                          "or contact, an O/R address, or an uppercase AFTN address for which the "
                          "MTA has an address mapping",
                          typed.text);
    else if (error)
        admin_reply_error(reply, error, "%.*s", SLICE_ARG(buf_view(&why)));
    else
        admin_reply_json(reply,
                         json_pack("{s:s, s:s*, s:s*, s:s*}", "address", meant.address, "holder",
                                   holder_of(mta_directory(control_mta(ctx)), &meant), "recipient",
                                   meant.recipient ? meant.recipient->dn : NULL, "gateway",
                                   meant.gateway ? meant.gateway->dn : NULL));
    buf_free(&why);
    arena_free(&arena);
}
