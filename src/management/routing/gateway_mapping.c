/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the API's question how a gateway to Internet mail would map an address, in either
 * direction. It uses the gateway's own rules from the configuration, so x400gw need not be
 * running. */
#include "base/limits.h"
#include "conf/directory/index/gateway.h"
#include "management/common/handlers.h"

void control_gateway_map(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct directory *directory = mta_directory(control_mta(ctx));
    const char *address = admin_query_text(query, "address");
    const struct conf_object *gateway;
    json_t *answer = NULL;
    struct buf why;
    int error;

    if (!address) {
        admin_reply_error(reply, X4_ESYNTAX, "address: missing");
        return;
    }
    buf_init(&why, LIMIT_EVENT_TEXT);
    gateway = conf_gateway_find(directory, admin_query_text(query, "gateway"), &why);
    error =
        gateway ? conf_gateway_explain(directory, gateway, address, &answer, &why) : X4_ENOTFOUND;
    if (error)
        admin_reply_error(reply, error, "%.*s", SLICE_ARG(buf_view(&why)));
    else
        admin_reply_json(reply, answer);
    buf_free(&why);
}
