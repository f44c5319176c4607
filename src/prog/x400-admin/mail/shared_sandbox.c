/* SPDX-License-Identifier: Apache-2.0 */
/* Reuses one sandbox for the small messages of a token (shared_sandbox.h). */
#include "prog/x400-admin/mail/shared_sandbox.h"

#include "confine/sandbox.h"

#include <unistd.h>

enum { INPUT_MAX = 64 * 1024, LEASE_MS = 1000 }; /* A lease is well below the limit on CPU time. */

/* Says which token may use the sandbox. It has its own lock, so that other tokens need not wait. */
static struct {
    pthread_mutex_t lock;
    char account[ROUTE_DN_MAX + 1];
    int64_t until_ms; /* also identifies the lease */
} lease = {PTHREAD_MUTEX_INITIALIZER};

static struct {
    pthread_mutex_t lock;
    int fd;        /* negative if there is no sandbox */
    int64_t lease; /* the lease for which the sandbox was started */
} sandbox = {PTHREAD_MUTEX_INITIALIZER, -1};

static bool qualifies(const struct request *request, const struct draft *draft)
{
    if (!request->token || *draft->forwarded || json_object_get(draft->form, "reply-to-entry"))
        return false;
    return draft->copies == 1 && draft->line.len + draft->files.len <= INPUT_MAX;
}

/* Returns the account's lease, or 0 if another account has the current one. */
static int64_t take_lease(const char *account)
{
    int64_t taken;

    pthread_mutex_lock(&lease.lock);
    if (clock_ms() >= lease.until_ms) {
        snprintf(lease.account, sizeof(lease.account), "%s", account);
        lease.until_ms = clock_ms() + LEASE_MS;
    }
    taken = strcmp(lease.account, account) == 0 ? lease.until_ms : 0;
    pthread_mutex_unlock(&lease.lock);
    return taken;
}

static void close_sandbox(void)
{
    if (sandbox.fd >= 0)
        close(sandbox.fd);
    sandbox.fd = -1;
}

static bool run_job(int fd, const struct draft *draft, struct buf *out)
{
    struct job_result result;
    struct job job;
    uint8_t *submission;

    memcpy(&job, &draft->job, sizeof(job));
    job.kind = JOB_COMPOSE_AND_STAY;
    job.length = draft->line.len + draft->files.len;
    if (!sandbox_write(fd, slice_make(&job, sizeof(job))) ||
        !sandbox_write(fd, buf_view(&draft->line)) || !sandbox_write(fd, draft->files))
        return false;
    if (!sandbox_read(fd, &result, sizeof(result)) || result.error || result.length > out->max)
        return false;
    if (*result.text) /* Warnings, like errors, are left to the request's own sandbox. */
        return false;
    submission = buf_grow(out, (size_t)result.length);
    return submission && sandbox_read(fd, submission, (size_t)result.length);
}

bool shared_sandbox_compose(const struct request *request, const struct draft *draft,
                            struct buf *out)
{
    const int64_t own_lease = qualifies(request, draft) ? take_lease(request->person.account) : 0;
    bool is_composed;

    if (!own_lease)
        return false;
    pthread_mutex_lock(&sandbox.lock);
    if (sandbox.lease != own_lease)
        close_sandbox();
    if (sandbox.fd < 0 && clock_ms() < own_lease) {
        sandbox.fd = sandbox_open(SANDBOX_NO_FILE);
        sandbox.lease = own_lease;
    }
    is_composed = sandbox.fd >= 0 && run_job(sandbox.fd, draft, out);
    if (!is_composed)
        close_sandbox();
    pthread_mutex_unlock(&sandbox.lock);
    return is_composed;
}

void shared_sandbox_close_idle(void)
{
    if (pthread_mutex_trylock(&sandbox.lock) != 0)
        return;
    close_sandbox();
    pthread_mutex_unlock(&sandbox.lock);
}
