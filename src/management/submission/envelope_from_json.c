/* SPDX-License-Identifier: Apache-2.0 */
/* Runs ua/envelope_reader.h as a task, and adds what only the MTA knows. */
#include "management/submission/envelope_from_json.h"

#include "base/error.h"
#include "base/limits.h"
#include "management/common/task.h"
#include "ua/envelope_reader.h"

#include <stdio.h>

struct control_envelope {
    struct task task;
    struct arena scratch; /* for one address at a time */
    json_t *json;
    struct ua_envelope_reader reader;
    bool begun;        /* Everything but the recipients has been read. */
    struct buf stored; /* the result */
};

static int begin(struct control_envelope *r)
{
    struct mta *mta = control_mta(r->task.c);
    const int error = ua_envelope_begin(&r->reader);

    r->reader.s.own = mta_identity(mta);
    r->reader.s.now_ms = mta_wall(mta);
    return error ? error : mta_new_identifier(mta, &r->task.arena, &r->reader.s.identifier);
}

static void clear(void *ctx)
{
    struct control_envelope *r = ctx;

    json_decref(r->json);
    buf_free(&r->stored);
    arena_free(&r->scratch);
}

struct control_envelope *control_envelope_new(struct control *c, enum mts_kind kind,
                                              const json_t *json)
{
    struct control_envelope *r = task_new(c, NULL, sizeof(*r), clear);

    if (!r)
        return NULL;
    r->json = json_incref((json_t *)(uintptr_t)json);
    r->reader = (struct ua_envelope_reader){
        .json = json, .arena = &r->task.arena, .scratch = &r->scratch, .s.kind = kind};
    arena_init(&r->scratch, CONTROL_ARENA);
    buf_init(&r->stored, LIMIT_ENVELOPE);
    return r;
}

const char *control_envelope_why(const struct control_envelope *r)
{
    return r->reader.why;
}

int control_envelope_read(struct control_envelope *r, struct slice *stored)
{
    int error = X4_OK;

    *stored = SLICE_NONE;
    if (!r->begun) {
        r->begun = true;
        error = begin(r);
    }
    if (error)
        return error;
    if (ua_envelope_has_more(&r->reader))
        return ua_envelope_read_recipients(&r->reader, CONTROL_NAMES_AT_ONCE);
    error = mts_submit(&r->reader.s, &r->stored);
    if (error)
        snprintf(r->reader.why, sizeof(r->reader.why), "the request is inconsistent: %s",
                 x4_strerror(error));
    else
        *stored = buf_view(&r->stored);
    return error;
}
