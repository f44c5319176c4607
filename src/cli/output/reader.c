/* SPDX-License-Identifier: Apache-2.0 */
/* Knows who reads the output, a person or a script, and how wide a person's lines may be. People
 * get addresses in their one form, which is made here. */
#include "cli/output/output.h"

#include "base/units.h"
#include "oraddr/readable.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

enum { COLUMNS_MAX = 10000 };

static bool is_brief;

void output_expect_people(void)
{
    is_brief = true;
}

bool output_is_for_people(void)
{
    static int is_terminal = -1; /* It is asked for each cell of a table. */

    if (is_terminal < 0)
        is_terminal = isatty(STDOUT_FILENO);
    return is_brief || is_terminal;
}

int output_width(void)
{
    const char *columns = is_brief ? getenv("COLUMNS") : NULL;
    const long wanted = columns ? strtol(columns, NULL, 10) : 0;
    struct winsize size = {.ws_col = 0};

    if (!output_is_for_people())
        return 0;
    if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0)
        return size.ws_col;
    return wanted > 0 && wanted <= COLUMNS_MAX ? (int)wanted : 0;
}

const char *text_for_reader(const char *text, struct buf *space)
{
    buf_init(space, MIB);
    if (!text || !output_is_for_people() || !strchr(text, '/'))
        return text;
    or_text_for_people(slice_str(text), space);
    return buf_cstr(space) ? buf_cstr(space) : text;
}

size_t site_length(const char *dn)
{
    const char *below = strstr(dn, "/cn=");

    return below ? (size_t)(below - dn) : strlen(dn);
}

/* Returns where the last value of a DN begins, given its first "/cn=". No value has a slash, and in
 * a message a colon or a comma ends the DN. */
static const char *last_value(const char *step)
{
    const char *value;

    do {
        value = step + strlen("/cn=");
        step = value + strcspn(value, "/:,");
    } while (strncmp(step, "/cn=", strlen("/cn=")) == 0);
    return value;
}

const char *text_with_names(const char *text, struct buf *space)
{
    const char *rest = text, *dn;
    size_t len;

    buf_init(space, MIB);
    if (!text || !output_is_for_people() || strncmp(text, "/o=", strlen("/o=")) != 0)
        return text;
    len = site_length(text);
    if (!text[len] || memchr(text, ':', len))
        return text;
    while ((dn = memmem(rest, strlen(rest), text, len + strlen("/cn="))) != NULL) {
        buf_append(space, rest, (size_t)(dn - rest));
        rest = last_value(dn + len);
    }
    buf_text(space, rest);
    return buf_cstr(space) ? buf_cstr(space) : text;
}

struct phrase phrase_of(const char *format, ...)
{
    struct phrase phrase;

    FORMAT_ARGUMENTS(phrase.text, sizeof(phrase.text), format);
    return phrase;
}

struct phrase person_text(const char *address)
{
    struct phrase person;
    struct buf name;

    buf_init(&name, MIB);
    or_text_person(slice_str(address), &name);
    person = phrase_of("%.*s", SLICE_ARG(buf_view(&name)));
    buf_free(&name);
    return person;
}

const char *party_text(const char *address, char text[PERSON_MAX])
{
    struct buf internet;

    buf_init(&internet, PERSON_MAX - 1);
    if (output_is_for_people() && or_text_internet(slice_str(address), &internet) &&
        !internet.error) {
        snprintf(text, PERSON_MAX, "%.*s", SLICE_ARG(buf_view(&internet)));
        address = text;
    }
    buf_free(&internet);
    return address;
}
