/* SPDX-License-Identifier: Apache-2.0 */
/* Samples a directory page by page (sample.h). In a large directory most pages contain only one
 * class, so their objects need not be read. */
#include "conf/directory/sample.h"

#include "conf/directory/conf_internal.h"

static size_t count_in_page(const struct sorted_page *page, enum conf_class_id id)
{
    const unsigned classes = page->marks & ((1u << CONF_CLASS_COUNT) - 1);
    size_t count = 0;

    if (classes == 1u << id)
        return page->count;
    for (size_t i = 0; (classes & 1u << id) && i < page->count; i++)
        count += ((const struct conf_object *)page->item[i])->class_->id == id;
    return count;
}

static const struct conf_object *nth_in_page(const struct sorted_page *page, enum conf_class_id id,
                                             size_t n)
{
    if (count_in_page(page, id) == page->count)
        return page->item[n];
    for (size_t i = 0; i < page->count; i++) {
        const struct conf_object *object = page->item[i];

        if (object->class_->id == id && n-- == 0)
            return object;
    }
    return NULL;
}

size_t directory_sample(const struct directory *directory, enum conf_class_id id,
                        const struct conf_object **out, size_t most)
{
    const struct sorted *all = &directory->objects;
    size_t total = 0, passed = 0, taken = 0;

    for (size_t p = 0; p < all->page_count; p++)
        total += count_in_page(all->page[p], id);
    if (most > total)
        most = total;
    for (size_t p = 0; taken < most; p++) {
        const size_t end = passed + count_in_page(all->page[p], id);

        for (; taken < most && taken * total / most < end; taken++)
            out[taken] = nth_in_page(all->page[p], id, taken * total / most - passed);
        passed = end;
    }
    return total;
}
