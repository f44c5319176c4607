/* SPDX-License-Identifier: Apache-2.0 */
/* Resolves user input to an O/R address. Wherever an address is expected, users may type an O/R
 * address, the name of a recipient, an Internet address that a gateway maps, or an AFTN address. */
#pragma once

#include "conf/directory/directory.h"
#include "conf/directory/index/aftn.h"
#include "internet/mixer/address/address.h"

/* The kind of input, judged by syntax alone. Resolving the input requires the directory. */
enum conf_typed_kind {
    CONF_TYPED_OR_ADDRESS, /* possibly malformed */
    CONF_TYPED_INTERNET,   /* "carol@example.org", or "Carol <carol@example.org>" */
    CONF_TYPED_NAME,       /* "ann", "Ann Smith", a DN, or an AFTN address */
};
enum conf_typed_kind conf_typed_kind(const char *text);

/* Strips the text that is often pasted with an Internet address: the display name from a mail
 * client, "mailto:" from a browser, or "SMTP:" from Exchange. */
struct slice conf_bare_internet_address(struct slice text);

struct conf_meant {
    const char *address; /* the validated O/R address; points into the arena or the directory */
    const struct conf_object *recipient; /* the recipient that matched by name, or NULL */
    const struct conf_object *gateway;   /* the gateway that mapped the input, or NULL */
};

struct conf_typed {
    const char *text;
    enum address_role role; /* ADDRESS_ORIGINATOR for a sender, otherwise ADDRESS_HEADING */
    bool is_address;        /* The text is known to be an address, so skip the name search. */
    const struct amhs_tables *tables; /* for an AFTN address; NULL: the current edition */
};

/* Returns true if the text is eight capital letters. Lower case is not accepted: many names have
 * eight letters and the tables map almost any of them, so a mistyped name would send mail to an
 * unrelated station. */
bool conf_is_aftn_address(const char *text);
/* Maps an AFTN address to an O/R address. Returns X4_OK, X4_ENOMEM, or X4_ESYNTAX (with the reason
 * in `why`) if it cannot be mapped. */
int conf_map_aftn_address(const struct amhs_tables *tables, const char *text, struct arena *arena,
                          struct conf_meant *out, struct buf *why);

/* Resolves any kind of input. A name may be a display name, or any object name that x400ctl
 * accepts. For an Internet address, a gateway with a matching rule is preferred. Returns X4_OK,
 * X4_ENOMEM, or X4_ESYNTAX with the reason and a suggestion in `why`. */
int conf_meant_address(const struct directory *directory, struct conf_typed typed,
                       struct arena *arena, struct conf_meant *out, struct buf *why);
/* Like conf_meant_address(), for configuration values. Returns a new JSON string, into which
 * out->address points, or NULL after adding an error. */
json_t *conf_meant_value(const struct directory *directory, struct conf_typed typed,
                         const struct conf_spot *spot, struct conf_meant *out);
/* Like conf_meant_address(), but returns a parsed O/R name allocated entirely in the arena. */
int conf_meant_name(const struct directory *directory, struct conf_typed typed, struct arena *arena,
                    struct or_name *out, struct buf *why);

/* Finds a "did you mean" suggestion: the recipient with this name or display name, or else with the
 * most similar name, or NULL. */
const struct conf_object *conf_nearest_recipient(const struct directory *directory,
                                                 const char *name);
