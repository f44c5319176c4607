/* SPDX-License-Identifier: Apache-2.0 */
/* The schema: every class of object and every attribute, in one table. The parser, validation, the
 * JSON of the API, x400ctl and the manual pages read it; a test fails where they differ.
 *
 * An object is a JSON object of attributes. Attributes that are absent have their default: first
 * that of the site's mta-defaults object (CONF_INHERIT), then the schema's. The getters know.
 *
 * This room judges one object at a time; rules between objects are in conf/directory. It keeps
 * no state, so any thread may use it. Read the table in schema.c first, and then normal_form.h. */
#pragma once

#include "base/slice.h"
#include "conf/schema/connector_classes.h"
#include "conf/schema/week.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* The classes of the directory, with their names. CONF_CONNECTOR_CLASSES has the others. */
#define CONF_CLASSES(X)                                                                            \
    X(CONF_ORGANIZATION, "organization")                                                           \
    X(CONF_SITE, "site")                                                                           \
    X(CONF_MTA_DEFAULTS, "mta-defaults")                                                           \
    X(CONF_SERVER, "server")                                                                       \
    X(CONF_STACK, "stack")                                                                         \
    X(CONF_CONNECTOR, "connector")                                                                 \
    X(CONF_MAILBOX, "mailbox")                                                                     \
    X(CONF_LIST, "list")                                                                           \
    X(CONF_CONTACT, "contact")                                                                     \
    X(CONF_ACCOUNT, "account")                                                                     \
    X(CONF_GATEWAY, "gateway")                                                                     \
    X(CONF_ALIAS, "alias")                                                                         \
    X(CONF_MAPPING, "mapping")                                                                     \
    X(CONF_AFTN_GATEWAY, "aftn-gateway")                                                           \
    X(CONF_AFTN_TABLES, "aftn-tables")                                                             \
    X(CONF_AFTN_USER, "aftn-user")                                                                 \
    X(CONF_SWIM_GATEWAY, "swim-gateway")                                                           \
    X(CONF_RULE, "rule")

#define CONF_CLASS_ID(id, name) id,
enum conf_class_id {
    CONF_CLASSES(CONF_CLASS_ID) CONF_NODE, /* the node file; not in the directory */
    CONF_CLASS_COUNT
};

enum conf_type {
    CONF_BOOL,
    CONF_INT,
    CONF_IA5,       /* min..max printable characters of ASCII */
    CONF_TEXT,      /* min..max characters of UTF-8, no control characters */
    CONF_TEXTS,     /* list of texts, min..max */
    CONF_ENUM,      /* one of values */
    CONF_FLAGS,     /* list of different ones of values */
    CONF_SCHEDULE,  /* one of values, or times of the week (conf/schema/week.h) */
    CONF_TIME,      /* 2030-12-24, or 2030-12-24 18:00; UTC, unless +01:00 follows */
    CONF_DN,        /* of an object of class refers */
    CONF_SELECTOR,  /* text, or 0x and hex digits; min..max octets */
    CONF_ADDRESS,   /* one IPv4 or IPv6 address */
    CONF_ADDRESSES, /* list of them, min..max */
    CONF_HOSTS,     /* list of host names, addresses, prefixes (192.0.2.0/24); min..max */
    CONF_SPACES,    /* list of {space: O/R address pattern, cost: 1..100} */
    CONF_ORADDRS,   /* list of O/R addresses as text, min..max */
    CONF_GDI,       /* {country:, admd:, prmd:}: global domain identifier */
    CONF_MODE,      /* permissions in octal digits */
    CONF_PATH,      /* absolute file name */
    CONF_STORE,     /* that, or the address of a database */
    CONF_SINKS,     /* list of {to: stderr|system|FILE, level: debug|info|warning|error} */

    /* see conf/directory/index/parties.h */
    CONF_RECIPIENT,   /* a mailbox, list or contact by name, or an O/R address */
    CONF_RECIPIENTS,  /* list of them, min..max */
    CONF_SENDERS,     /* list of mailboxes, contacts, lists (with their members), address spaces */
    CONF_ASSIGNMENTS, /* list of {space: O/R address pattern, to: recipient} */
    CONF_TYPE_COUNT
};

enum conf_reload {
    CONF_LIVE,    /* at once */
    CONF_NEXT,    /* with the next association or message */
    CONF_REOPEN,  /* the listeners of the stack are opened anew */
    CONF_RESTART, /* with the next start */
};

enum conf_flag {
    CONF_REQUIRED = 1,
    CONF_SECRET = 2,  /* shown as "***" */
    CONF_INHERIT = 4, /* absent: the site's mta-defaults object decides */
    CONF_UNIQUE = 8,  /* ORADDRS: no two objects of the class may have the same address */
    /* Others have the value in their own configuration, so a change of it warns. */
    CONF_PARTNERS = 16, /* it shapes the partner's sheet, or is the address of a gateway */
    CONF_USERS = 32,    /* user agents call or bind with it */
    CONF_CALLERS = CONF_PARTNERS | CONF_USERS,
    CONF_DAY = 64, /* IA5: any time is taken, and its day is stored */
};

struct conf_attribute {
    const char *name;
    enum conf_type type;
    int64_t min, max; /* value (INT), length (TEXT, SELECTOR), number of items (lists) */
    const char *def;  /* as JSON text, NULL: absent */
    const char *unit; /* "s", "KiB", "messages"; only a port or a position has "" */
    enum conf_reload reload;
    unsigned flags;            /* enum conf_flag */
    const char *const *values; /* ENUM, FLAGS: NULL-terminated */
    enum conf_class_id refers; /* DN */
    const char *doc;           /* one line */
    const char *page;          /* property page that begins here; the first one is "General" */
    const char *group;         /* heading within the page that begins here */
    const char *label;         /* NULL: the name with blanks, "Remote MTA name" */
    const char *example;       /* a value as it is typed; of a list, one item */
    int64_t usual[2];          /* INT: the least and greatest plausible; see conf_is_plausible() */
};

struct conf_class {
    enum conf_class_id id;
    const char *name;
    const char *shape; /* of the DN: "/o=*" with * for one value */
    const char *doc;
    const struct conf_attribute *attributes;
    size_t count;
};

/* The classes on which connectors and routes can depend, as bits 1 << id. */
enum { CONF_TRANSFER_CLASSES = (2 << CONF_CONNECTOR) - (1 << CONF_SITE) };

/* For CONF_CONNECTOR this is the class of X.400 connectors, whose name stands for all kinds. */
const struct conf_class *conf_class(enum conf_class_id id);
/* The classes that a directory can have, one after the other: start with NULL. */
const struct conf_class *conf_next_class(const struct conf_class *after);
/* Is an object of the first class among those that the second one names? */
bool conf_class_is(const struct conf_class *class_, const struct conf_class *wanted);
const struct conf_class *conf_class_find(const char *name); /* NULL: none */
const struct conf_attribute *conf_attribute_find(const struct conf_class *class_,
                                                 const char *name); /* NULL: none */
/* The defaults of a class as an object; a new reference, NULL: out of memory. */
json_t *conf_class_defaults(const struct conf_class *class_);
bool conf_type_is_list(enum conf_type type);
const char *conf_type_name(enum conf_type type);  /* "integer", "list of hosts" */
const char *conf_reload_name(enum conf_reload r); /* "live" */
/* The nearest name to a mistyped one, or NULL when none is near. */
const char *conf_suggest_attribute(const struct conf_class *class_, const char *name);
const char *conf_suggest_class(const char *name);
/* The class whose form of name is nearest to that of a DN, or NULL when none is near. */
const struct conf_class *conf_suggest_shape(const char *dn);

/* One object of a directory (conf/directory/directory.h), or a node file. Immutable. */
struct conf_object {
    const char *dn;
    const struct conf_class *class_;
    const json_t *json;                 /* attributes as written; "class" is not among them */
    const struct conf_object *defaults; /* the site's mta-defaults, or NULL */
    const json_t *fallback;             /* the schema's defaults */
    int64_t revision;                   /* of the directory in which it was last changed */
};

/* Typed getters. The attribute must be of the class and of the type: anything else is our bug and
 * asserted. What they return lives as long as the object. */
/* INT and MODE. */
int64_t conf_int(const struct conf_object *object, const char *name);
bool conf_bool(const struct conf_object *object, const char *name);
/* IA5, TEXT, DN, ADDRESS, PATH, SCHEDULE; NULL when absent and without default. */
const char *conf_str(const struct conf_object *object, const char *name);
/* Milliseconds since 1970. A day alone is its beginning, or its end. False: absent. */
bool conf_time(const struct conf_object *object, const char *name, bool end, int64_t *ms);
/* Index into values. */
int conf_enum(const struct conf_object *object, const char *name);
/* The text of an ENUM. */
const char *conf_enum_name(const struct conf_object *object, const char *name);
enum conf_authentication { CONF_SIMPLE = 0, CONF_STRONG = 1 };
enum conf_schedule { CONF_ALWAYS = 0, CONF_NEVER = 1, CONF_REMOTE_INITIATED = 2, CONF_TIMES = 3 };
/* With CONF_TIMES the times are in *week. */
enum conf_schedule conf_schedule(const struct conf_object *object, const char *name,
                                 struct conf_week *week);
/* Bit n is set when values[n] is in the list. */
unsigned conf_flags(const struct conf_object *object, const char *name);
/* Octets of a selector, written to octets (LIMIT_TSEL); absent when none is set. */
enum { CONF_SELECTOR_MAX = 64 };
struct slice conf_selector(const struct conf_object *object, const char *name,
                           uint8_t octets[CONF_SELECTOR_MAX]);
/* Lists: number of items, and the n-th as text (ADDRESSES, HOSTS, ORADDRS, space of SPACES). */
size_t conf_count(const struct conf_object *object, const char *name);
const char *conf_item(const struct conf_object *object, const char *name, size_t n);
int conf_space_cost(const struct conf_object *object, const char *name, size_t n);
/* A log sink of a SINKS list; *level is an enum event_severity. */
const char *conf_sink(const struct conf_object *object, const char *name, size_t n, int *level);
/* Parts of a GDI, NULL where absent. false: the attribute is absent. */
struct conf_gdi {
    const char *country, *admd, *prmd;
};
bool conf_gdi(const struct conf_object *object, const char *name, struct conf_gdi *out);
/* The value as it is in force (own, inherited or default), NULL when there is none. */
const json_t *conf_value(const struct conf_object *object, const char *name);
/* Are the values in force different in two objects of a class? */
bool conf_differs(const struct conf_object *a, const struct conf_object *b, const char *name);
/* Has the object or its site a value, so that the built-in one does not apply? */
bool conf_is_set(const struct conf_object *object, const char *name);
/* The value in force if the object has none of its own, or NULL. *from: the object that sets it;
 * NULL: it is built in. */
const json_t *conf_default(const struct conf_object *object, const struct conf_attribute *attribute,
                           const struct conf_object **from);

/* Values of the ENUM and FLAGS attributes, in the order of the table. */
enum conf_conformance { CONF_1988_NORMAL = 0, CONF_1988_X410 = 1, CONF_1984 = 2 };
enum conf_evidence { /* identify-by; bit numbers */
                     CONF_BY_ADDRESS = 0,
                     CONF_BY_MTA_NAME = 1,
                     CONF_BY_PASSWORD = 2,
                     CONF_BY_CALLED_TSEL = 3,
                     CONF_BY_CALLING = 4, /* calling selectors equal the incoming-* attributes */
                     CONF_BY_CALLED = 5,  /* called selectors equal the stack's, all of them */
                     CONF_BY_CERTIFICATE = 6,
};
/* Of stacks and connectors. MIXED is "optional" and "outgoing": callers may come in the clear. */
enum conf_tls { CONF_TLS_OFF = 0, CONF_TLS_MIXED = 1, CONF_TLS_REQUIRED = 2 };
enum conf_serves { CONF_SERVES_MTAS = 0, CONF_SERVES_USERS = 1 };
enum conf_access {
    CONF_ACCESS_NONE = 0,
    CONF_ACCESS_SUBMIT = 1,
    CONF_ACCESS_P3 = 2,
    CONF_ACCESS_P7 = 3,
    CONF_ACCESS_BOTH = 4,
};
enum conf_deputy_when { CONF_WHEN_AWAY = 0, CONF_WHEN_FULL = 1, CONF_WHEN_DISABLED = 2 };
enum conf_rule_action { CONF_REJECT = 0, CONF_HOLD = 1, CONF_REDIRECT = 2, CONF_COPY = 3 };
enum conf_switch { CONF_ON = 0, CONF_OFF = 1 };
enum conf_downgrade {
    CONF_DOWNGRADE_AUTO = 0,
    CONF_DOWNGRADE_ALWAYS = 1,
    CONF_DOWNGRADE_NEVER = 2
};
enum conf_extensions {
    CONF_EXTENSIONS_AUTO = 0,
    CONF_EXTENSIONS_ALL = 1,
    CONF_EXTENSIONS_EXPLICIT = 2,
    CONF_EXTENSIONS_CRITICAL = 3,
};
enum conf_internal_trace { CONF_TRACE_AUTO = 0, CONF_TRACE_SEND = 1, CONF_TRACE_STRIP = 2 };

/* Is the object a stack at which user agents call, and not other MTAs? */
static inline bool conf_serves_users(const struct conf_object *object)
{
    return object->class_->id == CONF_STACK && conf_enum(object, "serves") == CONF_SERVES_USERS;
}
