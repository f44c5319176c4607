/* SPDX-License-Identifier: Apache-2.0 */
/* The code of x400gw's confined converter processes, and of the process that loads the libraries
 * and settings and forks them. A converter converts one long message, or short ones in turn, with
 * mixer/, and sends the resulting APDUs or mails to the main process. Nothing of a message may
 * remain for the next, so all that is made for it belongs to struct converter. */
#include "prog/x400gw/converter/converter.h"

#include "internet/mime/read/read.h"
#include "p1/p1_unedited.h"
#include "prog/x400gw/converter/frame.h"

#include <malloc.h>
#include <openssl/sha.h>
#include <time.h>

enum { MEMORY = 256 * 1024 * 1024, HEAP_KEPT = 2 * 1024 * 1024, SCRUB = 0xa5 };

static struct settings *settings; /* inherited from the process that makes the converters */

struct converter {
    int fd;
    struct mixer mixer;
    struct settings *earlier; /* another version than the inherited one, if the mail names it */
    struct slice held;        /* a short message */
    struct spool file;        /* a long one */
    struct ipm_source input;  /* whichever of the two it is */
    struct buf body;          /* of the next frame */
    struct buf data;          /* of the product, until it is worth a frame */
    struct buf frames;        /* that have not been written yet */
};

static int write_frames(struct converter *c)
{
    const bool written = !c->frames.error && sandbox_write(c->fd, buf_view(&c->frames));

    buf_reset(&c->frames);
    return written ? X4_OK : X4_EIO;
}

/* Each write wakes the main process, so a frame that needs no answer waits for more, unless it is
 * long. */
static int queue_frame(struct converter *c, enum frame_kind kind, struct buf *body)
{
    if (!body->error && body->len >= PIECE)
        return write_frames(c) == X4_OK && frame_flush(c->fd, kind, body) ? X4_OK : X4_EIO;
    frame_queue(&c->frames, kind, body);
    return c->frames.error || c->frames.len >= PIECE ? write_frames(c) : X4_OK;
}

static int send_frame(struct converter *c, enum frame_kind kind)
{
    const int error = queue_frame(c, kind, &c->body);

    return error ? error : write_frames(c);
}

/* Returns NULL unless the next frame is of that kind and holds valid settings. */
static struct settings *take_settings(int fd, enum frame_kind kind)
{
    struct settings *made = NULL;
    struct buf text;

    buf_init(&text, FRAME_MAX);
    if (frame_read(fd, &text) == kind)
        made = settings_parse(&mapping_settings, buf_view(&text));
    buf_free(&text);
    return made;
}

/* Switches to the version of the settings that the request names. If that is no longer stored or no
 * longer valid, the present settings are used. */
static void use_settings(struct converter *c, struct slice version)
{
    if (slice_eq(version, digest_view(&settings->version)))
        return;
    pack_octets(&c->body, version);
    if (send_frame(c, FRAME_GET_SETTINGS) == X4_OK)
        c->earlier = take_settings(c->fd, FRAME_VALUE);
    if (c->earlier)
        c->mixer.settings = c->earlier->derived;
}

/* ---- the memory ------------------------------------------------------------------------------ */

static int get(void *ctx, enum mixer_table table, struct slice key, struct arena *arena,
               struct slice *value)
{
    struct converter *c = ctx;
    enum frame_kind answer;

    pack_number(&c->body, table);
    pack_octets(&c->body, key);
    answer = send_frame(c, FRAME_GET) ? FRAME_NONE : frame_read(c->fd, &c->body);
    if (answer != FRAME_VALUE)
        return answer == FRAME_NO_VALUE ? X4_ENOTFOUND : X4_EIO;
    *value = arena_dup(arena, buf_view(&c->body));
    buf_reset(&c->body);
    return value->p ? X4_OK : X4_ENOMEM;
}

static int put(void *ctx, enum mixer_table table, struct slice key, struct slice value)
{
    struct converter *c = ctx;

    pack_number(&c->body, table);
    pack_octets(&c->body, key);
    buf_slice(&c->body, value);
    return queue_frame(c, FRAME_PUT, &c->body);
}

/* ---- products -------------------------------------------------------------------------------- */

static void put_head(struct converter *c, const char *id, const size_t *covers, size_t count)
{
    pack_text(&c->body, id);
    pack_number(&c->body, (int64_t)count);
    for (size_t i = 0; i < count; i++)
        pack_number(&c->body, (int64_t)covers[i]);
}

static int write_data(void *ctx, struct slice data)
{
    struct converter *c = ctx;

    buf_slice(&c->data, data);
    return c->data.len < PIECE ? X4_OK : queue_frame(c, FRAME_DATA, &c->data);
}

static int end_product(void *ctx, bool complete)
{
    struct converter *c = ctx;

    return queue_frame(c, complete ? FRAME_DATA : FRAME_CANCEL, &c->data);
}

static int begin_transaction(void *ctx, const struct mixer_transaction *t)
{
    struct converter *c = ctx;

    put_head(c, t->message_id, t->covers, t->envelope->recipient_count);
    pack_envelope(&c->body, t->envelope);
    return queue_frame(c, FRAME_BEGIN, &c->body);
}

static int begin_apdu(struct converter *c, const struct mixer_apdu *apdu)
{
    struct mts_apdu decoded;
    const int error = mts_apdu_decode(apdu->stored, c->mixer.arena, &decoded, NULL);

    if (error)
        return error;
    mts_identifier_print(mts_apdu_identifier(&decoded), &c->data);
    put_head(c, buf_cstr(&c->data), apdu->covers, apdu->cover_count);
    if (apdu->left_out)
        pack_text(&c->body, apdu->left_out);
    buf_reset(&c->data);
    return queue_frame(c, FRAME_BEGIN, &c->body);
}

static int take_apdu(void *ctx, const struct mixer_apdu *apdu)
{
    struct converter *c = ctx;
    struct run content = {apdu->content, 0, apdu->content ? apdu->content->len : 0};
    uint8_t buffer[PIECE];
    int error = begin_apdu(c, apdu);

    if (!error)
        error = p1_unedited_prefix(apdu->stored, content.len, &c->data);
    while (!error && content.len > 0) {
        const struct slice piece = run_take(&content, buffer, sizeof(buffer));

        error = piece.p ? write_data(c, piece) : X4_EIO;
    }
    return error ? error : end_product(c, true);
}

/* ---- the two directions ---------------------------------------------------------------------- */

static int judge_mail(struct converter *c, struct mixer_mail *mail, struct smtp_reply *verdicts)
{
    struct mime_entity *message = NULL;
    int error = mime_read(&c->input, c->mixer.settings->fallback_charset, &message);

    if (error == X4_ELIMIT) {
        for (size_t i = 0; i < mail->envelope->recipient_count; i++)
            verdicts[i] = smtp_reply_make(554, "5.6.0", "the message has too many parts or fields");
        return X4_OK;
    }
    mail->message = message;
    if (!error)
        error = mixer_to_x400(&c->mixer, mail, &(struct mixer_apdu_sink){take_apdu, c}, verdicts);
    mime_read_free(&message);
    return error;
}

static int to_x400(struct converter *c, struct cursor *request)
{
    struct smtp_envelope envelope;
    struct mixer_mail mail = {.envelope = &envelope};
    struct smtp_reply *verdicts;
    int error;

    use_settings(c, unpack_octets(request));
    for (size_t i = 0; i < MIXER_DIGEST; i++)
        mail.digest[i] = (uint8_t)cursor_u8(request);
    unpack_envelope(request, c->mixer.arena, &envelope);
    c->mixer.is_sender_trusted = cursor_u8(request);
    if (request->error)
        return request->error;
    verdicts = arena_array(c->mixer.arena, envelope.recipient_count, sizeof(*verdicts));
    error = verdicts ? judge_mail(c, &mail, verdicts) : X4_ENOMEM;
    for (size_t i = 0; !error && i < envelope.recipient_count; i++)
        pack_verdict(&c->body, &verdicts[i]);
    return error;
}

static int to_internet(struct converter *c, struct cursor *request)
{
    const struct mixer_mail_sink sink = {begin_transaction, write_data, end_product, c};
    struct mts_apdu apdu;
    const bool has_content = cursor_u8(request);
    const bool is_subject_confirmed = cursor_u8(request);
    const struct mixer_object object = {&apdu, has_content ? &c->input : NULL,
                                        is_subject_confirmed};
    struct mixer_outcome *outcomes;
    int error = mts_apdu_decode(cursor_rest(request), c->mixer.arena, &apdu, NULL);

    if (error)
        return error;
    outcomes = arena_array(c->mixer.arena, mixer_outcome_count(&apdu), sizeof(*outcomes));
    error = outcomes ? mixer_to_internet(&c->mixer, &object, &sink, outcomes) : X4_ENOMEM;
    for (size_t i = 0; !error && i < mixer_outcome_count(&apdu); i++)
        pack_outcome(&c->body, &outcomes[i]);
    return error;
}

/* Between short messages the heap keeps its pages, because getting them anew costs more than the
 * conversion. So that a bug can expose little of earlier messages, malloc overwrites the memory
 * that it takes back and hands out, except for the few small blocks that it caches. A long message
 * has a process of its own, and needs neither measure. */
static void tune_heap(void)
{
    static bool tuned;

    if (tuned)
        return;
    mallopt(M_TRIM_THRESHOLD, HEAP_KEPT);
    mallopt(M_MMAP_THRESHOLD, HEAP_KEPT);
    mallopt(M_PERTURB, SCRUB);
    tuned = true;
}

static void take_input(struct converter *c, struct cursor *request)
{
    if (cursor_u8(request)) {
        c->held = unpack_octets(request);
        c->input = ipm_source_of(&c->held);
        tune_heap();
    } else {
        c->file.fd = SANDBOX_FILE;
        c->file.len = (uint64_t)unpack_number(request, 0, INT64_MAX);
        c->input = spool_source(&c->file);
    }
}

static int convert(int fd, enum frame_kind kind, struct cursor request)
{
    struct converter c = {.fd = fd};
    const struct mixer_memory memory = {get, put, &c};
    struct arena arena;
    int error;

    arena_init(&arena, MEMORY);
    buf_init(&c.body, FRAME_MAX);
    buf_init(&c.data, FRAME_MAX);
    buf_init(&c.frames, FRAME_MAX);
    c.mixer =
        (struct mixer){settings->derived, &memory, &arena, unpack_number(&request, 0, INT64_MAX)};
    take_input(&c, &request);
    error = kind == FRAME_MAIL ? to_x400(&c, &request) : to_internet(&c, &request);
    if (error)
        frame_write(fd, FRAME_ERROR, slice_str(x4_strerror(error)));
    else
        error = send_frame(&c, FRAME_RESULT);
    buf_free(&c.frames);
    buf_free(&c.data);
    buf_free(&c.body);
    settings_unref(&c.earlier);
    arena_free(&arena);
    return error;
}

/* The main process decides how many messages a converter gets, and then closes the connection. */
static void serve(int fd)
{
    struct buf asked;
    bool good = true;

    buf_init(&asked, FRAME_MAX);
    while (good) {
        const enum frame_kind kind = frame_read(fd, &asked);

        good = kind != FRAME_NONE && convert(fd, kind, cursor_make(buf_view(&asked))) == X4_OK;
        buf_wipe(&asked);
    }
}

/* ---- in the process that makes the converters ------------------------------------------------ */

/* GMime sets up each of its classes when it meets the first object of it. Doing that here once
 * saves each converter the work. */
static void read_sample(void)
{
    struct mime_entity *sample = NULL;

    mime_read_octets(SLICE_LIT("From: a@example.org\r\n"
                               "Content-Type: multipart/mixed; boundary=b\r\n\r\n"
                               "--b\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\na\r\n"
                               "--b\r\nContent-Type: application/pdf\r\n"
                               "Content-Disposition: attachment; filename=a\r\n"
                               "Content-Transfer-Encoding: base64\r\n\r\nYQ==\r\n--b--\r\n"),
                     &sample);
    mime_read_free(&sample);
}

/* These libraries open files when they are first used, which a converter may not do. */
static void load_libraries(void)
{
    uint8_t digest[SHA256_DIGEST_LENGTH];

    mime_read_prepare();
    read_sample();
    SHA256((const uint8_t *)"", 0, digest);
    tzset();
}

static void prepare(int fd)
{
    struct settings *made;

    if (!settings)
        load_libraries();
    made = take_settings(fd, FRAME_SETTINGS);
    if (!made)
        return;
    settings_unref(&settings);
    settings = made;
    frame_write(fd, FRAME_RESULT, SLICE_NONE);
}

const struct sandbox_params converter_sandbox = {
    .serve = serve,
    .prepare = prepare,
    .at_once = 8,
    .cpu_s = 60,
    .life_s = 300,
    .silence_s = 120,
    .memory = MEMORY,
};
