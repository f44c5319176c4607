/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400gw/converter/converter.h"

#include "clock/clock.h"
#include "gateway/state.h"
#include "prog/x400gw/converter/pool.h"

#include <unistd.h>

/* Octets that a converter may have written to the disk, as products and as rows of the state. */
#define OUTPUT_MAX ((uint64_t)4 << 30)
enum { REMEMBERED_MAX = 4 * FRAME_MAX, ATTEMPTS = 2, FAILED = X4_EPROTO };
enum { ROWS_AT_ONCE = 32 };

struct request {
    enum frame_kind kind;
    struct buf body;
    /* Takes the verdicts or outcomes into results. True: the message ends here for somebody. */
    bool (*take_results)(struct cursor *in, void *results, size_t count);
    void *results;
};

/* With one converter. */
struct exchange {
    struct conversion *c;
    const struct request *request;
    struct converter_handle converter;
    struct buf body;
    struct cursor in;        /* over body */
    struct product *product; /* that is being written */
    size_t remembered;
    struct state_row rows[ROWS_AT_ONCE]; /* that are still to be written */
    size_t row_count;
    struct arena row_octets;
    bool refused; /* see take_results() */
};

void conversion_init(struct conversion *c, const struct gateway *g, struct spool *input)
{
    *c = (struct conversion){.gateway = g, .input = input};
    arena_init(&c->arena, LIMIT_ENVELOPE_ARENA);
    arena_init(&c->product_memory, LIMIT_ENVELOPE_ARENA);
    list_init(&c->products);
}

static void forget_products(struct conversion *c)
{
    spool_close(&c->output);
    arena_free(&c->product_memory);
    list_init(&c->products);
}

void conversion_free(struct conversion *c)
{
    forget_products(c);
    arena_free(&c->arena);
}

/* Idle converters end before, since the process that makes them may be waiting for room; and those
 * that it has made meanwhile, with the old settings, afterwards. */
int convert_configure(const struct gateway *g, struct slice extract, struct why *why)
{
    struct buf nothing;
    bool taken;
    int fd;

    converter_pool_retire(g->converters);
    fd = sandbox_prepare();
    buf_init(&nothing, 0);
    taken = fd >= 0 && frame_write(fd, FRAME_SETTINGS, extract) &&
            frame_read(fd, &nothing) == FRAME_RESULT;
    if (fd >= 0)
        close(fd);
    converter_pool_retire(g->converters);
    return taken ? X4_OK : why_set(why, X4_EIO, "the converters do not take the settings");
}

/* ---- what a converter says ------------------------------------------------------------------- */

static int failed(struct exchange *t, const char *how)
{
    return why_set(&t->c->why, FAILED, "the converter %s", how);
}

static int malformed(struct exchange *t)
{
    return failed(t, "has given a malformed answer");
}

/* Before the converter can ask for them, and before its products go on. */
static int write_rows(struct exchange *t)
{
    const int error =
        t->row_count ? state_put_all(t->c->gateway->state, t->rows, t->row_count) : X4_OK;

    t->row_count = 0;
    arena_reset(&t->row_octets);
    return error;
}

static int add_row(struct exchange *t, unsigned table, struct slice key, struct slice value)
{
    const struct state_row row = {table, arena_dup(&t->row_octets, key),
                                  arena_dup(&t->row_octets, value)};

    if (row.key.len != key.len || row.value.len != value.len)
        return X4_ENOMEM;
    t->rows[t->row_count++] = row;
    return t->row_count == ROWS_AT_ONCE || t->body.len > PIECE ? write_rows(t) : X4_OK;
}

/* If the converter has gone, the next frame shows it. */
static int answer_get(struct exchange *t, unsigned table, struct slice key)
{
    struct slice value = SLICE_NONE;
    struct arena arena;
    int error = write_rows(t);

    if (error)
        return error;
    arena_init(&arena, FRAME_MAX);
    error = state_get(t->c->gateway->state, table, key, &arena, &value);
    frame_write(t->converter.fd, error ? FRAME_NO_VALUE : FRAME_VALUE, value);
    arena_free(&arena);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static int on_memory(struct exchange *t, enum frame_kind kind)
{
    const unsigned table = kind == FRAME_GET_SETTINGS
                               ? STATE_VERSIONS
                               : (unsigned)unpack_number(&t->in, 0, MIXER_TABLES - 1);
    const struct slice key = unpack_octets(&t->in);
    int error;

    t->remembered += t->body.len;
    if (t->in.error || t->remembered > REMEMBERED_MAX)
        return malformed(t);
    if (kind != FRAME_PUT)
        error = answer_get(t, table, key);
    else
        error = add_row(t, table, key, cursor_rest(&t->in));
    return error ? why_no_state(&t->c->why) : X4_OK;
}

static int on_begin(struct exchange *t)
{
    struct conversion *c = t->c;
    struct cursor in = cursor_make(arena_dup(&c->product_memory, buf_view(&t->body)));
    struct product p = {.id = unpack_text(&in), .octets = {&c->source, c->output.len, 0}};

    p.cover_count = (size_t)unpack_number(&in, 0, (int64_t)c->count);
    p.covers = arena_array(&c->product_memory, p.cover_count, sizeof(*p.covers));
    t->product = arena_alloc(&c->product_memory, sizeof(p));
    if (!p.covers || !t->product)
        return failed(t, "makes too many copies");
    for (size_t i = 0; i < p.cover_count; i++)
        p.covers[i] = (size_t)unpack_number(&in, 0, (int64_t)c->count - 1);
    if (t->request->kind == FRAME_OBJECT) {
        unpack_envelope(&in, &c->product_memory, &p.envelope);
        if (p.envelope.recipient_count != p.cover_count)
            return malformed(t);
    }
    *t->product = p;
    list_push_back(&c->products, &t->product->link);
    return in.error || !p.id ? malformed(t) : X4_OK;
}

static int on_data(struct exchange *t)
{
    spool_write(&t->c->output, buf_view(&t->body));
    t->product->octets.len += t->body.len;
    if (t->c->output.cause)
        return spool_end(&t->c->output, &t->c->why);
    return t->c->output.len > OUTPUT_MAX ? failed(t, "makes more than 4 GiB of copies") : X4_OK;
}

static int on_cancel(struct exchange *t)
{
    list_remove(&t->product->link);
    t->product = NULL;
    return X4_OK;
}

static int on_result(struct exchange *t)
{
    t->refused = t->request->take_results(&t->in, t->request->results, t->c->count);
    if (t->in.error)
        return malformed(t);
    if (t->refused && t->converter.served > 0)
        return failed(t, "may have been spoilt by an earlier message");
    return write_rows(t) ? why_no_state(&t->c->why) : spool_end(&t->c->output, &t->c->why);
}

static int on_frame(struct exchange *t, enum frame_kind kind)
{
    t->in = cursor_make(buf_view(&t->body));
    switch (kind) {
    case FRAME_GET_SETTINGS:
    case FRAME_GET:
    case FRAME_PUT: return on_memory(t, kind);
    case FRAME_BEGIN: return on_begin(t);
    case FRAME_DATA: return t->product ? on_data(t) : malformed(t);
    case FRAME_CANCEL: return t->product ? on_cancel(t) : malformed(t);
    case FRAME_RESULT: return on_result(t);
    case FRAME_ERROR:
        return why_set(&t->c->why, FAILED, "the converter has failed: %.*s", SLICE_ARG(t->in.in));
    case FRAME_NONE: return failed(t, "has crashed, or has reached a limit of time or memory");
    default: return malformed(t);
    }
}

/* ---- a conversion ---------------------------------------------------------------------------- */

static int exchange_until_result(struct exchange *t)
{
    const int fd = t->converter.fd;
    enum frame_kind kind;
    int error;

    frame_write(fd, t->request->kind, buf_view(&t->request->body));
    do {
        kind = frame_read(fd, &t->body);
        error = on_frame(t, kind);
    } while (!error && kind != FRAME_RESULT);
    return error;
}

/* *was_used: the converter had seen other messages. It sees further ones only if this one was short
 * and has given no trouble. */
static int ask_converter(struct conversion *c, const struct request *request, bool fresh,
                         bool *was_used)
{
    struct converter_pool *pool = c->gateway->converters;
    const bool is_short = c->input->in_memory;
    const struct converter_needs needs = {request->kind, fresh || !is_short,
                                          is_short ? SANDBOX_NO_FILE : c->input->fd};
    struct exchange t = {.c = c, .request = request};
    int error = request->body.error;

    if (!error)
        error = converter_pool_take(pool, needs, &t.converter);
    *was_used = t.converter.served > 0;
    if (error)
        return why_set(&c->why, error, "no converter can be started");
    buf_init(&t.body, FRAME_MAX);
    arena_init(&t.row_octets, REMEMBERED_MAX);
    spool_open(&c->output, c->gateway);
    error = exchange_until_result(&t);
    converter_pool_give_back(pool, &t.converter,
                             !error && !t.refused && is_short && c->output.in_memory);
    c->source = spool_source(&c->output);
    buf_free(&t.body);
    arena_free(&t.row_octets);
    return error;
}

/* A used converter may have been killed while it waited, or damaged by an earlier message, and has
 * spent some of its time and memory. So only what a fresh one says counts against a message; and
 * its first failure may be the machine's fault. Frees the request. */
static int convert(struct conversion *c, struct request *request)
{
    bool was_used;
    int error = ask_converter(c, request, false, &was_used);

    if (error == FAILED && was_used) {
        forget_products(c);
        error = ask_converter(c, request, true, &was_used);
    }
    buf_free(&request->body);
    if (error == FAILED &&
        state_add(c->gateway->state, STATE_FAILURES, digest_view(&c->digest), 1) >= ATTEMPTS)
        return X4_EUNSUPP;
    return error;
}

static void begin_request(const struct spool *input, struct buf *body)
{
    buf_init(body, FRAME_MAX);
    pack_number(body, clock_wall_ms());
    buf_u8(body, input->in_memory);
    if (input->in_memory)
        pack_octets(body, buf_view(&input->held));
    else
        pack_number(body, (int64_t)input->len);
}

static bool take_verdicts(struct cursor *in, void *results, size_t count)
{
    struct smtp_reply *verdicts = results;
    bool refused = false;

    for (size_t i = 0; i < count; i++) {
        verdicts[i] = unpack_verdict(in);
        refused |= !smtp_reply_positive(&verdicts[i]);
    }
    return refused;
}

int convert_mail(struct conversion *c, struct slice version, const struct smtp_envelope *envelope,
                 struct smtp_reply *verdicts)
{
    struct request request = {FRAME_MAIL, .take_results = take_verdicts, .results = verdicts};

    c->count = envelope->recipient_count;
    begin_request(c->input, &request.body);
    pack_octets(&request.body, version);
    buf_slice(&request.body, digest_view(&c->digest));
    pack_envelope(&request.body, envelope);
    return convert(c, &request);
}

static bool take_outcomes(struct cursor *in, void *results, size_t count)
{
    struct mixer_outcome *outcomes = results;
    bool refused = false;

    for (size_t i = 0; i < count; i++) {
        outcomes[i] = unpack_outcome(in);
        refused |= outcomes[i].fate == MIXER_FAILED || outcomes[i].fate == MIXER_DROPPED;
    }
    return refused;
}

int convert_object(struct conversion *c, const struct mixer_object *object,
                   struct mixer_outcome *outcomes)
{
    struct request request = {FRAME_OBJECT, .take_results = take_outcomes, .results = outcomes};

    c->count = mixer_outcome_count(object->apdu);
    begin_request(c->input, &request.body);
    buf_u8(&request.body, object->content != NULL);
    buf_slice(&request.body, object->apdu->raw);
    return convert(c, &request);
}
