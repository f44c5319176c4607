/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the log of a daemon with the sinks that its configuration names: standard error, the
 * system's log, and files. */
#include "base/error.h"
#include "daemon/daemon.h"

#include <errno.h>
#include <stdio.h>

int daemon_open_log(const char *program, const struct conf_object *conf, struct log **out,
                    char *text, size_t size)
{
    int error;

    *out = log_new();
    for (size_t i = 0; *out && i < conf_count(conf, "log"); i++) {
        int level;
        const char *to = conf_sink(conf, "log", i, &level);

        error = log_add_named(*out, (enum event_severity)level, to, program);
        if (error) {
            snprintf(text, size, "log %s: %s", to,
                     error == X4_ENOMEM ? x4_strerror(error) : strerror(errno));
            log_free(out);
            return error;
        }
    }
    error = *out ? log_write_behind(*out) : X4_ENOMEM;
    if (error) {
        snprintf(text, size, "%s", x4_strerror(error));
        log_free(out);
    }
    return error;
}
