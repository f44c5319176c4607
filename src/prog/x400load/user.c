/* SPDX-License-Identifier: Apache-2.0 */
/* What the senders and the takers need to bind as users, over P3 or P7. */
#include "prog/x400load/load.h"

#include "io/file.h"

static int load_certificate(struct load *load, const char *path, struct buf *why)
{
    char unreadable[TLS_TEXT];
    const char *problem;
    struct buf text;

    buf_init(&text, LIMIT_TSDU);
    problem = io_file_read(path, &text);
    if (!problem)
        load->certificate = tls_bundle_parse(
            TLS_CERTIFICATES, &(struct tls_files){.text = buf_view(&text)}, unreadable);
    buf_free(&text);
    load->expected = (struct tls_expected){.pinned = load->certificate, .name = ""};
    if (load->certificate)
        return X4_OK;
    buf_printf(why, "%s: %s", path, problem ? problem : unreadable);
    return X4_EINVAL;
}

int users_prepare(struct load *load, struct buf *why)
{
    const struct load_settings *s = load->settings;
    const int error = s->certificate ? load_certificate(load, s->certificate, why) : X4_OK;

    if (error || s->protocol == LOAD_P1)
        return error;
    return message_name(s->originator, 1, &load->users, &load->originator, why);
}

struct agent_params user_params(const struct load *load, enum load_protocol protocol,
                                const struct io_addr *at, const struct or_name *name)
{
    const struct load_settings *s = load->settings;

    return (struct agent_params){
        .protocol = protocol == LOAD_P3 ? AGENT_P3 : AGENT_P7,
        .connect = {.remote = *at,
                    .local = s->has_from ? &s->from : NULL,
                    .timeout_ms = LOAD_TIMEOUT_MS},
        .called.tsel = slice_str(s->tsel),
        .tls = load->certificate ? &load->expected : NULL,
        .user = name,
        .password = slice_str(s->user_password),
        .timeout_ms = LOAD_TIMEOUT_MS,
    };
}
