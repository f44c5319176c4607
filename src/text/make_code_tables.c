/* SPDX-License-Identifier: Apache-2.0 */
/* A step of the build: prints the tables of code_tables.h as C, from what iconv makes of each place
 * in each set. It fails if the C library lacks a set. */
#include <iconv.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum shape { SINGLE, PAIRS, SQUARE, SQUARE_7, FOURS };

static const struct extent {
    unsigned first_row, rows, first_cell, cells;
} extents[] = {
    [SINGLE] = {0, 1, 0, 256},       [PAIRS] = {0x81, 126, 0x40, 191},
    [SQUARE] = {0xa1, 94, 0xa1, 94}, [SQUARE_7] = {0xa1, 94, 0xa1, 94},
    [FOURS] = {0, 32, 0, 1260}, /* higher codes follow from a formula */
};

#define OCTETS(id, name)                            {#id, SINGLE, name, NULL, ""},
#define TABLE(id, shape, name, second_name, prefix) {#id, shape, name, second_name, prefix},
static const struct table {
    const char *id;
    enum shape shape;
    const char *name, *second_name, *prefix;
} tables[] = {
#include "text/code_tables.inc"
};
enum { TABLES = sizeof(tables) / sizeof(tables[0]), SEQUENCE_MAX = 16 };

static size_t octets_of(const struct table *t, unsigned row, unsigned cell, uint8_t *to)
{
    const unsigned mask = t->shape == SQUARE_7 ? 0x7f : 0xff;
    size_t len = strlen(t->prefix);

    memcpy(to, t->prefix, len);
    if (t->shape == FOURS) {
        to[len++] = (uint8_t)(0x81 + row / 10);
        to[len++] = (uint8_t)('0' + row % 10);
        to[len++] = (uint8_t)(0x81 + cell / 10);
        to[len++] = (uint8_t)('0' + cell % 10);
        return len;
    }
    if (t->shape != SINGLE)
        to[len++] = (uint8_t)(row & mask);
    to[len++] = (uint8_t)(cell & mask);
    return len;
}

/* Returns the character that iconv makes of the octets. Returns 0 if they are no character, or a C1
 * control, which no real text intends. */
static uint32_t ask(iconv_t converter, uint8_t *octets, size_t len)
{
    uint8_t utf32[8] = {0};
    char *in = (char *)octets, *out = (char *)utf32;
    size_t room = sizeof(utf32);
    const bool read = iconv(converter, &in, &len, &out, &room) == 0;
    uint32_t codes[2] = {0, 0};

    /* This call flushes a letter that iconv holds back in case an accent follows, and resets its
     * state. */
    if (iconv(converter, NULL, NULL, &out, &room) != 0 || !read)
        return 0;
    for (size_t i = 0; i < sizeof(utf32); i++)
        codes[i / 4] = codes[i / 4] << 8 | utf32[i];
    if (codes[1])
        return codes[0] << 16 | codes[1];
    return codes[0] >= 0x80 && codes[0] < 0xa0 ? 0 : codes[0];
}

static iconv_t open_set(const char *name)
{
    iconv_t converter = iconv_open("UTF-32BE", name);

    if ((intptr_t)converter == -1) {
        fprintf(stderr, "iconv does not support %s: install the C library's gconv modules\n", name);
        exit(EXIT_FAILURE);
    }
    return converter;
}

static bool is_private(uint32_t code)
{
    return code >= 0xe000 && code < 0xf900;
}

static void print_codes(const struct table *t)
{
    const struct extent *e = &extents[t->shape];
    iconv_t first = open_set(t->name), second = t->second_name ? open_set(t->second_name) : NULL;

    printf("static const uint32_t codes_%s[] = {", t->id);
    for (unsigned i = 0; i < e->rows * e->cells; i++) {
        uint8_t octets[SEQUENCE_MAX];
        const size_t len =
            octets_of(t, e->first_row + i / e->cells, e->first_cell + i % e->cells, octets);
        const uint32_t code = ask(first, octets, len);
        const uint32_t other = second && (!code || is_private(code)) ? ask(second, octets, len) : 0;

        printf("%s%u,", i % 16 ? "" : "\n", other ? other : code);
    }
    printf("};\n");
    iconv_close(first);
    if (second)
        iconv_close(second);
}

int main(void)
{
    printf("#include \"text/code_tables.h\"\n");
    for (size_t i = 0; i < TABLES; i++)
        print_codes(&tables[i]);
    printf("const struct code_table code_tables[TABLE_COUNT] = {\n");
    for (size_t i = 0; i < TABLES; i++) {
        const struct extent *e = &extents[tables[i].shape];

        printf("[TABLE_%s] = {%u, %u, %u, %u, codes_%s},\n", tables[i].id, e->first_row, e->rows,
               e->first_cell, e->cells, tables[i].id);
    }
    printf("};\n");
    return fflush(stdout) == 0 && !ferror(stdout) ? EXIT_SUCCESS : EXIT_FAILURE;
}
