/* SPDX-License-Identifier: Apache-2.0 */
#include "server_cpu.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

double server_seconds(void)
{
    const char *server = getenv("X400_TEST_SERVER");
    char path[128];
    double seconds = 0;
    FILE *children;
    int pid;

    if (!server)
        return 0;
    snprintf(path, sizeof(path), "/proc/%s/task/%s/children", server, server);
    children = fopen(path, "r");
    if (!children) {
        perror(path);
        exit(1);
    }
    while (fscanf(children, "%d", &pid) == 1) {
        struct timespec t;
        clockid_t clock;

        if (clock_getcpuclockid(pid, &clock) == 0 && clock_gettime(clock, &t) == 0)
            seconds += (double)t.tv_sec + (double)t.tv_nsec / 1e9;
    }
    fclose(children);
    return seconds;
}
