// SPDX-License-Identifier: Apache-2.0
// The types of the API for queued items, the commands about them, and the jobs that carry those
// out. common.d.ts says how these files are used.
declare namespace Api {
  /** Terminals and the web console show "ready" as "queued". */
  type ItemState = 'ready' | 'held' | 'deferred' | 'sending';

  /** The queue state of an item, without its envelope. */
  interface ItemPlace {
    id: Id;
    /** The ID as a number. JavaScript cannot represent it exactly. */
    item: Integer;
    /** The connector that the item is queued for, or "(deferred)" or "(quarantine)". */
    connector: Dn;
    state: ItemState;
    /**
     * The priority used to order the queue. Equal to the message priority unless an operator has
     * changed it.
     */
    rank: Priority;
    /** The first three recipients. */
    to: string[];
    recipient?: string;
    attempts: Integer;
    /** The earliest time of the next attempt, or 0 if the item can be sent at any time. */
    'next-ms': Instant;
    /** When the item will expire and bounce if it is still queued, or 0 for never. */
    'expires-ms': Instant;
    'waits-for': string;
    /** When the wait described by waits-for ends, or 0 if unknown. */
    'until-ms': Instant;
    reason: string;
  }

  interface QueueItem extends ItemPlace {
    /** The security label as text. Empty if neither the envelope nor the content has a label. */
    'security-label'?: string;
    kind: string;
    priority: Priority;
    originator: string;
    'arrival-ms': Instant;
    'mts-id': string;
    /** The connector that the item arrived on. */
    source: string;
    /** The same as source. */
    from: string;
    'content-length': Integer;
    recipients: Integer;
    /* With a shared store: the node that serves the item's queue. Use `cursor` to request the page
     * that follows this item. */
    node?: string;
    cursor?: string;
  }

  interface QueueEntry extends ItemPlace, Envelope {
    /**
     * True if the remote MTA may already have received the item. Rerouting it then requires the
     * in-doubt option.
     */
    'in-doubt'?: boolean;
  }

  interface QueuePage {
    hints?: Hints;
    items: QueueItem[];
    total: Integer;
    /** The number of matching items in each state, regardless of the state parameter. */
    counts: { ready: Integer; held: Integer; deferred: Integer; sending: Integer };
    /** The cursor of the next page. */
    next: string | null;
  }

  type OrderAction = 'hold' | 'release' | 'delete' | 'return' | 'reroute' | 'priority';

  /**
   * A queue command. Select items with ids; with filter, connector and state; or with the selection
   * returned by a dry run.
   * @example {"action": "hold", "filter": "to:eva", "comment": "requested by the partner"}
   */
  interface Order {
    action: OrderAction;
    ids?: Id[];
    /** An empty filter matches all items. */
    filter?: string;
    connector?: Dn;
    state?: ItemState;
    /** Items to leave out, although they match the filter. */
    except?: Id[];
    selection?: Id;
    /** The expected number of selected items. If the actual number differs, nothing is changed. */
    count?: Integer;
    /** A comment for the event log. */
    comment?: string;
    /**
     * For delete: hold the items for this many seconds before deleting them. A restart of x400d
     * cancels the deletion.
     */
    'delay-s'?: Integer;
    /** For return: the X.411 reason code. `diagnostic` is the X.411 diagnostic code. */
    reason?: Integer;
    diagnostic?: Integer;
    /** For release: send the items even if their deferred delivery time has not been reached. */
    now?: boolean;
    /** For reroute: the destination connector. If absent, the items are routed by address space. */
    to?: Dn;
    /** For reroute: include items that the remote MTA may already have received. */
    'in-doubt'?: boolean;
    priority?: Priority;
  }

  interface OrderPreview {
    /** An identifier for the selected items, valid for 5 minutes. */
    selection: Id;
    matched: Integer;
    /** The number of skipped items, by reason. */
    skipped: Record<string, Integer>;
    /**
     * The number of selected items by connector, priority and O/R address. Each node lists up to
     * 1000 of its commonest senders and recipients. The sender of a report is "". POST /v1/affected
     * summarizes the addresses.
     */
    by: {
      connector: Record<string, Integer>;
      priority: Record<string, Integer>;
      sender?: Record<string, Integer>;
      recipient?: Record<string, Integer>;
    };
    /**
     * The number of items whose addresses were counted. Each node counts a sample of at most 10000
     * items.
     */
    examined?: Integer;
    /** There were too many addresses, so some are omitted, and their counts may be too low. */
    approximate?: true;
    'oldest-ms': Instant | null;
    'newest-ms'?: Instant;
    hints?: Hints;
  }

  interface Job {
    job: Id;
    action: OrderAction;
    user: string;
    state: 'selected' | 'holding' | 'waiting' | 'running' | 'undoing' | 'done' | 'stopped';
    done: Integer;
    of: Integer;
    /** The number of items for which the action was rejected, by reason. */
    refused: Record<string, Integer>;
    /** The number of items that a release leaves because a mail rule holds them, by reason. */
    skipped?: Record<string, Integer>;
    /** The end of the delay. */
    'due-ms': Instant | null;
    /** One of the selected items, by which people can recognize the job. */
    first?: Id;
  }

  interface Code {
    code: Integer;
    name: string;
  }

  interface ItemDone {
    id: Id;
    item: Integer;
  }

  interface ItemsDone {
    hints?: Hints;
    done: Integer;
    refused: Integer;
    /** The number of refused items, by reason. */
    refusals?: Record<string, Integer>;
    /** The number of items that a release leaves because a mail rule holds them, by reason. */
    skipped?: Record<string, Integer>;
  }

  interface Routes {
    'GET /v1/queue': { answer: QueuePage };
    'GET /v1/queue/{id}': { answer: QueueEntry };
    'GET /v1/queue/fields': { answer: FilterField[] };
    'POST /v1/queue/{id}/hold': { answer: ItemDone };
    'POST /v1/queue/{id}/release': { answer: ItemDone };
    'POST /v1/queue/{id}/return': { answer: ItemDone };
    'DELETE /v1/queue/{id}': { answer: ItemDone };
    'POST /v1/queue/hold': { answer: ItemsDone };
    'POST /v1/queue/release': { answer: ItemsDone };
    'POST /v1/queue/return': { answer: ItemsDone };
    'DELETE /v1/queue': { answer: ItemsDone };
    'POST /v1/queue/orders': { body: Order; answer: OrderPreview; accepted: Job };
    'GET /v1/jobs': { answer: Job[] };
    'GET /v1/jobs/{id}': { answer: Job };
    'DELETE /v1/jobs/{id}': { answer: Job };
    'GET /v1/codes': { answer: { reasons: Code[]; diagnostics: Code[] } };
  }
}
