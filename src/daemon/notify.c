/* SPDX-License-Identifier: Apache-2.0 */
/* Tells systemd that a daemon is ready, how it is doing, and that it stops (sd_notify(3)). */
#include "daemon/daemon.h"

#ifdef HAVE_SYSTEMD
#include <systemd/sd-daemon.h>
#endif

static void notify(const char *variable, const char *value)
{
#ifdef HAVE_SYSTEMD
    sd_notifyf(0, "%s=%s", variable, value);
#else
    (void)variable;
    (void)value;
#endif
}

void daemon_notify_ready(void)
{
    notify("READY", "1");
}

void daemon_notify_status(const char *text)
{
    notify("STATUS", text);
}

void daemon_notify_stopping(void)
{
    notify("STOPPING", "1");
}
