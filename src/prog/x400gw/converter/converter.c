/* SPDX-License-Identifier: Apache-2.0 */
/* The main process's side of a conversion. It sends a message to a confined converter process,
 * reads and writes the gateway's database (the state) on its behalf, checks all that it answers,
 * and spools the APDUs or mails that it makes. If a converter fails, the message is tried with a
 * fresh one, and is given up when fresh ones have failed twice. This file also passes new settings
 * to the converters. */
#include "prog/x400gw/converter/converter.h"

#include "gateway/settings/in_force.h"
#include "prog/x400gw/converter/pool.h"

#include <unistd.h>

/* Octets that a converter may have written to the disk, as products and as rows of the state. */
#define OUTPUT_MAX ((uint64_t)4 << 30)
enum { REMEMBERED_MAX = 4 * FRAME_MAX, ATTEMPTS = 2, FAILED = X4_EPROTO };
enum { ROWS_AT_ONCE = 32 };

const struct state_table failures_table = {"failures", STATE_DAYS(14)};

struct request {
    enum frame_kind kind;
    struct buf body;
    /* Unpacks the verdicts or outcomes. Returns whether any recipient is refused. */
    bool (*take_results)(struct cursor *in, void *results, size_t count);
    void *results;
};

/* One request to one converter, until its result. */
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

/* The running converters are retired both before and after the settings are sent. Before, because
 * the process that forks them may be waiting for one to end, and does not listen to us until then.
 * After, because it may have forked further ones with the old settings in the meantime. */
int convert_configure(const struct gateway *g, const struct settings *settings, struct why *why)
{
    struct buf nothing;
    bool taken;
    int fd;

    converter_pool_retire(g->context);
    fd = sandbox_prepare();
    buf_init(&nothing, 0);
    taken = fd >= 0 && frame_write(fd, FRAME_SETTINGS, slice_str(settings->text)) &&
            frame_read(fd, &nothing) == FRAME_RESULT;
    if (fd >= 0)
        close(fd);
    converter_pool_retire(g->context);
    return taken ? X4_OK
                 : why_set(why, X4_EIO, "cannot pass the settings to the converter processes");
}

/* ---- what a converter says ------------------------------------------------------------------- */

static int failed(struct exchange *x, const char *how)
{
    return why_set(&x->c->why, FAILED, "the converter %s", how);
}

static int malformed(struct exchange *x)
{
    return failed(x, "has given a malformed answer");
}

/* Rows are collected to save writes, but must be in the state before the converter can ask for
 * them, and before its products go on. */
static int write_rows(struct exchange *x)
{
    const int error =
        x->row_count ? state_put_all(x->c->gateway->state, x->rows, x->row_count) : X4_OK;

    x->row_count = 0;
    arena_reset(&x->row_octets);
    return error;
}

static int add_row(struct exchange *x, const struct state_table *table, struct slice key,
                   struct slice value)
{
    const struct state_row row = {table, arena_dup(&x->row_octets, key),
                                  arena_dup(&x->row_octets, value)};

    if (row.key.len != key.len || row.value.len != value.len)
        return X4_ENOMEM;
    x->rows[x->row_count++] = row;
    return x->row_count == ROWS_AT_ONCE || x->body.len > PIECE ? write_rows(x) : X4_OK;
}

/* An error in writing the answer is ignored. If the converter has gone, reading its next frame will
 * show that. */
static int answer_get(struct exchange *x, const struct state_table *table, struct slice key)
{
    struct slice value = SLICE_NONE;
    struct arena arena;
    int error = write_rows(x);

    if (error)
        return error;
    arena_init(&arena, FRAME_MAX);
    error = state_get(x->c->gateway->state, table, key, &arena, &value);
    frame_write(x->converter.fd, error ? FRAME_NO_VALUE : FRAME_VALUE, value);
    arena_free(&arena);
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static int on_memory(struct exchange *x, enum frame_kind kind)
{
    const struct state_table *table =
        kind == FRAME_GET_SETTINGS ? &versions_table
                                   : &mapping_tables[unpack_number(&x->in, 0, MIXER_TABLES - 1)];
    const struct slice key = unpack_octets(&x->in);
    int error;

    x->remembered += x->body.len;
    if (x->in.error || x->remembered > REMEMBERED_MAX)
        return malformed(x);
    if (kind != FRAME_PUT)
        error = answer_get(x, table, key);
    else
        error = add_row(x, table, key, cursor_rest(&x->in));
    return error ? why_no_state(&x->c->why) : X4_OK;
}

static int on_begin(struct exchange *x)
{
    struct conversion *c = x->c;
    struct cursor in = cursor_make(arena_dup(&c->product_memory, buf_view(&x->body)));
    struct product p = {.id = unpack_text(&in), .octets = {&c->source, c->output.len, 0}};

    p.cover_count = (size_t)unpack_number(&in, 0, (int64_t)c->count);
    p.covers = arena_array(&c->product_memory, p.cover_count, sizeof(*p.covers));
    x->product = arena_alloc(&c->product_memory, sizeof(p));
    if (!p.covers || !x->product)
        return failed(x, "makes too many copies");
    for (size_t i = 0; i < p.cover_count; i++)
        p.covers[i] = (size_t)unpack_number(&in, 0, (int64_t)c->count - 1);
    if (x->request->kind == FRAME_OBJECT) {
        unpack_envelope(&in, &c->product_memory, &p.envelope);
        if (p.envelope.recipient_count != p.cover_count)
            return malformed(x);
    } else if (cursor_left(&in)) {
        p.left_out = unpack_text(&in);
    }
    *x->product = p;
    list_push_back(&c->products, &x->product->link);
    return in.error || !p.id ? malformed(x) : X4_OK;
}

static int on_data(struct exchange *x)
{
    spool_write(&x->c->output, buf_view(&x->body));
    x->product->octets.len += x->body.len;
    if (x->c->output.cause)
        return spool_end(&x->c->output, &x->c->why);
    return x->c->output.len > OUTPUT_MAX ? failed(x, "makes more than 4 GiB of copies") : X4_OK;
}

static int on_cancel(struct exchange *x)
{
    list_remove(&x->product->link);
    x->product = NULL;
    return X4_OK;
}

static int on_result(struct exchange *x)
{
    x->refused = x->request->take_results(&x->in, x->request->results, x->c->count);
    if (x->in.error)
        return malformed(x);
    if (x->refused && x->converter.served > 0)
        return failed(x, "may have been spoilt by an earlier message");
    return write_rows(x) ? why_no_state(&x->c->why) : spool_end(&x->c->output, &x->c->why);
}

static int on_frame(struct exchange *x, enum frame_kind kind)
{
    x->in = cursor_make(buf_view(&x->body));
    switch (kind) {
    case FRAME_GET_SETTINGS:
    case FRAME_GET:
    case FRAME_PUT: return on_memory(x, kind);
    case FRAME_BEGIN: return on_begin(x);
    case FRAME_DATA: return x->product ? on_data(x) : malformed(x);
    case FRAME_CANCEL: return x->product ? on_cancel(x) : malformed(x);
    case FRAME_RESULT: return on_result(x);
    case FRAME_ERROR:
        return why_set(&x->c->why, FAILED, "the converter has failed: %.*s", SLICE_ARG(x->in.in));
    case FRAME_NONE: return failed(x, "has crashed, or has reached a limit of time or memory");
    default: return malformed(x);
    }
}

/* ---- a conversion ---------------------------------------------------------------------------- */

static int exchange_until_result(struct exchange *x)
{
    const int fd = x->converter.fd;
    enum frame_kind kind;
    int error;

    frame_write(fd, x->request->kind, buf_view(&x->request->body));
    do {
        kind = frame_read(fd, &x->body);
        error = on_frame(x, kind);
    } while (!error && kind != FRAME_RESULT);
    return error;
}

/* Runs the request in one converter process, and sets *was_used if that process had handled other
 * messages. The process is reused only if this message was small and caused no fault. */
static int ask_converter(struct conversion *c, const struct request *request, bool fresh,
                         bool *was_used)
{
    struct converter_pool *pool = c->gateway->context;
    const bool is_short = c->input->in_memory;
    const struct converter_needs needs = {request->kind, fresh || !is_short,
                                          is_short ? SANDBOX_NO_FILE : c->input->fd};
    struct exchange x = {.c = c, .request = request};
    int error = request->body.error;

    if (!error)
        error = converter_pool_take(pool, needs, &x.converter);
    *was_used = x.converter.served > 0;
    if (error)
        return why_set(&c->why, error, "no converter can be started");
    buf_init(&x.body, FRAME_MAX);
    arena_init(&x.row_octets, REMEMBERED_MAX);
    spool_open(&c->output, c->gateway);
    error = exchange_until_result(&x);
    converter_pool_give_back(pool, &x.converter,
                             !error && !x.refused && is_short && c->output.in_memory);
    c->source = spool_source(&c->output);
    buf_free(&x.body);
    arena_free(&x.row_octets);
    return error;
}

/* Runs a conversion, and frees the request.
 *
 * A reused converter may have been killed while idle or corrupted by an earlier message, and has
 * used part of its time and memory limits. Only a failure in a fresh converter is therefore counted
 * against the message. Even that may be a problem with the host, so failures are not counted while
 * all conversions are failing, and the message is rejected only after the second counted
 * failure. */
static int convert(struct conversion *c, struct request *request)
{
    bool was_used;
    bool previous_failed;
    int error = ask_converter(c, request, false, &was_used);

    if (error == FAILED && was_used) {
        forget_products(c);
        error = ask_converter(c, request, true, &was_used);
    }
    buf_free(&request->body);
    if (!error)
        converter_pool_note_result(c->gateway->context, false);
    if (error != FAILED)
        return error;
    previous_failed = converter_pool_note_result(c->gateway->context, true);
    if (previous_failed)
        return error;
    if (state_add(c->gateway->state, &failures_table, digest_view(&c->digest), 1) >= ATTEMPTS)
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

static struct request mail_request(struct conversion *c, struct slice version,
                                   const struct smtp_envelope *envelope,
                                   struct smtp_reply *verdicts)
{
    struct request request = {FRAME_MAIL, .take_results = take_verdicts, .results = verdicts};

    c->count = envelope->recipient_count;
    begin_request(c->input, &request.body);
    pack_octets(&request.body, version);
    buf_slice(&request.body, digest_view(&c->digest));
    pack_envelope(&request.body, envelope);
    buf_u8(&request.body, c->is_sender_trusted);
    return request;
}

int convert_mail(struct conversion *c, struct slice version, const struct smtp_envelope *envelope,
                 struct smtp_reply *verdicts)
{
    struct request request = mail_request(c, version, envelope, verdicts);

    return convert(c, &request);
}

/* The test message has a recipient that will be rejected, so nothing is written to the gateway's
 * database. */
int convert_test(const struct gateway *g, struct why *why)
{
    struct smtp_recipient nobody = {.address = "nobody@example.invalid"};
    const struct smtp_envelope envelope = {nobody.address, .recipients = &nobody,
                                           .recipient_count = 1};
    struct settings *s = in_force_get(g, why);
    struct smtp_reply verdict;
    struct request request;
    struct conversion c;
    struct spool mail;
    bool was_used;
    int error;

    if (!s)
        return X4_ECONFIG;
    spool_open(&mail, g);
    spool_write(&mail, SLICE_LIT("Subject: test\r\n\r\n"));
    conversion_init(&c, g, &mail);
    request = mail_request(&c, digest_view(&s->version), &envelope, &verdict);
    error = ask_converter(&c, &request, true, &was_used);
    *why = c.why;
    if (error == X4_EFULL)
        why->cause = FAULT_STORAGE;
    buf_free(&request.body);
    conversion_free(&c);
    spool_close(&mail);
    settings_unref(&s);
    return error;
}

static bool take_outcomes(struct cursor *in, void *results, size_t count)
{
    struct mixer_outcome *outcomes = results;
    bool refused = false;

    for (size_t i = 0; i < count; i++) {
        unpack_outcome(in, &outcomes[i]);
        refused |= outcomes[i].fate == MIXER_FAILED || outcomes[i].fate == MIXER_DROPPED;
    }
    return refused;
}

int convert_object(struct conversion *c, const struct mixer_object *object,
                   struct mixer_outcome *outcomes)
{
    struct request request = {FRAME_OBJECT, .take_results = take_outcomes, .results = outcomes};

    forget_products(c);
    c->count = mixer_outcome_count(object->apdu);
    begin_request(c->input, &request.body);
    buf_u8(&request.body, object->content != NULL);
    buf_u8(&request.body, object->is_subject_confirmed);
    buf_slice(&request.body, object->apdu->raw);
    return convert(c, &request);
}
