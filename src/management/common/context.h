/* SPDX-License-Identifier: Apache-2.0 */
/* The context that is passed to every API handler. It holds the state shared by all modules of
 * management/, and a pointer to each module's private state. control.c creates and frees it. */
#pragma once

#include "management/common/common.h"
#include "management/common/failures.h"

struct control {
    struct control_params p;
    struct admin *admin; /* the API server; NULL before it starts and during shutdown */
    struct cluster_snapshot *cluster_view; /* NULL unless the store is shared */

    /* This node's configuration version. Only config/ modifies these members. */
    /* the shared store's version number of the active configuration */
    int64_t version;
    int64_t refused;               /* the newest version that this node could not apply */
    char refusal[CONF_ERROR_TEXT]; /* the reason why that version could not be applied */

    /* an error message for each replaced or unmounted path, set by monitor/; may be NULL */
    json_t *path_faults;
    struct failures failures;
    json_t *misplaced_addresses;       /* owned by attention/rules/address_rules.c; may be NULL */
    struct overdue_watch *reports;     /* owned by tracking/ */
    struct dead_letters *dead_letters; /* owned by mailbox/ */
    struct disk_usage *disk_usage;     /* owned by storage/ */
    struct late_deliveries *late_deliveries;
    struct backup_attempt {
        int64_t begun_ms;  /* 0 if no backup was attempted since startup */
        const char *state; /* the state's name in the API */
        uint64_t octets;
        int64_t last_ms; /* start time of the last full site backup; 0 if none since startup */
        bool is_damaged;
        /* description of the damage, or else the reason why the backup was not compacted; may be
         * empty */
        char problem[CONTROL_TEXT];
    } backup;
    struct backup_failure {
        bool is_known; /* True once this state has been loaded from the store or updated. */
        bool is_store_only;
        char reason[CONTROL_TEXT]; /* empty unless the last backup has failed */
        char damage[CONTROL_TEXT]; /* empty unless a backup has found the database damaged */
    } backup_failure;
    int64_t saved_ms;                  /* like backup.last_ms, but includes store-only backups */
    struct task *source_watch;         /* owned by attention/watch/sources.c */
    json_t *sources;                   /* the data that source_watch last read */
    struct token_watch *token_watch;   /* a task of attention/; NULL before control_watch() */
    json_t *unsaved_cursors;           /* owned by mailbox/cursor.c */
    struct backup_watch *backup_watch; /* owned by attention/; NULL before control_watch() */
    struct event_recorder *recorder;   /* owned by events/ */
    struct alerts *alerts;
    struct list jobs; /* bulk jobs, owned by queue/ */
    struct queue_statistics *statistics;
    struct queue_cache *queue_cache;
    struct list delivery_streams; /* owned by mailbox/ */
    struct list submissions;      /* uploads in progress, owned by submission/ */
    struct series *series;        /* owned by monitor/; NULL before control_watch() */
    struct gateways *gateways;    /* owned by gateways/; NULL before control_watch() */
    struct attention *attention;  /* owned by attention/; NULL before control_watch() */
    /* The period whose mail was lost by restoring a backup (API type LostSpan), or NULL. Companion
     * services use it to identify which of their submissions were lost. */
    json_t *lost_span;
    json_t *last_loss;     /* the API type LastLoss, or NULL */
    struct traces *traces; /* owned by traces/; NULL before control_watch() */
    struct flow_watch *flow_watch;
    struct silence_watch *silence_watch;
    struct task *bounce_watch;
    struct task *edition_watch; /* owned by routing/ */
    struct list restorations;   /* entries being restored, owned by mailbox/ */
    struct route_watch *route_watch;
    struct quota_watch *quota_watch;
    struct uncollected *uncollected;
    /* See attention/health/verdict.h. This is a pointer because attention/ depends on its callers.
     */
    json_t *(*attention_by_connector)(struct control *c);
    struct notify *notify;     /* NULL unless alert notifications are configured */
    struct change *changing;   /* the configuration change in progress, or NULL */
    int64_t revision_part;     /* see struct revision_head */
    struct reload *reload;     /* NULL unless the store is shared */
    struct cluster_link *link; /* cluster_link.c; NULL unless the store is shared */
};

/* Returns the reason why this node rejected the newest configuration, or NULL if that configuration
 * is active here or soon will be. */
static inline const char *control_why_outdated(const struct control *c)
{
    return c->refused > c->version ? c->refusal : NULL;
}
