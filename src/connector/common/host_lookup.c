/* SPDX-License-Identifier: Apache-2.0 */
/* Hosts, as the API shows them: those of a connector, and names that are not configured yet. */
#include "connector/x400/state/state.h"

#include "base/error.h"
#include "conf/values.h"
#include "connector/x400/profile/identify.h"

#include <stdlib.h>

enum { QUESTIONS_MAX = 16, PATIENCE_MS = 10 * 1000 };

struct question {
    struct list link; /* in x400.questions */
    struct x400 *x;
    struct io_lookup *lookup;
    struct io_timer *timer;
    connector_answer_fn *done;
    void *ctx;
    char name[];
};

static const char *error_text(int error)
{
    switch (error) {
    case X4_OK: return NULL;
    case X4_ENOTFOUND: return "no such host";
    case X4_ENET:
    case X4_ETIMEOUT: return "no answer from the name server";
    default: return x4_strerror(error);
    }
}

static json_t *name_json(const char *name, int error, const struct io_addr *addrs, unsigned count)
{
    json_t *list = json_array();
    char text[IO_ADDR_TEXT];

    for (unsigned i = 0; i < count && i < X400_HOST_ADDRESSES; i++) {
        io_addr_print(&addrs[i], false, text);
        json_array_append_new(list, json_string(text));
    }
    return json_pack("{s:s, s:o, s:s*}", "name", name, "addresses", list, "error",
                     error_text(error));
}

json_t *x400_host_names(const struct x400 *x, const char *dn)
{
    const struct x400_connector *c = x400_find(x, dn);
    json_t *list = c ? json_array() : NULL;

    for (unsigned i = 0; list && i < c->profile.host_count; i++) {
        const struct x400_host *h = &c->profile.host[i];

        if (!h->is_prefix)
            json_array_append_new(list, name_json(h->name, h->error, h->found, h->found_count));
    }
    return list;
}

bool x400_lacks_address(const struct x400 *x, const char *dn, const struct io_addr *caller,
                        struct slice mta_name)
{
    const struct x400_connector *c = x400_find(x, dn);

    return c && c->profile.evidence & 1u << CONF_BY_ADDRESS &&
           !x400_host_matches(&c->profile, caller) &&
           p1_name_equal(mta_name, slice_str(c->profile.remote_name), false);
}

/* ---- names that are not configured ----------------------------------------------------------- */

static void finish(struct question *q, int error, const struct io_addr *addrs, unsigned count)
{
    q->x->io->ops->resolve_end(&q->lookup);
    if (q->timer)
        q->x->io->ops->timer_free(&q->timer);
    list_remove(&q->link);
    q->x->question_count--;
    q->done(q->ctx, name_json(q->name, error, addrs, count));
    free(q);
}

static void answered(void *ctx, int error, const struct io_addr *addrs, unsigned count)
{
    struct question *q = ctx;

    q->lookup = NULL;
    finish(q, error, addrs, count);
}

static void give_up(void *ctx)
{
    finish(ctx, X4_ETIMEOUT, NULL, 0);
}

static void ask(struct question *q)
{
    /* As a doubtful one, it cannot delay the names that mail depends on. */
    const struct io_resolve_params params = {
        .name = q->name, .doubtful = true, .done = answered, .ctx = q};
    struct io *io = q->x->io;
    int error;

    q->timer = io->ops->timer_new(io, give_up, q);
    error = q->timer ? io->ops->resolve(io, &params, &q->lookup) : X4_ENOMEM;
    if (error)
        finish(q, error, NULL, 0);
    else
        io->ops->timer_set(q->timer, PATIENCE_MS);
}

int x400_resolve(struct x400 *x, const char *name, connector_answer_fn *done, void *ctx)
{
    struct question *q;

    if (!name || !conf_is_host_name(name))
        return X4_EINVAL;
    if (x->question_count == QUESTIONS_MAX)
        return X4_EBUSY;
    q = malloc(sizeof(*q) + strlen(name) + 1);
    if (!q)
        return X4_ENOMEM;
    *q = (struct question){.x = x, .done = done, .ctx = ctx};
    memcpy(q->name, name, strlen(name) + 1);
    list_push_back(&x->questions, &q->link);
    x->question_count++;
    ask(q);
    return X4_OK;
}

void x400_questions_free(struct x400 *x)
{
    LIST_EACH_SAFE(it, &x->questions)
    {
        give_up(LIST_ITEM(it, struct question, link));
    }
}
