/* SPDX-License-Identifier: Apache-2.0 */
/* Implements X400_STRICT_BER, the switch by which tests make the process abort when it encodes a
 * value outside its ASN.1 constraints. Faulty values that were received are remembered in a bit
 * set, so that relaying them is still allowed. */
#include "ber/strict.h"

#include "base/hash.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdlib.h>

enum { READ_OCTETS = 1 << 20, TEXT_MAX = 2048 };

bool ber_strict;

/* The variable is read before main(), so that no program or test can forget to do it. */
__attribute__((constructor)) static void read_switch(void)
{
    const char *value = getenv("X400_STRICT_BER");

    ber_strict = value && strcmp(value, "1") == 0;
}

/* ---- what others wrote ----------------------------------------------------------------------- */

/* For each faulty value that was decoded we set one bit, chosen by a hash, so that no input can
 * fill the memory. At worst a collision lets a faulty value be encoded. Without X400_STRICT_BER
 * these pages are never touched. */
static atomic_uchar breaches_read[READ_OCTETS];

/* A faulty string or time may be quoted in a value of another type, so only its octets are hashed.
 * An empty string, a count or a number is not distinctive enough for that, so it is hashed together
 * with the name of its type. */
static size_t bit_of(const struct ber_type *type, struct ber_measure value)
{
    uint64_t hash = hash_octets(HASH_START, value.octets);

    if (value.octets.len == 0)
        hash = hash_octets(hash_octets(hash, slice_str(type->name)),
                           slice_make(&value.number, sizeof(value.number)));
    return (size_t)((hash ^ hash >> 32) % (READ_OCTETS * UINT64_C(8)));
}

static void remember(const struct ber_type *type, struct ber_measure value)
{
    const size_t bit = bit_of(type, value);

    atomic_fetch_or(&breaches_read[bit / 8], (unsigned char)(1u << bit % 8));
}

static bool was_read(const struct ber_type *type, struct ber_measure value)
{
    const size_t bit = bit_of(type, value);

    return atomic_load(&breaches_read[bit / 8]) >> bit % 8 & 1;
}

void ber_strict_read(const struct ber_type *type, const void *value)
{
    const struct ber_measure measure = ber_measure_of(type, value);

    if (ber_breach_of(type, measure))
        remember(type, measure);
}

static void remember_node(void *ctx, const struct ber_node *node, struct ber_measure value)
{
    (void)ctx;
    remember(node->type, value);
}

void ber_strict_read_octets(const struct ber_type *type, struct slice in)
{
    ber_inspect(type, in, &(struct ber_inspector){.found = remember_node});
}

/* ---- what we write --------------------------------------------------------------------------- */

static bool is_allowed(const struct ber_type *type, struct ber_measure value)
{
    struct ber_type widened = *type;

    if (type->any_ascii)
        widened.string_type = BER_T_IA5;
    return !ber_breach_of(&widened, value) || was_read(type, value);
}

static void refuse(const struct ber_type *type, const char *member, struct ber_measure value)
{
    struct buf text;

    buf_init(&text, TEXT_MAX);
    buf_printf(&text, "X400_STRICT_BER: type %s, member %s: ", type->name,
               member ? member : "(none)");
    ber_print_breach(type, value, &text);
    if (value.octets.len) {
        buf_text(&text, ": ");
        ber_print_text(value.octets, &text);
    }
    /* This is the function behind assert(). We call it directly to pass a text made at run time. */
    __assert_fail(buf_cstr(&text) ? buf_cstr(&text) : type->name, __FILE__, __LINE__, __func__);
}

void ber_strict_write(const struct ber_type *type, const char *member, const void *value)
{
    const struct ber_measure measure = ber_measure_of(type, value);

    if (ber_breach_of(type, measure) && !is_allowed(type, measure))
        refuse(type, member, measure);
}

struct edited {
    const struct ber_type *type;
    struct slice from; /* absent once its breaches are remembered */
};

static void judge_node(void *ctx, const struct ber_node *node, struct ber_measure value)
{
    struct edited *edited = ctx;

    if (slice_present(edited->from))
        ber_strict_read_octets(edited->type, edited->from);
    edited->from = SLICE_NONE;
    if (!is_allowed(node->type, value))
        refuse(node->type, node->name_count ? node->names[0] : NULL, value);
}

void ber_strict_written(const struct ber_type *type, struct slice written, struct slice from)
{
    if (ber_strict)
        ber_inspect(type, written,
                    &(struct ber_inspector){judge_node, &(struct edited){type, from}});
}
