/* SPDX-License-Identifier: Apache-2.0 */
#include "node.h"

#include "base/error.h"
#include "conf/directory/edit/edit.h"
#include "mta/active/cluster.h"
#include "world.h"

#include <stdlib.h>
#include <string.h>

/* A letter or two long, so that the log goes into the database many times in a run. */
enum { CHECKPOINT_PAGES = 30 };

struct io *sim_node_io(const struct sim_node *n)
{
    return n->host[n->at];
}

static int64_t wall(const struct sim_node *n)
{
    return sim_node_io(n)->ops->wall(sim_node_io(n));
}

static void fault(void *ctx, int error, const char *text)
{
    struct sim_node *n = ctx;

    LOG_EVENT(n->log, wall(n), error == X4_EFULL ? EVENT_STORE_FULL : EVENT_STORE_WRITE_FAILED,
              EV_STR("store", n->name), EV_STR("detail", text ? text : x4_strerror(error)));
}

static int open_store(struct sim_node *n)
{
    struct store_params params = {.owner = n->label,
                                  .fault = fault,
                                  .fault_ctx = n,
                                  .checkpoint_pages = CHECKPOINT_PAGES,
                                  .now_ms = wall(n)};
    char text[256] = "";
    int error;

    n->process = sim_process_new(n->disk);
    sim_process_params(n->process, &params);
    error = n->member ? sim_member_open(n, &params, text, sizeof(text))
                      : store_open(&params, &n->store, text, sizeof(text));
    if (error)
        LOG_EVENT(n->log, wall(n), error == X4_EBUSY ? EVENT_STORE_LOCKED : EVENT_STORE_FATAL,
                  EV_STR("store", n->name), EV_STR("detail", text));
    return error;
}

int sim_node_site(const struct sim_node *n, const struct directory *directory,
                  struct conf_document *out, struct conf_errors *errors)
{
    struct buf text;
    int error;

    buf_init(&text, SIZE_MAX / 2);
    buf_text(&text, n->world->node[n->number].site);
    sim_lodgers_put(n, directory, &text);
    error = conf_document_parse(buf_view(&text), out, errors);
    buf_free(&text);
    return error;
}

static int seed(struct sim_node *n, struct directory **out)
{
    struct conf_document document;
    struct conf_errors errors;
    struct directory *empty = directory_empty();
    struct store_txn *txn;
    int error;

    conf_errors_init(&errors, n->name);
    error = sim_node_site(n, NULL, &document, &errors);
    if (!error) {
        error = directory_apply(empty, &document, DIRECTORY_MERGE, out, &errors);
        conf_document_free(&document);
    }
    for (size_t i = 0; i < errors.count && i < CONF_ERRORS; i++) {
        char line[CONF_ERROR_TEXT];

        conf_error_print(&errors, i, line);
        fprintf(stderr, "%s\n", line);
    }
    conf_errors_free(&errors);
    directory_unref(&empty);
    if (error) /* the plan asks for what cannot be */
        abort();
    txn = store_begin(n->store);
    control_put_entries(txn, *out);
    store_commit(&txn, NULL, NULL);
    store_flush(n->store);
    return X4_OK;
}

static int load(struct sim_node *n, struct directory **out)
{
    struct conf_errors errors;
    int error;

    conf_errors_init(&errors, n->name);
    error = control_load_directory(n->store, NULL, out, &errors);
    conf_errors_free(&errors);
    return error == X4_ENOTFOUND ? seed(n, out) : error;
}

static int make_parts(struct sim_node *n)
{
    const struct mta_params mta = {
        .io = sim_node_io(n), .store = n->store, .log = n->log, .store_name = n->name};
    struct control_params control = {
        .version = "0", .node = n->label, .store_path = n->name, .started_ms = wall(n)};
    int error = mta_new(&mta, &n->mta);

    if (error)
        return error;
    if (n->member && n->world->cluster.page)
        n->mta->cluster->page = n->world->cluster.page;
    n->connectors = connectors_new(n->mta, connector_kinds);
    n->x400 = x400_state_of(n->connectors);
    control.mta = n->mta;
    control.connectors = n->connectors;
    n->control = control_new(&control);
    if (!n->control) /* it reads the store */
        return X4_EIO;
    return log_add_callback(n->log, SEVERITY_INFO, control_event, n->control);
}

/* In the order of the daemon. */
static void take_apart(struct sim_node *n)
{
    if (n->store) {
        sim_node_allow_reads(n);
        store_stop_fetching(n->store);
    }
    if (n->mta)
        mta_decide_all(n->mta);
    if (n->store)
        store_flush(n->store); /* of one that is dying, this only tells whoever waits */
    n->x400 = NULL;
    connectors_free(&n->connectors);
    if (n->store)
        store_close(&n->store);
    log_free(&n->log);
    control_free(&n->control);
    mta_free(&n->mta);
    if (n->process)
        sim_process_free(&n->process);
    n->running = false;
    n->uses_good_certificate = false;
    n->dying = false;
}

int sim_node_start(struct sim_node *n)
{
    struct directory *directory = NULL;
    char text[512] = "";
    int error;

    n->log = log_new();
    log_add_callback(n->log, SEVERITY_INFO, n->on_event, n);
    error = open_store(n);
    if (!error)
        error = load(n, &directory);
    if (!error)
        error = make_parts(n);
    if (!error)
        error = control_configure(n->control, directory, text, sizeof(text));
    if (directory)
        directory_unref(&directory);
    if (!error)
        error = mta_load(n->mta);
    if (error || sim_process_is_dead(n->process)) {
        n->dying = sim_process_is_dead(n->process);
        take_apart(n);
        return error ? error : X4_EIO;
    }
    n->running = true;
    sim_node_forbid_reads(n);
    return X4_OK;
}

void sim_node_stop(struct sim_node *n)
{
    struct sim_place *p = &n->world->place[n->index];

    if (p->turn == SIM_TURN_COMPLETE) { /* Closing the store completes the work of its last turn. */
        p->completed_at = sim_now(n->world);
        p->completed_since = p->worked_at;
    }
    take_apart(n);
}

void sim_node_crash(struct sim_node *n, bool power)
{
    n->dying = true;
    if (n->member)
        sim_member_dies(n);
    sim_host_kill(sim_node_io(n), power);
    if (power)
        sim_disk_cut(n->disk);
    else
        sim_process_kill(n->process);
    take_apart(n);
}
