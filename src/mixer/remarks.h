/* SPDX-License-Identifier: Apache-2.0 */
/* What the gateway tells X.400 readers about a header, each as a text at the end of the body. Mail
 * that goes back to the Internet has its header again, and leaves without them. */
#pragma once

enum mixer_remark {
    MIXER_REMARK_SUBJECT,
    MIXER_REMARK_NAME,
    MIXER_REMARK_AUTHOR,
    MIXER_REMARK_REPLY_TO,
    MIXER_REMARKS,
};

/* Without its line end. */
const char *mixer_remark(enum mixer_remark which);
