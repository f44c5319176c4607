/* SPDX-License-Identifier: Apache-2.0 */
/* manual_reference [--write] PAGE: the attribute lists of a manual page against the schema.
 *
 * A list stands between the lines
 *     .\" begin attributes of CLASS
 *     .\" end attributes
 * Every class but the node must have its list in x400-site(5), the node in x400d.conf(5).
 *
 * An attribute that several classes share is described only under the first of them. The entries
 * also omit what the pages state once for all attributes: an empty default, and the usual time at
 * which a change takes effect. */
#include "base/buf.h"
#include "conf/schema/schema.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { PAGE_MAX = 1 << 20, ENTRY_MAX = 4096 };
#define BEGIN ".\\\" begin attributes of "
#define END   ".\\\" end attributes\n"

/* Text of an mdoc line: no control line by accident. */
static void put_line(struct buf *out, const char *text)
{
    if (*text == '.' || *text == '\'')
        buf_text(out, "\\&");
    for (; *text; text++) {
        const bool ends_sentence = strncmp(text, ". ", 2) == 0 && text[2] >= 'A' && text[2] <= 'Z';

        buf_text(out, *text == '\\' ? "\\e" : (char[]){*text, '\0'});
        if (ends_sentence) { /* mdoc requires each sentence to start on a new line */
            buf_u8(out, '\n');
            text++;
        }
    }
    buf_u8(out, '\n');
}

static const char *length_unit(enum conf_type type)
{
    if (type == CONF_IA5 || type == CONF_TEXT)
        return "characters";
    if (type == CONF_SELECTOR || type == CONF_PATH || type == CONF_STORE)
        return "bytes";
    return "items";
}

static void put_type(struct buf *out, const struct conf_attribute *a)
{
    if (a->type == CONF_INT) {
        buf_printf(out, "%" PRId64 " to %" PRId64, a->min, a->max);
        if (*a->unit)
            buf_printf(out, " %s", a->unit);
        return;
    }
    buf_text(out, conf_type_name(a->type));
    for (size_t i = 0; a->values && a->values[i]; i++)
        buf_printf(out, "%s %s", i ? "," : "", a->values[i]);
    if (a->type == CONF_DN)
        buf_printf(out, " of class %s", conf_class(a->refers)->name);
    if (a->max == 0)
        return;
    buf_text(out, ", ");
    if (a->min != a->max)
        buf_printf(out, "%" PRId64 " to ", a->min);
    buf_printf(out, "%" PRId64 " %s", a->max, length_unit(a->type));
}

static void put_default(struct buf *out, const struct conf_attribute *a)
{
    if (a->flags & CONF_REQUIRED) {
        buf_text(out, "; required");
        return;
    }
    if (!a->def || strcmp(a->def, "[]") == 0)
        return;
    buf_printf(out, "; default %s", a->def);
    if (a->type == CONF_INT && *a->unit)
        buf_printf(out, " %s", a->unit);
}

/* Says whom a change of the attribute affects, and when it takes effect. */
static void put_change_notes(struct buf *out, const struct conf_class *class_,
                             const struct conf_attribute *a)
{
    static const char *const reload_notes[] = {
        [CONF_LIVE] = " Changes apply immediately.",
        [CONF_NEXT] = " Changes do not affect open associations.",
        [CONF_REOPEN] = " Changes reopen the listening sockets.",
        [CONF_RESTART] = " Changes require a restart.",
    };
    const enum conf_reload usual_reload = class_->id == CONF_NODE ? CONF_RESTART : CONF_LIVE;

    if ((a->flags & CONF_CALLERS) == CONF_CALLERS)
        buf_text(out, " Coordinate changes with partners and users.");
    else if (a->flags & CONF_PARTNERS)
        buf_text(out, " Coordinate changes with partners.");
    else if (a->flags & CONF_USERS)
        buf_text(out, " Coordinate changes with users.");
    if (a->reload != usual_reload)
        buf_text(out, reload_notes[a->reload]);
}

static void put_entry(struct buf *out, const struct conf_class *class_,
                      const struct conf_attribute *a)
{
    struct buf line;

    buf_init(&line, ENTRY_MAX);
    buf_printf(out, ".It Ic %s\n", a->name);
    buf_printf(&line, "%s.", a->doc);
    put_line(out, buf_cstr(&line));
    buf_text(out, ".br\n");
    buf_reset(&line);
    buf_text(&line, "Value: ");
    put_type(&line, a);
    put_default(&line, a);
    if (a->flags & CONF_SECRET)
        buf_text(&line, "; kept secret");
    buf_text(&line, ".");
    put_change_notes(&line, class_, a);
    put_line(out, buf_cstr(&line));
    buf_free(&line);
}

static bool has_same_entry(const struct conf_class *class_, const struct conf_attribute *a)
{
    const struct conf_attribute *namesake = conf_attribute_find(class_, a->name);
    struct buf entry, other;
    bool is_same;

    if (!namesake)
        return false;
    buf_init(&entry, ENTRY_MAX);
    buf_init(&other, ENTRY_MAX);
    put_entry(&entry, class_, a);
    put_entry(&other, class_, namesake);
    is_same = strcmp(buf_cstr(&entry), buf_cstr(&other)) == 0;
    buf_free(&entry);
    buf_free(&other);
    return is_same;
}

/* The class under which an attribute of class_ is described. */
static const struct conf_class *home_of(const struct conf_class *class_,
                                        const struct conf_attribute *a)
{
    if (class_->id == CONF_NODE)
        return class_;
    for (const struct conf_class *c = NULL; (c = conf_next_class(c)) != class_;) {
        if (has_same_entry(c, a))
            return c;
    }
    return class_;
}

/* Names the attributes of class_ that are described under home. */
static void put_reference(struct buf *out, const struct conf_class *class_,
                          const struct conf_class *home)
{
    size_t count = 0;

    for (size_t i = 0; i < class_->count; i++) {
        const struct conf_attribute *a = &class_->attributes[i];

        if (home_of(class_, a) != home)
            continue;
        buf_printf(out, "%s%s", count == 0 ? ".It Ic " : " , ", a->name);
        count++;
    }
    if (count > 0)
        buf_printf(out, "\nDescribed above, under the %s class.\n", home->name);
}

static void put_class(struct buf *out, const struct conf_class *class_)
{
    buf_text(out, ".Bl -tag -width Ds\n");
    for (size_t i = 0; i < class_->count; i++) {
        if (home_of(class_, &class_->attributes[i]) == class_)
            put_entry(out, class_, &class_->attributes[i]);
    }
    for (const struct conf_class *home = NULL; (home = conf_next_class(home)) != NULL;) {
        if (home != class_)
            put_reference(out, class_, home);
    }
    buf_text(out, ".El\n");
}

/* The node file has the first bit, and the classes of the directory have the following ones. */
static const struct conf_class *class_after(const struct conf_class *class_)
{
    return conf_next_class(class_->id == CONF_NODE ? NULL : class_);
}

static const struct conf_class *class_named(const char *name, size_t len, unsigned *bit)
{
    const struct conf_class *class_ = conf_class(CONF_NODE);

    for (*bit = 1; class_; class_ = class_after(class_), *bit *= 2) {
        if (strlen(class_->name) == len && memcmp(class_->name, name, len) == 0)
            break;
    }
    return class_;
}

/* The page with the lists as they must be; *seen: a bit for each class. */
static bool rebuild(const char *page, struct buf *out, unsigned *seen)
{
    const char *begin;

    while ((begin = strstr(page, BEGIN))) {
        const char *name = begin + strlen(BEGIN);
        size_t len = strcspn(name, "\n");
        unsigned bit;
        const struct conf_class *class_ = class_named(name, len, &bit);
        const char *end = strstr(name, END);

        if (!class_ || !end)
            return false;
        buf_append(out, page, (size_t)(name + len + 1 - page));
        put_class(out, class_);
        *seen |= bit;
        page = end;
        buf_text(out, END);
        page += strlen(END);
    }
    buf_text(out, page);
    return !out->error;
}

static char *read_page(const char *path)
{
    FILE *file = fopen(path, "rb");
    char *page = file ? calloc(1, PAGE_MAX) : NULL;

    if (page && fread(page, 1, PAGE_MAX - 1, file) == 0) {
        free(page);
        page = NULL;
    }
    if (file)
        fclose(file);
    return page;
}

int main(int argc, char **argv)
{
    bool write = argc == 3 && strcmp(argv[1], "--write") == 0;
    const char *path = argv[argc - 1];
    char *page = argc >= 2 ? read_page(path) : NULL;
    unsigned node = 1, all = node, seen = 0;
    struct buf out;
    int status = 1;

    for (const struct conf_class *c = NULL; (c = conf_next_class(c)) != NULL;)
        all = 2 * all + 1;
    buf_init(&out, PAGE_MAX);
    if (!page || !rebuild(page, &out, &seen)) {
        fprintf(stderr, "%s: cannot be read, or a list of attributes is not closed\n", path);
    } else if (seen != node && seen != (all & ~node)) {
        fprintf(stderr, "%s: a class has no list of attributes (bits %x)\n", path, seen);
    } else if (write) {
        FILE *file = fopen(path, "wb");

        status = !(file && fwrite(out.p, 1, out.len, file) == out.len && fclose(file) == 0);
    } else if (strcmp(page, buf_cstr(&out)) != 0) {
        fprintf(stderr, "%s: differs from the schema; run manual_reference --write on it\n", path);
    } else {
        status = 0;
    }
    buf_free(&out);
    free(page);
    return status;
}
