/* SPDX-License-Identifier: Apache-2.0 */
#include "prog/x400gw/convert.h"

#include "confine/sandbox.h"
#include "prog/x400gw/frame.h"
#include "prog/x400gw/state.h"

#include <unistd.h>

/* Octets that a converter may have written to the disk, as products and as rows of the state. */
#define OUTPUT_MAX ((uint64_t)4 << 30)
enum { REMEMBERED_MAX = 4 * FRAME_MAX, ATTEMPTS = 2, FAILED = X4_EPROTO };
enum { ROWS_AT_ONCE = 32 };

struct talk {
    struct conversion *c;
    enum frame_kind request;
    int fd;
    struct buf body;
    struct cursor in;        /* over body */
    struct product *product; /* that is being written */
    size_t remembered;
    struct state_row rows[ROWS_AT_ONCE]; /* that are still to be written */
    size_t row_count;
    struct arena row_octets;
};

void conversion_init(struct conversion *c, const struct gateway *g, struct spool *input)
{
    *c = (struct conversion){.gateway = g, .input = input};
    arena_init(&c->arena, LIMIT_ENVELOPE_ARENA);
    list_init(&c->products);
}

void conversion_free(struct conversion *c)
{
    spool_close(&c->output);
    arena_free(&c->arena);
}

int convert_configure(struct slice extract, struct why *why)
{
    const int fd = sandbox_prepare();
    struct buf nothing;
    bool taken;

    buf_init(&nothing, 0);
    taken = fd >= 0 && frame_write(fd, FRAME_SETTINGS, extract) &&
            frame_read(fd, &nothing) == FRAME_RESULT;
    if (fd >= 0)
        close(fd);
    return taken ? X4_OK : why_set(why, X4_EIO, "the converters do not take the settings");
}

/* ---- what a converter says ------------------------------------------------------------------- */

static int failed(struct talk *t, const char *how)
{
    return why_set(&t->c->why, FAILED, "the converter %s", how);
}

static int nonsense(struct talk *t)
{
    return failed(t, "has given a malformed answer");
}

/* Before the converter can ask for them, and before its products go on. */
static int write_rows(struct talk *t)
{
    const int error =
        t->row_count ? state_put_all(t->c->gateway->state, t->rows, t->row_count) : X4_OK;

    t->row_count = 0;
    arena_reset(&t->row_octets);
    return error;
}

static int add_row(struct talk *t, unsigned table, struct slice key, struct slice value)
{
    const struct state_row row = {table, arena_dup(&t->row_octets, key),
                                  arena_dup(&t->row_octets, value)};

    if (row.key.len != key.len || row.value.len != value.len)
        return X4_ENOMEM;
    t->rows[t->row_count++] = row;
    return t->row_count == ROWS_AT_ONCE || t->body.len > PIECE ? write_rows(t) : X4_OK;
}

/* If the converter has gone, the next frame shows it. */
static int answer_get(struct talk *t, unsigned table, struct slice key)
{
    struct slice value = SLICE_NONE;
    struct arena arena;
    int error = write_rows(t);

    if (error)
        return error;
    arena_init(&arena, FRAME_MAX);
    error = state_get(t->c->gateway->state, table, key, &arena, &value);
    frame_write(t->fd, error ? FRAME_NO_VALUE : FRAME_VALUE, value);
    arena_free(&arena);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static int on_memory(struct talk *t, enum frame_kind kind)
{
    const unsigned table = kind == FRAME_GET_SETTINGS
                               ? STATE_VERSIONS
                               : (unsigned)frame_take_number(&t->in, 0, MIXER_TABLES - 1);
    const struct slice key = frame_take_octets(&t->in);
    int error;

    t->remembered += t->body.len;
    if (t->in.error || t->remembered > REMEMBERED_MAX)
        return nonsense(t);
    if (kind != FRAME_PUT)
        error = answer_get(t, table, key);
    else
        error = add_row(t, table, key, cursor_rest(&t->in));
    return error ? why_no_state(&t->c->why) : X4_OK;
}

static int on_begin(struct talk *t)
{
    struct conversion *c = t->c;
    struct cursor in = cursor_make(arena_dup(&c->arena, buf_view(&t->body)));
    struct product p = {.id = frame_take_text(&in), .octets = {&c->source, c->output.len, 0}};

    p.cover_count = (size_t)frame_take_number(&in, 0, (int64_t)c->count);
    p.covers = arena_array(&c->arena, p.cover_count, sizeof(*p.covers));
    t->product = arena_alloc(&c->arena, sizeof(p));
    if (!p.covers || !t->product)
        return failed(t, "makes too many copies");
    for (size_t i = 0; i < p.cover_count; i++)
        p.covers[i] = (size_t)frame_take_number(&in, 0, (int64_t)c->count - 1);
    if (t->request == FRAME_OBJECT) {
        frame_take_envelope(&in, &c->arena, &p.envelope);
        if (p.envelope.recipient_count != p.cover_count)
            return nonsense(t);
    }
    *t->product = p;
    list_push_back(&c->products, &t->product->link);
    return in.error || !p.id ? nonsense(t) : X4_OK;
}

static int on_data(struct talk *t)
{
    spool_write(&t->c->output, buf_view(&t->body));
    t->product->octets.len += t->body.len;
    if (t->c->output.cause)
        return spool_end(&t->c->output, &t->c->why);
    return t->c->output.len > OUTPUT_MAX ? failed(t, "makes more than 4 GiB of copies") : X4_OK;
}

static int on_cancel(struct talk *t)
{
    list_remove(&t->product->link);
    t->product = NULL;
    return X4_OK;
}

static int on_result(struct talk *t)
{
    return write_rows(t) ? why_no_state(&t->c->why) : spool_end(&t->c->output, &t->c->why);
}

static int on_frame(struct talk *t, enum frame_kind kind)
{
    t->in = cursor_make(buf_view(&t->body));
    switch (kind) {
    case FRAME_GET_SETTINGS:
    case FRAME_GET:
    case FRAME_PUT: return on_memory(t, kind);
    case FRAME_BEGIN: return on_begin(t);
    case FRAME_DATA: return t->product ? on_data(t) : nonsense(t);
    case FRAME_CANCEL: return t->product ? on_cancel(t) : nonsense(t);
    case FRAME_RESULT: return on_result(t);
    case FRAME_ERROR:
        return why_set(&t->c->why, FAILED, "the converter has failed: %.*s", SLICE_ARG(t->in.in));
    case FRAME_NONE: return failed(t, "has crashed, or has reached a limit of time or memory");
    default: return nonsense(t);
    }
}

/* ---- a conversion ---------------------------------------------------------------------------- */

static struct talk talk_begin(struct conversion *c, enum frame_kind request, size_t count)
{
    struct talk t = {.c = c, .request = request};

    c->count = count;
    buf_init(&t.body, FRAME_MAX);
    arena_init(&t.row_octets, REMEMBERED_MAX);
    frame_put_number(&t.body, wall_ms());
    frame_put_number(&t.body, (int64_t)c->input->len);
    return t;
}

static int start_converter(const struct spool *input)
{
    const int file = spool_share(input);
    const int fd = file >= 0 ? sandbox_open(file) : X4_EBUSY;

    if (file >= 0)
        close(file);
    return fd;
}

/* Until t->in is the result. */
static int talk_on(struct talk *t)
{
    struct conversion *c = t->c;
    enum frame_kind kind;
    int error;

    t->fd = t->body.error ? t->body.error : start_converter(c->input);
    if (t->fd < 0)
        return why_set(&c->why, t->fd, "no converter can be started");
    frame_flush(t->fd, t->request, &t->body);
    spool_open(&c->output, c->gateway);
    do {
        kind = frame_read(t->fd, &t->body);
        error = on_frame(t, kind);
    } while (!error && kind != FRAME_RESULT);
    close(t->fd);
    c->source = spool_source(&c->output);
    return error;
}

/* The first failure may be the machine's fault. */
static int talk_end(struct talk *t, int error)
{
    const struct conversion *c = t->c;

    if (!error && t->in.error)
        error = nonsense(t);
    buf_free(&t->body);
    arena_free(&t->row_octets);
    if (error == FAILED &&
        state_add(c->gateway->state, STATE_FAILURES, digest_view(&c->digest), 1) >= ATTEMPTS)
        return X4_EUNSUPP;
    return error;
}

int convert_mail(struct conversion *c, struct slice version, const struct smtp_envelope *envelope,
                 struct smtp_reply *verdicts)
{
    struct talk t = talk_begin(c, FRAME_MAIL, envelope->recipient_count);
    int error;

    frame_put_octets(&t.body, version);
    buf_slice(&t.body, digest_view(&c->digest));
    frame_put_envelope(&t.body, envelope);
    error = talk_on(&t);
    for (size_t i = 0; !error && i < c->count; i++)
        verdicts[i] = frame_take_verdict(&t.in);
    return talk_end(&t, error);
}

int convert_object(struct conversion *c, const struct mixer_object *object,
                   struct mixer_outcome *outcomes)
{
    struct talk t = talk_begin(c, FRAME_OBJECT, mixer_outcome_count(object->apdu));
    int error;

    buf_u8(&t.body, object->content != NULL);
    buf_slice(&t.body, object->apdu->raw);
    error = talk_on(&t);
    for (size_t i = 0; !error && i < c->count; i++)
        outcomes[i] = frame_take_outcome(&t.in);
    return talk_end(&t, error);
}
