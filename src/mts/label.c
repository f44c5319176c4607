/* SPDX-License-Identifier: Apache-2.0 */
/* Puts security labels into words, and ranks them (label.h). */
#include "mts/label.h"

#include "base/error.h"
#include "base/limits.h"

#include <stdio.h>

enum { CLASSIFICATIONS = 6, UNKNOWN_RANK = CLASSIFICATIONS + 1 };

/* The words are made without allocating, so that a lack of memory cannot change a marking. */
__attribute__((format(printf, 2, 3))) static void append(char *words, const char *format, ...)
{
    const size_t len = strlen(words);
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(words + len, MTS_MARKING_MAX - len, format, arguments);
    va_end(arguments);
}

/* Writes "SECRET, EXERCISE ONLY (policy 2.999.1, 1 category)", and returns the rank. */
static int describe(const struct mts_security_label *label, bool is_signed, char *words)
{
    static const char *const names[CLASSIFICATIONS] = {
        "UNMARKED", "UNCLASSIFIED", "RESTRICTED", "CONFIDENTIAL", "SECRET", "TOP SECRET"};
    const int64_t number = label->classification.value;
    const bool is_known = label->classification.present && number >= 0 && number < CLASSIFICATIONS;
    const size_t categories = label->categories.count;
    char notes[MTS_MARKING_MAX] = "", policy[MTS_LABEL_MAX];

    if (is_known || !label->classification.present)
        append(words, "%s", is_known ? names[number] : "no classification");
    else /* A policy may define further numbers, in any order. */
        append(words, "classification %lld", (long long)number);
    for (size_t i = 0; i < label->privacy_mark.len && i < MTS_LABEL_MAX; i++) {
        const uint8_t c = label->privacy_mark.p[i];

        append(words, "%s%c", i ? "" : ", ", c >= ' ' && (c <= '~' || is_signed) ? c : '?');
    }
    if (slice_present(label->policy))
        append(notes, ", policy %s",
               ber_oid_print(label->policy, policy, sizeof(policy)) > 0 ? policy : "unreadable");
    if (categories)
        append(notes, ", %zu %s", categories, categories == 1 ? "category" : "categories");
    if (is_signed)
        append(notes, ", signature not checked");
    if (*notes)
        append(words, " (%s)", notes + strlen(", "));
    return is_known ? (int)number + 1 : UNKNOWN_RANK;
}

static void add_words(struct mts_marking *m, const char *words, int rank)
{
    char all[2 * (MTS_MARKING_MAX + sizeof("; "))], one[sizeof(all)];
    const bool is_first = rank > m->rank;

    m->rank = is_first ? rank : m->rank;
    snprintf(all, sizeof(all), "; %s;", m->words);
    snprintf(one, sizeof(one), "; %s;", words);
    if (strstr(all, one))
        return;
    snprintf(all, sizeof(all), "%s%s%s", is_first ? words : m->words, *m->words ? "; " : "",
             is_first ? m->words : words);
    if (strlen(all) >= sizeof(m->words)) /* Not all of it could go along as text. */
        m->must_stay = true;
    *m->words = '\0';
    append(m->words, "%s", all);
}

void mts_marking_add(struct mts_marking *m, struct slice tlv, enum mts_label_kind kind)
{
    struct ber_type type = ber_type_security_label;
    struct ber_tlv set = {.tag = BER_T_SET}, mark;
    struct mts_security_label label;
    char words[MTS_MARKING_MAX] = "";
    struct arena arena;
    int rank = UNKNOWN_RANK;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    type.tag = ber_single(tlv, &set) ? type.tag : set.tag;
    if (ber_decode(&type, tlv, &arena, &label, NULL, NULL) == X4_OK) {
        if (!label.privacy_mark.len && ber_find(set.value, BER_T_UTF8, &mark) == X4_OK)
            label.privacy_mark = mark.value;
        rank = describe(&label, kind == MTS_LABEL_SIGNED, words);
        m->must_stay |= label.categories.count > 0;
    }
    arena_free(&arena);
    m->must_stay |=
        rank == UNKNOWN_RANK || kind == MTS_LABEL_CRITICAL || set.value.len > sizeof(m->highest);
    if (rank > m->rank && !m->must_stay) {
        m->highest_len = set.value.len;
        memcpy(m->highest, set.value.p, set.value.len);
    }
    add_words(m, *words ? words : "an unreadable label", rank);
}

void mts_marking_add_envelope(struct mts_marking *m, const struct ber_list *extensions,
                              bool with_critical)
{
    for (size_t i = 0; i < extensions->count; i++) {
        const struct mts_extension *e = BER_ITEM(*extensions, struct mts_extension, i);
        const bool is_critical = ber_bit(&e->criticality, MTS_FOR_TRANSFER) ||
                                 ber_bit(&e->criticality, MTS_FOR_DELIVERY);

        if (mts_extension_id(e).standard == MTS_EXT_MESSAGE_SECURITY_LABEL &&
            (with_critical || !is_critical))
            mts_marking_add(m, e->value, is_critical ? MTS_LABEL_CRITICAL : MTS_LABEL_PLAIN);
    }
}

struct mts_marking mts_marking_of(const struct ber_list *extensions)
{
    struct mts_marking marking = {.rank = 0};

    mts_marking_add_envelope(&marking, extensions, true);
    return marking;
}

bool mts_may_drop(const struct mts_marking *lost, int limit)
{
    return !lost->must_stay && lost->rank <= limit;
}

const char *mts_marking_refusal(const struct mts_marking *lost, struct arena *arena)
{
    const char *text =
        arena_printf(arena, "its security label would be lost, which drop-labels-up-to %s: %s",
                     lost->must_stay ? "cannot allow" : "does not allow", lost->words);

    return text ? text : "its security label would be lost";
}
