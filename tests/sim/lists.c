/* SPDX-License-Identifier: Apache-2.0 */
#include "lists.h"

#include "rng.h"
#include "site.h"

#include <string.h>

enum { STREAM = 80 };

const struct sim_entry *sim_list_of(const struct sim_plan *plan, int recipient)
{
    if (recipient % 100 < SIM_LIST_USER || recipient / 100 > (int)sim_site_nodes(plan))
        return NULL;
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (!e->off && strcmp(e->kind->name, "list") == 0 && sim_get(e, "name") == recipient)
            return e;
    }
    return NULL;
}

bool sim_is_among(int recipient, const int *all, unsigned count)
{
    while (count && all[count - 1] != recipient)
        count--;
    return count > 0;
}

static void add_all(struct sim_reach *reach, const struct sim_entry *e)
{
    reach->ways += e->to_count;
    for (unsigned i = 0; i < e->to_count; i++) {
        if (reach->count < sizeof(reach->to) / sizeof(reach->to[0]) &&
            !sim_is_among(e->to[i], reach->to, reach->count))
            reach->to[reach->count++] = e->to[i];
    }
}

struct sim_reach sim_lists_reach(const struct sim_plan *plan, const struct sim_entry *letter,
                                 bool (*stops)(const void *ctx, int list), const void *ctx)
{
    struct sim_reach reach = {.count = 0};

    add_all(&reach, letter);
    for (unsigned i = 0; i < reach.count; i++) {
        const struct sim_entry *list = sim_list_of(plan, reach.to[i]);

        reach.lists += list != NULL;
        if (list && !sim_get(letter, "probe") && !(stops && stops(ctx, reach.to[i])))
            add_all(&reach, list);
    }
    return reach;
}

static void put_addresses(const struct sim_plan *plan, const char *attribute, const int *to,
                          unsigned count, struct buf *out)
{
    buf_printf(out, "    %s: %s", attribute, count == 1 ? "" : "[");
    for (unsigned i = 0; i < count; i++) {
        char address[SIM_ADDRESS];

        sim_site_address(plan, to[i], address);
        buf_printf(out, "%s'%s'", i ? ", " : "", address);
    }
    buf_text(out, count == 1 ? "\n" : "]\n");
}

void sim_lists_put(const struct sim_plan *plan, int node, struct buf *out)
{
    static const char *const failures[] = {"both", "originator", "owner", "nobody"};
    static const char *const deliveries[] = {"list", "members", "both"};

    for (int n = 0; n < SIM_LISTS; n++) {
        const int name = node * 100 + SIM_LIST_USER + n;
        const struct sim_entry *e = sim_list_of(plan, name);

        if (!e)
            continue;
        buf_printf(out,
                   "  cn=Distribution Lists/cn=L%d:\n"
                   "    report-failures-to: %s\n    report-delivery-of: %s\n",
                   n, failures[sim_get(e, "failures") % 4],
                   deliveries[sim_get(e, "deliveries") % 3]);
        put_addresses(plan, "addresses", &name, 1, out);
        put_addresses(plan, "owner", &(int){(int)sim_get(e, "owner")}, 1, out);
        put_addresses(plan, "members", e->to, e->to_count, out);
    }
}

/* ---- generating ------------------------------------------------------------------------------ */

struct making {
    struct sim_plan *plan;
    struct sim_rng rng;
    int name[SIM_LISTS];
    int count;
};

static int below(struct making *m, int64_t n)
{
    return (int)sim_rng_between(&m->rng, 0, n - 1);
}

static int anywhere(struct making *m, int user)
{
    return (1 + below(m, sim_site_nodes(m->plan))) * 100 + user;
}

static void add_some(struct making *m, struct sim_entry *e, int count)
{
    while (count--) {
        const int roll = below(m, 100);
        const int to = roll < 30   ? m->name[below(m, m->count)]
                       : roll < 45 ? anywhere(m, SIM_WRONG_USER)
                                   : anywhere(m, below(m, SIM_USERS));

        if (!sim_is_among(to, e->to, e->to_count))
            e->to[e->to_count++] = to;
    }
}

static void make_list(struct making *m, int name)
{
    struct sim_entry *e = sim_plan_add(m->plan, 0, "list");

    *sim_arg(e, "name") = name;
    *sim_arg(e, "owner") = anywhere(m, below(m, SIM_USERS));
    *sim_arg(e, "failures") = below(m, 2) ? below(m, 4) : 0;
    *sim_arg(e, "deliveries") = below(m, 3);
    add_some(m, e, below(m, 12));
}

/* Just before something else happens, which may be a fault. */
static void make_letter(struct making *m, size_t entries)
{
    const int64_t at = m->plan->entry[below(m, (int64_t)entries)].at;
    const int64_t before = below(m, 500);
    struct sim_entry *e = sim_plan_add(m->plan, at > before ? at - before : 1, "send");

    *sim_arg(e, "node") = anywhere(m, 0) / 100;
    *sim_arg(e, "from") = below(m, SIM_USERS);
    *sim_arg(e, "size") = below(m, below(m, 10) ? 4000 : 300000);
    *sim_arg(e, "priority") = below(m, 3);
    *sim_arg(e, "report") = below(m, 2) ? 2 : below(m, 2);
    *sim_arg(e, "return") = below(m, 2);
    *sim_arg(e, "disclose") = below(m, 2);
    *sim_arg(e, "probe") = !below(m, 10);
    *sim_arg(e, "defer") = sim_get(e, "probe") || below(m, 8) ? 0 : below(m, 600000);
    e->to[e->to_count++] = m->name[below(m, m->count)];
    add_some(m, e, below(m, 4));
}

/* One link of 1984 excuses much, and most networks would have one. */
void sim_leave_1984(struct sim_plan *plan)
{
    for (struct sim_entry *e = plan->entry; e < plan->entry + plan->count; e++) {
        if (strcmp(e->kind->name, "link") != 0)
            continue;
        *sim_arg(e, "mode") %= 2;
        *sim_arg(e, "back") %= 2;
    }
}

void sim_lists_generate(struct sim_plan *plan, bool always)
{
    struct making m = {.plan = plan, .rng = sim_rng_make(plan->seed, STREAM)};
    const size_t entries = plan->count;

    if (!sim_rng_percent(&m.rng, 35) && !always)
        return;
    if (sim_rng_percent(&m.rng, 30))
        sim_leave_1984(plan);
    m.count = 1 + below(&m, SIM_LISTS);
    for (int n = 0; n < m.count; n++)
        m.name[n] = anywhere(&m, SIM_LIST_USER + n);
    for (int n = 0; n < m.count; n++)
        make_list(&m, m.name[n]);
    for (int n = 1 + below(&m, 6); n; n--)
        make_letter(&m, entries);
}
