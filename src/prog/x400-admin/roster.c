/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400-admin/roster.h"

#include "prog/x400-admin/audit.h"
#include "prog/x400-admin/member.h"
#include "prog/x400-admin/sessions.h"
#include "prog/x400-admin/state.h"

#include <stdio.h>

void roster_end(struct console *c, const char *key, const char *why)
{
    json_t *session = sessions_get(c->sessions, key);

    if (sessions_end(c->sessions, key))
        AUDIT(c, EVENT_SIGNED_OUT, EV_STR("user", member_text(session, "name")),
              EV_STR("from", member_text(session, "from")), EV_STR("detail", why));
    json_decref(session);
}

void roster_sweep(struct console *c)
{
    json_t *all = sessions_export(c->sessions), *open = json_object_get(all, "sessions"), *session;
    const int64_t now = clock_wall_ms();
    const char *key;

    json_object_foreach(open, key, session)
    {
        json_t *account = accounts_by_name(c->accounts, member_text(session, "account"), now);
        const char *why = sessions_why_over(c->sessions, session, account, now);

        if (why)
            roster_end(c, key, why);
        json_decref(account);
    }
    json_decref(all);
}

void roster_refresh(struct console *c, struct call_result *result)
{
    const struct call_params params = {.method = "GET", .target = "/v1/accounts", .patience_s = 5};
    const uint64_t ticket = accounts_ticket(c->accounts);

    if (accounts_set(c->accounts, call_json(c, &params, NULL, result), ticket)) {
        roster_sweep(c);
        state_save(c);
    }
}

json_t *roster_first_account(struct console *c)
{
    json_t *list = accounts_all(c->accounts);
    const bool none = list && json_array_size(list) == 0;

    json_decref(list);
    if (none && c->config_file)
        return json_sprintf("x400-admin -c %s --first-account NAME", c->config_file);
    return none ? json_string("sudo x400-admin --first-account NAME") : NULL;
}
