/* SPDX-License-Identifier: Apache-2.0 */
/* Header fields, address lists and parameters as plain strings in the arena. */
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

static const char *keep_lower(struct mime_reader *r, const char *text)
{
    return keep(r, g_ascii_strdown(text ? text : "", -1));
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

static void add_mailboxes(struct mime_reader *r, InternetAddressList *list, GArray *out)
{
    for (int i = 0; i < internet_address_list_length(list); i++) {
        InternetAddress *item = internet_address_list_get_address(list, i);
        const char *name = internet_address_get_name(item);
        struct mime_mailbox mailbox = {.name = name && *name ? mime_reader_text(r, name) : NULL};

        if (INTERNET_ADDRESS_IS_MAILBOX(item)) {
            const char *address =
                internet_address_mailbox_get_idn_addr((InternetAddressMailbox *)item);

            if (address && strchr(address, '@'))
                mailbox.address = mime_reader_text(r, address);
            else if (address && *address && !mailbox.name)
                mailbox.name = mime_reader_text(r, address);
        }
        if (mailbox.name || mailbox.address)
            g_array_append_val(out, mailbox);
        if (INTERNET_ADDRESS_IS_GROUP(item))
            add_mailboxes(r, internet_address_group_get_members((InternetAddressGroup *)item), out);
    }
}

static void read_mailboxes(struct mime_reader *r, const char *value,
                           struct mime_header_field *field)
{
    GArray *all = g_array_new(FALSE, FALSE, sizeof(struct mime_mailbox));
    InternetAddressList *list = internet_address_list_parse(r->options, value);
    const struct mime_mailbox unread = {.name = field->text};

    if (list) {
        add_mailboxes(r, list, all);
        g_object_unref(list);
    }
    if (all->len == 0 && *field->text)
        g_array_append_val(all, unread);
    r->mailboxes += all->len;
    if (r->mailboxes > LIMIT_RECIPIENTS)
        reader_fail(r, X4_ELIMIT);
    field->mailboxes = mime_reader_array(r, all, &field->mailbox_count);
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
    char *safe = without_base64(field.raw);
    char *text = g_mime_utils_header_decode_text(r->options, safe);

    field.text = mime_reader_text(r, text);
    g_free(text);
    if (mime_name_in(name, ADDRESS_FIELDS)) {
        if (count_colons(field.raw) > COLONS_MAX)
            reader_fail(r, X4_ELIMIT);
        else
            read_mailboxes(r, safe, &field);
    }
    g_free(safe);
    g_array_append_val(out, field);
}

/* ---- a header -------------------------------------------------------------------------------- */

/* Those of the last field with that name, which is the one that GMime goes by. */
static GMimeParamList *parse_parameters(struct mime_reader *r, const struct mime_entity *entity,
                                        const char *name)
{
    const char *text = NULL;
    GMimeParamList *list;
    char *safe;

    for (const struct mime_header_field *f = NULL; (f = mime_find_next(entity, name, f));)
        text = strchr(f->raw, ';');
    safe = without_base64(text ? text + 1 : "");
    list = g_mime_param_list_parse(r->options, safe);
    g_free(safe);
    return list;
}

/* Takes the list. */
static struct mime_label read_label(struct mime_reader *r, const char *value, GMimeParamList *list)
{
    const int count = g_mime_param_list_length(list);
    struct mime_attribute *items = reader_alloc(r, (size_t)count, sizeof(*items));

    for (int i = 0; items && i < count; i++) {
        GMimeParam *parameter = g_mime_param_list_get_parameter_at(list, i);

        items[i].name = keep_lower(r, g_mime_param_get_name(parameter));
        items[i].value = mime_reader_text(r, g_mime_param_get_value(parameter));
    }
    g_object_unref(list);
    return (struct mime_label){keep_lower(r, value), items, items ? (size_t)count : 0};
}

static void read_labels(struct mime_reader *r, GMimeObject *object, struct mime_entity *out)
{
    GMimeContentType *type = object ? g_mime_object_get_content_type(object) : NULL;
    const char *disposition = object ? g_mime_object_get_disposition(object) : NULL;

    out->type.value = "text/plain";
    out->disposition.value = "";
    if (type) {
        char *name = g_mime_content_type_get_mime_type(type);

        out->type = read_label(r, name, parse_parameters(r, out, "Content-Type"));
        if (mime_find_word(out, "Content-Type", "text") == 0) /* from before MIME */
            out->type.value = "text/plain";
        g_free(name);
    }
    if (disposition)
        out->disposition =
            read_label(r, disposition, parse_parameters(r, out, "Content-Disposition"));
}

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
    read_labels(r, object, out);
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
    read_labels(r, NULL, &group);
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
