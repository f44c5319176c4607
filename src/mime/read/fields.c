/* SPDX-License-Identifier: Apache-2.0 */
/* Header fields as plain strings in the arena. */
#include "mime/read/reader.h"

/* GMime calls itself for each group within a group, without limit. */
enum { COLONS_MAX = 2000 };

static const char ADDRESS_FIELDS[] = "From|Sender|Reply-To|To|Cc|Bcc|Disposition-Notification-To";

/* Takes a string of GLib. After a failure: "". */
static const char *keep(struct mime_reader *r, char *text)
{
    char *copy = reader_alloc(r, strlen(text) + 1, 1);

    if (copy)
        memcpy(copy, text, strlen(text) + 1);
    g_free(text);
    return copy ? copy : "";
}

const char *mime_reader_text(struct mime_reader *r, const char *text)
{
    char *valid = g_utf8_make_valid(text ? text : "", -1);

    for (char *c = valid; *c; c++) {
        if (g_ascii_iscntrl(*c))
            *c = ' ';
    }
    return keep(r, valid);
}

void *mime_reader_array(struct mime_reader *r, GArray *array, size_t *count)
{
    const size_t size = g_array_get_element_size(array);
    void *items = reader_alloc(r, array->len, size);

    *count = items ? array->len : 0;
    if (items && array->len)
        memcpy(items, array->data, array->len * size);
    g_array_unref(array);
    return items;
}

/* ---- one field ------------------------------------------------------------------------------- */

/* Where the text of an encoded word in base64 begins, and its length; NULL: word is none. */
static char *base64_text(char *word, size_t *len)
{
    char *text = strncmp(word, "=?", 2) == 0 ? strpbrk(word + 2, "? ") : NULL;

    if (!text || g_ascii_strncasecmp(text, "?b?", 3) != 0)
        return NULL;
    text += 3;
    *len = strcspn(text, "?");
    return strncmp(text + *len, "?=", 2) == 0 ? text : NULL;
}

/* GMime joins encoded words before it decodes them, and so loses those behind one that ends in
 * padding. It gets them in the Q encoding instead. To be freed. */
static char *without_base64(const char *raw)
{
    GString *out = g_string_new("");
    char *copy = g_strdup(raw);

    for (char *rest = copy; *rest;) {
        size_t len, made;
        char *text = base64_text(rest, &len);

        if (!text) {
            g_string_append_len(out, rest++, 1);
            continue;
        }
        g_string_append_printf(out, "%.*sq?", (int)(text - rest) - 2, rest);
        made = mime_undo_base64(&(struct mime_base64){0}, (uint8_t *)text, len);
        for (size_t i = 0; i < made; i++)
            g_string_append_printf(out, "=%02X", text[i] ? (uint8_t)text[i] : ' ');
        rest = text + len;
    }
    g_free(copy);
    return g_string_free(out, FALSE);
}

const char *mime_reader_words(struct mime_reader *r, const char *raw)
{
    char *safe = without_base64(raw);
    char *decoded = g_mime_utils_header_decode_text(r->options, safe);
    const char *text = mime_reader_text(r, decoded);

    g_free(decoded);
    g_free(safe);
    return text;
}

const char *mime_reader_value(struct mime_reader *r, struct slice octets, const char *charset)
{
    GString *word = g_string_new("");
    const char *text;

    g_string_printf(word, "=?%s?q?", charset);
    for (size_t i = 0; i < octets.len; i++)
        g_string_append_printf(word, "=%02X", octets.p[i] ? octets.p[i] : ' ');
    text = mime_reader_words(r, g_string_append(word, "?=")->str);
    g_string_free(word, TRUE);
    return text;
}

static size_t count_colons(const char *text)
{
    size_t count = 0;

    for (; *text; text++)
        count += *text == ':';
    return count;
}

/* Unfolding takes away the line ends and nothing else (RFC 5322 2.2.3). */
static char *unfold(const char *value)
{
    char *out = g_strdup(value ? value : "");
    size_t len = 0;

    for (size_t i = 0; out[i]; i++) {
        if (out[i] != '\r' && out[i] != '\n')
            out[len++] = out[i];
    }
    out[len] = '\0';
    return g_strstrip(out);
}

static void add_field(struct mime_reader *r, const char *name, const char *value, GArray *out)
{
    struct mime_header_field field = {.name = mime_reader_text(r, name),
                                      .raw = keep(r, unfold(value))};

    field.text = mime_reader_words(r, field.raw);
    if (mime_name_in(name, ADDRESS_FIELDS)) {
        if (count_colons(field.raw) > COLONS_MAX)
            reader_fail(r, X4_ELIMIT);
        else
            mime_reader_mailboxes(r, &field);
    }
    g_array_append_val(out, field);
}

/* ---- a header -------------------------------------------------------------------------------- */

static void add_header(struct mime_reader *r, GMimeObject *object, GArray *out)
{
    GMimeHeaderList *list = object ? g_mime_object_get_header_list(object) : NULL;

    for (int i = 0; list && !r->error && i < g_mime_header_list_get_count(list); i++) {
        GMimeHeader *header = g_mime_header_list_get_header_at(list, i);

        add_field(r, g_mime_header_get_name(header), g_mime_header_get_raw_value(header), out);
    }
}

void mime_reader_fields(struct mime_reader *r, GMimeObject *outer, GMimeObject *object,
                        struct mime_entity *out)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct mime_header_field));

    add_header(r, outer, all);
    add_header(r, object, all);
    out->fields = mime_reader_array(r, all, &out->field_count);
    mime_reader_labels(r, object, out);
}

/* ---- fields in a body ------------------------------------------------------------------------ */

/* Cuts a line and those that continue it off the text; what follows is returned. */
static char *cut_field(char *text)
{
    char *end = strchr(text, '\n');

    while (end && *text != '\r' && (end[1] == ' ' || end[1] == '\t'))
        end = strchr(end + 1, '\n');
    if (!end)
        return strchr(text, '\0');
    *end = '\0';
    return end + 1;
}

/* Up to an empty line; what follows is returned. Lines that are no fields are left out. */
static char *add_group(struct mime_reader *r, char *text, GArray *groups)
{
    GArray *fields = g_array_new(FALSE, FALSE, sizeof(struct mime_header_field));
    struct mime_entity group = {0};

    while (*text && *text != '\r' && !r->error) {
        char *name = text, *colon;

        text = cut_field(text);
        colon = strchr(name, ':');
        if (colon) {
            *colon = '\0';
            add_field(r, g_strstrip(name), colon + 1, fields);
        }
    }
    group.fields = mime_reader_array(r, fields, &group.field_count);
    mime_reader_labels(r, NULL, &group);
    if (group.field_count)
        g_array_append_val(groups, group);
    return text + strspn(text, "\r\n");
}

void mime_reader_groups(struct mime_reader *r, struct mime_entity *leaf)
{
    GArray *groups = g_array_new(FALSE, FALSE, sizeof(struct mime_entity));
    size_t len = MIN(leaf->text.len, LIMIT_MIME_HEADERS);
    char *text = g_malloc0(len + 1);

    reader_fail(r, leaf->text.read(leaf->text.ctx, 0, text, len, &len));
    for (char *rest = text; *rest && !r->error && groups->len <= LIMIT_RECIPIENTS;)
        rest = add_group(r, rest, groups);
    leaf->groups = mime_reader_array(r, groups, &leaf->group_count);
    g_free(text);
}
