/* SPDX-License-Identifier: Apache-2.0 */
/* An intrusive, circular, doubly linked list. The head is a struct list; an item embeds one. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct list {
    struct list *prev;
    struct list *next;
};

#define LIST_ITEM(node, type, member) ((type *)(void *)((char *)(node)-offsetof(type, member)))
#define LIST_EACH(it, head)           for (struct list *it = (head)->next; it != (head); it = it->next)
/* As LIST_EACH, but the body may take the item out. */
#define LIST_EACH_SAFE(it, head)                                                                   \
    for (struct list *it = (head)->next, *it##_next = it->next; it != (head);                      \
         it = it##_next, it##_next = it->next)

/* The same two loops with a variable that points to each item, whose link is the given member. */
#define LIST_FOR(type, item, head, member)                                                         \
    for (type *item = list_after(head, head, offsetof(type, member)); item;                        \
         item = list_after(head, &(item)->member, offsetof(type, member)))
#define LIST_FOR_SAFE(type, item, head, member)                                                    \
    for (type *item = list_after(head, head, offsetof(type, member)), *item##_next = NULL;         \
         item && (item##_next = list_after(head, &(item)->member, offsetof(type, member)), true);  \
         item = item##_next)

static inline void *list_after(const struct list *head, const struct list *at, size_t offset)
{
    return at->next == head ? NULL : (char *)at->next - offset;
}

static inline void list_init(struct list *l)
{
    l->prev = l;
    l->next = l;
}

static inline bool list_empty(const struct list *l)
{
    return l->next == l;
}

static inline void list_push_back(struct list *head, struct list *item)
{
    item->prev = head->prev;
    item->next = head;
    head->prev->next = item;
    head->prev = item;
}

static inline void list_push_front(struct list *head, struct list *item)
{
    list_push_back(head->next, item);
}

/* Take the item out; it may be taken out again or put in elsewhere. */
static inline void list_remove(struct list *item)
{
    item->prev->next = item->next;
    item->next->prev = item->prev;
    list_init(item);
}

/* Takes the first item out of a list that is not empty. */
static inline struct list *list_pop(struct list *head)
{
    struct list *item = head->next;

    list_remove(item);
    return item;
}

/* Takes the item out of its list, if it is in one, and appends it to this one. */
static inline void list_move_back(struct list *head, struct list *item)
{
    list_remove(item);
    list_push_back(head, item);
}

/* Appends all items of another list, which is empty afterwards. */
static inline void list_move_all(struct list *head, struct list *from)
{
    if (list_empty(from))
        return;
    from->next->prev = head->prev;
    head->prev->next = from->next;
    from->prev->next = head;
    head->prev = from->prev;
    list_init(from);
}
