/* SPDX-License-Identifier: Apache-2.0 */
/* Issues and checks the stamps of verified tokens (token_stamp.h). */
#include "api/server/token_stamp.h"

#include "api/server/core/core.h"

#include <inttypes.h>
#include <stdio.h>

void admin_reply_token_stamp(const struct admin_reply *reply, char stamp[ADMIN_STAMP_TEXT])
{
    const struct directory *directory =
        request_directory((const struct request *)(const void *)reply);

    snprintf(stamp, ADMIN_STAMP_TEXT, "%" PRId64 "-%" PRId64, directory_revision(directory),
             reply->admin->token_epoch);
}

void admin_reply_note_revocation(const struct admin_reply *reply)
{
    reply->admin->token_epoch++;
}

void admin_check_token_stamp(struct admin_reply *reply)
{
    const char *presented =
        MHD_lookup_connection_value(reply->connection, MHD_HEADER_KIND, "X400-Token-Stamp");
    char current[ADMIN_STAMP_TEXT];

    if (!presented)
        return;
    admin_reply_token_stamp(reply, current);
    if (strcmp(presented, current) != 0)
        admin_reply_status(reply, MHD_HTTP_PRECONDITION_FAILED, "changed",
                           "the token must be verified again");
}
