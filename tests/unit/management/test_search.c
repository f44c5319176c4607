/* SPDX-License-Identifier: Apache-2.0 */
/* What the search finds in each source, for whom, and how often it asks the store for that. The
 * linker counts. */
#include "../mta/cached.h"
#include "management/common/handlers.h"

#include "api/spec/rights.h"
#include "ask.h"
#include "base/json.h"
#include "base/limits.h"
#include "internet/mixer/address/message_id.h"
#include "ipm/write/write.h"
#include "lists.h"
#include "management/control.h"
#include "store/batch.h"
#include "store/shared.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

enum { THOUSANDS = 4000, MANY = 100, HOUR_MS = 3600 * 1000 };

#define SERVER  "/o=Acme/ou=London/cn=Configuration/cn=Servers/cn=EX1"
#define CAROL   "/DD.RFC-822=carol(a)example.org/O=London/PRMD=ACME/ADMD= /C=GB/"
#define SUBJECT "Счёт for \"März\""

static struct bench *b;
static struct control *c;
static size_t loads, rows_loaded, loads_backwards, failing_load;
static int64_t last_loaded;
static int64_t deleted_entry; /* as if between the scan and the load */
static bool is_database, is_asking;

#define DECLARE(name) typeof(name) __real_##name, __wrap_##name
DECLARE(store_get_rows);
DECLARE(store_scan_tracks);
DECLARE(store_is_shared);
DECLARE(connectors_show);

int __wrap_store_get_rows(struct store *store, const struct store_rows_wanted *wanted,
                          store_row_fn *each, void *ctx)
{
    struct store_rows_wanted left = *wanted;
    int64_t ids[THOUSANDS];

    assert_true(wanted->count <= THOUSANDS);
    left.ids = ids;
    for (size_t i = 0; i < wanted->count; i++) {
        ids[i] = wanted->ids[i] == deleted_entry ? INT64_MAX : wanted->ids[i];
        loads_backwards += wanted->ids[i] < last_loaded;
        last_loaded = wanted->ids[i];
    }
    rows_loaded += wanted->count;
    return ++loads == failing_load ? X4_EAGAIN : __real_store_get_rows(store, &left, each, ctx);
}

int __wrap_store_scan_tracks(struct store *store, const struct store_tracks_wanted *wanted,
                             store_tracks_fn *each, void *ctx)
{
    rows_loaded += wanted->count;
    return ++loads == failing_load ? X4_EAGAIN : __real_store_scan_tracks(store, wanted, each, ctx);
}

/* Only a search that begins is told so, not the MTA. */
bool __wrap_store_is_shared(const struct store *store)
{
    return (is_database && is_asking) || __real_store_is_shared(store);
}

json_t *__wrap_connectors_show(const struct connectors *all, const char *dn)
{
    (void)all;
    (void)dn;
    return NULL;
}

/* ---- asking ---------------------------------------------------------------------------------- */

enum source { TRACKING, QUEUE, ENTRIES, ARCHIVE, EVENTS, SOURCES };

static json_t *page(enum source source, const char *filter, unsigned withheld, int limit)
{
    static admin_call_fn *const calls[] = {[TRACKING] = control_track_messages,
                                           [QUEUE] = control_queue,
                                           [ENTRIES] = control_entry_search,
                                           [ARCHIVE] = control_archive_search,
                                           [EVENTS] = control_event_search};
    const struct admin_query query = {
        .object = directory_find(mta_directory(b->mta), BOX_ANN),
        .params = json_pack("{s:s, s:i}", "filter", filter, "limit", limit)};

    loads = rows_loaded = loads_backwards = 0;
    last_loaded = 0;
    is_asking = true;
    calls[source](c, &query, ask(withheld));
    is_asking = false;
    json_decref(query.params);
    return ask_await(b);
}

static size_t found_by(enum source source, const char *filter, unsigned withheld)
{
    const json_t *answer = page(source, filter, withheld, 1000);

    assert_non_null(answer);
    return json_array_size(json_object_get(answer, "items"));
}

static size_t found(enum source source, const char *filter)
{
    return found_by(source, filter, 0);
}

/* How many items match; one of them is loaded for the page. */
static json_int_t queued(const char *filter)
{
    return json_integer_value(json_object_get(page(QUEUE, filter, 0, 1), "total"));
}

static bool answer_has(const json_t *answer, const char *part)
{
    char *text = json_dumps(answer, JSON_COMPACT);
    const bool has = text && strstr(text, part);

    conf_json_text_free(text);
    return has;
}

/* ---- mail ------------------------------------------------------------------------------------ */

static void put_event(const char *json)
{
    struct store_txn *txn = store_begin(b->store);

    store_put_event(txn, &(struct store_event){.time_ms = bench_now(b),
                                               .number = 62,
                                               .severity = SEVERITY_WARNING,
                                               .json = slice_str(json)});
    store_commit(&txn, NULL, NULL);
    bench_advance(b, 1000);
}

/* Carol writes to Ann and Eva, so it is in every source. The text is in the store's first chunk, or
 * pushes that out before the message is accepted. */
static const char *send_everywhere(const char *subject, struct ipm_id id, size_t padding)
{
    const char *mts_id;
    struct buf content;

    buf_init(&content, LIMIT_ENVELOPE);
    assert_int_equal(
        ipm_compose(&(struct ipm_message){.this_ipm = id, .subject = subject}, &content), X4_OK);
    while (padding--)
        buf_u8(&content, 0);
    mts_id = bench_submit(b, &(struct letter){.originator = CAROL, .recipients = {ANN, BOB}},
                          buf_view(&content));
    buf_free(&content);
    put_event(arena_printf(&b->arena, "{\"fields\":{\"mts-id\":\"%s\"}}", mts_id));
    return mts_id;
}

/* The archive has it as sent and as received. */
static void assert_everywhere(const char *filter, size_t messages)
{
    for (enum source source = TRACKING; source < SOURCES; source++) {
        if (found(source, filter) != messages * (source == ARCHIVE ? 2 : 1))
            fail_msg("source %d: %s", source, filter);
    }
}

static void queue_for_thousands(void)
{
    const struct letter letter = {.originator = BOB, .recipients = {EVA}};
    struct mts_apdu *apdu = bench_decode(b, bench_foreign(b, &letter, SLICE_LIT("content")));
    struct mts_envelope *env = &apdu->message.envelope;
    struct mts_recipient *all = arena_array(&b->arena, THOUSANDS, sizeof(*all));

    assert_non_null(all);
    for (int i = 0; i < THOUSANDS; i++) {
        all[i] = *BER_ITEM(env->recipients, struct mts_recipient, 0);
        all[i].raw = SLICE_NONE;
        all[i].number = i + 1;
        all[i].name = bench_name(
            b, arena_printf(&b->arena, "/S=n%dx/O=Berlin/PRMD=BIER/ADMD= /C=DE/", i + 1));
    }
    env->recipients = (struct ber_list){.items = all, .count = THOUSANDS};
    env->raw = apdu->message.raw = apdu->raw = SLICE_NONE;
    assert_int_equal(bench_receive(b, TO_PARIS, bench_encoded(b, &ber_type_mts_apdu, apdu)), 0);
}

/* Its members are Jim, and after him so many in Berlin. */
static void make_list(int remote)
{
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    buf_text(&text, "{\"addresses\": [\"" ALL "\"], \"members\": [\"jim\"");
    for (int i = 1; i <= remote; i++)
        buf_printf(&text, ", \"/S=m%dx/PRMD=BIER/ADMD= /C=DE/\"", i);
    buf_text(&text, "]}");
    bench_change(b, LIST_ALL, buf_cstr(&text));
    buf_free(&text);
}

static void submit_many(int count)
{
    for (int i = 0; i < count; i++)
        bench_submit(b, &(struct letter){.recipients = {EVA, BOB, ANN}}, SLICE_LIT("content"));
}

/* ---- addresses ------------------------------------------------------------------------------- */

static void an_address_is_found_in_every_form(void **state)
{
    static const struct {
        const char *words;
        size_t found;
    } cases[] = {{"Smith", 1},
                 {"C=GB; A= ; P=ACME; O=London; G=Ann; S=Smith", 1},
                 {"c=gb;a= ;p=acme;o=london;s=smith;g=ann;", 1},
                 {"S=Smith; C=GB", 1},
                 {"c=234;s=SMITH", 1},
                 {"/C=GB/S=Smith/", 1},
                 {"G=Ann", 1},
                 {ANN, 1},
                 {"Ann Smith", 1},
                 {"Smith, Ann", 1},
                 {"Ann.Smith", 1},
                 {"S=Smith, G=Ann", 1},
                 {"G=Ann S=Smith", 1},
                 {"C=GB A= P=ACME,S=Smith", 1},
                 {"réception", 1},
                 {BOX_ANN, 1},
                 {"/S=Smi/", 0},
                 {"S=Smith; C=FR", 0},
                 {"S=Smit; C=GB", 0},
                 {"S=Smith; C=GB; A=BT", 0},
                 {"Bob.Smith", 0},
                 {"G=Bob S=Smith", 0},
                 {"jim", 0}};
    char filter[256];

    (void)state;
    bench_change(b, BOX_ANN, "{\"display-name\": \"RÉCEPTION\"}");
    bench_submit(b, &(struct letter){.originator = ANN, .recipients = {ANN, BOB}}, SLICE_LIT("x"));
    put_event("{\"fields\":{\"mts-id\":\"1\",\"originator\":\"" ANN "\"}}");
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        snprintf(filter, sizeof(filter), "from:\"%s\"", cases[i].words);
        for (enum source source = TRACKING; source < SOURCES; source++) {
            if ((found(source, filter) > 0) != cases[i].found)
                fail_msg("source %d: %s", source, filter);
        }
        if (found(EVENTS, filter + strlen("from:")) != cases[i].found)
            fail_msg("events: %s", cases[i].words);
        ask_with(control_track, c,
                 json_pack("{s:s, s:i}", "originator", cases[i].words, "limit", 9), 0);
        if (json_array_size(json_object_get(ask_await(b), "messages")) != cases[i].found)
            fail_msg("originator=%s", cases[i].words);
    }
    /* The parameter has always taken whole values, and a filter also parts of the address. */
    ask_with(control_track, c, json_pack("{s:s, s:i}", "originator", "S=Smi", "limit", 9), 0);
    assert_int_equal(json_array_size(json_object_get(ask_await(b), "messages")), 0);
    assert_int_equal(found(TRACKING, "from:S=Smi from:S=Sm*h from:mith/O=London"), 1);
    assert_int_equal(found(TRACKING, "from=\"S=Smith; C=GB\""), 0);
    assert_int_equal(found(TRACKING, "from=\"C=GB; P=ACME; O=London; S=Smith; G=Ann\""), 1);
}

static void an_internet_address_is_found(void **state)
{
    (void)state;
    send_everywhere("x", (struct ipm_id){.local = "1"}, 0);
    for (enum source source = TRACKING; source <= ARCHIVE; source++) {
        assert_true(found(source, "from:@example.org"));
        assert_true(found(source, "from=Carol@Example.org"));
        assert_true(found(source, "from:\"Carol C. <carol@example.org>\""));
        assert_true(found(source, "from:SMTP:carol@example.org"));
        assert_true(found(source, "from:\"Carol <mailto:carol@example.org>\""));
        assert_false(found(source, "from:carol@example.com"));
    }
}

static void a_name_is_found_in_any_case(void **state)
{
    const char *from = "/G=Łukasz/S=Großmann/O=London/PRMD=ACME/ADMD= /C=GB/";

    (void)state;
    bench_submit(b, &(struct letter){.originator = from, .recipients = {ANN, BOB}}, SLICE_LIT("x"));
    for (enum source source = TRACKING; source <= ARCHIVE; source++) {
        assert_true(found(source, "from:łukasz"));
        assert_true(found(source, "from:\"ŁUKASZ GROSSMANN\""));
        assert_true(found(source, "from:\"S=GROSSMANN; C=GB\""));
        assert_false(found(source, "from:\"S=GROSMANN; C=GB\""));
    }
}

static void events_know_their_recipients(void **state)
{
    (void)state;
    put_event("{\"fields\":{\"mts-id\":\"1\",\"to\":\"" BOB " and 2 more\"}}");
    put_event("{\"fields\":{\"mts-id\":\"2\",\"intended\":\"" JIM "\",\"to\":\"" EVA "\"}}");
    put_event("{\"fields\":{\"mts-id\":\"3\",\"mailbox\":\"" BOX_ANN "\"}}");
    put_event("{\"fields\":{\"user\":\"root\",\"mailbox\":\"" BOX_ANN "\"}}");
    assert_int_equal(found(EVENTS, "to:\"C=FR; S=Bob\""), 1);
    assert_int_equal(found(EVENTS, "to:jim to:eva"), 1);
    assert_int_equal(found(EVENTS, "to:\"Ann Smith\""), 1);
    assert_int_equal(found(EVENTS, "to:more"), 0);
    assert_int_equal(found(EVENTS, "from:bob"), 0);
}

static void tracking_finds_members_deputies_and_alternates(void **state)
{
    (void)state;
    make_list(1100);
    bench_submit(b, &(struct letter){.recipients = {ALL}}, SLICE_LIT("to a list"));
    bench_change(b, BOX_ANN, "{\"deputy\": \"" EVA "\"}");
    bench_submit(b, &(struct letter){.recipients = {ANN}}, SLICE_LIT("to a deputy"));
    bench_submit(b, &(struct letter){.recipients = {NOBODY}, .alternate = BOB}, SLICE_LIT("else"));
    assert_int_equal(found(TRACKING, "to:jim to:S=All outcome:delivered"), 1);
    assert_int_equal(found(TRACKING, "jim"), 1);
    assert_int_equal(found(TRACKING, "-to:jim"), 2);
    assert_int_equal(found(TRACKING, "to:eva to:smith"), 1);
    assert_int_equal(found(TRACKING, "to:bob to:nobody"), 1);
    /* A row has room for fewer recipients than that, and shows the one who is sought. */
    assert_true(answer_has(page(TRACKING, "to:m1100x", 0, 9), "m1100x"));
    ask_with(control_track, c, json_pack("{s:s, s:i}", "recipient", "S=Jim", "limit", 9), 0);
    assert_int_equal(json_array_size(json_object_get(ask_await(b), "messages")), 1);
}

/* ---- subjects and identifiers ---------------------------------------------------------------- */

static void every_source_knows_subjects(void **state)
{
    (void)state;
    send_everywhere(SUBJECT, (struct ipm_id){.local = "1"}, 0);
    send_everywhere("Grüße, with a long text", (struct ipm_id){.local = "2"}, 3 * LIMIT_CHUNK);
    assert_everywhere("subject:Счёт", 1);
    assert_everywhere("subject:GRÜß", 1);
    assert_everywhere("subject=\"Счёт for \\\"märz\\\"\"", 1);
    assert_everywhere("-subject:long", 1);
    assert_everywhere("subject:nothing", 0);
    assert_true(answer_has(page(TRACKING, "Счёт", 0, 1), "Счёт"));
    assert_false(answer_has(page(TRACKING, "from:carol", 0, 9), "Счёт"));
}

static void subjects_are_found_in_any_case(void **state)
{
    (void)state;
    send_everywhere("Привет ŁÓDŹ ΟΔΟΣ Straße Café", (struct ipm_id){.local = "1"}, 0);
    assert_everywhere("subject:ПРИВЕТ subject:łódź subject:οδος subject:STRASSE", 1);
    assert_everywhere("subject:Cafe\xcc\x81", 1);
}

static void a_subject_that_was_cut_is_found_by_its_whole_text(void **state)
{
    const char *whole = "";

    (void)state;
    for (int i = 0; i < 40; i++)
        whole = arena_printf(&b->arena, "%sWört %d, ", whole, i);
    send_everywhere(whole, (struct ipm_id){.local = "1"}, 0);
    send_everywhere("Wört 0", (struct ipm_id){.local = "2"}, 0);
    assert_everywhere(arena_printf(&b->arena, "subject:\"%s\"", whole), 1);
    assert_everywhere(arena_printf(&b->arena, "subject=\"%s\"", whole), 1);
    assert_everywhere(arena_printf(&b->arena, "subject:\"Re: %s\"", whole), 0);
}

static void every_source_knows_identifiers(void **state)
{
    const char *long_id = "CAF0123456789012345678901234567890123456789_+=abc@mail.example.org";
    struct slice hashed;

    (void)state;
    assert_int_equal(message_id_to_local(slice_str(long_id), &b->arena, &hashed), X4_OK);
    assert_true(message_id_is_hashed(hashed));
    send_everywhere("a", (struct ipm_id){.local = arena_str(&b->arena, hashed)}, 0);
    send_everywhere("b", (struct ipm_id){.local = "1(u)2(a)host"}, 0);
    send_everywhere("c", (struct ipm_id){.local = "11(u)2(a)host"}, 0);
    send_everywhere("d", (struct ipm_id){.local = "147", .address = ANN}, 0);
    send_everywhere("e", (struct ipm_id){.local = "147", .address = JIM}, 0);
    assert_everywhere(arena_printf(&b->arena, "message-id:<%s>", long_id), 1);
    assert_everywhere(arena_printf(&b->arena, "message-id:%s", long_id), 1);
    assert_everywhere("message-id:<1_2@host>", 1);
    assert_everywhere("message-id=1_2@host", 1);
    assert_everywhere("message-id:@host", 2);
    assert_everywhere("message-id=147", 2);
    assert_everywhere("message-id:\"147 of G=Ann; S=Smith; O=London; P=ACME; A= ; C=GB\"", 1);
    assert_everywhere("message-id:<147*/S=Jim/O=London/PRMD=ACME/C=GB/@MHS>", 1);
    assert_everywhere("message-id:<147*/S=Jim/O=London/PRMD=ACME/C=GB/@abcdefgh23456777.MHS>", 1);
    assert_everywhere("message-id:\"<147*/C=GB/ADMD= /PRMD=ACME/O=London/S=Jim/@MHS>\"", 1);
    assert_everywhere("message-id:<2@host>", 0);
}

/* Tracking rules out plain identifiers without computing their Message-IDs. */
static void a_word_is_found_in_any_message_id(void **state)
{
    (void)state;
    send_everywhere("a", (struct ipm_id){.local = "Order-77.x"}, 0);
    send_everywhere("b", (struct ipm_id){.local = "two words"}, 0);
    send_everywhere("c", (struct ipm_id){.local = "two..dots"}, 0);
    assert_int_equal(found(TRACKING, "order-77"), 1);
    assert_int_equal(found(TRACKING, "<Order-77.x*@MHS>"), 1);
    assert_int_equal(found(TRACKING, "<Order-77.x*@abcdefgh23456777.MHS>"), 1);
    assert_int_equal(found(TRACKING, "@mhs>"), 1);
    assert_int_equal(found(TRACKING, "<" MESSAGE_ID_MADE), 2);
    assert_int_equal(found(TRACKING, "order-78"), 0);
}

static void tracking_knows_the_subject_when_the_content_has_gone(void **state)
{
    struct buf content;

    (void)state;
    buf_init(&content, LIMIT_ENVELOPE);
    assert_int_equal(
        ipm_compose(&(struct ipm_message){.this_ipm.local = "1", .subject = "Lunch"}, &content), 0);
    for (int n = 0; n < 2; n++) {
        const struct letter letter = {
            .originator = BOB, .recipients = {EVA}, .local = n ? "b" : "a"};

        assert_int_equal(bench_receive(b, TO_PARIS, bench_foreign(b, &letter, buf_view(&content))),
                         0);
        assert_true(slice_present(bench_send(b, TO_BERLIN)));
        bench_change(b, SERVER, "{\"track-subjects\": false}");
    }
    buf_free(&content);
    assert_int_equal(mta_item_count(b->mta), 0);
    assert_int_equal(found(TRACKING, "outcome:sent"), 2);
    assert_int_equal(found(TRACKING, "outcome:sent subject:lunch"), 1);
}

static void what_is_readable_of_other_contents_is_found(void **state)
{
    const struct slice contents[] = {
        SLICE_LIT("\xa1\x0b\x6b\x03\x13\x01x\xa0\x04\xa1\x02\x80\x00"),   /* a receipt */
        SLICE_LIT("\xa0\x80\x31\x80\x6b\x03\x13\x01x\xa8\x07\x14\x05Lu"), /* cut off */
        SLICE_LIT("\xa0\x0b\x31\x09\xa8\x07\x14\x05Lunch"),               /* without this-IPM */
        SLICE_LIT("x Lunch")};

    (void)state;
    for (size_t i = 0; i < sizeof(contents) / sizeof(contents[0]); i++)
        bench_submit(b, &(struct letter){.recipients = {ANN, BOB}}, contents[i]);
    for (enum source source = TRACKING; source <= ENTRIES; source++) {
        assert_int_equal(found(source, "message-id=x"), 2);
        assert_int_equal(found(source, "subject:lu"), 1);
    }
}

static void contents_are_only_for_who_may_read_them(void **state)
{
    static const enum source open[] = {TRACKING, QUEUE, EVENTS};
    const char *mts_id = send_everywhere("Secret", (struct ipm_id){.local = "xyzzy"}, 0);
    json_t *detail;

    (void)state;
    assert_int_equal(found(QUEUE, "subject:secret"), 1); /* which leaves it in the cache */
    for (size_t i = 0; i < sizeof(open) / sizeof(open[0]); i++) {
        assert_null(page(open[i], "-subject:x", API_CONTENTS, 1));
        assert_int_equal(ask_error(), X4_EDENIED);
        assert_null(page(open[i], "message-id:x", API_CONTENTS, 1));
        assert_int_equal(found_by(open[i], "secret,xyzzy", API_CONTENTS), 0);
        assert_int_equal(found_by(open[i], "-secret", API_CONTENTS), 1);
        assert_false(answer_has(ask_await(b), "Secret"));
    }
    control_track_fields(c, NULL, ask(API_CONTENTS));
    assert_false(answer_has(ask_await(b), "subject"));
    ask_with(control_track, c, json_pack("{s:s}", "mts-id", mts_id), API_CONTENTS);
    detail = json_object_get(json_array_get(ask_await(b), 0), "detail");
    assert_string_equal(json_string_value(json_object_get(detail, "kind")), "message");
    assert_false(answer_has(detail, "\"="));
    ask_with(control_delete_items, c, json_pack("{s:s}", "filter", "subject:secret"), API_CONTENTS);
    assert_null(ask_await(b));
    assert_int_equal(mta_item_count(b->mta), 1);
}

/* ---- work ------------------------------------------------------------------------------------ */

static void thousands_of_recipients(void **state)
{
    (void)state;
    queue_for_thousands();
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    for (enum source source = TRACKING; source <= QUEUE; source++) {
        assert_int_equal(found(source, "to:nobody"), 0);
        assert_int_equal(found(source, "-to:nobody"), 2);
        assert_int_equal(found(source, "to:n4000x to:n1x n1025x"), 1);
        assert_int_equal(found(source, "to:n1x -to:n4000x"), 0);
    }
}

/* Its arrival is many records, and a page must not end between them. */
static void a_message_to_thousands_is_on_one_page_only(void **state)
{
    json_int_t cursor = 0;
    size_t rows = 0;

    (void)state;
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    queue_for_thousands();
    do {
        ask_with(control_track, c,
                 json_pack("{s:I, s:i}", "before", (json_int_t)cursor, "limit", 1), 0);
        rows += json_array_size(json_object_get(ask_await(b), "messages"));
        cursor = json_integer_value(json_object_get(ask_await(b), "next"));
    } while (cursor);
    assert_int_equal(rows, 2);
}

static void an_item_leaves_while_it_is_tested(void **state)
{
    const struct mta_item *item;

    (void)state;
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    item = mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NORMAL);
    ask_with(control_queue, c, json_pack("{s:s, s:i}", "filter", "to:eva", "limit", 1), 0);
    assert_int_equal(mta_delete(b->mta, cached(b->mta, item->id), (struct mta_done){.fn = NULL}),
                     0);
    assert_int_equal(json_array_size(json_object_get(ask_await(b), "items")), 0);
}

static void an_item_that_is_replaced_does_not_leave_an_empty_page(void **state)
{
    const struct letter letter = {.originator = BOB, .recipients = {EVA}};
    const struct mta_item *item;
    const json_t *items;

    (void)state;
    assert_int_equal(bench_receive(b, TO_PARIS, bench_foreign(b, &letter, SLICE_LIT("content"))),
                     0);
    item = mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NORMAL);
    assert_int_equal(mta_return(b->mta, cached(b->mta, item->id), MTS_UNABLE_TO_TRANSFER, -1,
                                (struct mta_done){.fn = NULL}),
                     0);
    ask_with(control_queue, c, json_object(), 0); /* before the commit */
    items = json_object_get(ask_await(b), "items");
    assert_int_equal(json_array_size(items), 1);
    assert_string_equal(x4_json_text(json_array_get(items, 0), "kind"), "report");
    assert_int_equal(x4_json_int(ask_await(b), "total"), 1);
    assert_int_equal(x4_json_int(json_object_get(ask_await(b), "counts"), "ready"), 1);
    assert_int_equal(x4_json_int(json_object_get(ask_await(b), "counts"), "sending"), 0);
}

static void a_page_whose_items_have_left_shows_the_next_ones(void **state)
{
    const struct mta_item *item;

    (void)state;
    for (int i = 0; i < 2; i++)
        bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    item = mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NORMAL);
    assert_int_equal(mta_delete(b->mta, cached(b->mta, item->id), (struct mta_done){.fn = NULL}),
                     0);
    ask_with(control_queue, c, json_pack("{s:i}", "limit", 1), 0); /* before the commit */
    assert_int_equal(json_array_size(json_object_get(ask_await(b), "items")), 1);
    assert_true(json_is_null(json_object_get(ask_await(b), "next")));
}

static void a_page_ends_although_its_items_always_leave(void **state)
{
    (void)state;
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    deleted_entry = mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NORMAL)->id;
    assert_int_equal(found(QUEUE, ""), 0);
    assert_int_equal(x4_json_int(ask_await(b), "total"), 1);
    assert_int_equal(loads, 4);
}

static void a_page_is_loaded_at_once(void **state)
{
    (void)state;
    submit_many(MANY);
    for (enum source source = TRACKING; source <= ARCHIVE; source++) {
        assert_int_equal(json_array_size(json_object_get(page(source, "", 0, MANY), "items")),
                         MANY);
        assert_int_equal(loads, 1);
    }
}

static void a_page_scans_no_rows_for_later_pages(void **state)
{
    enum { LIMIT = 10 };

    (void)state;
    submit_many(MANY);
    assert_int_equal(
        json_array_size(json_object_get(page(TRACKING, "outcome:pending", 0, LIMIT), "items")),
        LIMIT);
    assert_int_equal(rows_loaded, LIMIT + 1);
}

static void the_archive_reads_a_message_once_for_all_its_entries(void **state)
{
    (void)state;
    for (int i = 0; i < MANY / 2; i++)
        bench_submit(b, &(struct letter){.recipients = {ANN, JIM}}, SLICE_LIT("content"));
    assert_int_equal(found(ARCHIVE, "-to:nobody"), 3 * MANY / 2);
    assert_int_equal(rows_loaded, MANY / 2);
    /* A search by address first reads each envelope alone. */
    assert_int_equal(found(ARCHIVE, "to:jim"), MANY);
    assert_int_equal(rows_loaded, 2 * (MANY / 2));
}

static void the_other_entries_of_a_message_outlast_one_that_is_deleted(void **state)
{
    (void)state;
    bench_submit(b, &(struct letter){.recipients = {ANN, JIM}}, SLICE_LIT("content"));
    bench_submit(b, &(struct letter){.recipients = {ANN, JIM}}, SLICE_LIT("content"));
    deleted_entry =
        strtoll(json_string_value(json_object_get(
                    json_array_get(json_object_get(page(ARCHIVE, "", 0, 1), "items"), 0), "id")),
                NULL, 10);
    assert_int_equal(found(ARCHIVE, ""), 5);
}

static void what_a_database_has_sent_is_not_read_again(void **state)
{
    (void)state;
    submit_many(250);
    assert_int_equal(found(TRACKING, "to:bob"), 250);
    assert_true(loads > 1); /* or this test needs more work for each row */
    is_database = true;
    assert_int_equal(found(TRACKING, "to:bob"), 250);
    assert_int_equal(loads, 1);
    assert_int_equal(found(QUEUE, ""), 500);
}

static void items_are_read_once_and_in_the_order_of_the_store(void **state)
{
    (void)state;
    submit_many(MANY);
    assert_int_equal(queued("to:nobody"), 0);
    assert_int_equal(rows_loaded, 2 * MANY);
    assert_int_equal(loads_backwards, 0);
    assert_int_equal(queued("bob from:\"Ann Smith\" id:acme"), MANY);
    assert_int_equal(rows_loaded, 1);
    bench_advance(b, HOUR_MS); /* the memory is given back */
    assert_int_equal(queued("to:bob"), MANY);
    assert_int_equal(rows_loaded, 2 * MANY + 1);
}

static void a_changed_reason_is_found(void **state)
{
    const struct mta_item *item;

    (void)state;
    bench_submit(b, &(struct letter){.recipients = {EVA}}, SLICE_LIT("content"));
    item = mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NORMAL);
    assert_int_equal(queued("reason:operator"), 0);
    assert_int_equal(mta_hold(b->mta, cached(b->mta, item->id), (struct mta_done){.fn = NULL}), 0);
    queued("reason:operator"); /* before the commit */
    bench_advance(b, 1000);
    assert_int_equal(queued("reason:operator"), 1);
}

static void a_failure_half_way_is_no_short_list(void **state)
{
    (void)state;
    submit_many(3 * MANY);
    failing_load = 2;
    for (enum source source = TRACKING; source <= ARCHIVE; source++) {
        assert_null(page(source, "", 0, 1000));
        assert_int_equal(ask_error(), X4_EAGAIN);
    }
}

static void events_are_counted_over_many_portions(void **state)
{
    enum { ROWS = 5000 };
    struct store_txn *txn = store_begin(b->store);
    const json_t *group;

    (void)state;
    for (int i = 0; i < ROWS; i++)
        store_put_event(txn, &(struct store_event){.time_ms = bench_now(b),
                                                   .number = i % 50 ? 1 : 2,
                                                   .severity = SEVERITY_WARNING,
                                                   .json = slice_str(i ? "{}" : "{damaged")});
    store_commit(&txn, NULL, NULL);
    bench_advance(b, 1000);
    assert_int_equal(found(EVENTS, "number:2 acked:no"), ROWS / 50);
    control_event_groups(c, &(struct admin_query){.params = NULL}, ask(0));
    group = json_array_get(json_object_get(ask_await(b), "items"), 0);
    assert_int_equal(json_integer_value(json_object_get(group, "count")), ROWS - ROWS / 50);
    ask_with(control_events, c, json_pack("{s:i}", "limit", ROWS - 1), 0);
    assert_int_equal(json_array_size(ask_await(b)), ROWS - 1);
}

static int setup(void **state)
{
    (void)state;
    b = bench_new(", archive: true");
    c = control_new(&(struct control_params){.mta = b->mta});
    failing_load = 0;
    deleted_entry = 0;
    is_database = false;
    return 0;
}

static int teardown(void **state)
{
    (void)state;
    control_free(&c);
    bench_free(&b);
    return 0;
}

int main(void)
{
#define T(fn) cmocka_unit_test_setup_teardown(fn, setup, teardown)
    const struct CMUnitTest tests[] = {
        T(an_address_is_found_in_every_form),
        T(an_internet_address_is_found),
        T(a_name_is_found_in_any_case),
        T(events_know_their_recipients),
        T(tracking_finds_members_deputies_and_alternates),
        T(every_source_knows_subjects),
        T(subjects_are_found_in_any_case),
        T(a_subject_that_was_cut_is_found_by_its_whole_text),
        T(every_source_knows_identifiers),
        T(a_word_is_found_in_any_message_id),
        T(tracking_knows_the_subject_when_the_content_has_gone),
        T(what_is_readable_of_other_contents_is_found),
        T(contents_are_only_for_who_may_read_them),
        T(thousands_of_recipients),
        T(a_message_to_thousands_is_on_one_page_only),
        T(an_item_leaves_while_it_is_tested),
        T(an_item_that_is_replaced_does_not_leave_an_empty_page),
        T(a_page_whose_items_have_left_shows_the_next_ones),
        T(a_page_ends_although_its_items_always_leave),
        T(a_page_is_loaded_at_once),
        T(a_page_scans_no_rows_for_later_pages),
        T(the_archive_reads_a_message_once_for_all_its_entries),
        T(the_other_entries_of_a_message_outlast_one_that_is_deleted),
        T(what_a_database_has_sent_is_not_read_again),
        T(items_are_read_once_and_in_the_order_of_the_store),
        T(a_changed_reason_is_found),
        T(a_failure_half_way_is_no_short_list),
        T(events_are_counted_over_many_portions),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
