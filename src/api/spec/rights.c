/* SPDX-License-Identifier: Apache-2.0 */
/* Which rights each role of an account has, and how a right is named in refusals and in the OpenAPI
 * document. */
#include "api/spec/rights.h"

#include <string.h>

static const struct right {
    enum api_right right;
    const char *name, *holder;
} known[] = {
    {API_CONSOLE, "console", "the x400-admin service account"},
    {API_OBSERVE, "observe", "the service account of x400-admin or a gateway"},
    {API_CONFIGURE, "configure", "the administrator role"},
    {API_OPERATE, "operate", "the operator role"},
    {API_CONTENTS, "contents", "permission to read message contents"},
    {API_VIEW, "view", "the viewer role"},
};

unsigned api_role_rights(const char *role, bool contents)
{
    static const struct {
        const char *name;
        unsigned rights;
    } roles[] = {
        {"viewer", API_VIEW},
        {"operator", API_VIEW | API_OPERATE},
        {"administrator", API_VIEW | API_OPERATE | API_CONFIGURE},
        {"console", API_VIEW | API_CONSOLE | API_OBSERVE},
        {"application", API_TOKEN},
    };

    for (size_t i = 0; i < sizeof(roles) / sizeof(roles[0]); i++) {
        if (strcmp(roles[i].name, role) == 0)
            return roles[i].rights | (contents ? API_CONTENTS : 0U);
    }
    return 0;
}

static const struct right *first_of(unsigned rights)
{
    const struct right *r = known;

    while (r->right != API_VIEW && !(rights & r->right))
        r++;
    return r;
}

const char *api_right_holder(unsigned rights)
{
    return first_of(rights)->holder;
}

const char *api_right_name(enum api_right right)
{
    return first_of(right)->name;
}
