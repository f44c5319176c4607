/* SPDX-License-Identifier: Apache-2.0 */
/* Starts and stops the links' threads, reconnects them, and keeps track of their faults. */
#include "prog/x400swim/passage/links.h"

#include "base/json.h"
#include "conf/directory/index/swim.h"
#include "gateway/amhs/amhs.h"
#include "gateway/core/connection.h"
#include "gateway/core/observations.h"
#include "prog/x400swim/passage/passage.h"

#include <stdlib.h>

enum {
    SUPERVISE_MS = 250,
    /* How long the MTA may have to wait for the first connection after a start. This is less than
     * it waits for the response to a bind. */
    FIRST_ATTEMPT_MS = 10 * SECOND_MS,
    /* Only an accepted message proves that a queue has room again. But if the MTA has not retried
     * for this long, the refused messages have expired or have been deleted. */
    REFUSAL_MS = 30 * MINUTE_MS,
    LISTED_FAULTS_MAX = 16, /* More would not help an operator. */
};

struct links {
    pthread_mutex_t lock;   /* Nothing that may block is done while it is held. */
    pthread_cond_t changed; /* signalled when a link has been tried, must end, or may be freed */
    struct list all;
    struct digest version; /* of the settings to which the list corresponds */
    bool is_stopping;
    atomic_bool has_warned; /* The warning about an unsafe broker has been logged. */
};

static struct links *links_of(const struct gateway *g)
{
    return context_of(g)->links;
}

static const char *role_name(enum broker_role role)
{
    return role == BROKER_SENDER ? "target" : "source";
}

/* ---- faults ---------------------------------------------------------------------------------- */

static const char *problem_of(const struct swim_link *link)
{
    if (*link->fault.text)
        return link->fault.text;
    return *link->refusal.text ? link->refusal.text : link->instability.text;
}

/* An outage of the broker is one fault, however many links it affects. */
static void list_problem(json_t *faults, const struct swim_link *link, const struct why *problem)
{
    struct service_fault fault = gateway_fault(FAULT_BROKER, NULL, 0);
    struct why object, text;

    why_set(&object, X4_OK, "%s %s", role_name(link->role), link->address);
    why_set(&text, X4_OK, "%s: %s", object.text, problem->text);
    /* A full queue can refuse a message by dropping the connection. */
    if (problem->cause == FAULT_TARGET || problem == &link->refusal) {
        fault = gateway_fault(link->role == BROKER_SENDER ? FAULT_TARGET : FAULT_SOURCE, NULL, 0);
        if (json_array_size(faults) < LISTED_FAULTS_MAX)
            fault.object = object.text;
    }
    fault.text = text.text;
    if (*problem->text)
        gateway_faults_add(faults, fault);
}

/* x400d routes by gateway and not by target, so one unstable target makes it prefer a backup route
 * for all of them. */
static void report_health(const struct gateway *g)
{
    json_t *faults = json_array();
    const char *standby = NULL;
    bool is_on_probation = false;

    LIST_FOR(const struct swim_link, link, &links_of(g)->all, entry) {
        if (link->is_retired)
            continue;
        list_problem(faults, link, &link->fault);
        list_problem(faults, link, &link->address_fault);
        list_problem(faults, link, *link->refusal.text ? &link->refusal : &link->instability);
        is_on_probation |= link->role == BROKER_SENDER && *link->instability.text;
        if (link->standby)
            standby = link->standby;
    }
    observe_standby(g, standby);
    observe_links(g, faults, is_on_probation);
}

/* Sets the link's fault, refusal or instability, which NULL clears. A problem that persists is
 * logged only once. The caller holds the lock. */
static void set_problem(struct swim_link *link, struct why *problem, const struct why *why)
{
    const struct gateway *g = link->gateway;
    struct why before;

    why_set(&before, X4_OK, "%s", problem_of(link));
    *problem = why ? *why : (struct why){""};
    if (!*link->fault.text || link->fault.cause == FAULT_TARGET)
        link->address_fault = link->fault;
    report_health(g);
    if (link->is_tried && strcmp(before.text, problem_of(link)) == 0)
        return;
    if (*problem_of(link))
        GATEWAY_EVENT(g, EVENT_SWIM_LINK_DOWN, EV_STR("role", role_name(link->role)),
                      EV_STR("address", link->address), EV_STR("detail", problem_of(link)));
    else
        GATEWAY_EVENT(g, EVENT_SWIM_LINK_UP, EV_STR("role", role_name(link->role)),
                      EV_STR("address", link->address));
}

static bool gateway_is_stopping(const struct gateway *g)
{
    return !connection_is_quiet(g->stop, 0);
}

/* `fault` is NULL if the link has connected. */
static void note_connection(struct swim_link *link, const struct why *fault, bool is_unreachable)
{
    struct links *links = links_of(link->gateway);

    pthread_mutex_lock(&links->lock);
    link->standby = fault ? NULL : broker_link_standby(link->connection);
    if (!gateway_is_stopping(link->gateway))
        set_problem(link, &link->fault, fault);
    if (fault) {
        connect_backoff_fail(&link->reconnect, is_unreachable, clock_ms());
    } else {
        link->reconnect = (struct connect_backoff){0};
        link->connected_at = clock_ms();
    }
    link->is_tried = true;
    pthread_cond_broadcast(&links->changed);
    pthread_mutex_unlock(&links->lock);
}

/* The caller holds the lock. */
static void count_lost_connection(struct swim_link *link, const struct why *why)
{
    probation_count_failure(&link->probation, link->connected_at, clock_ms());
    if (probation_applies(&link->probation) && !gateway_is_stopping(link->gateway))
        set_problem(link, &link->instability, why);
}

/* The caller holds the lock. */
static void end_probation(struct swim_link *link)
{
    probation_end(&link->probation);
    if (*link->instability.text)
        set_problem(link, &link->instability, NULL);
}

/* A dead connection may stay open for longer than a probation, so the broker must have been heard.
 * While a refused message is being retried, that message is the better test. */
void swim_link_note_idle(struct swim_link *link)
{
    struct links *links = links_of(link->gateway);
    const int64_t heard_at = broker_link_heard_at(link->connection);

    pthread_mutex_lock(&links->lock);
    if (heard_at - link->connected_at >= PROBATION_MS && !*link->refusal.text)
        end_probation(link);
    pthread_mutex_unlock(&links->lock);
}

/* RabbitMQ drops the connection when a queue is deleted. If the broker then refuses the address,
 * that explains the lost connections, which must no longer count as a fault of the whole broker. */
static void note_failed_attempt(struct swim_link *link, int error, const struct why *why)
{
    struct links *links = links_of(link->gateway);
    const bool is_unreachable = error == X4_ELOST;

    if (is_unreachable) { /* A broker that is restarting gets its mail as soon as it returns. */
        pthread_mutex_lock(&link->turn);
        link->resend = (struct resend_backoff){0};
        pthread_mutex_unlock(&link->turn);
    }
    note_connection(link, why, is_unreachable);
    if (why->cause != FAULT_TARGET)
        return;
    pthread_mutex_lock(&links->lock);
    end_probation(link);
    pthread_mutex_unlock(&links->lock);
}

void swim_link_fail(struct swim_link *link, const struct why *why)
{
    struct links *links = links_of(link->gateway);

    broker_link_close(&link->connection);
    note_connection(link, why, false);
    pthread_mutex_lock(&links->lock);
    count_lost_connection(link, why);
    pthread_mutex_unlock(&links->lock);
}

void swim_link_note_refusal(struct swim_link *link, const struct why *why)
{
    struct links *links = links_of(link->gateway);

    pthread_mutex_lock(&links->lock);
    set_problem(link, &link->refusal, why);
    link->refused_at = clock_ms();
    pthread_mutex_unlock(&links->lock);
}

void swim_link_note_transfer(struct swim_link *link)
{
    struct links *links = links_of(link->gateway);

    pthread_mutex_lock(&links->lock);
    end_probation(link);
    if (*link->refusal.text)
        set_problem(link, &link->refusal, NULL);
    pthread_mutex_unlock(&links->lock);
}

int swim_link_explain(struct swim_link *link, struct why *why)
{
    struct links *links = links_of(link->gateway);

    pthread_mutex_lock(&links->lock);
    why_set(why, X4_EBUSY, "%s", *problem_of(link) ? problem_of(link) : "it is not connected yet");
    pthread_mutex_unlock(&links->lock);
    return X4_EBUSY;
}

/* ---- a link's thread ------------------------------------------------------------------------- */

bool swim_link_pause(struct swim_link *link, int64_t until)
{
    struct links *links = links_of(link->gateway);
    bool is_retired;

    pthread_mutex_lock(&links->lock);
    while (!links->is_stopping && clock_ms() < until)
        clock_wait(&links->changed, &links->lock, until);
    is_retired = link->is_retired;
    pthread_mutex_unlock(&links->lock);
    return !is_retired && !gateway_is_stopping(link->gateway);
}

bool swim_link_is_attempt_due(struct swim_link *link)
{
    struct links *links = links_of(link->gateway);
    bool is_due;

    pthread_mutex_lock(&links->lock);
    is_due = clock_ms() >= link->reconnect.retry_at;
    pthread_mutex_unlock(&links->lock);
    return is_due;
}

static void warn_of_broker(struct swim_link *link, const struct broker_link *connection)
{
    const char *warning = broker_link_warning(connection);

    if (warning && !atomic_exchange(&links_of(link->gateway)->has_warned, true))
        GATEWAY_EVENT(link->gateway, EVENT_SWIM_BROKER_UNSAFE, EV_STR("detail", warning));
}

/* The turn is not held during the attempt, so that senders fail at once instead of waiting. */
bool swim_link_connect(struct swim_link *link)
{
    struct broker_link *connection = NULL;
    struct why why;
    bool is_connected;
    int error;

    pthread_mutex_lock(&link->turn);
    if (link->connection && broker_link_is_outdated(link->connection))
        broker_link_close(&link->connection);
    is_connected = link->connection != NULL;
    pthread_mutex_unlock(&link->turn);
    if (is_connected || !swim_link_is_attempt_due(link))
        return is_connected;
    error = broker_link_open(context_of(link->gateway)->broker, link->role, link->address,
                             &connection, &why);
    if (error) {
        note_failed_attempt(link, error, &why);
        return false;
    }
    warn_of_broker(link, connection);
    pthread_mutex_lock(&link->turn);
    link->connection = connection;
    note_connection(link, NULL, false);
    pthread_mutex_unlock(&link->turn);
    return true;
}

static void *run_link(void *ctx)
{
    struct swim_link *link = ctx;
    struct links *links = links_of(link->gateway);

    if (link->role == BROKER_SENDER)
        target_serve(link);
    else
        source_serve(link);
    pthread_mutex_lock(&link->turn);
    broker_link_close(&link->connection);
    pthread_mutex_unlock(&link->turn);
    pthread_mutex_lock(&links->lock);
    link->has_ended = link->is_tried = true;
    pthread_cond_broadcast(&links->changed);
    pthread_mutex_unlock(&links->lock);
    return NULL;
}

/* ---- following the settings; the caller holds the lock --------------------------------------- */

static struct swim_link *find_link(struct links *links, enum broker_role role, const char *address)
{
    LIST_FOR(struct swim_link, link, &links->all, entry) {
        if (link->role == role && !link->is_retired && strcmp(link->address, address) == 0)
            return link;
    }
    return NULL;
}

static int start_link(const struct gateway *g, enum broker_role role, const char *address)
{
    const size_t size = strlen(address) + 1;
    struct swim_link *link = malloc(sizeof(*link) + size);

    if (!link)
        return X4_ENOMEM;
    *link = (struct swim_link){g, role, memcpy(link + 1, address, size), PTHREAD_MUTEX_INITIALIZER};
    if (pthread_create(&link->thread, NULL, run_link, link)) {
        free(link);
        return X4_ENOMEM;
    }
    list_push_back(&links_of(g)->all, &link->entry);
    return X4_OK;
}

/* Returns the address in one row of the targets or sources, or NULL after the last row. `object` is
 * NULL if the gateway has no settings. */
static const char *address_at(const struct conf_object *object, enum broker_role role, size_t row)
{
    const char *attribute = role == BROKER_SENDER ? "targets" : "sources";
    const char *text =
        object ? json_string_value(json_array_get(conf_value(object, attribute), row)) : NULL;

    return text && role == BROKER_SENDER ? conf_swim_target_address(text) : text;
}

static bool is_configured(const struct conf_object *object, const struct swim_link *link)
{
    const char *address;

    for (size_t row = 0; (address = address_at(object, link->role, row)); row++) {
        if (strcmp(address, link->address) == 0)
            return true;
    }
    return false;
}

static int adjust_links(const struct gateway *g, const struct conf_object *object,
                        enum broker_role role)
{
    struct links *links = links_of(g);
    const char *address;
    int error = X4_OK;

    LIST_FOR(struct swim_link, link, &links->all, entry) {
        if (link->role == role && !is_configured(object, link))
            link->is_retired = true;
    }
    for (size_t row = 0; !error && (address = address_at(object, role, row)); row++) {
        if (!find_link(links, role, address))
            error = start_link(g, role, address);
    }
    report_health(g);
    return error;
}

static void follow_settings(const struct gateway *g)
{
    struct links *links = links_of(g);
    struct why why;
    struct settings *s = in_force_get(g, &why);
    const struct digest version = s ? s->version : (struct digest){{0}};
    const struct conf_object *object = s ? ((struct amhs_settings *)s->derived)->object : NULL;
    const bool has_changed = !slice_eq(digest_view(&version), digest_view(&links->version));

    if (has_changed && !links->is_stopping && adjust_links(g, object, BROKER_SENDER) == X4_OK &&
        adjust_links(g, object, BROKER_RECEIVER) == X4_OK)
        links->version = version;
    settings_unref(&s);
}

static void tidy_up(struct links *links)
{
    LIST_FOR_SAFE(struct swim_link, link, &links->all, entry) {
        if (link->has_ended && link->users == 0) {
            pthread_join(link->thread, NULL);
            list_remove(&link->entry);
            free(link);
        } else if (*link->refusal.text && clock_ms() - link->refused_at >= REFUSAL_MS) {
            set_problem(link, &link->refusal, NULL);
        }
    }
}

void passage_supervise(const struct gateway *g)
{
    struct links *links = links_of(g);

    do {
        pthread_mutex_lock(&links->lock);
        follow_settings(g);
        tidy_up(links);
        pthread_mutex_unlock(&links->lock);
    } while (connection_is_quiet(g->stop, clock_ms() + SUPERVISE_MS));

    pthread_mutex_lock(&links->lock);
    links->is_stopping = true;
    pthread_cond_broadcast(&links->changed);
    for (tidy_up(links); !list_empty(&links->all); tidy_up(links))
        pthread_cond_wait(&links->changed, &links->lock);
    pthread_mutex_unlock(&links->lock);
}

int passage_open(const struct gateway *g, struct why *why)
{
    struct links *links = malloc(sizeof(*links));

    if (!links)
        return why_no_memory(why);
    *links = (struct links){PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER};
    list_init(&links->all);
    context_of(g)->links = links;
    return X4_OK;
}

void passage_close(struct swim_context *context)
{
    free(context->links);
    context->links = NULL;
}

/* ---- for the associations' threads ----------------------------------------------------------- */

struct swim_link *swim_link_acquire(const struct gateway *g, const char *address)
{
    const int64_t deadline = clock_ms() + FIRST_ATTEMPT_MS;
    struct links *links = links_of(g);
    struct swim_link *link;

    pthread_mutex_lock(&links->lock);
    follow_settings(g);
    link = find_link(links, BROKER_SENDER, address);
    if (link)
        link->users++;
    while (link && !link->is_tried && clock_ms() < deadline)
        clock_wait(&links->changed, &links->lock, deadline);
    pthread_mutex_unlock(&links->lock);
    return link;
}

void swim_link_release(struct swim_link *link)
{
    struct links *links = links_of(link->gateway);

    pthread_mutex_lock(&links->lock);
    link->users--;
    if (link->has_ended)
        pthread_cond_broadcast(&links->changed);
    pthread_mutex_unlock(&links->lock);
}

void swim_link_reconnect(struct swim_link *link)
{
    struct links *links = links_of(link->gateway);

    broker_link_close(&link->connection);
    pthread_mutex_lock(&links->lock);
    count_lost_connection(link, &link->refusal);
    pthread_mutex_unlock(&links->lock);
}

/* Returns X4_EAGAIN if the result depends on a target that has not been tried yet. */
static int find_reachable_target(const struct links *links, struct why *why)
{
    const struct swim_link *failed = NULL, *untried = NULL;

    LIST_FOR(const struct swim_link, link, &links->all, entry) {
        if (link->role != BROKER_SENDER || link->is_retired)
            continue;
        if (!link->is_tried)
            untried = link;
        else if (!*link->fault.text)
            return X4_OK;
        else if (!failed)
            failed = link;
    }
    if (untried) {
        why_set(why, X4_EAGAIN, "target %s is not connected yet", untried->address);
        return why_blame(why, X4_EAGAIN, FAULT_BROKER);
    }
    if (!failed)
        return X4_OK;
    why_set(why, X4_ENET, "target %s: %s", failed->address, failed->fault.text);
    return why_blame(why, X4_ENET, FAULT_TARGET);
}

int swim_links_check_targets(const struct gateway *g, struct why *why)
{
    const int64_t deadline = clock_ms() + FIRST_ATTEMPT_MS;
    struct links *links = links_of(g);
    int error;

    pthread_mutex_lock(&links->lock);
    follow_settings(g);
    while ((error = find_reachable_target(links, why)) == X4_EAGAIN && clock_ms() < deadline)
        clock_wait(&links->changed, &links->lock, deadline);
    pthread_mutex_unlock(&links->lock);
    return error;
}
