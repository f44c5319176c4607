/* SPDX-License-Identifier: Apache-2.0 */
/* Suggests the known name that is most similar to a mistyped one. */
#include "base/words.h"
#include "conf/schema/dn.h"
#include "conf/schema/schema.h"

enum {
    SHAPE_NEAR = 4, /* wrong letters allowed in the fixed parts of a name */
};

/* In a similar name, at most a third of the letters are wrong. */
static bool is_better(const char *name, const char *candidate, unsigned *best)
{
    unsigned d = words_distance(slice_str(name), slice_str(candidate));

    if (d >= *best || d > strlen(name) / 3)
        return false;
    *best = d;
    return true;
}

const char *conf_suggest_attribute(const struct conf_class *class_, const char *name)
{
    const char *found = NULL;
    unsigned best = WORDS_FAR;

    for (size_t i = 0; i < class_->count; i++)
        if (is_better(name, class_->attributes[i].name, &best))
            found = class_->attributes[i].name;
    return found;
}

const char *conf_suggest_class(const char *name)
{
    const char *found = NULL;
    unsigned best = WORDS_FAR;

    for (const struct conf_class *c = NULL; (c = conf_next_class(c)) != NULL;)
        if (is_better(name, c->name, &best))
            found = c->name;
    return found;
}

/* Number of wrong letters in the parts of the name that the shape fixes. */
static unsigned shape_distance(const char *dn, const char *shape)
{
    unsigned sum = 0;

    while (*dn && *shape) {
        struct slice step = conf_dn_step(&dn), wanted = conf_dn_step(&shape);

        if (!conf_dn_step_fits(step, wanted))
            sum += words_distance(step, wanted);
    }
    return *dn || *shape ? WORDS_FAR : sum;
}

const struct conf_class *conf_suggest_shape(const char *dn)
{
    const struct conf_class *found = NULL;
    unsigned best = SHAPE_NEAR + 1;

    for (const struct conf_class *class_ = NULL; (class_ = conf_next_class(class_)) != NULL;) {
        unsigned d = shape_distance(dn, class_->shape);

        if (d < best) {
            found = class_;
            best = d;
        }
    }
    return found;
}
