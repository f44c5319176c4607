/* SPDX-License-Identifier: Apache-2.0 */
/* Implements GET /v1/partner, which returns the connection details that a partner needs to reach
 * this MTA. Most details come from the configuration (conf/directory/edit/partner_sheet.h). This
 * file adds those that are only known at run time: the host name, a dynamically assigned port, the
 * names in the certificate, and the source addresses. */
#include "base/error.h"
#include "conf/directory/edit/partner_sheet.h"
#include "management/common/context.h"
#include "management/common/handlers.h"

#include <stdlib.h>
#include <sys/utsname.h>

/* Finds the connector and its stack, or the main stack if dn is NULL. On failure, sends an error
 * reply and returns false. */
static bool find_connector_and_stack(const struct mta *mta, const char *dn,
                                     struct conf_own_facts *out, struct admin_reply *reply)
{
    const struct directory *directory = mta_directory(mta);

    out->connector = dn ? directory_find(directory, dn) : NULL;
    if (dn && (!out->connector || out->connector->class_ != conf_class(CONF_CONNECTOR))) {
        admin_reply_error(reply, X4_ENOTFOUND, "X.400 connector %s does not exist", dn);
        return false;
    }
    out->stack = dn ? directory_follow(directory, out->connector, "stack")
                    : conf_main_stack(directory, mta_server(mta));
    if (!out->stack)
        admin_reply_error(reply, X4_ESTATE,
                          "no stack is configured to accept connections from other MTAs");
    return out->stack != NULL;
}

static int port_of(const struct control *c, const struct conf_object *stack)
{
    json_t *listeners = connectors_listeners(c->p.connectors);
    int port = (int)conf_int(stack, "port");

    JSON_FOR(listener, listeners) {
        const char *colon = strrchr(x4_json_text_or(listener, "local", ""), ':');

        if (!port && colon && conf_dn_equal(x4_json_text_or(listener, "stack", ""), stack->dn))
            port = (int)strtol(colon + 1, NULL, 10);
    }
    json_decref(listeners);
    return port;
}

static const char *certificate_names(const json_t *files, const struct conf_object *stack)
{
    const char *path = conf_str(stack, "certificate");

    for (size_t i = 0; path && i < json_array_size(files); i++) {
        const json_t *file = json_array_get(files, i);

        if (x4_json_text_is(file, "attribute", "certificate") &&
            x4_json_text_is(file, "file", path))
            return x4_json_text(json_array_get(json_object_get(file, "contents"), 0), "names");
    }
    return NULL;
}

void control_partner(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;
    const struct directory *directory = mta_directory(c->p.mta);
    struct conf_own_facts facts = {.stack = NULL};
    const char *password = NULL;
    json_t *files, *remark = NULL;
    struct utsname machine;
    struct buf sheet;

    if (!find_connector_and_stack(c->p.mta, admin_query_text(query, "connector"), &facts, reply))
        return;
    files = trust_describe_files(c->p.connectors);
    facts.host_name = uname(&machine) == 0 ? machine.nodename : c->p.node;
    facts.port = port_of(c, facts.stack);
    facts.certificate_names = certificate_names(files, facts.stack);
    if (facts.connector)
        facts.partner_hosts = connectors_partner_hosts(c->p.connectors, facts.connector->dn);
    buf_init(&sheet, CONTROL_ARENA);
    if (!conf_partner_sheet_print(directory, &facts, &sheet))
        remark = json_sprintf("%s is the local host name; if partners connect to a different name, "
                              "set public-hosts on the stack %s",
                              facts.host_name, conf_dn_leaf(facts.stack->dn));
    if (admin_query_flag(query, "secrets")) {
        password = conf_own_password(directory, &facts);
        CONTROL_EVENT(c, EVENT_OWN_PASSWORD_SHOWN, EV_STR("user", admin_reply_user(reply)),
                      EV_STR("partner", facts.connector ? facts.connector->dn : "its partners"));
    }
    admin_reply_json(reply, json_pack("{s:s, s:b, s:s*, s:o*}", "sheet", buf_cstr(&sheet),
                                      "has-password", conf_own_password(directory, &facts) != NULL,
                                      "password", password, "remark", remark));
    buf_free(&sheet);
    json_decref(facts.partner_hosts);
    json_decref(files);
}
