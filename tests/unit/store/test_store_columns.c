/* SPDX-License-Identifier: Apache-2.0 */
/* Every column of store/record.c comes back as it was put, by every way to write and to read it.
 * The cases go by those lists, so a new column is tested without a change here. */
#include "fixture.h"
#include "store/deliver.h"
#include "store/shared.h"
#include "store/sql_template.h"

#include <stdlib.h>

/* Gives each column a value that depends on its place and on the round. */
static void fill(struct fixture *f, const struct record_shape *shape, void *record, int round)
{
    int n = 100 * round;

    for (const struct record_field *c = shape->fields; c->size; c++, n++) {
        if (c->use == RECORD_COLUMN && c->is_slice)
            record_set_slice(c, record, slice_str(arena_printf(&f->arena, "text %d", n)));
        else if (c->use == RECORD_COLUMN)
            record_set_number(c, record, c->size == sizeof(int64_t) ? (int64_t)n << 32 : n);
    }
}

static void assert_columns(const struct record_shape *shape, const void *got, const void *put)
{
    for (const struct record_field *c = shape->fields; c->size; c++) {
        if (c->use == RECORD_COLUMN &&
            (c->is_slice ? !slice_eq(record_slice(c, got), record_slice(c, put))
                         : record_number(c, got) != record_number(c, put)))
            fail_msg("%s.%s is not what was put", shape->name, c->column);
    }
}

/* What a scan must give, once. */
struct expected {
    const void *record;
    const struct store_object *object;
    int count;
};

#define COMPARING(name)                                                                            \
    static bool compare_##name(void *ctx, const struct store_##name *got)                          \
    {                                                                                              \
        struct expected *e = ctx;                                                                  \
                                                                                                   \
        assert_columns(&record_##name, got, e->record);                                            \
        return ++e->count;                                                                         \
    }
COMPARING(item)
COMPARING(delivery)
COMPARING(track)
COMPARING(event)
COMPARING(entry)
COMPARING(note)

static bool compare_queued(void *ctx, const struct store_queued *got)
{
    assert_columns(&record_object, &got->object, ((struct expected *)ctx)->object);
    return compare_item(ctx, &got->item);
}

static bool compare_brief(void *ctx, const struct store_queued *got)
{
    const struct store_object *object = ((struct expected *)ctx)->object;
    struct store_queued whole = *got;

    whole.object.mts_id = object->mts_id;
    whole.object.source = object->source;
    return compare_queued(ctx, &whole);
}

static bool compare_row(void *ctx, const struct store_row *row)
{
    assert_int_equal(row->error, X4_OK);
    assert_columns(&record_object, &row->object, ((struct expected *)ctx)->object);
    return row->item.id ? compare_item(ctx, &row->item) : compare_delivery(ctx, &row->delivery);
}

#define ASSERT_ONE(e, read)                                                                        \
    do {                                                                                           \
        (e).count = 0;                                                                             \
        assert_int_equal(read, X4_OK);                                                             \
        assert_int_equal((e).count, 1);                                                            \
    } while (0)

/* The store checks these two against the content. */
static struct store_object filled_object(struct fixture *f, int round)
{
    struct store_object object = make_object(f, 1, round == 1 ? "text" : NULL);

    fill(f, &record_object, &object, round);
    object.kind = round == 1 ? STORE_MESSAGE : STORE_REPORT;
    object.content_len = strlen("text");
    return object;
}

static void assert_queued(struct fixture *f, const struct store_item *item,
                          const struct store_object *object)
{
    const struct store_rows_wanted rows = {STORE_OF_ITEMS, &item->id, 1};
    struct expected e = {item, object};
    struct store_queued got;

    assert_int_equal(store_get_item(f->store, item->id, &f->arena, &got.item), X4_OK);
    assert_int_equal(store_get_object(f->store, object->id, &f->arena, &got.object), X4_OK);
    compare_queued(&e, &got);
    ASSERT_ONE(e, store_scan_items(f->store, compare_brief, &e));
    ASSERT_ONE(e, store_get_rows(f->store, &rows, compare_row, &e));
    assert_sound(f);
}

static void columns_of_items_and_objects_come_back(void **state)
{
    struct fixture *f = *state;
    struct store_object object = filled_object(f, 1);
    struct store_item item = make_item(store_new_id(f->store), object.id);

    fill(f, &record_item, &item, 2);
    COMMIT_OK(f, store_put_object(txn, &object); store_put_item(txn, &item));
    assert_queued(f, &item, &object);
    fill(f, &record_item, &item, 3);
    COMMIT_OK(f, store_put_item(txn, &item));
    assert_queued(f, &item, &object);
    fill(f, &record_item, &item, 4);
    COMMIT_OK(f, store_set_item(txn, &item));
    assert_queued(f, &item, &object);
    object = filled_object(f, 5);
    COMMIT_OK(f, store_put_object(txn, &object));
    assert_queued(f, &item, &object);
}

static bool keep_id(void *id, const struct store_delivery *delivery)
{
    *(int64_t *)id = delivery->id;
    return true;
}

static void columns_of_deliveries_come_back(void **state)
{
    struct fixture *f = *state;
    const struct store_object object = filled_object(f, 1);
    struct store_delivery delivery = {.object_id = object.id}, got;
    const struct store_rows_wanted rows = {STORE_OF_DELIVERIES, &delivery.id, 1};
    struct expected e = {&delivery, &object};

    fill(f, &record_delivery, &delivery, 2);
    COMMIT_OK(f, store_put_object(txn, &object); store_deliver(txn, &delivery, STORE_NO_QUOTA));
    ASSERT_ONE(e, store_scan_deliveries_after(f->store, delivery.mailbox, 0, compare_delivery, &e));
    store_scan_deliveries_after(f->store, delivery.mailbox, 0, keep_id, &delivery.id);
    fill(f, &record_delivery, &delivery, 3);
    COMMIT_OK(f, store_put_delivery(txn, &delivery));
    assert_int_equal(store_get_delivery(f->store, delivery.id, &f->arena, &got), X4_OK);
    compare_delivery(&e, &got);
    ASSERT_ONE(e, store_get_rows(f->store, &rows, compare_row, &e));
}

static void columns_of_the_other_tables_come_back(void **state)
{
    struct fixture *f = *state;
    struct store_track track = {.number = 0};
    struct store_event event = {.seq = 0};
    struct store_entry entry = {SLICE_LIT("/o=x")};
    struct store_note note = {SLICE_LIT("topic"), SLICE_LIT("key")};
    const struct store_note_range range = {.topic = note.topic};
    struct expected e = {&track};

    fill(f, &record_track, &track, 1);
    fill(f, &record_event, &event, 2);
    COMMIT_OK(f, store_put_track(txn, &track); store_put_event(txn, &event));
    ASSERT_ONE(e, store_scan_track_after(f->store, track.mts_id, 0, compare_track, &e));
    e.record = &event;
    ASSERT_ONE(e, store_scan_events(f->store, 0, 1, compare_event, &e));
    for (int round = 3; round <= 4; round++) {
        fill(f, &record_entry, &entry, round);
        fill(f, &record_note, &note, round);
        COMMIT_OK(f, store_put_entry(txn, &entry); store_put_note(txn, &note));
        e.record = &entry;
        ASSERT_ONE(e, store_scan_entries(f->store, compare_entry, &e));
        e.record = &note;
        ASSERT_ONE(e, store_scan_notes(f->store, &range, compare_note, &e));
    }
}

/* ---- templates ------------------------------------------------------------------------------- */

struct parcel {
    int64_t id;
    int weight, colour;
    struct slice label;
};

static void assert_expanded(int schema, const char *sql, const char *wanted)
{
    static const struct record_field fields[] = {
        {RECORD_FIELD(parcel, id), RECORD_KEY},
        {RECORD_FIELD(parcel, weight), RECORD_COLUMN, "weight"},
        {RECORD_FIELD(parcel, colour), RECORD_COLUMN, "colour", .since = 2},
        {RECORD_FIELD(parcel, label), RECORD_COLUMN, "label"},
        {.size = 0}};
    static const struct record_shape parcel = {sizeof(struct parcel), fields, "parcel"},
                                     other = {sizeof(struct parcel), fields, "other"};
    char *text = sql_template_expand(
        &(struct sql_template){sql, schema, (const struct record_shape *[]){&parcel, &other}});

    assert_string_equal(text, wanted);
    free(text);
}

static void a_template_has_the_columns_of_its_schema(void **state)
{
    (void)state;
    assert_expanded(2, "(id, {parcel})", "(id, weight, colour, label)");
    assert_expanded(1, "(id, {parcel})", "(id, weight, label)");
    assert_expanded(2, "{parcel*}", "weight, colour, label");
    assert_expanded(1, "{parcel*}", "weight, '' AS colour, label");
    assert_expanded(2, "{parcel:# = $#} $2", "weight = $3, colour = $4, label = $5 $2");
    assert_expanded(1, "$1 {other:$#} {parcel:$#}", "$1 $5, $7 $2, $4");
    assert_expanded(1, "'^9[0-9]{0,17}$'", "'^9[0-9]{0,17}$'");
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        CASE(columns_of_items_and_objects_come_back),
        CASE(columns_of_deliveries_come_back),
        CASE(columns_of_the_other_tables_come_back),
        cmocka_unit_test(a_template_has_the_columns_of_its_schema),
    };

    return RUN_EVERYWHERE(tests);
}
