/* SPDX-License-Identifier: Apache-2.0 */
/* Maintains the list of this node's protocol traces. It detects when a trace has ended, and deletes
 * the file after a week, because traces contain mail. */
#include "management/traces/state.h"

#include "api/server/server.h"
#include "base/units.h"
#include "mta/core/clock.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* Only files with this suffix are listed or deleted. */
#define FILE_SUFFIX ".trace.pcapng"

enum { KEPT_DAYS = 7, RUNNING_CHECK_MS = 500 };

bool traces_is_valid_name(struct slice name)
{
    static const char allowed[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-";

    if (!name.len || name.len > TRACE_NAME_MAX || name.p[0] == '.' || name.p[0] == '-')
        return false;
    for (size_t i = 0; i < name.len; i++) {
        if (!name.p[i] || !strchr(allowed, name.p[i]))
            return false;
    }
    return true;
}

void traces_path(const struct control *c, const char *name, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, "%s/%s" FILE_SUFFIX, c->p.trace_directory, name);
}

static int64_t expiry_of(const struct kept_trace *trace)
{
    return trace->ended_ms + (int64_t)KEPT_DAYS * DAY_MS;
}

/* ---- the list -------------------------------------------------------------------------------- */

struct kept_trace *traces_add(struct traces *traces, const char *name, json_t *details,
                              const struct connector_trace *selector)
{
    struct kept_trace *trace = calloc(1, sizeof(*trace));

    if (!trace)
        return NULL;
    snprintf(trace->name, sizeof(trace->name), "%s", name);
    trace->details = details;
    trace->selector = *selector;
    list_init(&trace->selector.link);
    if (selector->file)
        connectors_add_trace(traces->task.c->p.connectors, &trace->selector);
    list_push_back(&traces->all, &trace->link);
    task_wake_in(traces, RUNNING_CHECK_MS);
    return trace;
}

static void free_trace(struct kept_trace *trace)
{
    if (trace->selector.file)
        trace_file_close(trace->selector.file);
    trace_file_release(&trace->selector.file);
    list_remove(&trace->selector.link);
    list_remove(&trace->link);
    json_decref(trace->details);
    json_decref(trace->last_reader);
    free(trace);
}

void traces_forget(struct traces *traces, struct kept_trace *trace, const char *how)
{
    CONTROL_EVENT(traces->task.c, EVENT_PROTOCOL_TRACE_DELETED, EV_STR("name", trace->name),
                  EV_STR("detail", how));
    free_trace(trace);
}

void traces_refresh(struct traces *traces)
{
    const struct control *c = traces->task.c;

    LIST_FOR(struct kept_trace, trace, &traces->all, link) {
        if (!trace->selector.file)
            continue;
        trace->status = trace_file_status(trace->selector.file);
        if (!trace->status.is_closed)
            continue;
        list_remove(&trace->selector.link);
        trace_file_release(&trace->selector.file);
        trace->ended_ms = mta_wall(c->p.mta);
        CONTROL_EVENT(c, EVENT_PROTOCOL_TRACE_ENDED, EV_STR("name", trace->name),
                      EV_INT("octets", (int64_t)trace->status.size),
                      EV_STR("detail", trace_end_text(&trace->status)));
    }
}

struct kept_trace *traces_find(struct traces *traces, const char *name)
{
    LIST_FOR(struct kept_trace, trace, &traces->all, link) {
        if (strcmp(trace->name, name) == 0)
            return trace;
    }
    return NULL;
}

struct kept_trace *traces_find_requested(struct control *c, const struct admin_query *query,
                                         struct admin_reply *reply)
{
    const char *name = x4_json_text_or(query->params, "name", "");
    struct kept_trace *trace = c->traces && c->admin ? traces_find(c->traces, name) : NULL;

    if (trace)
        traces_refresh(c->traces);
    else
        admin_reply_error(reply, X4_ENOTFOUND, "trace %s not found", name);
    return trace;
}

json_t *traces_describe(const struct traces *traces, const struct kept_trace *trace)
{
    static const char *const states[] = {
        [TRACE_RUNNING] = "running",         [TRACE_STOPPED] = "stopped",
        [TRACE_SIZE_LIMIT] = "size-limit",   [TRACE_TIME_LIMIT] = "time-limit",
        [TRACE_DISK_FULL] = "disk-full",     [TRACE_DISK_SLOW] = "disk-slow",
        [TRACE_WRITE_ERROR] = "write-error",
    };
    const struct trace_status *status = &trace->status;
    const bool is_running = trace->selector.file != NULL;
    char path[PATH_MAX];
    json_t *json;

    traces_path(traces->task.c, trace->name, path);
    json = json_pack("{s:s, s:s, s:I, s:s}", "name", trace->name, "state",
                     states[is_running ? TRACE_RUNNING : status->end], "size",
                     (json_int_t)status->size, "file", path);
    if (trace->details) {
        json_object_update(json, trace->details);
        json_object_set_new(json, "connections", json_integer(status->connections));
    }
    if (is_running)
        return json;
    json_object_set_new(json, "ended-ms", json_integer(trace->ended_ms));
    json_object_set_new(json, "expires-ms", json_integer(expiry_of(trace)));
    json_object_set_new(
        json, "reason",
        json_string(trace->details ? trace_end_text(status) : "x400d was restarted"));
    return json;
}

/* ---- expiry ---------------------------------------------------------------------------------- */

static void unlink_and_free(void *path)
{
    unlink(path);
    free(path);
}

static void expire(struct traces *traces, struct kept_trace *trace)
{
    const struct control *c = traces->task.c;
    char *path = c->admin ? malloc(PATH_MAX) : NULL;

    if (!path)
        return;
    traces_path(c, trace->name, path);
    admin_work(c->admin, unlink_and_free, NULL, path);
    traces_forget(traces, trace, "because it has expired");
}

static void check_traces(void *ctx)
{
    struct traces *traces = ctx;
    const struct clock_guard *clock = mta_clock(traces->task.c->p.mta);
    bool is_any_running = false;

    traces_refresh(traces);
    LIST_FOR_SAFE(struct kept_trace, trace, &traces->all, link) {
        if (trace->selector.file)
            is_any_running = true;
        else if (clock_guard_has_expired(clock, trace->ended_ms, (int64_t)KEPT_DAYS * DAY_MS))
            expire(traces, trace);
    }
    if (!list_empty(&traces->all))
        task_wake_in(traces, is_any_running ? RUNNING_CHECK_MS : MINUTE_MS);
}

/* ---- start and stop -------------------------------------------------------------------------- */

static void adopt_file(struct traces *traces, DIR *directory, const char *file_name)
{
    const struct slice whole = slice_str(file_name);
    const size_t suffix_len = strlen(FILE_SUFFIX);
    const struct slice name =
        slice_sub(whole, 0, whole.len > suffix_len ? whole.len - suffix_len : 0);
    char text[TRACE_NAME_MAX + 1];
    struct kept_trace *trace;
    struct stat file;

    if (!traces_is_valid_name(name) || strcmp(file_name + name.len, FILE_SUFFIX) != 0)
        return;
    if (fstatat(dirfd(directory), file_name, &file, AT_SYMLINK_NOFOLLOW) != 0 ||
        !S_ISREG(file.st_mode) || file.st_uid != geteuid())
        return;
    snprintf(text, sizeof(text), "%.*s", SLICE_ARG(name));
    trace = traces_add(traces, text, NULL, &(struct connector_trace){.file = NULL});
    if (!trace)
        return;
    trace->status = (struct trace_status){TRACE_STOPPED, true, (uint64_t)file.st_size};
    trace->ended_ms = (int64_t)file.st_mtime * SECOND_MS;
}

static void clear(void *ctx)
{
    struct traces *traces = ctx;

    LIST_FOR_SAFE(struct kept_trace, trace, &traces->all, link)
        free_trace(trace);
}

struct traces *traces_new(struct control *c)
{
    struct traces *traces = task_new_with_timer(c, NULL, sizeof(*traces), clear, check_traces);
    DIR *directory;

    if (!traces)
        return NULL;
    list_init(&traces->all);
    directory = c->p.trace_directory ? opendir(c->p.trace_directory) : NULL;
    if (!directory)
        return traces;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;)
        adopt_file(traces, directory, entry->d_name);
    closedir(directory);
    return traces;
}
