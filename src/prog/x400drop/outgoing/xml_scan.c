/* SPDX-License-Identifier: Apache-2.0 */
/* Only the structure of the document is checked, so expat is given a simplified copy: each '&',
 * control character and non-ASCII character becomes a letter. It therefore never sees an entity
 * reference that it could expand, and it reads files in any declared encoding. */
#include "prog/x400drop/outgoing/xml_scan.h"

#include "base/error.h"
#include "prog/x400drop/core/path.h"

#include <expat.h>

enum { BLOCK = 64 * KIB, PLACEHOLDER = 'x' };

enum encoding { EIGHT_BIT, UTF16_LE, UTF16_BE };

struct xml_scan {
    struct arena *arena;
    XML_Parser parser;
    enum encoding encoding;
    uint64_t offset;
    uint64_t depth;
    bool is_xml, has_root, is_root_closed;
    bool is_truncated;
};

/* ---- the memory of the parser ---------------------------------------------------------------- */

/* Expat passes no context to its allocator, so this is set before each call of the parser. */
static thread_local struct arena *parser_arena;

struct allocation {
    size_t size;
    alignas(max_align_t) uint8_t octets[];
};

static void *allocate(size_t size)
{
    struct allocation *header;

    if (size >= XML_SCAN_MEMORY)
        return NULL;
    header = arena_alloc(parser_arena, sizeof(*header) + size);
    if (!header)
        return NULL;
    header->size = size;
    return header->octets;
}

static void *reallocate(void *old, size_t size)
{
    void *octets = allocate(size);

    if (old && octets) {
        const struct allocation *before =
            (void *)((uint8_t *)old - offsetof(struct allocation, octets));

        memcpy(octets, old, before->size < size ? before->size : size);
    }
    return octets;
}

/* Expat reuses its buffers, so a long document needs no more memory than a short one. */
static void leave_in_arena(void *octets)
{
    (void)octets;
}

/* ---- elements -------------------------------------------------------------------------------- */

static bool declares_namespace(const XML_Char **attributes)
{
    for (; *attributes; attributes += 2) {
        if (strncmp(*attributes, "xmlns", strlen("xmlns")) == 0)
            return true;
    }
    return false;
}

static void XMLCALL on_start(void *ctx, const XML_Char *name, const XML_Char **attributes)
{
    struct xml_scan *scan = ctx;

    (void)name;
    scan->depth++;
    if (scan->has_root)
        return;
    scan->has_root = true;
    if (declares_namespace(attributes))
        scan->is_xml = true;
    if (!scan->is_xml)
        XML_StopParser(scan->parser, XML_FALSE);
}

/* Stops at the end of the root element, so that trailing data such as padding is ignored. */
static void XMLCALL on_end(void *ctx, const XML_Char *name)
{
    struct xml_scan *scan = ctx;

    (void)name;
    scan->depth--;
    if (scan->depth > 0)
        return;
    scan->is_root_closed = true;
    XML_StopParser(scan->parser, XML_FALSE);
}

/* ---- reading --------------------------------------------------------------------------------- */

/* Returns the first block without its byte order mark (XML 1.0, appendix F). */
static struct slice detect_encoding(struct xml_scan *scan, struct slice block)
{
    static const struct {
        const char *octets;
        size_t len;
        enum encoding encoding;
        bool is_mark;
    } beginnings[] = {{"\xef\xbb\xbf", 3, EIGHT_BIT, true},
                      {"\xff\xfe", 2, UTF16_LE, true},
                      {"\xfe\xff", 2, UTF16_BE, true},
                      {"<\0", 2, UTF16_LE, false},
                      {"\0<", 2, UTF16_BE, false}};

    for (size_t i = 0; i < sizeof(beginnings) / sizeof(*beginnings); i++) {
        const size_t len = beginnings[i].len;

        if (block.len >= len && memcmp(block.p, beginnings[i].octets, len) == 0) {
            scan->encoding = beginnings[i].encoding;
            return slice_from(block, beginnings[i].is_mark ? len : 0);
        }
    }
    return block;
}

static char simplify_character(unsigned c)
{
    const bool is_space = c == '\t' || c == '\n' || c == '\r';
    const bool is_printable = c >= ' ' && c <= '~';

    if (c == '&')
        return PLACEHOLDER;
    return (char)(is_space || is_printable ? c : PLACEHOLDER);
}

static struct slice simplify(enum encoding encoding, struct slice in, char out[BLOCK])
{
    const size_t count = encoding == EIGHT_BIT ? in.len : in.len / 2;

    for (size_t i = 0; i < count; i++) {
        if (encoding == EIGHT_BIT)
            out[i] = simplify_character(in.p[i]);
        else if (encoding == UTF16_LE)
            out[i] = simplify_character((unsigned)in.p[2 * i + 1] << 8 | in.p[2 * i]);
        else
            out[i] = simplify_character((unsigned)in.p[2 * i] << 8 | in.p[2 * i + 1]);
    }
    return slice_make(out, count);
}

/* Expat rejects blank lines before the declaration, which some programs write. A file that ends
 * within "<?xml" counts as a declaration too. */
static struct slice find_declaration(struct xml_scan *scan, struct slice text)
{
    const struct slice declaration = SLICE_LIT("<?xml");

    while (text.len && strchr(" \t\r\n", text.p[0]))
        text = slice_from(text, 1);
    if (text.len &&
        slice_eq(slice_sub(text, 0, declaration.len), slice_sub(declaration, 0, text.len)))
        scan->is_xml = true;
    return text;
}

/* Expat cannot be relied on to reject other formats quickly. A run of zero bytes is simplified to
 * one long name, which it would buffer and parse again with every block. */
static bool is_other_format(const struct xml_scan *scan, struct slice first_text)
{
    return !scan->is_xml && first_text.len && first_text.p[0] != '<';
}

/* Signals the end of the file to the parser. Expat may report earlier errors only at this point. */
static bool ends_too_early(struct xml_scan *scan)
{
    XML_Parse(scan->parser, NULL, 0, XML_TRUE);
    if (!scan->is_xml || scan->is_root_closed)
        return false;
    switch (XML_GetErrorCode(scan->parser)) {
    case XML_ERROR_NO_ELEMENTS:
    case XML_ERROR_UNCLOSED_TOKEN:
    case XML_ERROR_UNCLOSED_CDATA_SECTION: return true;
    case XML_ERROR_SYNTAX: return !scan->has_root; /* for example, a truncated DOCTYPE keyword */
    default: return false;
    }
}

struct xml_scan *xml_scan_new(struct arena *arena, const char *file_name)
{
    static const XML_Memory_Handling_Suite memory = {allocate, reallocate, leave_in_arena};
    struct xml_scan *scan = arena_alloc(arena, sizeof(*scan));

    if (!scan)
        return NULL;
    scan->arena = arena;
    parser_arena = arena;
    scan->is_xml = name_ends_in(file_name, ".xml");
    scan->parser = XML_ParserCreate_MM("US-ASCII", &memory, NULL);
    parser_arena = NULL;
    if (!scan->parser)
        return NULL;
    XML_SetUserData(scan->parser, scan);
    XML_SetElementHandler(scan->parser, on_start, on_end);
    return scan;
}

static int parse_blocks(struct xml_scan *scan, const struct ipm_source *file, uint64_t max_octets)
{
    uint8_t octets[BLOCK];
    char simplified[BLOCK];

    for (uint64_t done = 0; scan->offset < file->len; done += BLOCK) {
        const uint64_t left = file->len - scan->offset;
        const bool is_first = scan->offset == 0;
        struct slice block = slice_make(octets, left < BLOCK ? (size_t)left : BLOCK);

        if (done >= max_octets)
            return X4_EAGAIN;
        if (ipm_source_read(file, scan->offset, octets, block.len))
            return X4_EIO;
        scan->offset += block.len;
        if (is_first)
            block = detect_encoding(scan, block);
        block = simplify(scan->encoding, block, simplified);
        if (is_first)
            block = find_declaration(scan, block);
        if (is_first && is_other_format(scan, block))
            return X4_OK;
        if (XML_Parse(scan->parser, (const char *)block.p, (int)block.len, XML_FALSE) !=
            XML_STATUS_OK)
            return X4_OK; /* The file is complete, is not XML, or cannot be checked. */
    }
    scan->is_truncated = ends_too_early(scan);
    return X4_OK;
}

int xml_scan_source(struct xml_scan *scan, const struct ipm_source *file, uint64_t max_octets)
{
    int error;

    parser_arena = scan->arena;
    error = parse_blocks(scan, file, max_octets);
    parser_arena = NULL;
    return error;
}

bool xml_scan_is_truncated(const struct xml_scan *scan)
{
    return scan->is_truncated;
}
