/* SPDX-License-Identifier: Apache-2.0 */
/* All that x400-admin answers. The first row that fits counts. */
#include "prog/x400-admin/live.h"
#include "prog/x400-admin/mail.h"
#include "prog/x400-admin/page.h"
#include "prog/x400-admin/relay.h"
#include "prog/x400-admin/signin.h"

enum { FORM_MAX = 4096 };

static const struct handler handlers[] = {
    {"GET", "/session", 0, 0, signin_show},
    {"POST", "/session", 0, FORM_MAX, signin_enter},
    {"DELETE", "/session", 0, FORM_MAX, signin_leave},
    {"POST", "/session/activity", API_VIEW, FORM_MAX, signin_stay},
    {"GET", "/sessions", API_VIEW, 0, signin_list},
    {"DELETE", "/sessions/", API_VIEW, FORM_MAX, signin_end_other},
    {"POST", "/password", API_VIEW, FORM_MAX, signin_set_password},
    {"POST", "/totp/secret", API_VIEW, FORM_MAX, signin_offer_totp},
    {"POST", "/totp", API_VIEW, FORM_MAX, signin_set_totp},
    {"PATCH", "/preferences", API_VIEW, FORM_MAX, signin_set_preferences},
    {"GET", "/live", API_VIEW, 0, live_follow},
    {"GET", "/decode/tree", API_CONTENTS, 0, decode_tree},
    {"GET", "/decode/reading", API_CONTENTS, 0, decode_reading},
    {"GET", "/decode/part", API_CONTENTS, 0, decode_part},
    {"GET", "/decode/subjects", API_CONTENTS, 0, decode_subjects},
    {"POST", "/compose", API_OPERATE, COMPOSE_BODY_MAX, compose_and_submit},
    {NULL, "/api/", API_VIEW, UINT64_MAX, relay_end, relay_begin, relay_take},
    {"GET", "/peers/", API_VIEW, 0, relay_to_peer},
    {"GET", "/", 0, 0, page_serve},
    {"HEAD", "/", 0, 0, page_serve},
};

const struct handler *handler_find(const char *method, const char *target)
{
    for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++) {
        const struct handler *h = &handlers[i];
        const size_t len = strlen(h->path);

        if ((!h->method || strcmp(h->method, method) == 0) && strncmp(h->path, target, len) == 0 &&
            (h->path[len - 1] == '/' || strcspn(target, "?") == len))
            return h;
    }
    return NULL;
}
