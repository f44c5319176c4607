/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a route query describes mail from the Internet, and applies the checks that
 * x400gw makes at MAIL and RCPT; see gateway_entry.h. */
#include "management/routing/gateway_entry.h"

#include "base/limits.h"
#include "base/scan.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "conf/directory/index/typed_address.h"
#include "mta/config/config.h"
#include "mta/forecast/question.h"

/* The mail as one gateway would see it. */
struct arrival {
    const struct mta *mta;
    const struct mta_route_question *question;
    const struct conf_object *gateway;
    struct address_mapper mapper;
    struct arena *arena;
    struct slice sender;    /* empty unless the originator is an Internet user of this gateway */
    struct slice recipient; /* empty unless it was typed as an Internet address */
};

/* An Internet user behind a partner's gateway has another O/R address than behind ours. */
static int find_sender(struct arrival *a)
{
    const struct or_address *originator;
    struct address_result there, back;
    int error;

    if (!mta_question_has_originator(a->question))
        return X4_OK;
    originator = &a->question->sent_as->originator.address;
    error = address_to_internet(&a->mapper, originator, ADDRESS_ORIGINATOR, a->arena, &there);
    if (error || there.refusal || there.rule != ADDRESS_BY_DDA)
        return error;
    error = address_to_x400(&a->mapper, there.internet, ADDRESS_ORIGINATOR, a->arena, &back);
    if (!error && !back.refusal && or_address_equal(&back.x400.address, originator))
        a->sender = there.internet;
    return error;
}

static bool comes_from_internet(const struct arrival *a)
{
    const struct directory *directory = mta_directory(a->mta);
    const struct mta_route_question *q = a->question;

    if (q->from && conf_gateway_behind(directory, directory_find(directory, q->from)) != a->gateway)
        return false;
    if (a->sender.len)
        return true;
    /* The connector to another of our MTAs also carries mail that is not from its gateway. */
    if (q->from)
        return !conf_gateway_is_elsewhere(directory, a->gateway, mta_server(a->mta));
    /* With no sender at all, an address in another domain is asked about as outbound mail. */
    return !mta_question_has_originator(q) && address_is_for_x400(a->mapper.map, a->recipient);
}

static int refuse(const struct arrival *a, struct slice address, const struct address_refusal *why,
                  struct gateway_entry *out)
{
    const bool is_assumed = !a->question->from && !a->sender.len;

    out->refusal = arena_printf(a->arena, "the gateway %s refuses %.*s with %u %u.%u.%u: %s",
                                conf_dn_leaf(a->gateway->dn), SLICE_ARG(address), why->code,
                                why->class_, why->subject, why->detail, why->text);
    if (is_assumed && !out->caveat)
        out->caveat = "This applies to mail from the Internet. To test mail from X.400, specify "
                      "its sender";
    return out->refusal ? X4_OK : X4_ENOMEM;
}

static int check_addresses(const struct arrival *a, struct gateway_entry *out)
{
    const struct address_refusal *of_sender = address_check_sender(a->mapper.map, a->sender);
    struct address_result to;
    int error;

    *out = (struct gateway_entry){.refusal = NULL};
    if (of_sender)
        return refuse(a, a->sender, of_sender, out);
    if (!a->recipient.len)
        return X4_OK;
    error = address_to_x400(&a->mapper, a->recipient, ADDRESS_RECIPIENT, a->arena, &to);
    if (error)
        return error;
    if (to.rule == ADDRESS_BY_SHORT) {
        out->caveat = "The gateway accepts a short address only after it has used that address "
                      "in outbound mail";
        return X4_OK;
    }
    if (to.rule != ADDRESS_BY_ALIAS && scan_has_any(a->recipient, "+") &&
        address_is_for_x400(a->mapper.map, a->recipient))
        out->caveat = "The gateway may remove an extension that begins with +, so also test the "
                      "address without it";
    out->is_unknown = to.refusal != NULL;
    return to.refusal ? refuse(a, a->recipient, to.refusal, out) : X4_OK;
}

/* A recipient's name may look like an Internet address. */
static struct slice internet_address_in(const struct directory *directory, const char *typed,
                                        struct arena *arena)
{
    struct conf_meant meant = {.gateway = NULL};
    struct buf why;

    buf_init(&why, LIMIT_EVENT_TEXT);
    if (conf_typed_kind(typed) == CONF_TYPED_INTERNET)
        (void)conf_meant_address(directory, (struct conf_typed){typed, ADDRESS_HEADING}, arena,
                                 &meant, &why);
    buf_free(&why);
    return meant.gateway ? conf_bare_internet_address(slice_str(typed)) : SLICE_NONE;
}

/* The mail is refused only if no gateway through which it could arrive accepts it. */
int gateway_entry_check(const struct mta *mta, const struct mta_route_question *question,
                        const char *typed, struct arena *arena, struct gateway_entry *out)
{
    const struct directory *directory = mta_directory(mta);
    const struct slice recipient = internet_address_in(directory, typed, arena);
    const struct conf_object *gateway = NULL;

    *out = (struct gateway_entry){.refusal = NULL};
    while ((gateway = directory_next(directory, CONF_GATEWAY, gateway))) {
        struct arrival a = {mta,     question,
                            gateway, {conf_gateway_map(directory, gateway)},
                            arena,   .recipient = recipient};
        int error = find_sender(&a);

        if (error)
            return error;
        if (!comes_from_internet(&a))
            continue;
        error = check_addresses(&a, out);
        if (error || !out->refusal)
            return error;
    }
    return X4_OK;
}
