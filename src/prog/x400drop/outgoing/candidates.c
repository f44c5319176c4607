/* SPDX-License-Identifier: Apache-2.0 */
/* Works out the order in which files were written. Programs that copy files often round or set the
 * modification time, so the kernel's change time comes next. Both advance only every few
 * milliseconds, in which a script writes several files. Their inode numbers then ascend, unless a
 * file was deleted in between, so a serial number in otherwise equal names is better evidence. */
#include "prog/x400drop/outgoing/candidates.h"

#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"

int compare_times(struct timespec a, struct timespec b)
{
    if (a.tv_sec != b.tv_sec)
        return a.tv_sec < b.tv_sec ? -1 : 1;
    return a.tv_nsec < b.tv_nsec ? -1 : a.tv_nsec > b.tv_nsec;
}

static int by_urgency_and_time(const struct candidate *a, const struct candidate *b)
{
    const int order = compare_times(a->modified, b->modified);

    if ((a->priority == ATS_SS) != (b->priority == ATS_SS))
        return a->priority == ATS_SS ? -1 : 1;
    return order ? order : compare_times(a->changed, b->changed);
}

static int by_name(const void *x, const void *y)
{
    const struct candidate *a = x;
    const struct candidate *b = y;

    return strverscmp(a->seen->name, b->seen->name);
}

static int oldest_first(const void *x, const void *y)
{
    const struct candidate *a = x;
    const struct candidate *b = y;
    const int order = by_urgency_and_time(a, b);

    if (order)
        return order;
    if (a->inode != b->inode)
        return a->inode < b->inode ? -1 : 1;
    return by_name(a, b);
}

static bool differ_only_in_digits(const char *a, const char *b)
{
    for (;; a++, b++) {
        a += strspn(a, DIGITS);
        b += strspn(b, DIGITS);
        if (*a != *b || !*a)
            return *a == *b;
    }
}

static bool are_numbered_together(const struct candidate *a, const struct candidate *b)
{
    return by_urgency_and_time(a, b) == 0 && differ_only_in_digits(a->seen->name, b->seen->name);
}

void candidates_sort(struct candidate *candidates, size_t count)
{
    if (count)
        qsort(candidates, count, sizeof(*candidates), oldest_first);
    for (size_t first = 0, end = 0; first < count; first = end) {
        while (end < count && are_numbered_together(&candidates[first], &candidates[end]))
            end++;
        qsort(candidates + first, end - first, sizeof(*candidates), by_name);
    }
}
