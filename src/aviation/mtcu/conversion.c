/* SPDX-License-Identifier: Apache-2.0 */
/* What both directions share: memory, identifiers, the mapping of addresses, and the lists of the
 * result. */
#include "aviation/mtcu/conversion.h"

#include "base/hash.h"
#include "base/limits.h"
#include "oraddr/readable.h"

enum { HASHED_LABEL = 9, HASHED_NAME = 5 };

static const struct {
    const char *name;
    bool is_alarm;
} case_kinds[] = {
    [MTCU_UNKNOWN_ORIGINATOR] = {"unknown-originator", true},
    [MTCU_UNKNOWN_ADDRESSEE] = {"unknown-addressee", false},
    [MTCU_ASYMMETRIC_MAPPING] = {"asymmetric-mapping", false},
    [MTCU_DISTRESS] = {"distress", true},
    [MTCU_IRREGULAR_DISTRESS] = {"irregular-distress", true},
    [MTCU_OPTIONAL_DATA] = {"optional-data", false},
    [MTCU_UNMATCHED_SERVICE] = {"unmatched-service", false},
    [MTCU_MISROUTED] = {"misrouted", false},
    [MTCU_UNMATCHED_FAILURE] = {"unmatched-failure", true},
    [MTCU_NOTIFICATION] = {"notification", false},
    [MTCU_NOT_DELIVERED] = {"not-delivered", true},
    [MTCU_LOOP] = {"loop", true},
    [MTCU_SIBLING_SILENT] = {"other-gateway", true},
    [MTCU_FOR_OPERATOR] = {"for-operator", false},
};

struct conversion mtcu_begin(const struct mtcu *mtcu, int64_t now_ms, struct arena *arena,
                             struct mtcu_result *out)
{
    *out = (struct mtcu_result){.action = "stored",
                                .priority = "",
                                .origin = "",
                                .mts_id = "",
                                .ipm_id = "",
                                .subject_origin = "",
                                .subject_mts_id = ""};
    return (struct conversion){.mtcu = mtcu, .now_ms = now_ms, .arena = arena, .out = out};
}

int mtcu_end(const struct conversion *c)
{
    return c->arena->full ? X4_ELIMIT : c->error;
}

bool mtcu_ok(struct conversion *c, int error)
{
    if (!c->error && error < 0)
        c->error = error;
    return !c->error;
}

void *mtcu_alloc(struct conversion *c, size_t count, size_t size)
{
    void *memory = arena_array(c->arena, count, size);

    return mtcu_ok(c, memory ? X4_OK : X4_ENOMEM) ? memory : NULL;
}

struct slice mtcu_keep(struct conversion *c, struct buf *b)
{
    struct slice kept;

    mtcu_ok(c, b->error);
    kept = arena_keep(c->arena, b);
    return mtcu_ok(c, kept.p ? X4_OK : X4_ENOMEM) ? kept : SLICE_LIT("");
}

/* ---- texts and identifiers ------------------------------------------------------------------- */

const char *mtcu_text(struct conversion *c, const char *format, ...)
{
    char text[LIMIT_EVENT_TEXT];
    const char *kept;

    FORMAT_ARGUMENTS(text, sizeof(text), format);
    /* The words of a stranger end up in JSON and on terminals. */
    for (char *each = text; *each; each++)
        if (*each < ' ' || *each > '~')
            *each = '?';
    kept = arena_str(c->arena, slice_str(text));
    return mtcu_ok(c, kept ? X4_OK : X4_ENOMEM) ? kept : "";
}

/* A text that was too long for the buffer is merely cut. */
const char *mtcu_take_text(struct conversion *c, struct buf *b)
{
    const char *text = mtcu_text(c, "%.*s", SLICE_ARG(buf_view(b)));

    mtcu_ok(c, b->error == X4_ENOMEM ? X4_ENOMEM : X4_OK);
    buf_free(b);
    return text;
}

/* The decoder lets a name exceed the bounds of X.411. Mapping or printing one of many MiB would
 * fail with X4_ENOMEM at every attempt. */
static bool is_oversized(const struct or_name *name)
{
    enum { NAME_OCTETS_MAX = 64 * 1024 };

    return name->raw.len > NAME_OCTETS_MAX;
}

const char *mtcu_name_text(struct conversion *c, const struct or_name *name)
{
    struct buf text;

    if (is_oversized(name))
        return "an oversized address";
    buf_init(&text, LIMIT_ORADDR_TEXT);
    amhs_show_user_letters(c->mtcu->tables);
    or_address_for_people(&name->address, &text);
    amhs_show_user_letters(NULL);
    return mtcu_take_text(c, &text);
}

const char *mtcu_identifier_text(struct conversion *c, const struct mts_identifier *id)
{
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    mts_identifier_print(id, &text);
    return mtcu_take_text(c, &text);
}

const char *mtcu_origin(struct conversion *c, struct slice filing_time, struct slice originator)
{
    return mtcu_text(c, "%.*s %.*s", SLICE_ARG(filing_time), SLICE_ARG(originator));
}

const char *mtcu_id(struct conversion *c, const char *label)
{
    char time[MTS_UTCTIME_LEN + 1];

    mts_utctime_print(c->now_ms, time);
    return mtcu_text(c, "%s.%s", time, label);
}

static const char *spell_hash(uint64_t hash, char *text, size_t len)
{
    static const char digits[] = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";

    for (size_t i = 0; i < len; i++, hash /= sizeof(digits) - 1)
        text[i] = digits[hash % (sizeof(digits) - 1)];
    text[len] = '\0';
    return text;
}

const char *mtcu_id_of_hash(struct conversion *c, uint64_t hash)
{
    char label[HASHED_LABEL + 1];

    return mtcu_id(c, spell_hash(hash, label, HASHED_LABEL));
}

/* Copies of one message differ in their recipients. The trace is left out, because it may change
 * when the MTA repeats an APDU. */
uint64_t mtcu_hash_copy(const struct conversion *c)
{
    uint64_t hash = hash_octets(HASH_START, slice_str(c->out->mts_id));

    for (size_t i = 0; i < c->outcome_count; i++)
        hash = hash_octets(hash, mtcu_recipient(c->envelope, c->outcomes[i].recipient)->raw);
    return hash;
}

struct mts_identifier mtcu_identifier(struct conversion *c, const char *id)
{
    struct slice name = c->mtcu->own.mta_name;
    char hashed[HASHED_NAME + 1];

    /* Cutting a long name could give two gateways the same identifiers. */
    if (name.len + 1 + strlen(id) > MTS_UB_LOCAL_ID || slice_find(name, SLICE_LIT(".")))
        name = slice_str(spell_hash(hash_octets(HASH_START, name), hashed, HASHED_NAME));
    return (struct mts_identifier){
        .gdi = c->mtcu->own.gdi, .local = slice_str(mtcu_text(c, "%.*s.%s", SLICE_ARG(name), id))};
}

struct slice mtcu_id_within(const struct mts_identifier *identifier)
{
    struct slice rest = identifier->local;

    slice_take_until(&rest, '.');
    return slice_present(rest) ? rest : SLICE_LIT("");
}

/* ---- addresses ------------------------------------------------------------------------------- */

const struct amhs_mapped *mtcu_map_letters(struct conversion *c, struct slice letters)
{
    struct amhs_mapped *mapped = mtcu_alloc(c, 1, sizeof(*mapped));
    const int error = mapped ? amhs_to_or(c->mtcu->tables, letters, c->arena, mapped) : X4_ENOMEM;

    return error != X4_ENOTFOUND && mtcu_ok(c, error) ? mapped : NULL;
}

const struct or_name *mtcu_name_of(struct conversion *c, struct slice letters)
{
    const struct amhs_mapped *mapped = mtcu_map_letters(c, letters);

    return mapped ? &mapped->name : NULL;
}

int mtcu_map_name(const struct conversion *c, const struct or_name *name, struct amhs_mapped *out)
{
    if (is_oversized(name))
        return X4_ENOTFOUND;
    return amhs_to_letters(c->mtcu->tables, &name->address, out);
}

const char *mtcu_letters_of(struct conversion *c, const struct or_name *name)
{
    struct amhs_mapped mapped;
    const int error = mtcu_map_name(c, name, &mapped);
    const struct or_name *back;
    const char *letters;

    if (error == X4_ENOTFOUND || !mtcu_ok(c, error))
        return NULL;
    /* A teleprinter would mistake these letters for the start or the end of a message. */
    if (c->mtcu->rules.format == AFTN_ITA2 &&
        (strstr(mapped.letters, "ZCZC") || strstr(mapped.letters, "NNNN")))
        return NULL;
    letters = mtcu_text(c, "%s", mapped.letters);
    if (!mapped.is_asymmetric)
        return letters;
    back = mtcu_name_of(c, slice_str(letters));
    mtcu_add_case(c, MTCU_ASYMMETRIC_MAPPING, letters,
                  "%s was mapped to %s, but our tables map that AFTN address to %s. The address "
                  "tables on one side are out of date.",
                  mtcu_name_text(c, name), letters, back ? mtcu_name_text(c, back) : "no address");
    return letters;
}

/* ---- the result ------------------------------------------------------------------------------ */

/* The memory of a list doubles at each power of two. */
void *mtcu_append(struct conversion *c, void *items, size_t *count, const void *item, size_t size)
{
    const size_t n = *count;
    uint8_t *grown = n & (n - 1) ? items : arena_grow(c->arena, items, n, n ? 2 * n : 1, size);

    if (!grown) {
        mtcu_ok(c, X4_ENOMEM);
        return items;
    }
    memcpy(&grown[n * size], item, size);
    ++*count;
    return grown;
}

void mtcu_add_case(struct conversion *c, enum mtcu_case_kind kind, const char *address,
                   const char *format, ...)
{
    const bool is_about_distress = ats_priority_find(slice_str(c->out->priority)) == ATS_SS;
    struct mtcu_case item = {kind, case_kinds[kind].name, NULL, address,
                             case_kinds[kind].is_alarm || is_about_distress};
    char text[LIMIT_EVENT_TEXT];

    FORMAT_ARGUMENTS(text, sizeof(text), format);
    item.text = mtcu_text(c, "%s", text);
    c->out->cases = mtcu_append(c, c->out->cases, &c->out->case_count, &item, sizeof(item));
}

void mtcu_propose(struct conversion *c, struct aftn_message frame, struct slice addressee)
{
    struct aftn_message *answer = mtcu_alloc(c, 1, sizeof(*answer));
    struct slice *to = mtcu_alloc(c, 1, sizeof(*to));

    if (!answer || !to || !addressee.len)
        return;
    *to = addressee;
    *answer = frame;
    answer->addressees = to;
    answer->addressee_count = 1;
    if (!frame.originator.len)
        answer->originator = slice_str(c->mtcu->aftn_address);
    c->out->cases[c->out->case_count - 1].answer = answer;
}

void mtcu_propose_acknowledgement(struct conversion *c, const char *from, struct slice filing_time,
                                  struct slice originator)
{
    const char *text = mtcu_text(c, "R %s", mtcu_origin(c, filing_time, originator));

    mtcu_propose(c,
                 (struct aftn_message){.priority = SLICE_LIT("SS"),
                                       .originator = slice_str(from),
                                       .text = slice_str(text)},
                 originator);
}

void mtcu_add_memo(struct conversion *c, struct mtcu_memo memo)
{
    c->out->memos = mtcu_append(c, c->out->memos, &c->out->memo_count, &memo, sizeof(memo));
}

void mtcu_add_apdu(struct conversion *c, struct slice apdu)
{
    c->out->apdus = mtcu_append(c, c->out->apdus, &c->out->apdu_count, &apdu, sizeof(apdu));
}

/* Takes as many addresses as surely fit into one text, in which any blank may become a line end.
 * A word that is longer than a line is cut. */
static struct slice take_addresses(const struct mtcu *m, struct slice *rest)
{
    const size_t line_end = strlen(aftn_alignment(AFTN_ITA2));
    const struct slice first = aftn_take_word(rest);
    struct slice taken = slice_sub(first, 0, AFTN_LINE), after = *rest, word;
    size_t len = strlen("SVC ADS 181030 AAAAMHAA UNKNOWN") + AFTN_LINE + 3 * line_end + taken.len;

    while ((word = aftn_take_word(&after)).len) {
        len += line_end + word.len;
        if (len > m->rules.text_max || first.len > AFTN_LINE || word.len > AFTN_LINE)
            return taken;
        taken.len = (size_t)(word.p - first.p) + word.len;
        *rest = after;
    }
    *rest = SLICE_NONE;
    return taken;
}

void mtcu_add_service(struct conversion *c, struct aftn_message frame, struct slice addressee,
                      const struct aftn_service *service)
{
    struct slice *to = mtcu_alloc(c, 1, sizeof(*to));
    char *now = mtcu_alloc(c, AFTN_TIME + 1, 1);
    struct aftn_service part = *service;
    struct slice rest = service->addresses;
    struct buf text;

    if (!to || !now)
        return;
    if (!frame.originator.len) {
        frame.filing_time = aftn_filing_time(c->now_ms, now);
        frame.originator = slice_str(c->mtcu->aftn_address);
    }
    *to = addressee;
    frame.addressees = to;
    frame.addressee_count = 1;
    part.address_line = slice_sub(part.address_line, 0, AFTN_LINE);
    do {
        part.addresses = take_addresses(c->mtcu, &rest);
        buf_init(&text, LIMIT_ENVELOPE);
        aftn_service_write(&part, &text);
        frame.text = mtcu_keep(c, &text);
        c->out->messages =
            mtcu_append(c, c->out->messages, &c->out->message_count, &frame, sizeof(frame));
    } while (rest.len && !c->error);
    if (!*c->out->origin)
        c->out->origin = mtcu_origin(c, frame.filing_time, frame.originator);
}
