/* SPDX-License-Identifier: Apache-2.0 */
/* The table of all paths that x400-admin answers. A row has the method, the path, the rights that
 * it needs, the greatest length of the body, and the handler. The first row that fits a request is
 * used. */
#include "prog/x400-admin/applications/applications.h"
#include "prog/x400-admin/auth/auth.h"
#include "prog/x400-admin/http/http.h"
#include "prog/x400-admin/mail/mail.h"
#include "prog/x400-admin/proxy/proxy.h"
#include "prog/x400-admin/setup.h"

enum { FORM_MAX = 4096 };

const struct handler console_handlers[] = {
    {"GET", "/session", 0, 0, auth_show_session},
    {"POST", "/session", 0, FORM_MAX, auth_sign_in},
    {"DELETE", "/session", 0, FORM_MAX, auth_sign_out},
    {"POST", "/session/activity", API_VIEW, FORM_MAX, auth_note_activity},
    {"GET", "/sessions", API_VIEW, 0, auth_list_sessions},
    {"DELETE", "/sessions/", API_VIEW, FORM_MAX, auth_end_session},
    {"POST", "/password", API_VIEW, FORM_MAX, auth_set_password},
    {"POST", "/totp/secret", API_VIEW, FORM_MAX, auth_offer_totp},
    {"POST", "/totp", API_VIEW, FORM_MAX, auth_set_totp},
    {"PATCH", "/preferences", API_VIEW, FORM_MAX, auth_set_preferences},
    {"GET", "/live", API_VIEW, 0, proxy_live_stream},
    {"GET", "/decode/tree", API_CONTENTS, 0, decode_tree},
    {"GET", "/decode/reading", API_CONTENTS, 0, decode_reading},
    {"GET", "/decode/part", API_CONTENTS, 0, decode_part},
    {"GET", "/decode/subjects", API_CONTENTS, 0, decode_subjects},
    {"GET", "/decode/receipts", API_CONTENTS, 0, decode_receipts},
    {"GET", "/export/archive", API_CONTENTS, 0, archive_export},
    {"POST", "/compose", API_OPERATE, COMPOSE_BODY_MAX, compose_and_submit},
    {"GET", "/api/v1/mail/openapi.json", 0, 0, mail_api_describe},
    {NULL, "/api/v1/mail/", API_VIEW, COMPOSE_BODY_MAX, mail_api_answer, mail_api_begin,
     mail_api_take, .accepts_tokens = true},
    {NULL, "/api/", API_VIEW, UINT64_MAX, proxy_end, proxy_begin, proxy_take},
    {"GET", "/peers/", API_VIEW, 0, proxy_to_peer},
    {"GET", "/", 0, 0, page_serve},
    {"HEAD", "/", 0, 0, page_serve},
    {.path = NULL},
};
