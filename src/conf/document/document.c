/* SPDX-License-Identifier: Apache-2.0 */
/* Reads YAML into a JSON tree, and notes the position of each value. */
#include "conf/document/document.h"

#include "base/buf.h"
#include "base/error.h"
#include "text/text_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include <yaml.h>

/* Stands for a "*" that YAML could take for an alias, see replace_stars(). */
#define STAR "\xee\x80\xaa"

/* What a value and its position take, in octets, and what the text that has been read may cost. A
 * file of mailboxes costs about ten times its length, one of nothing but "{}" two hundred times. */
enum {
    COST_MAPPING = 640,
    COST_SEQUENCE = 448,
    COST_NULL = 304,
    COST_KEY = 160,
    COST_TEXT = 144,
    COST_ALWAYS = 32 << 20,
    COST_TIMES = 48,
};

/* A mapping or sequence that has not ended yet. */
struct level {
    json_t *value; /* borrowed: its owner is the level below, or the reader */
    json_t *where; /* its node [position, children]; borrowed likewise */
    char *key;     /* mapping: the key that waits for its value */
    int key_line, key_column;
};

struct reader {
    yaml_parser_t parser;
    struct slice text;
    struct conf_errors *errors;
    struct level level[CONF_DEPTH_MAX];
    unsigned depth;
    unsigned nodes;
    size_t cost;
    bool has_stand_ins; /* every STAR in the text is one */
    json_t *root, *where, *multiline;
    bool stumbled; /* the parser has failed, which is not reported yet */
    int result;
};

static int line_of(yaml_mark_t mark)
{
    return (int)mark.line + 1;
}

static int column_of(yaml_mark_t mark)
{
    return (int)mark.column + 1;
}

#define FAIL(r, mark, code, ...)                                                                   \
    do {                                                                                           \
        conf_error_at((r)->errors, line_of(mark), column_of(mark), __VA_ARGS__);                   \
        (r)->result = (code);                                                                      \
    } while (0)

/* Adds a value to the innermost open mapping or sequence. Takes over both references. */
static void attach(struct reader *r, json_t *value, json_t *where)
{
    struct level *top = r->depth > 0 ? &r->level[r->depth - 1] : NULL;
    json_t *children = top ? json_array_get(top->where, 1) : NULL;
    int failed;

    if (!value || !where) {
        json_decref(value);
        json_decref(where);
        r->result = X4_ENOMEM;
        return;
    }
    if (!top) {
        r->root = value;
        r->where = where;
        return;
    }
    if (top->key) {
        failed = json_object_set_new(top->value, top->key, value);
        failed |= json_object_set_new(children, top->key, where);
        free(top->key);
        top->key = NULL;
    } else {
        failed = json_array_append_new(top->value, value);
        failed |= json_array_append_new(children, where);
    }
    if (failed)
        r->result = X4_ENOMEM;
}

/* The position of a value: that of its key, or else mark. */
static json_t *position(const struct reader *r, yaml_mark_t mark)
{
    const struct level *top = r->depth > 0 ? &r->level[r->depth - 1] : NULL;

    return top && top->key ? conf_where_new(top->key_line, top->key_column)
                           : conf_where_new(line_of(mark), column_of(mark));
}

static json_t *position_with(const struct reader *r, yaml_mark_t mark, json_t *children)
{
    return json_pack("[o, o]", position(r, mark), children);
}

static bool is_key_next(const struct reader *r)
{
    const struct level *top = r->depth > 0 ? &r->level[r->depth - 1] : NULL;

    return top && json_is_object(top->value) && !top->key;
}

static bool is_null(const yaml_event_t *event)
{
    static const char *const words[] = {"", "~", "null", "Null", "NULL"};

    if (event->data.scalar.style != YAML_PLAIN_SCALAR_STYLE)
        return false;
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
        if (strcmp((const char *)event->data.scalar.value, words[i]) == 0)
            return true;
    return false;
}

static size_t cost_of(const struct reader *r, const yaml_event_t *event)
{
    if (event->type != YAML_SCALAR_EVENT)
        return event->type == YAML_MAPPING_START_EVENT ? COST_MAPPING : COST_SEQUENCE;
    return is_key_next(r) ? COST_KEY : is_null(event) ? COST_NULL : COST_TEXT;
}

/* The name after the indicator is not shown, because it is often the rest of a password. */
static void refuse_indicator(struct reader *r, const yaml_event_t *event, const char *feature,
                             char indicator)
{
    FAIL(r, event->start_mark, X4_ESYNTAX,
         "%s are not allowed; put text that begins with %c in quotes", feature, indicator);
}

/* Counts a value. False: there are too many, or it has an anchor or a tag. */
static bool is_allowed(struct reader *r, const yaml_event_t *event, const yaml_char_t *anchor,
                       const yaml_char_t *tag)
{
    r->cost += cost_of(r, event);
    if (++r->nodes > CONF_NODES_MAX)
        FAIL(r, event->start_mark, X4_ELIMIT, "more than %d values", CONF_NODES_MAX);
    else if (r->cost > COST_ALWAYS + COST_TIMES * event->end_mark.index)
        FAIL(r, event->start_mark, X4_ELIMIT, "too many values for a document of this size");
    else if (anchor)
        refuse_indicator(r, event, "anchors", '&');
    else if (tag)
        refuse_indicator(r, event, "tags", '!');
    return r->result == X4_OK;
}

static void open_level(struct reader *r, const yaml_event_t *event, json_t *value, json_t *children)
{
    json_t *where;

    if (is_key_next(r)) {
        FAIL(r, event->start_mark, X4_ESYNTAX, "a key must be a string");
    } else if (r->depth == CONF_DEPTH_MAX) {
        FAIL(r, event->start_mark, X4_ELIMIT, "nested deeper than %d levels", CONF_DEPTH_MAX);
    }
    if (r->result != X4_OK) {
        json_decref(value);
        json_decref(children);
        return;
    }
    where = position_with(r, event->start_mark, children);
    attach(r, value, where);
    if (r->result == X4_OK)
        r->level[r->depth++] = (struct level){.value = value, .where = where};
}

static void take_key(struct reader *r, const yaml_event_t *event)
{
    struct level *top = &r->level[r->depth - 1];
    const char *text = (const char *)event->data.scalar.value;

    if (event->data.scalar.length == 0) {
        FAIL(r, event->start_mark, X4_ESYNTAX, "empty key");
    } else if (json_object_get(top->value, text)) {
        FAIL(r, event->start_mark, X4_ESYNTAX, "duplicate key '%s', first used in line %d", text,
             conf_where_line(conf_where_key(top->where, text)));
    } else {
        top->key = strdup(text);
        top->key_line = line_of(event->start_mark);
        top->key_column = column_of(event->start_mark);
        if (!top->key)
            r->result = X4_ENOMEM;
    }
}

static void restore_stars(yaml_event_t *event)
{
    yaml_char_t *text = event->data.scalar.value;
    size_t len = 0;

    for (size_t i = 0; i < event->data.scalar.length;) {
        const bool is_star = strncmp((const char *)text + i, STAR, strlen(STAR)) == 0;

        text[len++] = is_star ? '*' : text[i];
        i += is_star ? strlen(STAR) : 1;
    }
    text[len] = '\0';
    event->data.scalar.length = len;
}

/* In these attributes quotation marks may well be meant, and nothing depends on them. */
static bool is_prose_next(const struct reader *r)
{
    const char *key = r->depth ? r->level[r->depth - 1].key : NULL;

    return key && (strcmp(key, "note") == 0 || strcmp(key, "display-name") == 0);
}

static void note_multiline(struct reader *r, const char *text)
{
    if (!r->multiline)
        r->multiline = json_object();
    if (json_object_set_new(r->multiline, text, json_true()))
        r->result = X4_ENOMEM;
}

static void take_scalar(struct reader *r, const yaml_event_t *event)
{
    const char *text = (const char *)event->data.scalar.value;
    size_t len = event->data.scalar.length;

    if (!is_allowed(r, event, event->data.scalar.anchor, event->data.scalar.tag))
        return;
    if (memchr(text, 0, len)) {
        FAIL(r, event->start_mark, X4_ESYNTAX, "a NUL character is not allowed");
        return;
    }
    if (event->data.scalar.style == YAML_PLAIN_SCALAR_STYLE && !is_prose_next(r) &&
        text_has_curly_quotes(slice_make(text, len))) {
        FAIL(r, event->start_mark, X4_ESYNTAX, TEXT_CURLY_QUOTES);
        return;
    }
    if (is_key_next(r)) {
        take_key(r, event);
        return;
    }
    if (len > 0 && event->start_mark.line != event->end_mark.line)
        note_multiline(r, text);
    if (is_null(event)) /* notes how it was written, for conf_where_null() */
        attach(r, json_null(), position_with(r, event->start_mark, json_string(text)));
    else
        attach(r, json_stringn(text, len), position(r, event->start_mark));
}

static void take_event(struct reader *r, const yaml_event_t *event)
{
    switch (event->type) {
    case YAML_DOCUMENT_START_EVENT:
        if (r->root)
            FAIL(r, event->start_mark, X4_ESYNTAX, "a second document is not allowed");
        break;
    case YAML_ALIAS_EVENT: refuse_indicator(r, event, "aliases", '*'); break;
    case YAML_SCALAR_EVENT: take_scalar(r, event); break;
    case YAML_MAPPING_START_EVENT:
        if (is_allowed(r, event, event->data.mapping_start.anchor, event->data.mapping_start.tag))
            open_level(r, event, json_object(), json_object());
        break;
    case YAML_SEQUENCE_START_EVENT:
        if (is_allowed(r, event, event->data.sequence_start.anchor, event->data.sequence_start.tag))
            open_level(r, event, json_array(), json_array());
        break;
    case YAML_MAPPING_END_EVENT:
    case YAML_SEQUENCE_END_EVENT: r->depth--; break;
    default: break;
    }
}

/* Looks at the line where the parser has failed for a cause that its message does not mention, and
 * that is hard to see. NULL: there is none. */
static const char *hidden_cause(struct slice text, size_t number)
{
    struct slice line = slice_take_until(&text, '\n');

    for (size_t n = 0; n < number && slice_present(text); n++)
        line = slice_take_until(&text, '\n');
    line = slice_trim(line, " ");
    if (slice_has_prefix(line, "\t"))
        return "the line begins with a tab; YAML is indented with spaces";
    if (slice_has_prefix(line, "```") || slice_has_prefix(line, "~~~"))
        return TEXT_MARKDOWN_FENCE;
    return slice_find(line, SLICE_LIT("“")) || slice_find(line, SLICE_LIT("”")) ? TEXT_CURLY_QUOTES
                                                                                : NULL;
}

/* The number of the line with this octet; the first line is 1. */
static int line_at(struct slice text, size_t offset)
{
    return 1 + (int)slice_count(slice_sub(text, 0, offset), '\n');
}

/* Clear messages for common mistakes, which the parser does not name and not always locate. */
static const struct slip {
    const char *problem, *context; /* context NULL: any */
    bool at_context;               /* the mistake is where the context begins */
    const char *said;
} slips[] = {
    {"mapping values are not allowed in this context", NULL, false,
     "unexpected key: check the indentation, and quote any value that contains ': '"},
    {"did not find expected key", "while parsing a block mapping", false,
     "inconsistent indentation"},
    {"did not find expected '-' indicator", NULL, false,
     "list items must begin with '-' and have the same indentation"},
    {"could not find expected ':'", NULL, true, "missing ': ' after the key"},
    {"did not find expected alphabetic or numeric character", "while scanning an alias", true,
     "text that begins with * must be quoted"},
    {"found unexpected end of stream", "while scanning a quoted scalar", true,
     "missing closing quotation mark"},
};

static const struct slip *find_slip(const yaml_parser_t *p)
{
    for (size_t i = 0; p->problem && i < sizeof(slips) / sizeof(slips[0]); i++)
        if (strcmp(p->problem, slips[i].problem) == 0 &&
            (!slips[i].context || (p->context && strcmp(p->context, slips[i].context) == 0)))
            return &slips[i];
    return NULL;
}

static void report_syntax(struct reader *r)
{
    const yaml_parser_t *p = &r->parser;
    const struct slip *slip = find_slip(p);
    yaml_mark_t mark = slip && slip->at_context ? p->context_mark : p->problem_mark;
    const char *hidden = hidden_cause(r->text, p->problem_mark.line);
    char from[32] = "";

    if (p->context && p->context_mark.line != mark.line)
        snprintf(from, sizeof(from), " (from line %d)", line_of(p->context_mark));
    if (slice_has_prefix(r->text, "~~~")) /* YAML takes that for text, and fails later */
        FAIL(r, (yaml_mark_t){.line = 0}, X4_ESYNTAX, TEXT_MARKDOWN_FENCE);
    else if (hidden)
        FAIL(r, p->problem_mark, X4_ESYNTAX, "%s", hidden);
    else if (slip)
        FAIL(r, mark, X4_ESYNTAX, "%s", slip->said);
    else
        FAIL(r, mark, X4_ESYNTAX, "%s%s%s%s", p->problem ? p->problem : "invalid YAML",
             p->context ? ", " : "", p->context ? p->context : "", from);
}

static void report_problem(struct reader *r)
{
    const yaml_parser_t *p = &r->parser;

    if (p->error == YAML_MEMORY_ERROR) {
        r->result = X4_ENOMEM;
    } else if (p->error == YAML_READER_ERROR) {
        conf_error_at(r->errors, line_at(r->text, p->problem_offset), 0, "%s", p->problem);
        r->result = X4_ESYNTAX;
    } else {
        report_syntax(r);
    }
}

static void read_all(struct reader *r)
{
    bool more = true;

    while (more && r->result == X4_OK) {
        yaml_event_t event;

        if (!yaml_parser_parse(&r->parser, &event)) {
            r->stumbled = true;
            return;
        }
        if (r->has_stand_ins && event.type == YAML_SCALAR_EVENT)
            restore_stars(&event);
        take_event(r, &event);
        more = event.type != YAML_STREAM_END_EVENT;
        yaml_event_delete(&event);
    }
    if (r->result == X4_OK && !r->root) {
        conf_error_at(r->errors, 0, 0, "the file is empty");
        r->result = X4_ESYNTAX;
    }
}

/* People write the space of all addresses as "*" without quotation marks. YAML takes this for an
 * alias without a name, which is an error. If the parser has failed at an alias, copy gets the text
 * with STAR for every "*" that ends a word, so that it is parsed only once more however many there
 * are. Those within other texts come back in restore_stars(). */
static bool replace_stars(const struct reader *r, struct buf *copy)
{
    const char *context = r->parser.context;
    struct slice rest = r->text;
    const uint8_t *star;

    if (!r->stumbled || !context || strcmp(context, "while scanning an alias") != 0 ||
        r->has_stand_ins || slice_find(rest, SLICE_LIT(STAR)))
        return false;
    buf_init(copy, rest.len * strlen(STAR));
    while ((star = slice_find(rest, SLICE_LIT("*"))) != NULL) {
        const size_t before = (size_t)(star - rest.p);

        buf_slice(copy, slice_sub(rest, 0, before));
        rest = slice_from(rest, before + 1);
        buf_text(copy, !rest.len || strchr(" \t\r\n,]}", rest.p[0]) ? STAR : "*");
    }
    buf_slice(copy, rest);
    if (!copy->error)
        return true;
    buf_free(copy);
    return false;
}

/* Replaces no-break spaces, which come with text from web pages and word processors, by spaces. A
 * real one can be written as "\xA0". */
static struct slice plain_spaces(struct slice text, struct buf *held)
{
    const struct slice all = text, no_break = SLICE_LIT("\xc2\xa0");
    const uint8_t *at = slice_find(text, no_break);
    struct buf copy;

    if (!at)
        return text;
    buf_init(&copy, text.len);
    for (; at; at = slice_find(text, no_break)) {
        buf_slice(&copy, slice_make(text.p, (size_t)(at - text.p)));
        buf_u8(&copy, ' ');
        text = slice_from(text, (size_t)(at - text.p) + no_break.len);
    }
    buf_slice(&copy, text);
    if (copy.error) {
        buf_free(&copy);
        return all;
    }
    buf_free(held);
    *held = copy;
    return buf_view(held);
}

/* Parses the text. True: a corrected text is in held, and must be parsed instead. */
static bool read_text(struct reader *r, struct buf *held)
{
    struct buf copy;
    bool again;

    if (!yaml_parser_initialize(&r->parser)) {
        r->result = X4_ENOMEM;
        return false;
    }
    yaml_parser_set_encoding(&r->parser, YAML_UTF8_ENCODING);
    yaml_parser_set_input_string(&r->parser, r->text.p, r->text.len);
    read_all(r);
    again = replace_stars(r, &copy);
    if (again) {
        buf_free(held);
        *held = copy;
    } else if (r->stumbled) {
        report_problem(r);
    }
    yaml_parser_delete(&r->parser);
    for (unsigned i = 0; i < CONF_DEPTH_MAX; i++)
        free(r->level[i].key);
    return again;
}

int conf_document_parse(struct slice text, struct conf_document *out, struct conf_errors *errors)
{
    struct text_file_fault fault;
    struct reader r;
    struct buf held;

    *out = (struct conf_document){.root = NULL};
    if (text.len > CONF_FILE_MAX) {
        conf_error_at(errors, 0, 0, "the file is larger than %d bytes", CONF_FILE_MAX);
        return X4_ELIMIT;
    }
    buf_init(&held, TEXT_FILE_ROOM(text.len));
    fault = text_file_read_literally(text, &held);
    if (fault.why) {
        conf_error_at(errors, fault.line, 0, "%s", fault.why);
        buf_free(&held);
        return X4_ESYNTAX;
    }
    text = plain_spaces(buf_view(&held), &held);
    r = (struct reader){.text = text, .errors = errors};
    while (read_text(&r, &held)) {
        json_decref(r.root);
        json_decref(r.where);
        json_decref(r.multiline);
        r = (struct reader){.text = buf_view(&held), .errors = errors, .has_stand_ins = true};
    }
    buf_free(&held);
    *out = (struct conf_document){.root = r.root, .where = r.where, .multiline = r.multiline};
    if (r.result == X4_ENOMEM)
        conf_error_at(errors, 0, 0, "out of memory");
    if (r.result != X4_OK)
        conf_document_free(out);
    return r.result;
}

int conf_document_load(const char *path, struct conf_document *out, struct conf_errors *errors)
{
    FILE *file = fopen(path, "rbe");
    struct buf text;
    uint8_t block[16384];
    size_t got = 1;
    int result = X4_EIO;

    *out = (struct conf_document){.root = NULL};
    if (!file) {
        conf_error_at(errors, 0, 0, "%s", strerror(errno));
        return X4_EIO;
    }
    buf_init(&text, CONF_FILE_MAX + 1);
    while (got > 0 && !text.error) {
        got = fread(block, 1, sizeof(block), file);
        buf_append(&text, block, got);
    }
    if (ferror(file))
        conf_error_at(errors, 0, 0, "%s", strerror(errno));
    else if (text.error)
        conf_error_at(errors, 0, 0, "the file is larger than %d bytes", CONF_FILE_MAX);
    else
        result = conf_document_parse(buf_view(&text), out, errors);
    fclose(file);
    buf_free(&text);
    explicit_bzero(block, sizeof(block)); /* there may be passwords in it */
    return result;
}

void conf_document_free(struct conf_document *document)
{
    json_decref(document->root);
    json_decref(document->where);
    json_decref(document->multiline);
    *document = (struct conf_document){.root = NULL};
}

void conf_json_text_free(void *text)
{
    json_free_t json_free;

    json_get_alloc_funcs(NULL, &json_free);
    json_free(text);
}
