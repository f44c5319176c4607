/* SPDX-License-Identifier: Apache-2.0 */
/* Examines and converts the content of a copy for a next hop that does not accept it as it is, and
 * decides whether the originator and X.420 allow that. Long contents are examined and converted on
 * a reading thread. */
#include "mta/convert/content.h"

#include "ipm/convert/convert.h"
#include "mta/convert/rules.h"
#include "mts/signature.h"
#include "store/fetch.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    STEPS_AT_ONCE = 64, /* a MiB of text */
    SUMMED_IN_A_STEP = 16 * 1024,
};

#define P772 SLICE_LIT("\x2b\x1a\x00\xa2\x36\x00\x04\x01") /* 1.3.26.0.4406.0.4.1 */

struct mta_content {
    struct mta_content_ops ops; /* must come first, see spool.h */
    unsigned users;             /* its owner, and a fetch or streams */
    struct arena arena;
    struct mta *mta;
    int64_t object_id;
    struct mta_envelope *in_memory; /* has the stored content, which is short; or NULL */
    struct store_fetch fetch;
    struct ipm_target target;
    struct slice types;
    const char *summary;
    bool may_come_back;        /* so the copy needs a checksum, see hidden_loops.c */
    bool sealed;               /* the copy's envelope has a signature of the stored octets */
    struct mta_content *other; /* of the same item, for the other content type */
    bool busy;                 /* the store's reading thread has the members below, and the arena */
    struct mta_queue *queue;   /* that waits for it; NULL: it was freed meanwhile */

    struct ipm_conversion *conversion;
    struct ipm_converted made;
    struct mta_digest *digest; /* of the copy, once it is made */
    uint64_t summed;
    uint8_t checksum[MTA_CHECKSUM];
    struct store *store; /* of the thread that is reading */
    int unreadable;      /* the error of the last read that has failed */
    int result;          /* of the last step */
};

/* ---- examining ------------------------------------------------------------------------------- */

static int read_stored(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    struct mta_content *c = ctx;
    int error;

    if (c->in_memory) {
        *got = mta_envelope_read_content(c->in_memory, offset, to, len);
        return X4_OK;
    }
    error = store_read_content(c->store, c->object_id, offset, to, len, got);
    if (error)
        c->unreadable = error;
    return error ? X4_EIO : X4_OK;
}

static bool differs(const struct mta_content *c)
{
    if (c->result != X4_OK)
        return false;
    if (c->made.converted || c->made.dropped.rank)
        return true;
    return c->conversion && c->target.to_1984;
}

static int sum_further(struct mta_content *c)
{
    uint8_t block[SUMMED_IN_A_STEP];
    size_t got;
    const int error = ipm_pieces_read(&c->made.content, c->summed, block, sizeof(block), &got);

    if (error)
        return error == X4_ENOMEM ? error : X4_EIO;
    mta_digest_put_content(c->digest, slice_make(block, got));
    c->summed += got;
    return got == sizeof(block) ? X4_EAGAIN : mta_digest_content(c->digest, c->checksum);
}

static void take_step(struct mta_content *c)
{
    c->result = c->digest ? sum_further(c) : ipm_conversion_step(c->conversion);
    if (c->may_come_back && !c->digest && differs(c)) {
        c->digest = mta_digest_new();
        c->result = c->digest ? X4_EAGAIN : X4_ENOMEM;
    }
}

/* On the reading thread. */
static int take_steps(struct store *reader, void *ctx)
{
    struct mta_content *c = ctx;

    c->store = reader;
    for (int i = 0; i < STEPS_AT_ONCE && c->result == X4_EAGAIN; i++)
        take_step(c);
    return c->unreadable;
}

static void release(void *ctx)
{
    struct mta_content *c = ctx;

    if (--c->users > 0)
        return;
    mta_envelope_release(&c->in_memory);
    mta_digest_free(&c->digest);
    arena_free(&c->arena);
    free(c);
}

static void portion_done(void *ctx, int result);

static void ask_for_portion(struct mta_content *c)
{
    c->users++;
    c->busy = true;
    c->queue->pending_io++;
    c->fetch = (struct store_fetch){STORE_FETCH_CONTENT, take_steps, portion_done, c};
    store_fetch(c->mta->store, &c->fetch);
}

/* A failed read must never be mistaken for a fault of the content, because the message would then
 * be returned to its originator. */
static void portion_done(void *ctx, int result)
{
    struct mta_content *c = ctx;

    c->busy = false;
    if (c->queue) {
        c->queue->pending_io--;
        result = mta_read_result(c->mta, result);
        if (result)
            c->result = result == X4_EDAMAGED || result == X4_EBUSY ? result : X4_EIO;
        if (c->result == X4_EAGAIN)
            ask_for_portion(c);
        else
            mta_kick(c->queue);
    }
    release(c);
}

/* Has the operator restricted the peer's body parts by more than the defaults of 1984? */
static bool is_restricted(const struct ipm_target *target)
{
    return ipm_refuses_any(target) && !target->keeps_unconvertible;
}

/* A probe has no content, and an encrypted one cannot be read. These are judged by the encoded
 * information types in their envelope. Without a restriction, encrypted mail goes as it is. */
static bool is_judged_by_types(const struct mta_work *w, const struct ipm_target *target)
{
    return w->kind == STORE_PROBE ||
           (is_restricted(target) &&
            mts_extension_find(&mta_work_envelope(w)->extensions,
                               MTS_EXT_CONTENT_CONFIDENTIALITY_ALGORITHM_IDENTIFIER));
}

static void examine(struct mta_content *c, const struct mta_work *w)
{
    const struct ipm_source source = {.read = read_stored, .ctx = c, .len = w->content_len};
    const struct mts_envelope *env = mta_work_envelope(w);
    const struct mts_eits *converted = mts_converted_eits(&env->trace);
    const struct mts_eits *eits = converted ? converted : env->original_eits;

    if (is_judged_by_types(w, &c->target)) {
        c->result = eits ? ipm_convert_types(eits, &c->target, &c->made) : X4_OK;
        return;
    }
    c->conversion = ipm_conversion_new(&source, &c->target, &c->arena, &c->made);
    c->result = c->conversion ? X4_EAGAIN : X4_ENOMEM;
    while (c->in_memory && c->result == X4_EAGAIN)
        take_step(c);
    if (c->result == X4_EAGAIN)
        ask_for_portion(c);
}

static struct mta_content *content_new(const struct mta_work *w, const struct ipm_target *target,
                                       bool may_come_back)
{
    struct mta_content *c = calloc(1, sizeof(*c));

    if (!c)
        return NULL;
    arena_init(&c->arena, LIMIT_ENVELOPE_ARENA);
    c->ops = (struct mta_content_ops){mta_content_is_busy, mta_content_free};
    c->users = 1;
    c->mta = w->mta;
    if (slice_present(w->rows->envelope->object->content))
        c->in_memory = mta_envelope_use(w->rows->envelope);
    c->queue = w->replaced->queue;
    c->object_id = w->object_id;
    c->target = *target;
    c->may_come_back = may_come_back;
    examine(c, w);
    return c;
}

void mta_content_free(struct mta_content **content)
{
    struct mta_content *c = *content;

    *content = NULL;
    if (!c)
        return;
    mta_content_free(&c->other);
    if (c->busy)
        c->queue->pending_io--;
    c->queue = NULL;
    release(c);
}

bool mta_content_is_busy(const struct mta_content *c)
{
    return c && (c->busy || mta_content_is_busy(c->other));
}

/* ---- the verdict (R3.6) ---------------------------------------------------------------------- */

struct refusal {
    int reason, diagnostic;
    const char *text;
};

static const struct refusal obstacles[] = {
    [IPM_NO_1984_FORM] =
        {MTS_UNABLE_TO_TRANSFER, MTS_UNABLE_TO_DOWNGRADE,
         "the next hop supports only P2, and the content cannot be converted to P2"},
    [IPM_NO_TEXT_ACCEPTED] = {MTS_UNABLE_TO_TRANSFER, MTS_EITS_UNSUPPORTED,
                              "the next hop does not accept text body parts"},
    [IPM_NO_ATTACHMENT_ACCEPTED] = {MTS_UNABLE_TO_TRANSFER, MTS_EITS_UNSUPPORTED,
                                    "the next hop does not accept attachments"},
    [IPM_UNKNOWN_SET] = {MTS_UNABLE_TO_TRANSFER, MTS_EITS_UNSUPPORTED,
                         "a text body part uses a character set that the next hop does not accept "
                         "and that cannot be converted"},
    [IPM_NO_PLAIN_FILE] = {MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_IMPRACTICAL,
                           "the next hop accepts only plain binary attachments, but a file is "
                           "compressed or structured"},
    [IPM_SIGNED] =
        {MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_IMPRACTICAL,
         "a body part must be converted for the next hop, but it is signed or encrypted"},
};
static const struct refusal signed_as_22 = {
    MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_IMPRACTICAL,
    "the next hop supports only P2, and converting the content would break its signature"};
static const struct refusal too_complex = {
    MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_IMPRACTICAL,
    "the content has too many parts or is nested too deeply to be converted for the next hop"};
static const struct refusal malformed = {
    MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_SYNTAX_ERROR,
    "the next hop accepts only certain body part types, and the content cannot be decoded"};
/* These two arrays are indexed by whether a body part had to be adapted (1), or only the content
 * type has to change (0). */
static const struct refusal conversion_prohibited[] = {
    {MTS_CONVERSION_NOT_PERFORMED, MTS_IMPLICIT_CONVERSION_NOT_ALLOWED,
     "the next hop supports only P2, but the originator has prohibited conversion"},
    {MTS_CONVERSION_NOT_PERFORMED, MTS_IMPLICIT_CONVERSION_NOT_ALLOWED,
     "a body part must be converted for the next hop, but the originator has prohibited "
     "conversion"},
};
static const struct refusal loss_prohibited[] = {
    {MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_WITH_LOSS_NOT_ALLOWED,
     "the next hop supports only P2, but the originator has prohibited conversion with loss"},
    {MTS_CONVERSION_NOT_PERFORMED, MTS_CONVERSION_WITH_LOSS_NOT_ALLOWED,
     "a body part must be converted for the next hop, but the originator has prohibited conversion "
     "with loss"},
};

static bool has_protection(const struct ber_list *extensions)
{
    for (int n = MTS_EXT_MESSAGE_TOKEN; n <= MTS_EXT_MESSAGE_ORIGIN_AUTHENTICATION_CHECK; n++) {
        if (mts_extension_find(extensions, n))
            return true;
    }
    return false;
}

/* Does the envelope say that the content is encrypted, or that its octets are signed? */
static bool is_protected(const struct mts_envelope *env)
{
    for (size_t i = 0; i < env->recipients.count; i++) {
        if (has_protection(&BER_ITEM(env->recipients, struct mts_recipient, i)->extensions))
            return true;
    }
    return has_protection(&env->extensions);
}

static bool changes_octets(const struct mta_content *c)
{
    return c->target.keeps_octets ? c->made.wrapped : c->made.converted;
}

/* Returns why the copy cannot be made, or NULL. A content that cannot be read goes as it is, unless
 * the operator has restricted the peer's body parts. */
static const struct refusal *find_refusal(const struct mta_content *c,
                                          const struct mts_envelope *env)
{
    const struct ipm_converted *made = &c->made;
    const bool is_opaque = !c->conversion && is_protected(env);

    if (c->result == X4_EUNSUPP && made->obstacle == IPM_NEEDS_RECODING)
        return &conversion_prohibited[true];
    if (c->result == X4_EUNSUPP)
        return &obstacles[made->obstacle];
    if (c->result == X4_ELIMIT && is_restricted(&c->target))
        return &too_complex;
    if (c->result == X4_ELIMIT && (c->target.to_1984 || c->target.dropped.rank))
        return &obstacles[IPM_NO_1984_FORM];
    if (c->result)
        return is_restricted(&c->target) ? &malformed : NULL;
    if (changes_octets(c) && ber_bit(&env->indicators, MTS_IMPLICIT_CONVERSION_PROHIBITED))
        return &conversion_prohibited[made->adapted];
    if (made->adapted && (c->sealed || is_opaque))
        return &obstacles[IPM_SIGNED];
    if (made->edited && c->sealed)
        return &signed_as_22;
    if (made->lost &&
        mts_extension_enum(&env->extensions, MTS_EXT_CONVERSION_WITH_LOSS_PROHIBITED) == 1)
        return &loss_prohibited[made->adapted];
    return NULL;
}

static int describe(struct mta_content *c, bool p1_of_1984)
{
    struct buf text;

    buf_init(&text, LIMIT_EVENT_TEXT);
    ipm_types_print(&c->made.types, &text);
    if (c->made.lost)
        buf_text(&text, "; with loss");
    if (c->made.replaced)
        buf_printf(&text, " (characters replaced: %" PRIu64 ")", c->made.replaced);
    c->summary = arena_str(&c->arena, buf_view(&text));
    c->types = ipm_types_encode(&c->made.types, p1_of_1984, &c->arena);
    buf_free(&text);
    return c->summary && slice_present(c->types) ? X4_OK : X4_ENOMEM;
}

static int judge(struct mta_content *c, const struct mts_envelope *env, struct mta_failed *why)
{
    const struct refusal *refusal;

    if (c->result == X4_ENOMEM || c->result == X4_EIO || c->result == X4_EDAMAGED)
        return c->result;
    refusal = find_refusal(c, env);
    if (!refusal)
        return X4_OK;
    *why = (struct mta_failed){
        .reason = refusal->reason, .diagnostic = refusal->diagnostic, .text = refusal->text};
    return X4_EUNSUPP;
}

/* ---- for the copy ---------------------------------------------------------------------------- */

struct mts_marking mta_labels_lost(const struct mta_work *w, const struct mta_peer *peer)
{
    struct mts_marking lost = {.rank = 0};

    if (!peer->to_1984 && peer->extensions != P1_EXTENSIONS_CRITICAL)
        return lost;
    mts_marking_add_envelope(&lost, mts_apdu_extensions(&w->apdu), peer->to_1984);
    for (size_t i = 0; mts_apdu_envelope(&w->apdu) && i < w->recipients.count; i++)
        mts_marking_add_envelope(&lost, &mta_work_fields(w, w->recipients.index[i])->extensions,
                                 peer->to_1984);
    return lost;
}

bool mta_signature_is_lost(const struct mta_work *w, const struct mta_peer *peer)
{
    const bool drops_extensions =
        peer->to_1984 || peer->is_gateway || peer->extensions == P1_EXTENSIONS_CRITICAL;

    if (!drops_extensions || w->kind != STORE_MESSAGE)
        return false;
    for (size_t i = 0; i < w->recipients.count; i++) {
        if (mts_has_optional_signature(&mta_work_fields(w, w->recipients.index[i])->extensions))
            return true;
    }
    return mts_has_optional_signature(mts_apdu_extensions(&w->apdu));
}

/* Describes the content that the next hop accepts. Returns false if no conversion can be needed.
 * Only interpersonal contents are converted. A P772 content has the same structure, so the text of
 * a dropped security label can still be added to it. */
static bool find_target(const struct mta_work *w, const struct mta_peer *peer,
                        struct ipm_target *out)
{
    const struct mts_content_type *type = &mta_work_envelope(w)->content_type;
    const struct mta_capabilities capabilities = mta_rules_unpack(mta_rules_of(w));

    *out = (struct ipm_target){.refused_forms = capabilities.refused_forms,
                               .refused_sets = capabilities.refused_sets,
                               .keeps_unconvertible = capabilities.keeps_unconvertible,
                               .preserves_text = capabilities.preserves_text,
                               .keeps_octets = capabilities.keeps_octets,
                               .basic_only = peer->to_p2,
                               .to_1984 = peer->to_p2 && type->built_in == MTS_CONTENT_P22};
    out->dropped = mta_labels_lost(w, peer);
    if (out->dropped.rank && !peer->to_1984 && is_protected(mta_work_envelope(w)))
        /* Adding the label as text would break the signature. */
        out->dropped = (struct mts_marking){.rank = 0};
    if (mts_is_interpersonal(mta_work_envelope(w)))
        return out->to_1984 || ipm_refuses_any(out) || out->dropped.rank;
    *out = (struct ipm_target){.dropped = out->dropped};
    return out->dropped.rank && slice_eq(type->extended, P772);
}

int mta_content_open(struct mta_work *w, const struct mta_peer *peer, struct mta_failed *why,
                     struct mta_content **out)
{
    struct mta_content **kept = &w->replaced->content;
    struct ipm_target target;
    int error;

    *out = NULL;
    if (!find_target(w, peer, &target))
        return X4_OK;
    /* Associations of 1984 and of 1988 may take turns at the item. The examination for each is
     * kept, so that neither undoes the other's work. */
    while (*kept && ((*kept)->target.basic_only != target.basic_only ||
                     (*kept)->target.dropped.rank != target.dropped.rank ||
                     (*kept)->may_come_back != peer->same_domain))
        kept = &(*kept)->other;
    if (*kept && !(*kept)->busy && (*kept)->result == X4_EBUSY) /* the store did not answer then */
        mta_content_free(kept);
    if (!*kept)
        *kept = content_new(w, &target, peer->same_domain);
    if (!*kept || (*kept)->busy)
        return *kept ? X4_EAGAIN : X4_ENOMEM;
    *out = *kept;
    *kept = (*out)->other;
    (*out)->other = NULL;
    mta_content_free(&w->replaced->content);
    (*out)->sealed = !peer->to_1984 && is_protected(mta_work_envelope(w));
    error = judge(*out, mta_work_envelope(w), why);
    if (!error && (*out)->made.converted)
        error = describe(*out, peer->to_1984);
    if (error || !differs(*out))
        mta_content_free(out);
    return error;
}

struct mta_content_info mta_content_info(const struct mta_content *c)
{
    return (struct mta_content_info){
        .len = c->sealed ? c->made.content.source.len : c->made.content.len,
        .has_other_octets = !c->sealed,
        .is_in_memory = c->in_memory,
        .is_changed = c->made.converted || c->made.edited,
        .needs_p22 = c->made.extended,
        .types = c->types,
        .summary = c->conversion ? c->summary : NULL,
        .dropped = c->made.dropped.rank ? &c->made.dropped : NULL,
    };
}

int mta_content_read(const struct mta_content *c, uint64_t offset, void *to, size_t len,
                     size_t *got)
{
    return ipm_pieces_read(&c->made.content, offset, to, len, got);
}

/* Runs on the reading thread, so the conversion is done there too. */
static int read_window(struct store *reader, void *ctx, uint64_t offset, struct buf *to)
{
    struct mta_content *c = ctx;
    const size_t len = to->max;
    uint8_t *octets = buf_grow(to, len);
    int error;

    c->store = reader;
    c->unreadable = X4_OK;
    error = octets ? ipm_pieces_read(&c->made.content, offset, octets, len, &to->len) : X4_ENOMEM;
    return c->unreadable ? c->unreadable : error;
}

struct store_stream *mta_content_stream(struct mta_content *c, void (*fetched)(void *ctx),
                                        void *ctx)
{
    const struct store_stream_source source = {c->made.content.len, read_window, release, c};
    struct store_stream *stream = store_stream_of(c->mta->store, &source, fetched, ctx);

    c->users += stream != NULL;
    return stream;
}

struct slice mta_content_checksum(const struct mta_content *c)
{
    return c && c->digest && !c->sealed ? slice_make(c->checksum, MTA_CHECKSUM) : SLICE_NONE;
}
