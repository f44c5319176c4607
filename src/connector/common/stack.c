/* SPDX-License-Identifier: Apache-2.0 */
/* A stack is a configured place where this server listens: addresses, a port and OSI selectors.
 * This file parses the attributes of each stack, and creates, updates and frees its struct
 * connector_stack as the configuration changes. listen.c opens the sockets. */
#include "connector/common/stack.h"

#include "connector/common/kind.h"

#include <stdlib.h>

struct slice connector_selector_slice(const struct connector_selector *s)
{
    return s->present ? slice_make(s->octets, s->len) : SLICE_NONE;
}

static void load_selector(struct connector_selector *s, const struct conf_object *o,
                          const char *name)
{
    struct slice found = conf_selector(o, name, s->octets);

    s->present = slice_present(found);
    s->len = found.len;
}

void connector_selectors_load(struct connector_selectors *s, const struct conf_object *o,
                              const char *const names[3])
{
    load_selector(&s->t, o, names[0]);
    load_selector(&s->s, o, names[1]);
    load_selector(&s->p, o, names[2]);
}

void connector_stack_profile_load(struct connector_stack_profile *p,
                                  const struct conf_object *stack)
{
    static const char *const called[] = {"t-selector", "s-selector", "p-selector"};
    const uint16_t port = (uint16_t)conf_int(stack, "port");

    memset(p, 0, sizeof(*p));
    for (size_t i = 0; i < conf_count(stack, "local-addresses") && i < CONNECTOR_STACK_ADDRESSES;
         i++) {
        const char *text = conf_item(stack, "local-addresses", i);

        if (io_addr_parse(text, port, &p->local[p->local_count]) == X4_OK)
            p->local_count++;
        if (io_addr_parse(text, 0, &p->source[p->source_count]) == X4_OK)
            p->source_count++;
    }
    if (p->local_count == 0) { /* all addresses: IPv6 sockets accept IPv6 only */
        io_addr_parse("0.0.0.0", port, &p->local[p->local_count++]);
        io_addr_parse("::", port, &p->local[p->local_count++]);
    }
    connector_selectors_load(&p->called, stack, called);
    p->tls = (enum conf_tls)conf_enum(stack, "tls");
    p->freebind = conf_bool(stack, "freebind");
    p->max_tpdu = (unsigned)conf_int(stack, "tpdu-size");
}

struct connector_stack *connector_stack_find(const struct connectors *all, const char *dn)
{
    LIST_FOR(struct connector_stack, s, &all->stacks, link) {
        if (conf_dn_equal(s->dn, dn))
            return s;
    }
    return NULL;
}

/* The stack with this name, new if there is none; NULL: out of memory. */
static struct connector_stack *make_stack(struct connectors *all, const char *dn)
{
    struct connector_stack *s = connector_stack_find(all, dn);

    if (s)
        return s;
    s = calloc(1, sizeof(*s) + strlen(dn) + 1);
    if (!s)
        return NULL;
    s->all = all;
    memcpy(s->dn, dn, strlen(dn) + 1);
    list_init(&s->listeners);
    list_push_back(&all->stacks, &s->link);
    return s;
}

void connector_stack_free(struct connector_stack *s)
{
    CONNECTORS_EACH_KIND(k, s->all) {
        if (k->kind->stack_removed)
            k->kind->stack_removed(k->state, s);
    }
    connector_stack_close(s);
    list_remove(&s->link);
    free(s);
}

void connector_stacks_configure(struct connectors *all)
{
    const struct directory *d = mta_directory(all->mta);

    LIST_FOR(struct connector_stack, s, &all->stacks, link)
        s->stale = true;
    for (const struct conf_object *o = NULL; (o = directory_next(d, CONF_STACK, o)) != NULL;) {
        const bool is_ours = directory_above(d, o, CONF_SERVER) == mta_server(all->mta);
        struct connector_stack *s = is_ours ? make_stack(all, o->dn) : NULL;

        if (!s)
            continue;
        s->stale = false;
        s->changed = s->object != o;
        s->object = o;
        connector_stack_profile_load(&s->profile, o);
    }
    LIST_FOR_SAFE(struct connector_stack, s, &all->stacks, link) {
        if (s->stale)
            connector_stack_free(s);
    }
    connectors_listen(all);
}
